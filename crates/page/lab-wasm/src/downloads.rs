//! Suspends the conductor while a machine waits for a module, such as `tools.wasm` or `jq.wasm`.
//!
//! `web/machines.js` abandons a call that needs a missing module, and undoes it. Nothing else happens
//! until the conductor has repeated that call, so the run is the same as without the wait.

use std::cell::Cell;

use session_input::SessionInput;

use crate::conductor::{Conductor, Phase};
use crate::hooks;

thread_local! {
    static IS_BLOCKED: Cell<bool> = const { Cell::new(false) };
}

/// Work that only queries the machines, and so can be repeated.
pub(crate) type Query = Box<dyn Fn(&mut Conductor)>;

/// Whether a call of a machine was abandoned, and has not been repeated yet.
pub(crate) fn is_blocked() -> bool {
    IS_BLOCKED.get()
}

/// Updates [`is_blocked`], and returns it.
pub(crate) fn check_blocked() -> bool {
    IS_BLOCKED.set(hooks::machines_are_waiting());
    is_blocked()
}

impl Conductor {
    /// Runs a query now, and again later if it was blocked. A blocked query posts no answer.
    pub(crate) fn query_machines(&mut self, query: Query) {
        query(self);
        // Of nested queries, only the innermost is repeated.
        if is_blocked() && self.is_idle() {
            self.phase = Phase::Download(query);
        }
    }

    /// Repeats the abandoned work, if its module has arrived.
    pub(crate) fn resume_after_download(&mut self) {
        if !is_blocked() || check_blocked() {
            return;
        }
        // Virtual time does not catch up on the wait.
        self.clock_read_ms = hooks::now_ms();
        match std::mem::replace(&mut self.phase, Phase::Idle) {
            Phase::Download(query) => self.query_machines(query),
            window => {
                self.phase = window;
                self.run_hosts();
            }
        }
    }

    /// Lets the user give up on a command that they have typed. Cancelling a set-up or a replay
    /// would leave an incomplete session.
    pub(crate) fn offer_cancellation(&self) {
        let typed = self.lab.record().iter().skip(self.control.replayed_inputs as usize);
        let last = typed.rev().find(|input| input.what.command().is_some());
        if last.is_some_and(|input| matches!(input.what, SessionInput::Exec { .. })) {
            hooks::offer_cancellation();
        }
    }
}
