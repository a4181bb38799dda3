//! The Election service.

use bytes::Bytes;
use member::CallId;
use proto::v3electionpb::{
    CampaignRequest, CampaignResponse, LeaderKey, LeaderRequest, LeaderResponse, ProclaimRequest,
    ProclaimResponse, ResignRequest, ResignResponse,
};
use proto::{Code, Status, method};

use crate::support::build::{bytes, get, require_leader, status};
use crate::support::{S, TestCluster};

fn campaign(lab: &mut TestCluster, at: usize, lease: i64, value: &str) -> CallId {
    let request = CampaignRequest { name: bytes("e"), lease, value: bytes(value) };
    lab.begin_call(at, method::election::CAMPAIGN, &request)
}

fn win_election(lab: &mut TestCluster, at: usize, lease: i64, value: &str) -> LeaderKey {
    let call = campaign(lab, at, lease, value);
    lab.await_response::<CampaignResponse>(call).unwrap().leader.unwrap()
}

fn resign(lab: &mut TestCluster, leader: &LeaderKey) -> Result<ResignResponse, Status> {
    let request = ResignRequest { leader: Some(leader.clone()) };
    lab.call(0, method::election::RESIGN, &request)
}

fn proclaim(
    lab: &mut TestCluster,
    leader: &LeaderKey,
    value: &str,
) -> Result<ProclaimResponse, Status> {
    let request = ProclaimRequest { leader: Some(leader.clone()), value: bytes(value) };
    lab.call(0, method::election::PROCLAIM, &request)
}

fn leader(lab: &mut TestCluster) -> Result<Bytes, Status> {
    let request = LeaderRequest { name: bytes("e") };
    let response: LeaderResponse = lab.call(0, method::election::LEADER, &request)?;
    Ok(response.kv.unwrap().value)
}

fn not_leader_error() -> Status {
    status(Code::Unknown, "election: not leader")
}

#[test]
fn candidates_lead_in_arrival_order() {
    let mut lab = TestCluster::new(1);
    assert_eq!(leader(&mut lab), Err(status(Code::Unknown, "election: no leader")));
    lab.grant(0, 1, 60);
    lab.grant(0, 0x2a, 60);
    let first = win_election(&mut lab, 0, 1, "one");
    let place = |key: &LeaderKey| (key.name.clone(), key.key.clone(), key.rev, key.lease);
    assert_eq!(place(&first), (bytes("e"), bytes("e/1"), 2, 1));
    let second = campaign(&mut lab, 0, 0x2a, "two");
    lab.run_for(S);
    assert_eq!(leader(&mut lab).unwrap(), "one");
    assert_eq!(lab.poll_response::<CampaignResponse>(second), None);
    resign(&mut lab, &first).unwrap();
    let won: CampaignResponse = lab.await_response(second).unwrap();
    // The header is from when the key was put, not from when the candidate won.
    assert_eq!(won.header.unwrap().revision, 3);
    assert_eq!(place(&won.leader.unwrap()), (bytes("e"), bytes("e/2a"), 3, 0x2a));
    assert_eq!(leader(&mut lab).unwrap(), "two");
}

#[test]
fn a_leader_proclaims_until_it_has_resigned() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, 1, 60);
    let key = win_election(&mut lab, 0, 1, "one");
    assert_eq!(proclaim(&mut lab, &key, "more").unwrap().header.unwrap().revision, 3);
    assert_eq!(leader(&mut lab).unwrap(), "more");
    assert_eq!(resign(&mut lab, &key).unwrap().header.unwrap().revision, 4);
    assert_eq!(proclaim(&mut lab, &key, "again"), Err(not_leader_error()));
    // Resigning succeeds even for a former leader.
    assert_eq!(resign(&mut lab, &key).unwrap().header.unwrap().revision, 4);
}

#[test]
fn campaigning_again_proclaims_the_new_value() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, 1, 60);
    let first = win_election(&mut lab, 0, 1, "one");
    let again = win_election(&mut lab, 0, 1, "new");
    assert_eq!((first.rev, again.rev), (2, 2));
    let kv = lab.range(0, &get("e/1")).kvs.remove(0);
    assert_eq!((kv.value, kv.create_revision, kv.mod_revision), (bytes("new"), 2, 3));
}

#[test]
fn proclaim_and_resign_require_a_leader_key() {
    let mut lab = TestCluster::new(1);
    let missing = status(Code::Unknown, "\"leader\" field must be provided");
    let proclaim = ProclaimRequest { leader: None, value: bytes("x") };
    let answer: Result<ProclaimResponse, _> = lab.call(0, method::election::PROCLAIM, &proclaim);
    assert_eq!(answer, Err(missing.clone()));
    let resign = ResignRequest { leader: None };
    let answer: Result<ResignResponse, _> = lab.call(0, method::election::RESIGN, &resign);
    assert_eq!(answer, Err(missing));
}

#[test]
fn a_candidate_that_goes_away_resigns() {
    let mut lab = TestCluster::new(1);
    lab.grant(0, 1, 60);
    lab.grant(0, 2, 60);
    win_election(&mut lab, 0, 1, "one");
    let second = campaign(&mut lab, 0, 2, "two");
    lab.run_for(S);
    assert_eq!(lab.range(0, &get("e/2")).count, 1);
    lab.cancel(second);
    lab.run_for(S);
    assert_eq!(lab.range(0, &get("e/2")).count, 0);
}

#[test]
fn an_observer_sees_leaders_and_their_values_one_after_the_other() {
    let mut lab = TestCluster::new(3);
    let seen = |lab: &mut TestCluster, call| -> Vec<(Bytes, i64)> {
        let responses = lab.receive_messages::<LeaderResponse>(call).into_iter();
        responses.map(|r| (r.kv.unwrap().value, r.header.unwrap().revision)).collect()
    };
    let call = lab.open_stream(2, method::election::OBSERVE);
    lab.send_message(call, &LeaderRequest { name: bytes("e") });
    lab.close_send(call);
    assert_eq!(seen(&mut lab, call), []);
    lab.grant(0, 1, 60);
    lab.grant(0, 2, 60);
    let first = win_election(&mut lab, 0, 1, "one");
    assert_eq!(seen(&mut lab, call), [(bytes("one"), 2)]);
    proclaim(&mut lab, &first, "more").unwrap();
    assert_eq!(seen(&mut lab, call), [(bytes("more"), 3)]);
    let second = campaign(&mut lab, 1, 2, "two");
    assert_eq!(seen(&mut lab, call), []);
    resign(&mut lab, &first).unwrap();
    assert_eq!(seen(&mut lab, call), [(bytes("two"), 5)]);
    lab.await_response::<CampaignResponse>(second).unwrap();
    lab.cancel(call);
    lab.revoke(0, 2).unwrap();
    assert_eq!(seen(&mut lab, call), []);
    // A late observer gets the current leader first.
    win_election(&mut lab, 0, 1, "late");
    let call = lab.open_stream(1, method::election::OBSERVE);
    lab.send_message(call, &LeaderRequest { name: bytes("e") });
    assert_eq!(seen(&mut lab, call), [(bytes("late"), 7)]);
}

#[test]
fn observe_ends_without_a_request_or_a_required_leader() {
    let mut lab = TestCluster::new(3);
    let call = lab.open_stream(0, method::election::OBSERVE);
    lab.close_send(call);
    let result = lab.await_response::<LeaderResponse>(call);
    assert_eq!(result, Err(status(Code::Unknown, "EOF")));
    let at = lab.leader();
    let call = lab.open_stream_as(&require_leader(), at, method::election::OBSERVE);
    lab.send_message(call, &LeaderRequest { name: bytes("e") });
    lab.run_for(S);
    lab.isolate(at);
    let result = lab.await_response::<LeaderResponse>(call);
    assert_eq!(result, Err(status(Code::Canceled, "context canceled")));
}
