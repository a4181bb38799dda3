//! Request builders and loading of third-party test tables, which are stored outside the
//! repository.

#![allow(clippy::disallowed_methods)] // a test reads its tables from real files

pub(crate) mod member;
pub(crate) mod naive;

use serde_json::Value;

/// The cases of a JSON Lines table, without its notes.
pub(crate) fn parse_cases(text: &str) -> Vec<Value> {
    let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    // Skip only the lines that contain nothing but a note.
    lines
        .filter(|case| {
            let fields = case.as_object().map_or(0, serde_json::Map::len);
            let note = case.get("_note").or(case.get("note")).is_some();
            !(note && fields == 1)
        })
        .collect()
}

/// Builders of transactions, for tests that read better with them.
pub(crate) mod build {
    use bytes::Bytes;
    use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
    use proto::etcdserverpb::request_op::Request;
    use proto::etcdserverpb::{
        Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest,
    };

    pub(crate) fn bytes(text: &str) -> Bytes {
        Bytes::copy_from_slice(text.as_bytes())
    }

    pub(crate) fn op(request: Request) -> RequestOp {
        RequestOp { request: Some(request) }
    }

    pub(crate) fn put_request(key: &str, value: &str) -> PutRequest {
        PutRequest { key: bytes(key), value: bytes(value), ..PutRequest::default() }
    }

    pub(crate) fn put(key: &str, value: &str) -> RequestOp {
        op(Request::RequestPut(put_request(key, value)))
    }

    pub(crate) fn get(key: &str, range_end: &str) -> RequestOp {
        let key = bytes(key);
        let range_end = bytes(range_end);
        op(Request::RequestRange(RangeRequest { key, range_end, ..RangeRequest::default() }))
    }

    pub(crate) fn delete(key: &str, range_end: &str) -> RequestOp {
        let key = bytes(key);
        let range_end = bytes(range_end);
        let request = DeleteRangeRequest { key, range_end, prev_kv: false };
        op(Request::RequestDeleteRange(request))
    }

    pub(crate) fn nested_txn(request: TxnRequest) -> RequestOp {
        op(Request::RequestTxn(request))
    }

    pub(crate) fn txn(
        compare: &[Compare],
        success: &[RequestOp],
        failure: &[RequestOp],
    ) -> TxnRequest {
        let compare = compare.to_vec();
        let success = success.to_vec();
        TxnRequest { compare, success, failure: failure.to_vec() }
    }

    pub(crate) fn compare(
        key: &str,
        target: CompareTarget,
        result: CompareResult,
        operand: Option<TargetUnion>,
    ) -> Compare {
        Compare {
            key: bytes(key),
            target: target as i32,
            result: result as i32,
            target_union: operand,
            ..Compare::default()
        }
    }

    /// The compare that etcd's recipes use for "is not there".
    pub(crate) fn compare_absent(key: &str) -> Compare {
        compare(key, CompareTarget::Create, CompareResult::Equal, None)
    }
}
