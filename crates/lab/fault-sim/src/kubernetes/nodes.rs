//! A kubeadm cluster from a scene: etcd and the API server are pods, and every node is a machine.
//!
//! Programs are killed and nodes are partitioned. Restarts are left to the kubelets and systemd.

use lab::{InProcess, Lab};
use lesson_data::Scene;
use session_input::Action;

use super::super::faults::Fault;
use super::super::hosting::Hosting;
use super::super::rng::Rng;
use super::super::{MemberInfo, SimOptions};
use super::control_plane::{ControlPlane, ScheduledLine};

const CERTIFICATES: &str = "--cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
                            --key=/etc/kubernetes/pki/etcd/server.key";
/// The programs on every node.
const NODE_PROGRAMS: [&str; 2] = ["kubelet", "containerd"];
/// The additional programs on nodes that have etcd.
const CONTROL_PLANE_PROGRAMS: [&str; 4] =
    ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/// Generates the schedule of kills and partitions.
pub(super) fn generate_plan(options: SimOptions, scene: &Scene) -> ControlPlane {
    let mut rng = Rng::for_faults(options.seed, 8);
    let all = &scene.options.machines;
    let names = |has_etcd: bool| {
        let some = all.iter().filter(move |machine| machine.has_etcd || !has_etcd);
        some.map(|machine| machine.name.clone()).collect::<Vec<_>>()
    };
    let nodes = names(false);
    let machines = names(true);
    let mut planned = Vec::new();
    let mut faults = 0;
    let calm_us = rng.pick(&[5_000_000, 10_000_000, 20_000_000]);
    let mut time_us = rng.below(calm_us);
    while time_us < options.duration_us {
        if rng.roll_percent(25) {
            let cut = &nodes[rng.below(nodes.len() as u64) as usize];
            let others: Vec<&str> =
                nodes.iter().filter(|it| *it != cut).map(String::as_str).collect();
            let line = format!("lab cut '{cut}|{}'", others.join(","));
            planned.push(ScheduledLine::new(time_us, cut, line));
            let heal_us = time_us + 500_000 + rng.below(15_000_000);
            planned.push(ScheduledLine::new(heal_us, cut, "lab heal".into()));
        } else {
            let machine = &all[rng.below(all.len() as u64) as usize];
            let programs = if machine.has_etcd {
                [&NODE_PROGRAMS[..], &CONTROL_PLANE_PROGRAMS[..]].concat()
            } else {
                NODE_PROGRAMS.to_vec()
            };
            let line = format!("kill -9 $(pidof {})", rng.pick(&programs));
            planned.push(ScheduledLine::new(time_us, &machine.name, line));
        }
        faults += 1;
        time_us += 500_000 + rng.below(calm_us);
    }
    // A container that failed often backs off for minutes, unless its kubelet is restarted.
    let restart = |node: &String| format!("ssh {node} systemctl restart kubelet");
    ControlPlane {
        setup_script: scene.opening().unwrap_or_default(),
        repair_script: nodes.iter().map(restart).collect::<Vec<_>>().join("\n"),
        restart_script: "true".into(),
        machines,
        kubectl: vec!["kubectl".into()],
        etcdctl: format!("etcdctl {CERTIFICATES}"),
        planned,
        faults,
    }
}

/// The machines supervise their own members.
pub(super) struct Nodes;

impl Hosting for Nodes {
    fn endpoints(&self, lab: &Lab) -> Vec<String> {
        lab.endpoints()
    }

    fn schedule_faults(&mut self, _: &mut InProcess, _: Vec<Fault>) {}

    fn heal(&mut self, run: &mut InProcess, _: &[MemberInfo]) {
        run.lab_mut().world_mut().end_crashes();
        let _ = run.lab_mut().try_act(&Action::Heal);
    }
}
