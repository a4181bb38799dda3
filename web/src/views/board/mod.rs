//! Manual mode: the board on which the user chooses each move, in a puzzle or in the playground.
//!
//! The conductor computes the position and the moves on offer; the page only draws and sends them.
//! Only this file is in the first wasm module.

pub(crate) mod run;
pub(crate) mod view;

use crate::activity::puzzle::shown_puzzle;
use crate::session::controller::Controller;
use crate::state::State;
use crate::widgets::ByIdentity;
use frame::board::{Board, Verdict};
use frame::session::SessionInput;

#[derive(Debug)]
pub(crate) struct Position {
    pub(crate) board: Board,
    pub(crate) verdict: Option<Verdict>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct BoardState {
    pub(crate) position: Option<ByIdentity<Position>>,
    /// The user's choice between the board and the diagram with its terminal.
    pub(crate) is_chosen: Option<bool>,
}

impl State {
    pub(crate) fn is_manual(&self) -> bool {
        self.board.position.as_ref().is_some_and(|it| it.board.is_manual)
    }

    /// Whether the board takes the place of the panes. A user who has typed `lab manual on` stays in
    /// the terminal.
    pub(crate) fn shows_board(&self, controller: &Controller) -> bool {
        let was_typed = || {
            let mut inputs = self.branches.log().inputs.iter();
            inputs.any(
                |it| matches!(&it.what, SessionInput::Exec { line, .. } if line.contains("manual")),
            )
        };
        let is_available = self.is_manual() || shown_puzzle(controller).is_some();
        let is_covered = self.page.library.open || self.activities.story.is_some();
        !is_covered
            && (self.activities.loading_puzzle.is_some()
                || (is_available && self.board.is_chosen.unwrap_or_else(|| !was_typed())))
    }
}
