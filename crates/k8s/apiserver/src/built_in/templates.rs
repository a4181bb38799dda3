//! Validates the spec of a pod or pod template.

use apimachinery::{ResourceExt, Value};

use super::checks::{Causes, is_more};

/// Validates the `spec` at `path`. `claims` names volumes that are declared outside it.
pub(super) fn check(spec: &Value, path: &str, claims: &[&str], causes: &mut Causes) {
    let mut volumes = Vec::new();
    for (at, volume) in spec["volumes"].items().iter().enumerate() {
        causes.label(&volume["name"], &format!("{path}.volumes[{at}].name"), &mut volumes);
    }
    volumes.extend(claims);
    if spec["containers"].items().is_empty() {
        causes.required(&format!("{path}.containers"), "");
    }
    let mut names = Vec::new();
    for list in ["containers", "initContainers"] {
        for (at, container) in spec[list].items().iter().enumerate() {
            let path = format!("{path}.{list}[{at}]");
            causes.label(&container["name"], &format!("{path}.name"), &mut names);
            check_container(container, &path, &volumes, causes);
        }
    }
    let policies = ["Always", "OnFailure", "Never"];
    causes.one_of(&spec["restartPolicy"], &format!("{path}.restartPolicy"), &policies);
}

fn is_missing(value: &Value) -> bool {
    value.text().is_empty()
}

fn check_container(container: &Value, path: &str, volumes: &[&str], causes: &mut Causes) {
    if is_missing(&container["image"]) {
        causes.required(&format!("{path}.image"), "");
    }
    for (at, port) in container["ports"].items().iter().enumerate() {
        let path = format!("{path}.ports[{at}]");
        match port["containerPort"].int() {
            0 => causes.required(&format!("{path}.containerPort"), ""),
            _ => causes.port(&port["containerPort"], &format!("{path}.containerPort")),
        }
        causes.protocol(&port["protocol"], &format!("{path}.protocol"));
    }
    for (at, variable) in container["env"].items().iter().enumerate() {
        if is_missing(&variable["name"]) {
            causes.required(&format!("{path}.env[{at}].name"), "");
        }
    }
    let mut dirs = Vec::new();
    for (at, mount) in container["volumeMounts"].items().iter().enumerate() {
        let path = format!("{path}.volumeMounts[{at}]");
        let name = mount["name"].text();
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
            let limit = limit.text();
            let why = format!("must be less than or equal to {name} limit of {limit}");
            causes.invalid(&format!("{path}.resources.requests"), request, &why);
        }
    }
}
