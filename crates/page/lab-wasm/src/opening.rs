//! The start of a new session: the first election, then a scene's set-up script.
//!
//! The election runs at full speed in local instances while the members' workers start up. The
//! script is entered when the first leader is elected, with time paused until the machines have
//! loaded, and runs at maximum speed. It therefore produces the same cluster every time, as
//! `etcd-lab sh` does.

use frame::session::What;
use frame::{FromLab, Opening, Speed};
use lab::Micros;
use lab::page_server::PageServer;

use crate::conductor::Conductor;
use crate::{hooks, remote};

/// The virtual time limit for electing the first leader.
const BOOT_US_MAX: Micros = 60_000_000;

/// The progress of the opening.
pub(crate) enum OpeningState {
    /// Electing the first leader.
    Boots(Option<Opening>),
    /// Waiting for the machines to load.
    Waits(Opening),
    /// Running, with this exec ID.
    Runs(u64),
    Over,
}

impl Conductor {
    pub(crate) fn boot(&mut self, opening: Option<Opening>) {
        self.opening = OpeningState::Boots(opening);
        if self.control.workers {
            hooks::spawn_workers();
        }
    }

    /// Runs to the first leader and on to a whole millisecond, with the same windows as
    /// [`lab::InProcess::run_to_first_leader`]. A cluster that cannot elect is shown as it is.
    pub(crate) fn finish_boot(&mut self) {
        let has_members = self.lab.world().member_count() > 0;
        let has_leader = |this: &Self| this.lab.world().leader().is_some();
        while has_members && !has_leader(self) && self.run_window(BOOT_US_MAX, Micros::MAX) {}
        let until = self.lab.now().max(1).next_multiple_of(1000);
        while self.run_window(until, Micros::MAX) {}
        self.lab.idle_until(until);
        self.move_members_to_workers();
        // The cluster does not need the machines, but the first command will.
        hooks::load_machines();
        self.looked_ms = hooks::now_ms();
        match std::mem::replace(&mut self.opening, OpeningState::Over) {
            OpeningState::Boots(Some(opening)) => self.opening = OpeningState::Waits(opening),
            _ => self.become_ready(),
        }
    }

    /// Starts the opening once the machines have loaded.
    pub(crate) fn open(&mut self) {
        if !matches!(self.opening, OpeningState::Waits(_)) || remote::is_loading() {
            return;
        }
        let opening = std::mem::replace(&mut self.opening, OpeningState::Over);
        let OpeningState::Waits(Opening { call, script }) = opening else { return };
        self.control.pace.set_speed(Speed::Max);
        match self.handle_input(call, What::Opening { script }) {
            Some(exec) => self.opening = OpeningState::Runs(exec),
            None => self.opened(),
        }
    }

    /// Hands over to the user, at the speed that the opening set, or else the default.
    pub(crate) fn opened(&mut self) {
        self.opening = OpeningState::Over;
        if self.control.pace.speed() == Speed::Max {
            self.control.pace.set_speed(Speed::default());
        }
        self.become_ready();
    }

    pub(crate) fn become_ready(&mut self) {
        self.control.is_ready = true;
        self.answers.with_frame(FromLab::Ready);
    }
}
