//! Ties virtual time to the monotonic clock, and the members' wall clock to the computer's.

use std::time::Duration;

use lab::Micros;
use tokio::time::Instant;
use transport::os::wall_us;

/// The most virtual time that is made up for after the process was stopped or starved.
const CATCH_UP_US_MAX: Micros = 5_000_000;
const SECOND_US: i64 = 1_000_000;

pub(crate) struct Clock {
    /// The instant at which virtual time was `base_us`.
    base: Instant,
    base_us: Micros,
    /// Unix time of virtual time zero.
    epoch_us: i64,
}

impl Clock {
    /// A clock at which the present is `now_us` of virtual time.
    pub(crate) fn starting_at(now_us: Micros) -> Clock {
        Clock { base: Instant::now(), base_us: now_us, epoch_us: wall_us() as i64 - now_us as i64 }
    }

    pub(crate) fn epoch_us(&self) -> Micros {
        self.epoch_us.max(0) as Micros
    }

    /// The time to which a simulation at `now_us` should run. It is a whole millisecond, so that the
    /// requests of one millisecond reach a member together and share a proposal and a sync.
    pub(crate) fn target_us(&mut self, now_us: Micros) -> Micros {
        let due_us = self.base_us + self.base.elapsed().as_micros() as Micros;
        if due_us > now_us + CATCH_UP_US_MAX {
            (self.base, self.base_us) = (Instant::now(), now_us + CATCH_UP_US_MAX);
        }
        (due_us.min(now_us + CATCH_UP_US_MAX) / 1000 * 1000).max(now_us)
    }

    /// The instant from which [`Clock::target_us`] covers that time.
    pub(crate) fn instant_of(&self, time_us: Micros) -> Instant {
        let ahead_us = time_us.next_multiple_of(1000).saturating_sub(self.base_us);
        self.base + Duration::from_micros(ahead_us)
    }

    /// The whole seconds by which the simulated wall clock must be moved, after the computer has
    /// slept or its clock was set.
    pub(crate) fn take_drift_s(&mut self) -> i64 {
        let now_us = (self.base_us + self.base.elapsed().as_micros() as Micros) as i64;
        let drift_s = (wall_us() as i64 - self.epoch_us - now_us) / SECOND_US;
        self.epoch_us += drift_s * SECOND_US;
        drift_s
    }
}
