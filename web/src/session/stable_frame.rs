//! The frame for tables and lists, which is replaced only when their content changes.
//!
//! Time and in-flight messages change sixty times a second, while logs, events and member values
//! usually do not. Keeping the same `Rc` saves re-rendering them.

use std::rc::Rc;
use world_view::{Frame, MemberView};

/// Replaces `facts` with `frame` if they differ in more than timing.
pub(crate) fn update_if_changed(facts: &mut Rc<Frame>, frame: &Rc<Frame>) {
    if !eq_ignoring_time(facts, frame) {
        *facts = Rc::clone(frame);
    }
}

/// Compares all fields except the time, counters that follow it, and in-flight messages.
fn eq_ignoring_time(one: &Frame, other: &Frame) -> bool {
    let Frame {
        time_us: _,
        rate_us: _,
        events: _,
        flights: _,
        seed,
        profile,
        branch,
        held,
        console_loads,
        speed,
        first_leader_us,
        violations,
        losses,
        checkers,
        members,
        links,
        log,
        hosts,
    } = one;
    (*seed, profile, branch, *held) == (other.seed, &other.profile, &other.branch, other.held)
        && (*console_loads, speed) == (other.console_loads, &other.speed)
        && *first_leader_us == other.first_leader_us
        && (violations, losses, checkers) == (&other.violations, &other.losses, &other.checkers)
        && (links, log, hosts) == (&other.links, &other.log, &other.hosts)
        && members.len() == other.members.len()
        && members
            .iter()
            .zip(&other.members)
            .all(|(one, other)| member_eq_ignoring_time(one, other))
}

/// Ignores the election timer, which advances with time.
fn member_eq_ignoring_time(one: &MemberView, other: &MemberView) -> bool {
    let election_elapsed_ticks = other.election_elapsed_ticks;
    one.election_elapsed_ticks == election_elapsed_ticks && one == other
        || MemberView { election_elapsed_ticks, ..one.clone() } == *other
}

#[cfg(test)]
mod tests {
    use super::*;
    use world_view::Flight;

    #[test]
    fn the_frame_is_replaced_only_when_its_content_changes() {
        let first = Rc::new(draw::placeholder_frame(3));
        let mut facts = Rc::clone(&first);
        let mut later = (*first).clone();
        (later.time_us, later.events) = (later.time_us + 1, later.events + 1);
        later.flights.push(Flight::default());
        later.members[1].election_elapsed_ticks += 1;
        update_if_changed(&mut facts, &Rc::new(later.clone()));
        assert!(Rc::ptr_eq(&facts, &first));
        later.members[1].commit += 1;
        update_if_changed(&mut facts, &Rc::new(later.clone()));
        assert_eq!(facts.members[1].commit, later.members[1].commit);
    }
}
