//! Lines entered as a user would, and the checks on running programs: watchers, events, output,
//! processes and member progress.

use host_query::{Goal, Step};
use lab::{InProcess, Lab, SessionOptions};

fn session() -> InProcess {
    let mut session =
        InProcess::new(Lab::try_new(SessionOptions::with_profile("3.4")).expect("sound options"));
    let leader_us = session.run_to_first_leader(60_000_000).expect("a leader");
    session.run_until(leader_us + 1_000_000);
    session
}

fn begin_step(session: &mut InProcess) {
    session.lab_mut().begin_step(Step::default()).expect("an empty step");
}

/// Why a check fails now, or an empty string if it holds. Starts a step with that check.
fn failure_reason(session: &mut InProcess, check: &str) -> String {
    let goal = Goal { check: check.into(), ..Goal::default() };
    let step = Step { goals: vec![goal], ..Step::default() };
    session.lab_mut().begin_step(step).expect(check);
    session.judge().expect(check).goals[0].reason.clone()
}

fn enter(session: &mut InProcess, lines: &[&str]) -> Result<i32, String> {
    let lines: Vec<String> = lines.iter().map(ToString::to_string).collect();
    session.enter(&lines, &mut |_| Ok(()))
}

#[test]
fn checks_see_a_background_watch_and_its_events() {
    let mut session = session();
    let goal = |check: &str| Goal { check: check.into(), ..Goal::default() };
    let checks = [
        "watchers(/orders/1)==1 && watchers(/orders/)==1",
        "events(/orders/)==3 && events(/orders/1)==2 && events(/other)==0",
        "told(/DELETE\\n\\/orders\\/1/) && running(/etcdctl watch \\/orders/)",
        "told(/nothing of that/)",
    ];
    let goals = checks.iter().map(|check| goal(check)).collect();
    session.lab_mut().begin_step(Step { goals, ..Step::default() }).expect("a good step");
    let met = |session: &mut InProcess| {
        let evaluation = session.judge().expect("it can be judged");
        evaluation.goals.iter().map(|goal| goal.met).collect::<Vec<_>>()
    };
    assert_eq!(met(&mut session), [false; 4]);
    let lines = ["etcdctl watch /orders/ --prefix &", "sleep 1"];
    assert_eq!(enter(&mut session, &lines), Ok(0));
    assert_eq!(met(&mut session), [true, false, false, false]);
    let lines = [
        "etcdctl put /orders/1 a",
        "etcdctl put /orders/2 b",
        "etcdctl put /other c",
        "etcdctl del /orders/1",
    ];
    assert_eq!(enter(&mut session, &lines), Ok(0));
    assert_eq!(met(&mut session), [true, true, true, false]);
    // A new step starts without the old step's events, but the watcher still exists.
    assert_eq!(
        failure_reason(&mut session, "watchers(/orders/1)==1 && !events(/orders/) && !told(/PUT/)"),
        ""
    );
    assert_eq!(enter(&mut session, &["kill %1", "sleep 1"]), Ok(0));
    assert_eq!(failure_reason(&mut session, "!watchers(/orders/1) && !running(/watch/)"), "");
}

#[test]
fn a_watch_without_prefix_flag_does_not_cover_longer_keys() {
    let mut session = session();
    begin_step(&mut session);
    assert_eq!(enter(&mut session, &["etcdctl watch /orders/", "^C"]), Ok(130));
    assert_eq!(failure_reason(&mut session, "watchers(/orders/)"), "there is no watch on /orders/");
    assert_eq!(enter(&mut session, &["etcdctl watch /orders/ &", "sleep 1"]), Ok(0));
    assert_eq!(
        failure_reason(&mut session, "watchers(/orders/1)"),
        "there is no watch on /orders/1"
    );
}

#[test]
fn keys_and_programs_that_read_are_entered_as_typed() {
    let mut session = session();
    begin_step(&mut session);
    let lines =
        ["cat > a.txt", "one", "two", "^D", "for i in 1 2; do", "echo $i; done", "sleep 900", "^C"];
    assert_eq!(enter(&mut session, &lines), Ok(130));
    assert_eq!(failure_reason(&mut session, "file(a.txt).lines==\"one two\""), "");
    let lines = ["etcdctl txn -i", "value(\"k\") = \"x\"", "", "", "put k y", ""];
    assert_eq!(enter(&mut session, &lines), Ok(0));
    assert_eq!(failure_reason(&mut session, "key(k)==\"y\""), "");
    let error = enter(&mut session, &["sleep 1000"]).expect_err("it is too long");
    assert_eq!(error, "does not end: sleep 1000");
}

#[test]
fn commit_and_lag_of_members_are_known() {
    let mut session = session();
    begin_step(&mut session);
    let lines = ["lab pause m2", "etcdctl put a 1"];
    // Which of the two followers it is does not matter: if it leads, another takes over.
    assert_eq!(enter(&mut session, &lines), Ok(0));
    assert_eq!(failure_reason(&mut session, "lag(m1)==0 && member(m1).commit==committed()"), "");
    assert!(failure_reason(&mut session, "lag(m2)==0").contains("does not run"));
    assert_eq!(failure_reason(&mut session, "member(m2).commit<committed()"), "");
    assert_eq!(
        failure_reason(&mut session, "member(m1).last==committed() && member(m2).last<committed()"),
        ""
    );
    // Without a quorum, the leader appends an entry that cannot commit.
    let lines = ["lab kill m2; lab kill m3; etcdctl put a 2; echo done"];
    assert_eq!(enter(&mut session, &lines), Ok(0));
    assert_eq!(failure_reason(&mut session, "member(m1).last==committed()+1"), "");
}

#[test]
fn a_program_that_failed_within_a_line_is_known() {
    let mut session = session();
    let check = "ran(/etcdctl gte/, rc!=0) && ran(/etcdctl get a/, rc==0) && !ran(/get b/)";
    let goal = Goal { check: check.into(), ..Goal::default() };
    let step = Step { goals: vec![goal], ..Step::default() };
    session.lab_mut().begin_step(step).expect("a good step");
    assert_eq!(enter(&mut session, &["etcdctl gte a; etcdctl get a | cat; true"]), Ok(0));
    assert!(session.judge().expect("it can be judged").passes());
}

#[test]
fn checks_see_the_end_of_long_output() {
    let mut session = session();
    let check = "out(/password=s3cr3t/)";
    let goals = vec![Goal { check: check.into(), ..Goal::default() }];
    session.lab_mut().begin_step(Step { goals, ..Step::default() }).expect("a good step");
    assert_eq!(enter(&mut session, &["seq 20000; echo password=s3cr3t"]), Ok(0));
    assert!(session.judge().expect("it can be judged").passes());
    // Enough later output evicts it without an error.
    assert_eq!(enter(&mut session, &["seq 100000", "seq 100000"]), Ok(0));
    assert!(!session.judge().expect("it can be judged").passes());
}

#[test]
fn a_console_pauses_time_and_the_next_line_resumes() {
    let mut session = session();
    begin_step(&mut session);
    assert_eq!(enter(&mut session, &["lab hold"]), Ok(0));
    let held_us = session.lab().now();
    assert!(session.is_held() && held_us.is_multiple_of(1000));
    assert_eq!(enter(&mut session, &["lab kill leader; lab step role"]), Ok(0));
    assert!(session.is_held() && session.lab().now() > held_us + 500_000);
    let is_campaigning = "member(m2).state==\"candidate\" || member(m3).state==\"candidate\"";
    assert_eq!(failure_reason(&mut session, is_campaigning), "");
    assert_eq!(enter(&mut session, &["lab settle"]), Ok(0));
    assert!(!session.is_held());
    assert_eq!(failure_reason(&mut session, "healthy()==2"), "");
}

/// Evaluating goals does not change a run.
#[test]
fn evaluating_goals_does_not_change_a_run() {
    let run = |judges: bool| {
        let mut session = session();
        let goal = Goal { check: "watchers(a) && told(/x/)".into(), ..Goal::default() };
        session.lab_mut().begin_step(Step { goals: vec![goal], ..Step::default() }).expect("good");
        let lines: Vec<String> =
            ["etcdctl watch a &", "etcdctl put a x", "sleep 1"].map(String::from).into();
        let mut look = |session: &mut InProcess| {
            if judges {
                session.judge()?;
            }
            Ok(())
        };
        session.enter(&lines, &mut look).expect("it ends");
        session.lab().trace_hash()
    };
    assert_eq!(run(true), run(false));
}
