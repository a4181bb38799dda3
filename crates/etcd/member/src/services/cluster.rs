//! The Cluster service: lists and changes the members (`v3rpc/member.go`, `etcdserver/server.go`).

use bytes::Bytes;
use proto::etcdserverpb::{
    Member, MemberAddRequest, MemberAddResponse, MemberListRequest, MemberListResponse,
    MemberRemoveRequest, MemberUpdateRequest,
};
use proto::{Code, Profile, Status, error, method};

use super::desk::Desk;
use super::proposals::{To, Waiter};
use super::reads::What;
use super::{Answer, Caller, Then, decode, unknown_method};
use crate::body::{Body, Header};
use crate::conf_change::{Change, Kind};
use crate::{MemberInfo, id, limits};

pub(super) fn call(desk: &mut Desk<'_>, caller: Caller<'_>, method: &str, body: Bytes) -> Answer {
    match method {
        method::cluster::MEMBER_LIST => member_list(desk, caller, decode(body)?),
        method::cluster::MEMBER_ADD => member_add(desk, caller, decode(body)?),
        method::cluster::MEMBER_REMOVE => member_remove(desk, caller, decode(body)?),
        method::cluster::MEMBER_UPDATE => member_update(desk, caller, decode(body)?),
        // 3.3 has no learners.
        method::cluster::MEMBER_PROMOTE if desk.flags.profile > Profile::V3_3 => {
            desk.check_admin(caller.metadata)?;
            Ok(Then::AskLeader(method::cluster::MEMBER_PROMOTE, body))
        }
        _ => Err(unknown_method(method)),
    }
}

/// Since 3.5 a client may request a linearizable list, and etcdctl does.
fn member_list(desk: &mut Desk<'_>, caller: Caller<'_>, request: MemberListRequest) -> Answer {
    desk.check_somebody(caller.metadata)?;
    if request.linearizable && desk.flags.profile > Profile::V3_4 {
        desk.read_later(caller.to, What::MemberList);
        return Ok(Then::Wait);
    }
    Ok(Then::Answer(list(desk)))
}

/// The member list, which is also the response to a removal, update or promotion.
pub(super) fn list(desk: &Desk<'_>) -> Body {
    let response = MemberListResponse { header: None, members: members(desk).collect() };
    Body::with(Header::WithoutRevision, &response)
}

fn members(desk: &Desk<'_>) -> impl Iterator<Item = Member> {
    desk.state.membership().members().map(|member| Member {
        id: member.id,
        name: member.name.clone(),
        peer_ur_ls: member.peer_urls.clone(),
        client_ur_ls: member.client_urls.clone(),
        is_learner: member.is_learner,
    })
}

fn member_add(desk: &mut Desk<'_>, caller: Caller<'_>, request: MemberAddRequest) -> Answer {
    check_urls(&request.peer_ur_ls)?;
    desk.check_admin(caller.metadata)?;
    let mut peer_urls = request.peer_ur_ls;
    crate::order::sort(&mut peer_urls);
    let unix_s = (desk.flags.epoch_us + desk.now) / 1_000_000;
    let member = MemberInfo {
        id: id::member_id(&peer_urls, "", Some(unix_s)),
        peer_urls,
        // 3.3 does not know the field, and a member without it is a voter.
        is_learner: request.is_learner && desk.flags.profile > Profile::V3_3,
        ..MemberInfo::default()
    };
    if desk.flags.strict_reconfig_check {
        if !member.is_learner && !desk.state.membership().is_ready_to_add() {
            return Err(not_enough_started());
        }
        check_connected(desk)?;
    }
    let node_id = member.id;
    configure(desk, caller.to, node_id, Kind::Add { member, promote: false });
    Ok(Then::Wait)
}

/// Every voter must have been connected for five seconds. Late patches, such as 3.6.17, require
/// only a quorum of the resulting cluster, counting the new member as down. A cluster of one may
/// always grow.
fn check_connected(desk: &Desk<'_>) -> Result<(), Status> {
    let voters = desk.state.membership().voters().count();
    let needed = match desk.flags.profile {
        profile if profile < Profile::V3_6 || voters == 1 => voters,
        _ => voters.div_ceil(2) + 1,
    };
    if connected_voters(desk) < needed { Err(error::unhealthy()) } else { Ok(()) }
}

/// Voters that this member has been connected to for the health interval, itself included.
fn connected_voters(desk: &Desk<'_>) -> usize {
    let connected = |member: &&MemberInfo| {
        let since_us = desk.peers.active_since_us(member.id);
        member.id == desk.member_id
            || since_us.is_some_and(|since_us| since_us + limits::HEALTH_INTERVAL_US <= desk.now)
    };
    desk.state.membership().voters().filter(connected).count()
}

fn member_remove(desk: &mut Desk<'_>, caller: Caller<'_>, request: MemberRemoveRequest) -> Answer {
    desk.check_admin(caller.metadata)?;
    let target = request.id;
    check_removable(desk, target)?;
    configure(desk, caller.to, target, Kind::Remove);
    Ok(Then::Wait)
}

/// An inactive member may be removed; an active one only if a quorum of active members remains.
fn check_removable(desk: &Desk<'_>, target: u64) -> Result<(), Status> {
    let membership = &desk.state.membership();
    let is_learner = membership.get(target).is_some_and(|member| member.is_learner);
    if !desk.flags.strict_reconfig_check || is_learner {
        return Ok(());
    }
    if !membership.is_ready_to_remove(target) {
        return Err(not_enough_started());
    }
    if target != desk.member_id && desk.peers.active_since_us(target).is_none() {
        return Ok(());
    }
    let active = connected_voters(desk);
    let left = membership.voters().count().saturating_sub(1);
    if active.saturating_sub(1) < 1 + left / 2 { Err(error::unhealthy()) } else { Ok(()) }
}

/// etcdctl sends no learner flag, so up to 3.5 an update turns a learner into a non-learner.
fn member_update(desk: &mut Desk<'_>, caller: Caller<'_>, request: MemberUpdateRequest) -> Answer {
    check_urls(&request.peer_ur_ls)?;
    desk.check_admin(caller.metadata)?;
    let member =
        MemberInfo { id: request.id, peer_urls: request.peer_ur_ls, ..MemberInfo::default() };
    configure(desk, caller.to, request.id, Kind::Update { member });
    Ok(Then::Wait)
}

/// Promotes a learner. Runs on the leader.
pub(super) fn promote(desk: &mut Desk<'_>, to: To, target: u64) -> Answer {
    check_promotable(desk, target)?;
    let member = MemberInfo { id: target, ..MemberInfo::default() };
    configure(desk, to, target, Kind::Add { member, promote: true });
    Ok(Then::Wait)
}

/// A learner must have nine tenths of the leader's log.
fn check_promotable(desk: &Desk<'_>, target: u64) -> Result<(), Status> {
    let membership = &desk.state.membership();
    let matches = desk.raft.matches();
    let matched = |id: u64| matches.iter().find(|(peer, _)| *peer == id).map(|(_, at)| *at);
    let own = matched(desk.member_id).unwrap_or(0);
    if let Some(learner) = matched(target)
        && learner * 10 < own * 9
    {
        return Err(error::learner_not_ready());
    }
    let strict = desk.flags.strict_reconfig_check;
    if strict && !membership.is_ready_to_promote(target) {
        return Err(not_enough_started());
    }
    Ok(())
}

fn configure(desk: &mut Desk<'_>, to: To, node_id: u64, kind: Kind) {
    let change = Change { id: desk.requests.ids.fresh(), node_id, kind };
    desk.requests.proposals.add_change(Waiter::Client(to), change, desk.now);
}

/// The server maps this error to the client-side type, which loses its gRPC code.
fn not_enough_started() -> Status {
    Status::new(Code::Unknown, error::member_not_enough_started().message)
}

/// The response to an applied change: all members and, for an addition, the new member.
pub(super) fn changed(desk: &Desk<'_>, change: &Change) -> Body {
    if !matches!(change.kind, Kind::Add { promote: false, .. }) {
        return list(desk);
    }
    let members: Vec<Member> = members(desk).collect();
    let member = members.iter().find(|member| member.id == change.node_id).cloned();
    let response = MemberAddResponse { header: None, member, members };
    Body::with(Header::WithoutRevision, &response)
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
