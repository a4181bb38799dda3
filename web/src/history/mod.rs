//! The History tab's filter, and its polling of the members.
//!
//! The state holds the answer as bytes, so that the first wasm module needs no code to decode it.

pub(crate) mod view;

use crate::page::layout::Tab;
use crate::session::controller::Controller;
use crate::session::poll::Poll;
use crate::state::Event;
use frame::ToLab;
use mvcc_report::Query;
use std::rc::Rc;
use yew::prelude::*;

/// An idle page queries once a second, so that leases still count down second by second.
const IDLE_POLL_STRIDE: u32 = 5;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct KeyHistory {
    /// The prefix filter, as typed.
    pub(crate) prefix: AttrValue,
    /// The newest encoded `Option<Report>`; empty before the first answer.
    pub(crate) answer: Rc<Vec<u8>>,
}

/// Opens the History tab, filtered by `prefix`. It does not switch panes on a small screen.
pub(crate) fn show_history(controller: &Rc<Controller>, prefix: &str) {
    controller.dispatch(Event::HistoryPrefix(prefix.into()));
    controller.dispatch(Event::Tab(Some(Tab::History)));
}

/// Sends the query when it changes, after every seek, and whenever the session's moment changes.
#[hook]
pub(crate) fn use_polling(controller: &Rc<Controller>, epoch: u64, query: Option<Query>) {
    let controller = Rc::clone(controller);
    use_effect_with((epoch, query), move |(_, query)| {
        let interval = query.clone().map(|query| {
            let question = frame::encode(&timeline::Query::History(query));
            crate::sequence::poll(controller, IDLE_POLL_STRIDE, move |_| ToLab::Timeline {
                call: Poll::KeyHistory.call(),
                question: question.clone(),
            })
        });
        move || drop(interval)
    });
}
