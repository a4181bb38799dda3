//! Members that run but do not answer: before they have published themselves, and while their WAL
//! is stalled.

use proto::etcdserverpb::{RangeRequest, RangeResponse, StatusRequest, StatusResponse};
use proto::method;

use super::watch::{open, receive_events, watch_from};
use crate::support::build::{get, put};
use crate::support::{S, TestCluster};

fn serializable_get(key: &str) -> RangeRequest {
    RangeRequest { serializable: true, ..get(key) }
}

#[test]
fn calls_wait_until_the_member_has_had_a_quorum() {
    let mut lab = TestCluster::unstarted(3, |_| {});
    lab.run_for(S);
    lab.start(0);
    let status = lab.begin_call(0, method::maintenance::STATUS, &StatusRequest {});
    let watch = open(&mut lab, 0, watch_from("a", 0));
    let abandoned = lab.begin_call(0, method::kv::PUT, &put("a", "abandoned"));
    lab.run_for(20 * S);
    lab.cancel(abandoned);
    assert_eq!(lab.poll_response::<StatusResponse>(status), None);
    assert!(lab.receive_bytes(watch).is_empty());
    lab.start(1);
    assert_ne!(lab.await_response::<StatusResponse>(status).unwrap().leader, 0);
    lab.put(0, "a", "1");
    assert_eq!(receive_events(&mut lab, watch), ["a=1@2"]);
}

#[test]
fn a_member_that_loses_its_quorum_answers_until_it_restarts() {
    let mut lab = TestCluster::new(3);
    lab.put(0, "a", "1");
    lab.isolate(0);
    lab.run_for(5 * S);
    assert_eq!(lab.range(0, &serializable_get("a")).count, 1);
    lab.restart(0);
    let read = lab.begin_call(0, method::kv::RANGE, &serializable_get("a"));
    lab.run_for(10 * S);
    assert_eq!(lab.poll_response::<RangeResponse>(read), None);
    lab.heal();
    assert_eq!(lab.await_response::<RangeResponse>(read).unwrap().count, 1);
}

#[test]
fn a_leader_is_replaced_if_a_sync_outlasts_the_election_timeout() {
    for (sync_us, is_replaced) in [(S / 2, false), (4 * S, true)] {
        let mut lab = TestCluster::new(3);
        let leader = lab.leader();
        lab.members[leader].sync_us = sync_us;
        lab.put(lab.follower(), "a", "1");
        lab.run_for(5 * S);
        assert_eq!(lab.leader() != leader, is_replaced, "{sync_us} us");
    }
}

#[test]
fn a_stalled_wal_holds_linearizable_reads_but_not_serializable_ones() {
    let mut lab = TestCluster::new(1);
    lab.members[0].sync_us = S;
    lab.begin_call(0, method::kv::PUT, &put("a", "1"));
    lab.run_for(S / 5);
    let read = lab.begin_call(0, method::kv::RANGE, &get("a"));
    assert_eq!(lab.range(0, &serializable_get("a")).count, 0);
    lab.run_for(S / 2);
    assert_eq!(lab.poll_response::<RangeResponse>(read), None);
    assert!(lab.await_response::<RangeResponse>(read).is_ok());
}
