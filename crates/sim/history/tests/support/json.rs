//! The tables' requests and responses in the model's types.

use bytes::Bytes;
use history::request::{
    Answer, Compare, DeleteRequest, KeyValue, Op, PutRequest, RangeAnswer, RangeRequest, Relation,
    Request, Response, Target, Txn,
};
use serde_json::Value;

pub(crate) fn as_number(value: &Value) -> i64 {
    value.as_i64().expect("a number")
}

pub(crate) fn to_bytes(value: &Value) -> Bytes {
    Bytes::copy_from_slice(value.as_str().expect("a string").as_bytes())
}

pub(crate) fn as_list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

pub(crate) fn parse_request(case: &Value) -> Request {
    match case["type"].as_str().expect("a type") {
        "range" => Request::Kv(Op::Range(RangeRequest {
            key: to_bytes(&case["key"]),
            range_end: to_bytes(&case["range_end"]),
            limit: as_number(&case["limit"]),
            revision: as_number(&case["revision"]),
            keys_only: case["keys_only"] == true,
            ..RangeRequest::default()
        })),
        "txn" => Request::Kv(Op::Txn(Txn {
            compares: as_list(&case["if"]).iter().map(parse_compare).collect(),
            success: as_list(&case["then"]).iter().map(parse_op).collect(),
            failure: as_list(&case["else"]).iter().map(parse_op).collect(),
        })),
        "lease_grant" => Request::LeaseGrant { id: as_number(&case["id"]) },
        "lease_revoke" => Request::LeaseRevoke { id: as_number(&case["id"]) },
        "defragment" => Request::Defragment,
        other => panic!("unknown request {other}"),
    }
}

fn parse_compare(case: &Value) -> Compare {
    assert_eq!(case["target"], "mod_revision");
    Compare {
        key: to_bytes(&case["key"]),
        range_end: Bytes::new(),
        relation: Relation::Equal,
        target: Target::ModRevision(as_number(&case["equal"])),
    }
}

fn parse_op(case: &Value) -> Op {
    if let Some(put) = case.get("put") {
        let lease = put.get("lease").map_or(0, as_number);
        let key = to_bytes(&put["key"]);
        let value = to_bytes(&put["value"]);
        return Op::Put(PutRequest { key, value, lease, ..PutRequest::default() });
    }
    let key = to_bytes(&case["delete"]["key"]);
    Op::Delete(DeleteRequest { key, ..DeleteRequest::default() })
}

/// The response, or `None` if the request's outcome is unknown.
pub(crate) fn parse_response(request: &Request, case: &Value) -> Option<Response> {
    if case.get("error").is_some() {
        return None;
    }
    let answer = if let Some(range) = case.get("range") {
        Answer::Range(parse_range_answer(range))
    } else if let Some(txn) = case.get("txn") {
        parse_txn_answer(request, txn)
    } else if case.get("lease_grant").is_some() {
        let Request::LeaseGrant { id } = request else { panic!("{request} granted a lease") };
        Answer::LeaseGrant { id: *id }
    } else {
        Answer::Done
    };
    Some(Response { revision: case.get("revision").map(as_number), answer })
}

pub(crate) fn parse_range_answer(case: &Value) -> RangeAnswer {
    let kvs = as_list(&case["kvs"]).iter().map(|kv| KeyValue {
        key: to_bytes(&kv["key"]),
        value: to_bytes(&kv["value"]),
        mod_revision: as_number(&kv["mod_revision"]),
        version: kv.get("version").map(as_number),
        create_revision: None,
        lease: None,
    });
    RangeAnswer { kvs: kvs.collect(), count: as_number(&case["count"]), more: None }
}

fn parse_txn_answer(request: &Request, case: &Value) -> Answer {
    let Request::Kv(Op::Txn(txn)) = request else { panic!("{request} answered as a txn") };
    let succeeded = case["succeeded"] == true;
    let ops = if succeeded { &txn.success } else { &txn.failure };
    let answers =
        as_list(&case["results"]).iter().enumerate().map(|(n, result)| match ops.get(n) {
            Some(Op::Put(_)) => Answer::Put { prev: None },
            _ => Answer::Delete { deleted: as_number(&result["deleted"]), prev: vec![] },
        });
    Answer::Txn { succeeded, answers: answers.collect() }
}
