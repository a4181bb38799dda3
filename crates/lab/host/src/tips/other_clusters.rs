//! Tips for commands that need another cluster: Kubernetes, machines with systemd, or a release
//! that has the program.

use host_query::{OtherCluster, Tip};
use posix::Outcome;
use proto::Profile;

use super::finished_line::FinishedLine;
use super::{Rule, fill, say};

pub(super) const RULES: &[Rule] =
    &[kubernetes_tip, unit_file_tip, missing_unit_tip, missing_machine_tip, newer_tool_tip];

const SYSTEMD_SCENE: &str = "systemd-cluster";
/// A machine of that scene on which a member runs.
const SYSTEMD_MACHINE: &str = "etcd-1";

fn machines(scene: &str, machine: Option<&str>) -> OtherCluster {
    OtherCluster::Machines { scene: scene.into(), machine: machine.map(String::from) }
}

/// The Kubernetes scene that the line was written for.
fn kubernetes_scene(line: &str) -> OtherCluster {
    let uses_shell = line.contains("exec")
        && line.split_whitespace().any(|it| ["sh", "bash", "/bin/sh"].contains(&it));
    OtherCluster::Kubernetes(
        match () {
            () if line.contains("etcd-master") => "kubernetes-2018",
            () if uses_shell || line.contains("etcdctl snapshot restore") => "kubernetes-2022",
            () => "kubeadm",
        }
        .into(),
    )
}

fn kubernetes_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let is_program = match (case.command_name(), case.outcome()) {
        (Some("kubectl" | "kubeadm" | "kubelet" | "crictl"), Some(Outcome::NotInLab)) => true,
        (name, outcome) => name == Some("k") && outcome == Some(&Outcome::CommandNotFound),
    };
    // Only Kubernetes machines have this directory, so the command cannot have found its files.
    let is_file = case.code != 0 && case.line.contains("/etc/kubernetes/");
    (!case.has_kubernetes && (is_program || is_file && !case.members.is_empty())).then(|| {
        say("This cluster has no Kubernetes.").offer_in(kubernetes_scene(case.line), case.line)
    })
}

/// `ExecStart=/usr/local/bin/etcd --name ...`
fn unit_file_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let mut assigned = case.commands.iter().flat_map(|simple| &simple.assigns);
    assigned.find(|(name, _)| name.starts_with("ExecSta"))?;
    (case.outcome()? == &Outcome::CommandNotFound).then(|| {
        let tip = say("ExecStart= is not a command. It belongs in a systemd unit file, such as \
                       /etc/systemd/system/etcd.service.");
        offer_on_machine(case, tip, "systemctl cat etcd")
    })
}

/// Offers a line on a machine of the systemd scene, unless this session has machines already.
fn offer_on_machine(case: &FinishedLine<'_>, tip: Tip, line: &str) -> Tip {
    if case.members.is_empty() {
        return tip;
    }
    tip.offer_in(machines(SYSTEMD_SCENE, Some(SYSTEMD_MACHINE)), line)
}

/// `systemctl start etcd` where the lab's own members run, or on the wrong machine.
fn missing_unit_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let is_journal = case.commands.iter().any(|it| {
        let has = |word: &str| it.words.iter().flatten().any(|it| it == word);
        has("journalctl") && (has("etcd") || has("etcd.service"))
    });
    let is_unit = case.outcome() == Some(&Outcome::UnitNotFound("etcd.service".into()));
    if is_unit && case.members.is_empty() {
        return Some(match &case.etcd_pod {
            Some(pod) => fill(
                "etcd is not a systemd service here. The kubelet runs it as the static pod {0}.",
                &[pod],
            ),
            None => fill(
                "You are on {0}, which has no etcd.service. If it is on another machine, log in there \
                 with ssh first.",
                &[&case.machine?.name()],
            ),
        });
    }
    ((is_unit || is_journal) && !case.members.is_empty()).then(|| {
        let tip =
            say("These members are not systemd services. Use lab start m1, lab stop m1, lab \
                       kill m1 and lab status.");
        offer_on_machine(case, tip, case.line)
    })
}

/// `ssh controller-0` where there is only one machine.
fn missing_machine_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Outcome::HostNotFound(name) = case.outcome()? else { return None };
    let tip =
        fill("There is no machine {0}. All members of this cluster run on this machine.", &[name]);
    let (cluster, line) = match name.as_str() {
        _ if case.members.is_empty() => return None,
        "controlplane" | "node01" | "node02" => (kubernetes_scene(case.line), case.line.into()),
        "master" | "worker" => {
            (OtherCluster::Kubernetes("kubernetes-2018".into()), case.line.into())
        }
        "controller-0" | "controller-1" | "controller-2" => {
            (machines("three-machines", None), case.line.into())
        }
        _ => {
            let names_it = |word: &&String| word.split(['@', ':', '/']).any(|it| it == name);
            let word = case.report?.args.iter().skip(1).find(names_it);
            let line =
                word.and_then(|it| case.with_replaced(it, &it.replacen(name, SYSTEMD_MACHINE, 1)));
            let Some(line) = line else { return Some(tip) };
            (machines(SYSTEMD_SCENE, None), line)
        }
    };
    Some(tip.offer_in(cluster, line))
}

fn newer_tool_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let is_missing = matches!(case.outcome()?, Outcome::CommandNotFound | Outcome::NotInLab);
    (is_missing && case.command_name()? == "etcdutl" && case.profile < Profile::V3_5).then(|| {
        let tip = say(
            "etcdutl was added in etcd 3.5. In this release, use etcdctl instead, for example \
                       etcdctl snapshot restore.",
        );
        // A snapshot is a file of this cluster, so staying is the better choice.
        let api: &[&str] = if case.profile == Profile::V3_3 { &["ETCDCTL_API=3"] } else { &[] };
        let here =
            case.with_words(&["etcdutl", "snapshot"], &[api, &["etcdctl", "snapshot"]].concat());
        // 3.5 is the last release with `etcdutl backup`.
        let release = if case.line.contains("etcdutl backup") { "3.5" } else { "3.7" };
        tip.offer(here).offer_in(OtherCluster::Release(release.into()), case.line)
    })
}
