//! Lease expiry on the primary, including promotion and demotion.
//!
//! An expired lease is offered for revocation every 3 s until it is revoked, because a proposal may
//! be lost.

use std::collections::{BTreeMap, BTreeSet};

use super::{Lessor, Micros, SECOND, seconds_to_micros};

/// How long to wait for a revocation before it is offered again.
const REVOKE_RETRY_US: Micros = 3 * SECOND;

/// With at least this many leases, a new primary checks whether too many expire at once.
const SPREAD_LEASES_MIN: usize = 1000;

/// The target number of expiries per second after a promotion: 75 % of the revoke rate.
const SPREAD_PER_SECOND: u64 = 750;

#[derive(Clone, Copy, Debug)]
struct Expiry {
    /// When the lease ends.
    at: Micros,
    /// When it is next offered for revocation.
    revoke_at: Micros,
}

/// The expiry times of all leases.
#[derive(Clone, Debug, Default)]
pub(super) struct Expiries {
    by_id: BTreeMap<i64, Expiry>,
    revoke_queue: BTreeSet<(Micros, i64)>,
}

impl Expiries {
    pub(super) fn get(&self, id: i64) -> Option<Micros> {
        self.by_id.get(&id).map(|expiry| expiry.at)
    }

    pub(super) fn is_expired(&self, id: i64, now: Micros) -> bool {
        self.get(id).is_some_and(|at| at <= now)
    }

    pub(super) fn set(&mut self, id: i64, at: Micros) {
        self.schedule(id, Expiry { at, revoke_at: at });
    }

    pub(super) fn remove(&mut self, id: i64) {
        if let Some(expiry) = self.by_id.remove(&id) {
            self.revoke_queue.remove(&(expiry.revoke_at, id));
        }
    }

    fn schedule(&mut self, id: i64, expiry: Expiry) {
        self.remove(id);
        self.by_id.insert(id, expiry);
        self.revoke_queue.insert((expiry.revoke_at, id));
    }

    /// Returns up to `limit` due leases and reschedules them for a retry.
    fn take_due(&mut self, now: Micros, limit: usize) -> Vec<i64> {
        let due = self.revoke_queue.iter().take_while(|(offer_at, _)| *offer_at <= now);
        let due: Vec<i64> = due.map(|(_, id)| *id).take(limit).collect();
        for id in &due {
            if let Some(expiry) = self.by_id.get(id).copied() {
                self.schedule(
                    *id,
                    Expiry { revoke_at: now.saturating_add(REVOKE_RETRY_US), ..expiry },
                );
            }
        }
        due
    }
}

impl Lessor {
    /// Whether this lessor tracks expiry.
    pub fn is_primary(&self) -> bool {
        self.expiries.is_some()
    }

    /// Becomes the primary. Every lease expires after its checkpointed or full TTL from `now`, plus
    /// `extend` (one election timeout in etcd). Expiries are spread out if they would exceed the
    /// revoke rate.
    pub fn promote(&mut self, now: Micros, extend: Micros) {
        // Renewals are not replicated, so a new leader must assume that each lease has just been
        // renewed. The extension gives clients time to find it.
        let mut expiries = Expiries::default();
        self.restart_us = now.saturating_add(extend);
        for (id, lease) in &self.leases {
            let fresh_ttl_s = lease.restart_ttl_s();
            expiries.set(*id, self.restart_us.saturating_add(seconds_to_micros(fresh_ttl_s)));
            self.checkpoints.schedule(*id, fresh_ttl_s, now);
        }
        self.expiries = Some(expiries);

        if self.leases.len() >= SPREAD_LEASES_MIN {
            self.spread_expiries(now);
        }
    }

    /// Stops being the primary, and so stops expiring leases.
    pub fn demote(&mut self) {
        self.expiries = None;
        self.checkpoints.clear();
    }

    /// Up to `limit` ([`EXPIRED_LIMIT`](super::EXPIRED_LIMIT)) expired leases, oldest first, for
    /// the primary to propose revoking. A lease that still exists after 3 s is returned again.
    pub fn take_expired(&mut self, now: Micros, limit: usize) -> Vec<i64> {
        match &mut self.expiries {
            Some(expiries) => expiries.take_due(now, limit),
            None => vec![],
        }
    }

    /// When [`Lessor::take_expired`] will next return a lease.
    pub fn next_expiry(&self) -> Option<Micros> {
        self.expiries.as_ref()?.revoke_queue.first().map(|(offer_at, _)| *offer_at)
    }

    /// Walks the leases in expiry order, in windows of initially one second. Leases beyond
    /// [`SPREAD_PER_SECOND`] in a window are delayed proportionally, and the window grows with
    /// them.
    fn spread_expiries(&mut self, now: Micros) {
        let order = self.lease_ids();
        let Some(expiries) = &mut self.expiries else { return };
        let remaining = |expiries: &Expiries, id| expiries.get(id).unwrap_or(now) - now;
        let mut base = order.first().map_or(0, |id| remaining(expiries, *id));
        let mut next = base.saturating_add(SECOND);
        let mut ends = 0;

        for id in order {
            let left = remaining(expiries, id);
            if left > next {
                base = left;
                next = left.saturating_add(SECOND);
                ends = 1;
                continue;
            }
            ends += 1;
            if ends <= SPREAD_PER_SECOND {
                continue;
            }
            let delay = (SECOND * ends / SPREAD_PER_SECOND).saturating_sub(left - base);
            next = base.saturating_add(delay);
            expiries.set(id, now.saturating_add(left).saturating_add(delay));
        }
    }
}
