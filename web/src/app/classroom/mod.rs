//! Assignments: joining one, opening its items and handing it in. Only the second wasm module calls
//! this code.

pub(crate) mod update;
pub(crate) mod view;

use super::controller::Controller;
use super::controller::effects::send;
use super::controller::exam::{attempt_place, hand_in_exam, open_exam, shown_exam_task};
use super::controller::lesson::{begin_lesson, begin_lesson_at, fetch_lesson_index};
use super::controller::puzzle::begin_puzzle;
use super::controller::scenario::with_catalogue;
use crate::activity::learner::assignment::{ActiveAssignment, AssignmentEvent, INCIDENT_STEP};
use crate::activity::learner::exam_store::AssignedPlace;
use crate::activity::lesson::LearningState;
use crate::activity::puzzle::update::STEP as PUZZLE_STEP;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::activity::workbench::settings;
use crate::browser::language::{fill, say};
use crate::browser::now_ms;
use crate::widgets::ByIdentity;
use classroom::{Assignment, DecodeError, Item, ItemResult, Score, Submission};
use practice::{Attempt, Reference, TaskAttempt};
use std::rc::Rc;

/// Joins the assignment in the URL, or continues the one that was active.
pub(crate) fn restore_assignment(controller: &Rc<Controller>) {
    let code = controller.state().session.params.assignment.clone();
    let linked = code.as_deref().map(Assignment::from_code).transpose().unwrap_or_else(|problem| {
        controller.dispatch(PageEvent::Notice(link_error(problem)));
        None
    });
    send(controller, AssignmentEvent::Restore(linked));
    if active_assignment(controller).is_some() {
        settings::request_persistence();
        fetch_lesson_index(controller);
        with_catalogue(controller, drop);
    }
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
            let next = steps.find(|(_, step)| active.work.outcome(at, step).is_pending());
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
        send(
            controller,
            AssignmentEvent::ExamClock(attempt.limit_s, attempt.started_ms, attempt.ended_ms),
        );
    }
}

pub(crate) fn has_assigned_attempt(controller: &Controller) -> bool {
    controller.state().activities.learning.has_assigned_attempt()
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
        attempt_place(controller, &exam.drawn(seed), seed).update(end);
    }
    send(controller, AssignmentEvent::HandIn);
}

/// The id and seed of the assigned exam, if it has ended with a task that is not graded yet.
pub(crate) fn ungraded_assigned_exam(controller: &Controller) -> Option<(String, u64)> {
    let active = active_assignment(controller).filter(|it| it.work.ended_ms.is_some())?;
    let learning = Rc::clone(&controller.state().activities.learning);
    let exam = learning.practice.catalogue()?.exam(active.assignment.exam()?)?;
    let exam = &exam.drawn(active.assignment.seed);
    let attempt = attempt_place(controller, exam, active.assignment.seed).load();
    crate::activity::lesson::exam::unsettled_task(&attempt, exam)
        .map(|_| (exam.id.clone(), active.assignment.seed))
}

pub(crate) fn active_assignment(controller: &Controller) -> Option<ByIdentity<ActiveAssignment>> {
    controller.state().activities.learning.learner.classroom.active.clone()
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

impl ActiveAssignment {
    /// The result so far. `None` until the lesson index and the catalogue have loaded.
    pub(crate) fn submission(&self, learning: &LearningState) -> Option<Submission> {
        let catalogue = learning.practice.catalogue()?;
        let work = &self.work;
        let cards = Some(learning.cards()).filter(|cards| !cards.is_empty())?;
        let result = |(at, item): (usize, &Item)| {
            let step = |id: &str| (id.to_string(), work.outcome(at, id));
            let mut result = ItemResult {
                quiz: work.quiz(at),
                answers: work.answers(at),
                ..ItemResult::default()
            };
            match item {
                Item::Lesson(id) => {
                    let steps = cards.iter().filter(|it| it.id == *id).flat_map(|it| &it.steps);
                    result.steps = steps.map(|id| step(id)).collect();
                }
                Item::Incident(id) => {
                    result.steps.extend(catalogue.incident(id).map(|_| step(INCIDENT_STEP)))
                }
                Item::Puzzle(id) => {
                    let is_known = catalogue.puzzle(id).is_some()
                        || crate::activity::puzzle::whiteboard::find_puzzle(id).is_some();
                    result.steps.extend(is_known.then(|| step(PUZZLE_STEP)))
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
