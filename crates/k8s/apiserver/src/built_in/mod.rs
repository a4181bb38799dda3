//! Per-kind behaviour of built-in resources (`pkg/registry/*/strategy.go`,
//! `pkg/apis/*/defaults.go`): defaults, initial values and validation.
//!
//! Other kinds are stored as given. Left out: limit ranges, quotas, user-defined admission, a new
//! node's taint and the finalizers of volumes (which only a controller would remove).

mod defaults;
mod pods;
mod services;
mod templates;
mod validation;

use apimachinery::{ResourceExt, Value};
use proto::etcdserverpb::RangeRequest;
use serde_json::json;

pub(crate) use services::{RANGE, rebuild_port_bitmap};
pub(crate) use validation::validate_name;

use crate::etcd::prefix_end;
use crate::meta;
use crate::objects::ObjectRef;
use crate::responses::{FieldError, Outcome};
use crate::serve::Server;
use crate::storage::StoredObject;

/// The annotation that counts changes to a DaemonSet's pod template.
const TEMPLATE_GENERATION: &str = "deprecated.daemonset.template.generation";

/// Fields that a field selector may name beside name and namespace.
pub(crate) fn selectable_fields(kind: &str) -> &'static [&'static str] {
    match kind {
        "Pod" => {
            &["spec.nodeName", "spec.restartPolicy", "spec.serviceAccountName", "status.phase"]
        }
        "Node" => &["spec.unschedulable"],
        "Namespace" => &["status.phase"],
        "Secret" => &["type"],
        "Event" => {
            // From `registry/core/event`: the fields used by `kubectl describe` and common queries.
            &[
                "involvedObject.apiVersion",
                "involvedObject.fieldPath",
                "involvedObject.kind",
                "involvedObject.name",
                "involvedObject.namespace",
                "involvedObject.resourceVersion",
                "involvedObject.uid",
                "reason",
                "reportingComponent",
                "type",
            ]
        }
        _ => &[],
    }
}

/// Fills in the defaults of its kind.
pub(crate) fn set_defaults(object: &mut Value) {
    if object["kind"] == "Secret"
        && let Some(texts) = object["stringData"].as_object().cloned()
    {
        for (name, text) in texts {
            let bytes = text.text().as_bytes();
            object["data"][name] = golang::base64::encode_padded(bytes).into();
        }
        object.as_object_mut().map(|fields| fields.remove("stringData"));
    }
    defaults::apply(object);
}

/// Runs admission and sets the initial values of a new object. May reject it.
pub(crate) async fn admit(place: &ObjectRef<'_>, object: &mut Value) -> Outcome<()> {
    let kind = object["kind"].string();
    if !has_generation(&kind) {
        meta::metadata_mut(object).remove("generation");
    }
    match kind.as_str() {
        "Pod" => pods::admit(place, object).await?,
        "Service" => services::assign_cluster_ip(place, object).await?,
        "Namespace" => {
            let given = object["spec"]["finalizers"].as_array();
            if given.into_iter().flatten().all(|name| name != "kubernetes") {
                pods::append_to_list(&mut object["spec"], "finalizers", "kubernetes".into());
            }
            object["status"] = json!({ "phase": "Active" });
        }
        "APIService" if object["spec"]["service"].is_null() => {
            object["status"]["conditions"] = json!([{
                "type": "Available",
                "status": "True",
                "lastTransitionTime": meta::now(&place.server.kernel),
                "reason": "Local",
                "message": "Local APIServices are always available",
            }]);
        }
        "Job" => generate_job_selector(object),
        "PersistentVolume" => {
            let now = meta::now(&place.server.kernel);
            object["status"] = json!({ "phase": "Pending", "lastPhaseTransitionTime": now });
        }
        "PersistentVolumeClaim" => {
            object["status"] = json!({ "phase": "Pending" });
            let has_class = !object["spec"]["storageClassName"].is_null();
            if !has_class && let Some(class) = default_storage_class(place.server).await? {
                object["spec"]["storageClassName"] = class;
            }
        }
        "CertificateSigningRequest" => {
            object["spec"]["username"] = "kubernetes-admin".into();
            object["spec"]["groups"] = json!(["kubeadm:cluster-admins", "system:authenticated"]);
        }
        _ => {}
    }
    Ok(())
}

/// Prepares an update: carries over retained fields and advances counters.
pub(crate) fn prepare_for_update(
    place: &ObjectRef<'_>,
    before: &Value,
    object: &mut Value,
) -> Result<(), FieldError> {
    match object["kind"].text() {
        "Service" => services::keep_allocations(place, before, object),
        "DaemonSet" => {
            let count = &before["metadata"]["annotations"][TEMPLATE_GENERATION];
            let count: i64 = count.as_str().and_then(|text| text.parse().ok()).unwrap_or(0);
            let is_new = before["spec"]["template"] != object["spec"]["template"];
            let count = (count + i64::from(is_new)).to_string();
            object["metadata"]["annotations"][TEMPLATE_GENERATION] = count.into();
            Ok(())
        }
        "Pod" => {
            // Keep these if the client omits them.
            for field in ["priority", "preemptionPolicy"] {
                if object["spec"].get(field).is_none() && !before["spec"][field].is_null() {
                    object["spec"][field] = before["spec"][field].clone();
                }
            }
            Ok(())
        }
        _ => Ok(()),
    }
}

/// Updates allocations after an object has changed.
pub(crate) async fn after_update(place: &ObjectRef<'_>, before: &Value, object: &Value) {
    if object["kind"] == "Service" {
        services::sync_node_ports(place, before, object).await;
    }
}

/// Releases the allocations of a deleted object.
pub(crate) async fn after_delete(place: &ObjectRef<'_>, object: &Value) {
    if object["kind"] == "Service" {
        services::release_allocations(place, object).await;
    }
}

/// Generates the selector and labels that tie a Job's pods to its UID.
fn generate_job_selector(job: &mut Value) {
    if job["spec"]["manualSelector"] == true {
        return;
    }
    let name = job["metadata"]["name"].clone();
    let uid = job["metadata"]["uid"].clone();
    let labels = [
        ("batch.kubernetes.io/controller-uid", &uid),
        ("batch.kubernetes.io/job-name", &name),
        ("controller-uid", &uid),
        ("job-name", &name),
    ];
    for (label, value) in labels {
        for meta in ["/metadata", "/spec/template/metadata"] {
            if let Some(meta) = job.pointer_mut(meta).filter(|meta| meta["labels"][label].is_null())
            {
                meta["labels"][label] = value.clone();
            }
        }
    }
    job["spec"]["selector"]["matchLabels"]["batch.kubernetes.io/controller-uid"] = uid;
}

async fn default_storage_class(server: &Server) -> Outcome<Option<Value>> {
    let classes = list_objects(server, "storage.k8s.io", "storageclasses").await?;
    let is_default = |class: &&Value| {
        let annotations = class.annotations();
        annotations["storageclass.kubernetes.io/is-default-class"] == "true"
    };
    let newest = |class: &&Value| class["metadata"]["creationTimestamp"].as_str().map(String::from);
    let class = classes.iter().filter(is_default).max_by_key(newest);
    Ok(class.map(|class| class["metadata"]["name"].clone()))
}

/// Looks up an object in the cache, then in etcd.
async fn find_object(
    server: &Server,
    group: &str,
    plural: &str,
    namespace: Option<&str>,
    name: &str,
) -> Outcome<Option<Value>> {
    let Some(resource) = server.registry.get(group, "v1", plural) else { return Ok(None) };
    let place = ObjectRef { server, resource: &resource, namespace, name, subresource: "" };
    let cached = resource.cache.get(&place.key());
    if let Some(object) = cached.and_then(|stored| stored.object().clone().ok()) {
        return Ok(Some(object));
    }
    match place.get().await {
        Err(status) if status.reason == "NotFound" => Ok(None),
        object => object.map(Some),
    }
}

/// All objects of a resource, as etcd has them.
async fn list_objects(server: &Server, group: &str, plural: &str) -> Outcome<Vec<Value>> {
    let Some(resource) = server.registry.get(group, "v1", plural) else { return Ok(Vec::new()) };
    let prefix = format!("{}{}/", server.prefix, resource.dir);
    let range = RangeRequest {
        key: prefix.clone().into(),
        range_end: prefix_end(&prefix),
        ..RangeRequest::default()
    };
    let answer = server.etcd.range(&range).await.map_err(|error| error.to_status())?;
    let objects = answer.kvs.iter().map(|kv| {
        StoredObject::decode(server.etcd.encryption(), kv, resource.encoding).object().clone()
    });
    Ok(objects.filter_map(Result::ok).collect())
}

/// Whether a new spec of that kind is a new generation.
fn has_generation(kind: &str) -> bool {
    const KINDS: [&str; 27] = [
        "CronJob",
        "DaemonSet",
        "Deployment",
        "DeviceClass",
        "DeviceTaintRule",
        "EndpointSlice",
        "FlowSchema",
        "HorizontalPodAutoscaler",
        "Ingress",
        "IngressClass",
        "Job",
        "MutatingAdmissionPolicy",
        "MutatingAdmissionPolicyBinding",
        "MutatingWebhookConfiguration",
        "NetworkPolicy",
        "Pod",
        "PodDisruptionBudget",
        "PodTemplate",
        "PriorityClass",
        "PriorityLevelConfiguration",
        "ReplicaSet",
        "ReplicationController",
        "ResourceSlice",
        "StatefulSet",
        "ValidatingAdmissionPolicy",
        "ValidatingAdmissionPolicyBinding",
        "ValidatingWebhookConfiguration",
    ];
    KINDS.contains(&kind)
}

/// Kind-specific validation, in addition to that of the metadata.
pub(crate) fn validate(object: &Value, before: Option<&Value>) -> Vec<FieldError> {
    validation::validate(object, before)
}

#[cfg(test)]
mod tests;
