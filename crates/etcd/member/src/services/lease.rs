//! The Lease service: grants, revokes and inspects leases (`v3rpc/lease.go`,
//! `etcdserver/v3_server.go`). Also the duties of the primary lessor: renewing and expiring leases,
//! and checkpointing their remaining TTLs to the log (`lease/lessor.go`).

use auth::AuthStore;
use bytes::Bytes;
use mvcc::lease::Renewal;
use proto::etcdserverpb::{
    InternalRaftRequest, LeaseCheckpoint, LeaseCheckpointRequest, LeaseGrantRequest,
    LeaseKeepAliveResponse, LeaseLeasesResponse, LeaseRevokeRequest, LeaseStatus,
    LeaseTimeToLiveRequest,
};
use proto::method;

use super::context::ServiceContext;
use super::proposals::{Recipient, Waiter};
use super::{Caller, Disposition, ServiceResult, decode, unknown_method_error};
use crate::body::Body;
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

    /// Returns the keep-alives that were waiting for this lease's revocation.
    pub(super) fn take_for_lease(&mut self, id: i64) -> Vec<(i64, Recipient)> {
        self.waiting.extract_if(.., |(lease, _)| *lease == id).collect()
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
    for id in ctx.state.expired_leases(now) {
        ctx.counters.leases.expired += 1;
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
