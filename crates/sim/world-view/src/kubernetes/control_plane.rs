//! The replies to [`crate::kubernetes::KubeQuery::ControlPlane`], from which the page draws
//! Kubernetes.
//!
//! Each machine replies with a [`MachineReport`]. Only the world knows the members' disks, so the
//! lab adds one last reply: a list of [`DataDirReport`]s.

pub use crate::{DataDirReport, EmptyStart};
use serde::{Deserialize, Serialize};

/// Maximum pods that a [`KubeletReport`] names.
pub const PODS_MAX: usize = 120;

/// The directory under which containerd keeps the containers' own files.
pub const CONTAINER_ROOTS: &str = "/run/containerd/";

/// The parts of Kubernetes on one machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MachineReport {
    /// The control-plane components that run here or are configured to.
    pub components: Vec<ComponentReport>,
    /// `None` unless an API server is serving requests here.
    pub api_server: Option<ApiServerReport>,
    /// Usually one. A session without machines runs several nodes on its only host.
    pub kubelets: Vec<KubeletReport>,
    /// The directories that hold an etcd database, each with its number of keys. The machine's
    /// copy of a directory that a member has run on may be out of date.
    pub databases: Vec<(String, Option<u64>)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Component {
    ApiServer,
    Etcd,
    Scheduler,
    ControllerManager,
}

impl Component {
    pub const ALL: [Component; 4] =
        [Component::ApiServer, Component::Etcd, Component::Scheduler, Component::ControllerManager];

    /// The name of its executable.
    pub fn program(self) -> &'static str {
        match self {
            Component::ApiServer => "kube-apiserver",
            Component::Etcd => "etcd",
            Component::Scheduler => "kube-scheduler",
            Component::ControllerManager => "kube-controller-manager",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComponentReport {
    pub component: Component,
    pub state: RunState,
    /// How often the kubelet has restarted its container.
    pub restarts: u32,
    pub source: Source,
    /// The machine's paths that are mounted into its container.
    pub mounts: Vec<String>,
    /// The API server's connection to etcd, or another component's to the API server.
    pub connection: Option<Connection>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunState {
    Running,
    /// It runs, but does not hold the leader election lease.
    Standby,
    Starting,
    /// Stopped by SIGSTOP.
    Paused,
    /// It has exited and will be started again.
    Restarting,
    /// Its container is waiting for this reason, such as `CrashLoopBackOff`.
    Waiting(String),
    #[default]
    Down,
}

/// How a component is started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// The path of a static pod's manifest.
    Manifest(String),
    MissingManifest(String),
    /// The path, and the kubelet's error.
    InvalidManifest(String, String),
    /// The name of a systemd unit.
    Unit(String),
    #[default]
    Shell,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Connection {
    /// The configured `host:port`s.
    pub endpoints: Vec<String>,
    /// The last attempt failed, or a request has gone unanswered for some seconds.
    pub is_broken: bool,
}

/// The cluster according to one API server's watch cache.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiServerReport {
    /// etcd's revision went backwards after the cache was filled.
    pub is_cache_stale: bool,
    /// Each node's name and whether it is ready. `None` until the cache has listed them.
    pub nodes: Option<Vec<(String, bool)>>,
    /// Pods that are not bound to a node.
    pub unscheduled_pods: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KubeletReport {
    pub node: String,
    pub state: RunState,
    pub connection: Option<Connection>,
    /// At most [`PODS_MAX`], in the order of [`PodState`].
    pub pods: Vec<PodReport>,
    pub pod_count: u32,
    pub failing_pods: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct PodReport {
    pub state: PodState,
    /// `namespace/name`.
    pub name: String,
}

/// A pod's state on its node. The states that need attention come first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum PodState {
    /// With the reason, such as `ImagePullBackOff`.
    Failing(String),
    Starting,
    Terminating,
    Running,
    Completed,
}
