//! Builds the requests that the recipes need, as clientv3's options would.

use bytes::Bytes;
use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use proto::etcdserverpb::range_request::{SortOrder, SortTarget};
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{
    Compare, DeleteRangeRequest, LeaseGrantRequest, PutRequest, RangeRequest, RequestOp,
    TxnRequest, WatchCreateRequest,
};

/// The TTL of a session's lease when the caller supplies no lease.
const SESSION_TTL_S: i64 = 60;

/// A lease for a session; the server picks its id.
pub(super) fn grant_session() -> LeaseGrantRequest {
    LeaseGrantRequest { ttl: SESSION_TTL_S, id: 0 }
}

/// The key prefix of a queue.
pub(super) fn queue_prefix(name: &[u8]) -> Bytes {
    [name, b"/"].concat().into()
}

/// A key in a queue: the prefix and the lease id in Go's `%x`, sign before digits.
pub(super) fn queue_key(prefix: &[u8], lease: i64) -> Bytes {
    let sign = if lease < 0 { "-" } else { "" };
    let hex = format!("{sign}{:x}", lease.unsigned_abs());
    [prefix, hex.as_bytes()].concat().into()
}

/// The range end of a queue. The prefix ends in a slash, so incrementing it cannot carry.
fn range_end(prefix: &Bytes) -> Bytes {
    let mut end = prefix.to_vec();
    if let Some(last) = end.last_mut() {
        *last += 1;
    }
    end.into()
}

/// Reads one key.
pub(super) fn get(key: &Bytes) -> RangeRequest {
    RangeRequest { key: key.clone(), ..RangeRequest::default() }
}

/// Reads the oldest key of a queue.
pub(super) fn first_created(prefix: &Bytes) -> RangeRequest {
    range_by_creation(prefix, SortOrder::Ascend)
}

/// Reads the newest key of a queue that was created before `rev`.
pub(super) fn last_created_before(prefix: &Bytes, rev: i64) -> RangeRequest {
    RangeRequest { max_create_revision: rev - 1, ..range_by_creation(prefix, SortOrder::Descend) }
}

fn range_by_creation(prefix: &Bytes, order: SortOrder) -> RangeRequest {
    RangeRequest {
        range_end: range_end(prefix),
        limit: 1,
        sort_order: order as i32,
        sort_target: SortTarget::Create as i32,
        ..get(prefix)
    }
}

pub(super) fn delete(key: &Bytes) -> DeleteRangeRequest {
    DeleteRangeRequest { key: key.clone(), ..DeleteRangeRequest::default() }
}

/// Watches one key from a revision on.
pub(super) fn watch(key: &Bytes, start_revision: i64) -> WatchCreateRequest {
    WatchCreateRequest { key: key.clone(), start_revision, ..WatchCreateRequest::default() }
}

/// Watches a whole queue.
pub(super) fn watch_queue(prefix: &Bytes, start_revision: i64) -> WatchCreateRequest {
    WatchCreateRequest { range_end: range_end(prefix), ..watch(prefix, start_revision) }
}

/// A transaction that compares a key's create revision; 0 means that the key does not exist.
pub(super) fn txn_if_created_at(
    key: &Bytes,
    rev: i64,
    success: Vec<RequestOp>,
    failure: Vec<RequestOp>,
) -> TxnRequest {
    let compare = Compare {
        result: CompareResult::Equal as i32,
        target: CompareTarget::Create as i32,
        key: key.clone(),
        range_end: Bytes::new(),
        target_union: Some(TargetUnion::CreateRevision(rev)),
    };
    TxnRequest { compare: vec![compare], success, failure }
}

pub(super) fn put_op(key: &Bytes, value: &Bytes, lease: i64) -> RequestOp {
    let put = PutRequest { key: key.clone(), value: value.clone(), lease, ..PutRequest::default() };
    op(Request::RequestPut(put))
}

pub(super) fn range_op(range: RangeRequest) -> RequestOp {
    op(Request::RequestRange(range))
}

pub(super) fn delete_op(key: &Bytes) -> RequestOp {
    op(Request::RequestDeleteRange(delete(key)))
}

fn op(request: Request) -> RequestOp {
    RequestOp { request: Some(request) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_carry_the_lease_as_go_prints_it() {
        let prefix = queue_prefix(b"my/lock");
        assert_eq!(queue_key(&prefix, 0x0069_4d7f), "my/lock/694d7f");
        assert_eq!(queue_key(&prefix, -1), "my/lock/-1");
        assert_eq!(range_end(&prefix), "my/lock0");
    }
}
