//! JSON as Go writes it: the fields of a type in its order, other objects by their names.

use std::cmp::Ordering;

use golang::json::{push_string, string};
use serde_json::{Map, Value};

use crate::kinds::{Kind, Shape, Type};

/// Parses JSON. Errors use the wording of Go's scanner.
pub(super) fn parse(bytes: &[u8]) -> Result<Value, String> {
    serde_json::from_slice(bytes).map_err(|error| {
        let text = golang::unmarshal::unmarshal(bytes).err();
        text.unwrap_or_else(|| error.to_string())
    })
}

/// A custom resource.
pub(super) fn line(object: &Value) -> Vec<u8> {
    (text(object) + "\n").into_bytes()
}

/// Encodes an object of a known type, already normalised by `kinds::typed`.
pub(super) fn typed_line(kind: &Kind, typed: &Value) -> Vec<u8> {
    let mut out =
        format!("{{\"kind\":{},\"apiVersion\":{}", string(kind.name), string(kind.api_version));
    fields(&mut out, kind.get(), typed.as_object());
    (out + "}\n").into_bytes()
}

pub(super) fn text(value: &Value) -> String {
    let mut out = String::new();
    plain(&mut out, value, &|entries| entries.iter().collect());
    out
}

/// `FieldsV1`, whose keys are sorted as path elements, so numbers compare numerically.
pub(super) fn managed_fields(value: &Value) -> String {
    let mut out = String::new();
    plain(&mut out, value, &|entries| {
        let mut sorted: Vec<(&String, &Value)> = entries.iter().collect();
        sorted.sort_by(|(one, _), (other, _)| path_order(one, other));
        sorted
    });
    out
}

type Entries<'v> = Vec<(&'v String, &'v Value)>;

fn plain(out: &mut String, value: &Value, sort: &impl Fn(&Map<String, Value>) -> Entries<'_>) {
    match value {
        Value::String(text) => push_string(out, text),
        Value::Number(number) => {
            let digits = number.to_string();
            out.push_str(digits.strip_suffix(".0").unwrap_or(&digits));
        }
        Value::Array(items) => list(out, items, |out, item| plain(out, item, sort)),
        Value::Object(entries) => {
            map(out, sort(entries).into_iter(), |out, value| plain(out, value, sort));
        }
        Value::Null | Value::Bool(_) => out.push_str(&value.to_string()),
    }
}

fn list(out: &mut String, items: &[Value], write: impl Fn(&mut String, &Value)) {
    out.push('[');
    for (at, item) in items.iter().enumerate() {
        if at > 0 {
            out.push(',');
        }
        write(out, item);
    }
    out.push(']');
}

fn map<'v>(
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
fn fields(out: &mut String, of: &Type, values: Option<&Map<String, Value>>) {
    for field in &of.fields {
        if let ("", Shape::Struct(inline)) = (field.name, &field.shape) {
            fields(out, inline.get(), values);
        } else if let Some(value) = values.and_then(|values| values.get(field.name)) {
            out.push(',');
            push_string(out, field.name);
            out.push(':');
            shaped(out, &field.shape, value);
        }
    }
}

fn shaped(out: &mut String, shape: &Shape, value: &Value) {
    match (shape, value) {
        (Shape::Pointer(of), value) => shaped(out, of, value),
        (Shape::Struct(of) | Shape::Either(of), Value::Object(values)) => {
            let mut inner = String::new();
            fields(&mut inner, of.get(), Some(values));
            out.push('{');
            out.push_str(inner.strip_prefix(',').unwrap_or_default());
            out.push('}');
        }
        (Shape::Either(_), Value::Array(items)) => {
            list(out, items, |out, item| shaped(out, shape, item));
        }
        (Shape::List(of) | Shape::Wrapped(of), Value::Array(items)) => {
            list(out, items, |out, item| shaped(out, of, item));
        }
        (Shape::Map(of), Value::Object(entries)) => {
            map(out, entries.iter(), |out, value| shaped(out, of, value));
        }
        (Shape::Fields, value) => out.push_str(&managed_fields(value)),
        (_, value) => out.push_str(&text(value)),
    }
}

/// `fieldpath.PathElement.Compare`, for names such as `f:spec`, `k:{"port":80}`, `v:"a"` and `i:0`.
fn path_order(one: &str, other: &str) -> Ordering {
    match (one.split_at_checked(2), other.split_at_checked(2)) {
        (Some((kind, one)), Some((same, other))) if kind == same && kind != "f:" => {
            match (serde_json::from_str(one), serde_json::from_str(other)) {
                (Ok(one), Ok(other)) => value_order(&one, &other),
                _ => one.cmp(other),
            }
        }
        // Indexes come last.
        _ => (one.starts_with("i:"), one).cmp(&(other.starts_with("i:"), other)),
    }
}

fn value_order(one: &Value, other: &Value) -> Ordering {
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
                name.cmp(other_name).then_with(|| value_order(value, other))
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
        assert_eq!(managed_fields(&serde_json::from_str(text).unwrap()), text);
    }
}
