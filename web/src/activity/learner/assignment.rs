//! The learner's side of an assignment: whose work is recorded, and what counts as help. Pure.
//!
//! The assignment stays active across pages and tabs until the learner leaves it, so its code is
//! kept in the browser's storage and not in the URL.

use super::drill_set::DrillSet;
use super::exam_store::{AssignedPlace, AttemptPlace};
use super::progress::StepOutcome;
use super::{Coursework, Learner, exam_store};
use crate::activity::link::Link;
use crate::activity::update::Update;
use crate::browser::storage::Stores;
use crate::widgets::ByIdentity;
use classroom::{Answer, Assignment, Item, Outcome, SET_DRILLS, Submission, Work};
use drills::Pattern;
use practice::{Attempt, Exam, Reference};
use std::rc::Rc;

pub(crate) const ACTIVE_KEY: &str = "etcd-lab.assignment";

/// The id of an incident's only step in a result.
pub(crate) const INCIDENT_STEP: &str = "resolve";

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ClassroomState {
    pub(crate) active: Option<ByIdentity<ActiveAssignment>>,
    /// The work was handed in on this page, or its file has been shown, so it may be changed.
    pub(crate) is_unlocked: bool,
    /// The result has yet to be saved as a file.
    pub(crate) owes_file: bool,
    /// The [`Item::name`] of each item that must be done without help.
    pub(crate) unaided: Rc<[String]>,
}

impl ClassroomState {
    /// A result that was found by its name can be read, but not overwritten.
    pub(crate) fn may_change_work(&self) -> bool {
        self.is_unlocked || self.active.as_ref().is_some_and(|it| !it.has_result())
    }

    /// The name under which hints and bets are stored. Each learner of an assignment has their own.
    pub(crate) fn attempt_key(&self, name: &str, is_assigned: bool) -> String {
        match self.active.as_ref().filter(|_| is_assigned) {
            Some(active) => format!("{name}@{}", active.learner),
            None => name.into(),
        }
    }
}

impl Learner {
    /// Whether a set of drills belongs to an assignment without hints.
    pub(crate) fn is_unaided_set(&self, set: Option<&DrillSet>) -> bool {
        let both = self.classroom.active.as_ref().zip(set);
        both.is_some_and(|(it, set)| !it.assignment.allows_hints && it.set_index(set).is_some())
    }

    /// Whether the exam that was opened last is the assigned one.
    pub(crate) fn has_assigned_attempt(&self) -> bool {
        let both = self.classroom.active.as_ref().zip(self.exam.attempt.as_ref());
        both.is_some_and(|(active, it)| active.assigns_exam(&it.exam, it.seed))
    }

    /// Where the learner's attempt at an exam is stored.
    pub(crate) fn attempt_place<'a>(
        &self,
        stores: &Stores,
        exam: &'a Exam,
        seed: u64,
    ) -> AttemptPlace<'a> {
        let active = self.classroom.active.as_ref().filter(|it| it.assigns_exam(&exam.id, seed));
        let assigned =
            active.map(|it| AssignedPlace { key: it.exam_key(), limit_s: it.work.limit_s });
        AttemptPlace { stores: stores.clone(), exam, seed, assigned }
    }
}

/// The assignment that the learner is working on.
#[derive(Clone, Debug)]
pub(crate) struct ActiveAssignment {
    pub(crate) assignment: Assignment,
    /// Each learner on this computer has their own work. They are numbered from 0.
    pub(crate) learner: usize,
    pub(crate) work: Work,
    /// The stored attempt at its exam.
    attempt: Option<Attempt>,
}

impl ActiveAssignment {
    pub(crate) fn load(
        stores: &Stores,
        assignment: &Assignment,
        learner: usize,
    ) -> ActiveAssignment {
        let mut active = ActiveAssignment {
            assignment: assignment.clone(),
            learner,
            work: Work::new(assignment.limit_minutes),
            attempt: None,
        };
        if let Some(work) = stores.read(&active.key()).and_then(|text| Work::parse(&text)) {
            active.work = work;
        }
        active.attempt = exam_store::read(stores, &active.exam_key());
        active
    }

    /// The work of every learner who has begun the assignment on this computer.
    pub(crate) fn load_all(stores: &Stores, assignment: &Assignment) -> Vec<ActiveAssignment> {
        let all = (0..).map(|learner| ActiveAssignment::load(stores, assignment, learner));
        all.take_while(|it| stores.read(&it.key()).is_some()).collect()
    }

    /// The work of this tab's learner, or else the latest. A result that was handed in is not shown
    /// in another tab or after leaving, because another learner may be at the computer now.
    pub(crate) fn load_current(
        stores: &Stores,
        assignment: &Assignment,
        was_left: bool,
    ) -> ActiveAssignment {
        let key = learner_key(assignment);
        if let Some(learner) = stores.tab.read(&key).and_then(|text| text.parse().ok()) {
            let own = ActiveAssignment::load(stores, assignment, learner);
            if !own.is_locked(stores) {
                return own;
            }
        }
        // Older versions did not record which tab the learner used.
        let is_other_tab = was_left || stores.shared.read(&key).is_some();
        let mut all = ActiveAssignment::load_all(stores, assignment);
        let count = all.len();
        let latest =
            all.pop().filter(|it| !(it.is_locked(stores) || is_other_tab && it.has_result()));
        latest.unwrap_or_else(|| ActiveAssignment::load(stores, assignment, count))
    }

    pub(crate) fn has_result(&self) -> bool {
        self.work.ended_ms.is_some() && !self.work.name.trim().is_empty()
    }

    /// It was handed in and saved, and only that file or its code opens it again.
    fn is_locked(&self, stores: &Stores) -> bool {
        self.work.ended_ms.is_some() && stores.read(&self.lock_key()).is_some()
    }

    pub(super) fn lock_key(&self) -> String {
        format!("{}.locked", self.key())
    }

    /// The number of the learner whose result a text holds.
    pub(crate) fn find_by_result(&self, stores: &Stores, text: &str) -> Option<usize> {
        let results = Vec::from_iter(Submission::read_all(text.as_bytes()).into_iter().flatten());
        let assignment = self.assignment.without_instructions();
        let is_theirs = |it: &ActiveAssignment| {
            let own = (&assignment, it.work.name.trim(), it.work.started_ms.map(|ms| ms / 1000));
            results
                .iter()
                .any(|result| (&result.assignment, &*result.name, Some(result.started_s)) == own)
        };
        ActiveAssignment::load_all(stores, &self.assignment)
            .into_iter()
            .rfind(is_theirs)
            .map(|it| it.learner)
    }

    /// Whether another learner has begun the assignment on this computer.
    pub(crate) fn has_other_learners(&self) -> bool {
        self.learner > 0
            || ActiveAssignment::load_all(&Stores::of_browser(), &self.assignment).len() > 1
    }

    /// The number of the latest other learner with this name whose work is not locked.
    pub(crate) fn find_learner(&self, stores: &Stores, name: &str) -> Option<usize> {
        let is_theirs = |it: &ActiveAssignment| {
            it.learner != self.learner
                && !it.is_locked(stores)
                && it.work.name.trim().eq_ignore_ascii_case(name.trim())
        };
        ActiveAssignment::load_all(stores, &self.assignment)
            .into_iter()
            .rfind(is_theirs)
            .map(|it| it.learner)
    }

    pub(crate) fn key(&self) -> String {
        let key = format!("{ACTIVE_KEY}.{}", self.assignment.to_code());
        if self.learner == 0 { key } else { format!("{key}.{}", self.learner) }
    }

    pub(crate) fn exam_key(&self) -> String {
        format!("{}.exam", self.key())
    }

    fn store(&self, stores: &Stores) {
        stores.shared.write(&learner_key(&self.assignment), "");
        stores.write(&self.key(), &self.work.to_text());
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

    pub(crate) fn assigns_exam(&self, exam: &str, seed: u64) -> bool {
        self.assignment.exam() == Some(exam) && self.assignment.seed == seed
    }

    /// The link that opens an item. A set of drills has none.
    pub(crate) fn link(&self, item: &Item) -> Option<Link> {
        Some(match item.clone() {
            Item::Lesson(id) => Link::lesson(id),
            Item::Incident(id) => Link::incident(id, self.assignment.seed),
            Item::Exam(id) => Link::exam(id, self.assignment.seed),
            Item::Puzzle(id) => Link::Puzzle(id),
            Item::Drills(_) => return None,
        })
    }

    /// Tells an assigned set from any other.
    fn set_focus(&self, item: &Item) -> String {
        format!("assigned.{}.{}.{}", self.assignment.seed, self.learner, item.name())
    }

    /// The set of the item with this index, at its first drill that is not done.
    pub(crate) fn drill_set(&self, at: usize, patterns: &[Pattern]) -> Option<DrillSet> {
        let item = self.assignment.items.get(at)?;
        let mut own = Vec::from_iter(patterns.iter().filter(|it| it.topic.id() == item.id()));
        let first = self.assignment.seed.checked_rem(own.len() as u64)?;
        own.rotate_left(first as usize);
        own.sort_by_key(|it| it.is_edge_case);
        let ids = own.iter().cycle().take(SET_DRILLS).map(|it| it.id.clone());

        // Help is remembered by drill and seed, so learners at one computer get other values.
        let seed = self.assignment.seed.wrapping_add((self.learner * SET_DRILLS) as u64);
        let mut set = DrillSet::new(&self.set_focus(item), ids.collect(), seed);
        let is_pending = |step: usize| self.work.outcome(at, &step.to_string()).is_pending();
        set.at = (1..=SET_DRILLS).position(is_pending).unwrap_or(0);
        Some(set)
    }

    /// The index of the item that a set is.
    pub(crate) fn set_index(&self, set: &DrillSet) -> Option<usize> {
        self.assignment.items.iter().position(|it| self.set_focus(it) == set.focus)
    }

    pub(crate) fn attempt(&self, exam: &Exam) -> Attempt {
        self.attempt.clone().unwrap_or_default().with_tasks_of(&exam.drawn(self.assignment.seed))
    }
}

/// In `sessionStorage`, the number of the tab's learner. In `localStorage`, a sign that tabs have it.
pub(crate) fn learner_key(assignment: &Assignment) -> String {
    format!("{ACTIVE_KEY}.{}.learner", assignment.to_code())
}

#[derive(Clone, Debug)]
pub(crate) enum AssignmentEvent {
    /// Joins the assignment of a link, or else continues the one that was active.
    Restore(Option<Assignment>),
    /// Ends the assignment's rules. The work stays stored, and its link continues it.
    Leave,
    /// Restarts the assignment for another learner. The current work stays stored.
    StartAsNewLearner,
    /// Continues the work of the learner with this number.
    ContinueAs(usize),
    /// The same for one who has shown their result.
    Unlock(usize),
    Name(String),
    /// The name is complete.
    Named,
    HandIn,
    /// The learner has the result's file or code.
    Saved,
    Reopen,
}

pub(crate) fn set_active<A>(update: &mut Update<'_, A>, active: Option<ActiveAssignment>) {
    if let Some(active) = &active {
        update.env.stores.tab.write(&learner_key(&active.assignment), &active.learner.to_string());
    }
    let unaided = active.iter().filter(|it| !it.assignment.allows_hints);
    let classroom = &mut update.learner_mut().classroom;
    classroom.unaided = unaided.flat_map(|it| &it.assignment.items).map(Item::name).collect();
    classroom.active = active.map(|active| ByIdentity(Rc::new(active)));
}

pub(crate) fn change_work<A>(update: &mut Update<'_, A>, change: impl FnOnce(&mut Work)) {
    let Some(active) = &update.learner().classroom.active else { return };
    // Another tab may have changed the work.
    let mut active = ActiveAssignment::load(&update.env.stores, &active.assignment, active.learner);
    let before = active.work.clone();
    change(&mut active.work);
    if active.work != before {
        active.store(&update.env.stores);
    }
    if before.ended_ms.is_none() && active.work.ended_ms.is_some() {
        let classroom = &mut update.learner_mut().classroom;
        (classroom.is_unlocked, classroom.owes_file) = (true, active.has_result());
    }
    set_active(update, Some(active));
}

/// Records that an assigned step is ready. The first starts the clock; an exam has its own Start button.
pub(crate) fn start_assignment_clock(update: &mut Update<'_, impl Coursework>) {
    record_work(update, |work, item, step, now_ms| work.record_opening(item, step, now_ms));
}

pub(crate) fn record_assigned_step(update: &mut Update<'_, impl Coursework>, done: StepOutcome) {
    let outcome = match done {
        StepOutcome::Skipped => Outcome::Skipped,
        StepOutcome::Helped => Outcome::Helped,
        StepOutcome::Unaided => Outcome::Alone,
    };
    record_assigned_outcome(update, outcome);
}

pub(crate) fn record_assigned_outcome(update: &mut Update<'_, impl Coursework>, outcome: Outcome) {
    record_work(update, |work, item, step, now_ms| work.record_step(item, step, outcome, now_ms));
}

pub(crate) fn record_assigned_choice(update: &mut Update<'_, impl Coursework>, answer: Answer) {
    record_work(update, |work, item, _, now_ms| work.record_choice(item, answer, now_ms));
}

/// Records that the learner asks for a hint or the solution. Returns false if that is not allowed.
pub(crate) fn request_help(update: &mut Update<'_, impl Coursework>) -> bool {
    let is_allowed = update.own.may_help(update.learner());
    if is_allowed {
        record_work(update, |work, item, step, now_ms| work.record_help(item, step, now_ms));
    }
    is_allowed
}

/// Calls `change` with the open item and step and the time, if they are assigned and not an exam's.
pub(crate) fn record_work(
    update: &mut Update<'_, impl Coursework>,
    change: impl FnOnce(&mut Work, usize, &str, u64),
) {
    let Some((at, step)) = update.own.assigned_step(update.learner()) else { return };
    let now_ms = update.env.now_ms;
    change_work(update, |work| change(work, at, &step, now_ms));
}
