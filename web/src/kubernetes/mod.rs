//! Polls the machines for the state of Kubernetes, and turns their replies into the diagram's model.
//!
//! The state holds the replies as bytes, so that the first wasm module needs no code to decode them.

pub(crate) mod headline;
pub(crate) mod view;

use crate::page::language::current_language;
use crate::session::controller::Controller;
use crate::session::poll::Poll;
use draw::kubernetes::{Model, Reports};
use frame::kubernetes::KubeQuery;
use frame::{Frame, ToLab};
use gloo::timers::callback::Interval;
use std::rc::Rc;
use yew::prelude::*;

const POLL_MS: u32 = 500;

/// The newest replies. They are replaced only when they differ.
pub(crate) type Replies = Rc<Vec<Vec<u8>>>;

/// Queries the session now, and then whenever its time has advanced while the page is visible.
#[hook]
pub(crate) fn use_polling(controller: &Rc<Controller>, session: u64) {
    let controller = Rc::clone(controller);
    use_effect_with(session, move |_| {
        let mut queried_at = None;
        let mut poll = move || {
            let now =
                Some((controller.state().frame.time_us, controller.state().frame.console_loads));
            let document = web_sys::window().and_then(|window| window.document());
            if now != queried_at && !document.is_some_and(|document| document.hidden()) {
                queried_at = now;
                let question = frame::encode(&KubeQuery::ControlPlane);
                controller.send(&ToLab::Kubernetes { call: Poll::ControlPlane.call(), question });
            }
        };
        poll();
        let interval = Interval::new(POLL_MS, poll);
        move || drop(interval)
    });
}

/// The model for the newest replies. `None` until every machine has replied.
#[hook]
pub(crate) fn use_model(replies: &Replies, frame: &Frame) -> Option<Rc<Model>> {
    let reports = use_memo(Rc::clone(replies), |replies| Reports::decode(replies));
    Option::as_ref(&reports).map(|reports| Rc::new(Model::new(reports, frame, current_language())))
}
