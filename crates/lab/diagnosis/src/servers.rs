//! Tells whether the servers work, for the commands with which people start them or look at them:
//! `systemctl`, `journalctl`, `crictl`, and kubectl's views of pods and nodes.

use crate::command::quote_error;
use crate::machines::{API_SERVER, ETCD, Finding, KUBELET, Machine, Machines, Program};
use crate::machines::{
    clients, data, expiry, identity, links, peers, pending, pods, restores, routes, services, tls,
};
use crate::{Diagnosis, LinkState, Values, fill};

/// The servers of a node. Each group fails when an earlier one does.
const LAYERS: [&[&str]; 3] =
    [&[KUBELET], &[API_SERVER, ETCD], &["kube-controller-manager", "kube-scheduler"]];

/// Tells whether a server works, and why not. With `shows_log`, also what it warns of.
pub(crate) fn explain_server(draft: &mut Diagnosis<'_, '_>, server: Program<'_>, shows_log: bool) {
    // A working kubelet's log is about its pods.
    let is_kubelet = server.name == KUBELET && server.is_running();
    let findings =
        if is_kubelet { diagnose_machine(server.machine) } else { diagnose_server(server) };
    // A static pod's mirror shows its manifest, so an edit that it lacks is on the path.
    let pending = || server.is_static_pod().then(|| pending::explain_pending(server));
    if matches!(&findings[..], [only] if only.is_bare_error && only.notes.is_empty()) {
        draft.tell(findings);
        return draft.cannot_tell(crate::say("The lab cannot tell more than that"));
    } else if draft.tell(findings)
        || shows_log && draft.tell(diagnose_log(server))
        || server.is_running() && draft.tell(pending().into_iter().flatten())
    {
        return;
    }

    let now = &draft.facts.now;
    let label: Values<'_> = &[&server.label()];
    if server.is_running() && server.name == ETCD && server.run.served_as.is_none() {
        draft.cannot_tell(fill(
            "{0} is running, but is not ready, and the lab cannot tell why",
            label,
        ));
    } else if server.is_running() && pending::explain_pending(server).is_empty() {
        draft.main_step(
            now,
            fill("{0} is running, with the settings that its files have now", label),
        );
    } else if server.is_running() || server.is_active() {
        draft.main_step(now, fill("{0} is running", label));
    } else if server.run.has_failed() {
        quote_error(draft, server);
    } else if server.is_typed() && server.run.code.is_none() {
        draft.main_step(now, fill("{0} ran until a signal ended it", label));
    } else {
        draft.cannot_tell(fill("{0} is not running, and the lab cannot tell why", label));
    }
}

pub(crate) fn diagnose_server(server: Program<'_>) -> Vec<Finding> {
    if let Some(expiry) = expiry::explain_kubelet(server) {
        return vec![expiry];
    } else if !server.is_running() {
        return peers::explain_down_with_peers(server);
    } else if server.name == API_SERVER {
        let routes = routes::explain_routes(server, &routes::API_SERVER_FLAGS);
        let probe = Vec::from_iter(pods::explain_probe(server));
        return [routes, probe].concat();
    } else if server.name != ETCD {
        return Vec::new();
    }

    // The first check that finds something decides, so they go from the gravest fault to the mildest.
    let all = server.machine.all;
    let unreached = || match server.run.served_as {
        None => peers::explain_unreached(server),
        Some(_) => Vec::new(),
    };
    let Some(member) = server.member() else {
        return first_findings(&[&unreached, &|| Vec::from_iter(services::explain_lock(server))]);
    };
    first_findings(&[
        &|| services::explain_restart_loop(server),
        &unreached,
        &|| identity::explain_split(all, member),
        &|| match peers::explain_quorum(all, member) {
            quorum if quorum.is_empty() => quorum,
            quorum => data::explain_empty_start(server).into_iter().chain(quorum).collect(),
        },
        &|| Vec::from_iter(pods::explain_probe(server)),
    ])
}

/// The faults that a working member only shows in its log.
fn diagnose_log(server: Program<'_>) -> Vec<Finding> {
    if server.name == "cron" {
        return clients::explain_job(server.machine, false);
    }
    let Some(member) = server.member().filter(|_| server.is_running()) else { return Vec::new() };
    first_findings(&[
        &|| links::explain_blocks(server),
        &|| {
            [peers::explain_certificates(server), Vec::from_iter(tls::explain_gateway(server))]
                .concat()
        },
        &|| {
            [
                links::explain_absent_peers(server, member),
                links::explain_rejected_clients(server),
                links::explain_warnings(server),
            ]
            .concat()
        },
    ])
}

pub(crate) fn first_findings(checks: &[&dyn Fn() -> Vec<Finding>]) -> Vec<Finding> {
    checks.iter().map(|check| check()).find(|it| !it.is_empty()).unwrap_or_default()
}

/// Every fault on the machines, whether or not it has broken anything.
pub(crate) fn all_faults(all: &Machines<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for machine in all.iter() {
        findings.extend(diagnose_machine(machine));
        let jobs = [false, true].map(|is_in_pod| clients::explain_job(machine, is_in_pod));
        findings.extend(jobs.into_iter().filter_map(|it| it.into_iter().next()));
        let running = |name| machine.service(name).filter(|it| it.is_running());
        findings.extend(
            [ETCD, API_SERVER].into_iter().filter_map(running).flat_map(pending::explain_pending),
        );
        findings.extend(running(API_SERVER).and_then(data::explain_stale_cache));
        let Some(etcd) = running(ETCD) else { continue };
        let checks = [
            data::explain_empty_start,
            data::explain_unlinked,
            restores::explain_divergence,
            peers::describe_forced_start,
            pods::explain_ordinary_pod,
        ];
        findings.extend(checks.iter().filter_map(|check| check(etcd)));
        let is_told = findings.iter().any(|it| it.has_link(&[LinkState::NotInUse]));
        findings.extend(data::describe_unused_restore(etcd).into_iter().filter(|_| !is_told));
    }
    findings
}

/// The faults of the lowest of a machine's layers that has any.
pub(crate) fn diagnose_machine(machine: Machine<'_>) -> Vec<Finding> {
    let diagnose_layer = |names: &[&'static str]| {
        let servers = names.iter().filter_map(|name| machine.service(name));
        Vec::from_iter(servers.filter(|it| it.is_meant_to_run()).flat_map(diagnose_server))
    };
    LAYERS.into_iter().map(diagnose_layer).find(|it| !it.is_empty()).unwrap_or_default()
}

/// The servers that are meant to run as static pods, each with the namespace and the name of its mirror.
pub(crate) fn static_pods<'m>(
    all: &'m Machines<'_>,
) -> impl Iterator<Item = (String, Program<'m>)> {
    let servers = all.iter().flat_map(|machine| {
        LAYERS[1..].concat().into_iter().filter_map(move |it| machine.service(it))
    });
    let servers = servers.filter(|it| it.is_static_pod() && it.is_meant_to_run());
    servers.map(|it| (format!("kube-system/{}-{}", it.name, it.machine.name()), it))
}

/// What a list of containers, or a log of any server, may have shown.
pub(crate) fn survey(program: Program<'_>) -> Vec<Finding> {
    let is_log = program.name == "journalctl" || program.run.verb() == "logs";
    let etcd = program.machine.service(ETCD).filter(|_| is_log);
    first_findings(&[
        &|| diagnose_machine(program.machine),
        &|| clients::explain_job(program.machine, program.name == "crictl"),
        &|| etcd.map(diagnose_log).unwrap_or_default(),
    ])
}
