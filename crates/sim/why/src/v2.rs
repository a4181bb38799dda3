//! Explains etcdctl's requests to the v2 API, whose keys and users are apart from those of v3.

use timeline::facts::{Call, Run};

use crate::draft::{Draft, Probe};
use crate::request::{ClientMark, failed_calls, member_name, tell_proposal, tell_sending};
use crate::{fill, keys, say, unavailable};
use why_data::Tone;
use why_data::markup::quote;

/// Blames the line that chose the API version, if one did.
pub fn tell_api_choice(draft: &mut Draft<'_>, run: &Run) {
    if let Some(line) = &run.client.api_line {
        let state = draft.state_at(line.time_us);
        draft.blame_step(&state, say("You chose the API version with `ETCDCTL_API`"), Some(line));
    }
}

pub fn explain<'f>(draft: &mut Draft<'f>, run: &'f Run, call: &'f Call, status: u32) {
    if status >= 500 {
        return unavailable::explain(draft, run, &failed_calls(run));
    }

    let name = member_name(draft, call);
    let serves_v2 = call.member.is_none_or(|at| draft.facts.members[at].serves_v2);
    let operand = run.client.operand.as_bytes();
    let history = keys::history(draft.facts, operand, call.state.time_us);
    let is_in_v3 = history.last().is_some_and(keys::KeyVersion::exists);

    let state = draft.state_at(call.answered_us);
    let text = match status {
        404 if !serves_v2 => fill(
            "etcdctl used the v2 API, which {0} does not serve. It needs `--enable-v2` in etcd 3.4 and 3.5, and is gone from 3.6 on",
            &[&name],
        ),
        404 if is_in_v3 => fill(
            "`{0}` was written with the v3 API, whose keys the v2 API cannot see",
            &[&quote(operand)],
        ),
        ..400 | 404 if run.client.verb == "ls" && keys::has_only_v3_keys(draft.facts) => fill(
            "{0} has no keys in its v2 store. All were written with the v3 API, and only `ETCDCTL_API=3` shows them",
            &[&name],
        ),
        _ if status == 401 => say(
            "The v2 API has authentication enabled, and the request had no user who may do this. Pass `--username NAME:PASSWORD`. The users of v3 do not count there",
        ),
        ..400 => fill("{0} served the request with the v2 API", &[&name]),
        _ => fill("{0} refused the v2 request with HTTP status {1}", &[&name, &status]),
    };

    if status == 404 && (is_in_v3 || !serves_v2) {
        tell_api_choice(draft, run);
        draft.probe(Probe::VERSION);
    }
    tell_sending(draft, run, call);
    tell_proposal(draft, run, call);
    let tone = if status < 400 { Tone::Reply } else { Tone::Refused };
    draft.main_step(&state, text).client(run, call, tone);

    if status >= 400 && is_in_v3 || run.code != Some(0) && keys::has_only_v3_keys(draft.facts) {
        draft.conclude(if run.client.verb == "ls" && serves_v2 && !is_in_v3 {
            say("v3 has no `ls`. There, `get / --prefix --keys-only` lists the keys below `/`")
        } else {
            say("etcdctl sees the keys of v3 only with `ETCDCTL_API=3`")
        });
        draft.probe(Probe::VERSION);
    }
}
