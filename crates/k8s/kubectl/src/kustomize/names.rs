//! The final build steps: appends name hashes, updates name references and sorts the objects.

use apimachinery::{ResourceExt, Value, kinds};
use serde_json::json;

use super::Resource;
use crate::client::Resource as Kind;

pub(super) fn finish_build(resources: &mut [Resource]) {
    for one in resources.iter_mut().filter(|one| one.has_hash) {
        let name = format!("{}-{}", one.name(), content_hash(&one.object));
        one.rename(name);
    }
    let all = resources.to_vec();
    for one in resources.iter_mut() {
        let is_known = kinds::find_kind(one.object["apiVersion"].text(), one.kind());
        if is_known.is_some() && !["ConfigMap", "Secret"].contains(&one.kind()) {
            let namespace = one.namespace().to_string();
            update_references(&mut one.object, "", &all, &namespace);
        }
    }
    resources.sort_by_key(|one| {
        let kind = Kind::from_builtin(&one.object);
        let or =
            |text: &str, other: &str| if text.is_empty() { other.into() } else { text.to_string() };
        let place = (or(one.namespace(), "~X"), or(one.name(), "~N"));
        (sort_rank(&kind.kind), or(&kind.group, "~G"), kind.version, kind.kind, place)
    });
}

const ORDER_FIRST: [&str; 22] = [
    "Namespace",
    "ResourceQuota",
    "StorageClass",
    "CustomResourceDefinition",
    "ServiceAccount",
    "PodSecurityPolicy",
    "Role",
    "ClusterRole",
    "RoleBinding",
    "ClusterRoleBinding",
    "ConfigMap",
    "Secret",
    "Endpoints",
    "Service",
    "LimitRange",
    "PriorityClass",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "Deployment",
    "StatefulSet",
    "CronJob",
    "PodDisruptionBudget",
];
const ORDER_LAST: [&str; 2] = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

fn sort_rank(kind: &str) -> usize {
    let first = ORDER_FIRST.iter().position(|other| *other == kind);
    let last = ORDER_LAST.iter().position(|other| *other == kind);
    first.or(last.map(|at| ORDER_FIRST.len() + 1 + at)).unwrap_or(ORDER_FIRST.len())
}

/// A ten-character hash of the contents, excluding the name.
fn content_hash(object: &Value) -> String {
    let mut hashed = json!({"kind": object["kind"], "name": "", "data": object["data"]});
    if hashed["data"].is_null() {
        hashed["data"] = "".into();
    }
    for field in ["binaryData", "type"] {
        if !object[field].is_null() {
            hashed[field] = object[field].clone();
        }
    }
    let digest = pki::Digest::Sha256.compute(apimachinery::json::marshal(&hashed).as_bytes());
    let hex: String = digest.iter().take(5).map(|byte| format!("{byte:02x}")).collect();
    // Replace vowels and vowel-like digits with consonants, so that a hash cannot spell a word.
    let letter = |digit| match digit {
        '0' => 'g',
        '1' => 'h',
        '3' => 'k',
        'a' => 'm',
        'e' => 't',
        other => other,
    };
    hex.chars().map(letter).collect()
}

/// The kind that a reference field points to. `above` is the parent field.
fn referenced_kind<'a>(above: &str, name: &str, sibling: Option<&'a str>) -> Option<&'a str> {
    Some(match (above, name) {
        ("configMapRef" | "configMapKeyRef" | "configMap", "name") => "ConfigMap",
        ("secretRef" | "secretKeyRef" | "secret" | "secrets" | "imagePullSecrets", "name") => {
            "Secret"
        }
        (_, "secretName") => "Secret",
        (_, "serviceAccountName") => "ServiceAccount",
        (_, "claimName") => "PersistentVolumeClaim",
        (_, "storageClassName") => "StorageClass",
        (_, "priorityClassName") => "PriorityClass",
        ("service", "name") | (_, "serviceName") => "Service",
        ("roleRef" | "scaleTargetRef" | "subjects", "name") => return sibling,
        _ => return None,
    })
}

/// Updates references to renamed objects.
fn update_references(value: &mut Value, above: &str, all: &[Resource], namespace: &str) {
    if let Value::Array(items) = value {
        items.iter_mut().for_each(|item| update_references(item, above, all, namespace));
    }
    let sibling = value["kind"].as_str().map(String::from);
    let Value::Object(fields) = value else { return };
    for (name, value) in fields {
        let kind = referenced_kind(above, name, sibling.as_deref());
        let (Some(kind), Some(old)) = (kind, value.as_str()) else {
            update_references(value, name, all, namespace);
            continue;
        };
        let is_it =
            |one: &&Resource| one.kind() == kind && one.names.iter().any(|name| name == old);
        let mut found: Vec<&Resource> = all.iter().filter(is_it).collect();
        found.sort_by_key(|one| one.namespace() != namespace);
        if let Some(one) = found.first() {
            *value = one.name().into();
        }
    }
}
