//! Member versions, the cluster version and downgrades (`monitorVersions` and `downgrade` in
//! `etcdserver`).
//!
//! Members send their version over the peer links; etcd fetches it by HTTP. The leader sets the
//! cluster version to the lowest member's minor version, and raises it as members are upgraded. It
//! is lowered only for a downgrade, before the members are replaced. Each member's storage version
//! follows it, which signals that the member may be replaced by an older release.

use std::collections::BTreeMap;

use proto::etcdserverpb::downgrade_request::DowngradeAction;
use proto::etcdserverpb::{DowngradeRequest, DowngradeResponse, InternalRaftRequest};
use proto::membershippb::{ClusterVersionSetRequest, DowngradeInfoSetRequest};
use proto::{Profile, Status, error};

use super::desk::Desk;
use super::proposals::Waiter;
use super::{Answer, Caller, Then, unknown_method};
use crate::MemberConfig;
use crate::body::Body;
use crate::state;
use crate::version::Version;

/// `MinClusterVersion`.
const FIRST_CLUSTER_VERSION: &str = "3.0.0";

/// The versions that members have reported.
#[derive(Default)]
pub(super) struct Versions {
    by_member: BTreeMap<u64, Version>,
}

impl Versions {
    /// Records a peer's version.
    pub(super) fn told(&mut self, peer: u64, text: &str) {
        if let Some(version) = Version::parse(text) {
            self.by_member.insert(peer, version);
        }
    }

    /// The leader's check of the cluster version: every five seconds, and when the first entry of
    /// its term is applied.
    pub(super) fn monitor(&self, desk: &mut Desk<'_>) {
        let own = own_version(desk.flags);
        let membership = desk.state.membership();
        let all = membership.members().map(|member| match member.id {
            id if id == desk.member_id => Some(own),
            id => self.by_member.get(&id).copied(),
        });
        // A member that has not reported may run any version; a new cluster then starts at the
        // minimum.
        let least = all.min().flatten().map(Version::minor_only);
        let target = membership.downgrade().and_then(Version::parse).map(Version::minor_only);
        let current = membership.cluster_version().and_then(Version::parse);
        let decided = match (current, target) {
            (None, _) => least.or(Version::parse(FIRST_CLUSTER_VERSION)),
            _ if least.is_none() => return,
            // 3.5 waits until a member runs the target.
            (Some(current), Some(target)) => {
                let may = desk.flags.profile >= Profile::V3_6 || least == Some(target);
                Some(target).filter(|_| may && target == current.one_below())
            }
            (Some(current), None) => least.filter(|least| *least > current),
        };
        if let Some(version) = decided {
            set_cluster_version(desk, version.to_string());
        } else if target.is_some() && target == least {
            // All members run the target: the downgrade is over.
            let done = DowngradeInfoSetRequest { enabled: false, ver: String::new() };
            propose_downgrade(desk, Waiter::Nobody, done);
        }
    }
}

/// Up to 3.5 the cluster version is a v2 key.
fn set_cluster_version(desk: &mut Desk<'_>, ver: String) {
    if desk.flags.profile < Profile::V3_6 {
        return desk.submit_v2(Waiter::Nobody, state::set_cluster_version(&ver));
    }
    let set = ClusterVersionSetRequest { ver };
    let request = InternalRaftRequest {
        cluster_version_set: Some(Box::new(set)),
        ..InternalRaftRequest::default()
    };
    desk.submit_own(Waiter::Nobody, request);
}

fn own_version(flags: &MemberConfig) -> Version {
    Version::parse(&flags.version()).expect("a profile has a version")
}

fn propose_downgrade(desk: &mut Desk<'_>, waiter: Waiter, info: DowngradeInfoSetRequest) {
    let request = InternalRaftRequest {
        downgrade_info_set: Some(Box::new(info)),
        ..InternalRaftRequest::default()
    };
    desk.submit_own(waiter, request);
}

/// Validate, enable or cancel a downgrade. 3.4 has no such method.
pub(super) fn downgrade(
    desk: &mut Desk<'_>,
    caller: Caller<'_>,
    request: &DowngradeRequest,
) -> Answer {
    if desk.flags.profile < Profile::V3_5 {
        return Err(unknown_method(proto::method::maintenance::DOWNGRADE));
    }
    match DowngradeAction::try_from(request.action) {
        Ok(DowngradeAction::Validate) => check_downgrade(desk, &request.version).map(Then::Answer),
        Ok(DowngradeAction::Enable) => {
            check_downgrade(desk, &request.version)?;
            let target = Version::parse(&request.version)
                .ok_or_else(error::wrong_downgrade_version_format)?;
            let ver = target.minor_only().to_string();
            let info = DowngradeInfoSetRequest { enabled: true, ver };
            propose_downgrade(desk, Waiter::Downgrade(caller.to), info);
            Ok(Then::Wait)
        }
        Ok(DowngradeAction::Cancel) => {
            // Since 3.6, cancelling succeeds even if no downgrade is in progress.
            if desk.flags.profile < Profile::V3_6 && desk.state.membership().downgrade().is_none() {
                return Err(error::no_inflight_downgrade());
            }
            let info = DowngradeInfoSetRequest { enabled: false, ver: String::new() };
            propose_downgrade(desk, Waiter::Downgrade(caller.to), info);
            Ok(Then::Wait)
        }
        Err(_) => {
            let text = "etcdserver: unknown downgrade action";
            Err(Status::new(proto::Code::Unknown, text))
        }
    }
}

/// Only to exactly one minor version below the cluster's, and one at a time.
fn check_downgrade(desk: &Desk<'_>, target: &str) -> Result<Body, Status> {
    let target = Version::parse(target).ok_or_else(error::wrong_downgrade_version_format)?;
    let membership = &desk.state.membership();
    let current = membership
        .cluster_version()
        .and_then(Version::parse)
        .ok_or_else(error::cluster_version_unavailable)?;
    if target.minor_only() != current.one_below() {
        return Err(error::invalid_downgrade_target_version());
    }
    if membership.downgrade().is_some() {
        return Err(error::downgrade_in_process());
    }
    Ok(cluster_version(desk))
}

/// The cluster's version, in answer to all three actions; since 3.6 without a patch.
pub(super) fn cluster_version(desk: &Desk<'_>) -> Body {
    let version = desk.state.membership().cluster_version().unwrap_or_default();
    let version = match Version::parse(version) {
        Some(version) if desk.flags.profile >= Profile::V3_6 => version.short(),
        _ => version.to_string(),
    };
    Body::new(&DowngradeResponse { header: None, version })
}
