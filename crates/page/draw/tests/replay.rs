//! Replays of recorded messages: which are included, their order, and the frames along the way.

use draw::{Language, Replay, headline};
use expect_test::expect;
use frame::{
    CallView, Flight, Frame, HostView, LogCell, MemberView, MessageKind, Outcome, Role, Status,
};

use MessageKind as K;

fn flight(kind: K, from: &str, to: &str, sent_us: u64, arrives_us: u64) -> Flight {
    let entries = u32::from(kind == K::Append);
    let from = from.to_string();
    let to = to.to_string();
    Flight {
        id: sent_us * 10 + arrives_us,
        kind,
        from,
        to,
        entries,
        sent_us,
        arrives_us,
        term: 2,
        text: "MsgApp term 2 after index 8 (term 2)".into(),
        ..Flight::default()
    }
}

/// A put through the follower m2, as the lab records it. m3's acknowledgement is late.
fn put_flights() -> Vec<Flight> {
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
fn final_frame() -> Frame {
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
        cells: [8, 9].map(|index| LogCell { index, term: 2, label: "put a=1".into() }).into(),
        matches: names.iter().map(|name| ((*name).into(), 9)).collect(),
        ..MemberView::default()
    };
    let host = HostView { name: "client".into(), ..HostView::default() };
    Frame {
        members: names.iter().map(|name| member(name)).collect(),
        hosts: vec![host],
        ..Frame::default()
    }
}

fn replay_of(method: &str, flights: &[Flight]) -> Option<Replay> {
    let method = method.into();
    let outcome = Outcome::Ok;
    let call = CallView { method, outcome, sent_us: 1_000, took_us: 32_000, ..CallView::default() };
    Replay::for_call(flights, &call, None, &final_frame())
}

/// The frames of a replay, in fine steps.
fn sample_frames(replay: &Replay) -> Vec<Frame> {
    (0..=1000).map(|at| replay.frame_at(f64::from(at) / 1000.0)).collect()
}

/// Each step's caption, with the headline and each member's last and commit index in mid-step.
fn format_steps(replay: &Replay) -> String {
    let step = |at: u32| {
        let frame = replay.frame_at(replay.middle_of_step(f64::from(at) / 100.0, 0));
        let caption = replay.caption(&frame, &Language::ENGLISH);
        let logs: Vec<_> = frame.members.iter().map(|m| (m.last_index, m.commit)).collect();
        let headline = headline(&frame, &Language::ENGLISH).text;
        format!("{}/{} {}\n    {headline} {logs:?}\n", caption.step, caption.steps, caption.text)
    };
    let mut lines: Vec<String> = (0..100).map(step).collect();
    lines.dedup();
    lines.concat()
}

fn has_quorum(frame: &Frame) -> bool {
    !headline(frame, &Language::ENGLISH).detail.contains("not committed")
}

fn outcome(frame: &Frame) -> Outcome {
    frame.hosts[0].last_call.as_ref().expect("a call").outcome
}

#[test]
fn a_write_is_replayed_from_request_to_response() {
    let replay = replay_of("Put", &put_flights()).expect("a replay");
    let last = replay.frame_at(1.0);
    let shown: Vec<(K, &str, &str)> =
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
    assert_eq!(shown, expected);
    assert_eq!(last.members, final_frame().members, "it ends as things are");
    expect![[r#"
        1/6 The client sent a write to m2.
            m1 is the leader (term 2) [(8, 8), (8, 8), (8, 8)]
        2/6 m2 forwarded it to the leader, m1.
            m1 is the leader (term 2) [(8, 8), (8, 8), (8, 8)]
        3/6 m1 sent the new entry to its followers.
            m1 is the leader (term 2) [(9, 8), (8, 8), (8, 8)]
        4/6 The followers confirmed. The commit needed 2 of 3.
            m1 is the leader (term 2) [(9, 8), (9, 8), (9, 8)]
        5/6 The entry was committed. m1 told its followers.
            m1 is the leader (term 2) [(9, 9), (9, 8), (9, 8)]
        6/6 m2 applied the entry and answered the client.
            m1 is the leader (term 2) [(9, 9), (9, 9), (9, 8)]
    "#]]
    .assert_eq(&format_steps(&replay));
}

#[test]
fn no_message_is_replayed_before_its_cause_arrives() {
    let last = replay_of("Put", &put_flights()).expect("a replay").frame_at(1.0);
    let recorded =
        |shown: &Flight| put_flights().into_iter().find(|f| f.id == shown.id).expect("recorded");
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
    let moments = sample_frames(&replay_of("Put", &put_flights()).expect("a replay"));
    assert!(has_quorum(&moments[0]), "all agree on the entry before");
    let opens = moments.iter().position(|frame| !has_quorum(frame)).expect("a new entry");
    let closes = opens + moments[opens..].iter().position(has_quorum).expect("a majority");
    let answered = moments.iter().position(|frame| outcome(frame) == Outcome::Ok).expect("an OK");
    assert!(closes < answered, "{closes} {answered}");
    // The quorum never reopens.
    assert!(moments[closes..].iter().all(has_quorum));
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
    let replay = replay_of("Range", &read).expect("a replay");
    expect![[r#"
        1/4 The client sent a read to m1.
            m1 is the leader (term 2) [(9, 9), (9, 9), (9, 9)]
        2/4 m1 checked that it was still the leader.
            m1 is the leader (term 2) [(9, 9), (9, 9), (9, 9)]
        3/4 The followers confirmed it. m1 needed 2 of 3.
            m1 is the leader (term 2) [(9, 9), (9, 9), (9, 9)]
        4/4 m1 answered with up-to-date data.
            m1 is the leader (term 2) [(9, 9), (9, 9), (9, 9)]
    "#]]
    .assert_eq(&format_steps(&replay));
    let last = replay.frame_at(1.0);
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
    let mut now = final_frame();
    now.members[0].status = Status::Stopped;
    for (member, role) in now.members[1..].iter_mut().zip([Role::Leader, Role::Follower]) {
        (member.role, member.term, member.leader) = (role, 3, "m2".into());
    }
    for member in &mut now.members[1..] {
        member.cells.push(LogCell { index: 10, term: 3, label: "empty".into() });
        member.last_index = 10;
    }
    let replay = Replay::for_election(&votes, "m2", 3, &now).expect("a replay");
    expect![[r#"
        1/5 m2 timed out and asked whether it could win.
            m2 asks for pre-votes [(9, 9), (9, 9), (9, 9)]
        2/5 m2 needed 2 of 3 pre-votes to start an election.
            m2 asks for pre-votes [(9, 9), (9, 9), (9, 9)]
        3/5 m2 started a new term and asked for votes.
            m2 is a candidate (term 3) [(9, 9), (9, 9), (9, 9)]
        4/5 The votes came back. m2 needed 2 of 3.
            m2 is a candidate (term 3) [(9, 9), (9, 9), (9, 9)]
        5/5 m2 was elected and sent an empty first entry.
            m2 is the leader (term 3) [(9, 9), (10, 9), (9, 9)]
    "#]]
    .assert_eq(&format_steps(&replay));
    assert_eq!(Replay::for_election(&votes, "m3", 3, &now), None);
}

#[test]
fn an_unanswered_call_or_a_status_request_has_no_replay() {
    assert_eq!(replay_of("Put", &[]), None);
    assert_eq!(replay_of("Put", &put_flights()[..9]), None);
    let status = [
        flight(K::Call, "client", "m2", 1_000, 6_000),
        flight(K::Reply, "m2", "client", 6_000, 11_000),
    ];
    assert_eq!(replay_of("Status", &status), None);
}
