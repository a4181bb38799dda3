//! The replays that follow a command: their steps, and their agreement with the messages that were
//! really sent.

use draw::{Replay, Shape, headline};
use expect_test::expect;
use lab::{InProcess, Lab, SessionOptions};
use primitives::{Language, MessageKind};
use world_view::Frame;

use crate::explanation_pictures::draw_step;

/// The replay of `line`, and a frame with all messages since it was entered.
fn replay(options: SessionOptions, setup: &str, line: &str) -> (Option<Replay>, Frame) {
    let mut run = InProcess::new(Lab::try_new(options).expect("good options"));
    run.run_to_first_leader(10_000_000).expect("a leader");
    run.exec(&format!("sleep 1; {setup}"), 60_000_000).expect("it ends");
    let before = &run.lab().frame(&run.statuses(), 0);
    run.exec(line, 120_000_000).expect("it ends");
    let now = run.lab().frame(&run.statuses(), run.lab().now() - before.time_us);
    let explanation = why::replay(&crate::facts(&run, before.time_us), before.time_us);
    (explanation.map(|it| Replay::new(&it, before, &now)), now)
}

fn frames(replay: &Replay) -> Vec<Frame> {
    (0..replay.step_count())
        .flat_map(|at| [0.5, 1.0].map(|part| replay.picture(at, part).0))
        .collect()
}

/// Each step's caption and messages, and each member's last and commit index while those travel.
fn steps(setup: &str, line: &str) -> String {
    let options = SessionOptions { profile: "3.7".into(), ..SessionOptions::default() };
    let replay = replay(options, setup, line).0.expect("a replay");
    let step = |at| {
        let frame = replay.picture(at, 0.5).0;
        let logs = Vec::from_iter(frame.members.iter().map(|it| (it.last_index, it.commit)));
        let moving = frame.flights.iter().filter(|it| it.arrives_us > frame.time_us);
        let messages =
            moving.map(|it| format!(" {}{}{}", it.from, if it.lost { "-x" } else { ">" }, it.to));
        format!(
            "{}. {logs:?}{}\n",
            replay.caption(at, &Language::ENGLISH).title,
            String::from_iter(messages)
        )
    };
    (0..replay.step_count()).map(step).collect()
}

#[test]
fn a_write_and_a_read_through_a_follower_are_replayed_from_request_to_response() {
    let through_m2 =
        |request| steps("true", &format!("etcdctl --endpoints=127.0.0.1:22379 {request}"));
    expect![[r#"
        etcdctl sent the request to m2. [(8, 8), (8, 8), (8, 8)] client>m2
        m2 forwarded it to m1, the leader that it knew. [(8, 8), (8, 8), (8, 8)] m2>m1
        m1 appended it as entry 9, and sent it to the other members. [(9, 8), (8, 8), (8, 8)] m1>m2 m1>m3
        m1 waited for a quorum to acknowledge entry 9, so that it could commit it. [(9, 8), (9, 8), (9, 8)] m2>m1 m3>m1
        m1 told m2 that the entry was committed. [(9, 9), (9, 8), (9, 9)] m1>m2
        m2 applied the committed entry, and answered. [(9, 9), (9, 9), (9, 9)] m2>client

        etcdctl sent the request to m2. [(8, 8), (8, 8), (8, 8)] client>m2
        m2 asked the leader, m1, for its commit index. [(8, 8), (8, 8), (8, 8)] m2>m1
        m1 checked that it was still the leader. [(8, 8), (8, 8), (8, 8)] m1>m2 m1>m3
        A quorum confirmed it: 2 of the 3 voters. [(8, 8), (8, 8), (8, 8)] m2>m1 m3>m1
        m1 told m2 to apply up to entry 8 first. [(8, 8), (8, 8), (8, 8)] m1>m2
        m2 answered with up-to-date data, at revision 1. [(8, 8), (8, 8), (8, 8)] m2>client

        etcdctl sent the request to m2. [(8, 8), (8, 8), (8, 8)] client>m2
        m2 answered from its own data, at revision 1. [(8, 8), (8, 8), (8, 8)] m2>client
    "#]]
        .assert_eq(&["put a 1", "get a", "get a --consistency=s"].map(through_m2).join("\n"));
}

#[test]
fn a_write_that_is_denied_is_replayed() {
    let setup = "etcdctl user add root:a; etcdctl user add ann:b; etcdctl auth enable";
    let steps = steps(setup, "etcdctl --user=ann:b put a 1");
    assert!(steps.starts_with("etcdctl sent the request to m1"), "{steps}");
}

#[test]
fn an_election_a_lost_write_and_an_overwritten_entry_are_replayed() {
    let all = [
        steps("true", "lab kill m1; until lab status | grep -q leader; do sleep 0.1; done"),
        steps("lab cut 'm1|m2,m3'", "etcdctl put a 1 --command-timeout=500ms"),
        steps("lab cut 'm1|m2,m3'; etcdctl put a 1", "lab heal; sleep 0.5"),
        steps("true", "lab timeout m2; sleep 0.4"),
        steps("true", "lab timeout m2,m3; sleep 2.5"),
    ];
    expect![[r#"
        The timers of m2 and m3 ran out at the same time. [(8, 8), (8, 8), (8, 8)]
        m2 started term 3 and asked for votes. [(8, 8), (8, 8), (8, 8)] m2-xm1 m2>m3
        m2 and m3 split the vote, so term 3 had no leader. [(8, 8), (8, 8), (8, 8)] m3>m2
        The timer of m3 ran out. [(8, 8), (8, 8), (8, 8)]
        m3 started term 4 and asked for votes. [(8, 8), (8, 8), (8, 8)] m3-xm1 m3>m2
        m3 won term 4 with its own vote and that of m2. [(8, 8), (8, 8), (8, 8)] m2>m3

        etcdctl sent the request to m1. [(8, 8), (8, 8), (8, 8)] client>m1
        m1 appended it as entry 9, and sent it to the other members. [(9, 8), (8, 8), (8, 8)] m1-xm2 m1-xm3
        Entry 9 reached only m1. [(9, 8), (8, 8), (8, 8)]
        etcdctl gave up after 0.5 s. [(9, 8), (8, 8), (8, 8)]

        m1 deleted its uncommitted log from index 9 on, and took the entries of m3. [(9, 8), (9, 9), (9, 9)] m3>m1

        You made the timer of m2 run out. [(8, 8), (8, 8), (8, 8)]
        m2 asked whether it could win term 3. [(8, 8), (8, 8), (8, 8)] m2>m1 m2>m3
        m1 did not vote for m2: it had recently heard from a leader. [(8, 8), (8, 8), (8, 8)]

        You made several timers run out at once: m2, m3. [(8, 8), (8, 8), (8, 8)]
        m2 started term 3 and asked for votes. [(8, 8), (8, 8), (8, 8)] m2>m1 m2>m3
        m2 and m3 split the vote, so term 3 had no leader. [(8, 8), (8, 8), (8, 8)] m3>m2
        m1 learnt of term 3 from m2, and stepped down. [(8, 8), (8, 8), (8, 8)] m2>m1
        The timer of m3 ran out. [(8, 8), (8, 8), (8, 8)]
        m3 started term 4 and asked for votes. [(8, 8), (8, 8), (8, 8)] m3>m1 m3>m2
        m3 won term 4 with its own vote and that of m1. [(8, 8), (8, 8), (8, 8)] m1>m3
    "#]].assert_eq(&all.join("\n"));
}

fn shows_text(replay: &Replay, at: usize, wanted: &str) -> bool {
    let picture = draw_step(replay, at, (840.0, 520.0), &Language::ENGLISH);
    let mut items = picture.groups.iter().flat_map(|it| &it.items);
    items.any(|it| matches!(&it.shape, Shape::Text { text, .. } if text == wanted))
}

#[test]
fn the_leader_says_committed_once_the_acknowledgements_have_arrived() {
    let replay = replay(SessionOptions::default(), "true", "etcdctl put a 1").0.expect("a replay");
    let says_committed = |at| shows_text(&replay, at, "committed");
    assert_eq!([0, 1, 2].map(says_committed), [false, false, true]);
}

#[test]
fn a_follower_that_answers_before_its_disk_has_finished_is_marked() {
    let read = "etcdctl --endpoints=127.0.0.1:32379 get a --consistency=s";
    for (fault, is_marked) in [("lab disk m3 slow 9s", true), ("true", false)] {
        let setup = format!("{fault}; etcdctl put a 1");
        let replay = replay(SessionOptions::default(), &setup, read).0.expect("a replay");
        assert_eq!(shows_text(&replay, replay.step_count() - 1, "waits for its disk"), is_marked);
    }
}

#[test]
fn a_status_request_or_a_refused_connection_has_no_replay() {
    for line in ["etcdctl endpoint status", "etcdctl --endpoints=127.0.0.1:1 put a 1", "echo"] {
        assert_eq!(replay(SessionOptions::default(), "etcdctl put b 2", line).0, None, "{line}");
    }
}

#[test]
fn every_replayed_message_was_sent_and_the_ok_follows_the_quorum() {
    let mut messages = 0;
    for seed in 1..=60_u64 {
        let members = [1, 3, 5][seed as usize % 3];
        let profile = ["3.4", "3.7"][seed as usize % 2].into();
        let setup = if members == 5 {
            ["lab kill m5", "lab pause m4", "lab cut 'm1,m2,m3,m4|m5'", "true"][seed as usize % 4]
        } else {
            "true"
        };
        let port = if members == 1 { 2379 } else { [2379, 22379, 32379][seed as usize / 3 % 3] };
        let request = ["put a 2", "get a", "del a", "get a --consistency=s", "lease grant 60"]
            [seed as usize % 5];
        let options = SessionOptions { seed, members, profile, ..SessionOptions::default() };
        let line = format!("etcdctl --endpoints=127.0.0.1:{port} {request}");
        let (replay, now) = replay(options, &format!("etcdctl put a 1; {setup}; sleep 6"), &line);
        let all = frames(&replay.expect("a replay"));
        for shown in all.iter().flat_map(|it| &it.flights).filter(|it| !it.lost) {
            let was_sent = now
                .flights
                .iter()
                .any(|it| (&it.from, &it.to, it.kind) == (&shown.from, &shown.to, shown.kind));
            assert!(was_sent, "seed {seed}, {line}: {shown:?}");
            messages += 1;
        }
        let is_ok =
            |it: &Frame| it.flights.iter().any(|it| it.kind == MessageKind::Reply && !it.rejected);
        let answered = all.iter().position(is_ok).expect("an OK");
        let is_open =
            |it: &Frame| headline(it, &Language::ENGLISH).detail.contains("not committed");
        assert!(!all[answered..].iter().any(is_open), "seed {seed}");
    }
    assert!(messages > 400, "{messages}");
}

#[test]
fn the_diagram_shows_the_call_of_a_background_etcdctl() {
    let (_, frame) = replay(SessionOptions::default(), "etcdctl put a 1", "etcdctl del a & wait");
    assert_eq!(frame.hosts[0].last_call.as_ref().expect("a call").method, "DeleteRange");
}

#[test]
fn a_replay_gets_the_facts_since_its_command_and_the_state_before_it() {
    let mut run = InProcess::new(Lab::try_new(SessionOptions::default()).expect("good options"));
    run.run_to_first_leader(10_000_000).expect("a leader");
    let earlier = "for m in m1 m2 m3; do lab kill $m; sleep 3; lab start $m; etcdctl put a 1; done";
    run.exec(&format!("for i in $(seq 15); do {earlier}; done; sleep 1"), 600_000_000)
        .expect("it ends");
    let since_us = run.lab().now();
    run.exec("etcdctl put b 1", since_us + 10_000_000).expect("it ends");
    let all = crate::facts(&run, 0);
    let recent = crate::facts(&run, since_us);

    assert_eq!(Vec::from_iter(&recent.runs), Vec::from_iter(all.runs.back()));
    assert_eq!(Vec::from_iter(&recent.writes), Vec::from_iter(all.writes.back()));
    assert!(!recent.raft.is_empty() && recent.raft.len() < all.raft.len());
    assert!(Vec::from(all.raft).ends_with(&Vec::from(recent.raft)));

    assert_eq!(recent.histories.len(), 3);
    for (recent, all) in recent.histories.into_iter().zip(all.histories) {
        assert!(recent[0].0 < since_us && since_us <= recent[1].0);
        assert!(Vec::from(all).ends_with(&Vec::from(recent)));
    }
}
