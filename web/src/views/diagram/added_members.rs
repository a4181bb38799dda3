//! Queries the names of the members that have never run. Frames do not carry them.

use crate::session::controller::Controller;
use crate::session::query::Membership;

/// Asks whenever a member list or a process has changed. Called after every render.
pub(crate) fn query_membership_if_due(controller: &Controller) {
    let state = controller.state();
    let mut hash = controller.epoch();
    for member in &state.frame.members {
        let ids = member.peers.iter().map(|peer| peer.id).chain([member.id, member.status as u64]);
        hash = ids.fold(hash, |hash, id| hash.rotate_left(7) ^ id);
    }
    if state.ready && state.seeking.is_none() && controller.membership_hash.replace(hash) != hash {
        controller.ask(Membership, |controller, report| {
            controller.change_state(|state| {
                state.diagram.membership = report.into();
                state.diagram.show(&state.frame);
            });
        });
    }
}
