//! The start of a new session: the first election, then a scene's set-up script.
//!
//! The election runs at full speed, in local instances like the script. The
//! script is entered when the first leader is elected, with time paused until the machines have
//! loaded, and runs at maximum speed. It therefore produces the same cluster every time, as
//! `etcd-lab sh` does.

use frame::{FromLab, OpeningScript};
use lab::Micros;
use lab::page_server::PageServer;
use session_input::{SessionInput, Speed};

use crate::conductor::Conductor;
use crate::{hooks, remote_console};

/// The virtual time limit for electing the first leader.
const BOOT_US_MAX: Micros = 60_000_000;

/// The progress of the opening.
pub(crate) enum StartupState {
    /// Electing the first leader.
    Booting(Option<OpeningScript>),
    /// Waiting for the machines to load.
    Waiting(OpeningScript),
    /// Running, with this exec ID.
    Running(u64),
    Done,
}

impl Conductor {
    pub(crate) fn boot(&mut self, opening: Option<OpeningScript>) {
        self.startup = StartupState::Booting(opening);
        // The cluster does not need the machines, but the first command will.
        hooks::load_machines();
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

        self.clock_read_ms = hooks::now_ms();
        match std::mem::replace(&mut self.startup, StartupState::Done) {
            StartupState::Booting(Some(opening)) => self.startup = StartupState::Waiting(opening),
            _ => self.become_ready(),
        }
    }

    /// Starts the opening once the machines have loaded.
    pub(crate) fn start_setup_script(&mut self) {
        if !matches!(self.startup, StartupState::Waiting(_)) || remote_console::is_loading() {
            return;
        }
        let opening = std::mem::replace(&mut self.startup, StartupState::Done);
        let StartupState::Waiting(OpeningScript { call, script }) = opening else { return };
        self.control.pace.set_speed(Speed::Max);
        match self.handle_input(call, SessionInput::Opening { script }) {
            Some(exec) => self.startup = StartupState::Running(exec),
            None => self.finish_startup(),
        }
    }

    /// Hands over to the user, at the speed that the opening set, or else the default.
    pub(crate) fn finish_startup(&mut self) {
        self.startup = StartupState::Done;
        if self.control.pace.speed() == Speed::Max {
            self.control.pace.set_speed(Speed::default());
        }
        self.become_ready();
    }

    pub(crate) fn become_ready(&mut self) {
        self.control.is_ready = true;
        self.keep_members_local();
        self.answers.with_frame(FromLab::Ready);
    }
}
