//! Explains the leadership: why the last leader lost it, and each round of the election after it.

use std::ops::RangeInclusive;

use crate::interventions::{forced_timeouts, latency};
use primitives::{Micros, Role};
use timeline::facts::{
    CampaignTrigger, ClusterState, Facts, Fault, FaultKind, MemberIndex, RaftDecision, RaftEvent,
    RaftFact, Request, WriteKind,
};
use timeline::sequence::ProcessState;

use crate::draft::{Draft, Probe};
use crate::model::{
    Model, SLOW_DISK_US, faults_between, is_stop_of, member_with_id, members_of, peer_with_id,
    quorum_of, voters_of,
};
use crate::rounds::{Round, TimerOrder, rounds, tell_rounds, timeout_us};
use crate::{Sentence, fill, member, say};
use why_data::{Change, Mark, Message};

/// A new leader repairs its followers' logs within this time.
const REPAIR_US: Micros = 1_000_000;

pub fn is_win(fact: &RaftFact) -> bool {
    matches!(fact.event, RaftEvent::Decided(RaftDecision::Elected { .. }))
}

fn is_lost_quorum(fact: &RaftFact) -> bool {
    fact.event == RaftEvent::Decided(RaftDecision::LostQuorum)
}

fn cluster_of(fact: &RaftFact) -> u64 {
    fact.state.members[fact.member].cluster_id
}

/// The leader with the highest term, unless it is paused or about to step down.
pub fn current_leader(facts: &Facts) -> Option<MemberIndex> {
    let leads =
        |it: &crate::MemberState| it.role == Role::Leader && it.process == ProcessState::Running;
    members_of(&facts.now).filter(|it| leads(it.1)).max_by_key(|(_, it)| it.term).map(|(at, _)| at)
}

pub fn explain(draft: &mut Draft<'_>) {
    match current_leader(draft.facts) {
        Some(leader) => explain_leader(draft, leader),
        None => explain_no_leader(draft),
    }
    if draft.out.check.is_none() {
        draft.probe(Probe::STATUS);
    }
}

pub fn explain_leader(draft: &mut Draft<'_>, leader: MemberIndex) {
    let facts = draft.facts;
    let name = draft.name(leader);
    draft.out.question = fill("Why is {0} the leader?", &[&name]);
    let Some(end) = facts.raft.iter().rposition(|it| it.member == leader && is_win(it)) else {
        return draft.cannot_tell(say("Its election is too long ago for the lab's record"));
    };
    let win = &facts.raft[end];
    let has_ended = |fault: &Fault| {
        matches!(fault.kind, FaultKind::Down { member, .. } if member == leader)
            && fault.state.time_us > win.state.time_us
    };
    if current_leader(facts) == Some(leader) && facts.faults.iter().any(has_ended) {
        return draft.cannot_tell(say("It has won no election since its start. Drawn logs can make a member the leader without one"));
    }

    let RaftEvent::Decided(RaftDecision::Elected { term, votes }) = &win.event else { return };
    let votes: Vec<MemberIndex> =
        votes.iter().filter_map(|id| peer_with_id(&win.state, leader, *id)).collect();

    // The election consists of the rounds since the previous win in the same cluster.
    let earlier: Vec<&RaftFact> =
        facts.raft.range(..end).filter(|it| cluster_of(it) == cluster_of(win)).collect();
    let previous = earlier.iter().rposition(|it| is_win(it));
    let old_leader = previous.map(|at| earlier[at].member);
    let since = &earlier[previous.map_or(0, |at| at + 1)..];
    let rounds = rounds(since);
    let deposition = since.iter().find_map(|fact| match fact.event {
        RaftEvent::Decided(RaftDecision::Deposed { by, .. }) => {
            Some((*fact, member_with_id(&fact.state, by)?))
        }
        _ => None,
    });
    // The campaign that began this change is the one with which a member gave up on the old leader.
    let gave_up = |member: &MemberIndex| {
        let own = |it: &Round<'_>| it.candidate() == *member;
        let had_leader = |it: &Round<'_>| {
            !matches!(
                it.trigger,
                CampaignTrigger::Timer { leader: 0, .. } | CampaignTrigger::PreVote
            )
        };
        rounds.iter().rposition(|it| own(it) && had_leader(it)).or(rounds.iter().position(own))
    };
    let first = votes.iter().chain(deposition.iter().map(|it| &it.1)).filter_map(gave_up).min();
    let rounds = &rounds[first.unwrap_or(0)..];
    let Some(root) = rounds.first() else {
        return draft.cannot_tell(say("Its election is too long ago for the lab's record"));
    };

    let order = tell_root_cause(draft, root, previous.map(|at| earlier[at]), win.state.time_us);
    tell_rounds(draft, rounds, Some((leader, *term)), order);

    // An old leader that did not take part learns of the new term later, as when a partition heals.
    let by_vote = |fact: &RaftFact| {
        let mut answers = rounds.iter().flat_map(|it| &it.answers).map(|it| it.0);
        answers.any(|it| (it.member, it.state.time_us) == (fact.member, fact.state.time_us))
    };
    if let Some((fact, _)) = deposition.filter(|(fact, _)| !by_vote(fact)) {
        let faults = faults_between(facts, root.time_us(), root.time_us(), SLOW_DISK_US);
        let inputs = draft.tell_repairs(&faults, fact.state.time_us);
        inputs.into_iter().for_each(|line| draft.blame_line(Some(line)));
        tell_step_down(draft, fact);
        draft.conclude_last_step();
    } else if let Some((fact, _)) = deposition
        && fact.state.members[fact.member].term != *term
    {
        // The request that deposed it is of an earlier round, which may have no step of its own.
        tell_step_down(draft, fact);
    }
    tell_win(draft, win, *term, &votes);

    // The old leader may have given up by itself, and the new one repairs its followers' logs.
    let is_repair = |it: &&RaftFact| {
        it.state.time_us < win.state.time_us + REPAIR_US
            && !matches!(it.event, RaftEvent::Decided(_))
    };
    let since_us = root.time_us().saturating_sub(2 * SLOW_DISK_US);
    tell_lost_quorum(draft, since_us..=Micros::MAX, |it| Some(it) == old_leader);
    if let Some(fact) = facts.raft.range(end..).find(is_repair) {
        member::tell_repair(draft, fact);
    }
}

fn tell_win(draft: &mut Draft<'_>, win: &RaftFact, term: u64, votes: &[MemberIndex]) {
    let leader = win.member;
    let name = draft.name(leader);
    let voters: Vec<MemberIndex> = votes.iter().copied().filter(|it| *it != leader).collect();
    let text = match &voters[..] {
        [] => fill("{0} was the only voter, so it won term {1} at once", &[&name, &term]),
        [voter] => fill(
            "{0} won term {1} with its own vote and that of {2}",
            &[&name, &term, &draft.name(*voter)],
        ),
        _ => fill(
            "{0} won term {1} with its own vote and those of {2}",
            &[&name, &term, &draft.names(&voters)],
        ),
    };

    let step = draft.main_step(&win.state, text);
    for voter in &voters {
        step.message((*voter, leader), Message::Vote);
    }
    let granted = [leader].into_iter().chain(voters).collect();
    let needed = quorum_of(&win.state.members[leader]);
    step.mark(Mark::Votes { candidate: leader, granted, needed, is_pre_vote: false })
        .changes(leader, Change::Role);
}

/// Tells why a member gave up on the old leader, who won at `old_win`. Returns the place of its timer
/// among those that ran out since that cause.
fn tell_root_cause<'f>(
    draft: &mut Draft<'f>,
    root: &Round<'f>,
    old_win: Option<&RaftFact>,
    end_us: Micros,
) -> TimerOrder {
    let facts = draft.facts;
    let candidate = root.candidate();
    let time_us = root.time_us();
    let Some(old_win) = old_win else {
        draft.conclude(say("The cluster had just started, without a leader"));
        return TimerOrder::First;
    };
    let old_leader = old_win.member;
    let names: [&dyn std::fmt::Display; 2] = [&draft.name(candidate), &draft.name(old_leader)];

    let id = root.campaign.state.members[old_leader].id;
    let mut writes = crate::keys::own_writes(facts, time_us + 1);
    if let Some(removal) = writes.rfind(|it| it.write.kind == WriteKind::MemberRemove { id }) {
        let text = fill("The leader, {0}, was removed from the cluster", &names[1..]);
        draft.blame_step(&removal.state, text, removal.line());
    }

    if let CampaignTrigger::Transfer { .. } = root.trigger {
        tell_transfer(draft, root, old_leader, end_us);
        return TimerOrder::First;
    }

    // A follower campaigns when it has had no heartbeat for its election timeout.
    let is_forced = forced_timeouts(facts, time_us).iter().any(|it| it.0 == candidate);
    let Some(blamed) = find_silence(draft, root, old_leader, is_forced) else {
        // `tell_timer` names a forced timeout as the cause.
        if !is_forced {
            draft.cannot_tell(fill(
                "{0} started an election, and the lab cannot tell why",
                &names[..1],
            ));
        }
        return TimerOrder::First;
    };
    draft.blame(&blamed);
    draft.tell_repairs(&blamed, end_us);

    // The candidate has missed that leader's election, so it never got its heartbeats.
    if candidate != old_leader && blamed.iter().all(|it| it.state.time_us < old_win.state.time_us) {
        tell_win_meanwhile(draft, old_win);
        draft.conclude(fill("{0} got no heartbeats from {1}", &names));
        return TimerOrder::Later;
    }

    draft.conclude(if candidate == old_leader {
        fill("So {0} lost its leadership, and had to campaign again", &names)
    } else {
        fill("{0} stopped getting heartbeats from {1}", &names)
    });
    TimerOrder::First
}

/// A leader hands over for `move-leader`, and also when it is stopped.
fn tell_transfer(draft: &mut Draft<'_>, root: &Round<'_>, old_leader: MemberIndex, end_us: Micros) {
    let facts = draft.facts;
    let candidate = root.candidate();
    let time_us = root.time_us();

    let is_stop = |it: &&Fault| {
        is_stop_of(it, old_leader) && (time_us..=end_us + REPAIR_US).contains(&it.state.time_us)
    };
    let stop = facts.faults.iter().find(is_stop).and_then(|it| it.inputs.first());
    let mut runs = facts.runs.iter().filter(|it| {
        it.began_us < time_us && it.ended_us.is_none_or(|ended_us| ended_us >= time_us)
    });
    let request = runs.rfind(|run| run.calls.iter().any(|it| it.request == Request::MoveLeader));
    let line = request.map(|run| &run.line).or(stop);

    let text = fill(
        "{0} handed its leadership to {1}",
        &[&draft.name(old_leader), &draft.name(candidate)],
    );
    let before = draft.state_at(time_us - 1);
    draft.blame_step(&before, text, line).message((old_leader, candidate), Message::Transfer);
}

/// The faults that kept the old leader's heartbeats from the candidate of `root`.
fn find_silence<'f>(
    draft: &Draft<'f>,
    root: &Round<'f>,
    old_leader: MemberIndex,
    is_forced: bool,
) -> Option<Vec<&'f Fault>> {
    let facts = draft.facts;
    let candidate = root.candidate();
    let time_us = root.time_us();
    let state = &root.campaign.state;
    let silence_us = timeout_us(draft, root).unwrap_or(0) + REPAIR_US;

    // The faults at the campaign come first, and then those that ended during the silence.
    let blame = |is_write| {
        [time_us, time_us.saturating_sub(silence_us)].into_iter().find_map(|start_us| {
            let faults = faults_between(facts, start_us, time_us, SLOW_DISK_US);
            let mut model = Model::new(facts, state, candidate, faults, time_us);
            model.is_write = is_write;
            model.blame(&|it| !it.can_lead(old_leader) || it.is_cut((old_leader, candidate)))
        })
    };
    if let Some(blamed) = blame(false) {
        return Some(blamed);
    }

    // Followers that wait for their disks do not answer, so their leader steps down.
    let earlier =
        facts.raft.iter().filter(|it| it.member == old_leader && it.state.time_us <= time_us);
    let last = earlier.rev().find(|it| is_win(it) || is_lost_quorum(it));
    let has_stepped_down = candidate == old_leader || last.is_some_and(is_lost_quorum);
    if has_stepped_down && let Some(blamed) = blame(true) {
        return Some(blamed);
    }

    // A rise in latency leaves a gap between two heartbeats, and between two of their responses.
    let peers = voters_of(&state.members[old_leader])
        .into_iter()
        .filter(|it| has_stepped_down || *it == candidate);
    let slow = peers.filter_map(|it| latency(facts, (old_leader, it), time_us));
    let gaps = slow.filter(|(latency_us, fault)| {
        2 * latency_us >= SLOW_DISK_US
            && time_us < fault.state.time_us + 2 * latency_us + 2 * silence_us
    });
    Some(Vec::from_iter(gaps.map(|it| it.1))).filter(|it| !it.is_empty() && !is_forced)
}

/// One step for a whole election, where that is only the background of the story.
pub fn tell_new_leader(draft: &mut Draft<'_>, win: &RaftFact) {
    let term = win.state.members[win.member].term;
    let text = fill("{0} was elected as the leader of term {1}", &[&draft.name(win.member), &term]);
    draft.step(&win.state, text).changes(win.member, Change::Role);
}

/// The same in the summary, for an election that a member has missed.
pub fn tell_win_meanwhile(draft: &mut Draft<'_>, win: &RaftFact) {
    let term = win.state.members[win.member].term;
    let text =
        fill("Meanwhile, {0} became the leader of term {1}", &[&draft.name(win.member), &term]);
    draft.main_step(&win.state, text).changes(win.member, Change::Role);
}

/// Tells the last time in a span at which one of some members stepped down for lack of a quorum.
pub fn tell_lost_quorum(
    draft: &mut Draft<'_>,
    span: RangeInclusive<Micros>,
    is_wanted: impl Fn(MemberIndex) -> bool,
) {
    let mut facts = draft.facts.raft.iter().filter(|it| span.contains(&it.state.time_us));
    let last = facts.rfind(|it| is_wanted(it.member) && is_lost_quorum(it));
    last.into_iter().for_each(|fact| tell_step_down(draft, fact));
}

/// A member can be seen to step down only if the step before shows it as a leader.
pub fn tell_missing_wins(draft: &mut Draft<'_>) {
    let steps = &draft.out.steps;
    let missing_win = |step: &why_data::Step| {
        let time_us = step.state.time_us;
        let earlier = steps.iter().map(|it| it.state.time_us).filter(|it| *it < time_us).max()?;
        let raft = || draft.facts.raft.iter();
        let loss = raft().find(|it| {
            it.state.time_us == time_us
                && step.marks.contains(&Mark::Change(it.member, Change::Role))
                && matches!(
                    it.event,
                    RaftEvent::Decided(RaftDecision::LostQuorum | RaftDecision::Deposed { .. })
                )
        })?;
        raft().rfind(|it| {
            it.member == loss.member
                && is_win(it)
                && (earlier + 1..time_us).contains(&it.state.time_us)
        })
    };
    for win in Vec::from_iter(steps.iter().filter_map(missing_win)) {
        tell_new_leader(draft, win);
    }
}

pub fn tell_step_down(draft: &mut Draft<'_>, fact: &RaftFact) {
    let name = draft.name(fact.member);
    let RaftEvent::Decided(RaftDecision::Deposed { by, term }) = fact.event else {
        let step =
            draft.step(&fact.state, fill("{0} heard from no quorum, and stepped down", &[&name]));
        step.detail(say("A leader checks this once in every election timeout"))
            .changes(fact.member, Change::Role);
        return;
    };
    let Some(by) = member_with_id(&fact.state, by) else { return };
    let text =
        fill("{0} learnt of term {1} from {2}, and stepped down", &[&name, &term, &draft.name(by)]);
    let step =
        draft.step(&fact.state, text).detail(say("A higher term in any message ends a leadership"));
    step.message((by, fact.member), Message::HigherTerm(term)).changes(fact.member, Change::Role);
}

/// Tells of a member's campaigns since it last had a leader, without an election.
pub fn tell_failed_campaigns(draft: &mut Draft<'_>, member: Option<MemberIndex>, since_us: Micros) {
    let facts: Vec<&RaftFact> =
        draft.facts.raft.iter().filter(|it| it.state.time_us >= since_us).collect();
    let is_own = |at: MemberIndex| member.is_none_or(|member| member == at);
    tell_lost_quorum(draft, since_us..=Micros::MAX, is_own);

    let mut rounds = rounds(&facts);
    rounds.retain(|round| is_own(round.candidate()));
    tell_rounds(draft, &rounds, None, member.map_or(TimerOrder::First, |_| TimerOrder::Later));
}

fn explain_no_leader(draft: &mut Draft<'_>) {
    let facts = draft.facts;
    let now: &ClusterState = &facts.now;
    draft.out.question = say("Why is there no leader?");
    let best = members_of(now).max_by_key(|(_, it)| (it.process.is_alive(), it.commit));
    let Some((member, _)) = best else {
        return draft.conclude(say("No member has been started"));
    };

    // The usual reason is that no candidate can get the votes of a quorum.
    let win = facts.raft.iter().rfind(|it| is_win(it));
    let mut model = Model::at_present(facts, member, SLOW_DISK_US);
    let actual = model.actual();
    let candidates = model.voters.iter().filter(|it| actual.is_responsive(**it));
    let supporters = candidates.map(|it| actual.supporters(*it)).max();
    let counts = [supporters.unwrap_or(0), actual.voter_count(), actual.quorum()];
    let mut result: Sentence = fill(
        "So at most {0} of the {1} voters can vote for the same member, and a leader needs {2}",
        &[&counts[0], &counts[1], &counts[2]],
    );
    let mut blamed = model.blame(&|it| !it.has_quorum());

    // The election restriction: a voter refuses a candidate whose log is behind its own.
    if blamed.is_none() {
        model.compares_logs = true;
        result =
            say("So no member that can reach a quorum has a log that is new enough to be elected");
        blamed = model.blame(&|it| !it.has_quorum());
    }

    // No fault stands in the way, so a mistake on the machines does, or the election is still
    // running.
    if blamed.is_none() {
        if draft.diagnoser.is_some_and(|it| it.tell_leaderless(draft, member, false)) {
            return;
        } else if !crate::member::is_electing(facts, member) {
            return draft.cannot_tell(fill(
                "{0} knows no leader, and the lab cannot tell why",
                &[&draft.name(member)],
            ));
        }
        model.compares_logs = false;
        result = say("A quorum is available, and its members have not finished their election yet");
        blamed = win.and_then(|win| model.blame(&|it| !it.can_lead(win.member)));
    }

    let blamed = blamed.unwrap_or_default();
    draft.blame(&blamed);
    let since_us =
        blamed.iter().map(|it| it.state.time_us).chain(win.map(|it| it.state.time_us + 1)).max();
    tell_failed_campaigns(draft, None, since_us.unwrap_or(0));
    draft.main_step(now, result);
    draft.note_even_size(counts[0], counts[1]);
}
