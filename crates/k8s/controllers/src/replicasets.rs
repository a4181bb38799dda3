//! The ReplicaSet controller (`pkg/controller/replicaset`).

use client_go::Api;
use std::rc::Rc;

use apimachinery::selector::Selector;
use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::manager::Stores;
use crate::pod_control;

const NAME: &str = "replicaset-controller";

/// The `ownerReferences` that make `of` an object's controller.
pub(crate) fn owner_references(of: &Value) -> Value {
    json!([{
        "apiVersion": of["apiVersion"],
        "kind": of["kind"],
        "name": of.name(),
        "uid": of.uid(),
        "controller": true,
        "blockOwnerDeletion": true,
    }])
}

pub(crate) fn is_owned(object: &Value, by: &Value) -> bool {
    let owners = object["metadata"]["ownerReferences"].items().iter();
    let uid = by.uid();
    owners.clone().any(|owner| owner["uid"] == uid && owner["controller"] == true)
}

pub(crate) fn is_ready(pod: &Value) -> bool {
    let conditions = pod["status"]["conditions"].items().iter();
    conditions.clone().any(|it| it["type"] == "Ready" && it["status"] == "True")
}

/// Whether a pod has succeeded or failed.
pub(crate) fn is_terminated(pod: &Value) -> bool {
    ["Succeeded", "Failed"].iter().any(|phase| pod["status"]["phase"] == *phase)
}

/// Whether a pod is neither terminating nor terminated.
pub(crate) fn is_active(pod: &Value) -> bool {
    pod["metadata"]["deletionTimestamp"].is_null() && !is_terminated(pod)
}

fn owned_pods(stores: &Stores, set: &Value) -> Vec<Rc<Value>> {
    let selector = Selector::from_label_selector(&set["spec"]["selector"]).ok();
    let is_member = |pod: &Rc<Value>| {
        pod.namespace() == set.namespace()
            && is_owned(pod, set)
            && selector.as_ref().is_some_and(|it| it.matches(pod.labels()))
    };
    stores.pods.all().into_iter().filter(is_member).collect()
}

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.for_component(NAME);
    for set in stores.replicasets.all() {
        if set["metadata"]["deletionTimestamp"].is_null() {
            stores
                .state
                .retries
                .run_with_backoff(&api, NAME, &set, manage_replicas(&api, stores, &set))
                .await;
        }
    }
}

async fn manage_replicas(api: &Api, stores: &Stores, set: &Value) {
    let wanted = usize::try_from(set["spec"]["replicas"].as_u64().unwrap_or(1)).unwrap_or(0);
    let mut active: Vec<_> =
        owned_pods(stores, set).into_iter().filter(|pod| is_active(pod)).collect();
    let pod = pod_control::pod_from_template(set);
    for _ in active.len()..wanted {
        if !pod_control::create_pod(api, &stores.pods, set, NAME, &pod).await {
            break;
        }
    }
    // Delete unready pods first, then the youngest.
    active.sort_by_key(|pod| {
        (is_ready(pod), std::cmp::Reverse(pod.meta_text("creationTimestamp").to_string()))
    });
    for pod in active.iter().take(active.len().saturating_sub(wanted)) {
        pod_control::delete_pod(api, &stores.pods, set, NAME, pod).await;
    }
    sync_status(api, stores, set).await;
}

async fn sync_status(api: &Api, stores: &Stores, set: &Value) {
    let active: Vec<_> = owned_pods(stores, set).into_iter().filter(|pod| is_active(pod)).collect();
    let ready = active.iter().filter(|pod| is_ready(pod)).count();
    let mut status = json!({ "replicas": active.len() });
    status["observedGeneration"] = set["metadata"]["generation"].clone();
    for (field, count) in [
        ("fullyLabeledReplicas", active.len()),
        ("readyReplicas", ready),
        ("availableReplicas", ready),
    ] {
        if count > 0 {
            status[field] = count.into();
        }
    }
    stores.replicasets.set_status(api, set, status).await;
}
