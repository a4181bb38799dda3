//! The lesson pane's state: the lesson, the current step and the learner's answers. Pure.
//!
//! A [`Run`] is one pass through a lesson: a session, a step and that step's status. "Show me"
//! plays a separate run on a temporary branch, while the learner's run is suspended.

pub(crate) mod assigned;
pub(crate) mod case;
mod comparison;
pub(crate) mod exam;
mod help;
mod hold;
pub(crate) mod incident;
pub(crate) mod open;
pub(crate) mod play;
pub(crate) mod rewind;
pub(crate) mod screen;
pub(crate) mod sequence;
pub(crate) mod timed;
pub(crate) mod update;
pub(crate) mod view;

use super::guide::player::{ConsoleStatus, Player};
use super::guide::setup::SetupProgress;
pub(crate) use super::guide::step::Phase;
use super::guide::step::{Checks, HasStep};
use super::learner::Learner;
use super::learner::progress::StepOutcome;
use crate::browser::language::fill;
use crate::session::branches::{Branch, SeekTarget};
use crate::session::params::{LessonLink, is_scenario};
use crate::widgets::ByIdentity;
use assigned::Terms;
use comparison::{Standing, compare};
use exam::ExamState;
use host_query::command_line::asks_for_help;
use host_query::{AttemptOutcome, GoalView, Value};
use lesson_data::library::Category;
use lesson_data::{CardText, HighlightTarget, Lesson, LessonCard, LessonStep};
use practice::{Experiment, Guidance, ShownCondition};
use primitives::Sentence;
use sequence::Watching;
use std::rc::Rc;

/// How long the goals may take after the solution's own commands, before their reasons are shown.
const GOALS_DUE_US: u64 = 8_000_000;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct LessonState {
    /// What was asked for. Once an exam's task has loaded, it names that task.
    pub(crate) link: LessonLink,
    /// `None` until it has loaded.
    pub(crate) lesson: Option<Rc<Lesson>>,
    /// For each step.
    pub(crate) guidance: Option<ByIdentity<Vec<Guidance>>>,
    /// The page's language when the lesson was fetched.
    pub(crate) language: String,
    /// It is made to be presented.
    pub(crate) is_demonstration: bool,
    pub(crate) terms: Terms,
    /// The index of an earlier step that is shown for reading, while the run stays where it is.
    pub(crate) reading: Option<usize>,
    pub(crate) run: Run,
    /// The "show me" run, shown in place of `run` on a temporary branch.
    pub(crate) demo_run: Option<Run>,
    /// The learner's moment, to which "show me" returns.
    pub(crate) return_target: Option<SeekTarget>,
    /// The clean start of a step that "show me" has reached, kept for the next time.
    pub(crate) spare_branch: Option<Branch>,
    /// The session has just returned to the script of a [`timed`] lesson.
    pub(crate) has_returned: bool,
    /// The chosen quiz answers, by question.
    pub(crate) answers: Vec<Option<u8>>,

    pub(crate) exam: ExamState,
    /// `None` unless it is a case of **Break my cluster**.
    pub(crate) search: Option<case::Search>,
}

/// A lesson in a session.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Run {
    /// The index of the step. The quiz and debrief follow the last one.
    pub(crate) step_index: usize,
    pub(crate) phase: Phase,
    pub(crate) goals: Vec<GoalView>,
    /// The current values of the step's saved expressions.
    pub(crate) observed: Rc<Vec<(String, Value)>>,
    /// Those of them that hold because of the latest attempt, and what has become of that.
    fresh_saves: Rc<[String]>,
    attempt: AttemptOutcome,
    /// How many hints are shown.
    pub(crate) hints: usize,
    /// The learner has not acted since asking for the last hint.
    pub(crate) is_hint_new: bool,
    /// The option that the learner predicted.
    pub(crate) predicted: Option<u8>,
    /// Once the prediction's experiment has run, its command and output. See [`Experiment`].
    pub(crate) evidence: Option<Rc<str>>,
    /// The step holds time. See [`hold`].
    pub(crate) is_holding: bool,
    /// The id of the call that gives a line its time during a hold.
    hold_call: u64,
    /// The commands entered since the step began.
    pub(crate) attempts: Rc<Vec<String>>,
    /// The virtual time of the last of them, and whether it has ended with an error.
    attempted_us: u64,
    has_failed: bool,
    /// The solution's next command, while the learner's agree with it.
    next_command: Option<Rc<str>>,
    /// The step is passed, and the learner has left its replay, if it has one.
    pub(crate) is_explained: bool,
    watching: Watching,
    /// The learner has unfolded the parts of the earlier phases.
    pub(crate) is_unfolded: bool,
    /// The solution was shown.
    pub(crate) is_helped: bool,

    /// The learner skipped the step, so its solution is played.
    pub(crate) is_skipped: bool,
    /// When the learner ran the experiment that the step offers.
    offered_us: Option<u64>,
    /// The `target` step is skipped once it is ready.
    skips_target: bool,

    /// The script of a [`timed`] step has been played, which passes it.
    is_played: bool,
    /// The step to start at. Earlier steps are played invisibly.
    pub(crate) target: usize,
    /// Also play the solution of the `target` step, visibly.
    shows_solution: bool,
    /// How many commands of a [`timed`] lesson were requested before its `target` step was ready.
    commands_when_ready: usize,
    /// A seek to the clean start of step `step_index` is under way.
    is_rewinding: bool,
    /// A seek back from "show me" is under way.
    is_returning: bool,
    /// The session is being replayed from a recording.
    pub(crate) is_recorded: bool,
    player: Player,
    /// Time runs at full speed, in lock-step with the page.
    pub(crate) is_fast: bool,
    checks: Checks,
    /// The time at which the last played line finished; 0 until then.
    played_us: u64,
}

impl HasStep for Rc<LessonState> {
    fn checks(&mut self) -> &mut Checks {
        &mut Rc::make_mut(self).active_run_mut().checks
    }
}

impl LessonState {
    pub(crate) fn new(link: LessonLink) -> LessonState {
        LessonState { link, ..LessonState::default() }
    }

    /// Whether a link leads to this run: to the same attempt, and to no step that lies ahead.
    pub(crate) fn continues(&self, link: &LessonLink, learner: &Learner) -> bool {
        let Some(lesson) = self.lesson.as_ref().filter(|_| self.is_named_by(&link.lesson)) else {
            return self.lesson.is_none() && self.link == *link;
        };
        let step = link.step.as_deref().filter(|id| !id.is_empty());
        let at = step.map_or(Some(0), |id| rewind::step_index(lesson, id));
        self.terms.attempt_key == Terms::of(&lesson.id, learner).attempt_key
            && at.is_some_and(|at| at <= self.run_to_render().step_index)
    }

    /// An exam's id names each of its tasks.
    pub(crate) fn is_named_by(&self, id: &str) -> bool {
        self.link.lesson.strip_prefix(id).is_some_and(|it| it.is_empty() || it.starts_with('.'))
    }

    /// The link to the step that is open, or that is being read.
    pub(crate) fn shown_link(&self) -> LessonLink {
        let place = self.reading.map_or_else(|| self.lesson_and_step(), |at| self.place_at(at));
        place.map_or(self.link.clone(), |(lesson, step)| LessonLink { lesson, step: Some(step) })
    }

    /// The run that is on the page.
    pub(crate) fn active_run(&self) -> &Run {
        self.demo_run.as_ref().unwrap_or(&self.run)
    }

    /// The run to render. Earlier steps are hidden while they are played.
    pub(crate) fn run_to_render(&self) -> Run {
        let run = self.active_run();
        match run.phase {
            // The learner's bet also holds while Show me runs the experiment.
            _ if run.step_index >= run.target => {
                Run { predicted: run.predicted.or(self.run.predicted), ..run.clone() }
            }
            Phase::Failed(_) => {
                Run { step_index: run.target, phase: run.phase.clone(), ..Run::default() }
            }
            _ => Run { step_index: run.target, ..Run::default() },
        }
    }

    /// The step that is being read, as a passed run.
    pub(crate) fn run_to_read(&self, learner: &Learner) -> Option<Run> {
        let step_index = self.reading?;
        let step = self.lesson.as_ref()?.steps.get(step_index)?;
        let attempt = learner.progress.attempt(&self.terms.attempt_key, &step.id);
        Some(Run {
            step_index,
            phase: Phase::Passed,
            goals: vec![GoalView { met: true, ..GoalView::default() }; step.goals.len()],
            predicted: attempt.bet.filter(|_| attempt.is_marked),
            evidence: Some("".into()),
            is_explained: true,
            ..Run::default()
        })
    }

    pub(crate) fn is_exam_running(&self, learner: &Learner) -> bool {
        let attempt = learner.exam.attempt.as_ref().filter(|it| it.started_ms.is_some());
        self.exam.task.is_some()
            && attempt.is_some_and(|it| it.ended_ms.is_none() || self.is_grading())
    }

    /// The experiment of a passed step whose prediction cannot be marked yet.
    pub(crate) fn pending_experiment(&self, run: &Run) -> Option<&Experiment> {
        let is_pending = run.phase == Phase::Passed && run.evidence.is_none();
        self.guidance(run)?.experiment.as_ref().filter(|_| is_pending)
    }

    /// Whether a step's prediction is marked: after its experiment and its replay.
    pub(crate) fn is_marked(&self, run: &Run) -> bool {
        run.phase == Phase::Passed && run.is_explained && self.pending_experiment(run).is_none()
    }

    /// Moves the active run to a step.
    fn go_to_step(&mut self, step_index: usize, learner: &Learner) {
        self.reading = None;
        self.active_run_mut().go_to_step(step_index);
        self.restore_attempt(learner);
        self.find_next_command();
    }

    /// Brings back the learner's hints and bet, which neither a reload nor Reset step takes away.
    fn restore_attempt(&mut self, learner: &Learner) {
        let Some(step) = self.current_step().filter(|_| self.demo_run.is_none()) else { return };
        let attempt = learner.progress.attempt(&self.terms.attempt_key, &step.id);
        let allows_help = self.allows_help();
        let run = &mut self.run;
        if allows_help {
            run.hints = run.hints.max(attempt.hints.into());
            run.is_helped |= attempt.is_helped;
        }
        // A bet that was marked belongs to an earlier pass, unless this is that pass.
        let is_passed = run.phase == Phase::Passed;
        run.predicted = run.predicted.or(attempt.bet.filter(|_| is_passed || !attempt.is_marked));
        if is_passed && attempt.is_marked {
            run.evidence = Some("".into());
        }
    }

    /// The key filter of the open step.
    pub(crate) fn key_prefix(&self) -> Option<String> {
        let step = self.current_step()?;
        highlighted_prefix(&step.highlights).map(Into::into)
    }

    pub(crate) fn right_answers(&self) -> usize {
        let questions = self.lesson.iter().flat_map(|lesson| &lesson.quiz);
        questions
            .zip(&self.answers)
            .filter(|(it, answer)| Some(it.correct_option) == **answer)
            .count()
    }

    /// The progress of the set-up, if one is running. Its first stage starts the cluster, and each
    /// further stage plays one earlier step. `is_ready` is true once the session runs.
    pub(crate) fn setup_progress(&self, is_ready: bool) -> Option<SetupProgress> {
        let Some(lesson) = &self.lesson else {
            return Some(SetupProgress { stage: 1, stages: 1, done: 0, total: 1 });
        };
        let run = self.active_run();
        let is_starting =
            run.phase == Phase::Preparing && (run.is_fast || run.is_playing_script() || !is_ready);
        if matches!(run.phase, Phase::Failed(_)) || !(is_starting || run.step_index < run.target) {
            return None;
        }
        // A stage has one unit for each of its lines, and one for the wait that ends it.
        let steps = lesson.steps.iter().take(run.target).map(|step| step.solution.len() + 1);
        let units: Vec<usize> = std::iter::once(lesson.start.len() + 2).chain(steps).collect();
        // A step's own stage begins once its goals are known.
        let stage = (run.step_index + usize::from(run.phase != Phase::Preparing)).min(run.target);
        let finished: usize = units.iter().take(stage + 1).sum();
        let done = if is_ready { finished.saturating_sub(run.player.remaining() + 1) } else { 0 };
        let total = units.iter().sum();
        Some(SetupProgress { stage: stage + 1, stages: units.len(), done, total })
    }

    pub(crate) fn active_run_mut(&mut self) -> &mut Run {
        self.demo_run.as_mut().unwrap_or(&mut self.run)
    }

    /// The step that is on the page; none at the lesson's end, or without a lesson.
    pub(crate) fn current_step(&self) -> Option<&LessonStep> {
        self.lesson.as_ref()?.steps.get(self.active_run().step_index)
    }

    pub(crate) fn guidance(&self, run: &Run) -> Option<&Guidance> {
        self.guidance.as_ref()?.get(run.step_index)
    }

    /// The question that is answered after a step.
    pub(crate) fn question(&self, run: &Run) -> Option<why_data::Question> {
        let words = self.guidance(run)?.question.as_ref()?;
        why_data::Question::parse(&Vec::from_iter(words.split_whitespace())).ok()
    }

    /// Whether the learner's request is followed after a step.
    pub(crate) fn follows(&self, run: &Run) -> bool {
        self.guidance(run).is_some_and(|guidance| guidance.follows)
    }

    /// The state hint or the dead end that the learner should see now.
    pub(crate) fn shown_condition(&self, run: &Run) -> Option<ShownCondition<'_>> {
        let is_open = run.phase == Phase::Open && !run.is_playing() && !run.goals.is_empty();
        let guidance = self.guidance(run).filter(|_| is_open)?;
        let shown = guidance.shown_condition(&run.observed, &run.fresh_saves, &run.attempt)?;
        (shown.condition.is_dead_end || self.allows_help()).then_some(shown)
    }

    /// Whether an ordinary lesson says what to do, so that the stage makes no suggestions.
    pub(crate) fn is_guiding(&self) -> bool {
        self.category() == lesson_data::library::Category::Lessons
    }

    /// Whether the open step's prediction is still waiting for the learner's bet.
    pub(crate) fn awaits_bet(&self) -> bool {
        let run = self.active_run();
        let has_prediction = self.current_step().is_some_and(|step| step.prediction.is_some());
        has_prediction && run.predicted.is_none() && run.attempts.is_empty()
    }

    /// The command whose button on the stage is the primary one.
    pub(crate) fn next_command(&self) -> Option<Rc<str>> {
        let run = &self.run;
        let is_due = self.is_guiding() && run.phase == Phase::Open && !self.awaits_bet();
        let is_own = self.demo_run.is_none() && self.reading.is_none() && !run.is_playing();
        run.next_command.clone().filter(|_| is_due && is_own && !self.is_in_dead_end())
    }

    pub(crate) fn is_in_dead_end(&self) -> bool {
        self.shown_condition(self.active_run()).is_some_and(|it| it.condition.is_dead_end)
    }

    /// The goal whose reason is shown, and that reason. In a lesson it waits for a mistake.
    pub(crate) fn shown_reason(&self, step: &LessonStep, run: &Run) -> Option<(usize, Sentence)> {
        let is_due = match compare(&step.solution, &run.attempts, run.has_failed) {
            // A condition about the latest attempt says more, and in a dead end no advice helps.
            _ if self.shown_condition(run).is_some_and(|it| !it.is_from_earlier) => false,
            _ if run.tries() == 0 => false,
            _ if !self.is_guiding() => true,
            Standing::OnTheWay(_) => {
                let has_failed = run.attempt.trouble().is_some();
                (has_failed || run.goals.iter().all(|it| !it.met))
                    && comparison::strays(&step.solution, &run.attempts, has_failed)
            }
            Standing::Waiting => run.checks.checked_us > run.attempted_us + GOALS_DUE_US,
            Standing::Doubtful => true,
        };
        practice::choose_reason(&run.goals, &run.attempt).filter(|_| is_due)
    }

    /// Called whenever the step or its attempts have changed.
    fn find_next_command(&mut self) {
        let run = self.active_run();
        let step = self.current_step().filter(|_| self.allows_help());
        let next = match step.map(|it| compare(&it.solution, &run.attempts, run.has_failed)) {
            Some(Standing::OnTheWay(command)) => Some(command.into()),
            _ => None,
        };
        self.active_run_mut().next_command = next;
    }

    /// Whether the open lesson is an ordinary one, an incident or an exam's task.
    pub(crate) fn category(&self) -> lesson_data::library::Category {
        library_category(&self.link.lesson)
    }

    pub(crate) fn is_quiz_answered(&self) -> bool {
        self.answers.iter().all(Option::is_some)
    }

    /// The learner's lesson and step, as a link names them.
    pub(crate) fn lesson_and_step(&self) -> Option<(String, String)> {
        self.place_at(self.run.step_index.max(self.run.target))
    }

    fn place_at(&self, step_index: usize) -> Option<(String, String)> {
        let lesson = self.lesson.as_ref()?;
        if is_scenario(&lesson.id) {
            return Some((lesson.id.clone(), String::new()));
        }
        let step = lesson.steps.get(step_index).map_or("end", |step| step.id.as_str());
        Some((lesson.id.clone(), step.into()))
    }

    /// Begins a run that leads to `target`. A recorded session is already there.
    pub(crate) fn begin_run(&mut self, target: usize, is_recorded: bool, learner: &Learner) {
        let step_index = if is_recorded { target } else { 0 };
        self.run = Run { step_index, is_recorded, ..Run::new(target, false) };
        (self.demo_run, self.return_target, self.spare_branch, self.reading) = Default::default();
        if self.lesson.as_ref().is_some_and(|lesson| target == lesson.steps.len()) {
            let key = &self.terms.attempt_key;
            self.answers =
                (0..self.answers.len()).map(|at| learner.progress.answer(key, at)).collect();
        }
    }
}

impl Run {
    fn new(target: usize, shows_solution: bool) -> Run {
        Run { target, shows_solution, is_helped: shows_solution, ..Run::default() }
    }

    /// Whether lines are being entered automatically, so the user should not type.
    pub(crate) fn is_playing(&self) -> bool {
        !self.player.is_done()
    }

    pub(crate) fn is_playing_script(&self) -> bool {
        self.player.script.is_some()
    }

    /// The number of commands that have tried to do the task.
    pub(crate) fn tries(&self) -> usize {
        self.attempts.iter().filter(|it| !asks_for_help(it)).count()
    }

    /// A bet can be placed until the experiment has run, and changed until the first command.
    pub(crate) fn can_bet(&self) -> bool {
        let is_settled = self.predicted.is_some() && !self.attempts.is_empty();
        self.phase != Phase::Passed && self.evidence.is_none() && !is_settled
    }

    fn has_passed_earlier_step(&self) -> bool {
        self.phase == Phase::Passed && self.step_index < self.target
    }

    /// Whether the step is passed and its experiment has run.
    fn has_result(&self) -> bool {
        self.phase == Phase::Passed && self.evidence.is_some()
    }

    /// Moves to a step and resets the per-step state.
    fn go_to_step(&mut self, step_index: usize) {
        let Run { target, shows_solution, is_fast, commands_when_ready, .. } = *self;
        let skips_target = self.skips_target;
        // An incident's debrief still needs the figures of its step.
        let observed = Rc::clone(&self.observed);
        *self = Run {
            target,
            shows_solution,
            is_fast,
            commands_when_ready,
            skips_target,
            step_index,
            observed,
            ..Run::default()
        };
        self.is_helped = shows_solution;
    }

    /// Applies the result of a goal check. Returns true if this check passes the step.
    fn apply_evaluation(&mut self, goals: Vec<GoalView>) -> bool {
        let passes = self.is_played || (!goals.is_empty() && goals.iter().all(|goal| goal.met));
        // A passed step stays passed, even if the next step undoes its goals.
        if self.phase == Phase::Passed {
            // After a reload, the goals are first known now.
            if self.goals.is_empty() {
                let met = |goal| GoalView { met: true, reason: String::new(), ..goal };
                self.goals = goals.into_iter().map(met).collect();
            }
            return false;
        }
        self.goals = goals;
        if passes {
            self.phase = Phase::Passed;
        }
        passes
    }

    fn has_seen_help(&self) -> bool {
        self.is_helped || self.hints > 0
    }

    /// Who has done the step that has just passed.
    fn step_outcome(&self) -> StepOutcome {
        if self.has_seen_help() { StepOutcome::Helped } else { StepOutcome::Unaided }
    }
}

/// The id under which progress is stored. An incident counts as resolved whatever its seed was.
pub(crate) fn progress_id(id: &str) -> &str {
    id.rsplit_once('.').map_or(id, |(id, _)| id)
}

pub(crate) fn highlighted_prefix(parts: &[HighlightTarget]) -> Option<&str> {
    parts.iter().find_map(|part| match part {
        HighlightTarget::Keys(prefix) | HighlightTarget::History(prefix) => Some(prefix.as_str()),
        _ => None,
    })
}

pub(crate) fn missing_step_notice(id: &str) -> String {
    fill(
        "This lesson no longer has the step \u{2018}{0}\u{2019}, so it starts at its first step.",
        &[&id],
    )
}

/// The text of a card in a language, else in English.
pub(crate) fn localised_card_text<'c>(
    card: &'c LessonCard,
    language: &str,
) -> Option<&'c CardText> {
    practice::text_in_language(&card.texts, language)
}

/// The part of the library that lists a lesson or a scenario.
pub(crate) fn library_category(id: &str) -> Category {
    match id.split_once('.') {
        Some(("incident", _)) => Category::Incidents,
        Some(_) => Category::Exams,
        None => Category::Lessons,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn goal(met: bool) -> GoalView {
        GoalView { met, ..GoalView::default() }
    }

    #[test]
    fn a_step_is_passed_once_and_stays_passed() {
        let mut run = Run { phase: Phase::Open, ..Run::default() };
        assert!(!run.apply_evaluation(vec![goal(true), goal(false)]));
        assert!(!run.apply_evaluation(Vec::new()));
        assert!(run.apply_evaluation(vec![goal(true), goal(true)]));
        assert!(!run.apply_evaluation(vec![goal(false), goal(true)]));
        assert_eq!(run.phase, Phase::Passed);
        assert!(run.goals[0].met, "what was met is not taken back");
        run.go_to_step(3);
        assert_eq!((run.step_index, run.phase, run.goals.len()), (3, Phase::Preparing, 0));
    }

    #[test]
    fn set_up_progress_counts_the_earlier_steps_and_ends_at_the_learners_step() {
        let step = LessonStep { solution: vec!["ls".into()], ..LessonStep::default() };
        let lesson = Some(Rc::new(Lesson { steps: vec![step; 3], ..Lesson::default() }));
        let progress = |step_index, phase, is_ready| {
            let run = Run { step_index, phase, is_fast: is_ready, ..Run::new(2, false) };
            let learning = LessonState { lesson: lesson.clone(), run, ..LessonState::default() };
            learning.setup_progress(is_ready).map(|it| (it.stage, it.stages, it.done, it.total))
        };
        assert_eq!(progress(0, Phase::Preparing, false), Some((1, 3, 0, 6)));
        assert_eq!(progress(0, Phase::Open, true), Some((2, 3, 3, 6)));
        assert_eq!(progress(1, Phase::Open, true), Some((3, 3, 5, 6)));
        assert_eq!(progress(2, Phase::Preparing, true), Some((3, 3, 5, 6)));
        assert_eq!(progress(2, Phase::Open, true), None);
        assert_eq!(progress(1, Phase::Failed(String::new()), true), None);
    }

    #[test]
    fn the_place_stays_at_the_learners_step_during_show_me() {
        let step = |id: &str| LessonStep { id: id.into(), ..LessonStep::default() };
        let steps = vec![step("a"), step("b")];
        let lesson = Lesson { id: "v1".into(), steps, ..Lesson::default() };
        let mut learning = LessonState { lesson: Some(Rc::new(lesson)), ..LessonState::default() };
        let place = |learning: &LessonState| learning.lesson_and_step().map(|(_, step)| step);
        assert_eq!(place(&learning).as_deref(), Some("a"));
        learning.demo_run = Some(Run { step_index: 1, ..Run::default() });
        assert_eq!(place(&learning).as_deref(), Some("a"));
        assert_eq!(learning.current_step().map(|step| step.id.as_str()), Some("b"));
        learning.demo_run = None;
        learning.run.step_index = 2;
        assert_eq!(place(&learning).as_deref(), Some("end"));
    }
}
