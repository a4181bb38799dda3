//! Watches and stale reads against etcd's own tables for its validators.

use std::collections::BTreeMap;

use bytes::Bytes;
use history::request::{Answer, Error, KeyValue, Op, Request};
use history::revisions::Replay;
use history::serializable::{self, ReadVerdict};
use history::watch::{Strictness, WatchEvent, WatchRequest, WatchResponse, validate};
use serde_json::Value;
use test_support::read_external;

use crate::support::json::{as_list, as_number, parse_range_answer, parse_request, to_bytes};
use crate::support::parse_cases;

fn build_replay(case: &Value) -> Replay {
    let requests: Vec<Request> =
        as_list(&case["persisted_requests"]).iter().map(parse_request).collect();
    Replay::from_requests(&requests)
}

/// A case's key and range end. The empty prefix gives `\0` for both.
fn parse_key_range(case: &Value) -> (Bytes, Bytes) {
    let key = to_bytes(&case["key"]);
    if case["with_prefix"] != true {
        return (key, Bytes::new());
    }
    let mut end = key.to_vec();
    match end.last_mut() {
        Some(last) => *last += 1,
        None => return (Bytes::from_static(&[0]), Bytes::from_static(&[0])),
    }
    (key, end.into())
}

fn parse_watch_request(case: &Value) -> WatchRequest {
    let (key, range_end) = parse_key_range(case);
    let revision = as_number(&case["revision"]);
    let prev_kv = case["with_prev_kv"] == true;
    WatchRequest { key, range_end, revision, prev_kv, ..WatchRequest::default() }
}

fn parse_watch_event(case: &Value) -> WatchEvent {
    let key = to_bytes(&case["key"]);
    let prev = case.get("prev_value").filter(|prev| !prev.is_null()).map(|prev| KeyValue {
        key: key.clone(),
        value: to_bytes(&prev["value"]),
        mod_revision: as_number(&prev["mod_revision"]),
        // The rows that are wrong elsewhere leave it out.
        version: Some(as_number(&prev["version"])).filter(|version| *version > 0),
        ..KeyValue::default()
    });
    WatchEvent {
        value: (case["type"] == "put").then(|| to_bytes(&case["value"])),
        key,
        revision: as_number(&case["revision"]),
        is_create: case["is_create"] == true,
        prev,
    }
}

fn parse_watch_response(case: &Value) -> WatchResponse {
    WatchResponse {
        revision: as_number(&case["revision"]),
        events: as_list(&case["events"]).iter().map(parse_watch_event).collect(),
        is_progress_notify: case["is_progress_notify"] == true,
        canceled: case.get("error").is_some(),
        ..WatchResponse::default()
    }
}

#[test]
#[ignore = "needs external test tables"]
fn exactly_the_broken_watch_guarantees_are_flagged() {
    let text = read_external("etcd-robustness/watch_guarantees.jsonl");
    let mut flagged: BTreeMap<String, u32> = BTreeMap::new();
    let mut rows = 0;
    let mut with_others = 0;
    for case in parse_cases(&text) {
        let replay = build_replay(&case);
        let revision_unique = case["expect_revision_unique"] == true;
        let expect = Strictness { revision_unique, ..Strictness::default() };
        let mut found = Vec::new();
        for watch in as_list(&case["clients"]).iter().flat_map(|client| as_list(&client["watch"])) {
            let responses: Vec<_> =
                as_list(&watch["responses"]).iter().map(parse_watch_response).collect();
            found.extend(validate(
                &replay,
                &parse_watch_request(&watch["request"]),
                &responses,
                expect,
            ));
        }
        let first = found.first().map(|violation| match format!("{:?}", violation.guarantee) {
            name if name == "PrevKv" => "broke:PrevKV".to_owned(),
            name => format!("broke:{name}"),
        });
        let name = &case["name"];
        assert_eq!(first.as_deref(), case["expect_error"].as_str(), "{name}: {found:?}");
        rows += 1;
        if let Some(first) = first {
            *flagged.entry(first).or_default() += 1;
            let only = found.iter().all(|other| other.guarantee == found[0].guarantee);
            with_others += u32::from(!only);
        }
    }
    let sum: u32 = flagged.values().sum();
    println!(
        "watch_guarantees.jsonl: {rows} ran, {rows} passed ({sum} flagged as expected: {flagged:?}; \
         {with_others} break a second guarantee too), 0 known differences"
    );
    assert_eq!((rows, sum), (59, 28));
}

#[test]
#[ignore = "needs external test tables"]
fn exactly_the_wrong_serializable_reads_are_flagged() {
    let text = read_external("etcd-robustness/serializable_reads.jsonl");
    let mut rows = 0;
    let mut reads = 0;
    for case in parse_cases(&text) {
        let replay = build_replay(&case);
        let mut first = None;
        for read in as_list(&case["reads"]) {
            let Request::Kv(Op::Range(range)) = parse_request(&read["req"]) else {
                panic!("{read}")
            };
            let seen = match read["resp"].get("range") {
                Some(range) => Answer::Range(parse_range_answer(range)),
                None => Answer::Error(Error::FutureRevision),
            };
            reads += 1;
            let wrong = match serializable::validate(&replay, &range, None, &seen) {
                ReadVerdict::Valid => continue,
                ReadVerdict::Unchecked => panic!("not judged: {read}"),
                ReadVerdict::Invalid(wrong) => wrong,
            };
            first.get_or_insert(match wrong {
                serializable::Violation::ResponseNotMatched(_) => "response-not-matched",
                serializable::Violation::FutureRevisionAnswered { .. } => {
                    "future-revision-response-requested"
                }
            });
        }
        assert_eq!(first, case["expect_error"].as_str(), "{}", case["name"]);
        rows += 1;
    }
    println!(
        "serializable_reads.jsonl: {rows} ran, {rows} passed ({reads} reads), 0 known differences"
    );
    assert_eq!(rows, 9);
}
