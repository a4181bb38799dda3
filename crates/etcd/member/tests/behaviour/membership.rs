//! Adding, removing, promoting and updating members.

use member::{MemberInfo, Membership, Output};
use proto::etcdserverpb::{
    MemberAddRequest, MemberAddResponse, MemberListRequest, MemberListResponse,
    MemberPromoteRequest, MemberPromoteResponse, MemberRemoveRequest, MemberRemoveResponse,
    MemberUpdateRequest, MemberUpdateResponse, PutResponse, RangeRequest, RangeResponse,
    StatusRequest, StatusResponse, WatchResponse,
};
use proto::{Code, Profile, Status, error, method};
use serde_json::Value;

use crate::support::build::{get, put, status};
use crate::support::{S, TestCluster, member_name, tables};

pub(super) fn add(
    lab: &mut TestCluster,
    at: usize,
    url: &str,
    is_learner: bool,
) -> Result<MemberAddResponse, Status> {
    let request = MemberAddRequest { peer_ur_ls: vec![url.into()], is_learner };
    lab.call(at, method::cluster::MEMBER_ADD, &request)
}

fn remove(lab: &mut TestCluster, at: usize, id: u64) -> Result<MemberRemoveResponse, Status> {
    lab.call(at, method::cluster::MEMBER_REMOVE, &MemberRemoveRequest { id })
}

pub(super) fn update(
    lab: &mut TestCluster,
    id: u64,
    urls: &[&str],
) -> Result<MemberUpdateResponse, Status> {
    let peer_ur_ls = urls.iter().map(|url| (*url).to_owned()).collect();
    lab.call(0, method::cluster::MEMBER_UPDATE, &MemberUpdateRequest { id, peer_ur_ls })
}

pub(super) fn promote(
    lab: &mut TestCluster,
    at: usize,
    id: u64,
) -> Result<MemberPromoteResponse, Status> {
    lab.call(at, method::cluster::MEMBER_PROMOTE, &MemberPromoteRequest { id })
}

pub(super) fn list(lab: &mut TestCluster, at: usize) -> MemberListResponse {
    let request = MemberListRequest { linearizable: true };
    lab.call(at, method::cluster::MEMBER_LIST, &request).unwrap()
}

fn not_enough_started_error() -> Status {
    status(Code::Unknown, &error::member_not_enough_started().message)
}

#[test]
fn the_member_list_has_published_names_and_no_revision() {
    let mut lab = TestCluster::new(3);
    lab.put(0, "a", "1");
    let response = list(&mut lab, 1);
    let header = response.header.unwrap();
    assert_eq!((header.revision, header.raft_term), (0, lab.status(1).term));
    let mut names: Vec<_> = response.members.iter().map(|m| m.name.clone()).collect();
    names.sort();
    assert_eq!(names, [member_name(0), member_name(1), member_name(2)]);
    assert!(response.members.is_sorted_by_key(|member| member.id));
    assert!(response.members.iter().all(|m| m.client_ur_ls.len() == 1 && !m.is_learner));
}

#[test]
fn a_new_member_catches_up_from_the_log() {
    let mut lab = TestCluster::new(3);
    lab.put(0, "a", "1");
    let endpoint = lab.follower();
    let new = lab.join(endpoint, false);
    assert_eq!(lab.get(new, "a").as_deref(), Some("1"));
    let members = list(&mut lab, new).members;
    assert_eq!(members.len(), 4);
    assert!(members.iter().any(|m| m.id == lab.members[new].id && m.name == member_name(new)));
    assert!(!lab.members[new].disk.files.keys().any(|path| path.ends_with(".snap")));
    // The new member votes: after one failure, the quorum of three needs it.
    lab.kill(0);
    lab.settle();
    lab.put(new, "a", "2");
}

#[test]
fn a_new_member_catches_up_from_a_snapshot() {
    let mut lab = TestCluster::with_config(3, |config| {
        (config.snapshot_count, config.snapshot_catchup_entries) = (10, 5);
    });
    lab.grant(0, 7, 60);
    for n in 0..30 {
        lab.put(0, "a", &n.to_string());
    }
    let new = lab.add_member(0, false).unwrap();
    // Disable its own snapshots so that any `.snap` file must be the one it received.
    lab.members[new].config.snapshot_count = 100_000;
    lab.start(new);
    lab.settle();
    assert!(lab.members[new].disk.files.keys().any(|path| path.ends_with(".snap")));
    assert_eq!(lab.get(new, "a").as_deref(), Some("29"));
    let past = RangeRequest { revision: 5, ..get("a") };
    assert_eq!(lab.range(new, &past).kvs[0].value, "3");
    assert_eq!(list(&mut lab, new).members.len(), 4);
    lab.restart(new);
    lab.settle();
    assert_eq!(lab.get(new, "a").as_deref(), Some("29"));
}

#[test]
fn a_cluster_grows_from_one_to_three() {
    let mut lab = TestCluster::new(1);
    lab.put(0, "a", "1");
    lab.join(0, false);
    lab.join(0, false);
    assert_eq!(lab.get(2, "a").as_deref(), Some("1"));
    lab.kill(0);
    lab.settle();
    assert_eq!(lab.get(2, "a").as_deref(), Some("1"));
}

#[test]
fn an_invalid_addition_fails_with_etcds_errors() {
    let mut lab = TestCluster::new(3);
    let known = "http://10.0.0.2:2380";
    assert_eq!(add(&mut lab, 0, known, false), Err(error::peer_url_exists()));
    for url in ["10.0.0.9:2380", "http://10.0.0.9", "ftp://10.0.0.9:1", "http://h:1/path", ""] {
        assert_eq!(add(&mut lab, 0, url, false), Err(error::member_bad_urls()), "{url}");
    }
    let none = MemberAddRequest::default();
    let answer: Result<MemberAddResponse, _> = lab.call(0, method::cluster::MEMBER_ADD, &none);
    assert_eq!(answer, Err(error::member_bad_urls()));
    // Only one learner is allowed.
    add(&mut lab, 0, "http://10.0.0.9:2380", true).unwrap();
    assert_eq!(add(&mut lab, 0, "http://10.0.0.8:2380", true), Err(error::too_many_learners()));
    assert_eq!(list(&mut lab, 0).members.len(), 4);
    lab.put(0, "a", "1");
}

#[test]
fn the_same_member_cannot_be_added_twice() {
    let mut lab = TestCluster::with_config(1, |config| config.strict_reconfig_check = false);
    // Both in the same second, so the id, derived from URL and time, is the same.
    let request =
        MemberAddRequest { peer_ur_ls: vec!["http://10.0.0.9:2380".into()], is_learner: true };
    let first = lab.begin_call(0, method::cluster::MEMBER_ADD, &request);
    lab.run_for(S / 100);
    lab.await_response::<MemberAddResponse>(first).unwrap();
    let second: Result<MemberAddResponse, _> = lab.call(0, method::cluster::MEMBER_ADD, &request);
    assert_eq!(second, Err(error::member_exists()));
}

#[test]
fn an_addition_needs_all_voters_connected_and_started() {
    let mut lab = TestCluster::new(3);
    let endpoint = lab.leader();
    let dead = lab.follower();
    lab.kill(dead);
    lab.run_for(6 * S);
    let url = "http://10.0.0.9:2380";
    assert_eq!(add(&mut lab, endpoint, url, false), Err(error::unhealthy()));
    // The health check comes first, so the duplicate URL is not reported.
    assert_eq!(add(&mut lab, endpoint, "http://10.0.0.1:2380", true), Err(error::unhealthy()));
    lab.start(dead);
    lab.settle();
    // Connected, but not for five consecutive seconds.
    lab.restart(dead);
    lab.run_for(2 * S);
    assert_eq!(add(&mut lab, endpoint, url, false), Err(error::unhealthy()));
    lab.run_for(6 * S);
    add(&mut lab, endpoint, url, false).unwrap();
    // Three of five members have started, which is enough, but the connectivity check then fails
    // because the new member is not connected.
    let at = lab.leader();
    assert_eq!(add(&mut lab, at, "http://10.0.0.8:2380", false), Err(error::unhealthy()));
}

#[test]
fn two_members_of_which_one_has_not_started_take_no_third() {
    let mut lab = TestCluster::new(1);
    lab.add_member(0, false).unwrap();
    let url = "http://10.0.0.9:2380";
    assert_eq!(add(&mut lab, 0, url, false), Err(not_enough_started_error()));
}

#[test]
fn without_the_strict_check_an_unhealthy_cluster_can_grow() {
    let mut lab = TestCluster::with_config(3, |config| config.strict_reconfig_check = false);
    let dead = lab.follower();
    lab.kill(dead);
    let at = lab.leader();
    add(&mut lab, at, "http://10.0.0.9:2380", true).unwrap();
}

#[test]
fn a_removed_member_stops_and_may_never_come_back() {
    let mut lab = TestCluster::new(3);
    let gone = lab.follower();
    let id = lab.members[gone].id;
    let endpoint = lab.leader();
    let response = remove(&mut lab, endpoint, id).unwrap();
    assert_eq!(response.members.len(), 2);
    lab.run_until(5 * S, |lab| lab.members[gone].exit == Some(Output::Removed));
    assert_eq!(remove(&mut lab, endpoint, id), Err(error::member_not_found()));
    // Its data directory does not bring it back.
    lab.start(gone);
    lab.run_until(5 * S, |lab| lab.members[gone].exit == Some(Output::Removed));
    lab.put(endpoint, "a", "1");
    assert_eq!(list(&mut lab, endpoint).members.len(), 2);
}

#[test]
fn a_leader_removes_itself_and_another_leads() {
    let mut lab = TestCluster::new(3);
    let old = lab.leader();
    let id = lab.members[old].id;
    remove(&mut lab, old, id).unwrap();
    lab.run_until(10 * S, |lab| lab.members[old].exit == Some(Output::Removed));
    lab.run_until(10 * S, |lab| lab.leader_if_any().is_some());
    let at = lab.leader();
    lab.put(at, "a", "1");
}

#[test]
fn a_member_that_was_away_while_it_was_removed_learns_of_it() {
    let mut lab = TestCluster::new(3);
    let away = lab.follower();
    let id = lab.members[away].id;
    lab.isolate(away);
    lab.run_for(6 * S);
    let endpoint = lab.leader();
    remove(&mut lab, endpoint, id).unwrap();
    lab.heal();
    lab.run_until(10 * S, |lab| lab.members[away].exit == Some(Output::Removed));
}

#[test]
fn a_removal_must_leave_a_quorum_of_active_members() {
    let mut lab = TestCluster::new(3);
    let dead = lab.follower();
    let endpoint = lab.leader();
    let alive = (0..3).find(|at| *at != dead && *at != endpoint).unwrap();
    lab.kill(dead);
    lab.run_for(6 * S);
    let id = |lab: &TestCluster, at: usize| lab.members[at].id;
    let alive = id(&lab, alive);
    let dead = id(&lab, dead);
    assert_eq!(remove(&mut lab, endpoint, alive), Err(error::unhealthy()));
    assert_eq!(remove(&mut lab, endpoint, 12345), Err(error::member_not_found()));
    // A dead member may be removed.
    assert_eq!(remove(&mut lab, endpoint, dead).unwrap().members.len(), 2);
    let mut single = TestCluster::new(1);
    let own = single.members[0].id;
    assert_eq!(remove(&mut single, 0, own), Err(not_enough_started_error()));
}

#[test]
fn a_learner_replicates_rejects_most_calls_and_is_promoted() {
    let mut lab = TestCluster::new(3);
    lab.put(0, "a", "1");
    let new = lab.join(0, true);
    assert_eq!(lab.status(new).role, primitives::Role::Learner);
    // A learner serves only Status and serializable reads.
    let refused = status(Code::Unavailable, "etcdserver: rpc not supported for learner");
    let answer: Result<PutResponse, _> = lab.call(new, method::kv::PUT, &put("a", "2"));
    assert_eq!(answer, Err(refused.clone()));
    let answer: Result<RangeResponse, _> = lab.call(new, method::kv::RANGE, &get("a"));
    assert_eq!(answer, Err(refused.clone()));
    let serializable = RangeRequest { serializable: true, ..get("a") };
    assert_eq!(lab.range(new, &serializable).kvs[0].value, "1");
    let call = lab.open_stream(new, method::watch::WATCH);
    assert_eq!(lab.await_response::<WatchResponse>(call), Err(refused));
    let shown: StatusResponse =
        lab.call(new, method::maintenance::STATUS, &StatusRequest {}).unwrap();
    assert!(shown.is_learner);
    // A follower forwards the request to the leader.
    let endpoint = (0..3).find(|at| *at != lab.leader()).unwrap();
    let id = lab.members[new].id;
    let members = promote(&mut lab, endpoint, id).unwrap().members;
    assert!(members.iter().all(|member| !member.is_learner));
    lab.run_for(S);
    lab.put(new, "a", "2");
    assert_eq!(promote(&mut lab, endpoint, id), Err(error::member_not_learner()));
    assert_eq!(promote(&mut lab, endpoint, 12345), Err(error::member_not_found()));
}

#[test]
fn a_learner_that_lags_or_has_not_started_is_not_promoted() {
    let mut lab = TestCluster::new(3);
    let at = lab.leader();
    let new = lab.add_member(at, true).unwrap();
    let id = lab.members[new].id;
    assert_eq!(promote(&mut lab, at, id), Err(error::learner_not_ready()));
    lab.start(new);
    lab.settle();
    lab.kill(new);
    for n in 0..20 {
        lab.put(at, "a", &n.to_string());
    }
    assert_eq!(promote(&mut lab, at, id), Err(error::learner_not_ready()));
    // A learner may be removed in any state.
    remove(&mut lab, at, id).unwrap();
}

#[test]
fn peer_urls_can_be_updated() {
    let mut lab = TestCluster::new(3);
    let id = lab.members[1].id;
    let members = update(&mut lab, id, &["http://10.0.0.7:2380"]).unwrap().members;
    let urls = members.iter().find(|m| m.id == id).map(|m| m.peer_ur_ls.clone());
    assert_eq!(urls, Some(vec!["http://10.0.0.7:2380".into()]));
    assert!(members.iter().all(|member| !member.name.is_empty()));
    let taken = update(&mut lab, id, &["http://10.0.0.1:2380"]);
    assert_eq!(taken, Err(error::peer_url_exists()));
    let unknown = update(&mut lab, 12345, &["http://10.0.0.9:2380"]);
    assert_eq!(unknown, Err(error::member_not_found()));
    assert_eq!(update(&mut lab, id, &["nonsense"]), Err(error::member_bad_urls()));
    lab.put(1, "a", "1");
}

#[test]
fn a_concurrent_membership_change_is_dropped() {
    // Without strict checks both changes reach raft, which turns the second into an empty entry. It
    // gets no response, because membership changes have no server-side timeout.
    let mut lab = TestCluster::with_config(3, |config| config.strict_reconfig_check = false);
    let at = lab.leader();
    let request = |host: u8| MemberAddRequest {
        peer_ur_ls: vec![format!("http://10.0.0.{host}:2380")],
        is_learner: host == 9,
    };
    let first = lab.begin_call(at, method::cluster::MEMBER_ADD, &request(9));
    let second = lab.begin_call(at, method::cluster::MEMBER_ADD, &request(8));
    lab.await_response::<MemberAddResponse>(first).unwrap();
    lab.run_for(20 * S);
    assert_eq!(lab.poll_response::<MemberAddResponse>(second), None);
    assert_eq!(list(&mut lab, at).members.len(), 4);
}

#[test]
fn a_member_recovers_from_its_snapshot_and_later_entries() {
    let mut lab = TestCluster::with_config(3, |config| {
        (config.snapshot_count, config.snapshot_catchup_entries) = (10, 5);
    });
    for n in 0..37 {
        lab.put(0, &format!("k{n}"), &n.to_string());
    }
    for at in 0..3 {
        lab.kill(at);
    }
    for at in 0..3 {
        lab.start(at);
    }
    lab.settle();
    for at in 0..3 {
        assert_eq!(lab.get(at, "k36").as_deref(), Some("36"));
        assert_eq!(lab.get(at, "k0").as_deref(), Some("0"));
        assert_eq!(list(&mut lab, at).members.len(), 3);
    }
    assert_eq!(lab.put(0, "more", ""), 39);
}

#[test]
fn force_new_cluster_keeps_the_data_of_a_single_survivor() {
    for snapshot_count in [100_000, 10] {
        let mut lab = TestCluster::with_config(3, |config| config.snapshot_count = snapshot_count);
        for n in 0..20 {
            lab.put(0, "a", &n.to_string());
        }
        for at in 0..3 {
            lab.kill(at);
        }
        // The new cluster's log diverges from the old members' logs.
        lab.forget_digests();
        lab.members[1].config.force_new_cluster = true;
        lab.start(1);
        lab.settle();
        assert_eq!(lab.get(1, "a").as_deref(), Some("19"));
        let members = list(&mut lab, 1).members;
        assert_eq!((members.len(), members[0].id), (1, lab.members[1].id));
        lab.put(1, "a", "new");
        lab.members[1].config.force_new_cluster = false;
        lab.restart(1);
        lab.settle();
        assert_eq!(lab.get(1, "a").as_deref(), Some("new"));
    }
}

#[test]
fn in_3_4_the_member_list_is_served_locally() {
    for (profile, answers) in [(Profile::V3_4, true), (Profile::V3_5, false)] {
        let mut lab = TestCluster::with_config(3, |config| config.profile = profile);
        let at = lab.follower();
        lab.isolate(at);
        let request = MemberListRequest { linearizable: true };
        let answer: Result<MemberListResponse, _> =
            lab.call(at, method::cluster::MEMBER_LIST, &request);
        assert_eq!(answer.is_ok(), answers);
    }
}

/// Member ids against `member_id.jsonl`.
#[test]
#[ignore = "needs external test tables"]
fn ids_are_those_of_the_table() {
    let file = "etcd-membership/member_id.jsonl";
    let cases = tables::load_cases(file);
    let mut wrong = Vec::new();
    for case in &cases {
        let urls: Vec<String> = serde_json::from_value(case["peer_urls"].clone()).unwrap();
        let token = case["token"].as_str().unwrap();
        let time = case["unix_time"].as_u64();
        let id = member::id::member_id(&urls, token, time).to_string();
        if id != case["want_id"] {
            wrong.push(format!("{case}: {id}"));
        }
    }
    tables::assert_all_passed(file, cases.len(), &wrong);
}

/// `strict_reconfig.jsonl`, which covers only the started-quorum checks.
#[test]
#[ignore = "needs external test tables"]
fn strict_reconfig_checks_match_the_table() {
    let file = "etcd-membership/strict_reconfig.jsonl";
    let cases = tables::load_cases(file);
    let mut wrong = Vec::new();
    for case in &cases {
        let member = |value: &Value| MemberInfo {
            id: value["id"].as_u64().unwrap(),
            name: if value["started"] == true { "m".into() } else { String::new() },
            is_learner: value["learner"] == true,
            ..MemberInfo::default()
        };
        let membership = Membership::new(case["members"].as_array().unwrap().iter().map(member));
        let id = |field: &str| case[field].as_u64().unwrap();
        let allowed = match case["op"].as_str().unwrap() {
            "add_voter" => membership.is_ready_to_add(),
            "remove_voter" => membership.is_ready_to_remove(id("remove_id")),
            "promote" | "promote_learner" => membership.is_ready_to_promote(id("promote_id")),
            other => panic!("unknown operation {other}"),
        };
        if case["want_allowed"] != allowed {
            wrong.push(format!("{case}: {allowed}"));
        }
    }
    tables::assert_all_passed(file, cases.len(), &wrong);
}
