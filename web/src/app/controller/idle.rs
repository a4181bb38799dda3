//! Idle mode, entered after a period without user input.
//!
//! While only heartbeats are exchanged, the conductor then sends one frame a second and heartbeats
//! are not animated. Other events are drawn at once, and any input ends idle mode. Animating
//! heartbeats at 60 frames a second would waste much of a CPU core.

use super::Controller;
use crate::activity::workbench::page::PageEvent;
use frame::ToLab;
use gloo::events::EventListener;
use gloo::utils::document;
use js_sys::Date;
use std::cell::Cell;
use std::rc::Rc;

/// The time without input after which the page is idle.
const IDLE_AFTER_MS: f64 = 12_000.0;
/// The same while presenting. It is longer than a teacher takes to explain heartbeats.
const PRESENTING_IDLE_AFTER_MS: f64 = 120_000.0;

const ACTIVITY_EVENTS: [&str; 5] = ["pointermove", "pointerdown", "keydown", "wheel", "scroll"];

/// Listens on the document for as long as the page lives.
pub(crate) fn install(controller: &Rc<Controller>) {
    for touch in ACTIVITY_EVENTS {
        let controller = Rc::clone(controller);
        EventListener::new(&document(), touch, move |_| record_activity(&controller)).forget();
    }
}

pub(crate) struct IdleClock {
    /// The wall-clock time of the last user activity.
    last_activity_ms: Cell<f64>,
}

impl Default for IdleClock {
    fn default() -> IdleClock {
        IdleClock { last_activity_ms: Cell::new(Date::now()) }
    }
}

/// Records user activity.
pub(crate) fn record_activity(controller: &Rc<Controller>) {
    controller.idle_clock.last_activity_ms.set(Date::now());
    if controller.state().page.is_idle {
        controller.dispatch(PageEvent::Idle(false));
        request_frame_now(controller);
    }
}

/// Enters idle mode once the timeout has passed.
pub(crate) fn enter_idle_if_due(controller: &Rc<Controller>) {
    let after_ms = if controller.state().page.is_presenting {
        PRESENTING_IDLE_AFTER_MS
    } else {
        IDLE_AFTER_MS
    };
    if !controller.state().page.is_idle
        && Date::now() - controller.idle_clock.last_activity_ms.get() > after_ms
    {
        controller.dispatch(PageEvent::Idle(true));
    }
}

/// Repeats a frame request made while idle, so that it is answered immediately.
fn request_frame_now(controller: &Controller) {
    if controller.connection.is_frame_pending() {
        controller
            .connection
            .send(&ToLab::WantFrame { at_rest: controller.state().should_skip_animation() });
    }
}
