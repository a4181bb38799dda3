//! Runs the [sequences](crate::sequences) of a step, and the next step's solution too early.

use host_query::ReasonOrigin;
use lab::{InProcess, Micros};
use lesson::Problem;
use practice::choose_reason;

use super::{Grading, Outcome, Verifier, begin_step, format_unmet_goals};
use crate::sequences::{EARLIER, Task, Verdict, Way, interrupt, reads_output};
use crate::session::SECOND_US;

/// How long a learner looks at the result of a mistake. A static pod restarts within that time.
const PATIENCE_US: Micros = 12 * SECOND_US;
/// The key of the excuse for a step that passes although the next one's solution has spoilt a later one.
const TOO_EARLY: &str = "the next step first";

impl Verifier<'_> {
    pub(super) fn check_sequences(&self, session: &mut InProcess, at: usize) -> Vec<Problem> {
        let solution = &self.lesson.steps[at].solution;
        let triggers = self.ways[at].triggers.iter().map(|it| it.lines.clone());
        let excuses = &self.ways[at].excuses;
        let mut faults = Task {
            solution: solution.clone(),
            wrong_ways: self.ways[at]
                .wrong
                .iter()
                .map(|it| it.lines.clone())
                .chain(triggers)
                .collect(),
            checks: self.lesson.steps[at].step.goals.iter().map(|it| it.check.as_str()).collect(),
            excuses: excuses.clone(),
            // A scenario has many wrong ways, and each takes long.
            takes_all_pairs: self.grading == Grading::AfterEachLine,
            run: &mut |ways| {
                self.check_on_copy(session, at, |copy| self.run_sequence(copy, at, ways))
            },
        }
        .check()
        .faults;

        if excuses.iter().all(|it| it != TOO_EARLY) {
            faults.extend(
                self.check_on_copy(session, at, |copy| self.find_hidden_dead_end(copy, at)),
            );
        }
        faults.iter().map(|text| self.step_problem(at, text)).collect()
    }

    /// Enters answers one after the other, until one passes.
    fn run_sequence(&self, session: &mut InProcess, at: usize, ways: &[&Way]) -> Vec<Verdict> {
        let mut verdicts = Vec::new();
        let has_begun = begin_step(session, &self.lesson.steps[at]).is_ok();
        for way in ways.iter().filter(|_| has_begun) {
            let Ok(mut outcome) = self.enter_attempt(session, way) else { break };
            let is_mistake =
                self.ways[at].wrong.iter().any(|it| it.lines == **way) && ways.len() > 1;
            let wait_us =
                self.settle_us(at).min(if is_mistake { PATIENCE_US } else { Micros::MAX });
            let _ = self.wait_until(session, wait_us, &mut outcome, |it| it.passed);
            verdicts.push(self.verdict(at, &outcome));
            if outcome.passed {
                break;
            }
            interrupt(session);
        }
        verdicts
    }

    /// What the page shows, with the name of a condition in place of its text.
    fn verdict(&self, at: usize, Outcome { passed, evaluation, .. }: &Outcome) -> Verdict {
        if *passed {
            return Verdict { passed: true, ..Verdict::default() };
        }
        let attempt = &evaluation.attempt;
        let shown =
            self.guidance[at].shown_condition(&evaluation.saves, &evaluation.fresh_saves, attempt);
        let (goal, reason) =
            choose_reason(&evaluation.goals, attempt).map(|it| (it.0, it.1.to_string())).unzip();
        let is_untouched =
            goal.is_some_and(|at| evaluation.goals[at].origin == ReasonOrigin::Start);
        let feedback = match shown {
            Some(it) if it.is_from_earlier => {
                format!("{}; {EARLIER}: {}", reason.unwrap_or_default(), it.condition.name)
            }
            Some(it) => it.condition.name.clone(),
            None => reason.unwrap_or_default(),
        };
        let mut goals = self.lesson.steps[at].step.goals.iter().zip(&evaluation.goals);
        Verdict {
            passed: false,
            feedback,
            is_about_start: is_untouched && shown.is_none() && attempt.trouble().is_none(),
            // An exam gives no feedback before it is handed in.
            needs_reset: self.grading == Grading::AtEnd
                || shown.is_some_and(|it| it.condition.is_dead_end),
            lacks_output: goals.any(|(goal, view)| !view.met && reads_output(&goal.check)),
        }
    }

    /// A learner who reads ahead may do the next step's commands first. If this step then passes,
    /// each later one must pass too, or be shown as a dead end.
    fn find_hidden_dead_end(&self, session: &mut InProcess, at: usize) -> Option<String> {
        let steps = &self.lesson.steps;
        let lines = [&steps.get(at + 1)?.solution[..], &steps[at].solution].concat();
        self.attempt_step(session, at, &lines).ok().filter(|it| it.passed)?;

        for (later, step) in steps.iter().enumerate().skip(at + 1) {
            if begin_step(session, step).ok()?.passes() {
                continue;
            }
            let outcome = self.run_attempt(session, later, &step.solution).ok()?;
            if self.verdict(later, &outcome).needs_reset {
                return None;
            } else if !outcome.passed {
                let reasons = format_unmet_goals(&outcome.evaluation);
                return Some(format!(
                    "it passes with {TOO_EARLY}, but step {} then cannot: {reasons}",
                    step.id
                ));
            }
        }
        None
    }
}
