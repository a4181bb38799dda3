//! Holds time in a step with `holds_time`, so that a learner can inject several faults at leisure.
//!
//! The hold ends with the first command that calls etcd or takes time, with a time control, and with
//! any input from the page API, whose callers do not expect to press Play. Pure.

use super::Phase;
use super::update::LessonUpdate;
use crate::activity::guide::player::wants_time;
use frame::ToLab;
use session_input::Action;

/// The virtual time that a command gets during a hold. It is fixed, so that a slow browser loses no
/// more of an election timeout than a fast one.
const COMMAND_MS: u64 = 60;

fn is_holding(update: &LessonUpdate<'_>) -> bool {
    update.run().is_holding
}

pub(super) fn set(update: &mut LessonUpdate<'_>, is_holding: bool) {
    update.run_mut().is_holding = is_holding;
    update.act(if is_holding { Action::Hold } else { Action::Play });
}

/// After a reload, a step that was still holding time goes on doing so.
pub(super) fn restore(update: &mut LessonUpdate<'_>) {
    let holds_time = update.learning().current_step().is_some_and(|step| step.holds_time);
    if holds_time && update.run().phase == Phase::Open && update.state.session.is_paused() {
        set(update, true);
    }
}

/// Lets time run again, if the step holds it.
pub(super) fn release(update: &mut LessonUpdate<'_>) {
    if is_holding(update) {
        set(update, false);
    }
}

/// Called after the learner has entered a line. A fault or a typo does not end the hold.
pub(super) fn run_line(update: &mut LessonUpdate<'_>, line: &str) {
    if !is_holding(update) || wants_time(line) {
        return release(update);
    }
    let until_ms = update.state.session.frame.time_us / 1000 + COMMAND_MS;
    let call = update.next_call();
    update.run_mut().hold_call = call;
    update.send(ToLab::Act { call, action: Action::Run { until_ms } });
}

/// Ends the hold if a line has used up its time, or has called etcd.
pub(super) fn on_action_finished(update: &mut LessonUpdate<'_>, call: u64) {
    let console = &update.state.terminal.console;
    let end = console.blocks.last().and_then(|block| block.after.as_ref());
    let has_called = end.is_some_and(|end| end.last_call.is_some());
    if call == update.run().hold_call && (console.running_count() > 0 || has_called) {
        release(update);
    }
}

/// Called before a click's action. One about time takes over from the hold.
pub(super) fn end_for(update: &mut LessonUpdate<'_>, action: &Action) {
    if action.is_about_time() && !matches!(action, Action::Speed { .. }) && is_holding(update) {
        update.run_mut().is_holding = false;
    }
}
