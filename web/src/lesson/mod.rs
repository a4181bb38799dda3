//! The lesson pane's state: the lesson, the current step and the learner's answers. Pure.
//!
//! A [`Run`] is one pass through a lesson: a session, a step and that step's status. "Show me"
//! plays a separate run in a copy of the session, while the learner's run is suspended.

mod play;
mod player;
mod progress;
mod run;

use frame::{CardText, GoalView, Lesson, LessonCard, LessonIndex, LessonStep, Spot};
use std::rc::Rc;

pub(crate) use player::{Moment, Player};
pub(crate) use progress::{Done, Progress};

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Learning {
    /// The pane is shown.
    pub(crate) open: bool,
    pub(crate) index: Index,
    /// None: the pane shows all lessons.
    pub(crate) lesson: Option<Rc<Lesson>>,
    /// Id of a lesson that is being fetched.
    pub(crate) awaited: Option<String>,
    /// The error if a lesson could not be loaded.
    pub(crate) failed: Option<String>,
    pub(crate) run: Run,
    /// The "show me" run, shown in place of `run` in a separate session.
    pub(crate) copy: Option<Run>,
    /// The chosen quiz answers, by question.
    pub(crate) answers: Vec<Option<u8>>,
    pub(crate) progress: Progress,
    pub(crate) keeping: Keeping,
}

/// How long the browser keeps this page's stored data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Keeping {
    #[default]
    All,
    /// Safari deletes script-written storage after seven days of use without a visit.
    SevenDays,
    Nothing,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Index {
    #[default]
    Unread,
    Loading,
    Failed(String),
    Read(Rc<LessonIndex>),
}

/// A lesson in a session.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Run {
    /// Number of the session.
    session: u64,
    /// The index of the step. The quiz and debrief follow the last one.
    pub(crate) at: usize,
    pub(crate) phase: Phase,
    pub(crate) goals: Vec<GoalView>,
    /// How many hints are shown.
    pub(crate) hints: usize,
    /// The option that the learner predicted.
    pub(crate) predicted: Option<u8>,
    /// The learner has acted since the step began. Until then, reasons for unmet goals are hidden.
    pub(crate) is_tried: bool,
    /// The solution was shown.
    pub(crate) is_helped: bool,
    /// The step's effects have been replayed in slow motion.
    pub(crate) is_retold: bool,
    /// The learner skipped the step, so its solution is played.
    pub(crate) is_skipped: bool,
    /// The step to start at. Earlier steps are played invisibly.
    target: usize,
    /// Also play the solution of the `target` step, visibly.
    shows: bool,
    player: Player,
    /// The simulation is sped up while steps are played invisibly.
    is_hasty: bool,
    /// The id of the pending goal check; 0 for none.
    judging: u64,
    judged_us: u64,
    /// The time at which the last played line finished; 0 until then.
    played_us: u64,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Phase {
    /// The session is starting, or earlier steps are being played.
    #[default]
    Preparing,
    Open,
    Passed,
    Failed(String),
}

impl Learning {
    /// The run that is on the page.
    pub(crate) fn shown(&self) -> &Run {
        self.copy.as_ref().unwrap_or(&self.run)
    }

    /// The run to render. Earlier steps are hidden while they are played.
    pub(crate) fn view(&self) -> Run {
        let run = self.shown();
        match run.at < run.target {
            true => Run { at: run.target, ..Run::default() },
            false => run.clone(),
        }
    }

    fn shown_mut(&mut self) -> &mut Run {
        self.copy.as_mut().unwrap_or(&mut self.run)
    }

    /// The step that is on the page; none at the lesson's end, or without a lesson.
    pub(crate) fn step(&self) -> Option<&LessonStep> {
        self.lesson.as_ref()?.steps.get(self.shown().at)
    }

    pub(crate) fn cards(&self) -> &[LessonCard] {
        match &self.index {
            Index::Read(index) => &index.lessons,
            _ => &[],
        }
    }

    /// The parts of the page that the step highlights, as tokens for the style sheet.
    pub(crate) fn spots(&self) -> Option<String> {
        let step = self.step().filter(|_| self.open)?;
        let word = |spot: &Spot| match spot {
            Spot::Console => "console".to_string(),
            Spot::Leader => "leader".into(),
            Spot::Member(name) => format!("member-{name}"),
            Spot::Link(from, to) => format!("member-{from} member-{to}"),
            Spot::Messages | Spot::Timers | Spot::Quorum | Spot::Registry => "picture".into(),
            Spot::Log => "log".into(),
            Spot::Revision | Spot::Keys(_) => "keys".into(),
            Spot::Clock => "clock".into(),
        };
        let words: Vec<String> = step.picture.iter().map(word).collect();
        Some(words.join(" "))
    }

    /// The lesson that comes after this one.
    pub(crate) fn following(&self) -> Option<&LessonCard> {
        let id = &self.lesson.as_ref()?.id;
        let at = self.cards().iter().position(|card| card.id == *id)?;
        self.cards().get(at + 1)
    }

    /// Lesson and step, as a link names them.
    pub(crate) fn place(&self) -> Option<(String, String)> {
        let lesson = self.lesson.as_ref().filter(|_| self.open)?;
        let step = lesson
            .steps
            .get(self.run.at.max(self.run.target))
            .map_or("end", |step| step.id.as_str());
        Some((lesson.id.clone(), step.into()))
    }

    /// Returns to the catalogue.
    fn leave(&mut self) {
        (self.lesson, self.copy, self.awaited, self.failed) = (None, None, None, None);
        self.run = Run::default();
        self.progress.place = None;
    }
}

impl Run {
    fn new(session: u64, target: usize, shows: bool) -> Run {
        Run { session, target, shows, is_helped: shows, ..Run::default() }
    }

    /// Whether lines are being entered automatically, so the user should not type.
    pub(crate) fn is_playing(&self) -> bool {
        !self.player.is_done()
    }

    /// Moves to a step and resets the per-step state.
    fn go_to(&mut self, at: usize) {
        let Run { session, target, shows, is_hasty, .. } = *self;
        *self = Run { session, target, shows, is_hasty, at, ..Run::default() };
        self.is_helped = shows;
    }

    /// Applies the result of a goal check. Returns true if this check passes the step.
    fn judged(&mut self, goals: Vec<GoalView>) -> bool {
        let passes = !goals.is_empty() && goals.iter().all(|goal| goal.met);
        // A passed step stays passed, even if the next step undoes its goals.
        if self.phase == Phase::Passed {
            return false;
        }
        self.goals = goals;
        if passes {
            self.phase = Phase::Passed;
        }
        passes
    }

    /// Whether the step was done with or without help.
    fn done(&self, step: &LessonStep) -> Done {
        match self.is_helped || self.hints >= step.hints.len() {
            true => Done::Helped,
            false => Done::Alone,
        }
    }
}

/// The text of a card in a language, else in English.
pub(crate) fn text_in<'c>(card: &'c LessonCard, language: &str) -> Option<&'c CardText> {
    card.texts.iter().find(|text| text.language == language).or(card.texts.first())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn goal(met: bool) -> GoalView {
        GoalView { met, ..GoalView::default() }
    }

    #[test]
    fn a_step_is_passed_once_and_stays_passed() {
        let mut run = Run { phase: Phase::Open, ..Run::default() };
        assert!(!run.judged(vec![goal(true), goal(false)]));
        assert!(!run.judged(Vec::new()));
        assert!(run.judged(vec![goal(true), goal(true)]));
        assert!(!run.judged(vec![goal(false), goal(true)]));
        assert_eq!(run.phase, Phase::Passed);
        assert!(run.goals[0].met, "what was met is not taken back");
        run.go_to(3);
        assert_eq!((run.at, run.phase, run.goals.len()), (3, Phase::Preparing, 0));
    }

    #[test]
    fn all_hints_or_the_solution_count_as_help() {
        let step = LessonStep { hints: vec![Vec::new(); 3], ..LessonStep::default() };
        let mut run = Run { hints: 2, ..Run::default() };
        assert_eq!(run.done(&step), Done::Alone);
        run.hints = 3;
        assert_eq!(run.done(&step), Done::Helped);
        let helped = Run { is_helped: true, ..Run::default() };
        assert_eq!(helped.done(&step), Done::Helped);
    }

    #[test]
    fn the_place_stays_at_the_learners_step_during_show_me() {
        let step = |id: &str| LessonStep { id: id.into(), ..LessonStep::default() };
        let steps = vec![step("a"), step("b")];
        let lesson = Lesson { id: "v1".into(), steps, ..Lesson::default() };
        let mut learning =
            Learning { open: true, lesson: Some(Rc::new(lesson)), ..Learning::default() };
        let place = |learning: &Learning| learning.place().map(|(_, step)| step);
        assert_eq!(place(&learning).as_deref(), Some("a"));
        learning.copy = Some(Run { at: 1, ..Run::default() });
        assert_eq!(place(&learning).as_deref(), Some("a"));
        assert_eq!(learning.step().map(|step| step.id.as_str()), Some("b"));
        learning.copy = None;
        learning.run.at = 2;
        assert_eq!(place(&learning).as_deref(), Some("end"));
        learning.leave();
        assert_eq!(learning.place(), None);
    }
}
