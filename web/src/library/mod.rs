//! The library page's state: whether it is open, its filters and its contents.
//!
//! The library only covers the panes. The session behind it keeps running until the user starts
//! something else.

pub(crate) mod course;
pub(crate) mod view;
pub(crate) mod welcome;

use crate::activity::lesson::play::restore_key_filter;
use crate::activity::lesson::run::fetch_lesson_index;
use crate::browser::fetch::fetch;
use crate::keys::KeysEvent;
use crate::page::PageEvent;
use crate::session::controller::Controller;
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

pub(crate) fn open_library(
    controller: &Rc<Controller>,
    category: Category,
    audience: Option<&'static str>,
) {
    if controller.refuse_if_attached() {
        return;
    }
    update_library(controller, |library| {
        (library.open, library.category, library.audience) = (true, category, audience);
        library.query.clear();
    });
    controller.dispatch(Event::Keys(KeysEvent::LessonPrefix(None)));
    controller.dispatch(PageEvent::Present(false));
    fetch_lesson_index(controller);
}

pub(crate) fn close_library(controller: &Rc<Controller>) {
    update_library(controller, |library| library.open = false);
    restore_key_filter(controller);
}

/// Opens the list of all lessons, or closes it if it is shown.
pub(crate) fn toggle_lesson_list(controller: &Rc<Controller>) {
    if controller.state().page.library.shows_lessons_for(None) {
        close_library(controller);
    } else {
        open_library(controller, Category::Lessons, None);
    }
}

/// Downloads the contents, unless they are there. Only components call this, which keeps the
/// decoder out of the first download.
pub(crate) fn fetch_library(controller: &Rc<Controller>) {
    if controller.state().page.library.contents().is_some() {
        return;
    }
    let controller = Rc::clone(controller);
    fetch("fetchLibrary", None, move |bytes| {
        let contents = bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec()));
        update_library(&controller, |library| library.contents = Some(contents.map(Rc::new)));
    });
}

pub(crate) fn update_library(controller: &Rc<Controller>, change: impl FnOnce(&mut Library)) {
    let mut library = (*controller.state().page.library).clone();
    change(&mut library);
    controller.dispatch(PageEvent::Library(library));
}
