//! `kube-scheduler`: binds each unscheduled pod to a node (`pkg/scheduler`).
//!
//! Among the nodes that pass the filters (readiness, taints, `nodeSelector`, resources), it picks
//! the one with the fewest pods of the same owner, then the fewest pods overall.

use client_go::{
    Api, Event, Flags, HealthServer, Informers, Store, format_timestamp, wait_for_cache_sync,
    with_timeout,
};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::task::Poll;

use apimachinery::{ResourceExt, Value};
use golang::klog;
use posix::{Exit, Notify, Process, ToolResult};
use serde_json::json;

use crate::diagnosis::Diagnosis;
use crate::election::{Candidate, Election, log_line};
use crate::replicasets::{is_active, is_terminated};

const NAME: &str = "default-scheduler";
/// The health check port.
const PORT: u16 = 10259;
/// The delay before a failed binding is retried.
const RETRY_US: u64 = 1_000_000;
/// Flags that end with a dash have no effect here.
const FLAGS: &[&str] = &[
    "authentication-kubeconfig-",
    "authorization-kubeconfig-",
    "bind-address",
    "kubeconfig",
    "leader-elect",
    "master",
    "secure-port",
];

pub(crate) async fn run(process: Process) -> ToolResult {
    let flags = Flags::parse(&process, FLAGS).await?;
    let address = flags.client_config(&process).await?;
    let health = HealthServer::serve(&process, &flags, PORT).await?;
    let api = Rc::new(Api::new(process.kernel.clone(), &address, "kube-scheduler"));
    let instance = format!("{NAME}-{}", process.host_name());
    if flags.get("leader-elect") == Some("false") {
        if let Some(ended) = unless_signalled(&process, scheduling_loop(api, &instance)).await {
            return ended;
        }
        stop_health_server(&process, health).await?;
        let why = "finished without leader elect";
        let line = klog::format_command_failure(process.kernel.wall_us(), process.proc.pid, why);
        return process.eprint(line).await.map(|()| 1);
    }
    let candidate = Candidate {
        name: "kube-scheduler",
        component: NAME,
        lost_location: "server.go:337",
        lost_message: "Leaderelection lost",
        release_on_cancel: true,
    };
    let election = Election::new(&process, &api, candidate);
    let lead = async {
        election.acquire(&process).await?;
        election.run_as_leader(&process, scheduling_loop(api, &instance)).await
    };
    let outcome = unless_signalled(&process, lead).await.transpose()?;
    if let Some(Some(status)) = outcome {
        return Ok(status);
    }
    election.release(&process).await?;
    stop_health_server(&process, health).await?;
    if outcome.is_some() {
        return election.log_leadership_lost(&process).await;
    }
    log_line(&process, 'I', "server.go:333", "\"Requested to terminate, exiting\"").await?;
    Ok(0)
}

/// Runs `work`; `None` if the process is signalled first.
async fn unless_signalled<T>(process: &Process, work: impl Future<Output = T>) -> Option<T> {
    let signals = process.proc.catch_signals();
    let mut work = std::pin::pin!(work);
    std::future::poll_fn(|cx| match work.as_mut().poll(cx) {
        Poll::Pending => signals.poll_next(cx).map(|_| None),
        Poll::Ready(done) => Poll::Ready(Some(done)),
    })
    .await
}

/// Stops the health endpoint.
async fn stop_health_server(process: &Process, health: HealthServer) -> Result<(), Exit> {
    drop(health);
    let stopped = "\"[graceful-termination] secure server has stopped listening\"";
    log_line(process, 'I', "server.go:281", stopped).await?;
    let exiting = "\"[graceful-termination] secure server is exiting\"";
    log_line(process, 'I', "server.go:283", exiting).await
}

/// Never ends.
async fn scheduling_loop(api: Rc<Api>, instance: &str) -> ToolResult {
    let notify = Rc::new(Notify::default());
    let pods = Store::new("v1", "Pod", &notify);
    let nodes = Store::new("v1", "Node", &notify);
    let _followed = Informers::new(&api, &[&pods, &nodes]);
    wait_for_cache_sync(&notify, &[&pods, &nodes]).await;
    loop {
        let before = notify.generation();
        let all = pods.all();
        let mut has_failed = false;
        let mut loads = None;
        for pod in &all {
            let is_open = pod["spec"]["nodeName"].text().is_empty();
            if is_open
                && is_active(pod)
                && pod["spec"]["schedulerName"].as_str().unwrap_or(NAME) == NAME
            {
                let loads = loads.get_or_insert_with(|| NodeLoad::by_node(&all));
                has_failed |= !schedule_pod(&api, instance, &pods, &nodes, loads, pod).await;
            }
        }
        // Retry after a delay, since no further change may trigger a pass.
        if has_failed {
            _ = with_timeout(&*api.kernel, RETRY_US, notify.notified_since(before)).await;
        } else {
            notify.notified_since(before).await
        }
        pods.throttle(&*api.kernel).await;
    }
}

/// The pods on one node during a scheduling pass.
#[derive(Default)]
struct NodeLoad {
    /// The pods that hold resources. A terminating pod does until it has stopped.
    running: Vec<Rc<Value>>,
    by_owner: BTreeMap<String, usize>,
    count: usize,
}

type NodeLoads = BTreeMap<String, NodeLoad>;

impl NodeLoad {
    fn by_node(pods: &[Rc<Value>]) -> NodeLoads {
        let mut loads = NodeLoads::new();
        for pod in pods {
            loads.entry(pod["spec"]["nodeName"].string()).or_default().add(pod);
        }
        loads
    }

    fn add(&mut self, pod: &Rc<Value>) {
        self.count += 1;
        if !owner_uid(pod).is_empty() {
            *self.by_owner.entry(owner_uid(pod).into()).or_default() += 1;
        }
        if !is_terminated(pod) {
            self.running.push(pod.clone());
        }
    }
}

fn owner_uid(pod: &Value) -> &str {
    pod["metadata"]["ownerReferences"][0]["uid"].text()
}

/// Schedules a pod. Returns false if the write failed and must be retried.
async fn schedule_pod(
    api: &Api,
    instance: &str,
    pods: &Store,
    nodes: &Store,
    loads: &mut NodeLoads,
    pod: &Rc<Value>,
) -> bool {
    let mut diagnosis = Diagnosis::default();
    let mut fitting = Vec::new();
    for node in &nodes.all() {
        let load = loads.entry(node.name().into()).or_default();
        let node_pods: Vec<&Value> = load.running.iter().map(Rc::as_ref).collect();
        if diagnosis.check_fit(node, &node_pods, pod) {
            // Spread pods of the same owner first (`PodTopologySpread`'s defaults), then all pods.
            let siblings = load.by_owner.get(owner_uid(pod)).copied().unwrap_or(0);
            fitting.push((siblings, load.count, node.name().to_string()));
        }
    }
    let Some((_, _, node)) = fitting.into_iter().min() else {
        let message = diagnosis.message(pod);
        let conditions = pod["status"]["conditions"].items().iter();
        if conditions.clone().any(|it| it["message"] == message.as_str()) {
            return true;
        }
        let mut status = pod["status"].clone();
        status["conditions"] = json!([{
            "type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": message,
            "lastProbeTime": null, "lastTransitionTime": format_timestamp(api.kernel.wall_us()),
        }]);
        pods.set_status(api, pod, status).await;
        let event = Event::new(pod, NAME, "FailedScheduling", &message);
        event.send_with_action(api, "Scheduling", instance).await;
        return true;
    };
    let binding = json!({
        "apiVersion": "v1",
        "kind": "Binding",
        "metadata": { "name": pod.name(), "namespace": pod.namespace() },
        "target": { "kind": "Node", "name": node },
    });
    let path = pods.path(pod);
    if api.create(&format!("{path}/binding"), &binding).await.is_err() {
        return false;
    }
    loads.entry(node.clone()).or_default().add(pod);
    if let Ok(bound) = api.get(&path).await {
        pods.cache_object(bound);
    }
    let namespace = pod.namespace();
    let name = pod.name();
    let text = format!("Successfully assigned {namespace}/{name} to {node}");
    Event::new(pod, NAME, "Scheduled", &text).send_with_action(api, "Binding", instance).await;
    true
}
