//! Mock exams. Each task runs as a lesson with one step, on its own cluster.
//!
//! Only the open task's cluster runs. The others are recorded sessions in the [`Attempt`], which are
//! replayed when the candidate returns to them. Only the second wasm module calls this code.

pub(crate) mod run;
pub(crate) mod store;
pub(crate) mod view;

use crate::widgets::ByIdentity;
use practice::{Attempt, InputsHash, TaskAttempt};
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ExamState {
    /// The stored attempt at the exam that was shown last. Comparing it by identity keeps that code
    /// out of the first download.
    pub(crate) attempt: Option<ByIdentity<Attempt>>,
    /// A task's cluster is settling before the next task or the result is shown.
    pub(crate) is_grading: bool,
    /// The lesson id of the task that was reset last, and its work before that.
    before_reset: Option<ByIdentity<(String, TaskAttempt)>>,
    /// The number of the session that was observed last, and its inputs then.
    observed: Option<(u64, InputsHash)>,
    /// The recording that was replayed last, until its replay has been observed.
    replayed: Option<Rc<str>>,
}
