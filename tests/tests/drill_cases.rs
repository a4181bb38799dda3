//! Checks every drill in every profile: it fails at the start, passes with its solution, and fails
//! with each wrong solution for the expected reason. The check itself must detect broken drills.
//!
//! A drill takes one of its profiles and one of three seeds here, and all in `cargo xtask soak sweeps`.

use std::sync::LazyLock;

use drills::Pattern;
use host_query::{Drill, StepEvaluation};
use lab::InProcess;
use prover::drills::{
    LINE_US_MAX, attempt_drill, begin_drill, built_in_drills, format_unmet_goals,
};
use test_support::{sampling_offset, sampling_step};

/// A drill and the data for checking it.
pub(crate) struct DrillCase {
    pub(crate) drill: Drill,
    /// The profiles that support it.
    pub(crate) profiles: &'static [&'static str],
    /// Wrong solutions, each with a substring of the expected failure reason.
    pub(crate) wrong: Vec<(String, String)>,
}

impl DrillCase {
    /// Every drill pattern, instantiated with a seed.
    pub(crate) fn all(seed: u64) -> impl Iterator<Item = DrillCase> {
        static RELEASES: LazyLock<Vec<Vec<&str>>> = LazyLock::new(|| {
            let names =
                |pattern: &'static Pattern| pattern.releases.iter().map(String::as_str).collect();
            built_in_drills().iter().map(names).collect()
        });
        built_in_drills().iter().zip(RELEASES.iter()).map(move |(pattern, profiles)| {
            let values = pattern.values(seed);
            let fill = |it: &drills::WrongAttempt| {
                (values.fill_placeholders(&it.typed), values.fill_placeholders(&it.reason))
            };
            DrillCase {
                drill: pattern.instantiate(seed),
                profiles,
                wrong: pattern.wrong_attempts.iter().map(fill).collect(),
            }
        })
    }
}

fn evaluate_attempt(session: &mut InProcess, typed: &str) -> Result<StepEvaluation, String> {
    match attempt_drill(session, typed, LINE_US_MAX)? {
        (_, Some(error)) => Err(error),
        (evaluation, None) => Ok(evaluation),
    }
}

/// Checks that the drill fails at the start, passes with its solution, and fails with each wrong
/// solution for the expected reason. The error is one line.
fn check_drill(case: &DrillCase, profile: &str) -> Result<(), String> {
    let drill = &case.drill;
    let (mut session, evaluation) = begin_drill(drill, profile)?;
    if evaluation.passes() {
        return Err("it passes before anything is done".into());
    }
    let evaluation = evaluate_attempt(&mut session, &drill.solution)?;
    if !evaluation.passes() {
        return Err(format!("its solution does not pass: {}", format_unmet_goals(&evaluation)));
    }
    if case.wrong.is_empty() {
        return Err("it has no wrong way".into());
    }
    for (way, reason) in &case.wrong {
        let (mut session, _) = begin_drill(drill, profile)?;
        let evaluation = evaluate_attempt(&mut session, way)?;
        if evaluation.passes() {
            return Err(format!("a wrong way passes: {way}"));
        }
        if !format_unmet_goals(&evaluation).contains(reason.as_str()) {
            let got = format_unmet_goals(&evaluation);
            return Err(format!("a wrong way fails otherwise: {way}: {got:?} without {reason:?}"));
        }
    }
    Ok(())
}

fn check_all(profile: &str, count_min: usize) {
    let mut failed = Vec::new();
    let offset = sampling_offset();
    for seed in 1..=3 {
        let mut count = 0;
        for (number, case) in DrillCase::all(seed).enumerate() {
            let Some(at) = case.profiles.iter().position(|it| *it == profile) else { continue };
            count += 1;
            let combination = 3 * at + seed as usize;
            if !(offset + number + combination)
                .is_multiple_of(sampling_step(3 * case.profiles.len()))
            {
                continue;
            }
            if let Err(text) = check_drill(&case, profile) {
                failed.push(format!("{} seed {seed}: {text}", case.drill.id));
            }
        }
        assert!(count >= count_min, "{count}");
    }
    assert!(failed.is_empty(), "{} fail in {profile}:\n{}", failed.len(), failed.join("\n"));
}

#[test]
fn every_drill_holds_in_3_3() {
    check_all("3.3", 190);
}

#[test]
fn every_drill_holds_in_3_4() {
    check_all("3.4", 200);
}

#[test]
fn every_drill_holds_in_3_5() {
    check_all("3.5", 210);
}

#[test]
fn every_drill_holds_in_3_6() {
    check_all("3.6", 130);
}

#[test]
fn every_drill_holds_in_3_7() {
    check_all("3.7", 140);
}

#[test]
fn etcdctl_uses_api_3_without_a_warning_in_a_drill_on_every_release() {
    let case = DrillCase::all(1).find(|case| case.drill.id == "put-value").expect("it is there");
    assert_eq!(case.profiles.len(), 5);
    for profile in case.profiles {
        let (mut session, _) = begin_drill(&case.drill, profile).unwrap();
        let until = session.lab().now() + 5_000_000;
        let printed = session.exec("etcdctl put a 1 2>&1", until);
        assert_eq!(printed, Some((0, "OK\n".into())), "{profile}");
    }
}

/// One of each kind of bad drill, made of a good one.
#[test]
fn broken_drills_are_detected() {
    let good = || DrillCase::all(5).find(|case| case.drill.id == "put-value").expect("it is there");
    let check = |case: DrillCase| check_drill(&case, "3.4").expect_err("it is bad");
    assert_eq!(check_drill(&good(), "3.4"), Ok(()));

    let mut case = good();
    case.drill.setup = case.drill.solution.clone();
    assert_eq!(check(case), "it passes before anything is done");

    let mut case = good();
    case.drill.solution = "etcdctl get nothing".into();
    assert!(check(case).starts_with("its solution does not pass: key "));

    let mut case = good();
    case.wrong = vec![(case.drill.solution.clone(), String::new())];
    assert!(check(case).starts_with("a wrong way passes: etcdctl put"));

    let mut case = good();
    case.wrong[0].1 = "the moon is full".into();
    assert!(check(case).starts_with("a wrong way fails otherwise: "));

    let mut case = good();
    case.wrong.clear();
    assert_eq!(check(case), "it has no wrong way");

    let mut case = good();
    case.drill.step.goals[0].check = "key(".into();
    assert_eq!(check(case), "goal `key(`: column 5: expected `,`");

    let mut case = good();
    case.drill.solution = "sleep 1000".into();
    assert_eq!(check(case), "does not end: sleep 1000");
}
