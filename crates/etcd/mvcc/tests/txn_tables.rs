//! Runs the transaction cases taken from etcd's integration tests and its robustness model.

use mvcc::{RangeOptions, ReleaseRules, request, txn as txns};
use proto::Status;
use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::response_op::Response;
use proto::etcdserverpb::{
    Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest,
};
use serde_json::Value;
use test_support::read_external;

use crate::support::build::{bytes, compare, compare_absent, nested_txn, op, put, txn};
use crate::support::member::Member;
use crate::support::parse_cases;

const MAX_TXN_OPS: usize = 128;

fn check(request: &TxnRequest) -> Result<(), Status> {
    txns::check(request, MAX_TXN_OPS, ReleaseRules::V3_5)
}

fn txn_then(ops: &[RequestOp]) -> TxnRequest {
    txn(&[], ops, &[])
}

fn parse_op(fields: &Value) -> RequestOp {
    let (kind, fields) = fields.as_object().expect("an operation").iter().next().expect("one");
    let text = |name: &str| bytes(fields.get(name).and_then(Value::as_str).unwrap_or(""));
    op(match kind.as_str() {
        "put" => Request::RequestPut(parse_put(fields)),
        "delete" => Request::RequestDeleteRange(DeleteRangeRequest {
            key: text("key"),
            range_end: text("range_end"),
            prev_kv: false,
        }),
        "txn" => Request::RequestTxn(parse_txn(fields)),
        other => panic!("unknown operation {other}"),
    })
}

/// A lease is a number, or the name of the one lease that a case grants.
fn parse_put(fields: &Value) -> PutRequest {
    let text = |name: &str| bytes(fields.get(name).and_then(Value::as_str).unwrap_or(""));
    let switch = |name: &str| fields.get(name).and_then(Value::as_bool).unwrap_or(false);
    let lease = match fields.get("lease") {
        None => 0,
        Some(Value::String(_)) => 1,
        Some(id) => id.as_i64().expect("a lease"),
    };
    PutRequest {
        key: text("key"),
        value: text("value"),
        lease,
        prev_kv: switch("prev_kv"),
        ignore_value: switch("ignore_value"),
        ignore_lease: switch("ignore_lease"),
    }
}

fn parse_txn(fields: &Value) -> TxnRequest {
    let ops = |name: &str| -> Vec<RequestOp> {
        let ops = fields.get(name).and_then(Value::as_array);
        ops.into_iter().flatten().map(parse_op).collect()
    };
    txn(&[], &ops("success"), &ops("failure"))
}

#[test]
#[ignore = "needs external test tables"]
fn duplicate_keys_match_etcds_integration_tests() {
    let lines = read_external("etcd-server/txn_duplicate_keys.jsonl");
    let cases = parse_cases(&lines);
    for case in &cases {
        let got = check(&parse_txn(case)).err().map(|status| status.message);
        assert_eq!(got.as_deref(), case["want_error"].as_str(), "{case}");
    }
    println!("txn_duplicate_keys.jsonl: {} cases passed", cases.len());
    assert_eq!(cases.len(), 10);
}

#[test]
#[ignore = "needs external test tables"]
fn the_operation_limit_matches_etcds_integration_tests() {
    let lines = read_external("etcd-server/txn_too_many_ops.jsonl");
    let cases = parse_cases(&lines);
    for case in &cases {
        let many = |n: usize| {
            let key = |n: usize| format!("key{n}");
            let puts: Vec<_> = (0..n).map(|n| put(&key(n), "")).collect();
            match case["kind"].as_str().expect("a kind") {
                "compare" => {
                    let compares: Vec<_> = (0..n).map(|n| compare_absent(&key(n))).collect();
                    txn(&compares, &[], &[])
                }
                "success_put" => txn_then(&puts),
                "failure_put" => txn(&[], &[], &puts),
                "success_nested_txn_with_one_put" => {
                    let nest = |put| nested_txn(txn_then(&[put]));
                    txn_then(&puts.into_iter().map(nest).collect::<Vec<_>>())
                }
                other => panic!("unknown kind {other}"),
            }
        };
        let n = case["n"].as_u64().expect("a number") as usize;
        let got = check(&many(n)).err().map(|status| status.message);
        assert_eq!(got.as_deref(), case["want_error"].as_str(), "{case}");
        let deep = case["kind"] == "success_nested_txn_with_one_put";
        assert_eq!(check(&many(n - 1)).is_err(), deep, "one less leaves room, but none to nest");
    }
    println!("txn_too_many_ops.jsonl: {} cases passed", cases.len());
    assert_eq!(cases.len(), 4);
}

/// Runs one step of `put_ignore.jsonl` and returns its error message, if any.
fn run_put_ignore_step(member: &mut Member, step: &Value) -> Option<String> {
    let (kind, fields) = step["op"].as_object().expect("one").iter().next().expect("one");
    let done = match kind.as_str() {
        "put" => {
            let put = parse_put(fields);
            request::check_put(&put).and_then(|()| {
                let answer = request::put(&mut member.store, &mut member.lessor, &put)?;
                if step.get("want_no_prev_kv").is_some() {
                    assert_eq!(answer.0.prev_kv, None, "{step}");
                }
                Ok(())
            })
        }
        "txn" => {
            let request = parse_txn(fields);
            check(&request).and_then(|()| member.apply(&request).map(drop))
        }
        "lease_revoke" => request::lease_revoke(&mut member.store, &mut member.lessor, 1)
            .map(drop)
            .map_err(Status::from),
        other => panic!("unknown operation {other}"),
    };
    done.err().map(|status| status.message)
}

#[test]
#[ignore = "needs external test tables"]
fn ignore_value_and_ignore_lease_match_etcds_integration_tests() {
    let lines = read_external("etcd-server/put_ignore.jsonl");
    let mut steps = 0;
    for case in parse_cases(&lines) {
        let mut member = Member::new();
        member.lessor.grant(1, 30, 0).expect("a lease");
        for step in case["steps"].as_array().expect("steps") {
            let got = run_put_ignore_step(&mut member, step);
            assert_eq!(got.as_deref(), step.get("want_error").and_then(Value::as_str), "{step}");
            if let Some(wanted) = step.get("want_kv") {
                let key = if case["name"] == "ignore_value sequence" { "foo" } else { "zoo" };
                let found = member.store.range(key.as_bytes(), b"", RangeOptions::default());
                let kv = found.expect("a range").kvs.pop().expect("a pair");
                let lease = if wanted["lease"] == "L1" { 1 } else { 0 };
                assert_eq!(kv.value, bytes(wanted["value"].as_str().expect("text")), "{step}");
                assert_eq!(kv.lease, lease, "{step}");
                assert_eq!(member.lessor.lease_of(key.as_bytes()), lease, "{step}");
            }
            steps += 1;
        }
    }
    println!("put_ignore.jsonl: {steps} steps passed");
    assert_eq!(steps, 14);
}

fn parse_model_txn(request: &Value) -> TxnRequest {
    let list = |name: &str| request[name].as_array().expect("a list").clone();
    let compares: Vec<Compare> = list("if")
        .iter()
        .map(|condition| {
            assert_eq!(condition["target"], "mod_revision");
            let rev = TargetUnion::ModRevision(condition["equal"].as_i64().expect("a revision"));
            let key = condition["key"].as_str().expect("a key");
            compare(key, CompareTarget::Mod, CompareResult::Equal, Some(rev))
        })
        .collect();
    let ops = |name: &str| list(name).iter().map(parse_op).collect::<Vec<_>>();
    txn(&compares, &ops("then"), &ops("else"))
}

/// Runs one request of etcd's model and returns the response in the model's format.
fn run_model_step(member: &mut Member, request: &Value) -> Option<Value> {
    let id = || request["id"].as_i64().expect("a lease");
    match request["type"].as_str().expect("a type") {
        "range" if request["revision"] != 0 => None,
        "range" => {
            let text = |name: &str| bytes(request[name].as_str().expect("text"));
            let limit = request["limit"].as_i64().expect("a limit");
            let range_end = text("range_end");
            let query = RangeRequest { key: text("key"), range_end, limit, ..Default::default() };
            let found = request::range(&member.store, &query).expect("a range");
            let pair = |kv: &proto::mvccpb::KeyValue| {
                serde_json::json!({
                    "key": String::from_utf8_lossy(&kv.key),
                    "value": String::from_utf8_lossy(&kv.value),
                    "mod_revision": kv.mod_revision, "version": kv.version
                })
            };
            let kvs: Vec<_> = found.kvs.iter().map(pair).collect();
            let revision = found.header.expect("a header").revision;
            let range = serde_json::json!({"kvs": kvs, "count": found.count});
            Some(serde_json::json!({"revision": revision, "range": range}))
        }
        "txn" => {
            let (response, _) = member.apply(&parse_model_txn(request)).expect("a txn");
            let deleted = |op: &proto::etcdserverpb::ResponseOp| match &op.response {
                Some(Response::ResponseDeleteRange(delete)) => delete.deleted,
                _ => 0,
            };
            let results: Vec<_> = response
                .responses
                .iter()
                .map(|op| serde_json::json!({"deleted": deleted(op)}))
                .collect();
            let revision = response.header.expect("a header").revision;
            let txn = serde_json::json!({"succeeded": response.succeeded, "results": results});
            Some(serde_json::json!({"revision": revision, "txn": txn}))
        }
        "lease_grant" => {
            member.lessor.grant(id(), 60, 0).expect("a new lease");
            Some(serde_json::json!({"revision": member.store.rev(), "lease_grant": {}}))
        }
        "lease_revoke" => {
            let revoked = request::lease_revoke(&mut member.store, &mut member.lessor, id());
            revoked.expect("a lease");
            Some(serde_json::json!({"revision": member.store.rev(), "lease_revoke": {}}))
        }
        "defragment" => {
            member.store.defragment();
            Some(serde_json::json!({"defragment": {}}))
        }
        other => panic!("unknown request {other}"),
    }
}

/// Operations that the model accepts must give the same result here. Rejected ones exist to test
/// checkers; rejected ranges are run too, and must give a different result.
#[test]
#[ignore = "needs external test tables"]
fn the_store_matches_etcds_robustness_model() {
    let lines = read_external("etcd-robustness/model_common.jsonl");
    let mut same = 0;
    let mut other = 0;
    let mut skipped = 0;
    let cases = parse_cases(&lines);
    for case in &cases {
        let mut member = Member::new();
        for step in case["ops"].as_array().expect("operations") {
            if step["expect_failure"] == true {
                if step["req"]["type"] == "range" && step["req"]["revision"] == 0 {
                    let answer = run_model_step(&mut member, &step["req"]);
                    assert_ne!(answer.as_ref(), Some(&step["resp"]), "{step}");
                    other += 1;
                } else {
                    skipped += 1;
                }
                continue;
            }
            match run_model_step(&mut member, &step["req"]) {
                Some(answer) => {
                    assert_eq!(answer, step["resp"], "{}: {step}", case["name"]);
                    same += 1;
                }
                None => skipped += 1,
            }
        }
    }
    println!(
        "model_common.jsonl: {} cases, {same} operations passed, {other} wrong answers not given, \
         {skipped} not for the core",
        cases.len()
    );
    assert_eq!((cases.len(), same + other + skipped), (28, 180));
    assert!(same > skipped, "only {same} operations were compared");
}
