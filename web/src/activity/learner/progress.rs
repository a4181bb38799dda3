//! A learner's completed steps and last position. The format has one record per line, so that an
//! exported file is human-readable.

use crate::browser::storage::Stores;
use crate::session::params::is_scenario;
use lesson_data::LessonCard;
use std::collections::BTreeMap;

/// How a step was done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StepOutcome {
    /// The lab has run the solution.
    Skipped,
    /// After a hint, a tip that gives it away, or a look at the solution.
    Helped,
    Unaided,
}

/// The learner's work on a step, apart from its commands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Attempt {
    /// How many hints are shown.
    pub(crate) hints: u8,
    /// The solution was shown.
    pub(crate) is_helped: bool,
    pub(crate) bet: Option<u8>,
    /// The bet's experiment has run.
    pub(crate) is_marked: bool,
}

impl Attempt {
    /// A marked bet belongs to an earlier pass through the step.
    pub(crate) fn forget_marked_bet(&mut self) {
        if self.is_marked {
            (self.bet, self.is_marked) = (None, false);
        }
    }
}

pub(crate) const PROGRESS_KEY: &str = "etcd-lab.lessons";
/// The id of a puzzle's only step, in the progress and in a class's results.
pub(crate) const PUZZLE_STEP: &str = "solve";
pub(crate) const DEFAULT_PATH: &str = "kubernetes";
/// The path of progress that names none, which older versions stored.
const FORMER_DEFAULT_PATH: &str = "basics";
const FILE_HEADER: &str = "etcd-lab progress 1";

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Progress {
    /// By lesson and step.
    steps: BTreeMap<(String, String), StepOutcome>,
    /// The number of correct answers and of questions in each lesson's quiz.
    quizzes: BTreeMap<String, (u8, u8)>,
    /// The day on which a step of each lesson was last done, counted from 1970.
    days: BTreeMap<String, u32>,
    /// By [`super::assignment::ClassroomState::attempt_key`] and step.
    attempts: BTreeMap<(String, String), Attempt>,
    /// The id of the path that the learner has chosen, or has begun.
    pub(crate) path: Option<String>,
    /// The lesson that was open last, also after leaving it.
    pub(crate) latest_lesson: Option<String>,
    /// Lesson and step that were open last; none after leaving.
    pub(crate) last_position: Option<(String, String)>,
    /// The lesson invitation was dismissed.
    pub(crate) is_welcome_dismissed: bool,
}

impl Progress {
    pub(crate) fn load(stores: &Stores) -> Option<Progress> {
        Progress::parse(&stores.read(PROGRESS_KEY)?)
    }

    pub(crate) fn attempt(&self, key: &str, step: &str) -> Attempt {
        self.attempts.get(&(key.into(), step.into())).copied().unwrap_or_default()
    }

    pub(crate) fn change_attempt(
        &mut self,
        key: &str,
        step: &str,
        change: impl FnOnce(&mut Attempt),
    ) {
        change(self.attempts.entry((key.into(), step.into())).or_default());
    }

    /// The chosen option of a quiz question. It is stored like a bet.
    pub(crate) fn answer(&self, key: &str, question: usize) -> Option<u8> {
        self.attempt(key, &format!("quiz:{question}")).bet
    }

    pub(crate) fn set_answers(&mut self, key: &str, answers: &[Option<u8>]) {
        for (question, answer) in answers.iter().enumerate() {
            self.change_attempt(key, &format!("quiz:{question}"), |it| it.bet = *answer);
        }
    }

    pub(crate) fn forget_bets(&mut self, key: &str) {
        for (_, attempt) in self.attempts.iter_mut().filter(|((of, _), _)| of == key) {
            (attempt.bet, attempt.is_marked) = (None, false);
        }
    }

    pub(crate) fn move_to(&mut self, place: (String, String)) {
        if !is_scenario(&place.0) {
            self.latest_lesson = Some(place.0.clone());
        }
        self.last_position = Some(place);
    }

    pub(crate) fn record_day(&mut self, lesson: &str, day: u32) {
        let latest = self.days.entry(lesson.into()).or_default();
        *latest = day.max(*latest);
    }

    /// When the learner last did a step of a lesson. Older versions did not store that.
    pub(crate) fn day(&self, lesson: &str) -> Option<u32> {
        self.days.get(lesson).copied()
    }

    /// The lesson that the learner last worked on, if that was before `today`.
    pub(crate) fn lesson_before(&self, today: u32) -> Option<&str> {
        let is_latest = |id: &String| self.latest_lesson.as_ref() == Some(id);
        let (lesson, day) = self.days.iter().max_by_key(|(id, day)| (**day, is_latest(id)))?;
        (*day < today).then_some(lesson)
    }

    /// Whether a step of a lesson needed its solution, or an answer in its quiz was wrong.
    pub(crate) fn had_trouble(&self, card: &LessonCard) -> bool {
        let mut outcomes = card.steps.iter().filter_map(|step| self.step_outcome(&card.id, step));
        outcomes.any(|outcome| outcome != StepOutcome::Unaided)
            || self.quiz_score(&card.id).is_some_and(|(right, of)| right < of)
    }

    pub(crate) fn path_id(&self) -> &str {
        let default = if self.is_empty() { DEFAULT_PATH } else { FORMER_DEFAULT_PATH };
        self.path.as_deref().unwrap_or(default)
    }

    /// Records a step that the learner has just done. The first one also fixes the path.
    pub(crate) fn complete_step(&mut self, lesson: &str, step: &str, done: StepOutcome) {
        self.path = Some(self.path_id().into());
        self.record_step(lesson, step, done);
    }

    /// Records a step, keeping the better outcome.
    pub(crate) fn record_step(&mut self, lesson: &str, step: &str, done: StepOutcome) {
        let entry = self.steps.entry((lesson.into(), step.into())).or_insert(done);
        *entry = (*entry).max(done);
    }

    pub(crate) fn record_quiz(&mut self, lesson: &str, right: u8, of: u8) {
        let best = self.quizzes.get(lesson).map_or(0, |(best, _)| *best);
        self.quizzes.insert(lesson.into(), (right.max(best), of));
    }

    pub(crate) fn step_outcome(&self, lesson: &str, step: &str) -> Option<StepOutcome> {
        self.steps.get(&(lesson.to_string(), step.to_string())).copied()
    }

    /// How an incident was resolved, with any seed.
    pub(crate) fn incident_outcome(&self, id: &str) -> Option<StepOutcome> {
        let name = format!("incident.{id}");
        self.steps.iter().find(|((lesson, _), _)| *lesson == name).map(|(_, done)| *done)
    }

    pub(crate) fn quiz_score(&self, lesson: &str) -> Option<(u8, u8)> {
        self.quizzes.get(lesson).copied()
    }

    /// The ids of the lessons in which at least one step is done.
    pub(crate) fn started_lessons(&self) -> Vec<String> {
        let mut ids: Vec<String> = self.steps.keys().map(|(lesson, _)| lesson.clone()).collect();
        ids.dedup();
        ids
    }

    /// How many of a lesson's steps are done.
    pub(crate) fn completed_steps(&self, card: &LessonCard) -> usize {
        card.steps.iter().filter(|step| self.step_outcome(&card.id, step).is_some()).count()
    }

    pub(crate) fn is_finished(&self, card: &LessonCard) -> bool {
        self.completed_steps(card) == card.steps.len()
    }

    /// How many of a lesson's steps only the lab has done.
    pub(crate) fn skipped_steps(&self, card: &LessonCard) -> usize {
        let outcomes = card.steps.iter().map(|step| self.step_outcome(&card.id, step));
        outcomes.filter(|outcome| *outcome == Some(StepOutcome::Skipped)).count()
    }

    /// Whether the learner has done every step, with or without help.
    pub(crate) fn is_solved(&self, card: &LessonCard) -> bool {
        self.is_finished(card) && self.skipped_steps(card) == 0
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.quizzes.is_empty()
    }

    /// Adds the progress from another browser. Help that was seen in either one counts, and this
    /// one's bets and place take precedence.
    pub(crate) fn import(&mut self, mut other: Progress) {
        for (step, theirs) in std::mem::take(&mut other.attempts) {
            let ours = self.attempts.entry(step).or_default();
            let with_bet = if ours.bet.is_some() { *ours } else { theirs };
            let is_helped = ours.is_helped || theirs.is_helped;
            *ours = Attempt { hints: ours.hints.max(theirs.hints), is_helped, ..with_bet };
        }
        self.last_position = self.last_position.take().or(other.last_position.take());
        self.is_welcome_dismissed |= other.is_welcome_dismissed;
        self.merge(other);
    }

    /// Merges the results, keeping the better outcomes.
    fn merge(&mut self, other: Progress) {
        for ((lesson, step), done) in other.steps {
            self.record_step(&lesson, &step, done);
        }
        for (lesson, (right, of)) in other.quizzes {
            self.record_quiz(&lesson, right, of);
        }
        for (lesson, day) in other.days {
            self.record_day(&lesson, day);
        }
        self.path = self.path.take().or(other.path);
        self.latest_lesson = self.latest_lesson.take().or(other.latest_lesson);
    }

    /// Merges the stored progress. Every change is stored at once, so that one is the newer.
    pub(crate) fn catch_up(&mut self, mut stored: Progress) {
        self.attempts = std::mem::take(&mut stored.attempts);
        self.path = stored.path.take().or(self.path.take());
        self.is_welcome_dismissed |= stored.is_welcome_dismissed;
        self.merge(stored);
    }

    pub(crate) fn to_text(&self) -> String {
        let mut text = format!("{FILE_HEADER}\n");
        for ((lesson, step), done) in &self.steps {
            let outcome = match done {
                StepOutcome::Unaided => "alone",
                StepOutcome::Helped => "helped",
                StepOutcome::Skipped => "skipped",
            };
            text += &format!("step {lesson} {step} {outcome}\n");
        }
        for (lesson, (right, of)) in &self.quizzes {
            text += &format!("quiz {lesson} {right} {of}\n");
        }
        for (lesson, day) in &self.days {
            text += &format!("day {lesson} {day}\n");
        }
        for ((key, step), attempt) in &self.attempts {
            if attempt.hints > 0 || attempt.is_helped {
                let solution = u8::from(attempt.is_helped);
                text += &format!("help {key} {step} {} {solution}\n", attempt.hints);
            }
            if let Some(bet) = attempt.bet {
                text += &format!("bet {key} {step} {bet} {}\n", u8::from(attempt.is_marked));
            }
        }
        for (name, id) in [("path", &self.path), ("latest", &self.latest_lesson)] {
            id.iter().for_each(|id| text += &format!("{name} {id}\n"));
        }
        if let Some((lesson, step)) = &self.last_position {
            text += &format!("place {lesson} {step}\n");
        }
        if self.is_welcome_dismissed {
            text += "settled\n";
        }
        text
    }

    /// Parses the output of [`Progress::to_text`], skipping invalid lines.
    pub(crate) fn parse(text: &str) -> Option<Progress> {
        let mut progress = Progress::default();
        for line in lines_after_header(text)? {
            progress.read_line(line);
        }
        Some(progress)
    }

    /// Returns `None`, and changes nothing, if the line is invalid.
    pub(crate) fn read_line(&mut self, line: &str) -> Option<()> {
        match Vec::from_iter(line.split_whitespace())[..] {
            ["step", lesson, step, outcome] => {
                let done = match outcome {
                    "alone" => StepOutcome::Unaided,
                    "helped" => StepOutcome::Helped,
                    "skipped" => StepOutcome::Skipped,
                    _ => return None,
                };
                self.record_step(lesson, step, done);
            }
            ["quiz", lesson, right, of] => {
                self.record_quiz(lesson, right.parse().ok()?, of.parse().ok()?)
            }
            ["place", lesson, step] => self.last_position = Some((lesson.into(), step.into())),
            ["day", lesson, day] => self.record_day(lesson, day.parse().ok()?),
            ["help", key, step, hints, solution @ ("0" | "1")] => {
                let hints = hints.parse().ok()?;
                self.change_attempt(key, step, |it| {
                    *it = Attempt { hints, is_helped: solution == "1", ..*it }
                });
            }
            ["bet", key, step, bet, marked @ ("0" | "1")] => {
                let bet = Some(bet.parse().ok()?);
                self.change_attempt(key, step, |it| {
                    *it = Attempt { bet, is_marked: marked == "1", ..*it }
                });
            }
            ["path", id] => self.path = Some(id.into()),
            ["latest", id] => self.latest_lesson = Some(id.into()),
            ["settled"] => self.is_welcome_dismissed = true,
            [] => {}
            _ => return None,
        }
        Some(())
    }
}

/// A puzzle's name among the lessons of the progress.
pub(crate) fn puzzle_name(id: &str) -> String {
    format!("puzzle.{id}")
}

/// `None` if the text lacks the header of the format.
pub(crate) fn lines_after_header(text: &str) -> Option<std::str::Lines<'_>> {
    let mut lines = text.trim_start().lines();
    (lines.next()?.trim() == FILE_HEADER).then_some(lines)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_round_trips_and_keeps_the_better_outcome() {
        let mut progress = Progress::default();
        progress.record_step("v1", "put", StepOutcome::Helped);
        progress.record_step("v1", "put", StepOutcome::Skipped);
        progress.record_step("v1", "get", StepOutcome::Unaided);
        progress.record_quiz("v1", 2, 3);
        progress.record_quiz("v1", 1, 3);
        (progress.last_position, progress.is_welcome_dismissed) =
            (Some(("v1".into(), "get".into())), true);
        progress.record_day("v1", 20_000);
        let attempt = Attempt { hints: 2, is_helped: true, bet: Some(1), is_marked: true };
        progress.change_attempt("v1", "get", |it| *it = attempt);
        (progress.path, progress.latest_lesson) = (Some("cka".into()), Some("v1".into()));
        assert_eq!(progress.step_outcome("v1", "put"), Some(StepOutcome::Helped));
        assert_eq!(progress.quiz_score("v1"), Some((2, 3)));
        assert_eq!(Progress::parse(&progress.to_text()), Some(progress.clone()));
        let mut other = Progress::default();
        other.record_step("v1", "put", StepOutcome::Unaided);
        progress.merge(other);
        assert_eq!(progress.step_outcome("v1", "put"), Some(StepOutcome::Unaided));
        assert_eq!(progress.step_outcome("v1", "get"), Some(StepOutcome::Unaided));
    }

    #[test]
    fn a_learner_is_back_from_a_later_day_until_the_next_step_is_done() {
        let mut progress = Progress::default();
        assert_eq!(progress.lesson_before(100), None);
        progress.record_day("v2", 98);
        progress.record_day("r1", 99);
        assert_eq!([99, 100].map(|day| progress.lesson_before(day)), [None, Some("r1")]);
        progress.record_day("v2", 100);
        assert_eq!(progress.lesson_before(100), None);
    }

    #[test]
    fn other_files_are_refused_and_odd_lines_left_out() {
        assert!(Progress::parse("").is_none());
        assert!(Progress::parse("PNG\nstep v1 put alone").is_none());
        let odd =
            format!("{FILE_HEADER}\nstep v1\nstep v1 put badly\nquiz v1 x y\n\u{0}\nplace a b c\n");
        assert_eq!(Progress::parse(&odd), Some(Progress::default()));
    }
}
