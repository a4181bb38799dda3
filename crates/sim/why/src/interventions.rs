//! Adds `lab timeout`, `lab drop` and `lab latency` to an explanation.

use primitives::Micros;
use timeline::facts::{Facts, Fault, FaultKind, Link, MemberIndex};

use crate::draft::Draft;
use crate::fill;
use crate::model::{quorum_of, voters_of};
use why_data::{Mark, Message, Step};

/// More dropped messages than this would crowd out the other steps.
const DROPS_MAX: usize = 3;

/// The commands that made timers run out at this instant.
pub(crate) fn forced_timeouts(facts: &Facts, time_us: Micros) -> Vec<(MemberIndex, &Fault)> {
    let at_time = facts.faults.iter().filter(|it| it.state.time_us == time_us);
    at_time
        .filter_map(|it| match it.kind {
            FaultKind::Timeout { member } => Some((member, it)),
            _ => None,
        })
        .collect()
}

/// The latency that the user had set on a link at a time.
pub(crate) fn latency(
    facts: &Facts,
    (from, to): Link,
    time_us: Micros,
) -> Option<(Micros, &Fault)> {
    let mut current = facts.faults.iter().filter(|it| it.overlaps(time_us, time_us));
    current.find_map(|it| match it.kind {
        FaultKind::Latency { link, latency_us } if link == (from.min(to), from.max(to)) => {
            Some((latency_us, it))
        }
        _ => None,
    })
}

/// In the step of a commit, the latency to the most distant of the nearest quorum, if the user set it.
fn quorum_latency(facts: &Facts, step: &Step) -> Option<Micros> {
    let replies = step.marks.iter().filter_map(|mark| match mark {
        Mark::Message { from, to, message: Message::Stored, .. } => Some((*from, *to)),
        _ => None,
    });
    let leader = &step.state.members[usize::from(replies.clone().next()?.1)];
    let of_voters = replies.filter(|link| voters_of(leader).contains(&link.0));
    let mut latencies = Vec::from_iter(
        of_voters.map(|link| latency(facts, link, step.state.time_us).map_or(0, |it| it.0)),
    );
    latencies.sort_unstable();
    latencies.get(quorum_of(leader).checked_sub(2)?).copied().filter(|it| *it > 0)
}

/// Shows the messages that were dropped during the steps, and the distance that replies covered.
/// They are not blamed, because Raft may have reached the same outcome without them.
pub(crate) fn annotate(draft: &mut Draft<'_>) {
    let facts = draft.facts;
    if let Some(latency_us) = draft.out.steps.iter().find_map(|step| quorum_latency(facts, step)) {
        draft.conclude(fill(
            "The quorum needed a distant member, so the commit waited for a round trip of {0} ms",
            &[&(latency_us / 500)],
        ));
    }

    let times = || draft.out.steps.iter().map(|it| it.state.time_us);
    let Some((start_us, end_us)) = times().min().zip(times().max()) else { return };
    let drops = facts.faults.iter().filter_map(|it| match it.kind {
        FaultKind::Dropped { link, kind } if (start_us..=end_us).contains(&it.state.time_us) => {
            Some((it, link, kind))
        }
        _ => None,
    });
    for (fault, (from, to), kind) in drops.take(DROPS_MAX) {
        let (text, _) = draft.describe_fault(fault, &[]);
        let mark = Mark::Message { from, to, message: Message::Dropped(kind), is_lost: true };
        draft.step(&fault.state, text).typed(fault.inputs.last()).mark(mark);
    }
}
