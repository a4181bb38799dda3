//! The editor of demonstrations and classes.
//!
//! `session_format::demonstration` has the draft and its formats. [`update`] and [`edits`] have the editor's
//! rules, and [`drafts`] their storage. Its list stands beside the playground while that is recorded, and
//! else beside the selected slide. The editor's code is in `inside.wasm`.

mod add;
pub(crate) mod drafts;
pub(crate) mod edits;
pub(crate) mod fields;
mod list;
mod outcome;
mod share;
pub(crate) mod update;
pub(crate) mod view;

use super::teacher_tools::{render_tool, with_tools};
use crate::activity::handle::ActivityHandle;
use crate::activity::slides::OPEN_DRAFT_KEY;
use crate::activity::state::State;
use crate::activity::workbench::library;
use crate::browser::language::say;
use crate::browser::site::is_reload;
use crate::browser::storage::Stores;
use crate::session::params::Source;
use crate::widgets::button::button;
use gloo::utils::window;
use yew::prelude::*;

/// What the editor is opened with.
#[derive(Clone, Debug)]
pub(crate) enum Opening {
    /// The draft that records the playground's session, or a new one.
    Playground,
    /// The draft with this key.
    Stored(String),
    /// The same after a reload, beside whatever the page shows.
    Restored(String),
    /// A copy of the demonstration in a link's fragment.
    Link(String),
    /// A copy of the lesson or presentation with this id.
    BuiltIn(String),
    /// The content and the name of a file that the editor has saved.
    File(Vec<u8>, String),
}

impl Opening {
    pub(crate) fn of(source: &Source) -> Opening {
        match source {
            Source::Draft(id) => Opening::Stored(format!("{}{id}", drafts::KEY_PREFIX)),
            Source::Link(fragment) => Opening::Link(fragment.clone()),
            Source::Lesson(id) => Opening::BuiltIn(id.clone()),
            _ => Opening::BuiltIn(source.presentation_id().unwrap_or_default()),
        }
    }
}

pub(crate) fn open_editor(page: &ActivityHandle, opening: Opening) {
    let needs_lists = matches!(opening, Opening::BuiltIn(_));
    let open = move |page: &ActivityHandle| {
        let opening = opening.clone();
        with_tools(page, |tools, page| (tools.open_editor)(page, opening));
    };
    if !needs_lists {
        return open(page);
    }
    page.when_loaded(library::INDEX, move |page| {
        page.when_loaded(library::PRESENTATIONS, open.clone())
    });
}

pub(crate) fn make_demonstration(page: &ActivityHandle) {
    open_editor(page, Opening::Playground);
}

/// Opens the editor again after a reload, or for the link in an address with `draft`.
pub(crate) fn restore_editor(page: &ActivityHandle) {
    let is_asked =
        window().location().search().is_ok_and(|it| it == "?draft" || it.starts_with("?draft&"));
    let tab = Stores::of_browser().tab;
    let is_draft =
        page.state().slides().is_some_and(|it| matches!(it.link.source, Source::Draft(_)));
    if let Some(fragment) = window().location().hash().ok().filter(|_| is_asked) {
        open_editor(page, Opening::Link(fragment.trim_start_matches('#').into()));
    } else if let Some(key) = tab.read(OPEN_DRAFT_KEY).filter(|_| is_reload() || is_draft) {
        open_editor(page, Opening::Restored(key));
    } else {
        tab.remove(OPEN_DRAFT_KEY);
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

pub(crate) fn render_editor(page: ActivityHandle, state: &State) -> Html {
    render_tool(&page, state, state.shows_demonstration_editor(), |it| it.render_editor)
}
