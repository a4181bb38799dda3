//! The events that the activities' rules react to.

use super::drill::update::DrillEvent;
use super::learner::LearnerEvent;
use super::learner::assignment::AssignmentEvent;
use super::lesson::update::LessonEvent;
use super::link::Link;
use super::puzzle::update::PuzzleEvent;
use super::slides::update::SlidesEvent;
use frame::FromLab;
use frame::session::Event;
use host_query::StepEvaluation;
use session_input::{Action, SessionInput};
use why_data::Question;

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
            FromLab::Acted { call, .. } => SessionEvent::ActionFinished(*call),
            FromLab::Unfinished { .. } => SessionEvent::LineUnfinished,
            FromLab::Taken { call, .. } => SessionEvent::LineConsumed(*call),
            FromLab::Judged { call, judged } => SessionEvent::Evaluation(*call, judged.clone()),
            _ => SessionEvent::Nothing,
        }
    }
}

/// What the app tells any activity.
#[derive(Clone, Debug)]
pub(crate) enum Signal {
    /// It owns a session without a cluster. It loads what it needs, and then starts one.
    Start,
    /// It has a new cluster, or the replay of a recording has begun. A prepared cluster comes with
    /// the call of its set-up.
    Started {
        setup_call: Option<u64>,
    },
    /// Its session is shown again, after missing all messages.
    Resumed,
    /// A link that it continues has been opened.
    Revisited(Link),
    /// Its set-up has made no progress for too long.
    Stalled(String),
    LanguageChanged,
    /// A line or a click's command has gone to the conductor.
    Attempt(String),
    /// The user has entered a line, or is about to click an action.
    LineEntered(String),
    ActionChosen(Action),
    /// The user has entered the script's next command, which the activity now plays.
    FollowScript,
    EmptyLine,
    /// The user has asked for a tip that gives the solution away.
    TipRevealed,
    /// The user has opened a view of the cluster.
    ViewOpened,
    /// A program is about to act, and does not expect to press Play.
    Unattended,
}

pub(crate) enum ActivityEvent {
    Signal(Signal),
    /// A message of the shown session, which the reducer has already handled.
    Session(SessionEvent),
    Lesson(LessonEvent),
    Drill(DrillEvent),
    Slides(SlidesEvent),
    Puzzle(PuzzleEvent),
    Learner(LearnerEvent),
    Assignment(AssignmentEvent),
    Why(Question),
    /// The learner has opened another kind of explanation.
    Help,
    /// The learner has asked the search for an answer that counts as a hint.
    LookedUp,
}

impl ActivityEvent {
    /// Whether it is about the learner, and so outlasts the session in which it was sent.
    pub(crate) fn is_for_page(&self) -> bool {
        matches!(self, ActivityEvent::Learner(_) | ActivityEvent::Assignment(_))
    }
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
    Signal(Signal),
    Learner(LearnerEvent),
    Session(SessionEvent),
    Lesson(LessonEvent),
    Drill(DrillEvent),
    Slides(SlidesEvent),
    Puzzle(PuzzleEvent),
    Assignment(AssignmentEvent),
    Why(Question)
);
