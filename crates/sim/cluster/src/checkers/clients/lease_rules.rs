//! Lease expiry. Unless a client revokes it, a lease lives for at least its TTL after the grant or
//! the last successful renewal. It expires soon after that, provided there is a leader.
//!
//! Only externally visible times are used: a grant counts from when the first member applied it, a
//! renewal from when the client sent it. Two kinds of renewal are ignored because etcd 3.4 and
//! 3.5.1 grant them unchecked: those by a deposed leader that has not noticed yet, and those by a
//! new leader that has not yet applied its predecessor's entries, which may revoke the lease.
//!
//! A leader proposes a revocation again if the first is slow to commit. If a client grants the same
//! id in between, the second revocation ends the new lease, in etcd as here, because the log
//! identifies leases only by id. A lease that reuses an expired id is therefore checked only after
//! any such revocation must have been applied.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use history::revisions::Replay;
use primitives::Role;
use prost::Message;
use proto::etcdserverpb::{
    LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseRevokeRequest,
};
use proto::method;

use super::{CheckedCounts, Property, PropertyEvent};
use crate::Micros;

/// The minimum lease TTL.
const TTL_S_MIN: i64 = 2;
/// A new leader extends every lease by one election timeout.
const EXTENSION_US: Micros = 1_000_000;
/// Allows for the 500 ms expiry scan, two retries of a lost revocation (3 s each) and a process
/// pause.
const SLACK_US: Micros = 10_000_000;
/// Interval between checks for overdue leases.
const CHECK_INTERVAL_US: Micros = 500_000;

#[derive(Default)]
struct Lease {
    /// The TTL returned to the client or, until then, the TTL in the log entry.
    ttl_s: i64,
    /// The earliest time from which the TTL may count.
    counts_from_us: Micros,
    /// The latest time at which it may have been granted or renewed.
    touched_us: Micros,
    /// Until this time, a duplicate revocation of an expired lease with this id may still arrive.
    shadowed_until_us: Micros,
    overdue: bool,
}

#[derive(Default)]
pub(super) struct LeaseRules {
    leases: BTreeMap<i64, Lease>,
    /// Leases that a client asked to revoke.
    revoked: BTreeSet<i64>,
    /// Leases that expired.
    expired_ids: BTreeSet<i64>,
    /// Pending renewals per stream: the lease id and the time of the request.
    renewals: BTreeMap<(u16, u64), VecDeque<(i64, Micros)>>,
    /// Members that consider themselves leader, and the time this set last changed.
    leaders: BTreeSet<u16>,
    leaders_since_us: Micros,
    /// When a new leader's first entry was last applied.
    term_applied_us: Micros,
    checked_us: Micros,
    expired: u64,
}

impl Property for LeaseRules {
    fn name(&self) -> &'static str {
        "lease rules"
    }

    fn observe(&mut self, now: Micros, _: &Replay, event: &PropertyEvent<'_>) -> Vec<String> {
        match *event {
            PropertyEvent::Called(call) if call.method == method::lease::LEASE_REVOKE => {
                if let Ok(request) = LeaseRevokeRequest::decode(call.bytes.clone()) {
                    self.revoked.insert(request.id);
                }
            }
            PropertyEvent::Answered(call, Ok(reply))
                if call.method == method::lease::LEASE_GRANT =>
            {
                if let Ok(response) = LeaseGrantResponse::decode(reply.clone())
                    && let Some(lease) = self.leases.get_mut(&response.id)
                {
                    lease.ttl_s = response.ttl;
                }
            }
            PropertyEvent::Opened { call, method: method::lease::LEASE_KEEP_ALIVE } => {
                self.renewals.insert(call, VecDeque::new());
            }
            PropertyEvent::Sent { call, message } => {
                self.record_keep_alive_request(now, call, message)
            }
            PropertyEvent::Received { call, message } => {
                self.record_keep_alive_response(now, call, message)
            }
            PropertyEvent::StreamEnded { call } => {
                self.renewals.remove(&call);
            }
            PropertyEvent::Applied(request) => {
                if let Some(grant) = &request.lease_grant {
                    let again = self.expired_ids.contains(&grant.id);
                    let lease = Lease {
                        ttl_s: grant.ttl.max(TTL_S_MIN),
                        counts_from_us: now,
                        touched_us: now,
                        shadowed_until_us: if again { now + SLACK_US } else { 0 },
                        overdue: false,
                    };
                    self.leases.entry(grant.id).or_insert(lease);
                }
                let mut found = Vec::new();
                if let Some(revoke) = &request.lease_revoke {
                    found.extend(self.check_early_expiry(now, revoke.id));
                }
                found.extend(self.check_overdue(now));
                return found;
            }
            PropertyEvent::AppliedEmpty => self.term_applied_us = now,
            PropertyEvent::Role { member, role } => {
                let changed = if role == Role::Leader {
                    self.leaders.insert(member)
                } else {
                    self.leaders.remove(&member)
                };
                if changed || role == Role::Leader {
                    self.leaders_since_us = now;
                }
            }
            PropertyEvent::Ended { member } => {
                let was_leader = self.leaders.remove(&member);
                self.leaders_since_us = if was_leader { now } else { self.leaders_since_us };
            }
            PropertyEvent::Finish => {
                self.checked_us = 0;
                return self.check_overdue(now);
            }
            _ => {}
        }
        Vec::new()
    }

    fn add_counts(&self, totals: &mut CheckedCounts) {
        totals.leases_expired = self.expired;
    }
}

impl LeaseRules {
    fn record_keep_alive_request(&mut self, now: Micros, call: (u16, u64), message: &Bytes) {
        let Some(renewals) = self.renewals.get_mut(&call) else { return };
        let Ok(request) = LeaseKeepAliveRequest::decode(message.clone()) else { return };
        renewals.push_back((request.id, now));
        if let Some(lease) = self.leases.get_mut(&request.id) {
            lease.touched_us = now;
        }
    }

    fn record_keep_alive_response(&mut self, now: Micros, call: (u16, u64), message: &Bytes) {
        let Some(renewals) = self.renewals.get_mut(&call) else { return };
        let Ok(response) = LeaseKeepAliveResponse::decode(message.clone()) else { return };
        let Some(place) = renewals.iter().position(|(id, _)| *id == response.id) else { return };
        let Some((id, requested_us)) = renewals.remove(place) else { return };
        let Some(lease) = self.leases.get_mut(&id) else { return };
        lease.touched_us = now;
        let one_leader = self.leaders.len() == 1
            && self.leaders_since_us < self.term_applied_us
            && self.term_applied_us < requested_us;
        if response.ttl > 0 && one_leader {
            lease.counts_from_us = lease.counts_from_us.max(requested_us);
        }
    }

    fn check_early_expiry(&mut self, now: Micros, id: i64) -> Option<String> {
        let lease = self.leases.remove(&id)?;
        if self.revoked.contains(&id) {
            return None;
        }
        self.expired += 1;
        self.expired_ids.insert(id);
        if now < lease.shadowed_until_us {
            return None;
        }
        let lived_us = now.saturating_sub(lease.counts_from_us);
        (lived_us < ttl_to_micros(lease.ttl_s)).then(|| {
            let ttl_s = lease.ttl_s;
            format!(
                "lease {id:x} of {ttl_s} s ended {} ms after its grant or renewal",
                lived_us / 1000
            )
        })
    }

    fn check_overdue(&mut self, now: Micros) -> Vec<String> {
        if now < self.checked_us + CHECK_INTERVAL_US {
            return Vec::new();
        }
        self.checked_us = now;
        let mut found = Vec::new();
        for (id, lease) in &mut self.leases {
            let from_us = lease.touched_us.max(self.leaders_since_us);
            let due_us = from_us + ttl_to_micros(lease.ttl_s) + EXTENSION_US + SLACK_US;
            if now > due_us && !lease.overdue {
                lease.overdue = true;
                let ttl_s = lease.ttl_s;
                let ms = (now - from_us) / 1000;
                found.push(format!("lease {id:x} of {ttl_s} s is there after {ms} ms unrenewed"));
            }
        }
        found
    }
}

fn ttl_to_micros(ttl_s: i64) -> Micros {
    u64::try_from(ttl_s).unwrap_or(0).saturating_mul(1_000_000)
}
