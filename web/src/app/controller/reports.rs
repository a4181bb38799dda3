//! Queries the reports that several components read. Frames do not carry them.

use super::Controller;
use crate::activity::state::State;
use crate::session::handle::SessionOwner;
use crate::session::poll::{Schedule, poll};
use crate::session::query::Membership;
use crate::views::View;
use std::rc::Rc;
use store_report::KeyQuery;
use world_view::kubernetes::KubeQuery;
use yew::prelude::*;

/// Alarms go through the log, so they change only when a member applies an entry.
const ALARMS: Schedule = Schedule {
    version: |state| [state.frame.members.iter().map(|member| member.applied).sum(), 0],
    interval_ticks: 3,
    idle_interval_ticks: 5,
    rest_ticks: 0,
};

const CONTROL_PLANE: Schedule = Schedule {
    version: |state| [state.frame.time_us, state.frame.console_loads.into()],
    interval_ticks: 2,
    idle_interval_ticks: 5,
    rest_ticks: 0,
};

#[hook]
pub(crate) fn use_reports(controller: &Rc<Controller>, state: &State) {
    let controller = Rc::clone(controller);
    let shows_kubernetes = state.view() != View::Members && !state.session.params.is_attached;
    use_effect_with(
        (controller.epoch(), state.session.ready, shows_kubernetes),
        move |&(_, is_ready, _)| {
            let start = |schedule, ask: fn(&Rc<Controller>)| {
                let controller = Rc::clone(&controller);
                poll(controller.session(), schedule, move |_| ask(&controller))
            };
            let alarms = is_ready.then(|| start(ALARMS, query_alarms));
            let control_plane = shows_kubernetes.then(|| start(CONTROL_PLANE, query_control_plane));
            move || drop((alarms, control_plane))
        },
    );
}

fn query_alarms(controller: &Rc<Controller>) {
    controller.ask(KeyQuery::default(), |controller, reply| {
        let alarms = reply.map(|it| it.alarms).unwrap_or_default();
        controller.change_state(|state| state.session.reports.alarms = Rc::new(alarms));
    });
}

fn query_control_plane(controller: &Rc<Controller>) {
    controller.ask(KubeQuery::ControlPlane, |controller, replies| {
        if *controller.state().session.reports.control_plane != replies {
            controller.change_state(|state| state.session.reports.control_plane = Rc::new(replies));
        }
    });
}

/// Asks for the names of the members that have never run, whenever a member list or a process has
/// changed. Called after every render.
pub(crate) fn query_membership_if_due(controller: &Rc<Controller>) {
    let state = controller.state();
    let mut hash = controller.epoch();
    for member in &state.session.frame.members {
        let ids = member.peers.iter().map(|peer| peer.id).chain([member.id, member.status as u64]);
        hash = ids.fold(hash, |hash, id| hash.rotate_left(7) ^ id);
    }
    if state.session.ready
        && state.session.seeking.is_none()
        && !state.session.is_setting_up
        && controller.membership_hash.replace(hash) != hash
    {
        controller.ask(Membership, |controller, report| {
            controller.change_state(|state| {
                let session = &mut state.session;
                session.diagram.membership = report.into();
                session.diagram.show(&session.frame);
            });
        });
    }
}
