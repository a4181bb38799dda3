//! Validates the spec of a pod or pod template.

use apimachinery::Value;

use super::checks::{Causes, is_more};

/// Validates the `spec` at `path`. `claims` names volumes that are declared outside it.
pub(super) fn check(spec: &Value, path: &str, claims: &[&str], causes: &mut Causes) {
    let mut volumes = Vec::new();
    for (at, volume) in items(&spec["volumes"]).iter().enumerate() {
        causes.label(&volume["name"], &format!("{path}.volumes[{at}].name"), &mut volumes);
    }
    volumes.extend(claims);
    if items(&spec["containers"]).is_empty() {
        causes.required(&format!("{path}.containers"), "");
    }
    let mut names = Vec::new();
    for list in ["containers", "initContainers"] {
        for (at, container) in items(&spec[list]).iter().enumerate() {
            let path = format!("{path}.{list}[{at}]");
            causes.label(&container["name"], &format!("{path}.name"), &mut names);
            check_container(container, &path, &volumes, causes);
        }
    }
    let policies = ["Always", "OnFailure", "Never"];
    causes.one_of(&spec["restartPolicy"], &format!("{path}.restartPolicy"), &policies);
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn is_missing(value: &Value) -> bool {
    value.as_str().unwrap_or_default().is_empty()
}

fn check_container(container: &Value, path: &str, volumes: &[&str], causes: &mut Causes) {
    if is_missing(&container["image"]) {
        causes.required(&format!("{path}.image"), "");
    }
    for (at, port) in items(&container["ports"]).iter().enumerate() {
        let path = format!("{path}.ports[{at}]");
        match port["containerPort"].as_i64().unwrap_or(0) {
            0 => causes.required(&format!("{path}.containerPort"), ""),
            _ => causes.port(&port["containerPort"], &format!("{path}.containerPort")),
        }
        causes.protocol(&port["protocol"], &format!("{path}.protocol"));
    }
    for (at, variable) in items(&container["env"]).iter().enumerate() {
        if is_missing(&variable["name"]) {
            causes.required(&format!("{path}.env[{at}].name"), "");
        }
    }
    let mut dirs = Vec::new();
    for (at, mount) in items(&container["volumeMounts"]).iter().enumerate() {
        let path = format!("{path}.volumeMounts[{at}]");
        let name = mount["name"].as_str().unwrap_or_default();
        if name.is_empty() {
            causes.required(&format!("{path}.name"), "");
        }
        if !volumes.contains(&name) {
            causes.not_found(&format!("{path}.name"), name);
        }
        if is_missing(&mount["mountPath"]) {
            causes.required(&format!("{path}.mountPath"), "");
        }
        if dirs.contains(&&mount["mountPath"]) {
            causes.invalid(&format!("{path}.mountPath"), &mount["mountPath"], "must be unique");
        }
        dirs.push(&mount["mountPath"]);
    }
    let policies = ["Always", "IfNotPresent", "Never"];
    causes.one_of(&container["imagePullPolicy"], &format!("{path}.imagePullPolicy"), &policies);
    let resources = &container["resources"];
    for (name, request) in resources["requests"].as_object().into_iter().flatten() {
        let limit = &resources["limits"][name];
        if is_more(request, limit) {
            let limit = limit.as_str().unwrap_or_default();
            let why = format!("must be less than or equal to {name} limit of {limit}");
            causes.invalid(&format!("{path}.resources.requests"), request, &why);
        }
    }
}
