//! Requests that only the leader can serve: lease renewal, lease TTL queries and learner promotion
//! (`LeaseRenew`, `leaseTimeToLive` and `PromoteMember` in `etcdserver`).
//!
//! A follower sends such a request to the leader, and again when the leader changes, until the
//! server's request timeout expires. The leader holds it until its answer cannot be stale:
//!
//! 1. If raft has missed ticks, its quorum check is late too, so a read index must confirm that this
//!    member still leads (`ensureLeadership`). etcd trusts itself again at its next tick. Here the
//!    doubt lasts until a confirmation, and it also holds TTL queries.
//! 2. An entry of its own term must be applied, and with it all entries of earlier leaders.
//! 3. Everything that is committed must be applied (`waitAppliedIndex`), because a follower with a
//!    faster disk may already have acknowledged a grant or a revocation.

use std::collections::BTreeMap;

use bytes::Bytes;
use mvcc::lease::LeaseError;
use proto::{Status, error, method};

use super::context::ServiceContext;
use super::proposals::Recipient;
use super::reads::ReadOperation;
use crate::body::{Body, HeaderKind};
use crate::peer_message::PeerMessage;
use crate::{CallId, MemberBug, Micros, limits};

/// The methods that only the leader serves.
pub(super) const METHODS: [&str; 3] = [
    method::lease::LEASE_KEEP_ALIVE,
    method::lease::LEASE_TIME_TO_LIVE,
    method::cluster::MEMBER_PROMOTE,
];

/// The peer that forwarded a request, or 0 for this member, and its number for the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ForwardId {
    peer: u64,
    number: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    New,
    SentTo(u64),
    /// This member said that it does not lead. It is asked again at the next tick.
    RefusedBy(u64),
    /// Waits for a read index that was requested after raft had missed this many ticks.
    Confirming {
        missed_ticks: u64,
    },
    /// Waits until this index is applied.
    Applying {
        index: u64,
    },
}

pub(super) struct ForwardedRequest {
    pub(super) to: Recipient,
    pub(super) method: &'static str,
    pub(super) body: Bytes,
    deadline_us: Micros,
    stage: Stage,
}

#[derive(Default)]
pub(super) struct Forwarder {
    open: BTreeMap<ForwardId, ForwardedRequest>,
    /// The leader as of raft's latest Ready. As in etcd, it does not change while the WAL stalls.
    leader: Option<u64>,
    /// The ticks that raft had missed when this member's leadership was last certain.
    confirmed_missed_ticks: u64,
}

impl Forwarder {
    /// Adds a request, and returns it if this member can serve it at once.
    pub(super) fn add(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        to: Recipient,
        method: &'static str,
        body: Bytes,
    ) -> Option<ForwardedRequest> {
        let id = match to {
            Recipient::Peer { peer, number } => ForwardId { peer, number },
            _ => ForwardId { peer: 0, number: ctx.requests.ids.next_id() },
        };
        let deadline_us = ctx.now + ctx.flags.request_timeout_us();
        let mut request = ForwardedRequest { to, method, body, deadline_us, stage: Stage::New };
        if request.advance(ctx, id, self.leader, self.confirmed_missed_ticks) {
            return Some(request);
        }
        self.open.insert(id, request);
        None
    }

    /// Moves every request on, and returns those that this member can serve now.
    pub(super) fn take_servable(&mut self, ctx: &mut ServiceContext<'_>) -> Vec<ForwardedRequest> {
        let Forwarder { open, leader, confirmed_missed_ticks } = self;
        open.extract_if(.., |id, it| it.advance(ctx, *id, *leader, *confirmed_missed_ticks))
            .map(|(_, request)| request)
            .collect()
    }

    /// Raft has reported another role, term or leader.
    pub(super) fn on_role_changed(&mut self, ctx: &ServiceContext<'_>) {
        self.leader = ctx.raft.leader();
        self.confirmed_missed_ticks = ctx.raft.missed_ticks(ctx.now);
        for request in self.open.values_mut() {
            if !matches!(request.stage, Stage::SentTo(_)) {
                request.stage = Stage::New;
            }
        }
    }

    /// The read index that a request waited for is applied.
    pub(super) fn on_confirmed(&mut self, id: ForwardId) {
        if let Some(request) = self.open.get_mut(&id)
            && let Stage::Confirming { missed_ticks } = request.stage
        {
            self.confirmed_missed_ticks = self.confirmed_missed_ticks.max(missed_ticks);
            request.stage = Stage::Applying { index: 0 };
        }
    }

    /// Removes the requests that have timed out and returns their errors. Refused ones become due.
    pub(super) fn tick(&mut self, ctx: &ServiceContext<'_>) -> Vec<(Recipient, Status)> {
        for request in self.open.values_mut() {
            if matches!(request.stage, Stage::RefusedBy(_)) {
                request.stage = Stage::New;
            }
        }
        let expired = self.open.extract_if(.., |_, request| request.deadline_us <= ctx.now);
        expired.map(|(_, request)| (request.to, request.timeout_error(self.leader))).collect()
    }

    /// Handles the leader's response and returns the caller and the result. Returns `None` if that
    /// member is no longer the leader; the request then goes to the next one.
    pub(super) fn on_response(
        &mut self,
        number: u64,
        result: Result<Vec<u8>, Status>,
    ) -> Option<(Recipient, Result<Body, Status>)> {
        let id = ForwardId { peer: 0, number };
        if result.as_ref().is_err_and(|status| *status == error::not_leader()) {
            let request = self.open.get_mut(&id)?;
            if let Stage::SentTo(leader) = request.stage {
                request.stage = Stage::RefusedBy(leader);
            }
            return None;
        }
        let request = self.open.remove(&id)?;
        let header = match request.method {
            method::cluster::MEMBER_PROMOTE => HeaderKind::WithoutRevision,
            _ => HeaderKind::Current,
        };
        Some((request.to, result.map(|bytes| Body { header, bytes })))
    }

    pub(super) fn cancel(&mut self, call: CallId) {
        self.open.retain(|_, request| request.to.call_id() != Some(call));
    }
}

impl ForwardedRequest {
    /// Takes the next step. Returns whether this member is to answer now, which for a peer's request
    /// may be with a refusal.
    fn advance(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        id: ForwardId,
        leader: Option<u64>,
        confirmed_missed_ticks: u64,
    ) -> bool {
        if leader == Some(ctx.member_id) {
            return self.advance_on_leader(ctx, id, confirmed_missed_ticks);
        }
        if id.peer != 0 {
            // Raft may have won an election that it has not reported yet.
            return !ctx.raft.is_leader();
        }
        if let Some(leader) = leader
            && self.stage != Stage::SentTo(leader)
            && self.stage != Stage::RefusedBy(leader)
        {
            self.stage = Stage::SentTo(leader);
            let method = self.method.to_string();
            let request =
                PeerMessage::Request { number: id.number, method, body: self.body.to_vec() };
            ctx.out.send_peer_message(leader, &request);
        }
        false
    }

    fn advance_on_leader(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        id: ForwardId,
        confirmed_missed_ticks: u64,
    ) -> bool {
        if matches!(self.stage, Stage::New | Stage::SentTo(_) | Stage::RefusedBy(_)) {
            let missed_ticks = ctx.raft.missed_ticks(ctx.now);
            let is_in_doubt = missed_ticks >= confirmed_missed_ticks + limits::MISSED_TICKS_MAX
                && self.method != method::cluster::MEMBER_PROMOTE
                && !ctx.flags.has_planted(MemberBug::StalledLeaderRenews);
            self.stage = if is_in_doubt {
                ctx.queue_linearizable_read(Recipient::Forwarder(id), ReadOperation::Leadership);
                Stage::Confirming { missed_ticks }
            } else if ctx.flags.has_planted(MemberBug::LeaseBeforeApply) {
                Stage::Applying { index: 0 }
            } else {
                Stage::Applying { index: ctx.raft.commit_index() }
            };
        }
        matches!(self.stage, Stage::Applying { index } if index <= ctx.state.applied_index())
            && ctx.state.lessor().is_primary()
            && ctx.raft.is_leader()
    }

    fn timeout_error(&self, leader: Option<u64>) -> Status {
        match (self.to, self.stage) {
            (Recipient::Peer { .. }, _) => error::not_leader(),
            (_, Stage::Confirming { .. }) if self.method == method::lease::LEASE_KEEP_ALIVE => {
                LeaseError::NotPrimary.into()
            }
            (_, Stage::Applying { .. }) => error::timeout_wait_applied_index(),
            _ if leader.is_none() => error::no_leader(),
            _ => error::timeout(),
        }
    }
}
