//! Explains a kubectl command. If the API server has answered, the explanation starts from that answer,
//! and from the keys that the server looked up for it. Otherwise it follows the way to etcd.

use std::collections::BTreeSet;

use timeline::facts::{Answer, Call, Connection, MemberIndex, Request, Run};
use why::model::{Hypothesis, Model, faults_between};
use why::request::{ClientMark, failed_calls, is_handshake};
use why::unavailable::can_connect;
use why_data::Effect;
use world_view::kubernetes::storage::Lookup;

use crate::history::{self, History, Wanted};
use crate::machines::routes::{self, API_SERVER_FLAGS, KUBECTL_FLAGS};
use crate::machines::{API_SERVER, Program, data, encryption};
use crate::{
    Cause, Diagnosis, Probe, Sentence, Tone, code, command, control_plane, etcdctl, fill, quota,
    quote, say, servers,
};

const UNAUTHORIZED: u32 = 401;
const FORBIDDEN: u32 = 403;
const NOT_FOUND: u32 = 404;
/// A command such as `get all` has many requests, and only this many are followed.
const QUERIES_MAX: usize = 12;

/// One request of kubectl, with the API server that served it.
#[derive(Clone, Copy)]
pub(crate) struct Query<'f> {
    pub(crate) server: Program<'f>,
    pub(crate) lookup: &'f Lookup,
}

impl<'f> Query<'f> {
    fn all_of(kubectl: Program<'f>) -> Vec<Query<'f>> {
        let run = kubectl.run;
        let span = run.began_us..=run.ended_us.unwrap_or(u64::MAX);
        let servers = kubectl.machine.all.iter().filter_map(|it| it.service(API_SERVER));
        let queries = servers.flat_map(|server| {
            let lookups = &server.machine.inspection().storage.lookups;
            lookups.iter().map(move |lookup| Query { server, lookup })
        });
        let mut seen = BTreeSet::new();
        let is_own = |it: &Query<'f>| {
            span.contains(&it.lookup.time_us)
                && it.lookup.machine == kubectl.machine.name()
                && seen.insert((&it.lookup.method, &it.lookup.key))
        };
        queries.filter(is_own).take(QUERIES_MAX).collect()
    }

    pub(crate) fn wanted(self) -> Wanted<'f> {
        Wanted { key: self.lookup.key.as_bytes(), is_prefix: self.lookup.key.ends_with('/') }
    }

    /// The namespace and the name, as far as the request has them.
    pub(crate) fn path(self) -> &'f str {
        &self.lookup.key[self.lookup.directory.len()..]
    }
}

/// `/registry`, unless the server has another prefix.
pub(crate) fn root(server: Program<'_>) -> &str {
    Some(server.value("etcd-prefix").trim_end_matches('/'))
        .filter(|it| !it.is_empty())
        .unwrap_or("/registry")
}

fn member_of(server: Program<'_>) -> Option<MemberIndex> {
    routes::reached_members(server, &API_SERVER_FLAGS).next()
}

fn history_of<'f, 'k>(server: Program<'f>, key: &'k str) -> History<'f, 'k> {
    let wanted = Wanted { key: key.as_bytes(), is_prefix: key.ends_with(['/', '.']) };
    History::new(server.machine.all, member_of(server), wanted, u64::MAX)
}

pub(crate) fn explain<'f>(draft: &mut Diagnosis<'_, 'f>, run: &'f Run, program: Program<'f>) {
    let failed = failed_calls(run);
    let routes = || routes::explain_routes(program, &KUBECTL_FLAGS);
    let Some(call) = failed.last().copied().filter(|_| run.code != Some(0)) else {
        let is_rejected = run.calls.back().is_some_and(|it| {
            is_handshake(it) || it.answer == Some(Answer::Http { status: UNAUTHORIZED })
        });
        if !(run.code != Some(0) && is_rejected && draft.tell(routes())) {
            explain_answer(draft, run, program);
        }
        return;
    };

    let error = &program.run.error;
    let end_us = run.ended_us.unwrap_or(call.answered_us);
    let is_refused = call.answer == Some(Answer::ConnectionRefused);
    let mut is_explained = draft.tell(encryption::explain_unreadable(program))
        || tell_known_error(draft, program)
        || draft.tell(routes());
    if !is_explained
        && (tell_static_pod(draft, program, &Query::all_of(program))
            || etcdctl::explain_tls(draft, run, &failed))
    {
        return;
    }

    // The faults of the past count where the present explains nothing.
    let past = (!is_explained).then(|| {
        tell_faults(draft, run, call)
            .or_else(|| why::alarms::tell_quota(draft, end_us).filter(|_| !is_refused))
    });
    if let Some(result) = past.flatten() {
        draft.main_step(&call.state, result);
        quota::tell_way_out(draft, None);
        is_explained = true;
    }

    let server = program.value("server").rsplit('/').next();
    let address = code(server.filter(|it| it.contains(':')).unwrap_or(&call.address));
    let text = match call.answer {
        Some(Answer::ConnectionRefused) => fill("No API server was listening at {0}", &[&address]),
        Some(Answer::Http { status }) => {
            fill("The API server answered with HTTP status {0}", &[&status])
        }
        _ => fill("The API server at {0} did not answer", &[&address]),
    };
    let state = draft.state_at(end_us);
    let step = draft.main_step(&state, text).client(run, call, Tone::Refused);
    step.detail = (!error.is_empty()).then(|| fill("The error: `{0}`", &[&code(error)]));
    if !is_explained {
        draft.cannot_tell(say(
            "The lab finds nothing broken on the way to etcd now, so it cannot tell why",
        ));
    }

    // The record does not follow a write of the API server into etcd.
    let may_write = |it: &&Call| {
        it.request == Request::Http { is_write: true }
            && it.answer != Some(Answer::ConnectionRefused)
    };
    if Cause::NoSpace.is_in(error) {
        draft.out.effect = Some((Effect::No, say("No: it was refused")));
    } else if failed.iter().any(may_write) {
        // The first attempt may still take effect.
        draft.plan().skips_retry = true;
        draft.out.effect = Some((Effect::Undecided, say("The lab cannot tell")));
    }
    if draft.out.check.is_none() {
        draft.probe(Probe::CONTAINERS);
    }
}

/// An error of the server that is about the request or the stored value, and not about etcd's health.
fn tell_known_error<'f>(draft: &mut Diagnosis<'_, 'f>, kubectl: Program<'f>) -> bool {
    let error = &kubectl.run.error;
    let own = [Cause::RequestTooLarge, Cause::FutureResourceVersion, Cause::CorruptObject];
    let Some(cause) = own.into_iter().find(|it| it.is_in(error)) else { return false };
    let queries = Query::all_of(kubectl);
    let writes = draft.facts.writes.iter();
    let mut changes =
        writes.flat_map(|fact| fact.write.changes.iter().map(move |it| (fact, &it.key)));
    let direct = changes.rfind(|(_, key)| queries.iter().any(|it| it.wanted().has(key)));
    if let Some((fact, key)) = direct.filter(|_| cause == Cause::CorruptObject) {
        let text = fill("You changed or deleted `{0}` directly in etcd", &[&quote(key)]);
        draft.blame_step(&fact.state, text, fact.line());
    }
    draft.conclude_all(cause.sentence());
    true
}

fn explain_answer<'f>(draft: &mut Diagnosis<'_, 'f>, run: &Run, program: Program<'f>) {
    let state = draft.state_at(run.ended_us.unwrap_or(run.began_us));
    let has_failed = run.code != Some(0);
    let error = code(&program.run.error);
    let Some(call) = run.calls.iter().rfind(|call| !is_handshake(call)) else {
        let text =
            say("kubectl ended without a request to the API server, so etcd was not involved");
        draft.main_step(&state, text);
        draft.conclude_all(has_failed.then(|| fill("The error: `{0}`", &[&error])));
        draft.tell_tip(Some(program));
        return;
    };
    let queries = Query::all_of(program);
    let refusal = run.calls.iter().rev().filter(|_| has_failed).find_map(|it| match it.answer {
        Some(Answer::Http { status: status @ 400.. }) => Some(status),
        _ => None,
    });
    let unknown_resource = Cause::UnknownResource.subject(&program.run.error);
    let has_data = unknown_resource.is_none() && refusal.is_none_or(|it| it == NOT_FOUND);
    if has_data
        && (history::tell_split(draft, queries.first().and_then(|it| member_of(it.server)))
            || tell_static_pod(draft, program, &queries))
    {
        return;
    }

    let is_missing = refusal == Some(NOT_FOUND) || program.run.has_found_nothing;
    let text = match refusal {
        _ if unknown_resource.is_some() => fill("{0} reported `{1}`", &[&program.name, &error]),
        Some(NOT_FOUND) => fill("The API server has no such object: `{0}`", &[&error]),
        Some(status) => fill(
            "The API server refused the request with HTTP status {0}: `{1}`",
            &[&status, &error],
        ),
        None if is_missing => say("The API server found no object that matches the request"),
        None => say("The API server answered kubectl's requests"),
    };
    draft.main_step(&state, text).client(run, call, Tone::Reply);

    // The old data would let the user in again, but need not have the object.
    draft.plan().skips_retry |= refusal == Some(FORBIDDEN);
    let server = queries.first().map(|it| it.server);
    let server = server.or_else(|| routes::reached_server(program, &KUBECTL_FLAGS));
    let mut tell_lost = |key: &str| server.is_some_and(|it| tell_lost_object(draft, it, key));
    let is_explained = match unknown_resource.and_then(|it| it.split(['"', '.']).next()) {
        Some(name) => tell_lost(&format!("apiextensions.k8s.io/customresourcedefinitions/{name}.")),
        None if refusal == Some(FORBIDDEN) => tell_lost("clusterrolebindings/"),
        None if has_data => queries.iter().any(|it| tell_result(draft, *it, is_missing)),
        None => false,
    };
    if !is_explained && has_failed && refusal.is_none() && unknown_resource.is_none() {
        command::quote_error(draft, program);
    } else if !is_explained
        && !draft.tell_rule(program)
        && refusal.is_some_and(|it| it != NOT_FOUND)
    {
        draft.cannot_tell(say("The lab cannot tell more than that"));
    }
}

/// Tells that objects below the server's prefix were lost with etcd's data, or with its settings.
fn tell_lost_object<'f>(draft: &mut Diagnosis<'_, 'f>, server: Program<'f>, path: &str) -> bool {
    let machines = draft.machines;
    let etcd = member_of(server).and_then(|at| machines.member_program(at));
    let mut events = machines.iter().flat_map(|it| &it.inspection().storage.events);
    let has_existed = events.any(|it| it.exists && it.key.contains(&format!("/{path}")));
    history_of(server, &format!("{}/{path}", root(server))).tell_loss(draft)
        || draft
            .tell(etcd.filter(|_| has_existed).and_then(|it| data::explain_other_keys(server, it)))
}

/// Tells what has shaped the result of one request. Returns false if it is just what was written.
fn tell_result<'f>(draft: &mut Diagnosis<'_, 'f>, query: Query<'f>, is_missing: bool) -> bool {
    let Query { server, lookup } = query;
    if lookup.method == "POST" {
        let namespace =
            format!("{}/namespaces/{}", root(server), query.path().trim_end_matches('/'));
        return is_missing && history_of(server, &namespace).tell_absence(draft);
    } else if lookup.method != "GET" && !is_missing {
        return false;
    }

    // Only a list comes from the cache.
    let history = history_of(server, &lookup.key);
    let stored = history.stored_keys();
    let storage = &server.machine.inspection().storage;
    let cached =
        storage.cached.iter().map(|it| it.key.as_bytes()).filter(|it| query.wanted().has(it));
    let is_cached = query.wanted().is_prefix && storage.caches.contains(&lookup.directory);
    let differs = if is_missing {
        !stored.is_empty() && cached.count() == 0
    } else {
        stored != cached.collect()
    };
    if is_cached && differs && draft.tell(data::explain_stale_cache(server)) {
        return true;
    }

    let relative = lookup.key.get(root(server).len() + 1..).unwrap_or_default();
    if !is_missing || !stored.is_empty() && !lookup.has_selector {
        return history.tell_loss(draft) || draft.tell(control_plane::explain_workloads(query));
    } else if !stored.is_empty() {
        let text = fill(
            "There are objects under `{0}`, but none matches the selector",
            &[&code(&lookup.key)],
        );
        draft.conclude(text);
    } else if !history.tell_absence(draft)
        && !tell_lost_object(draft, server, relative)
        && !draft.tell(control_plane::explain_workloads(query))
    {
        draft.conclude(
            describe_elsewhere(query).unwrap_or_else(|| query.wanted().describe_unwritten()),
        );
    }
    true
}

/// The objects that a request may have meant: those in other namespaces, or one with a similar name.
fn describe_elsewhere(query: Query<'_>) -> Option<Sentence> {
    let directory = &query.lookup.directory;
    let keys = history_of(query.server, directory).stored_keys();
    let paths = keys.iter().filter_map(|it| str::from_utf8(&it[directory.len()..]).ok());
    let wanted = query.path().split_once('/').map_or("", |(_, name)| name);
    let namesakes = paths.clone().filter_map(|it| it.split_once('/'));
    let namesakes = namesakes.filter(|(_, name)| wanted.is_empty() || *name == wanted);
    let namespaces = BTreeSet::from_iter(namesakes.map(|(namespace, _)| namespace));
    if !namespaces.is_empty() && query.path().contains('/') {
        return Some(fill(
            "It looked only under `{0}`. The request would match in these namespaces, which need `-n` or `-A`: {1}",
            &[&code(&query.lookup.key), &code(&Vec::from_iter(namespaces).join(", "))],
        ));
    }
    let is_similar =
        |it: &&str| it.starts_with(query.path()) || strsim::levenshtein(it, query.path()) <= 2;
    Some(fill("There is `{0}`", &[&code(paths.clone().find(is_similar)?)]))
}

/// Blames the faults that kept kubectl from the API server, or the API server from etcd.
fn tell_faults<'f>(draft: &mut Diagnosis<'_, 'f>, run: &Run, call: &'f Call) -> Option<Sentence> {
    let machine = call.connection?.to;
    let all = || MemberIndex::of(&call.state.members);
    // A stacked API server uses only its own machine's member, and any other all of them.
    let own: Vec<MemberIndex> =
        all().filter(|at| draft.facts.members[*at].machine == machine).collect();
    let members = if own.is_empty() { all().collect() } else { own };
    let end_us = run.ended_us.unwrap_or(call.answered_us);
    let faults = faults_between(draft.facts, run.began_us, end_us, 10_000_000);
    let mut model = Model::new(draft.facts, &call.state, *members.first()?, faults, end_us);
    model.is_write = true;
    let has_etcd = |hypothesis: Hypothesis<'_, '_, '_>| {
        let reaches = |at: MemberIndex| {
            let to = draft.facts.members[at].machine;
            hypothesis.can_connect(Connection { from: machine, to, port: routes::CLIENT_PORT })
        };
        members.iter().any(|at| reaches(*at) && hypothesis.can_serve(*at))
    };
    let blamed =
        model.blame(&|it| !can_connect(it, call) || !has_etcd(it)).filter(|it| !it.is_empty())?;
    let result = if can_connect(model.actual(), call) {
        say("So the API server had no working etcd, where it keeps all objects")
    } else {
        fill("So the request never reached {0}", &[&call.address])
    };
    draft.blame(&blamed);
    draft.tell_repairs(&blamed, end_us);
    Some(result)
}

/// Explains a command that is about the mirror of a static pod. Returns false for any other.
fn tell_static_pod(
    draft: &mut Diagnosis<'_, '_>,
    kubectl: Program<'_>,
    queries: &[Query<'_>],
) -> bool {
    let mirrors = queries.iter().filter(|it| it.lookup.directory.ends_with("/pods/"));
    let mut servers = mirrors.filter_map(|it| {
        servers::static_pods(kubectl.machine.all).find(|(path, _)| path == it.path())
    });
    let Some((_, server)) = servers.next() else { return false };
    let changes_it =
        queries.iter().any(|it| ["DELETE", "PATCH", "PUT"].contains(&&*it.lookup.method));
    if changes_it {
        let text = fill(
            "This pod only mirrors a static pod, so changing or deleting it does not touch {0}. The kubelet runs that from `{1}`: edit the file, or move it away and back for a restart",
            &[&server.label(), &code(&server.manifest_path())],
        );
        let now = &draft.facts.now;
        draft.main_step(now, text);
    } else if kubectl.run.has_failed() && server.is_running() {
        return false;
    } else {
        servers::explain_server(draft, server, kubectl.run.verb() == "logs");
    }
    true
}
