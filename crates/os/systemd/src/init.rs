//! The work that the host does between the turns of a machine: starting cron jobs, and telling
//! timers that the clock was set.
//!
//! cron is not a sleeping process, so a machine without cron jobs never wakes up for it.

use posix::{Kernel, User};

use crate::config::search::LIB;
use crate::cron;
use crate::manager::Manager;
use crate::time::{MINUTE_US, SECOND_US};

/// cron starts its jobs in the second after the full minute.
const CRON_OFFSET_US: u64 = SECOND_US;

/// A machine's service manager and cron, as its host drives them.
pub struct Init {
    manager: Manager,
    epoch_us: u64,
    /// The last minute that cron has handled, counted from 1970.
    minute: u64,
    next_wake: Option<u64>,
}

impl Init {
    /// Creates the directories and files of systemd and cron on a fresh machine.
    pub fn new(kernel: &dyn Kernel) -> Init {
        let _ = kernel.files().make_dirs(LIB.as_bytes(), User::ROOT);
        cron::install(kernel.files());
        let manager = Manager::for_machine(kernel);
        let epoch_us = kernel.epoch_us();
        Init { manager, epoch_us, minute: 0, next_wake: None }
    }

    /// Starts the work that is due. The host calls this when the machine's tasks have run.
    pub fn end_turn(&mut self) {
        let kernel = &*self.manager.kernel;
        if std::mem::replace(&mut self.epoch_us, kernel.epoch_us()) != self.epoch_us {
            self.manager.wake_waiters();
        }
        let wall_us = kernel.wall_us().saturating_sub(CRON_OFFSET_US);
        let minute = wall_us / MINUTE_US;
        let past_us = wall_us % MINUTE_US;
        let is_new = std::mem::replace(&mut self.minute, minute) != minute;
        if is_new && past_us < SECOND_US && cron::has_work(&self.manager) {
            cron::run_jobs(&self.manager, Some(minute));
        }
        kernel.executor().run_until_stalled();
        // A busy machine has another turn before the next minute, and the files are checked then.
        let due_us = kernel.now_us() + MINUTE_US - past_us;
        let is_last_turn = kernel.clock().next_due_us().is_none_or(|next_us| next_us >= due_us);
        self.next_wake = (is_last_turn && cron::has_work(&self.manager)).then_some(due_us);
    }

    /// The virtual time at which cron needs a turn.
    pub fn next_wake(&self) -> Option<u64> {
        self.next_wake
    }

    /// The services that the user has dealt with, each with its state: `etcd.service`,
    /// `active (running)`.
    pub fn service_states(&self) -> Vec<(String, String)> {
        let mut units = self.manager.units();
        units.retain(|unit| unit.name.ends_with(".service") && unit.name != cron::UNIT);
        let describe = |(state, sub): (&str, &str)| format!("{state} ({sub})");
        units
            .iter()
            .map(|unit| (unit.name.clone(), describe(unit.active_state().names())))
            .collect()
    }
}
