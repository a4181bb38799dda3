//! The node lifecycle controller (`pkg/controller/nodelifecycle`).
//!
//! A node is healthy while its Lease is renewed. Otherwise it is tainted, so the scheduler avoids
//! it and [`crate::tainteviction`] evicts its pods once their tolerations expire. Left out: zones,
//! and slower eviction when many nodes fail at once.

use std::rc::Rc;

use apimachinery::age::parse_time;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, format_timestamp, record_event};
use serde_json::json;

use crate::manager::Stores;

const NAME: &str = "node-controller";
const TTL_CONTROLLER: &str = "ttl-controller";
/// The default `--node-monitor-grace-period`.
pub(crate) const GRACE: &str = "50s";
/// `--node-startup-grace-period`.
const STARTUP_GRACE_S: i64 = 60;
pub(crate) const NOT_READY: &str = "node.kubernetes.io/not-ready";
const UNREACHABLE: &str = "node.kubernetes.io/unreachable";
/// How many seconds a kubelet may cache secrets (`pkg/controller/ttl`): 0 in a small cluster.
const TTL: &str = "node.alpha.kubernetes.io/ttl";

pub(crate) fn now_s(api: &Api) -> i64 {
    i64::try_from(api.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX)
}

/// Marks nodes unreachable whose Lease has not been renewed for `grace_s`.
pub(crate) async fn reconcile(program: &Api, stores: &Stores, grace_s: i64) {
    let api = program.for_component(NAME);
    let greeter = program.for_component(TTL_CONTROLLER);
    for node in stores.nodes.all() {
        let attempts = &stores.state.retries;
        if node["metadata"]["annotations"][TTL].is_null() {
            attempts
                .run_with_backoff(
                    &greeter,
                    TTL_CONTROLLER,
                    &node,
                    register_node(&greeter, &api, stores, &node),
                )
                .await;
        }
        attempts
            .run_with_backoff(&api, NAME, &node, monitor_node_health(&api, stores, &node, grace_s))
            .await;
    }
}

async fn monitor_node_health(api: &Api, stores: &Stores, node: &Rc<Value>, grace_s: i64) {
    let lease = stores.leases.get("kube-node-lease", node.name());
    let renewed = lease.as_ref().and_then(|it| parse_time(it["spec"]["renewTime"].as_str()?));
    // A node without a Lease has only just registered.
    let is_silent = renewed.is_some_and(|at| now_s(api) - at > grace_s);
    if is_silent {
        mark_unreachable(api, stores, node).await;
    }
    let node = stores.nodes.get("", node.name()).unwrap_or_else(|| node.clone());
    sync_taints(api, stores, &node).await;
}

/// Annotates a new node and records its registration.
async fn register_node(greeter: &Api, api: &Api, stores: &Stores, node: &Value) {
    let patch = json!({ "metadata": { "annotations": { TTL: "0" } } });
    if let Ok(node) = greeter.merge_patch(&stores.nodes.path(node), &patch).await {
        let name = node.name();
        let text = format!("Node {name} event: Registered Node {name} in Controller");
        record_event(api, &node, NAME, "RegisteredNode", &text).await;
        stores.nodes.cache_object(node);
    }
}

fn ready_status(node: &Value) -> &str {
    let conditions = node["status"]["conditions"].items().iter();
    let ready = conditions.clone().find(|it| it["type"] == "Ready");
    ready.and_then(|it| it["status"].as_str()).unwrap_or("Unknown")
}

/// Sets a node's conditions to `Unknown` and marks its pods not ready.
async fn mark_unreachable(api: &Api, stores: &Stores, node: &Value) {
    if ready_status(node) == "Unknown" {
        return;
    }
    let now = format_timestamp(api.kernel.wall_us());
    let mut status = node["status"].clone();
    for condition in status["conditions"].as_array_mut().into_iter().flatten() {
        condition["status"] = "Unknown".into();
        condition["reason"] = "NodeStatusUnknown".into();
        condition["message"] = "Kubelet stopped posting node status.".into();
        condition["lastTransitionTime"] = now.clone().into();
    }
    stores.nodes.set_status(api, node, status).await;
    let text = format!("Node {} status is now: NodeNotReady", node.name());
    record_event(api, node, NAME, "NodeNotReady", &text).await;
    let on_it = |pod: &Rc<Value>| pod["spec"]["nodeName"] == node.name();
    for pod in stores.pods.all().into_iter().filter(on_it) {
        let mut status = pod["status"].clone();
        for condition in status["conditions"].as_array_mut().into_iter().flatten() {
            if condition["type"] == "Ready" && condition["status"] == "True" {
                condition["status"] = "False".into();
                condition["lastTransitionTime"] = now.clone().into();
            }
        }
        stores.pods.set_status(api, &pod, status).await;
    }
}

/// Syncs a node's taints with its `Ready` condition.
async fn sync_taints(api: &Api, stores: &Stores, node: &Value) {
    let is_starting = node["status"]["conditions"].is_null()
        && parse_time(node.meta_text("creationTimestamp"))
            .is_some_and(|at| now_s(api) - at <= STARTUP_GRACE_S);
    let wanted = match ready_status(node) {
        "True" => None,
        "Unknown" if !is_starting => Some(UNREACHABLE),
        _ => Some(NOT_READY),
    };
    let own = |taint: &Value| [NOT_READY, UNREACHABLE].iter().any(|key| taint["key"] == *key);
    let before = node["spec"]["taints"].items().to_vec();
    let has = |key: &str| before.iter().any(|taint| taint["key"] == key);
    let is_so = match wanted {
        Some(key) => has(key),
        None => !before.iter().any(own),
    };
    if is_so {
        return;
    }
    let mut taints: Vec<Value> = before.into_iter().filter(|taint| !own(taint)).collect();
    if let Some(key) = wanted {
        let now = format_timestamp(api.kernel.wall_us());
        taints.extend(
            ["NoSchedule", "NoExecute"]
                .map(|effect| json!({ "effect": effect, "key": key, "timeAdded": now })),
        );
    }
    let mut node = node.clone();
    node["spec"]["taints"] = taints.into();
    stores.nodes.replace(api, &node).await;
}
