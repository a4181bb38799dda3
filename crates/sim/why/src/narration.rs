//! Says what has just happened, for the story. It uses the present tense, and no term that the story
//! has not introduced.

use primitives::Micros;
use timeline::facts::{
    Answer, Call, Facts, FaultKind, MemberIndex, Outcome, RaftDecision, RaftEvent, RaftFact,
    WriteKind,
};

use crate::draft::Draft;
use crate::{Sentence, fill, say};

/// The newest fact from a time on.
pub fn narrate(facts: &Facts, since_us: Micros) -> Option<Sentence> {
    let draft = Draft::new(facts);
    let mut all: Vec<(Micros, Sentence)> = Vec::new();
    for fault in &facts.faults {
        if let FaultKind::Down { member, .. } = fault.kind {
            all.push((fault.state.time_us, fill("{0} has failed", &[&draft.name(member)])));
        }
    }
    for fact in &facts.writes {
        let text = match fact.write.kind {
            WriteKind::MemberAdd { is_learner: true, .. } => say("The cluster has a learner now"),
            WriteKind::MemberPromote { .. } => say("The learner becomes a voter"),
            WriteKind::MemberRemove { .. } => say("The member leaves the cluster"),
            _ => continue,
        };
        // It outranks the commit of the same instant.
        all.push((fact.state.time_us + 1, text));
    }
    for call in facts.runs.iter().filter(|it| !it.client.is_kubectl).flat_map(|run| &run.calls) {
        narrate_call(&draft, call, &mut all);
    }
    for fact in &facts.raft {
        // It outranks the catching up of the same instant.
        let rank = Micros::from(matches!(fact.event, RaftEvent::Overwritten { .. }));
        all.extend(narrate_raft(&draft, fact).map(|text| (fact.state.time_us + rank, text)));
    }
    all.into_iter().filter(|it| it.0 >= since_us).max_by_key(|it| it.0).map(|it| it.1)
}

fn narrate_call(draft: &Draft<'_>, call: &Call, all: &mut Vec<(Micros, Sentence)>) {
    let Some(name) = call.member.map(|member| draft.name(member)) else { return };
    all.push((call.state.time_us, fill("Your request is on its way to {0}", &[&name])));
    if let Some(proposal) = &call.proposal {
        let text = fill("{0} sends the write to the other members", &[&name]);
        all.push((proposal.proposed.time_us, text));
        if let Some(Outcome { state, .. }) = proposal.commit() {
            all.push((state.time_us, say("A quorum has stored the write, so it is committed")));
        }
    }
    all.extend(call.answer.as_ref().map(|answer| {
        let text = match answer {
            Answer::Ok { .. } => fill("{0} has answered you", &[&name]),
            Answer::ConnectionRefused => fill("{0} does not answer", &[&name]),
            _ => say("Your request has failed"),
        };
        (call.answered_us, text)
    }));
}

fn narrate_raft(draft: &Draft<'_>, fact: &RaftFact) -> Option<Sentence> {
    let name: &[&dyn std::fmt::Display] = &[&draft.name(fact.member)];
    let mut members = fact.state.members.iter();
    let has_leader = members.any(|it| it.role == primitives::Role::Leader && it.process.is_alive());
    Some(match &fact.event {
        // A member that is cut off keeps campaigning, beside a leader that the others have.
        RaftEvent::Decided(RaftDecision::Campaigned { .. }) if has_leader => return None,
        RaftEvent::Decided(RaftDecision::Campaigned { .. }) => {
            fill("The election timeout of {0} has run out, and it asks for votes", name)
        }
        RaftEvent::Decided(RaftDecision::Voted { is_pre_vote: false, refusal: None, .. }) => {
            fill("{0} gives its vote", name)
        }
        RaftEvent::Decided(RaftDecision::Elected { .. }) => {
            fill("{0} has a quorum of votes, and is the leader", name)
        }
        RaftEvent::Decided(RaftDecision::LostQuorum) => {
            fill("{0} hears from no quorum, and steps down", name)
        }
        RaftEvent::Decided(_) => return None,
        RaftEvent::Overwritten { .. } => fill("{0} discards its uncommitted write", name),
        RaftEvent::CaughtUp { .. } | RaftEvent::Snapshot { .. } => {
            fill("{0} copies the writes that it lacks from the leader", name)
        }
    })
}

pub fn has_slow_disk(facts: &Facts, name: &str) -> bool {
    let is_named = |member: MemberIndex| {
        facts.members.get(usize::from(member)).is_some_and(|it| it.name == name)
    };
    let mut faults = facts.faults.iter().filter(|it| it.repair.is_none());
    faults.any(|it| matches!(it.kind, FaultKind::SlowDisk { member, .. } if is_named(member)))
}

/// Whether a member answered this command line with an error.
pub fn was_refused(facts: &Facts, line: &str) -> bool {
    let mut calls =
        facts.runs.iter().filter(|run| run.line.command == line).flat_map(|run| &run.calls);
    calls.any(|it| matches!(it.answer, Some(Answer::Error { kind, .. }) if kind != timeline::facts::ErrorKind::Unavailable))
}
