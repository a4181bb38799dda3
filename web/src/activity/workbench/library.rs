//! The state of the pages that list activities: which is shown, its filters and its contents.

use crate::session::section::Section;
use crate::widgets::ByIdentity;
use drills::Pattern;
use lesson_data::library::Contents;
use lesson_data::presentation::{Presentation, Script};
use lesson_data::{LessonCard, LessonIndex};
use practice::Catalogue;
use practice::faults::Faults;
use std::collections::BTreeMap;
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Library {
    pub(crate) section: Option<Section>,
    /// The audience whose lessons are listed; `None` for all.
    pub(crate) audience: Option<&'static str>,
    /// The text in the header's search field. Its results cover whatever else is shown.
    pub(crate) query: String,
    pub(crate) contents: Download<Contents>,
    pub(crate) index: Download<LessonIndex>,
    /// The incidents, exams and puzzles.
    pub(crate) catalogue: Download<Catalogue>,
    pub(crate) faults: Download<Faults>,
    /// The drills.
    pub(crate) patterns: Download<Vec<Pattern>>,
    /// The classes, stories and classic scenes.
    pub(crate) presentations: Download<Vec<Presentation>>,
    /// The lessons that a presentation has needed, by id.
    pub(crate) scripts: BTreeMap<String, ByIdentity<Script>>,
    /// Why the activity that was chosen last could not be loaded.
    pub(crate) load_error: Option<String>,
    /// What loading a progress file has reported.
    pub(crate) import_result: Option<Result<String, String>>,
}

/// `None` until the download has finished. Comparing by identity keeps the code that compares the
/// content out of the first module.
pub(crate) type Download<T> = Option<Result<ByIdentity<T>, String>>;

/// A part of the library. Its decoder belongs to the wasm module that names it.
#[derive(Clone, Copy)]
pub(crate) struct Resource {
    /// The function of `boot.js` that downloads it.
    pub(crate) source: &'static str,
    pub(crate) is_loaded: fn(&Library) -> bool,
    pub(crate) store: fn(&mut Library, Result<Vec<u8>, String>),
}

macro_rules! resources {
    ($($name:ident: $field:ident from $source:literal),*) => {$(
        pub(crate) const $name: Resource = Resource {
            source: $source,
            is_loaded: |library| matches!(library.$field, Some(Ok(_))),
            store: |library, bytes| {
                let new = bytes.and_then(|it| primitives::decode(&it)).map(|it| ByIdentity(Rc::new(it)));
                // If another language cannot be loaded, the present one stays.
                if new.is_ok() || !matches!(library.$field, Some(Ok(_))) {
                    library.$field = Some(new);
                }
            },
        };
    )*};
}

resources!(
    CONTENTS: contents from "fetchLibrary",
    INDEX: index from "fetchLessons",
    CATALOGUE: catalogue from "fetchPractice",
    FAULTS: faults from "fetchFaults",
    PRESENTATIONS: presentations from "fetchPresentations",
    PATTERNS: patterns from "fetchDrills"
);

/// The content of a download that has ended, or its error.
pub(crate) fn downloaded<T>(download: &Download<T>) -> Result<&T, String> {
    download.as_ref().ok_or_else(String::new)?.as_deref().map_err(String::clone)
}

impl Library {
    pub(crate) fn to_closed(&self) -> Library {
        Library { section: None, query: String::new(), load_error: None, ..self.clone() }
    }

    pub(crate) fn contents(&self) -> Option<&Contents> {
        self.contents.as_ref()?.as_deref().ok()
    }

    pub(crate) fn index(&self) -> Option<&LessonIndex> {
        self.index.as_ref()?.as_deref().ok()
    }

    /// The index, which is empty if its download has failed.
    pub(crate) fn known_index(&self) -> Option<Rc<LessonIndex>> {
        Some(self.index.clone()?.map(|it| it.0).unwrap_or_default())
    }

    /// It is empty until they have been downloaded.
    pub(crate) fn presentations(&self) -> &[Presentation] {
        downloaded(&self.presentations).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn presentation(&self, id: &str) -> Option<&Presentation> {
        self.presentations().iter().find(|it| it.id == id)
    }

    pub(crate) fn cards(&self) -> &[LessonCard] {
        self.index().map_or(&[], |index| &index.lessons)
    }

    pub(crate) fn catalogue(&self) -> Option<&Catalogue> {
        self.catalogue.as_ref()?.as_deref().ok()
    }

    /// It is empty until they have been downloaded.
    pub(crate) fn patterns(&self) -> &[Pattern] {
        self.patterns.as_ref().and_then(|it| it.as_deref().ok()).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn is_searching(&self) -> bool {
        !self.query.trim().is_empty()
    }

    /// Whether a section or the search results cover the panes.
    pub(crate) fn is_open(&self) -> bool {
        self.section.is_some() || self.is_searching()
    }
}
