//! Explains a kubectl command: its kubeconfig, the API server, etcd, and the data in etcd.

use crate::diagnosis::pending;
use timeline::facts::{Answer, Call, Connection, MemberIndex, Request, Run};

use crate::diagnosis::routes::{self, API_SERVER_FLAGS, KUBECTL_FLAGS};
use crate::diagnosis::{Program, clients, code, data, encryption, kubeadm};
use crate::draft::{Draft, Probe};
use crate::model::{Hypothesis, Model, faults_between};
use crate::request::{failed_calls, is_handshake};
use crate::unavailable::can_connect;
use crate::{Effect, Sentence, Tone, access, command, fill, servers};

const NOT_FOUND: u32 = 404;
const UNAUTHORIZED: u32 = 401;

pub(crate) fn explain<'f>(draft: &mut Draft<'f>, run: &'f Run, program: Option<Program<'_>>) {
    let failed = failed_calls(run);
    let findings = program
        .filter(|_| run.code != Some(0))
        .map(|it| routes::explain_routes(it, &KUBECTL_FLAGS));
    let findings = findings.unwrap_or_default();

    if findings.is_empty() && program.is_some_and(|it| tell_static_pod(draft, it)) {
        return;
    }

    let is_rejected = run.calls.back().is_some_and(|it| {
        is_handshake(it) || it.answer == Some(Answer::Http { status: UNAUTHORIZED })
    });
    let Some(call) = failed.last().copied().filter(|_| run.code != Some(0)) else {
        if !(is_rejected && draft.tell(findings)) {
            explain_answer(draft, run, program);
        }
        return;
    };

    let end_us = run.ended_us.unwrap_or(call.answered_us);
    let is_refused = call.answer == Some(Answer::ConnectionRefused);
    let mut is_explained = draft.tell(findings)
        || draft.tell(Vec::from_iter(program.and_then(encryption::explain_unreadable)));
    if !is_explained && access::explain_tls(draft, run, &failed) {
        return;
    }

    // The faults of the past count where the present explains nothing.
    let past = (!is_explained).then(|| {
        tell_faults(draft, run, call)
            .or_else(|| crate::alarms::tell_quota(draft, end_us).filter(|_| !is_refused))
    });
    if let Some(result) = past.flatten() {
        draft.main_step(&call.state, result);
        crate::alarms::tell_way_out(draft, None);
        is_explained = true;
    }
    if program.is_some_and(|it| it.run.error().contains("request is too large")) {
        draft.conclude(fill("etcd refused the object, because it is larger than `--max-request-bytes`, by default 1.5 MiB", &[]));
        is_explained = true;
    }

    if let Some((program, rule)) =
        program.zip(program.and_then(crate::errors::describe)).filter(|_| !is_explained)
    {
        tell_direct_write(draft, &|key| {
            program.run.error().contains(key.trim_start_matches("/registry"))
        });
        draft.conclude(rule);
        is_explained = true;
    }

    let server = program.and_then(|it| it.value("server").rsplit('/').next());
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
    step.detail = program
        .map(|it| it.run.error())
        .filter(|it| !it.is_empty())
        .map(|it| fill("The error: `{0}`", &[&code(&it)]));
    if !is_explained {
        draft.cannot_tell(fill(
            "The lab finds nothing broken on the way to etcd now, so it cannot tell why",
            &[],
        ));
    }

    // The record does not follow a write of the API server into etcd.
    let may_write = |it: &&Call| {
        it.request == Request::Http { is_write: true }
            && it.answer != Some(Answer::ConnectionRefused)
    };
    if program.is_some_and(|it| it.run.error().contains("database space exceeded")) {
        draft.out.effect = Some((Effect::No, fill("No: it was refused", &[])));
    } else if failed.iter().any(may_write) {
        draft.out.effect = Some((Effect::Undecided, fill("The lab cannot tell", &[])));
    }
    if draft.out.check.is_none() {
        draft.probe(Probe::Containers);
    }
}

/// Whether a key holds one of the objects that a command asked for.
fn is_requested(program: Program<'_>, key: &str) -> bool {
    let path = program.run.target.split('?').next().unwrap_or_default();
    let names: Vec<&str> = path.split('/').collect();
    match names[..] {
        [.., "namespaces", namespace, plural] if program.run.has_found_nothing => {
            key.contains(&format!("/{plural}/")) && key.contains(&format!("/{namespace}/"))
        }
        [.., plural] if program.run.has_found_nothing => {
            key.contains(&format!("/{}/", plural.replace("nodes", "minions")))
        }
        _ => {
            let operands = program.run.operands().iter().filter_map(|it| it.rsplit('/').next());
            operands
                .chain(names.last().copied().filter(|it| program.run.error().contains(it)))
                .any(|name| key.rsplit('/').next() == Some(name))
        }
    }
}

fn explain_answer(draft: &mut Draft<'_>, run: &Run, program: Option<Program<'_>>) {
    let state = draft.state_at(run.ended_us.unwrap_or(run.began_us));
    let has_failed = run.code != Some(0);
    let Some(call) = run.calls.iter().rfind(|call| !is_handshake(call)) else {
        let error = program.filter(|_| has_failed).map(|it| code(&it.run.error()));
        let text = fill(
            "kubectl ended without a request to the API server, so etcd was not involved",
            &[],
        );
        draft.main_step(&state, text);
        draft.conclude_all(error.map(|it| fill("The error: `{0}`", &[&it])));
        draft.tell_tip(program);
        return;
    };
    let is_missing = has_failed && call.answer == Some(Answer::Http { status: NOT_FOUND })
        || program
            .is_some_and(|it| it.run.has_found_nothing || it.run.error().contains("(NotFound)"));
    let is_explained = program.is_some_and(|it| tell_data(draft, it, is_missing, has_failed));

    let error = program.map(|it| code(&it.run.error())).unwrap_or_default();
    let text = match call.answer {
        _ if is_missing && has_failed => {
            fill("The API server has no such object: `{0}`", &[&error])
        }
        _ if is_missing => fill("The API server found no object that matches the request", &[]),
        Some(Answer::Http { status: status @ 400.. }) if has_failed => fill(
            "The API server refused the request with HTTP status {0}: `{1}`",
            &[&status, &error],
        ),
        // After a restore, the kind itself may have been lost.
        _ if error.contains("have a resource type")
            && !is_explained
            && !program.is_some_and(data::has_restore) =>
        {
            draft.conclude(fill("The error: `{0}`", &[&error]));
            fill("The API server answered kubectl's requests, so etcd was not in the way", &[])
        }
        _ if has_failed => {
            if let Some(program) = program.filter(|_| !is_explained) {
                command::quote_error(draft, program);
            }
            return;
        }
        _ => fill("The API server answered kubectl's requests", &[]),
    };
    let step = if is_explained { draft.step(&state, text) } else { draft.main_step(&state, text) };
    step.client(run, call, Tone::Reply);
    draft.tell_tip(program.filter(|_| !is_explained));
    if let Some(program) = program.filter(|_| is_missing && !is_explained) {
        tell_deletion(draft, program);
    }
}

/// Tells what is wrong with the data that the API server has, or with its cache.
fn tell_data(
    draft: &mut Draft<'_>,
    program: Program<'_>,
    is_missing: bool,
    has_failed: bool,
) -> bool {
    let Some(api_server) = routes::reached_server(program, &KUBECTL_FLAGS) else { return false };
    let member = routes::reached_members(api_server, &API_SERVER_FLAGS).next();
    let Some(etcd) = member.and_then(|at| program.machine.all.member_program(at)) else {
        return false;
    };
    let is_wanted = |key: &str| is_requested(program, key);

    let mut findings = data::explain_data(etcd, is_missing.then_some(&is_wanted));
    // The old data does not have an object that was deleted from it.
    let is_deletion = |it: Program<'_>| {
        it.name == "kubectl"
            && it.run.verb() == "delete"
            && it
                .run
                .args
                .iter()
                .rfind(|it| !it.starts_with('-'))
                .is_some_and(|name| program.run.args.iter().any(|it| it.ends_with(name)))
    };
    if has_failed && program.machine.all.runs().any(is_deletion) && !data::has_restore(etcd) {
        findings.iter_mut().for_each(|it| it.fix = None);
    }
    findings.extend(data::explain_stale_cache(api_server, etcd));
    findings.extend(
        data::explain_other_keys(api_server, etcd)
            .filter(|_| is_missing || program.run.error().contains("(Forbidden)")),
    );

    if findings.is_empty() && is_missing {
        let restore = data::describe_restore(etcd).filter(|it| {
            it.1.keys.as_ref().is_some_and(|keys| !keys.iter().any(|it| is_wanted(it)))
        });
        findings.extend(restore.map(|it| it.0));
    }
    if findings.is_empty() && !has_failed {
        findings =
            [crate::servers::standing_faults(etcd), pending::explain_pending(api_server)].concat();
        findings.extend(kubeadm::describe_kept_data(etcd));
    }
    if findings.is_empty()
        && shows_workloads(program)
        && !(is_missing && has_failed)
        && find_deletion(program).is_none()
    {
        let machines = || program.machine.all.iter();
        return draft.tell(machines().flat_map(servers::diagnose_machine).collect())
            || draft.tell(machines().flat_map(|it| clients::explain_job(it, true)).collect());
    }
    let behind = |it: crate::diagnosis::Finding| {
        it.behind(&api_server.label(), crate::LinkState::Works)
            .behind(program.name, crate::LinkState::Works)
    };
    draft.tell(findings.into_iter().map(behind).collect())
}

/// The name of a missing object and its `kubectl delete`, unless it has been created again since.
fn find_deletion(program: Program<'_>) -> Option<(String, Program<'_>)> {
    let names = |it: Program<'_>| {
        let words = it
            .run
            .args
            .iter()
            .skip_while(|word| *word != it.run.verb())
            .skip(1)
            .take_while(|it| !it.starts_with('-'));
        Vec::from_iter(words.filter_map(|it| it.rsplit('/').next()).map(String::from))
    };
    let name =
        names(program).into_iter().find(|it| program.run.error().contains(&format!("\"{it}\"")));
    let name = name.or_else(|| names(program).pop())?;
    let is_about_it = |it: &Program<'_>| {
        it.name == "kubectl"
            && it.run.code == Some(0)
            && names(*it).contains(&name)
            && it.run.verb() != "get"
    };
    let last = program.machine.all.runs().filter(is_about_it).max_by_key(|it| it.run.began_us);
    Some((name, last.filter(|it| it.run.verb() == "delete")?))
}

fn tell_deletion(draft: &mut Draft<'_>, program: Program<'_>) {
    if let Some((name, deletion)) = find_deletion(program) {
        let state = draft.state_at(deletion.run.began_us);
        draft.blame_line(deletion.run.author.line());
        draft
            .step(&state, fill("You deleted `{0}`", &[&code(&name)]))
            .typed(deletion.run.author.line());
        draft.conclude_last_step();
    } else {
        tell_direct_write(draft, &|key| is_requested(program, key));
    }
}

/// Blames the faults that kept kubectl from the API server, or the API server from etcd.
fn tell_faults<'f>(draft: &mut Draft<'f>, run: &Run, call: &'f Call) -> Option<Sentence> {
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
        fill("So the API server had no working etcd, where it keeps all objects", &[])
    } else {
        fill("So the request never reached {0}", &[&call.address])
    };
    draft.blame(&blamed);
    draft.tell_repairs(&blamed, end_us);
    Some(result)
}

/// Whether a command shows a state that depends on the kubelets, the scheduler or the controllers.
fn shows_workloads(kubectl: Program<'_>) -> bool {
    let kinds = [
        "po",
        "no",
        "cs",
        "componentstatus",
        "deploy",
        "rs",
        "replicaset",
        "all",
        "ev",
        "job",
        "cronjob",
    ];
    let is_about_them = kubectl
        .run
        .operands()
        .first()
        .is_some_and(|it| kinds.iter().any(|kind| it.starts_with(kind)));
    let is_view = ["get", "describe"].contains(&kubectl.run.verb()) && !kubectl.run.has_failed();
    kubectl.run.verb() == "logs"
        || is_about_them && (is_view || kubectl.run.error().contains("timed out waiting"))
}

/// Explains a command that is about the mirror of a static pod. Returns false for any other.
fn tell_static_pod(draft: &mut Draft<'_>, kubectl: Program<'_>) -> bool {
    let mut names = kubectl.run.operands().iter().take(2);
    let Some(server) = names.find_map(|it| servers::find_static_pod(kubectl.machine.all, it))
    else {
        return false;
    };
    let has_failed = kubectl.run.has_failed();
    match kubectl.run.verb() {
        "delete" | "edit" | "patch" | "set image"
            if !has_failed || kubectl.run.error().contains("is invalid") =>
        {
            let text = fill(
                "This pod only mirrors a static pod, so changing or deleting it does not touch {0}. The kubelet runs that from `{1}`: edit the file, or move it away and back for a restart",
                &[&server.label(), &code(&server.manifest_path())],
            );
            draft.main_step(&draft.facts.now, text);
        }
        "logs" | "describe" | "get" if !has_failed && !server.machine.is_cache_stale() => {
            servers::explain_server(draft, server)
        }
        _ if has_failed && !server.is_running() => servers::explain_server(draft, server),
        _ => return false,
    }
    true
}

/// Blames the user's last change of an object's key with etcdctl.
fn tell_direct_write(draft: &mut Draft<'_>, is_wanted: &dyn Fn(&str) -> bool) {
    let writes = draft.facts.writes.iter().filter(|it| it.line().is_some());
    let mut changes = writes.flat_map(|fact| {
        fact.write.changes.iter().map(move |it| (fact, String::from_utf8_lossy(&it.key)))
    });
    if let Some((fact, key)) =
        changes.rfind(|it| it.1.starts_with("/registry/") && is_wanted(&it.1))
    {
        draft.blame_line(fact.line());
        draft
            .main_step(
                &fact.state,
                fill("You changed or deleted `{0}` directly in etcd", &[&code(&key)]),
            )
            .typed(fact.line());
    }
}
