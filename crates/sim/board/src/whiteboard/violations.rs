//! The invariants that drawn logs can violate.

use super::history::entries_before;
use super::logs::{HOLE, Logs, common_length, tip};
use crate::Sentence;
use crate::sentences::{fill, texts};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Invariant {
    NoHoles,
    TermsNeverDecrease,
    LogMatching,
    ElectionSafety,
    LeaderAppendOnly,
    ElectionRestriction,
    LeaderCompleteness,
}

impl Invariant {
    pub fn name(self) -> &'static str {
        match self {
            Invariant::NoHoles => "no-holes",
            Invariant::TermsNeverDecrease => "terms-never-decrease",
            Invariant::LogMatching => "log-matching",
            Invariant::ElectionSafety => "election-safety",
            Invariant::LeaderAppendOnly => "leader-append-only",
            Invariant::ElectionRestriction => "election-restriction",
            Invariant::LeaderCompleteness => "leader-completeness",
        }
    }

    pub fn title(self) -> &'static str {
        texts(match self {
            Invariant::NoHoles => "A log has no holes",
            Invariant::TermsNeverDecrease => "Terms never decrease",
            Invariant::LogMatching => "Logs match",
            Invariant::ElectionSafety => "One leader per term",
            Invariant::LeaderAppendOnly => "A leader only appends",
            Invariant::ElectionRestriction => "A leader needs a quorum of votes",
            Invariant::LeaderCompleteness => "Committed entries survive",
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub invariant: Invariant,
    /// The members concerned, each with the index that shows the violation, or 0.
    pub places: Vec<(usize, usize)>,
    pub reason: Sentence,
}

/// At most one violation for each log and each pair of logs. Elections and commits are checked only
/// if there is none of those, because they assume consistent logs.
#[cold]
pub fn violations(logs: &Logs) -> Vec<Violation> {
    let mut found = Vec::new();
    let mut sound: Vec<usize> = Vec::new();
    for member in 0..logs.0.len() {
        if let Some(violation) = check_log(logs, member) {
            found.push(violation);
            continue;
        }
        found.extend(sound.iter().filter_map(|earlier| check_pair(logs, *earlier, member)));
        sound.push(member);
    }
    if found.is_empty() {
        found.extend((1..=logs.highest_term()).filter_map(|term| check_election(logs, term)));
        found.extend((0..logs.0.len()).filter_map(|member| check_commit(logs, member)));
    }
    found
}

fn violation(
    invariant: Invariant,
    places: &[(usize, usize)],
    reason: Sentence,
) -> Option<Violation> {
    Some(Violation { invariant, places: places.into(), reason })
}

#[cold]
fn check_log(logs: &Logs, member: usize) -> Option<Violation> {
    let log = &logs.0[member];
    let name = logs.label(member);
    let mut before = 0;
    for (index, &term) in (1..).zip(&log.entries) {
        if term == HOLE {
            let reason = fill(
                "{0} lacks entry {1}, but a member accepts an entry only after the one before it.",
                &[&name, &index],
            );
            return violation(Invariant::NoHoles, &[(member, index)], reason);
        }
        if term < before {
            let reason = fill(
                "Entry {1} of {0} has term {2}, but its leader had already seen term {3}, in the entry before it.",
                &[&name, &index, &term, &before],
            );
            return violation(Invariant::TermsNeverDecrease, &[(member, index)], reason);
        }
        before = term;
    }
    let term = logs.term(member);
    if term < before {
        let reason =
            fill("{0} is in term {1}, but has an entry of term {2}.", &[&name, &term, &before]);
        return violation(Invariant::TermsNeverDecrease, &[(member, log.entries.len())], reason);
    }
    if log.is_leader && term == 0 {
        let reason =
            fill("{0} cannot lead term 0, because every election raises the term.", &[&name]);
        return violation(Invariant::ElectionRestriction, &[(member, 0)], reason);
    }
    (log.commit > log.entries.len()).then_some(())?;
    let reason = fill("{0} has the commit index {1}, but no such entry.", &[&name, &log.commit]);
    violation(Invariant::LeaderCompleteness, &[(member, 0)], reason)
}

#[cold]
fn check_pair(logs: &Logs, one: usize, other: usize) -> Option<Violation> {
    let [first, second] = [one, other].map(|member| &logs.0[member].entries);
    let [first_name, second_name] = [one, other].map(|it| logs.label(it));
    let common = common_length(first, second);
    if let Some(at) = (common..first.len()).find(|at| second.get(*at) == Some(&first[*at])) {
        let reason = fill(
            "{0} and {1} both have entry {2} of term {3}, so they must agree before it, but they differ at entry {4}.",
            &[&first_name, &second_name, &(at + 1), &first[at], &(common + 1)],
        );
        return violation(Invariant::LogMatching, &[(one, at + 1), (other, at + 1)], reason);
    }
    // All entries of a term come from the log of its leader, so one holder's are a prefix of the other's.
    for (at, term) in first.iter().enumerate().skip(common) {
        if let Some(other_at) = (common..second.len()).find(|at| second[*at] == *term) {
            let reason = fill(
                "{0} and {1} both have entries of term {2}, after different logs. But the term had one leader, with one log.",
                &[&first_name, &second_name, term],
            );
            return violation(
                Invariant::ElectionSafety,
                &[(one, at + 1), (other, other_at + 1)],
                reason,
            );
        }
    }
    for (leader, peer) in [(one, other), (other, one)] {
        let term = logs.term(leader);
        let entries = &logs.0[peer].entries;
        if !logs.0[leader].is_leader {
            continue;
        }
        if logs.0[peer].is_leader && logs.term(peer) == term {
            let reason = fill(
                "{0} and {1} both lead term {2}, but a member votes only once in a term.",
                &[&first_name, &second_name, &term],
            );
            return violation(Invariant::ElectionSafety, &[(one, 0), (other, 0)], reason);
        }
        if let Some(at) = (common..entries.len()).find(|at| entries[*at] == term) {
            let reason = fill(
                "{0} leads term {2}, but lacks entry {3} of that term, which {1} can only have got from it.",
                &[&logs.label(leader), &logs.label(peer), &term, &(at + 1)],
            );
            return violation(Invariant::LeaderAppendOnly, &[(leader, 0), (peer, at + 1)], reason);
        }
    }
    None
}

/// A voter of a term has reached that term. While it stays in it, only that term's leader can change
/// its log, so its older entries are still not more up to date than that leader's were.
#[cold]
fn check_election(logs: &Logs, term: u64) -> Option<Violation> {
    let members = 0..logs.0.len();
    let older = |member: usize| tip(entries_before(&logs.0[member].entries, term));
    let leader = logs.leader_of(term);
    let witness = find_witness(logs, term)?;
    let may_have_voted = |member: &usize| {
        let own = logs.term(*member);
        let is_known = leader.is_some() || logs.0[*member].term.is_some();
        !is_known || own > term || (own == term && older(*member) <= older(witness))
    };
    let votes = members.filter(may_have_voted).count();
    (votes < logs.quorum()).then_some(())?;
    violation(Invariant::ElectionRestriction, &[(witness, 0)], too_few_votes(logs, term, votes))
}

fn too_few_votes(logs: &Logs, term: u64, votes: usize) -> Sentence {
    fill(
        "The leader of term {0} can have had at most {1} of the {2} votes that it needed. The other members have newer logs or earlier terms.",
        &[&term, &votes, &logs.quorum()],
    )
}

/// A member whose entries before a term are the log with which that term's leader was elected.
fn find_witness(logs: &Logs, term: u64) -> Option<usize> {
    logs.leader_of(term).or_else(|| logs.0.iter().position(|log| log.entries.contains(&term)))
}

/// The reasons why no run leads to logs that have no [`violations`]. Members can still start from them.
pub(super) fn violations_in_the_past(logs: &Logs) -> Vec<Violation> {
    let elections = (1..=logs.highest_term()).filter_map(|term| check_past_election(logs, term));
    elections.chain((0..logs.0.len()).filter_map(|it| check_past_commit(logs, it))).collect()
}

/// An entry from before a term was on some member when that term began, because later leaders only
/// pass it on. If it is newer than the log of the term's leader, that member refused its vote.
/// Entries on different branches were on different members.
#[cold]
fn check_past_election(logs: &Logs, term: u64) -> Option<Violation> {
    let older = |member: usize| entries_before(&logs.0[member].entries, term);
    let witness = find_witness(logs, term)?;
    let mut absent = 0;
    // A member in a later term may have got its entries later, so it counts once for its branch.
    let mut branches: Vec<usize> = Vec::new();
    let mut holders = Vec::new();
    for member in 0..logs.0.len() {
        let own = older(member);
        let is_newer = tip(own) > tip(older(witness));
        if logs.term_max(member) < term {
            absent += 1;
        } else if is_newer && logs.term_max(member) == term {
            holders.push(member);
        } else if is_newer && !branches.iter().any(|it| older(*it).starts_with(own)) {
            branches.retain(|it| !own.starts_with(older(*it)));
            branches.push(member);
        }
    }
    holders.extend(branches);
    let votes = logs.0.len() - absent - holders.len();
    (votes < logs.quorum()).then_some(())?;

    primitives::sort_by(&mut holders, Ord::cmp);
    let mut places = Vec::from_iter(holders.iter().map(|it| (*it, older(*it).len())));
    let entry = |(member, index): &(usize, usize)| format!("{}[{index}]", logs.label(*member));
    let entries = Vec::from_iter(places.iter().map(entry)).join(", ");
    let reason = match (holders.len(), absent) {
        (0, _) => too_few_votes(logs, term, votes),
        (_, 0) => fill(
            "The entries {1} existed before term {0}, on {2} different members. Those members were more up to date than that term's leader, so it had at most {3} of the {4} votes that it needed.",
            &[&term, &entries, &holders.len(), &votes, &logs.quorum()],
        ),
        _ => fill(
            "The leader of term {0} got no vote from the members in earlier terms, nor from those that already held the newer entries {1}. So it had at most {2} of the {3} votes that it needed.",
            &[&term, &entries, &votes, &logs.quorum()],
        ),
    };
    places.push((witness, 0));
    violation(Invariant::ElectionRestriction, &places, reason)
}

/// A member has learnt its commit index by its current term, so all leaders from then on have the entry.
#[cold]
fn check_past_commit(logs: &Logs, member: usize) -> Option<Violation> {
    let index = logs.0[member].commit;
    let holders = logs.holders(member, index);
    let lacks_it = |term: u64| {
        let witness = find_witness(logs, term)?;
        (!holders.contains(&witness)).then_some((term, witness))
    };
    // The entry's own leader had it, even if that term's witness has only earlier entries.
    let first = logs.term_max(member).max(logs.0[member].entries[..index].last()? + 1);
    let (term, witness) = (first..=logs.highest_term()).find_map(lacks_it)?;
    let reason = fill(
        "{0} is in term {1} and has committed entry {2}, but the leader of term {3} lacked it.",
        &[&logs.label(member), &logs.term(member), &index, &term],
    );
    violation(Invariant::LeaderCompleteness, &[(member, index), (witness, 0)], reason)
}

#[cold]
fn check_commit(logs: &Logs, member: usize) -> Option<Violation> {
    let index = logs.0[member].commit;
    let holders = logs.holders(member, index);
    if holders.len() < logs.quorum() {
        let reason = fill(
            "{0} has committed entry {1}, but no quorum has it.",
            &[&logs.label(member), &index],
        );
        return violation(Invariant::LeaderCompleteness, &[(member, index)], reason);
    }
    let winner = (0..logs.0.len()).find(|it| !holders.contains(it) && logs.can_win(*it))?;
    Some(lost_commit(logs, member, index, winner))
}

pub(super) fn lost_commit(logs: &Logs, member: usize, index: usize, winner: usize) -> Violation {
    let reason = fill(
        "{0} has committed entry {1}, but {2} can become the leader without it.",
        &[&logs.label(member), &index, &logs.label(winner)],
    );
    Violation {
        invariant: Invariant::LeaderCompleteness,
        places: [(member, index), (winner, 0)].into(),
        reason,
    }
}
