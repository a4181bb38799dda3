//! Chooses the drills of a review, which bring back commands at growing intervals. Pure.

use super::next::Course;
use crate::activity::drill::results::{Outcome, Results};
use draw::library::DrillCard;
use drills::INTERVALS_DAYS;
use frame::LessonCard;

const DRILLS_MAX: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Reason<'c> {
    /// The outcome of its last attempt.
    Drill(Outcome),
    /// A lesson has taught it, and the learner has not done it yet.
    Lesson(&'c LessonCard),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Item<'c> {
    pub(crate) drill: &'c DrillCard,
    pub(crate) reason: Reason<'c>,
    pub(crate) due_day: u32,
    clean_days: usize,
}

impl<'c> Course<'c> {
    /// The drills for today: first those that went badly, then the longest overdue. If none is due,
    /// the error has the next day on which one is.
    pub(crate) fn review(
        self,
        results: &Results,
        today: u32,
    ) -> Result<Vec<Item<'c>>, Option<u32>> {
        let items = self.contents.drills.iter().filter_map(|drill| self.schedule(drill, results));
        let (mut due, later): (Vec<_>, Vec<_>) = items.partition(|item| item.due_day <= today);
        if due.is_empty() {
            return Err(later.iter().map(|item| item.due_day).min());
        }
        let mut chosen: Vec<Item<'c>> = Vec::new();
        while chosen.len() < DRILLS_MAX {
            let is_same_topic =
                |item: &Item<'_>| chosen.iter().any(|it| it.drill.topic == item.drill.topic);
            let rank =
                |at: &usize| (due[*at].clean_days > 0, is_same_topic(&due[*at]), due[*at].due_day);
            let Some(at) = (0..due.len()).min_by_key(rank) else { break };
            chosen.push(due.remove(at));
        }
        Ok(chosen)
    }

    /// The interval grows with each day in a row without a hint or a mistake. A finished lesson counts
    /// as one such day, if it went that well.
    fn schedule(self, drill: &'c DrillCard, results: &Results) -> Option<Item<'c>> {
        let (day, clean_days, reason) = match results.of(&drill.id).next_back() {
            Some((day, outcome)) => {
                let clean = results.of(&drill.id).rev().take_while(|(_, it)| *it == Outcome::Clean);
                let mut days: Vec<u32> = clean.map(|(day, _)| day).collect();
                days.dedup();
                (day, days.len(), Reason::Drill(outcome))
            }
            None => {
                let mut lessons = drill.lessons.iter().filter_map(|id| self.card(id));
                let lesson = lessons.find(|card| self.progress.is_finished(card))?;
                let day = self.progress.day(&lesson.id).unwrap_or(0);
                (day, usize::from(!self.progress.had_trouble(lesson)), Reason::Lesson(lesson))
            }
        };
        let interval = INTERVALS_DAYS[clean_days.min(INTERVALS_DAYS.len() - 1)];
        Some(Item { drill, reason, due_day: day.saturating_add(interval), clean_days })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::learner::progress::Progress;
    use crate::activity::learner::progress::StepOutcome;
    use draw::library::Contents;
    use frame::LessonIndex;

    /// The days on which a daily visitor reviews the only drill of a lesson from day 100.
    fn review_days(lesson: StepOutcome, outcomes: &[Outcome]) -> Vec<u32> {
        let card = LessonCard { id: "v1".into(), steps: vec!["a".into()], ..LessonCard::default() };
        let index = LessonIndex { lessons: vec![card], ..LessonIndex::default() };
        let drill =
            |id: &str| DrillCard { id: id.into(), lessons: vec![id.into()], ..Default::default() };
        let contents = Contents { drills: vec![drill("v1"), drill("v2")], ..Contents::default() };
        let mut progress = Progress::default();
        progress.record_step("v1", "a", lesson);
        progress.record_day("v1", 100);
        let course = Course { index: &index, contents: &contents, progress: &progress };
        let mut results = Results::default();
        let mut today = 100;
        let review = |outcome: &Outcome| {
            today = course.review(&results, today).expect_err("it was just done").expect("a day");
            assert!(course.review(&results, today - 1).is_err());
            let due = course.review(&results, today).expect("it is due");
            assert_eq!(Vec::from_iter(due.iter().map(|it| &it.drill.id)), ["v1"]);
            // Repeating it on the same day proves nothing more.
            (0..2).for_each(|_| results.add(today, "v1", *outcome));
            today
        };
        outcomes.iter().map(review).collect()
    }

    #[test]
    fn intervals_grow_and_start_again_after_a_hint_or_a_mistake() {
        use Outcome::{Clean, Hinted, Mistaken};
        assert_eq!(review_days(StepOutcome::Unaided, &[Clean; 4]), [103, 106, 113, 129]);
        assert_eq!(review_days(StepOutcome::Helped, &[Clean; 2]), [101, 104]);
        for trouble in [Hinted, Mistaken] {
            let days = review_days(StepOutcome::Unaided, &[Clean, Clean, trouble, Clean, Clean]);
            assert_eq!(days, [103, 106, 113, 114, 117]);
        }
    }
}
