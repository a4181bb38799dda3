//! A learner's work on one assignment: the clock, and the outcomes that count.
//!
//! It is separate from the learner's general progress, so earlier work never counts. Times are
//! wall-clock milliseconds since 1970, and items are named by their index in the assignment.

use serde::{Deserialize, Serialize};

use crate::{Answer, Outcome, QuestionRef, Score, envelope};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Work {
    pub name: String,
    pub limit_s: Option<u32>,
    pub started_ms: Option<u64>,
    /// The time at which it was handed in.
    pub ended_ms: Option<u64>,
    steps: Vec<Step>,
    /// For each item with a quiz, whether the first answer to each question was right.
    quizzes: Vec<(usize, Vec<Option<bool>>)>,
    /// Version 2 stores it after the other fields.
    #[serde(skip)]
    details: Details,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Details {
    /// The work began in version 1, which did not record that a step was opened.
    lacks_openings: bool,
    /// Each with its item.
    answers: Vec<(usize, Answer)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Step {
    item: usize,
    id: String,
    outcome: Outcome,
    /// A hint or the solution was shown. Resetting the step or reloading does not clear it.
    has_seen_help: bool,
}

impl Work {
    pub fn new(limit_minutes: Option<u16>) -> Work {
        Work { limit_s: limit_minutes.map(|it| u32::from(it) * 60), ..Work::default() }
    }

    pub fn to_text(&self) -> String {
        envelope::encode(2, &(self, &self.details))
    }

    pub fn parse(text: &str) -> Option<Work> {
        let (work, details) = envelope::decode::<Work, Details>(text, 2).ok()?;
        let lacks_openings = work.started_ms.is_some();
        Some(Work {
            details: details.unwrap_or(Details { lacks_openings, answers: Vec::new() }),
            ..work
        })
    }

    /// The time used, which never exceeds the limit.
    pub fn elapsed_s(&self, now_ms: u64) -> u32 {
        let now_ms = self.ended_ms.unwrap_or(now_ms);
        let elapsed_s = now_ms.saturating_sub(self.started_ms.unwrap_or(now_ms)) / 1000;
        elapsed_s.min(self.limit_s.unwrap_or(u32::MAX).into()) as u32
    }

    pub fn remaining_s(&self, now_ms: u64) -> Option<u32> {
        Some(self.limit_s? - self.elapsed_s(now_ms))
    }

    /// Whether it was handed in or its time is up. Nothing is recorded then.
    pub fn is_over(&self, now_ms: u64) -> bool {
        self.ended_ms.is_some() || self.remaining_s(now_ms) == Some(0)
    }

    /// Starts the clock unless it runs already, and returns whether work counts now.
    pub fn start(&mut self, now_ms: u64) -> bool {
        self.started_ms.get_or_insert(now_ms);
        !self.is_over(now_ms)
    }

    pub fn hand_in(&mut self, now_ms: u64) {
        self.ended_ms.get_or_insert(now_ms);
    }

    /// Whether it was handed in and there is time left. The clock counts the pause too.
    pub fn can_reopen(&self, now_ms: u64) -> bool {
        self.ended_ms.is_some() && !Work { ended_ms: None, ..self.clone() }.is_over(now_ms)
    }

    pub fn reopen(&mut self, now_ms: u64) {
        if self.can_reopen(now_ms) {
            self.ended_ms = None;
        }
    }

    pub fn record_opening(&mut self, item: usize, step: &str, now_ms: u64) {
        if self.start(now_ms) {
            self.step_mut(item, step);
        }
    }

    pub fn record_help(&mut self, item: usize, step: &str, now_ms: u64) {
        if self.start(now_ms) {
            self.step_mut(item, step).has_seen_help = true;
        }
    }

    /// Keeps the better outcome. After help, a skip or a wrong answer, a step can no longer be solved alone.
    pub fn record_step(&mut self, item: usize, step: &str, outcome: Outcome, now_ms: u64) {
        if self.start(now_ms) {
            let step = self.step_mut(item, step);
            step.has_seen_help |= outcome != Outcome::Alone;
            let is_helped = step.has_seen_help && outcome == Outcome::Alone;
            let both = [step.outcome, if is_helped { Outcome::Helped } else { outcome }];
            step.outcome = Outcome::ALL.into_iter().find(|it| both.contains(it)).unwrap_or(outcome);
        }
    }

    /// Only the first answer to a question counts, because the page then shows the right one.
    /// `answers` has one entry for each question of the quiz.
    pub fn record_answers(&mut self, item: usize, answers: &[Option<bool>], now_ms: u64) {
        if self.start(now_ms) {
            let at = self.quizzes.iter().position(|(of, _)| *of == item);
            let first = at.map(|at| self.quizzes.remove(at).1).unwrap_or_default();
            let merge =
                |(at, answer): (usize, &Option<bool>)| first.get(at).copied().flatten().or(*answer);
            self.quizzes.push((item, answers.iter().enumerate().map(merge).collect()));
        }
    }

    /// Keeps the first answer to a question. A prediction can change until its step is finished.
    pub fn record_choice(&mut self, item: usize, answer: Answer, now_ms: u64) {
        let is_same = |(of, it): &(usize, Answer)| *of == item && it.asked == answer.asked;
        let counts = match &answer.asked {
            QuestionRef::Prediction(step) => self.outcome(item, step).is_pending(),
            QuestionRef::Quiz(_) | QuestionRef::Whiteboard => {
                !self.details.answers.iter().any(is_same)
            }
        };
        if counts && self.start(now_ms) {
            self.details.answers.retain(|it| !is_same(it));
            self.details.answers.push((item, answer));
        }
    }

    /// Adds another tab's copy of the work. This one's name and answers take precedence.
    pub fn merge(&mut self, other: Work) {
        if self.name.is_empty() {
            self.name = other.name;
        }
        self.started_ms = self.started_ms.into_iter().chain(other.started_ms).min();
        self.ended_ms = self.ended_ms.or(other.ended_ms);
        for theirs in other.steps {
            let step = self.step_mut(theirs.item, &theirs.id);
            let both = [step.outcome, theirs.outcome];
            step.outcome =
                Outcome::ALL.into_iter().find(|it| both.contains(it)).unwrap_or(step.outcome);
            step.has_seen_help |= theirs.has_seen_help;
        }
        for (item, theirs) in other.quizzes {
            match self.quizzes.iter_mut().find(|it| it.0 == item) {
                Some((_, ours)) => {
                    ours.iter_mut().zip(theirs).for_each(|(ours, theirs)| *ours = ours.or(theirs))
                }
                None => self.quizzes.push((item, theirs)),
            }
        }
        for (item, theirs) in other.details.answers {
            if !self.details.answers.iter().any(|(of, it)| *of == item && it.asked == theirs.asked)
            {
                self.details.answers.push((item, theirs));
            }
        }
    }

    pub fn answers(&self, item: usize) -> Vec<Answer> {
        self.details.answers.iter().filter(|(of, _)| *of == item).map(|it| it.1.clone()).collect()
    }

    pub fn outcome(&self, item: usize, step: &str) -> Outcome {
        let step = self.steps.iter().find(|it| it.item == item && it.id == step);
        let unseen =
            if self.details.lacks_openings { Outcome::NotDone } else { Outcome::NeverOpened };
        step.map_or(unseen, |step| step.outcome)
    }

    pub fn quiz(&self, item: usize) -> Option<Score> {
        let (_, answers) = self.quizzes.iter().find(|(of, _)| *of == item)?;
        let points = answers.iter().filter(|answer| **answer == Some(true)).count() as u8;
        Some(Score { points, maximum: answers.len() as u8 })
    }

    fn step_mut(&mut self, item: usize, id: &str) -> &mut Step {
        let at = self.steps.iter().position(|it| it.item == item && it.id == id);
        let at = at.unwrap_or_else(|| {
            self.steps.push(Step { item, id: id.into(), ..Step::default() });
            self.steps.len() - 1
        });
        &mut self.steps[at]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_after_the_limit_or_after_handing_in_does_not_count() {
        let mut work = Work::new(Some(1));
        assert_eq!(work.remaining_s(999_000), Some(60));
        work.start(1_000);
        work.record_step(0, "a", Outcome::Alone, 10_000);
        work.hand_in(11_000);
        work.record_step(0, "b", Outcome::Alone, 12_000);
        assert_eq!((work.elapsed_s(50_000), work.can_reopen(61_000)), (10, false));
        work.reopen(50_000);
        work.record_step(0, "c", Outcome::Alone, 60_999);
        work.record_step(0, "d", Outcome::Alone, 61_000);
        work.record_answers(0, &[Some(true)], 61_000);
        let solved = ["a", "b", "c", "d"].map(|step| work.outcome(0, step).is_solved());
        assert_eq!(solved, [true, false, true, false]);
        assert_eq!((work.quiz(0), work.elapsed_s(999_000)), (None, 60));
        assert_eq!(Work::parse(&work.to_text()), Some(work));
    }

    #[test]
    fn repeating_a_step_after_help_does_not_make_it_unaided() {
        let mut work = Work::new(None);
        work.record_help(0, "hinted", 0);
        work.record_step(0, "skipped", Outcome::Skipped, 0);
        assert_eq!(work.outcome(0, "hinted"), Outcome::NotDone);
        assert_eq!(work.outcome(0, "skipped"), Outcome::Skipped);
        let steps = ["hinted", "skipped", "unaided"];
        steps.iter().for_each(|step| work.record_step(0, step, Outcome::Alone, 0));
        work.record_step(0, "unaided", Outcome::Skipped, 0);
        let outcomes = steps.map(|step| work.outcome(0, step));
        assert_eq!(outcomes, [Outcome::Helped, Outcome::Helped, Outcome::Alone]);
        assert_eq!(work.outcome(1, "unaided"), Outcome::NeverOpened);
    }

    #[test]
    fn work_of_version_1_never_claims_that_a_step_was_not_opened() {
        let mut work = Work::new(None);
        work.record_step(0, "a", Outcome::Alone, 0);
        let old = Work::parse(&envelope::encode(1, &work)).unwrap();
        let saved = Work::parse(&old.to_text()).unwrap();
        assert_eq!(["a", "b"].map(|it| saved.outcome(0, it)), [Outcome::Alone, Outcome::NotDone]);
    }

    #[test]
    fn a_prediction_can_change_until_its_step_is_finished() {
        let bet = |option| Answer {
            asked: QuestionRef::Prediction("a".into()),
            options: vec![option],
            is_right: Some(option == 2),
        };
        let mut work = Work::new(None);
        work.record_choice(0, bet(0), 0);
        work.record_choice(0, bet(1), 0);
        work.record_step(0, "a", Outcome::Alone, 0);
        work.record_choice(0, bet(2), 0);
        assert_eq!(Work::parse(&work.to_text()).unwrap().answers(0), [bet(1)]);
    }

    #[test]
    fn only_the_first_answer_to_a_question_counts() {
        let mut work = Work::new(None);
        work.record_answers(2, &[Some(false), None, None], 0);
        work.record_answers(2, &[Some(true), Some(true), None], 0);
        assert_eq!(work.quiz(2), Some(Score { points: 1, maximum: 3 }));
    }
}
