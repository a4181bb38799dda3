//! **Make a demonstration**: the editor that turns the playground's session into a lesson.
//!
//! `session_format::demonstration` has the draft and its formats. [`update`] has the editor's rules,
//! and [`drafts`] their storage. The editor's code is in `inside.wasm`.

pub(crate) mod drafts;
mod outcome;
mod step;
pub(crate) mod update;
pub(crate) mod view;

use super::teacher_tools::{Download, TeacherTools};
use crate::activity::handle::ActivityHandle;
use crate::activity::link::Link;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::say;
use crate::browser::site::is_reload;
use crate::browser::storage::Stores;
use crate::session::links::draft_link;
use crate::widgets::button::button;
use gloo::utils::window;
use yew::prelude::*;

/// Opens the editor with the draft that has this key, or else with the playground's session.
pub(crate) fn open_editor(page: &ActivityHandle, key: Option<&str>) {
    match key {
        Some(key) => Stores::of_browser().tab.write(drafts::OPEN_KEY, key),
        None => Stores::of_browser().tab.remove(drafts::OPEN_KEY),
    }
    page.send(PageEvent::Open(Dialog::None));
    page.send(Link::Playground);
    page.send(PageEvent::EditDemonstration(true));
    page.send(Event::Maximise(None));
    page.send(Event::Show(Pane::Lesson));
}

pub(crate) fn make_demonstration(page: &ActivityHandle) {
    open_editor(page, None);
}

fn close_editor(page: &ActivityHandle) {
    Stores::of_browser().tab.remove(drafts::OPEN_KEY);
    page.send(PageEvent::EditDemonstration(false));
    page.send(Event::Show(Pane::Cluster));
}

/// Opens the editor again after a reload, or for the link in an address with `draft`.
pub(crate) fn restore_editor(page: &ActivityHandle) {
    let is_asked =
        window().location().search().is_ok_and(|it| it == "?draft" || it.starts_with("?draft&"));
    if let Some(fragment) = window().location().hash().ok().filter(|_| is_asked) {
        open_editor(page, Some(fragment.trim_start_matches('#')));
    } else if is_reload() && Stores::of_browser().tab.read(drafts::OPEN_KEY).is_some() {
        page.send(PageEvent::EditDemonstration(true));
    }
}

/// The heading, the description and the button, for the Share dialog.
pub(crate) fn render_offer(page: &ActivityHandle) -> Html {
    html! {
        <>
            <h3>{ say("Make a demonstration") }</h3>
            <p class="hint">
                { say("Your commands and clicks in the playground become steps to present, share or assign.") }
            </p>
            { button("demonstration-make", say("Make")).label(say("Make a demonstration"))
                .on_click(page.on_click(make_demonstration)) }
        </>
    }
}

/// The stored drafts, for the Teach page.
pub(crate) fn render_drafts(page: &ActivityHandle) -> Html {
    let all = drafts::load_all(&Stores::of_browser());
    let link = draft_link();
    let is_empty = all.is_empty() && link.is_none();
    let row = |(key, draft): (String, _)| {
        let title = drafts::title(&draft);
        let present = {
            let page = page.clone();
            let draft = session_format::demonstration::Draft::clone(&draft);
            move |_| TeacherTools::get().iter().for_each(|it| (it.present_draft)(&page, &draft))
        };
        html! {
            <li key={key.clone()}>
                <b>{ title }</b>
                { button("draft-present", say("Present")).hidden(draft.problem().is_some())
                    .on_click(present) }
                { button("demonstration-open", say("Edit"))
                    .on_click(page.on_click(move |it| open_editor(it, Some(&key)))) }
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

pub(crate) fn render_editor(page: ActivityHandle, state: &State) -> Html {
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
                Some(tools) => (tools.render_editor)(page, state),
                None => html! { <Download {page} /> },
            } }
        </section>
    }
}
