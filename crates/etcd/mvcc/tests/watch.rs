//! Example-based tests of the watch hub.

use bytes::Bytes;
use mvcc::{Store, WatchHub, WatchOptions};
use proto::etcdserverpb::{WatchCreateRequest, WatchResponse};
use proto::mvccpb::{Event, KeyValue};

const SECOND: u64 = 1_000_000;

/// A store and a hub with stream 1 open.
struct Fixture {
    store: Store,
    hub: WatchHub,
}

fn fixture() -> Fixture {
    fixture_with(WatchOptions::default())
}

fn fixture_with(options: WatchOptions) -> Fixture {
    let mut hub = WatchHub::new(options);
    hub.open_stream(1, 0, 0);
    Fixture { store: Store::new(), hub }
}

impl Fixture {
    fn txn(&mut self, writes: &[(&str, Option<&str>)]) {
        let mut txn = self.store.write_txn();
        for (key, value) in writes {
            match value {
                Some(value) => {
                    txn.put(key.as_bytes(), Bytes::copy_from_slice(value.as_bytes()), 0);
                }
                None => {
                    txn.delete_range(key.as_bytes(), b"");
                }
            }
        }
        let (_, changes) = txn.end();
        self.hub.notify(&self.store, &changes);
    }

    fn put(&mut self, key: &str, value: &str) {
        self.txn(&[(key, Some(value))]);
    }

    fn del(&mut self, key: &str) {
        self.txn(&[(key, None)]);
    }

    fn compact(&mut self, rev: i64) {
        self.store.compact(rev).expect("a revision to compact");
    }

    /// Creates a watcher on stream 1 and returns the immediate responses.
    fn create_watcher(&mut self, request: WatchCreateRequest) -> Vec<WatchResponse> {
        self.hub.create(&self.store, 1, &request, None);
        self.take_responses()
    }

    fn take_responses(&mut self) -> Vec<WatchResponse> {
        self.hub.take_responses().into_iter().map(|(_, response)| response).collect()
    }

    fn tick(&mut self, now: u64) -> Vec<WatchResponse> {
        self.hub.sync(&self.store, now);
        self.take_responses()
    }

    /// The pending events, formatted like etcdctl's.
    fn events(&mut self) -> Vec<String> {
        self.take_responses()
            .iter()
            .flat_map(|response| &response.events)
            .map(format_event)
            .collect()
    }

    fn request_progress(&mut self) -> Vec<(i64, i64)> {
        self.hub.request_progress(&self.store, 1);
        self.take_responses().iter().map(|response| (response.watch_id, rev(response))).collect()
    }
}

fn watch_request(key: &str, range_end: &str, start_revision: i64) -> WatchCreateRequest {
    let bytes = |text: &str| Bytes::copy_from_slice(text.as_bytes());
    let key = bytes(key);
    let range_end = bytes(range_end);
    WatchCreateRequest { key, range_end, start_revision, ..WatchCreateRequest::default() }
}

fn rev(response: &WatchResponse) -> i64 {
    response.header.as_ref().expect("a header").revision
}

fn format_event(event: &Event) -> String {
    let kv = event.kv.as_ref().expect("a pair");
    let text = |bytes: &Bytes| String::from_utf8_lossy(bytes).into_owned();
    let prev = event
        .prev_kv
        .as_ref()
        .map_or(String::new(), |prev| format!(" was {}@{}", text(&prev.value), prev.mod_revision));
    let kind = if event.r#type == 1 { "DELETE" } else { "PUT" };
    format!("{kind} {}={}@{}{prev}", text(&kv.key), text(&kv.value), kv.mod_revision)
}

/// (watch id, cancel reason, compacted revision) of a response that cancels.
fn cancel_details(response: &WatchResponse) -> (i64, &str, i64) {
    assert!(response.canceled);
    (response.watch_id, &response.cancel_reason, response.compact_revision)
}

#[test]
fn ranges_are_one_key_a_span_or_everything_after() {
    let cases: [(&str, &str, &[&str]); 6] = [
        ("b", "", &["b"]),
        ("b", "c", &["b", "b1"]),
        ("b", "\0", &["b", "b1", "c"]),
        ("\0", "\0", &["a", "b", "b1", "c"]),
        ("", "\0", &["a", "b", "b1", "c"]),
        ("", "", &[]),
    ];
    for (key, range_end, wanted) in cases {
        let mut lab = fixture();
        assert!(!lab.create_watcher(watch_request(key, range_end, 0))[0].canceled);
        for key in ["a", "b", "b1", "c"] {
            lab.put(key, "");
        }
        let keys: Vec<String> = lab.events();
        let keys: Vec<&str> = keys.iter().map(|text| &text[4..text.len() - 3]).collect();
        assert_eq!(keys, wanted, "{key:?} {range_end:?}");
    }
}

#[test]
fn an_empty_range_is_refused() {
    let mut lab = fixture();
    for (key, range_end) in [("b", "a"), ("a", "a"), ("\0\0", "\0\0")] {
        let responses = lab.create_watcher(watch_request(key, range_end, 0));
        assert!(responses.len() == 1 && responses[0].created);
        assert_eq!(cancel_details(&responses[0]), (-1, "mvcc: watcher range is empty", 0));
    }
    assert_eq!(lab.hub.watcher_count(), 0);
}

#[test]
fn a_future_watcher_is_silent_until_then() {
    let mut lab = fixture();
    lab.create_watcher(watch_request("a", "", 4));
    lab.put("a", "2");
    lab.put("a", "3");
    assert!(lab.tick(0).is_empty());
    assert_eq!(lab.request_progress(), [], "a promise about revisions that it does not see");
    lab.put("a", "4");
    assert_eq!(lab.events(), ["PUT a=4@4"]);
    assert_eq!(lab.request_progress(), [(-1, 4)]);
}

#[test]
fn a_negative_start_is_rejected_first_or_gets_no_history() {
    let mut new = fixture();
    new.hub.create(&new.store, 1, &watch_request("b", "a", -1), Some("denied".into()));
    let responses = new.take_responses();
    assert!(responses.len() == 1 && responses[0].created);
    let text = "etcdserver: mvcc: required revision has been compacted";
    assert_eq!(cancel_details(&responses[0]), (-1, text, 0));

    let options = WatchOptions { refuse_negative_start: false, ..WatchOptions::default() };
    let mut old = fixture_with(options);
    old.put("a", "1");
    assert!(!old.create_watcher(watch_request("a", "", -1))[0].canceled);
    old.create_watcher(watch_request("a", "", 1));
    old.tick(0);
    old.put("a", "2");
    old.hub.cancel(&old.store, 1, 1);
    old.put("a", "3");
    assert_eq!(old.events(), ["PUT a=2@3", "PUT a=2@3", "PUT a=3@4"]);
    old.compact(2);
    let created = old.create_watcher(watch_request("a", "", -1));
    assert!(created[0].created && !created[0].canceled);
    assert_eq!(cancel_details(&old.tick(0)[0]), (created[0].watch_id, "", 2));
}

#[test]
fn watch_ids_are_assigned_in_order_skipping_those_in_use() {
    let mut lab = fixture();
    let mut id = |watch_id| {
        let request = WatchCreateRequest { watch_id, ..watch_request("a", "", 0) };
        lab.create_watcher(request).remove(0)
    };
    let ids = [0, 1, 0, 7, 0].map(|requested| id(requested).watch_id);
    assert_eq!(ids, [0, 1, 2, 7, 3]);
    let refused = id(7);
    let text = "mvcc: duplicate watch ID provided on the WatchStream";
    assert_eq!(cancel_details(&refused), (-1, text, 0));
    lab.hub.cancel(&lab.store, 1, 0);
    lab.hub.cancel(&lab.store, 1, 7);
    lab.take_responses();
    let ids = [0, 7, 0].map(|watch_id| {
        lab.create_watcher(WatchCreateRequest { watch_id, ..watch_request("a", "", 0) })[0].watch_id
    });
    assert_eq!(ids, [4, 7, 5], "an id that was given is not given again, but can be asked for");
}

#[test]
fn watch_ids_are_per_stream() {
    let mut lab = fixture();
    lab.hub.open_stream(2, 0, 0);
    for stream in [1, 2] {
        lab.hub.create(&lab.store, stream, &watch_request("a", "", 0), None);
    }
    lab.put("a", "1");
    let responses = lab.hub.take_responses();
    let ids: Vec<(u64, i64)> = responses.iter().map(|(to, r)| (*to, r.watch_id)).collect();
    assert_eq!(ids, [(1, 0), (2, 0), (1, 0), (2, 0)]);
}

#[test]
fn a_denied_watch_is_cancelled_with_the_full_status_text() {
    let mut lab = fixture();
    let text = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
    lab.hub.create(&lab.store, 1, &watch_request("b", "a", 0), Some(text.into()));
    let responses = lab.take_responses();
    assert!(responses[0].created);
    assert_eq!(cancel_details(&responses[0]), (-1, text, 0));
    assert_eq!(lab.hub.watcher_count(), 0);
}

/// As in the recording of `watch --rev` on etcd 3.4.23.
#[test]
fn history_comes_in_one_response_at_the_next_tick() {
    let mut lab = fixture();
    for (key, value) in [("a", Some("1")), ("b", Some("1")), ("a", Some("2")), ("a", None)] {
        lab.txn(&[(key, value)]);
    }
    lab.put("a", "3");
    let watch = |lab: &mut Fixture, request: WatchCreateRequest| {
        let created = lab.create_watcher(request);
        assert!(created.len() == 1 && created[0].created && rev(&created[0]) == lab.store.rev());
        let mut responses = lab.tick(0);
        assert_eq!((responses.len(), rev(&responses[0])), (1, 6));
        responses.remove(0).events.iter().map(format_event).collect::<Vec<_>>()
    };
    let prev = |start| WatchCreateRequest { prev_kv: true, ..watch_request("a", "", start) };
    assert_eq!(
        watch(&mut lab, watch_request("a", "", 1)),
        ["PUT a=1@2", "PUT a=2@4", "DELETE a=@5", "PUT a=3@6"]
    );
    assert_eq!(watch(&mut lab, watch_request("a", "", 5)), ["DELETE a=@5", "PUT a=3@6"]);
    assert_eq!(watch(&mut lab, prev(4)), ["PUT a=2@4 was 1@2", "DELETE a=@5 was 2@4", "PUT a=3@6"]);
    assert_eq!(
        watch(&mut lab, watch_request("", "\0", 2)),
        ["PUT a=1@2", "PUT b=1@3", "PUT a=2@4", "DELETE a=@5", "PUT a=3@6"]
    );
    lab.compact(5);
    let created = lab.create_watcher(watch_request("a", "", 3));
    assert!(created[0].created && !created[0].canceled, "created first (W4)");
    let gone = lab.tick(0);
    assert_eq!(cancel_details(&gone[0]), (created[0].watch_id, "", 5));
    assert_eq!(rev(&gone[0]), 0, "etcd sends no revision here");
    assert_eq!(
        watch(&mut lab, prev(5)),
        ["DELETE a=@5", "PUT a=3@6"],
        "at the compacted revision is not below it, but the pair before is gone (W6, W9)"
    );
    assert_eq!(watch(&mut lab, prev(6)), ["PUT a=3@6"]);
}

#[test]
fn a_long_history_comes_a_thousand_revisions_a_tick_and_none_is_split() {
    for (key, range_end) in [("a", ""), ("a", "b")] {
        let mut lab = fixture();
        for _ in 0..2100 {
            lab.txn(&[("a", Some("1")), ("x", Some("1")), ("a", Some("2"))]);
        }
        lab.create_watcher(watch_request(key, range_end, 1));
        let mut sizes = vec![];
        while lab.hub.unsynced_count() > 0 {
            assert_eq!(lab.request_progress(), [], "not all is sent yet");
            let responses = lab.tick(0);
            assert_eq!((responses.len(), rev(&responses[0])), (1, 2101));
            sizes.push(responses[0].events.len());
        }
        assert_eq!(sizes, [2000, 2000, 200]);
        assert_eq!(lab.request_progress(), [(-1, 2101)]);
    }
}

#[test]
fn a_compaction_overtakes_a_watcher_that_catches_up() {
    let options = WatchOptions { batch_revs: 2, ..WatchOptions::default() };
    let mut lab = fixture_with(options);
    for value in ["2", "3", "4", "5", "6", "7"] {
        lab.put("a", value);
    }
    lab.create_watcher(watch_request("a", "", 2));
    lab.create_watcher(watch_request("a", "", 4));
    assert_eq!(lab.tick(0).len(), 2);
    lab.compact(6);
    let responses = lab.tick(0);
    assert_eq!(cancel_details(&responses[0]), (0, "", 6), "it was owed 4 and 5");
    let rest: Vec<String> = responses[1].events.iter().map(format_event).collect();
    assert_eq!(rest, ["PUT a=6@6", "PUT a=7@7"]);
    lab.put("a", "8");
    assert_eq!(lab.events(), ["PUT a=8@8"]);
    // The ID stays in use until the client cancels the watch.
    assert_eq!(lab.hub.watcher_count(), 1);
    assert_eq!(lab.request_progress(), []);
    lab.hub.cancel(&lab.store, 1, 0);
    assert_eq!(cancel_details(&lab.take_responses()[0]), (0, "", 0));
    assert_eq!(lab.request_progress(), [(-1, 8)]);
}

#[test]
fn a_write_is_one_response_to_each_watcher_with_all_its_changes_in_order() {
    let mut lab = fixture();
    lab.put("a", "old");
    for range_end in ["", "b"] {
        lab.create_watcher(WatchCreateRequest {
            prev_kv: true,
            ..watch_request("a", range_end, 0)
        });
    }
    lab.txn(&[("a", None), ("aa", Some("1")), ("z", Some("1")), ("a", Some("new")), ("aa", None)]);
    let responses = lab.take_responses();
    let all: Vec<(i64, i64, Vec<String>)> = responses
        .iter()
        .map(|r| (r.watch_id, rev(r), r.events.iter().map(format_event).collect()))
        .collect();
    // A key deleted and put in one write is a new key, so the put has no `prev_kv`.
    let a = ["DELETE a=@3 was old@2", "PUT a=new@3"].map(String::from);
    let both = ["DELETE a=@3 was old@2", "PUT aa=1@3", "PUT a=new@3", "DELETE aa=@3"];
    assert_eq!(all, [(0, 3, a.to_vec()), (1, 3, both.map(String::from).to_vec())]);
    assert_eq!(
        responses[0].events[0].kv,
        Some(KeyValue { key: "a".into(), mod_revision: 3, ..KeyValue::default() })
    );
}

#[test]
fn filters_drop_puts_or_deletes_without_empty_responses() {
    for (filters, wanted) in [
        (vec![], vec!["PUT a=1@2", "DELETE a=@3"]),
        (vec![0], vec!["DELETE a=@3"]),
        (vec![1], vec!["PUT a=1@2"]),
        (vec![0, 1], vec![]),
    ] {
        let mut lab = fixture();
        let count = wanted.len();
        lab.create_watcher(WatchCreateRequest {
            filters: filters.clone(),
            ..watch_request("a", "", 0)
        });
        lab.put("a", "1");
        lab.del("a");
        let responses = lab.take_responses();
        assert_eq!(responses.len(), count);
        let live: Vec<String> =
            responses.iter().flat_map(|r| &r.events).map(format_event).collect();
        assert_eq!(live, wanted);
        lab.create_watcher(WatchCreateRequest { filters, ..watch_request("a", "", 1) });
        lab.hub.sync(&lab.store, 0);
        assert_eq!(lab.events(), wanted, "history too");
    }
}

#[test]
fn prev_kv_is_sent_only_on_request() {
    let mut lab = fixture();
    lab.create_watcher(watch_request("a", "", 0));
    lab.create_watcher(WatchCreateRequest { prev_kv: true, ..watch_request("a", "", 0) });
    lab.put("a", "1");
    lab.put("a", "2");
    assert_eq!(lab.events(), ["PUT a=1@2", "PUT a=1@2", "PUT a=2@3", "PUT a=2@3 was 1@2"]);
}

#[test]
fn progress_is_reported_only_when_the_whole_stream_is_synced() {
    let mut lab = fixture();
    lab.put("a", "1");
    assert_eq!(lab.request_progress(), [], "no watcher");
    lab.create_watcher(watch_request("b", "", 0));
    assert_eq!(lab.request_progress(), [(-1, 2)]);
    lab.create_watcher(watch_request("b", "", 1));
    assert_eq!(lab.request_progress(), [], "the second has not caught up");
    assert!(lab.tick(0).is_empty(), "nothing concerns it");
    assert_eq!(lab.request_progress(), [(-1, 2)]);
    lab.hub.request_progress(&lab.store, 9);
    assert!(lab.take_responses().is_empty(), "no such stream");
}

#[test]
fn older_servers_answer_a_progress_request_at_once() {
    let options = WatchOptions { progress_when_synced: false, ..WatchOptions::default() };
    let mut lab = fixture_with(options);
    lab.put("a", "1");
    lab.create_watcher(watch_request("a", "", 1));
    assert_eq!(lab.request_progress(), [(-1, 2)]);
}

#[test]
fn only_idle_watchers_get_periodic_progress_notifications() {
    let options = WatchOptions { progress_interval_us: 10 * SECOND, ..WatchOptions::default() };
    let mut lab = fixture_with(options);
    lab.hub.open_stream(2, SECOND, 5 * SECOND);
    lab.create_watcher(watch_request("a", "", 0));
    let wanting = WatchCreateRequest { progress_notify: true, ..watch_request("a", "", 0) };
    lab.create_watcher(wanting.clone());
    lab.hub.create(&lab.store, 2, &WatchCreateRequest { start_revision: 3, ..wanting }, None);
    lab.take_responses();
    let tick = |lab: &mut Fixture, second: u64| {
        lab.hub.sync(&lab.store, second * SECOND);
        let sent = lab.hub.take_responses();
        let sent = sent.iter().map(|(to, r)| {
            assert!(r.events.is_empty() && !r.created && !r.canceled);
            (*to, r.watch_id, rev(r))
        });
        sent.collect::<Vec<_>>()
    };
    assert_eq!(tick(&mut lab, 9), []);
    assert_eq!(tick(&mut lab, 10), [(1, 1, 1)]);
    assert_eq!(tick(&mut lab, 11), []);
    assert_eq!(tick(&mut lab, 16), [], "the other stream's turn, but its start is to come");
    lab.put("a", "1");
    lab.take_responses();
    assert_eq!(tick(&mut lab, 20), [], "the event was sign enough");
    lab.put("b", "1");
    assert_eq!(tick(&mut lab, 27), [(2, 0, 3)]);
    assert_eq!(tick(&mut lab, 55), [(1, 1, 3), (2, 0, 3)], "late, but once");
    assert_eq!(tick(&mut lab, 59), []);
    assert_eq!(tick(&mut lab, 60), [(1, 1, 3), (2, 0, 3)]);
}

#[test]
fn a_large_response_is_fragmented_on_request() {
    let mut lab = fixture();
    lab.create_watcher(watch_request("a", "b", 0));
    lab.create_watcher(WatchCreateRequest { fragment: true, ..watch_request("a", "b", 0) });
    let value = "x".repeat(900_000);
    let keys = ["a1", "a2", "a3", "a4", "a5"];
    lab.txn(&keys.map(|key| (key, Some(value.as_str()))));
    let sent: Vec<(i64, usize, bool)> =
        lab.take_responses().iter().map(|r| (r.watch_id, r.events.len(), r.fragment)).collect();
    assert_eq!(sent, [(0, 5, false), (1, 2, true), (1, 2, true), (1, 1, false)]);
}

#[test]
fn catch_up_serves_512_watchers_per_round_in_fair_order() {
    let mut lab = fixture();
    for _ in 0..1200 {
        lab.put("a", "1");
    }
    for n in 0..1300 {
        lab.create_watcher(watch_request("a", "", if n < 600 { 1 } else { 1000 }));
    }
    let mut first = vec![];
    let mut ticks = 0;
    while lab.hub.unsynced_count() > 0 {
        ticks += 1;
        first.extend(lab.tick(0).iter().map(|response| response.watch_id));
    }
    // The first 512 need two batches, so none becomes synced and the tick ends. In the next tick 88
    // more get their first batch, the 424 after them become synced, and the rounds continue.
    assert_eq!(ticks, 2);
    assert_eq!(first.len(), 1300 + 600);
    let ids: Vec<i64> = (0..1300).chain(0..600).collect();
    assert_eq!(first, ids, "nobody is served twice before all were served once");
}

#[test]
fn after_a_cancel_there_are_no_more_events() {
    let mut lab = fixture();
    lab.put("a", "1");
    lab.create_watcher(watch_request("a", "", 0));
    lab.create_watcher(watch_request("a", "", 1));
    for id in [0, 1, 1, 5] {
        lab.hub.cancel(&lab.store, 1, id);
    }
    lab.hub.cancel(&lab.store, 2, 0);
    let sent: Vec<(i64, i64)> =
        lab.take_responses().iter().map(|r| (cancel_details(r).0, rev(r))).collect();
    assert_eq!(sent, [(0, 2), (1, 2)]);
    lab.put("a", "2");
    assert!(lab.tick(0).is_empty());
}

#[test]
fn a_closed_stream_is_forgotten() {
    let mut lab = fixture();
    lab.hub.open_stream(2, 0, 0);
    lab.hub.create(&lab.store, 2, &watch_request("a", "", 0), None);
    lab.create_watcher(watch_request("a", "", 1));
    lab.put("a", "1");
    lab.hub.close_stream(1);
    let to: Vec<u64> = lab.hub.take_responses().iter().map(|(to, _)| *to).collect();
    assert_eq!(to, [2]);
    assert_eq!((lab.hub.watcher_count(), lab.hub.stream_count()), (1, 1));
    lab.create_watcher(watch_request("a", "", 0));
    assert_eq!(lab.hub.watcher_count(), 1, "a request on a closed stream");
    assert_eq!(lab.hub.unsynced_count(), 0);
}

/// A snapshot from the leader replaces the store without notifying the hub.
#[test]
fn watchers_catch_up_on_revisions_that_the_hub_missed() {
    let mut lab = fixture();
    lab.create_watcher(watch_request("a", "", 0));
    lab.create_watcher(watch_request("a", "", 4));
    lab.put("a", "2");
    assert_eq!(lab.events(), ["PUT a=2@2"]);
    for value in ["3", "4"] {
        let mut txn = lab.store.write_txn();
        txn.put(b"a", Bytes::copy_from_slice(value.as_bytes()), 0);
        txn.end();
    }
    assert_eq!(lab.request_progress(), [], "it would not be true");
    lab.put("a", "5");
    assert_eq!(lab.events(), [""; 0]);
    lab.hub.sync(&lab.store, 0);
    assert_eq!(lab.events(), ["PUT a=3@3", "PUT a=4@4", "PUT a=5@5", "PUT a=4@4", "PUT a=5@5"]);
    lab.put("a", "6");
    assert_eq!(lab.events(), ["PUT a=6@6", "PUT a=6@6"]);
}

#[test]
fn many_watchers_get_no_events_for_many_unrelated_writes() {
    let mut lab = fixture();
    for n in 0..1000 {
        lab.create_watcher(watch_request("watched", "", 0));
        lab.create_watcher(watch_request(&format!("r{n:04}"), &format!("r{n:04}~"), 0));
    }
    for n in 0..100_000 {
        lab.put(&format!("k{}", n % 1000), "1");
    }
    assert!(lab.take_responses().is_empty());
    lab.put("r0500/x", "1");
    assert_eq!(lab.take_responses().len(), 1);
    lab.put("watched", "1");
    assert_eq!(lab.take_responses().len(), 1000);
}

#[test]
fn a_blocked_stream_gets_no_events_and_later_gets_each_once_in_order() {
    let mut lab = fixture();
    lab.create_watcher(watch_request("a", "", 0));
    lab.hub.open_stream(2, 0, 0);
    lab.hub.create(&lab.store, 2, &watch_request("a", "", 0), None);
    lab.put("a", "1");
    assert_eq!(lab.events(), ["PUT a=1@2", "PUT a=1@2"]);

    lab.hub.block(1);
    assert!(lab.create_watcher(watch_request("b", "", 0))[0].created);
    lab.put("a", "2");
    lab.put("b", "3");
    lab.del("a");
    lab.hub.sync(&lab.store, SECOND);
    let streams: Vec<_> = lab.hub.take_responses().into_iter().map(|(stream, _)| stream).collect();
    assert_eq!(streams, [2, 2]);
    assert_eq!(lab.hub.unsynced_count(), 2);
    assert_eq!(lab.request_progress(), [], "progress would skip the missed events");

    lab.hub.close_stream(2);
    lab.hub.unblock(&lab.store, 1);
    assert_eq!(lab.events(), ["PUT a=2@3", "DELETE a=@5", "PUT b=3@4"]);
    lab.put("a", "4");
    assert_eq!(lab.events(), ["PUT a=4@6"]);
    assert_eq!(lab.tick(2 * SECOND), []);
}

#[test]
fn a_blocked_watcher_is_cancelled_if_its_events_are_compacted() {
    let mut lab = fixture();
    lab.create_watcher(watch_request("a", "", 0));
    lab.hub.block(1);
    lab.put("a", "1");
    lab.put("a", "2");
    lab.compact(3);
    assert_eq!(lab.tick(SECOND), []);
    lab.hub.unblock(&lab.store, 1);
    assert_eq!(lab.take_responses().iter().map(cancel_details).collect::<Vec<_>>(), [(0, "", 3)]);
}

#[test]
fn the_watchers_of_one_stream_do_not_all_get_a_large_history_at_once() {
    let mut lab = fixture();
    lab.put("a", &"x".repeat(5 << 20));
    for _ in 0..3 {
        lab.create_watcher(watch_request("a", "", 1));
    }
    lab.hub.open_stream(2, 0, 0);
    lab.hub.create(&lab.store, 2, &watch_request("a", "", 1), None);
    lab.take_responses();
    let mut tick = |now| {
        lab.hub.sync(&lab.store, now);
        lab.hub
            .take_responses()
            .iter()
            .map(|(stream, it)| (*stream, it.watch_id))
            .collect::<Vec<_>>()
    };
    assert_eq!(tick(SECOND), [(1, 0), (1, 1), (2, 0)]);
    assert_eq!(tick(2 * SECOND), [(1, 2)]);
}
