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

use super::desk::Desk;
use super::proposals::{To, Waiter};
use super::{Answer, Caller, Then, decode, unknown_method};
use crate::body::Body;
use crate::{CallId, PlantedBug};

pub(super) fn call(desk: &mut Desk<'_>, caller: Caller<'_>, method: &str, body: Bytes) -> Answer {
    match method {
        method::lease::LEASE_GRANT => {
            desk.check_somebody(caller.metadata)?;
            grant(desk, caller, decode(body)?)
        }
        method::lease::LEASE_REVOKE => {
            desk.check_somebody(caller.metadata)?;
            let revoke: LeaseRevokeRequest = decode(body)?;
            let request = InternalRaftRequest {
                lease_revoke: Some(revoke),
                ..InternalRaftRequest::default()
            };
            desk.write(caller, request)
        }
        method::lease::LEASE_TIME_TO_LIVE => {
            let request: LeaseTimeToLiveRequest = decode(body.clone())?;
            let asked = [request.id];
            let leases = if request.keys { &asked[..] } else { &[] };
            desk.check_lease_keys(caller.metadata, leases, AuthStore::check_lease_time_to_live)?;
            Ok(Then::AskLeader(method::lease::LEASE_TIME_TO_LIVE, body))
        }
        method::lease::LEASE_LEASES => {
            let all = desk.state.lessor().leases();
            desk.check_lease_keys(caller.metadata, &all, AuthStore::check_lease_time_to_live)?;
            Ok(Then::Answer(leases(desk)))
        }
        _ => Err(unknown_method(method)),
    }
}

/// If the request has no id, the server picks one.
pub(super) fn grant(
    desk: &mut Desk<'_>,
    caller: Caller<'_>,
    mut grant: LeaseGrantRequest,
) -> Answer {
    while grant.id == 0 {
        grant.id = (desk.requests.ids.fresh() & i64::MAX as u64) as i64;
    }
    let request =
        InternalRaftRequest { lease_grant: Some(grant), ..InternalRaftRequest::default() };
    desk.write_within_quota(caller, request)
}

/// Lists the leases in this member's local state.
fn leases(desk: &Desk<'_>) -> Body {
    let leases = desk.state.lessor().leases().into_iter().map(|id| LeaseStatus { id });
    Body::new(&LeaseLeasesResponse { header: None, leases: leases.collect() })
}

/// Reports a lease's remaining TTL. Runs on the leader.
pub(super) fn time_to_live(desk: &Desk<'_>, request: &LeaseTimeToLiveRequest) -> Body {
    let (store, lessor) = (desk.state.store(), desk.state.lessor());
    let mut response = mvcc::request::lease_time_to_live(store, lessor, request, desk.now);
    response.header = None;
    Body::new(&response)
}

/// Keep-alives for expired leases, which wait until the lease is revoked.
#[derive(Default)]
pub(super) struct Renewals {
    waiting: Vec<(i64, To)>,
}

impl Renewals {
    /// Renews a lease on the primary. For an expired lease, the response waits for its revocation.
    pub(super) fn renew(&mut self, desk: &mut Desk<'_>, to: To, id: i64) -> Answer {
        match desk.state.renew_lease(id, desk.now)? {
            Renewal::Renewed { ttl_s, clears_checkpoint } => {
                if clears_checkpoint {
                    checkpoint(desk, vec![(id, 0)]);
                }
                let response = LeaseKeepAliveResponse { header: None, id, ttl: ttl_s };
                Ok(Then::Answer(Body::new(&response)))
            }
            Renewal::Revoking => {
                self.waiting.push((id, to));
                Ok(Then::Wait)
            }
        }
    }

    /// Returns the keep-alives that were waiting for this lease's revocation.
    pub(super) fn take(&mut self, id: i64) -> Vec<(i64, To)> {
        self.waiting.extract_if(.., |(lease, _)| *lease == id).collect()
    }

    /// Returns all waiting keep-alives after losing leadership, to be sent to the next leader.
    pub(super) fn take_all(&mut self) -> Vec<(i64, To)> {
        std::mem::take(&mut self.waiting)
    }

    pub(super) fn cancel(&mut self, call: CallId) {
        self.waiting.retain(|(_, to)| to.call() != Some(call));
    }
}

/// The primary's periodic check: revokes expired leases and proposes due checkpoints.
pub(super) fn look(desk: &mut Desk<'_>) {
    let mut now = desk.now;
    if desk.flags.has_planted(PlantedBug::LeasesByWallClock) {
        // The lab's clocks start at midnight, so any remainder of a day is an injected clock shift.
        now += desk.flags.epoch_us % 86_400_000_000;
    }
    for id in desk.state.expired_leases(now) {
        let request = InternalRaftRequest {
            lease_revoke: Some(LeaseRevokeRequest { id }),
            ..InternalRaftRequest::default()
        };
        desk.submit_own(Waiter::Nobody, request);
    }
    if desk.flags.lease_checkpoint {
        let due = desk.state.due_checkpoints(desk.now);
        checkpoint(desk, due);
    }
}

fn checkpoint(desk: &mut Desk<'_>, due: Vec<(i64, i64)>) {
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
    desk.submit_own(Waiter::Nobody, request);
}
