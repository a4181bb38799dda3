//! Explains one invocation of etcdctl: its own files, its way to a member, and that member's answer.

use timeline::facts::{Answer, Call, ErrorKind, FaultKind, MemberIndex, Request, Run};
use why::request::{
    ClientMark, Failure, command_name, deciding_call, failed_calls, is_handshake, member_name,
    needs_all_endpoints, tell_answer, tell_deciding_call, tell_effect,
};
use why::v2::tell_api_choice;

use crate::machines::{Machines, Program, clients, peers, routes};
use crate::{
    Cause, Diagnosis, Probe, Tone, Values, code, command, fill, history, kubectl, quote, remarks,
    say,
};

pub(crate) fn explain_run<'f>(draft: &mut Diagnosis<'_, 'f>, run: &'f Run) {
    let command = command_name(run);
    draft.out.question = match run.code {
        Some(0) => fill("Why did `{0}` give this answer?", &[&command]),
        _ => fill("Why did `{0}` fail?", &[&command]),
    };

    let machines = draft.machines;
    let program = machines.program_of(run);
    let last = deciding_call(run);
    last.into_iter().for_each(|it| history::keep_to_cluster(draft, &it.state, it.member));
    let failing = program.filter(|_| run.code != Some(0));
    if draft.tell(failing.and_then(clients::explain_client)) {
        return;
    } else if run.client.is_kubectl {
        return match program {
            Some(program) => kubectl::explain(draft, run, program),
            None => draft.cannot_tell(say("The lab cannot tell more than that")),
        };
    }

    if let Some(program) = failing {
        note_listed_member(draft, run, program);
        draft.conclude_all(clients::describe_unused_variables(program, run));
        if remarks::tell_held_lock(draft, run, program) {
            return;
        }
    }

    let is_watching = last.is_some_and(|it| {
        matches!((&it.request, &it.answer), (Request::Watch { .. }, Some(Answer::Ok { .. })))
    });
    if let Some(program) = program.filter(|_| is_watching && run.code.is_none())
        && remarks::tell_silent_watch(draft, run, program)
    {
        return;
    } else if is_watching && run.code.is_none() {
        draft.out.question = fill("What did `{0}` do?", &[&command]);
    }

    // A request that never reached a member is explained by the machines, as they are now.
    if let Some(program) = failing.filter(|_| is_unconnected(machines, run))
        && tell_routes(draft, run, program)
    {
        if let Some(call) = last {
            tell_effect(draft, run, call);
        }

        // The machines know nothing of the listeners of members that the lab runs itself.
        let mut members = MemberIndex::of(&machines.facts.members);
        let has_programs = members.all(|at| machines.member_program(at).is_some());
        let told = has_programs.then_some(Failure::NoMember).into_iter();
        return tell_other_endpoints(draft, run, told.chain([Failure::NoAnswer]).collect());
    }
    let Some(call) = last else { return explain_without_call(draft, run, program) };
    if explain_tls(draft, run, &failed_calls(run)) {
        return tell_effect(draft, run, call);
    }

    // Any other is followed through the cluster, as it was then.
    tell_deciding_call(draft, run);
    crate::advice::tell_advice(draft, run, call, program);
    tell_other_endpoints(draft, run, vec![Failure::of(call)]);
}

/// A command that needs all of its endpoints can fail at each for another reason.
fn tell_other_endpoints<'f>(draft: &mut Diagnosis<'_, 'f>, run: &'f Run, mut told: Vec<Failure>) {
    let failed = failed_calls(run);
    if !needs_all_endpoints(run) || run.code == Some(0) || failed.is_empty() {
        return;
    }

    for call in failed.into_iter().rev().filter(|it| !is_handshake(it)) {
        let failure = Failure::of(call);
        if !told.contains(&failure) && failure != Failure::Refused(ErrorKind::TlsMismatch) {
            told.push(failure);
            tell_answer(draft, run, call);
        }
    }
    let is_answer = |it: &&Call| matches!(it.answer, Some(Answer::Ok { .. })) && !is_handshake(it);
    if let Some(call) = run.calls.iter().rfind(is_answer) {
        crate::advice::tell_alarm(draft, run, call);
    }
}

/// Starting the missing member repairs the cluster, but adding it again would still fail.
fn note_listed_member(draft: &mut Diagnosis<'_, '_>, run: &Run, program: Program<'_>) {
    // A member that is down has an old list.
    let asked = run.calls.back().and_then(|it| draft.facts.members.get(usize::from(it.member?)));
    let peers = || asked.iter().flat_map(|it| &it.peers);
    let mut urls = program.values("peer-urls");
    let listed = urls.find(|url| peers().any(|it| it.urls.iter().any(|it| it == url)));

    if let Some(url) =
        listed.filter(|_| program.run.verb() == "member add" && !run.calls.is_empty())
    {
        draft.plan().skips_retry = true;
        draft.conclude(fill(
            "The cluster already has a member with the peer URL {0}",
            &[&quote(url.as_bytes())],
        ));
    }
}

/// Whether a run failed on its way to a member: at its address, its listener or the handshake.
pub(crate) fn is_unconnected(machines: &Machines<'_>, run: &Run) -> bool {
    let Some(last) = deciding_call(run) else {
        // It has waited without a call, as for a name that does not resolve.
        return run.ended_us.is_some_and(|ended_us| ended_us > run.began_us + 1_000_000);
    };
    let is_stopped_early = |call: &Call| {
        call.member.is_none()
            || matches!(call.answer, Some(Answer::Error { kind: ErrorKind::TlsMismatch, .. }))
            || is_handshake(call)
                && !matches!(call.answer, Some(Answer::ConnectionRefused | Answer::GaveUp))
    };
    let is_refused = last.answer == Some(Answer::ConnectionRefused)
        && last.member.is_some_and(|at| machines.member_program(at).is_some());
    is_refused || is_stopped_early(last) || failed_calls(run).into_iter().any(is_stopped_early)
}

/// Tells why etcdctl's endpoints do not work now. Returns false if nothing is wrong with them.
fn tell_routes(draft: &mut Diagnosis<'_, '_>, run: &Run, program: Program<'_>) -> bool {
    let flags = routes::etcdctl_flags(program, run.client.uses_v2);
    let mut findings = if needs_all_endpoints(run) {
        routes::explain_each_route(program, &flags).concat()
    } else {
        routes::explain_routes(program, &flags)
    };
    if findings.is_empty() {
        // A client that rejects a certificate has had a successful answer.
        let rejected = run.calls.back().filter(|_| run.certificate_error.is_some());
        let addresses = failed_calls(run).into_iter().chain(rejected).map(|it| &*it.address);
        findings =
            addresses.flat_map(|it| routes::explain_advertised(program, &flags, it)).collect();
    }
    let error = run.certificate_error.as_ref().map_or(&program.run.error, |it| &it.text);
    if let Some(first) = findings.first_mut().filter(|it| it.error.is_empty()) {
        first.error.clone_from(error);
    }
    draft.tell(findings)
}

/// A handshake has failed, and the machines no longer show why. Returns false if none has.
pub(crate) fn explain_tls<'f>(
    draft: &mut Diagnosis<'_, 'f>,
    run: &'f Run,
    failed: &[&'f Call],
) -> bool {
    // A client that rejects the certificate does not finish the handshake.
    let rejection = run.certificate_error.as_ref().filter(|_| run.code != Some(0));
    let hello = run.calls.iter().rfind(|it| it.request == Request::TlsHello);
    let rejected = hello.zip(rejection).map(|(call, it)| (call, it.is_expired, &it.text));
    let refused = failed.iter().find_map(|call| match &call.answer {
        Some(Answer::Error {
            kind: kind @ (ErrorKind::TlsMismatch | ErrorKind::TlsAlert | ErrorKind::TlsExpired),
            text,
        }) => Some((*call, *kind == ErrorKind::TlsExpired, text)),
        _ => None,
    });
    let Some((call, is_expired, error)) = rejected.or(refused) else { return false };

    let machine = call.connection.filter(|_| rejected.is_none()).map_or(run.machine, |it| it.to);
    let time_us = call.state.time_us;
    let clocks = draft.facts.faults.iter().filter(|it| {
        is_expired && it.overlaps(time_us, time_us) && it.kind == FaultKind::Clock { machine }
    });
    draft.blame(&Vec::from_iter(clocks));
    let values: Values<'_> = &[&member_name(draft, call), &call.address];
    let text = match call.request {
        _ if rejected.is_some() => {
            fill("The client did not accept the certificate of {0}", &values[..1])
        }
        Request::TlsFinished { .. } => {
            fill("{0} did not accept the client's certificate", &values[..1])
        }
        Request::TlsHello => fill("The client used TLS, but {0} serves plain HTTP at {1}", values),
        _ => fill("{0} requires TLS at {1}, but the client did not use it", values),
    };
    let step = draft.main_step(&call.state, text).client(run, call, Tone::Refused);
    step.detail(fill("The error: `{0}`", &[error]));
    draft.probe(Probe::CERTIFICATE);
    true
}

pub(crate) fn explain_without_call(
    draft: &mut Diagnosis<'_, '_>,
    run: &Run,
    program: Option<Program<'_>>,
) {
    let state = draft.state_at(run.began_us);
    if run.client.is_for_other_api && run.code != Some(0) {
        tell_api_choice(draft, run);
        let command = command_name(run);
        let text = if run.client.uses_v2 {
            fill("etcdctl used the v2 API, but this form of `{0}` belongs to v3", &[&command])
        } else {
            fill("etcdctl used the v3 API, but this form of `{0}` belongs to v2", &[&command])
        };
        draft
            .main_step(&state, text)
            .detail(say("Each API version has its own commands and its own keys"));
        draft.tell_tip(program);
        return draft.probe(Probe::VERSION);
    }

    let has_waited = run.ended_us.is_some_and(|ended_us| ended_us > run.began_us + 1_000_000);
    if let Some(program) = program.filter(|_| run.code == Some(0)) {
        command::explain_offline(draft, program);
    } else if has_waited {
        draft.cannot_tell(say(
            "etcdctl waited, but never called a member. Check the host names of its endpoints",
        ));
    } else if let Some(program) = program.filter(|it| !it.run.error.is_empty()) {
        explain_rejection(draft, run, program);
    } else if draft.tell_tip(program) {
        draft.step(&state, say("etcdctl called no member"));
    } else {
        draft.cannot_tell(say("etcdctl called no member"));
    }
}

/// etcdctl has found a fault in its own arguments.
fn explain_rejection(draft: &mut Diagnosis<'_, '_>, run: &Run, program: Program<'_>) {
    let state = draft.state_at(run.began_us);
    let error = &program.run.error;
    let text =
        fill("etcdctl itself rejected the command, and called no member: `{0}`", &[&code(error)]);
    draft.main_step(&state, text);
    let has_rule = draft.tell_rule(program);

    let words = program.run.operands();
    if Cause::ArgumentCount.is_in(error) && words.len() > 1 {
        draft.conclude(fill("It got these arguments: `{0}`. A flag begins with two plain hyphens, and has no space after its `=`", &[&code(&words.join(", "))]));
    } else if let Some(line) =
        run.client.endpoints_line.as_ref().filter(|_| Cause::SeveralEndpoints.is_in(error))
    {
        let text = say("You chose the endpoints with `ETCDCTL_ENDPOINTS`");
        draft.blame_step(&state, text, Some(line));
    } else if Cause::MissingArgument.is_in(error)
        && program.shell_line().is_some_and(|it| it.has_empty_substitution)
    {
        // A search for a member's name finds nothing until that member has joined.
        draft.conclude(say("The command in `$(…)` printed nothing"));
        let findings = peers::explain_unjoined(draft.machines);
        draft.tell(findings.into_iter().map(|it| it.with_fix(None)));
    } else if !has_rule {
        draft.cannot_tell(say("The lab cannot tell more than that"));
    }
}
