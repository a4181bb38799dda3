//! The DaemonSet controller (`pkg/controller/daemon`): one pod for each eligible node.
//!
//! Each pod selects its node by affinity, and the scheduler binds it. A template change replaces
//! the pods one at a time.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use serde_json::json;

use crate::deployments::template_hash;
use crate::filters::{rejection_reason, should_keep_running};
use crate::manager::Stores;
use crate::pod_control;
use crate::replicasets::{is_active, is_owned, is_ready};
use crate::revisions::{HASH, sync_history};

const NAME: &str = "daemonset-controller";
/// Its service account has a different name.
const ACCOUNT: &str = "daemon-set-controller";
/// The keys and effects of the taints that daemon pods always tolerate.
const TOLERATED: [(&str, &str); 6] = [
    ("node.kubernetes.io/not-ready", "NoExecute"),
    ("node.kubernetes.io/unreachable", "NoExecute"),
    ("node.kubernetes.io/disk-pressure", "NoSchedule"),
    ("node.kubernetes.io/memory-pressure", "NoSchedule"),
    ("node.kubernetes.io/pid-pressure", "NoSchedule"),
    ("node.kubernetes.io/unschedulable", "NoSchedule"),
];

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.for_component(ACCOUNT);
    for set in stores.daemonsets.all() {
        if set["metadata"]["deletionTimestamp"].is_null() {
            stores
                .state
                .retries
                .run_with_backoff(&api, NAME, &set, sync_daemon_set(&api, stores, &set))
                .await;
        }
    }
}

/// The node that a daemon's pod is for.
fn node_of(pod: &Value) -> &str {
    let terms =
        &pod["spec"]["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"];
    terms["nodeSelectorTerms"][0]["matchFields"][0]["values"][0].text()
}

fn owned_pods(stores: &Stores, set: &Value) -> Vec<Rc<Value>> {
    let is_member = |pod: &Rc<Value>| is_owned(pod, set) && is_active(pod);
    stores.pods.all().into_iter().filter(is_member).collect()
}

async fn sync_daemon_set(api: &Api, stores: &Stores, set: &Value) {
    let hash = template_hash(&set["spec"]["template"]);
    sync_history(api, stores, set, &hash).await;
    let mut existing = owned_pods(stores, set);
    let mut wanted = Vec::new();
    let mut kept = Vec::new();
    for node in stores.nodes.all() {
        let name = node.name();
        let pod = build_pod(set, name, &hash);
        if should_keep_running(&node, &pod) {
            kept.push(name.to_string());
        }
        if rejection_reason(&node, &pod).is_none() {
            wanted.push(name.to_string());
            if !existing.iter().any(|pod| node_of(pod) == name) {
                pod_control::create_pod(api, &stores.pods, set, NAME, &pod).await;
            }
        }
    }
    for pod in existing.iter().filter(|pod| !kept.iter().any(|name| name == node_of(pod))) {
        pod_control::delete_pod(api, &stores.pods, set, NAME, pod).await;
    }
    let is_wanted = |pod: &Rc<Value>| wanted.iter().any(|name| name == node_of(pod));
    existing.retain(is_wanted);
    let is_old = |pod: &&Rc<Value>| pod["metadata"]["labels"][HASH] != hash.as_str();
    let rolls = set["spec"]["updateStrategy"]["type"] != "OnDelete";
    if rolls
        && existing.len() == wanted.len()
        && existing.iter().all(|pod| is_ready(pod))
        && let Some(pod) = existing.iter().find(is_old)
    {
        pod_control::delete_pod(api, &stores.pods, set, NAME, pod).await;
    }
    let (now, misscheduled): (Vec<_>, Vec<_>) =
        owned_pods(stores, set).into_iter().partition(is_wanted);
    let count = |fits: &dyn Fn(&Rc<Value>) -> bool| now.iter().filter(|pod| fits(pod)).count();
    let ready = count(&|pod| is_ready(pod));
    let mut status = json!({
        "currentNumberScheduled": now.len(),
        "desiredNumberScheduled": wanted.len(),
        "numberMisscheduled": misscheduled.len(),
        "numberReady": ready,
        "observedGeneration": set["metadata"]["generation"],
        "updatedNumberScheduled": count(&|pod| !is_old(&pod)),
    });
    for (field, count) in
        [("numberAvailable", ready), ("numberUnavailable", wanted.len().saturating_sub(ready))]
    {
        if count > 0 {
            status[field] = count.into();
        }
    }
    stores.daemonsets.set_status(api, set, status).await;
}

fn build_pod(set: &Value, node: &str, hash: &str) -> Value {
    let mut pod = pod_control::pod_from_template(set);
    let fields = &mut pod["metadata"];
    fields["labels"][HASH] = hash.into();
    fields["labels"]["pod-template-generation"] =
        set["metadata"]["generation"].as_u64().unwrap_or(1).to_string().into();
    let spec = &mut pod["spec"];
    spec["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"] = json!({
        "nodeSelectorTerms": [{ "matchFields": [{ "key": "metadata.name", "operator": "In", "values": [node] }] }],
    });
    let mut tolerations = spec["tolerations"].items().to_vec();
    let network = ("node.kubernetes.io/network-unavailable", "NoSchedule");
    let more = (spec["hostNetwork"] == true).then_some(network);
    let all = TOLERATED.into_iter().chain(more);
    tolerations.extend(
        all.map(|(key, effect)| json!({ "effect": effect, "key": key, "operator": "Exists" })),
    );
    spec["tolerations"] = tolerations.into();
    pod
}
