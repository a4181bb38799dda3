//! Validates the spec of a pod or pod template.

use apimachinery::{ResourceExt, Value};

use super::validation::{ErrorList, is_greater_quantity};

/// Validates the `spec` at `path`. `claims` names volumes that are declared outside it.
pub(super) fn validate_pod_spec(spec: &Value, path: &str, claims: &[&str], causes: &mut ErrorList) {
    let mut volumes = Vec::new();
    for (at, volume) in spec["volumes"].items().iter().enumerate() {
        causes.check_unique_name(
            &volume["name"],
            &format!("{path}.volumes[{at}].name"),
            &mut volumes,
        );
    }
    volumes.extend(claims);
    if spec["containers"].items().is_empty() {
        causes.add_required(&format!("{path}.containers"), "");
    }
    let mut names = Vec::new();
    for list in ["containers", "initContainers"] {
        for (at, container) in spec[list].items().iter().enumerate() {
            let path = format!("{path}.{list}[{at}]");
            causes.check_unique_name(&container["name"], &format!("{path}.name"), &mut names);
            validate_container(container, &path, &volumes, causes);
        }
    }
    let policies = ["Always", "OnFailure", "Never"];
    causes.check_one_of(&spec["restartPolicy"], &format!("{path}.restartPolicy"), &policies);
}

fn is_missing(value: &Value) -> bool {
    value.text().is_empty()
}

fn validate_container(container: &Value, path: &str, volumes: &[&str], causes: &mut ErrorList) {
    if is_missing(&container["image"]) {
        causes.add_required(&format!("{path}.image"), "");
    }
    for (at, port) in container["ports"].items().iter().enumerate() {
        let path = format!("{path}.ports[{at}]");
        match port["containerPort"].int() {
            0 => causes.add_required(&format!("{path}.containerPort"), ""),
            _ => causes.check_port(&port["containerPort"], &format!("{path}.containerPort")),
        }
        causes.check_protocol(&port["protocol"], &format!("{path}.protocol"));
    }
    for (at, variable) in container["env"].items().iter().enumerate() {
        if is_missing(&variable["name"]) {
            causes.add_required(&format!("{path}.env[{at}].name"), "");
        }
    }
    let mut dirs = Vec::new();
    for (at, mount) in container["volumeMounts"].items().iter().enumerate() {
        let path = format!("{path}.volumeMounts[{at}]");
        let name = mount["name"].text();
        if name.is_empty() {
            causes.add_required(&format!("{path}.name"), "");
        }
        if !volumes.contains(&name) {
            causes.add_not_found(&format!("{path}.name"), name);
        }
        if is_missing(&mount["mountPath"]) {
            causes.add_required(&format!("{path}.mountPath"), "");
        }
        if dirs.contains(&&mount["mountPath"]) {
            causes.add_invalid(&format!("{path}.mountPath"), &mount["mountPath"], "must be unique");
        }
        dirs.push(&mount["mountPath"]);
    }
    let policies = ["Always", "IfNotPresent", "Never"];
    causes.check_one_of(
        &container["imagePullPolicy"],
        &format!("{path}.imagePullPolicy"),
        &policies,
    );
    let resources = &container["resources"];
    for (name, request) in resources["requests"].as_object().into_iter().flatten() {
        let limit = &resources["limits"][name];
        if is_greater_quantity(request, limit) {
            let limit = limit.text();
            let why = format!("must be less than or equal to {name} limit of {limit}");
            causes.add_invalid(&format!("{path}.resources.requests"), request, &why);
        }
    }
}
