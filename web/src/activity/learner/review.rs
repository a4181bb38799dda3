//! Today's review: the set of the practice page if something is due, or else a first drill for each
//! topic that a finished lesson has taught. Pure.

use super::drill_results::Results;
use super::next::Course;
use drills::{Focus, INTERVALS_DAYS, Pattern};
use lesson_data::LessonCard;
use lesson_data::library::DrillCard;

const LESSON_DRILLS_MAX: usize = 3;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Review<'c> {
    pub(crate) ids: Vec<String>,
    pub(crate) minutes: u32,
    /// How many commands are due, and how many of them these drills practise.
    pub(crate) due: usize,
    pub(crate) due_in_set: usize,
    /// The lesson that has taught the first drill, if that is why it is due.
    pub(crate) lesson: Option<&'c LessonCard>,
}

/// If nothing is due, the error has the next day on which something is.
pub(crate) fn review<'c>(
    course: Option<Course<'c>>,
    results: &Results,
    patterns: &[Pattern],
    today: u32,
) -> Result<Review<'c>, Option<u32>> {
    let knowledge = results.knowledge(patterns, today);
    if !knowledge.reviews().is_empty() {
        let set = knowledge.choose_set(Focus::Today);
        let (due, due_in_set) = knowledge.count_due(&set);
        return Ok(Review {
            ids: set.iter().map(|it| it.id.clone()).collect(),
            minutes: set.iter().map(|it| u32::from(it.minutes)).sum(),
            due,
            due_in_set,
            lesson: None,
        });
    }

    let mut taught = course.map(|it| it.unpractised_topics(results)).unwrap_or_default();
    taught.sort_by_key(|it| it.0);
    let next_day =
        taught.first().map(|it| it.0).into_iter().chain(knowledge.next_review_day()).min();
    taught.retain(|it| it.0 <= today);
    let due = taught.len();
    taught.truncate(LESSON_DRILLS_MAX);
    Ok(Review {
        lesson: Some(taught.first().ok_or(next_day)?.1),
        ids: taught.iter().map(|it| it.2.id.clone()).collect(),
        minutes: taught.iter().map(|it| u32::from(it.2.minutes)).sum(),
        due,
        due_in_set: taught.len(),
    })
}

impl<'c> Course<'c> {
    /// For each taught topic without a result: the day on which it is due, its lesson and a drill.
    fn unpractised_topics(self, results: &Results) -> Vec<(u32, &'c LessonCard, &'c DrillCard)> {
        let first_drill = |drills: &'c [DrillCard]| {
            let is_new = drills.iter().all(|it| results.of(&it.id).next().is_none());
            let drill = drills.iter().find(|it| is_new && !it.lessons.is_empty())?;
            let mut lessons = drill.lessons.iter().filter_map(|id| self.card(id));
            let lesson = lessons.find(|card| self.progress.is_finished(card))?;
            let interval = INTERVALS_DAYS[usize::from(!self.progress.had_trouble(lesson))];
            Some((
                self.progress.day(&lesson.id).unwrap_or(0).saturating_add(interval),
                lesson,
                drill,
            ))
        };
        self.contents.drills.chunk_by(|a, b| a.topic == b.topic).filter_map(first_drill).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::learner::drill_results::Outcome;
    use crate::activity::learner::progress::{Progress, StepOutcome};
    use lesson_data::LessonIndex;
    use lesson_data::library::Contents;

    #[test]
    fn a_lessons_topic_is_due_sooner_after_help_and_only_until_it_is_practised() {
        let card = LessonCard { id: "v1".into(), steps: vec!["a".into()], ..LessonCard::default() };
        let index = LessonIndex { lessons: vec![card], ..LessonIndex::default() };
        let drill = |(id, lesson): (&str, &str)| DrillCard {
            id: id.into(),
            topic: lesson.into(),
            lessons: vec![lesson.into()],
            ..DrillCard::default()
        };
        let drills = [("a", "v1"), ("b", "v1"), ("c", "v2")].map(drill).into();
        let contents = Contents { drills, ..Contents::default() };

        for (outcome, day) in [(StepOutcome::Unaided, 103), (StepOutcome::Helped, 101)] {
            let mut progress = Progress::default();
            progress.record_step("v1", "a", outcome);
            progress.record_day("v1", 100);
            let course = Some(Course { index: &index, contents: &contents, progress: &progress });
            let mut results = Results::default();
            assert_eq!(review(course, &results, &[], day - 1), Err(Some(day)));
            assert_eq!(review(course, &results, &[], day).expect("it is due").ids, ["a"]);
            results.add(day, "b", Outcome::Clean);
            assert_eq!(review(course, &results, &[], day), Err(None));
        }
    }
}
