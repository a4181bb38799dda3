//! Collects the state of Kubernetes on one machine for the page's diagram. It only reads.

use std::cell::RefCell;
use std::rc::Rc;

use client_go::ClientStatus;
use cluster::{DATABASE, count_keys};
use posix::{Kernel, Kind, Proc};
use world_view::kubernetes::control_plane::{
    Component, ComponentReport, Connection, KubeletReport, MachineReport, RunState, Source,
};

/// How long a new API server may take to connect before etcd counts as unreachable.
const CONNECT_TIMEOUT_US: u64 = 2_000_000;
/// The directories that are searched for etcd databases.
const SEARCH_DIRS: [&str; 9] =
    ["/var/lib", "/var/backups", "/root", "/home", "/opt", "/srv", "/mnt", "/tmp", "/data"];

/// `services` are the machine's systemd services with their states.
pub(crate) fn machine_report(kernel: &dyn Kernel, services: &[(String, String)]) -> MachineReport {
    let mut processes: Vec<(String, Rc<Proc>)> = kernel
        .live_processes()
        .into_iter()
        .map(|process| (process.program_name(), process))
        .collect();
    processes.retain(|(name, _)| name == "etcd" || name.starts_with("kube-"));
    let (api_server, to_etcd) = apiserver::report(kernel).unzip();
    let report = |component: Component| {
        let process = processes.iter().find(|(name, _)| name == component.program());
        let process = process.map(|(_, process)| &**process);
        let mut report = configured_component(kernel, services, component, process.is_some())?;
        if let Some(process) = process {
            (report.state, report.connection) = process_state(kernel, component, process, &to_etcd);
        }
        Some(report)
    };
    MachineReport {
        components: Component::ALL.into_iter().filter_map(report).collect(),
        api_server,
        kubelets: kubelet_reports(kernel, services),
        databases: find_databases(kernel),
    }
}

/// How a component is started, and its state if it has no process. `None` if it does not belong on
/// this machine.
fn configured_component(
    kernel: &dyn Kernel,
    services: &[(String, String)],
    component: Component,
    is_running: bool,
) -> Option<ComponentReport> {
    let report = |source, state| {
        let (restarts, mounts, connection) = Default::default();
        Some(ComponentReport { component, state, restarts, source, mounts, connection })
    };
    let program = component.program();
    if let Some(pod) = kubelet::static_pod(kernel, program) {
        let kubelet::StaticPod { source, state, restarts, mounts } = pod;
        return Some(ComponentReport {
            component,
            state,
            restarts,
            source,
            mounts,
            connection: None,
        });
    }
    let manifest = format!("/etc/kubernetes/manifests/{program}.yaml");
    if kernel.exists(manifest.as_bytes()) {
        return report(Source::Manifest(manifest), RunState::Down);
    }
    // kubeadm writes these files where it installs the component, and `kubeadm reset` deletes them.
    let is_control_plane = kernel.exists(b"/etc/kubernetes/scheduler.conf");
    let has_local_etcd = kernel.exists(b"/etc/kubernetes/pki/etcd/server.crt");
    let had_manifest = is_control_plane && (component != Component::Etcd || has_local_etcd);
    let unit = format!("{program}.service");
    match unit_state(services, &unit) {
        Some(state) if !had_manifest => report(Source::Unit(unit), state),
        _ if had_manifest => report(Source::MissingManifest(manifest), RunState::Down),
        _ if is_running => report(Source::Shell, RunState::Down),
        _ => None,
    }
}

/// The state of a service that has no process. `None` if there is no such unit.
fn unit_state(services: &[(String, String)], unit: &str) -> Option<RunState> {
    let (_, state) = services.iter().find(|(name, _)| name == unit)?;
    Some(if state.contains("auto-restart") { RunState::Restarting } else { RunState::Down })
}

/// The state and connection of a component that has a process.
fn process_state(
    kernel: &dyn Kernel,
    component: Component,
    process: &Proc,
    to_etcd: &Option<Connection>,
) -> (RunState, Option<Connection>) {
    let (state, connection) = match component {
        Component::Etcd => (RunState::Running, None),
        Component::ApiServer if to_etcd.is_some() => (RunState::Running, to_etcd.clone()),
        // An API server does not serve until it has connected to etcd.
        Component::ApiServer => {
            let is_broken = kernel.wall_us() > process.started_us + CONNECT_TIMEOUT_US;
            (RunState::Starting, Some(Connection { endpoints: etcd_servers(process), is_broken }))
        }
        _ => match ClientStatus::for_program(kernel, component.program()) {
            Some(client) => (
                if client.is_standby.get() { RunState::Standby } else { RunState::Running },
                Some(client.connection_state(kernel.now_us())),
            ),
            None => (RunState::Starting, None),
        },
    };
    (if process.is_stopped() { RunState::Paused } else { state }, connection)
}

/// The `host:port`s of an API server's `--etcd-servers`.
fn etcd_servers(process: &Proc) -> Vec<String> {
    let command = process.command_line().replace("--etcd-servers ", "--etcd-servers=");
    let urls = command.split(' ').filter_map(|word| word.strip_prefix("--etcd-servers="));
    let host = |url: &str| url.split_once("://").map_or(url, |(_, host)| host).into();
    urls.flat_map(|urls| urls.split(',')).map(host).collect()
}

fn kubelet_reports(kernel: &dyn Kernel, services: &[(String, String)]) -> Vec<KubeletReport> {
    let mut kubelets = kubelet::kubelets(kernel);
    if kubelets.is_empty() && kernel.exists(b"/etc/kubernetes/kubelet.conf") {
        kubelets.push(KubeletReport { node: kernel.name().into(), ..KubeletReport::default() });
    }
    for kubelet in kubelets.iter_mut().filter(|kubelet| kubelet.state == RunState::Down) {
        kubelet.state = unit_state(services, "kubelet.service").unwrap_or_default();
    }
    kubelets
}

/// The key counts of the last report, so that a database is only parsed again when it has changed.
#[derive(Default)]
struct KeyCountCache(RefCell<Vec<(FileVersion, Option<u64>)>>);

/// A data directory's path, and its database's length and modification time.
type FileVersion = (String, usize, u64);

fn find_databases(kernel: &dyn Kernel) -> Vec<(String, Option<u64>)> {
    let cache = kernel.extensions().get_or_default::<KeyCountCache>();
    let known = cache.0.take();
    let suffix = format!("/{DATABASE}");
    let mut found = Vec::new();
    let walks = SEARCH_DIRS.iter().map(|top| posix::Walk::new(kernel, top.as_bytes(), true));
    for (path, node) in walks.flat_map(|walk| walk.nodes().flatten()) {
        let (Some(dir), Kind::File(file)) = (path.strip_suffix(suffix.as_bytes()), node.kind)
        else {
            continue;
        };
        let file = file.borrow();
        let version = (String::from_utf8_lossy(dir).into(), file.bytes.len(), file.modified_us);
        let keys = match known.iter().find(|(known, _)| *known == version) {
            Some((_, keys)) => *keys,
            None => count_keys(file.bytes.clone().into()),
        };
        found.push((version, keys));
    }
    let databases = found.iter().map(|((path, ..), keys)| (String::clone(path), *keys)).collect();
    cache.0.replace(found);
    databases
}
