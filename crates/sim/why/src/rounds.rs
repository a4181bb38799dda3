//! The rounds of an election: whose timer ran out, who asked for votes, and why a round failed.

use std::collections::BTreeSet;

use primitives::{Micros, Role};
use timeline::facts::{
    CampaignTrigger, Fault, MemberIndex, RaftDecision, RaftEvent, RaftFact, VoteRefusal,
};

use crate::draft::Draft;
use crate::interventions::forced_timeouts;
use crate::model::{member_with_id, quorum_of, voters_of};
use crate::{fill, format_seconds, say};
use why_data::{Change, Mark, Message};

/// One request for votes or pre-votes, and its answers.
pub(crate) struct Round<'f> {
    pub(crate) campaign: &'f RaftFact,
    term: u64,
    is_pre_vote: bool,
    pub(crate) trigger: CampaignTrigger,
    pub(crate) answers: Vec<(&'f RaftFact, Option<VoteRefusal>)>,
}

impl Round<'_> {
    pub(crate) fn candidate(&self) -> MemberIndex {
        self.campaign.member
    }

    pub(crate) fn time_us(&self) -> Micros {
        self.campaign.state.time_us
    }

    /// The candidate and the members that gave it their vote up to a time.
    fn granted(&self, until_us: Micros) -> Vec<MemberIndex> {
        let candidate = self.candidate();
        let granted = self.answers.iter().filter(|(fact, refusal)| {
            refusal.is_none()
                && fact.state.time_us <= until_us
                && !fact.state.cuts.contains(&(fact.member, candidate))
        });
        [candidate].into_iter().chain(granted.map(|(fact, _)| fact.member)).collect()
    }

    /// Whether both ask for real votes in the same term, and can take them from each other.
    fn is_rival_of(&self, other: &Round<'_>) -> bool {
        let link = (self.candidate(), other.candidate());
        let state = &self.campaign.state;
        let reaches =
            |from: MemberIndex, to: MemberIndex| from == to || !state.cuts.contains(&(from, to));
        let voters = voters_of(&state.members[link.0]);
        !self.is_pre_vote
            && !other.is_pre_vote
            && self.term == other.term
            && link.0 != link.1
            && voters.into_iter().any(|voter| reaches(link.0, voter) && reaches(link.1, voter))
    }

    /// Says beside each member that ignores the request why it does so.
    fn ignoring_marks(&self) -> impl Iterator<Item = Mark> {
        let ignoring = self.answers.iter().filter(|it| it.1 == Some(VoteRefusal::LeaderLease));
        ignoring.map(|(fact, _)| match fact.state.members[fact.member].role {
            Role::Leader => Mark::Note(fact.member, say("leads, so ignores it")),
            _ => Mark::Note(fact.member, say("has a leader, so ignores it")),
        })
    }

    fn needed(&self) -> usize {
        quorum_of(&self.campaign.state.members[usize::from(self.candidate())])
    }

    fn votes(&self, until_us: Micros) -> Mark {
        Mark::Votes {
            candidate: self.candidate(),
            granted: self.granted(until_us),
            needed: self.needed(),
            is_pre_vote: self.is_pre_vote,
        }
    }
}

pub(crate) fn rounds<'f>(facts: &[&'f RaftFact]) -> Vec<Round<'f>> {
    let mut rounds: Vec<Round<'f>> = Vec::new();
    for fact in facts {
        match fact.event {
            RaftEvent::Decided(RaftDecision::Campaigned { term, is_pre_vote, trigger }) => {
                let answers = Vec::new();
                rounds.push(Round { campaign: fact, term, is_pre_vote, trigger, answers });
            }
            RaftEvent::Decided(RaftDecision::Voted { candidate, term, is_pre_vote, refusal }) => {
                let wanted = (member_with_id(&fact.state, candidate), term, is_pre_vote);
                let round = rounds
                    .iter_mut()
                    .rfind(|it| (Some(it.candidate()), it.term, it.is_pre_vote) == wanted);
                if let Some(round) = round {
                    round.answers.push((fact, refusal));
                }
            }
            _ => {}
        }
    }
    rounds
}

pub(crate) fn timeout_us(draft: &Draft<'_>, round: &Round<'_>) -> Option<Micros> {
    let CampaignTrigger::Timer { timeout_ticks, .. } = round.trigger else { return None };
    Some(Micros::from(timeout_ticks) * draft.facts.members[usize::from(round.candidate())].tick_us)
}

/// Tells the first round, the first that was refused, and the one that `won` a term. The others
/// are only counted. `order` is that of the first round.
pub(crate) fn tell_rounds<'f>(
    draft: &mut Draft<'f>,
    rounds: &[Round<'f>],
    won: Option<(MemberIndex, u64)>,
    order: TimerOrder,
) {
    let Some(winning) =
        rounds.iter().rposition(|it| Some((it.candidate(), it.term)) == won && !it.is_pre_vote)
    else {
        return tell_failed_rounds(draft, rounds, rounds.len(), won.map(|it| it.1), order);
    };

    // The winning campaign begins with its pre-vote, if it had one.
    let winner = &rounds[winning];
    let pre_vote = rounds[..winning].iter().rposition(|it| it.candidate() == winner.candidate());
    let start = pre_vote.filter(|_| winner.trigger == CampaignTrigger::PreVote).unwrap_or(winning);
    tell_failed_rounds(draft, rounds, start, Some(winner.term), order);

    // Its timer may have been told already, as one of two that ran out together.
    let has_failures = start > 0;
    let start_us = rounds[start].time_us();
    if !has_failures || rounds[0].time_us() != start_us {
        let tied = rounds[start + 1..].iter().find(|it| it.time_us() == start_us);
        let order = if has_failures { TimerOrder::Later } else { order };
        tell_timer(draft, &rounds[start], order, tied);
    }
    // The only voter has nobody to ask.
    if winner.needed() == 1 {
        return;
    }
    if start != winning && !has_failures {
        tell_request(draft, &rounds[start]);
    }
    tell_request(draft, winner);
}

/// The first `failed_count` of `rounds` have elected nobody.
fn tell_failed_rounds(
    draft: &mut Draft<'_>,
    rounds: &[Round<'_>],
    failed_count: usize,
    won_term: Option<u64>,
    order: TimerOrder,
) {
    let failed = &rounds[..failed_count];
    let Some(first) = failed.first() else { return };

    // Two candidates that start the same term together take each other's votes.
    let rival = |round: &Round<'_>| {
        let rival = rounds.iter().find(|it| it.is_rival_of(round));
        rival.filter(|it| it.time_us().abs_diff(round.time_us()) < 50_000)
    };
    let is_tied =
        |it: &&Round<'_>| it.time_us() == first.time_us() && it.candidate() != first.candidate();
    tell_timer(draft, first, order, rival(first).or(failed.iter().find(is_tied)));

    // One round is told in full. A refusal because of the logs teaches the most, and then a split vote.
    let refused =
        failed.iter().find(|it| it.answers.iter().filter_map(|it| it.1).any(is_about_logs));
    let split = failed.iter().find(|it| Some(it.term) != won_term && rival(it).is_some());
    let told = refused.or(split).unwrap_or(first);
    if rounds.get(failed_count).is_none_or(|winning| winning.time_us() > told.time_us()) {
        tell_request(draft, told);
        if refused.is_none() && split.is_some() {
            let others = rounds.iter().filter(|it| it.is_rival_of(told));
            tell_split(draft, &Vec::from_iter([told].into_iter().chain(others)));
        } else {
            tell_refusal(draft, told);
        }
    }

    // Its later attempts share one step.
    let retry = failed.iter().rfind(|it| {
        it.candidate() == told.candidate()
            && it.time_us() > told.time_us()
            && it.trigger != CampaignTrigger::PreVote
    });
    if let Some(retry) = retry {
        let name = draft.name(retry.candidate());
        let text = if retry.is_pre_vote {
            fill("{0} kept asking for pre-votes, which leaves its term as it is", &[&name])
        } else {
            fill("{0} kept campaigning, and its term rose to {1}", &[&name, &retry.term])
        };
        draft
            .step(&retry.campaign.state, text)
            .mark(retry.votes(Micros::MAX))
            .changes(retry.candidate(), Change::Role);
    }
}

/// When a timer ran out, compared with those of the other members.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimerOrder {
    First,
    /// Another timer may have run out before it.
    Later,
}

/// `tied` is another member's round that began at the same tick.
fn tell_timer(
    draft: &mut Draft<'_>,
    round: &Round<'_>,
    order: TimerOrder,
    tied: Option<&Round<'_>>,
) {
    let Some(timeout_us) = timeout_us(draft, round) else { return };
    let first = round.candidate();
    let name = draft.name(first);
    let state = &round.campaign.state;
    let (forced, faults): (Vec<MemberIndex>, Vec<&Fault>) =
        forced_timeouts(draft.facts, round.time_us()).into_iter().unzip();
    if forced.contains(&first) {
        let text = match forced.len() {
            1 => fill("You made the timer of {0} run out", &[&name]),
            _ => fill("You made several timers run out at once: {0}", &[&draft.names(&forced)]),
        };
        faults.iter().for_each(|it| draft.blame_line(it.inputs.last()));
        let step = draft.main_step(state, text).typed(faults[0].inputs.last()).mark(round.votes(0));
        step.marks.extend(forced.into_iter().map(Mark::Subject));
        return;
    }

    let is_alone = state.members.iter().filter(|it| it.process.is_alive()).count() == 1;
    let order = if is_alone { TimerOrder::Later } else { order };
    let text = match tied {
        Some(tied) => fill(
            "The timers of {0} and {1} ran out at the same time",
            &[&name, &draft.name(tied.candidate())],
        ),
        // A member that starts skips most of its first timeout.
        None if order == TimerOrder::First && round.time_us() < timeout_us => {
            fill("The timer of {0} ran out first", &[&name])
        }
        None if order == TimerOrder::First => {
            fill("The timer of {0} ran out first, after {1}", &[&name, &format_seconds(timeout_us)])
        }
        None => fill("The timer of {0} ran out", &[&name]),
    };
    let step = draft.step(state, text).mark(Mark::Race { first, timeout_us }).about(first);
    step.marks.extend(tied.map(|it| Mark::Subject(it.candidate())));
    step.detail(say("Each member waits for a heartbeat for a time that it chooses at random"));
}

fn tell_request(draft: &mut Draft<'_>, round: &Round<'_>) {
    let candidate = round.candidate();
    let name = draft.name(candidate);
    let state = &round.campaign.state;
    let text = if round.is_pre_vote {
        fill("{0} asked whether it could win term {1}", &[&name, &round.term])
    } else {
        fill("{0} started term {1} and asked for votes", &[&name, &round.term])
    };
    let step = draft.step(state, text).mark(round.votes(0));
    if round.is_pre_vote {
        step.detail(say("A pre-vote changes no term, so a member that cannot win disturbs no one"));
    } else if round.trigger == CampaignTrigger::PreVote {
        step.detail(say("A quorum had granted its pre-vote"));
    }
    for voter in voters_of(&state.members[candidate]) {
        step.message((candidate, voter), Message::VoteRequest { is_pre_vote: round.is_pre_vote });
    }
    step.changes(candidate, Change::Role).marks.extend(round.ignoring_marks());
}

/// `rivals` are at least two rounds of one term.
fn tell_split(draft: &mut Draft<'_>, rivals: &[&Round<'_>]) {
    let [one, other, ..] = rivals else { return };
    // Candidates whose votes together are no quorum have not cost each other anything.
    if rivals.iter().map(|it| it.granted(Micros::MAX).len()).sum::<usize>() < one.needed() {
        return;
    }

    let answers = rivals.iter().flat_map(|it| &it.answers).map(|it| &it.0.state);
    let state = answers.max_by_key(|it| it.time_us).unwrap_or(&other.campaign.state);
    let mut candidates = Vec::from_iter(rivals.iter().map(|it| it.candidate()));
    let last = draft.name(candidates.pop().unwrap_or_default());
    let text = fill(
        "{0} and {1} split the vote, so term {2} had no leader",
        &[&draft.names(&candidates), &last, &one.term],
    );
    let ignored = ignored_note(draft, rivals);

    let step = draft
        .main_step(state, text)
        .detail(say("Each member has one vote in a term, and a candidate gives it to itself"));
    step.marks.extend(rivals.iter().map(|it| it.votes(Micros::MAX)));
    for (at, round) in rivals.iter().enumerate() {
        let next = rivals[(at + 1) % rivals.len()].candidate();
        // Between two candidates, the two refusals would cover each other.
        if at == 0 || rivals.len() > 2 {
            step.message((next, round.candidate()), Message::Refusal(say("No: I have voted")));
        }
        step.about(round.candidate());
    }
    step.marks.extend(ignored);
}

/// Names the members that have ignored every request of these rounds. They send no answer that a step
/// could show.
fn ignored_note(draft: &Draft<'_>, rounds: &[&Round<'_>]) -> Option<Mark> {
    let answers = || rounds.iter().flat_map(|it| &it.answers);
    let has_ignored = |member: &MemberIndex| {
        answers()
            .filter(|it| it.0.member == *member)
            .all(|it| it.1 == Some(VoteRefusal::LeaderLease))
    };
    let members = BTreeSet::from_iter(answers().map(|it| it.0.member).filter(has_ignored));
    let names = draft.names(&Vec::from_iter(members));
    let text =
        fill("{0} did not answer: a leader and its followers ignore requests for votes", &[&names]);
    (!names.is_empty()).then_some(Mark::Caption(text))
}

fn is_about_logs(refusal: VoteRefusal) -> bool {
    matches!(refusal, VoteRefusal::OlderLastTerm | VoteRefusal::ShorterLog)
}

fn tell_refusal(draft: &mut Draft<'_>, round: &Round<'_>) {
    let candidate = round.candidate();
    let refusals = round.answers.iter().filter_map(|(fact, refusal)| Some((*fact, (*refusal)?)));

    let Some((fact, refusal)) = refusals.min_by_key(|(_, refusal)| !is_about_logs(*refusal)) else {
        return;
    };

    let voter = fact.member;
    let names: [&dyn std::fmt::Display; 2] = [&draft.name(voter), &draft.name(candidate)];
    let [own, other] = [voter, candidate].map(|at| &fact.state.members[at]);
    let (text, label) = match refusal {
        VoteRefusal::ShorterLog => (
            fill("{0} refused its vote: the log of {1} is behind", &names),
            say("No: my log is longer"),
        ),
        VoteRefusal::OlderLastTerm => (
            fill("{0} refused its vote: the last entry of {1} is from an older term", &names),
            say("No: my log is newer"),
        ),
        VoteRefusal::AlreadyVoted { .. } => (
            fill("{0} refused {1}: it had already voted in this term", &names),
            say("No: I have voted"),
        ),
        VoteRefusal::StaleTerm => (
            fill("{0} refused {1}: it was already in a later term", &names),
            say("No: your term is old"),
        ),
        VoteRefusal::LeaderLease | VoteRefusal::HasLeader => (
            fill("{0} did not vote for {1}: it had recently heard from a leader", &names),
            say("I have a leader"),
        ),
    };

    let ignored = ignored_note(draft, &[round]);
    draft.conclude_all(is_about_logs(refusal).then(|| text.clone()));
    let step = draft.step(&fact.state, text);
    step.mark(round.votes(Micros::MAX)).about(voter).marks.extend(round.ignoring_marks());

    // A member that has just heard from its leader ignores the request, so there is no answer to
    // draw.
    if refusal != VoteRefusal::LeaderLease {
        step.marks.extend(ignored);
        step.message((voter, candidate), Message::Refusal(label));
    }

    if is_about_logs(refusal) {
        step.detail(say("A leader must have every committed entry: the election restriction, section 5.4.1 of the Raft paper"));
        step.mark(Mark::Compared { member: voter, index: own.last_index });
        step.mark(Mark::Compared { member: candidate, index: other.last_index });
    }
}
