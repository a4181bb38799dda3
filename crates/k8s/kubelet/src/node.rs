//! The node: state shared by its pods, and status reporting to the API server.
//!
//! Pod statuses are queued and sent in order, so that a pod never waits for an unresponsive API
//! server, which may be the very pod being started. Events use a separate queue.

mod heartbeat;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, Event, Store, with_timeout};
use executor::TaskId;
use posix::{Kernel, Notify, Process};
use serde_json::json;

use crate::config::Config;
use crate::containers::{Runtime, Sandbox};
use crate::klog::log;
use crate::manifests::ManifestFile;
use crate::pod::PodWorker;
use crate::status::{is_ready, pod_status};

pub(crate) const NAME: &str = "kubelet";
/// Between two attempts to reach the server.
pub(crate) const RETRY_US: u64 = 1_000_000;
/// How long a pod waits for the lookup of the node's pod CIDR.
const CIDR_LOOKUP_US: u64 = 1_000_000;
const NETWORKS: &str = "/etc/cni/net.d";

pub(crate) struct Node {
    pub(crate) process: Process,
    pub(crate) config: Config,
    pub(crate) api: Rc<Api>,
    /// The pods bound to this node, from the API server.
    pub(crate) pods: Rc<Store>,
    pub(crate) runtime: Rc<Runtime>,
    pub(crate) notify: Rc<Notify>,
    /// The pods that have a worker, in order of arrival.
    pub(crate) workers: RefCell<Vec<Rc<PodWorker>>>,
    /// The static pod directory as it was last read, for [`crate::report`].
    pub(crate) manifest_files: RefCell<Vec<ManifestFile>>,
    outbox: RefCell<VecDeque<PodUpdate>>,
    /// Rings when the outbox gets an entry.
    outbox_notify: Notify,
    tasks: RefCell<Vec<TaskId>>,
    pod_ips: Cell<u32>,
    /// The prefix of pod IPs, once known: `10.244.1`.
    pod_network: RefCell<String>,
}

/// An update for the API server.
pub(crate) enum PodUpdate {
    /// A pod's status, computed when it is sent.
    Status(Rc<PodWorker>),
    /// The pod has been torn down.
    Terminated(Rc<PodWorker>),
}

impl Drop for Node {
    fn drop(&mut self) {
        self.shut_down();
    }
}

impl Node {
    pub(crate) fn new(
        process: Process,
        config: Config,
        api: Rc<Api>,
        notify: &Rc<Notify>,
    ) -> Rc<Node> {
        let runtime = crate::containers::runtime(&*process.kernel);
        let own = format!("spec.nodeName={}", config.name);
        let pods = Store::with_field_selector("v1", "Pod", &own, notify);
        let (outbox, outbox_notify, tasks, workers) = Default::default();
        let notify = notify.clone();
        let pod_ips = Cell::new(2);
        Rc::new(Node {
            process,
            config,
            api,
            pods,
            runtime,
            notify,
            workers,
            manifest_files: RefCell::default(),
            outbox,
            outbox_notify,
            tasks,
            pod_ips,
            pod_network: RefCell::default(),
        })
    }

    pub(crate) fn kernel(&self) -> &Rc<dyn Kernel> {
        &self.process.kernel
    }

    /// The managed pod with this name.
    pub(crate) fn find_pod(&self, namespace: &str, name: &str) -> Option<Rc<PodWorker>> {
        let full_name = format!("{name}_{namespace}");
        self.workers.borrow().iter().find(|pod| pod.full_name() == full_name).cloned()
    }

    /// Spawns a task that is cancelled when the kubelet stops.
    pub(crate) fn spawn(&self, work: impl Future<Output = ()> + 'static) {
        let executor = self.kernel().executor();
        let mut tasks = self.tasks.borrow_mut();
        tasks.retain(|task| !executor.is_done(*task));
        tasks.push(self.kernel().spawn(work));
    }

    /// Cancels all tasks. Containers keep running.
    pub(crate) fn shut_down(&self) {
        let tasks = self.tasks.take();
        tasks.into_iter().for_each(|task| self.kernel().executor().kill(task));
    }

    pub(crate) fn ip(&self) -> &str {
        &self.config.node_ip
    }

    /// Why pods have no network, if they have none.
    pub(crate) fn check_network(&self) -> Result<(), String> {
        let names = self.process.files().list(NETWORKS.as_bytes()).unwrap_or_default();
        let is_plan =
            |name: &posix::ByteString| name.ends_with(b".conf") || name.ends_with(b".conflist");
        if names.iter().any(is_plan) {
            Ok(())
        } else {
            Err("container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network \
                          plugin returns error: cni plugin not initialized"
                .into())
        }
    }

    /// The next address in the node's pod CIDR.
    pub(crate) async fn next_pod_ip(&self) -> String {
        if self.pod_network.borrow().is_empty() {
            let path = format!("/api/v1/nodes/{}", self.config.name);
            let node = with_timeout(&**self.kernel(), CIDR_LOOKUP_US, self.api.get(&path)).await;
            let node = node.and_then(Result::ok).unwrap_or_default();
            let part = node["spec"]["podCIDR"].as_str().and_then(|part| part.rsplit_once('.'));
            self.pod_network.replace(part.map(|(begins, _)| begins.into()).unwrap_or_default());
        }
        let number = self.pod_ips.replace(self.pod_ips.get() + 1) % 254 + 1;
        match self.pod_network.borrow().as_str() {
            // Without a pod CIDR, derive the subnet from the node's number, as in `node01`.
            "" => {
                let digits = self.config.name.trim_start_matches(|c: char| !c.is_ascii_digit());
                format!("10.244.{}.{number}", digits.parse::<u8>().unwrap_or(0))
            }
            begins => format!("{begins}.{number}"),
        }
    }

    /// Records an event for a pod or one of its containers.
    pub(crate) fn record_event(
        &self,
        pod: &Rc<PodWorker>,
        container: &str,
        reason: &str,
        message: &str,
    ) {
        if self.config.is_standalone() {
            return;
        }
        // A static pod uses its own UID here, not its mirror pod's.
        let object = pod.object();
        let field = pod.container_field_path(container);
        let event = Event::new(&object, NAME, reason, message);
        event.with_field_path(&field).with_node(&self.config.name).send(&self.api);
    }

    pub(crate) fn enqueue_update(&self, about: PodUpdate) {
        if self.config.is_standalone() {
            return;
        }
        let mut outbox = self.outbox.borrow_mut();
        // The status is computed when sent, so one entry per pod is enough.
        if let PodUpdate::Status(pod) = &about {
            outbox.retain(
                |other| !matches!(other, PodUpdate::Status(other) if Rc::ptr_eq(other, pod)),
            );
        }
        outbox.push_back(about);
        drop(outbox);
        self.outbox_notify.notify_all();
    }

    /// Resolves on the first change after ring count `before`, or at `at_us`.
    pub(crate) async fn wait_for_change(&self, notify: &Notify, before: u64, at_us: Option<u64>) {
        let mut changed = std::pin::pin!(notify.notified_since(before));
        let mut timer = at_us.map(|at_us| Box::pin(self.kernel().clock().sleep_until_us(at_us)));
        std::future::poll_fn(|cx| {
            if changed.as_mut().poll(cx).is_ready() {
                return std::task::Poll::Ready(());
            }
            match &mut timer {
                Some(timer) => timer.as_mut().poll(cx),
                None => std::task::Poll::Pending,
            }
        })
        .await;
    }

    /// Waits until no older pod of that name is there.
    pub(crate) async fn wait_for_predecessors(&self, pod: &Rc<PodWorker>) {
        loop {
            let before = self.notify.generation();
            let own = pod.object();
            let workers = self.workers.borrow().clone();
            let mut older = workers.iter().take_while(|other| !Rc::ptr_eq(other, pod));
            let is_namesake = |other: Rc<Value>| {
                other.name() == own.name() && other.namespace() == own.namespace()
            };
            if pod.is_terminating.get() || !older.any(|other| is_namesake(other.object())) {
                return;
            }
            self.notify.notified_since(before).await;
        }
    }

    /// A pod has ended.
    pub(crate) fn remove_worker(&self, pod: &Rc<PodWorker>) {
        self.workers.borrow_mut().retain(|other| !Rc::ptr_eq(other, pod));
        self.enqueue_update(PodUpdate::Terminated(pod.clone()));
        self.notify.notify_all();
    }

    /// Starts and stops pod workers to match the desired pods.
    pub(crate) fn sync_pods(self: &Rc<Self>, static_pods: &[Rc<Value>]) {
        let from_server = self.pods.all().into_iter().filter(|pod| !is_mirror(pod));
        let statics = static_pods.iter().map(|pod| (pod.clone(), true));
        let desired: Vec<(Rc<Value>, bool)> =
            statics.chain(from_server.map(|pod| (pod, false))).collect();
        let mut unwanted: BTreeMap<String, Rc<PodWorker>> =
            self.workers.borrow().iter().map(|pod| (pod.uid(), pod.clone())).collect();
        let mut seen = BTreeSet::new();
        // A pod that was copied to another key in etcd has the UID of the original.
        for (object, is_static) in desired.iter().filter(|(object, _)| seen.insert(object.uid())) {
            let uid = object.uid();
            let is_leaving = !object["metadata"]["deletionTimestamp"].is_null();
            match unwanted.remove(uid) {
                Some(pod) => {
                    if is_leaving {
                        self.terminate_pod(&pod);
                    }
                    if *is_static {
                        pod.observe_mirror(self.pods.get(object.namespace(), object.name()))
                    } else {
                        pod.update(object.clone())
                    }
                }
                // It has been torn down, and the deletion is still queued.
                None if is_leaving && self.is_termination_queued(uid) => {}
                None => {
                    let pod = Rc::new(PodWorker::new(self, object.clone(), *is_static));
                    pod.is_terminating.set(is_leaving);
                    self.workers.borrow_mut().push(pod.clone());
                    self.spawn(pod.reconcile(self.clone()));
                }
            }
        }
        for pod in unwanted.values().filter(|pod| pod.is_static || self.pods.is_ready()) {
            self.terminate_pod(pod);
        }
        if self.pods.is_ready() || self.config.is_standalone() {
            self.remove_orphaned_pods();
        }
    }

    fn is_termination_queued(&self, uid: &str) -> bool {
        let outbox = self.outbox.borrow();
        outbox.iter().any(|about| matches!(about, PodUpdate::Terminated(pod) if pod.uid() == uid))
    }

    /// Marks a pod for termination.
    fn terminate_pod(&self, pod: &PodWorker) {
        if !pod.is_terminating.replace(true) {
            pod.notify.notify_all();
            self.notify.notify_all();
        }
    }

    /// Stops and removes the containers of pods that are no longer desired.
    fn remove_orphaned_pods(self: &Rc<Self>) {
        let workers: BTreeSet<String> = self.workers.borrow().iter().map(|pod| pod.uid()).collect();
        let is_own = |sandbox: &Sandbox| sandbox.node == self.config.name;
        for container in self.runtime.containers.borrow().iter() {
            if container.is_running()
                && is_own(&container.config.pod)
                && !workers.contains(&container.config.pod.uid)
            {
                let _ = self.kernel().signal(container.pid, posix::SIGTERM);
            }
        }
        let pods = self.runtime.pods.borrow().clone();
        let own = pods.iter().filter(|sandbox| is_own(sandbox));
        for sandbox in own.filter(|sandbox| !workers.contains(&sandbox.uid)) {
            let left = self.runtime.pod_containers(&sandbox.uid);
            if left.iter().all(|container| !container.is_running()) {
                left.iter().for_each(|container| {
                    self.runtime.remove_container(&**self.kernel(), container)
                });
                self.runtime.remove_pod(sandbox);
            }
        }
    }

    /// Sends the queued updates to the API server in order.
    pub(crate) async fn send_updates(self: Rc<Self>) {
        loop {
            let before = self.outbox_notify.generation();
            let next = self.outbox.borrow_mut().pop_front();
            match next {
                None => self.outbox_notify.notified_since(before).await,
                Some(PodUpdate::Status(pod)) => {
                    if !self.send_pod_status(&pod).await {
                        let node = self.clone();
                        let pod = pod.clone();
                        self.spawn(async move {
                            node.kernel().sleep_us(RETRY_US).await;
                            node.enqueue_update(PodUpdate::Status(pod));
                        });
                    }
                }
                Some(PodUpdate::Terminated(pod)) => {
                    let object =
                        if pod.is_static { self.mirror_pod(&pod) } else { Some(pod.object()) };
                    if let Some(object) = object {
                        let options = json!({
                            "gracePeriodSeconds": 0, "preconditions": { "uid": object.uid() },
                        });
                        self.pods.delete(&self.api, &object, &options).await;
                    }
                }
            }
        }
    }

    /// A static pod's mirror pod. `None` if it is missing, outdated or being deleted.
    fn mirror_pod(&self, pod: &PodWorker) -> Option<Rc<Value>> {
        let object = pod.object();
        let mirror = self.pods.get(object.namespace(), object.name())?;
        let meta = &mirror["metadata"];
        let is_own = meta["annotations"]["kubernetes.io/config.mirror"] == pod.uid().as_str();
        (is_own && meta["deletionTimestamp"].is_null()).then_some(mirror)
    }

    /// Sends a pod's status. Returns false if it must be retried.
    pub(crate) async fn send_pod_status(&self, pod: &Rc<PodWorker>) -> bool {
        if !self.pods.is_ready() {
            return false;
        }
        if pod.is_terminating.get() && pod.is_static {
            return true;
        }
        let object = if pod.is_static {
            match self.mirror_pod(pod) {
                Some(mirror) => mirror,
                None => match self.create_mirror_pod(pod).await {
                    Some(mirror) => mirror,
                    None => return false,
                },
            }
        } else {
            match self.pods.get(pod.object().namespace(), pod.object().name()) {
                Some(object) if object.uid() == pod.uid() => object,
                _ => return true,
            }
        };
        let status = pod_status(pod, &object["status"], self.kernel().wall_us());
        if pod.reported_status.borrow().as_ref() == Some(&(status.clone()))
            && !object["status"]["containerStatuses"].is_null()
            // The node controller also writes this condition (`needsReconcile`).
            && is_ready(&object["status"]) == is_ready(&status)
        {
            return true;
        }
        let mut next = (*object).clone();
        next["status"] = status.clone();
        match self.api.replace(&format!("{}/status", self.pods.path(&next)), &next).await {
            Ok(object) => {
                self.pods.cache_object(object);
                pod.reported_status.replace(Some(status));
                true
            }
            // A deleted pod needs no retry; the watch will report the deletion.
            Err(status) => status.code == 404,
        }
    }

    async fn create_mirror_pod(&self, pod: &PodWorker) -> Option<Rc<Value>> {
        let mut object = (*pod.object()).clone();
        let namespace = object.namespace().to_string();
        let name = object.name().to_string();
        if let Some(old) = self.pods.get(&namespace, &name) {
            self.pods.delete(&self.api, &old, &json!({ "gracePeriodSeconds": 0 })).await;
        }
        let meta = &mut object["metadata"];
        meta["annotations"]["kubernetes.io/config.mirror"] = meta["uid"].clone();
        meta["annotations"]["kubernetes.io/config.seen"] =
            posix::format_date(pod.since_us, "%Y-%m-%dT%H:%M:%S.%NZ").into();
        meta.as_object_mut()?.remove("uid");
        if let Ok(node) = self.api.get(&format!("/api/v1/nodes/{}", self.config.name)).await {
            meta["ownerReferences"] = json!([{
                "apiVersion": "v1", "controller": true, "kind": "Node", "name": self.config.name,
                "uid": node["metadata"]["uid"],
            }]);
        }
        object.as_object_mut()?.remove("status");
        let created =
            self.api.create(&format!("/api/v1/namespaces/{namespace}/pods"), &object).await;
        match created {
            Ok(created) => {
                self.pods.cache_object(created.clone());
                pod.reported_status.replace(None);
                Some(Rc::new(created))
            }
            Err(Status { message, .. }) => {
                let full = format!("{namespace}/{name}");
                let pairs = [("pod", full.as_str()), ("err", &message)];
                log(&self.process, 'E', "kubelet.go:3342", "Failed creating a mirror pod", &pairs)
                    .await;
                None
            }
        }
    }

    pub(crate) fn has_image(&self, name: &str) -> bool {
        self.runtime.images.borrow().contains_key(name)
    }

    pub(crate) fn add_image(&self, name: &str) {
        let now_us = self.kernel().wall_us();
        self.runtime.images.borrow_mut().insert(name.into(), now_us);
    }
}

fn is_mirror(pod: &Value) -> bool {
    !pod["metadata"]["annotations"]["kubernetes.io/config.mirror"].is_null()
}
