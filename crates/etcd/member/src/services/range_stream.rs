//! RangeStream, since 3.7: the result of a range in chunks (`rangeStream` in
//! `etcdserver/v3_server.go`).
//!
//! etcd reads each chunk at the revision of the first. Here the range is read once and then split,
//! so a compaction cannot interrupt the stream.

use bytes::Bytes;
use prost::Message as _;
use proto::etcdserverpb::range_request::{SortOrder, SortTarget};
use proto::etcdserverpb::{RangeRequest, RangeResponse, RangeStreamResponse};
use proto::{Code, Status};

use super::context::ServiceContext;
use super::{Caller, ServiceResult, decode, kv};
use crate::CallId;
use crate::body::Body;

/// The number of keys in the first chunk.
const FIRST_CHUNK_KEYS: usize = 10;

/// Rejects the options that need the whole result at once, and starts the read.
pub(super) fn handle_call(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    request: Bytes,
) -> ServiceResult {
    let request: RangeRequest = decode(request)?;
    mvcc::request::check_range(&request, ctx.state.store().rules())?;
    let is_in_key_order = request.sort_order == SortOrder::None as i32
        || (request.sort_order == SortOrder::Ascend as i32
            && request.sort_target == SortTarget::Key as i32);
    let bounds = [
        request.min_create_revision,
        request.max_create_revision,
        request.min_mod_revision,
        request.max_mod_revision,
    ];
    let unsupported = match (is_in_key_order, bounds == [0; 4]) {
        (true, true) => return kv::range(ctx, caller, request),
        (true, false) => "revision filters",
        (false, _) => "custom sort orders",
    };
    Err(Status::new(Code::Unimplemented, format!("RangeStream does not support {unsupported}")))
}

/// Sends the result and ends the stream. Only the last chunk has the header and the count. The
/// number of keys per chunk is doubled or halved until a chunk is near `--max-request-bytes`.
pub(super) fn send_chunks(
    ctx: &mut ServiceContext<'_>,
    call: CallId,
    result: Result<Body, Status>,
) {
    let mut last: RangeResponse = match result.and_then(|body| decode(ctx.with_header(body))) {
        Ok(response) => response,
        Err(status) => return ctx.reply(call, Err(status)),
    };
    let encode = |chunk| RangeStreamResponse { range_response: Some(chunk) }.encode_to_vec();
    let mut keys = FIRST_CHUNK_KEYS;
    let target_bytes = ctx.flags.max_request_bytes as usize;
    let mut rest = std::mem::take(&mut last.kvs).into_iter();
    while rest.len() > keys {
        let kvs = rest.by_ref().take(keys).collect();
        let message = encode(RangeResponse { kvs, ..RangeResponse::default() });
        if message.len() < target_bytes / 2 {
            keys *= 2;
        } else if message.len() / 2 > target_bytes {
            keys = (keys / 2).max(1);
        }
        ctx.out.send_stream_message(call, message.into());
    }
    last.kvs = rest.collect();
    ctx.out.send_stream_message(call, encode(last).into());
    ctx.reply(call, Ok(Bytes::new()));
}
