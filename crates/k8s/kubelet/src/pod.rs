//! The pod worker, which reconciles one pod's containers with its spec (`pod_workers.go`,
//! `kuberuntime_manager.go`).

mod make;
mod security;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use posix::{Bell, ByteString};

use crate::containers::{Container, Image, Runtime, Sandbox, State, start, stop};
use crate::node::{About, Node};
use crate::probes::{self, News, Probed};
use crate::volumes::{self, Lacking};

/// The time it takes to set up a pod's network.
const NETWORK_US: u64 = 100_000;
/// The initial and maximum restart backoff.
const BACKOFF_US: u64 = 10_000_000;
const BACKOFF_MAX_US: u64 = 300_000_000;
/// A container that runs this long resets its backoff.
const BACKOFF_RESET_US: u64 = 600_000_000;
const GRACE_S: u64 = 30;
/// The retry interval while the network is not ready.
const RETRY_US: u64 = 2_000_000;
/// The initial and maximum backoff after a failed mount (`exponential_backoff.go`).
const MOUNT_US: u64 = 500_000;
const MOUNT_MAX_US: u64 = 122_000_000;
/// The retry delay after failing to create a container, before up to 50% jitter (`backOffPeriod`).
const SYNC_US: u64 = 10_000_000;

pub(crate) struct Pod {
    object: RefCell<Rc<Value>>,
    /// It comes from a manifest file; the API server only has its mirror pod.
    pub(crate) is_static: bool,
    /// It is being terminated.
    pub(crate) is_over: Cell<bool>,
    /// Rings when its object, its containers or their probe results change.
    pub(crate) bell: Rc<Bell>,
    /// A static pod's mirror pod as it was last seen.
    mirror: RefCell<Option<Rc<Value>>>,
    pub(crate) since_us: u64,
    pub(crate) host_ip: String,
    ip: RefCell<String>,
    runtime: Rc<Runtime>,
    sandbox: RefCell<Option<Rc<Sandbox>>>,
    volumes: RefCell<Option<Vec<(String, ByteString)>>>,
    /// The waiting reason and message, by container name.
    waits: RefCell<BTreeMap<String, (String, String)>>,
    /// When each container may restart, and its current backoff.
    backoffs: RefCell<BTreeMap<String, (u64, u64)>>,
    /// When to retry each container that could not be created.
    retries: RefCell<BTreeMap<String, u64>>,
    /// When to retry mounting the volumes, and the current backoff.
    mount: Cell<(u64, u64)>,
    probed: Rc<probes::Results>,
    /// The status last sent to the API server.
    pub(crate) told: RefCell<Option<Value>>,
}

impl Pod {
    pub(crate) fn new(node: &Node, object: Rc<Value>, is_static: bool) -> Pod {
        // A restarted kubelet adopts the existing sandbox.
        let uid = object.uid().to_string();
        let sandbox = node.runtime.pods.borrow().iter().find(|it| it.uid == uid).cloned();
        let is_on_host = object["spec"]["hostNetwork"] == true;
        let ip = match is_on_host {
            true => node.ip().to_string(),
            false => object["status"]["podIP"].text().into(),
        };
        Pod {
            object: RefCell::new(object),
            is_static,
            is_over: Cell::default(),
            bell: sandbox.as_ref().map(|it| it.bell.clone()).unwrap_or_default(),
            mirror: RefCell::default(),
            since_us: node.kernel().wall_us(),
            host_ip: node.ip().into(),
            ip: RefCell::new(ip),
            runtime: node.runtime.clone(),
            sandbox: RefCell::new(sandbox),
            volumes: RefCell::default(),
            waits: RefCell::default(),
            backoffs: RefCell::default(),
            retries: RefCell::default(),
            mount: Cell::default(),
            probed: Rc::default(),
            told: RefCell::default(),
        }
    }

    pub(crate) fn object(&self) -> Rc<Value> {
        self.object.borrow().clone()
    }

    /// Takes a new version of the pod object.
    pub(crate) fn update(&self, object: Rc<Value>) {
        if Rc::ptr_eq(&object, &self.object()) {
            return;
        }
        self.bell.ring();
        let before = self.object.replace(object);
        if before["spec"] != self.object()["spec"] {
            self.retries.borrow_mut().clear();
            // The image may have changed, so clear pull errors.
            self.waits.borrow_mut().retain(|_, (reason, _)| !reason.contains("ImagePull"));
        }
    }

    /// Wakes a static pod's worker if its mirror pod has changed, so that a deleted one returns.
    pub(crate) fn see_mirror(&self, mirror: Option<Rc<Value>>) {
        let now = mirror.as_ref().map(Rc::as_ptr);
        if self.mirror.replace(mirror).as_ref().map(Rc::as_ptr) != now {
            self.bell.ring();
        }
    }

    pub(crate) fn uid(&self) -> String {
        self.object().uid().into()
    }

    /// `etcd-controlplane_kube-system`: no two pods have it at once.
    pub(crate) fn full_name(&self) -> String {
        let object = self.object();
        format!("{}_{}", object.name(), object.namespace())
    }

    /// A container's field path in the pod; empty if there is no such container.
    pub(crate) fn field_of(&self, container: &str) -> String {
        let object = self.object();
        let has = |field: &&str| {
            object["spec"][field].items().iter().any(|it| it["name"].text() == container)
        };
        let field = ["containers", "initContainers"].into_iter().find(has);
        field.map(|field| format!("spec.{field}{{{container}}}")).unwrap_or_default()
    }

    pub(crate) fn ip(&self) -> String {
        self.ip.borrow().clone()
    }

    pub(crate) fn has_sandbox(&self) -> bool {
        self.sandbox.borrow().is_some()
    }

    /// All instances of the named container, oldest first.
    pub(crate) fn containers(&self, name: &str) -> Vec<Rc<Container>> {
        self.runtime.of_pod(&self.uid()).into_iter().filter(|it| it.wish.name == name).collect()
    }

    pub(crate) fn waiting(&self, name: &str) -> Option<(String, String)> {
        self.waits.borrow().get(name).cloned()
    }

    pub(crate) fn probed(&self, id: &str) -> Probed {
        self.probed.borrow().get(id).copied().unwrap_or_default()
    }

    pub(crate) fn is_initializing(&self) -> bool {
        let object = self.object();
        object["spec"]["initContainers"]
            .items()
            .iter()
            .any(|wish| !self.has_done(wish["name"].text()))
    }

    /// Whether an init container has exited successfully.
    fn has_done(&self, name: &str) -> bool {
        let newest = self.runtime.newest(&self.uid(), name);
        newest.is_some_and(|it| matches!(*it.state.borrow(), State::Exited { code: 0, .. }))
    }

    fn wait_for(&self, name: &str, reason: &str, message: &str) {
        self.waits.borrow_mut().insert(name.into(), (reason.into(), message.into()));
    }

    /// Reconciles the pod until it is terminated, then tears it down.
    pub(crate) async fn reconcile(self: Rc<Self>, node: Rc<Node>) {
        node.wait_for_namesakes(&self).await;
        // Resume probing containers that a previous kubelet started.
        for container in self.runtime.of_pod(&self.uid()).into_iter().filter(|it| it.is_running()) {
            self.probe(&node, container);
        }
        node.tell(About::Status(self.clone()));
        while !self.is_over.get() {
            let before = self.bell.rings();
            let next_us = self.step(&node).await;
            node.tell(About::Status(self.clone()));
            if !self.is_over.get() {
                node.changed_or(&self.bell, before, next_us).await;
            }
        }
        self.end(&node).await;
        node.forget(&self);
    }

    /// Runs one sync. Returns when the next one is due if nothing changes.
    async fn step(self: &Rc<Self>, node: &Rc<Node>) -> Option<u64> {
        let object = self.object();
        let spec = &object["spec"];
        if ["Succeeded", "Failed"].contains(&object["status"]["phase"].text()) && !self.is_static {
            return None;
        }
        let kernel = node.kernel();
        if self.volumes.borrow().is_none() {
            let (due_us, pause_us) = self.mount.get();
            if kernel.now_us() < due_us {
                return Some(due_us);
            }
            match volumes::prepare(&**kernel, &node.api, &object).await {
                Ok(volumes) => drop(self.volumes.replace(Some(volumes))),
                Err(Lacking { reason, message }) => {
                    node.event(self, "", reason, &message);
                    let pause_us = (pause_us * 2).clamp(MOUNT_US, MOUNT_MAX_US);
                    let due_us = kernel.now_us() + pause_us;
                    self.mount.set((due_us, pause_us));
                    return Some(due_us);
                }
            }
        }
        if !self.has_sandbox() {
            if spec["hostNetwork"] != true {
                if let Err(why) = node.network() {
                    let text = format!("network is not ready: {why}");
                    node.event(self, "", "NetworkNotReady", &text);
                    return Some(kernel.now_us() + RETRY_US);
                }
                kernel.sleep_us(NETWORK_US).await;
                let ip = node.next_pod_ip().await;
                self.ip.replace(ip);
            }
            let uid = self.uid();
            let sandbox = self.runtime.add_pod(
                &**kernel,
                &node.config.name,
                object.namespace(),
                object.name(),
                uid.as_str(),
                self.bell.clone(),
            );
            self.sandbox.replace(Some(sandbox));
        }
        let restarts = spec["restartPolicy"].as_str().unwrap_or("Always");
        for wish in spec["initContainers"].items() {
            let name = wish["name"].text();
            if self.has_done(name) {
                continue;
            }
            let policy = if restarts == "Never" { "Never" } else { "OnFailure" };
            // Init containers run one at a time.
            return self.tend_container(node, &object, wish, policy).await;
        }
        let mut next_us = None;
        for wish in spec["containers"].items() {
            let again_us = self.tend_container(node, &object, wish, restarts).await;
            next_us = next_us.into_iter().chain(again_us).min();
        }
        next_us
    }

    async fn tend_container(
        self: &Rc<Self>,
        node: &Rc<Node>,
        pod: &Value,
        wish: &Value,
        restarts: &str,
    ) -> Option<u64> {
        let (kernel, name) = (node.kernel(), wish["name"].text());
        let again_us = self.retries.borrow().get(name).copied();
        if let Some(again_us) = again_us.filter(|again_us| kernel.now_us() < *again_us) {
            return Some(again_us);
        }
        let newest = self.runtime.newest(&self.uid(), name);
        let attempt = match &newest {
            None => 0,
            Some(it) => {
                let State::Exited { code, finished_us, .. } = *it.state.borrow() else {
                    return None;
                };
                if restarts == "Never" || restarts == "OnFailure" && code == 0 {
                    return None;
                }
                let ran_us = finished_us.saturating_sub(it.started_us);
                let now_us = kernel.now_us();
                let mut backoffs = self.backoffs.borrow_mut();
                let (due_us, pause_us) = *backoffs.entry(name.into()).or_insert((now_us, 0));
                if now_us < due_us {
                    let message = format!(
                        "back-off {} restarting failed container={name} pod={}({})",
                        golang::duration::format_ns(
                            (pause_us * 1_000).try_into().unwrap_or(i64::MAX)
                        ),
                        self.full_name(),
                        self.uid()
                    );
                    if self.waiting(name).is_none() {
                        node.event(self, name, "BackOff", &back_off_event(name, self));
                    }
                    self.wait_for(name, "CrashLoopBackOff", &message);
                    return Some(due_us);
                }
                let pause_us = match ran_us > BACKOFF_RESET_US || pause_us == 0 {
                    true => BACKOFF_US,
                    false => (pause_us * 2).min(BACKOFF_MAX_US),
                };
                backoffs.insert(name.into(), (now_us + pause_us, pause_us));
                it.wish.attempt + 1
            }
        };
        let reference = wish["image"].text();
        if wish["imagePullPolicy"] == "Never"
            && !Image::pull(reference).is_ok_and(|image| node.has_image(&image.name))
        {
            let text =
                format!("Container image \"{reference}\" is not present with pull policy of Never");
            return Some(self.fail(
                node,
                name,
                Lacking { reason: "ErrImageNeverPull", message: text },
            ));
        }
        let image = match self.pull(node, name, reference, attempt).await {
            Ok(image) => image,
            Err(next_us) => {
                self.retries.borrow_mut().insert(name.into(), next_us);
                return Some(next_us);
            }
        };
        if self.is_over.get() {
            return None;
        }
        let made = self.wish(node, pod, wish, image, attempt).await;
        let made = match made {
            Ok(made) => made,
            Err(lacking) => return Some(self.fail(node, name, lacking)),
        };
        self.waits.borrow_mut().remove(name);
        node.event(self, name, "Created", "Container created");
        let container = start(kernel, &self.runtime, made);
        self.keep_one_before(kernel, name);
        if let State::Exited { message, .. } = &*container.state.borrow() {
            node.event(self, name, "Failed", &format!("Error: {message}"));
            return Some(kernel.now_us());
        }
        node.event(self, name, "Started", "Container started");
        self.probe(node, container);
        None
    }

    /// Records why a container cannot be created. Returns when to try again.
    fn fail(self: &Rc<Self>, node: &Node, name: &str, Lacking { reason, message }: Lacking) -> u64 {
        self.wait_for(name, reason, &message);
        node.event(self, name, "Failed", &format!("Error: {message}"));
        let again_us = node.kernel().now_us() + sync_us(node);
        self.retries.borrow_mut().insert(name.into(), again_us);
        again_us
    }

    /// Removes all but the latest exited instance of a container.
    fn keep_one_before(&self, kernel: &Rc<dyn posix::Kernel>, name: &str) {
        let mut all = self.containers(name);
        all.truncate(all.len().saturating_sub(2));
        all.iter().for_each(|old| self.runtime.remove(&**kernel, old));
    }

    /// Probes a container while it runs.
    fn probe(self: &Rc<Self>, node: &Rc<Node>, container: Rc<Container>) {
        let object = self.object();
        let Some(wish) = object["spec"]["containers"]
            .items()
            .iter()
            .find(|it| it["name"].text() == container.wish.name)
        else {
            return;
        };
        let (own, told, name) = (self.clone(), node.clone(), container.wish.name.clone());
        let (id, pid) = (container.id.clone(), container.pid);
        let tell = move |news| match news {
            News::Changed => own.bell.ring(),
            News::Unhealthy(text) => told.event(&own, &name, "Unhealthy", &text),
            News::Failed(kind) => {
                let text = format!("Container {name} failed {kind} probe, will be restarted");
                told.event(&own, &name, "Killing", &text);
                let running = own.containers(&name).into_iter().find(|it| it.id == id);
                if let Some(container) = running.filter(|it| it.pid == pid) {
                    let (node, runtime) = (told.clone(), own.runtime.clone());
                    let grace_us = own.grace_us();
                    told.work(
                        async move { stop(node.kernel(), &runtime, &container, grace_us).await },
                    );
                }
            }
        };
        node.work(probes::watch(
            node.process.clone(),
            wish.clone(),
            container,
            self.ip(),
            self.probed.clone(),
            tell,
        ));
    }

    fn grace_us(&self) -> u64 {
        let object = self.object();
        let asked = object["metadata"]["deletionGracePeriodSeconds"].as_u64();
        asked
            .or_else(|| object["spec"]["terminationGracePeriodSeconds"].as_u64())
            .unwrap_or(GRACE_S)
            .saturating_mul(1_000_000)
    }

    async fn end(self: &Rc<Self>, node: &Rc<Node>) {
        let kernel = node.kernel();
        let running: Vec<_> =
            self.runtime.of_pod(&self.uid()).into_iter().filter(|it| it.is_running()).collect();
        for container in &running {
            let name = &container.wish.name;
            node.event(self, name, "Killing", &format!("Stopping container {name}"));
        }
        for container in &running {
            stop(kernel, &self.runtime, container, self.grace_us()).await;
        }
        // Report the containers' final states before the pod is removed.
        if !running.is_empty() {
            node.post_status(self).await;
        }
        for container in self.runtime.of_pod(&self.uid()) {
            self.runtime.remove(&**kernel, &container);
        }
        if let Some(sandbox) = self.sandbox.take() {
            self.runtime.remove_pod(&sandbox);
        }
        let folder = format!("/var/lib/kubelet/pods/{}", self.uid());
        let _ = kernel.files().remove_all(folder.as_bytes());
    }
}

/// The jittered delay before an unchanged pod is synced again.
fn sync_us(node: &Node) -> u64 {
    SYNC_US + node.kernel().random_u64() % (SYNC_US / 2)
}

fn back_off_event(name: &str, pod: &Pod) -> String {
    format!("Back-off restarting failed container {name} in pod {}({})", pod.full_name(), pod.uid())
}
