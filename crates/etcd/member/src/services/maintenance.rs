//! Maintenance: status, hashes, alarms, defragmentation, moving the leader
//! (`v3rpc/maintenance.go`), and the database as a stream.

use bytes::Bytes;
use prost::Message as _;
use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::{
    AlarmRequest, DefragmentResponse, DowngradeInfo, HashKvRequest, HashKvResponse, HashResponse,
    InternalRaftRequest, MoveLeaderRequest, MoveLeaderResponse, SnapshotResponse, StatusResponse,
};
use proto::{Code, Profile, Status, error, method};
use sha2::{Digest, Sha256};

use super::context::ServiceContext;
use super::proposals::Recipient;
use super::{Answer, Caller, Disposition, decode, unknown_method, versions};
use crate::body::{Body, Header};
use crate::{CallId, LogMessage, Micros, limits};

pub(super) fn call(
    ctx: &mut ServiceContext<'_>,
    transfers: &mut Transfers,
    caller: Caller<'_>,
    method: &str,
    body: Bytes,
) -> Answer {
    match method {
        method::maintenance::STATUS => {
            ctx.require_authenticated(caller.metadata)?;
            Ok(Disposition::Answer(status(ctx)))
        }
        method::maintenance::ALARM => alarm(ctx, caller, decode(body)?),
        method::maintenance::HASH_KV => {
            ctx.check_root(caller.metadata)?;
            hash_kv(ctx, decode(body)?).map(Disposition::Answer)
        }
        method::maintenance::HASH => {
            ctx.check_root(caller.metadata)?;
            let response = HashResponse { header: None, hash: hash(ctx) };
            Ok(Disposition::Answer(Body::new(&response)))
        }
        method::maintenance::DEFRAGMENT => {
            ctx.check_root(caller.metadata)?;
            ctx.out.log(LogMessage::DefragmentRequested, &[]);
            defragment(ctx);
            ctx.out.log(LogMessage::DefragmentAnswered, &[]);
            // etcd omits the header.
            Ok(Disposition::Answer(Body::with(Header::Missing, &DefragmentResponse::default())))
        }
        method::maintenance::DOWNGRADE => {
            ctx.check_root(caller.metadata)?;
            versions::downgrade(ctx, caller, &decode(body)?)
        }
        method::maintenance::MOVE_LEADER => {
            // Up to 3.5 this needs no permission.
            if ctx.flags.profile >= Profile::V3_6 {
                ctx.check_root(caller.metadata)?;
            }
            let request: MoveLeaderRequest = decode(body)?;
            transfers.begin(ctx, caller.to, request.target_id)
        }
        _ => Err(unknown_method(method)),
    }
}

/// Rewrites the backend file without its free pages.
pub(super) fn defragment(ctx: &mut ServiceContext<'_>) {
    let before = ctx.state.store().size_bytes();
    let written = ctx.state.defragment(|index| ctx.raft.at(index));
    ctx.out.backend(written);
    let (after, used) = (ctx.state.store().size_bytes(), ctx.state.store().size_in_use_bytes());
    let change = after as i64 - before as i64;
    ctx.out.log(LogMessage::Defragmented, &[&before, &used, &after, &change]);
    let took_us = ctx.counters.mean_sync_us();
    ctx.counters.backend_defragment.observe(took_us);
}

/// Since late patches of 3.6, listing alarms requires a user, and changing them requires root.
fn alarm(ctx: &mut ServiceContext<'_>, caller: Caller<'_>, request: AlarmRequest) -> Answer {
    match ctx.flags.profile {
        // 3.4 does not map auth's errors here either.
        Profile::V3_3 | Profile::V3_4 => {
            ctx.auth_info(caller.metadata).map_err(::auth::Error::unmapped)?;
        }
        Profile::V3_5 => {}
        _ if request.action == AlarmAction::Get as i32 => {
            ctx.require_authenticated(caller.metadata)?
        }
        _ => ctx.check_root(caller.metadata)?,
    }
    let alarm = Some(Box::new(request));
    ctx.write(caller, InternalRaftRequest { alarm, ..InternalRaftRequest::default() })
}

fn status(ctx: &ServiceContext<'_>) -> Body {
    let leader = ctx.raft.leader().unwrap_or(0);
    let mut errors = Vec::new();
    if leader == 0 {
        errors.push("etcdserver: no leader".to_string());
    }
    let profile = ctx.flags.profile;
    // gogo's text format has a trailing space; Go protobuf's, used in 3.7, does not.
    let alarms = ctx.state.alarms().texts().into_iter();
    errors.extend(alarms.map(|text| match profile >= Profile::V3_7 {
        true => text.trim_end().to_string(),
        false => text,
    }));
    if profile == Profile::V3_3 {
        return Body::new(&old_status(ctx, leader));
    }
    let is_new = profile >= Profile::V3_6;
    let downgrade = ctx.state.membership().downgrade();
    let response = StatusResponse {
        header: None,
        version: ctx.flags.version(),
        db_size: ctx.state.store().size_bytes() as i64,
        db_size_in_use: ctx.state.store().size_in_use_bytes() as i64,
        leader,
        raft_index: ctx.raft.commit(),
        raft_term: ctx.raft.term(),
        raft_applied_index: ctx.state.applied(),
        errors,
        is_learner: ctx.is_learner(),
        storage_version: if is_new { ctx.state.storage_version().into() } else { String::new() },
        db_size_quota: match is_new {
            true => ctx.flags.quota_bytes().unwrap_or(0) as i64,
            false => 0,
        },
        downgrade_info: is_new.then(|| DowngradeInfo {
            enabled: downgrade.is_some(),
            target_version: downgrade.unwrap_or_default().to_string(),
        }),
    };
    Body::new(&response)
}

/// The Status response of 3.3, which has fewer fields.
fn old_status(ctx: &ServiceContext<'_>, leader: u64) -> StatusResponse {
    StatusResponse {
        version: ctx.flags.version(),
        db_size: ctx.state.store().size_bytes() as i64,
        leader,
        raft_index: ctx.raft.commit(),
        raft_term: ctx.raft.term(),
        ..StatusResponse::default()
    }
}

fn hash_kv(ctx: &ServiceContext<'_>, request: HashKvRequest) -> Result<Body, Status> {
    let hash = ctx.state.store().hash_by_rev(request.revision)?;
    let response = HashKvResponse {
        header: None,
        hash: hash.hash,
        compact_revision: hash.compact_revision,
        // Reported since 3.6.
        hash_revision: match ctx.flags.profile >= Profile::V3_6 {
            true => hash.hash_revision,
            false => 0,
        },
    };
    Ok(Body::new(&response))
}

/// The Snapshot messages: database chunks, each with the number of remaining bytes, then its SHA-256.
pub(super) fn snapshot(ctx: &mut ServiceContext<'_>) -> Result<Vec<Bytes>, Status> {
    let file = ctx.state.database(|index| ctx.raft.at(index));
    let file = file.map_err(|e| Status::new(Code::Internal, e))?;
    let version = match ctx.flags.profile >= Profile::V3_6 {
        true => ctx.state.written_storage_version().unwrap_or_default().to_string(),
        false => String::new(),
    };
    ctx.out.log(LogMessage::DatabaseSent, &[&file.len()]);
    ctx.counters.backend_snapshot.observe(0);
    let sum = Bytes::copy_from_slice(&Sha256::digest(&file));
    let (mut rest, mut pieces) = (file, Vec::new());
    while !rest.is_empty() {
        let blob = rest.split_to(rest.len().min(limits::SNAPSHOT_CHUNK_BYTES));
        pieces.push(piece(rest.len() as u64, blob, &version));
    }
    pieces.push(piece(0, sum, &version));
    Ok(pieces)
}

fn piece(remaining_bytes: u64, blob: Bytes, version: &str) -> Bytes {
    let version = version.to_string();
    SnapshotResponse { header: None, remaining_bytes, blob, version }.encode_to_vec().into()
}

/// Hashes the whole backend, except fields that legitimately differ between members.
fn hash(ctx: &ServiceContext<'_>) -> u32 {
    let mut crc = 0;
    ctx.state.feed_buckets(|bytes| crc = crc32c::crc32c_append(crc, bytes));
    crc
}

/// etcd omits the header.
fn leader_moved() -> Body {
    Body::with(Header::Missing, &MoveLeaderResponse::default())
}

/// Leadership transfers in progress (`moveLeader`).
#[derive(Default)]
pub(super) struct Transfers {
    open: Vec<Transfer>,
}

struct Transfer {
    to: Recipient,
    target: u64,
    deadline_us: Micros,
}

impl Transfers {
    /// Starts a transfer to a known voter; the response is sent once it is the leader.
    fn begin(&mut self, ctx: &mut ServiceContext<'_>, to: Recipient, target: u64) -> Answer {
        if !ctx.raft.is_leader() {
            return Err(error::not_leader());
        }
        if !ctx.state.membership().voters().any(|member| member.id == target) {
            return Err(error::bad_leader_transferee());
        }
        if target == ctx.member_id {
            return Ok(Disposition::Answer(leader_moved()));
        }
        ctx.requests.hand_over(target);
        let deadline_us = ctx.now + ctx.flags.request_timeout_us();
        self.open.push(Transfer { to, target, deadline_us });
        Ok(Disposition::Wait)
    }

    /// Those that are done, or have taken too long.
    pub(super) fn take_done(
        &mut self,
        ctx: &ServiceContext<'_>,
    ) -> Vec<(Recipient, Result<Body, Status>)> {
        let leader = ctx.raft.leader();
        let done = self.open.extract_if(.., |transfer| {
            leader == Some(transfer.target) || transfer.deadline_us <= ctx.now
        });
        let result = |transfer: Transfer| {
            let result = if leader == Some(transfer.target) {
                Ok(leader_moved())
            } else {
                let text = "etcdserver: request timed out, leader transfer took too long";
                Err(Status::new(Code::Unknown, text))
            };
            (transfer.to, result)
        };
        done.map(result).collect()
    }

    pub(super) fn cancel(&mut self, call: CallId) {
        self.open.retain(|transfer| transfer.to.call() != Some(call));
    }
}
