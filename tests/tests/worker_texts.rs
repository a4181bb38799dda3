//! Compares the templates of `draw::worker_texts` with the sentences that the workers write.

use std::collections::BTreeSet;

use draw::Language;
use draw::worker_texts::{translate_description, translate_event, translate_reason};
use lab::{DrillCase, InProcess, Lab, SessionOptions, begin_drill};

const LINE_US_MAX: u64 = 120_000_000;

fn chinese() -> Language {
    Language::parse(test_support::catalogue::read_table("zh"))
}

#[test]
fn every_reason_that_a_drill_gives_at_its_start_or_after_a_wrong_way_has_a_template() {
    let mut reasons = BTreeSet::new();
    for case in DrillCase::all(1) {
        for (way, _) in &case.wrong {
            let (mut session, start) = begin_drill(&case.drill, case.profiles[0]).unwrap();
            session.exec(way, session.lab().now() + LINE_US_MAX).expect("it ends");
            let goals = start.goals.into_iter().chain(session.judge().unwrap().goals);
            reasons.extend(goals.filter(|goal| !goal.met).map(|goal| goal.reason));
        }
    }
    assert!(reasons.len() > 100, "{reasons:#?}");
    let language = chinese();
    reasons.retain(|reason| translate_reason(reason, &language).is_none());
    assert!(reasons.is_empty(), "{reasons:#?}");
}

#[test]
fn every_event_of_elections_and_faults_has_a_template() {
    let options = SessionOptions { profile: "3.7".into(), ..SessionOptions::default() };
    let mut session = InProcess::new(Lab::new(options).unwrap());
    session.run_to_first_leader(LINE_US_MAX).expect("a leader");
    let mut events = BTreeSet::new();
    for line in [
        "etcdctl put a 1; lab reseed 5; lab corrupt m3",
        "lab cut 'm1|m2,m3'; sleep 4; lab heal; lab cut 'm2>m3'; lab heal",
        "lab pause m2; sleep 4; lab resume m2",
        "lab disk m1 slow 2ms; lab disk m1 full 1000000; lab disk m1 rot 1; lab disk m1 heal",
        "lab kill m2; lab start m2; sleep 1; lab kill m3; lab wipe m3; lab upgrade m3 3.6",
    ] {
        session.exec(line, session.lab().now() + LINE_US_MAX).expect("it ends");
        events.extend(session.lab().frame(&[], 0).log.into_iter().map(|line| line.text));
    }
    assert!(events.len() > 20, "{events:#?}");
    let language = chinese();
    events.retain(|event| translate_event(event, &language).is_none());
    assert!(events.is_empty(), "{events:#?}");
}

#[test]
fn names_values_and_the_help_of_real_programs_are_not_translated() {
    let language = chinese();
    for (english, expected) in [
        ("key started is the leader, not a", "键 started 是 the leader，而不是 a"),
        ("key a is b, and c, not {0}", "键 a 是 b, and c，而不是 {0}"),
        ("key a does not exist, and there is no leader", "键 a 不存在，而且没有领导者"),
    ] {
        assert_eq!(translate_reason(english, &language).as_deref(), Some(expected));
    }
    assert_eq!(translate_description("start a unit", &language).as_deref(), Some("启动单元"));
    assert_eq!(translate_description("Gets the key or a range of keys", &language), None);
}
