//! Opens the key panel and sends its queries.

use super::{Due, KeysEvent};
use crate::lab::Lab;
use crate::panes::{Pane, Tab};
use crate::state::Event;
use frame::{Look, ToLab};
use gloo::timers::callback::Timeout;
use std::rc::Rc;

/// Below either size the page shows one pane at a time. These must match the style sheet.
const NARROW_PX: f64 = 820.0;
const LOW_PX: f64 = 599.0;

impl Lab {
    /// Opens the keys tab, filtered by `prefix`. It does not switch panes on a small screen.
    pub(crate) fn keys_show(self: &Rc<Self>, prefix: &str) {
        self.dispatch(Event::Tab(Tab::Keys));
        self.dispatch(Event::Keys(KeysEvent::Lent(Some(prefix.into()))));
    }

    /// Toggles between the members and keys tabs, and shows that pane on a small screen.
    pub(crate) fn keys_toggle(self: &Rc<Self>) {
        let is_in_sight = self.state().keyspace.is_shown && self.sees_tabs();
        self.dispatch(Event::Tab(if is_in_sight { Tab::Members } else { Tab::Keys }));
        self.dispatch(Event::Show(Pane::Members));
    }

    /// Sends a query if one is due. Called after every render, and so after every state change.
    pub(crate) fn keys_ask(self: &Rc<Self>) {
        if !self.state().keyspace.is_shown || !self.sees_tabs() {
            return;
        }
        let now_ms = js_sys::Date::now();
        let due = {
            let state = self.state();
            state.keyspace.due(&state.frame, now_ms)
        };
        match due {
            Due::Not => {}
            Due::Later(ms) => {
                if !self.keys_wait.replace(true) {
                    let lab = Rc::clone(self);
                    Timeout::new(ms, move || {
                        lab.keys_wait.set(false);
                        lab.keys_ask();
                    })
                    .forget();
                }
            }
            Due::Now(question) => {
                let call = self.next_call();
                let look = Look { ranges: question.clone(), ..Look::default() };
                self.send(&ToLab::Look { call, look });
                self.dispatch(Event::KeysAsked(call, question, now_ms));
            }
        }
    }

    fn sees_tabs(&self) -> bool {
        let window = web_sys::window();
        let width = window.as_ref().and_then(|w| w.inner_width().ok()?.as_f64());
        let height = window.and_then(|w| w.inner_height().ok()?.as_f64());
        let is_large = width.is_none_or(|px| px > NARROW_PX) && height.is_none_or(|px| px > LOW_PX);
        self.state().pane == Pane::Members || is_large
    }
}
