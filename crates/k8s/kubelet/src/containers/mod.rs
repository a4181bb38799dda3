//! A machine's containers, as containerd manages them. They keep running without a kubelet.
//!
//! A container is a process with its own root filesystem and mounts ([`posix::ContainerRoot`]). Its
//! output goes to `/var/log/pods`, in the format that the kubelet and `crictl` read. Left out:
//! traffic to pod addresses, limits, PID and user namespaces, and containers outside pods.

mod images;
mod log;
mod run;
mod tags;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use posix::{Attributes, ByteString, ContainerRoot, Env, Kernel, Mount, Notify, User};

pub(crate) use images::Image;
pub(crate) use log::{Line, parse_lines};
pub(crate) use run::{exec, start, stop};

/// Where containerd has a container's own files.
const ROOTS: &str = "/run/containerd/io.containerd.runtime.v2.task/k8s.io";

/// containerd's state, which belongs to the machine and outlives processes.
#[derive(Default)]
pub(crate) struct Runtime {
    pub(crate) pods: RefCell<Vec<Rc<Sandbox>>>,
    pub(crate) containers: RefCell<Vec<Rc<Container>>>,
    /// The pulled images and their pull times.
    pub(crate) images: RefCell<BTreeMap<String, u64>>,
    /// Rings whenever a container has changed.
    pub(crate) notify: Notify,
    /// The number of running `containerd` processes.
    pub(crate) servers: Cell<u32>,
}

/// A pod sandbox.
pub(crate) struct Sandbox {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) namespace: String,
    pub(crate) uid: String,
    /// The node whose kubelet created it. In some scenes one machine hosts several nodes.
    pub(crate) node: String,
    pub(crate) created_us: u64,
    pub(crate) is_ready: Cell<bool>,
    /// Rings when one of its containers has changed, so that only this pod's worker wakes.
    pub(crate) notify: Rc<Notify>,
}

/// The configuration of a container.
pub(crate) struct ContainerConfig {
    pub(crate) pod: Rc<Sandbox>,
    pub(crate) name: String,
    pub(crate) image: Image,
    pub(crate) argv: Vec<String>,
    pub(crate) env: Env,
    pub(crate) cwd: String,
    pub(crate) mounts: Vec<Mount>,
    pub(crate) user: User,
    pub(crate) attributes: Attributes,
    /// The pod's host name, or the machine's with `hostNetwork`.
    pub(crate) host_name: String,
    /// How often it has been started before.
    pub(crate) attempt: u32,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum State {
    Running,
    Exited { code: i32, finished_us: u64, reason: &'static str, message: String },
}

pub(crate) struct Container {
    pub(crate) id: String,
    pub(crate) config: ContainerConfig,
    pub(crate) root: Rc<ContainerRoot>,
    /// The pid of its init process.
    pub(crate) pid: u32,
    /// The path of its log on the machine.
    pub(crate) log: ByteString,
    pub(crate) started_us: u64,
    pub(crate) state: RefCell<State>,
}

impl Container {
    pub(crate) fn is_running(&self) -> bool {
        *self.state.borrow() == State::Running
    }
}

/// The machine's container runtime.
pub(crate) fn runtime(kernel: &dyn Kernel) -> Rc<Runtime> {
    kernel.extensions().get::<Runtime>().unwrap_or_else(|| {
        let runtime = Rc::new(Runtime::default());
        kernel.extensions().add(runtime.clone());
        runtime
    })
}

/// A random container id of 64 hex digits.
pub(crate) fn new_id(kernel: &dyn Kernel) -> String {
    (0..4).map(|_| format!("{:016x}", kernel.random_u64())).collect()
}

impl Runtime {
    pub(crate) fn add_pod(
        &self,
        kernel: &dyn Kernel,
        node: &str,
        namespace: &str,
        name: &str,
        uid: &str,
        notify: Rc<Notify>,
    ) -> Rc<Sandbox> {
        let sandbox = Rc::new(Sandbox {
            id: new_id(kernel),
            name: name.into(),
            namespace: namespace.into(),
            uid: uid.into(),
            node: node.into(),
            created_us: kernel.wall_us(),
            is_ready: Cell::new(true),
            notify,
        });
        self.pods.borrow_mut().push(sandbox.clone());
        sandbox
    }

    /// All containers of a pod, the oldest first.
    pub(crate) fn pod_containers(&self, uid: &str) -> Vec<Rc<Container>> {
        let containers = self.containers.borrow();
        containers.iter().filter(|container| container.config.pod.uid == uid).cloned().collect()
    }

    /// The newest container of that name in a pod.
    pub(crate) fn newest_container(&self, uid: &str, name: &str) -> Option<Rc<Container>> {
        self.pod_containers(uid).into_iter().rfind(|container| container.config.name == name)
    }

    /// Removes an exited container and its files.
    pub(crate) fn remove_container(&self, kernel: &dyn Kernel, container: &Container) {
        let _ = kernel.files().remove_all(posix::path::parent(&container.root.dir));
        let _ = kernel.files().remove_file(&container.log);
        self.containers.borrow_mut().retain(|other| other.id != container.id);
        self.notify_change(container);
    }

    fn notify_change(&self, container: &Container) {
        container.config.pod.notify.notify_all();
        self.notify.notify_all();
    }

    /// Removes a sandbox that has no containers.
    pub(crate) fn remove_pod(&self, sandbox: &Sandbox) {
        self.pods.borrow_mut().retain(|other| other.id != sandbox.id);
        self.notify.notify_all();
    }
}
