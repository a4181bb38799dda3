//! Converts etcd's protobuf messages to the model's types.
//!
//! Requests that the model does not support, such as a range with revision filters, are neither
//! converted nor checked.

use bytes::Bytes;
use history::request::{
    Answer, Compare, DeleteRequest, KeyValue, Op, Order, PutRequest, RangeAnswer, RangeRequest,
    Relation, Request, Response, Target, Txn,
};
use prost::Message;
use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use proto::etcdserverpb::range_request::{SortOrder, SortTarget};
use proto::etcdserverpb::request_op::Request as RequestUnion;
use proto::etcdserverpb::response_op::Response as ResponseUnion;
use proto::etcdserverpb::{self as pb, InternalRaftRequest};
use proto::v3electionpb::{CampaignRequest, LeaderKey, ProclaimRequest, ResignRequest};
use proto::v3lockpb::{LockRequest, UnlockRequest};
use proto::{method, mvccpb};

/// The model's request for a call, or `None` if the model does not support it.
pub(super) fn decode_request(method: &str, bytes: &Bytes) -> Option<Request> {
    let bytes = bytes.clone();
    match method {
        method::kv::RANGE => convert_range(pb::RangeRequest::decode(bytes).ok()?).map(Request::Kv),
        method::kv::PUT => Some(Request::Kv(convert_put(pb::PutRequest::decode(bytes).ok()?))),
        method::kv::DELETE_RANGE => {
            Some(Request::Kv(convert_delete(pb::DeleteRangeRequest::decode(bytes).ok()?)))
        }
        method::kv::TXN => convert_txn(pb::TxnRequest::decode(bytes).ok()?).map(Request::Kv),
        method::kv::COMPACT => {
            let revision = pb::CompactionRequest::decode(bytes).ok()?.revision;
            Some(Request::Compact { revision })
        }
        method::lease::LEASE_GRANT => {
            Some(Request::LeaseGrant { id: pb::LeaseGrantRequest::decode(bytes).ok()?.id })
        }
        method::lease::LEASE_REVOKE => {
            Some(Request::LeaseRevoke { id: pb::LeaseRevokeRequest::decode(bytes).ok()?.id })
        }
        _ => None,
    }
}

/// The key prefix that a member writes under to serve a lock or election call. `None` for other
/// calls.
pub(super) fn server_write_prefix(method: &str, bytes: &Bytes) -> Option<Bytes> {
    let bytes = bytes.clone();
    let below = |name: Bytes| Some([&name[..], b"/"].concat().into());
    let key = |leader: Option<LeaderKey>| leader.map(|leader| leader.key);
    match method {
        method::lock::LOCK => below(LockRequest::decode(bytes).ok()?.name),
        method::lock::UNLOCK => Some(UnlockRequest::decode(bytes).ok()?.key),
        method::election::CAMPAIGN => below(CampaignRequest::decode(bytes).ok()?.name),
        method::election::PROCLAIM => key(ProclaimRequest::decode(bytes).ok()?.leader),
        method::election::RESIGN => key(ResignRequest::decode(bytes).ok()?.leader),
        _ => None,
    }
}

/// The effect of a log entry on the key space, or `None` if it has none.
pub(super) fn convert_entry(request: &InternalRaftRequest) -> Option<Request> {
    if let Some(request) = &request.put {
        Some(Request::Kv(convert_put(request.clone())))
    } else if let Some(request) = &request.delete_range {
        Some(Request::Kv(convert_delete(request.clone())))
    } else if let Some(request) = &request.txn {
        convert_txn(request.clone()).map(Request::Kv)
    } else if let Some(request) = &request.compaction {
        Some(Request::Compact { revision: request.revision })
    } else if let Some(request) = &request.lease_grant {
        Some(Request::LeaseGrant { id: request.id })
    } else {
        let revoke = request.lease_revoke.as_ref()?;
        Some(Request::LeaseRevoke { id: revoke.id })
    }
}

/// Decodes the response to `request`.
pub(super) fn decode_response(request: &Request, bytes: &Bytes) -> Option<Response> {
    let bytes = bytes.clone();
    let (header, answer) = match request {
        Request::Kv(Op::Range(_)) => {
            let mut response = pb::RangeResponse::decode(bytes).ok()?;
            (response.header.take(), convert_range_response(response))
        }
        Request::Kv(Op::Put(_)) => {
            let mut response = pb::PutResponse::decode(bytes).ok()?;
            (response.header.take(), convert_put_response(response))
        }
        Request::Kv(Op::Delete(_)) => {
            let mut response = pb::DeleteRangeResponse::decode(bytes).ok()?;
            (response.header.take(), convert_delete_response(response))
        }
        Request::Kv(Op::Txn(_)) => {
            let mut response = pb::TxnResponse::decode(bytes).ok()?;
            (response.header.take(), convert_txn_response(response))
        }
        Request::Compact { .. } => {
            (pb::CompactionResponse::decode(bytes).ok()?.header, Answer::Done)
        }
        Request::LeaseGrant { .. } => {
            let response = pb::LeaseGrantResponse::decode(bytes).ok()?;
            (response.header, Answer::LeaseGrant { id: response.id })
        }
        Request::LeaseRevoke { .. } => {
            (pb::LeaseRevokeResponse::decode(bytes).ok()?.header, Answer::Done)
        }
        Request::Defragment => (None, Answer::Done),
    };
    let revision = header.map(|header| header.revision).filter(|revision| *revision > 0);
    Some(Response { revision, answer })
}

fn convert_range(range: pb::RangeRequest) -> Option<Op> {
    let filters = [
        range.min_mod_revision,
        range.max_mod_revision,
        range.min_create_revision,
        range.max_create_revision,
    ];
    if filters.iter().any(|filter| *filter != 0) {
        return None;
    }
    let is = |order: SortOrder, target: SortTarget| {
        range.sort_order == order as i32 && range.sort_target == target as i32
    };
    let order = if is(SortOrder::None, SortTarget::Key) || is(SortOrder::Ascend, SortTarget::Key) {
        Order::Key
    } else if is(SortOrder::Descend, SortTarget::Key) {
        Order::KeyDescending
    } else {
        Order::Other
    };
    Some(Op::Range(RangeRequest {
        key: range.key,
        range_end: range.range_end,
        limit: range.limit,
        revision: range.revision,
        serializable: range.serializable,
        keys_only: range.keys_only,
        count_only: range.count_only,
        order,
    }))
}

fn convert_put(put: pb::PutRequest) -> Op {
    Op::Put(PutRequest {
        key: put.key,
        value: put.value,
        lease: put.lease,
        prev_kv: put.prev_kv,
        ignore_value: put.ignore_value,
        ignore_lease: put.ignore_lease,
    })
}

fn convert_delete(delete: pb::DeleteRangeRequest) -> Op {
    Op::Delete(DeleteRequest {
        key: delete.key,
        range_end: delete.range_end,
        prev_kv: delete.prev_kv,
    })
}

fn convert_txn(txn: pb::TxnRequest) -> Option<Op> {
    let ops =
        |ops: Vec<pb::RequestOp>| ops.into_iter().map(convert_op).collect::<Option<Vec<Op>>>();
    let compares =
        txn.compare.into_iter().map(convert_compare).collect::<Option<Vec<Compare>>>()?;
    Some(Op::Txn(Txn { compares, success: ops(txn.success)?, failure: ops(txn.failure)? }))
}

fn convert_op(op: pb::RequestOp) -> Option<Op> {
    match op.request? {
        RequestUnion::RequestRange(request) => convert_range(request),
        RequestUnion::RequestPut(request) => Some(convert_put(request)),
        RequestUnion::RequestDeleteRange(request) => Some(convert_delete(request)),
        RequestUnion::RequestTxn(request) => convert_txn(request),
    }
}

fn convert_compare(compare: pb::Compare) -> Option<Compare> {
    let relation = match CompareResult::try_from(compare.result).ok()? {
        CompareResult::Equal => Relation::Equal,
        CompareResult::NotEqual => Relation::NotEqual,
        CompareResult::Greater => Relation::Greater,
        CompareResult::Less => Relation::Less,
    };
    let target = match (CompareTarget::try_from(compare.target).ok()?, compare.target_union?) {
        (CompareTarget::Version, TargetUnion::Version(version)) => Target::Version(version),
        (CompareTarget::Create, TargetUnion::CreateRevision(at)) => Target::CreateRevision(at),
        (CompareTarget::Mod, TargetUnion::ModRevision(at)) => Target::ModRevision(at),
        (CompareTarget::Value, TargetUnion::Value(value)) => Target::Value(value),
        (CompareTarget::Lease, TargetUnion::Lease(lease)) => Target::Lease(lease),
        _ => return None,
    };
    Some(Compare { key: compare.key, range_end: compare.range_end, relation, target })
}

fn convert_range_response(response: pb::RangeResponse) -> Answer {
    Answer::Range(RangeAnswer {
        kvs: response.kvs.into_iter().map(convert_key_value).collect(),
        count: response.count,
        more: Some(response.more),
    })
}

fn convert_put_response(response: pb::PutResponse) -> Answer {
    Answer::Put { prev: response.prev_kv.map(convert_key_value) }
}

fn convert_delete_response(response: pb::DeleteRangeResponse) -> Answer {
    let prev = response.prev_kvs.into_iter().map(convert_key_value).collect();
    Answer::Delete { deleted: response.deleted, prev }
}

fn convert_txn_response(response: pb::TxnResponse) -> Answer {
    let answers = response.responses.into_iter().map(|one| match one.response {
        Some(ResponseUnion::ResponseRange(response)) => convert_range_response(response),
        Some(ResponseUnion::ResponsePut(response)) => convert_put_response(response),
        Some(ResponseUnion::ResponseDeleteRange(response)) => convert_delete_response(response),
        Some(ResponseUnion::ResponseTxn(response)) => convert_txn_response(response),
        None => Answer::Done,
    });
    Answer::Txn { succeeded: response.succeeded, answers: answers.collect() }
}

/// Converts a key-value pair with all its metadata.
pub(super) fn convert_key_value(kv: mvccpb::KeyValue) -> KeyValue {
    KeyValue {
        key: kv.key,
        value: kv.value,
        mod_revision: kv.mod_revision,
        create_revision: Some(kv.create_revision),
        version: Some(kv.version),
        lease: Some(kv.lease),
    }
}
