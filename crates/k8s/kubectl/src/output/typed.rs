//! Serialises JSON like a Go struct: struct fields in declaration order, map keys in byte order.

use apimachinery::json::{marshal, marshal_indent};
use apimachinery::kinds::{FieldType, Type, find_kind};
use apimachinery::{ResourceExt, Value};
use golang::json::encode_string;

/// Indented JSON. The fields of an unknown kind are in byte order.
pub(super) fn to_json(object: &Value) -> String {
    let text = |name: &str| object[name].text();
    match find_kind(text("apiVersion"), text("kind")) {
        Some(kind) => {
            let mut text = String::new();
            write_value(object, Some(kind.struct_type()), 0, &mut text);
            text
        }
        None => marshal_indent(object),
    }
}

fn write_value(value: &Value, of: Option<&'static Type>, depth: usize, text: &mut String) {
    let line = |depth: usize, text: &mut String| {
        text.push('\n');
        text.push_str(&"    ".repeat(depth));
    };
    match value {
        Value::Array(items) if !items.is_empty() => {
            for (at, item) in items.iter().enumerate() {
                text.push(if at == 0 { '[' } else { ',' });
                line(depth + 1, text);
                write_value(item, of, depth + 1, text);
            }
            line(depth, text);
            text.push(']');
        }
        Value::Object(fields) if !fields.is_empty() => {
            let mut names: Vec<(&str, Option<&'static Type>)> = Vec::new();
            if depth == 0 {
                names.extend([("kind", None), ("apiVersion", None)]);
            }
            if let Some(of) = of {
                collect_fields(of, &mut names);
            }
            let is_known = |name: &str| names.iter().any(|(known, _)| *known == name);
            // A map's values may themselves be structs.
            let others =
                fields.keys().filter(|name| !is_known(name)).map(|name| (name.as_str(), None));
            let mut others: Vec<_> = others.collect();
            others.sort_unstable_by_key(|(name, _)| *name);
            names.extend(others);
            let existing =
                names.iter().filter_map(|(name, of)| Some((name, fields.get(*name)?, of)));
            for (at, (name, value, of)) in existing.enumerate() {
                text.push(if at == 0 { '{' } else { ',' });
                line(depth + 1, text);
                text.push_str(&encode_string(name));
                text.push_str(": ");
                write_value(value, *of, depth + 1, text);
            }
            line(depth, text);
            text.push('}');
        }
        leaf => text.push_str(&marshal(leaf)),
    }
}

/// Collects a struct's fields and their struct types, expanding inline fields in place.
fn collect_fields(of: &'static Type, names: &mut Vec<(&str, Option<&'static Type>)>) {
    for field in &of.fields {
        match (field.name, &field.shape) {
            ("", FieldType::Struct(inline)) => collect_fields(inline.resolve(), names),
            (_, FieldType::Map(_)) => names.push((field.name, None)),
            (name, _) => names.push((name, field.element_type())),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json as value;

    use super::*;

    #[test]
    fn fields_are_in_gos_order() {
        let pod = value!({
            "apiVersion": "v1", "kind": "Pod", "status": {},
            "metadata": {"labels": {"b": "1", "a": "2"}, "name": "web"},
            "spec": {"restartPolicy": "Always", "containers": [{"image": "x", "name": "web"}]},
        });
        let text = to_json(&pod);
        let places = [
            "kind",
            "apiVersion",
            "metadata",
            "name",
            "labels",
            "a",
            "b",
            "spec",
            "containers",
            "name\": \"web\",\n                \"image",
            "restartPolicy",
            "status",
        ]
        .map(|name| text.find(&format!("\"{name}\"")).or_else(|| text.find(name)));
        assert!(places.is_sorted() && places[0].is_some(), "{text}");
    }
}
