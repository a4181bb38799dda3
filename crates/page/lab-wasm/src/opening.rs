//! The opening: a setup script that runs before the session is shown.
//!
//! It is entered when the first leader is elected, with time paused until the console has loaded,
//! and runs at maximum speed. It therefore produces the same cluster every time, as `etcd-lab sh`
//! does.

use frame::{FromLab, Opening, Speed};

use crate::conductor::Conductor;

/// The host whose console the page shows.
const HOST: &str = "client";

/// The progress of the opening.
pub(crate) enum OpeningState {
    /// Waiting for the console to load.
    Waits(Opening),
    /// Running, with this exec ID.
    Runs(u64),
    Over,
}

impl Conductor {
    /// Starts the opening once the console has loaded.
    pub(crate) fn open(&mut self) {
        if !matches!(self.opening, OpeningState::Waits(_)) || self.console_loads() {
            return;
        }
        let opening = std::mem::replace(&mut self.opening, OpeningState::Over);
        let OpeningState::Waits(Opening { call, script }) = opening else { return };
        self.pace.set_speed(Speed::Max);
        match self.exec(call, HOST, &script) {
            Some(exec) => self.opening = OpeningState::Runs(exec),
            None => self.opened(),
        }
    }

    /// Hands over to the user, at the speed that the opening set, or else the default.
    pub(crate) fn opened(&mut self) {
        self.opening = OpeningState::Over;
        if self.pace.speed() == Speed::Max {
            self.pace.set_speed(Speed::default());
        }
        self.answers.with_frame(FromLab::Ready);
    }
}
