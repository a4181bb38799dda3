//! Replays of recorded messages: which are included, their order, and the frames along the way.

use draw::{Language, Story, headline};
use frame::{CallView, Flight, Frame, HostView, MemberView, MessageKind, Outcome, Role, Status};

use MessageKind as K;

fn flight(kind: K, from: &str, to: &str, sent_us: u64, arrives_us: u64) -> Flight {
    let entries = u32::from(kind == K::Append);
    let (from, to) = (from.to_string(), to.to_string());
    Flight {
        id: sent_us * 10 + arrives_us,
        kind,
        from,
        to,
        entries,
        sent_us,
        arrives_us,
        term: 2,
        ..Flight::default()
    }
}

/// A put through the follower m2, as the lab records it. m3's acknowledgement is late.
fn put() -> Vec<Flight> {
    vec![
        flight(K::Heartbeat, "m1", "m2", 900, 5_900),
        flight(K::Call, "client", "m2", 1_000, 6_000),
        flight(K::Propose, "m2", "m1", 6_000, 11_000),
        flight(K::Heartbeat, "m1", "m3", 9_000, 14_000),
        flight(K::Append, "m1", "m2", 11_000, 16_000),
        flight(K::Append, "m1", "m3", 11_000, 16_500),
        flight(K::AppendReply, "m2", "m1", 18_000, 23_000),
        flight(K::AppendReply, "m3", "m1", 18_700, 24_000),
        Flight { entries: 0, ..flight(K::Append, "m1", "m2", 23_000, 28_000) },
        flight(K::Reply, "m2", "client", 28_000, 33_000),
        flight(K::Call, "client", "m2", 40_000, 45_000),
    ]
}

/// m1 leads and all have entry 9, which was put last.
fn after() -> Frame {
    let names = ["m1", "m2", "m3"];
    let member = |name: &str| MemberView {
        name: name.into(),
        status: Status::Running,
        role: if name == "m1" { Role::Leader } else { Role::Follower },
        leader: "m1".into(),
        term: 2,
        commit: 9,
        applied: 9,
        last_index: 9,
        matches: names.iter().map(|name| ((*name).into(), 9)).collect(),
        ..MemberView::default()
    };
    let call = CallView {
        method: "Put".into(),
        outcome: Outcome::Ok,
        took_us: 32_000,
        ..CallView::default()
    };
    let host = HostView { name: "client".into(), last_call: Some(call), ..HostView::default() };
    Frame {
        members: names.iter().map(|name| member(name)).collect(),
        hosts: vec![host],
        ..Frame::default()
    }
}

/// The frames of a replay, in fine steps.
fn moments(story: &Story, now: &Frame) -> Vec<Frame> {
    (0..=1000).map(|at| story.frame(f64::from(at) / 1000.0, now)).collect()
}

fn is_closed(frame: &Frame) -> bool {
    let said = headline(frame, &Language::ENGLISH).detail;
    !said.contains("on 0 of 3") && !said.contains("on 1 of 3")
}

fn outcome(frame: &Frame) -> Outcome {
    frame.hosts[0].last_call.as_ref().expect("a call").outcome
}

#[test]
fn a_write_is_replayed_from_request_to_response() {
    let story = Story::of_call(&put()).expect("a story");
    let last = story.frame(1.0, &after());
    let told: Vec<(K, &str, &str)> =
        last.flights.iter().map(|f| (f.kind, f.from.as_str(), f.to.as_str())).collect();
    let expected = [
        (K::Call, "client", "m2"),
        (K::Propose, "m2", "m1"),
        (K::Append, "m1", "m2"),
        (K::Append, "m1", "m3"),
        (K::AppendReply, "m2", "m1"),
        (K::AppendReply, "m3", "m1"),
        (K::Append, "m1", "m2"),
        (K::Reply, "m2", "client"),
    ];
    assert_eq!(told, expected);
    assert_eq!(last.members, after().members, "it ends as things are");
    assert!(story.length_ms() <= 2_500.0 && story.length_ms() > 2_000.0);
}

#[test]
fn no_message_is_replayed_before_its_cause_arrives() {
    let (story, now) = (Story::of_call(&put()).expect("a story"), after());
    let last = story.frame(1.0, &now);
    let recorded = |told: &Flight| put().into_iter().find(|f| f.id == told.id).expect("recorded");
    let mut pairs = 0;
    for effect in &last.flights {
        for cause in last.flights.iter().filter(|cause| cause.to == effect.from) {
            if recorded(cause).arrives_us <= recorded(effect).sent_us {
                pairs += 1;
                assert!(cause.arrives_us <= effect.sent_us, "{cause:?} is a cause of {effect:?}");
            }
        }
    }
    assert!(pairs > 5, "{pairs}");
}

#[test]
fn quorum_is_reached_before_the_client_gets_its_ok() {
    let (story, now) = (Story::of_call(&put()).expect("a story"), after());
    let moments = moments(&story, &now);
    assert!(is_closed(&moments[0]), "all agree on the entry before");
    let opens = moments.iter().position(|frame| !is_closed(frame)).expect("a new entry");
    let closes = opens + moments[opens..].iter().position(is_closed).expect("a majority");
    let answered = moments.iter().position(|frame| outcome(frame) == Outcome::Ok).expect("an OK");
    assert!(closes < answered, "{closes} {answered}");
    // The quorum never reopens.
    assert!(moments[closes..].iter().all(is_closed));
    assert!(moments[..closes].iter().all(|frame| frame.members.iter().all(|m| m.commit < 9)));
}

#[test]
fn a_read_replays_the_heartbeats_that_confirm_leadership() {
    let read = vec![
        flight(K::Heartbeat, "m1", "m2", 3_000, 8_000),
        flight(K::Call, "client", "m1", 1_000, 6_000),
        flight(K::Heartbeat, "m1", "m2", 6_000, 11_000),
        flight(K::Heartbeat, "m1", "m3", 6_000, 11_000),
        flight(K::HeartbeatReply, "m2", "m1", 8_000, 10_500),
        flight(K::HeartbeatReply, "m2", "m1", 11_000, 16_000),
        flight(K::Reply, "m1", "client", 16_000, 21_000),
    ];
    let story = Story::of_call(&read).expect("a story");
    let last = story.frame(1.0, &after());
    assert_eq!(last.flights.len(), 5, "{:?}", last.flights);
    assert_eq!(last.flights[0].kind, K::Call);
}

#[test]
fn an_election_is_won_when_a_quorum_has_voted() {
    let votes = [
        flight(K::PreVote, "m2", "m3", 1_000, 6_000),
        flight(K::PreVoteReply, "m3", "m2", 6_000, 11_000),
        flight(K::Vote, "m2", "m3", 11_000, 16_000),
        flight(K::VoteReply, "m3", "m2", 18_000, 23_000),
        flight(K::Append, "m2", "m3", 23_000, 28_000),
    ];
    let votes: Vec<Flight> = votes.into_iter().map(|f| Flight { term: 3, ..f }).collect();
    let mut now = after();
    now.members[0].status = Status::Stopped;
    for (member, role) in now.members[1..].iter_mut().zip([Role::Leader, Role::Follower]) {
        (member.role, member.term, member.leader) = (role, 3, "m2".into());
    }
    let story = Story::of_election(&votes, "m2", 3).expect("a story");
    let mut said: Vec<String> = Vec::new();
    for frame in moments(&story, &now) {
        let text = headline(&frame, &Language::ENGLISH).text;
        if said.last() != Some(&text) {
            said.push(text);
        }
    }
    assert_eq!(
        said,
        ["m2 asks for pre-votes, term 3", "m2 asks for votes, term 3", "m2 leads term 3"]
    );
    assert_eq!(Story::of_election(&votes, "m3", 3), None);
}

#[test]
fn an_unanswered_call_has_no_replay() {
    assert_eq!(Story::of_call(&[]), None);
    assert_eq!(Story::of_call(&put()[..9]), None);
}
