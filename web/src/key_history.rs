//! The History tab's filter, and its polling of the members.
//!
//! The state holds the answer as bytes, so that the first wasm module needs no code to decode it.

use crate::controller::Controller;
use crate::layout::Tab;
use crate::state::Event;
use frame::ToLab;
use mvcc_report::Query;
use std::rc::Rc;
use yew::prelude::*;

/// The call id of every query. Answers arrive in order, so the last one to arrive is the newest.
pub(crate) const CALL: u64 = (1 << 61) + 0x4849;
/// An idle page queries once a second, so that leases still count down second by second.
const IDLE_POLL_STRIDE: u32 = 5;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct KeyHistory {
    /// The prefix filter, as typed.
    pub(crate) prefix: AttrValue,
    /// The newest encoded `Option<Report>`; empty before the first answer.
    pub(crate) answer: Rc<Vec<u8>>,
}

impl Controller {
    /// Opens the History tab, filtered by `prefix`. It does not switch panes on a small screen.
    pub(crate) fn show_history(self: &Rc<Self>, prefix: &str) {
        self.dispatch(Event::HistoryPrefix(prefix.into()));
        self.dispatch(Event::Tab(Some(Tab::History)));
    }
}

/// Sends the query when it changes, after every seek, and whenever the session's moment changes.
#[hook]
pub(crate) fn use_polling(lab: &Rc<Controller>, epoch: u64, query: Option<Query>) {
    let lab = Rc::clone(lab);
    use_effect_with((epoch, query), move |(_, query)| {
        let interval = query.clone().map(|query| {
            let question = frame::encode(&timeline::Query::History(query));
            crate::sequence::poll(lab, IDLE_POLL_STRIDE, move |_| ToLab::Timeline {
                call: CALL,
                question: question.clone(),
            })
        });
        move || drop(interval)
    });
}
