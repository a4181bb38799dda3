//! Keeps the address bar on what the page shows, and follows the browser's Back and Forward.

use super::Controller;
use super::new_cluster::start_named_playground;
use super::second_module::with_second_module;
use super::switch::{is_shown, leave, open};
use crate::activity::learner::next::LastActivity;
use crate::activity::link::Link;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::share::save::{load_resumable, offer_last_session};
use crate::app::share::{Source, linked_fragment, open_session};
use crate::browser::boot;
use crate::browser::site::page_address;
use crate::browser::storage::Stores;
use crate::session::links::with_lessons;
use crate::session::params::{self, Params};
use crate::session::section::Section;
use crate::session::stored::{LAST_KEY, SESSION_PREFIX};
use gloo::utils::history;
use std::rc::Rc;
use wasm_bindgen::JsValue;

/// The parameters in the address bar.
fn shown_params() -> Params {
    params::parse(&crate::browser::site::query_with_class())
}

/// The URL of the shown section, or else the one that starts the same cluster, scene or lesson step.
pub(crate) fn page_url(controller: &Controller) -> String {
    let section = controller.state().page.library.section;
    let mut params = Params { section, ..controller.state().params() };
    if section.is_some() {
        params.options.profile.clone_from(&controller.state().page.drill_release);
    }
    // A story's own address names only a step, which has several slides.
    if let Some(link) = params.slides.as_mut().filter(|_| controller.state().page.is_presenting) {
        link.entry.take_if(|it| matches!(it, params::Entry::Number(_)));
    }
    with_lessons(&params, format!("{}{}", page_address(), params::to_query_string(&params)))
}

/// Entering or leaving a section makes a new entry in the history.
pub(crate) fn update_url(controller: &Rc<Controller>) {
    let is_new_entry = shown_params().section != controller.state().page.library.section;
    write_url(controller, is_new_entry);
}

fn write_url(controller: &Controller, is_new_entry: bool) {
    // The page never writes a search into its address, but keeps the one that it was opened with.
    let library = Rc::clone(&controller.state().page.library);
    if has_look_up() && library.is_searching() && boot::get("lookUp") == library.query {
        return;
    }

    let url = page_url(controller);
    let _ = if is_new_entry {
        history().push_state_with_url(&JsValue::NULL, "", Some(&url))
    } else {
        history().replace_state_with_url(&JsValue::NULL, "", Some(&url))
    };
}

fn has_look_up() -> bool {
    crate::browser::site::query_with_class().split(['?', '&', '=']).any(|it| it == "look-up")
}

/// Ends an activity and shows a section. The playground in between gets no entry in the history.
pub(crate) fn leave_for(controller: &Rc<Controller>, section: Section) {
    push_history_entry();
    leave(controller, false);
    controller.dispatch(PageEvent::Section(section));
    write_url(controller, false);
}

/// Updates the address if it names another section than the page shows.
pub(crate) fn follow_section(controller: &Rc<Controller>) {
    if has_look_up() || shown_params().section != controller.state().page.library.section {
        update_url(controller);
    }
}

/// Pushes a history entry, so that the current URL survives the next [`update_url`]. A section's does
/// anyway.
pub(crate) fn push_history_entry() {
    if shown_params().section.is_none() {
        let _ = history().push_state(&JsValue::NULL, "");
    }
}

/// Shows what the address names, after Back or Forward.
pub(crate) fn follow_address(controller: &Rc<Controller>) {
    // The `hashchange` event follows and opens that session, unless the URL is rewritten first.
    if linked_fragment().is_some() {
        return;
    }
    let params = shown_params();
    if !params.logs.is_empty() {
        controller
            .change_state(|it| Rc::make_mut(&mut it.session.params).logs.clone_from(&params.logs));
    }
    match params.section {
        Some(section) => open_section(controller, section),
        None => open(controller, Link::from_params(&params)),
    }
}

/// Opens what the address of a new page names. The front page continues the last activity.
pub(crate) fn open_first_address(controller: &Rc<Controller>) {
    let params = Rc::clone(&controller.state().session.params);
    let has_place = controller.state().page.learner.progress.last_position.is_some();
    let has_work = || {
        Stores::of_browser()
            .keys()
            .iter()
            .any(|key| key == LAST_KEY || key.starts_with(SESSION_PREFIX))
    };
    if params.is_front_page && !params.is_attached && (has_place || has_work()) {
        with_second_module(controller, |controller, code| (code.continue_last)(controller));
    } else {
        open_named(controller);
    }
}

pub(super) fn continue_last(controller: &Rc<Controller>) {
    let last = controller.state().page.learner.last_activity(&Stores::of_browser());
    match last {
        Some(LastActivity::Link(link)) => open(controller, link),
        Some(LastActivity::Playground(key)) => {
            drop(load_resumable(&key).map(|it| open_session(controller, Source::Stored(it), true)))
        }
        None => open_named(controller),
    }
}

/// Opens what the address of a new page names, and for the front page a new playground.
pub(crate) fn open_named(controller: &Rc<Controller>) {
    let params = (*controller.state().session.params).clone();
    let link = if params.is_attached { Link::Playground } else { Link::from_params(&params) };
    if link != Link::Playground {
        return open(controller, link);
    }

    controller.switcher.has_shown_playground.set(params.section.is_none());
    offer_last_session(controller);
    start_named_playground(controller, params.clone());
    if params.drill.is_some() {
        controller.dispatch(PageEvent::Open(Dialog::Linearizability));
    } else if params.is_front_page && !params.course.is_empty() {
        open_section(controller, Section::Lessons);
    }
}

/// Opens an activity from another part of the page, to which Back then returns. One drill of a series
/// replaces the last.
pub(crate) fn open_link(controller: &Rc<Controller>, link: Link) {
    if !matches!(link, Link::Drill(_)) && !is_shown(controller, &link) {
        push_history_entry();
    }
    open(controller, link);
}

pub(crate) fn open_section(controller: &Rc<Controller>, section: Section) {
    if controller.refuse_if_attached() {
        return;
    }
    controller.change_state(|it| {
        Rc::make_mut(&mut it.page.learner).forget_finished_set(&Stores::of_browser())
    });
    controller.dispatch(PageEvent::Section(section));
    follow_section(controller);
}
