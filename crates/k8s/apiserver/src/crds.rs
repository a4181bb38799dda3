//! Serves custom resources from their CRDs, after `apiextensions-apiserver`.
//!
//! Three upstream controllers run here as one task: it accepts names, establishes the resource, and
//! deletes its objects before the CRD is removed. Left out: conversion webhooks, and name conflicts
//! between CRDs.

use std::collections::BTreeSet;
use std::rc::Rc;

use apimachinery::field_path::get_or_insert;
use apimachinery::{ResourceExt, Value};
use golang::quote::quote;
use serde_json::json;

use crate::bootstrap;
use crate::cache::Cache;
use crate::etcd::with_deadline;
use crate::lists::ListScope;
use crate::meta;
use crate::objects::{DeleteOptions, ObjectRef, WriteAction};
use crate::registry::{Column, Resource, ScalePaths};
use crate::responses::{FieldError, ResourceName};
use crate::serve::Server;
use crate::storage::{Encoding, StoredObject};

const GROUP: &str = "apiextensions.k8s.io";
const PLURAL: &str = "customresourcedefinitions";
const CLEANUP_FINALIZER: &str = "customresourcecleanup.apiextensions.k8s.io";
/// How often a terminating CRD checks whether its objects are gone.
const CLEANUP_US: u64 = 5_000_000;

/// The `customresourcedefinitions` resource itself.
pub(crate) fn crd_resource(prefix: &str) -> Resource {
    let dir = format!("/{GROUP}/{PLURAL}");
    let column = |name: &str, kind: &str, path: &str, priority| Column {
        name: name.into(),
        kind: kind.into(),
        path: path.into(),
        priority,
        description: String::new(),
    };
    Resource {
        name: ResourceName {
            group: GROUP.into(),
            plural: PLURAL.into(),
            kind: "CustomResourceDefinition".into(),
        },
        version: "v1".into(),
        storage_version: "v1".into(),
        singular: "customresourcedefinition".into(),
        list_kind: "CustomResourceDefinitionList".into(),
        short_names: vec!["crd".into(), "crds".into()],
        categories: vec!["api-extensions".into()],
        is_namespaced: false,
        columns: vec![
            column("Scope", "string", ".spec.scope", 0),
            column("Versions", "string", VERSIONS, 0),
            column("Created At", "string", ".metadata.creationTimestamp", 0),
            column("Group", "string", ".spec.group", 1),
            column("Kind", "string", ".spec.names.kind", 1),
        ],
        has_status: true,
        scale: None,
        selectable: Vec::new(),
        schema: Value::Null,
        cache: Rc::new(Cache::new(format!("{prefix}{dir}/"), Encoding::BuiltIn)),
        encoding: Encoding::BuiltIn,
        generation: 0,
        dir,
    }
}

/// A computed column without a JSONPath: `v1(storage)`.
pub(crate) const VERSIONS: &str = "versions";

/// The served versions of a definition.
pub(crate) fn format_versions(definition: &Value) -> String {
    let served = spec_versions(definition).iter().filter(|version| version["served"] == true);
    let label = |version: &Value| {
        let name = version["name"].text();
        if version["storage"] == true { format!("{name}(storage)") } else { name.into() }
    };
    let mut labels: Vec<String> = served.map(label).collect();
    labels.sort();
    labels.join(",")
}

fn spec_versions(definition: &Value) -> &[Value] {
    definition["spec"]["versions"].items()
}

/// The name of the version in which objects are stored.
fn storage_version(definition: &Value) -> &Value {
    let stored = spec_versions(definition).iter().find(|version| version["storage"] == true);
    stored.map_or(&Value::Null, |version| &version["name"])
}

/// Sets the initial status of a new CRD.
pub(crate) fn init_status(definition: &mut Value) {
    definition["status"] = json!({ "acceptedNames": { "kind": "", "plural": "" } });
    add_stored_version(definition);
}

/// Records that etcd may hold objects in the current storage version.
pub(crate) fn add_stored_version(definition: &mut Value) {
    let version = storage_version(definition).clone();
    let mut all = definition["status"]["storedVersions"].items().to_vec();
    if !version.is_null() && !all.contains(&version) {
        all.push(version);
    }
    *get_or_insert(definition, &["status", "storedVersions"]) = all.into();
}

/// Fills in defaults.
pub(crate) fn set_defaults(definition: &mut Value) {
    if !definition["spec"].is_object() {
        return;
    }
    let names = &mut definition["spec"]["names"];
    if let (Some(kind), true) = (names["kind"].as_str().map(String::from), names.is_object()) {
        if names["singular"].is_null() {
            names["singular"] = kind.to_lowercase().into();
        }
        if names["listKind"].is_null() {
            names["listKind"] = format!("{kind}List").into();
        }
    }
    if definition["spec"]["conversion"].is_null() {
        definition["spec"]["conversion"] = json!({ "strategy": "None" });
    }
}

/// Validates a CRD.
pub(crate) fn validate(definition: &Value) -> Vec<FieldError> {
    let spec = &definition["spec"];
    let mut causes = Vec::new();
    let plural = spec["names"]["plural"].string();
    let group = spec["group"].string();
    let name = definition.name();
    if name != format!("{plural}.{group}") {
        let why = "must be spec.names.plural+\".\"+spec.group";
        causes.push(FieldError::invalid("metadata.name", &quote(name.as_bytes()), why));
    }
    for (field, value) in [
        ("spec.group", &spec["group"]),
        ("spec.scope", &spec["scope"]),
        ("spec.names.plural", &spec["names"]["plural"]),
        ("spec.names.kind", &spec["names"]["kind"]),
    ] {
        if value.text().is_empty() {
            causes.push(FieldError::required(field, ""));
        }
    }
    let scope = spec["scope"].string();
    if !["", "Namespaced", "Cluster"].contains(&scope.as_str()) {
        let known = ["\"Cluster\"", "\"Namespaced\""].map(String::from);
        causes.push(FieldError::unsupported("spec.scope", &quote(scope.as_bytes()), &known));
    }
    let versions = spec_versions(definition);
    if versions.iter().filter(|version| version["storage"] == true).count() != 1 {
        let value = spec.get("versions").unwrap_or(&Value::Null).to_string();
        let why = "must have exactly one version marked as storage version";
        causes.push(FieldError::invalid("spec.versions", &value, why));
    }
    for (at, version) in versions.iter().enumerate() {
        if !version["schema"]["openAPIV3Schema"].is_object() {
            let field = format!("spec.versions[{at}].schema.openAPIV3Schema");
            causes.push(FieldError::required(&field, "schemas are required"));
        }
    }
    causes
}

fn new_condition(kind: &str, is_true: bool, reason: &str, message: &str, now: &str) -> Value {
    json!({
        "type": kind,
        "status": if is_true { "True" } else { "False" },
        "lastTransitionTime": now,
        "reason": reason,
        "message": message,
    })
}

fn set_condition(definition: &mut Value, condition: Value) {
    if !definition["status"]["conditions"].is_array() {
        definition["status"]["conditions"] = json!([]);
    }
    let Some(all) = definition["status"]["conditions"].as_array_mut() else { return };
    match all.iter_mut().find(|existing| existing["type"] == condition["type"]) {
        Some(existing) => *existing = condition,
        None => all.push(condition),
    }
}

fn has_condition(definition: &Value, kind: &str) -> bool {
    let all = definition["status"]["conditions"].items().iter();
    all.clone().any(|existing| existing["type"] == kind && existing["status"] == "True")
}

/// The first delete request only marks the CRD as terminating and adds the finalizer.
pub(crate) fn mark_terminating(definition: &mut Value, now: &str) {
    if !definition["metadata"]["deletionTimestamp"].is_null() {
        return;
    }
    let fields = meta::metadata_mut(definition);
    let mut finalizers =
        fields.get("finalizers").and_then(Value::as_array).cloned().unwrap_or_default();
    if !finalizers.iter().any(|it| it == CLEANUP_FINALIZER) {
        finalizers.push(CLEANUP_FINALIZER.into());
    }
    fields.insert("finalizers".into(), finalizers.into());
    let message =
        "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon";
    set_condition(
        definition,
        new_condition("Terminating", true, "InstanceDeletionPending", message, now),
    );
}

/// The resources of a CRD, one per served version. They share a cache.
fn served_resources(prefix: &str, definition: &Value) -> Vec<Resource> {
    let spec = &definition["spec"];
    let texts = |value: &Value| value.items().iter().map(Value::string).collect::<Vec<_>>();
    let group = spec["group"].string();
    let names = &spec["names"];
    let dir = format!("/{group}/{}", names["plural"].string());
    let cache = Rc::new(Cache::new(format!("{prefix}{dir}/"), Encoding::Custom));
    let served = spec_versions(definition).iter().filter(|version| version["served"] == true);
    served
        .map(|version| {
            let sub = &version["subresources"];
            let schema = &version["schema"]["openAPIV3Schema"];
            let fields = version["selectableFields"].items().iter();
            let selectable =
                fields.map(|field| field["jsonPath"].string().trim_start_matches('.').into());
            Resource {
                name: ResourceName {
                    group: group.clone(),
                    plural: names["plural"].string(),
                    kind: names["kind"].string(),
                },
                version: version["name"].string(),
                storage_version: storage_version(definition).string(),
                singular: names["singular"].string(),
                list_kind: names["listKind"].string(),
                short_names: texts(&names["shortNames"]),
                categories: texts(&names["categories"]),
                is_namespaced: spec["scope"] == "Namespaced",
                dir: dir.clone(),
                columns: printer_columns(version),
                has_status: !sub["status"].is_null(),
                scale: (!sub["scale"].is_null()).then(|| ScalePaths {
                    spec_replicas: sub["scale"]["specReplicasPath"].string(),
                    status_replicas: sub["scale"]["statusReplicasPath"].string(),
                    selector: sub["scale"]["labelSelectorPath"].as_str().map(String::from),
                }),
                selectable: selectable.collect(),
                schema: schema.clone(),
                cache: cache.clone(),
                encoding: Encoding::Custom,
                generation: definition["metadata"]["generation"].int(),
            }
        })
        .collect()
}

fn printer_columns(version: &Value) -> Vec<Column> {
    let own = version["additionalPrinterColumns"].as_array();
    let column = |column: &Value| {
        let path = column["jsonPath"].string();
        let description = match column["description"].string() {
            none if none.is_empty() => {
                format!("Custom resource definition column (in JSONPath format): {path}")
            }
            description => description,
        };
        Column {
            name: column["name"].string(),
            kind: column["type"].string(),
            priority: column["priority"].int(),
            path,
            description,
        }
    };
    match own {
        Some(own) => own.iter().map(column).collect(),
        None => vec![Column {
            name: "Age".into(),
            kind: "date".into(),
            path: ".metadata.creationTimestamp".into(),
            priority: 0,
            description: String::new(),
        }],
    }
}

/// Follows the definitions for as long as the server runs.
pub(crate) async fn run_controller(server: Rc<Server>) {
    let Some(own) = server.registry.get(GROUP, "v1", PLURAL) else { return };
    server.start_cache(&own);
    own.cache.wait_until_ready().await;
    loop {
        let seen = own.cache.revision();
        let all = own.cache.objects();
        let existing: BTreeSet<String> = all
            .iter()
            .filter_map(|stored| stored.object().as_ref().ok())
            .map(|it| it.name().to_string())
            .collect();
        for resource in server.registry.all() {
            let name = resource.name.qualified();
            if resource.encoding == Encoding::Custom && !existing.contains(&name) {
                server.registry.remove(&resource.name.group, &resource.name.plural);
            }
        }
        for stored in all {
            if let Ok(definition) = stored.object() {
                reconcile(&server, &own, definition).await;
            }
        }
        // The controller's own writes come back through the watch. Objects that a terminating CRD
        // waits for are in another cache, so look again after a while.
        let is_ending = |stored: &Rc<StoredObject>| {
            stored.object().as_ref().is_ok_and(|it| !it["metadata"]["deletionTimestamp"].is_null())
        };
        let changed = async {
            while own.cache.revision() == seen {
                own.cache.wait_for_change().await;
            }
        };
        if own.cache.objects().iter().any(is_ending) {
            with_deadline(&server.kernel, server.kernel.now_us() + CLEANUP_US, changed).await;
        } else {
            changed.await
        }
    }
}

/// Performs the next reconcile step for a CRD. Failures are retried on the next change.
async fn reconcile(server: &Rc<Server>, own: &Resource, definition: &Value) {
    let now = meta::now(&server.kernel);
    let name = definition.name();
    let place = ObjectRef { server, resource: own, namespace: None, name, subresource: "" };
    if !definition["metadata"]["deletionTimestamp"].is_null() {
        return finalize(server, &place, definition).await;
    }
    let next = |edit: fn(&mut Value, &str)| {
        let now = now.clone();
        move |before: &Value| {
            let mut next = before.clone();
            edit(&mut next, &now);
            Ok(WriteAction::Put(next))
        }
    };
    if !has_condition(definition, "NamesAccepted") {
        bootstrap::register(server, definition).await;
        let _ = place.guaranteed_update(false, next(accept_names)).await;
    } else if !has_condition(definition, "Established") {
        let _ = place.guaranteed_update(false, next(mark_established)).await;
    } else {
        register_resources(server, definition);
    }
}

fn accept_names(definition: &mut Value, now: &str) {
    definition["status"]["acceptedNames"] = definition["spec"]["names"].clone();
    set_condition(
        definition,
        new_condition("NamesAccepted", true, "NoConflicts", "no conflicts found", now),
    );
    let message = "the initial names have been accepted";
    set_condition(definition, new_condition("Established", false, "Installing", message, now));
}

fn mark_established(definition: &mut Value, now: &str) {
    let message = "the initial names have been accepted";
    set_condition(
        definition,
        new_condition("Established", true, "InitialNamesAccepted", message, now),
    );
}

fn register_resources(server: &Rc<Server>, definition: &Value) {
    let generation = definition["metadata"]["generation"].int();
    let group = definition["spec"]["group"].string();
    let plural = definition["spec"]["names"]["plural"].string();
    let existing = server.registry.versions(&group, &plural);
    if existing.iter().any(|resource| resource.generation == generation) {
        return;
    }
    server.registry.remove(&group, &plural);
    let new_resources = served_resources(&server.prefix, definition);
    if let Some(first) = new_resources.first() {
        server.start_cache(first);
    }
    new_resources.into_iter().for_each(|resource| server.registry.add(resource));
}

/// Deletes all objects of a resource, then removes the CRD's finalizer.
async fn finalize(server: &Rc<Server>, place: &ObjectRef<'_>, definition: &Value) {
    let finalizers = definition["metadata"]["finalizers"].items().to_vec();
    if !finalizers.iter().any(|it| it == CLEANUP_FINALIZER) {
        return;
    }
    let group = definition["spec"]["group"].string();
    let plural = definition["spec"]["names"]["plural"].string();
    // A server that started during the deletion does not serve the resource yet.
    if server.registry.versions(&group, &plural).is_empty() {
        register_resources(server, definition);
    }
    if let Some(resource) = server.registry.versions(&group, &plural).first() {
        let scope = ListScope { server, resource, namespace: None };
        let Ok((objects, _)) = scope.list_from_etcd(0).await else { return };
        let mut is_empty = true;
        for stored in objects {
            let object = stored.object().as_ref().unwrap_or(&Value::Null);
            if object["metadata"]["finalizers"].items().is_empty() {
                let _ = crate::storage::delete(&server.etcd, &stored.key, stored.revision).await;
                continue;
            }
            is_empty = false;
            let namespace = resource.is_namespaced.then(|| object.namespace());
            let one =
                ObjectRef { server, resource, namespace, name: object.name(), subresource: "" };
            let _ = one.delete(&DeleteOptions::default()).await;
        }
        if !is_empty {
            return;
        }
        server.registry.remove(&group, &plural);
    }
    bootstrap::unregister(server, definition).await;
    let done = place.guaranteed_update(false, |before| {
        let mut next = before.clone();
        let left: Vec<Value> = before["metadata"]["finalizers"]
            .items()
            .iter()
            .filter(|it| *it != CLEANUP_FINALIZER)
            .cloned()
            .collect();
        if left.is_empty() {
            return Ok(WriteAction::Delete);
        }
        next["metadata"]["finalizers"] = left.into();
        Ok(WriteAction::Put(next))
    });
    let _ = done.await;
}
