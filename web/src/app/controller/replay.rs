//! Prepares and advances the replay of the last command or action.

use super::Controller;
use crate::activity::workbench::Event;
use crate::browser::dom::closest;
use crate::session::query::Encoded;
use crate::session::replay::{FactsQuery, ReplayEvent};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::document;
use js_sys::Date;
use std::cell::Cell;
use std::rc::Rc;

/// A replay at rest checks this often whether its next step is due.
const TICK_MS: u32 = 150;

/// The parts of the page in which a pointer press is not an action on the cluster.
const KEEPS_REPLAY: &str = ".headline, .replay-buttons, .stage-note, .hold, .lesson-step, \
    .lesson-onward, .present-next, .save-picture, .more-tabs summary, .picture-format";

/// Any other pointer press ends a replay, since a user who acts needs to see the current state. On a slide,
/// only an aside does.
pub(crate) fn install(controller: &Rc<Controller>) {
    let controller = Rc::clone(controller);
    EventListener::new(&document(), "pointerdown", move |event| {
        let keeps_it = closest(event, KEEPS_REPLAY).is_some() || controller.state().has_slides();
        if !keeps_it && controller.state().session.diagram.replays.is_playing() {
            controller.dispatch(Event::Replay(ReplayEvent::Stop));
        }
    })
    .forget();
}

/// The timer for the replay's next step.
#[derive(Default)]
pub(crate) struct ReplayTimer {
    is_set: Cell<bool>,
}

/// Asks for the facts of a replay that is due, and builds it when they have arrived.
fn prepare_replay(controller: &Rc<Controller>) {
    let state = controller.state();
    let replays = &state.session.diagram.replays;
    let event = match (&replays.facts, controller.lazy_functions.get()) {
        (FactsQuery::Due(_), None) => ReplayEvent::Built(None),
        (FactsQuery::Due(time_us), _) if *time_us <= state.session.frame.time_us => {
            let since_us = replays.facts_since_us();
            controller.ask(Encoded(timeline::Query::Facts { since_us }), |controller, facts| {
                controller.change_state(|state| state.session.diagram.replays.receive_facts(facts));
            });
            ReplayEvent::FactsRequested
        }
        (FactsQuery::Answered(_), Some(code)) => {
            ReplayEvent::Built((code.build_replay)(&state.session).map(Rc::new))
        }
        _ => return,
    };
    drop(state);
    controller.dispatch(Event::Replay(event));
}

/// Advances the replay, if one is playing. Called after every render.
pub(crate) fn advance_replay(controller: &Rc<Controller>) {
    prepare_replay(controller);
    if !controller.state().session.diagram.replays.needs_ticks() {
        return;
    }
    let next = {
        let handle = Rc::clone(controller);
        move || handle.dispatch(Event::Replay(ReplayEvent::Tick(Date::now())))
    };
    if controller.state().session.diagram.replays.is_moving() {
        next();
    } else if !controller.replay_timer.is_set.replace(true) {
        let handle = Rc::clone(controller);
        Timeout::new(TICK_MS, move || {
            handle.replay_timer.is_set.set(false);
            next();
        })
        .forget();
    }
}

/// Repeats the last replay.
pub(crate) fn repeat_replay(controller: &Rc<Controller>) {
    controller.dispatch(Event::Replay(ReplayEvent::Repeat));
}
