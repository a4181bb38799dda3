//! What a session begins with: a script that runs before anybody looks on.
//!
//! It is entered at the first leader while the time stands still, however long the console takes to load,
//! and runs as fast as it can. So it makes the same cluster each time, as `etcd-lab sh` does.

use frame::{FromLab, Opening, Speed};

use crate::conductor::Conductor;

/// The host whose console the page shows.
const HOST: &str = "client";

/// How far the opening is.
pub(crate) enum Beginning {
    /// Until the console is there.
    Waits(Opening),
    /// The number of its line.
    Runs(u64),
    Over,
}

impl Conductor {
    /// Enters the opening as soon as it can be.
    pub(crate) fn open(&mut self) {
        if !matches!(self.opening, Beginning::Waits(_)) || self.console_loads() {
            return;
        }
        let opening = std::mem::replace(&mut self.opening, Beginning::Over);
        let Beginning::Waits(Opening { call, script }) = opening else { return };
        self.pace.set_speed(Speed::Max);
        match self.exec(call, HOST, &script) {
            Some(exec) => self.opening = Beginning::Runs(exec),
            None => self.opened(),
        }
    }

    /// People go on from here, at the speed that the opening has left, if it chose one.
    pub(crate) fn opened(&mut self) {
        self.opening = Beginning::Over;
        if self.pace.speed() == Speed::Max {
            self.pace.set_speed(Speed::default());
        }
        self.answers.with_frame(FromLab::Ready);
    }
}
