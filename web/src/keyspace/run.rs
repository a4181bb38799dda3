//! Opens the key panel and sends its queries.

use super::{KeysEvent, QueryDue};
use crate::controller::Controller;
use crate::layout::{Pane, Tab};
use crate::state::Event;
use frame::{KeyQuery, ToLab};
use gloo::timers::callback::Timeout;
use std::rc::Rc;

impl Controller {
    /// Opens the keys tab, filtered by `prefix`. It does not switch panes on a small screen.
    pub(crate) fn show_keys_tab(self: &Rc<Self>, prefix: &str) {
        self.dispatch(Event::Tab(Some(Tab::Keys)));
        self.dispatch(Event::Keys(KeysEvent::LessonPrefix(Some(prefix.into()))));
    }

    /// Opens or closes the keys tab.
    pub(crate) fn toggle_keys_tab(self: &Rc<Self>) {
        let is_shown = self.state().keyspace.is_shown;
        self.dispatch(Event::Tab((!is_shown).then_some(Tab::Keys)));
        self.dispatch(Event::Show(Pane::Cluster));
    }

    /// Sends a query if one is due. Called after every render, and so after every state change.
    pub(crate) fn query_keys_if_due(self: &Rc<Self>) {
        if !self.state().keyspace.is_shown {
            return;
        }
        let now_ms = js_sys::Date::now();
        let due = {
            let state = self.state();
            state.keyspace.query_due(&state.frame, now_ms)
        };
        match due {
            QueryDue::Not => {}
            QueryDue::Later(ms) => {
                if !self.is_key_query_scheduled.replace(true) {
                    let lab = Rc::clone(self);
                    Timeout::new(ms, move || {
                        lab.is_key_query_scheduled.set(false);
                        lab.query_keys_if_due();
                    })
                    .forget();
                }
            }
            QueryDue::Now(question) => {
                let call = self.next_call_id();
                let query = KeyQuery { ranges: question.clone(), ..KeyQuery::default() };
                self.send(&ToLab::KeyQuery { call, query });
                self.dispatch(Event::KeyQuerySent(call, question, now_ms));
            }
        }
    }
}
