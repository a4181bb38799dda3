//! Tests of streams that have more than etcd's 128 responses waiting.

use std::collections::BTreeMap;

use bytes::Bytes;
use mvcc::{Store, WatchHub, WatchOptions};
use proptest::prelude::*;
use proto::etcdserverpb::{WatchCreateRequest, WatchResponse};

/// A hub whose stream 1 has this many watchers of one key, the odd ones with `prev_kv`.
fn hub_with_watchers(watchers: i64) -> (Store, WatchHub) {
    let store = Store::new();
    let mut hub = WatchHub::new(WatchOptions::default());
    hub.open_stream(1, 0, 0);
    for id in 0..watchers {
        let request =
            WatchCreateRequest { key: "k".into(), prev_kv: id % 2 == 1, ..Default::default() };
        hub.create(&store, 1, &request, None);
    }
    hub.take_responses();
    (store, hub)
}

fn put(store: &mut Store, hub: &mut WatchHub, value_bytes: usize) {
    let mut txn = store.write_txn();
    txn.put(b"k", Bytes::from(vec![0; value_bytes]), 0);
    let (_, changes) = txn.end();
    hub.notify(store, &changes);
}

fn revisions(response: &WatchResponse) -> Vec<i64> {
    response.events.iter().flat_map(|event| &event.kv).map(|kv| kv.mod_revision).collect()
}

#[test]
fn revisions_share_a_response_only_once_the_queue_is_full_and_while_it_is_small() {
    for (value_bytes, last_events) in [(1, 73), (100_000, 1)] {
        let (mut store, mut hub) = hub_with_watchers(1);
        (0..200).for_each(|_| put(&mut store, &mut hub, value_bytes));
        let counts: Vec<usize> =
            hub.take_responses().iter().map(|(_, it)| it.events.len()).collect();
        assert_eq!(counts, [vec![1; 200 - last_events], vec![last_events]].concat());
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(40))]
    #[test]
    fn every_watcher_gets_every_revision_once_and_none_ahead_of_a_progress_notification(
        watchers in 1i64..100,
        steps in prop::collection::vec(0u8..12, 1..60),
    ) {
        let (mut store, mut hub) = hub_with_watchers(watchers);
        let mut sent = Vec::new();
        for (other_stream, step) in (2..).zip(steps) {
            match step {
                0 => sent.extend(hub.take_responses()),
                1 => hub.request_progress(&store, 1),
                // Closing a stream with a waiting response moves the responses behind it.
                2 => {
                    hub.open_stream(other_stream, 0, 0);
                    hub.create(&store, other_stream, &WatchCreateRequest::default(), None);
                    put(&mut store, &mut hub, 1);
                    hub.close_stream(other_stream);
                }
                _ => put(&mut store, &mut hub, 1),
            }
        }
        sent.extend(hub.take_responses());
        let mut reached: BTreeMap<i64, i64> = (0..watchers).map(|id| (id, 1)).collect();
        for (stream, response) in sent {
            let rev = response.header.as_ref().map_or(0, |header| header.revision);
            prop_assert_eq!(stream, 1);
            let Some(last) = reached.get_mut(&response.watch_id) else {
                prop_assert!(reached.values().all(|last| *last == rev));
                continue;
            };
            prop_assert_eq!(revisions(&response), (*last + 1..=rev).collect::<Vec<_>>());
            for (event, rev) in response.events.iter().zip(*last + 1..) {
                prop_assert_eq!(event.prev_kv.is_some(), response.watch_id % 2 == 1 && rev > 2);
            }
            *last = rev;
        }
        prop_assert!(reached.values().all(|last| *last == store.rev()));
    }
}
