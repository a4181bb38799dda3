//! The learner's side of an assignment: joining it, obeying its rules and recording the work.
//!
//! The assignment stays active across pages and tabs until the learner leaves it, so its code is
//! kept in the browser's storage and not in the URL. Only the second wasm module calls this code,
//! except for [`LearningState::allows_help`].

use crate::components::ByIdentity;
use crate::controller::Controller;
use crate::language::{fill, say};
use crate::lesson::{LearningState, StepOutcome};
use crate::scenario::now_ms;
use crate::settings;
use crate::state::{Dialog, Event};
use classroom::{Assignment, DecodeError, Item, ItemResult, Outcome, Score, Submission, Work};
use practice::{Attempt, Exam, Reference, Task, TaskAttempt};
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
    pub(crate) work: Work,
    /// It is stored apart from the learner's own attempts at the same exam.
    attempt: Option<Attempt>,
}

impl ActiveAssignment {
    fn new(assignment: Assignment) -> ActiveAssignment {
        ActiveAssignment { work: Work::new(assignment.limit_minutes), attempt: None, assignment }
    }

    fn storage_keys(&self) -> (String, String) {
        let key = format!("{ACTIVE_KEY}.{}", self.assignment.to_code());
        (format!("{key}.exam"), key)
    }

    /// Takes over the stored work, which another tab may have changed.
    fn with_stored_work(self) -> ActiveAssignment {
        let (exam_key, key) = self.storage_keys();
        let work = settings::read(&key).and_then(|text| Work::parse(&text));
        let attempt = settings::read(&exam_key).and_then(|text| Attempt::parse(&text));
        ActiveAssignment {
            work: work.unwrap_or(self.work),
            attempt: attempt.or(self.attempt),
            ..self
        }
    }

    fn store(&self) {
        let (exam_key, key) = self.storage_keys();
        settings::write(&key, &self.work.to_text());
        self.attempt.iter().for_each(|attempt| settings::write(&exam_key, &attempt.to_text()));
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
        let new = Attempt::new(exam, self.assignment.seed);
        let new = Attempt { limit_s: self.work.limit_s.unwrap_or(new.limit_s), ..new };
        self.attempt.clone().map_or(new, |attempt| attempt.with_tasks_of(exam))
    }

    /// The result so far. `None` until the lesson index and the catalogue have loaded.
    pub(crate) fn submission(&self, learning: &LearningState) -> Option<Submission> {
        let (catalogue, work) = (learning.practice.catalogue()?, &self.work);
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
                Item::Exam(id) => {
                    let score = |(task, done): (&Task, TaskAttempt)| {
                        let points = done.points(task.weight) as u8;
                        (done.id, Score { points, maximum: task.weight })
                    };
                    let tasks =
                        catalogue.exam(id).map(|it| it.tasks.iter().zip(self.attempt(it).tasks));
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

impl Controller {
    /// Joins the assignment in the URL, or continues the one that was active.
    pub(crate) fn restore_assignment(self: &Rc<Self>) {
        if self.state().has_second_module {
            return;
        }
        let linked = self.state().params.assignment.clone();
        let assignment = match linked.as_deref().map(Assignment::from_code) {
            Some(Ok(assignment)) => {
                settings::write(ACTIVE_KEY, &assignment.to_code());
                self.dispatch(Event::Open(Dialog::Assignment));
                Some(assignment)
            }
            Some(Err(problem)) => {
                self.dispatch(Event::Notice(link_error(problem)));
                None
            }
            None => None,
        };
        let stored = || Assignment::from_code(&settings::read(ACTIVE_KEY)?).ok();
        if let Some(assignment) = assignment.or_else(stored) {
            self.set_active_assignment(Some(ActiveAssignment::new(assignment).with_stored_work()));
            self.fetch_lesson_index();
            self.with_catalogue(drop);
        }
    }

    /// Ends the assignment's rules. The work stays stored, and its link continues it.
    pub(crate) fn leave_assignment(self: &Rc<Self>) {
        self.dispatch(Event::Open(Dialog::None));
        if self.state().learning.assigned_item().is_some() {
            self.leave_lesson();
        }
        if self.has_assigned_attempt() {
            self.update_learning(|learning| learning.practice.attempt = None);
        }
        settings::write(ACTIVE_KEY, "");
        self.set_active_assignment(None);
        self.update_url();
    }

    /// Opens an item. A lesson opens at its first step that the assignment has no outcome for.
    pub(crate) fn open_assigned_item(self: &Rc<Self>, at: usize) {
        let Some(active) = self.active_assignment() else { return };
        let (seed, learning) = (active.assignment.seed, Rc::clone(&self.state().learning));
        self.dispatch(Event::Open(Dialog::None));
        match active.assignment.items.get(at).cloned() {
            Some(Item::Lesson(id)) => {
                let cards = learning.cards().iter().filter(|card| card.id == id);
                let mut steps = cards.flat_map(|card| &card.steps).enumerate();
                let next =
                    steps.find(|(_, step)| active.work.outcome(at, step) == Outcome::NotDone);
                let is_ahead =
                    next.is_some_and(|(next, _)| learning.run_to_render().step_index > next);
                if learning.assigned_item() == Some(at) && !is_ahead {
                    return self.begin_lesson(id);
                }
                self.begin_lesson_at(id, next.map_or("end", |(_, step)| step).into());
            }
            Some(Item::Incident(id)) => {
                self.begin_lesson(Reference::Incident { id, seed }.to_string())
            }
            Some(Item::Exam(id)) => self.open_exam(id, Some(seed)),
            None => {}
        }
    }

    /// Starts the clock once the first assigned step is ready. An exam has its own Start button.
    pub(crate) fn start_assignment_clock(self: &Rc<Self>) {
        self.record_work(|work, _, _| _ = work.start(now_ms()));
    }

    /// Records that the learner asks for a hint or the solution. Returns false if that is not allowed.
    pub(crate) fn request_help(self: &Rc<Self>) -> bool {
        let is_allowed = self.state().learning.allows_help();
        if is_allowed {
            self.record_work(|work, item, step| work.record_help(item, step, now_ms()));
        }
        is_allowed
    }

    pub(crate) fn record_assigned_step(self: &Rc<Self>, done: StepOutcome) {
        let outcome = match done {
            StepOutcome::Skipped => Outcome::Skipped,
            StepOutcome::Helped => Outcome::Helped,
            StepOutcome::Unaided => Outcome::Alone,
        };
        self.record_work(|work, item, step| work.record_step(item, step, outcome, now_ms()));
    }

    pub(crate) fn record_assigned_answers(self: &Rc<Self>) {
        let learning = Rc::clone(&self.state().learning);
        let questions = learning.lesson.iter().flat_map(|lesson| &lesson.quiz);
        let answers = questions.zip(&learning.answers);
        let answers: Vec<_> =
            answers.map(|(it, answer)| Some((*answer)? == it.correct_option)).collect();
        self.record_work(|work, item, _| work.record_answers(item, &answers, now_ms()));
    }

    /// Calls `change` with the open item and step, if they are an assigned lesson's or incident's.
    fn record_work(self: &Rc<Self>, change: impl FnOnce(&mut Work, usize, &str)) {
        let learning = Rc::clone(&self.state().learning);
        let Some(at) = learning.assigned_item() else { return };
        self.update_assignment(|active| match active.assignment.items[at] {
            Item::Lesson(_) => {
                change(&mut active.work, at, learning.current_step().map_or("end", |it| &it.id))
            }
            Item::Incident(_) => change(&mut active.work, at, INCIDENT_STEP),
            Item::Exam(_) => {}
        });
    }

    /// The attempt with the assignment's time limit, if this exam and seed are assigned.
    pub(crate) fn assigned_attempt(&self, exam: &Exam, seed: u64) -> Option<Attempt> {
        Some(self.active_assignment().filter(|it| it.assigns_exam(&exam.id, seed))?.attempt(exam))
    }

    /// Stores an attempt with the assignment. Returns false if it is not the assigned one.
    pub(crate) fn record_assigned_attempt(self: &Rc<Self>, attempt: &Attempt) -> bool {
        let is_assigned =
            self.active_assignment().is_some_and(|it| it.assigns_exam(&attempt.exam, attempt.seed));
        if is_assigned {
            self.update_assignment(|active| {
                // Another tab may have handed it in.
                if active.work.ended_ms.is_some() {
                    return;
                }
                let Work { limit_s, started_ms, ended_ms, .. } = &mut active.work;
                (*limit_s, *started_ms, *ended_ms) =
                    (Some(attempt.limit_s), attempt.started_ms, attempt.ended_ms);
                active.attempt = Some(attempt.clone());
            });
        }
        is_assigned
    }

    /// Whether the exam that was opened last is the assigned one.
    pub(crate) fn has_assigned_attempt(&self) -> bool {
        let attempt = self.state().learning.practice.attempt.clone();
        self.active_assignment()
            .zip(attempt)
            .is_some_and(|(active, it)| active.assigns_exam(&it.exam, it.seed))
    }

    /// Stops the clock and shows the result to hand in.
    pub(crate) fn hand_in_assignment(self: &Rc<Self>) {
        if self.has_assigned_attempt() {
            return self.hand_in_exam();
        }
        self.update_assignment(|active| {
            active.work.hand_in(now_ms());
            active.attempt.iter_mut().for_each(|it| it.ended_ms = active.work.ended_ms);
        });
        self.dispatch(Event::Open(Dialog::Assignment));
    }

    pub(crate) fn update_assignment(self: &Rc<Self>, change: impl FnOnce(&mut ActiveAssignment)) {
        let Some(active) = self.active_assignment() else { return };
        let mut active = (*active).clone().with_stored_work();
        change(&mut active);
        active.store();
        self.set_active_assignment(Some(active));
    }

    pub(crate) fn active_assignment(&self) -> Option<ByIdentity<ActiveAssignment>> {
        self.state().learning.classroom.active.clone()
    }

    fn set_active_assignment(self: &Rc<Self>, active: Option<ActiveAssignment>) {
        let unaided = active.iter().filter(|it| !it.assignment.allows_hints);
        let unaided = unaided.flat_map(|it| &it.assignment.items).map(Item::name).collect();
        let active = active.map(|active| ByIdentity(Rc::new(active)));
        self.update_learning(|learning| {
            (learning.classroom.active, learning.classroom.unaided) = (active, unaided)
        });
    }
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
