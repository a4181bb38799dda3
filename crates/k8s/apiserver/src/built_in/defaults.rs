//! Field defaults (`pkg/apis/*/defaults.go`).
//!
//! Most are in tables; those that depend on other fields are code. Left out: cloud-specific
//! volumes.

use apimachinery::{ResourceExt, Value};
use serde_json::{Map, json};

/// Kind, path and value. A path only follows fields that exist. `[]` means each item, and `|`
/// separates alternative fields.
const KIND_DEFAULTS: &str = r#"
CSIDriver spec.attachRequired true
CSIDriver spec.podInfoOnMount|storageCapacity|requiresRepublish|seLinuxMount|preventPodSchedulingIfMissing false
CSIDriver spec.fsGroupPolicy "ReadWriteOnceWithFSType"
CSIDriver spec.volumeLifecycleModes ["Persistent"]
ClusterRoleBinding roleRef.apiGroup "rbac.authorization.k8s.io"
CronJob spec.concurrencyPolicy "Allow"
CronJob spec.suspend false
CronJob spec.successfulJobsHistoryLimit 3
CronJob spec.failedJobsHistoryLimit 1
DaemonSet spec.updateStrategy.type "RollingUpdate"
DaemonSet spec.revisionHistoryLimit 10
Deployment spec.replicas 1
Deployment spec.strategy.type "RollingUpdate"
Deployment spec.revisionHistoryLimit 10
Deployment spec.progressDeadlineSeconds 600
EndpointSlice ports[].name ""
EndpointSlice ports[].protocol "TCP"
Endpoints subsets[].ports[].protocol "TCP"
FlowSchema spec.matchingPrecedence 1000
HorizontalPodAutoscaler spec.minReplicas 1
HorizontalPodAutoscaler spec.metrics [{"type":"Resource","resource":{"name":"cpu","target":{"type":"Utilization","averageUtilization":80}}}]
HorizontalPodAutoscaler spec.behavior.scaleUp|scaleDown {}
HorizontalPodAutoscaler spec.behavior.scaleUp|scaleDown.selectPolicy "Max"
HorizontalPodAutoscaler spec.behavior.scaleUp.stabilizationWindowSeconds 0
HorizontalPodAutoscaler spec.behavior.scaleUp.policies [{"type":"Pods","value":4,"periodSeconds":15},{"type":"Percent","value":100,"periodSeconds":15}]
HorizontalPodAutoscaler spec.behavior.scaleDown.policies [{"type":"Percent","value":100,"periodSeconds":15}]
IngressClass spec.parameters.scope "Cluster"
Job spec.parallelism 1
Job spec.completionMode "NonIndexed"
Job spec.suspend|manualSelector false
MutatingWebhookConfiguration webhooks[].reinvocationPolicy "Never"
NetworkPolicy spec.ingress|egress[].ports[].protocol "TCP"
PersistentVolume spec.persistentVolumeReclaimPolicy "Retain"
PersistentVolume spec.volumeMode "Filesystem"
PersistentVolume spec.hostPath.type ""
PersistentVolumeClaim spec.volumeMode "Filesystem"
PriorityClass preemptionPolicy "PreemptLowerPriority"
PriorityLevelConfiguration spec.exempt.nominalConcurrencyShares|lendablePercent 0
PriorityLevelConfiguration spec.limited.nominalConcurrencyShares 30
PriorityLevelConfiguration spec.limited.lendablePercent 0
PriorityLevelConfiguration spec.limited.limitResponse.queuing.queues 64
PriorityLevelConfiguration spec.limited.limitResponse.queuing.handSize 8
PriorityLevelConfiguration spec.limited.limitResponse.queuing.queueLengthLimit 50
ReplicaSet spec.replicas 1
ReplicationController spec.replicas 1
RoleBinding roleRef.apiGroup "rbac.authorization.k8s.io"
Secret type "Opaque"
Service spec.sessionAffinity "None"
Service spec.type "ClusterIP"
Service spec.ports[].protocol "TCP"
StatefulSet spec.podManagementPolicy "OrderedReady"
StatefulSet spec.persistentVolumeClaimRetentionPolicy {}
StatefulSet spec.persistentVolumeClaimRetentionPolicy.whenDeleted|whenScaled "Retain"
StatefulSet spec.replicas 1
StatefulSet spec.revisionHistoryLimit 10
StatefulSet spec.volumeClaimTemplates[].spec.volumeMode "Filesystem"
StatefulSet spec.volumeClaimTemplates[].status.phase "Pending"
StorageClass reclaimPolicy "Delete"
StorageClass volumeBindingMode "Immediate"
ValidatingAdmissionPolicy spec.failurePolicy "Fail"
ValidatingAdmissionPolicy spec.matchConstraints.matchPolicy "Equivalent"
ValidatingAdmissionPolicy spec.matchConstraints.namespaceSelector|objectSelector {}
ValidatingAdmissionPolicy spec.matchConstraints.resourceRules|excludeResourceRules[].scope "*"
ValidatingAdmissionPolicyBinding spec.matchResources.matchPolicy "Equivalent"
ValidatingAdmissionPolicyBinding spec.matchResources.namespaceSelector|objectSelector {}
"#;

/// For both mutating and validating webhooks.
const WEBHOOK_DEFAULTS: &str = r#"
webhooks[].failurePolicy "Fail"
webhooks[].matchPolicy "Equivalent"
webhooks[].namespaceSelector|objectSelector {}
webhooks[].timeoutSeconds 10
webhooks[].rules[].scope "*"
webhooks[].clientConfig.service.port 443
"#;

/// Below the `spec` of a pod or of its template.
const POD_DEFAULTS: &str = r#"
dnsPolicy "ClusterFirst"
restartPolicy "Always"
securityContext {}
terminationGracePeriodSeconds 30
schedulerName "default-scheduler"
volumes[].secret|configMap|downwardAPI|projected.defaultMode 420
volumes[].downwardAPI.items[].fieldRef.apiVersion "v1"
volumes[].projected.sources[].serviceAccountToken.expirationSeconds 3600
volumes[].projected.sources[].downwardAPI.items[].fieldRef.apiVersion "v1"
volumes[].hostPath.type ""
volumes[].iscsi.iscsiInterface "default"
volumes[].ephemeral.volumeClaimTemplate.spec.volumeMode "Filesystem"
"#;

/// Below a container.
const CONTAINER_DEFAULTS: &str = r#"
terminationMessagePath "/dev/termination-log"
terminationMessagePolicy "File"
ports[].protocol "TCP"
env[].valueFrom.fieldRef.apiVersion "v1"
env[].valueFrom.fileKeyRef.optional false
livenessProbe|readinessProbe|startupProbe.timeoutSeconds 1
livenessProbe|readinessProbe|startupProbe.periodSeconds 10
livenessProbe|readinessProbe|startupProbe.successThreshold 1
livenessProbe|readinessProbe|startupProbe.failureThreshold 3
livenessProbe|readinessProbe|startupProbe.httpGet.path "/"
livenessProbe|readinessProbe|startupProbe.httpGet.scheme "HTTP"
livenessProbe|readinessProbe|startupProbe.grpc.service ""
lifecycle.postStart|preStop.httpGet.path "/"
lifecycle.postStart|preStop.httpGet.scheme "HTTP"
"#;

const CONTAINERS: [&str; 3] = ["containers", "initContainers", "ephemeralContainers"];

pub(super) fn apply(object: &mut Value) {
    let kind = object["kind"].string();
    if kind.ends_with("WebhookConfiguration") {
        apply_table(object, WEBHOOK_DEFAULTS.lines());
    }
    // Must see which fields are unset before the table fills them.
    if kind == "Job" {
        set_job_defaults(object);
    }
    let own = KIND_DEFAULTS.lines().filter_map(|line| line.strip_prefix(&kind)?.strip_prefix(' '));
    apply_table(object, own);
    let template = match kind.as_str() {
        "Pod" => Some(""),
        "PodTemplate" => Some("/template"),
        "CronJob" => Some("/spec/jobTemplate/spec/template"),
        "Deployment"
        | "ReplicaSet"
        | "DaemonSet"
        | "StatefulSet"
        | "Job"
        | "ReplicationController" => Some("/spec/template"),
        _ => None,
    };
    if let Some(spec) = template.and_then(|path| object.pointer_mut(&format!("{path}/spec"))) {
        set_pod_spec_defaults(spec);
    }
    match kind.as_str() {
        "Pod" => set_pod_defaults(&mut object["spec"]),
        "Deployment" => {
            set_rolling_update_defaults(
                &mut object["spec"]["strategy"],
                &json!({ "maxUnavailable": "25%", "maxSurge": "25%" }),
            );
        }
        "DaemonSet" => {
            let count = &mut object["metadata"]["annotations"][super::TEMPLATE_GENERATION];
            if count.is_null() {
                *count = "1".into();
            }
            set_rolling_update_defaults(
                &mut object["spec"]["updateStrategy"],
                &json!({ "maxUnavailable": 1, "maxSurge": 0 }),
            );
        }
        "StatefulSet" => {
            let strategy = &mut object["spec"]["updateStrategy"];
            let is_bare = strategy["type"].text().is_empty();
            set_if_unset(strategy, "type", &"RollingUpdate".into());
            if is_bare || !strategy["rollingUpdate"].is_null() {
                set_rolling_update_defaults(
                    strategy,
                    &json!({ "partition": 0, "maxUnavailable": 1 }),
                );
            }
        }
        "ReplicationController" => {
            let labels = object["spec"]["template"]["metadata"]["labels"].clone();
            if !labels.is_null() {
                set_if_unset(&mut object["metadata"], "labels", &labels);
                set_if_unset(&mut object["spec"], "selector", &labels);
            }
        }
        "Service" => set_service_defaults(object),
        "NetworkPolicy" => {
            let has_egress = !is_unset(object["spec"].get("egress"));
            let types = if has_egress { json!(["Ingress", "Egress"]) } else { json!(["Ingress"]) };
            set_if_unset(&mut object["spec"], "policyTypes", &types);
        }
        "RoleBinding" | "ClusterRoleBinding" => {
            let subjects = object.get_mut("subjects").and_then(Value::as_array_mut);
            for subject in subjects.into_iter().flatten() {
                if ["User", "Group"].contains(&subject["kind"].text()) {
                    set_if_unset(subject, "apiGroup", &"rbac.authorization.k8s.io".into());
                }
            }
        }
        "LimitRange" => set_limit_defaults(&mut object["spec"]["limits"]),
        "Namespace" => {
            let name = object["metadata"]["name"].clone();
            if name.as_str().is_some_and(|name| !name.is_empty()) {
                object["metadata"]["labels"]["kubernetes.io/metadata.name"] = name;
            }
        }
        _ => {}
    }
}

fn apply_table<'t>(object: &mut Value, lines: impl Iterator<Item = &'t str>) {
    for (path, value) in lines.filter_map(|line| line.split_once(' ')) {
        if let Ok(value) = serde_json::from_str(value) {
            set_if_unset(object, path, &value);
        }
    }
}

/// Sets the field at `path` if it is unset.
fn set_if_unset(value: &mut Value, path: &str, default: &Value) {
    let (step, rest) = path.split_once('.').map_or((path, None), |(step, rest)| (step, Some(rest)));
    let names = step.trim_end_matches("[]");
    for name in names.split('|') {
        match (rest, value.get_mut(name)) {
            (None, field) if is_unset(field.as_deref()) => {
                if let Some(fields) = value.as_object_mut() {
                    fields.insert(name.into(), default.clone());
                }
            }
            (None, _) | (_, None) => {}
            (Some(rest), Some(field)) if names.len() < step.len() => {
                let items = field.as_array_mut().into_iter().flatten();
                items.for_each(|item| set_if_unset(item, rest, default));
            }
            (Some(rest), Some(field)) => set_if_unset(field, rest, default),
        }
    }
}

fn is_unset(value: Option<&Value>) -> bool {
    match value {
        None | Some(Value::Null) => true,
        Some(Value::String(text)) => text.is_empty(),
        Some(Value::Array(items)) => items.is_empty(),
        _ => false,
    }
}

/// Defaults the parameters of a `RollingUpdate` strategy.
fn set_rolling_update_defaults(strategy: &mut Value, defaults: &Value) {
    if strategy["type"] != "RollingUpdate" {
        return;
    }
    set_if_unset(strategy, "rollingUpdate", &json!({}));
    for (name, value) in defaults.as_object().into_iter().flatten() {
        set_if_unset(&mut strategy["rollingUpdate"], name, value);
    }
}

fn set_job_defaults(object: &mut Value) {
    let labels = object["spec"]["template"]["metadata"]["labels"].clone();
    if labels.is_object() {
        set_if_unset(&mut object["metadata"], "labels", &labels);
    }
    let spec = &mut object["spec"];
    if spec["parallelism"].is_null() {
        set_if_unset(spec, "completions", &1.into());
    }
    let retries = if spec["backoffLimitPerIndex"].is_null() { 6 } else { i32::MAX };
    set_if_unset(spec, "backoffLimit", &retries.into());
    let is_plain = spec["podFailurePolicy"].is_null();
    let replaces = if is_plain { "TerminatingOrFailed" } else { "Failed" };
    set_if_unset(spec, "podReplacementPolicy", &replaces.into());
}

fn set_pod_spec_defaults(spec: &mut Value) {
    let account = spec.get("serviceAccountName").filter(|own| !is_unset(Some(own)));
    let account = account.or(spec.get("serviceAccount")).cloned();
    if let (Some(account), Some(fields)) = (account, spec.as_object_mut()) {
        fields.insert("serviceAccountName".into(), account.clone());
        fields.insert("serviceAccount".into(), account);
    }
    apply_table(spec, POD_DEFAULTS.lines());
    for volume in spec.get_mut("volumes").and_then(Value::as_array_mut).into_iter().flatten() {
        if volume.as_object().is_some_and(|fields| fields.keys().all(|name| name == "name")) {
            volume["emptyDir"] = json!({});
        }
        if let Some(image) = volume.get_mut("image") {
            let policy = pull_policy(image["reference"].text());
            set_if_unset(image, "pullPolicy", &policy.into());
        }
    }
    for container in containers(spec) {
        apply_table(container, CONTAINER_DEFAULTS.lines());
        let image = container.get("image").and_then(Value::as_str).unwrap_or_default();
        let policy = pull_policy(image);
        set_if_unset(container, "imagePullPolicy", &policy.into());
    }
}

pub(super) fn containers(spec: &mut Value) -> impl Iterator<Item = &mut Value> {
    let fields = spec.as_object_mut().into_iter().flatten();
    let lists = fields.filter(|(name, _)| CONTAINERS.contains(&name.as_str()));
    lists.filter_map(|(_, list)| list.as_array_mut()).flatten()
}

/// An image without a tag means `latest`, which is always pulled.
fn pull_policy(image: &str) -> &'static str {
    let name = image.rsplit('/').next().unwrap_or_default();
    let is_latest = match (name.split_once('@'), name.split_once(':')) {
        (Some((name, _)), _) => name.ends_with(":latest"),
        (None, Some((_, tag))) => tag == "latest",
        (None, None) => !name.is_empty(),
    };
    if is_latest { "Always" } else { "IfNotPresent" }
}

/// Defaults that apply to pods but not to templates.
fn set_pod_defaults(spec: &mut Value) {
    set_if_unset(spec, "enableServiceLinks", &true.into());
    let is_on_host = spec.get("hostNetwork") == Some(&true.into());
    for container in containers(spec) {
        let limits = container.get("resources").and_then(|own| own.get("limits")).cloned();
        if let Some(limits) = limits {
            set_if_unset(&mut container["resources"], "requests", &json!({}));
            fill_missing(&mut container["resources"]["requests"], &limits);
        }
        let ports = container.get_mut("ports").and_then(Value::as_array_mut);
        for port in ports.into_iter().flatten().filter(|_| is_on_host) {
            let own = port["containerPort"].clone();
            set_if_unset(port, "hostPort", &own);
        }
    }
}

/// Copies the fields of `from` that are missing in `fields`.
fn fill_missing(fields: &mut Value, from: &Value) {
    for (name, value) in from.as_object().into_iter().flatten() {
        if let Some(fields) = fields.as_object_mut() {
            fields.entry(name.clone()).or_insert_with(|| value.clone());
        }
    }
}

fn set_service_defaults(object: &mut Value) {
    let Some(spec) = object.get_mut("spec").filter(|spec| spec.is_object()) else { return };
    for port in spec.get_mut("ports").and_then(Value::as_array_mut).into_iter().flatten() {
        if port.get("targetPort").is_none_or(|target| *target == 0 || *target == "") {
            port["targetPort"] = port["port"].clone();
        }
    }
    if spec["sessionAffinity"] == "ClientIP" {
        set_if_unset(
            spec,
            "sessionAffinityConfig",
            &json!({ "clientIP": { "timeoutSeconds": 10_800 } }),
        );
    } else if let Some(fields) = spec.as_object_mut() {
        fields.remove("sessionAffinityConfig");
    }
    let kind = spec["type"].string();
    let is_outside = ["NodePort", "LoadBalancer"].contains(&kind.as_str());
    if is_outside || (kind == "ClusterIP" && !is_unset(spec.get("externalIPs"))) {
        set_if_unset(spec, "externalTrafficPolicy", &"Cluster".into());
    }
    if is_outside || kind == "ClusterIP" {
        set_if_unset(spec, "internalTrafficPolicy", &"Cluster".into());
    }
    if kind == "LoadBalancer" {
        set_if_unset(spec, "allocateLoadBalancerNodePorts", &true.into());
    }
}

fn set_limit_defaults(limits: &mut Value) {
    let own = limits.as_array_mut().into_iter().flatten();
    for limit in own.filter(|limit| limit.get("type") == Some(&"Container".into())) {
        let mut default = limit.get("default").cloned().unwrap_or_else(|| Map::new().into());
        let mut request = limit.get("defaultRequest").cloned().unwrap_or_else(|| Map::new().into());
        fill_missing(&mut default, limit.get("max").unwrap_or(&Value::Null));
        fill_missing(&mut request, &default);
        fill_missing(&mut request, limit.get("min").unwrap_or(&Value::Null));
        for (name, map) in [("default", default), ("defaultRequest", request)] {
            if map.as_object().is_some_and(|map| !map.is_empty()) {
                limit[name] = map;
            }
        }
    }
}
