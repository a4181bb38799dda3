//! v2 watches with `/v2/keys?wait=true`.

use bytes::Bytes;
use proto::http::{METHOD, Request, Response};

use crate::support::http::{format_response, parse_curl_args, use_recorded_config, with_v2};
use crate::support::{S, TestCluster};

const HEAD: &str = "200\nContent-Type: application/json\nX-Etcd-Cluster-Id: 1b54e08a7a3c9540\n";

fn text(piece: &Bytes) -> String {
    String::from_utf8(piece.to_vec()).expect("text")
}

#[test]
fn a_call_waits_for_one_event() {
    let mut lab = TestCluster::with_config(1, use_recorded_config);
    let call = lab.begin_curl(0, "/v2/keys/a?wait=true");
    assert_eq!(lab.curl_response(call), None);
    lab.curl("-XPUT /v2/keys/b -d value=1");
    assert_eq!(lab.curl_response(call), None);
    assert!(lab.curl("/v2/stats/store").ends_with("\"watchers\":1}"));
    lab.curl("-XPUT /v2/keys/a -d value=1");
    let event = "{\"action\":\"set\",\"node\":{\"key\":\"/a\",\"value\":\"1\",\"modifiedIndex\":5,\"createdIndex\":5}}\n";
    // The index is that of the moment at which the watch began.
    let wanted = format!("{HEAD}X-Etcd-Index: 3\nX-Raft-Index: ..\nX-Raft-Term: ..\n{event}");
    assert_eq!(lab.curl_response(call), Some(wanted));
    assert!(lab.curl("/v2/stats/store").ends_with("\"watchers\":0}"));
}

#[test]
fn a_disconnected_watcher_is_removed() {
    let mut lab = TestCluster::with_config(1, use_recorded_config);
    let call = lab.begin_curl(0, "/v2/keys/a?wait=true&stream=true");
    lab.run_for(S);
    lab.cancel(call);
    lab.run_for(S);
    assert!(lab.curl("/v2/stats/store").ends_with("\"watchers\":0}"));
    lab.curl("-XPUT /v2/keys/a -d value=1");
    assert_eq!(lab.curl_response(call), None);
}

#[test]
fn the_history_is_looked_at_first() {
    let mut lab = TestCluster::with_config(1, use_recorded_config);
    for value in 0..1005 {
        lab.curl(&format!("-XPUT /v2/keys/a -d value={value}"));
    }
    let old = lab.curl("/v2/keys/a?wait=true&waitIndex=5");
    let body = "{\"errorCode\":401,\"message\":\"The event in requested index is outdated and cleared\",\
                \"cause\":\"the requested history has been cleared [9/5]\",\"index\":1008}\n";
    assert!(old.starts_with("400\n") && old.ends_with(body), "{old}");
    assert!(old.contains("X-Etcd-Index: 1008\n"), "{old}");
    let found = lab.curl("/v2/keys/?wait=true&recursive=true&waitIndex=9");
    assert!(found.contains("\"value\":\"5\",\"modifiedIndex\":9"), "{found}");
    assert!(found.contains("X-Etcd-Index: 1008\n"), "{found}");
    // Recorded: a refresh is in the history but is skipped.
    lab.curl("-XPUT /v2/keys/a -d refresh=true -d ttl=100");
    let call = lab.begin_curl(0, "/v2/keys/a?wait=true&waitIndex=1009");
    assert_eq!(lab.curl_response(call), None);
    lab.curl("-XDELETE /v2/keys/a");
    let end = lab.curl_response(call).expect("an event");
    assert!(
        end.contains("\"action\":\"delete\"") && end.contains("\"modifiedIndex\":1010"),
        "{end}"
    );
}

/// A stream gets the response head, then one chunk per event; a deletion is sent twice, as
/// recorded.
#[test]
fn a_stream_receives_every_event() {
    let mut lab = TestCluster::with_config(1, use_recorded_config);
    let call = lab.open_stream(0, METHOD);
    lab.send_message(call, &parse_curl_args("/v2/keys/s?wait=true&stream=true"));
    lab.close_send(call);
    let pieces = lab.receive_bytes(call);
    let [head] = &pieces[..] else { panic!("the head alone: {pieces:?}") };
    let head: Response = prost::Message::decode(head.clone()).expect("a head");
    let wanted = format!("{HEAD}X-Etcd-Index: 3\nX-Raft-Index: ..\nX-Raft-Term: ..\n");
    assert_eq!(format_response(&head), wanted);
    lab.curl("-XPUT /v2/keys/s -d value=1");
    lab.curl("-XDELETE /v2/keys/s");
    lab.curl("-XPUT /v2/keys/other -d value=1");
    let pieces: Vec<String> = lab.receive_bytes(call).iter().map(text).collect();
    let set = "{\"action\":\"set\",\"node\":{\"key\":\"/s\",\"value\":\"1\",\"modifiedIndex\":4,\"createdIndex\":4}}\n";
    let delete = "{\"action\":\"delete\",\"node\":{\"key\":\"/s\",\"modifiedIndex\":5,\"createdIndex\":4},\"prevNode\":{\"key\":\"/s\",\"value\":\"1\",\"modifiedIndex\":4,\"createdIndex\":4}}\n";
    assert_eq!(pieces, [set, delete, delete]);
    assert_eq!(lab.poll_response::<Request>(call), None);
    lab.cancel(call);
    lab.run_for(S);
    assert!(lab.curl("/v2/stats/store").ends_with("\"watchers\":0}"));
}

/// The stream ends when the response is complete.
#[test]
fn other_requests_may_come_by_stream_too() {
    let mut lab = TestCluster::with_config(1, use_recorded_config);
    for (words, pieces) in [
        ("-XPUT /v2/keys/a -d value=1", 1),
        ("/v2/keys/a", 1),
        ("/nope", 1),
        ("/v2/keys/a?wait=true&waitIndex=4", 2),
    ] {
        let call = lab.open_stream(0, METHOD);
        lab.send_message(call, &parse_curl_args(words));
        assert_eq!(lab.receive_bytes(call).len(), pieces, "{words}");
        assert!(lab.poll_response::<Request>(call).is_some_and(|end| end.is_ok()), "{words}");
    }
    let call = lab.open_stream(0, METHOD);
    lab.close_send(call);
    lab.run_for(S);
    assert!(lab.poll_response::<Request>(call).is_some());
}

/// Watchers are local to each member and keep waiting after it installs the leader's snapshot.
#[test]
fn watchers_stay_through_a_snapshot() {
    let mut lab = TestCluster::with_config(3, |config| {
        with_v2(config);
        (config.snapshot_count, config.snapshot_catchup_entries) = (10, 3);
    });
    let behind = lab.follower();
    let call = lab.begin_curl(behind, "/v2/keys/a?wait=true");
    lab.run_for(S);
    lab.isolate(behind);
    let leader = lab.leader();
    for value in 0..25 {
        lab.curl_at(leader, &format!("-XPUT /v2/keys/b -d value={value}"));
    }
    lab.heal();
    lab.run_for(5 * S);
    assert_eq!(lab.curl_response(call), None);
    let leader = lab.leader();
    lab.curl_at(leader, "-XPUT /v2/keys/a -d value=1");
    let event = lab.curl_response(call).expect("an event");
    assert!(event.contains("\"key\":\"/a\""), "{event}");
}
