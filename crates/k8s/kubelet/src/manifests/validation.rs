//! Validates static pods (`pkg/apis/core/validation`, `pkg/api/pod`).
//!
//! It covers the rules that typos break: names, images, volumes and mounts. The API server applies
//! more rules to the mirror pod. A static pod may have to run before the API server does, so it may
//! not reference API objects.

use apimachinery::selector::names;
use apimachinery::{ResourceExt, Value};
use golang::quote::quote;

const RESTARTS: [&str; 3] = ["Always", "Never", "OnFailure"];
const HOST_PATHS: [&str; 8] = [
    "",
    "BlockDevice",
    "CharDevice",
    "Directory",
    "DirectoryOrCreate",
    "File",
    "FileOrCreate",
    "Socket",
];

/// The error is the kubelet's log message.
pub(super) fn validate(pod: &Value) -> Result<(), String> {
    let mut causes = ErrorList::default();
    causes.check_spec(pod);
    if !causes.0.is_empty() {
        return Err(format!("invalid pod: [{}]", causes.0.join(" ")));
    }
    match find_api_reference(&pod["spec"]) {
        Some(resource) => Err(format!("static pods may not reference {resource}")),
        None => Ok(()),
    }
}

#[derive(Default)]
struct ErrorList(Vec<String>);

impl ErrorList {
    fn add(&mut self, field: &str, why: impl std::fmt::Display) {
        self.0.push(format!("{field}: {why}"));
    }

    fn check_required(&mut self, of: &Value, path: &str, field: &str) {
        if of[field].text().is_empty() {
            self.add(&format!("{path}.{field}"), "Required value");
        }
    }

    fn check_one_of(&mut self, value: &str, field: &str, known: &[&str]) {
        if !known.contains(&value) {
            let known: Vec<String> = known.iter().map(|own| quote(own.as_bytes())).collect();
            let value = quote(value.as_bytes());
            let why = format!("Unsupported value: {value}: supported values: {}", known.join(", "));
            self.add(field, why);
        }
    }

    fn add_invalid(&mut self, value: &str, field: &str, whys: Vec<String>) {
        for why in whys {
            self.add(field, format!("Invalid value: {}: {why}", quote(value.as_bytes())));
        }
    }

    /// Validates a volume or container name: a DNS label that must be unique.
    fn check_unique_name<'v>(&mut self, of: &'v Value, path: &str, seen: &mut Vec<&'v str>) {
        let name = of["name"].text();
        let field = format!("{path}.name");
        if name.is_empty() {
            return self.add(&field, "Required value");
        }
        self.add_invalid(name, &field, names::validate_dns_label(name));
        if seen.contains(&name) {
            self.add(&field, format!("Duplicate value: {}", quote(name.as_bytes())));
        }
        seen.push(name);
    }

    fn check_spec(&mut self, pod: &Value) {
        let spec = &pod["spec"];
        let name = pod.name();
        self.add_invalid(name, "metadata.name", names::validate_dns_subdomain(name));
        let mut volumes = Vec::new();
        let mut containers = Vec::new();
        for (at, volume) in spec["volumes"].items().iter().enumerate() {
            let path = format!("spec.volumes[{at}]");
            self.check_unique_name(volume, &path, &mut volumes);
            let host = &volume["hostPath"];
            if host.is_object() {
                let path = format!("{path}.hostPath");
                self.check_required(host, &path, "path");
                self.check_one_of(host["type"].text(), &format!("{path}.type"), &HOST_PATHS);
            }
        }
        if spec["containers"].items().is_empty() {
            self.add("spec.containers", "Required value");
        }
        for field in ["containers", "initContainers"] {
            for (at, container) in spec[field].items().iter().enumerate() {
                let path = format!("spec.{field}[{at}]");
                self.check_unique_name(container, &path, &mut containers);
                self.check_required(container, &path, "image");
                self.check_mounts(container, &path, &volumes);
            }
        }
        let restarts = Some(spec["restartPolicy"].text()).filter(|policy| !policy.is_empty());
        self.check_one_of(restarts.unwrap_or("Always"), "spec.restartPolicy", &RESTARTS);
    }

    fn check_mounts(&mut self, container: &Value, path: &str, volumes: &[&str]) {
        let mut dirs = Vec::new();
        for (at, mount) in container["volumeMounts"].items().iter().enumerate() {
            let path = format!("{path}.volumeMounts[{at}]");
            let name = mount["name"].text();
            let dir = mount["mountPath"].text();
            self.check_required(mount, &path, "name");
            if !volumes.contains(&name) {
                self.add(&format!("{path}.name"), format!("Not found: {}", quote(name.as_bytes())));
            }
            self.check_required(mount, &path, "mountPath");
            if dirs.contains(&dir) {
                self.add_invalid(dir, &format!("{path}.mountPath"), vec!["must be unique".into()]);
            }
            dirs.push(dir);
        }
    }
}

/// The first API resource that a pod references.
fn find_api_reference(spec: &Value) -> Option<&'static str> {
    if !spec["serviceAccountName"].text().is_empty() {
        return Some("serviceaccounts");
    }
    let containers =
        || ["containers", "initContainers"].into_iter().flat_map(|of| spec[of].items().iter());
    let volumes = || spec["volumes"].items().iter();
    let sources = || volumes().flat_map(|volume| volume["projected"]["sources"].items().iter());
    let names = |source: &str, variable: &str, volume: &str| {
        containers().flat_map(|it| it["envFrom"].items().iter()).any(|it| it[source].is_object())
            || containers()
                .flat_map(|it| it["env"].items().iter())
                .any(|it| it["valueFrom"][variable].is_object())
            || volumes().chain(sources()).any(|it| it[volume].is_object())
    };
    let has_volume = |field: &str| volumes().any(|volume| volume[field].is_object());
    let has_source = |field: &str| sources().any(|source| source[field].is_object());
    let pulls_with_secret = spec["imagePullSecrets"].items().iter().next().is_some();
    let all = [
        (pulls_with_secret || names("secretRef", "secretKeyRef", "secret"), "secrets"),
        (names("configMapRef", "configMapKeyRef", "configMap"), "configmaps"),
        (!spec["resourceClaims"].items().is_empty(), "resourceclaims"),
        (has_volume("csi"), "csidrivers (via CSI volumes)"),
        (has_volume("persistentVolumeClaim"), "persistentvolumeclaims"),
        (has_volume("ephemeral"), "persistentvolumeclaims (via ephemeral volumes)"),
        (has_source("serviceAccountToken"), "serviceaccounts (via projected volumes)"),
        (has_source("clusterTrustBundle"), "clustertrustbundles"),
        (has_source("podCertificate"), "podcertificates"),
    ];
    all.into_iter().find(|(is_there, _)| *is_there).map(|(_, resource)| resource)
}
