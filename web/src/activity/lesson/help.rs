//! Records help at the moment when the learner sees it, by whatever way. Pure.

use super::update::{LessonUpdate, save_attempt, save_progress};
use super::{LessonState, Phase, Run};
use crate::activity::learner::assignment::{record_work, request_help};
use crate::activity::learner::progress::StepOutcome;
use lesson_data::{Block, Inline};
use std::rc::Rc;

/// Records that the learner sees the solution of the open step.
pub(super) fn record_help(update: &mut LessonUpdate<'_>) {
    if update.learning().run.phase != Phase::Passed && request_help(update) {
        update.learning_mut().run.is_helped = true;
        save_attempt(update, |attempt| attempt.is_helped = true);
    }
}

/// The same for all steps.
pub(super) fn record_solutions_seen(update: &mut LessonUpdate<'_>) {
    let learning = Rc::clone(update.own);
    let steps = learning.lesson.iter().flat_map(|lesson| lesson.steps.iter().enumerate());
    for (at, step) in steps.filter(|_| learning.allows_help()) {
        if at == learning.run.step_index && learning.demo_run.is_none() {
            record_help(update);
        } else if learning.step_outcome(&step.id, update.learner()) != Some(StepOutcome::Unaided) {
            let key = &learning.terms.attempt_key;
            save_progress(update, |it| it.change_attempt(key, &step.id, |it| it.is_helped = true));
            record_work(update, |work, item, _, now_ms| work.record_help(item, &step.id, now_ms));
        }
    }
}

impl LessonState {
    /// The lines of the open step's solution that neither its text nor any help has shown.
    pub(super) fn withheld_lines(&self, run: &Run) -> Rc<[String]> {
        let is_open = run.phase == Phase::Open && !run.has_seen_help() && !run.is_skipped;
        let Some(step) = self.current_step().filter(|_| is_open) else { return Rc::default() };
        let is_in_text = |line: &String| {
            step.text.iter().any(|block| match block {
                Block::Command(lines) => lines.contains(line),
                Block::Paragraph(text) => Inline::plain_text(text).contains(line),
                _ => false,
            })
        };
        step.solution.iter().filter(|line| !is_in_text(line)).cloned().collect()
    }
}
