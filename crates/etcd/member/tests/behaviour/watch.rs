//! Watch streams.

use member::CallId;
use proto::etcdserverpb::watch_create_request::FilterType;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{
    CompactionRequest, CompactionResponse, WatchCancelRequest, WatchCreateRequest,
    WatchProgressRequest, WatchRequest, WatchResponse,
};
use proto::mvccpb::event::EventType;
use proto::{error, method};

use crate::support::build::{bytes, del_op, put_op, require_leader, txn_then, watch, watch_key};
use crate::support::{S, TestCluster};

pub(super) fn open(lab: &mut TestCluster, at: usize, create: WatchCreateRequest) -> CallId {
    let call = lab.open_stream(at, method::watch::WATCH);
    lab.send_message(call, &watch(create));
    call
}

pub(super) fn watch_from(key: &str, start_revision: i64) -> WatchCreateRequest {
    WatchCreateRequest { key: bytes(key), start_revision, ..WatchCreateRequest::default() }
}

/// Key, value and revision of each event; a delete has `-` for a value.
pub(super) fn format_events(responses: &[WatchResponse]) -> Vec<String> {
    let all = responses.iter().flat_map(|response| &response.events);
    all.map(|event| {
        let kv = event.kv.clone().unwrap();
        let value = match event.r#type() {
            EventType::Put => String::from_utf8_lossy(&kv.value).into_owned(),
            EventType::Delete => "-".into(),
        };
        format!("{}={value}@{}", String::from_utf8_lossy(&kv.key), kv.mod_revision)
    })
    .collect()
}

pub(super) fn receive_events(lab: &mut TestCluster, call: CallId) -> Vec<String> {
    format_events(&lab.receive_messages(call))
}

#[test]
fn a_watch_confirms_creation_then_sends_all_later_events() {
    let mut lab = TestCluster::new(3);
    let at = lab.follower();
    let call = open(&mut lab, at, watch_from("a", 0));
    let responses = lab.receive_messages::<WatchResponse>(call);
    assert_eq!(responses.len(), 1);
    assert!(responses[0].created && responses[0].watch_id == 0 && responses[0].events.is_empty());
    let header = responses[0].header.unwrap();
    assert_eq!((header.member_id, header.revision), (lab.members[at].id, 1));
    lab.put(0, "a", "1");
    lab.put(1, "b", "1");
    lab.txn(2, &txn_then(vec![put_op("a", "2"), put_op("c", "2")])).unwrap();
    lab.txn(0, &txn_then(vec![del_op("a")])).unwrap();
    assert_eq!(receive_events(&mut lab, call), ["a=1@2", "a=2@4", "a=-@5"]);
}

#[test]
fn historical_events_precede_live_ones() {
    let mut lab = TestCluster::new(1);
    for value in ["1", "2", "3"] {
        lab.put(0, "a", value);
    }
    let call = open(&mut lab, 0, watch_from("a", 3));
    lab.put(0, "a", "4");
    assert_eq!(receive_events(&mut lab, call), ["a=2@3", "a=3@4", "a=4@5"]);
    let future = open(&mut lab, 0, watch_from("a", 7));
    lab.put(0, "a", "5");
    lab.put(0, "a", "6");
    assert_eq!(receive_events(&mut lab, future), ["a=6@7"]);
}

#[test]
fn a_watch_honours_range_filter_and_prev_kv() {
    let mut lab = TestCluster::new(1);
    let call = open(
        &mut lab,
        0,
        WatchCreateRequest {
            range_end: bytes("c"),
            prev_kv: true,
            filters: vec![FilterType::Noput as i32],
            ..watch_from("a", 0)
        },
    );
    lab.put(0, "a", "1");
    lab.put(0, "c", "1");
    lab.txn(0, &txn_then(vec![del_op("a"), del_op("c")])).unwrap();
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    assert_eq!(format_events(&responses), ["a=-@4"]);
    assert_eq!(responses[1].events[0].prev_kv.as_ref().unwrap().value, "1");
}

#[test]
fn a_watch_is_cancelled_by_its_client() {
    let mut lab = TestCluster::new(1);
    let call = open(&mut lab, 0, watch_from("a", 0));
    lab.send_message(call, &watch_key("b"));
    let cancel = |watch_id| WatchRequest {
        request_union: Some(RequestUnion::CancelRequest(WatchCancelRequest { watch_id })),
    };
    lab.send_message(call, &cancel(0));
    lab.send_message(call, &cancel(7));
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    let summaries: Vec<_> = responses.iter().map(|r| (r.watch_id, r.created, r.canceled)).collect();
    // Cancelling an unknown watch gets no response.
    assert_eq!(summaries, [(0, true, false), (1, true, false), (0, false, true)]);
    lab.put(0, "a", "1");
    lab.put(0, "b", "1");
    assert_eq!(receive_events(&mut lab, call), ["b=1@3"]);
    lab.close_send(call);
    lab.await_response::<WatchResponse>(call).unwrap();
    lab.put(0, "b", "2");
    assert_eq!(receive_events(&mut lab, call), [""; 0]);
}

#[test]
fn an_invalid_watch_is_created_and_cancelled_at_once() {
    let mut lab = TestCluster::new(1);
    let call =
        open(&mut lab, 0, WatchCreateRequest { range_end: bytes("a"), ..watch_from("b", 0) });
    lab.send_message(call, &watch(WatchCreateRequest { watch_id: 5, ..watch_from("a", 0) }));
    lab.send_message(call, &watch(WatchCreateRequest { watch_id: 5, ..watch_from("a", 0) }));
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    let summaries: Vec<_> = responses
        .iter()
        .map(|r| (r.watch_id, r.created, r.canceled, &r.cancel_reason[..]))
        .collect();
    assert_eq!(
        summaries,
        [
            (-1, true, true, "mvcc: watcher range is empty"),
            (5, true, false, ""),
            (-1, true, true, "mvcc: duplicate watch ID provided on the WatchStream"),
        ]
    );
}

#[test]
fn a_watch_from_a_compacted_revision_reports_the_compaction() {
    let mut lab = TestCluster::new(1);
    for value in ["1", "2", "3"] {
        lab.put(0, "a", value);
    }
    let compaction = CompactionRequest { revision: 3, physical: false };
    let _: CompactionResponse = lab.call(0, method::kv::COMPACT, &compaction).unwrap();
    let call = open(&mut lab, 0, watch_from("a", 2));
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    assert!(responses[0].created);
    assert_eq!((responses[1].canceled, responses[1].compact_revision), (true, 3));
}

#[test]
fn progress_is_reported_on_request() {
    let mut lab = TestCluster::new(1);
    let call = open(&mut lab, 0, watch_from("a", 0));
    lab.put(0, "b", "1");
    lab.receive_messages::<WatchResponse>(call);
    let request = RequestUnion::ProgressRequest(WatchProgressRequest {});
    lab.send_message(call, &WatchRequest { request_union: Some(request) });
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    assert_eq!((responses[0].watch_id, responses[0].header.unwrap().revision), (-1, 2));
}

#[test]
fn idle_watches_get_periodic_progress_notifications() {
    let mut lab = TestCluster::with_config(1, |config| config.watch_progress_interval_us = 10 * S);
    let call =
        open(&mut lab, 0, WatchCreateRequest { progress_notify: true, ..watch_from("a", 0) });
    lab.run_for(25 * S);
    // One for each interval of at most 11 s, after the answer to its creation.
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    assert_eq!(responses.len(), 3);
    assert!(responses[1..].iter().all(|r| r.watch_id == 0 && r.events.is_empty()));
}

#[test]
fn without_a_leader_only_streams_that_require_one_end() {
    let mut lab = TestCluster::new(3);
    let at = lab.follower();
    let strict = lab.open_stream_as(&require_leader(), at, method::watch::WATCH);
    lab.send_message(strict, &watch_key("a"));
    let patient = open(&mut lab, at, watch_from("a", 0));
    lab.run_for(S);
    lab.isolate(at);
    let result = lab.await_response::<WatchResponse>(strict);
    assert_eq!(result, Err(error::no_leader()));
    assert_eq!(lab.poll_response::<WatchResponse>(patient), None);
    // A new stream that requires a leader is refused at once; a plain one stays open.
    let late = lab.open_stream_as(&require_leader(), at, method::watch::WATCH);
    assert_eq!(lab.await_response::<WatchResponse>(late), Err(error::no_leader()));
    let leader = lab.leader();
    lab.put(leader, "a", "1");
    assert_eq!(receive_events(&mut lab, patient), [""; 0]);
    lab.heal();
    lab.settle();
    assert_eq!(receive_events(&mut lab, patient), ["a=1@2"]);
}

#[test]
fn a_client_resumes_at_another_member_without_gap_or_repetition() {
    let mut lab = TestCluster::new(3);
    let call = open(&mut lab, 0, watch_from("a", 0));
    lab.put(1, "a", "1");
    assert_eq!(receive_events(&mut lab, call), ["a=1@2"]);
    lab.kill(0);
    lab.settle();
    lab.put(1, "a", "2");
    lab.put(2, "a", "3");
    let resumed = open(&mut lab, 2, watch_from("a", 3));
    assert_eq!(receive_events(&mut lab, resumed), ["a=2@3", "a=3@4"]);
}

#[test]
fn a_watch_survives_a_snapshot_that_replaces_everything() {
    let mut lab = TestCluster::with_config(3, |config| {
        (config.snapshot_count, config.snapshot_catchup_entries) = (10, 5);
    });
    let at = lab.follower();
    let call = open(&mut lab, at, watch_from("a", 0));
    lab.run_for(S);
    lab.isolate(at);
    let leader = lab.leader();
    for n in 0..30 {
        lab.put(leader, "a", &n.to_string());
    }
    lab.heal();
    lab.settle();
    let responses = receive_events(&mut lab, call);
    assert_eq!(
        (responses.len(), responses[0].as_str(), responses[29].as_str()),
        (30, "a=0@2", "a=29@31")
    );
}
