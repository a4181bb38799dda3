//! A lesson as an assignment's item. Pure.

use super::LessonState;
use super::update::LessonUpdate;
use crate::activity::learner::assignment::{INCIDENT_STEP, record_assigned_choice, record_work};
use crate::activity::learner::progress::StepOutcome;
use crate::activity::learner::{Coursework, Learner};
use classroom::{Answer, Item, Outcome, QuestionRef};
use std::rc::Rc;

/// What the learner's assignment means for a lesson.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Terms {
    /// The index of the assigned item.
    item: Option<usize>,
    /// It holds for an incident or an exam whatever its seed.
    is_unaided: bool,
    /// The name under which the attempts at its steps are stored.
    pub(crate) attempt_key: String,
}

impl Terms {
    pub(crate) fn of(id: &str, learner: &Learner) -> Terms {
        let classroom = &learner.classroom;
        let names_it = |name: &String| {
            id.strip_prefix(name.as_str()).is_some_and(|it| it.is_empty() || it.starts_with('.'))
        };
        let item = classroom.active.as_ref().and_then(|it| it.item_index(id));
        Terms {
            item,
            is_unaided: classroom.unaided.iter().any(names_it),
            attempt_key: classroom.attempt_key(id, item.is_some()),
        }
    }
}

impl LessonState {
    /// Whether hints and solutions may be shown.
    pub(crate) fn allows_help(&self) -> bool {
        !self.terms.is_unaided
    }

    /// The index of the assigned item that is open.
    pub(crate) fn assigned_item(&self) -> Option<usize> {
        self.terms.item
    }

    /// How a step of the open lesson was done. In an assignment, earlier progress does not show.
    pub(crate) fn step_outcome(&self, step: &str, learner: &Learner) -> Option<StepOutcome> {
        let Some((active, item)) = learner.classroom.active.as_ref().zip(self.terms.item) else {
            return learner.progress.step_outcome(&self.link.lesson, step);
        };
        match active.work.outcome(item, step) {
            Outcome::NotDone | Outcome::NeverOpened | Outcome::Wrong => None,
            Outcome::Skipped | Outcome::GivenUp => Some(StepOutcome::Skipped),
            Outcome::Helped => Some(StepOutcome::Helped),
            Outcome::Alone => Some(StepOutcome::Unaided),
        }
    }
}

impl Coursework for Rc<LessonState> {
    fn assigned_step(&self, learner: &Learner) -> Option<(usize, String)> {
        let at = self.assigned_item()?;
        let step = match learner.classroom.active.as_ref()?.assignment.items.get(at)? {
            Item::Lesson(_) => self.current_step().map_or("end", |it| &it.id),
            Item::Incident(_) => INCIDENT_STEP,
            Item::Puzzle(_) | Item::Exam(_) | Item::Drills(_) => return None,
        };
        Some((at, step.into()))
    }

    fn may_help(&self, _: &Learner) -> bool {
        self.allows_help()
    }
}

pub(crate) fn record_assigned_prediction(update: &mut LessonUpdate<'_>, option: u8) {
    let Some(step) = update.learning().current_step() else { return };
    let is_right = step.prediction.as_ref().map(|it| it.correct_option == option);
    let asked = QuestionRef::Prediction(step.id.clone());
    record_assigned_choice(update, Answer { asked, options: vec![option], is_right });
}

pub(crate) fn record_assigned_answers(update: &mut LessonUpdate<'_>) {
    let learning = update.learning();
    let quiz = learning.lesson.iter().flat_map(|lesson| &lesson.quiz).zip(&learning.answers);
    let chosen =
        Vec::from_iter(quiz.map(|(it, option)| option.map(|at| (at, at == it.correct_option))));
    record_work(update, |work, item, _, now_ms| {
        let marks = Vec::from_iter(chosen.iter().map(|it| it.map(|(_, is_right)| is_right)));
        work.record_answers(item, &marks, now_ms);
        for (index, chosen) in (0..=u8::MAX).zip(chosen) {
            let Some((option, is_right)) = chosen else { continue };
            let answer = Answer {
                asked: QuestionRef::Quiz(index),
                options: vec![option],
                is_right: Some(is_right),
            };
            work.record_choice(item, answer, now_ms);
        }
    });
}
