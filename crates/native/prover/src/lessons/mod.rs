//! Runs each step of a lesson with its solution and with the `right` and `wrong` ways (alternative
//! answers) of its manifest.
//!
//! One session plays the lesson's solutions. Every other attempt runs on a [fork] of it.
//! Without `fork`, replaying the earlier solutions in a new session recreates the same state.

mod mutations;
mod offers;
mod sequences;

use std::cell::Cell;

use host_query::StepEvaluation;
use lab::{InProcess, Lab, LabEvent, Micros};
use lesson::{CompiledLesson, Problem, StepTests};
use lesson_data::{Inline, Lesson, LessonStep};
use practice::{Condition, Experiment, Guidance};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::session::{LEADER_TIMEOUT_US, PUBLISH_US, SECOND_US};
use crate::{Depth, editing, fork, start_script};

const ANSWER_US: u64 = 1_000_000;
/// How often the goals are checked while waiting for them.
const CHECK_INTERVAL_US: Micros = 500_000;

/// The virtual time after which a line of a way, or of a script for `lessons try`, is abandoned.
const WAY_TIMEOUT_US: Micros = 300 * SECOND_US;
const SCRIPT_TIMEOUT_US: Micros = 3_600 * SECOND_US;

/// The moments before the end of an answer at which met goals pass the step.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Grading {
    /// A lesson's step passes after any line.
    AfterEachLine,
    /// An incident is resolved at any moment, also while a command runs.
    Continuous,
    /// An exam's task is graded only after its last command.
    AtEnd,
}

/// Counts of the steps, ways and example blocks that were run.
#[derive(Default)]
pub struct Report {
    pub steps: usize,
    pub right: usize,
    pub wrong: usize,
    pub examples: usize,
    /// From the session's start to the end of the last solution.
    pub virtual_us: Micros,
    /// The standards of the built-in course that are missed.
    pub warnings: Vec<Problem>,
}

/// Runs every step, or the one that is named.
///
/// # Errors
/// The lesson has no such step.
pub fn verify_lesson(
    compiled: &CompiledLesson,
    only: Option<&str>,
    depth: Depth,
) -> Result<(Report, Vec<Problem>), String> {
    let prover = Verifier::new(compiled)?;
    let lesson = prover.lesson;
    let mut report = Report::default();
    let mut problems = Vec::new();
    let mut session = None;
    for (at, step) in lesson.steps.iter().enumerate() {
        if only.is_some_and(|only| only != step.id) {
            continue;
        }
        report.steps += 1;
        report.right += 1;
        if step.prediction.is_some() && prover.guidance[at].experiment.is_none() {
            let text = "its prediction has no `experiment`, so nothing proves the answer";
            report.warnings.push(prover.step_problem(at, text));
        }
        if depth == Depth::AllWays {
            report.right += compiled.tests[at].right.len();
            report.wrong += compiled.tests[at].wrong.len();
            report.examples += compiled.tests[at].run_blocks.len();
        }
        let started = session.take().map_or_else(|| prover.session_before_step(at), Ok);
        let checked = started.map_err(|text| prover.step_problem(at, &text)).and_then(|started| {
            let session = session.insert(started);
            if depth == Depth::AllWays {
                report.warnings.extend(prover.check_offer(session, at));
            }
            problems.extend(prover.check_step(session, at, depth, &mut report.warnings)?);
            report.virtual_us = session.lab().now();
            Ok(())
        });
        if let Err(problem) = checked {
            problems.push(problem);
            // Later steps would begin in an undefined state.
            break;
        }
    }
    if report.steps == 0 {
        let id = &lesson.id;
        return Err(match only {
            Some(step) => format!("lesson {id} has no step '{step}'"),
            None => format!("lesson {id} has no steps"),
        });
    }
    let failures = prover.start_failures.take();
    if !failures.is_empty() {
        let text = format!("the start script fails:{failures}{}", start_script::ADVICE);
        problems.insert(
            0,
            Problem { file: compiled.manifest.clone(), line: compiled.start_line, text },
        );
    }
    Ok((report, problems))
}

/// Sets up a step and grades `lines` as an answer to it.
pub fn try_step(compiled: &CompiledLesson, at: usize, lines: &[String]) -> Result<Outcome, String> {
    let prover = Verifier { line_timeout_us: SCRIPT_TIMEOUT_US, ..Verifier::new(compiled)? };
    let mut session = prover.session_before_step(at)?;
    begin_step(&mut session, &prover.lesson.steps[at])?;
    prover.run_attempt(&mut session, at, lines)
}

/// Creates a session in which the lesson's start script has run.
pub(crate) fn start_session(compiled: &CompiledLesson) -> Result<InProcess, String> {
    Verifier::new(compiled)?.session_before_step(0)
}

struct Verifier<'p> {
    lesson: &'p Lesson,
    manifest: &'p str,
    ways: &'p [StepTests],
    guidance: &'p [Guidance],
    grading: Grading,
    line_timeout_us: Micros,
    /// As [`start_script::run`] describes them.
    start_failures: Cell<String>,
}

/// The result of one attempt at a step.
#[derive(Default)]
pub struct Outcome {
    pub passed: bool,
    /// The state of the goals at the end of the attempt.
    pub evaluation: StepEvaluation,
    /// The output of all lines, and the exit status of the last one.
    pub output: String,
    pub status: i32,
    /// The last line needs a continuation.
    pub is_incomplete: bool,
    /// The first evidence for the step's prediction.
    evidence: Option<String>,
    /// All checks before the step passed, which are those that a learner would see.
    earlier_evaluations: Vec<StepEvaluation>,
}

impl Outcome {
    fn has_triggered(&self, condition: &Condition) -> bool {
        self.earlier_evaluations.iter().any(|evaluation| condition.is_met(&evaluation.saves))
    }

    fn record_event(&mut self, event: &LabEvent) {
        match event {
            LabEvent::Done { output, .. } => {
                self.output += output;
                self.is_incomplete = false;
            }
            LabEvent::Unfinished { .. } => self.is_incomplete = true,
            _ => {}
        }
    }

    fn evaluate_goals(&mut self, session: &mut InProcess) -> Result<(), String> {
        self.evaluation = session.judge()?;
        self.passed |= self.evaluation.passes();
        if self.evidence.is_none() {
            self.evidence = Experiment::evidence(&self.evaluation.saves).map(String::from);
        }
        if !self.passed {
            self.earlier_evaluations.push(self.evaluation.clone());
        }
        Ok(())
    }
}

impl Verifier<'_> {
    fn new(compiled: &CompiledLesson) -> Result<Verifier<'_>, String> {
        let first = compiled.lessons.first().zip(compiled.guidance.first());
        let (lesson, guidance) = first.ok_or("the lesson has no text")?;
        let manifest = &compiled.manifest;
        let ways = &compiled.tests;
        let grading = match manifest.rsplit('/').next() {
            Some("incident.toml") => Grading::Continuous,
            Some("task.toml") => Grading::AtEnd,
            _ => Grading::AfterEachLine,
        };
        Ok(Verifier {
            lesson,
            manifest,
            ways,
            guidance,
            grading,
            line_timeout_us: WAY_TIMEOUT_US,
            start_failures: Cell::default(),
        })
    }

    /// Checks one step and leaves it solved in the session. An error means that the later steps
    /// cannot be checked.
    fn check_step(
        &self,
        session: &mut InProcess,
        at: usize,
        depth: Depth,
        warnings: &mut Vec<Problem>,
    ) -> Result<Vec<Problem>, Problem> {
        let problem = |text: String| self.step_problem(at, &text);
        let mut problems = Vec::new();
        if depth == Depth::AllWays {
            let mut idle =
                self.check_on_copy(session, at, |it| self.check_idle(it, at).err().map(problem));
            idle.pop().map_or(Ok(()), Err)?;
            problems = self.check_ways(session, at, warnings);
        } else if depth == Depth::Mutations {
            problems = self.check_mutations(session, at);
        } else if depth == Depth::Sequences {
            problems = self.check_sequences(session, at);
        }
        let outcome =
            self.attempt_step(session, at, &self.lesson.steps[at].solution).map_err(problem)?;
        if !outcome.passed {
            return Err(problem(format!(
                "the solution does not pass: {}",
                format_unmet_goals(&outcome.evaluation)
            )));
        }
        if let Err(text) = self.check_no_condition(at, &outcome) {
            problems.insert(0, problem(format!("{text} the solution")));
        }
        if self.guidance[at].experiment.is_some() && outcome.evidence.is_none() {
            // The page goes on watching after the step has passed, and the next step need not wait.
            problems.extend(self.check_on_copy(session, at + 1, |copy| {
                let mut later = Outcome { output: outcome.output.clone(), ..Outcome::default() };
                let waited = self
                    .wait_until(copy, self.settle_us(at), &mut later, |it| it.evidence.is_some());
                waited.and_then(|()| self.check_prediction(at, &later)).err().map(problem)
            }));
        } else {
            problems.extend(self.check_prediction(at, &outcome).err().map(problem));
        }
        if let Some(words) = &self.guidance[at].question {
            let ask = |copy: &mut InProcess| Some(count_answer_steps(copy, words));
            let report = |text| problem(format!("after the solution, `lab why {words}` {text}"));
            match self.check_on_copy(session, at + 1, ask).pop() {
                Some(Err(summary)) => problems.push(report(format!("has no answer: {summary}"))),
                Some(Ok(0 | 1)) => warnings.push(report("has fewer than two steps to show".into())),
                _ => {}
            }
        }
        if depth == Depth::AllWays && !self.ways[at].run_blocks.is_empty() {
            problems.extend(self.check_on_copy(session, at + 1, |it| self.check_examples(it, at)));
        }
        Ok(problems)
    }

    /// Checks that the solution performs the experiment, and that its output supports the answer.
    fn check_prediction(&self, at: usize, outcome: &Outcome) -> Result<(), String> {
        let question = self.lesson.steps[at].prediction.as_ref();
        let Some(question) = question.filter(|_| self.guidance[at].experiment.is_some()) else {
            return Ok(());
        };
        let first = outcome.earlier_evaluations.first();
        if first.is_some_and(|it| Experiment::evidence(&it.saves).is_some()) {
            return Err("the experiment's check holds before anything is done".into());
        }
        let Some(evidence) = &outcome.evidence else {
            return Err(format!(
                "the solution does not show the experiment's result; it prints {:?}",
                outcome.output.chars().take(200).collect::<String>()
            ));
        };
        let output = evidence.split_once('\n').map_or("", |(_, output)| output);
        let is_shown = |option: usize, text| quotes_option(text, &question.options[option]);
        let correct = usize::from(question.correct_option);
        let wrong = (0..question.options.len())
            .find(|&at| at != correct && is_shown(at, output) == Some(true));
        match (is_shown(correct, evidence), wrong) {
            (Some(false), Some(wrong)) => Err(format!(
                "the experiment's output supports option {}, not the answer: {output:?}",
                wrong + 1
            )),
            _ => Ok(()),
        }
    }

    /// Runs a check on a copy of a session in which the first `solved` steps are solved.
    fn check_on_copy<T: Serialize + DeserializeOwned, P: IntoIterator<Item = T>>(
        &self,
        session: &mut InProcess,
        solved: usize,
        check: impl Fn(&mut InProcess) -> P,
    ) -> Vec<T> {
        let check = |session: &mut InProcess| check(session).into_iter().collect();
        fork::run_in_child(|| check(session)).unwrap_or_else(|| {
            check(
                &mut self
                    .session_before_step(solved)
                    .expect("the same inputs have succeeded before"),
            )
        })
    }

    /// Checks the right ways, the wrong ways, and the ways that trigger hints and dead ends.
    fn check_ways(
        &self,
        session: &mut InProcess,
        at: usize,
        warnings: &mut Vec<Problem>,
    ) -> Vec<Problem> {
        let ways = &self.ways[at];
        let at_line = |line, text| Problem { file: self.manifest.into(), line, text };
        let mut problems = Vec::new();
        for way in &ways.right {
            problems.extend(self.check_on_copy(session, at, |copy| {
                Some(self.step_problem(at, &self.check_right_way(copy, at, way).err()?))
            }));
        }
        for way in &ways.wrong {
            let check =
                |copy: &mut InProcess| [self.check_wrong_way(copy, at, &way.lines, &way.reason)];
            for result in self.check_on_copy(session, at, check) {
                match result {
                    Ok(warning) => warnings.extend(warning.map(|text| at_line(way.line, text))),
                    Err(text) => problems.push(at_line(way.line, text)),
                }
            }
        }
        for (condition, trigger) in self.guidance[at].conditions.iter().zip(&ways.triggers) {
            problems.extend(self.check_on_copy(session, at, |copy| {
                let text = self.check_trigger(copy, at, condition, &trigger.lines).err()?;
                Some(at_line(trigger.line, format!("{}: {text}", condition.name)))
            }));
        }
        problems
    }

    /// Checks that waiting neither passes the step nor triggers a condition.
    fn check_idle(&self, session: &mut InProcess, at: usize) -> Result<(), String> {
        let idle = self.attempt_step(session, at, &[])?;
        if idle.passed && !self.ways[at].is_solved_by_waiting {
            return Err("the step passes before anything is done".into());
        }
        let shown = self.guidance[at].conditions.iter().find(|it| idle.has_triggered(it));
        shown.map_or(Ok(()), |it| Err(format!("{} holds before anything is done", it.name)))
    }

    /// Checks that a wrong way fails. Returns a warning if it does so for another reason.
    fn check_wrong_way(
        &self,
        session: &mut InProcess,
        at: usize,
        way: &[String],
        reason: &str,
    ) -> Result<Option<String>, String> {
        let outcome =
            self.attempt_step(session, at, way).map_err(|text| format!("a wrong way: {text}"))?;
        let got = format_unmet_goals(&outcome.evaluation);
        if outcome.passed {
            return Err(format!("a wrong way passes: {}", join_lines(way)));
        }
        let warning =
            format!("a wrong way fails with {got:?}, expected {reason:?}: {}", join_lines(way));
        Ok((!got.contains(reason)).then_some(warning))
    }

    /// Checks that no condition holds after a correct attempt. A hint may hold on the way there,
    /// but a dead end may not.
    fn check_no_condition(&self, at: usize, outcome: &Outcome) -> Result<(), String> {
        for condition in &self.guidance[at].conditions {
            if condition.is_met(&outcome.evaluation.saves) {
                return Err(format!("{} holds after", condition.name));
            } else if condition.is_dead_end && outcome.has_triggered(condition) {
                return Err(format!("{} holds during", condition.name));
            }
        }
        Ok(())
    }

    /// Checks that a condition holds after its way, and that a dead end really stops the solution.
    fn check_trigger(
        &self,
        session: &mut InProcess,
        at: usize,
        condition: &Condition,
        way: &[String],
    ) -> Result<(), String> {
        let outcome = self.attempt_step(session, at, way)?;
        if outcome.passed {
            return Err(format!("its way passes the step: {}", join_lines(way)));
        } else if !condition.is_met(&outcome.evaluation.saves) {
            return Err(format!("the check does not hold after its way: {}", join_lines(way)));
        }
        let solution = &self.lesson.steps[at].solution;
        if condition.is_dead_end
            && self.run_attempt(session, at, solution).is_ok_and(|it| it.passed)
        {
            return Err("the solution still passes after its way, so make it a hint".into());
        }
        Ok(())
    }

    /// Runs the example blocks of the step's text after the solution, and checks that the next step
    /// still passes.
    fn check_examples(&self, session: &mut InProcess, at: usize) -> Vec<Problem> {
        let mut problems = Vec::new();
        for shown in &self.ways[at].run_blocks {
            let text = match enter_lines(session, &shown.lines) {
                Ok(0) if shown.fails => {
                    "these commands succeed, but the block is marked `run fails`".into()
                }
                Ok(0) => continue,
                Ok(_) if shown.fails => continue,
                Ok(code) => format!("these commands exit with status {code}"),
                Err(text) => text,
            };
            let file = shown.file.clone();
            let line = shown.line;
            problems.push(Problem { file, line, text });
        }
        if let Err(text) = self.check_next_step(at, session) {
            problems
                .push(self.step_problem(at, &format!("after the examples in its text, {text}")));
        }
        problems
    }

    /// Checks that a right way passes, and that the next step passes after it.
    fn check_right_way(
        &self,
        session: &mut InProcess,
        at: usize,
        way: &[String],
    ) -> Result<(), String> {
        let name = join_lines(way);
        let outcome = self
            .attempt_step(session, at, way)
            .map_err(|text| format!("a right way fails: {text}"))?;
        if !outcome.passed {
            let reasons = format_unmet_goals(&outcome.evaluation);
            return Err(format!("a right way does not pass: {name}: {reasons}"));
        }
        self.check_no_condition(at, &outcome)
            .map_err(|text| format!("{text} the right way {name}"))?;
        let next = self.check_next_step(at, session);
        next.map_err(|text| format!("after the right way {name}, {text}"))
    }

    /// Checks that the solution of the step after `at` passes in this session.
    fn check_next_step(&self, at: usize, session: &mut InProcess) -> Result<(), String> {
        let Some(next) = self.lesson.steps.get(at + 1) else { return Ok(()) };
        let lines = self.ways[at + 1].fallback.as_ref().unwrap_or(&next.solution);
        let outcome =
            begin_step(session, next).and_then(|_| self.run_attempt(session, at + 1, lines));
        let why = match outcome {
            Ok(outcome) if outcome.passed => {
                let mut conditions = self.guidance[at + 1].conditions.iter();
                let shown = conditions.find(|it| it.is_dead_end && outcome.has_triggered(it));
                return shown
                    .map_or(Ok(()), |it| Err(format!("{} of step {} holds", it.name, next.id)));
            }
            Ok(outcome) => format_unmet_goals(&outcome.evaluation),
            Err(text) => text,
        };
        Err(format!("step {} cannot be done: {why}", next.id))
    }

    /// Begins step `at` and enters `lines` as an answer.
    fn attempt_step(
        &self,
        session: &mut InProcess,
        at: usize,
        lines: &[String],
    ) -> Result<Outcome, String> {
        let evaluation = begin_step(session, &self.lesson.steps[at])?;
        if evaluation.passes() && !lines.is_empty() {
            return Err("the step passes before anything is done".into());
        }
        let mut outcome = self.run_attempt(session, at, lines)?;
        outcome.earlier_evaluations.insert(0, evaluation);
        Ok(outcome)
    }

    /// Enters lines, then runs until all goals are met or `settle_s` has passed since the end of the
    /// last line.
    fn run_attempt(
        &self,
        session: &mut InProcess,
        at: usize,
        lines: &[String],
    ) -> Result<Outcome, String> {
        let mut outcome = self.enter_attempt(session, lines)?;
        self.wait_until(session, self.settle_us(at), &mut outcome, |it| it.passed)?;
        Ok(outcome)
    }

    fn settle_us(&self, at: usize) -> Micros {
        Micros::from(self.ways[at].settle_s) * SECOND_US
    }

    /// Enters lines, and checks the goals whenever the page would.
    fn enter_attempt(&self, session: &mut InProcess, lines: &[String]) -> Result<Outcome, String> {
        let mut outcome = Outcome::default();
        let mut next_check_us = session.lab().now() + CHECK_INTERVAL_US;
        outcome.status =
            editing::enter(session, lines, self.line_timeout_us, &mut |session, events| {
                events.into_iter().flatten().for_each(|event| outcome.record_event(event));
                let is_due = match self.grading {
                    Grading::AfterEachLine => events.is_none(),
                    Grading::Continuous => events.is_none() || session.lab().now() >= next_check_us,
                    Grading::AtEnd => false,
                };
                if is_due {
                    next_check_us = session.lab().now() + CHECK_INTERVAL_US;
                    outcome.evaluate_goals(session)?;
                }
                Ok(())
            })?;
        if self.grading == Grading::AtEnd {
            outcome.evaluate_goals(session)?;
        }
        Ok(outcome)
    }

    /// Checks the goals until `is_over` holds or the time has passed.
    fn wait_until(
        &self,
        session: &mut InProcess,
        duration_us: Micros,
        outcome: &mut Outcome,
        is_over: fn(&Outcome) -> bool,
    ) -> Result<(), String> {
        let until = session.lab().now() + duration_us;
        // While a lesson's clock is paused, waiting cannot change the result.
        let is_held = session.is_held() && self.grading == Grading::AfterEachLine;
        while !is_over(outcome) && !is_held && session.lab().now() < until {
            session.run_until((session.lab().now() + CHECK_INTERVAL_US).min(until));
            outcome.evaluate_goals(session)?;
        }
        Ok(())
    }

    /// Creates a session that is ready for the start script.
    fn boot(&self) -> Result<InProcess, String> {
        let mut session = InProcess::new(Lab::try_new(self.lesson.options.clone())?);
        session.set_copier(Some(fork::copier(InProcess::try_on_replay)));
        let leader_us = session.run_to_first_leader(LEADER_TIMEOUT_US)?;
        session.run_until(leader_us + PUBLISH_US);
        Ok(session)
    }

    /// Creates a session in which all steps before `at` are solved.
    fn session_before_step(&self, at: usize) -> Result<InProcess, String> {
        let mut session = self.boot()?;
        let failures = start_script::run(&mut session, &self.lesson.start)
            .map_err(|text| format!("the start script: {text}"))?;
        self.start_failures.set(failures);
        for (earlier, step) in self.lesson.steps.iter().enumerate().take(at) {
            begin_step(&mut session, step)?;
            let outcome = self.run_attempt(&mut session, earlier, &step.solution)?;
            if !outcome.passed {
                return Err(format!("the solution of the earlier step {} does not pass", step.id));
            }
        }
        Ok(session)
    }

    fn step_problem(&self, at: usize, text: &str) -> Problem {
        let step = &self.lesson.steps[at].id;
        let line = self.ways[at].line;
        let text = format!("step {step}: {text}");
        Problem { file: self.manifest.into(), line, text }
    }
}

/// Begins a step and returns the initial state of its goals.
fn begin_step(session: &mut InProcess, step: &LessonStep) -> Result<StepEvaluation, String> {
    session.lab_mut().begin_step(step.step.clone())?;
    session.judge()
}

/// Enters lines without checking goals, and returns the exit status of the last one.
fn enter_lines(session: &mut InProcess, lines: &[String]) -> Result<i32, String> {
    session.enter(lines, &mut |_| Ok(()))
}

/// Whether a text has all the code of an option. `None` if the option has no code.
fn quotes_option(text: &str, option: &[Inline]) -> Option<bool> {
    let code = Inline::leaves(option).into_iter().filter_map(|leaf| match leaf {
        Inline::Code(code) => Some(code),
        _ => None,
    });
    code.map(|code| text.contains(code.as_str())).reduce(|all, this| all && this)
}

/// Lists the reasons of the unmet goals.
fn format_unmet_goals(evaluation: &StepEvaluation) -> String {
    let unmet = evaluation.goals.iter().filter(|goal| !goal.met);
    let reasons: Vec<&str> = unmet.map(|goal| goal.reason.as_str()).collect();
    reasons.join("; ")
}

fn join_lines(lines: &[String]) -> String {
    lines.join(" ⏎ ")
}

/// The number of steps in the answer to a step's question, or its summary if the lab cannot tell.
fn count_answer_steps(session: &mut InProcess, words: &str) -> Result<usize, String> {
    let until = session.lab().now() + ANSWER_US;
    let (_, text) = session.exec(&format!("lab why --json {words}"), until).unwrap_or_default();
    let answer: serde_json::Value = serde_json::from_str(&text).unwrap_or_default();
    match answer["steps"].as_array() {
        Some(steps) if answer["is_known"] == true => Ok(steps.len()),
        _ => Err(answer["summary"].to_string()),
    }
}
