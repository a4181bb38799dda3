//! The parts of the lab's messages that drills and lessons react to.

use frame::session::{Event, SessionInput};
use frame::{DrillReply, FromLab, StepEvaluation};

/// The virtual time between goal checks while no command finishes.
pub(crate) const EVALUATION_INTERVAL_US: u64 = 1_000_000;

pub(crate) enum LessonEvent {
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
    /// A command ended.
    CommandFinished(u64),
    /// An action finished.
    ActionFinished,
    /// The input is incomplete and needs another line.
    LineUnfinished,
    /// A running command read the line as input.
    LineConsumed(u64),
    DrillReply(u64, Result<Box<DrillReply>, String>),
    Evaluation(u64, Result<StepEvaluation, String>),
}

impl LessonEvent {
    pub(crate) fn from_message(message: &FromLab) -> LessonEvent {
        match message {
            FromLab::Ready => LessonEvent::Ready,
            FromLab::Frame(frame) => LessonEvent::Frame(frame.time_us),
            FromLab::Session(Event::Arrived(_)) => LessonEvent::SeekFinished,
            FromLab::Session(Event::Replayed {
                what: SessionInput::StepBegins { .. } | SessionInput::StepPassed,
                ..
            }) => LessonEvent::StepReplayed,
            FromLab::Session(Event::Recorded { .. }) => LessonEvent::InputRecorded,
            FromLab::Done { call, .. } => LessonEvent::CommandFinished(*call),
            FromLab::Acted { .. } => LessonEvent::ActionFinished,
            FromLab::Unfinished { .. } => LessonEvent::LineUnfinished,
            FromLab::Taken { call, .. } => LessonEvent::LineConsumed(*call),
            FromLab::Drill { call, reply } => LessonEvent::DrillReply(*call, reply.clone()),
            FromLab::Judged { call, judged } => LessonEvent::Evaluation(*call, judged.clone()),
            _ => LessonEvent::Nothing,
        }
    }
}
