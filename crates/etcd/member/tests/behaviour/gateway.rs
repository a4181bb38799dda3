//! Locks, elections, snapshots and the ends of streams through the gRPC gateway. The statuses and
//! errors are those of etcd 3.5.1 and 3.7.4.

use member::{CallId, Profile};
use proto::etcdserverpb::{SnapshotRequest, SnapshotResponse};
use proto::http::{METHOD, Request, Response};
use proto::method;
use serde_json::{Value, json};

use crate::support::http::parse_curl_args;
use crate::support::{S, TestCluster};

/// Posts JSON to a path below `/v3/`, with a streamed response.
fn post(lab: &mut TestCluster, path: &str, body: &Value) -> CallId {
    post_at(lab, 0, path, body)
}

pub(super) fn post_at(lab: &mut TestCluster, at: usize, path: &str, body: &Value) -> CallId {
    let call = lab.open_stream(at, METHOD);
    lab.send_message(call, &parse_curl_args(&format!("-XPOST /v3/{path} -d {body}")));
    call
}

fn parse(line: &[u8]) -> Value {
    serde_json::from_slice(line).unwrap()
}

/// The status and the JSON values that have arrived, if the response has begun.
pub(super) fn response(lab: &mut TestCluster, call: CallId) -> Option<(u32, Vec<Value>)> {
    lab.run_for(S);
    let mut pieces = lab.receive_bytes(call).into_iter();
    let head: Response = prost::Message::decode(pieces.next()?).unwrap();
    let lines = std::iter::once(head.body).chain(pieces).filter(|line| !line.is_empty());
    Some((head.status, lines.map(|line| parse(&line)).collect()))
}

fn call(lab: &mut TestCluster, path: &str, body: &Value) -> (u32, Value) {
    call_at(lab, 0, path, body)
}

pub(super) fn call_at(lab: &mut TestCluster, at: usize, path: &str, body: &Value) -> (u32, Value) {
    let call = post_at(lab, at, path, body);
    let (status, mut values) = response(lab, call).unwrap();
    assert!(values.len() == 1 && has_ended(lab, call), "{path}: {values:?}");
    (status, values.remove(0))
}

fn has_ended(lab: &mut TestCluster, call: CallId) -> bool {
    lab.poll_response::<Request>(call).is_some_and(|end| end.is_ok())
}

#[test]
fn a_lock_waits_for_its_holder_and_a_disconnected_waiter_leaves_the_queue() {
    let mut lab = TestCluster::new(3);
    for lease in 7..=9 {
        lab.grant(0, lease, 60);
    }
    let lock = |lease: i64| json!({"name": "bA==", "lease": lease});
    let (status, held) = call(&mut lab, "lock/lock", &lock(7));
    assert_eq!((status, &held["key"]), (200, &json!("bC83")));
    assert_eq!(held["header"]["revision"], "2");

    let [gone, waiting] = [8, 9].map(|lease| post(&mut lab, "lock/lock", &lock(lease)));
    assert_eq!(response(&mut lab, waiting), None);
    assert!(lab.get(0, "l/8").is_some());
    lab.cancel(gone);
    assert_eq!(call(&mut lab, "lock/unlock", &json!({"key": "bC83"})).0, 200);
    assert_eq!(response(&mut lab, waiting).unwrap().1[0]["key"], "bC85");

    let (status, error) = call(&mut lab, "lock/lock", &lock(1));
    assert_eq!((status, &error["message"]), (500, &json!("etcdserver: requested lease not found")));
}

#[test]
fn an_observer_receives_each_value_of_the_leader() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, 7, 60);
    let name = json!({"name": "ZQ=="});
    let observer = post(&mut lab, "election/observe", &name);
    assert_eq!(response(&mut lab, observer), None);

    let candidate = json!({"name": "ZQ==", "lease": 7, "value": "YQ=="});
    let leader = call(&mut lab, "election/campaign", &candidate).1["leader"].clone();
    assert_eq!(leader, json!({"name": "ZQ==", "key": "ZS83", "rev": "2", "lease": "7"}));
    call(&mut lab, "election/proclaim", &json!({"leader": leader, "value": "Yg=="}));
    assert_eq!(call(&mut lab, "election/leader", &name).1["kv"]["value"], "Yg==");
    let (status, lines) = response(&mut lab, observer).unwrap();
    let values: Vec<_> = lines.iter().map(|line| &line["result"]["kv"]["value"]).collect();
    assert_eq!((status, values), (200, vec![&json!("YQ=="), &json!("Yg==")]));
    assert!(!has_ended(&mut lab, observer));

    assert_eq!(call(&mut lab, "election/resign", &json!({"leader": leader})).0, 200);
    let (status, error) = call(&mut lab, "election/leader", &name);
    assert_eq!((status, &error["message"]), (500, &json!("election: no leader")));
}

#[test]
fn a_snapshot_has_the_same_chunks_as_over_grpc() {
    let mut lab = TestCluster::new(1);
    lab.put(0, "large", &"x".repeat(100_000));
    lab.run_for(S);
    let over_grpc = lab.open_stream(0, method::maintenance::SNAPSHOT);
    lab.send_message(over_grpc, &SnapshotRequest {});
    let chunks: Vec<SnapshotResponse> = lab.receive_messages(over_grpc);
    let wanted: Vec<_> = chunks.iter().map(|it| golang::base64::encode_padded(&it.blob)).collect();

    let over_http = post(&mut lab, "maintenance/snapshot", &json!({}));
    let (status, lines) = response(&mut lab, over_http).unwrap();
    let blobs: Vec<_> = lines.iter().map(|it| it["result"]["blob"].as_str().unwrap()).collect();
    assert!(status == 200 && blobs.len() > 2 && blobs == wanted);
    assert!(has_ended(&mut lab, over_http));
}

#[test]
fn a_snapshot_needs_root_and_the_error_has_the_format_of_the_release() {
    for profile in [Profile::V3_5, Profile::V3_7] {
        let mut lab = TestCluster::with_config(1, |config| config.profile = profile);
        call(&mut lab, "auth/user/add", &json!({"name": "root", "password": "x"}));
        call(&mut lab, "auth/user/grant", &json!({"user": "root", "role": "root"}));
        assert_eq!(call(&mut lab, "auth/enable", &json!({})).0, 200);
        let wanted = match profile {
            Profile::V3_5 => json!({"grpc_code": 2, "http_code": 500,
                "message": "auth: user name is empty", "http_status": "Internal Server Error"}),
            _ => json!({"code": 3, "message": "etcdserver: user name is empty"}),
        };
        let (status, body) = call(&mut lab, "maintenance/snapshot", &json!({}));
        assert_eq!(body, json!({"error": wanted}));
        assert_eq!(status, if profile == Profile::V3_5 { 500 } else { 400 });
    }
}

#[test]
fn a_watch_ends_with_an_error_line_at_its_deadline_or_without_a_required_leader() {
    for (name, value, message) in [
        ("Grpc-Timeout", "5S", "context deadline exceeded"),
        ("Grpc-Metadata-Hasleader", "true", "etcdserver: no leader"),
    ] {
        let mut lab = TestCluster::new(3);
        let mut request =
            parse_curl_args(r#"-XPOST /v3/watch -d {"create_request":{"key":"YQ=="}}"#);
        request.headers.push(proto::http::Header::new(name, value));
        let watch = lab.open_stream(0, METHOD);
        lab.send_message(watch, &request);
        lab.run_for(S);
        assert!(!has_ended(&mut lab, watch));
        lab.isolate(0);
        lab.run_for(10 * S);
        let (status, lines) = response(&mut lab, watch).unwrap();
        assert_eq!((status, lines.len()), (200, 2));
        assert_eq!(lines[1]["error"]["message"], message);
        assert!(has_ended(&mut lab, watch));
    }
}
