//! Opens the key panel and sends its queries.

use super::{KeysEvent, QueryDue};
use crate::page::layout::{Pane, Tab};
use crate::session::controller::Controller;
use crate::state::Event;
use frame::{KeyQuery, ToLab};
use gloo::timers::callback::Timeout;
use std::cell::Cell;
use std::rc::Rc;

/// The timer for the next query.
#[derive(Default)]
pub(crate) struct KeyQueryTimer {
    is_set: Cell<bool>,
}

/// Opens the keys tab, filtered by `prefix`. It does not switch panes on a small screen.
pub(crate) fn show_keys_tab(controller: &Rc<Controller>, prefix: &str) {
    controller.dispatch(Event::Tab(Some(Tab::Keys)));
    controller.dispatch(Event::Keys(KeysEvent::LessonPrefix(Some(prefix.into()))));
}

/// Opens or closes the keys tab.
pub(crate) fn toggle_keys_tab(controller: &Rc<Controller>) {
    let is_shown = controller.state().keyspace.is_shown;
    controller.dispatch(Event::Tab((!is_shown).then_some(Tab::Keys)));
    controller.dispatch(Event::Show(Pane::Cluster));
}

/// Sends a query if one is due. Called after every render, and so after every state change.
pub(crate) fn query_keys_if_due(controller: &Rc<Controller>) {
    if !controller.state().keyspace.is_shown {
        return;
    }
    let now_ms = js_sys::Date::now();
    let due = {
        let state = controller.state();
        state.keyspace.query_due(&state.frame, now_ms)
    };
    match due {
        QueryDue::Not => {}
        QueryDue::Later(ms) => {
            if !controller.key_query_timer.is_set.replace(true) {
                let handle = Rc::clone(controller);
                Timeout::new(ms, move || {
                    handle.key_query_timer.is_set.set(false);
                    query_keys_if_due(&handle);
                })
                .forget();
            }
        }
        QueryDue::Now(question) => {
            let call = controller.next_call_id();
            let query = KeyQuery { ranges: question.clone(), ..KeyQuery::default() };
            controller.send(&ToLab::KeyQuery { call, query });
            controller.dispatch(Event::KeyQuerySent(call, question, now_ms));
        }
    }
}
