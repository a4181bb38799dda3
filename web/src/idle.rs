//! Idle mode, entered after a period without user input.
//!
//! While only heartbeats are exchanged, the conductor then sends two frames a second and heartbeats
//! are not animated. Other events are drawn at once, and any input ends idle mode. Animating
//! heartbeats at 60 frames a second would waste much of a CPU core.

use crate::controller::Controller;
use crate::state::Event;
use frame::ToLab;
use gloo::events::EventListener;
use js_sys::Date;
use std::rc::Rc;

/// The time without input after which the page is idle.
const IDLE_AFTER_MS: f64 = 12_000.0;
/// The same while presenting. It is longer than a teacher takes to explain heartbeats.
const PRESENTING_IDLE_AFTER_MS: f64 = 120_000.0;

const ACTIVITY_EVENTS: [&str; 5] = ["pointermove", "pointerdown", "keydown", "wheel", "scroll"];

/// Listens on the document for as long as the page lives.
pub(crate) fn install(lab: &Rc<Controller>) {
    let Some(document) = web_sys::window().and_then(|w| w.document()) else { return };
    for touch in ACTIVITY_EVENTS {
        let lab = Rc::clone(lab);
        EventListener::new(&document, touch, move |_| lab.record_activity()).forget();
    }
}

impl Controller {
    /// Records user activity.
    pub(crate) fn record_activity(self: &Rc<Self>) {
        self.last_activity_ms.set(Date::now());
        if self.state().is_idle {
            self.dispatch(Event::Idle(false));
            self.request_frame_now();
        }
    }

    /// Enters idle mode once the timeout has passed.
    pub(crate) fn enter_idle_if_due(self: &Rc<Self>) {
        let after_ms =
            if self.state().is_presenting { PRESENTING_IDLE_AFTER_MS } else { IDLE_AFTER_MS };
        if !self.state().is_idle && Date::now() - self.last_activity_ms.get() > after_ms {
            self.dispatch(Event::Idle(true));
        }
    }

    /// Repeats a frame request made while idle, so that it is answered immediately.
    fn request_frame_now(&self) {
        if self.is_frame_pending() {
            self.send(&ToLab::WantFrame { at_rest: self.state().should_skip_animation() });
        }
    }
}
