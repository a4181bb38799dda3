//! Reports features of a real control plane that the lab lacks, so that users do not suspect their
//! own mistake.
//!
//! An unimplemented path returns 501, since 404 would suggest that Kubernetes has no such path. An
//! object that no controller here acts on is stored in etcd as usual, and the client gets a
//! warning.

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value, pod_fields};

use crate::registry::Resource;

/// Unimplemented paths, including their subpaths.
const PATHS: [&str; 8] = [
    "/.well-known/openid-configuration",
    "/apis/autoscaling/v1",
    "/debug",
    "/flagz",
    "/metrics/slis",
    "/openapi/v2",
    "/openid/v1/jwks",
    "/statusz",
];

/// Unimplemented subresources of the core group.
const SUBRESOURCES: [(&str, &[&str]); 3] = [
    ("nodes", &["proxy"]),
    ("pods", &["ephemeralcontainers", "portforward", "proxy", "resize"]),
    ("services", &["proxy"]),
];

/// Kinds that would have an effect in a kubeadm cluster, each with the missing feature. Ingresses
/// and network policies have no effect there either.
const KINDS: [(&str, &str); 12] = [
    ("HorizontalPodAutoscaler", "autoscaling"),
    ("LimitRange", "enforcing limit ranges"),
    ("MutatingAdmissionPolicyBinding", "admission by policies"),
    ("MutatingWebhookConfiguration", "calling webhooks"),
    ("PersistentVolume", "binding volumes"),
    ("PersistentVolumeClaim", "binding volumes"),
    ("PodDisruptionBudget", "enforcing disruption budgets"),
    ("ReplicationController", "running replication controllers"),
    ("ResourceQuota", "enforcing resource quotas"),
    ("StorageVersionMigration", "migrating stored objects"),
    ("ValidatingAdmissionPolicyBinding", "admission by policies"),
    ("ValidatingWebhookConfiguration", "calling webhooks"),
];

pub(crate) fn not_implemented_error(feature: &str) -> Status {
    Status::new(501, "NotImplemented", format!("{feature} is not in this lab"))
}

/// The 501 error for a path that only a real server has.
pub(crate) fn path_error(path: &str) -> Option<Status> {
    let is_below = |own: &&str| {
        path.strip_prefix(own).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    if path == "/" {
        return Some(not_implemented_error("the list of paths"));
    }
    if let Some(own) = PATHS.into_iter().find(is_below) {
        return Some(not_implemented_error(own));
    }
    // A proxy path has further segments, so it does not parse as a `Target`.
    let parts: Vec<&str> = path.strip_prefix("/api/v1/")?.split('/').collect();
    let (["namespaces", _, plural, _, name, ..] | [plural, _, name, ..]) = parts[..] else {
        return None;
    };
    let is_left_out = SUBRESOURCES.iter().any(|(of, names)| *of == plural && names.contains(&name));
    is_left_out.then(|| not_implemented_error(&format!("{plural}/{name}")))
}

/// Warnings for the client that wrote this object. Pod fields that it had `before` get none.
pub(crate) fn warnings(resource: &Resource, object: &Value, before: Option<&Value>) -> Vec<String> {
    let named = &resource.name;
    let built_in = apimachinery::resources::builtin();
    if !built_in.iter().any(|it| it.kind == named.kind && it.group == named.group) {
        return Vec::new();
    }
    let of_kind = KINDS.iter().filter(|(kind, _)| *kind == named.kind);
    let mut features: Vec<String> = of_kind.map(|(_, feature)| feature.to_string()).collect();
    let known = before.map(pod_fields::unsupported_features).unwrap_or_default();
    features.extend(
        pod_fields::unsupported_features(object).into_iter().filter(|it| !known.contains(it)),
    );
    let restricts =
        |label: &&str| object.labels()[label].as_str().is_some_and(|level| level != "privileged");
    let labels = ["pod-security.kubernetes.io/enforce", "pod-security.kubernetes.io/warn"];
    if named.kind == "Namespace" && labels.iter().any(restricts) {
        features.push("pod security admission".into());
    }
    features
        .iter()
        .map(|feature| format!("{feature} is not in this lab: it has no effect"))
        .collect()
}
