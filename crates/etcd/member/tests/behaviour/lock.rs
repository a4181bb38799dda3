//! The Lock service.

use member::{CallId, Profile};
use proto::v3lockpb::{LockRequest, LockResponse, UnlockRequest, UnlockResponse};
use proto::{Code, Status, method};

use crate::support::build::{bytes, get, get_range, status};
use crate::support::{S, TestCluster};

fn lock(lab: &mut TestCluster, at: usize, lease: i64) -> CallId {
    lab.begin_call(at, method::lock::LOCK, &LockRequest { name: bytes("job"), lease })
}

fn unlock(lab: &mut TestCluster, at: usize, key: &bytes::Bytes) -> Result<UnlockResponse, Status> {
    lab.call(at, method::lock::UNLOCK, &UnlockRequest { key: key.clone() })
}

fn is_waiting(lab: &mut TestCluster, call: CallId) -> bool {
    lab.poll_response::<LockResponse>(call).is_none()
}

#[test]
fn the_first_caller_gets_the_lock_with_a_key_named_by_its_lease() {
    let mut lab = TestCluster::new(1);
    let lease = lab.grant(0, 0x1f, 60);
    let call = lock(&mut lab, 0, lease);
    let held: LockResponse = lab.await_response(call).unwrap();
    assert_eq!(held.key, "job/1f");
    let header = held.header.unwrap();
    assert_eq!((header.revision, header.member_id), (2, lab.members[0].id));
    let kv = lab.range(0, &get("job/1f")).kvs.remove(0);
    assert_eq!((kv.value.len(), kv.lease, kv.create_revision), (0, 0x1f, 2));
}

#[test]
fn a_session_that_holds_the_lock_holds_it_again() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, 1, 60);
    for _ in 0..2 {
        let call = lock(&mut lab, 0, 1);
        assert_eq!(lab.await_response::<LockResponse>(call).unwrap().key, "job/1");
    }
    assert_eq!(lab.range(0, &get_range("job/", "job0")).header.unwrap().revision, 2);
}

#[test]
fn waiters_get_the_lock_in_arrival_order() {
    let mut lab = TestCluster::new(3);
    for lease in 1..=3 {
        lab.grant(0, lease, 60);
    }
    let calls: Vec<CallId> = (1..=3)
        .map(|lease| {
            let call = lock(&mut lab, lease as usize - 1, lease);
            lab.run_for(S);
            call
        })
        .collect();
    let first: LockResponse = lab.await_response(calls[0]).unwrap();
    assert!(is_waiting(&mut lab, calls[1]) && is_waiting(&mut lab, calls[2]));
    unlock(&mut lab, 2, &first.key).unwrap();
    let second: LockResponse = lab.await_response(calls[1]).unwrap();
    assert_eq!(second.key, "job/2");
    lab.run_for(S);
    assert!(is_waiting(&mut lab, calls[2]));
    unlock(&mut lab, 0, &second.key).unwrap();
    let third: LockResponse = lab.await_response(calls[2]).unwrap();
    assert_eq!(third.key, "job/3");
    // The header is from the final check of the waiter's own key.
    assert_eq!(third.header.unwrap().revision, 6);
}

#[test]
fn the_lock_passes_on_when_its_holders_lease_ends() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, 1, 5);
    lab.grant(0, 2, 60);
    let first = lock(&mut lab, 0, 1);
    lab.await_response::<LockResponse>(first).unwrap();
    let second = lock(&mut lab, 0, 2);
    lab.run_for(2 * S);
    assert!(is_waiting(&mut lab, second));
    lab.run_for(5 * S);
    assert_eq!(lab.await_response::<LockResponse>(second).unwrap().key, "job/2");
}

#[test]
fn issue_9921_a_waiter_whose_lease_expired_fails_when_its_turn_comes_since_3_5() {
    let expired = status(Code::Unknown, "mutex: session is expired");
    for (profile, expected) in [(Profile::V3_4, Ok(())), (Profile::V3_5, Err(expired))] {
        let mut lab = TestCluster::with_config(1, |config| config.profile = profile);
        lab.grant(0, 1, 60);
        lab.grant(0, 2, 3);
        let first = lock(&mut lab, 0, 1);
        let held: LockResponse = lab.await_response(first).unwrap();
        let second = lock(&mut lab, 0, 2);
        lab.run_for(6 * S);
        assert!(is_waiting(&mut lab, second));
        unlock(&mut lab, 0, &held.key).unwrap();
        assert_eq!(lab.await_response::<LockResponse>(second).map(drop), expected);
    }
}

#[test]
fn a_waiter_that_goes_away_leaves_no_key() {
    let mut lab = TestCluster::new(1);
    for lease in 1..=3 {
        lab.grant(0, lease, 60);
    }
    let first = lock(&mut lab, 0, 1);
    let held: LockResponse = lab.await_response(first).unwrap();
    let second = lock(&mut lab, 0, 2);
    lab.run_for(S);
    let third = lock(&mut lab, 0, 3);
    lab.run_for(S);
    lab.cancel(second);
    lab.run_for(S);
    assert_eq!(lab.range(0, &get("job/2")).count, 0);
    assert!(is_waiting(&mut lab, second) && is_waiting(&mut lab, third));
    unlock(&mut lab, 0, &held.key).unwrap();
    assert_eq!(lab.await_response::<LockResponse>(third).unwrap().key, "job/3");
}

#[test]
fn without_a_lease_the_server_grants_an_unrenewed_60_s_one() {
    let mut lab = TestCluster::new(1);
    let call = lock(&mut lab, 0, 0);
    let held: LockResponse = lab.await_response(call).unwrap();
    let key = String::from_utf8(held.key.to_vec()).unwrap();
    let lease = lab.range(0, &get(&key)).kvs[0].lease;
    assert_eq!(key, format!("job/{lease:x}"));
    assert_eq!(lab.time_to_live(0, lease).granted_ttl, 60);
    lab.run_for(62 * S);
    assert_eq!(lab.range(0, &get(&key)).count, 0);
}

#[test]
fn errors_come_without_their_codes() {
    let mut lab = TestCluster::new(1);
    let call = lock(&mut lab, 0, 77);
    let lost = status(Code::Unknown, "etcdserver: requested lease not found");
    assert_eq!(lab.await_response::<LockResponse>(call), Err(lost));
    let empty = status(Code::Unknown, "etcdserver: key is not provided");
    assert_eq!(unlock(&mut lab, 0, &bytes("")), Err(empty));
    // Unlocking a lock that is not held deletes nothing.
    assert_eq!(unlock(&mut lab, 0, &bytes("x")).unwrap().header.unwrap().revision, 1);
}

#[test]
fn a_negative_lease_id_is_formatted_as_in_go() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, -31, 60);
    let call = lock(&mut lab, 0, -31);
    assert_eq!(lab.await_response::<LockResponse>(call).unwrap().key, "job/-1f");
}

#[test]
fn without_a_quorum_the_lock_times_out() {
    let mut lab = TestCluster::new(3);
    let at = lab.leader();
    lab.grant(at, 1, 60);
    lab.isolate(at);
    let call = lock(&mut lab, at, 1);
    let result = lab.await_response::<LockResponse>(call).unwrap_err();
    assert_eq!(result.code, Code::Unknown);
    assert!(result.message.starts_with("etcdserver: request timed out"), "{result}");
}

#[test]
fn a_waiter_survives_a_change_of_the_leader() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 1, 60);
    lab.grant(0, 2, 60);
    let leader = lab.leader();
    let waits = lab.follower();
    let first = lock(&mut lab, waits, 1);
    let held: LockResponse = lab.await_response(first).unwrap();
    let second = lock(&mut lab, waits, 2);
    lab.run_for(S);
    lab.kill(leader);
    lab.settle();
    unlock(&mut lab, waits, &held.key).unwrap();
    assert_eq!(lab.await_response::<LockResponse>(second).unwrap().key, "job/2");
}

#[test]
fn a_key_that_others_put_into_the_queue_is_waited_for_too() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, 1, 60);
    lab.put(0, "job/stranger", "");
    let call = lock(&mut lab, 0, 1);
    lab.run_for(S);
    assert!(is_waiting(&mut lab, call));
    unlock(&mut lab, 0, &bytes("job/stranger")).unwrap();
    lab.await_response::<LockResponse>(call).unwrap();
}
