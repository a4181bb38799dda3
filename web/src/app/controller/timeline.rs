//! Sends the timeline's queries, steps backwards, and seeks on behalf of the user.

use super::Controller;
use super::effects::send;
use super::input_queue::submit_input;
use super::seek::{seek, seek_time};
use crate::activity::update::Input;
use crate::activity::workbench::Event;
use crate::browser::language::fill;
use crate::browser::promise::Deferred;
use crate::session::branches::SeekTarget;
use crate::session::query::{Encoded, PreviousStep};
use crate::session::state::SessionState;
use crate::session::timeline::TimelineEvent;
use primitives::{Micros, texts};
use session_input::{Action, Moment, StepTarget};
use std::cell::RefCell;
use std::rc::Rc;
use timeline::{Query, overview};
use why_data::Question;

#[derive(Default)]
pub(crate) struct Stepper {
    pending: RefCell<Option<StepBack>>,
}

/// A backward step that waits for its target.
struct StepBack {
    step_kind: StepTarget,
    /// The user asked for it, and not the page API, so a refusal is shown on the page.
    is_by_user: bool,
    deferred: Deferred,
}

pub(crate) const OVERVIEW: Encoded = Encoded(Query::Overview(overview::Query::All));

/// Asks for the overview if the frames have shown a change. Called after every message and
/// before every seek.
pub(crate) fn refresh_overview(controller: &Rc<Controller>) {
    let is_at_rest = |it: &SessionState| it.seeking.is_none() && !it.is_setting_up;
    if controller.state().session.timeline.is_stale && is_at_rest(&controller.state().session) {
        controller.dispatch(Event::Timeline(TimelineEvent::OverviewRequested));
        controller.ask(OVERVIEW, |controller, overview| {
            controller.dispatch(Event::Timeline(TimelineEvent::Overview(overview)));
        });
    }
}

/// Goes back to the previous event of a kind, on a key press or a click.
pub(crate) fn step_back(controller: &Rc<Controller>, step_kind: StepTarget) {
    submit_input(controller, Input::StepBack { step_kind, is_by_user: true });
}

pub(crate) fn begin_step_back(
    controller: &Rc<Controller>,
    step_kind: StepTarget,
    is_by_user: bool,
) -> Deferred {
    let deferred = Deferred::new();
    if let Some(text) = &controller.state().session.fatal {
        deferred.reject(text);
        return deferred;
    }
    note_leaving_present(controller);
    controller.stepper.pending.replace(Some(StepBack {
        step_kind,
        is_by_user,
        deferred: deferred.clone(),
    }));
    controller.dispatch(Event::Timeline(TimelineEvent::StepBackRequested));
    controller.ask(PreviousStep(step_kind), continue_step_back);
    deferred
}

fn continue_step_back(controller: &Rc<Controller>, target_us: Option<primitives::Micros>) {
    controller.dispatch(Event::Timeline(TimelineEvent::StepBackAnswered));
    let Some(StepBack { step_kind, is_by_user, deferred }) = controller.stepper.pending.take()
    else {
        return;
    };
    if let Some(time_us) = target_us {
        return deferred.resolve(&seek_time(controller, None, time_us).promise);
    }
    let text = texts(match step_kind {
        StepTarget::Event => "There is no earlier event.",
        StepTarget::Message => "There is no earlier message.",
        StepTarget::Commit => "There is no earlier commit.",
        StepTarget::Role => "There is no earlier election.",
    });
    deferred.reject(text);
    let notice = fill(text, &[]);
    if is_by_user && !controller.state().page.notices.contains(&notice) {
        controller.show_notice(notice);
    }
}

/// Resumes time if a seek paused it, so that the user's command does not seem to hang. A pause
/// that the user asked for stays.
pub(crate) fn resume_after_seek(controller: &Rc<Controller>) {
    let state = controller.state();
    let is_paused = state.session.frame.held
        && state.session.timeline.paused_at_us == Some(state.session.frame.time_us);
    // Reset step seeks to the start of a step that may hold time there.
    let is_held_by_step = state.holds_time();
    drop(state);
    if is_paused && !is_held_by_step {
        controller.act_without_echo(Action::Play);
    }
}

/// The branch and moment that the page shows, or will show once it has stopped seeking.
pub(crate) fn seek_destination(controller: &Controller) -> (usize, Moment) {
    let state = controller.state();
    let next = controller.seeker.next_target();
    let target = next.or(state.session.seeking.as_ref().map(|seeking| seeking.target));
    target.map_or((state.session.branches.current, state.session.moment()), |it| {
        (it.branch, it.moment)
    })
}

/// Goes to a moment for the user, unless a set-up or a solution is running.
pub(crate) fn go_to_moment(controller: &Rc<Controller>, branch: usize, moment: Moment) {
    seek_if_allowed(controller, SeekTarget { branch, moment, plays: false });
}

/// Goes to a time, or to the branch's end if that is earlier. In a comparison the later end of
/// the two branches counts.
pub(crate) fn go_to_time(controller: &Rc<Controller>, branch: usize, time_us: Micros) {
    let state = controller.state();
    let compared = state.session.timeline.comparison.iter().flat_map(|it| [it.current, it.other]);
    let end_us =
        compared.map(|it| state.session.end_us(it)).fold(state.session.end_us(branch), Micros::max);
    let moment = state.session.branch_log(branch).moment_at(time_us.min(end_us));
    drop(state);
    go_to_moment(controller, branch, moment);
}

/// Returns to the newest moment of the branch. Time runs again if it did before.
pub(crate) fn go_to_present(controller: &Rc<Controller>) {
    let (branch, _) = seek_destination(controller);
    let moment = controller.state().session.branch_log(branch).end();
    let plays = controller.state().session.timeline.was_playing;
    seek_if_allowed(controller, SeekTarget { branch, moment, plays });
}

/// Switches to a branch. From the end of one branch it goes to the end of the other, and
/// otherwise to the same time.
pub(crate) fn switch_branch(controller: &Rc<Controller>, branch: usize) {
    let (from, moment) = seek_destination(controller);
    let state = controller.state();
    let is_at_end = moment >= state.session.branch_log(from).end()
        && state.session.timeline.comparison.is_none();
    drop(state);
    go_to_time(controller, branch, if is_at_end { Micros::MAX } else { moment.time_us });
}

/// An explanation is about the session, so that goes to the branch first.
pub(crate) fn explain_in_branch(controller: &Rc<Controller>, branch: usize, question: Question) {
    if seek_destination(controller).0 == branch {
        return send(controller, question);
    }
    note_leaving_present(controller);
    let arrival = seek_time(controller, Some(branch), seek_destination(controller).1.time_us);
    let controller = Rc::clone(controller);
    yew::platform::spawn_local(async move {
        if arrival.promise.await.is_ok() {
            send(&controller, question);
        }
    });
}

/// Switches to the next branch, or from the newest to the first.
pub(crate) fn cycle_branch(controller: &Rc<Controller>) {
    let count = controller.state().session.branches.all.len();
    if count > 1 {
        switch_branch(controller, (seek_destination(controller).0 + 1) % count);
    }
}

pub(crate) fn toggle_comparison(controller: &Rc<Controller>) {
    let state = controller.state();
    let other =
        state.session.timeline.comparison.is_none().then(|| state.session.branch_to_compare());
    drop(state);
    controller.dispatch(Event::Timeline(TimelineEvent::Compare(other)));
}

fn seek_if_allowed(controller: &Rc<Controller>, target: SeekTarget) {
    let state = controller.state();
    let is_free = state.session.seeking.is_some() || !state.should_queue_input();
    let can_seek =
        state.session.ready && state.session.fatal.is_none() && state.setup_progress().is_none();
    let is_paused = state.session.is_paused() || state.session.seeking.is_some();
    drop(state);
    let is_there = seek_destination(controller) == (target.branch, target.moment);
    if is_free && can_seek && (target.plays || !is_paused || !is_there) {
        note_leaving_present(controller);
        seek(controller, target);
        // A seek that waits for another changes no state, but it moves the playhead.
        controller.redraw_after_switch();
    }
}

fn note_leaving_present(controller: &Rc<Controller>) {
    if controller.state().session.seeking.is_none() && !controller.state().session.is_in_the_past()
    {
        controller.dispatch(Event::Timeline(TimelineEvent::LeavesPresent));
    }
}
