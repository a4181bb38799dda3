//! Mock exams. Each task runs as a lesson with one step, on its own cluster.
//!
//! Only the open task's cluster runs. The others are recorded sessions in the [`Attempt`], which are
//! replayed when the candidate returns to them. Only the second wasm module calls this code.

pub(crate) mod update;
pub(crate) mod view;

use super::LessonState;
use crate::activity::workbench::library::Library;
use crate::widgets::ByIdentity;
use practice::{Attempt, Exam, InputsHash, Reference};

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ExamState {
    /// The task that the lesson is, if it is one.
    pub(crate) task: Option<ByIdentity<TaskRef>>,
    /// The cluster is settling before the next task or the result is shown.
    grading: Option<update::Grading>,
    /// The session's inputs when it was observed last.
    observed: Option<InputsHash>,
}

/// One task of one attempt.
#[derive(Clone, Debug)]
pub(crate) struct TaskRef {
    pub(crate) exam: Exam,
    pub(crate) seed: u64,
    pub(crate) position: usize,
}

impl TaskRef {
    /// The task that a lesson id names, if it names one.
    pub(super) fn find(lesson: &str, library: &Library) -> Option<TaskRef> {
        let Reference::Exam { id, seed, task } = Reference::parse(lesson)? else { return None };
        let exam = library.catalogue()?.exam(&id)?.drawn(seed);
        let position = exam.tasks.iter().position(|it| Some(&it.scenario.id) == task.as_ref())?;
        Some(TaskRef { exam, seed, position })
    }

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

impl LessonState {
    pub(crate) fn is_grading(&self) -> bool {
        self.exam.grading.is_some()
    }
}
