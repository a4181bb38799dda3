//! Requests at a member whose state lags behind what a client has already been told.

use member::{Input, MemberBug, Output, Profile};
use primitives::MessageKind;
use proto::etcdserverpb::{
    AuthenticateRequest, AuthenticateResponse, CompactionRequest, CompactionResponse,
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveResponse, PutResponse, RangeResponse,
};
use proto::{Status, error, method};
use serde_json::json;

use super::auth::{add_role_as, enable_auth, put_as};
use super::gateway::{call_at, post_at, response};
use super::lease::renew;
use super::track_record::{cluster, revisions};
use crate::support::build::{get, keep_alive, put, with_token};
use crate::support::{S, TestCluster};

const MS: u64 = 1_000;
const WAL: &str = "member/wal/0000000000000000-0000000000000000.wal";

fn cluster_with_bug(bug: Option<MemberBug>) -> TestCluster {
    let mut lab = TestCluster::unstarted(3, |config| {
        (config.profile, config.planted) = (Profile::V3_7, bug);
    });
    (0..3).for_each(|at| lab.start(at));
    lab.settle();
    lab
}

/// The TTL of one renewal, or the error that ends its stream.
fn try_renew(lab: &mut TestCluster, at: usize, lease: i64) -> Result<i64, Status> {
    let call = lab.open_stream(at, method::lease::LEASE_KEEP_ALIVE);
    lab.send_message(call, &keep_alive(lease));
    lab.close_send(call);
    lab.await_response::<LeaseKeepAliveResponse>(call)?;
    Ok(lab.receive_messages::<LeaseKeepAliveResponse>(call)[0].ttl)
}

#[test]
fn issue_13675_a_leader_with_a_slower_disk_knows_a_lease_that_a_follower_has_granted() {
    for (bug, ttl) in [(None, 60), (Some(MemberBug::LeaseBeforeApply), 0)] {
        let mut lab = cluster_with_bug(bug);
        let leader = lab.leader();
        let follower = lab.follower();
        lab.members[leader].sync_us = 90 * MS;
        lab.grant(follower, 7, 60);
        assert_eq!(renew(&mut lab, follower, 7), ttl);
        lab.grant(follower, 8, 60);
        assert_eq!(lab.time_to_live(follower, 8).granted_ttl, ttl);
    }
}

#[test]
fn pr_20813_no_renewal_succeeds_after_a_revocation() {
    let mut lab = cluster(3, Profile::V3_7);
    let leader = lab.leader();
    let follower = lab.follower();
    lab.grant(leader, 7, 60);
    lab.members[leader].sync_us = 90 * MS;
    lab.revoke(follower, 7).unwrap();
    assert_eq!(renew(&mut lab, leader, 7), 0);
}

#[test]
fn pr_17705_a_new_leader_knows_the_last_lease_of_its_predecessor() {
    for (bug, ttl) in [(None, 60), (Some(MemberBug::LessorPromotedEarly), 0)] {
        let mut lab = cluster_with_bug(bug);
        let leader = lab.leader();
        let follower = lab.follower();
        let grant = LeaseGrantRequest { id: 7, ttl: 60 };
        // Only one follower gets the entry, and it never learns that the entry is committed.
        lab.partition(leader, 3 - leader - follower);
        lab.hold(leader, follower);
        let call = lab.begin_call(leader, method::lease::LEASE_GRANT, &grant);
        lab.run_for(10 * MS);
        lab.release_up_to(leader, follower, MessageKind::Append);
        lab.await_response::<LeaseGrantResponse>(call).unwrap();
        lab.kill(leader);
        assert_eq!(renew(&mut lab, follower, 7), ttl);
    }
}

#[test]
fn issue_15247_a_stalled_leader_renews_no_lease_that_its_successor_has_revoked() {
    let refused = Err("not a primary lessor".to_string());
    for (bug, expected) in [(None, refused), (Some(MemberBug::StalledLeaderRenews), Ok(600))] {
        let mut lab = cluster_with_bug(bug);
        let old = lab.leader();
        let follower = lab.follower();
        lab.grant(old, 7, 600);
        lab.members[old].sync_us = 100 * S;
        lab.isolate(old);
        lab.begin_call(old, method::kv::PUT, &put("a", "stalls"));
        lab.run_for(5 * S);
        lab.revoke(follower, 7).unwrap();
        assert_eq!(try_renew(&mut lab, old, 7).map_err(|status| status.message), expected);
    }
}

#[test]
fn a_leader_that_was_paused_renews_once_a_quorum_has_confirmed_it() {
    for is_isolated in [false, true] {
        let mut lab = cluster(3, Profile::V3_7);
        let leader = lab.leader();
        lab.grant(leader, 7, 60);
        lab.pause(leader);
        lab.run_for(S / 2);
        if is_isolated {
            lab.isolate(leader);
        }
        lab.resume(leader);
        let expected = if is_isolated { Err(error::no_leader()) } else { Ok(60) };
        assert_eq!(try_renew(&mut lab, leader, 7), expected);
    }
}

#[test]
fn only_the_new_leader_blames_a_timeout_on_its_predecessor() {
    let mut lab = cluster(3, Profile::V3_7);
    let old = lab.leader();
    lab.kill(old);
    let calls = [1, 2]
        .map(|step| (old + step) % 3)
        .map(|at| (at, lab.begin_call(at, method::kv::PUT, &put("a", "1"))));
    for (at, call) in calls {
        let error = lab.await_response::<PutResponse>(call).unwrap_err();
        assert!(at == lab.leader() || error == error::timeout(), "{error}");
    }
}

#[test]
fn a_forced_new_cluster_keeps_the_entries_that_are_in_the_database() {
    for (bug, is_equal) in [(None, true), (Some(MemberBug::ForceNewClusterAtWalCommit), false)] {
        let mut lab = cluster_with_bug(bug);
        let survivor = lab.leader();
        lab.put(survivor, "a", "1");
        let synced = lab.members[survivor].disk.files[WAL].clone();
        lab.stop(survivor);
        // The power cut takes the commit index, which was not synced.
        let mut log = wal::read_all(&synced).unwrap();
        let mut bytes = synced;
        log.hard_state.commit = log.entries.len() as u64 - 1;
        wal::Encoder::new(log.crc).encode_state(&log.hard_state, &mut bytes);
        lab.members[survivor].disk.files.insert(WAL.into(), bytes);
        (0..3).filter(|at| *at != survivor).for_each(|at| lab.kill(at));
        lab.disable_digest_checks();
        lab.members[survivor].config.force_new_cluster = true;
        lab.start(survivor);
        lab.members[survivor].config.force_new_cluster = false;
        lab.settle();
        let new = lab.join(survivor, false);
        assert_eq!(lab.get(survivor, "a") == lab.get(new, "a"), is_equal);
    }
}

#[test]
fn a_snapshot_has_no_database_that_is_ahead_of_it() {
    let mut lab = TestCluster::with_config(3, |config| {
        (config.snapshot_count, config.snapshot_catchup_entries) = (20, 2);
    });
    let leader = lab.leader();
    let behind = lab.follower();
    lab.kill(behind);
    for _ in 0..25 {
        lab.put(leader, "a", "1");
    }
    let applied = lab.status(leader).applied;
    lab.kill(3 - leader - behind);
    lab.stop(leader);
    let mut bytes = lab.members[leader].disk.files[WAL].clone();
    let mut log = wal::read_all(&bytes).unwrap();
    log.hard_state.commit = applied - 2;
    wal::Encoder::new(log.crc).encode_state(&log.hard_state, &mut bytes);
    lab.members[leader].disk.files.insert(WAL.into(), bytes);
    lab.disable_digest_checks();
    lab.start(leader);
    lab.start(behind);
    lab.run_until(30 * S, |lab| lab.status(behind).applied > 20);
    let files = &lab.members[behind].disk.files;
    let snapshots =
        files.keys().filter_map(|name| wal::parse_snap_file_name(name.rsplit('/').next()?));
    assert_eq!(snapshots.map(|(_, index)| index).max(), Some(applied));
}

#[test]
fn a_log_that_ends_before_the_database_is_refused() {
    let mut lab = cluster(1, Profile::V3_7);
    let short = lab.members[0].disk.files[WAL].clone();
    let last = lab.status(0).last_index;
    lab.put(0, "a", "1");
    lab.deliver_input(0, Input::Commit);
    lab.stop(0);
    lab.members[0].disk.files.insert(WAL.into(), short);
    lab.allows_fatal = true;
    lab.start(0);
    lab.run_for(S);
    let reason = format!("consistent index {} exceeds the last WAL entry index {last}", last + 1);
    assert!(matches!(&lab.members[0].exit, Some(Output::Fatal(it)) if it.message == reason));
}

#[test]
fn the_gateway_waits_for_the_login_of_a_new_token() {
    let mut lab = cluster(3, Profile::V3_7);
    enable_auth(&mut lab);
    let leader = lab.leader();
    let follower = lab.follower();
    lab.members[follower].sync_us = 90 * MS;
    let requests = [
        ("kv/range", json!({"key": "YQ==", "serializable": true})),
        ("lease/keepalive", json!({"ID": 7})),
        ("watch", json!({"create_request": {"key": "YQ=="}})),
        ("maintenance/snapshot", json!({})),
    ];
    for (path, body) in requests {
        let token = lab.log_in(leader, "root", "r").unwrap().token.unwrap();
        let call = post_at(&mut lab, follower, &format!("{path} -H Authorization:{token}"), &body);
        let (status, values) = response(&mut lab, call).unwrap();
        assert!(status == 200 && !values[0].to_string().contains("token"), "{path}: {values:?}");
    }
}

#[test]
fn a_token_of_another_cluster_holds_up_neither_a_login_nor_a_call_without_auth() {
    let mut lab = cluster(1, Profile::V3_7);
    let stale = with_token("abcdefghijklmnop.99999");
    put_as(&mut lab, &stale, 0, "a").unwrap();
    enable_auth(&mut lab);
    let login = AuthenticateRequest { name: "root".into(), password: "r".into() };
    lab.call_as::<AuthenticateResponse>(&stale, 0, method::auth::AUTHENTICATE, &login).unwrap();
}

#[test]
fn a_linearizable_read_identifies_its_caller_after_it_has_caught_up() {
    let mut lab = cluster(3, Profile::V3_7);
    let (root, alice) = enable_auth(&mut lab);
    let leader = lab.leader();
    let follower = lab.follower();
    lab.run_for(S);
    lab.members[follower].sync_us = 90 * MS;
    add_role_as(&mut lab, &root, leader, "new");
    lab.call_as::<RangeResponse>(&alice, follower, method::kv::RANGE, &get("a")).unwrap();
}

#[test]
fn members_of_two_releases_agree_about_a_users_compaction() {
    let mut lab = cluster(3, Profile::V3_5);
    lab.stop(2);
    lab.members[2].config.profile = Profile::V3_6;
    lab.start(2);
    lab.settle();
    let (root, alice) = enable_auth(&mut lab);
    for _ in 0..2 {
        put_as(&mut lab, &alice, 0, "a").unwrap();
    }
    let mut compact = |at| {
        let request = CompactionRequest { revision: 3, physical: true };
        lab.call_as::<CompactionResponse>(&alice, at, method::kv::COMPACT, &request).map(drop)
    };
    assert_eq!([compact(2), compact(0)], [Err(error::permission_denied()), Ok(())]);
    assert_eq!(revisions(&mut lab), [3; 3]);
    let old = proto::etcdserverpb::RangeRequest { revision: 2, ..get("a") };
    for at in 0..3 {
        let read = lab.call_as::<RangeResponse>(&root, at, method::kv::RANGE, &old);
        assert_eq!(read, Err(error::compacted()));
    }
}

#[test]
fn the_gateway_moves_the_leadership_at_once() {
    let mut lab = cluster(3, Profile::V3_7);
    let leader = lab.leader();
    let follower = lab.follower();
    let body = json!({"targetID": lab.members[follower].id.to_string()});
    assert_eq!(call_at(&mut lab, leader, "maintenance/transfer-leadership", &body).0, 200);
    assert_eq!(lab.leader(), follower);
}
