//! Explains a failure of kubeadm, by the check or the phase that its error names.
//!
//! It offers no repair: kubeadm leaves files behind, so the same command would fail again.

use timeline::facts::Port;

use super::files::{file_name, parent};
use super::program::{KUBELET, Starter};
use super::routes::{self, KUBEADM_FLAGS};
use super::{API_SERVER, ETCD, Finding, Program, peers, services};
use crate::{Cause, LinkState, Sentence, Values, code, fill, say};

pub(crate) fn explain(kubeadm: Program<'_>) -> Vec<Finding> {
    let error = &kubeadm.run.error;
    let mut findings = if Cause::Preflight.is_in(error) {
        explain_preflight(kubeadm, error)
    } else if let Some(text) = describe_refusal(kubeadm) {
        vec![Finding::new(kubeadm.name, LinkState::Misconfigured, text)]
    } else {
        explain_components(kubeadm, error)
    };
    findings.iter_mut().for_each(|it| it.fix = None);
    if let Some(last) = findings.last_mut() {
        last.notes.push(fill("{0} reported `{1}`", &[&kubeadm.name, &code(error)]));
    }
    findings
}

fn explain_preflight(kubeadm: Program<'_>, error: &str) -> Vec<Finding> {
    let machine = kubeadm.machine;
    let finding = |text| Finding::new(kubeadm.name, LinkState::Fails, text);
    let mut findings = Vec::new();
    if Cause::ExternalEtcd.is_in(error) {
        findings = routes::explain_each_route(kubeadm, &KUBEADM_FLAGS).concat();
        let is_absent = machine.all.runs().all(|it| it.name != ETCD || !it.is_running());
        if let Some(last) = findings.last_mut().filter(|_| is_absent) {
            last.notes.push(say("With `etcd.external`, kubeadm starts no etcd. Start that cluster first, or leave the section out to get a local etcd"));
        }
        let is_old = Cause::OldExternalEtcd.is_in(error);
        findings.extend(is_old.then(|| {
            finding(say("The external etcd is too old for this kubeadm, so upgrade it first"))
        }));
    }

    let is_foreign = |it: &Program<'_>| it.is_running() && !matches!(it.starter, Starter::Kubelet);
    let has_port_error = Cause::UsedEtcdPort.is_in(error);
    if let Some(etcd) = machine.service(ETCD).filter(|it| is_foreign(it) && has_port_error) {
        let text = fill(
            "{0} already runs an etcd that is not kubeadm's, with the process ID {1} and its data in `{2}`. Stop it, or name it under `etcd.external` in kubeadm's configuration",
            &[&machine.name(), &etcd.run.pid, &code(etcd.value("data-dir"))],
        );
        let mut own = finding(text);
        if let Starter::Unit(unit) = etcd.starter {
            own.notes.push(fill("It belongs to `{0}`", &[&unit.name]));
        }
        if Cause::UsedDirectory.is_in(error) {
            own.notes.push(say("kubeadm's own etcd also needs an empty data directory"));
        }
        findings.push(own);
    } else if Cause::ExistingFile.is_in(error) {
        findings.push(finding(describe_existing_files(kubeadm, error)));
    } else if let Some(dir) =
        Cause::UsedDirectory.subject(error).and_then(|it| it.split(' ').nth(1))
    {
        let names =
            machine.files.iter().filter(|it| parent(&it.path) == dir).map(|it| file_name(&it.path));
        let names = Vec::from_iter(names);
        let values: Values<'_> =
            &[&code(dir), &machine.name(), &code(&names.join(", ")), &code(&dir.replace('/', "-"))];
        findings.push(finding(if names.contains(&"member") {
            fill("kubeadm wants an empty data directory for etcd, but `{0}` on {1} has `{2}`. Move that away. To start on that data, as after a restore, pass `--ignore-preflight-errors=DirAvailable-{3}`", values)
        } else {
            fill("kubeadm wants an empty data directory for etcd, but `{0}` on {1} has `{2}`. Move that away, or pass `--ignore-preflight-errors=DirAvailable-{3}`", values)
        }));
    } else if Cause::UsedPort.is_in(error) {
        let names = [KUBELET, API_SERVER, ETCD, "kube-controller-manager", "kube-scheduler"];
        let running =
            names.into_iter().filter(|it| machine.service(it).is_some_and(Program::is_running));
        let running = Vec::from_iter(running).join(", ");
        findings.extend((!running.is_empty()).then(|| {
            finding(fill(
                "kubeadm needs the ports of programs that still run on {0}: {1}",
                &[&machine.name(), &running],
            ))
        }));
    }
    findings
}

fn describe_existing_files(kubeadm: Program<'_>, error: &str) -> Sentence {
    let machine = kubeadm.machine;
    let has_only_etcd = Cause::ExistingFile.subject(error).is_some_and(|rest| {
        !Cause::ExistingFile.is_in(rest) && causes::mentions(rest, "etcd.yaml")
    });
    if has_only_etcd && machine.service(ETCD).is_some_and(Program::is_running) {
        fill(
            "The kubelet on {0} already runs an etcd from `etcd.yaml`, which `kubeadm reset` would delete with its CA. To keep it, use another machine, or pass `--ignore-preflight-errors` with the names of these checks",
            &[&machine.name()],
        )
    } else {
        fill(
            "{0} already has files that kubeadm would write, as after an earlier `kubeadm init` or `join`. `kubeadm reset` removes them, and with them the certificates and the data of a local etcd",
            &[&machine.name()],
        )
    }
}

/// The errors that kubeadm finds in its own arguments and files.
fn describe_refusal(kubeadm: Program<'_>) -> Option<Sentence> {
    let Some(rest) = Cause::UnknownHost.subject(&kubeadm.run.error) else {
        return causes::describe_own(kubeadm.name, &kubeadm.run.error_text);
    };
    Some(fill(
        "{0} cannot resolve the name `{1}`. It needs an entry in `/etc/hosts`",
        &[&kubeadm.machine.name(), &code(rest.split([':', ' ']).next()?)],
    ))
}

/// kubeadm waits for the programs that it has configured, and asks etcd before it joins or upgrades.
fn explain_components(kubeadm: Program<'_>, error: &str) -> Vec<Finding> {
    let machine = kubeadm.machine;
    let all = machine.all;
    let has_failed_meanwhile = |it: &Program<'_>| {
        it.run.has_failed() && it.run.ended_us > Some(kubeadm.run.began_us) && !it.is_running()
    };
    if let Some(finding) = explain_stale_member(kubeadm).filter(|_| Cause::Waiting.is_in(error)) {
        return vec![finding];
    }
    let own = [KUBELET, ETCD, API_SERVER].into_iter().filter_map(|it| machine.service(it));
    let mut own =
        own.filter(|_| Cause::Waiting.is_in(error) || kubeadm.run.verb().starts_with("upgrade"));
    let was_stopped = |it: &Program<'_>| {
        it.name == KUBELET && !it.is_running() && it.run.ended_us > Some(kubeadm.run.began_us)
    };
    let failed = own.find(|it| has_failed_meanwhile(it) || was_stopped(it));
    let mut findings = failed.map(services::explain_down).unwrap_or_default();
    if findings.is_empty() && Cause::WaitingForControlPlane.is_in(error) {
        let api_server = machine.service(API_SERVER).filter(|it| it.is_running());
        findings = api_server.map(super::starts::explain_lost_etcd).unwrap_or_default();
    }

    if findings.is_empty() {
        findings =
            explain_blocks(kubeadm, if Cause::AboutEtcd.is_in(error) { ETCD } else { API_SERVER });
    }

    let member = all.running_members().max_by_key(|at| all.state(*at).leader == all.state(*at).id);
    if let Some(member) = member.filter(|_| findings.is_empty()) {
        if Cause::AboutEtcd.is_in(error) {
            findings = [peers::explain_peers(all, member), peers::explain_unjoined(all)].concat();
            if !peers::explain_peers(all, member).is_empty() && kubeadm.run.verb() == "join" {
                let text = say(
                    "kubeadm cannot join while a voter in etcd's list is down. Bring that one back, or remove it first with `etcdctl member remove`",
                );
                findings.push(Finding::new(kubeadm.name, LinkState::Fails, text));
            }
        }
        findings.extend(peers::explain_quorum(all, member));
    }

    let has_begun = kubeadm.run.verb() == "join" && Cause::Waiting.is_in(error);
    if let Some(last) = findings.last_mut().filter(|_| has_begun) {
        last.notes.push(fill(
            "Once that is fixed, run `kubeadm reset` on {0} before you join it again",
            &[&machine.name()],
        ));
    }
    findings
}

/// The machine joins again, but etcd's list still has the member that it was before.
fn explain_stale_member(kubeadm: Program<'_>) -> Option<Finding> {
    let machine = kubeadm.machine;
    let facts = machine.all.facts;
    let etcd =
        machine.service(ETCD).filter(|it| kubeadm.run.verb() == "join" && it.run.has_failed())?;
    let leader = why::election::current_leader(facts)?;
    Cause::Bootstrapped.is_in(&etcd.run.error).then_some(())?;
    let is_here = |url: &String| url.contains(&format!("/{}:", machine.address));
    let mut peers = facts.members[leader].peers.iter();
    let peer = peers.find(|it| it.has_joined && it.urls.iter().any(is_here))?;
    let addition = machine.all.addition(peer.id);
    addition.is_none_or(|it| it.state.time_us <= kubeadm.run.began_us).then_some(())?;

    let text = fill(
        "etcd's list still has the member that {0} was before, so its new etcd got the old ID, but without the old log. Run `etcdctl member remove {1}` on another node, `kubeadm reset` on {0}, and join again",
        &[&machine.name(), &format!("{:x}", peer.id)],
    );
    let mut finding =
        Finding::new(&etcd.label(), LinkState::Down, text).with_error(&etcd.run.error);
    finding.notes.extend(peers::describe_deleted_node(machine));
    Some(finding)
}

/// The firewalls and partitions between kubeadm and the running servers of one kind.
fn explain_blocks(kubeadm: Program<'_>, name: &str) -> Vec<Finding> {
    let port = if name == ETCD { 2379 } else { 6443 };
    let servers = kubeadm.machine.all.runs().filter(|it| it.name == name && it.is_running());
    let explain = |server: Program<'_>| {
        let url = routes::Url { is_secure: None, host: &server.machine.address, port: Port(port) };
        let mut finding = routes::explain_block(kubeadm, url, url.target(kubeadm.machine)?)?;
        finding.notes.extend((name == ETCD).then(|| {
            say("etcd needs the ports 2379 and 2380 open between the control plane nodes")
        }));
        Some(finding)
    };
    servers.filter_map(explain).collect()
}
