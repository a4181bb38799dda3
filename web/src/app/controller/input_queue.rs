//! Holds back the user's input while a lesson step or a drill is being set up.
//!
//! Set-up runs commands in the learner's own terminal and waits for their results, so a command in
//! between could keep it from ever finishing. Input is queued instead and runs afterwards, in order.

use super::Controller;
use super::effects::notify;
use crate::activity::event::Signal;
use crate::activity::guide::setup::SetupProgress;
use crate::activity::state::State;
use crate::activity::update::Input;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::browser::language::fill;
use crate::browser::promise::Deferred;
use gloo::timers::callback::Timeout;
use gloo::utils::document;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;

/// Set-up fails after this many seconds without progress.
const STALLED_MAX_S: u32 = 120;

#[derive(Default)]
pub(crate) struct InputQueue {
    inputs: RefCell<VecDeque<(Input, Deferred)>>,
    /// While a session is about to be replaced, the lines that are meant for the next one.
    for_next_session: RefCell<Option<Vec<(Input, Deferred)>>>,
    /// The terminals in which waiting lines were typed. The next session may not have them.
    typed_in: RefCell<Vec<String>>,
    /// The timer that detects a stalled set-up is running.
    is_watched: Cell<bool>,
}

impl State {
    /// Whether input must wait.
    pub(crate) fn should_queue_input(&self) -> bool {
        let is_moving = self.session.is_waiting
            || self.session.seeking.is_some()
            || self.session.timeline.is_stepping_back;
        self.is_scripted() || (is_moving && self.session.fatal.is_none())
    }
}

/// Performs an input now, or queues it until set-up has finished.
pub(crate) fn submit_input(controller: &Rc<Controller>, input: Input) -> Deferred {
    poll_setup(controller);
    let is_early = matches!(input, Input::Line { .. }) && is_holding_lines(controller);
    if !is_early && !controller.state().should_queue_input() {
        return controller.perform_input(input);
    }
    if let Input::Line { host, .. } = &input
        && **host == *controller.state().terminal.consoles.host
    {
        controller.queue.typed_in.borrow_mut().push(host.clone());
    }
    let deferred = Deferred::new();
    match controller.queue.for_next_session.borrow_mut().as_mut().filter(|_| is_early) {
        Some(lines) => lines.push((input, deferred.clone())),
        None => controller.queue.inputs.borrow_mut().push_back((input, deferred.clone())),
    }
    controller.redraw_after_switch();
    deferred
}

/// From now on, keeps the entered lines for the session that is about to be shown.
pub(crate) fn hold_lines(controller: &Controller) {
    controller.queue.for_next_session.borrow_mut().get_or_insert_default();
}

pub(crate) fn is_holding_lines(controller: &Controller) -> bool {
    controller.queue.for_next_session.borrow().is_some()
}

pub(crate) fn take_held_lines(controller: &Controller) -> Vec<(Input, Deferred)> {
    controller.queue.for_next_session.take().unwrap_or_default()
}

pub(crate) fn submit_lines(controller: &Rc<Controller>, lines: Vec<(Input, Deferred)>) {
    for (input, deferred) in lines {
        deferred.resolve(&submit_input(controller, input).promise);
    }
}

pub(crate) fn has_queued_input(controller: &Controller) -> bool {
    !controller.queue.inputs.borrow().is_empty()
}

/// The commands that are waiting, for display.
pub(crate) fn queued_commands(controller: &Controller) -> Vec<String> {
    let command = |(input, _): &(Input, Deferred)| {
        Some(match input {
            Input::Line { line, .. } => line.clone(),
            Input::Intervention(command) => command.to_string(),
            Input::Action(action) => action.as_command(),
            Input::Upload { name, .. } => crate::terminal::console::format_upload_line(name),
            Input::Interrupt { .. } => lesson_data::CTRL_C.into(),
            Input::Suspend { .. } => "^Z".into(),
            Input::EndOfFile { .. } => lesson_data::CTRL_D.into(),
            Input::Seek { .. } | Input::StepBack { .. } | Input::ResumeAfterSeek => {
                return None;
            }
        })
    };
    let inputs = controller.queue.inputs.borrow();
    let early = controller.queue.for_next_session.borrow();
    inputs.iter().chain(early.iter().flatten()).filter_map(command).collect()
}

/// Drops the waiting input when its cluster is left, so that it cannot run on another one.
pub(crate) fn discard_queued_input(controller: &Rc<Controller>) {
    reject_inputs(controller, controller.queue.inputs.take().into());
    reject_inputs(controller, take_held_lines(controller));
}

fn reject_inputs(controller: &Rc<Controller>, inputs: Vec<(Input, Deferred)>) {
    for (input, deferred) in inputs {
        deferred.reject("the session has ended");
        if let Input::Line { line, .. } = input {
            controller.dispatch(TerminalEvent::LineDropped(line));
            controller.show_notice(fill(
                "You left that cluster before it was ready, so your last commands did not run. The \
                 up arrow brings them back.",
                &[],
            ));
        }
    }
}

/// Watches a running set-up, or runs the queued input once it is over. Called after every
/// message.
pub(crate) fn poll_setup(controller: &Rc<Controller>) {
    crate::app::controller::other_cluster::run_offered_line(controller);
    if controller.state().should_queue_input() {
        return start_setup_watchdog(controller);
    }
    // A queued seek holds back the inputs after it.
    while !controller.state().should_queue_input() {
        let Some((mut input, deferred)) = controller.queue.inputs.borrow_mut().pop_front() else {
            controller.queue.typed_in.borrow_mut().retain(|_| is_holding_lines(controller));
            break;
        };
        if let Input::Line { host, .. } = &mut input
            && controller.queue.typed_in.borrow().contains(host)
        {
            *host = controller.state().console_name(host).to_string();
        }
        // Resolving with a promise adopts its result, including a rejection.
        deferred.resolve(&controller.perform_input(input).promise);
    }
}

/// Starts the timer that gives up on a stalled set-up, unless it is running. A new session needs
/// it before its first message, which may never come.
pub(crate) fn start_setup_watchdog(controller: &Rc<Controller>) {
    if !controller.queue.is_watched.replace(true) {
        tick_setup_watchdog(controller, None, 0);
    }
}

/// Counts the seconds for which a session's progress has stayed at `before`.
fn tick_setup_watchdog(
    controller: &Rc<Controller>,
    before: Option<(u64, SetupProgress)>,
    stalled_s: u32,
) {
    let controller = Rc::clone(controller);
    Timeout::new(1000, move || {
        let now = Some((
            controller.connection.session_number(),
            controller.state().setup_progress().unwrap_or_default(),
        ));

        // A seek, or the wait for a recorded command, is as long as the recording makes it.
        let is_replaying =
            controller.state().session.seeking.is_some() || controller.state().is_playing_script();
        // A hidden tab gets no frames, and set-up only advances with them.
        let is_stalled = now == before && !is_replaying && !document().hidden();
        let stalled_s = if is_stalled { stalled_s + 1 } else { 0 };
        if controller.state().should_queue_input() {
            if stalled_s < STALLED_MAX_S {
                return tick_setup_watchdog(&controller, now, stalled_s);
            }
            abandon_setup(&controller);
        }
        controller.queue.is_watched.set(false);
        poll_setup(&controller);
    })
    .forget();
}

fn abandon_setup(controller: &Rc<Controller>) {
    let text =
        fill("Set-up stopped because it made no progress for {0} seconds.", &[&STALLED_MAX_S]);
    notify(controller, Signal::Stalled(text));
}
