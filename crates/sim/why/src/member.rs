//! Explains one member's state and its log: why it is down or behind, how it caught up, and what
//! became of an entry.

use primitives::{Micros, Role};
use timeline::facts::{
    ClusterState, Facts, Fault, FaultKind, MemberIndex, RaftDecision, RaftEvent, RaftFact,
    Rejection,
};
use timeline::sequence::ProcessState;

use crate::draft::{Draft, Probe};
use crate::model::{
    Model, SLOW_DISK_US, faults_between, member_with_id, members_of, peer_with_id, quorum_of,
    voters_of,
};
use crate::request::{entry_marks, holders, tell_proposal, tell_sending};
use crate::{Sentence, election, fill, say};
use why_data::{Change, Mark, Message};

/// A disk that takes this long makes its member fall behind.
const LAGGING_DISK_US: Micros = 100_000;
/// The steps of one repair of a log follow each other within this time.
const REPAIR_US: Micros = 1_000_000;
/// Only the last rejections of a repair get a step.
const REJECTIONS_MAX: usize = 2;

pub fn explain_state(draft: &mut Draft<'_>, member: MemberIndex) {
    let facts = draft.facts;
    let now = &facts.now;
    let name = draft.name(member);
    let own = &now.members[member];
    if election::current_leader(facts) == Some(member) {
        return election::explain(draft);
    }

    let mut model = Model::at_present(facts, member, LAGGING_DISK_US);
    if own.process != ProcessState::Running {
        draft.out.question = fill("Why is {0} not running?", &[&name]);
        let blamed =
            model.blame(&|it| it.is_down(member) || it.is_paused(member)).unwrap_or_default();
        draft.blame(&blamed);
        if blamed.is_empty() && own.last_index > 0 {
            draft.cannot_tell(fill("{0} is not running, and the lab cannot tell why", &[&name]));
        } else if blamed.is_empty() {
            draft.conclude(fill("{0} has not been started", &[&name]));
        }
        return;
    }

    // A slow disk holds a member back only while it has something to write.
    let peers = now.members.iter().filter(|it| it.cluster_id == own.cluster_id);
    let commit = peers.map(|it| it.commit).max().unwrap_or(0);
    model.is_write = own.commit < commit || own.synced_us > now.time_us;
    model.faults.retain(|it| !matches!(it.kind, FaultKind::FullDisk { .. }));
    let Some(blamed) = model.blame(&|it| !it.can_serve(member)) else {
        return explain_recovery(draft, member);
    };

    let actual = model.actual();
    draft.out.question = fill("Why is {0} not keeping up with a leader?", &[&name]);
    draft.blame(&blamed);
    let since_us = blamed.iter().map(|it| it.state.time_us).max().unwrap_or(0);
    election::tell_failed_campaigns(draft, Some(member), since_us);

    let text = match actual.leader() {
        _ if actual.has_slow_disk(member) => fill("So {0} is still waiting for its disk", &[&name]),
        Some(leader) => {
            fill("So {0} is cut off from the leader, {1}", &[&name, &draft.name(leader)])
        }
        None => fill("So {0} cannot reach a leader that has a quorum", &[&name]),
    };
    let step = draft.main_step(now, text);
    if own.last_index < commit {
        step.detail(fill(
            "Its log ends at entry {0}, and the cluster has committed entry {1}",
            &[&own.last_index, &commit],
        ));
        step.mark(Mark::Entry { member, index: own.last_index + 1, note: Some(say("missing")) });
    }
}

/// Whether the voters that would elect a leader are all in a member's cluster, and can be reached.
pub fn is_electing(facts: &Facts, member: MemberIndex) -> bool {
    let own = &facts.now.members[member];
    let voters = voters_of(own).into_iter().filter_map(|at| facts.now.members.get(usize::from(at)));
    let count = voters
        .filter(|it| it.cluster_id == own.cluster_id && it.process == ProcessState::Running)
        .count();
    let peers = &facts.members[member].peers;
    let has_network = peers.iter().any(|it| it.listener.is_some());
    let found = peers.iter().filter(|it| it.id == own.id || it.listener.is_some()).count();
    count >= quorum_of(own) && (!has_network || found >= quorum_of(own))
}

/// Explains a healthy follower: the last repair of its log, or else the leader that it follows.
pub fn explain_recovery(draft: &mut Draft<'_>, member: MemberIndex) {
    let is_repair =
        |it: &&RaftFact| it.member == member && !matches!(it.event, RaftEvent::Decided(_));
    let mut repairs = Vec::from_iter(draft.facts.raft.iter().filter(is_repair));
    let Some(last_us) = repairs.last().map(|it| it.state.time_us) else {
        return explain_follower(draft, member);
    };
    repairs.retain(|it| it.state.time_us + REPAIR_US > last_us);

    draft.out.question = fill("Why did {0} have to catch up?", &[&draft.name(member)]);
    tell_absence(draft, member, &repairs);
    let is_own = |it: &&Rejection| {
        it.follower == member
            && (last_us.saturating_sub(REPAIR_US)..last_us).contains(&it.state.time_us)
    };
    for rejection in draft.facts.rejections.iter().rev().filter(is_own).take(REJECTIONS_MAX) {
        tell_rejection(draft, rejection);
    }
    for fact in repairs.into_iter().rev().take(2).rev() {
        let text = tell_repair(draft, fact);
        draft.conclude(text);
    }
    draft.probe(Probe::STATUS);
}

fn explain_follower(draft: &mut Draft<'_>, member: MemberIndex) {
    let facts = draft.facts;
    let name = draft.name(member);
    let own = &facts.now.members[member];
    draft.out.question = fill("Why is {0} a follower?", &[&name]);

    let text = match peer_with_id(&facts.now, member, own.leader) {
        Some(leader) if leader == member => {
            draft.out.question = fill("Why is {0} the leader?", &[&name]);
            fill("{0} leads a cluster of its own, in term {1}", &[&name, &own.term])
        }
        Some(leader) => fill(
            "{0} gets heartbeats from {1}, the leader of term {2}, so it does not campaign",
            &[&name, &draft.name(leader), &own.term],
        ),
        None if is_electing(facts, member) => {
            say("A quorum is available, and its members have not finished their election yet")
        }
        None => {
            return draft
                .cannot_tell(fill("{0} knows no leader, and the lab cannot tell why", &[&name]));
        }
    };
    draft.main_step(&facts.now, text);
    draft.probe(Probe::STATUS);
}

/// The faults that kept a member away until one of them was repaired, shortly before `until_us`, and
/// the state just before that repair.
fn find_absence<'f>(
    draft: &Draft<'f>,
    member: MemberIndex,
    until_us: Micros,
) -> Option<(Vec<&'f Fault>, ClusterState)> {
    let facts = draft.facts;
    let ends = facts.faults.iter().filter_map(|it| Some(it.repair.as_ref()?.state.time_us));
    let mut ends: Vec<Micros> = ends.filter(|end_us| (1..=until_us).contains(end_us)).collect();
    ends.sort_unstable();

    ends.iter().rev().take(4).find_map(|end_us| {
        let time_us = end_us - 1;
        let state = draft.state_at(time_us);
        let faults = faults_between(facts, time_us, time_us, LAGGING_DISK_US);
        let model = Model::new(facts, &state, member, faults, time_us);
        let blamed = model.blame(&|it| !it.can_serve(member)).filter(|it| !it.is_empty())?;
        Some((blamed, state))
    })
}

/// Tells why a member's log needed these repairs, and what the others did while it was away.
fn tell_absence(draft: &mut Draft<'_>, member: MemberIndex, repairs: &[&RaftFact]) {
    let facts = draft.facts;
    let start_us = repairs[0].state.time_us;
    let Some((blamed, state)) = find_absence(draft, member, start_us) else { return };
    draft.blame(&blamed);

    // The entries that it appended alone, and that the new leader overwrites.
    for fact in repairs {
        if let RaftEvent::Overwritten { first_index, .. } = fact.event {
            let term = fact.state.members[member].term_at(first_index);
            tell_origin(draft, first_index, term, false);
        }
    }

    // An election after its return is not the one in whose term the others committed.
    let left_us = blamed.iter().map(|it| it.state.time_us).min().unwrap_or(0);
    let meanwhile =
        || facts.raft.iter().filter(|it| (left_us..=start_us).contains(&it.state.time_us));
    let win = meanwhile().rfind(|it| {
        election::is_win(it) && it.member != member && it.state.time_us <= state.time_us
    });
    if let Some(win) = win {
        election::tell_win_meanwhile(draft, win);
    }

    let ahead = members_of(&state).max_by_key(|(_, it)| (it.commit, it.role == Role::Leader));
    if let Some((at, ahead)) = ahead
        && ahead.commit > state.members[member].commit
    {
        let index = ahead.commit;
        let text = fill(
            "The others committed entries up to {0} without {1}",
            &[&index, &draft.name(member)],
        );

        // The picture is that of the last commit, which can be long before the member's return.
        let write =
            crate::keys::own_writes(facts, state.time_us + 1).rfind(|it| it.write.index == index);
        let at_win = win.filter(|it| it.state.members[at].last_index == index);
        let committed = write.map(|it| &it.state).or(at_win.map(|it| &it.state));
        let step = draft.main_step(committed.unwrap_or(&state), text);
        step.mark(Mark::Entry { member: at, index, note: None });
    }

    // Without pre-votes, its higher term forces an election when it returns.
    if let Some(win) =
        meanwhile().rfind(|it| election::is_win(it) && it.state.time_us > state.time_us)
    {
        election::tell_new_leader(draft, win);
    }

    // If it was the leader, it has stepped down by the time that it takes another's entries.
    draft.tell_repairs(&blamed, start_us);
    for fact in meanwhile().filter(|it| it.member == member) {
        if let RaftEvent::Decided(RaftDecision::Deposed { .. } | RaftDecision::LostQuorum) =
            fact.event
        {
            election::tell_step_down(draft, fact);
        }
    }
}

/// A failed consistency check. If the follower has the entry by now, its answer was overtaken.
fn tell_rejection(draft: &mut Draft<'_>, rejection: &Rejection) {
    let &Rejection { leader, follower, index, next_index, ref state } = rejection;
    let [own, wanted] = [follower, leader].map(|it| state.members[it].term_at(index));
    let name = draft.name(follower);
    let text = match own {
        _ if index > state.members[follower].last_index => {
            fill("{0} rejected the append: it has no entry {1}", &[&name, &index])
        }
        Some(term) if own != wanted => {
            fill("{0} rejected the append: its entry {1} is from term {2}", &[&name, &index, &term])
        }
        _ => return,
    };

    let detail = fill(
        "{0} moved its next index back to {1}, and tried again",
        &[&draft.name(leader), &next_index],
    );
    let step = draft.step(state, text).detail(detail);
    let has_entry = index <= state.members[follower].last_index;
    step.message((follower, leader), Message::Rejection { index, has_entry }).about(follower);
    step.marks.extend([leader, follower].map(|member| Mark::Compared { member, index }));
    step.mark(Mark::NextIndex { follower, index: next_index, earlier: Some(index + 1) });
}

/// Adds the step of a repair of a member's log, and returns its sentence.
pub fn tell_repair(draft: &mut Draft<'_>, fact: &RaftFact) -> Sentence {
    let member = fact.member;
    let name = draft.name(member);
    let leader = member_with_id(&fact.state, fact.state.members[member].leader).unwrap_or(member);
    let leader_name = draft.name(leader);
    let leader_last_index = fact.state.members[leader].last_index;
    let caught_up = |index| (index >= leader_last_index).then(|| say("caught up"));

    let (text, detail, message, mark) = match fact.event {
        RaftEvent::Overwritten { first_index, last_index } => (
            fill(
                "{0} deleted its uncommitted log from index {1} on, and took the entries of {2}",
                &[&name, &first_index, &leader_name],
            ),
            say(
                "Where two logs conflict, the leader's wins. Only uncommitted entries can conflict",
            ),
            Message::Entries(first_index, leader_last_index.max(first_index)),
            (last_index.min(first_index), Some(say("overwritten"))),
        ),
        RaftEvent::CaughtUp { first_index, last_index } => (
            fill(
                "{0} sent {1} the entries that it lacked, up to entry {2}",
                &[&leader_name, &name, &last_index],
            ),
            say("The leader finds the last entry that both have, and sends everything after it"),
            Message::Entries(first_index, last_index),
            (last_index, caught_up(last_index)),
        ),
        RaftEvent::Snapshot { index } => (
            fill("{0} sent {1} a snapshot up to entry {2}", &[&leader_name, &name, &index]),
            say("The leader had already discarded the entries that were missing"),
            Message::Snapshot,
            (index, caught_up(index)),
        ),
        RaftEvent::Decided(_) => unreachable!("a decision repairs no log"),
    };

    if let RaftEvent::CaughtUp { last_index, .. } = fact.event {
        let term = fact.state.members[member].term_at(last_index);
        draft.states_change(&text, member, move |it| it.term_at(last_index) == term);
    }
    let step = draft.step(&fact.state, text.clone()).detail(detail);
    step.message((leader, member), message)
        .mark(Mark::Entry { member, index: mark.0, note: mark.1 })
        .changes(member, Change::Log);
    text
}

/// Tells where an entry came from, and with `has_all_steps` its way to a quorum. Returns false if
/// the record does not have it.
fn tell_origin(draft: &mut Draft<'_>, index: u64, term: Option<u64>, has_all_steps: bool) -> bool {
    let facts = draft.facts;
    let entry = term.map(|term| (index, term));
    let calls = facts.runs.iter().flat_map(|run| run.calls.iter().map(move |call| (run, call)));
    if let Some((run, call)) = calls.into_iter().rfind(|(_, call)| {
        entry.is_some() && call.proposal.as_ref().is_some_and(|it| it.entry == entry)
    }) {
        let state = call.proposal.as_ref().and_then(|it| it.copied.as_ref()).unwrap_or(&call.state);
        let text = fill("Your request became entry {0} of term {1}", &[&index, &term.unwrap_or(0)]);
        if has_all_steps {
            draft.blame_line(Some(&run.line));
            draft.conclude(text);
            tell_sending(draft, run, call);
            if let Some(step) = draft.out.steps.last_mut() {
                step.typed(Some(&run.line));
            }
            tell_proposal(draft, run, call);
        } else {
            let step = draft.step(state, text).typed(Some(&run.line));
            step.marks.extend(entry_marks(holders(state, (index, term.unwrap_or(0))), index));
        }
        return true;
    }

    // A new leader appends an empty entry, because it may commit only entries of its own term.
    let is_first_entry = |fact: &&RaftFact| {
        election::is_win(fact) && fact.state.members[fact.member].terms.last().copied() == entry
    };
    let Some(win) = facts.raft.iter().rfind(is_first_entry).filter(|_| has_all_steps) else {
        return false;
    };
    let text = fill(
        "{0} won an election, and began its term with the empty entry {1}",
        &[&draft.name(win.member), &index],
    );
    let step = draft.main_step(&win.state, text);
    step.marks.extend(entry_marks([win.member], index));
    step.detail(say("Committing it also commits the entries of earlier terms before it"));
    true
}

pub fn explain_entry(draft: &mut Draft<'_>, index: u64, term: Option<u64>) {
    let facts = draft.facts;
    let now = &facts.now;
    draft.out.question = fill("Why is entry {0} in the log?", &[&index]);
    draft.probe(Probe::STATUS);

    // By the election restriction, the most up-to-date log has every committed entry.
    let newest =
        members_of(now).max_by_key(|(_, it)| (it.term_at(it.last_index), it.last_index, it.commit));
    let Some(((member, best), term)) =
        newest.zip(term.or(newest.and_then(|(_, it)| it.term_at(index))))
    else {
        return draft.cannot_tell(fill("The lab has no record of entry {0}", &[&index]));
    };
    if !tell_origin(draft, index, Some(term), true) {
        draft.conclude(fill("Entry {0} is from term {1}, and from none of your recent commands. Members also write entries of their own", &[&index, &term]));
    }

    // An index and a term identify an entry, so the committed term at this index decides its fate.
    let copies = holders(now, (index, term));
    let mut peers = now.members.iter().filter(|it| it.cluster_id == best.cluster_id);
    let committed = peers.find(|it| it.commit >= index).and_then(|it| it.term_at(index));
    let text = match committed {
        Some(own) if own == term => say("It is committed, so every future leader will have it"),
        Some(own) => {
            fill("It will be overwritten: an entry of term {0} is committed in its place", &[&own])
        }
        None => {
            let mut model = Model::at_present(facts, member, SLOW_DISK_US);
            model.is_write = true;
            let blamed = model.blame(&|it| !copies.iter().any(|copy| it.can_serve(*copy)));
            draft.blame(&blamed.unwrap_or_default());
            let count = copies.iter().filter(|it| voters_of(best).contains(it)).count();
            fill(
                "It is not committed yet: {0} voters have it, and {1} must have stored it",
                &[&count, &quorum_of(best)],
            )
        }
    };

    // A deposed leader may still hold another entry at the same index.
    let is_rival = |it: &crate::MemberState| {
        it.cluster_id == best.cluster_id && it.term_at(index).is_some_and(|own| own != term)
    };
    let rivals = Vec::from_iter(members_of(now).filter(|it| is_rival(it.1)).map(|it| it.0));
    if committed == Some(term) && !rivals.is_empty() {
        draft.conclude(text.clone());
        let text = fill(
            "Another entry {0}, on {1}, will be overwritten",
            &[&index, &draft.names(&rivals)],
        );
        draft.main_step(now, text).marks.extend(entry_marks(rivals, index));
    }
    draft.main_step(now, text).marks.extend(entry_marks(copies, index));
}
