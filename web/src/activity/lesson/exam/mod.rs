//! Mock exams. Each task runs as a lesson with one step, on its own cluster.
//!
//! Only the open task's cluster runs. The others are recorded sessions in the [`Attempt`], which are
//! replayed when the candidate returns to them. Only the second wasm module calls this code.

pub(crate) mod view;

use super::LearningState;
use crate::widgets::ByIdentity;
use practice::{Attempt, Exam, InputsHash, Reference, TaskAttempt};
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ExamState {
    /// The stored attempt at the exam that was shown last. Comparing it by identity keeps that code
    /// out of the first download.
    pub(crate) attempt: Option<ByIdentity<Attempt>>,
    /// A task's cluster is settling before the next task or the result is shown.
    pub(crate) is_grading: bool,
    /// The lesson id of the task that was reset last, and its work before that.
    pub(crate) before_reset: Option<ByIdentity<(String, TaskAttempt)>>,
    /// The number of the session that was observed last, and its inputs then.
    pub(crate) observed: Option<(u64, InputsHash)>,
    /// The recording that was replayed last, until its replay has been observed.
    pub(crate) replayed: Option<Rc<str>>,
}

/// One task of one attempt.
#[derive(Clone)]
pub(crate) struct TaskRef {
    pub(crate) exam: Exam,
    pub(crate) seed: u64,
    pub(crate) position: usize,
}

impl TaskRef {
    pub(crate) fn id(&self) -> &str {
        &self.exam.tasks[self.position].scenario.id
    }

    pub(crate) fn lesson_id(&self) -> String {
        let task = Some(self.id().into());
        Reference::Exam { id: self.exam.id.clone(), seed: self.seed, task }.to_string()
    }
}

/// The first task whose cluster was left before it had settled.
pub(crate) fn unsettled_task(attempt: &Attempt, exam: &Exam) -> Option<usize> {
    attempt.tasks.iter().take(exam.tasks.len()).position(|task| task.is_settling)
}

impl LearningState {
    /// The task that a lesson id names, if it names one.
    pub(crate) fn exam_task(&self, lesson: &str) -> Option<TaskRef> {
        let Reference::Exam { id, seed, task } = Reference::parse(lesson)? else { return None };
        let exam = self.practice.catalogue()?.exam(&id)?.drawn(seed);
        let position = exam.tasks.iter().position(|it| Some(&it.scenario.id) == task.as_ref())?;
        Some(TaskRef { exam, seed, position })
    }
}
