//! Reports a machine's kubelets, pods and static pods to the page, without any effect on them.
//!
//! Pods are read from the kubelet and the container runtime, not from the API server, so they are
//! still reported while either the API server or the kubelet is down.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::{Rc, Weak};

use apimachinery::{ResourceExt, Value};
use host_query::{Manifest, StaticPods};
use posix::{ContainerRoot, Kernel};
use world_view::kubernetes::control_plane::{
    KubeletReport, PODS_MAX, PodReport, PodState, RunState, Source,
};

use crate::containers::{Container, Runtime, State};
use crate::manifests::{ManifestFile, pod_on_disk};
use crate::node::Node;
use crate::pod::PodWorker;

/// The nodes whose kubelet is running on this machine.
#[derive(Default)]
struct Nodes(RefCell<Vec<Weak<Node>>>);

pub(crate) fn register(node: &Rc<Node>) {
    node.kernel().extensions().get_or_default::<Nodes>().0.borrow_mut().push(Rc::downgrade(node));
}

pub(crate) fn unregister(node: &Rc<Node>) {
    let nodes = node.kernel().extensions().get_or_default::<Nodes>();
    nodes.0.borrow_mut().retain(|other| other.as_ptr() != Rc::as_ptr(node));
}

fn nodes(kernel: &dyn Kernel) -> Vec<Rc<Node>> {
    let nodes = kernel.extensions().get::<Nodes>();
    nodes.map_or_else(Vec::new, |nodes| nodes.0.borrow().iter().filter_map(Weak::upgrade).collect())
}

/// The newest instance of each container, by pod UID and container name.
type Containers<'a> = BTreeMap<&'a str, BTreeMap<&'a str, &'a Container>>;

/// The running kubelets, and the nodes whose pods have outlived their kubelet.
pub fn kubelets(kernel: &dyn Kernel) -> Vec<KubeletReport> {
    let Some(runtime) = kernel.extensions().get::<Runtime>() else { return Vec::new() };
    let sandboxes = runtime.pods.borrow();
    let instances = runtime.containers.borrow();
    let mut containers = Containers::new();
    for container in instances.iter() {
        let config = &container.config;
        containers.entry(&config.pod.uid).or_default().insert(&config.name, container);
    }
    let nodes = nodes(kernel);
    let mut reports: BTreeMap<&str, KubeletReport> = BTreeMap::new();
    for node in &nodes {
        let pods = node.workers.borrow();
        let is_paused = node.process.proc.is_stopped();
        let report = KubeletReport {
            state: if is_paused { RunState::Paused } else { RunState::Running },
            connection: Some(node.api.status().connection_state(kernel.now_us()))
                .filter(|connection| !connection.endpoints.concat().is_empty()),
            pods: pods.iter().map(|pod| pod_report(pod, &containers)).collect(),
            ..KubeletReport::default()
        };
        reports.insert(&node.config.name, report);
    }
    for sandbox in
        sandboxes.iter().filter(|it| nodes.iter().all(|node| node.config.name != it.node))
    {
        let own = containers.get(sandbox.uid.as_str()).into_iter().flat_map(BTreeMap::values);
        let state = own.map(|it| container_state(it)).min().unwrap_or(PodState::Starting);
        let name = format!("{}/{}", sandbox.namespace, sandbox.name);
        reports.entry(&sandbox.node).or_default().pods.push(PodReport { state, name });
    }
    let finish = |(node, mut report): (&str, KubeletReport)| {
        let failing = report.pods.iter().filter(|pod| matches!(pod.state, PodState::Failing(_)));
        report.failing_pods = failing.count() as u32;
        report.pod_count = report.pods.len() as u32;
        report.pods.sort();
        report.pods.truncate(PODS_MAX);
        KubeletReport { node: node.into(), ..report }
    };
    reports.into_iter().map(finish).collect()
}

fn container_state(container: &Container) -> PodState {
    match &*container.state.borrow() {
        State::Running => PodState::Running,
        State::Exited { code: 0, .. } => PodState::Completed,
        State::Exited { reason, .. } => PodState::Failing((*reason).into()),
    }
}

fn pod_report(pod: &PodWorker, containers: &Containers) -> PodReport {
    let object = pod.object();
    let state_of = |spec: &Value| {
        let name = spec["name"].text();
        let newest = containers.get(object.uid()).and_then(|own| own.get(name));
        match (newest, pod.waiting_reason(name)) {
            (Some(it), _) if it.is_running() && !pod.probe_status(&it.id).is_ready => {
                PodState::Starting
            }
            (Some(it), _) if it.is_running() => PodState::Running,
            (_, Some((reason, _))) => PodState::Failing(reason),
            (Some(it), None) => container_state(it),
            (None, None) => PodState::Starting,
        }
    };
    let spec = &object["spec"];
    let failing_init = spec["initContainers"].items().iter().map(state_of);
    let failing_init = failing_init.filter(|state| matches!(state, PodState::Failing(_)));
    let state = if pod.is_terminating.get() {
        Some(PodState::Terminating)
    } else {
        spec["containers"].items().iter().map(state_of).chain(failing_init).min()
    };
    let name = format!("{}/{}", object.namespace(), object.name());
    PodReport { state: state.unwrap_or(PodState::Starting), name }
}

/// The file system of a static pod's running container. `None` if the kubelet is down or is going to
/// replace the pod, because a manifest was edited or a forgotten copy takes precedence.
pub fn settled_static_pod(kernel: &dyn Kernel, name: &str) -> Option<Rc<ContainerRoot>> {
    nodes(kernel).iter().find_map(|node| {
        let config = &node.config;
        let pod = pod_on_disk(&node.process, &config.static_pod_dir, &config.name, name)?;
        let container = pod["spec"]["containers"][0]["name"].text();
        let newest = node.runtime.newest_container(pod.uid(), container)?;
        newest.is_running().then(|| newest.root.clone())
    })
}

/// The manifests that the machine's kubelet has read. `None` if it is not running.
pub fn static_pods(kernel: &dyn Kernel) -> Option<StaticPods> {
    let node = nodes(kernel).into_iter().find(|node| !node.config.static_pod_dir.is_empty())?;
    let workers = node.workers.borrow();
    let manifest = |(path, pod): &ManifestFile| match pod {
        Err(error) => {
            Manifest { path: path.clone(), error: Some(error.clone()), ..Manifest::default() }
        }
        Ok(pod) => {
            let worker = workers.iter().find(|it| it.uid() == pod.uid());
            Manifest {
                path: path.clone(),
                pod: pod.name().trim_end_matches(&format!("-{}", node.config.name)).into(),
                error: worker.and_then(|it| setup_error(&node, it)),
                probe_error: worker.and_then(|it| it.probe_error.borrow().clone()),
            }
        }
    };
    let manifests = node.manifest_files.borrow().iter().map(manifest).collect();
    Some(StaticPods { dir: node.config.static_pod_dir.clone(), manifests })
}

/// Why the pod's program is not even started.
fn setup_error(node: &Node, pod: &PodWorker) -> Option<String> {
    let object = pod.object();
    let name = object["spec"]["containers"][0]["name"].text();
    let waiting = pod.waiting_reason(name).filter(|(reason, _)| reason != "CrashLoopBackOff");
    let start_error = || match &*node.runtime.newest_container(object.uid(), name)?.state.borrow() {
        State::Exited { message, .. } if !message.is_empty() => Some(message.clone()),
        _ => None,
    };
    pod.mount_error.borrow().clone().or(waiting.map(|it| it.1)).or_else(start_error)
}

/// The static pod of a control-plane component.
pub struct StaticPod {
    pub source: Source,
    /// The state to report if the component has no process.
    pub state: RunState,
    pub restarts: u32,
    /// The machine's paths that are mounted into its container.
    pub mounts: Vec<String>,
}

/// The static pod that is named after `program`, or else an invalid manifest of that name. `None`
/// without a running kubelet.
pub fn static_pod(kernel: &dyn Kernel, program: &str) -> Option<StaticPod> {
    nodes(kernel).iter().find_map(|node| {
        let name = format!("{program}-{}", node.config.name);
        let files = node.manifest_files.borrow();
        let is_named =
            |path: &str| path.rsplit('/').next().is_some_and(|it| it.starts_with(program));
        let valid = files.iter().rfind(|(_, pod)| pod.as_ref().is_ok_and(|pod| pod.name() == name));
        let source = match valid.or_else(|| files.iter().find(|(path, _)| is_named(path)))? {
            (path, Ok(_)) => Source::Manifest(path.clone()),
            (path, Err(error)) => Source::InvalidManifest(path.clone(), error.clone()),
        };
        let workers = node.workers.borrow();
        let Some(pod) = workers.iter().rfind(|pod| pod.is_static && pod.object().name() == name)
        else {
            return Some(StaticPod {
                source,
                state: RunState::Down,
                restarts: 0,
                mounts: Vec::new(),
            });
        };
        let object = pod.object();
        let container = object["spec"]["containers"][0]["name"].text();
        let newest = node.runtime.newest_container(object.uid(), container);
        let state = match (pod.waiting_reason(container), &newest) {
            _ if pod.is_terminating.get() => RunState::Down,
            (Some((reason, _)), _) => RunState::Waiting(reason),
            (None, Some(_)) => RunState::Restarting,
            (None, None) => RunState::Starting,
        };
        let mounts = newest.iter().flat_map(|it| &it.config.mounts);
        let mounts = mounts.map(|mount| mount.host_path.text().into_owned()).collect();
        Some(StaticPod {
            source,
            state,
            restarts: newest.map_or(0, |it| it.config.attempt),
            mounts,
        })
    })
}
