//! Counts the ticks that raft has missed, because the WAL stalled or the process was paused.

use crate::{MemberConfig, Micros, limits};

pub(super) struct TickClock {
    /// The time between ticks. Those of a shorter heartbeat interval can come in bursts.
    interval_us: Micros,
    last_tick_us: Micros,
    missed_before: u64,
}

impl TickClock {
    pub(super) fn new(config: &MemberConfig, now: Micros) -> TickClock {
        let interval_us = (Micros::from(config.heartbeat_interval_ms) * 1_000).max(limits::TICK_US);
        TickClock { interval_us, last_tick_us: now, missed_before: 0 }
    }

    pub(super) fn tick(&mut self, now: Micros) {
        self.missed_before = self.missed(now);
        self.last_tick_us = now;
    }

    /// All ticks missed since the start. One that is due just now does not count yet.
    pub(super) fn missed(&self, now: Micros) -> u64 {
        let due = now.saturating_sub(self.last_tick_us) / self.interval_us;
        self.missed_before + due.saturating_sub(1)
    }
}
