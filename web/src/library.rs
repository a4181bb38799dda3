//! The library page's state: whether it is open, its filters and its contents.
//!
//! The library only covers the panes. The session behind it keeps running until the user starts
//! something else.

use crate::controller::Controller;
use crate::fetch::fetch;
use crate::keyspace::KeysEvent;
use crate::state::Event;
use draw::library::{Category, Contents};
use js_sys::Uint8Array;
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Library {
    pub(crate) open: bool,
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

impl Controller {
    pub(crate) fn open_library(
        self: &Rc<Self>,
        category: Category,
        audience: Option<&'static str>,
    ) {
        if self.refuse_if_attached() {
            return;
        }
        self.update_library(|library| {
            (library.open, library.category, library.audience) = (true, category, audience);
            library.query.clear();
        });
        self.dispatch(Event::Keys(KeysEvent::LessonPrefix(None)));
        self.dispatch(Event::Present(false));
        self.fetch_lesson_index();
    }

    pub(crate) fn close_library(self: &Rc<Self>) {
        self.update_library(|library| library.open = false);
        self.restore_key_filter();
    }

    /// Opens the list of all lessons, or closes it if it is shown.
    pub(crate) fn toggle_lesson_list(self: &Rc<Self>) {
        if self.state().library.shows_lessons_for(None) {
            self.close_library();
        } else {
            self.open_library(Category::Lessons, None);
        }
    }

    /// Downloads the contents, unless they are there. Only components call this, which keeps the
    /// decoder out of the first download.
    pub(crate) fn fetch_library(self: &Rc<Self>) {
        if self.state().library.contents().is_some() {
            return;
        }
        let lab = Rc::clone(self);
        fetch("fetchLibrary", None, move |bytes| {
            let contents = bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec()));
            lab.update_library(|library| library.contents = Some(contents.map(Rc::new)));
        });
    }

    pub(crate) fn update_library(self: &Rc<Self>, change: impl FnOnce(&mut Library)) {
        let mut library = (*self.state().library).clone();
        change(&mut library);
        self.dispatch(Event::Library(library));
    }
}
