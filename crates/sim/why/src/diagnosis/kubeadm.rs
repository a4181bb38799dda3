//! Explains a failure of kubeadm, by the check or the phase that its error names.
//!
//! It offers no repair: kubeadm leaves files behind, so the same command would fail again.

use timeline::facts::{MemberIndex, Port, WriteFact, WriteKind};

use super::files::{file_name, parent};
use super::program::{KUBELET, Starter};
use super::routes::{self, KUBEADM_FLAGS};
use super::{API_SERVER, ETCD, Finding, Program, code, data, peers, services};
use crate::{LinkState, Sentence, fill};

/// The phases that wait for a program which kubeadm has configured.
const WAITS: [&str; 6] = [
    "phase wait-control-plane",
    "phase kubelet",
    "phase etcd-join",
    "phase control-plane-join",
    "while waiting",
    "phase control-plane:",
];

pub(crate) fn explain(kubeadm: Program<'_>) -> Vec<Finding> {
    let error = kubeadm.run.error();
    let mut findings = if error.contains("[ERROR ") {
        explain_preflight(kubeadm, &error)
    } else if let Some(text) = describe_refusal(kubeadm) {
        vec![Finding::new(kubeadm.name, LinkState::Misconfigured, text)]
    } else {
        explain_components(kubeadm, &error)
    };
    findings.iter_mut().for_each(|it| it.fix = None);
    if let Some(last) = findings.last_mut() {
        last.notes.push(fill("{0} reported `{1}`", &[&kubeadm.name, &code(&error)]));
    }
    findings
}

fn explain_preflight(kubeadm: Program<'_>, error: &str) -> Vec<Finding> {
    let machine = kubeadm.machine;
    let finding = |text| Finding::new(kubeadm.name, LinkState::Fails, text);
    let mut findings = Vec::new();
    if error.contains("[ERROR ExternalEtcdVersion]") {
        findings = routes::explain_each_route(kubeadm, &KUBEADM_FLAGS).concat();
        let is_absent = machine.all.runs().all(|it| it.name != ETCD || !it.is_running());
        if let Some(last) = findings.last_mut().filter(|_| is_absent) {
            last.notes.push(fill("With `etcd.external`, kubeadm starts no etcd. Start that cluster first, or leave the section out to get a local etcd", &[]));
        }
        let is_old = error.contains("only supports external etcd");
        findings.extend(is_old.then(|| {
            finding(fill("The external etcd is too old for this kubeadm, so upgrade it first", &[]))
        }));
    }

    let is_foreign = |it: &Program<'_>| it.is_running() && !matches!(it.starter, Starter::Kubelet);
    let has_port_error =
        ["[ERROR Port-2379]", "[ERROR Port-2380]"].iter().any(|it| error.contains(it));
    if let Some(etcd) = machine.service(ETCD).filter(|it| is_foreign(it) && has_port_error) {
        let text = fill(
            "{0} already runs an etcd that is not kubeadm's, with the process ID {1} and its data in `{2}`. Stop it, or name it under `etcd.external` in kubeadm's configuration",
            &[&machine.name(), &etcd.run.pid, &code(etcd.data_dir_setting())],
        );
        let mut own = finding(text);
        if let Starter::Unit(unit) = etcd.starter {
            own.notes.push(fill("It belongs to `{0}`", &[&unit.name]));
        }
        if error.contains("[ERROR DirAvailable") {
            own.notes.push(fill("kubeadm's own etcd also needs an empty data directory", &[]));
        }
        findings.push(own);
    } else if error.contains("[ERROR FileAvailable") {
        findings.push(finding(describe_existing_files(kubeadm, error)));
    } else if let Some(dir) =
        error.split("[ERROR DirAvailable").nth(1).and_then(|it| it.split(' ').nth(1))
    {
        let names =
            machine.files.iter().filter(|it| parent(&it.0) == dir).map(|it| file_name(&it.0));
        let names = Vec::from_iter(names);
        let values: &[&dyn std::fmt::Display] =
            &[&code(dir), &machine.name(), &code(&names.join(", ")), &code(&dir.replace('/', "-"))];
        findings.push(finding(if names.contains(&"member") {
            fill("kubeadm wants an empty data directory for etcd, but `{0}` on {1} has `{2}`. Move that away. To start on that data, as after a restore, pass `--ignore-preflight-errors=DirAvailable-{3}`", values)
        } else {
            fill("kubeadm wants an empty data directory for etcd, but `{0}` on {1} has `{2}`. Move that away, or pass `--ignore-preflight-errors=DirAvailable-{3}`", values)
        }));
    } else if error.contains("[ERROR Port-") {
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
    let has_only_etcd =
        error.matches("[ERROR FileAvailable").count() == 1 && error.contains("etcd.yaml");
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
    let machine = kubeadm.machine.name();
    let text = &kubeadm.run.error_text;
    let has = |words: &str| text.contains(words);
    if let Some(rest) = kubeadm.run.error().split("lookup ").nth(1).filter(|_| has("no such host"))
    {
        return Some(fill(
            "{0} cannot resolve the name `{1}`. It needs an entry in `/etc/hosts`",
            &[&machine, &code(rest.split([':', ' ']).next()?)],
        ));
    }

    Some(match () {
        () if has("doesn't have a stable controlPlaneEndpoint") => fill(
            "The cluster was created without `--control-plane-endpoint`, which a second control plane node needs. It is `controlPlaneEndpoint` in the ConfigMap `kubeadm-config`",
            &[],
        ),
        () if has("new control plane instance is not satisfied") => fill(
            "{0} lacks the cluster's shared CAs and keys. Run `kubeadm init phase upload-certs --upload-certs` on a control plane node, and join with that `--certificate-key`",
            &[&machine],
        ),
        () if has("error downloading certs") && has("was not found") => fill(
            "The cluster has no uploaded certificates, which it keeps for only two hours. Run `kubeadm init phase upload-certs --upload-certs`, and join with the new key",
            &[],
        ),
        () if has("error downloading certs") && has("authentication failed") => fill(
            "`--certificate-key` is not the key of the latest `kubeadm init phase upload-certs --upload-certs`",
            &[],
        ),
        () if has("does not include the required") && has("external-etcd") => fill(
            "The certificates were uploaded without `--config`, so kubeadm assumed a local etcd and left out those for the external one. Upload them again with `--config`, and join with the new key",
            &[],
        ),
        () if ["Invalid value", "Required value", "old API spec", "can not mix"]
            .into_iter()
            .any(has) =>
        {
            fill(
                "kubeadm rejects its own configuration, and has changed nothing. Its error names the setting",
                &[],
            )
        }
        () if has("could not find a JWS signature") => fill(
            "The cluster does not have this token. It expires after 24 hours, and `kubeadm token create --print-join-command` makes a new one",
            &[],
        ),
        () if has("none of the public keys") => fill(
            "`--discovery-token-ca-cert-hash` is not the hash of this cluster's CA. `kubeadm token create --print-join-command` prints the right one",
            &[],
        ),
        () if has("failed to write or validate certificate") && has("is valid for") => fill(
            "{0} already has a certificate that was made for other names or addresses, and kubeadm keeps existing files. Copy only the CAs and `sa.*` between nodes, and remove the other certificates and keys",
            &[&machine],
        ),
        () if has("is not signed by corresponding CA") => fill(
            "{0} already has a certificate from another CA, and kubeadm keeps existing files. Remove that certificate and its key",
            &[&machine],
        ),
        () => return None,
    })
}

/// kubeadm waits for the programs that it has configured, and asks etcd before it joins or upgrades.
fn explain_components(kubeadm: Program<'_>, error: &str) -> Vec<Finding> {
    let machine = kubeadm.machine;
    let all = machine.all;
    let has_failed_meanwhile = |it: &Program<'_>| {
        it.run.has_failed() && it.run.ended_us > Some(kubeadm.run.began_us) && !it.is_running()
    };
    if let Some(finding) =
        explain_stale_member(kubeadm).filter(|_| WAITS.iter().any(|it| error.contains(it)))
    {
        return vec![finding];
    }
    if let Some(finding) = explain_learner(kubeadm).filter(|_| error.contains("too many learner")) {
        return vec![finding];
    }
    let own = [KUBELET, ETCD, API_SERVER].into_iter().filter_map(|it| machine.service(it));
    let mut own = own.filter(|_| {
        WAITS.iter().any(|it| error.contains(it)) || kubeadm.run.verb().starts_with("upgrade")
    });
    let was_stopped = |it: &Program<'_>| {
        it.name == KUBELET && !it.is_running() && it.run.ended_us > Some(kubeadm.run.began_us)
    };
    let mut findings = own
        .find(|it| has_failed_meanwhile(it) || was_stopped(it))
        .map(services::explain_down)
        .unwrap_or_default();
    if findings.is_empty() && error.contains("wait-control-plane") {
        let api_server = machine.service(API_SERVER).filter(|it| it.is_running());
        findings = api_server.map(super::starts::explain_lost_etcd).unwrap_or_default();
    }
    findings.iter_mut().for_each(|it| note_extra_argument(kubeadm, it));

    if findings.is_empty() {
        findings = explain_blocks(kubeadm, if error.contains("etcd") { ETCD } else { API_SERVER });
    }

    if findings.is_empty() && error.contains("etcd") {
        let servers = all.runs().filter(|it| it.name == ETCD && it.is_running());
        findings.extend(servers.filter_map(super::tls::explain_advertised_hosts));
    }
    let running =
        MemberIndex::all().zip(&all.facts.now.members).filter(|it| it.1.process.is_alive());
    let member = running.max_by_key(|it| it.1.leader == it.1.id).map(|it| it.0);
    if let Some(member) = member.filter(|_| findings.is_empty()) {
        if error.contains("etcd") {
            findings = [peers::explain_peers(all, member), peers::explain_unjoined(all)].concat();
            if !peers::explain_peers(all, member).is_empty() && kubeadm.run.verb() == "join" {
                let text = fill(
                    "kubeadm cannot join while a voter in etcd's list is down. Bring that one back, or remove it first with `etcdctl member remove`",
                    &[],
                );
                findings.push(Finding::new(kubeadm.name, LinkState::Fails, text));
            }
        }
        findings.extend(peers::explain_quorum(all, member));
    }

    let has_begun = kubeadm.run.verb() == "join" && WAITS.iter().any(|it| error.contains(it));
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
    let leader = crate::election::current_leader(facts)?;
    ["tocommit", "already been bootstrapped"].iter().find(|it| etcd.run.error().contains(**it))?;
    let is_here = |url: &String| url.contains(&format!("/{}:", machine.address));
    let mut peers = facts.members[leader].peers.iter();
    let peer = peers.find(|it| it.has_joined && it.urls.iter().any(is_here))?;
    let is_addition =
        |it: &WriteFact| matches!(it.write.kind, WriteKind::MemberAdd { id, .. } if id == peer.id);
    (!facts.writes.iter().any(|it| is_addition(it) && it.state.time_us > kubeadm.run.began_us))
        .then_some(())?;

    let text = fill(
        "etcd's list still has the member that {0} was before, so its new etcd got the old ID, but without the old log. Run `etcdctl member remove {1}` on another node, `kubeadm reset` on {0}, and join again",
        &[&machine.name(), &format!("{:x}", peer.id)],
    );
    let mut finding =
        Finding::new(&etcd.label(), LinkState::Down, text).with_error(&etcd.run.error());
    finding.notes.extend(peers::describe_deleted_node(machine));
    Some(finding)
}

fn explain_learner(kubeadm: Program<'_>) -> Option<Finding> {
    let all = kubeadm.machine.all;
    let leader = crate::election::current_leader(all.facts)?;
    let learner = all.facts.members[leader].peers.iter().find(|it| it.is_learner)?;
    let text = fill(
        "kubeadm adds a member as a learner, and etcd allows only one. Its list still has the learner at {0}, as a failed join leaves it. Run `etcdctl member remove {1}`, `kubeadm reset` on {2}, and join again",
        &[&code(&learner.urls.join(",")), &format!("{:x}", learner.id), &kubeadm.machine.name()],
    );
    Some(Finding::new(kubeadm.name, LinkState::Fails, text))
}

/// The firewalls and partitions between kubeadm and the running servers of one kind.
fn explain_blocks(kubeadm: Program<'_>, name: &str) -> Vec<Finding> {
    let port = if name == ETCD { 2379 } else { 6443 };
    let servers = kubeadm.machine.all.runs().filter(|it| it.name == name && it.is_running());
    let explain = |server: Program<'_>| {
        let url = routes::Url { is_secure: None, host: &server.machine.address, port: Port(port) };
        let faults = Some(url.target(kubeadm.machine)?.blocks(kubeadm.machine))
            .filter(|it| !it.is_empty())?;
        let text = fill("So {0} cannot connect to {1}", &[&kubeadm.label(), &url.authority()]);
        let mut finding =
            Finding { faults, ..Finding::new(&url.authority(), LinkState::Unreachable, text) };
        finding.notes.extend((name == ETCD).then(|| {
            fill("etcd needs the ports 2379 and 2380 open between the control plane nodes", &[])
        }));
        Some(finding)
    };
    servers.filter_map(explain).collect()
}

/// A wrong line of a manifest comes from kubeadm's configuration.
fn note_extra_argument(kubeadm: Program<'_>, finding: &mut Finding) {
    let lines = finding.excerpts.iter().flat_map(|it| &it.lines);
    let mut flags = lines.filter_map(|it| it.text.split_once("--")?.1.split_once('='));
    let source = flags.find_map(|(name, value)| {
        kubeadm.machine.all.iter().find_map(|machine| {
            let has = |text: &str| ["extraArgs", name, value].iter().all(|it| text.contains(it));
            let (path, _) = machine.inspection().files.iter().find(|it| has(&it.1.text))?;
            Some(fill(
                "The value comes from `extraArgs` in `{0}` on {1}, which kubeadm applies unchanged to every control plane node",
                &[&code(path), &machine.name()],
            ))
        })
    });
    finding.notes.extend(source);
}

/// An external etcd has the data from before a `kubeadm reset`.
pub(crate) fn describe_kept_data(etcd: Program<'_>) -> Option<Finding> {
    let succeeded = |verb: &'static str| {
        let runs = etcd.machine.all.runs();
        runs.filter(move |it| {
            it.name == "kubeadm" && it.run.verb() == verb && it.run.code == Some(0)
        })
    };
    let init = succeeded("init").max_by_key(|it| it.run.began_us)?;
    let reset = succeeded("reset").filter(|it| it.machine.index == init.machine.index).last()?;
    let origin = data::origin(etcd);
    let times_us = [origin.first, reset, init].map(|it| it.run.began_us);
    (times_us.is_sorted() && !matches!(etcd.starter, Starter::Kubelet)).then_some(())?;

    let text = fill(
        "`kubeadm reset` does not erase an external etcd, so the new cluster has the old one's objects, from `{0}` on {1}",
        &[&code(etcd.data_dir_setting()), &etcd.machine.name()],
    );
    Some(Finding::new(&etcd.label(), LinkState::Works, text))
}
