//! The Lease service: grants, revokes and inspects leases (`v3rpc/lease.go`,
//! `etcdserver/v3_server.go`). Also the duties of the primary lessor: renewing and expiring leases,
//! and checkpointing their remaining TTLs to the log (`lease/lessor.go`).

use auth::AuthStore;
use bytes::Bytes;
use mvcc::lease::Renewal;
use prost::Message as _;
use proto::etcdserverpb::{
    InternalRaftRequest, LeaseCheckpoint, LeaseCheckpointRequest, LeaseGrantRequest,
    LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesResponse, LeaseRevokeRequest,
    LeaseStatus, LeaseTimeToLiveRequest,
};
use proto::{Metadata, Status, error, method};

use super::context::ServiceContext;
use super::proposals::{Recipient, Waiter};
use super::{Caller, Disposition, ServiceResult, decode, unknown_method_error};
use crate::body::{Body, HeaderKind};
use crate::{CallId, MemberBug};

pub(super) fn handle_call(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    method: &str,
    body: Bytes,
) -> ServiceResult {
    match method {
        method::lease::LEASE_GRANT => {
            ctx.require_authenticated(caller.metadata)?;
            grant(ctx, caller, decode(body)?)
        }
        method::lease::LEASE_REVOKE => {
            ctx.require_authenticated(caller.metadata)?;
            let revoke: LeaseRevokeRequest = decode(body)?;
            if ctx.flags.has_planted(MemberBug::RevokedIdStaysExpired) {
                ctx.clients.revoked_leases.push(revoke.id);
            }
            let request = InternalRaftRequest {
                lease_revoke: Some(revoke),
                ..InternalRaftRequest::default()
            };
            ctx.propose(caller, request)
        }
        method::lease::LEASE_TIME_TO_LIVE => {
            let request: LeaseTimeToLiveRequest = decode(body.clone())?;
            let lease_ids = [request.id];
            let leases = if request.keys { &lease_ids[..] } else { &[] };
            ctx.check_lease_keys(caller.metadata, leases, AuthStore::check_lease_time_to_live)?;
            Ok(Disposition::ForwardToLeader(method::lease::LEASE_TIME_TO_LIVE, body))
        }
        // Only the gateway makes a unary call of it.
        method::lease::LEASE_KEEP_ALIVE if matches!(caller.to, Recipient::Http(_)) => {
            keep_alive(ctx, caller.metadata, decode::<LeaseKeepAliveRequest>(body)?.id)
        }
        method::lease::LEASE_LEASES => {
            let all = ctx.state.lessor().lease_ids();
            ctx.check_lease_keys(caller.metadata, &all, AuthStore::check_lease_time_to_live)?;
            Ok(Disposition::Reply(list_leases(ctx)))
        }
        _ => Err(unknown_method_error(method)),
    }
}

/// If the request has no id, the server picks one.
pub(super) fn grant(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    mut grant: LeaseGrantRequest,
) -> ServiceResult {
    while grant.id == 0 {
        grant.id = (ctx.requests.ids.next_id() & i64::MAX as u64) as i64;
    }
    let request =
        InternalRaftRequest { lease_grant: Some(grant), ..InternalRaftRequest::default() };
    ctx.propose_within_quota(caller, request)
}

/// Lists the leases in this member's local state.
fn list_leases(ctx: &ServiceContext<'_>) -> Body {
    let leases = ctx.state.lessor().lease_ids().into_iter().map(|id| LeaseStatus { id });
    Body::new(&LeaseLeasesResponse { header: None, leases: leases.collect() })
}

/// Reports a lease's remaining TTL. Runs on the leader.
pub(super) fn time_to_live(ctx: &ServiceContext<'_>, request: &LeaseTimeToLiveRequest) -> Body {
    let store = ctx.state.store();
    let lessor = ctx.state.lessor();
    let mut response = mvcc::request::lease_time_to_live(store, lessor, request, ctx.now);
    response.header = None;
    Body::new(&response)
}

/// Checks that the caller may renew the lease, and sends the keep-alive to the leader.
pub(super) fn keep_alive(
    ctx: &mut ServiceContext<'_>,
    metadata: &Metadata,
    id: i64,
) -> ServiceResult {
    ctx.check_lease_keys(metadata, &[id], AuthStore::check_lease_revoke)?;
    Ok(forward_keep_alive(id))
}

pub(super) fn forward_keep_alive(id: i64) -> Disposition {
    let body = LeaseKeepAliveRequest { id }.encode_to_vec().into();
    Disposition::ForwardToLeader(method::lease::LEASE_KEEP_ALIVE, body)
}

/// An unknown lease is reported with a TTL of 0. The header has the revision from before the
/// renewal, so that a success never carries a revision at which the lease is already revoked.
pub(super) fn keep_alive_response(
    id: i64,
    revision: i64,
    result: Result<Body, Status>,
) -> Result<Body, Status> {
    let bytes = match result {
        Err(status) if status == error::lease_not_found() => {
            LeaseKeepAliveResponse { header: None, id, ttl: 0 }.encode_to_vec()
        }
        result => result?.bytes,
    };
    Ok(Body { header: HeaderKind::Revision(revision), bytes })
}

/// Keep-alives for expired leases, which wait until the lease is revoked.
#[derive(Default)]
pub(super) struct PendingRenewals {
    waiting: Vec<(i64, Recipient)>,
}

impl PendingRenewals {
    /// Renews a lease on the primary. For an expired lease, the response waits for its revocation.
    pub(super) fn renew(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        to: Recipient,
        id: i64,
    ) -> ServiceResult {
        match ctx.state.renew_lease(id, ctx.now)? {
            Renewal::Renewed { ttl_s, clears_checkpoint } => {
                ctx.counters.leases.renewed += 1;
                ctx.out.decide(raft_rules::Decision::LeaseRenewed { lease: id });
                if clears_checkpoint {
                    propose_checkpoints(ctx, vec![(id, 0)]);
                }
                let response = LeaseKeepAliveResponse { header: None, id, ttl: ttl_s };
                Ok(Disposition::Reply(Body::new(&response)))
            }
            Renewal::Revoking => {
                self.waiting.push((id, to));
                Ok(Disposition::Wait)
            }
        }
    }

    /// Returns the senders of the keep-alives that were waiting for this lease's revocation.
    pub(super) fn take_for_lease(&mut self, id: i64) -> Vec<Recipient> {
        self.waiting.extract_if(.., |(lease, _)| *lease == id).map(|(_, to)| to).collect()
    }

    /// Returns all waiting keep-alives after losing leadership, to be sent to the next leader.
    pub(super) fn take_all(&mut self) -> Vec<(i64, Recipient)> {
        std::mem::take(&mut self.waiting)
    }

    pub(super) fn cancel(&mut self, call: CallId) {
        self.waiting.retain(|(_, to)| to.call_id() != Some(call));
    }
}

/// The primary's periodic check: revokes expired leases and proposes due checkpoints.
pub(super) fn expire_and_checkpoint(ctx: &mut ServiceContext<'_>) {
    let mut now = ctx.now;
    if ctx.flags.has_planted(MemberBug::LeasesByWallClock) {
        // The lab's clocks start at midnight, so any remainder of a day is an injected clock shift.
        now += ctx.flags.epoch_us % 86_400_000_000;
    }
    let mut expired = ctx.state.expired_leases(now);
    if ctx.flags.has_planted(MemberBug::RevokedIdStaysExpired) {
        let living = ctx.state.lessor().lease_ids().into_iter();
        expired.extend(living.filter(|id| ctx.clients.revoked_leases.contains(id)));
    }

    // The keys are deleted only when the revocation is applied. If each member went by its own
    // clock, they would delete them at different revisions.
    for id in expired {
        ctx.counters.leases.expired += 1;
        ctx.out.decide(raft_rules::Decision::LeaseExpired { lease: id });
        let request = InternalRaftRequest {
            lease_revoke: Some(LeaseRevokeRequest { id }),
            ..InternalRaftRequest::default()
        };
        ctx.submit_internal(Waiter::Lessor, request);
    }

    if ctx.flags.lease_checkpoint {
        let due = ctx.state.due_checkpoints(ctx.now);
        propose_checkpoints(ctx, due);
    }
}

fn propose_checkpoints(ctx: &mut ServiceContext<'_>, due: Vec<(i64, i64)>) {
    if due.is_empty() {
        return;
    }
    let checkpoints =
        due.into_iter().map(|(id, remaining_ttl)| LeaseCheckpoint { id, remaining_ttl });
    let request = InternalRaftRequest {
        lease_checkpoint: Some(Box::new(LeaseCheckpointRequest {
            checkpoints: checkpoints.collect(),
        })),
        ..InternalRaftRequest::default()
    };
    ctx.submit_internal(Waiter::Lessor, request);
}
