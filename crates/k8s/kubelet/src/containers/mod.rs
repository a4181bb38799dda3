//! Containers of a machine, as containerd keeps them: they run on whether or not a kubelet looks after them.
//!
//! A container is a process of its machine that sees other files ([`posix::Root`]): its own, and what is mounted. What
//! it prints goes to `/var/log/pods`, in the lines that the kubelet and `crictl` read. Left out: networks, limits,
//! namespaces of processes and users, and containers that nobody's pod asked for.

mod images;
mod log;
mod run;
mod tags;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use posix::{Bell, ByteString, Env, Kernel, Mount, Root};

pub(crate) use images::Image;
pub(crate) use log::{Line, lines};
pub(crate) use run::{exec, start, stop};

/// Where containerd has a container's own files.
const ROOTS: &str = "/run/containerd/io.containerd.runtime.v2.task/k8s.io";

/// What lives on a machine beside its processes: containerd.
#[derive(Default)]
pub(crate) struct Runtime {
    pub(crate) pods: RefCell<Vec<Rc<Sandbox>>>,
    pub(crate) containers: RefCell<Vec<Rc<Container>>>,
    /// What has been pulled, and when.
    pub(crate) images: RefCell<BTreeMap<String, u64>>,
    /// Rings whenever a container has changed.
    pub(crate) bell: Bell,
    /// Those who serve it: `containerd` as a process.
    pub(crate) servers: Cell<u32>,
}

/// What the containers of a pod share.
#[derive(Debug)]
pub(crate) struct Sandbox {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) namespace: String,
    pub(crate) uid: String,
    /// Whose kubelet has made it: in some scenes a machine is several nodes.
    pub(crate) node: String,
    pub(crate) created_us: u64,
    pub(crate) is_ready: Cell<bool>,
}

/// What a container is to run, and with what.
pub(crate) struct Wish {
    pub(crate) pod: Rc<Sandbox>,
    pub(crate) name: String,
    pub(crate) image: Image,
    pub(crate) words: Vec<String>,
    pub(crate) env: Env,
    pub(crate) cwd: String,
    pub(crate) mounts: Vec<Mount>,
    /// What it takes itself for: the pod, or the machine whose network it has.
    pub(crate) host_name: String,
    /// How often it has been started before.
    pub(crate) attempt: u32,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum State {
    Running,
    Exited { code: i32, finished_us: u64, why: &'static str, message: String },
}

pub(crate) struct Container {
    pub(crate) id: String,
    pub(crate) wish: Wish,
    pub(crate) root: Rc<Root>,
    /// Of its first process.
    pub(crate) pid: u32,
    /// On the machine.
    pub(crate) log: ByteString,
    pub(crate) started_us: u64,
    pub(crate) state: RefCell<State>,
}

impl Container {
    pub(crate) fn is_running(&self) -> bool {
        *self.state.borrow() == State::Running
    }
}

/// The machine's.
pub(crate) fn runtime(kernel: &dyn Kernel) -> Rc<Runtime> {
    kernel.residents().get::<Runtime>().unwrap_or_else(|| {
        let runtime = Rc::new(Runtime::default());
        kernel.residents().add(runtime.clone());
        runtime
    })
}

/// 64 digits, as containers are called.
pub(crate) fn new_id(kernel: &dyn Kernel) -> String {
    (0..4).map(|_| format!("{:016x}", kernel.random_u64())).collect()
}

impl Runtime {
    pub(crate) fn add_pod(
        &self,
        kernel: &dyn Kernel,
        node: &str,
        (namespace, name, uid): (&str, &str, &str),
    ) -> Rc<Sandbox> {
        let sandbox = Rc::new(Sandbox {
            id: new_id(kernel),
            name: name.into(),
            namespace: namespace.into(),
            uid: uid.into(),
            node: node.into(),
            created_us: kernel.wall_us(),
            is_ready: Cell::new(true),
        });
        self.pods.borrow_mut().push(sandbox.clone());
        sandbox
    }

    /// All containers of a pod, the oldest first.
    pub(crate) fn of_pod(&self, uid: &str) -> Vec<Rc<Container>> {
        let containers = self.containers.borrow();
        containers.iter().filter(|container| container.wish.pod.uid == uid).cloned().collect()
    }

    /// The newest container of that name in a pod.
    pub(crate) fn newest(&self, uid: &str, name: &str) -> Option<Rc<Container>> {
        self.of_pod(uid).into_iter().rfind(|container| container.wish.name == name)
    }

    /// Takes away a container that has ended, and its files.
    pub(crate) fn remove(&self, kernel: &dyn Kernel, container: &Container) {
        let _ = kernel.files().remove_all(posix::path::parent(&container.root.folder));
        let _ = kernel.files().remove_file(&container.log);
        self.containers.borrow_mut().retain(|other| other.id != container.id);
        self.bell.ring();
    }

    /// Takes away a pod without containers.
    pub(crate) fn remove_pod(&self, sandbox: &Sandbox) {
        self.pods.borrow_mut().retain(|other| other.id != sandbox.id);
        self.bell.ring();
    }
}
