//! A control plane and nodes whose programs are started manually, all on one machine.

use super::super::SimOptions;
use super::super::rng::Rng;
use super::control_plane::{ControlPlane, ScheduledLine};

const MEMBERS: &str = "http://127.0.0.1:2379,http://127.0.0.1:22379,http://127.0.0.1:32379";
const CONFIG: &str = "--kubeconfig=/root/.kube/config";
/// Where the two API servers are.
const PORTS: [u16; 2] = [6443, 6444];
/// The one machine.
const CLIENT: &str = "client";

/// A program, named after its pid file.
struct Program {
    name: String,
    line: String,
}

impl Program {
    fn new(name: &str, line: String) -> Program {
        Program { name: name.into(), line }
    }

    /// Starts it, unless it runs.
    fn start_command(&self) -> String {
        let Program { name, line } = self;
        format!(
            "kill -0 $(cat {name}.pid) 2> /dev/null || {{ {line} >> {name}.log 2>&1 & echo $! > {name}.pid; disown; }}"
        )
    }

    fn kill_command(&self) -> String {
        format!("kill -9 $(cat {}.pid) 2> /dev/null", self.name)
    }
}

/// Also restarts programs that exited on their own, as the kubelet does for static pods.
fn start_all_script(all: &[Program]) -> String {
    let lines: Vec<String> = all.iter().map(Program::start_command).collect();
    lines.join("\n")
}

/// Generates the set of programs and the times at which they are killed.
pub(super) fn generate_plan(options: SimOptions) -> ControlPlane {
    let mut rng = Rng::for_faults(options.seed, 7);
    let mut all: Vec<Program> = PORTS
        .iter()
        .map(|port| {
            let line = format!("kube-apiserver --etcd-servers={MEMBERS} --secure-port={port}");
            Program::new(&format!("api-{port}"), line)
        })
        .collect();
    // With two managers, they compete for the leader election lease.
    let managers = rng.in_range(1, 2);
    for number in 0..managers {
        let elects = managers > 1;
        let port = 10_257 + number * 1_000;
        let line = format!(
            "kube-controller-manager --leader-elect={elects} --secure-port={port} {CONFIG}"
        );
        all.push(Program::new(&format!("manager-{number}"), line));
    }
    all.push(Program::new("scheduler", format!("kube-scheduler --leader-elect=false {CONFIG}")));
    for node in 1..=2 {
        let line = format!(
            "kubelet {CONFIG} --hostname-override=node0{node} --node-ip=127.0.0.1 --port=1025{node} \
             --healthz-port=1024{node}"
        );
        all.push(Program::new(&format!("node0{node}"), line));
    }
    let mut planned = Vec::new();
    let mut faults = 0;
    let calm_us = rng.pick(&[2_000_000, 5_000_000, 15_000_000]);
    let mut time_us = rng.below(calm_us);
    while time_us < options.duration_us {
        let program = &all[rng.below(all.len() as u64) as usize];
        planned.push(ScheduledLine::new(time_us, CLIENT, program.kill_command()));
        let again_us = time_us + 100_000 + rng.below(5_000_000);
        planned.push(ScheduledLine::new(again_us, CLIENT, start_all_script(&all)));
        faults += 1;
        time_us += 200_000 + rng.below(calm_us);
    }
    ControlPlane {
        setup_script: setup_script(&all),
        repair_script: start_all_script(&all),
        restart_script: start_all_script(&all),
        machines: vec![CLIENT.into()],
        kubectl: PORTS.map(|port| format!("kubectl --server=https://127.0.0.1:{port}")).into(),
        etcdctl: format!("etcdctl --endpoints={MEMBERS}"),
        planned,
        faults,
    }
}

/// Starts all of it for the first time, and waits for the nodes.
fn setup_script(all: &[Program]) -> String {
    let config = format!(
        "kubectl config set-cluster own --server=https://127.0.0.1:{} --insecure-skip-tls-verify=true > /dev/null
kubectl config set-credentials admin --token=admin > /dev/null
kubectl config set-context own --cluster=own --user=admin > /dev/null
kubectl config use-context own > /dev/null
mkdir -p /etc/cni/net.d
echo '{{}}' > /etc/cni/net.d/10-own.conf
containerd > /dev/null 2>&1 & disown",
        PORTS[0]
    );
    let ready =
        "until [ $(kubectl get nodes -o name 2> /dev/null | wc -l) = 2 ]; do sleep 0.1; done
kubectl wait --for=condition=Ready nodes --all > /dev/null";
    // The other programs find the objects that the first has written.
    format!("{config}\n{}\n{ready}", start_all_script(all))
}
