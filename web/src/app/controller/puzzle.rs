//! Fetches a puzzle, and starts and ends its session.

use super::Controller;
use super::address::{push_history_entry, update_url};
use super::scenario::with_catalogue;
use super::second_module::with_second_module;
use super::seek::{Recording, open_recording};
use super::switch::{Hooks, current_activity, end_activity, session_owner, show_activity};
use crate::activity::ActivityKind;
use crate::app::library::{close_library, open_section};
use crate::app::share::session_until_now;
use crate::browser::fetch::fetch;
use crate::browser::language::{current_code, fill};
use crate::browser::storage::Stores;
use crate::session::branches::{Branches, SeekTarget};
use crate::session::params::{Params, WHITEBOARD};
use crate::session::section::Section;
use frame::board::Puzzle;
use frame::board::whiteboard::Logs;
use frame::session::SessionLog;
use js_sys::Uint8Array;
use session_format::link;
use std::rc::Rc;

/// Opens a puzzle from another part of the page, to which the browser's Back button then returns.
pub(crate) fn begin_puzzle(controller: &Rc<Controller>, id: String) {
    push_history_entry();
    open_puzzle(controller, id);
}

/// Calls `then` with the puzzle in the page's language, or with the error for the user.
pub(crate) fn fetch_puzzle(
    controller: &Rc<Controller>,
    id: String,
    then: impl Fn(Result<Puzzle, String>) + Clone + 'static,
) {
    if let Some(puzzle) = crate::activity::puzzle::whiteboard::find_puzzle(&id) {
        return then(Ok(puzzle));
    }
    let failed = |error: String| fill("The puzzle could not be loaded: {0}", &[&error]);
    with_catalogue(controller, move |catalogue| {
        let file = catalogue.map_err(failed).and_then(|catalogue| {
            let text = catalogue.puzzle(&id).and_then(|card| card.text(&current_code()));
            let unknown = || fill("There is no puzzle {0}. Choose one below.", &[&id]);
            text.map(|text| text.file.clone()).ok_or_else(unknown)
        });
        let then = then.clone();
        match file {
            Err(text) => then(Err(text)),
            Ok(file) => fetch("fetchLessons", Some(&file), move |bytes| {
                let bytes = bytes.map(|bytes| Uint8Array::new(&bytes).to_vec());
                then(bytes.and_then(|bytes| frame::decode(&bytes)).map_err(failed));
            }),
        }
    });
}

/// Starts the puzzle that is being loaded, unless it has a session already.
pub(crate) fn start_puzzle(controller: &Rc<Controller>) {
    let Some(id) = controller.state().activities.loading_puzzle.clone() else { return };
    close_library(controller);
    if session_owner(controller, ActivityKind::Puzzle).is_some_and(|owner| owner.id == id) {
        controller.change_state(|it| it.activities.loading_puzzle = None);
        show_activity(controller, ActivityKind::Puzzle);
        return update_url(controller);
    }
    let handle = Rc::clone(controller);
    fetch_puzzle(controller, id.clone(), move |puzzle| {
        // The user may have chosen something else meanwhile.
        if handle.state().activities.loading_puzzle.as_ref() != Some(&id) {
            return;
        }
        handle.change_state(|it| it.activities.loading_puzzle = None);
        match puzzle {
            Ok(puzzle) => open_log(
                &handle,
                &puzzle,
                kept_log(&handle, &puzzle).unwrap_or_else(|| puzzle.start()),
            ),
            Err(text) => {
                handle.show_notice(text);
                open_section(&handle, Section::Puzzles);
            }
        }
    });
}

pub(crate) fn keep_moves(controller: &Controller, key: &str) {
    Stores::of_browser().write_own(key, &link::encode(&session_until_now(controller)));
}

fn kept_log(controller: &Controller, puzzle: &Puzzle) -> Option<SessionLog> {
    let key = controller.state().activities.learning.learner.moves_key(&puzzle.id);
    let text = Stores::of_browser().read_own(&key)?;
    let log = session_format::decode(&text).session?.log_until_moment();
    log.inputs.starts_with(&puzzle.start().inputs).then_some(log)
}

/// Starts a new session at the puzzle's starting position.
pub(crate) fn restart_puzzle(controller: &Rc<Controller>, puzzle: &Puzzle) {
    open_log(controller, puzzle, puzzle.start());
}

fn open_log(controller: &Rc<Controller>, puzzle: &Puzzle, log: SessionLog) {
    let params = Params {
        scene: None,
        lesson: None,
        drill: None,
        ..(*controller.state().session.params).clone()
    };
    let target = SeekTarget { branch: 0, moment: log.end(), plays: false };
    let owner = Some(ActivityKind::Puzzle.with_id(&puzzle.id));
    let recording = Recording { params, branches: Branches::from_log(log), target, owner };

    open_recording(controller, recording, None);
    update_url(controller);
}

/// Ends the puzzle's session, if it has one.
pub(crate) fn leave_puzzle(controller: &Rc<Controller>) {
    if let Some(puzzle) = session_owner(controller, ActivityKind::Puzzle) {
        let shown = current_activity(controller);
        let next = if shown == puzzle { ActivityKind::Playground } else { shown.kind };
        end_activity(controller, ActivityKind::Puzzle, next);
    }
}

pub(crate) static HOOKS: Hooks = Hooks {
    add_to_link: |_, id, params| params.puzzle = Some(id.into()),
    can_suspend: |_| true,
    on_transition: |_, _| {},
};

/// The id of the puzzle that owns the shown session.
pub(crate) fn shown_puzzle(controller: &Controller) -> Option<String> {
    let activity = current_activity(controller);
    (activity.kind == ActivityKind::Puzzle).then_some(activity.id)
}

pub(crate) fn open_puzzle_from_url(controller: &Rc<Controller>) {
    let id = controller
        .state()
        .session
        .params
        .puzzle
        .clone()
        .filter(|_| !controller.state().session.is_opening);
    id.into_iter().for_each(|id| open_puzzle(controller, id));
}

/// Shows the puzzle's session, or starts one.
pub(crate) fn open_puzzle(controller: &Rc<Controller>, id: String) {
    if !controller.refuse_if_attached() {
        controller.change_state(|it| it.activities.loading_puzzle = Some(id));
        with_second_module(controller, |controller, code| (code.start_puzzle)(controller));
    }
}

/// `logs` are as the URL encodes them.
pub(crate) fn store_logs(controller: &Rc<Controller>, logs: String) {
    controller.change_state(|state| Rc::make_mut(&mut state.session.params).logs = logs);
}

pub(crate) fn open_whiteboard(controller: &Rc<Controller>, logs: Option<&Logs>) {
    logs.into_iter().for_each(|logs| store_logs(controller, format!("{logs:#}")));
    begin_puzzle(controller, WHITEBOARD.into());
}

/// Whether a puzzle's id is that of the whiteboard or of a classic demonstration.
pub(crate) fn is_teachers(id: &str) -> bool {
    id == crate::session::params::WHITEBOARD || id.starts_with("logs-classic-")
}
