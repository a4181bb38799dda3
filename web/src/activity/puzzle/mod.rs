//! Puzzles: a session in manual mode that starts at a prepared position and has a goal.
//!
//! The session's owner names the puzzle, and [`crate::activity::manual`] draws it. Only [`run`] and [`view`] are
//! in the second wasm module.

pub(crate) mod run;
pub(crate) mod update;
pub(crate) mod view;

use super::controller::Controller;
use super::controller::second_module::with_second_module;
use super::state::Event;
use super::switch::current_activity;
use super::{ActivityKind, Hooks};
use std::rc::Rc;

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
        controller.dispatch(Event::LoadingPuzzle(Some(id)));
        with_second_module(controller, |controller, code| (code.start_puzzle)(controller));
    }
}
