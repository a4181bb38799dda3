//! Defaulting, pruning and validation of custom resources, with the messages of
//! `kube-openapi/pkg/validation` as the API server returns them.
//!
//! A schema is the JSON of `openAPIV3Schema` itself. Left out: CEL rules
//! (`x-kubernetes-validations`), formats, `not` and the combinations `allOf`, `anyOf`, `oneOf`.

use std::cmp::Ordering;

use apimachinery::{ResourceExt, Value};
use golang::quote::quote;
use regex_lite::Regex;

use crate::responses::FieldError;

/// Fields that every object has, regardless of its schema.
const COMMON_FIELDS: [&str; 3] = ["apiVersion", "kind", "metadata"];

/// Fills in defaults inside the objects that are present.
pub(crate) fn set_defaults(value: &mut Value, schema: &Value) {
    match value {
        Value::Object(fields) => {
            for (name, schema) in schema["properties"].as_object().into_iter().flatten() {
                let default = &schema["default"];
                let is_missing =
                    fields.get(name).is_none_or(|value| value.is_null() && !is_nullable(schema));
                if is_missing && !default.is_null() {
                    fields.insert(name.clone(), default.clone());
                }
                if let Some(value) = fields.get_mut(name) {
                    set_defaults(value, schema);
                }
            }
            let more = &schema["additionalProperties"];
            if more.is_object() {
                fields.values_mut().for_each(|value| set_defaults(value, more));
            }
        }
        Value::Array(items) => {
            items.iter_mut().for_each(|item| set_defaults(item, &schema["items"]))
        }
        _ => {}
    }
}

fn is_nullable(schema: &Value) -> bool {
    schema["nullable"] == true
}

/// Removes fields that are not in the schema and returns their paths.
pub(crate) fn prune(value: &mut Value, schema: &Value) -> Vec<String> {
    let mut unknown = Vec::new();
    prune_at(value, schema, "", &mut unknown);
    unknown.sort();
    unknown
}

fn prune_at(value: &mut Value, schema: &Value, path: &str, unknown: &mut Vec<String>) {
    let keeps_all = schema["x-kubernetes-preserve-unknown-fields"] == true;
    match value {
        Value::Object(fields) => {
            let known = &schema["properties"];
            let more = &schema["additionalProperties"];
            fields.retain(|name, value| {
                let path = child_path(path, name);
                if path == *name && COMMON_FIELDS.contains(&path.as_str()) {
                    return true;
                }
                let below = known.get(name).or_else(|| more.is_object().then_some(more));
                match below {
                    Some(schema) => prune_at(value, schema, &path, unknown),
                    None if keeps_all || *more == true => {}
                    None => {
                        unknown.push(path);
                        return false;
                    }
                }
                true
            });
        }
        Value::Array(items) => {
            for (at, item) in items.iter_mut().enumerate() {
                prune_at(item, &schema["items"], &format!("{path}[{at}]"), unknown);
            }
        }
        _ => {}
    }
}

pub(crate) fn child_path(path: &str, name: &str) -> String {
    if path.is_empty() { name.into() } else { format!("{path}.{name}") }
}

/// Validates a value.
pub(crate) fn validate(value: &Value, schema: &Value) -> Vec<FieldError> {
    let mut causes = Vec::new();
    validate_at(value, schema, "", &mut causes);
    causes
}

fn validate_at(value: &Value, schema: &Value, path: &str, causes: &mut Vec<FieldError>) {
    if value.is_null() && is_nullable(schema) {
        return;
    }
    let wanted = schema["type"].text();
    let is_either = schema["x-kubernetes-int-or-string"] == true;
    if !is_either && !has_type(value, wanted) {
        // A type error shows the value's type instead of the value.
        let given = quote(type_of(value).as_bytes());
        let why = format!("{} in body must be of type {wanted}: {given}", path);
        causes.push(FieldError {
            reason: "FieldValueTypeInvalid",
            ..FieldError::invalid(path, &given, &why)
        });
        return;
    }
    if let Some(known) = schema["enum"].as_array()
        && !known.contains(value)
    {
        let known: Vec<String> = known.iter().map(format_quoted).collect();
        causes.push(FieldError::unsupported(path, &format_value(value), &known));
    }
    match value {
        Value::Number(_) => check_number(value, schema, path, causes),
        Value::String(text) => check_text(text, schema, path, causes),
        Value::Array(items) => {
            check_count(items.len(), schema, path, ["minItems", "maxItems"], causes);
            for (at, item) in items.iter().enumerate() {
                validate_at(item, &schema["items"], &format!("{path}[{at}]"), causes);
            }
        }
        Value::Object(fields) => {
            check_count(fields.len(), schema, path, ["minProperties", "maxProperties"], causes);
            for name in schema["required"].items() {
                let name = name.text();
                if !fields.contains_key(name) {
                    causes.push(FieldError::required(&child_path(path, name), ""));
                }
            }
            let known = &schema["properties"];
            let more = &schema["additionalProperties"];
            for (name, value) in fields {
                let below = known.get(name).or_else(|| more.is_object().then_some(more));
                if let Some(schema) = below {
                    validate_at(value, schema, &child_path(path, name), causes);
                }
            }
        }
        _ => {}
    }
}

fn type_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(number) if number.is_f64() => "number",
        Value::Number(_) => "integer",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

fn has_type(value: &Value, wanted: &str) -> bool {
    let is = type_of(value);
    wanted.is_empty() || is == wanted || (is == "integer" && wanted == "number")
}

/// As `field.Error` writes a bad value.
pub(crate) fn format_value(value: &Value) -> String {
    match value {
        Value::String(text) => quote(text.as_bytes()),
        value => value.to_string(),
    }
}

fn format_quoted(value: &Value) -> String {
    match value {
        Value::String(text) => quote(text.as_bytes()),
        value => quote(value.to_string().as_bytes()),
    }
}

/// Compared without arithmetic, so that it is the same everywhere.
fn compare_numbers(left: &Value, right: &Value) -> Option<Ordering> {
    match (left.as_i64(), right.as_i64()) {
        (Some(left), Some(right)) => Some(left.cmp(&right)),
        _ => left.as_f64()?.partial_cmp(&right.as_f64()?),
    }
}

fn check_number(value: &Value, schema: &Value, path: &str, causes: &mut Vec<FieldError>) {
    let bounds = [
        ("maximum", "exclusiveMaximum", Ordering::Greater, "less than"),
        ("minimum", "exclusiveMinimum", Ordering::Less, "greater than"),
    ];
    for (bound, exclusive, beyond, words) in bounds {
        let is_exclusive = schema[exclusive] == true;
        let Some(order) = schema.get(bound).and_then(|limit| compare_numbers(value, limit)) else {
            continue;
        };
        if order == beyond || (is_exclusive && order == Ordering::Equal) {
            let or_equal = if is_exclusive { "" } else { " or equal to" };
            let why = format!("{} in body should be {words}{or_equal} {}", path, schema[bound]);
            causes.push(FieldError::invalid(path, &format_value(value), &why));
        }
    }
    let multiple = schema["multipleOf"].as_i64().filter(|multiple| *multiple > 0);
    if let (Some(multiple), Some(number)) = (multiple, value.as_i64())
        && number % multiple != 0
    {
        let why = format!("{} in body should be a multiple of {multiple}", path);
        causes.push(FieldError::invalid(path, &format_value(value), &why));
    }
}

fn check_text(text: &str, schema: &Value, path: &str, causes: &mut Vec<FieldError>) {
    let length = text.chars().count() as u64;
    if schema["maxLength"].as_u64().is_some_and(|max| length > max) {
        let max = schema["maxLength"].as_u64().unwrap_or_default();
        let bytes = if max == 1 { "byte" } else { "bytes" };
        let message = format!("Too long: may not be more than {max} {bytes}");
        causes.push(FieldError { reason: "FieldValueTooLong", field: path.into(), message });
    }
    if let Some(min) = schema["minLength"].as_u64().filter(|min| length < *min) {
        let why = format!("{} in body should be at least {min} chars long", path);
        causes.push(FieldError::invalid(path, &quote(text.as_bytes()), &why));
    }
    if let Some(pattern) = schema["pattern"].as_str()
        && Regex::new(pattern).is_ok_and(|regex| !regex.is_match(text))
    {
        let why = format!("{} in body should match '{pattern}'", path);
        causes.push(FieldError::invalid(path, &quote(text.as_bytes()), &why));
    }
}

fn check_count(
    count: usize,
    schema: &Value,
    path: &str,
    names: [&str; 2],
    causes: &mut Vec<FieldError>,
) {
    let [min, max] = names.map(|name| schema[name].as_u64());
    if let Some(max) = max.filter(|max| count as u64 > *max) {
        let items = if max == 1 { "item" } else { "items" };
        let message = format!("Too many: {count}: must have at most {max} {items}");
        causes.push(FieldError { reason: "FieldValueTooMany", field: path.into(), message });
    }
    if let Some(min) = min.filter(|min| (count as u64) < *min) {
        let noun = if names[0] == "minItems" { "items" } else { "properties" };
        let why = format!("{} in body should have at least {min} {noun}", path);
        causes.push(FieldError::invalid(path, &count.to_string(), &why));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn oven() -> Value {
        json!({
            "type": "object",
            "properties": {
                "spec": {
                    "type": "object",
                    "required": ["heat"],
                    "properties": {
                        "heat": { "type": "integer", "minimum": 50, "maximum": 400 },
                        "fuel": { "type": "string", "enum": ["wood", "gas"], "default": "wood" },
                        "racks": { "type": "array", "items": { "type": "string" } },
                    },
                },
            },
        })
    }

    fn validation_errors(spec: Value) -> Vec<(String, String)> {
        let causes = validate(&json!({ "spec": spec }), &oven());
        causes.into_iter().map(|cause| (cause.field, cause.message)).collect()
    }

    #[test]
    fn defaults_apply_only_inside_present_objects() {
        let mut object = json!({ "kind": "Oven" });
        set_defaults(&mut object, &oven());
        assert_eq!(object, json!({ "kind": "Oven" }));
        let mut object = json!({ "spec": { "heat": 80 } });
        set_defaults(&mut object, &oven());
        assert_eq!(object, json!({ "spec": { "fuel": "wood", "heat": 80 } }));
    }

    #[test]
    fn unknown_fields_are_pruned_and_reported() {
        let mut object =
            json!({ "metadata": { "x": 1 }, "spec": { "heat": 80, "colour": "red" }, "extra": 1 });
        assert_eq!(prune(&mut object, &oven()), ["extra", "spec.colour"]);
        assert_eq!(object, json!({ "metadata": { "x": 1 }, "spec": { "heat": 80 } }));
    }

    #[test]
    fn validation_errors_match_the_api_server() {
        let heat = |why: &str| vec![("spec.heat".to_string(), why.to_string())];
        let type_text =
            r#"Invalid value: "string": spec.heat in body must be of type integer: "string""#;
        assert_eq!(validation_errors(json!({ "heat": "hot" })), heat(type_text));
        assert_eq!(
            validation_errors(json!({ "heat": 900 })),
            heat("Invalid value: 900: spec.heat in body should be less than or equal to 400")
        );
        assert_eq!(validation_errors(json!({})), heat("Required value"));
        let fuel = r#"Unsupported value: "coal": supported values: "wood", "gas""#;
        assert_eq!(
            validation_errors(json!({ "heat": 60, "fuel": "coal" })),
            [("spec.fuel".into(), fuel.into())]
        );
    }
}
