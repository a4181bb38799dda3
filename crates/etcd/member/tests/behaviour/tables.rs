//! Tables from etcd's server integration tests: ranges, puts and transactions.

use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{
    DeleteRangeRequest, PutRequest, PutResponse, RangeRequest, RangeResponse, RequestOp,
    TxnRequest, TxnResponse, range_request,
};
use proto::{Status, method};
use serde_json::Value;

use crate::support::build::{bytes, compare_absent, get, put_op};
use crate::support::{TestCluster, tables};

/// The lease that the tables call `L1`.
const L1: i64 = 0x11;

fn bytes_field(value: &Value, field: &str) -> bytes::Bytes {
    bytes(value[field].as_str().unwrap_or_default())
}

fn number_field(value: &Value, field: &str) -> i64 {
    match &value[field] {
        Value::String(name) if name == "L1" => L1,
        other => other.as_i64().unwrap_or_default(),
    }
}

fn parse_put(value: &Value) -> PutRequest {
    PutRequest {
        key: bytes_field(value, "key"),
        value: bytes_field(value, "value"),
        lease: number_field(value, "lease"),
        prev_kv: value["prev_kv"] == true,
        ignore_value: value["ignore_value"] == true,
        ignore_lease: value["ignore_lease"] == true,
    }
}

fn parse_range(value: &Value) -> RangeRequest {
    let order = value["sort_order"].as_str().unwrap_or("NONE");
    let target = value["sort_target"].as_str().unwrap_or("KEY");
    RangeRequest {
        key: bytes_field(value, "key"),
        range_end: bytes_field(value, "range_end"),
        limit: number_field(value, "limit"),
        revision: number_field(value, "revision"),
        sort_order: range_request::SortOrder::from_str_name(order).unwrap() as i32,
        sort_target: range_request::SortTarget::from_str_name(target).unwrap() as i32,
        count_only: value["count_only"] == true,
        keys_only: value["keys_only"] == true,
        serializable: value["serializable"] == true,
        min_mod_revision: number_field(value, "min_mod_revision"),
        max_mod_revision: number_field(value, "max_mod_revision"),
        min_create_revision: number_field(value, "min_create_revision"),
        max_create_revision: number_field(value, "max_create_revision"),
    }
}

fn parse_ops(value: &Value) -> Vec<RequestOp> {
    let Some(all) = value.as_array() else { return Vec::new() };
    all.iter().map(parse_op).collect()
}

fn parse_op(value: &Value) -> RequestOp {
    let (kind, inner) = value.as_object().unwrap().iter().next().unwrap();
    let request = match kind.as_str() {
        "put" => Request::RequestPut(parse_put(inner)),
        "delete" => Request::RequestDeleteRange(DeleteRangeRequest {
            key: bytes_field(inner, "key"),
            range_end: bytes_field(inner, "range_end"),
            prev_kv: false,
        }),
        "txn" => Request::RequestTxn(parse_txn(inner)),
        other => panic!("unknown operation {other}"),
    };
    RequestOp { request: Some(request) }
}

fn parse_txn(value: &Value) -> TxnRequest {
    TxnRequest {
        success: parse_ops(&value["success"]),
        failure: parse_ops(&value["failure"]),
        ..TxnRequest::default()
    }
}

/// Whether the result matches the case's expected error, or success.
fn matches_expected<T>(result: &Result<T, Status>, case: &Value) -> bool {
    match (result, case["want_error"].as_str()) {
        (Ok(_), None) => true,
        (Err(status), Some(wanted)) => status.message == wanted,
        _ => false,
    }
}

#[test]
#[ignore = "needs external test tables"]
fn ranges_answer_as_in_the_table() {
    let file = "etcd-server/range_request.jsonl";
    let cases = tables::load_cases(file);
    let mut ran = 0;
    let mut wrong = Vec::new();
    for case in &cases {
        let mut lab = TestCluster::new(3);
        for (n, key) in case["put_keys_in_order"].as_array().unwrap().iter().enumerate() {
            lab.put(n % 3, key.as_str().unwrap(), "bar");
        }
        for (n, fields) in case["requests"].as_array().unwrap().iter().enumerate() {
            ran += 1;
            let answer: Result<RangeResponse, _> =
                lab.call(n % 3, method::kv::RANGE, &parse_range(&fields["req"]));
            let answer = answer.unwrap();
            let keys: Vec<_> =
                answer.kvs.iter().map(|kv| String::from_utf8_lossy(&kv.key).into_owned()).collect();
            let revision = answer.header.unwrap().revision;
            let good = fields["want_keys"] == serde_json::json!(keys)
                && fields["want_more"] == answer.more
                && fields["want_count"] == answer.count
                && case["want_header_revision"] == revision;
            if !good {
                wrong.push(format!("{}: {fields}: {keys:?} {}", case["name"], answer.count));
            }
        }
    }
    tables::assert_all_passed(file, ran, &wrong);
}

#[test]
#[ignore = "needs external test tables"]
fn ignore_value_and_ignore_lease_match_the_table() {
    let file = "etcd-server/put_ignore.jsonl";
    let cases = tables::load_cases(file);
    let mut ran = 0;
    let mut wrong = Vec::new();
    for case in &cases {
        let mut lab = TestCluster::new(3);
        lab.grant(0, L1, 30);
        let mut key = String::new();
        for step in case["steps"].as_array().unwrap() {
            ran += 1;
            let op = &step["op"];
            let mut good = if op.get("put").is_some() {
                key = op["put"]["key"].as_str().unwrap().to_owned();
                let answer: Result<PutResponse, _> =
                    lab.call(1, method::kv::PUT, &parse_put(&op["put"]));
                let silent = answer.as_ref().is_ok_and(|a| a.prev_kv.is_none());
                matches_expected(&answer, step) && (step["want_no_prev_kv"] != true || silent)
            } else if op.get("txn").is_some() {
                matches_expected(&lab.txn(2, &parse_txn(&op["txn"])), step)
            } else {
                matches_expected(&lab.revoke(0, number_field(op, "lease_revoke")), step)
            };
            if let Some(wanted) = step.get("want_kv") {
                let kv = lab.range(0, &get(&key)).kvs.into_iter().next().unwrap_or_default();
                good &= kv.value == bytes_field(wanted, "value")
                    && kv.lease == number_field(wanted, "lease");
            }
            if !good {
                wrong.push(format!("{}: {step}", case["name"]));
            }
        }
    }
    tables::assert_all_passed(file, ran, &wrong);
}

#[test]
#[ignore = "needs external test tables"]
fn transaction_validation_matches_the_tables() {
    let file = "etcd-server/txn_duplicate_keys.jsonl";
    let cases = tables::load_cases(file);
    let mut lab = TestCluster::new(1);
    let mut wrong = Vec::new();
    for case in &cases {
        if !matches_expected(&lab.txn(0, &parse_txn(case)), case) {
            wrong.push(case.to_string());
        }
    }
    tables::assert_all_passed(file, cases.len(), &wrong);
    let file = "etcd-server/txn_too_many_ops.jsonl";
    let cases = tables::load_cases(file);
    let mut wrong = Vec::new();
    for case in &cases {
        let keys = || (0..case["n"].as_u64().unwrap()).map(|n| format!("k{n}"));
        let puts = || keys().map(|key| put_op(&key, "")).collect();
        let mut txn = TxnRequest::default();
        match case["kind"].as_str().unwrap() {
            "compare" => txn.compare = keys().map(|key| compare_absent(&key)).collect(),
            "success_put" => txn.success = puts(),
            "failure_put" => txn.failure = puts(),
            _ => {
                let nested = |key: String| {
                    let inner =
                        TxnRequest { success: vec![put_op(&key, "")], ..TxnRequest::default() };
                    RequestOp { request: Some(Request::RequestTxn(inner)) }
                };
                txn.success = keys().map(nested).collect();
            }
        }
        let answer: Result<TxnResponse, _> = lab.txn(0, &txn);
        if !matches_expected(&answer, case) {
            wrong.push(case.to_string());
        }
    }
    tables::assert_all_passed(file, cases.len(), &wrong);
}
