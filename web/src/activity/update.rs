//! The form of every activity's rules: `update(state, event) -> effects`. Pure.
//!
//! A rule changes the state and asks for effects, which the controller carries out in order.
//! Storage is not an effect: a write must first read what another tab has stored, without a gap
//! between the two. It is behind [`Stores`], which tests keep in memory.

use super::Activity;
use super::learner::Learner;
use super::lesson::update::LessonEvent;
use super::workbench::page::PageEvent;
use super::workbench::{Event, Workbench};
use crate::browser::language::fill;
use crate::browser::storage::Stores;
use crate::session::branches::SeekTarget;
use crate::session::diagram::OpenQuestion;
use crate::session::replay::ReplayEvent;
use frame::session::{Moment, SessionInput};
use frame::{Action, GoalView, HighlightTarget, LessonIndex, ToLab};
use std::cell::Cell;
use std::rc::Rc;
use why::Question;

pub(crate) enum Effect {
    Send(ToLab),
    /// Performs an input at once, as if the user had.
    Input(Input),
    /// Presses the button of an action.
    Press(Action),
    /// Enters a visible line, and reports its call with [`LessonEvent::PlayerLineEntered`].
    EnterPlayerLine(String),
    /// Enters lines as if the learner had pressed their Run button.
    RunLines(Vec<String>),
    Seek(SeekTarget),
    /// Starts a branch at a moment of another, and plays on.
    Fork(usize, Moment),
    /// Sends the event after this many milliseconds.
    After(u32, LessonEvent),
    UpdateUrl,
    /// Keeps the current URL in the browser's history.
    PushHistory,
    FocusTitle,
    FocusConsole,
    /// Focuses the element that a selector matches, if a click has removed the focused one.
    RestoreFocus(String),
    /// Opens the view and the tab that show these parts.
    Highlight(Vec<HighlightTarget>),
    CloseEditor,
    /// Starts a new session for the open lesson, at this step.
    StartLesson(usize),
    /// Returns to the library with the error.
    AbandonLessonLoad(String),
    LeaveLesson,
    RecordExamTask(Option<Vec<GoalView>>),
    ResetExamTask,
    StartDrill(Box<frame::Drill>),
    /// Sets up the cluster of the set's next drill, out of sight.
    PrepareDrill(Box<frame::Drill>),
    /// Requests the drill with this id and seed.
    OpenDrill(String, u64),
    /// Requests the next drill of a series.
    StartNextDrill,
    FinishSet,
    /// Downloads the patterns, and answers with [`DrillEvent::PatternsLoaded`].
    LoadDrills,
    /// Brings the story's session to its scene and phase.
    ShowStory,
    /// Leaves the story for the next lesson.
    FinishStory,
    /// Stores the puzzle's moves in the tab, under this key.
    KeepMoves(String),
    LeavePuzzle,
    WarnAboutWorkInTab,
}

/// What a rule knows of the world outside the state.
pub(crate) struct Environment<'e> {
    pub(crate) stores: Stores,
    /// The number of the shown session, and its owner.
    pub(crate) session: u64,
    pub(crate) owner: Activity,
    pub(crate) last_call: &'e Cell<u64>,
    /// The user has entered commands that wait for a set-up.
    pub(crate) has_queued_input: bool,
    /// The Raft diagram is in sight.
    pub(crate) shows_diagram: bool,
    /// The learner's progress, and the site's lessons and scenes once they have loaded.
    pub(crate) learner: Rc<Learner>,
    pub(crate) index: Option<Rc<LessonIndex>>,
    pub(crate) now_ms: u64,
    /// Days since 1970 in the local time zone.
    pub(crate) today: u32,
}

/// One call of an activity's rules. `A` is the activity's own state.
pub(crate) struct Update<'u, A> {
    pub(crate) state: &'u mut Workbench,
    pub(crate) own: &'u mut A,
    pub(crate) env: &'u Environment<'u>,
    pub(crate) effects: &'u mut Vec<Effect>,
}
/// An input from the user or the page API.
#[derive(Clone, Debug)]
pub(crate) enum Input {
    Line {
        host: String,
        line: String,
    },
    Action(Action),
    /// See [`crate::session::handle::Request::Intervene`].
    Intervention(frame::board::Command),
    /// A file for the terminal's working directory.
    Upload {
        host: String,
        name: String,
        content: bytes::Bytes,
    },
    Interrupt {
        host: String,
    },
    Suspend {
        host: String,
    },
    EndOfFile {
        host: String,
    },
    /// Goes to a time of that branch, or of the current one.
    Seek {
        branch: Option<usize>,
        time_us: u64,
    },
    StepBack {
        step_kind: frame::StepTarget,
        is_by_user: bool,
    },
    /// Resumes time if a seek has paused it.
    ResumeAfterSeek,
}

impl<A> Update<'_, A> {
    /// Opens an explanation in place of the diagram.
    pub(crate) fn open_explanation(&mut self, question: Question) {
        let call = self.next_call();
        self.state.reduce(Event::Replay(ReplayEvent::Stop));
        self.state.session.diagram.walkthrough = None;
        self.state.session.diagram.question =
            Some(OpenQuestion { question: question.into(), call, facts: None });
        self.send(ToLab::Timeline { call, question: frame::encode(&timeline::Query::Diagnosis) });
    }

    pub(crate) fn push(&mut self, effect: Effect) {
        self.effects.push(effect);
    }

    pub(crate) fn next_call(&self) -> u64 {
        self.env.last_call.set(self.env.last_call.get() + 1);
        self.env.last_call.get()
    }

    pub(crate) fn send(&mut self, message: ToLab) {
        self.push(Effect::Send(message));
    }

    /// Performs an action without echoing it in the console.
    pub(crate) fn act(&mut self, action: Action) {
        let call = self.next_call();
        self.state.session.timeline.requested_pace.record(call, &action);
        self.send(ToLab::Act { call, action });
    }

    pub(crate) fn resume_time(&mut self) {
        if self.state.session.is_paused() {
            self.act(Action::Play);
        }
    }

    /// Records that the step's goals were met, since they may not hold any more after a reload. In
    /// the past it is recorded already, and an input would start a branch.
    pub(crate) fn record_step_passed(&mut self) {
        if !self.state.session.is_in_the_past() {
            self.send(ToLab::Input { call: self.next_call(), input: SessionInput::StepPassed });
        }
    }

    /// Stores progress. If only this tab can keep it, the user is told once.
    pub(crate) fn store(&mut self, key: &str, text: &str) {
        if !self.env.stores.write(key, text) {
            self.report_full_storage();
        }
    }

    pub(crate) fn report_full_storage(&mut self) {
        self.state.reduce(PageEvent::StorageFull(fill(
            "The browser's storage is full or blocked, so only this tab has your latest \
                 progress. You can save it to a file under Lessons.",
            &[],
        )));
    }
}
