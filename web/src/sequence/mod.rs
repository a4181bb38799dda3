//! Polls the conductor for the data of the sequence diagram.
//!
//! The state holds the answer as bytes, so that the first wasm module needs no code to decode it.

pub(crate) mod experiment;
pub(crate) mod view;

use crate::session::controller::Controller;
use crate::session::poll::Poll;
use frame::{Micros, ToLab};
use gloo::timers::callback::Interval;
use std::rc::Rc;
use timeline::sequence::Query;
use yew::prelude::*;

const POLL_MS: u32 = 200;
/// An idle page queries at every this many polls.
const IDLE_POLL_STRIDE: u32 = 10;

/// The message that asks a conductor for a sequence.
pub(crate) fn build_query(call: u64, end_us: Micros, elections_only: bool) -> ToLab {
    let query = timeline::Query::Sequence(Query { end_us, elections_only });
    ToLab::Timeline { call, question: frame::encode(&query) }
}

/// While `is_shown`, queries the session after every seek and whenever its moment has changed.
#[hook]
pub(crate) fn use_polling(
    controller: &Rc<Controller>,
    epoch: u64,
    is_shown: bool,
    elections_only: bool,
) {
    let controller = Rc::clone(controller);
    use_effect_with((epoch, is_shown, elections_only), move |_| {
        let interval = is_shown.then(|| {
            poll(controller, IDLE_POLL_STRIDE, move |now_us| {
                build_query(Poll::Sequence.call(), now_us, elections_only)
            })
        });
        move || drop(interval)
    });
}

/// Sends a question now, and again whenever the session's moment has changed, until the result is
/// dropped. An idle page asks only at every `polls_at_rest` polls, and a hidden one never.
pub(crate) fn poll(
    controller: Rc<Controller>,
    polls_at_rest: u32,
    question: impl Fn(Micros) -> ToLab + 'static,
) -> Interval {
    let mut queried_at = None;
    let mut polls = 0;
    let mut poll = move || {
        let state = controller.state();
        let now = (state.diagram.shown_frame.time_us, state.branches.applied);
        let document = web_sys::window().and_then(|window| window.document());
        let is_hidden = document.is_some_and(|document| document.hidden());
        let is_due = !state.page.is_idle || polls % polls_at_rest == 0;
        polls += 1;
        if is_due && !is_hidden && state.seeking.is_none() && queried_at != Some(now) {
            queried_at = Some(now);
            controller.send(&question(now.0));
        }
    };
    poll();
    Interval::new(POLL_MS, poll)
}
