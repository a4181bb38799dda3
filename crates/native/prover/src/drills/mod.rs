//! The built-in drills, and how a drill is set up and attempted.

pub mod check;
pub mod coverage;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use drills::Pattern;
use etcdctl::outline::Api;
use host_query::{AttemptOutcome, Drill, StepEvaluation};
use lab::{InProcess, Lab, Micros};

use crate::session::SECOND_US;

/// Timeout for the set-up, in virtual time.
const SETUP_US_MAX: Micros = 120_000_000;
/// Timeout for one line of a solution. The longest is `etcdctl check perf`.
pub const LINE_US_MAX: Micros = 120_000_000;

macro_rules! drill_files {
    ($($name:literal),* $(,)?) => {
        [$(($name, include_str!(concat!("../../../../../lessons/drills/", $name, ".toml")))),*]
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
    let entered = crate::editing::enter(session, &lines, timeout_us, &mut |session, events| {
        if events.is_none() && passed.is_none() {
            passed = Some(session.judge()?).filter(StepEvaluation::passes);
        }
        Ok(())
    });
    let mut evaluation = passed.map_or_else(|| session.judge(), Ok)?;
    // A command that waits for input gets its feedback a little later.
    while evaluation.attempt == AttemptOutcome::Running && !evaluation.passes() {
        session.run_until(session.lab().now() + SECOND_US);
        evaluation = session.judge()?;
    }
    Ok((evaluation, entered.err()))
}

/// Why the goals are not met, one after the other.
pub fn format_unmet_goals(evaluation: &StepEvaluation) -> String {
    let open = evaluation.goals.iter().filter(|goal| !goal.met);
    let reasons: Vec<&str> = open.map(|goal| goal.reason.as_str()).collect();
    reasons.join("; ")
}

/// The API that the drill's console has selected.
fn api_of(pattern: &Pattern) -> Api {
    if pattern.api == drills::Api::V2 { Api::V2 } else { Api::V3 }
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
