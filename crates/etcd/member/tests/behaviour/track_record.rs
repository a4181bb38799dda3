//! The schedules of etcd's past correctness bugs: the table in its `tests/robustness/README.md`, and
//! issue 15247. Each test is named after its issue. `docs/differences.md` lists the results.

use member::{Input, MemberBug, MemberConfig, Profile, TICK_US};
use primitives::MessageKind;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{
    CompactionRequest, CompactionResponse, DefragmentRequest, DeleteRangeResponse, PutResponse,
    RangeRequest, RangeResponse, WatchCreateRequest, WatchProgressRequest, WatchRequest,
    WatchResponse,
};
use proto::{error, method};

use super::auth::{cluster_with_auth, put_as};
use super::watch::{format_events, open, receive_events, watch_from};
use crate::support::build::{del, get, get_op, keep_alive, put, put_op, txn_then};
use crate::support::{S, TestCluster};

const MS: u64 = 1_000;
const PROGRESS_REQUEST: WatchRequest =
    WatchRequest { request_union: Some(RequestUnion::ProgressRequest(WatchProgressRequest {})) };

pub(super) fn cluster(members: usize, profile: Profile) -> TestCluster {
    TestCluster::with_config(members, |config| config.profile = profile)
}

/// A member that misses more than a few entries needs a snapshot.
pub(super) fn snapshot_often(config: &mut MemberConfig) {
    config.profile = Profile::V3_7;
    config.snapshot_count = 10;
    config.snapshot_catchup_entries = 5;
}

/// Isolates a follower during 30 puts of `a`, at revisions 2 to 31, and returns it.
fn leave_follower_behind(lab: &mut TestCluster) -> usize {
    let follower = lab.follower();
    lab.isolate(follower);
    for value in 0..30 {
        lab.put(lab.leader(), "a", &value.to_string());
    }
    follower
}

fn compact(lab: &mut TestCluster, at: usize, revision: i64) {
    let request = CompactionRequest { revision, physical: true };
    lab.call::<CompactionResponse>(at, method::kv::COMPACT, &request).unwrap();
}

/// Puts `a` at revision 2, deletes it at 3 and compacts at 3.
fn compact_at_deletion(lab: &mut TestCluster) {
    lab.put(0, "a", "1");
    lab.call::<DeleteRangeResponse>(0, method::kv::DELETE_RANGE, &del("a")).unwrap();
    compact(lab, 0, 3);
}

/// Every member's revision, once the cluster has settled.
pub(super) fn revisions(lab: &mut TestCluster) -> Vec<i64> {
    lab.settle();
    (0..lab.members.len()).map(|at| lab.status(at).revision).collect()
}

/// Crashes a follower at each millisecond of a burst of puts, just after `before_crash`.
fn crash_during_puts(before_crash: impl Fn(&mut TestCluster, usize)) {
    let mut lab = cluster(3, Profile::V3_5);
    for delay_ms in 0..25 {
        let follower = lab.follower();
        for key in ["a", "b", "c"] {
            lab.begin_call(lab.leader(), method::kv::PUT, &put(key, "v"));
            lab.run_for(MS);
        }
        lab.run_for(delay_ms * MS);
        before_crash(&mut lab, follower);
        lab.run_for(MS);
        lab.restart(follower);
        assert_eq!(revisions(&mut lab), [4 + 3 * delay_ms as i64; 3], "after {delay_ms} ms");
    }
}

#[test]
fn issue_13766_a_crash_after_a_backend_commit_skips_no_entry() {
    crash_during_puts(|lab, at| lab.deliver_input(at, Input::Commit));
}

#[test]
fn issue_14370_a_single_member_acknowledges_no_write_before_its_sync() {
    for profile in Profile::ALL {
        let mut lab = cluster(1, profile);
        lab.members[0].sync_us = 50 * MS;
        let unsynced = lab.begin_call(0, method::kv::PUT, &put("a", "lost"));
        lab.run_for(49 * MS);
        assert_eq!(lab.poll_response::<PutResponse>(unsynced), None);
        lab.restart(0);
        lab.put(0, "b", "kept");
        lab.restart(0);
        assert_eq!(lab.get(0, "b").as_deref(), Some("kept"));
    }
}

#[test]
fn issue_14571_permissions_hold_on_a_member_that_has_restarted() {
    let (mut lab, _, alice) = cluster_with_auth(3);
    lab.stop(1);
    lab.start(1);
    lab.settle();
    put_as(&mut lab, &alice, 0, "a").unwrap();
    assert_eq!(put_as(&mut lab, &alice, 0, "z"), Err(error::permission_denied()));
    assert_eq!(revisions(&mut lab), [2; 3]);
}

#[test]
fn issue_14685_a_crash_during_defragmentation_applies_no_entry_twice() {
    crash_during_puts(|lab, at| {
        lab.begin_call(at, method::maintenance::DEFRAGMENT, &DefragmentRequest {});
    });
}

#[test]
fn issue_15220_progress_does_not_overtake_events_since_3_6() {
    let overtakes = |profile| {
        let mut lab = cluster(1, profile);
        lab.put(0, "a", "1");
        let call = open(&mut lab, 0, watch_from("a", 2));
        lab.send_message(call, &PROGRESS_REQUEST);
        let responses: Vec<WatchResponse> = lab.receive_messages(call);
        assert_eq!(format_events(&responses), ["a=1@2"]);
        responses.iter().find(|response| !response.created).unwrap().events.is_empty()
    };
    assert_eq!(Profile::ALL.map(overtakes), [true, true, true, false, false]);
}

#[test]
fn issue_15247_a_deposed_leader_revokes_no_lease() {
    // The lessor checks at every fifth tick.
    for ticks in 0..5 {
        let mut lab = cluster(3, Profile::V3_4);
        let old = lab.leader();
        let follower = lab.follower();
        let lease = lab.grant(old, 0, 5);
        lab.run_for(ticks * TICK_US);
        for peer in 0..3 {
            lab.hold(peer, old);
        }
        lab.pause(old);
        lab.run_for(3 * S);
        let renewals = lab.open_stream(follower, method::lease::LEASE_KEEP_ALIVE);
        for _ in 0..5 {
            lab.send_message(renewals, &keep_alive(lease));
            lab.run_for(S);
        }
        // Its overdue tick comes first, then the messages of its successor.
        lab.release_all();
        lab.run_for(MS);
        lab.resume(old);
        lab.run_for(S);
        assert!(lab.time_to_live(follower, lease).ttl > 0, "after {ticks} ticks");
    }
}

#[test]
fn issues_15271_and_20221_a_snapshot_brings_no_events_from_before_a_watch() {
    let mut lab = TestCluster::with_config(3, snapshot_often);
    let follower = leave_follower_behind(&mut lab);
    let within = open(&mut lab, follower, watch_from("a", 30));
    let beyond = open(&mut lab, follower, watch_from("a", 33));
    lab.run_for(S);
    lab.heal();
    lab.settle();
    lab.put(follower, "a", "30");
    lab.put(follower, "a", "31");
    assert_eq!(lab.snapshots_sent, 1);
    assert_eq!(receive_events(&mut lab, within), ["a=28@30", "a=29@31", "a=30@32", "a=31@33"]);
    assert_eq!(receive_events(&mut lab, beyond), ["a=31@33"]);
}

#[test]
fn issue_17247_a_transaction_that_reads_its_writes_sends_each_event_once() {
    let mut lab = cluster(1, Profile::V3_7);
    let live = open(&mut lab, 0, watch_from("a", 0));
    let txn = txn_then(vec![put_op("a", "1"), get_op(get("a")), put_op("b", "1")]);
    lab.txn(0, &txn).unwrap();
    let historical = open(&mut lab, 0, watch_from("a", 1));
    lab.txn(0, &txn).unwrap();
    for call in [live, historical] {
        assert_eq!(receive_events(&mut lab, call), ["a=1@2", "a=1@3"]);
    }
}

#[test]
fn issue_17529_a_starved_stream_gets_every_event_or_an_error() {
    for is_compacted in [false, true] {
        let mut lab = cluster(1, Profile::V3_4);
        let call = open(&mut lab, 0, watch_from("a", 0));
        lab.put(0, "a", "0");
        lab.deliver_input(0, Input::Backpressure { call, is_blocked: true });
        for value in ["1", "2", "3"] {
            lab.put(0, "a", value);
        }
        if is_compacted {
            compact(&mut lab, 0, 5);
        }
        lab.run_for(S);
        lab.deliver_input(0, Input::Backpressure { call, is_blocked: false });
        let responses: Vec<WatchResponse> = lab.receive_messages(call);
        let events = format_events(&responses);
        assert_eq!(events, ["a=0@2", "a=1@3", "a=2@4", "a=3@5"][..events.len()]);
        let is_cancelled = responses.last().unwrap().compact_revision == 5;
        assert!(events.len() == 4 || is_compacted && is_cancelled, "{responses:?}");
    }
}

#[test]
fn issue_17780_a_crash_after_compacting_a_deletion_keeps_the_revision() {
    for profile in Profile::ALL {
        let mut lab = cluster(1, profile);
        compact_at_deletion(&mut lab);
        lab.deliver_input(0, Input::Commit);
        // The test disk completes the commit with this write.
        lab.grant(0, 0, 100);
        lab.restart(0);
        assert_eq!(lab.put(0, "b", "1"), 4, "{profile:?}");
    }
}

#[test]
fn issue_18055_a_member_installs_snapshots_in_quick_succession() {
    let mut lab = TestCluster::with_config(3, snapshot_often);
    let follower = leave_follower_behind(&mut lab);
    lab.members[follower].sync_us = 500 * MS;
    lab.heal();
    for _ in 0..300 {
        lab.put(lab.leader(), "b", "v");
    }
    assert!(lab.snapshots_sent > 1);
    assert_eq!(revisions(&mut lab), [331; 3]);
    lab.restart(follower);
    assert_eq!(revisions(&mut lab), [331; 3]);
}

#[test]
fn issues_18089_and_19179_watches_get_a_deletion_at_the_compacted_revision_since_3_6() {
    let events = |profile| {
        let mut lab = cluster(1, profile);
        let lagging = open(&mut lab, 0, watch_from("a", 3));
        lab.deliver_input(0, Input::Backpressure { call: lagging, is_blocked: true });
        compact_at_deletion(&mut lab);
        lab.deliver_input(0, Input::Backpressure { call: lagging, is_blocked: false });
        let mut events = vec![receive_events(&mut lab, lagging)];
        for _ in 0..2 {
            let new = open(&mut lab, 0, watch_from("a", 3));
            events.push(receive_events(&mut lab, new));
            lab.stop(0);
            lab.start(0);
            lab.settle();
        }
        events.concat()
    };
    for profile in Profile::ALL {
        let expected: &[&str] = if profile >= Profile::V3_6 { &["a=-@3"; 3] } else { &[] };
        assert_eq!(events(profile), expected, "{profile:?}");
    }
}

#[test]
fn issue_18667_a_transaction_that_reads_a_compacted_revision_fails_on_every_member() {
    for profile in Profile::ALL {
        let mut lab = cluster(3, profile);
        compact_at_deletion(&mut lab);
        let txn =
            txn_then(vec![get_op(RangeRequest { revision: 2, ..get("a") }), put_op("b", "1")]);
        assert_eq!(lab.txn(lab.follower(), &txn), Err(error::compacted()));
        assert_eq!(revisions(&mut lab), [3; 3]);
    }
}

#[test]
fn issue_20221_a_watch_on_a_future_revision_gets_no_progress() {
    let mut lab = TestCluster::with_config(1, |config| {
        config.profile = Profile::V3_7;
        config.watch_progress_interval_us = S;
    });
    let create = WatchCreateRequest { progress_notify: true, ..watch_from("a", 100) };
    let call = open(&mut lab, 0, create);
    lab.run_for(3 * S);
    lab.send_message(call, &PROGRESS_REQUEST);
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    assert_eq!(Vec::from_iter(responses.iter().map(|response| response.created)), [true]);
}

#[test]
fn issue_20271_defragmenting_during_a_snapshot_leaves_a_sound_database() {
    let mut lab = TestCluster::with_config(3, snapshot_often);
    let follower = leave_follower_behind(&mut lab);
    lab.members[follower].sync_us = 50 * MS;
    lab.heal();
    lab.run_until(5 * S, |lab| lab.snapshots_sent > 0);
    for _ in 0..20 {
        lab.begin_call(follower, method::maintenance::DEFRAGMENT, &DefragmentRequest {});
        lab.run_for(5 * MS);
    }
    lab.restart(follower);
    assert_eq!(revisions(&mut lab), [31; 3]);
    assert_eq!(lab.get(follower, "a").as_deref(), Some("29"));
}

/// Makes a retried ReadIndex meet a late heartbeat response at a deposed leader, and returns the value
/// that this leader reads after its successor has written `new`. Every link keeps its order.
fn read_at_deposed_leader(bug: Option<MemberBug>) -> Option<String> {
    let mut lab = TestCluster::unstarted(3, |config| {
        (config.profile, config.planted) = (Profile::V3_7, bug);
    });
    (0..3).for_each(|at| lab.start(at));
    lab.settle();
    let old = lab.leader();
    let [reader, other] = [1, 2].map(|step| (old + step) % 3);
    lab.put(old, "a", "old");

    lab.hold(reader, old);
    lab.begin_call(reader, method::kv::RANGE, &get("a"));
    lab.run_for(650 * MS);
    // The leader gets the first attempt. `other` confirms it twice, and only one response arrives.
    lab.hold(other, old);
    lab.release_up_to(reader, old, MessageKind::ReadIndex);
    lab.run_for(120 * MS);
    lab.release_up_to(other, old, MessageKind::HeartbeatReply);
    lab.pause(old);
    lab.run_for(5 * S);
    lab.put(reader, "a", "new");

    lab.resume(old);
    let read = lab.begin_call(old, method::kv::RANGE, &get("a"));
    lab.run_for(MS);
    lab.release_up_to(reader, old, MessageKind::ReadIndex);
    lab.release_up_to(other, old, MessageKind::HeartbeatReply);
    lab.release_all();
    let response = lab.await_response::<RangeResponse>(read).ok()?;
    Some(String::from_utf8_lossy(&response.kvs[0].value).into_owned())
}

#[test]
fn issue_20418_a_paused_leader_serves_no_stale_read() {
    let with_bug = read_at_deposed_leader(Some(MemberBug::ReadRetrySameContext));
    assert_eq!(with_bug.as_deref(), Some("old"));
    assert_eq!(read_at_deposed_leader(None), None);
}
