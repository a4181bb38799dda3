//! A trial leaves its session as it is, and `lab why` has the same run however that is replayed.

use host_query::{Expectation, Trial, TrialLine, TrialReport, TrialStep};
use lab::{InProcess, Lab, SessionInput, SessionOptions};

const MINUTE_US: u64 = 60_000_000;

fn new_session() -> InProcess {
    InProcess::new(Lab::try_new(SessionOptions::default()).expect("good options"))
}

fn exec(session: &mut InProcess, line: &str) -> String {
    session.exec(line, session.lab().now() + MINUTE_US).expect("it ends").1
}

/// Its last command has failed, because its member is down.
fn broken_session() -> InProcess {
    let mut session = new_session();
    session.run_to_first_leader(MINUTE_US).expect("a leader");
    exec(&mut session, "name=a; lab kill m1");
    exec(&mut session, "etcdctl put $name 1 --dial-timeout=100ms --command-timeout=100ms");
    session
}

#[test]
fn a_trial_has_the_terminal_as_it_was_left_and_changes_nothing() {
    let mut session = broken_session();
    let log = session.lab().log();
    let hash = session.lab().trace_hash();
    let line = |text: &str| {
        let expectation = Expectation::Success;
        TrialStep::Line(TrialLine { machine: None, text: text.into(), expectation })
    };

    let steps = vec![line("lab start m1; echo $name"), line("false"), line(":"), TrialStep::Survey];
    let report: TrialReport =
        primitives::decode(&session.try_on_copy(&Trial { steps })).expect("a report");
    let outcomes = report.outcomes.iter().map(|it| (it.code, &*it.last_line));
    assert_eq!(Vec::from_iter(outcomes), [(Some(0), "a"), (Some(1), "")]);
    assert_eq!(report.failed.as_deref(), Some("false"));
    assert!(report.surveys[0].stores[0].is_some());
    assert_eq!((session.lab().trace_hash(), session.lab().log()), (hash, log));
}

#[test]
fn why_is_the_same_in_a_replay_with_other_windows() {
    let mut session = broken_session();
    for _ in 0..2 {
        assert!(exec(&mut session, "lab why").contains("To repair it:\n  lab start m1\n"));
    }

    let mut again = new_session();
    again.set_width_us(1);
    assert_eq!(again.replay(&session.lab().log()), None);
    assert_eq!(again.lab().trace_hash(), session.lab().trace_hash());
}

#[test]
fn ctrl_c_during_a_trial_gives_the_same_run_whether_or_not_that_was_finished() {
    let mut session = broken_session();
    let is_due = std::rc::Rc::new(std::cell::Cell::new(false));
    let seen = is_due.clone();
    session.set_copier(Some(std::rc::Rc::new(move |_, _| {
        seen.set(true);
        None
    })));
    session.lab_mut().try_exec("client", "lab why").expect("the terminal");
    while !is_due.get() {
        assert!(session.run_window(MINUTE_US));
    }
    session.lab_mut().try_apply(SessionInput::Interrupt { host: "client".into() }).expect("a key");
    assert!(exec(&mut session, "lab why").contains("it could not try one"));

    let mut log = session.lab().log();
    log.end_us = log.inputs.pop().expect("the second question").time_us + 100;
    let [finished, abandoned] = [true, false].map(|has_copier| {
        let mut again = new_session();
        if !has_copier {
            again.set_copier(None);
        }
        again.replay(&log);
        again.run_until(log.end_us + 100_000);
        again.lab().trace_hash()
    });
    assert_eq!(finished, abandoned);
}
