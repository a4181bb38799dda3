//! The events that the activities' rules react to.

use super::drill::update::DrillEvent;
use super::learner::assignment::AssignmentEvent;
use super::lesson::update::LessonEvent;
use super::puzzle::update::PuzzleEvent;
use super::story::update::StoryEvent;
use frame::session::{Event, SessionInput};
use frame::{FromLab, StepEvaluation};
use why::Question;

/// The virtual time between goal checks while no command finishes.
pub(crate) const EVALUATION_INTERVAL_US: u64 = 1_000_000;

pub(crate) enum SessionEvent {
    Nothing,
    Ready,
    /// A frame, with its virtual time.
    Frame(u64),
    /// A seek has ended.
    SeekFinished,
    /// Playing in the past has begun or passed a step.
    StepReplayed,
    /// The conductor has recorded a new input.
    InputRecorded,
    /// A command ended, with its exit status.
    CommandFinished(u64, i32),
    /// A command has got a tip.
    Tip,
    /// An action finished.
    ActionFinished(u64),
    /// The input is incomplete and needs another line.
    LineUnfinished,
    /// A running command read the line as input.
    LineConsumed(u64),
    Evaluation(u64, Result<StepEvaluation, String>),
}

impl SessionEvent {
    pub(crate) fn from_message(message: &FromLab) -> SessionEvent {
        match message {
            FromLab::Ready => SessionEvent::Ready,
            FromLab::Frame(frame) => SessionEvent::Frame(frame.time_us),
            FromLab::Session(Event::Arrived(_)) => SessionEvent::SeekFinished,
            FromLab::Session(Event::Replayed {
                what: SessionInput::StepBegins { .. } | SessionInput::StepPassed,
                ..
            }) => SessionEvent::StepReplayed,
            FromLab::Session(Event::Recorded { .. }) => SessionEvent::InputRecorded,
            FromLab::Done { call, code, .. } => SessionEvent::CommandFinished(*call, *code),
            FromLab::Hint { .. } => SessionEvent::Tip,
            FromLab::Acted { call, .. } => SessionEvent::ActionFinished(*call),
            FromLab::Unfinished { .. } => SessionEvent::LineUnfinished,
            FromLab::Taken { call, .. } => SessionEvent::LineConsumed(*call),
            FromLab::Judged { call, judged } => SessionEvent::Evaluation(*call, judged.clone()),
            _ => SessionEvent::Nothing,
        }
    }
}

pub(crate) enum ActivityEvent {
    /// A message of the shown session, which the reducer has already handled.
    Session(SessionEvent),
    Lesson(LessonEvent),
    Drill(DrillEvent),
    Story(StoryEvent),
    Puzzle(PuzzleEvent),
    Assignment(AssignmentEvent),
    /// The text of a progress file.
    Import(String),
    Why(Question),
    /// The learner has opened another kind of explanation.
    Help,
}

macro_rules! activity_event_from {
    ($($variant:ident($event:ty)),*) => {$(
        impl From<$event> for ActivityEvent {
            fn from(event: $event) -> ActivityEvent {
                ActivityEvent::$variant(event)
            }
        }
    )*};
}

activity_event_from!(
    Session(SessionEvent),
    Lesson(LessonEvent),
    Drill(DrillEvent),
    Story(StoryEvent),
    Puzzle(PuzzleEvent),
    Assignment(AssignmentEvent),
    Why(Question)
);
