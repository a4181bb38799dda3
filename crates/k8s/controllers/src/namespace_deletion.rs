//! Namespace deletion (`pkg/controller/namespace/deletion`): deletes the contents first, and
//! reports the remaining objects in conditions.

use std::collections::BTreeMap;

use apimachinery::resources::{Resource, builtin};
use apimachinery::{ResourceExt, Value};
use client_go::{Api, format_timestamp};
use serde_json::json;

use crate::manager::Stores;

const DEFINITIONS: &str = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

/// The conditions of a terminating namespace: type, and the reason and message on success.
const CONDITIONS: [(&str, &str, &str); 5] = [
    (
        "NamespaceDeletionDiscoveryFailure",
        "ResourcesDiscovered",
        "All resources successfully discovered",
    ),
    (
        "NamespaceDeletionGroupVersionParsingFailure",
        "ParsedGroupVersions",
        "All legacy kube types successfully parsed",
    ),
    (
        "NamespaceDeletionContentFailure",
        "ContentDeleted",
        "All content successfully deleted, may be waiting on finalization",
    ),
    ("NamespaceContentRemaining", "ContentRemoved", "All content successfully removed"),
    (
        "NamespaceFinalizersRemaining",
        "ContentHasNoFinalizers",
        "All content-preserving finalizers finished",
    ),
];

/// The content that remains after a deletion pass.
#[derive(Default)]
struct RemainingContent {
    /// How many of each resource, such as `deployments.apps`.
    objects: BTreeMap<String, usize>,
    /// How many objects wait for each finalizer.
    finalizers: BTreeMap<String, usize>,
    /// Errors from list and delete requests.
    failures: Vec<String>,
}

/// Deletes a namespace's contents, and finalizes it once it is empty.
pub(crate) async fn empty_namespace(api: &Api, stores: &Stores, name: &str) {
    delete_all(api, name).await;
    // A second pass finds objects that are still terminating.
    let left = delete_all(api, name).await;
    let Some(namespace) = stores.namespaces.get("", name) else { return };
    let mut status = namespace["status"].clone();
    status["conditions"] =
        build_conditions(&left, &status["conditions"], &format_timestamp(api.kernel.wall_us()));
    stores.namespaces.set_status(api, &namespace, status).await;
    let Some(namespace) = stores.namespaces.get("", name) else { return };
    if !left.objects.is_empty() || !left.failures.is_empty() {
        return;
    }
    let mut namespace = (*namespace).clone();
    namespace["spec"]["finalizers"] = json!([]);
    let path = format!("{}/finalize", stores.namespaces.path(&namespace));
    if api.replace(&path, &namespace).await.is_ok() {
        stores.namespaces.mark_deleted(&namespace);
    }
}

async fn delete_all(api: &Api, name: &str) -> RemainingContent {
    let mut left = RemainingContent::default();
    let mut all: Vec<Resource> = builtin().to_vec();
    match api.get(DEFINITIONS).await {
        Ok(definitions) => {
            let definitions = definitions["items"].items().to_vec();
            all.extend(definitions.iter().flat_map(Resource::from_crd));
        }
        Err(status) => left.failures.push(status.message),
    }
    let inside = all.iter().filter(|it| it.namespaced && it.has_verb("deletecollection"));
    for resource in inside.filter(|it| it.group != "events.k8s.io") {
        let path = resource.url_path(name, "");
        let items = match api.get(&path).await {
            Ok(list) => list["items"].items().to_vec(),
            // Its CRD has been deleted meanwhile.
            Err(status) if status.code == 404 => continue,
            Err(status) => {
                left.failures.push(status.message);
                continue;
            }
        };
        if items.is_empty() {
            continue;
        }
        left.objects.insert(format!("{}.{}", resource.plural, resource.group), items.len());
        for finalizer in items.iter().flat_map(finalizers) {
            *left.finalizers.entry(finalizer.into()).or_default() += 1;
        }
        let deleted = api.delete(&path, &json!({ "propagationPolicy": "Background" })).await;
        left.failures.extend(deleted.err().map(|status| status.message));
    }
    left
}

fn finalizers(object: &Value) -> impl Iterator<Item = &str> {
    let all = object["metadata"]["finalizers"].items().iter();
    all.filter_map(Value::as_str)
}

fn build_conditions(left: &RemainingContent, old: &Value, now: &str) -> Value {
    let listed = |counts: &BTreeMap<String, usize>, verb: &str| {
        let each =
            counts.iter().map(|(name, count)| format!("{name} {verb} {count} resource instances"));
        each.collect::<Vec<_>>().join(", ")
    };
    let failure = |kind: &str| match kind {
        "NamespaceDeletionContentFailure" if !left.failures.is_empty() => {
            let count = left.failures.len();
            let all = left.failures.join(", ");
            let text = format!("Failed to delete all resource types, {count} remaining: {all}");
            Some(("ContentDeletionFailed", text))
        }
        "NamespaceContentRemaining" if !left.objects.is_empty() => {
            let text = format!("Some resources are remaining: {}", listed(&left.objects, "has"));
            Some(("SomeResourcesRemain", text))
        }
        "NamespaceFinalizersRemaining" if !left.finalizers.is_empty() => {
            let all = listed(&left.finalizers, "in");
            let text = format!("Some content in the namespace has finalizers remaining: {all}");
            Some(("SomeFinalizersRemain", text))
        }
        _ => None,
    };
    let condition = |(kind, reason, message): (&str, &str, &str)| {
        let failure = failure(kind);
        let is_so = if failure.is_some() { "True" } else { "False" };
        let (reason, message) = failure.unwrap_or((reason, message.into()));
        let known = old.items().iter();
        let known = known.clone().find(|old| old["type"] == kind && old["status"] == is_so);
        let since = known.map_or_else(|| now.into(), |old| old["lastTransitionTime"].clone());
        json!({
            "type": kind, "status": is_so, "reason": reason, "message": message, "lastTransitionTime": since,
        })
    };
    CONDITIONS.into_iter().map(condition).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditions_report_content_that_blocks_deletion() {
        let mut left = RemainingContent::default();
        let messages = |left: &RemainingContent| -> Vec<String> {
            let conditions = build_conditions(left, &Value::Null, "now");
            let all = conditions.items().to_vec();
            let all = all.iter().filter(|it| it["status"] == "True");
            all.map(|it| it["message"].text().into()).collect()
        };
        assert!(messages(&left).is_empty());
        left.objects = [("pods.".into(), 2), ("crontabs.stable.example.com".into(), 1)].into();
        left.finalizers = [("example.com/keep".into(), 1)].into();
        assert_eq!(
            messages(&left),
            [
                "Some resources are remaining: crontabs.stable.example.com has 1 resource instances, pods. has 2 \
                 resource instances",
                "Some content in the namespace has finalizers remaining: example.com/keep in 1 resource instances",
            ]
        );
    }
}
