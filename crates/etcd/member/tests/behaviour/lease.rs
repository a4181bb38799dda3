//! Leases in a cluster.

use proto::etcdserverpb::{
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveResponse, LeaseLeasesRequest,
    LeaseLeasesResponse, PutResponse, RangeRequest,
};
use proto::{error, method};

use crate::support::build::{get, get_range, keep_alive, put_leased, require_leader};
use crate::support::{S, TestCluster};

fn put_with_lease(lab: &mut TestCluster, key: &str, lease: i64) {
    let _: PutResponse = lab.call(0, method::kv::PUT, &put_leased(key, "v", lease)).unwrap();
}

/// Renews once on a new stream and returns the TTL in the response.
pub(super) fn renew(lab: &mut TestCluster, at: usize, lease: i64) -> i64 {
    let call = lab.open_stream(at, method::lease::LEASE_KEEP_ALIVE);
    lab.send_message(call, &keep_alive(lease));
    lab.close_send(call);
    lab.await_response::<LeaseKeepAliveResponse>(call).unwrap();
    let responses: Vec<LeaseKeepAliveResponse> = lab.receive_messages(call);
    assert_eq!((responses.len(), responses[0].id), (1, lease));
    responses[0].ttl
}

#[test]
fn a_grant_is_validated_and_raised_to_the_minimum_ttl() {
    let mut lab = TestCluster::new(1);
    let mut grant = |id, ttl| {
        let request = LeaseGrantRequest { id, ttl };
        lab.call::<LeaseGrantResponse>(0, method::lease::LEASE_GRANT, &request)
    };
    assert!(grant(0, 60).unwrap().id > 0);
    assert_eq!(grant(7, 1).unwrap().ttl, 2);
    assert_eq!(grant(8, -5).unwrap().ttl, 2);
    assert_eq!(grant(7, 60), Err(error::lease_exists()));
    assert_eq!(grant(9, 9_000_000_001), Err(error::lease_ttl_too_large()));
}

#[test]
fn an_expired_lease_deletes_its_keys_in_one_revision() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 5);
    for key in ["a", "b", "c"] {
        put_with_lease(&mut lab, key, 7);
    }
    lab.put(1, "b", "stays");
    lab.run_for(4 * S);
    assert_eq!(lab.range(0, &get_range("a", "z")).count, 3);
    lab.run_for(3 * S);
    let range = lab.range(2, &get_range("a", "z"));
    assert_eq!((range.count, range.header.unwrap().revision), (1, 6));
    assert_eq!(lab.time_to_live(1, 7).ttl, -1);
}

#[test]
fn only_a_leader_ends_a_lease() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 2);
    put_with_lease(&mut lab, "a", 7);
    let isolated = lab.follower();
    for at in (0..3).filter(|at| *at != isolated) {
        lab.kill(at);
    }
    lab.run_for(20 * S);
    let request = RangeRequest { serializable: true, ..get("a") };
    assert_eq!(lab.range(isolated, &request).count, 1);
}

#[test]
fn a_lease_is_kept_alive_through_any_member() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 3);
    for _ in 0..6 {
        lab.run_for(2 * S);
        for at in 0..3 {
            assert_eq!(renew(&mut lab, at, 7), 3);
        }
    }
    lab.run_for(5 * S);
    assert_eq!(renew(&mut lab, 0, 7), 0);
}

#[test]
fn renewing_an_expired_lease_responds_after_its_revocation() {
    // Try several times after the expiry, including before the check that revokes the lease.
    for wait_us in (0..10).map(|n| 2 * S + 1 + n * S / 16) {
        let mut lab = TestCluster::new(3);
        lab.grant(0, 7, 2);
        put_with_lease(&mut lab, "a", 7);
        lab.run_for(wait_us);
        let at = lab.follower();
        assert_eq!(renew(&mut lab, at, 7), 0);
        assert_eq!(lab.get(0, "a"), None, "the revoke came first");
    }
}

#[test]
fn renewals_on_one_stream_are_answered_one_after_the_other() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 5);
    let at = lab.follower();
    let call = lab.open_stream(at, method::lease::LEASE_KEEP_ALIVE);
    for lease in [7, 8, 7] {
        lab.send_message(call, &keep_alive(lease));
    }
    let responses: Vec<LeaseKeepAliveResponse> = lab.receive_messages(call);
    let ttls: Vec<_> = responses.iter().map(|r| (r.id, r.ttl)).collect();
    assert_eq!(ttls, [(7, 5), (8, 0), (7, 5)]);
    assert!(responses.iter().all(|r| r.header.unwrap().member_id == lab.members[at].id));
}

#[test]
fn a_renewal_survives_a_change_of_the_leader() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 10);
    let leader = lab.leader();
    let at = lab.follower();
    lab.kill(leader);
    // The leader's failure is not detected yet, or there is no leader: the renewal waits for the
    // next.
    assert_eq!(renew(&mut lab, at, 7), 10);
}

#[test]
fn a_new_leader_resets_every_lease_to_its_full_ttl() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 6);
    put_with_lease(&mut lab, "a", 7);
    lab.run_for(5 * S);
    let old = lab.leader();
    lab.kill(old);
    lab.run_until(10 * S, |lab| lab.leader_if_any().is_some_and(|at| at != old));
    let at = lab.leader();
    // The lease gets its full TTL plus one election timeout.
    lab.run_for(6 * S);
    let ttl = lab.time_to_live(at, 7).ttl;
    assert!((0..=1).contains(&ttl), "{ttl}");
    assert_eq!(lab.get(at, "a").as_deref(), Some("v"));
    lab.run_for(2 * S);
    assert_eq!(lab.get(at, "a"), None);
}

#[test]
fn with_checkpoints_a_new_leader_knows_how_much_is_left() {
    for (lease_checkpoint, left) in [(true, 690..=705), (false, 990..=1001)] {
        let mut lab =
            TestCluster::with_config(3, |config| config.lease_checkpoint = lease_checkpoint);
        lab.grant(0, 7, 1000);
        lab.run_for(301 * S);
        let old = lab.leader();
        lab.kill(old);
        lab.run_until(10 * S, |lab| lab.leader_if_any().is_some_and(|at| at != old));
        let at = lab.leader();
        let ttl = lab.time_to_live(at, 7).ttl;
        assert!(left.contains(&ttl), "checkpoints {lease_checkpoint}: {ttl}");
    }
}

#[test]
fn every_member_reports_the_leaders_remaining_ttl() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 60);
    put_with_lease(&mut lab, "b", 7);
    put_with_lease(&mut lab, "a", 7);
    lab.run_for(10 * S);
    for at in 0..3 {
        let left = lab.time_to_live(at, 7);
        assert_eq!((left.granted_ttl, left.keys.len()), (60, 2));
        assert!((48..=50).contains(&left.ttl), "{}", left.ttl);
        assert_eq!(left.header.unwrap().member_id, lab.members[at].id);
        let lost = lab.time_to_live(at, 8);
        assert_eq!((lost.ttl, lost.granted_ttl), (-1, 0));
    }
}

#[test]
fn leases_are_listed_and_revoked() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 60);
    lab.grant(1, 8, 30);
    put_with_lease(&mut lab, "a", 7);
    let listed: LeaseLeasesResponse =
        lab.call(0, method::lease::LEASE_LEASES, &LeaseLeasesRequest {}).unwrap();
    let mut ids: Vec<i64> = listed.leases.iter().map(|lease| lease.id).collect();
    ids.sort_unstable();
    assert_eq!(ids, [7, 8]);
    assert_eq!(lab.revoke(2, 7).unwrap().header.unwrap().revision, 3);
    assert_eq!(lab.revoke(0, 7), Err(error::lease_not_found()));
    // A lease without keys takes no revision.
    assert_eq!(lab.revoke(0, 8).unwrap().header.unwrap().revision, 3);
}

#[test]
fn leases_survive_a_restart_with_their_keys() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, 7, 5);
    put_with_lease(&mut lab, "a", 7);
    lab.restart(0);
    lab.run_until(5 * S, |lab| lab.leader_if_any().is_some());
    assert_eq!(lab.get(0, "a").as_deref(), Some("v"));
    lab.run_for(8 * S);
    assert_eq!(lab.get(0, "a"), None);
}

#[test]
fn a_keep_alive_stream_requiring_a_leader_ends_without_one() {
    let mut lab = TestCluster::new(3);
    lab.grant(0, 7, 60);
    let at = lab.follower();
    let call = lab.open_stream_as(&require_leader(), at, method::lease::LEASE_KEEP_ALIVE);
    lab.run_for(S);
    lab.isolate(at);
    let result = lab.await_response::<LeaseKeepAliveResponse>(call);
    assert_eq!(result, Err(error::no_leader()));
}
