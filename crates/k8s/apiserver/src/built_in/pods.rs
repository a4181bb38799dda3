//! Admission for new pods
//! (`plugin/pkg/admission/{serviceaccount,priority,defaulttolerationseconds}`).
//!
//! Left out: limit ranges, quotas and pod security. The `default` service account is assumed to
//! exist, since the controller manager would create it.

use apimachinery::kinds::quantity;
use apimachinery::{ResourceExt, Value, status::Status};
use posix::limits::PODS;
use serde_json::json;

use super::defaults::containers;
use crate::meta;
use crate::objects::ObjectRef;
use crate::responses::Outcome;

const TOKEN_DIR: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
const TOKEN_VOLUME: &str = "kube-api-access-";
/// Seconds that a pod stays on a node that is gone.
const TOLERATED_S: i64 = 300;

pub(super) async fn admit(place: &ObjectRef<'_>, pod: &mut Value) -> Outcome<()> {
    if pod["metadata"]["annotations"]["kubernetes.io/config.mirror"].is_null() {
        if place.resource.cache.count() >= PODS.max {
            return Err(forbidden_error(place, &PODS.exceeded_error()));
        }
        admit_service_account(place, pod).await?;
    }
    admit_priority(place, pod).await?;
    add_default_tolerations(&mut pod["spec"]);
    pod["status"] = json!({ "phase": "Pending", "qosClass": qos_class(&pod["spec"]) });
    if pod["spec"]
        .get("schedulingGates")
        .and_then(Value::as_array)
        .is_some_and(|own| !own.is_empty())
    {
        pod["status"]["conditions"] = json!([{
            "type": "PodScheduled",
            "status": "False",
            "reason": "SchedulingGated",
            "message": "Scheduling is blocked due to non-empty scheduling gates",
        }]);
    }
    Ok(())
}

fn forbidden_error(place: &ObjectRef<'_>, why: &str) -> Status {
    place.resource.name.forbidden_error(place.name, why)
}

/// Sets the pod's service account and mounts its token volume.
async fn admit_service_account(place: &ObjectRef<'_>, pod: &mut Value) -> Outcome<()> {
    let given = pod["spec"].get("serviceAccountName").and_then(Value::as_str).unwrap_or_default();
    let name = if given.is_empty() { "default" } else { given }.to_string();
    let namespace = place.namespace.unwrap_or_default();
    let account =
        super::find_object(place.server, "", "serviceaccounts", Some(namespace), &name).await?;
    let account = match account {
        Some(account) => account,
        None if name == "default" => Value::Null,
        None => {
            let why = format!(
                "error looking up service account {namespace}/{name}: serviceaccount \"{name}\" not found"
            );
            return Err(forbidden_error(place, &why));
        }
    };
    let spec = &mut pod["spec"];
    for field in ["serviceAccountName", "serviceAccount"] {
        spec[field] = name.clone().into();
    }
    if let Some(secrets) =
        account.get("imagePullSecrets").filter(|_| spec.get("imagePullSecrets").is_none())
    {
        spec["imagePullSecrets"] = secrets.clone();
    }
    let own = spec.get("automountServiceAccountToken").and_then(Value::as_bool);
    let of_account = account.get("automountServiceAccountToken").and_then(Value::as_bool);
    if own.or(of_account).unwrap_or(true) {
        mount_token(place, spec);
    }
    Ok(())
}

fn mount_token(place: &ObjectRef<'_>, spec: &mut Value) {
    let volumes = spec.get("volumes").and_then(Value::as_array).into_iter().flatten();
    let mut names = volumes.filter_map(|volume| volume["name"].as_str());
    let existing = names.find(|name| name.starts_with(TOKEN_VOLUME)).map(String::from);
    let is_there = existing.is_some();
    let name = existing
        .unwrap_or_else(|| format!("{TOKEN_VOLUME}{}", meta::random_suffix(&place.server.kernel)));
    let mut is_needed = false;
    for container in containers(spec) {
        let mounts = container.get("volumeMounts").and_then(Value::as_array);
        if mounts.into_iter().flatten().any(|mount| mount["mountPath"] == TOKEN_DIR) {
            continue;
        }
        let mount = json!({ "name": name, "readOnly": true, "mountPath": TOKEN_DIR });
        append_to_list(container, "volumeMounts", mount);
        is_needed = true;
    }
    if !is_there && is_needed {
        let sources = json!([
            { "serviceAccountToken": { "expirationSeconds": 3607, "path": "token" } },
            { "configMap": { "name": "kube-root-ca.crt", "items": [{ "key": "ca.crt", "path": "ca.crt" }] } },
            { "downwardAPI": { "items": [{
                "path": "namespace",
                "fieldRef": { "apiVersion": "v1", "fieldPath": "metadata.namespace" },
            }] } },
        ]);
        let volume =
            json!({ "name": name, "projected": { "sources": sources, "defaultMode": 420 } });
        append_to_list(spec, "volumes", volume);
    }
}

/// Adds to a list that may be missing.
pub(super) fn append_to_list(object: &mut Value, field: &str, item: Value) {
    match object.get_mut(field).and_then(Value::as_array_mut) {
        Some(items) => items.push(item),
        None => object[field] = json!([item]),
    }
}

async fn admit_priority(place: &ObjectRef<'_>, pod: &mut Value) -> Outcome<()> {
    let group = "scheduling.k8s.io";
    let plural = "priorityclasses";
    let name = pod["spec"].get("priorityClassName").and_then(Value::as_str).unwrap_or_default();
    let class = match name {
        "" => {
            let all = super::list_objects(place.server, group, plural).await?;
            let default = all.into_iter().filter(|class| class["globalDefault"] == true);
            default.min_by_key(|class| class["value"].as_i64())
        }
        name => match super::find_object(place.server, group, plural, None, name).await? {
            Some(class) => Some(class),
            None => {
                let why = format!("no PriorityClass with name {name} was found");
                return Err(forbidden_error(place, &why));
            }
        },
    };
    let class = class.unwrap_or(Value::Null);
    let value = class["value"].int();
    let policy = class["preemptionPolicy"].as_str().unwrap_or("PreemptLowerPriority");
    let given = pod["spec"].get("priority").and_then(Value::as_i64);
    if let Some(given) = given.filter(|given| *given != value) {
        let why = format!(
            "the integer value of priority ({given}) must not be provided in pod spec; priority admission controller \
             computed {value} from the given PriorityClass name"
        );
        return Err(forbidden_error(place, &why));
    }
    if let Some(name) = class["metadata"]["name"].as_str() {
        pod["spec"]["priorityClassName"] = name.into();
    }
    pod["spec"]["priority"] = value.into();
    pod["spec"]["preemptionPolicy"] = policy.into();
    Ok(())
}

fn add_default_tolerations(spec: &mut Value) {
    for key in ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"] {
        let fits = |own: &Value| {
            let is = |field: &str, value: &str| {
                own[field].as_str().is_none_or(|own| own.is_empty() || own == value)
            };
            is("key", key) && is("effect", "NoExecute")
        };
        let own = spec.get("tolerations").and_then(Value::as_array);
        if !own.into_iter().flatten().any(fits) {
            let toleration = json!({
                "key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": TOLERATED_S,
            });
            append_to_list(spec, "tolerations", toleration);
        }
    }
}

/// The QoS class (`apis/core/v1/helper/qos`).
fn qos_class(spec: &Value) -> &'static str {
    let lists = ["containers", "initContainers"].map(|name| spec[name].as_array());
    let mut has_any = false;
    let mut has_all = true;
    for container in lists.into_iter().flatten().flatten() {
        for name in ["cpu", "memory"] {
            let amount = |list: &str| {
                let text = container["resources"][list][name].as_str()?;
                let amount = quantity::parse(text).ok()??.nanos;
                Some(amount).filter(|amount| *amount > 0)
            };
            let request = amount("requests");
            let limit = amount("limits");
            has_any |= request.is_some() || limit.is_some();
            has_all &= limit.is_some() && request == limit;
        }
    }
    match (has_any, has_all) {
        (false, _) => "BestEffort",
        (true, true) => "Guaranteed",
        (true, false) => "Burstable",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn qos_class_follows_from_requests_and_limits() {
        let pod = |resources: Value| json!({ "containers": [{ "resources": resources }] });
        let all = json!({ "cpu": "1", "memory": "1Gi" });
        assert_eq!(qos_class(&pod(json!({}))), "BestEffort");
        assert_eq!(qos_class(&pod(json!({ "requests": { "cpu": "100m" } }))), "Burstable");
        assert_eq!(qos_class(&pod(json!({ "requests": all, "limits": all }))), "Guaranteed");
        assert_eq!(
            qos_class(&pod(json!({ "requests": { "ephemeral-storage": "1" } }))),
            "BestEffort"
        );
    }
}
