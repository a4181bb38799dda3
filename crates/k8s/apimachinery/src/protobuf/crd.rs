//! CRDs are served as `apiextensions.k8s.io/v1` and stored as `v1beta1`, in which fields common to
//! all versions appear once, at the top level of the spec.
//!
//! Left out: fields of CRDs stored before 1.16.

use serde_json::{Map, Value};

use crate::kinds::{self, Kind};

const SERVED: &str = "apiextensions.k8s.io/v1";
const STORED: &str = "apiextensions.k8s.io/v1beta1";
const NAME: &str = "CustomResourceDefinition";

/// Fields that may be common to all versions: the top-level name and the per-version name.
const COMMON: [(&str, &str); 4] = [
    ("subresources", "subresources"),
    ("validation", "schema"),
    ("additionalPrinterColumns", "additionalPrinterColumns"),
    ("selectableFields", "selectableFields"),
];

pub(super) fn stored_kind() -> &'static Kind {
    kinds::find_kind(STORED, NAME).expect("the table has both versions")
}

fn served_kind() -> &'static Kind {
    kinds::find_kind(SERVED, NAME).expect("the table has both versions")
}

/// Converts the served version to the stored one.
pub(super) fn to_stored(object: &Value) -> Result<Value, String> {
    if object["apiVersion"] == STORED {
        return kinds::to_typed(stored_kind(), object);
    }
    let mut object = kinds::to_typed(served_kind(), object)?;
    if let Some(spec) = object["spec"].as_object_mut() {
        let mut versions = take_versions(spec);
        if let Some(name) = versions.first().and_then(|version| version.get("name")) {
            spec.insert("version".into(), name.clone());
        }
        for (top_level, inside) in COMMON {
            let first = versions.first().and_then(|version| version.get(inside)).cloned();
            if versions.iter().all(|version| version.get(inside) == first.as_ref()) {
                for version in &mut versions {
                    version.remove(inside);
                }
                spec.extend(first.map(|first| (top_level.to_string(), first)));
            }
        }
        spec.entry("preserveUnknownFields").or_insert(false.into());
        put_versions(spec, versions);
        rename_column_paths(spec, "jsonPath", "JSONPath");
        if let Some(conversion) = spec.get_mut("conversion").and_then(Value::as_object_mut)
            && let Some(Value::Object(mut webhook)) = conversion.remove("webhook")
        {
            let config = webhook.remove("clientConfig");
            conversion.extend(config.map(|config| ("webhookClientConfig".to_string(), config)));
            conversion.append(&mut webhook);
        }
    }
    kinds::to_typed(stored_kind(), &object)
}

/// Converts either version to the served one.
pub(super) fn from_stored(object: &Value) -> Result<Value, String> {
    if object["apiVersion"] == SERVED {
        return kinds::to_typed(served_kind(), object);
    }
    kinds::into_typed(served_kind(), to_served_layout(kinds::to_typed(stored_kind(), object)?))
}

/// Moves the fields of either version to their places in the served one, and keeps unknown fields.
pub(super) fn to_served_layout(mut object: Value) -> Value {
    if object["apiVersion"] == SERVED {
        return object;
    }
    object["apiVersion"] = SERVED.into();
    if let Some(spec) = object.get_mut("spec").and_then(Value::as_object_mut) {
        spec.remove("version");
        let mut versions = take_versions(spec);
        for (top_level, inside) in COMMON {
            if let Some(common) = spec.remove(top_level) {
                for version in &mut versions {
                    version.insert(inside.into(), common.clone());
                }
            }
        }
        put_versions(spec, versions);
        rename_column_paths(spec, "JSONPath", "jsonPath");
        if let Some(conversion) = spec.get_mut("conversion").and_then(Value::as_object_mut) {
            let config = conversion.remove("webhookClientConfig");
            let reviews = conversion.remove("conversionReviewVersions");
            let webhook = [("clientConfig", config), ("conversionReviewVersions", reviews)];
            let webhook: Map<String, Value> = webhook
                .into_iter()
                .filter_map(|(name, value)| Some((name.to_string(), value?)))
                .collect();
            if !webhook.is_empty() {
                conversion.insert("webhook".into(), webhook.into());
            }
        }
    }
    object
}

fn take_versions(spec: &mut Map<String, Value>) -> Vec<Map<String, Value>> {
    let Some(Value::Array(versions)) = spec.remove("versions") else { return Vec::new() };
    versions.into_iter().filter_map(|version| version.as_object().cloned()).collect()
}

fn put_versions(spec: &mut Map<String, Value>, versions: Vec<Map<String, Value>>) {
    spec.insert("versions".into(), versions.into_iter().map(Value::Object).collect());
}

/// The two versions spell a printer column's path field differently.
fn rename_column_paths(spec: &mut Map<String, Value>, from: &str, to: &str) {
    let rename = |columns: &mut Value| {
        for column in columns.as_array_mut().into_iter().flatten() {
            if let Some(column) = column.as_object_mut()
                && let Some(path) = column.remove(from)
            {
                column.insert(to.into(), path);
            }
        }
    };
    spec.get_mut("additionalPrinterColumns").map(rename);
    for version in spec.get_mut("versions").and_then(Value::as_array_mut).into_iter().flatten() {
        version.get_mut("additionalPrinterColumns").map(rename);
    }
}
