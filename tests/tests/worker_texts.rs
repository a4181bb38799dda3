//! The sentences of the workers have translations, and say the same as their English.

use std::collections::BTreeMap;

use primitives::Language;

use crate::drill_cases::DrillCase;
use lab::{InProcess, Lab, SessionOptions};
use prover::drills::{attempt_drill, begin_drill, built_in_drills};

const LINE_US_MAX: u64 = 120_000_000;

fn chinese() -> Language {
    Language::parse(test_support::catalogue::read_table("zh"))
}

#[test]
fn every_reason_that_a_drill_gives_at_its_start_or_after_a_wrong_way_has_a_template() {
    let mut reasons = BTreeMap::new();
    for case in DrillCase::all(1) {
        let pattern = built_in_drills().iter().find(|it| it.id == case.drill.id).unwrap();
        for (way, _) in &case.wrong {
            let (mut session, start) = begin_drill(&case.drill, case.profiles[0]).unwrap();
            let (end, _) = attempt_drill(&mut session, way, LINE_US_MAX).expect("it ends");
            let goals =
                start.goals.into_iter().enumerate().chain(end.goals.into_iter().enumerate());
            for (at, goal) in goals.filter(|(_, goal)| !goal.met) {
                let feedback = || pattern.values(1).sentence(&pattern.goals[at].feedback);
                reasons.insert(goal.reason, goal.sentence.unwrap_or_else(feedback));
            }
        }
    }
    assert!(reasons.len() > 100, "{reasons:#?}");
    let language = chinese();
    reasons
        .retain(|english, it| it.to_string() != *english || language.try_translate(it).is_none());
    assert!(reasons.is_empty(), "{reasons:#?}");
}

#[test]
fn every_event_of_elections_and_faults_has_a_template() {
    let options = SessionOptions { profile: "3.7".into(), ..SessionOptions::default() };
    let mut session = InProcess::new(Lab::try_new(options).unwrap());
    session.run_to_first_leader(LINE_US_MAX).expect("a leader");
    let mut events = BTreeMap::new();
    for line in [
        "etcdctl put a 1; lab reseed 5; lab corrupt m3",
        "lab cut 'm1|m2,m3'; sleep 4; lab heal; lab cut 'm2>m3'; lab heal",
        "lab latency m1 m2 9ms; lab timeout m1; lab timeout m2",
        "lab pause m2; sleep 4; lab resume m2",
        "lab disk m1 slow 2ms; lab disk m1 full 1000000; lab disk m1 rot 1; lab disk m1 heal",
        "lab kill m2; lab start m2; sleep 1; lab kill m3; lab wipe m3; lab upgrade m3 3.6",
    ] {
        session.exec(line, session.lab().now() + LINE_US_MAX).expect("it ends");
        let answer = session.lab().ask_timeline(&primitives::encode(&timeline::Query::Events));
        let sentences = BTreeMap::from_iter(
            primitives::decode::<timeline::events::Events>(&answer).expect("events"),
        );
        events.extend(
            session
                .lab()
                .frame(&[], 0)
                .log
                .into_iter()
                .map(|it| (it.text, sentences[&it.seq].clone())),
        );
    }
    assert!(events.len() > 20, "{events:#?}");
    let language = chinese();
    events.retain(|english, it| it.to_string() != *english || language.try_translate(it).is_none());
    assert!(events.is_empty(), "{events:#?}");
}
