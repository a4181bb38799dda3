//! Queries the cluster's alarms for the headline. Frames do not carry them.

use crate::session::controller::Controller;
use crate::session::poll::{Schedule, poll};
use frame::KeyQuery;
use std::rc::Rc;
use yew::prelude::*;

/// Alarms go through the log, so they change only when a member applies an entry.
const SCHEDULE: Schedule = Schedule {
    version: |state| [state.frame.members.iter().map(|member| member.applied).sum(), 0],
    interval_ticks: 3,
    idle_interval_ticks: 4,
    rest_ticks: 0,
};

/// Each alarm's member id and type.
pub(crate) type Alarms = Rc<Vec<(u64, String)>>;

#[hook]
pub(crate) fn use_alarm_polling(controller: &Rc<Controller>) {
    let controller = Rc::clone(controller);
    let is_ready = controller.state().ready;
    use_effect_with((controller.epoch(), is_ready), move |_| {
        let interval = is_ready.then(|| poll(controller, SCHEDULE, ask));
        move || drop(interval)
    });
}

fn ask(controller: &Controller) -> u64 {
    controller.ask(KeyQuery::default(), |controller, reply| {
        let alarms = reply.map(|it| it.alarms).unwrap_or_default();
        controller.change_state(|state| state.reports.alarms = Rc::new(alarms));
    })
}
