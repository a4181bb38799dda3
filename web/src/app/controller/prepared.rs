//! Sets up the cluster of a set's next drill out of sight, so that it is ready when the learner is.
//!
//! The prepared session has no owner until it is shown. It is paused after its set-up, so that no
//! lease expires while it waits.

use super::Controller;
use crate::activity::state::State;
use crate::activity::update::Start;
use crate::activity::workbench::Event;
use crate::session::HOST;
use crate::session::conductor::{Conductor, spawn};
use crate::session::connection::Session;
use crate::session::params::Params;
use frame::{FromLab, ToLab};
use session_input::{Action, SessionInput, Speed};
use std::rc::Rc;

pub(crate) struct PreparedSession {
    pub(crate) session: Session,
    pub(crate) state: State,
    cluster: Start,
    /// The call of the set-up, once that has begun.
    pub(crate) setup_call: Option<u64>,
    pub(crate) is_set_up: bool,
}

impl PreparedSession {
    fn send(&self, message: &ToLab) {
        // A dead worker is reported through its error event.
        let _ = self.session.conductor.as_ref().map(|it| it.send(message));
    }

    fn set_lock_step(&mut self, is_on: bool) {
        self.session.is_in_lock_step = is_on;
        self.send(&ToLab::LockStep { is_on });
    }

    /// Time advances only while frames are requested.
    fn request_frame(&mut self) {
        self.session.is_frame_pending = !self.is_set_up;
        if !self.is_set_up {
            self.send(&ToLab::WantFrame { at_rest: true });
        }
    }

    fn receive(&mut self, controller: &Controller, message: FromLab) {
        let next_call = || controller.connection.next_call_id();
        match &message {
            FromLab::Frame(_) => self.request_frame(),
            FromLab::Ready => {
                self.set_lock_step(true);
                let call = *self.setup_call.insert(next_call());
                let input = SessionInput::setup(HOST.into(), self.cluster.setup.clone());
                self.send(&ToLab::Input { call, input });
            }
            FromLab::Done { call, .. } if Some(*call) == self.setup_call => {
                self.is_set_up = true;
                for action in [Action::Speed { value: Speed::default() }, Action::Hold] {
                    self.send(&ToLab::Act { call: next_call(), action });
                }
                self.set_lock_step(false);
            }
            _ => {}
        }
        self.state.reduce(Event::FromLab(message));
    }
}

impl Controller {
    /// Starts a cluster and runs its set-up, unless that is under way already.
    pub(crate) fn prepare_session(self: &Rc<Self>, cluster: Start) {
        if let Some(prepared) = self.take_prepared(&cluster) {
            return *self.prepared.borrow_mut() = Some(prepared);
        }
        // If there is no worker now, the drill reports that when it starts.
        let Ok(worker) = spawn("conductor") else { return };
        let number = self.next_session_number();
        let params =
            Params { options: cluster.options.clone(), ..(*self.state().session.params).clone() };

        let controller = Rc::clone(self);
        let conductor = Conductor::new(worker, move |message| {
            let mut slot = controller.prepared.borrow_mut();
            if let Some(prepared) = slot.as_mut().filter(|it| it.session.number == number) {
                return match message {
                    Ok(message) => prepared.receive(&controller, message),
                    Err(text) => prepared.state.reduce(Event::Fatal(text)),
                };
            }
            drop(slot);
            match message {
                Ok(message) => controller.handle_message(number, message),
                Err(text) => controller.fail_session(number, text),
            }
        });

        let start = ToLab::Start {
            options: params.options.clone(),
            workers: params.workers,
            opening: None,
        };
        let mut prepared = PreparedSession {
            session: Session::new(number, Some(conductor)),
            state: State::new(params),
            cluster,
            setup_call: None,
            is_set_up: false,
        };
        prepared.send(&start);
        prepared.request_frame();
        *self.prepared.borrow_mut() = Some(prepared);
    }

    /// The prepared session, if it has these options and this set-up. Any other is ended.
    pub(crate) fn take_prepared(&self, cluster: &Start) -> Option<PreparedSession> {
        self.prepared.take().filter(|it| it.cluster == *cluster && it.state.session.fatal.is_none())
    }
}
