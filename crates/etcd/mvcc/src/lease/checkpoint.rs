//! Lease checkpoints: the primary periodically replicates the remaining TTL of long leases, so that
//! a leader change does not reset them to their full TTL.
//!
//! Disabled by default, as in 3.4 and 3.5.

use std::collections::{BTreeMap, BTreeSet};

use super::{Lessor, Micros, SECOND, micros_to_seconds};

/// The most checkpoints in one proposal.
pub(super) const BATCH_LIMIT: usize = 1000;

/// The schedule of checkpoints.
#[derive(Clone, Debug, Default)]
pub(super) struct Checkpoints {
    interval: Option<Micros>,
    by_id: BTreeMap<i64, Micros>,
    due: BTreeSet<(Micros, i64)>,
}

impl Checkpoints {
    pub(super) fn is_enabled(&self) -> bool {
        self.interval.is_some()
    }

    /// Schedules the next checkpoint, unless the lease expires before then.
    pub(super) fn schedule(&mut self, id: i64, ttl_s: i64, now: Micros) {
        let Some(interval) = self.interval else { return };
        if ttl_s > micros_to_seconds(interval) {
            self.unschedule(id);
            let at = now.saturating_add(interval);
            self.by_id.insert(id, at);
            self.due.insert((at, id));
        }
    }

    pub(super) fn unschedule(&mut self, id: i64) {
        if let Some(at) = self.by_id.remove(&id) {
            self.due.remove(&(at, id));
        }
    }

    pub(super) fn clear(&mut self) {
        self.by_id.clear();
        self.due.clear();
    }

    fn take_due(&mut self, now: Micros) -> Option<i64> {
        let (_, id) = *self.due.first().filter(|(at, _)| *at <= now)?;
        self.unschedule(id);
        Some(id)
    }
}

impl Lessor {
    /// Turns checkpoints on, one every `interval` (etcd's is 5 min) for each lease that lives longer.
    pub fn with_checkpoints(mut self, interval: Micros) -> Lessor {
        self.checkpoints.interval = Some(interval);
        self
    }

    /// The checkpoints that are due, as lease ID and remaining seconds (rounded up). Returns at
    /// most 1000, so call it until it returns fewer.
    pub fn due_checkpoints(&mut self, now: Micros) -> Vec<(i64, i64)> {
        let mut due = vec![];
        while due.len() < BATCH_LIMIT {
            let Some(id) = self.checkpoints.take_due(now) else { break };
            let (Some(expiry), Some(lease)) = (self.expiry(id), self.leases.get(&id)) else {
                continue;
            };
            let remaining_ttl_s = expiry.saturating_sub(now).div_ceil(SECOND) as i64;
            if remaining_ttl_s > 0 && remaining_ttl_s < lease.ttl_s {
                due.push((id, remaining_ttl_s));
            }
        }
        due
    }

    /// Applies a checkpoint, which sets the TTL that the next primary starts from (0 for the full
    /// TTL). Unknown leases are ignored.
    pub fn checkpoint(&mut self, id: i64, remaining_ttl_s: i64, now: Micros) {
        let Some(lease) = self.leases.get_mut(&id) else { return };
        lease.remaining_ttl_s = remaining_ttl_s;
        let fresh_ttl_s = lease.restart_ttl_s();
        if self.is_primary() {
            self.checkpoints.schedule(id, fresh_ttl_s, now);
        }
    }
}
