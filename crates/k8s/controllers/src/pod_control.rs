//! Creates and deletes pods on behalf of their owner (`pkg/controller/controller_utils.go`).

use apimachinery::{ResourceExt, Value};
use client_go::{Api, Store, record_event};
use serde_json::json;

use crate::replicasets::owner_references;

/// A pod from its owner's template, with a `generateName`.
pub(crate) fn pod_from_template(of: &Value) -> Value {
    let template = &of["spec"]["template"];
    let mut pod = json!({
        "apiVersion": "v1", "kind": "Pod", "metadata": template["metadata"], "spec": template["spec"],
    });
    let fields = &mut pod["metadata"];
    fields["generateName"] = format!("{}-", of.name()).into();
    fields["namespace"] = of.namespace().into();
    fields["ownerReferences"] = owner_references(of);
    pod
}

/// Creates a pod and records an event on its owner. Returns whether it succeeded.
pub(crate) async fn create_pod(
    api: &Api,
    pods: &Store,
    owner: &Value,
    by: &str,
    pod: &Value,
) -> bool {
    let created = api.create(&pods.resource.url_path(owner.namespace(), ""), pod).await;
    match created {
        Ok(pod) => {
            let text = format!("Created pod: {}", pod.name());
            pods.cache_object(pod);
            record_event(api, owner, by, "SuccessfulCreate", &text).await;
            true
        }
        Err(status) => {
            let text = format!("Error creating: {}", status.message);
            record_event(api, owner, by, "FailedCreate", &text).await;
            false
        }
    }
}

pub(crate) async fn delete_pod(api: &Api, pods: &Store, owner: &Value, by: &str, pod: &Value) {
    pods.delete(api, pod, &json!({})).await;
    let text = format!("Deleted pod: {}", pod.name());
    record_event(api, owner, by, "SuccessfulDelete", &text).await;
}
