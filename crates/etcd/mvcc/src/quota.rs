//! Estimates the backend space that a request needs, before it is applied.
//!
//! Mirrors `quota.go`. The member compares the cost with the file size and raises the alarm.

use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{InternalRaftRequest, PutRequest, RequestOp, TxnRequest};

use crate::{ReleaseRules, txn};

/// The estimated overhead per key-value pair.
const KV_OVERHEAD_BYTES: u64 = 256;

/// The cost of granting a lease, in bytes.
pub const LEASE_GRANT_COST_BYTES: u64 = 64;

/// The bytes that applying `request` may add. Requests that cost 0 are allowed even when the quota
/// is exhausted.
pub fn cost_bytes(request: &InternalRaftRequest, rules: ReleaseRules) -> u64 {
    if let Some(put) = &request.put {
        put_cost_bytes(put)
    } else if let Some(txn) = &request.txn {
        txn_cost_bytes(txn, rules)
    } else if request.lease_grant.is_some() {
        LEASE_GRANT_COST_BYTES
    } else {
        0
    }
}

/// A put's cost.
pub fn put_cost_bytes(request: &PutRequest) -> u64 {
    KV_OVERHEAD_BYTES + request.key.len() as u64 + request.value.len() as u64
}

/// The cost of the more expensive branch. Older releases ignore nested transactions.
pub fn txn_cost_bytes(request: &TxnRequest, rules: ReleaseRules) -> u64 {
    let levels = if rules.nested_txns_cost { txn::MAX_NESTED_TXNS } else { 0 };
    txn_levels_cost_bytes(request, levels)
}

/// Descends `levels` deep; deeper nesting is rejected anyway.
fn txn_levels_cost_bytes(request: &TxnRequest, levels: usize) -> u64 {
    let op_cost = |op: &RequestOp| match &op.request {
        Some(Request::RequestPut(put)) => put_cost_bytes(put),
        Some(Request::RequestTxn(txn)) if levels > 0 => txn_levels_cost_bytes(txn, levels - 1),
        _ => 0,
    };
    let success: u64 = request.success.iter().map(op_cost).sum();
    let failure: u64 = request.failure.iter().map(op_cost).sum();
    success.max(failure)
}
