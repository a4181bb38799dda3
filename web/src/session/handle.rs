//! A view's access to the shown session. It can read the session's state, query its conductor and
//! send requests. The page decides how to carry those out.

use super::branches::{Branch, SeekTarget};
use super::connection::Connection;
use super::diagram::WalkthroughEvent;
use super::query::Query;
use super::replay::ReplayEvent;
use super::state::{SessionState, Subjects};
use crate::widgets::Handle;
use frame::{FromLab, ToLab};
use primitives::Micros;
use session_input::Action;
use std::cell::Ref;
use std::rc::Rc;
use why_data::Question;
use yew::Callback;

#[derive(Clone)]
pub(crate) enum Request {
    /// Acts on the cluster, and echoes the command.
    Act(Action),
    /// Plays a `lab` command at once, even while time is paused.
    Intervene(board::Command),
    /// Lets these members' election timeouts run out, and shows their requests.
    TimeOut(String),
    /// Runs to a message's arrival, and on until its receiver has answered.
    Deliver {
        arrives_us: Micros,
    },
    /// Runs a view's command in a terminal of that machine, whatever the user has left there.
    Run {
        host: String,
        line: String,
        /// Gets the exit status and the output.
        on_end: Option<Callback<(i32, String)>>,
    },
    /// Enters a line in the first terminal, as if the user had typed it.
    Enter(String),
    /// Puts a view's command into the terminal's input line.
    InsertCommand(String),
    /// Puts a text into the terminal's input line.
    Insert(String),
    /// Shows and focuses a host's terminal.
    OpenTerminal(String),
    Select(Option<String>),
    Subjects(Subjects),
    Why(Question),
    CloseExplanation,
    Walkthrough(WalkthroughEvent),
    Replay(ReplayEvent),
    /// Pauses at this time of the current branch.
    SeekTime(Micros),
    Seek(SeekTarget),
    /// Adds a branch and goes to its end.
    OpenBranch {
        branch: Branch,
        plays: bool,
    },
    /// Enters lines in a new branch that leaves the moment shown.
    TryInBranch(Vec<String>),
    /// Calls `ask` at earlier times, and returns to the present. It counts as an explanation.
    Visit {
        times_us: Vec<Micros>,
        ask: Rc<dyn Fn()>,
    },
    /// Shows `/registry` as squares, or else as the tree and the treemap.
    KeyPicture(draw::registry::KeyPicture),
    ShowKeys,
    /// Names the next input after its button, for a demonstration.
    Label(Rc<str>),
    Redraw,
}

impl Request {
    /// Runs a view's command on the first machine.
    pub(crate) fn run(line: String) -> Request {
        Request::Run { host: super::HOST.into(), line, on_end: None }
    }
}

/// The page, as far as a view sees it.
pub(crate) trait SessionOwner {
    fn session_state(&self) -> Ref<'_, SessionState>;
    fn connection(&self) -> &Connection;
    /// The user has not touched the page for a while.
    fn is_idle(&self) -> bool;
    /// No set-up, solution or seek is running, so a branch can be opened or the past visited.
    fn can_leave_present(&self) -> bool;
    fn handle_request(self: Rc<Self>, request: Request);

    /// Changes with the session and with every seek. State derived from earlier frames is keyed by it.
    fn epoch(&self) -> u64 {
        self.connection().session_number() << 32 | u64::from(self.session_state().seek_count)
    }
}

pub(crate) type SessionHandle = Handle<dyn SessionOwner>;

impl SessionHandle {
    pub(crate) fn state(&self) -> Ref<'_, SessionState> {
        self.session_state()
    }

    pub(crate) fn request(&self, request: Request) {
        Rc::clone(self).handle_request(request);
    }

    pub(crate) fn callback<E>(&self, request: Request) -> Callback<E> {
        let session = self.clone();
        Callback::from(move |_| session.request(request.clone()))
    }

    pub(crate) fn ask<Q: Query>(&self, query: Q, then: impl FnOnce(Q::Report) + 'static) {
        self.connection().ask(query, then);
    }

    /// The reply to a message with this call's id. `None` if the session ends first.
    pub(crate) async fn exchange(&self, call: u64, message: &ToLab) -> Option<FromLab> {
        let (sender, receiver) = yew::platform::pinned::oneshot::channel();
        self.connection().send_query(call, message, Box::new(move |reply| _ = sender.send(reply)));
        receiver.await.ok()
    }

    pub(crate) async fn query<Q: Query>(&self, query: Q) -> Option<Q::Report> {
        let call = self.connection().next_call_id();
        Q::decode(self.exchange(call, &query.into_message(call)).await?)
    }
}
