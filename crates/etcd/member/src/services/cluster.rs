//! The Cluster service: lists and changes the members (`v3rpc/member.go`, `etcdserver/server.go`).

use bytes::Bytes;
use proto::etcdserverpb::{
    Member, MemberAddRequest, MemberAddResponse, MemberListRequest, MemberListResponse,
    MemberRemoveRequest, MemberUpdateRequest,
};
use proto::{Code, Profile, Status, error, method};
use reconfig::{Connection, Peer, Refusal};

use super::context::ServiceContext;
use super::proposals::{Recipient, Waiter};
use super::reads::ReadOperation;
use super::{Caller, Disposition, ServiceResult, decode, unknown_method_error};
use crate::body::{Body, HeaderKind};
use crate::conf_change::{Change, Kind};
use crate::log::Id;
use crate::{LogMessage, MemberInfo, id, limits};

#[cold]
pub(super) fn handle_call(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    method: &str,
    body: Bytes,
) -> ServiceResult {
    match method {
        method::cluster::MEMBER_LIST => member_list(ctx, caller, decode(body)?),
        method::cluster::MEMBER_ADD => member_add(ctx, caller, decode(body)?),
        method::cluster::MEMBER_REMOVE => member_remove(ctx, caller, decode(body)?),
        method::cluster::MEMBER_UPDATE => member_update(ctx, caller, decode(body)?),
        // 3.3 has no learners.
        method::cluster::MEMBER_PROMOTE if ctx.flags.profile > Profile::V3_3 => {
            ctx.check_admin(caller.metadata)?;
            Ok(Disposition::ForwardToLeader(method::cluster::MEMBER_PROMOTE, body))
        }
        _ => Err(unknown_method_error(method)),
    }
}

/// Since 3.5 a client may request a linearizable list, and etcdctl does.
fn member_list(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    request: MemberListRequest,
) -> ServiceResult {
    ctx.require_authenticated(caller.metadata)?;
    if request.linearizable && ctx.flags.profile > Profile::V3_4 {
        ctx.queue_linearizable_read(caller.to, ReadOperation::MemberList);
        return Ok(Disposition::Wait);
    }
    Ok(Disposition::Reply(member_list_body(ctx)))
}

/// The member list, which is also the response to a removal, update or promotion.
pub(super) fn member_list_body(ctx: &ServiceContext<'_>) -> Body {
    let response = MemberListResponse { header: None, members: members(ctx).collect() };
    Body::with_header_kind(HeaderKind::WithoutRevision, &response)
}

fn members(ctx: &ServiceContext<'_>) -> impl Iterator<Item = Member> {
    ctx.state.membership().members().map(|member| Member {
        id: member.id,
        name: member.name.clone(),
        peer_ur_ls: member.peer_urls.clone(),
        client_ur_ls: member.client_urls.clone(),
        is_learner: member.is_learner,
    })
}

fn member_add(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    request: MemberAddRequest,
) -> ServiceResult {
    check_urls(&request.peer_ur_ls)?;
    ctx.check_admin(caller.metadata)?;
    let mut peer_urls = request.peer_ur_ls;
    primitives::sort(&mut peer_urls);
    let unix_s = (ctx.flags.epoch_us + ctx.now) / 1_000_000;
    let member = MemberInfo {
        id: id::member_id(&peer_urls, "", Some(unix_s)),
        peer_urls,
        // 3.3 does not know the field, and a member without it is a voter.
        is_learner: request.is_learner && ctx.flags.profile > Profile::V3_3,
        ..MemberInfo::default()
    };
    if ctx.flags.strict_reconfig_check {
        let requested = format!(
            "{{ID:{:x} RaftAttributes:{{PeerURLs:[{}] IsLearner:{}}} Attributes:{{Name: ClientURLs:[]}}}}",
            member.id,
            member.peer_urls.join(" "),
            member.is_learner
        );
        let needs_all = ctx.flags.profile < Profile::V3_6;
        if let Err(refusal) = reconfig::check_add(&peers(ctx), member.is_learner, needs_all) {
            let message = match refusal {
                Refusal::NotEnoughStarted => LogMessage::AddNotStarted,
                Refusal::Unhealthy => LogMessage::AddNotConnected,
            };
            ctx.out.log(message, &[&requested]);
            return Err(refusal_error(refusal));
        }
    }
    super::versions::ensure_cluster_version(ctx);
    let node_id = member.id;
    propose_conf_change(ctx, caller.to, node_id, Kind::Add { member, promote: false });
    Ok(Disposition::Wait)
}

fn peers(ctx: &ServiceContext<'_>) -> Vec<Peer> {
    ctx.state.membership().peers(|id| match ctx.peers.active_since_us(id) {
        _ if id == ctx.member_id => Connection::Stable,
        Some(since_us) if since_us + limits::HEALTH_INTERVAL_US <= ctx.now => Connection::Stable,
        Some(_) => Connection::Recent,
        None => Connection::Inactive,
    })
}

fn member_remove(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    request: MemberRemoveRequest,
) -> ServiceResult {
    ctx.check_admin(caller.metadata)?;
    let target = request.id;
    check_removable(ctx, target)?;
    propose_conf_change(ctx, caller.to, target, Kind::Remove);
    Ok(Disposition::Wait)
}

fn check_removable(ctx: &mut ServiceContext<'_>, target: u64) -> Result<(), Status> {
    let peers = peers(ctx);
    let refusal = reconfig::check_remove(&peers, target).err();
    let Some(refusal) = refusal.filter(|_| ctx.flags.strict_reconfig_check) else { return Ok(()) };
    let active = reconfig::connected_voters(&peers);
    match refusal {
        Refusal::NotEnoughStarted => ctx.out.log(LogMessage::RemoveNotStarted, &[&Id(target)]),
        Refusal::Unhealthy => ctx.out.log(LogMessage::RemoveNotConnected, &[&Id(target), &active]),
    }
    Err(refusal_error(refusal))
}

/// etcdctl sends no learner flag, so up to 3.5 an update turns a learner into a non-learner.
fn member_update(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    request: MemberUpdateRequest,
) -> ServiceResult {
    check_urls(&request.peer_ur_ls)?;
    ctx.check_admin(caller.metadata)?;
    let member =
        MemberInfo { id: request.id, peer_urls: request.peer_ur_ls, ..MemberInfo::default() };
    propose_conf_change(ctx, caller.to, request.id, Kind::Update { member });
    Ok(Disposition::Wait)
}

/// Promotes a learner. Runs on the leader.
pub(super) fn promote(ctx: &mut ServiceContext<'_>, to: Recipient, target: u64) -> ServiceResult {
    check_promotable(ctx, target)?;
    let member = MemberInfo { id: target, ..MemberInfo::default() };
    propose_conf_change(ctx, to, target, Kind::Add { member, promote: true });
    Ok(Disposition::Wait)
}

fn check_promotable(ctx: &ServiceContext<'_>, target: u64) -> Result<(), Status> {
    let membership = &ctx.state.membership();
    let matches = ctx.raft.match_indexes();
    let matched = |id: u64| matches.iter().find(|(peer, _)| *peer == id).map(|(_, at)| *at);
    let own = matched(ctx.member_id).unwrap_or(0);
    if let Some(learner) = matched(target)
        && !reconfig::is_caught_up(learner, own)
    {
        return Err(error::learner_not_ready());
    }
    let strict = ctx.flags.strict_reconfig_check;
    if strict && !membership.is_ready_to_promote(target) {
        return Err(refusal_error(Refusal::NotEnoughStarted));
    }
    Ok(())
}

fn propose_conf_change(ctx: &mut ServiceContext<'_>, to: Recipient, node_id: u64, kind: Kind) {
    let change = Change { id: ctx.requests.ids.next_id(), node_id, kind };
    ctx.requests.proposals.add_change(Waiter::Client(to), change, ctx.now);
}

fn refusal_error(refusal: Refusal) -> Status {
    match refusal {
        // The server maps this error to the client-side type, which loses its gRPC code.
        Refusal::NotEnoughStarted => {
            Status::new(Code::Unknown, error::member_not_enough_started().message)
        }
        Refusal::Unhealthy => error::unhealthy(),
    }
}

/// The response to an applied change: all members and, for an addition, the new member.
pub(super) fn conf_change_body(ctx: &ServiceContext<'_>, change: &Change) -> Body {
    if !matches!(change.kind, Kind::Add { promote: false, .. }) {
        return member_list_body(ctx);
    }
    let members: Vec<Member> = members(ctx).collect();
    let member = members.iter().find(|member| member.id == change.node_id).cloned();
    let response = MemberAddResponse { header: None, member, members };
    Body::with_header_kind(HeaderKind::WithoutRevision, &response)
}

/// Accepts the URLs that `types.NewURLs` does: http, https or unix, a host with a port, and no
/// path.
fn check_urls(urls: &[String]) -> Result<(), Status> {
    let is_good = |url: &String| {
        let Some((scheme, rest)) = url.split_once("://") else { return false };
        match scheme {
            "http" | "https" => {
                let (host, port) = rest.rsplit_once(':').unwrap_or((rest, ""));
                let numeric = !port.is_empty() && port.bytes().all(|b| b.is_ascii_digit());
                numeric && !rest.contains('/') && !host.contains('?')
            }
            "unix" | "unixs" => !rest.is_empty(),
            _ => false,
        }
    };
    if urls.is_empty() || !urls.iter().all(is_good) {
        Err(error::member_bad_urls())
    } else {
        Ok(())
    }
}
