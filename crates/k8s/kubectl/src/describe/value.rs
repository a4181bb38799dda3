//! JSON accessors that behave like Go structs: a missing field has its zero value.

use apimachinery::selector::Selector;
use apimachinery::{ResourceExt, Value};

/// An object's fields, sorted by name.
pub(super) fn sorted_fields(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

/// Formats a JSON value like Go's `%v`.
pub(super) fn format_value(value: &Value) -> String {
    match value {
        Value::Null => "<nil>".into(),
        Value::String(text) => text.clone(),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(format_value).collect::<Vec<_>>().join(" "))
        }
        Value::Object(fields) => {
            let pairs: Vec<String> = fields
                .iter()
                .map(|(key, value)| format!("{key}:{}", format_value(value)))
                .collect();
            format!("map[{}]", pairs.join(" "))
        }
        Value::Number(number) if number.is_f64() => {
            golang::number::format_float(number.as_f64().unwrap_or_default())
        }
        other => other.to_string(),
    }
}

/// Like `format_value`, but returns `missing` for a null or empty value.
pub(super) fn format_or(value: &Value, missing: &str) -> String {
    match value {
        Value::Null => missing.into(),
        Value::String(text) if text.is_empty() => missing.into(),
        value => format_value(value),
    }
}

/// Go's `printBool`.
pub(super) fn format_bool(value: &Value) -> &'static str {
    if value == &Value::Bool(true) { "True" } else { "False" }
}

pub(super) fn string_list(value: &Value) -> Vec<&str> {
    value.items().iter().map(Value::text).collect()
}

/// Joins an array of strings, or returns `none` if it is empty.
pub(super) fn join_or(value: &Value, between: &str, none: &str) -> String {
    match string_list(value) {
        texts if texts.is_empty() => none.into(),
        texts => texts.join(between),
    }
}

/// The owner reference of an object's controller.
pub(crate) fn controller_ref(object: &Value) -> Option<&Value> {
    object["metadata"]["ownerReferences"].items().iter().find(|owner| owner["controller"] == true)
}

/// `labels.FormatLabels`: `a=b,c=d`, or `<none>`.
pub(super) fn format_labels(labels: &Value) -> String {
    let pairs: Vec<String> =
        sorted_fields(labels).map(|(key, value)| format!("{key}={}", value.text())).collect();
    if pairs.is_empty() { "<none>".into() } else { pairs.join(",") }
}

/// A `metav1.LabelSelector` in command-line syntax.
pub(crate) fn format_selector(selector: &Value) -> String {
    Selector::from_label_selector(selector).map(|selector| selector.to_string()).unwrap_or_default()
}

/// `metav1.FormatLabelSelector`.
pub(super) fn format_selector_or_none(value: &Value) -> String {
    match format_selector(value) {
        text if text.is_empty() => "<none>".into(),
        text => text,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn selectors_are_sorted_by_key() {
        let one = json!({
            "matchLabels": {"tier": "front", "app": "web"},
            "matchExpressions": [
                {"key": "size", "operator": "In", "values": ["b", "a"]},
                {"key": "old", "operator": "DoesNotExist"},
            ],
        });
        assert_eq!(format_selector(&one), "app=web,!old,size in (a,b),tier=front");
        assert_eq!(format_selector_or_none(&json!(null)), "<none>");
    }
}
