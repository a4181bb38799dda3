//! The form of every activity's rules: `update(state, event) -> effects`. Pure.
//!
//! A rule changes the state and asks for effects, which the controller carries out in order.
//! Storage is not an effect: a write must first read what another tab has stored, without a gap
//! between the two. It is behind [`Stores`], which tests keep in memory.

use super::event::ActivityEvent;
use super::handle::PageRequest;
use super::learner::Learner;
use super::link::Link;
use super::workbench::library::Resource;
use super::workbench::page::PageEvent;
use super::workbench::{Event, Workbench};
use crate::browser::storage::Stores;
use crate::session::branches::{Recording, SeekTarget};
use crate::session::diagram::OpenQuestion;
use crate::session::params::Params;
use crate::session::query::Query;
use crate::session::replay::ReplayEvent;
use crate::session::section::Section;
use crate::session::stored::{self, Summary};
use frame::{FromLab, ToLab};
use session_format::Session;
use session_input::{Action, Moment, SessionInput, SessionOptions};
use std::cell::Cell;
use std::rc::Rc;
use why_data::Question;

/// What any activity may ask of the app. An event that answers an effect is dropped if another
/// session is shown by then.
pub(crate) enum Effect {
    Send(ToLab),
    /// Sends a query with this call id, and turns its reply into an event.
    Ask(u64, ToLab, Box<dyn FnOnce(FromLab) -> Option<ActivityEvent>>),
    /// Performs an input at once, as if the user had.
    Input(Input),
    /// Presses the button of an action.
    Press(Action),
    /// Enters a visible line in the first terminal, and reports its call.
    EnterLine(String, fn(u64) -> ActivityEvent),
    /// Enters lines as if the learner had pressed their Run button.
    RunLines(Vec<String>),
    Seek(SeekTarget),
    /// Starts a branch at a moment of another, and plays on.
    Fork(usize, Moment),

    /// Gives the activity a new cluster, in place of any that it has.
    Start(Start),
    /// The same for a recorded session. `None` is the one for which the activity was opened.
    Replay(Option<Recording>),
    /// The same for the stored session with this key.
    Continue(String),
    /// Sets up the next cluster out of sight.
    Prepare(Start),
    /// Opens the recording of an activity.
    OpenRecording(Link, Session),
    /// Ends the session, and returns to the one before it. A recording that is still waiting for
    /// its activity opens as a playground.
    GoBack,
    /// Ends the sessions of the activities that these links continue.
    End(Vec<Link>),
    /// Ends the sessions that were stored under these keys.
    EndStored(Vec<String>),
    /// Ends the session, and shows a section.
    LeaveFor(Section),
    /// From now on, the entered lines wait for the next session.
    HoldLines,
    /// Opens an activity, and enters those lines there.
    OpenForHeldLines(Link),
    Request(PageRequest),

    /// Sends the event after the remaining effects.
    Emit(ActivityEvent),
    /// Sends the event after this many milliseconds.
    After(u32, ActivityEvent),
    /// Sends the event once the download has ended, or at once if there is no need for one.
    Load(Resource, ActivityEvent),
    /// Downloads a file that an index names.
    Fetch(String, Rc<dyn Fn(Result<Vec<u8>, String>) -> ActivityEvent>),
    /// Finds out what the slides of a rehearsed step show, with code that is loaded on demand.
    Describe(Box<super::slides::rehearsal::Subject>),
    /// Draws the case of the lesson with this id, with code that is loaded on demand.
    DrawCase(String),
    /// Sends the event if the user agrees.
    Confirm(String, ActivityEvent),
    /// Lets the store delete the uploads of a deleted session, whose text this is.
    ReleaseUploads(String),
    StoreUpload(String, bytes::Bytes),

    UpdateUrl,
    /// Keeps the current URL in the browser's history.
    PushHistory,
    FocusTitle,
    FocusConsole,
    /// Focuses the element that a selector matches, if a click has removed the focused one.
    RestoreFocus(String),
    CloseEditor,
}

/// A new cluster.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Start {
    pub(crate) options: SessionOptions,
    /// A script that runs before the cluster is shown.
    pub(crate) opening: Option<String>,
    /// The hidden line that the activity runs first. A prepared cluster has begun it already.
    pub(crate) setup: String,
}

/// What a rule knows of the world outside the state.
pub(crate) struct Environment<'e> {
    pub(crate) stores: Stores,
    pub(crate) last_call: &'e Cell<u64>,
    /// The user has entered commands that wait for a set-up.
    pub(crate) has_queued_input: bool,
    /// The Raft diagram is in sight.
    pub(crate) shows_diagram: bool,
    /// The code of the page's language.
    pub(crate) language: String,
    /// A new random seed.
    pub(crate) seed: u64,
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
    Intervention(board::Command),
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
        step_kind: session_input::StepTarget,
        is_by_user: bool,
    },
    /// Resumes time if a seek has paused it.
    ResumeAfterSeek,
}

impl<A> Update<'_, A> {
    /// The same call, for an activity's rules.
    pub(crate) fn with<'b, B>(&'b mut self, own: &'b mut B) -> Update<'b, B> {
        Update { state: self.state, own, env: self.env, effects: self.effects }
    }

    pub(crate) fn learner(&self) -> &Learner {
        &self.state.page.learner
    }

    pub(crate) fn learner_mut(&mut self) -> &mut Learner {
        Rc::make_mut(&mut self.state.page.learner)
    }

    /// The undamaged sessions of the shown one's owner whose links `is_wanted` accepts, newest first.
    pub(crate) fn stored_sessions(
        &self,
        is_wanted: impl Fn(&Params) -> bool,
    ) -> impl Iterator<Item = (Summary, Session)> {
        let stores = self.env.stores.clone();
        let all = stored::summaries(&stores, &self.state.session.claim.owner).into_iter();
        all.filter(move |it| is_wanted(&it.params()))
            .filter_map(move |it| Some((it.clone(), it.session(&stores)?)))
    }

    /// Gives the session to the attempt at an assignment, or to the visitor. A recording that belongs to
    /// another attempt is dropped.
    pub(crate) fn set_owner(&mut self, is_assigned: bool) {
        let active = self.learner().classroom.active.as_ref().filter(|_| is_assigned);
        let owner = active.map(|it| format!("{} ", it.key())).unwrap_or_default();
        let session = &mut self.state.session;
        session.is_opening &= ["", &owner].contains(&&*session.claim.owner);
        Rc::make_mut(&mut session.claim).owner = owner.into();
    }

    pub(crate) fn open(&mut self, link: Link) {
        self.push(Effect::Request(PageRequest::Open(link)));
    }

    pub(crate) fn ask<Q: Query, E: Into<ActivityEvent>>(
        &mut self,
        query: Q,
        then: impl FnOnce(Q::Report) -> E + 'static,
    ) {
        let call = self.next_call();
        let answer = move |reply| Q::decode(reply).map(|report| then(report).into());
        self.push(Effect::Ask(call, query.into_message(call), Box::new(answer)));
    }

    pub(crate) fn show_notice(&mut self, text: String) {
        self.state.reduce(PageEvent::Notice(text));
    }

    /// Opens an explanation in place of the diagram.
    pub(crate) fn open_explanation(&mut self, question: Question) {
        let call = self.next_call();
        self.state.reduce(Event::Replay(ReplayEvent::Stop));
        self.state.session.diagram.walkthrough = None;
        self.state.session.diagram.question =
            Some(OpenQuestion { question: question.into(), call, facts: None });
        self.send(ToLab::Timeline {
            call,
            question: primitives::encode(&timeline::Query::Diagnosis),
        });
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
}
