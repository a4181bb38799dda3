//! The library page's state: whether it covers the panes, its filters and its contents.

use draw::library::{Category, Contents};
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Library {
    pub(crate) open: bool,
    /// The learner's home is shown above the lists.
    pub(crate) shows_home: bool,
    pub(crate) category: Category,
    /// The audience whose lessons are listed; `None` for all.
    pub(crate) audience: Option<&'static str>,
    pub(crate) query: String,
    /// `None` until the download has finished.
    pub(crate) contents: Option<Result<Rc<Contents>, String>>,
}

impl Library {
    pub(crate) fn to_closed(&self) -> Library {
        Library { open: false, ..self.clone() }
    }

    pub(crate) fn contents(&self) -> Option<&Contents> {
        self.contents.as_ref()?.as_deref().ok()
    }

    /// Whether it is open on the lessons for this audience.
    pub(crate) fn shows_lessons_for(&self, audience: Option<&str>) -> bool {
        self.open && self.category == Category::Lessons && self.audience == audience
    }
}
