//! Keeps the address bar on what the page shows, and follows the browser's Back and Forward.

use super::Controller;
use super::drill::{request_drill, resume_drill};
use super::lesson::follow_lesson_link;
use super::puzzle::{open_puzzle, store_logs};
use super::story::open_story;
use super::switch::{activity_params, session_owner, show_activity};
use crate::activity::ActivityKind;
use crate::activity::workbench::page::PageEvent;
use crate::app::library::{close_library, open_section};
use crate::app::share::linked_fragment;
use crate::app::share::links::with_lessons;
use crate::session::params::{self, Params};
use crate::session::section::Section;
use std::rc::Rc;
use wasm_bindgen::JsValue;

/// The parameters in the address bar.
fn shown_params() -> Params {
    let search = web_sys::window().and_then(|window| window.location().search().ok());
    params::parse(&search.unwrap_or_default())
}

/// The URL of the shown section, or else the one that starts the same cluster, scene or lesson step.
pub(crate) fn page_url(controller: &Controller) -> String {
    let section = controller.state().page.library.section;
    let mut params = Params { section, ..activity_params(controller) };
    if section.is_some() {
        params.options.profile.clone_from(&controller.state().activities.drill.release);
    }
    let session_url = controller.session_url();
    let page = session_url.split('?').next().unwrap_or_default();
    with_lessons(controller, format!("{page}{}", params::to_query_string(&params)))
}

/// Entering or leaving a section makes a new entry in the history.
pub(crate) fn update_url(controller: &Rc<Controller>) {
    let is_new_entry = shown_params().section != controller.state().page.library.section;
    write_url(controller, is_new_entry);
}

fn write_url(controller: &Controller, is_new_entry: bool) {
    let Some(history) = web_sys::window().and_then(|window| window.history().ok()) else { return };
    let url = page_url(controller);
    let _ = if is_new_entry {
        history.push_state_with_url(&JsValue::NULL, "", Some(&url))
    } else {
        history.replace_state_with_url(&JsValue::NULL, "", Some(&url))
    };
}

/// Ends an activity and shows a section. The playground in between gets no entry in the history.
pub(crate) fn leave_for(controller: &Rc<Controller>, section: Section, leave: fn(&Rc<Controller>)) {
    push_history_entry();
    leave(controller);
    controller.dispatch(PageEvent::Section(section));
    write_url(controller, false);
}

/// Updates the address if it names another section than the page shows.
pub(crate) fn follow_section(controller: &Rc<Controller>) {
    if shown_params().section != controller.state().page.library.section {
        update_url(controller);
    }
}

/// Pushes a history entry, so that the current URL survives the next [`update_url`]. A section's does
/// anyway.
pub(crate) fn push_history_entry() {
    let history = web_sys::window().and_then(|window| window.history().ok());
    let history = history.filter(|_| shown_params().section.is_none());
    let _ = history.map(|history| history.push_state(&JsValue::NULL, ""));
}

/// Shows what the address names, after Back or Forward.
pub(crate) fn follow_address(controller: &Rc<Controller>) {
    // The `hashchange` event follows and opens that session, unless the URL is rewritten first.
    if web_sys::window().and_then(|window| linked_fragment(&window)).is_some() {
        return;
    }
    let Params { section, lesson, story, puzzle, logs, drill, options, .. } = shown_params();
    if !logs.is_empty() {
        store_logs(controller, logs);
    }
    if let Some(section) = section {
        return open_section(controller, section);
    }
    close_library(controller);
    if let Some(scene) = story {
        return open_story(controller, scene);
    }
    if controller.state().activities.story.is_some() {
        controller.change_state(|it| it.activities.story = None);
        show_activity(controller, ActivityKind::Playground);
    }

    let running_drill = session_owner(controller, ActivityKind::Drill).map(|it| it.id);
    match (puzzle, lesson, drill) {
        (Some(id), ..) => open_puzzle(controller, id),
        (_, Some(link), _) => follow_lesson_link(controller, link),
        (.., drill @ Some(_)) if drill == running_drill => resume_drill(controller),
        (.., drill @ Some(_)) => request_drill(controller, drill, options.seed),
        _ => show_activity(controller, ActivityKind::Playground),
    }
}
