//! Plays the choices of the diagram's menus, and moves paused time on until their effect shows.

use super::Controller;
use super::effects::notify;
use super::idle::record_activity;
use super::input_queue::submit_input;
use crate::activity::event::Signal;
use crate::activity::update::Input;
use crate::activity::workbench::Event;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::browser::fetch::when_settled;
use crate::browser::promise::Deferred;
use crate::session::handle::SessionOwner;
use crate::session::replay::ReplayEvent;
use board::{Command, MemberAction, Move};
use frame::ToLab;
use primitives::Micros;
use session_input::{Action, SessionInput};
use std::rc::Rc;

/// The default interval of heartbeats, and the part of it in which none can end a pre-vote.
const HEARTBEAT_MS: u64 = 100;
const QUIET_MS: std::ops::Range<u64> = 12..88;
/// A running cluster can be this far ahead of its last frame.
const AHEAD_MS: u64 = 300;
/// The times after which a member's message is half-way, without and with a sync of its disk.
const REACTIONS_MS: [u64; 2] = [2, 7];

pub(super) fn play(controller: &Rc<Controller>, command: Command) -> Deferred {
    let line = command.to_string();
    record_activity(controller);
    controller.dispatch(Event::Replay(ReplayEvent::UserActed));
    let (call, deferred) = controller.register_call();
    controller.dispatch(TerminalEvent::ActionSent { call, line: line.clone() });
    notify(controller, Signal::Attempt(line));
    controller.connection.send(&ToLab::Input { call, input: SessionInput::Intervention(command) });
    deferred
}

/// Waits until the heartbeats under way have arrived, so that a click has the same effect every time.
pub(super) fn time_out(controller: &Rc<Controller>, names: &str) {
    let state = controller.state().session.clone();
    let was_paused = state.is_paused();
    let now_ms = state.frame.time_us / 1000;
    let has_leader =
        draw::clusters(&state.frame).iter().any(|it| it.leader_with_quorum().is_some());
    let is_quiet = !has_leader || (was_paused && QUIET_MS.contains(&(now_ms % HEARTBEAT_MS)));
    let waits = !is_quiet
        && !state.params.is_attached
        && !state.is_manual()
        && !controller.state().should_queue_input();

    let timeout = Move::Member { action: MemberAction::Timeout, member: names.into() };
    let input = Input::Intervention(Command::Move(timeout));
    let act = move |controller: &Rc<Controller>| {
        let played = submit_input(controller, input.clone());
        if waits && !was_paused {
            controller.act_without_echo(Action::Play);
        }
        after(controller, &played, move |controller| {
            let time_us = controller.state().session.frame.time_us;
            if was_paused {
                run_to_reaction(controller, time_us);
            } else {
                controller.change_state(|it| {
                    let session = &mut it.session;
                    session.diagram.replays.expect_campaign(&session.frame)
                });
            }
        });
    };
    if !waits {
        return act(controller);
    }
    let earliest_ms = if was_paused { now_ms } else { now_ms + AHEAD_MS };
    let until_ms =
        earliest_ms.saturating_sub(QUIET_MS.start).next_multiple_of(HEARTBEAT_MS) + QUIET_MS.start;
    after(controller, &run_until(controller, until_ms), act);
}

/// A member reads its log in its first turn, which it would not get while time is paused.
pub(super) fn let_member_start(controller: &Rc<Controller>, start: &Deferred) {
    after(controller, start, |controller| {
        let state = controller.state().session.clone();
        if state.is_paused() && !state.is_manual() {
            run_until(controller, state.frame.time_us.div_ceil(1000) + REACTIONS_MS[0]);
        }
    });
}

pub(super) fn run_to_reaction(controller: &Rc<Controller>, cause_us: Micros) {
    let [soon_ms, later_ms] = REACTIONS_MS.map(|it| cause_us.div_ceil(1000) + it);
    after(controller, &run_until(controller, soon_ms), move |controller| {
        let frame = Rc::clone(&controller.state().session.frame);
        if !frame.flights.iter().any(|it| (it.sent_us..it.arrives_us).contains(&frame.time_us)) {
            run_until(controller, later_ms);
        }
    });
}

fn run_until(controller: &Controller, until_ms: u64) -> Deferred {
    let (call, deferred) = controller.register_call();
    controller.send_action(call, Action::Run { until_ms });
    deferred
}

/// Calls `then` once the call has ended, unless the page has left that moment.
fn after(
    controller: &Rc<Controller>,
    call: &Deferred,
    then: impl Fn(&Rc<Controller>) + Clone + 'static,
) {
    let epoch = controller.epoch();
    let controller = Rc::clone(controller);
    when_settled(&call.promise, move |_| {
        if controller.epoch() == epoch {
            then(&controller)
        }
    });
}
