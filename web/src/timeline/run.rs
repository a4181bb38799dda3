//! Sends the timeline's queries, steps backwards, and seeks on behalf of the user.

use super::{OVERVIEW_CALL, STEP_BACK_CALL, TimelineEvent};
use crate::branches::SeekTarget;
use crate::controller::Controller;
use crate::language::fill;
use crate::promise::Deferred;
use crate::setup::Input;
use crate::state::Event;
use draw::texts;
use frame::session::Moment;
use frame::{Action, FromLab, Micros, StepTarget, ToLab};
use std::rc::Rc;
use timeline::{Query, overview};

/// A backward step that waits for its target.
pub(crate) struct StepBack {
    step_kind: StepTarget,
    /// The user asked for it, and not the page API, so a refusal is shown on the page.
    is_by_user: bool,
    deferred: Deferred,
}

/// The message that asks a conductor for a part of the overview.
pub(crate) fn overview_query(call: u64, query: overview::Query) -> ToLab {
    ToLab::Timeline { call, question: frame::encode(&Query::Overview(query)) }
}

impl Controller {
    /// Asks for the overview if the frames have shown a change. Called after every message and
    /// before every seek.
    pub(crate) fn refresh_overview(self: &Rc<Self>) {
        if self.state().timeline.is_stale && self.state().seeking.is_none() {
            self.dispatch(Event::Timeline(TimelineEvent::OverviewRequested));
            self.send(&overview_query(OVERVIEW_CALL, overview::Query::All));
        }
    }

    /// Goes back to the previous event of a kind, on a key press or a click.
    pub(crate) fn step_back(self: &Rc<Self>, step_kind: StepTarget) {
        self.submit_input(Input::StepBack { step_kind, is_by_user: true });
    }

    pub(crate) fn begin_step_back(
        self: &Rc<Self>,
        step_kind: StepTarget,
        is_by_user: bool,
    ) -> Deferred {
        let deferred = Deferred::new();
        if let Some(text) = &self.state().fatal {
            deferred.reject(text);
            return deferred;
        }
        self.note_leaving_present();
        self.step_back.replace(Some(StepBack {
            step_kind,
            is_by_user,
            deferred: deferred.clone(),
        }));
        self.dispatch(Event::Timeline(TimelineEvent::StepBackRequested));
        self.send(&overview_query(STEP_BACK_CALL, overview::Query::PreviousStep(step_kind)));
        deferred
    }

    /// Continues a backward step if the message holds its target.
    pub(crate) fn continue_step_back(self: &Rc<Self>, message: &FromLab) {
        let FromLab::Timeline { call: STEP_BACK_CALL, answer } = message else { return };
        let Some(StepBack { step_kind, is_by_user, deferred }) = self.step_back.take() else {
            return;
        };
        if let Ok(Some(time_us)) = frame::decode(answer) {
            return deferred.resolve(&self.seek_time(None, time_us).promise);
        }
        let text = texts(match step_kind {
            StepTarget::Event => "There is no earlier event.",
            StepTarget::Message => "There is no earlier message.",
            StepTarget::Commit => "There is no earlier commit.",
            StepTarget::Role => "There is no earlier election.",
        });
        deferred.reject(text);
        let notice = fill(text, &[]);
        if is_by_user && !self.state().notices.contains(&notice) {
            self.dispatch(Event::Notice(notice));
        }
    }

    /// Resumes time if a seek paused it, so that the user's command does not seem to hang. A pause
    /// that the user asked for stays.
    pub(crate) fn resume_after_seek(self: &Rc<Self>) {
        let state = self.state();
        let is_paused =
            state.frame.held && state.timeline.paused_at_us == Some(state.frame.time_us);
        drop(state);
        if is_paused {
            self.act_without_echo(Action::Play);
        }
    }

    /// The branch and moment that the page shows, or will show once it has stopped seeking.
    pub(crate) fn seek_destination(&self) -> (usize, Moment) {
        let state = self.state();
        let next = self.next_seek.borrow().as_ref().map(|(target, _)| *target);
        let target = next.or(state.seeking.as_ref().map(|seeking| seeking.target));
        target.map_or((state.branches.current, state.moment()), |it| (it.branch, it.moment))
    }

    /// Goes to a moment for the user, unless a set-up or a solution is running.
    pub(crate) fn go_to_moment(self: &Rc<Self>, branch: usize, moment: Moment) {
        self.seek_if_allowed(SeekTarget { branch, moment, plays: false });
    }

    /// Goes to a time, or to the branch's end if that is earlier. In a comparison the later end of
    /// the two branches counts.
    pub(crate) fn go_to_time(self: &Rc<Self>, branch: usize, time_us: Micros) {
        let state = self.state();
        let compared = state.timeline.comparison.iter().flat_map(|it| [it.current, it.other]);
        let end_us = compared.map(|it| state.end_us(it)).fold(state.end_us(branch), Micros::max);
        let moment = state.branch_log(branch).moment_at(time_us.min(end_us));
        drop(state);
        self.go_to_moment(branch, moment);
    }

    /// Returns to the newest moment of the branch. Time runs again if it did before.
    pub(crate) fn go_to_present(self: &Rc<Self>) {
        let (branch, _) = self.seek_destination();
        let (moment, plays) =
            (self.state().branch_log(branch).end(), self.state().timeline.was_playing);
        self.seek_if_allowed(SeekTarget { branch, moment, plays });
    }

    /// Switches to a branch. From the end of one branch it goes to the end of the other, and
    /// otherwise to the same time.
    pub(crate) fn switch_branch(self: &Rc<Self>, branch: usize) {
        let (from, moment) = self.seek_destination();
        let state = self.state();
        let is_at_end =
            moment >= state.branch_log(from).end() && state.timeline.comparison.is_none();
        drop(state);
        self.go_to_time(branch, if is_at_end { Micros::MAX } else { moment.time_us });
    }

    /// Switches to the next branch, or from the newest to the first.
    pub(crate) fn cycle_branch(self: &Rc<Self>) {
        let count = self.state().branches.all.len();
        if count > 1 {
            self.switch_branch((self.seek_destination().0 + 1) % count);
        }
    }

    pub(crate) fn toggle_comparison(self: &Rc<Self>) {
        let state = self.state();
        let other = state.timeline.comparison.is_none().then(|| state.branch_to_compare());
        drop(state);
        self.dispatch(Event::Timeline(TimelineEvent::Compare(other)));
    }

    fn seek_if_allowed(self: &Rc<Self>, target: SeekTarget) {
        let state = self.state();
        let is_free = state.seeking.is_some() || !state.should_queue_input();
        let can_seek = state.ready && state.fatal.is_none() && state.setup_progress().is_none();
        let is_paused = state.frame.held || state.seeking.is_some();
        drop(state);
        let is_there = self.seek_destination() == (target.branch, target.moment);
        if is_free && can_seek && (target.plays || !is_paused || !is_there) {
            self.note_leaving_present();
            self.seek(target);
            // A seek that waits for another changes no state, but it moves the playhead.
            self.redraw_after_switch();
        }
    }

    fn note_leaving_present(self: &Rc<Self>) {
        if self.state().seeking.is_none() && !self.state().is_in_the_past() {
            self.dispatch(Event::Timeline(TimelineEvent::LeavesPresent));
        }
    }
}
