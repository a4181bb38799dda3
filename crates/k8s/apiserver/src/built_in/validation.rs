//! The validation rules that users commonly hit (`pkg/apis/*/validation`), with upstream's
//! messages.
//!
//! Left out: rules for specific volume types, security contexts and affinities.

use apimachinery::cron::Schedule;
use apimachinery::selector::{Selector, names};
use apimachinery::{ResourceExt, Value, kinds::quantity};
use golang::quote::quote;
use posix::limits::PODS;
use serde_json::json;

use crate::responses::FieldError;

const IMMUTABLE: &str = "field is immutable";
const NEGATIVE: &str = "must be greater than or equal to 0";
const PORT_RANGE_ERROR: &str = "must be between 1 and 65535, inclusive";
/// `MaxSecretSize`, of all values together.
const DATA_BYTES_MAX: usize = 1 << 20;
const PROTOCOLS: [&str; 3] = ["SCTP", "TCP", "UDP"];

/// Validates an object's name. Most kinds require a DNS subdomain.
pub(crate) fn validate_name(object: &Value, name: &str) -> Vec<String> {
    let kind = object["kind"].text();
    match (object["apiVersion"].text(), kind) {
        ("v1", "Namespace" | "Service") => names::validate_dns_label(name),
        ("rbac.authorization.k8s.io/v1" | "apiregistration.k8s.io/v1", _) => {
            validate_path_segment(name)
        }
        _ => names::validate_dns_subdomain(name),
    }
}

/// Validates a name that only has to be a valid path segment.
fn validate_path_segment(name: &str) -> Vec<String> {
    match name {
        "." | ".." => vec![format!("may not be '{name}'")],
        _ => {
            let found = ["/", "%"].into_iter().filter(|part| name.contains(part));
            found.map(|part| format!("may not contain '{part}'")).collect()
        }
    }
}

pub(super) fn validate(object: &Value, before: Option<&Value>) -> Vec<FieldError> {
    let mut causes = ErrorList(Vec::new());
    let spec = &object["spec"];
    let kind = object["kind"].text();
    match kind {
        "ConfigMap" | "Secret" => validate_data(object, before, &mut causes),
        "Pod" => {
            super::templates::validate_pod_spec(spec, "spec", &[], &mut causes);
            if let Some(mut before) = before.cloned() {
                // The stored object may predate some defaults.
                super::defaults::apply(&mut before);
                // Only a binding may set the node, and no other write changes spec and status at once.
                if object["status"] != before["status"] && spec.get("nodeName").is_some() {
                    before["spec"]["nodeName"] = spec["nodeName"].clone();
                }
                validate_pod_update(spec, &before["spec"], &mut causes);
            }
        }
        "Deployment" | "ReplicaSet" | "DaemonSet" | "StatefulSet" | "ReplicationController" => {
            validate_workload(kind, spec, &mut causes);
        }
        "Job" => {
            for field in ["parallelism", "completions", "activeDeadlineSeconds", "backoffLimit"] {
                causes.check_non_negative(spec, "spec", field);
            }
            validate_job_template(&spec["template"], "spec.template", &mut causes);
        }
        "CronJob" => {
            let schedule = spec["schedule"].text();
            if schedule.is_empty() {
                causes.add_required("spec.schedule", "");
            } else if let Err(why) = Schedule::parse(schedule) {
                causes.add_invalid("spec.schedule", &spec["schedule"], &why);
            }
            let policies = ["Allow", "Forbid", "Replace"];
            causes.check_one_of(&spec["concurrencyPolicy"], "spec.concurrencyPolicy", &policies);
            let template = &spec["jobTemplate"]["spec"]["template"];
            validate_job_template(template, "spec.jobTemplate.spec.template", &mut causes);
        }
        "Service" => validate_service(spec, before.map(|before| &before["spec"]), &mut causes),
        "Role" | "ClusterRole" => {
            validate_policy_rules(&object["rules"], kind == "Role", &mut causes)
        }
        "RoleBinding" | "ClusterRoleBinding" => {
            let known: &[&str] =
                if kind == "RoleBinding" { &["Role", "ClusterRole"] } else { &["ClusterRole"] };
            causes.check_one_of(&object["roleRef"]["kind"], "roleRef.kind", known);
            if object["roleRef"]["name"].text().is_empty() {
                causes.add_required("roleRef.name", "");
            }
        }
        _ => {}
    }
    if let Some(path) = pod_count_field(kind)
        && crate::table::value_at_path(object, &format!(".{path}")).int() > PODS.max as i64
    {
        causes.0.push(FieldError::forbidden(path, &PODS.exceeded_error()));
    }
    if let Some(before) = before {
        for path in immutable_fields(kind) {
            causes.check_immutable(object, before, path);
        }
        for (field, why) in
            forbidden_updates(kind).iter().filter(|(field, _)| object[*field] != before[*field])
        {
            causes.0.push(FieldError::forbidden(field, why));
        }
    }
    causes.0
}

/// Immutable fields.
fn immutable_fields(kind: &str) -> &'static [&'static str] {
    match kind {
        "Secret" => &["type"],
        "Deployment" | "ReplicaSet" | "DaemonSet" => &["spec.selector"],
        "StatefulSet" => &[
            "spec.selector",
            "spec.volumeClaimTemplates",
            "spec.serviceName",
            "spec.podManagementPolicy",
        ],
        "Job" => &["spec.selector", "spec.template", "spec.completionMode"],
        "RoleBinding" | "ClusterRoleBinding" => &["roleRef"],
        "StorageClass" => &["volumeBindingMode"],
        "PriorityClass" => &["preemptionPolicy"],
        _ => &[],
    }
}

/// Immutable fields that are reported as `Forbidden`, with their messages.
fn forbidden_updates(kind: &str) -> &'static [(&'static str, &'static str)] {
    match kind {
        "StorageClass" => &[
            ("parameters", "updates to parameters are forbidden."),
            ("provisioner", "updates to provisioner are forbidden."),
            ("reclaimPolicy", "updates to reclaimPolicy are forbidden."),
        ],
        "PriorityClass" => &[("value", "may not be changed in an update.")],
        _ => &[],
    }
}

/// The validation errors collected for an object.
pub(super) struct ErrorList(pub(super) Vec<FieldError>);

impl ErrorList {
    pub(super) fn add_required(&mut self, field: &str, why: &str) {
        self.0.push(FieldError::required(field, why));
    }

    /// The value is shown as JSON.
    pub(super) fn add_invalid(&mut self, field: &str, value: &Value, why: &str) {
        self.0.push(FieldError::invalid(field, &format_value(value), why));
    }

    pub(super) fn add_duplicate(&mut self, field: &str, value: &str) {
        let message = format!("Duplicate value: {}", quote(value.as_bytes()));
        self.0.push(FieldError { reason: "FieldValueDuplicate", field: field.into(), message });
    }

    pub(super) fn add_not_found(&mut self, field: &str, value: &str) {
        let message = format!("Not found: {}", quote(value.as_bytes()));
        self.0.push(FieldError { reason: "FieldValueNotFound", field: field.into(), message });
    }

    pub(super) fn check_one_of(&mut self, value: &Value, field: &str, known: &[&str]) {
        let given = value.text();
        if given.is_empty() {
            self.add_required(field, "");
        } else if !known.contains(&given) {
            let known: Vec<String> = known.iter().map(|own| quote(own.as_bytes())).collect();
            self.0.push(FieldError::unsupported(field, &quote(given.as_bytes()), &known));
        }
    }

    fn check_non_negative(&mut self, of: &Value, path: &str, field: &str) {
        if of[field].as_i64().is_some_and(|value| value < 0) {
            self.add_invalid(&format!("{path}.{field}"), &of[field], NEGATIVE);
        }
    }

    pub(super) fn check_port(&mut self, value: &Value, field: &str) {
        if !(1..=65_535).contains(&value.int()) {
            self.add_invalid(field, value, PORT_RANGE_ERROR);
        }
    }

    pub(super) fn check_protocol(&mut self, value: &Value, field: &str) {
        self.check_one_of(value, field, &PROTOCOLS);
    }

    /// Validates a container, volume or port name: a DNS label that must be unique.
    pub(super) fn check_unique_name<'v>(
        &mut self,
        value: &'v Value,
        field: &str,
        seen: &mut Vec<&'v str>,
    ) {
        let name = value.text();
        if name.is_empty() {
            return self.add_required(field, "");
        }
        for why in names::validate_dns_label(name) {
            self.add_invalid(field, value, &why);
        }
        if seen.contains(&name) {
            self.add_duplicate(field, name);
        }
        seen.push(name);
    }

    fn check_immutable(&mut self, object: &Value, before: &Value, path: &str) {
        let path_of = format!("/{}", path.replace('.', "/"));
        let at = |object: &Value| object.pointer(&path_of).cloned().unwrap_or(Value::Null);
        if at(object) != at(before) {
            self.add_invalid(path, &at(object), IMMUTABLE);
        }
    }
}

fn format_value(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), |text| quote(text.as_bytes()))
}

fn validate_data(object: &Value, before: Option<&Value>, causes: &mut ErrorList) {
    for field in ["data", "binaryData"] {
        for (key, _) in object[field].as_object().into_iter().flatten() {
            for why in names::validate_data_key(key) {
                causes.add_invalid(&format!("{field}[{key}]"), &key.as_str().into(), &why);
            }
            if field == "data" && !object["binaryData"][key].is_null() {
                let why = "duplicate of key present in binaryData";
                causes.add_invalid(&format!("data[{key}]"), &key.as_str().into(), why);
            }
        }
    }
    // For a Secret the error names the field, for a ConfigMap the whole object.
    let (field, is_secret) =
        if object["kind"] == "Secret" { ("data", true) } else { ("[]", false) };
    let bytes = |field: &str, is_coded: bool| -> usize {
        let values = object[field].as_object().into_iter().flatten();
        let texts = values.filter_map(|(_, value)| value.as_str());
        texts.map(|text| if is_coded { decoded_len(text) } else { text.len() }).sum()
    };
    if bytes("data", is_secret) + bytes("binaryData", true) > DATA_BYTES_MAX {
        let message = format!("Too long: may not be more than {DATA_BYTES_MAX} bytes");
        causes.0.push(FieldError { reason: "FieldValueTooLong", field: field.into(), message });
    }
    let needs: &[&str] = match object["type"].text() {
        "kubernetes.io/tls" => &["tls.crt", "tls.key"],
        "kubernetes.io/dockerconfigjson" => &[".dockerconfigjson"],
        "kubernetes.io/dockercfg" => &[".dockercfg"],
        "kubernetes.io/ssh-auth" => &["ssh-privatekey"],
        _ => &[],
    };
    for key in needs.iter().filter(|key| object["data"][**key].is_null()) {
        causes.add_required(&format!("data[{key}]"), "");
    }
    let Some(before) = before.filter(|before| before["immutable"] == true) else { return };
    for field in ["immutable", "data", "binaryData"] {
        if object[field] != before[field] {
            let why = "field is immutable when `immutable` is set";
            causes.0.push(FieldError::forbidden(field, why));
        }
    }
}

/// The decoded length of a base64 string.
fn decoded_len(text: &str) -> usize {
    text.trim_end_matches('=').len() * 3 / 4
}

fn validate_pod_update(new: &Value, old: &Value, causes: &mut ErrorList) {
    let count = |spec: &Value, field: &str| spec[field].as_array().map_or(0, Vec::len);
    for field in ["containers", "initContainers"] {
        if count(new, field) != count(old, field) {
            let why = "pod updates may not add or remove containers";
            causes.0.push(FieldError::forbidden(&format!("spec.{field}"), why));
            return;
        }
    }
    let mut rest = new.clone();
    for field in ["containers", "initContainers"] {
        let containers = rest.get_mut(field).and_then(Value::as_array_mut).into_iter().flatten();
        for (at, container) in containers.enumerate() {
            container["image"] = old[field][at]["image"].clone();
        }
    }
    // The scheduling fields and the deadline may change.
    for field in ["activeDeadlineSeconds", "tolerations", "schedulingGates"] {
        match (old.get(field), rest.as_object_mut()) {
            (Some(value), Some(fields)) => fields.insert(field.into(), value.clone()),
            (None, Some(fields)) => fields.remove(field),
            _ => None,
        };
    }
    if rest != *old {
        let why = "pod updates may not change fields other than \
            `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` \
            (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if \
            it was previously negative)\n";
        causes.0.push(FieldError::forbidden("spec", why));
    }
}

/// The field that says how many pods a workload runs at once.
fn pod_count_field(kind: &str) -> Option<&'static str> {
    match kind {
        "Deployment" | "ReplicaSet" | "StatefulSet" => Some("spec.replicas"),
        "Job" => Some("spec.parallelism"),
        "CronJob" => Some("spec.jobTemplate.spec.parallelism"),
        _ => None,
    }
}

fn validate_workload(kind: &str, spec: &Value, causes: &mut ErrorList) {
    for field in ["replicas", "minReadySeconds", "revisionHistoryLimit", "progressDeadlineSeconds"]
    {
        causes.check_non_negative(spec, "spec", field);
    }
    // A ReplicationController's selector is a plain label map.
    let own = &spec["selector"];
    let selector =
        if kind == "ReplicationController" { json!({ "matchLabels": own }) } else { own.clone() };
    let is_empty = ["matchLabels", "matchExpressions"].iter().all(|field| {
        let map = selector[*field].as_object().is_none_or(serde_json::Map::is_empty);
        map && selector[*field].as_array().is_none_or(Vec::is_empty)
    });
    if own.is_null() {
        causes.add_required("spec.selector", "");
    } else if is_empty {
        let of = if kind == "ReplicaSet" { "deployment".into() } else { kind.to_lowercase() };
        causes.add_invalid("spec.selector", own, &format!("empty selector is invalid for {of}"));
    }
    let labels = spec["template"].labels();
    match Selector::from_label_selector(&selector) {
        Err(_) => causes.add_invalid("spec.selector", own, "invalid label selector"),
        Ok(selector) if !own.is_null() && !is_empty && !selector.matches(labels) => {
            let why = "`selector` does not match template `labels`";
            causes.add_invalid("spec.template.metadata.labels", labels, why);
        }
        Ok(_) => {}
    }
    let claims = spec["volumeClaimTemplates"].items().iter();
    let claims: Vec<&str> = claims.filter_map(|claim| claim["metadata"]["name"].as_str()).collect();
    let pod = &spec["template"]["spec"];
    super::templates::validate_pod_spec(pod, "spec.template.spec", &claims, causes);
    if ["OnFailure", "Never"].contains(&pod["restartPolicy"].text()) {
        causes.check_one_of(&pod["restartPolicy"], "spec.template.spec.restartPolicy", &["Always"]);
    }
    if kind == "Deployment" {
        let strategy = &spec["strategy"];
        let path = "spec.strategy";
        let rolling = &strategy["rollingUpdate"];
        let is_zero = |value: &Value| *value == 0 || *value == "0%";
        if strategy["type"] == "Recreate" && !rolling.is_null() {
            let why = "may not be specified when strategy `type` is 'Recreate'";
            causes.0.push(FieldError::forbidden(&format!("{path}.rollingUpdate"), why));
        } else if is_zero(&rolling["maxUnavailable"]) && is_zero(&rolling["maxSurge"]) {
            let field = format!("{path}.rollingUpdate.maxUnavailable");
            causes.add_invalid(
                &field,
                &rolling["maxUnavailable"],
                "may not be 0 when `maxSurge` is 0",
            );
        }
    }
}

fn validate_job_template(template: &Value, path: &str, causes: &mut ErrorList) {
    let pod = &template["spec"];
    super::templates::validate_pod_spec(pod, &format!("{path}.spec"), &[], causes);
    if pod["restartPolicy"] == "Always" {
        let why = "valid values: \"OnFailure\", \"Never\"";
        let message = format!("Required value: {why}");
        let field = format!("{path}.spec.restartPolicy");
        causes.0.push(FieldError { reason: "FieldValueRequired", field, message });
    }
}

fn validate_service(spec: &Value, before: Option<&Value>, causes: &mut ErrorList) {
    let kind = spec["type"].text();
    let ports: &[Value] = spec["ports"].items();
    let is_headless = spec["clusterIP"] == "None";
    if ports.is_empty() && !is_headless && kind != "ExternalName" {
        causes.add_required("spec.ports", "");
    }
    causes.check_one_of(
        &spec["type"],
        "spec.type",
        &["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"],
    );
    let mut seen = Vec::new();
    let mut taken = Vec::new();
    for (at, port) in ports.iter().enumerate() {
        let path = format!("spec.ports[{at}]");
        if ports.len() > 1 || !port["name"].text().is_empty() {
            causes.check_unique_name(&port["name"], &format!("{path}.name"), &mut seen);
        }
        causes.check_port(&port["port"], &format!("{path}.port"));
        causes.check_protocol(&port["protocol"], &format!("{path}.protocol"));
        if port["targetPort"].is_i64() {
            causes.check_port(&port["targetPort"], &format!("{path}.targetPort"));
        }
        let key = (&port["protocol"], &port["port"]);
        if taken.contains(&key) {
            let value = json!({ "protocol": key.0, "port": key.1 });
            let message = format!("Duplicate value: {value}");
            causes.0.push(FieldError { reason: "FieldValueDuplicate", field: path, message });
        }
        taken.push(key);
    }
    if kind == "ExternalName" && spec["externalName"].text().is_empty() {
        causes.add_required("spec.externalName", "");
    }
    let is_changed = |old: &&Value| {
        let had_one = old["type"] != "ExternalName" && kind != "ExternalName";
        had_one && !old["clusterIPs"].is_null() && old["clusterIPs"][0] != spec["clusterIPs"][0]
    };
    if before.filter(is_changed).is_some() {
        let why = "may not change once set";
        causes.add_invalid("spec.clusterIPs[0]", &spec["clusterIPs"], why);
    }
}

fn validate_policy_rules(rules: &Value, is_namespaced: bool, causes: &mut ErrorList) {
    for (at, rule) in rules.items().iter().enumerate() {
        let path = format!("rules[{at}]");
        let is_empty = |field: &str| rule[field].as_array().is_none_or(Vec::is_empty);
        if is_empty("verbs") {
            causes.add_required(&format!("{path}.verbs"), "verbs must contain at least one value");
        }
        if !is_empty("nonResourceURLs") {
            let urls = &rule["nonResourceURLs"];
            let field = format!("{path}.nonResourceURLs");
            if is_namespaced {
                causes.add_invalid(
                    &field,
                    urls,
                    "namespaced rules cannot apply to non-resource URLs",
                );
            }
            if !is_empty("apiGroups") || !is_empty("resources") || !is_empty("resourceNames") {
                let why = "rules cannot apply to both regular resources and non-resource URLs";
                causes.add_invalid(&field, urls, why);
            }
            continue;
        }
        for (field, noun) in [("apiGroups", "api group"), ("resources", "resource")] {
            if is_empty(field) {
                let why = format!("resource rules must supply at least one {noun}");
                causes.add_required(&format!("{path}.{field}"), &why);
            }
        }
    }
}

/// Whether one amount is more than another.
pub(super) fn is_greater_quantity(amount: &Value, than: &Value) -> bool {
    let nanos = |value: &Value| quantity::parse(value.as_str()?).ok()?.map(|own| own.nanos);
    nanos(amount).zip(nanos(than)).is_some_and(|(amount, than)| amount > than)
}
