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

use super::context::ServiceContext;
use super::proposals::{Recipient, Waiter};
use super::reads::ReadOperation;
use super::{Disposition, ServiceResult, unknown_method_error};
use crate::body::Body;
use crate::state;
use crate::version::Version;
use crate::{LogMessage, MemberConfig};

/// `MinClusterVersion`.
const FIRST_CLUSTER_VERSION: &str = "3.0.0";

/// The versions that members have reported.
#[derive(Default)]
pub(super) struct Versions {
    by_member: BTreeMap<u64, Version>,
}

impl Versions {
    /// Records a peer's version.
    pub(super) fn record_version(&mut self, peer: u64, text: &str) {
        if let Some(version) = Version::parse(text) {
            self.by_member.insert(peer, version);
        }
    }

    /// The leader's check of the cluster version: every five seconds, and when the first entry of
    /// its term is applied.
    pub(super) fn monitor(&self, ctx: &mut ServiceContext<'_>) {
        let own = own_version(ctx.flags);
        let membership = ctx.state.membership();
        let all = membership.members().map(|member| match member.id {
            id if id == ctx.member_id => Some(own),
            id => self.by_member.get(&id).copied(),
        });
        // A member that has not reported may run any version; a new cluster then starts at the
        // minimum.
        let lowest = all.min().flatten().map(Version::without_patch);
        let target =
            membership.downgrade_target().and_then(Version::parse).map(Version::without_patch);
        let current = membership.cluster_version().and_then(Version::parse);
        let decided = match (current, target) {
            (None, _) => lowest.or(Version::parse(FIRST_CLUSTER_VERSION)),
            _ if lowest.is_none() => return,
            // 3.5 waits until a member runs the target.
            (Some(current), Some(target)) => {
                let may = ctx.flags.profile >= Profile::V3_6 || lowest == Some(target);
                Some(target).filter(|_| may && target == current.previous_minor())
            }
            (Some(current), None) => lowest.filter(|lowest| *lowest > current),
        };
        if let Some(version) = decided {
            if let Some(current) = current {
                ctx.out.log(
                    LogMessage::VersionProposed,
                    &[&current.major_minor(), &version.major_minor()],
                );
            }
            set_cluster_version(ctx, version.to_string());
        } else if let Some(target) = target.filter(|_| target == lowest) {
            // All members run the target: the downgrade is over.
            ctx.out.log(LogMessage::Downgraded, &[&target]);
            let done = DowngradeInfoSetRequest { enabled: false, ver: String::new() };
            propose_downgrade(ctx, Waiter::NoReply, done);
        }
    }
}

/// Proposes the version of a new cluster of one, if it has none yet.
///
/// A joining member needs the version, and after its addition nothing commits without it. etcd
/// serves no client this early, so there the version always comes first.
pub(super) fn ensure_cluster_version(ctx: &mut ServiceContext<'_>) {
    let membership = ctx.state.membership();
    if membership.cluster_version().is_none() && membership.members().count() == 1 {
        set_cluster_version(ctx, own_version(ctx.flags).without_patch().to_string());
    }
}

/// Makes the storage version follow the cluster version. During a downgrade, this is the signal
/// that the member may be replaced.
pub(super) fn update_storage_version(ctx: &mut ServiceContext<'_>) {
    if !ctx.state.follow_cluster_version() {
        return;
    }
    let version = ctx.state.storage_version();
    ctx.out.log(LogMessage::StorageVersionUpdated, &[&version]);
    if ctx.state.membership().downgrade_target() == Some(version) {
        ctx.out.log(LogMessage::DowngradeReady, &[&version]);
    }
}

/// Up to 3.5 the cluster version is a v2 key.
fn set_cluster_version(ctx: &mut ServiceContext<'_>, ver: String) {
    if ctx.flags.profile < Profile::V3_6 {
        return ctx.submit_v2(Waiter::NoReply, state::cluster_version_request(&ver));
    }
    let set = ClusterVersionSetRequest { ver };
    let request = InternalRaftRequest {
        cluster_version_set: Some(Box::new(set)),
        ..InternalRaftRequest::default()
    };
    ctx.submit_internal(Waiter::NoReply, request);
}

fn own_version(flags: &MemberConfig) -> Version {
    Version::parse(&flags.version()).expect("a profile has a version")
}

fn propose_downgrade(ctx: &mut ServiceContext<'_>, waiter: Waiter, info: DowngradeInfoSetRequest) {
    let request = InternalRaftRequest {
        downgrade_info_set: Some(Box::new(info)),
        ..InternalRaftRequest::default()
    };
    ctx.submit_internal(waiter, request);
}

/// Starts a downgrade request, which must see every earlier one. 3.4 has no such method.
pub(super) fn start_downgrade(
    ctx: &mut ServiceContext<'_>,
    to: Recipient,
    request: DowngradeRequest,
) -> ServiceResult {
    if ctx.flags.profile < Profile::V3_5 {
        return Err(unknown_method_error(proto::method::maintenance::DOWNGRADE));
    }
    ctx.queue_linearizable_read(to, ReadOperation::Downgrade(request));
    Ok(Disposition::Wait)
}

/// Validates, enables or cancels a downgrade, once the read index is applied.
pub(super) fn downgrade(
    ctx: &mut ServiceContext<'_>,
    to: Recipient,
    request: &DowngradeRequest,
) -> ServiceResult {
    match DowngradeAction::try_from(request.action) {
        Ok(DowngradeAction::Validate) => {
            check_downgrade(ctx, &request.version).map(Disposition::Reply)
        }
        Ok(DowngradeAction::Enable) => {
            check_downgrade(ctx, &request.version)?;
            let target = Version::parse(&request.version)
                .ok_or_else(error::wrong_downgrade_version_format)?;
            let ver = target.without_patch().to_string();
            let info = DowngradeInfoSetRequest { enabled: true, ver };
            propose_downgrade(ctx, Waiter::Downgrade(to), info);
            Ok(Disposition::Wait)
        }
        Ok(DowngradeAction::Cancel) => {
            // Since 3.6, cancelling succeeds even if no downgrade is in progress.
            if ctx.flags.profile < Profile::V3_6
                && ctx.state.membership().downgrade_target().is_none()
            {
                return Err(error::no_inflight_downgrade());
            }
            let info = DowngradeInfoSetRequest { enabled: false, ver: String::new() };
            propose_downgrade(ctx, Waiter::Downgrade(to), info);
            Ok(Disposition::Wait)
        }
        Err(_) => {
            let text = "etcdserver: unknown downgrade action";
            Err(Status::new(proto::Code::Unknown, text))
        }
    }
}

/// Only to exactly one minor version below the cluster's, and one at a time.
fn check_downgrade(ctx: &ServiceContext<'_>, target: &str) -> Result<Body, Status> {
    let target = Version::parse(target).ok_or_else(error::wrong_downgrade_version_format)?;
    let membership = &ctx.state.membership();
    let current = membership
        .cluster_version()
        .and_then(Version::parse)
        .ok_or_else(error::cluster_version_unavailable)?;
    if target.without_patch() != current.previous_minor() {
        return Err(error::invalid_downgrade_target_version());
    }
    if membership.downgrade_target().is_some() {
        return Err(error::downgrade_in_process());
    }
    Ok(cluster_version_body(ctx))
}

/// The cluster's version, in answer to all three actions; since 3.6 without a patch.
pub(super) fn cluster_version_body(ctx: &ServiceContext<'_>) -> Body {
    let version = ctx.state.membership().cluster_version().unwrap_or_default();
    let version = match Version::parse(version) {
        Some(version) if ctx.flags.profile >= Profile::V3_6 => version.major_minor(),
        _ => version.to_string(),
    };
    Body::new(&DowngradeResponse { header: None, version })
}
