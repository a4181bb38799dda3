//! Runs another session on the page while the previous one is suspended.
//!
//! Drills run this way, as does a lesson if the page's session was already used. A
//! suspended session is paused but keeps its worker and state; its messages still update that
//! state, and its promises still settle. Suspended sessions form a stack: the playground, then a
//! lesson, then a drill. Earlier work therefore neither affects a drill nor gets lost.

use crate::conductor::{self, Conductor};
use crate::controller::{Controller, Session};
use crate::params::Params;
use crate::state::{Event, State};
use frame::{Action, FromLab, ToLab};
use gloo::timers::callback::Timeout;
use std::rc::Rc;

/// A suspended session.
pub(crate) struct SuspendedSession {
    session: Session,
    state: State,
    /// It was running, so it is unpaused when restored.
    was_running: bool,
}

/// The fate of the active session when another starts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OutgoingPolicy {
    /// It is suspended and restored later.
    Suspend,
    End,
}

impl Controller {
    /// Starts another session and returns its number.
    pub(crate) fn start_another_session(
        self: &Rc<Self>,
        params: Params,
        before: OutgoingPolicy,
    ) -> Result<u64, String> {
        let number = self.replace_session(State::new(params), before, None)?;
        self.start_cluster();
        Ok(number)
    }

    /// Replaces the state and the conductor, which then waits for its first message. A worker is
    /// started unless one is given.
    pub(crate) fn replace_session(
        self: &Rc<Self>,
        fresh: State,
        before: OutgoingPolicy,
        worker: Option<web_sys::Worker>,
    ) -> Result<u64, String> {
        let worker = worker.map_or_else(|| conductor::spawn("conductor"), Ok)?;
        self.save_outgoing_session();
        let fresh = fresh.with_page_state(&self.state());
        let waits = before == OutgoingPolicy::Suspend;
        let was_running = waits && !self.state().frame.held;
        if was_running {
            // Not echoed in the console, since the user did not ask for it.
            self.act_without_echo(Action::Hold);
        }
        let session = self.take_session();
        let state = self.replace_state(fresh);
        match session {
            Some(session) if waits => {
                self.suspended.borrow_mut().push(SuspendedSession { session, state, was_running });
            }
            Some(session) => self.end_session(session),
            None => {}
        }
        self.start_setup_watchdog();
        Ok(self.attach_worker(worker))
    }

    /// Ends the active session and restores the most recently suspended one.
    pub(crate) fn resume_suspended(self: &Rc<Self>) {
        let Some(suspended) = self.suspended.borrow_mut().pop() else { return };
        if let Some(session) = self.take_session() {
            self.end_session(session);
        }
        let state = suspended.state.with_page_state(&self.state());
        self.replace_state(state);
        self.set_session(suspended.session);
        if suspended.was_running {
            self.send(&ToLab::Act { call: self.next_call_id(), action: Action::Play });
        }
        self.redraw_after_switch();
    }

    /// Handles a message from a suspended session.
    pub(crate) fn handle_suspended_message(self: &Rc<Self>, number: u64, message: FromLab) {
        self.update_suspended(number, move |suspended| {
            if let FromLab::Frame(_) = message {
                suspended.session.is_frame_pending = false;
            }
            suspended.state.reduce(Event::FromLab(message));
        });
    }

    /// Records a fatal error in a suspended session. Sessions that have ended are ignored.
    pub(crate) fn fail_suspended(self: &Rc<Self>, number: u64, text: String) {
        self.update_suspended(number, move |suspended| suspended.state.reduce(Event::Fatal(text)));
    }

    fn update_suspended(&self, number: u64, change: impl FnOnce(&mut SuspendedSession)) {
        let mut asides = self.suspended.borrow_mut();
        if let Some(suspended) =
            asides.iter_mut().find(|suspended| suspended.session.number == number)
        {
            change(suspended);
        }
    }

    fn end_session(self: &Rc<Self>, session: Session) {
        self.reject_session_calls(session.number, "the session has ended");
        if let Some((_, deferred)) = self.next_seek.take() {
            deferred.reject("the session has ended");
        }
        // Deferred, because a listener must not be freed while it runs.
        let conductor: Conductor = session.conductor;
        Timeout::new(0, move || drop(conductor)).forget();
    }
}
