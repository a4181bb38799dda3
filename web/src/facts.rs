//! The frame as tables and lists read it: another one only once something has come of what goes on.
//!
//! Sixty times in a second the time passes and messages move. Logs, events and members' values stand still
//! meanwhile, and what stands still need not be drawn again.

use frame::{Frame, MemberView};
use std::rc::Rc;

/// Takes a frame over if it tells something new.
pub(crate) fn learn(facts: &mut Rc<Frame>, frame: &Rc<Frame>) {
    if !is_the_same(facts, frame) {
        *facts = Rc::clone(frame);
    }
}

/// All but the time, what it drives, and messages under way.
fn is_the_same(one: &Frame, other: &Frame) -> bool {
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
        && members.iter().zip(&other.members).all(|(one, other)| is_member_the_same(one, other))
}

/// Its election timer runs with the time.
fn is_member_the_same(one: &MemberView, other: &MemberView) -> bool {
    let election_elapsed_ticks = other.election_elapsed_ticks;
    one.election_elapsed_ticks == election_elapsed_ticks && one == other
        || MemberView { election_elapsed_ticks, ..one.clone() } == *other
}

#[cfg(test)]
mod tests {
    use super::*;
    use frame::Flight;

    #[test]
    fn only_what_is_new_gives_another_one() {
        let first = Rc::new(draw::placeholder(3));
        let mut facts = Rc::clone(&first);
        let mut later = (*first).clone();
        (later.time_us, later.events) = (later.time_us + 1, later.events + 1);
        later.flights.push(Flight::default());
        later.members[1].election_elapsed_ticks += 1;
        learn(&mut facts, &Rc::new(later.clone()));
        assert!(Rc::ptr_eq(&facts, &first));
        later.members[1].commit += 1;
        learn(&mut facts, &Rc::new(later.clone()));
        assert_eq!(facts.members[1].commit, later.members[1].commit);
    }
}
