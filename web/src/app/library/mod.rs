//! The pages that list and search the activities: Lessons, Practice and Teach.
//!
//! They only cover the panes. The session behind them keeps running until the user starts something
//! else.

pub(crate) mod ahead;
pub(crate) mod course;
pub(crate) mod next;
pub(crate) mod review;
pub(crate) mod view;
pub(crate) mod welcome;

use super::controller::Controller;
use super::controller::address::follow_section;
use super::controller::drill::forget_finished_set;
use super::controller::lesson::{
    choose_lesson, fetch_lesson_index, restore_key_filter, with_lesson_index,
};
use crate::activity::lesson::{IndexState, LearningState};
use crate::activity::workbench::Event;
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::PageEvent;
use crate::browser::fetch::fetch;
use crate::browser::language::{current_code, current_language, fill};
use crate::session::section::Section;
use draw::library::{Category, Contents, SearchDocument};
use js_sys::Uint8Array;
use next::Course;
use std::rc::Rc;

impl Library {
    /// `None` while the index or the contents are loading. Without contents, it has no paths.
    pub(crate) fn course<'c>(&'c self, learning: &'c LearningState) -> Option<Course<'c>> {
        static NO_CONTENTS: Contents = Contents::EMPTY;
        let IndexState::Loaded(index) = &learning.index else { return None };
        let contents = self.contents.as_ref()?.as_deref().unwrap_or(&NO_CONTENTS);
        Some(Course { index, contents, progress: &learning.learner.progress })
    }
}

pub(crate) fn open_section(controller: &Rc<Controller>, section: Section) {
    if controller.refuse_if_attached() {
        return;
    }
    forget_finished_set(controller);
    controller.change_state(|it| it.activities.story = None);
    controller.dispatch(PageEvent::Section(section));
    controller.dispatch(Event::KeyPrefix(None));
    follow_section(controller);
    fetch_lesson_index(controller);
}

/// Opens the learner's next lesson, or all lessons if none is left.
pub(crate) fn continue_learning(controller: &Rc<Controller>) {
    with_library(controller, |controller| {
        let state = controller.state().clone();
        let learning = &state.activities.learning;
        let course = state.page.library.course(learning);
        let Some((course, card)) = course.and_then(|it| Some((it, it.next()?))) else {
            return open_section(controller, Section::Lessons);
        };
        let path = course.path().filter(|path| path.lessons.contains(&card.id));
        choose_lesson(controller, card.id.clone(), path.map(|path| path.id.clone()));
    });
}

pub(crate) fn close_library(controller: &Rc<Controller>) {
    update_library(controller, |library| *library = library.to_closed());
    restore_key_filter(controller);
}

/// Downloads the index and the contents, unless they are there, and calls `then` even if that fails.
/// Only the second module calls this, which keeps the decoder out of the first download.
pub(crate) fn with_library(controller: &Rc<Controller>, then: fn(&Rc<Controller>)) {
    let handle = Rc::clone(controller);
    let with_index = move |_| then(&handle);
    if controller.state().page.library.contents().is_some() {
        return with_lesson_index(controller, with_index);
    }
    let controller = Rc::clone(controller);
    fetch("fetchLibrary", None, move |bytes| {
        let contents = bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec()));
        update_library(&controller, |library| library.contents = Some(contents.map(Rc::new)));
        with_lesson_index(&controller, with_index.clone());
    });
}

/// Adds the search texts in the page's language. The drills' come from the page's own translations.
pub(crate) fn load_translated_documents(controller: &Rc<Controller>) {
    let files = controller.state().page.library.contents().map(|it| it.document_files.clone());
    for (language, file) in files.into_iter().flatten().filter(|it| it.0 == current_code()) {
        let controller = Rc::clone(controller);
        let words = current_language();
        fetch("fetchLessons", Some(&file.clone()), move |bytes| {
            let documents: Vec<SearchDocument> =
                match bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec())) {
                    Ok(documents) => documents,
                    Err(text) => {
                        let text = fill("The language could not be loaded: {0}", &[&text]);
                        return controller.show_notice(text);
                    }
                };
            update_library(&controller, |library| {
                let Some(Ok(contents)) = &mut library.contents else { return };
                let contents = Rc::make_mut(contents);
                contents.document_files.retain(|it| it.1 != file);
                contents.documents.extend(documents);
                contents.documents.extend(contents.drills.iter().map(|drill| SearchDocument {
                    category: Category::Drills,
                    id: drill.id.clone(),
                    language: language.clone(),
                    title: words.say(&drill.title).to_ascii_lowercase(),
                    summary: words.say(&drill.topic).to_ascii_lowercase(),
                    ..SearchDocument::default()
                }));
            });
        });
    }
}

pub(crate) fn update_library(controller: &Rc<Controller>, change: impl FnOnce(&mut Library)) {
    let mut library = (*controller.state().page.library).clone();
    change(&mut library);
    controller.dispatch(PageEvent::Library(library));
}
