//! The lessor: leases, their attached keys and, on the leader, their expiry times.
//!
//! Mirrors `server/lease` (`lease` in 3.4). IDs, TTLs, checkpoints and attached keys are
//! replicated: they change only when an entry is applied. Expiry times exist only in the memory of
//! the primary, which is the raft leader: [`Lessor::promote`] sets them and [`Lessor::demote`]
//! clears them.
//!
//! The member is responsible for the 500 ms expiry loop, its proposals, and forwarding keep-alives
//! to the leader.

mod bucket;
mod checkpoint;
mod error;
mod expiry;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

pub use error::LeaseError;

use checkpoint::Checkpoints;
use expiry::Expiries;

pub use primitives::Micros;

/// The longest time to live, in seconds.
pub const MAX_LEASE_TTL_S: i64 = 9_000_000_000;

/// The most expired leases that one pass of etcd's expiry loop takes.
pub const EXPIRED_LIMIT: usize = 500;

const SECOND: Micros = 1_000_000;

/// A lease as it was granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GrantedLease {
    pub id: i64,
    /// The requested TTL, raised to the minimum if necessary.
    pub ttl_s: i64,
}

/// The result of a keep-alive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Renewal {
    /// The lease expires in `ttl_s`. If `clears_checkpoint` is set, the primary must propose a
    /// checkpoint of 0 s, or the next leader would use the stale one.
    Renewed { ttl_s: i64, clears_checkpoint: bool },
    /// The lease has expired but its revocation is not applied yet. The caller must wait until it
    /// is revoked (and return `requested lease not found`) or this lessor is demoted.
    Revoking,
}

/// The TTLs and keys of one lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeToLive<'a> {
    pub granted_ttl_s: i64,
    /// The remaining time, truncated to seconds; negative when revocation is overdue. Effectively
    /// infinite on a member that is not the primary.
    pub ttl_s: i64,
    /// The keys attached, in order.
    pub keys: &'a BTreeSet<Bytes>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Lease {
    ttl_s: i64,
    /// The remaining TTL from the last checkpoint; 0 or less means the full TTL.
    remaining_ttl_s: i64,
    keys: BTreeSet<Bytes>,
}

impl Lease {
    /// The TTL with which the lease's timer restarts.
    fn restart_ttl_s(&self) -> i64 {
        if self.remaining_ttl_s > 0 { self.remaining_ttl_s } else { self.ttl_s }
    }
}

/// The leases of one member.
#[derive(Clone, Debug)]
pub struct Lessor {
    min_ttl_s: i64,
    leases: BTreeMap<i64, Lease>,
    attached: BTreeMap<Bytes, i64>,
    /// Kept by the primary only.
    expiries: Option<Expiries>,
    /// The time from which the last promotion has counted the leases.
    restart_us: Micros,
    checkpoints: Checkpoints,
}

impl Lessor {
    /// An empty lessor with a minimum TTL of `min_ttl_s`. etcd uses 1.5 election timeouts, rounded
    /// up: 2 s by default.
    pub fn new(min_ttl_s: i64) -> Lessor {
        Lessor {
            min_ttl_s,
            leases: BTreeMap::new(),
            attached: BTreeMap::new(),
            expiries: None,
            restart_us: 0,
            checkpoints: Checkpoints::default(),
        }
    }

    /// Grants a lease. On the primary, its timer starts `now`.
    ///
    /// # Errors
    /// `lease not found` for ID 0, which the server must replace before proposing; `too large lease
    /// TTL`; `lease already exists`.
    pub fn grant(&mut self, id: i64, ttl_s: i64, now: Micros) -> Result<GrantedLease, LeaseError> {
        if id == 0 {
            return Err(LeaseError::NotFound);
        }
        if ttl_s > MAX_LEASE_TTL_S {
            return Err(LeaseError::TtlTooLarge);
        }
        if self.leases.contains_key(&id) {
            return Err(LeaseError::Exists);
        }

        let ttl_s = ttl_s.max(self.min_ttl_s);
        self.leases.insert(id, Lease { ttl_s, ..Lease::default() });
        if let Some(expiries) = &mut self.expiries {
            expiries.set(id, now.saturating_add(seconds_to_micros(ttl_s)));
            self.checkpoints.schedule(id, ttl_s, now);
        }
        Ok(GrantedLease { id, ttl_s })
    }

    /// Removes a lease and returns its keys, sorted, without deleting them from the store.
    /// [`request::lease_revoke`](crate::request::lease_revoke) does both.
    ///
    /// # Errors
    /// `lease not found`.
    pub fn revoke(&mut self, id: i64) -> Result<Vec<Bytes>, LeaseError> {
        let lease = self.leases.remove(&id).ok_or(LeaseError::NotFound)?;
        for key in &lease.keys {
            let owner = self.attached.remove(key);
            debug_assert_eq!(owner, Some(id), "a key is attached to at most one lease");
        }
        if let Some(expiries) = &mut self.expiries {
            expiries.remove(id);
        }
        self.checkpoints.unschedule(id);
        Ok(lease.keys.into_iter().collect())
    }

    /// Restarts a lease's timer. This writes no log entry, so it is cheap, and only the primary
    /// knows of it.
    ///
    /// # Errors
    /// `not a primary lessor`, `lease not found`.
    pub fn renew(&mut self, id: i64, now: Micros) -> Result<Renewal, LeaseError> {
        let expiries = self.expiries.as_mut().ok_or(LeaseError::NotPrimary)?;
        let lease = self.leases.get(&id).ok_or(LeaseError::NotFound)?;

        // The revocation may already be proposed, so a success here could be a false promise.
        if expiries.is_expired(id, now) {
            return Ok(Renewal::Revoking);
        }

        let clears_checkpoint = self.checkpoints.is_enabled() && lease.remaining_ttl_s > 0;
        let fresh = if clears_checkpoint { lease.ttl_s } else { lease.restart_ttl_s() };
        expiries.set(id, now.saturating_add(seconds_to_micros(fresh)));
        Ok(Renewal::Renewed { ttl_s: lease.ttl_s, clears_checkpoint })
    }

    /// A lease's TTLs and keys. `None` for an unknown lease, for which the API returns -1 and no
    /// error.
    pub fn time_to_live(&self, id: i64, now: Micros) -> Option<TimeToLive<'_>> {
        let lease = self.leases.get(&id)?;
        // Without an expiry, report Go's maximum duration, about 292 years.
        let ttl_s = match self.expiry(id) {
            Some(expiry) if expiry >= now => micros_to_seconds(expiry - now),
            Some(expiry) => -micros_to_seconds(now - expiry),
            None => i64::MAX / 1_000_000_000,
        };
        Some(TimeToLive { granted_ttl_s: lease.ttl_s, ttl_s, keys: &lease.keys })
    }

    /// All lease IDs, sorted by expiry and then by ID. Only the primary has expiry times.
    pub fn lease_ids(&self) -> Vec<i64> {
        let mut leases: Vec<(Micros, i64)> =
            self.leases.keys().map(|id| (self.expiry(*id).unwrap_or(Micros::MAX), *id)).collect();
        primitives::sort_by(&mut leases, Ord::cmp);
        leases.into_iter().map(|(_, id)| id).collect()
    }

    /// Attaches a key to a lease, detaching it from its previous one.
    ///
    /// # Errors
    /// `lease not found`.
    pub fn attach(&mut self, id: i64, key: Bytes) -> Result<(), LeaseError> {
        if !self.exists(id) {
            return Err(LeaseError::NotFound);
        }
        if self.lease_of(&key) == id {
            return Ok(());
        }
        self.detach(&key);
        if let Some(lease) = self.leases.get_mut(&id) {
            lease.keys.insert(key.clone());
        }
        self.attached.insert(key, id);
        Ok(())
    }

    /// Detaches a key from its lease, if it has one.
    pub fn detach(&mut self, key: &[u8]) {
        let Some(id) = self.attached.remove(key) else { return };
        if let Some(lease) = self.leases.get_mut(&id) {
            lease.keys.remove(key);
        }
    }

    /// The lease that a key is attached to, or 0.
    pub fn lease_of(&self, key: &[u8]) -> i64 {
        // Most stores have no leases, so skip the lookup.
        if self.attached.is_empty() { 0 } else { self.attached.get(key).copied().unwrap_or(0) }
    }

    /// Whether the lease exists. An expired lease exists until it is revoked.
    pub fn exists(&self, id: i64) -> bool {
        self.leases.contains_key(&id)
    }

    /// The keys attached to a lease, sorted; empty for an unknown lease.
    pub fn keys(&self, id: i64) -> impl Iterator<Item = &Bytes> {
        self.leases.get(&id).into_iter().flat_map(|lease| &lease.keys)
    }

    /// How many leases there are.
    pub fn len(&self) -> usize {
        self.leases.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.leases.is_empty()
    }

    /// Whether a lease's timer still runs from the last promotion, and not from a grant or a renewal.
    pub fn is_restarted(&self, id: i64) -> bool {
        let fresh_us = self.leases.get(&id).map(|it| seconds_to_micros(it.restart_ttl_s()));
        let expiry = self.expiry(id).zip(fresh_us);
        expiry.is_some_and(|(own, fresh_us)| own == self.restart_us.saturating_add(fresh_us))
    }

    /// The lease's expiry time; `None` if it is unknown or this is not the primary.
    fn expiry(&self, id: i64) -> Option<Micros> {
        self.expiries.as_ref()?.get(id)
    }
}

fn seconds_to_micros(seconds: i64) -> Micros {
    u64::try_from(seconds).unwrap_or(0).saturating_mul(SECOND)
}

fn micros_to_seconds(micros: Micros) -> i64 {
    (micros / SECOND) as i64
}
