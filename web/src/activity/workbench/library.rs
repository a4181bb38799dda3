//! The state of the pages that list activities: which is shown, its filters and its contents.

use crate::session::section::Section;
use draw::library::Contents;
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Library {
    pub(crate) section: Option<Section>,
    /// The audience whose lessons are listed; `None` for all.
    pub(crate) audience: Option<&'static str>,
    /// The text in the header's search field. Its results cover whatever else is shown.
    pub(crate) query: String,
    /// `None` until the download has finished.
    pub(crate) contents: Option<Result<Rc<Contents>, String>>,
}

impl Library {
    pub(crate) fn to_closed(&self) -> Library {
        Library { section: None, query: String::new(), ..self.clone() }
    }

    pub(crate) fn contents(&self) -> Option<&Contents> {
        self.contents.as_ref()?.as_deref().ok()
    }

    pub(crate) fn is_searching(&self) -> bool {
        !self.query.trim().is_empty()
    }

    /// Whether a section or the search results cover the panes.
    pub(crate) fn is_open(&self) -> bool {
        self.section.is_some() || self.is_searching()
    }
}
