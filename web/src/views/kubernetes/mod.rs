//! Polls the machines for the state of Kubernetes, and turns their replies into the diagram's model.
//!
//! The state holds the replies as bytes, so that the first wasm module needs no code to decode them.

pub(crate) mod headline;
pub(crate) mod view;

use crate::page::language::current_language;
use crate::session::controller::Controller;
use crate::session::poll::{Schedule, poll};
use draw::kubernetes::{Model, Reports};
use frame::Frame;
use frame::kubernetes::KubeQuery;
use std::rc::Rc;
use yew::prelude::*;

const SCHEDULE: Schedule = Schedule {
    version: |state| [state.frame.time_us, state.frame.console_loads.into()],
    interval_ticks: 2,
    idle_interval_ticks: 3,
    rest_ticks: 0,
};

/// The newest replies. They are replaced only when they differ.
pub(crate) type Replies = Rc<Vec<Vec<u8>>>;

/// Queries the session now, and then whenever its time has advanced while the page is visible.
#[hook]
pub(crate) fn use_polling(controller: &Rc<Controller>, session: u64) {
    let controller = Rc::clone(controller);
    use_effect_with(session, move |_| {
        let interval = poll(controller, SCHEDULE, |controller| {
            controller.ask(KubeQuery::ControlPlane, |controller, replies| {
                if *controller.state().reports.control_plane != replies {
                    controller.change_state(|state| state.reports.control_plane = Rc::new(replies));
                }
            })
        });
        move || drop(interval)
    });
}

/// The model for the newest replies. `None` until every machine has replied.
#[hook]
pub(crate) fn use_model(replies: &Replies, frame: &Frame) -> Option<Rc<Model>> {
    let reports = use_memo(Rc::clone(replies), |replies| Reports::decode(replies));
    Option::as_ref(&reports).map(|reports| Rc::new(Model::new(reports, frame, current_language())))
}
