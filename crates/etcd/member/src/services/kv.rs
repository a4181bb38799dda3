//! KV: Range, Put, DeleteRange, Txn, Compact (`v3rpc/key.go`).

use bytes::Bytes;
use proto::etcdserverpb::{
    CompactionRequest, DeleteRangeRequest, InternalRaftRequest, PutRequest, RangeRequest,
    TxnRequest,
};
use proto::{Metadata, Profile, Status, method};

use super::context::ServiceContext;
use super::quota::is_over_quota;
use super::reads::ReadOperation;
use super::{Caller, Disposition, ServiceResult, decode, unknown_method_error};
use crate::body::{Body, body_of};

pub(super) fn handle_call(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    method: &str,
    body: Bytes,
) -> ServiceResult {
    match method {
        method::kv::RANGE => range(ctx, caller, decode(body)?),
        method::kv::PUT => put(ctx, caller, decode(body)?),
        method::kv::DELETE_RANGE => delete_range(ctx, caller, decode(body)?),
        method::kv::TXN => txn(ctx, caller, decode(body)?),
        method::kv::COMPACT => compact(ctx, caller, decode(body)?),
        _ => Err(unknown_method_error(method)),
    }
}

/// A linearizable range waits for its read index; a serializable one is answered at once.
pub(super) fn range(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    request: RangeRequest,
) -> ServiceResult {
    mvcc::request::check_range(&request, ctx.state.store().rules())?;

    if request.serializable {
        return read_range(ctx, &request, caller.metadata).map(Disposition::Reply);
    }
    ctx.queue_linearizable_read(caller.to, ReadOperation::Range(request, caller.metadata.clone()));
    Ok(Disposition::Wait)
}

fn put(ctx: &mut ServiceContext<'_>, caller: Caller<'_>, put: PutRequest) -> ServiceResult {
    mvcc::request::check_put(&put)?;
    let request = InternalRaftRequest { put: Some(put), ..InternalRaftRequest::default() };
    ctx.propose_within_quota(caller, request)
}

pub(super) fn delete_range(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    delete: DeleteRangeRequest,
) -> ServiceResult {
    mvcc::request::check_delete_range(&delete)?;
    let request =
        InternalRaftRequest { delete_range: Some(delete), ..InternalRaftRequest::default() };
    ctx.propose(caller, request)
}

/// A read-only transaction does not enter the log.
pub(super) fn txn(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    txn: TxnRequest,
) -> ServiceResult {
    mvcc::txn::check(&txn, ctx.flags.max_txn_ops as usize, ctx.state.store().rules())?;
    if !mvcc::txn::is_read_only(&txn) {
        let request = InternalRaftRequest { txn: Some(txn), ..InternalRaftRequest::default() };
        return ctx.propose_within_quota(caller, request);
    }
    let full = InternalRaftRequest { txn: Some(txn), ..InternalRaftRequest::default() };
    // 3.5.1 checks the quota before it checks whether a transaction writes.
    if is_over_quota(ctx.flags, &ctx.state, &full) {
        ctx.raise_no_space(Some(caller.to))?;
        return Ok(Disposition::Wait);
    }
    let Some(txn) = full.txn else { return Ok(Disposition::Wait) };

    if mvcc::txn::is_serializable(&txn) {
        return read_txn(ctx, &txn, caller.metadata).map(Disposition::Reply);
    }
    ctx.queue_linearizable_read(caller.to, ReadOperation::Txn(txn, caller.metadata.clone()));
    Ok(Disposition::Wait)
}

fn compact(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    compaction: CompactionRequest,
) -> ServiceResult {
    // Not checked when it is applied, where members of different releases would disagree.
    if ctx.flags.profile >= Profile::V3_6 {
        ctx.check_admin(caller.metadata)?;
    }
    let request =
        InternalRaftRequest { compaction: Some(compaction), ..InternalRaftRequest::default() };
    ctx.propose(caller, request)
}

/// Checks permissions at read time. The CORRUPT alarm is not
/// checked: it blocks only requests that go through the log, and reads do not.
pub(super) fn read_range(
    ctx: &mut ServiceContext<'_>,
    request: &RangeRequest,
    metadata: &Metadata,
) -> Result<Body, Status> {
    let info = &ctx.auth_info(metadata)?.unwrap_or_default();
    ctx.counters.ranges += 1;
    let state = &ctx.state;
    state.auth().check_range(info, request)?;
    let response = mvcc::request::range(state.store(), request)?;
    Ok(body_of!(response))
}

pub(super) fn read_txn(
    ctx: &mut ServiceContext<'_>,
    request: &TxnRequest,
    metadata: &Metadata,
) -> Result<Body, Status> {
    let info = &ctx.auth_info(metadata)?.unwrap_or_default();
    ctx.counters.ranges += 1;
    let state = &ctx.state;
    state.auth().check_txn(info, request, &|id| state.lease_keys(id))?;
    let response = mvcc::txn::execute_read_only(state.store(), request)?;
    Ok(body_of!(response))
}
