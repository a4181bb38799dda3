//! Holds time in a step with `holds_time`, so that a learner can inject several faults at leisure.
//!
//! The hold ends with the first command that calls etcd or takes time, with a time control, and with
//! any input from the page API, whose callers do not expect to press Play.

use super::run::update_learning;
use crate::browser::fetch::when_settled;
use crate::session::controller::Controller;
use frame::{Action, CTRL_C, CTRL_D, LessonStep, ToLab};
use std::rc::Rc;

/// The virtual time that a command gets during a hold. It is fixed, so that a slow browser loses no
/// more of an election timeout than a fast one.
const COMMAND_MS: u64 = 60;

fn is_holding(controller: &Controller) -> bool {
    let learning = &controller.state().activities.learning;
    learning.open && learning.active_run().is_holding
}

pub(super) fn set_hold(controller: &Rc<Controller>, is_holding: bool) {
    update_learning(controller, |learning| learning.active_run_mut().is_holding = is_holding);
    controller.act_without_echo(if is_holding { Action::Hold } else { Action::Play });
}

/// Lets time run again, if the step holds it.
pub(crate) fn release_hold(controller: &Rc<Controller>) {
    if is_holding(controller) {
        set_hold(controller, false);
    }
}

/// Called after the learner has entered a line. A fault or a typo does not end the hold.
pub(crate) fn run_line_during_hold(controller: &Rc<Controller>, line: &str) {
    if !is_holding(controller) || wants_time(line) {
        return release_hold(controller);
    }
    let until_ms = controller.state().frame.time_us / 1000 + COMMAND_MS;
    let (call, deferred) = controller.register_call();
    controller.send(&ToLab::Act { call, action: Action::Run { until_ms } });
    let controller = Rc::clone(controller);
    when_settled(&deferred.promise, move |result| {
        let console = Rc::clone(&controller.state().terminal.console);
        let end = console.blocks.last().and_then(|block| block.after.as_ref());
        let has_called = end.is_some_and(|end| end.last_call.is_some());
        if result.is_ok() && (console.running_count() > 0 || has_called) {
            release_hold(&controller);
        }
    });
}

/// Called before a click's action. One about time takes over from the hold.
pub(crate) fn end_hold_for(controller: &Rc<Controller>, action: &Action) {
    let is_taken_over = action.is_about_time() && !matches!(action, Action::Speed { .. });
    if is_taken_over && is_holding(controller) {
        update_learning(controller, |learning| learning.active_run_mut().is_holding = false);
    }
}

/// The step's solution as the player enters it. Time passes between the player's lines, so those of a
/// step that holds time are pasted together.
pub(super) fn solution_lines(step: &LessonStep) -> Vec<String> {
    let is_key = |line: &str| line == CTRL_C || line == CTRL_D;
    let is_joined =
        |a: &String, b: &String| step.holds_time && !is_key(a) && !is_key(b) && !wants_time(a);
    step.solution.chunk_by(is_joined).map(|lines| lines.join("\n")).collect()
}

/// Whether a line controls time itself, or leaves a command running in the background.
fn wants_time(line: &str) -> bool {
    let controls = ["lab play", "lab run", "lab step", "lab hold"];
    line.trim_end().ends_with('&') || controls.iter().any(|command| line.contains(command))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_held_steps_lines_are_pasted_together_and_not_past_a_key_or_a_pause() {
        let solution = ["a", "b", CTRL_C, "c", "lab hold", "d"].map(String::from).to_vec();
        let step = LessonStep { solution, ..LessonStep::default() };
        assert_eq!(solution_lines(&step), step.solution);
        let held = LessonStep { holds_time: true, ..step };
        assert_eq!(solution_lines(&held), ["a\nb", CTRL_C, "c\nlab hold", "d"]);
    }
}
