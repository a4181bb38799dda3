//! Assignments: joining one, opening its items and handing it in. Only the second wasm module calls
//! this code.

pub(crate) mod view;

use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::learner::LearnerEvent;
use crate::activity::learner::assignment::{ActiveAssignment, AssignmentEvent, INCIDENT_STEP};
use crate::activity::learner::progress::PUZZLE_STEP;
use crate::activity::lesson::exam::unsettled_task;
use crate::activity::lesson::exam::update::ExamEvent;
use crate::activity::puzzle::whiteboard::find_puzzle;
use crate::activity::workbench::library::{self, Library};
use crate::activity::workbench::page::{Dialog, PageEvent, PageState};
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::widgets::ByIdentity;
use classroom::{Assignment, DecodeError, Item, ItemResult, SET_DRILLS, Score, Submission};
use practice::TaskAttempt;
use practice::faults::Request;

/// Joins the assignment in the URL, or continues the one that was active.
pub(crate) fn restore_assignment(page: &ActivityHandle) {
    let code = page.state().session.params.assignment.clone();
    let linked = code.as_deref().map(Assignment::from_code).transpose().unwrap_or_else(|problem| {
        page.send(PageEvent::Notice(link_error(problem)));
        None
    });
    page.send(AssignmentEvent::Restore(linked));
    if active_assignment(page).is_some() {
        page.send(PageRequest::Load(library::INDEX));
        page.send(PageRequest::Load(library::CATALOGUE));
    }
}

pub(crate) fn open_assigned_item(page: &ActivityHandle, at: usize) {
    let link = active_assignment(page).and_then(|it| it.link(it.assignment.items.get(at)?));
    page.send(PageEvent::Open(Dialog::None));
    if let Some(link) = link {
        return page.send(link);
    }
    page.when_loaded(library::PATTERNS, move |page| {
        let library = page.state().page.library.clone();
        let set = active_assignment(page).and_then(|it| it.drill_set(at, library.patterns()));
        set.into_iter().for_each(|it| page.send(LearnerEvent::BeginSet(it)));
    });
}

/// Stops the clock and shows the result to hand in.
pub(crate) fn hand_in_assignment(page: &ActivityHandle) {
    let is_in_exam = page.state().page.learner.has_assigned_attempt() && page.state().is_exam();
    if is_in_exam { page.send(ExamEvent::TimeUp) } else { page.send(AssignmentEvent::HandIn) }
}

/// The id and seed of the assigned exam, if it has ended with a task that is not graded yet.
pub(crate) fn ungraded_assigned_exam(page: &ActivityHandle) -> Option<(String, u64)> {
    let active = active_assignment(page).filter(|it| it.work.ended_ms.is_some())?;
    let PageState { library, learner, .. } = page.state().page.clone();
    let exam = library.catalogue()?.exam(active.assignment.exam()?)?;
    let exam = &exam.drawn(active.assignment.seed);
    let attempt = learner.attempt_place(&Stores::of_browser(), exam, active.assignment.seed).load();
    unsettled_task(&attempt, exam).map(|_| (exam.id.clone(), active.assignment.seed))
}

pub(crate) fn active_assignment(page: &ActivityHandle) -> Option<ByIdentity<ActiveAssignment>> {
    page.state().page.learner.classroom.active.clone()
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
    pub(crate) fn submission(&self, library: &Library, now_ms: u64) -> Option<Submission> {
        let catalogue = library.catalogue()?;
        let work = &self.work;
        let cards = Some(library.cards()).filter(|cards| !cards.is_empty())?;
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
                    let is_known = catalogue.incident(id).is_some() || Request::parse(id).is_some();
                    result.steps.extend(is_known.then(|| step(INCIDENT_STEP)))
                }
                Item::Puzzle(id) => {
                    let is_known = catalogue.puzzle(id).is_some() || find_puzzle(id).is_some();
                    result.steps.extend(is_known.then(|| step(PUZZLE_STEP)))
                }
                Item::Drills(_) => {
                    result.steps = (1..=SET_DRILLS).map(|it| step(&it.to_string())).collect()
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
            assignment: self.assignment.without_instructions(),
            name: work.name.trim().into(),
            started_s: work.started_ms.unwrap_or(0) / 1000,
            time_used_s: work.elapsed_s(now_ms),
            items: self.assignment.items.iter().enumerate().map(result).collect(),
        })
    }
}
