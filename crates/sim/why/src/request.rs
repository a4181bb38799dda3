//! Picks the call that decided an invocation of etcdctl, and follows it through the cluster.

use primitives::Micros;
use timeline::facts::{
    Answer, Call, ClusterState, ErrorKind, Facts, FaultKind, MemberIndex, Outcome, Proposal,
    Request, Run, WriteFact, WriteKind,
};
use timeline::sequence::ProcessState;

use crate::draft::Draft;
use crate::model::{
    faults_between, member_with_id, members_of, peer_with_id, quorum_of, voters_of,
};
use crate::refusal::explain_refusal;
use crate::{Sentence, fill, format_seconds, keys, say, unavailable, v2};
use why_data::markup::quote;
use why_data::{Effect, Mark, Message, Step, Tone, markup};

const NOTICEABLE_US: Micros = 300_000;

pub fn deciding_call(run: &Run) -> Option<&Call> {
    failed_calls(run).into_iter().max_by_key(|call| call.answered_us).or(run.calls.back())
}

/// How a call has failed.
#[derive(Clone, Copy, PartialEq)]
pub enum Failure {
    NoMember,
    NoAnswer,
    Refused(ErrorKind),
}

impl Failure {
    pub fn of(call: &Call) -> Failure {
        match call.answer {
            _ if call.member.is_none() => Failure::NoMember,
            Some(Answer::Error { kind, .. }) if kind != ErrorKind::Unavailable => {
                Failure::Refused(kind)
            }
            _ => Failure::NoAnswer,
        }
    }
}

/// Follows the call that decided a run through the cluster.
pub fn tell_deciding_call<'f>(draft: &mut Draft<'f>, run: &'f Run) {
    let Some(call) = deciding_call(run) else { return };
    tell_answer(draft, run, call);
    tell_effect(draft, run, call);
}

/// Explains a call's answer, or why it and the calls like it got none.
pub fn tell_answer<'f>(draft: &mut Draft<'f>, run: &'f Run, call: &'f Call) {
    let mut failed = failed_calls(run);
    failed.retain(|it| !needs_all_endpoints(run) || Failure::of(it) == Failure::of(call));
    match &call.answer {
        Some(
            Answer::Error { kind: ErrorKind::Unavailable, .. }
            | Answer::ConnectionRefused
            | Answer::ConnectionLost
            | Answer::GaveUp,
        )
        | None => {
            failed.extend(failed.is_empty().then_some(call));
            unavailable::explain(draft, run, &failed);
        }
        Some(Answer::Error { kind, text }) => explain_refusal(draft, run, call, *kind, text),
        Some(Answer::Http { status }) => v2::explain(draft, run, call, *status),
        Some(Answer::Ok { revision, is_negative }) => {
            explain_answer(draft, run, call, *revision, *is_negative)
        }
    }
}

pub fn command_name(run: &Run) -> String {
    format!("{} {}", program_name(run), run.client.verb).trim_end().into()
}

fn program_name(run: &Run) -> &'static str {
    if run.client.is_kubectl { "kubectl" } else { "etcdctl" }
}

pub fn is_handshake(call: &Call) -> bool {
    matches!(call.request, Request::TlsHello | Request::TlsFinished { .. })
}

/// Whether the command calls each of its endpoints, and not just one that answers.
pub fn needs_all_endpoints(run: &Run) -> bool {
    run.client.verb.starts_with("endpoint")
        || ["defrag", "cluster-health"].contains(&&*run.client.verb)
}

/// The calls that failed and that no later success made up for.
pub fn failed_calls(run: &Run) -> Vec<&Call> {
    let has_failed = |call: &&Call| match call.answer {
        Some(Answer::Ok { .. }) => false,
        Some(Answer::Http { status }) => status >= 500,
        _ => true,
    };
    let success = run.calls.iter().rposition(|call| !has_failed(&call) && !is_handshake(call));
    let start =
        success.filter(|_| !needs_all_endpoints(run) || run.code == Some(0)).map_or(0, |at| at + 1);
    // kubectl goes on without TLS where the lab's API server has none.
    let was_bypassed = |call: &Call| {
        is_handshake(call)
            && run.calls.iter().any(|it| !is_handshake(it) && it.address == call.address)
    };
    let failed = run.calls.iter().skip(start).filter(has_failed);
    failed.filter(|it| !(run.client.is_kubectl && was_bypassed(it))).collect()
}

pub fn is_write(run: &Run, call: &Call) -> bool {
    match call.request {
        Request::Put { .. }
        | Request::Delete { .. }
        | Request::Compact { .. }
        | Request::OtherWrite
        | Request::MemberAdd { .. }
        | Request::MemberRemove { .. }
        | Request::MemberPromote { .. } => true,
        Request::Txn { can_write: is_write, .. }
        | Request::Lease { is_write, .. }
        | Request::Http { is_write }
            if is_write =>
        {
            true
        }
        // The command did not get as far as its request.
        Request::TlsHello
        | Request::TlsFinished { .. }
        | Request::Login { .. }
        | Request::Http { .. } => ["put", "del", "set", "rm", "mk", "update", "lease grant"]
            .contains(&run.client.verb.as_str()),
        _ => false,
    }
}

pub fn member_name<'c, 'f: 'c>(draft: &Draft<'f>, call: &'c Call) -> &'c str {
    call.member.map_or(&call.address, |member| draft.name(member))
}

pub trait ClientMark {
    /// Draws the client with its request.
    fn client(&mut self, run: &Run, call: &Call, tone: Tone) -> &mut Step;
}

impl ClientMark for Step {
    fn client(&mut self, run: &Run, call: &Call, tone: Tone) -> &mut Step {
        let request = match &call.request {
            Request::Range { key, .. } | Request::Put { key, .. } | Request::Delete { key, .. } => {
                format!("{} {}", run.client.verb, quote(key))
            }
            _ => run.client.verb.clone(),
        };
        let request = markup::unescape(&request);
        self.mark(Mark::Client { program: program_name(run), request, member: call.member, tone })
    }
}

pub fn tell_sending<'f>(draft: &mut Draft<'f>, run: &Run, call: &'f Call) {
    let text =
        fill("{0} sent the request to {1}", &[&program_name(run), &member_name(draft, call)]);
    draft.step(&call.state, text).client(run, call, Tone::Request);
}

/// The members whose logs hold an entry.
pub fn holders(state: &ClusterState, (index, term): (u64, u64)) -> Vec<MemberIndex> {
    members_of(state).filter(|it| it.1.term_at(index) == Some(term)).map(|it| it.0).collect()
}

pub fn entry_marks(members: impl IntoIterator<Item = MemberIndex>, index: u64) -> Vec<Mark> {
    members.into_iter().map(|member| Mark::Entry { member, index, note: None }).collect()
}

/// The steps of a request from the member that proposed it to its commit, as far as it got.
pub fn tell_proposal<'f>(draft: &mut Draft<'f>, run: &Run, call: &'f Call) {
    let (Some(member), Some(proposal)) = (call.member, &call.proposal) else { return };
    let Some(leader) = peer_with_id(&proposal.proposed, member, proposal.leader) else { return };
    let name = draft.name(member);
    let leader_name = draft.name(leader);

    // Only the leader appends to the log, so a follower forwards the proposal.
    if leader != member {
        let text = fill("{0} forwarded it to {1}, the leader that it knew", &[&name, &leader_name]);
        let step = draft.step(&proposal.proposed, text).client(run, call, Tone::Request);
        step.message((member, leader), Message::Proposal);
        if proposal.entry.is_none() {
            step.detail(say(
                "It did not get into the log there, and etcd does not send a write twice",
            ));
        }
    }

    let (Some(entry), Some(copied)) = (proposal.entry, &proposal.copied) else { return };
    let index = entry.0;
    let own = &proposal.proposed.members[leader];
    let commit = proposal.commit().filter(|it| it.state.time_us <= call.answered_us);
    // Copies that were made after the answer belong to another story.
    let copied = if copied.time_us <= call.answered_us {
        copied.clone()
    } else {
        draft.state_after_copies(entry, proposal.proposed.time_us, call.answered_us)
    };

    let copies = holders(&copied, entry);
    let voters = voters_of(own);
    let values: &[&dyn std::fmt::Display] = &[&leader_name, &index];
    let text = match voters.len() {
        1 => fill("{0} appended it as entry {1}", values),
        _ => fill("{0} appended it as entry {1}, and sent it to the other members", values),
    };
    draft.states_change(&text, leader, move |it| it.term_at(index) == Some(entry.1));
    // The last copy may arrive in the instant of the commit.
    let commit_us = commit.map(|it| it.state.time_us).filter(|it| *it <= copied.time_us);
    let shown = match commit_us.filter(|it| *it > proposal.proposed.time_us) {
        Some(commit_us) => {
            draft.state_after_copies(entry, proposal.proposed.time_us, commit_us - 1)
        }
        None => copied.clone(),
    };
    let step = draft.step(&shown, text).client(run, call, Tone::Request).about(leader);
    for voter in &voters {
        step.message((leader, *voter), Message::Entries(index, index));
    }

    // Learners get copies too, but only those of voters count towards the quorum.
    let count = copies.iter().filter(|it| voters.contains(it)).count();
    let needed = quorum_of(own);
    let total = voters.len() + usize::from(own.unstarted_voters);
    let rule = match total {
        1 => say("The only voter is its own quorum"),
        _ => fill(
            "An entry is committed once {0} of the {1} voters have stored it",
            &[&needed, &total],
        ),
    };
    let names = draft.names(&copies);
    let step = match commit {
        Some(Outcome { by, state, .. }) => {
            let text = fill(
                "{0} waited for a quorum to acknowledge entry {1}, so that it could commit it",
                &[&draft.name(*by), &index],
            );
            let step = draft.step(state, text);
            copies.iter().for_each(|copy| _ = step.message((*copy, *by), Message::Stored));
            step.about(*by)
        }
        None if count < needed => {
            let step = draft.step(&copied, fill("Entry {0} reached only {1}", &[&index, &names]));
            for to in voters.iter().copied().filter(|voter| !copies.contains(voter)) {
                let message = Message::Entries(index, index);
                step.mark(Mark::Message { from: leader, to, message, is_lost: true });
            }
            step.mark(Mark::Caption(fill(
                "Entry {0}: {1} of the {2} copies that it needs",
                &[&index, &count, &needed],
            )))
        }
        None => draft
            .step(&copied, fill("{0} did not hear that a quorum had stored it", &[&leader_name])),
    };
    step.detail(rule).client(run, call, Tone::Request);
    step.marks.extend(entry_marks(copies, index));
}

/// The applied entry of a call, if it changed something.
pub fn write_of<'f>(draft: &Draft<'f>, call: &Call) -> Option<&'f WriteFact> {
    let digest = call.proposal.as_ref()?.digest;
    draft.facts.writes.iter().rfind(|it| it.write.digest == digest)
}

/// Whether the write of a run took effect. `None` for a read.
pub fn effect_of(facts: &Facts, run: &Run) -> Option<Effect> {
    let mut draft = Draft::new(facts);
    tell_effect(&mut draft, run, deciding_call(run)?);
    draft.out.effect.map(|(effect, _)| effect)
}

pub fn tell_effect<'f>(draft: &mut Draft<'f>, run: &Run, call: &'f Call) {
    if !is_write(run, call) {
        return;
    }

    let is_preparation = is_handshake(call)
        || matches!(call.request, Request::Login { .. } | Request::Http { is_write: false });
    let is_answered = !is_preparation
        && matches!(call.answer, Some(Answer::Ok { .. } | Answer::Http { status: ..300 }));
    let is_refused = matches!(call.answer, Some(Answer::Http { status: 300..500 }))
        || matches!(call.answer, Some(Answer::Error { kind, .. }) if kind != ErrorKind::Unavailable);
    let proposal =
        call.proposal.as_ref().filter(|_| !matches!(call.request, Request::Login { .. }));
    let index = proposal.and_then(|it| it.entry).map_or(0, |(index, _)| index);
    let write =
        write_of(draft, call).filter(|it| !matches!(it.write.kind, WriteKind::Alarm { .. }));
    let is_about_keys = matches!(call.request, Request::Txn { .. } | Request::Delete { .. });

    // A timeout does not cancel a write: an entry that is in a log can still be committed.
    if let Some(Outcome { by, state, .. }) = proposal.and_then(Proposal::commit)
        && state.time_us > call.answered_us
        && !is_answered
        && run.ended_us.is_some()
    {
        let values: [&dyn std::fmt::Display; 2] = [&draft.name(*by), &index];
        let text = if proposal.is_some_and(|it| it.leader == state.members[*by].id) {
            fill("Later, {0} committed entry {1}", &values)
        } else {
            fill("A later leader, {0}, had entry {1} too, and committed it", &values)
        };
        draft.step(state, text).mark(Mark::Entry { member: *by, index, note: None }).about(*by);
    }

    let now = &draft.facts.now;
    let is_waiting = |id| {
        member_with_id(now, id).is_some_and(|at| {
            let member = &now.members[at];
            member.process == ProcessState::Paused
                || (member.process.is_alive() && member.synced_us > now.time_us)
        })
    };
    draft.out.effect = Some(match proposal.map(|it| (it, &it.decided)) {
        _ if is_answered
            && is_about_keys
            && write.is_none()
            && call.answered_us > draft.facts.writes_complete_us =>
        {
            (Effect::No, say("No: it changed no key"))
        }
        _ if is_answered
            && matches!(
                (&call.request, &call.answer),
                (Request::Txn { .. }, Some(Answer::Ok { is_negative: true, .. }))
            ) =>
        {
            (Effect::Yes, say("Yes, but only its failure branch"))
        }
        _ if is_answered => (Effect::Yes, say("Yes: it was committed before the answer was sent")),
        _ if is_refused && write.is_none() => (Effect::No, say("No: it was refused")),
        Some((_, Some(Outcome { is_committed: true, .. }))) => (
            Effect::Yes,
            fill("Yes, in spite of the error: it was committed as entry {0}", &[&index]),
        ),
        Some((_, Some(Outcome { by, .. }))) => (
            Effect::No,
            fill(
                "The client cannot know. Here it never will be: {0} has committed another log, without this entry {1}",
                &[&draft.name(*by), &index],
            ),
        ),
        Some((proposal, None)) if proposal.entry.is_some() => (
            Effect::Undecided,
            fill(
                "Not yet, but it still may be: a later leader that has entry {0} will commit it",
                &[&index],
            ),
        ),
        Some((proposal, None)) if is_waiting(proposal.leader) => (
            Effect::Undecided,
            say("Not yet, but it still may be: it waits at a leader that is not running now"),
        ),
        // The leader proposes a promotion itself, so the call does not lead to its entry.
        None if matches!(call.request, Request::MemberPromote { .. })
            && call.answer != Some(Answer::ConnectionRefused) =>
        {
            (Effect::Undecided, say("The lab cannot tell"))
        }
        _ => (Effect::No, say("No: it never got into a log")),
    });
}

fn explain_answer<'f>(
    draft: &mut Draft<'f>,
    run: &'f Run,
    call: &'f Call,
    revision: i64,
    is_negative: bool,
) {
    let name = member_name(draft, call);

    let mut detail = None;
    let mut caveat = is_negative.then(|| say("not found"));
    let text = match &call.request {
        Request::Txn { comparisons, .. } if is_negative => {
            caveat = Some(Sentence::verbatim("FAILURE"));
            keys::tell_comparisons(draft, call, comparisons);
            fill("So {0} ran the transaction's failure branch", &[&name])
        }
        Request::Range { key, is_one_key, revision: wanted, is_serializable, .. } => {
            let is_stale =
                *is_serializable && *wanted == 0 && keys::tell_stale_read(draft, call, revision);
            if let Some(diagnoser) = draft.diagnoser.filter(|_| *wanted == 0 && !is_stale) {
                diagnoser.tell_result(draft, run, call);
            }
            if is_stale {
                caveat = Some(say("stale"));
            }
            if crate::alarms::tell_corrupted_read(draft, call, key, *is_one_key) {
                // A range may have missed the corrupted key, so the label claims nothing.
                caveat.get_or_insert_with(|| say("answered"));
                fill(
                    "{0} answered from its corrupted database, at revision {1}",
                    &[&name, &revision],
                )
            } else if *is_serializable {
                detail =
                    Some(say("A serializable read asks no other member, so it can be out of date"));
                fill("{0} answered from its own data, at revision {1}", &[&name, &revision])
            } else if *wanted > 0 {
                fill(
                    "{0} answered with the keys as they were at revision {1}. Revisions count the changes of the whole store, and not those of one key",
                    &[&name, wanted],
                )
            } else if call.read_index.is_none() || !draft.out.is_known || !draft.told.is_empty() {
                fill("{0} answered from its own data, at revision {1}", &[&name, &revision])
            } else {
                detail = Some(say(
                    "A linearizable read first has a quorum confirm the leader's commit index",
                ));
                fill("{0} answered with up-to-date data, at revision {1}", &[&name, &revision])
            }
        }
        Request::Delete { .. } if is_negative => {
            detail =
                Some(fill("The entry is in the log, but the revision stays at {0}", &[&revision]));
            fill("{0} applied the committed entry, but found no key to delete", &[&name])
        }
        Request::MoveLeader => fill("{0} answered once the chosen member was the leader", &[&name]),
        _ if call.proposal.is_some() => {
            tell_slow_disks(draft, call);
            fill("{0} applied the committed entry, and answered", &[&name])
        }
        _ => fill("{0} answered the request", &[&name]),
    };

    tell_sending(draft, run, call);
    tell_proposal(draft, run, call);
    tell_read_index(draft, run, call);
    let mut state = draft.state_at(call.answered_us);
    tell_commit_notice(draft, run, call, &mut state);
    let step = draft.main_step(&state, text).client(run, call, Tone::Reply);
    step.detail = detail;
    step.marks.extend(caveat.map(Mark::Caveat));
}

/// The steps with which the leader confirmed its commit index for a linearizable read.
fn tell_read_index<'f>(draft: &mut Draft<'f>, run: &Run, call: &'f Call) {
    let (Some(member), Some((leader, index))) = (call.member, call.read_index) else { return };
    // If the read had to wait for an election, the last attempt is the one that counts.
    let state = draft.state_at(call.answered_us);
    let Some(leader) = peer_with_id(&state, member, leader) else { return };

    let names: [&dyn std::fmt::Display; 3] = [&draft.name(member), &draft.name(leader), &index];
    let own = &state.members[leader];
    let voters = voters_of(own);
    if leader != member {
        let text = fill("{0} asked the leader, {1}, for its commit index", &names);
        let step = draft.step(&state, text).client(run, call, Tone::Request);
        step.message((member, leader), Message::ReadIndexRequest);
    }

    // A deposed leader would answer with old data, so it first has a quorum confirm its term.
    if voters.len() > 1 {
        let text = fill("{0} checked that it was still the leader", &names[1..]);
        let step = draft.step(&state, text).client(run, call, Tone::Request);
        voters.iter().for_each(|voter| _ = step.message((leader, *voter), Message::Heartbeat));
        let total = voters.len() + usize::from(own.unstarted_voters);
        let text = fill("A quorum confirmed it: {0} of the {1} voters", &[&quorum_of(own), &total]);
        let step = draft.step(&state, text).client(run, call, Tone::Request);
        for voter in voters {
            if step.is_running(voter) && !state.cuts.contains(&(leader, voter)) {
                step.message((voter, leader), Message::HeartbeatReply);
            }
        }
    }

    if leader != member {
        let text = fill("{1} told {0} to apply up to entry {2} first", &names);
        let step = draft.step(&state, text).client(run, call, Tone::Request);
        step.message((leader, member), Message::ReadIndex(index));
    }
}

/// A follower answers a write only once it has heard of the commit. `state` is that of the answer.
fn tell_commit_notice<'f>(
    draft: &mut Draft<'f>,
    run: &Run,
    call: &'f Call,
    state: &mut ClusterState,
) {
    let (Some(member), Some(proposal)) = (call.member, &call.proposal) else { return };
    let (Some((index, _)), Some(Outcome { by: leader, .. })) = (&proposal.entry, proposal.commit())
    else {
        return;
    };
    let Some(own) = state.members.get_mut(usize::from(member)).filter(|_| member != *leader) else {
        return;
    };
    own.commit = own.commit.max(*index);
    let text = fill(
        "{0} told {1} that the entry was committed",
        &[&draft.name(*leader), &draft.name(member)],
    );
    let step = draft.step(state, text).client(run, call, Tone::Request);
    step.message((*leader, member), Message::Commit);
}

/// Tells why a write that worked took long, if the disk of its member or its leader can account for it.
fn tell_slow_disks(draft: &mut Draft<'_>, call: &Call) {
    let took_us = call.answered_us.saturating_sub(call.state.time_us);
    let leader = call.proposal.as_ref().and_then(|it| member_with_id(&call.state, it.leader));
    let mut faults = faults_between(draft.facts, call.state.time_us, call.answered_us, took_us / 3);
    faults.retain(|it| matches!(it.kind, FaultKind::SlowDisk { member, .. } if [call.member, leader].contains(&Some(member))));
    if took_us >= NOTICEABLE_US && !faults.is_empty() {
        draft.blame(&faults);
        // They changed the time, and not the result.
        draft.out.causes.clear();
        draft.conclude(fill("The write took {0}", &[&format_seconds(took_us)]));
    }
}
