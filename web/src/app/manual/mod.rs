//! Manual mode: the board on which the user chooses each move, in a puzzle or in the playground.
//!
//! The conductor computes the position and the moves on offer; the page only draws and sends them.
//! Only this file is in the first wasm module.

pub(crate) mod settings;
pub(crate) mod view;

use super::controller::Controller;
use super::controller::puzzle::shown_puzzle;
use super::state::State;
use frame::session::SessionInput;

impl State {
    /// Whether the board takes the place of the panes. A user who has typed `lab manual on` stays in
    /// the terminal.
    pub(crate) fn shows_board(&self, controller: &Controller) -> bool {
        let was_typed = || {
            let mut inputs = self.session.branches.log().inputs.iter();
            inputs.any(
                |it| matches!(&it.what, SessionInput::Exec { line, .. } if line.contains("manual")),
            )
        };
        let is_available = self.session.is_manual() || shown_puzzle(controller).is_some();
        let is_covered = self.page.library.is_open() || self.activities.story.is_some();
        !is_covered
            && (self.activities.loading_puzzle.is_some()
                || (is_available && self.session.board.is_chosen.unwrap_or_else(|| !was_typed())))
    }
}
