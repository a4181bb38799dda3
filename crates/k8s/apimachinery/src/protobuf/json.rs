//! JSON as Go writes it: the fields of a type in its order, other objects by their names.

use std::cmp::Ordering;

use golang::json::{encode_string, push_string};
use serde_json::{Map, Value};

use crate::kinds::{FieldType, Kind, Type};

/// Parses JSON. Errors use the wording of Go's scanner.
pub(super) fn parse(bytes: &[u8]) -> Result<Value, String> {
    serde_json::from_slice(bytes).map_err(|error| {
        let text = golang::unmarshal::unmarshal(bytes).err();
        text.unwrap_or_else(|| error.to_string())
    })
}

/// A custom resource.
pub(super) fn encode_untyped(object: &Value) -> Vec<u8> {
    (marshal(object) + "\n").into_bytes()
}

/// Encodes an object of a known type, already normalised by `kinds::typed`.
pub(super) fn encode_typed(kind: &Kind, typed: &Value) -> Vec<u8> {
    let mut out = format!(
        "{{\"kind\":{},\"apiVersion\":{}",
        encode_string(kind.name),
        encode_string(kind.api_version)
    );
    write_fields(&mut out, kind.struct_type(), typed.as_object());
    (out + "}\n").into_bytes()
}

pub(super) fn marshal(value: &Value) -> String {
    let mut out = String::new();
    write_untyped(&mut out, value, &|entries| entries.iter().collect());
    out
}

/// `FieldsV1`, whose keys are sorted as path elements, so numbers compare numerically.
pub(super) fn marshal_managed_fields(value: &Value) -> String {
    let mut out = String::new();
    write_untyped(&mut out, value, &|entries| {
        let mut sorted: Vec<(&String, &Value)> = entries.iter().collect();
        sorted.sort_by(|(one, _), (other, _)| compare_path_elements(one, other));
        sorted
    });
    out
}

type Entries<'v> = Vec<(&'v String, &'v Value)>;

fn write_untyped(
    out: &mut String,
    value: &Value,
    sort: &impl Fn(&Map<String, Value>) -> Entries<'_>,
) {
    match value {
        Value::String(text) => push_string(out, text),
        Value::Number(number) => {
            let digits = number.to_string();
            out.push_str(digits.strip_suffix(".0").unwrap_or(&digits));
        }
        Value::Array(items) => write_list(out, items, |out, item| write_untyped(out, item, sort)),
        Value::Object(entries) => {
            write_map(out, sort(entries).into_iter(), |out, value| write_untyped(out, value, sort));
        }
        Value::Null | Value::Bool(_) => out.push_str(&value.to_string()),
    }
}

fn write_list(out: &mut String, items: &[Value], write: impl Fn(&mut String, &Value)) {
    out.push('[');
    for (at, item) in items.iter().enumerate() {
        if at > 0 {
            out.push(',');
        }
        write(out, item);
    }
    out.push(']');
}

fn write_map<'v>(
    out: &mut String,
    entries: impl Iterator<Item = (&'v String, &'v Value)>,
    write: impl Fn(&mut String, &Value),
) {
    out.push('{');
    for (at, (name, value)) in entries.enumerate() {
        if at > 0 {
            out.push(',');
        }
        push_string(out, name);
        out.push(':');
        write(out, value);
    }
    out.push('}');
}

/// Writes the fields that are present, each preceded by a comma.
fn write_fields(out: &mut String, of: &Type, values: Option<&Map<String, Value>>) {
    for field in &of.fields {
        if let ("", FieldType::Struct(inline)) = (field.name, &field.shape) {
            write_fields(out, inline.resolve(), values);
        } else if let Some(value) = values.and_then(|values| values.get(field.name)) {
            out.push(',');
            push_string(out, field.name);
            out.push(':');
            write_typed(out, &field.shape, value);
        }
    }
}

fn write_typed(out: &mut String, shape: &FieldType, value: &Value) {
    match (shape, value) {
        (FieldType::Pointer(of), value) => write_typed(out, of, value),
        (FieldType::Struct(of) | FieldType::Either(of), Value::Object(values)) => {
            let mut inner = String::new();
            write_fields(&mut inner, of.resolve(), Some(values));
            out.push('{');
            out.push_str(inner.strip_prefix(',').unwrap_or_default());
            out.push('}');
        }
        (FieldType::Either(_), Value::Array(items)) => {
            write_list(out, items, |out, item| write_typed(out, shape, item));
        }
        (FieldType::List(of) | FieldType::Wrapped(of), Value::Array(items)) => {
            write_list(out, items, |out, item| write_typed(out, of, item));
        }
        (FieldType::Map(of), Value::Object(entries)) => {
            write_map(out, entries.iter(), |out, value| write_typed(out, of, value));
        }
        (FieldType::Fields, value) => out.push_str(&marshal_managed_fields(value)),
        (_, value) => out.push_str(&marshal(value)),
    }
}

/// `fieldpath.PathElement.Compare`, for names such as `f:spec`, `k:{"port":80}`, `v:"a"` and `i:0`.
fn compare_path_elements(one: &str, other: &str) -> Ordering {
    match (one.split_at_checked(2), other.split_at_checked(2)) {
        (Some((kind, one)), Some((same, other))) if kind == same && kind != "f:" => {
            match (serde_json::from_str(one), serde_json::from_str(other)) {
                (Ok(one), Ok(other)) => compare_values(&one, &other),
                _ => one.cmp(other),
            }
        }
        // Indexes come last.
        _ => (one.starts_with("i:"), one).cmp(&(other.starts_with("i:"), other)),
    }
}

fn compare_values(one: &Value, other: &Value) -> Ordering {
    let rank = |value: &Value| match value {
        Value::Number(_) => 0,
        Value::String(_) => 1,
        Value::Bool(_) => 2,
        Value::Array(_) => 3,
        Value::Object(_) => 4,
        Value::Null => 5,
    };
    match (one, other) {
        (Value::Number(one), Value::Number(other)) => one.as_i64().cmp(&other.as_i64()),
        (Value::String(one), Value::String(other)) => one.cmp(other),
        (Value::Bool(one), Value::Bool(other)) => one.cmp(other),
        (Value::Object(one), Value::Object(other)) => {
            let pairs = one.iter().zip(other).map(|((name, value), (other_name, other))| {
                name.cmp(other_name).then_with(|| compare_values(value, other))
            });
            let first = pairs.into_iter().find(|order| order.is_ne());
            first.unwrap_or_else(|| one.len().cmp(&other.len()))
        }
        _ => rank(one).cmp(&rank(other)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn managed_fields_are_sorted_as_path_elements() {
        let text = r#"{".":{},"f:a":{},"k:{\"port\":53}":{},"k:{\"port\":443}":{},"v:\"b\"":{},"i:2":{},"i:10":{}}"#;
        assert_eq!(marshal_managed_fields(&serde_json::from_str(text).unwrap()), text);
    }
}
