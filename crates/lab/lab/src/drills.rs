//! Runs each drill in a fresh session to check that it can be solved, and cannot be passed by
//! accident or by a wrong solution.

use frame::{Drill, DrillQuery, StepEvaluation};

use cluster::{HostQuery, HostReply};

use crate::{InProcess, Lab, Micros};

/// Timeout for one line, in virtual time.
const LINE_US_MAX: Micros = 120_000_000;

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
        ::drills::patterns().map(move |pattern| DrillCase {
            drill: pattern.instantiate(seed),
            profiles: pattern.profiles,
            wrong: pattern.wrong_attempts(seed),
        })
    }
}

/// Creates a drill's session and runs its setup. The error describes the failure.
pub fn begin_drill(drill: &Drill, profile: &str) -> Result<(InProcess, StepEvaluation), String> {
    let mut session = InProcess::new(Lab::new(drill.session_options(profile))?);
    session.run_to_first_leader(60_000_000)?;
    run_lines(&mut session, &drill.setup)?;
    session.lab_mut().begin_step(drill.step.clone())?;
    let evaluation = session.judge()?;
    Ok((session, evaluation))
}

/// Runs lines as a person enters them: each when the one before has ended, unless it is unfinished.
fn run_lines(session: &mut InProcess, lines: &str) -> Result<(), String> {
    let until = session.lab().now() + LINE_US_MAX;
    session.exec(lines, until).ok_or_else(|| format!("does not end: {lines}"))?;
    // Let background programs finish.
    session.run_until(session.lab().now() + 100_000);
    Ok(())
}

/// Checks that the drill fails at the start, passes with its solution, and fails with each wrong
/// solution for the expected reason. The error is one line.
pub fn check_drill(case: &DrillCase, profile: &str) -> Result<(), String> {
    let drill = &case.drill;
    let (mut session, evaluation) = begin_drill(drill, profile)?;
    if evaluation.passes() {
        return Err("it passes before anything is done".into());
    }
    run_lines(&mut session, &drill.solution)?;
    let evaluation = session.judge()?;
    if !evaluation.passes() {
        return Err(format!("its solution does not pass: {}", format_unmet_goals(&evaluation)));
    }
    if case.wrong.is_empty() {
        return Err("it has no wrong way".into());
    }
    for (way, reason) in &case.wrong {
        let (mut session, _) = begin_drill(drill, profile)?;
        run_lines(&mut session, way)?;
        let evaluation = session.judge()?;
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
fn format_unmet_goals(evaluation: &StepEvaluation) -> String {
    let open = evaluation.goals.iter().filter(|goal| !goal.met);
    let reasons: Vec<&str> = open.map(|goal| goal.reason.as_str()).collect();
    reasons.join("; ")
}

impl Lab {
    /// A drill or the list of drills to repeat, as the page receives it.
    pub fn drill(&self, query: DrillQuery) -> Result<frame::DrillReply, String> {
        match self.client().ask(HostQuery::Drill(query)) {
            HostReply::Drill(reply) => reply.map(|reply| *reply),
            _ => Err("the console has no drills".into()),
        }
    }
}
