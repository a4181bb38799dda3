//! Object metadata: names, labels, timestamps and their validation
//! (`apimachinery/pkg/api/validation`).

use std::rc::Rc;

use apimachinery::selector::names;
use apimachinery::{ResourceExt, Value};
use golang::quote::quote;
use golang::time::format_iso8601_ms;
use posix::Kernel;
use serde_json::{Map, json};

use crate::built_in;
use crate::responses::FieldError;

/// The alphabet of random suffixes. It has no vowels, to avoid forming words.
const RANDOM_LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";

/// An object's metadata, created if missing.
pub(crate) fn metadata_mut(object: &mut Value) -> &mut Map<String, Value> {
    if !object["metadata"].is_object() {
        object["metadata"] = json!({});
    }
    object["metadata"].as_object_mut().expect("it was made an object just now")
}

/// Now, to the second.
pub(crate) fn now(kernel: &Rc<dyn Kernel>) -> String {
    format!("{}Z", &format_iso8601_ms(kernel.wall_us())[..19])
}

/// The time `seconds` from now.
pub(crate) fn time_after(kernel: &Rc<dyn Kernel>, seconds: u64) -> String {
    format!("{}Z", &format_iso8601_ms(kernel.wall_us() + seconds * 1_000_000)[..19])
}

/// Generates a UID.
pub(crate) fn new_uid(kernel: &Rc<dyn Kernel>) -> String {
    apimachinery::uuid(kernel.random_u64(), kernel.random_u64())
}

/// The random five-character suffix for a `generateName`.
pub(crate) fn random_suffix(kernel: &Rc<dyn Kernel>) -> String {
    let count = RANDOM_LETTERS.len() as u64;
    let letter = |_| char::from(RANDOM_LETTERS[(kernel.random_u64() % count) as usize]);
    (0..5).map(letter).collect()
}

/// Validates the name, labels and annotations.
pub(crate) fn validate(object: &Value) -> Vec<FieldError> {
    let mut causes = Vec::new();
    let name = object.name();
    if name.is_empty() {
        causes.push(FieldError::required("metadata.name", "name or generateName is required"));
    } else {
        let why = |why: String| FieldError::invalid("metadata.name", &quote(name.as_bytes()), &why);
        causes.extend(built_in::validate_name(object, name).into_iter().map(why));
    }
    let wrong = |field: &str, text: &str, why: String| {
        FieldError::invalid(field, &quote(text.as_bytes()), &why)
    };
    for (name, value) in object["metadata"]["labels"].as_object().into_iter().flatten() {
        let value = value.text();
        let field = "metadata.labels";
        causes
            .extend(names::validate_label_key(name).into_iter().map(|why| wrong(field, name, why)));
        causes.extend(
            names::validate_label_value(value).into_iter().map(|why| wrong(field, value, why)),
        );
    }
    for name in
        object["metadata"]["annotations"].as_object().into_iter().flatten().map(|(name, _)| name)
    {
        let why = names::validate_label_key(&name.to_lowercase()).into_iter();
        causes.extend(why.map(|why| wrong("metadata.annotations", name, why)));
    }
    causes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn validation_errors(meta: Value) -> Vec<String> {
        validate(&json!({ "metadata": meta })).into_iter().map(|cause| cause.field).collect()
    }

    #[test]
    fn names_and_labels_have_rules() {
        assert_eq!(
            validation_errors(json!({ "name": "a.b-1", "labels": { "x.y/z_1": "" } })),
            [""; 0]
        );
        assert_eq!(validation_errors(json!({ "name": "Deck_2" })), ["metadata.name"]);
        assert_eq!(validation_errors(json!({ "name": "a..b" })), ["metadata.name"]);
        assert_eq!(
            validation_errors(json!({ "name": "a", "labels": { "a b": "c" } })),
            ["metadata.labels"]
        );
        assert_eq!(
            validation_errors(json!({ "name": "a", "labels": { "a": "-" } })),
            ["metadata.labels"]
        );
        assert_eq!(validation_errors(json!({})), ["metadata.name"]);
    }
}
