//! **Make a demonstration**: the editor that turns the playground's session into a lesson.
//!
//! `session_format::demonstration` has the draft and its formats. [`update`] has the editor's rules,
//! and [`drafts`] their storage. The editor's code is in `inside.wasm`.

pub(crate) mod drafts;
mod outcome;
mod step;
pub(crate) mod update;
pub(super) mod view;

use super::controller::Controller;
use super::controller::handle::{ControllerHandle, click_callback};
use super::controller::switch::show_activity;
use super::state::State;
use super::teacher_tools::{Download, TeacherTools};
use crate::activity::ActivityKind;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::say;
use crate::browser::storage::Stores;
use std::rc::Rc;
use yew::prelude::*;

/// Opens the editor with the draft that has this key, or else with the playground's session.
fn open_editor(controller: &Rc<Controller>, key: Option<&str>) {
    if controller.refuse_if_attached() {
        return;
    }
    match key {
        Some(key) => Stores::of_browser().write_own(drafts::OPEN_KEY, key),
        None => Stores::of_browser().remove_own(drafts::OPEN_KEY),
    }
    controller.dispatch(PageEvent::Open(Dialog::None));
    show_activity(controller, ActivityKind::Playground);
    controller.dispatch(PageEvent::EditDemonstration(true));
    controller.dispatch(Event::Maximise(None));
    controller.dispatch(Event::Show(Pane::Lesson));
    crate::app::controller::address::update_url(controller);
}

pub(crate) fn make_demonstration(controller: &Rc<Controller>) {
    open_editor(controller, None);
}

fn close_editor(controller: &Rc<Controller>) {
    Stores::of_browser().remove_own(drafts::OPEN_KEY);
    controller.dispatch(PageEvent::EditDemonstration(false));
    controller.dispatch(Event::Show(Pane::Cluster));
}

/// Opens the editor again after a reload, or for the link in an address with `draft`.
pub(crate) fn restore_editor(controller: &Rc<Controller>) {
    let Some(window) = web_sys::window() else { return };
    let is_asked =
        window.location().search().is_ok_and(|it| it == "?draft" || it.starts_with("?draft&"));
    if let Some(fragment) = window.location().hash().ok().filter(|_| is_asked) {
        open_editor(controller, Some(fragment.trim_start_matches('#')));
    } else if crate::app::share::save::is_reload(&window)
        && Stores::of_browser().read_own(drafts::OPEN_KEY).is_some()
    {
        controller.dispatch(PageEvent::EditDemonstration(true));
    }
}

/// The heading, the description and the button, for the Share dialog.
pub(crate) fn render_offer(controller: &ControllerHandle) -> Html {
    html! {
        <>
            <h3>{ say("Make a demonstration") }</h3>
            <p class="hint">
                { say("Your commands and clicks in the playground become steps to present, share or assign.") }
            </p>
            <button
                data-testid="demonstration-make"
                aria-label={say("Make a demonstration")}
                onclick={click_callback(controller, make_demonstration)}
            >
                { say("Make") }
            </button>
        </>
    }
}

/// The stored drafts, for the Teach page.
pub(crate) fn render_drafts(controller: &ControllerHandle) -> Html {
    let all = drafts::load_all(&Stores::of_browser());
    let link = crate::app::share::links::draft_link();
    let is_empty = all.is_empty() && link.is_none();
    let row = |(key, draft): (String, _)| {
        let title = drafts::title(&draft);
        let present = {
            let controller = controller.clone();
            let draft = session_format::demonstration::Draft::clone(&draft);
            move |_| {
                TeacherTools::get().iter().for_each(|it| (it.present_draft)(&controller, &draft))
            }
        };
        html! {
            <li key={key.clone()}>
                <b>{ title }</b>
                <button hidden={draft.problem().is_some()} data-testid="draft-present" onclick={present}>
                    { say("Present") }
                </button>
                <button
                    data-testid="demonstration-open"
                    onclick={click_callback(controller, move |it| open_editor(it, Some(&key)))}
                >
                    { say("Edit") }
                </button>
            </li>
        }
    };
    html! {
        <div class="demonstration-list" hidden={is_empty}>
            <h3>{ say("Your demonstrations") }</h3>
            <ul>{ for all.into_iter().map(row) }</ul>
            <a hidden={link.is_none()} href={link.clone()} data-testid="demonstration-edit">
                { say("Edit this demonstration") }
            </a>
        </div>
    }
}

pub(crate) fn render_editor(controller: ControllerHandle, state: &State) -> Html {
    if !state.shows_demonstration_editor() {
        return html! { <span hidden=true /> };
    }
    html! {
        <section
            class="pane lesson demonstration"
            aria-label={say("Demonstration")}
            data-testid="demonstration"
        >
            { match TeacherTools::get() {
                Some(tools) => (tools.render_editor)(controller, state),
                None => html! { <Download {controller} /> },
            } }
        </section>
    }
}
