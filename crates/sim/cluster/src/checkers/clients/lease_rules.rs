//! Leases as clients see them. Unless a client revokes it, a lease lives for at least its TTL after
//! the grant or the last successful renewal. It expires soon after that, provided the cluster works.
//! A keep-alive or a TTL query never reports a living lease as gone, nor a revoked one as living.
//!
//! Only externally visible times are used: a grant or revocation counts from when the first member
//! applied it, a renewal from when the client sent it. As in etcd, a deposed leader answers from its
//! own state until its quorum check fails, so the answers of that short time are not checked.
//!
//! A client's revocation and an expiry look alike in the log. So each revoke request excuses one early
//! end of its lease, and the end is reported after all if the request turns out to have failed.
//!
//! A leader proposes a revocation again if the first is slow to commit. If a client grants the same
//! id in between, the second revocation ends the new lease, in etcd as here, because the log
//! identifies leases only by id. A lease that reuses an expired id is therefore checked only after
//! any such revocation must have been applied.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use history::revisions::Replay;
use primitives::Role;
use prost::Message;
use proto::etcdserverpb::{
    InternalRaftRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse,
    LeaseRevokeRequest, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse,
};
use proto::method;

use super::linearizable::is_undecided;
use super::{Call, CheckedCounts, Property, PropertyEvent};
use crate::{HostCall, MemberIndex, Micros};

/// The minimum lease TTL.
const TTL_S_MIN: i64 = 2;
/// A new leader extends every lease by one election timeout.
const EXTENSION_US: Micros = 1_000_000;
/// Allows for the 500 ms expiry scan, two retries of a lost revocation (3 s each) and a process
/// pause.
const SLACK_US: Micros = 10_000_000;
/// How long a deposed leader may fail to notice: two election timeouts, after late acknowledgements.
const DEPOSED_US_MAX: Micros = 6_000_000;
/// If nothing was applied for this long, a leader may have been unable to revoke anything.
const STALL_US: Micros = 4_000_000;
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

/// A keep-alive or TTL query that has no answer yet.
struct Question {
    id: i64,
    asked_us: Micros,
    /// The grants and revocations of the lease until then.
    changes: u64,
}

/// The clients' requests to revoke one lease id.
#[derive(Default)]
struct Revocations {
    /// The requests that have no answer, or an error that leaves their effect open.
    undecided: usize,
    /// The early ends that those requests may have caused, each as its violation.
    excused: Vec<String>,
}

impl Revocations {
    /// An early end that no request accounts for.
    fn take_unexplained(&mut self) -> Option<String> {
        if self.excused.len() > self.undecided { self.excused.pop() } else { None }
    }
}

#[derive(Default)]
pub(super) struct LeaseRules {
    leases: BTreeMap<i64, Lease>,
    revocations: BTreeMap<i64, Revocations>,
    /// Leases that expired.
    expired_ids: BTreeSet<i64>,
    /// The number of grants and revocations that took effect, by lease.
    changes: BTreeMap<i64, u64>,
    /// Pending renewals per stream, and TTL queries per operation.
    renewals: BTreeMap<HostCall, VecDeque<Question>>,
    queries: BTreeMap<u64, Question>,
    /// Members that consider themselves leader.
    leaders: BTreeSet<MemberIndex>,
    /// The member that was elected last. Any other in `leaders` is deposed.
    last_elected: MemberIndex,
    /// When that set last changed, or the cluster last recovered from a stall.
    steady_since_us: Micros,
    applied_us: Micros,
    /// Until this time, a deposed leader may have answered.
    deposed_until_us: Micros,
    /// The same for TTL queries. A leader answers them alone, so also after its successor has left.
    deposed_query_until_us: Micros,
    checked_us: Micros,
    expired: u64,
    revoked: u64,
    repeated_expiries: u64,
    deposed_answers: u64,
}

impl Property for LeaseRules {
    fn name(&self) -> &'static str {
        "lease rules"
    }

    fn observe(&mut self, now: Micros, _: &Replay, event: &PropertyEvent<'_>) -> Vec<String> {
        match *event {
            // Revocations by clients, which excuse an early end.
            PropertyEvent::Called(call) if call.method == method::lease::LEASE_REVOKE => {
                if let Ok(request) = LeaseRevokeRequest::decode(call.bytes.clone()) {
                    self.revocations.entry(request.id).or_default().undecided += 1;
                }
            }
            PropertyEvent::Answered(call, result)
                if call.method == method::lease::LEASE_REVOKE
                    && !result.as_ref().is_err_and(is_undecided) =>
            {
                return self.decide_revocation(call, result.is_ok()).into_iter().collect();
            }
            PropertyEvent::Refused(call) if call.method == method::lease::LEASE_REVOKE => {
                return self.decide_revocation(call, false).into_iter().collect();
            }

            // Grants and TTL queries.
            PropertyEvent::Answered(call, Ok(reply))
                if call.method == method::lease::LEASE_GRANT =>
            {
                if let Ok(response) = LeaseGrantResponse::decode(reply.clone())
                    && let Some(lease) = self.leases.get_mut(&response.id)
                {
                    lease.ttl_s = response.ttl;
                }
            }
            PropertyEvent::Called(call) if call.method == method::lease::LEASE_TIME_TO_LIVE => {
                if let Ok(request) = LeaseTimeToLiveRequest::decode(call.bytes.clone()) {
                    self.queries.insert(call.op, self.question(now, request.id));
                }
            }
            PropertyEvent::Answered(call, result) => {
                if let (Some(question), Ok(reply)) = (self.queries.remove(&call.op), result) {
                    return self.check_time_to_live(&question, reply).into_iter().collect();
                }
            }

            // Keep-alive streams.
            PropertyEvent::Opened { call, method: method::lease::LEASE_KEEP_ALIVE } => {
                self.renewals.insert(call, VecDeque::new());
            }
            PropertyEvent::Sent { call, message } => {
                self.record_keep_alive_request(now, call, message)
            }
            PropertyEvent::Received { call, message } => {
                return self.check_keep_alive_response(now, call, message).into_iter().collect();
            }
            PropertyEvent::StreamEnded { call } => {
                self.renewals.remove(&call);
            }

            // The cluster's side.
            PropertyEvent::Applied(request) => return self.check_applied(now, request),
            PropertyEvent::Role { member, role } => {
                self.record_role(now, member, role == Role::Leader);
            }
            PropertyEvent::Ended { member } => self.record_role(now, member, false),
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
        totals.leases_revoked = self.revoked;
        totals.repeated_expiries = self.repeated_expiries;
        totals.deposed_answers = self.deposed_answers;
    }
}

impl LeaseRules {
    /// The first member has applied this request.
    fn check_applied(&mut self, now: Micros, request: &InternalRaftRequest) -> Vec<String> {
        if now > self.applied_us + STALL_US {
            self.steady_since_us = now;
        }
        self.applied_us = now;

        if let Some(grant) = &request.lease_grant {
            let again = self.expired_ids.contains(&grant.id);
            let lease = Lease {
                ttl_s: grant.ttl.max(TTL_S_MIN),
                counts_from_us: now,
                touched_us: now,
                shadowed_until_us: if again { now + SLACK_US } else { 0 },
                overdue: false,
            };
            if let Entry::Vacant(entry) = self.leases.entry(grant.id) {
                entry.insert(lease);
                *self.changes.entry(grant.id).or_default() += 1;
            }
        }

        let mut found = Vec::new();
        if let Some(revoke) = &request.lease_revoke {
            found.extend(self.check_early_expiry(now, revoke.id));
        }
        found.extend(self.check_overdue(now));
        found
    }

    fn record_role(&mut self, now: Micros, member: MemberIndex, is_leader: bool) {
        if is_leader {
            self.leaders.insert(member);
            self.last_elected = member;
        } else if !self.leaders.remove(&member) {
            return;
        }
        self.steady_since_us = now;
        if self.leaders.len() <= 1 {
            self.deposed_until_us = self.deposed_until_us.min(now);
        } else if is_leader {
            self.deposed_until_us = now + DEPOSED_US_MAX;
            self.deposed_query_until_us = self.deposed_until_us;
        }
        if self.leaders.iter().all(|&leader| leader == self.last_elected) {
            self.deposed_query_until_us = self.deposed_query_until_us.min(now);
        }
    }

    fn question(&self, now: Micros, id: i64) -> Question {
        Question { id, asked_us: now, changes: self.changes.get(&id).copied().unwrap_or(0) }
    }

    /// Checks an answer, unless the lease was granted or revoked since the question.
    fn check_existence(
        &mut self,
        question: &Question,
        exists: bool,
        request: &str,
        deposed_until_us: Micros,
    ) -> Option<String> {
        let Question { id, asked_us, changes } = *question;
        if self.question(asked_us, id).changes != changes || exists == self.leases.contains_key(&id)
        {
            return None;
        }
        if asked_us <= deposed_until_us {
            self.deposed_answers += 1;
            return None;
        }
        let claim = if exists { "living, but it was gone" } else { "gone, but it was living" };
        Some(format!("a {request} sent at {} ms reports lease {id:x} as {claim}", asked_us / 1000))
    }

    fn check_time_to_live(&mut self, question: &Question, reply: &Bytes) -> Option<String> {
        let response = LeaseTimeToLiveResponse::decode(reply.clone()).unwrap_or_default();
        let LeaseTimeToLiveResponse { id, ttl, granted_ttl, .. } = response;
        if ttl_to_micros(ttl) > ttl_to_micros(granted_ttl) + EXTENSION_US {
            return Some(format!("lease {id:x} of {granted_ttl} s has {ttl} s left"));
        }
        let deposed_until_us = self.deposed_until_us.max(self.deposed_query_until_us);
        self.check_existence(question, granted_ttl > 0, "TTL query", deposed_until_us)
    }

    fn record_keep_alive_request(&mut self, now: Micros, call: HostCall, message: &Bytes) {
        let Ok(request) = LeaseKeepAliveRequest::decode(message.clone()) else { return };
        let question = self.question(now, request.id);
        let Some(renewals) = self.renewals.get_mut(&call) else { return };
        renewals.push_back(question);
        if let Some(lease) = self.leases.get_mut(&request.id) {
            lease.touched_us = now;
        }
    }

    fn check_keep_alive_response(
        &mut self,
        now: Micros,
        call: HostCall,
        message: &Bytes,
    ) -> Option<String> {
        let question = self.renewals.get_mut(&call)?.pop_front();
        let response = LeaseKeepAliveResponse::decode(message.clone()).unwrap_or_default();
        let Some(question) = question.filter(|question| question.id == response.id) else {
            return Some(format!(
                "a keep-alive for lease {:x} is answered out of turn",
                response.id
            ));
        };
        if let Some(lease) = self.leases.get_mut(&question.id) {
            lease.touched_us = now;
            if response.ttl > 0 && question.asked_us > self.deposed_until_us {
                lease.counts_from_us = lease.counts_from_us.max(question.asked_us);
            }
        }
        self.check_existence(&question, response.ttl > 0, "keep-alive", self.deposed_until_us)
    }

    fn check_early_expiry(&mut self, now: Micros, id: i64) -> Option<String> {
        let lease = self.leases.remove(&id)?;
        *self.changes.entry(id).or_default() += 1;
        let ttl_s = lease.ttl_s;
        let lived_us = now.saturating_sub(lease.counts_from_us);
        if lived_us >= ttl_to_micros(ttl_s) {
            self.expired += 1;
            self.expired_ids.insert(id);
            return None;
        }

        let revocations = self.revocations.entry(id).or_default();
        let is_requested = revocations.undecided > revocations.excused.len();
        self.revoked += u64::from(is_requested);
        if now < lease.shadowed_until_us {
            self.repeated_expiries += u64::from(!is_requested);
            return None;
        }
        let ms = lived_us / 1000;
        revocations
            .excused
            .push(format!("lease {id:x} of {ttl_s} s ended {ms} ms after its grant or renewal"));
        revocations.take_unexplained()
    }

    /// Ends the exemption for a client's revoke request.
    fn decide_revocation(&mut self, call: &Call, has_succeeded: bool) -> Option<String> {
        let request = LeaseRevokeRequest::decode(call.bytes.clone()).ok()?;
        let revocations = self.revocations.get_mut(&request.id)?;
        revocations.undecided -= 1;
        if has_succeeded {
            revocations.excused.pop();
        }
        revocations.take_unexplained()
    }

    fn check_overdue(&mut self, now: Micros) -> Vec<String> {
        if now < self.checked_us + CHECK_INTERVAL_US {
            return Vec::new();
        }
        self.checked_us = now;
        let mut found = Vec::new();
        for (id, lease) in &mut self.leases {
            let from_us = lease.touched_us.max(self.steady_since_us);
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
