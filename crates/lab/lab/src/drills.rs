//! Runs each drill in a fresh session to check that it can be solved, and cannot be passed by
//! accident or by a wrong solution.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use ::drills::Pattern;
use frame::{Drill, DrillQuery, StepEvaluation};

use crate::{InProcess, Lab, Micros};

/// Timeout for the set-up, in virtual time.
const SETUP_US_MAX: Micros = 120_000_000;
/// Timeout for one line of a solution. The longest is `etcdctl check perf`.
const LINE_US_MAX: Micros = 120_000_000;

macro_rules! drill_files {
    ($($name:literal),* $(,)?) => {
        [$(($name, include_str!(concat!("../../../../lessons/drills/", $name, ".toml")))),*]
    };
}

const FILES: &[(&str, &str)] = &drill_files![
    "certificates",
    "endpoints",
    "history",
    "keys",
    "kubernetes",
    "leases",
    "maintenance",
    "members",
    "repair",
    "snapshots",
    "transactions",
    "translate",
    "users",
    "v2-admin",
    "v2-keys",
];

/// The drills of `lessons/drills/`.
pub fn built_in_drills() -> &'static [Pattern] {
    static PATTERNS: LazyLock<Vec<Pattern>> = LazyLock::new(|| {
        let parse = |(name, text): &(&str, &str)| {
            let file: BTreeMap<String, Vec<Pattern>> =
                toml::from_str(text).unwrap_or_else(|error| panic!("{name}: {error}"));
            file.into_values().flatten()
        };
        let mut patterns = Vec::from_iter(FILES.iter().flat_map(parse));
        patterns.sort_by_key(|pattern| pattern.topic);
        patterns
    });
    &PATTERNS
}

/// A drill and the data for checking it.
pub struct DrillCase {
    pub drill: Drill,
    /// The profiles that support it.
    pub profiles: &'static [&'static str],
    /// Wrong solutions, each with a substring of the expected failure reason.
    pub wrong: Vec<(String, String)>,
}

impl DrillCase {
    /// Every drill pattern, instantiated with a seed.
    pub fn all(seed: u64) -> impl Iterator<Item = DrillCase> {
        static RELEASES: LazyLock<Vec<Vec<&str>>> = LazyLock::new(|| {
            let names =
                |pattern: &'static Pattern| pattern.releases.iter().map(String::as_str).collect();
            built_in_drills().iter().map(names).collect()
        });
        built_in_drills().iter().zip(RELEASES.iter()).map(move |(pattern, profiles)| {
            let values = pattern.values(seed);
            let fill = |it: &::drills::WrongAttempt| {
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

/// Creates a drill's session and runs its setup. The error describes the failure.
pub fn begin_drill(drill: &Drill, profile: &str) -> Result<(InProcess, StepEvaluation), String> {
    let mut session = InProcess::new(Lab::try_new(drill.session_options(profile))?);
    session.run_to_first_leader(60_000_000)?;
    let until = session.lab().now() + SETUP_US_MAX;
    let setup = drill.setup_in(profile);
    session.exec(setup, until).ok_or_else(|| format!("does not end: {setup}"))?;
    // Let background programs finish.
    session.run_until(session.lab().now() + 100_000);
    session.lab_mut().begin_step(drill.step.clone())?;
    let evaluation = session.judge()?;
    Ok((session, evaluation))
}

/// Types lines as a learner would. As on the page, the drill is passed once its goals are met after
/// any line. Returns that evaluation or the last one, and the line that did not end, if any.
pub fn attempt_drill(
    session: &mut InProcess,
    typed: &str,
    timeout_us: Micros,
) -> Result<(StepEvaluation, Option<String>), String> {
    let lines = Vec::from_iter(typed.lines().map(String::from));
    let mut passed = None;
    let entered = session.enter_observed(&lines, timeout_us, &mut |session, events| {
        if events.is_none() && passed.is_none() {
            passed = Some(session.judge()?).filter(StepEvaluation::passes);
        }
        Ok(())
    });
    Ok((passed.map_or_else(|| session.judge(), Ok)?, entered.err()))
}

fn evaluate_attempt(session: &mut InProcess, typed: &str) -> Result<StepEvaluation, String> {
    match attempt_drill(session, typed, LINE_US_MAX)? {
        (_, Some(error)) => Err(error),
        (evaluation, None) => Ok(evaluation),
    }
}

/// Checks that the drill fails at the start, passes with its solution, and fails with each wrong
/// solution for the expected reason. The error is one line.
pub fn check_drill(case: &DrillCase, profile: &str) -> Result<(), String> {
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

/// Why the goals are not met, one after the other.
pub fn format_unmet_goals(evaluation: &StepEvaluation) -> String {
    let open = evaluation.goals.iter().filter(|goal| !goal.met);
    let reasons: Vec<&str> = open.map(|goal| goal.reason.as_str()).collect();
    reasons.join("; ")
}

impl Lab {
    /// A built-in drill, or the list of drills to repeat.
    pub fn drill(&self, query: DrillQuery) -> Result<frame::DrillReply, String> {
        ::drills::handle_request(built_in_drills(), &query)
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_file_of_drills_is_built_in() {
        let dir = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../lessons/drills");
        let mut found =
            Vec::from_iter(std::fs::read_dir(dir).unwrap().map(|it| it.unwrap().path()));
        found.sort();
        let names = Vec::from_iter(found.iter().filter_map(|path| path.file_stem()?.to_str()));
        assert_eq!(names, Vec::from_iter(super::FILES.iter().map(|file| file.0)));
    }
}
