//! The learner's side of an assignment: joining it, obeying its rules and recording the work.
//!
//! The assignment stays active across pages and tabs until the learner leaves it, so its code is
//! kept in the browser's storage and not in the URL. Only the second wasm module calls this code,
//! except for [`LearningState::allows_help`].

pub(crate) mod view;

use crate::activity::ActivityKind;
use crate::activity::exam::run::{
    attempt_place, hand_in_exam, open_exam, shown_exam_task, update_exam,
};
use crate::activity::exam::store::AssignedPlace;
use crate::activity::exam::{now_ms, store};
use crate::activity::lesson::run::{
    begin_lesson, begin_lesson_at, fetch_lesson_index, leave_lesson, update_learning, update_url,
};
use crate::activity::lesson::scenario::with_catalogue;
use crate::activity::lesson::{LearningState, StepOutcome};
use crate::activity::puzzle::run::{STEP as PUZZLE_STEP, begin_puzzle};
use crate::activity::puzzle::shown_puzzle;
use crate::activity::switch::{current_activity, end_activity, session_owner};
use crate::browser::storage::Stores;
use crate::page::language::{fill, say};
use crate::page::{Dialog, PageEvent, settings};
use crate::session::controller::Controller;
use crate::share::save::warn_about_work_in_tab;
use crate::widgets::ByIdentity;
use classroom::{Assignment, DecodeError, Item, ItemResult, Outcome, Score, Submission, Work};
use practice::{Attempt, Exam, Reference, TaskAttempt};
use std::rc::Rc;

const ACTIVE_KEY: &str = "etcd-lab.assignment";
/// The id of an incident's only step in a result.
const INCIDENT_STEP: &str = "resolve";

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ClassroomState {
    pub(crate) active: Option<ByIdentity<ActiveAssignment>>,
    /// The [`Item::name`] of each item that must be done without help.
    unaided: Rc<[String]>,
    pub(crate) presenter_window: Option<ByIdentity<web_sys::Window>>,
}

/// The assignment that the learner is working on.
#[derive(Clone, Debug)]
pub(crate) struct ActiveAssignment {
    pub(crate) assignment: Assignment,
    /// Each learner on this computer has their own work. They are numbered from 0.
    learner: usize,
    pub(crate) work: Work,
    /// The stored attempt at its exam.
    attempt: Option<Attempt>,
}

impl ActiveAssignment {
    fn load(assignment: &Assignment, learner: usize) -> ActiveAssignment {
        let mut active = ActiveAssignment {
            assignment: assignment.clone(),
            learner,
            work: Work::new(assignment.limit_minutes),
            attempt: None,
        };
        let stores = Stores::of_browser();
        if let Some(work) = stores.read(&active.key()).and_then(|text| Work::parse(&text)) {
            active.work = work;
        }
        active.attempt = store::read(&stores, &active.exam_key());
        active
    }

    /// The work of every learner who has begun the assignment on this computer.
    fn load_all(assignment: &Assignment) -> Vec<ActiveAssignment> {
        let all = (0..).map(|learner| ActiveAssignment::load(assignment, learner));
        all.take_while(|it| Stores::of_browser().read(&it.key()).is_some()).collect()
    }

    /// The work of this tab's learner, or else the latest. A result that was handed in is not shown
    /// in another tab or after leaving, because somebody else may be at the computer now.
    fn load_current(assignment: &Assignment, was_left: bool) -> ActiveAssignment {
        let stores = Stores::of_browser();
        let key = learner_key(assignment);
        if let Some(learner) = stores.tab.read(&key).and_then(|text| text.parse().ok()) {
            return ActiveAssignment::load(assignment, learner);
        }
        // Older versions did not record which tab the learner used.
        let is_other_tab = was_left || stores.shared.read(&key).is_some();
        let mut all = ActiveAssignment::load_all(assignment);
        let count = all.len();
        let latest = all.pop().filter(|it| !(is_other_tab && it.has_result()));
        latest.unwrap_or_else(|| ActiveAssignment::load(assignment, count))
    }

    fn has_result(&self) -> bool {
        self.work.ended_ms.is_some() && !self.work.name.trim().is_empty()
    }

    /// Whether somebody else has begun the assignment on this computer.
    pub(crate) fn has_other_learners(&self) -> bool {
        self.learner > 0 || ActiveAssignment::load_all(&self.assignment).len() > 1
    }

    fn key(&self) -> String {
        let key = format!("{ACTIVE_KEY}.{}", self.assignment.to_code());
        if self.learner == 0 { key } else { format!("{key}.{}", self.learner) }
    }

    fn exam_key(&self) -> String {
        format!("{}.exam", self.key())
    }

    /// Returns whether the work outlives the tab.
    fn store(&self) -> bool {
        let stores = Stores::of_browser();
        stores.shared.write(&learner_key(&self.assignment), "");
        stores.write(&self.key(), &self.work.to_text())
    }

    /// The index of the item that a lesson id names. Another seed is not the assigned item.
    pub(crate) fn item_index(&self, lesson: &str) -> Option<usize> {
        let item = match Reference::parse(lesson) {
            None => Item::Lesson(lesson.into()),
            Some(Reference::Incident { id, seed }) if seed == self.assignment.seed => {
                Item::Incident(id)
            }
            Some(Reference::Exam { id, seed, .. }) if seed == self.assignment.seed => {
                Item::Exam(id)
            }
            Some(_) => return None,
        };
        self.assignment.items.iter().position(|it| *it == item)
    }

    fn assigns_exam(&self, exam: &str, seed: u64) -> bool {
        self.assignment.exam() == Some(exam) && self.assignment.seed == seed
    }

    fn attempt(&self, exam: &Exam) -> Attempt {
        self.attempt.clone().unwrap_or_default().with_tasks_of(exam)
    }

    /// The result so far. `None` until the lesson index and the catalogue have loaded.
    pub(crate) fn submission(&self, learning: &LearningState) -> Option<Submission> {
        let catalogue = learning.practice.catalogue()?;
        let work = &self.work;
        let cards = Some(learning.cards()).filter(|cards| !cards.is_empty())?;
        let result = |(at, item): (usize, &Item)| {
            let step = |id: &str| (id.to_string(), work.outcome(at, id));
            let mut result = ItemResult { quiz: work.quiz(at), ..ItemResult::default() };
            match item {
                Item::Lesson(id) => {
                    let steps = cards.iter().filter(|it| it.id == *id).flat_map(|it| &it.steps);
                    result.steps = steps.map(|id| step(id)).collect();
                }
                Item::Incident(id) => {
                    result.steps.extend(catalogue.incident(id).map(|_| step(INCIDENT_STEP)))
                }
                Item::Puzzle(id) => {
                    result.steps.extend(catalogue.puzzle(id).map(|_| step(PUZZLE_STEP)))
                }
                Item::Exam(id) => {
                    let score = |task: TaskAttempt| {
                        let score = Score { points: task.points(), maximum: task.maximum() };
                        (task.id, score)
                    };
                    let tasks = catalogue.exam(id).map(|exam| self.attempt(exam).tasks);
                    result.tasks = tasks.into_iter().flatten().map(score).collect();
                }
            }
            result
        };
        Some(Submission {
            assignment: self.assignment.clone(),
            name: work.name.trim().into(),
            started_s: work.started_ms.unwrap_or(0) / 1000,
            time_used_s: work.elapsed_s(now_ms()),
            items: self.assignment.items.iter().enumerate().map(result).collect(),
        })
    }
}

impl LearningState {
    /// Whether hints and solutions may be shown for the open lesson, whatever its seed.
    pub(crate) fn allows_help(&self) -> bool {
        let id = self.lesson.as_ref().map_or("", |lesson| &lesson.id);
        let names_it = |name: &String| {
            id.strip_prefix(name.as_str()).is_some_and(|it| it.is_empty() || it.starts_with('.'))
        };
        !self.classroom.unaided.iter().any(names_it)
    }

    pub(crate) fn allows_puzzle_help(&self, id: &str) -> bool {
        !self.classroom.unaided.contains(&Item::Puzzle(id.into()).name())
    }

    /// The index of the assigned item that is open.
    pub(crate) fn assigned_item(&self) -> Option<usize> {
        self.classroom.active.as_ref()?.item_index(&self.lesson.as_ref()?.id)
    }

    /// How a step of the open lesson was done. In an assignment, earlier progress does not show.
    pub(crate) fn step_outcome(&self, step: &str) -> Option<StepOutcome> {
        let Some((active, item)) = self.classroom.active.as_ref().zip(self.assigned_item()) else {
            return self.progress.step_outcome(&self.lesson.as_ref()?.id, step);
        };
        match active.work.outcome(item, step) {
            Outcome::NotDone => None,
            Outcome::Skipped => Some(StepOutcome::Skipped),
            Outcome::Helped => Some(StepOutcome::Helped),
            Outcome::Alone => Some(StepOutcome::Unaided),
        }
    }
}

/// Joins the assignment in the URL, or continues the one that was active.
pub(crate) fn restore_assignment(controller: &Rc<Controller>) {
    let stored = settings::read(ACTIVE_KEY).and_then(|code| Assignment::from_code(&code).ok());
    let linked = controller.state().params.assignment.clone();
    let assignment = match linked.as_deref().map(Assignment::from_code) {
        Some(Ok(assignment)) => {
            settings::write(ACTIVE_KEY, &assignment.to_code());
            controller.dispatch(PageEvent::Open(Dialog::Assignment));
            Some(assignment)
        }
        Some(Err(problem)) => {
            controller.dispatch(PageEvent::Notice(link_error(problem)));
            None
        }
        None => None,
    };
    if let Some(assignment) = assignment.as_ref().or(stored.as_ref()) {
        let was_left = stored.as_ref() != Some(assignment);
        set_active_assignment(
            controller,
            Some(ActiveAssignment::load_current(assignment, was_left)),
        );
        settings::request_persistence();
        fetch_lesson_index(controller);
        with_catalogue(controller, drop);
    }
}

/// Ends the assignment's rules. The work stays stored, and its link continues it.
pub(crate) fn leave_assignment(controller: &Rc<Controller>) {
    controller.dispatch(PageEvent::Open(Dialog::None));
    leave_assigned_item(controller);
    if let Some(active) = active_assignment(controller) {
        Stores::of_browser().tab.remove(&learner_key(&active.assignment));
    }
    settings::write(ACTIVE_KEY, "");
    set_active_assignment(controller, None);
    update_url(controller);
}

fn leave_assigned_item(controller: &Rc<Controller>) {
    // The next learner must not find this one's moves.
    if let Some(puzzle) = session_owner(controller, ActivityKind::Puzzle) {
        let shown = current_activity(controller);
        let next = if shown == puzzle { ActivityKind::Playground } else { shown.kind };
        end_activity(controller, ActivityKind::Puzzle, next);
    }
    if controller.state().activities.learning.assigned_item().is_some() {
        leave_lesson(controller);
    }
    if has_assigned_attempt(controller) {
        update_exam(controller, |exam| exam.attempt = None);
    }
}

/// Begins the assignment afresh for somebody else. The current work stays stored.
pub(crate) fn start_as_new_learner(controller: &Rc<Controller>) {
    let Some(active) = active_assignment(controller) else { return };
    let learner = ActiveAssignment::load_all(&active.assignment).len();
    leave_assigned_item(controller);
    set_active_assignment(controller, Some(ActiveAssignment::load(&active.assignment, learner)));
}

/// Continues the latest work with this name. Returns false if there is none.
pub(crate) fn continue_as_learner(controller: &Rc<Controller>, name: &str) -> bool {
    let Some(active) = active_assignment(controller) else { return false };
    let is_theirs = |it: &ActiveAssignment| {
        it.learner != active.learner && it.work.name.trim().eq_ignore_ascii_case(name.trim())
    };
    let found = ActiveAssignment::load_all(&active.assignment).into_iter().rfind(is_theirs);
    let Some(found) = found else { return false };
    leave_assigned_item(controller);
    set_active_assignment(controller, Some(found));
    true
}

/// Opens an item. A lesson opens at its first step that the assignment has no outcome for.
pub(crate) fn open_assigned_item(controller: &Rc<Controller>, at: usize) {
    let Some(active) = active_assignment(controller) else { return };
    let seed = active.assignment.seed;
    let learning = Rc::clone(&controller.state().activities.learning);
    controller.dispatch(PageEvent::Open(Dialog::None));
    match active.assignment.items.get(at).cloned() {
        Some(Item::Lesson(id)) => {
            let cards = learning.cards().iter().filter(|card| card.id == id);
            let mut steps = cards.flat_map(|card| &card.steps).enumerate();
            let next = steps.find(|(_, step)| active.work.outcome(at, step) == Outcome::NotDone);
            let is_ahead = next.is_some_and(|(next, _)| learning.run_to_render().step_index > next);
            if learning.assigned_item() == Some(at) && !is_ahead {
                return begin_lesson(controller, id);
            }
            begin_lesson_at(controller, id, next.map_or("end", |(_, step)| step).into());
        }
        Some(Item::Incident(id)) => {
            begin_lesson(controller, Reference::Incident { id, seed }.to_string())
        }
        Some(Item::Exam(id)) => open_exam(controller, id, Some(seed)),
        Some(Item::Puzzle(id)) => begin_puzzle(controller, id),
        None => {}
    }
}

/// Starts the clock once the first assigned step is ready. An exam has its own Start button.
pub(crate) fn start_assignment_clock(controller: &Rc<Controller>) {
    record_work(controller, |work, _, _| _ = work.start(now_ms()));
}

/// Records that the learner asks for a hint or the solution. Returns false if that is not allowed.
pub(crate) fn request_help(controller: &Rc<Controller>) -> bool {
    let learning = Rc::clone(&controller.state().activities.learning);
    let is_allowed = match shown_puzzle(controller) {
        Some(id) => learning.allows_puzzle_help(&id),
        None => learning.allows_help(),
    };
    if is_allowed {
        record_work(controller, |work, item, step| work.record_help(item, step, now_ms()));
    }
    is_allowed
}

pub(crate) fn record_assigned_step(controller: &Rc<Controller>, done: StepOutcome) {
    let outcome = match done {
        StepOutcome::Skipped => Outcome::Skipped,
        StepOutcome::Helped => Outcome::Helped,
        StepOutcome::Unaided => Outcome::Alone,
    };
    record_work(controller, |work, item, step| work.record_step(item, step, outcome, now_ms()));
}

pub(crate) fn record_assigned_answers(controller: &Rc<Controller>) {
    let learning = Rc::clone(&controller.state().activities.learning);
    let questions = learning.lesson.iter().flat_map(|lesson| &lesson.quiz);
    let answers = questions.zip(&learning.answers);
    let answers: Vec<_> =
        answers.map(|(it, answer)| Some((*answer)? == it.correct_option)).collect();
    record_work(controller, |work, item, _| work.record_answers(item, &answers, now_ms()));
}

/// Calls `change` with the open item and step, if they are assigned and not an exam's.
fn record_work(controller: &Rc<Controller>, change: impl FnOnce(&mut Work, usize, &str)) {
    let learning = Rc::clone(&controller.state().activities.learning);
    let at = match shown_puzzle(controller).map(Item::Puzzle) {
        Some(puzzle) => active_assignment(controller)
            .and_then(|active| active.assignment.items.iter().position(|it| *it == puzzle)),
        None => learning.assigned_item(),
    };
    let Some(at) = at else { return };
    update_assignment(controller, |active| match active.assignment.items[at] {
        Item::Lesson(_) => {
            change(&mut active.work, at, learning.current_step().map_or("end", |it| &it.id))
        }
        Item::Incident(_) => change(&mut active.work, at, INCIDENT_STEP),
        Item::Puzzle(_) => change(&mut active.work, at, PUZZLE_STEP),
        Item::Exam(_) => {}
    });
}

/// Where the attempt is stored, if this exam and seed are assigned.
pub(crate) fn assigned_attempt_place(
    controller: &Controller,
    exam: &str,
    seed: u64,
) -> Option<AssignedPlace> {
    let active = active_assignment(controller).filter(|it| it.assigns_exam(exam, seed))?;
    Some(AssignedPlace { key: active.exam_key(), limit_s: active.work.limit_s })
}

/// Copies the clock of an attempt to the assignment, if it is the assigned one.
pub(crate) fn record_assigned_attempt(controller: &Rc<Controller>, attempt: &Attempt) {
    if attempt.started_ms.is_some() && has_assigned_attempt(controller) {
        update_assignment(controller, |ActiveAssignment { work, .. }| {
            work.limit_s = Some(attempt.limit_s);
            work.started_ms = attempt.started_ms;
            work.ended_ms = work.ended_ms.or(attempt.ended_ms);
        });
    }
}

/// Whether the exam that was opened last is the assigned one.
pub(crate) fn has_assigned_attempt(controller: &Controller) -> bool {
    let attempt = controller.state().activities.learning.exam.attempt.clone();
    active_assignment(controller)
        .zip(attempt)
        .is_some_and(|(active, it)| active.assigns_exam(&it.exam, it.seed))
}

/// Stops the clock and shows the result to hand in.
pub(crate) fn hand_in_assignment(controller: &Rc<Controller>) {
    if has_assigned_attempt(controller) && shown_exam_task(controller).is_some() {
        return hand_in_exam(controller);
    }
    let learning = Rc::clone(&controller.state().activities.learning);
    let Some(active) = active_assignment(controller) else { return };
    let seed = active.assignment.seed;
    let exam = active.assignment.exam().and_then(|id| learning.practice.catalogue()?.exam(id));
    if let Some(exam) = exam {
        let end = &mut |attempt: &mut Attempt| _ = attempt.ended_ms.get_or_insert(now_ms());
        attempt_place(controller, exam, seed).update(end);
    }
    update_assignment(controller, |active| active.work.hand_in(now_ms()));
    controller.dispatch(PageEvent::Open(Dialog::Assignment));
}

/// The id and seed of the assigned exam, if it has ended with a task that is not graded yet.
pub(crate) fn ungraded_assigned_exam(controller: &Controller) -> Option<(String, u64)> {
    let active = active_assignment(controller).filter(|it| it.work.ended_ms.is_some())?;
    let learning = Rc::clone(&controller.state().activities.learning);
    let exam = learning.practice.catalogue()?.exam(active.assignment.exam()?)?;
    let attempt = attempt_place(controller, exam, active.assignment.seed).load();
    crate::activity::exam::run::unsettled_task(&attempt, exam)
        .map(|_| (exam.id.clone(), active.assignment.seed))
}

pub(crate) fn update_assignment(
    controller: &Rc<Controller>,
    change: impl FnOnce(&mut ActiveAssignment),
) {
    let Some(active) = active_assignment(controller) else { return };
    // Another tab may have changed the work.
    let mut active = ActiveAssignment::load(&active.assignment, active.learner);
    change(&mut active);
    if !active.store() {
        warn_about_work_in_tab(controller);
    }
    set_active_assignment(controller, Some(active));
}

pub(crate) fn active_assignment(controller: &Controller) -> Option<ByIdentity<ActiveAssignment>> {
    controller.state().activities.learning.classroom.active.clone()
}

fn set_active_assignment(controller: &Rc<Controller>, active: Option<ActiveAssignment>) {
    if let Some(active) = &active {
        let key = learner_key(&active.assignment);
        Stores::of_browser().tab.write(&key, &active.learner.to_string());
    }
    let unaided = active.iter().filter(|it| !it.assignment.allows_hints);
    let unaided = unaided.flat_map(|it| &it.assignment.items).map(Item::name).collect();
    let active = active.map(|active| ByIdentity(Rc::new(active)));
    update_learning(controller, |learning| {
        (learning.classroom.active, learning.classroom.unaided) = (active, unaided)
    });
}

/// In `sessionStorage`, the number of the tab's learner. In `localStorage`, a sign that tabs have it.
fn learner_key(assignment: &Assignment) -> String {
    format!("{ACTIVE_KEY}.{}.learner", assignment.to_code())
}

/// An assignment's title for display.
pub(crate) fn display_title(assignment: &Assignment) -> String {
    match assignment.title.trim() {
        "" => say("Assignment").to_string(),
        title => title.into(),
    }
}

fn link_error(problem: DecodeError) -> String {
    match problem {
        DecodeError::NewerVersion => fill(
            "This assignment was made by a newer version of etcd-lab. Reload the page to get the latest version.",
            &[],
        ),
        DecodeError::Truncated => {
            fill("This assignment link is truncated. Ask your teacher for the whole link.", &[])
        }
        _ => {
            fill("This assignment link was altered or damaged. Ask your teacher for it again.", &[])
        }
    }
}
