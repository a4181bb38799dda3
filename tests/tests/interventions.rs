//! `lab timeout`, `lab drop`, `lab latency` and `lab zone` in a running cluster.

use lab::{InProcess, Lab, SessionOptions};
use primitives::{MessageKind, Role};
use session_input::SessionInput;

fn start(seed: u64, members: u32, profile: &str) -> InProcess {
    let options =
        SessionOptions { seed, members, profile: profile.into(), ..SessionOptions::default() };
    let mut run = InProcess::new(Lab::try_new(options).expect("good options"));
    run.run_until(3_000_000);
    run
}

fn exec(run: &mut InProcess, line: &str) -> (i32, String) {
    run.exec(line, run.lab().now() + 60_000_000).expect("it ends")
}

/// Plays a command as a click does, and lets time run.
fn click(run: &mut InProcess, line: &str, run_ms: u64) -> world_view::Frame {
    run.lab_mut()
        .apply_recorded(SessionInput::Intervention(board::Command::parse_line(line).expect(line)))
        .expect(line);
    run.run_until(run.lab().now() + run_ms * 1000);
    run.lab().frame(&run.statuses(), 0)
}

fn followers(run: &InProcess) -> Vec<String> {
    let members = run.lab().frame(&run.statuses(), 0).members;
    members.into_iter().filter(|it| it.role == Role::Follower).map(|it| it.name).collect()
}

#[test]
fn timing_out_all_followers_splits_the_vote() {
    for seed in 1..=30 {
        let mut run = start(seed, [3, 5, 7][seed as usize % 3], ["3.4", "3.7"][seed as usize % 2]);
        // Like the page, this avoids the arrival of a heartbeat, which would end a pre-vote.
        run.run_until(3_010_000 + seed * 2_500);
        let names = followers(&run);
        let frame = click(&mut run, &format!("lab timeout {}", names.join(",")), 300);
        let candidates =
            frame.members.iter().filter(|it| names.contains(&it.name) && it.vote == it.name);
        assert!(frame.members.iter().all(|it| it.role != Role::Leader), "seed {seed}");
        assert_eq!(candidates.count(), names.len(), "seed {seed}");
    }
}

#[test]
fn a_dropped_vote_request_never_arrives_and_the_session_replays() {
    for is_dropped in [false, true] {
        let mut run = start(1, 3, "3.4");
        exec(&mut run, "lab kill m1; lab kill m3; lab start m3; sleep 0.05");
        let frame = click(&mut run, "lab timeout m2", 7);
        assert!(frame.flights.iter().any(|it| it.kind == MessageKind::Vote && it.to == "m3"));
        let frame =
            click(&mut run, if is_dropped { "lab drop m2 m3 vote" } else { "lab zone a m1" }, 20);
        assert_eq!(frame.members[2].vote == "m2", !is_dropped);

        let log = run.lab().log();
        let mut again = InProcess::new(Lab::try_new(log.options.clone()).expect("good options"));
        assert_eq!(again.replay(&log), None);
        assert_eq!(again.lab().frame(&again.statuses(), 0).members, frame.members);
    }
}

#[test]
fn a_write_waits_for_a_distant_zone_only_if_the_quorum_needs_it() {
    let mut run = start(1, 3, "3.7");
    exec(&mut run, "lab zone far m2,m3");
    for (line, is_slow) in [("m1 m2 80ms", false), ("m1 far 80ms", true), ("m1 far off", false)] {
        assert_eq!(exec(&mut run, &format!("lab latency {line}; sleep 1")), (0, String::new()));
        let began_us = run.lab().now();
        exec(&mut run, "etcdctl put a 1");
        assert_eq!(run.lab().now() - began_us > 160_000, is_slow, "{line}");
        assert_eq!(exec(&mut run, "lab why").1.contains("160"), is_slow, "{line}");
    }
}

#[test]
fn an_impossible_intervention_names_its_cause() {
    let mut run = start(1, 3, "3.7");
    for (line, cause) in [
        ("timeout m1", "is the leader"),
        ("timeout m2,m2", "named twice"),
        ("timeout m9", "m9"),
        ("drop m1 m2 vote", "no such vote"),
        ("drop m1 m2 vote 0", "0"),
        ("latency m1 m1 80ms", "both ends"),
        ("latency m1 m9 80ms", "m9"),
        ("latency m1 m2 80", "from 5ms to 10s"),
        ("zone m1 m2", "already names"),
    ] {
        let (code, output) = exec(&mut run, &format!("lab {line}"));
        assert!(code != 0 && output.contains(cause), "{line}: {output}");
    }
}
