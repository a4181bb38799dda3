//! Starts, suspends, resumes and ends the sessions of activities.
//!
//! A suspended session is paused but keeps its worker and state. Its messages still update that
//! state, and its promises still settle.

use super::sessions::{Outgoing, Presence, Sessions};
use super::{Activity, ActivityKind};
use crate::conductor;
use crate::controller::{Controller, Session};
use crate::params::Params;
use crate::state::{Event, State};
use frame::{Action, FromLab, Scene, SessionOptions};
use gloo::timers::callback::Timeout;
use std::cell::RefCell;
use std::rc::Rc;

#[derive(Default)]
pub(crate) struct Switcher {
    sessions: RefCell<Sessions<SuspendedSession>>,
    /// The cluster of the last playground, for the next one.
    playground: RefCell<(SessionOptions, Option<Rc<Scene>>)>,
}

struct SuspendedSession {
    session: Session,
    state: State,
    /// It was running, so it is unpaused when restored.
    was_running: bool,
}

impl Controller {
    /// The owner of the shown session.
    pub(crate) fn current_activity(&self) -> Activity {
        self.switcher.sessions.borrow().owner().clone()
    }

    pub(crate) fn presence_of(&self, kind: ActivityKind) -> Presence {
        self.switcher.sessions.borrow().presence(kind)
    }

    /// Starts a new cluster for an activity, and returns the session's number.
    pub(crate) fn start_activity(
        self: &Rc<Self>,
        owner: Activity,
        params: Params,
    ) -> Result<u64, String> {
        let number = self.replace_session(owner, State::new(params), None)?;
        self.start_cluster();
        self.notify_activities();
        Ok(number)
    }

    /// Gives the shown session to an activity, if it is a playground without any input yet.
    pub(crate) fn claim_unused_session(self: &Rc<Self>, owner: Activity) -> bool {
        let is_unused = {
            let state = self.state();
            state.branches.log().inputs.is_empty()
                && state.console.blocks.is_empty()
                && state.fatal.is_none()
        };
        let can_claim = is_unused && self.current_activity().kind == ActivityKind::Playground;
        if can_claim {
            self.remember_playground();
            self.enter(owner, None);
            self.notify_activities();
        }
        can_claim
    }

    /// Replaces the state and the conductor, which then waits for its first message. A worker is
    /// started unless one is given. The caller ends with `notify_activities`.
    pub(crate) fn replace_session(
        self: &Rc<Self>,
        owner: Activity,
        fresh: State,
        worker: Option<web_sys::Worker>,
    ) -> Result<u64, String> {
        let worker = worker.map_or_else(|| conductor::spawn("conductor"), Ok)?;
        self.exchange(owner, fresh);
        self.start_setup_watchdog();
        Ok(self.attach_worker(worker))
    }

    /// Shows an activity's session again. Without one, it shows a new playground.
    pub(crate) fn show_activity(self: &Rc<Self>, kind: ActivityKind) {
        if self.presence_of(kind) == Presence::Shown {
            return self.notify_activities();
        }
        let suspended = self.switcher.sessions.borrow_mut().take(kind);
        match suspended {
            Some((owner, SuspendedSession { session, state, was_running })) => {
                self.discard_queued_input();
                self.exchange(owner, state);
                self.set_session(session);
                if was_running {
                    self.act_without_echo(Action::Play);
                }
                self.notify_activities();
                self.redraw_after_switch();
            }
            None if kind == ActivityKind::Playground => self.start_playground(),
            None => return self.show_activity(ActivityKind::Playground),
        }
        self.update_url();
        self.save_session();
    }

    /// Ends an activity's session, and shows another activity.
    pub(crate) fn end_activity(self: &Rc<Self>, kind: ActivityKind, next: ActivityKind) {
        self.show_activity(next);
        let suspended = self.switcher.sessions.borrow_mut().take(kind);
        suspended.into_iter().for_each(|(_, suspended)| self.end_session(suspended.session));
        self.notify_activities();
    }

    /// Tells every activity whether its session is shown.
    pub(crate) fn notify_activities(self: &Rc<Self>) {
        for kind in ActivityKind::ALL {
            (kind.hooks().on_transition)(self, self.presence_of(kind));
        }
    }

    /// The parameters of the link that starts the shown session's activity.
    pub(crate) fn activity_params(&self) -> Params {
        let state = self.state();
        let Activity { kind, id } = self.current_activity();
        let mut params = Params { lesson: None, drill: None, ..(*state.params).clone() };
        (kind.hooks().add_to_link)(&state, &id, &mut params);
        params
    }

    fn start_playground(self: &Rc<Self>) {
        self.discard_queued_input();
        let (options, scene) = self.switcher.playground.borrow().clone();
        let params = Params { options, scene, is_bare: false, ..(*self.state().params).clone() };
        if let Err(text) = self.start_activity(Activity::default(), params) {
            self.dispatch(Event::Notice(text));
        }
        self.offer_last_playground();
    }

    fn remember_playground(&self) {
        let params = &self.state().params;
        *self.switcher.playground.borrow_mut() = (params.options.clone(), params.scene.clone());
    }

    /// Puts the shown session away, and shows `incoming` for its owner.
    fn exchange(self: &Rc<Self>, owner: Activity, incoming: State) {
        self.save_outgoing_session();
        let previous = self.current_activity().kind;
        if previous == ActivityKind::Playground && self.session_number() != 0 {
            self.remember_playground();
        }
        let (can_suspend, was_running) = {
            let state = self.state();
            // A lesson may run for long, and an empty playground is as quickly started again.
            let is_spare = previous == ActivityKind::Playground
                && owner.kind == ActivityKind::Lesson
                && state.consoles().all(|console| console.blocks.is_empty());
            let can_continue = state.fatal.is_none() && (previous.hooks().can_suspend)(&state);
            (can_continue && !is_spare, !state.frame.held)
        };
        if can_suspend && was_running {
            self.act_without_echo(Action::Hold);
        }
        let incoming = incoming.with_page_state(&self.state());
        let state = State { is_opening: false, ..self.replace_state(incoming) };
        let outgoing = self.take_session().map(|session| Outgoing {
            session: SuspendedSession { session, state, was_running },
            can_suspend,
        });
        self.enter(owner, outgoing);
    }

    fn enter(self: &Rc<Self>, owner: Activity, outgoing: Option<Outgoing<SuspendedSession>>) {
        let ended = self.switcher.sessions.borrow_mut().enter(owner, outgoing);
        ended.into_iter().for_each(|ended| self.end_session(ended.session));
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
        let mut sessions = self.switcher.sessions.borrow_mut();
        let found = sessions.suspended_mut().find(|it| it.session.number == number);
        found.map(change);
    }

    fn end_session(self: &Rc<Self>, session: Session) {
        self.reject_session_calls(session.number, "the session has ended");
        if let Some((_, deferred)) = self.next_seek.take() {
            deferred.reject("the session has ended");
        }
        // Deferred, because a listener must not be freed while it runs.
        Timeout::new(0, move || drop(session.conductor)).forget();
    }
}
