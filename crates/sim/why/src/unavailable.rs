//! Explains a request that got no answer, or only a timeout.

use std::collections::BTreeSet;

use primitives::Micros;
use timeline::facts::{Answer, Call, Fault, FaultKind, MemberIndex, RaftFact, Request, Run};

use crate::draft::{Draft, Probe};
use crate::model::{Hypothesis, Model, faults_between, is_stop_of, member_with_id, state_in};
use crate::request::{
    ClientMark, is_handshake, is_write, member_name, needs_all_endpoints, tell_proposal,
    tell_sending,
};
use crate::{ProcessState, Sentence, election, fill, format_seconds, say};
use why_data::Tone;

/// No follower campaigns sooner after its leader has failed.
pub const ELECTION_TIMEOUT_US: Micros = 1_000_000;
/// A cluster may need this long to recover after a repair.
const RECOVERY_US: Micros = 4_000_000;
/// A request reaches the leader within this time.
const FORWARDING_US: Micros = 20_000;

/// A member answers these by itself.
const LOCAL_VERBS: [&str; 6] =
    ["endpoint status", "endpoint hashkv", "member list", "defrag", "snapshot save", "watch"];

/// The reasons that are tried in turn, from certain ones to those that are only possible.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Scope {
    Certain,
    /// Disks that may have been slow enough, and a failed leader that was not replaced yet.
    Likely,
    /// Logs that let no candidate win, and a member that is not serving yet after its start.
    Stuck,
    /// Faults that had just been repaired.
    Recovering,
}

fn needs_quorum(run: &Run, call: &Call) -> bool {
    let verb = run.client.verb.as_str();
    match call.request {
        Request::Range { is_serializable, .. } => !is_serializable,
        Request::Http { .. } => is_write(run, call),
        Request::Watch { .. } | Request::Other => false,
        _ if is_handshake(call) => !LOCAL_VERBS.contains(&verb),
        _ => true,
    }
}

pub fn can_connect(hypothesis: Hypothesis<'_, '_, '_>, call: &Call) -> bool {
    call.connection.is_some_and(|it| hypothesis.can_connect(it))
}

/// `calls` are the failed ones, in the order in which their endpoints were tried.
pub fn explain<'f>(draft: &mut Draft<'f>, run: &'f Run, calls: &[&'f Call]) {
    let Some(&last) = calls.iter().max_by_key(|call| (call.answered_us, call.member.is_some()))
    else {
        return;
    };
    let end_us = last.answered_us.max(run.ended_us.unwrap_or(0));
    if calls.iter().all(|call| call.member.is_none()) {
        return explain_wrong_address(draft, run, last);
    }

    let causes = [Scope::Certain, Scope::Likely, Scope::Stuck, Scope::Recovering]
        .into_iter()
        .find_map(|scope| find_causes(draft, run, calls, scope, end_us));

    // A member that runs refuses a client only at an address where it serves none.
    let is_running = |at: MemberIndex| {
        state_in(&last.state, at).is_some_and(|it| it.process == ProcessState::Running)
    };
    let is_refused = last.answer == Some(Answer::ConnectionRefused);
    if causes.is_none() && is_refused && last.member.is_some_and(is_running) {
        return explain_wrong_address(draft, run, last);
    }

    let faults = causes.as_ref().map_or(&[][..], |it| &it.faults);
    if causes.is_some() {
        draft.blame(faults);
        draft.tell_repairs(faults, end_us);
    }

    // The faults do not include members that have never run, or that do not find each other.
    let is_leaderless =
        |at: &MemberIndex| draft.facts.now.members[*at].leader == 0 && is_running(*at);
    if let Some((member, diagnoser)) = last.member.filter(is_leaderless).zip(draft.diagnoser) {
        diagnoser.tell_leaderless(draft, member, causes.is_some());
    }
    let has_causes = !draft.told.is_empty() || !faults.is_empty();

    // The way of the request, and what the cluster did meanwhile.
    for call in calls.iter().take(3) {
        tell_call(draft, run, call);
    }
    let start_us = faults.iter().map(|it| it.state.time_us).min().unwrap_or(run.began_us);
    election::tell_lost_quorum(draft, start_us..=end_us, |_| true);
    let is_meanwhile = |it: &&RaftFact| (run.began_us..=end_us).contains(&it.state.time_us);
    if let Some(win) = draft.facts.raft.iter().filter(is_meanwhile).rfind(|it| election::is_win(it))
    {
        election::tell_new_leader(draft, win);
    }
    let ending = tell_ending(draft, run, last, end_us);
    for call in calls.iter().filter(|call| faults.iter().any(|it| is_filtered(it, call))) {
        let values: &[&dyn std::fmt::Display] = &[&draft.machine(run.machine), &call.address];
        draft.conclude(fill("The rules let no connection from {0} through to {1}", values));
    }

    match causes {
        Some(Causes { result, supporters, voters, .. }) => {
            draft.conclude_all(result);
            draft.note_even_size(supporters, voters);
        }
        None if has_causes => {}
        None => draft.conclude(ending),
    }
    if !has_causes {
        draft.cannot_tell(say("No fault accounts for that, so the lab cannot tell why"));
    }
}

/// Whether a fault is a firewall that stops this call.
fn is_filtered(fault: &Fault, call: &Call) -> bool {
    matches!(fault.kind, FaultKind::Firewall { .. })
        && call.connection.is_some_and(|it| fault.blocks(it))
}

/// Adds the step in which the command ends, and returns its sentence.
fn tell_ending(draft: &mut Draft<'_>, run: &Run, last: &Call, end_us: Micros) -> Sentence {
    let waited = format_seconds(end_us - run.began_us);
    let text = match &last.answer {
        Some(Answer::Error { text, .. }) if end_us < last.answered_us + FORWARDING_US => {
            fill("{0} answered after {1}: `{2}`", &[&member_name(draft, last), &waited, text])
        }
        Some(Answer::Http { status }) if end_us < last.answered_us + FORWARDING_US => fill(
            "{0} answered after {1}, with HTTP status {2}",
            &[&member_name(draft, last), &waited, status],
        ),
        Some(Answer::ConnectionLost) => {
            fill("The connection to {0} broke", &[&member_name(draft, last)])
        }
        _ if run.code.is_none() => fill("etcdctl was interrupted after {0}", &[&waited]),
        _ => fill("etcdctl gave up after {0}", &[&waited]),
    };

    // Only an error is a message from the member.
    let is_answered = matches!(last.answer, Some(Answer::Error { .. } | Answer::Http { .. }));
    let call = Call { member: last.member.filter(|_| is_answered), ..last.clone() };
    let state = draft.state_at(end_us);
    draft.step(&state, text.clone()).client(run, &call, Tone::Refused);
    text
}

struct Causes<'f> {
    faults: Vec<&'f Fault>,
    /// What they led to, if that is known.
    result: Option<Sentence>,
    /// The voters that were on the side of the request's member, out of `voters`.
    supporters: usize,
    voters: usize,
}

/// An unanswered request, with the rules that say whether it would fail under other faults too.
#[derive(Clone, Copy)]
struct Attempt<'a> {
    run: &'a Run,
    calls: &'a [&'a Call],
    /// The last call that was for a member, and that member.
    last: &'a Call,
    member: MemberIndex,
    sent_us: Micros,
    scope: Scope,
    /// Whether a request that was passed to a failed leader counts as a failure.
    counts_lost_requests: bool,
}

impl Attempt<'_> {
    fn fails(&self, hypothesis: Hypothesis<'_, '_, '_>) -> bool {
        // `None` is a refused connection, the only failure after which etcdctl tries its next endpoint.
        let outcome = |call: &Call, member: MemberIndex| {
            if can_connect(hypothesis, call) {
                (!hypothesis.is_down(member)).then(|| self.is_served(hypothesis, call, member))
            } else {
                (call.answer != Some(Answer::ConnectionRefused)).then_some(false)
            }
        };
        let mut outcomes = self.calls.iter().filter_map(|call| Some(outcome(call, call.member?)));

        if needs_all_endpoints(self.run) {
            outcomes.any(|outcome| outcome != Some(true))
        } else {
            outcomes.flatten().next() != Some(true)
        }
    }

    fn is_served(
        &self,
        hypothesis: Hypothesis<'_, '_, '_>,
        call: &Call,
        member: MemberIndex,
    ) -> bool {
        if needs_quorum(self.run, call) || self.scope >= Scope::Stuck {
            hypothesis.can_serve(member) && !self.is_lost_at_leader(hypothesis, member)
        } else {
            !hypothesis.is_paused(member)
        }
    }

    /// A follower forwards a write once. If that leader has failed, the write is lost, even if
    /// another leader is elected before the client gives up.
    fn is_lost_at_leader(&self, hypothesis: Hypothesis<'_, '_, '_>, member: MemberIndex) -> bool {
        let Attempt { last, sent_us, scope, .. } = *self;
        let model = hypothesis.model;
        let known_leader =
            last.proposal.as_ref().and_then(|it| member_with_id(&last.state, it.leader));
        let leader = known_leader.or(model.leaders.first().copied());
        let Some(leader) = leader.filter(|_| self.counts_lost_requests) else { return false };

        // A leader that is stopped hands over first, which takes a quorum and usually works.
        let is_stop = |it: &Fault| is_stop_of(it, leader);
        if scope == Scope::Certain && known_leader.is_none() && hypothesis.has(false, &is_stop) {
            return false;
        }

        // Without some of the faults, an earlier leader would never have been replaced by this one.
        let mut earlier = model.leaders.iter().rev().skip_while(|it| **it != leader).skip(1);
        if earlier.any(|it| hypothesis.can_lead(*it)) {
            return false;
        }

        // After an election timeout, the member knows that its leader is gone, and holds the request.
        let is_recent = |it: &Fault| {
            it.state.time_us + ELECTION_TIMEOUT_US > sent_us
                && it.state.time_us < sent_us + FORWARDING_US
        };
        let was_noticed = known_leader.is_none()
            && !hypothesis.has(false, &|it| is_recent(it) && it.can_lose_messages_to(leader));
        let is_appended = last.proposal.as_ref().is_some_and(|it| it.entry.is_some());
        let loses = !hypothesis.is_responsive(leader) || hypothesis.is_cut((member, leader));
        (model.is_write || scope >= Scope::Likely) && loses && !is_appended && !was_noticed
    }

    /// What the blamed faults did to the request: the first broken link on its way.
    fn describe_result(
        &self,
        draft: &Draft<'_>,
        model: &Model<'_, '_>,
        blamed: &[&Fault],
    ) -> Option<Sentence> {
        let Attempt { run, last, member, .. } = *self;
        let actual = model.actual();
        let name = draft.name(member);

        Some(match actual.leader() {
            _ if self.scope == Scope::Recovering => {
                say("The cluster had not recovered yet when the request was sent")
            }
            _ if !can_connect(actual, last) => fill("So the request never reached {0}", &[&name]),
            _ if actual.is_down(member) && needs_all_endpoints(run) => {
                let down =
                    self.calls.iter().filter_map(|it| it.member).filter(|it| actual.is_down(*it));
                let names = draft.names(&Vec::from_iter(BTreeSet::from_iter(down)));
                if actual.has_quorum() {
                    fill(
                        "So {0} did not answer, and this command needs every endpoint. The others are still a quorum",
                        &[&names],
                    )
                } else {
                    fill("So {0} did not answer, and this command needs every endpoint", &[&names])
                }
            }
            _ if actual.is_down(member) && last.answer == Some(Answer::ConnectionRefused) => fill(
                "So nothing listened at {0}, and etcdctl had no working endpoint",
                &[&last.address],
            ),
            _ if actual.is_down(member) => fill("So {0} ended before it could answer", &[&name]),
            _ if actual.is_paused(member) => {
                fill("So {0} accepted the connection, but never read the request", &[&name])
            }
            _ if actual.has_slow_disk(member) => {
                fill("So {0} was still waiting for its disk", &[&name])
            }
            _ if !actual.has_quorum() && model.compares_logs => say(
                "So no member that could reach a quorum had a log that was new enough to be elected",
            ),
            _ if actual.supporters(member) < actual.quorum()
                && !model.only(blamed).can_serve(member) =>
            {
                fill(
                    "So {0} had only {1} of the {2} voters on its side, and a quorum needs {3}",
                    &[&name, &actual.supporters(member), &actual.voter_count(), &actual.quorum()],
                )
            }
            Some(leader) if !actual.are_linked(member, leader) => {
                fill("So {0} was cut off from the leader, {1}", &[&name, &draft.name(leader)])
            }
            _ if self.is_lost_at_leader(actual, member) => fill(
                "So the request was lost with the old leader, before {0} knew of a new one",
                &[&name],
            ),
            _ => return None,
        })
    }
}

/// `None` if the faults within `scope` do not account for the failure.
fn find_causes<'f>(
    draft: &Draft<'f>,
    run: &Run,
    calls: &[&'f Call],
    scope: Scope,
    end_us: Micros,
) -> Option<Causes<'f>> {
    let sent_us = calls.iter().find(|call| call.member.is_some())?.state.time_us;
    let last = *calls.iter().rfind(|call| call.member.is_some())?;
    let member = last.member?;
    let mut attempt =
        Attempt { run, calls, last, member, sent_us, scope, counts_lost_requests: false };

    // A wider scope admits earlier faults and faster disks.
    let start_us =
        if scope == Scope::Recovering { sent_us.saturating_sub(RECOVERY_US) } else { sent_us };
    let waited_us = end_us - sent_us;
    let slow_us = if scope == Scope::Certain {
        2 * waited_us.max(ELECTION_TIMEOUT_US)
    } else {
        waited_us / 8
    };
    let faults = faults_between(draft.facts, start_us, end_us, slow_us);
    let mut model = Model::new(draft.facts, &last.state, member, faults, end_us);
    model.is_write =
        is_write(run, last) || matches!(last.request, Request::Login { .. } | Request::OtherRead);
    model.compares_logs = scope == Scope::Stuck;

    // If the model cannot tell who would lead without a fault, the reasons that hold for any leader
    // count too.
    let for_any_leader = model.blame(&|it| attempt.fails(it));
    let for_any_leader = for_any_leader.filter(|_| model.has_leader_by_chance).unwrap_or_default();
    attempt.counts_lost_requests = for_any_leader.is_empty() || !model.has_failed_handover;
    let mut faults = model.blame(&|it| attempt.fails(it))?;
    faults.retain(|it| !for_any_leader.contains(it));
    faults.extend(for_any_leader);

    // The logs are the reason only where a quorum of voters would otherwise be available.
    model.compares_logs &= Model { compares_logs: false, ..model.clone() }.actual().has_quorum();
    let result = attempt.describe_result(draft, &model, &faults);
    let supporters = model.actual().supporters(member);
    Some(Causes { faults, result, supporters, voters: model.actual().voter_count() })
}

/// The steps of one call, up to where it got stuck.
fn tell_call<'f>(draft: &mut Draft<'f>, run: &Run, call: &'f Call) {
    let name = member_name(draft, call);
    if call.answer == Some(Answer::ConnectionRefused) {
        let text = fill("The connection to {0} was refused", &[&call.address]);
        let step = draft.step(&call.state, text).client(run, call, Tone::Lost);
        step.detail = (!needs_all_endpoints(run)).then(|| {
            say("etcdctl tries only the endpoints that it is given, by default 127.0.0.1:2379")
        });
        return;
    }

    tell_sending(draft, run, call);
    tell_proposal(draft, run, call);
    let Some(member) = call.member.filter(|_| call.proposal.is_none()) else { return };

    // The request never became an entry. This finds where it waited.
    let faults = faults_between(draft.facts, call.state.time_us, call.state.time_us, Micros::MAX);
    let model = Model::new(draft.facts, &call.state, member, faults, call.state.time_us);
    let own = &call.state.members[member];
    let text = if !can_connect(model.actual(), call) {
        let step = draft.out.steps.last_mut().expect("the request was sent");
        step.marks.clear();
        step.client(run, call, Tone::Lost).detail(say("The network dropped its packets"));
        return;
    } else if model.actual().is_paused(member) {
        fill("{0} was paused, and did not read it", &[&name])
    } else if call.answer.is_some() && call.answered_us < call.state.time_us + FORWARDING_US {
        // It was refused at once, as a change of the members can be.
        return;
    } else if own.leader == 0 {
        fill("{0} knew no leader, so the request waited there", &[&name])
    } else if needs_quorum(run, call) && !is_write(run, call) && !model.actual().can_serve(member) {
        fill("{0} could not have a quorum confirm that its data was current", &[&name])
    } else {
        return;
    };
    draft.step(&call.state, text).client(run, call, Tone::Request);
}

fn explain_wrong_address(draft: &mut Draft<'_>, run: &Run, call: &Call) {
    if let Some(line) = &run.client.endpoints_line {
        let state = draft.state_at(line.time_us);
        draft.blame_step(
            &state,
            say("You chose the endpoints with `ETCDCTL_ENDPOINTS`"),
            Some(line),
        );
    }
    let text =
        fill("No member serves clients at {0}, where etcdctl tried to connect", &[&call.address]);
    draft.main_step(&call.state, text).client(run, call, Tone::Lost);
    draft.probe(Probe::MEMBERS);
    if let Some(check) = &mut draft.out.check {
        check.text = fill(
            "`{0}`, sent to a working endpoint, shows each member's client URLs",
            &[&check.command],
        );
    }
}
