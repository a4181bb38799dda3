//! The node lifecycle controller (`pkg/controller/nodelifecycle`).
//!
//! A node is healthy while its Lease is renewed. Otherwise it is tainted, so the scheduler avoids
//! it and [`crate::tainteviction`] evicts its pods once their tolerations expire. Left out: zones,
//! and slower eviction when many nodes fail at once.

use std::rc::Rc;

use apimachinery::age::parse_time;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, record, stamp};
use serde_json::json;

use crate::manager::Stores;

const NAME: &str = "node-controller";
const GREETER: &str = "ttl-controller";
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
    let (api, greeter) = (program.by(NAME), program.by(GREETER));
    for node in stores.nodes.all() {
        let attempts = &stores.memory.attempts;
        if node["metadata"]["annotations"][TTL].is_null() {
            attempts.at(&greeter, GREETER, &node, welcome(&greeter, &api, stores, &node)).await;
        }
        attempts.at(&api, NAME, &node, judge(&api, stores, &node, grace_s)).await;
    }
}

async fn judge(api: &Api, stores: &Stores, node: &Rc<Value>, grace_s: i64) {
    let lease = stores.leases.get("kube-node-lease", node.name());
    let renewed = lease.as_ref().and_then(|it| parse_time(it["spec"]["renewTime"].as_str()?));
    // A node without a Lease has only just registered.
    let is_silent = renewed.is_some_and(|at| now_s(api) - at > grace_s);
    if is_silent {
        give_up(api, stores, node).await;
    }
    let node = stores.nodes.get("", node.name()).unwrap_or_else(|| node.clone());
    taint(api, stores, &node).await;
}

/// Annotates a new node and records its registration.
async fn welcome(greeter: &Api, api: &Api, stores: &Stores, node: &Value) {
    let patch = json!({ "metadata": { "annotations": { TTL: "0" } } });
    if let Ok(node) = greeter.merge(&stores.nodes.path(node), &patch).await {
        let name = node.name();
        let text = format!("Node {name} event: Registered Node {name} in Controller");
        record(api, &node, NAME, "RegisteredNode", &text).await;
        stores.nodes.keep(node);
    }
}

fn ready(node: &Value) -> &str {
    let conditions = node["status"]["conditions"].items().iter();
    let ready = conditions.clone().find(|it| it["type"] == "Ready");
    ready.and_then(|it| it["status"].as_str()).unwrap_or("Unknown")
}

/// Sets a node's conditions to `Unknown` and marks its pods not ready.
async fn give_up(api: &Api, stores: &Stores, node: &Value) {
    if ready(node) == "Unknown" {
        return;
    }
    let now = stamp(api.kernel.wall_us());
    let mut status = node["status"].clone();
    for condition in status["conditions"].as_array_mut().into_iter().flatten() {
        condition["status"] = "Unknown".into();
        condition["reason"] = "NodeStatusUnknown".into();
        condition["message"] = "Kubelet stopped posting node status.".into();
        condition["lastTransitionTime"] = now.clone().into();
    }
    stores.nodes.set_status(api, node, status).await;
    let text = format!("Node {} status is now: NodeNotReady", node.name());
    record(api, node, NAME, "NodeNotReady", &text).await;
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
async fn taint(api: &Api, stores: &Stores, node: &Value) {
    let is_starting = node["status"]["conditions"].is_null()
        && parse_time(node.meta_text("creationTimestamp"))
            .is_some_and(|at| now_s(api) - at <= STARTUP_GRACE_S);
    let wanted = match ready(node) {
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
        let now = stamp(api.kernel.wall_us());
        taints.extend(
            ["NoSchedule", "NoExecute"]
                .map(|effect| json!({ "effect": effect, "key": key, "timeAdded": now })),
        );
    }
    let mut node = node.clone();
    node["spec"]["taints"] = taints.into();
    stores.nodes.replace(api, &node).await;
}
