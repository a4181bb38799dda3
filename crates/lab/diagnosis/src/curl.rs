//! Explains a request of curl: its route, or the mistakes that people make with etcd's HTTP gateway.

use std::collections::BTreeSet;

use why::{access, keys};

use crate::history::Wanted;
use crate::machines::routes::{self, CURL_FLAGS};
use crate::machines::{Program, tls};
use crate::{Cause, Diagnosis, Facts, Sentence, Values, code, fill, quote, say};

/// Returns false if nothing is known.
pub(crate) fn explain(draft: &mut Diagnosis<'_, '_>, program: Program<'_>) -> bool {
    let run = program.run;
    let status = run.http_status;
    let target = run.operands().first().map_or("", String::as_str);
    let may_be_route = status == 0 || status >= 500 || Cause::SecurePort.is_in(&run.http_error);
    if may_be_route && draft.tell(routes::explain_routes(program, &CURL_FLAGS)) {
        let metrics = routes::reached_server(program, &CURL_FLAGS)
            .map_or("", |it| it.value("listen-metrics-urls"));
        if target == "/metrics" && !metrics.is_empty() {
            draft.conclude(fill(
                "The member also serves its metrics at {0}, from `--listen-metrics-urls`, where an `http` URL needs no certificate", &[&code(metrics)]));
        }
        return true;
    } else if status == 0 {
        return false;
    }

    let state = draft.state_at(run.ended_us.unwrap_or(run.began_us));
    let member =
        routes::reached_members(program, &CURL_FLAGS).next().map(|at| &draft.facts.members[at]);
    let server = routes::reached_server(program, &CURL_FLAGS).filter(|_| status == 503);
    if draft.tell(server.and_then(tls::explain_gateway)) {
        return true;
    }
    let is_full = member.is_some() && (status >= 500 || Cause::NoSpace.is_in(&run.http_error));
    if is_full && let Some(result) = why::alarms::tell_quota(draft, state.time_us) {
        draft.main_step(&state, result);
        crate::quota::tell_way_out(draft, Some(program));
        return true;
    }

    let values: Values<'_> = &[&code(target), &status, &code(&run.http_error)];
    let text = match &*run.http_error {
        "" => {
            fill("The server answered curl's request for `{0}` with HTTP status {1}", &values[..2])
        }
        _ => {
            fill("The server answered curl's request for `{0}` with HTTP status {1}: `{2}`", values)
        }
    };
    draft.main_step(&state, text);
    let reason = match member {
        Some(member) if status == 404 && target.starts_with("/v2/") && !member.serves_v2 => {
            Some(fill(
                "curl asked for the v2 API, which {0} does not serve. It needs `--enable-v2` in etcd 3.4 and 3.5, and is gone from 3.6 on. The v3 API is under `/v3/`",
                &[&member.name],
            ))
        }
        Some(_) => describe_key(draft.facts, program, target)
            .or_else(|| gateway_mistake(program, target))
            .or_else(|| program.describe_error()),
        None if routes::is_peer_port(program, &CURL_FLAGS) => {
            Some(say("That is a peer port, which is only for the other members"))
        }
        None => None,
    };
    let key = program.value("gateway-key").as_bytes();
    let is_one_key = body_field(program, "range_end").is_none();
    if status == 200
        && target.ends_with("range")
        && is_one_key
        && !key.is_empty()
        && keys::history(draft.facts, key, state.time_us).is_empty()
        && crate::reads::tell_near_miss(draft, Wanted { key, is_prefix: false }, state.time_us)
        && !key.ends_with(b"\n")
    {
        draft.conclude(say("The gateway selects a prefix with `range_end`, which is the prefix with its last byte increased by one"));
    }
    match reason {
        Some(reason) => draft.conclude(reason),
        None if status >= 400 => draft.cannot_tell(say("The lab cannot tell more than that")),
        None => {}
    }
    true
}

/// A string field of a request's JSON body.
fn body_field<'m>(curl: Program<'m>, name: &str) -> Option<&'m str> {
    curl.value("data").split_once(&format!("\"{name}\""))?.1.split('"').nth(1)
}

/// The key is in the other API's store, or is not for this user.
fn describe_key(facts: &Facts, curl: Program<'_>, target: &str) -> Option<Sentence> {
    let time_us = curl.run.began_us;
    if target.starts_with("/v2/keys")
        && curl.run.http_status < 300
        && access::is_auth_enabled(facts)
    {
        return Some(say("You enabled authentication for v3, which does not protect the v2 API"));
    }
    if let Some(path) = target
        .strip_prefix("/v2/keys")
        .filter(|_| curl.run.http_status == 404 || keys::has_only_v3_keys(facts))
    {
        let path = path.split('?').next()?.trim_matches('/').as_bytes();
        let keys = keys::known_keys(facts, time_us);
        let key =
            keys.into_iter().find(|it| it.strip_prefix(b"/").unwrap_or(it).starts_with(path))?;
        return Some(fill(
            "`{0}` was written with the v3 API, whose keys the v2 API cannot see",
            &[&quote(key)],
        ));
    }

    let key = Some(curl.value("gateway-key").as_bytes()).filter(|it| !it.is_empty())?;
    if curl.run.http_status == 200 && target.ends_with("/range") {
        let is_missing = !keys::known_keys(facts, time_us).contains(&key);
        return keys::v2_write(facts, key, time_us).filter(|_| is_missing).map(|_| {
            fill(
                "`{0}` was written with the v2 API, whose keys the v3 API cannot see",
                &[&quote(key)],
            )
        });
    }
    Cause::PermissionDenied.is_in(&curl.run.http_error).then_some(())?;
    // The token does not show its user, so there must be only one candidate.
    let runs = curl.machine.all.runs();
    let logins = runs.filter(|it| it.run.operands().iter().any(|it| it.ends_with("/authenticate")));
    let users = BTreeSet::from_iter(logins.filter_map(|it| body_field(it, "name")));
    let user = users.first().filter(|_| users.len() == 1)?;
    let is_one_key = body_field(curl, "range_end").is_none();
    let is_write = target.ends_with("/put") || target.ends_with("/deleterange");
    (is_write || target.ends_with("/range")).then(|| {
        access::describe_grants(&Vec::from_iter(&facts.writes), user, (key, is_one_key), is_write)
    })
}

fn gateway_mistake(curl: Program<'_>, target: &str) -> Option<Sentence> {
    let has = |cause: Cause| cause.is_in(&curl.run.http_error);
    let server = routes::reached_server(curl, &CURL_FLAGS);
    let setting = |name| server.map_or("", |it| it.value(name));
    let version = server.unwrap_or(curl).value("version");
    let is_call = ["/kv/", "/auth/", "/lease/", "/maintenance/", "/cluster/", "/watch"]
        .iter()
        .any(|it| target.contains(it));

    Some(match curl.run.http_status {
        ..300 if target.ends_with("/kv/range") => Cause::GatewayBase64.sentence()?,
        201 if target.starts_with("/v2/keys")
            && !curl.run.args.iter().any(|it| it.ends_with("PUT")) =>
        {
            say("A POST adds a numbered key to a directory. To set a key, add `-X PUT`")
        }
        ..400 => return None,
        _ if has(Cause::WrongMethod) && target.starts_with("/v3") => {
            say("The v3 gateway takes only POST requests, with the key in a JSON body")
        }
        404 if version.starts_with("3.3")
            && !target.contains("/kv/")
            && ["revoke", "timetolive", "leases"]
                .iter()
                .any(|it| target.ends_with(&format!("/lease/{it}"))) =>
        {
            say("In etcd 3.3, this call is under `/v3beta/kv/lease/`")
        }
        404 if has(Cause::FromEtcd) => return None,
        404 if target.starts_with("/v3alpha/") && !version.starts_with("3.3") => {
            say("The prefix `/v3alpha/` ended with etcd 3.3. Later releases have `/v3/`")
        }
        404 if target.starts_with("/v3/") && version.starts_with("3.3") => {
            say("etcd 3.3 has its gateway under `/v3beta/`. `/v3/` came with 3.4")
        }
        404 if is_call
            && server.is_some_and(Program::has_config_file)
            && setting("enable-grpc-gateway") != "true" =>
        {
            say(
                "With a configuration file, this release serves the gateway only if the file has `enable-grpc-gateway: true`",
            )
        }
        404 if setting("enable-grpc-gateway") == "false" => {
            say("The member runs with `--enable-grpc-gateway=false`")
        }
        404 if target.starts_with("/debug/pprof") => say("That path needs `--enable-pprof`"),
        404 if is_call => say(
            "The gateway has no such call. After the version, its paths are like `/kv/range`, `/lease/grant` and `/cluster/member/list`",
        ),
        404 if !target.starts_with("/v2/") && !is_call => say(
            "etcd has no such path. Keys are not paths in the v3 API: send a POST to `/v3/kv/range` or `/v3/kv/put`",
        ),
        _ if has(Cause::InvalidToken) && has_token_worked(curl) => say(
            "This token has worked, but the member no longer knows it. A token ends after `--auth-token-ttl`, by default 300 s, and when the member restarts. Authenticate again",
        ),
        _ if has(Cause::UserEmpty) || has(Cause::InvalidToken) => fill(
            "Authentication is enabled. The gateway needs a valid token from `/{0}/auth/authenticate` in the header `Authorization: TOKEN`, and takes neither `-u` nor a certificate's name",
            &[&code(target.split('/').nth(1)?)],
        ),
        _ => return None,
    })
}

fn has_token_worked(curl: Program<'_>) -> bool {
    let header = curl.run.args.iter().find(|it| it.to_lowercase().contains("authorization:"));
    let mut successes = curl.machine.runs().filter(|it| it.run.http_status == 200);
    header.is_some_and(|header| successes.any(|it| it.run.args.contains(header)))
}
