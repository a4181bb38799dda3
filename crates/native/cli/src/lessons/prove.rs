//! Runs a lesson's steps in sessions of their own. A session is its options and what was entered, so
//! the state in which a step begins is had again by playing the solutions before it.

use frame::{Goal, Judged, Lesson, LessonStep, Step};
use lab::{InProcess, Lab, Micros};
use lesson::{Compiled, Problem, Ways};

use crate::scenes;

/// The learner begins so long after the first leader: by then the members know each other's URLs.
const BEGIN_US: Micros = 1_000_000;
/// While nothing is entered, a step is judged this often.
const JUDGE_US: Micros = 500_000;
const SECOND_US: Micros = 1_000_000;
/// No leader after so long is a broken lesson.
const LEADER_US_MAX: Micros = 60 * SECOND_US;

/// What was run.
#[derive(Default)]
pub(crate) struct Report {
    pub(crate) steps: usize,
    pub(crate) right: usize,
    pub(crate) wrong: usize,
    pub(crate) shown: usize,
    /// From the session's start to the end of the last solution.
    pub(crate) virtual_us: Micros,
}

/// Runs every step, or the one that is named.
///
/// # Errors
/// That the lesson has no such step.
pub(crate) fn prove(
    compiled: &Compiled,
    only: Option<&str>,
) -> Result<(Report, Vec<Problem>), String> {
    let Some(lesson) = compiled.lessons.first() else { return Err("a lesson without text".into()) };
    let mut prover = Prover { lesson, ways: &compiled.ways, problems: Vec::new() };
    let mut report = Report::default();
    for (at, step) in lesson.steps.iter().enumerate() {
        if only.is_some_and(|only| only != step.id) {
            continue;
        }
        report.steps += 1;
        report.right += 1 + compiled.ways[at].right.len();
        report.wrong += compiled.ways[at].wrong.len();
        report.shown += compiled.ways[at].shown.len();
        match prover.step(at) {
            Ok(end_us) => report.virtual_us = end_us,
            Err(text) => {
                prover.wrong(at, &text);
                // What follows would begin in a state that nobody knows.
                break;
            }
        }
    }
    if report.steps == 0 {
        let id = &lesson.id;
        return Err(format!("lesson {id} has no step {}", only.unwrap_or("at all")));
    }
    Ok((report, prover.problems))
}

/// While somebody writes, a follower is behind its leader for moments.
const SETTLES_US: Micros = 1_000_000;

/// Begins a scene, and looks whether what it says of itself is true. Gives back how long it took, in virtual
/// seconds.
///
/// # Errors
/// What is not true, and at which line it is said.
pub(crate) fn prove_scene(scene: &lesson::Scene) -> Result<Micros, Vec<Problem>> {
    let problem = |line, text| Problem { file: scene.file(), line, text };
    let judged = scenes::begin(&scene.scene, false).and_then(|mut session| {
        let goal = |(_, check): &(u32, String)| Goal { check: check.clone(), ..Goal::default() };
        let goals = scene.holds.iter().map(goal).collect();
        session.lab_mut().begin_step(Step { saves: Vec::new(), goals })?;
        let until = session.lab().now() + SETTLES_US;
        loop {
            let (judged, now) = (session.judge()?, session.lab().now());
            if now >= until || judged.goals.iter().all(|goal| goal.met) {
                return Ok((judged, now));
            }
            session.run_until(now + SETTLES_US / 10);
        }
    });
    let (judged, now_us) = judged.map_err(|text| vec![problem(1, text)])?;
    let said = scene.holds.iter().zip(&judged.goals);
    let wrong = said.filter(|(_, goal)| !goal.met);
    let wrong: Vec<Problem> = wrong
        .map(|((line, check), goal)| {
            problem(*line, format!("{check} does not hold: {}", goal.reason))
        })
        .collect();
    if wrong.is_empty() { Ok(now_us.div_ceil(SECOND_US)) } else { Err(wrong) }
}

struct Prover<'p> {
    lesson: &'p Lesson,
    ways: &'p [Ways],
    problems: Vec<Problem>,
}

/// What came of a way.
struct Outcome {
    passed: bool,
    /// At its end.
    judged: Judged,
}

impl Prover<'_> {
    /// Proves one step; the error says why the lesson cannot go on. Gives back when its solution ends.
    fn step(&mut self, at: usize) -> Result<Micros, String> {
        let (lesson, ways) = (self.lesson, &self.ways[at]);
        let step = &lesson.steps[at];
        let nothing = self.attempt(at, &[])?.1;
        if nothing.passed && !ways.waits {
            return Err("the step passes before anything is done".into());
        }
        let (mut session, outcome) = self.attempt(at, &step.solution)?;
        if !outcome.passed {
            return Err(format!("the solution does not pass: {}", reasons(&outcome.judged)));
        }
        let end_us = session.lab().now();
        for way in &ways.right {
            if let Err(text) = self.right(at, way) {
                self.wrong(at, &text);
            }
        }
        for way in &ways.wrong {
            let text = match self.attempt(at, &way.lines) {
                Ok((_, outcome)) if outcome.passed => {
                    format!("a wrong way passes: {}", one_line(&way.lines))
                }
                Ok((_, outcome)) => {
                    let got = reasons(&outcome.judged);
                    if got.contains(&way.reason) {
                        continue;
                    }
                    let way_text = one_line(&way.lines);
                    format!("a wrong way is told {got:?}, without {:?}: {way_text}", way.reason)
                }
                Err(text) => format!("a wrong way: {text}"),
            };
            self.problems.push(Problem { file: self.manifest(), line: way.line, text });
        }
        self.shown(at, &mut session);
        Ok(end_us)
    }

    /// Runs what the texts show after the solution; the next step can be done all the same.
    fn shown(&mut self, at: usize, session: &mut InProcess) {
        let ways = &self.ways[at];
        for shown in &ways.shown {
            let text = match enter(session, &shown.lines) {
                Ok(0) if shown.fails => {
                    "these lines succeed, but `run fails` says otherwise".into()
                }
                Ok(0) => continue,
                Ok(_) if shown.fails => continue,
                Ok(code) => format!("these lines end with status {code}"),
                Err(text) => text,
            };
            let (file, line) = (shown.file.clone(), shown.line);
            self.problems.push(Problem { file, line, text });
        }
        if !ways.shown.is_empty()
            && let Err(text) = self.goes_on(at, session)
        {
            self.wrong(at, &format!("after what its text shows, {text}"));
        }
    }

    /// A right way passes, and the next step can be done after it.
    fn right(&self, at: usize, way: &[String]) -> Result<(), String> {
        let name = one_line(way);
        let (mut session, outcome) =
            self.attempt(at, way).map_err(|text| format!("a right way fails: {text}"))?;
        if !outcome.passed {
            let reasons = reasons(&outcome.judged);
            return Err(format!("a right way does not pass: {name}: {reasons}"));
        }
        let goes_on = self.goes_on(at, &mut session);
        goes_on.map_err(|text| format!("after the right way {name}, {text}"))
    }

    /// The step after `at` can be done from here.
    fn goes_on(&self, at: usize, session: &mut InProcess) -> Result<(), String> {
        let Some(next) = self.lesson.steps.get(at + 1) else { return Ok(()) };
        let outcome = begin(session, next)
            .and_then(|_| run(session, &next.solution, self.ways[at + 1].settle_s));
        let why = match outcome {
            Ok(outcome) if outcome.passed => return Ok(()),
            Ok(outcome) => reasons(&outcome.judged),
            Err(text) => text,
        };
        Err(format!("step {} cannot be done: {why}", next.id))
    }

    /// A session in which step `at` has begun, and what comes of these lines.
    fn attempt(&self, at: usize, lines: &[String]) -> Result<(InProcess, Outcome), String> {
        let mut session = self.session(at)?;
        let judged = begin(&mut session, &self.lesson.steps[at])?;
        if judged.passes() && !lines.is_empty() {
            return Err("the step passes before anything is done".into());
        }
        let outcome = run(&mut session, lines, self.ways[at].settle_s)?;
        Ok((session, outcome))
    }

    /// A session where step `at` is to begin.
    fn session(&self, at: usize) -> Result<InProcess, String> {
        let mut session = InProcess::new(Lab::new(self.lesson.options.clone())?);
        let leader_us = session.run_to_first_leader(LEADER_US_MAX)?;
        session.run_until(leader_us + BEGIN_US);
        enter(&mut session, &self.lesson.start).map_err(|text| format!("the start: {text}"))?;
        for (step, ways) in self.lesson.steps.iter().zip(self.ways).take(at) {
            begin(&mut session, step)?;
            let outcome = run(&mut session, &step.solution, ways.settle_s)?;
            if !outcome.passed {
                return Err(format!("the solution of step {} before it does not pass", step.id));
            }
        }
        Ok(session)
    }

    fn manifest(&self) -> String {
        format!("{}/lesson.toml", self.lesson.id)
    }

    fn wrong(&mut self, at: usize, text: &str) {
        let step = &self.lesson.steps[at].id;
        let line = self.ways[at].line;
        let text = format!("step {step}: {text}");
        self.problems.push(Problem { file: self.manifest(), line, text });
    }
}

/// The step begins now.
fn begin(session: &mut InProcess, step: &LessonStep) -> Result<Judged, String> {
    session.lab_mut().begin_step(step.step.clone())?;
    session.judge()
}

/// Enters lines and lets the goals come true; passing once is passing.
fn run(session: &mut InProcess, lines: &[String], settle_s: u32) -> Result<Outcome, String> {
    let mut passed = false;
    let mut judged = Judged::default();
    let mut look = |session: &mut InProcess| {
        judged = session.judge()?;
        passed |= judged.passes();
        Ok(())
    };
    session.enter(lines, &mut look)?;
    let until = session.lab().now() + Micros::from(settle_s) * SECOND_US;
    // Where the time stands still, nothing more comes true.
    while !passed && !session.is_held() && session.lab().now() < until {
        session.run_until((session.lab().now() + JUDGE_US).min(until));
        judged = session.judge()?;
        passed = judged.passes();
    }
    Ok(Outcome { passed, judged })
}

/// Enters lines that nobody judges; the status of the last.
fn enter(session: &mut InProcess, lines: &[String]) -> Result<i32, String> {
    session.enter(lines, &mut |_| Ok(()))
}

/// Why the goals are not met, one after the other.
fn reasons(judged: &Judged) -> String {
    let open = judged.goals.iter().filter(|goal| !goal.met);
    let reasons: Vec<&str> = open.map(|goal| goal.reason.as_str()).collect();
    reasons.join("; ")
}

fn one_line(lines: &[String]) -> String {
    lines.join(" ⏎ ")
}
