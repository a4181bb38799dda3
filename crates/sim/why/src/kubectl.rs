//! Explains a kubectl command, as far as etcd is the cause.

use primitives::Micros;
use timeline::facts::{Answer, Call, Fault, FaultKind, Request, Run};

use crate::draft::{Draft, Probe};
use crate::model::{Hypothesis, Model, faults_between};
use crate::request::{failed_calls, is_handshake};
use crate::unavailable::can_connect;
use crate::{Effect, Sentence, Tone, access, fill, keys};

/// The kubelet waits up to five minutes before it restarts a container that keeps failing.
const BACK_OFF_US: Micros = 300_000_000;

pub(crate) fn explain<'f>(draft: &mut Draft<'f>, run: &'f Run) {
    let failed = failed_calls(run);
    if access::explain_tls(draft, run, &failed) {
        return;
    }
    let Some(call) = failed.last().copied().filter(|_| run.code != Some(0)) else {
        return explain_answer(draft, run);
    };
    let end_us = run.ended_us.unwrap_or(call.answered_us);
    let is_refused = call.answer == Some(Answer::ConnectionRefused);
    let result = tell_faults(draft, run, call, 0)
        .or_else(|| tell_edit(draft, run, call))
        .or_else(|| keys::tell_quota(draft, end_us).filter(|_| !is_refused))
        .or_else(|| tell_faults(draft, run, call, BACK_OFF_US).filter(|_| is_refused));
    let text = match call.answer {
        Some(Answer::ConnectionRefused) => {
            fill("No API server was listening at {0}", &[&call.address])
        }
        Some(Answer::Http { status }) => {
            fill("The API server answered with HTTP status {0}", &[&status])
        }
        _ => fill("The API server at {0} did not answer", &[&call.address]),
    };
    let state = draft.state_at(end_us);
    if let Some(result) = &result {
        draft.main_step(&call.state, result.clone());
    }
    draft.main_step(&state, text).client(run, call, Tone::Refused);
    if result.is_none() {
        draft.cannot_tell(fill(
            "No fault of etcd accounts for that, so the lab cannot tell why",
            &[],
        ));
    }
    let may_write = |it: &&Call| {
        it.request == Request::Http { is_write: true }
            && it.answer != Some(Answer::ConnectionRefused)
    };
    if failed.iter().any(may_write) {
        draft.out.effect = Some((Effect::Undecided, fill("The lab cannot tell", &[])));
    }
    if is_refused || result.is_none() {
        draft.probe(Probe::Containers);
    }
}

fn explain_answer(draft: &mut Draft<'_>, run: &Run) {
    let state = draft.state_at(run.ended_us.unwrap_or(run.began_us));
    let Some(call) = run.calls.iter().rfind(|call| !is_handshake(call)) else {
        draft.main_step(
            &state,
            fill(
                "kubectl ended without a request to the API server, so etcd was not involved",
                &[],
            ),
        );
        return;
    };
    let text = match call.answer {
        Some(Answer::Http { status: status @ 400.. }) => fill(
            "The API server itself refused the request with HTTP status {0}. Its message names the reason",
            &[&status],
        ),
        _ => fill("The API server answered kubectl's requests, so etcd was not in the way", &[]),
    };
    draft.main_step(&state, text).client(run, call, Tone::Reply);
}

/// Blames the faults that kept kubectl from the API server, or the API server from etcd, also if
/// they were repaired up to `look_back_us` earlier.
fn tell_faults<'f>(
    draft: &mut Draft<'f>,
    run: &Run,
    call: &'f Call,
    look_back_us: Micros,
) -> Option<Sentence> {
    let (machine, _) = call.socket?;
    if look_back_us > 0 && call.answer != Some(Answer::ConnectionRefused) {
        return None;
    }
    let all = || 0..call.state.members.len() as u16;
    // A stacked API server uses only its own machine's member, and any other all of them.
    let own: Vec<u16> =
        all().filter(|at| draft.facts.members[usize::from(*at)].machine == machine).collect();
    let members = if own.is_empty() { all().collect() } else { own };
    let end_us = run.ended_us.unwrap_or(call.answered_us);
    let faults =
        faults_between(draft.facts, run.began_us.saturating_sub(look_back_us), end_us, 10_000_000);
    let mut model = Model::new(draft.facts, &call.state, *members.first()?, faults, end_us);
    model.is_write = true;
    let has_etcd = |hypothesis: Hypothesis<'_, '_, '_>| {
        let reaches = |at: u16| {
            hypothesis.can_connect((machine, draft.facts.members[usize::from(at)].machine), 2379)
        };
        members.iter().any(|at| reaches(*at) && hypothesis.can_serve(*at))
    };
    let blamed = model.blame(&|it| !can_connect(it, run, call) || !has_etcd(it))?;
    let result = if look_back_us > 0 {
        fill(
            "The API server failed without etcd, and the kubelet waits before it starts it again",
            &[],
        )
    } else if !can_connect(model.actual(), run, call) {
        fill("So the request never reached {0}", &[&call.address])
    } else {
        fill("So the API server had no working etcd, where it keeps all objects", &[])
    };
    draft.blame(&blamed);
    draft.tell_repairs(&blamed, end_us);
    if look_back_us > 0 {
        draft.conclude(fill("That has been repaired since", &[]));
    }
    Some(result)
}

/// Blames the changes of the API server's manifest since kubectl last worked.
fn tell_edit<'f>(draft: &mut Draft<'f>, run: &Run, call: &Call) -> Option<Sentence> {
    let earlier =
        draft.facts.runs.iter().filter(|it| it.client.is_kubectl && it.began_us < run.began_us);
    let worked = earlier.rev().find(|it| it.code == Some(0) && !it.calls.is_empty());
    // The kubelet takes up to twenty seconds to notice a change.
    let since_us = worked.map_or(0, |it| it.began_us.saturating_sub(20_000_000));
    let is_cause = |it: &&Fault| {
        let is_own = matches!(it.kind, FaultKind::Edit { machine, is_api_server: true, .. } if Some(machine) == call.socket.map(|it| it.0));
        is_own && (since_us..run.began_us).contains(&it.state.time_us)
    };
    let edits: Vec<&Fault> = draft.facts.faults.iter().filter(is_cause).collect();
    edits.first()?;
    draft.blame(&edits);
    draft.probe(Probe::Containers);
    Some(fill(
        "The kubelet replaces a static pod when its manifest changes, and the API server has not come back",
        &[],
    ))
}
