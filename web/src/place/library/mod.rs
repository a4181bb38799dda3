//! The pages that list and search the activities: Lessons, Practice and Teach.
//!
//! They only cover the panes. The session behind them keeps running until the user starts something
//! else.

pub(crate) mod ahead;
pub(crate) mod course;
pub(crate) mod search;
pub(crate) mod view;

use crate::activity::event::ActivityEvent;
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::LearnerEvent;
use crate::activity::lesson::{case, update::LessonEvent};
use crate::activity::link::Link;
use crate::activity::workbench::library;
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::PageEvent;
use crate::browser::fetch::fetch_file;
use crate::browser::language::{current_code, current_language, fill};
use lesson_data::library::{Category, SearchDocument};
use std::rc::Rc;

/// Downloads the index and the contents, unless they are there, and calls `then` even if that fails.
pub(crate) fn with_library(page: &ActivityHandle, then: fn(&ActivityHandle)) {
    page.when_loaded(library::CONTENTS, move |page| page.when_loaded(library::INDEX, then));
}

/// Loads the catalogue of faults and its code, and draws the case of the lesson with this id.
pub(crate) fn draw_case(
    page: ActivityHandle,
    id: String,
    answer: impl Fn(ActivityEvent) + 'static,
) {
    yew::platform::spawn_local(async move {
        let code = case::load_code().await;
        page.when_loaded(code.faults, move |page| {
            let drawn = (code.draw)(&page.state().page.library, &id);
            answer(LessonEvent::Case(drawn).into());
        });
    });
}

/// Opens a lesson that the learner has picked. A path becomes the one that decides the next lesson.
fn choose_lesson(page: &ActivityHandle, id: String, path: Option<String>) {
    if let Some(path) = path {
        page.send(LearnerEvent::ChoosePath(path));
    }
    page.send(Link::lesson(id));
}

/// Adds the search texts in the page's language. The drills' come from the page's own translations.
pub(crate) fn load_translated_documents(page: &ActivityHandle) {
    let files = page.state().page.library.contents().map(|it| it.document_files.clone());
    for (language, file) in files.into_iter().flatten().filter(|it| it.0 == current_code()) {
        let page = page.clone();
        let words = current_language();
        fetch_file(&file.clone(), move |bytes| {
            let documents: Vec<SearchDocument> =
                match bytes.and_then(|bytes| primitives::decode(&bytes)) {
                    Ok(documents) => documents,
                    Err(text) => {
                        let text = fill("The language could not be loaded: {0}", &[&text]);
                        return page.send(PageEvent::Notice(text));
                    }
                };
            update_library(&page, |library| {
                let Some(Ok(contents)) = &mut library.contents else { return };
                let contents = Rc::make_mut(&mut contents.0);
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

fn update_library(page: &ActivityHandle, change: impl FnOnce(&mut Library)) {
    let mut library = (*page.state().page.library).clone();
    change(&mut library);
    page.send(PageEvent::Library(library.into()));
}
