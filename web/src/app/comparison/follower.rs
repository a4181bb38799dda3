//! The second conductor of a comparison. It runs the other branch and follows the session's clock.

use crate::activity::workbench::Event;
use crate::app::controller::Controller;
use crate::app::controller::timeline::OVERVIEW;
use crate::session::conductor;
use crate::session::conductor::{Conductor, NO_DOWNLOAD};
use crate::session::query::Query;
use crate::session::timeline::{TimelineEvent, has_overview_changes};
use crate::widgets::ByIdentity;
use frame::session::Seek;
use frame::{FromLab, ToLab, session};
use js_sys::Date;
use primitives::Micros;
use session_input::{Action, Moment, SessionLog};
use std::cell::RefCell;
use std::rc::{Rc, Weak};
use world_view::Frame;

/// The furthest that it runs to catch up. Beyond that, a seek can use a checkpoint.
const RUN_US_MAX: Micros = 5_000_000;
/// The wall time after which a seek replaces a run. A replayed `lab play` makes a run endless.
const RUN_MS_MAX: f64 = 500.0;

/// The time that a branch should show.
#[derive(Clone, PartialEq)]
pub(super) struct FollowTarget {
    pub(super) branch: usize,
    pub(super) log: ByIdentity<SessionLog>,
    pub(super) time_us: Micros,
    pub(super) is_playing: bool,
}

/// A seek or a run that has not ended.
struct PendingCall {
    call: u64,
    /// When a run began; `None` for a seek.
    run_began_ms: Option<f64>,
}

/// Dropping it ends the worker.
pub(super) struct Follower {
    controller: Rc<Controller>,
    conductor: Conductor,
    goal: Option<FollowTarget>,
    /// The goal of the newest seek or run.
    sent: Option<FollowTarget>,
    pending: Option<PendingCall>,
    frame: Rc<Frame>,
    /// The call, branch and moment of each unanswered query for an overview, oldest first.
    pending_overviews: Vec<(u64, usize, Moment)>,
    is_overview_stale: bool,
}

impl Follower {
    pub(super) fn start(controller: &Rc<Controller>) -> Result<Rc<RefCell<Follower>>, String> {
        let worker = conductor::spawn("comparison")?;
        Ok(Rc::new_cyclic(|this: &Weak<RefCell<Follower>>| {
            let this = this.clone();
            let conductor = Conductor::new(worker, move |message| {
                this.upgrade().iter().for_each(|it| it.borrow_mut().receive(message.clone()));
            });
            RefCell::new(Follower {
                controller: Rc::clone(controller),
                conductor,
                goal: None,
                sent: None,
                pending: None,
                frame: Rc::default(),
                pending_overviews: Vec::new(),
                is_overview_stale: true,
            })
        }))
    }

    pub(super) fn follow(&mut self, goal: FollowTarget) {
        self.goal = Some(goal);
        self.advance();
    }

    pub(super) fn ask(&self, query: impl Query) {
        self.send(&query.into_message(self.controller.connection.next_call_id()));
    }

    fn send(&self, message: &ToLab) {
        // A dead worker is reported through its error event.
        let _ = self.conductor.send(message);
    }

    /// Sends the next seek or run. While time plays it runs, because the end of every seek carries
    /// the terminals' whole transcript.
    fn advance(&mut self) {
        let Some(goal) = self.goal.clone().filter(|goal| Some(goal) != self.sent.as_ref()) else {
            return;
        };
        if let Some(PendingCall { run_began_ms, .. }) = self.pending
            && run_began_ms.is_none_or(|ms| goal.is_playing && Date::now() - ms < RUN_MS_MAX)
        {
            return;
        }
        let is_same_run =
            |sent: &FollowTarget| (sent.branch, &sent.log) == (goal.branch, &goal.log);
        let is_near =
            goal.time_us.checked_sub(self.frame.time_us).is_some_and(|it| it < RUN_US_MAX);
        let continues = self.pending.is_none() && self.sent.as_ref().is_some_and(is_same_run);
        let call = self.controller.connection.next_call_id();
        let runs = goal.is_playing && continues && is_near;
        if runs {
            self.send(&ToLab::Act { call, action: Action::Run { until_ms: goal.time_us / 1000 } });
        } else {
            let inputs = goal.log.inputs.clone();
            let to = goal.log.moment_at(goal.time_us);
            let seek =
                Box::new(Seek { call, inputs, to, steps: self.controller.state().step_goals() });
            self.send(&match self.sent {
                Some(_) => ToLab::Seek(seek),
                None => ToLab::Resume { options: goal.log.options.clone(), workers: false, seek },
            });
            self.is_overview_stale = true;
        }
        self.pending = Some(PendingCall { call, run_began_ms: runs.then(Date::now) });
        self.sent = Some(goal);
    }

    fn receive(&mut self, message: Result<FromLab, String>) {
        match message {
            Ok(FromLab::Frame(frame)) => {
                self.is_overview_stale |= has_overview_changes(&self.frame, &frame);
                self.frame = Rc::new(*frame);
            }
            Ok(FromLab::Acted { call, .. }) => self.finish_call(call),
            Ok(FromLab::Session(session::Event::Arrived(arrival))) => {
                self.finish_call(arrival.call)
            }
            Ok(FromLab::Timeline { call, answer })
                if self.pending_overviews.first().is_some_and(|it| it.0 == call) =>
            {
                let (_, branch, moment) = self.pending_overviews.remove(0);
                self.report(TimelineEvent::OtherOverview(branch, moment, Some(answer)));
            }
            Ok(reply @ (FromLab::Timeline { .. } | FromLab::Looked { .. })) => {
                self.report(TimelineEvent::OtherReply(Rc::new(reply)))
            }
            Ok(FromLab::Session(session::Event::Trapped { text })) => {
                self.report(TimelineEvent::OtherFailed(text.unwrap_or(NO_DOWNLOAD.into())))
            }
            Ok(FromLab::Fatal(text)) | Err(text) => self.report(TimelineEvent::OtherFailed(text)),
            Ok(_) => {}
        }
    }

    /// Shows the frame that was sent just before the end of a seek or a run.
    fn finish_call(&mut self, call: u64) {
        if self.pending.take_if(|pending| pending.call == call).is_none() {
            return;
        }
        let Some(FollowTarget { branch, log, .. }) = &self.sent else { return };
        let branch = *branch;
        let moment = log.moment_at(self.frame.time_us);
        self.report(TimelineEvent::OtherFrame(branch, Rc::clone(&self.frame)));
        if std::mem::take(&mut self.is_overview_stale) {
            let call = self.controller.connection.next_call_id();
            self.pending_overviews.push((call, branch, moment));
            self.send(&OVERVIEW.into_message(call));
        } else if self.pending_overviews.is_empty() {
            self.report(TimelineEvent::OtherOverview(branch, moment, None));
        }
        self.advance();
    }

    fn report(&self, event: TimelineEvent) {
        self.controller.dispatch(Event::Timeline(event));
    }
}
