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
use super::{Caller, Disposition, ServiceResult, decode, unknown_method_error, versions};
use crate::body::{Body, HeaderKind};
use crate::{CallId, LogMessage, Micros, limits};

pub(super) fn handle_call(
    ctx: &mut ServiceContext<'_>,
    transfers: &mut LeaderTransfers,
    caller: Caller<'_>,
    method: &str,
    body: Bytes,
) -> ServiceResult {
    match method {
        method::maintenance::STATUS => {
            ctx.require_authenticated(caller.metadata)?;
            Ok(Disposition::Reply(status(ctx)))
        }
        method::maintenance::ALARM => alarm(ctx, caller, decode(body)?),
        method::maintenance::HASH_KV => {
            ctx.check_root(caller.metadata)?;
            hash_kv(ctx, decode(body)?).map(Disposition::Reply)
        }
        method::maintenance::HASH => {
            ctx.check_root(caller.metadata)?;
            ctx.out.force_commit();
            let response = HashResponse { header: None, hash: hash_backend(ctx) };
            Ok(Disposition::Reply(Body::new(&response)))
        }
        method::maintenance::DEFRAGMENT => {
            ctx.check_root(caller.metadata)?;
            ctx.out.log(LogMessage::DefragmentRequested, &[]);
            defragment(ctx);
            ctx.out.log(LogMessage::DefragmentAnswered, &[]);
            // etcd omits the header.
            Ok(Disposition::Reply(Body::with_header_kind(
                HeaderKind::Missing,
                &DefragmentResponse::default(),
            )))
        }
        method::maintenance::DOWNGRADE => {
            ctx.check_root(caller.metadata)?;
            versions::start_downgrade(ctx, caller.to, decode(body)?)
        }
        method::maintenance::MOVE_LEADER => {
            // Up to 3.5 this needs no permission.
            if ctx.flags.profile >= Profile::V3_6 {
                ctx.check_root(caller.metadata)?;
            }
            let request: MoveLeaderRequest = decode(body)?;
            transfers.begin(ctx, caller.to, request.target_id)
        }
        _ => Err(unknown_method_error(method)),
    }
}

/// Rewrites the backend file without its free pages.
pub(super) fn defragment(ctx: &mut ServiceContext<'_>) {
    let before = ctx.state.store().size_bytes();
    let written = ctx.state.defragment(|index| ctx.raft.term_and_conf_at(index));
    ctx.out.write_backend(written);
    let after = ctx.state.store().size_bytes();
    let used = ctx.state.store().size_in_use_bytes();
    let change = after as i64 - before as i64;
    ctx.out.log(LogMessage::Defragmented, &[&before, &used, &after, &change]);
    let took_us = ctx.counters.mean_sync_us();
    ctx.counters.backend_defragment.observe(took_us);
}

/// Since late patches of 3.6, listing alarms requires a user, and changing them requires root.
fn alarm(ctx: &mut ServiceContext<'_>, caller: Caller<'_>, request: AlarmRequest) -> ServiceResult {
    match ctx.flags.profile {
        // 3.4 does not map auth's errors here either.
        Profile::V3_3 | Profile::V3_4 => {
            ctx.auth_info(caller.metadata).map_err(::auth::Error::into_unmapped_status)?;
        }
        Profile::V3_5 => {}
        _ if request.action == AlarmAction::Get as i32 => {
            ctx.require_authenticated(caller.metadata)?
        }
        _ => ctx.check_root(caller.metadata)?,
    }
    let alarm = Some(Box::new(request));
    ctx.propose(caller, InternalRaftRequest { alarm, ..InternalRaftRequest::default() })
}

fn status(ctx: &ServiceContext<'_>) -> Body {
    let leader = ctx.raft.leader().unwrap_or(0);
    let mut errors = Vec::new();
    if leader == 0 {
        errors.push("etcdserver: no leader".to_string());
    }
    let profile = ctx.flags.profile;
    // gogo's text format has a trailing space; Go protobuf's, used in 3.7, does not.
    let alarms = ctx.state.alarms().status_texts().into_iter();
    errors.extend(
        alarms
            .map(|text| if profile >= Profile::V3_7 { text.trim_end().to_string() } else { text }),
    );
    if profile == Profile::V3_3 {
        return Body::new(&status_v3_3(ctx, leader));
    }
    let is_new = profile >= Profile::V3_6;
    let downgrade = ctx.state.membership().downgrade_target();
    let response = StatusResponse {
        header: None,
        version: ctx.flags.version(),
        db_size: ctx.state.store().size_bytes() as i64,
        db_size_in_use: ctx.state.store().size_in_use_bytes() as i64,
        leader,
        raft_index: ctx.raft.commit_index(),
        raft_term: ctx.applied_term(),
        raft_applied_index: ctx.state.applied_index(),
        errors,
        is_learner: ctx.is_learner(),
        storage_version: if is_new { ctx.state.storage_version().into() } else { String::new() },
        db_size_quota: if is_new { ctx.flags.quota_bytes().unwrap_or(0) as i64 } else { 0 },
        downgrade_info: is_new.then(|| DowngradeInfo {
            enabled: downgrade.is_some(),
            target_version: downgrade.unwrap_or_default().to_string(),
        }),
    };
    Body::new(&response)
}

/// The Status response of 3.3, which has fewer fields.
fn status_v3_3(ctx: &ServiceContext<'_>, leader: u64) -> StatusResponse {
    StatusResponse {
        version: ctx.flags.version(),
        db_size: ctx.state.store().size_bytes() as i64,
        leader,
        raft_index: ctx.raft.commit_index(),
        raft_term: ctx.applied_term(),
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
        hash_revision: if ctx.flags.profile >= Profile::V3_6 { hash.hash_revision } else { 0 },
    };
    Ok(Body::new(&response))
}

/// The Snapshot messages: database chunks, each with the number of remaining bytes, then its SHA-256.
pub(super) fn snapshot(ctx: &mut ServiceContext<'_>) -> Result<Vec<Bytes>, Status> {
    ctx.out.force_commit();
    let file = ctx.state.db_file(|index| ctx.raft.term_and_conf_at(index));
    let file = file.map_err(|e| Status::new(Code::Internal, e))?;
    let version = if ctx.flags.profile >= Profile::V3_6 {
        ctx.state.written_storage_version().unwrap_or_default().to_string()
    } else {
        String::new()
    };
    ctx.out.log(LogMessage::DatabaseSent, &[&file.len()]);
    ctx.counters.backend_snapshot.observe(0);
    let sum = Bytes::copy_from_slice(&Sha256::digest(&file));
    let mut rest = file;
    let mut pieces = Vec::new();
    while !rest.is_empty() {
        let blob = rest.split_to(rest.len().min(limits::SNAPSHOT_CHUNK_BYTES));
        pieces.push(snapshot_chunk(rest.len() as u64, blob, &version));
    }
    pieces.push(snapshot_chunk(0, sum, &version));
    Ok(pieces)
}

fn snapshot_chunk(remaining_bytes: u64, blob: Bytes, version: &str) -> Bytes {
    let version = version.to_string();
    SnapshotResponse { header: None, remaining_bytes, blob, version }.encode_to_vec().into()
}

/// Hashes the whole backend, except fields that legitimately differ between members.
fn hash_backend(ctx: &ServiceContext<'_>) -> u32 {
    let mut crc = 0;
    ctx.state.visit_bucket_bytes(|bytes| crc = crc32c::crc32c_append(crc, bytes));
    crc
}

/// etcd omits the header.
fn move_leader_body() -> Body {
    Body::with_header_kind(HeaderKind::Missing, &MoveLeaderResponse::default())
}

/// Leadership transfers in progress (`moveLeader`).
#[derive(Default)]
pub(super) struct LeaderTransfers {
    open: Vec<LeaderTransfer>,
}

struct LeaderTransfer {
    to: Recipient,
    target: u64,
    deadline_us: Micros,
}

impl LeaderTransfers {
    /// Starts a transfer to a known voter; the response is sent once it is the leader.
    fn begin(&mut self, ctx: &mut ServiceContext<'_>, to: Recipient, target: u64) -> ServiceResult {
        if !ctx.raft.is_leader() {
            return Err(error::not_leader());
        }
        if !ctx.state.membership().voters().any(|member| member.id == target) {
            return Err(error::bad_leader_transferee());
        }
        if target == ctx.member_id {
            return Ok(Disposition::Reply(move_leader_body()));
        }
        ctx.requests.request_leader_transfer(target);
        let deadline_us = ctx.now + ctx.flags.request_timeout_us();
        self.open.push(LeaderTransfer { to, target, deadline_us });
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
        let result = |transfer: LeaderTransfer| {
            let result = if leader == Some(transfer.target) {
                Ok(move_leader_body())
            } else {
                let text = "etcdserver: request timed out, leader transfer took too long";
                Err(Status::new(Code::Unknown, text))
            };
            (transfer.to, result)
        };
        done.map(result).collect()
    }

    pub(super) fn cancel(&mut self, call: CallId) {
        self.open.retain(|transfer| transfer.to.call_id() != Some(call));
    }
}
