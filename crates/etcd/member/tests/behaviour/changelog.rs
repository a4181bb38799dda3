//! The fixes in the changelogs of etcd 3.4 to 3.7 that concern leases, watches, transactions,
//! authentication, membership or recovery. Each test is named after its pull requests; a fix that
//! went into several releases has the number of its oldest. `track_record.rs` and `lagging.rs` have
//! those with an issue of their own: 11888, 13908, 14177, 14410, 14733, 15520, 15697, 17465, 17610,
//! 17705, 17864, 19251, 20291, 20659, 20813, 21385, 21423 and 21432.
//!
//! These cannot apply:
//!
//! - Races, deadlocks and leaks of goroutines, since a member has one thread: 11731, 11817, 13501,
//!   13541, 14150, 18785, 20065.
//! - bbolt's transactions, buffers and temporary files, and file locks: 11308, 11613, 13713, 17208,
//!   17230, 18843, 18855.
//! - Panics while logging or after a cancelled context: 12106, 12197, 14110, 14900, 18799.
//! - Two copies of the membership that drift apart, since there is one: 13348, 20995.
//! - Joint consensus (11003), which etcd's server does not use; the limit on a forwarded renewal's
//!   body (22161), which is a peer message here; the priority of revocations (20492), which is behind
//!   a feature gate.

use member::{MemberConfig, Profile};
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{
    AuthRoleAddRequest, AuthRoleAddResponse, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse,
    MemberPromoteRequest, MemberPromoteResponse, PutRequest, RequestOp, TxnResponse,
    WatchCreateRequest, WatchResponse,
};
use proto::{Code, Metadata, error, method};

use super::auth::{enable_auth, put_as};
use super::lease::renew;
use super::membership::{add, list, promote, update};
use super::track_record::{cluster, revisions, snapshot_often};
use super::watch::{open, receive_events, watch_from};
use crate::support::build::{bytes, put, put_leased, put_op, txn_then, watch};
use crate::support::{S, TestCluster};

fn nested(op: RequestOp) -> RequestOp {
    RequestOp { request: Some(Request::RequestTxn(txn_then(vec![op]))) }
}

fn learners(lab: &mut TestCluster, at: usize) -> Vec<bool> {
    list(lab, at).members.iter().map(|member| member.is_learner).collect()
}

/// Enough writes for a snapshot, with `snapshot_often`.
fn write_a_snapshot(lab: &mut TestCluster, caller: &Metadata) {
    for _ in 0..30 {
        put_as(lab, caller, lab.leader(), "a").unwrap();
    }
}

fn force_new_cluster(lab: &mut TestCluster) {
    (0..lab.members.len()).for_each(|at| lab.kill(at));
    lab.forget_digests();
    lab.members[0].config.force_new_cluster = true;
    lab.start(0);
    lab.settle();
}

#[test]
fn pr_9399_14239_leases_with_extreme_ttls_and_negative_ids_survive_a_restart() {
    let mut lab = TestCluster::with_config(1, snapshot_often);
    lab.grant(0, -7, 60);
    lab.grant(0, 8, 9_000_000_000);
    write_a_snapshot(&mut lab, &Metadata::default());
    lab.restart(0);
    lab.settle();
    assert_eq!([-7, 8].map(|id| renew(&mut lab, 0, id)), [60, 9_000_000_000]);
}

#[test]
fn pr_10686_10693_expired_leases_are_revoked_whatever_else_is_renewed() {
    let mut lab = cluster(3, Profile::V3_4);
    for id in 1..=20 {
        lab.grant(0, id, 3);
        lab.call::<proto::etcdserverpb::PutResponse>(
            0,
            method::kv::PUT,
            &put_leased(&format!("k{id}"), "v", id),
        )
        .unwrap();
    }
    for _ in 0..6 {
        renew(&mut lab, 0, 1);
        lab.run_for(S);
    }
    let alive: Vec<i64> = (1..=20).filter(|id| lab.get(0, &format!("k{id}")).is_some()).collect();
    assert_eq!(alive, [1]);
}

#[test]
fn pr_14253_a_checkpoint_outlasts_two_changes_of_the_leader() {
    let mut lab = TestCluster::with_config(3, |config| config.lease_checkpoint = true);
    lab.grant(0, 7, 1_000);
    lab.run_for(310 * S);
    for _ in 0..2 {
        lab.restart(lab.leader());
        lab.settle();
        assert!(lab.time_to_live(0, 7).ttl < 710);
    }
}

#[test]
fn pr_18440_a_renewal_at_an_active_leader_needs_no_quorum() {
    let mut lab = cluster(3, Profile::V3_7);
    let leader = lab.leader();
    lab.grant(leader, 7, 60);
    lab.isolate(leader);
    assert_eq!(renew(&mut lab, leader, 7), 60);
}

#[test]
fn pr_15814_the_keys_of_a_lease_need_read_permission_since_3_6() {
    for (profile, expected) in
        [(Profile::V3_5, Ok(1)), (Profile::V3_6, Err(error::permission_denied()))]
    {
        let mut lab = cluster(1, profile);
        lab.grant(0, 7, 600);
        lab.call::<proto::etcdserverpb::PutResponse>(0, method::kv::PUT, &put_leased("z", "v", 7))
            .unwrap();
        let (_, alice) = enable_auth(&mut lab);
        let request = LeaseTimeToLiveRequest { id: 7, keys: true };
        let answer = lab.call_as::<LeaseTimeToLiveResponse>(
            &alice,
            0,
            method::lease::LEASE_TIME_TO_LIVE,
            &request,
        );
        assert_eq!(answer.map(|it| it.keys.len()), expected);
    }
}

#[test]
fn pr_9281_9775_17567_a_watch_without_events_gets_progress_after_a_snapshot() {
    let mut lab = TestCluster::with_config(3, |config: &mut MemberConfig| {
        snapshot_often(config);
        config.watch_progress_interval_us = S;
    });
    let follower = lab.follower();
    let quiet = open(
        &mut lab,
        follower,
        WatchCreateRequest { progress_notify: true, ..watch_from("quiet", 1) },
    );
    let busy = open(&mut lab, follower, watch_from("a", 0));
    lab.isolate(follower);
    write_a_snapshot(&mut lab, &Metadata::default());
    lab.heal();
    lab.settle();
    assert_eq!((lab.snapshots_sent, receive_events(&mut lab, busy).len()), (1, 30));
    let responses: Vec<WatchResponse> = lab.receive_messages(quiet);
    assert_eq!(responses.last().unwrap().header.unwrap().revision, 31);
}

#[test]
fn pr_20711_a_watch_on_a_negative_revision_is_refused_since_3_6() {
    let mut lab = cluster(1, Profile::V3_6);
    let call = open(&mut lab, 0, watch_from("a", -1));
    let response: WatchResponse = lab.receive_messages(call).remove(0);
    assert_eq!((response.canceled, response.cancel_reason), (true, error::compacted().message));
}

#[test]
fn pr_14548_14562_a_denied_watch_leaves_watcher_0_alone_and_an_open_end_needs_permission() {
    let mut lab = cluster(1, Profile::V3_7);
    let (root, alice) = enable_auth(&mut lab);
    let call = lab.open_stream_as(&alice, 0, method::watch::WATCH);
    lab.send_message(call, &watch(watch_from("a", 0)));
    lab.send_message(
        call,
        &watch(WatchCreateRequest { range_end: bytes("\0"), ..watch_from("a", 0) }),
    );
    for key in ["z", "a"] {
        put_as(&mut lab, &root, 0, key).unwrap();
    }
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    let seen =
        Vec::from_iter(responses.iter().map(|it| (it.watch_id, it.canceled, it.events.len())));
    assert_eq!(seen, [(0, false, 0), (-1, true, 0), (0, false, 1)]);
}

#[test]
fn pr_21683_21688_cve_2026_33343_nested_operations_need_permission() {
    for profile in Profile::ALL {
        let mut lab = cluster(1, profile);
        lab.grant(0, 7, 600);
        lab.call::<proto::etcdserverpb::PutResponse>(0, method::kv::PUT, &put_leased("z", "v", 7))
            .unwrap();
        let (_, alice) = enable_auth(&mut lab);
        let op = |put: PutRequest| nested(RequestOp { request: Some(Request::RequestPut(put)) });
        for put in
            [put("z", "v"), PutRequest { prev_kv: true, ..put("z", "v") }, put_leased("a", "v", 7)]
        {
            let answer =
                lab.call_as::<TxnResponse>(&alice, 0, method::kv::TXN, &txn_then(vec![op(put)]));
            assert_eq!(answer, Err(error::permission_denied()), "{profile:?}");
        }
    }
}

#[test]
fn pr_22167_nested_puts_count_against_the_quota_since_3_6() {
    for (profile, is_refused) in [(Profile::V3_4, false), (Profile::V3_7, true)] {
        let mut lab = TestCluster::with_config(1, |config| {
            (config.profile, config.quota_backend_bytes) = (profile, 100_000);
        });
        let txn = txn_then(vec![nested(put_op("a", &"v".repeat(200_000)))]);
        assert_eq!(lab.txn(0, &txn).err() == Some(error::no_space()), is_refused);
    }
}

#[test]
fn pr_10907_a_role_needs_a_name() {
    let request = AuthRoleAddRequest::default();
    let answer =
        cluster(1, Profile::V3_4).call::<AuthRoleAddResponse>(0, method::auth::ROLE_ADD, &request);
    assert_eq!(answer.unwrap_err().code, Code::InvalidArgument);
}

#[test]
fn pr_13206_13933_13946_14649_a_snapshot_brings_permissions_and_logins_that_work() {
    let mut lab = TestCluster::with_config(3, snapshot_often);
    lab.isolate(2);
    lab.run_for(5 * S);
    let (root, _) = enable_auth(&mut lab);
    write_a_snapshot(&mut lab, &root);
    lab.heal();
    for _ in 0..2 {
        lab.settle();
        let alice = lab.log_in(2, "alice", "a").unwrap();
        put_as(&mut lab, &alice, 2, "a").unwrap();
        assert_eq!(put_as(&mut lab, &alice, 2, "z"), Err(error::permission_denied()));
        lab.restart(2);
    }
    assert_eq!((lab.snapshots_sent, revisions(&mut lab)), (1, vec![33; 3]));
}

#[test]
fn pr_21494_a_follower_promotes_a_learner_while_auth_is_on() {
    let mut lab = cluster(3, Profile::V3_7);
    let follower = lab.follower();
    let learner = lab.join(0, true);
    let (root, _) = enable_auth(&mut lab);
    let request = MemberPromoteRequest { id: lab.members[learner].id };
    lab.call_as::<MemberPromoteResponse>(
        &root,
        follower,
        method::cluster::MEMBER_PROMOTE,
        &request,
    )
    .unwrap();
}

#[test]
fn pr_9116_10822_19563_20387_20797_a_role_in_the_cluster_survives_restarts() {
    for snapshot_count in [10, 100_000] {
        let mut lab = TestCluster::with_config(1, |config| {
            (config.profile, config.snapshot_count) = (Profile::V3_7, snapshot_count);
        });
        let learner = lab.join(0, true);
        lab.kill(0);
        lab.run_for(10 * S);
        assert_eq!(lab.leader_if_any(), None);
        lab.start(0);
        lab.settle();
        let id = lab.members[learner].id;
        promote(&mut lab, 0, id).unwrap();
        write_a_snapshot(&mut lab, &Metadata::default());
        (0..2).for_each(|at| lab.restart(at));
        lab.settle();
        assert_eq!([0, 1].map(|at| learners(&mut lab, at)), [[false; 2], [false; 2]]);
    }
}

#[test]
fn pr_11640_15097_20051_only_a_started_learner_is_promoted() {
    let mut lab = cluster(1, Profile::V3_7);
    let id = add(&mut lab, 0, "http://10.0.0.9:2380", true).unwrap().member.unwrap().id;
    assert_eq!(promote(&mut lab, 0, id), Err(error::learner_not_ready()));
    assert_eq!(promote(&mut lab, 0, id + 1), Err(error::member_not_found()));
}

#[test]
fn pr_21737_an_update_does_not_promote_a_learner_since_3_6() {
    for (profile, count) in [(Profile::V3_5, 0), (Profile::V3_6, 1)] {
        let mut lab = cluster(1, profile);
        let id = add(&mut lab, 0, "http://10.0.0.9:2380", true).unwrap().member.unwrap().id;
        let members = update(&mut lab, id, &["http://10.0.0.8:2380"]).unwrap().members;
        assert_eq!(members.iter().filter(|it| it.is_learner).count(), count);
    }
}

#[test]
fn pr_21669_a_member_is_added_while_one_of_five_is_down_since_3_6() {
    for (profile, expected) in [(Profile::V3_5, Err(error::unhealthy())), (Profile::V3_6, Ok(()))] {
        let mut lab = cluster(5, profile);
        lab.kill(lab.follower());
        lab.settle();
        let leader = lab.leader();
        assert_eq!(add(&mut lab, leader, "http://10.0.0.9:2380", false).map(drop), expected);
    }
}

#[test]
fn pr_12288_20339_20896_a_forced_new_cluster_has_no_other_member_or_learner() {
    for has_snapshot in [false, true] {
        let mut lab = TestCluster::with_config(3, |config| {
            (config.profile, config.snapshot_count) = (Profile::V3_7, 25);
        });
        lab.join(0, true);
        if has_snapshot {
            write_a_snapshot(&mut lab, &Metadata::default());
        }
        for _ in 0..2 {
            force_new_cluster(&mut lab);
            assert_eq!(learners(&mut lab, 0), [false]);
        }
    }
}

#[test]
fn pr_14258_14269_a_read_during_an_election_is_answered_by_the_new_leader() {
    let mut lab = cluster(3, Profile::V3_7);
    lab.put(0, "a", "1");
    lab.kill(lab.leader());
    lab.run_until(10 * S, |lab| lab.leader_if_any().is_some());
    assert_eq!(lab.get(lab.leader(), "a").as_deref(), Some("1"));
}

#[test]
fn pr_17814_a_raft_message_for_another_member_is_ignored_since_3_6() {
    use protobuf::Message as _;
    use raft::eraftpb::{Message, MessageType};
    for (profile, is_ignored) in [(Profile::V3_5, false), (Profile::V3_6, true)] {
        let mut lab = cluster(3, profile);
        let from = lab.members[1].id;
        let heartbeat = Message {
            msg_type: MessageType::MsgHeartbeat,
            from,
            to: 7,
            term: 99,
            ..Message::default()
        };
        let bytes = heartbeat.write_to_bytes().unwrap().into();
        lab.deliver_input(0, member::Input::Peer { from, bytes });
        lab.run_for(S / 100);
        assert_eq!(lab.status(0).term < 99, is_ignored);
    }
}
