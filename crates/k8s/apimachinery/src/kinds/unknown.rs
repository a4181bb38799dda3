//! Finds unknown fields for strict decoding, which kubectl requests by default.

use std::fmt;

use serde_json::{Map, Value};

use super::{FieldType, Kind, Type};

/// The paths of unknown fields, for example `spec.containers[0].imag`, in the order of the object's keys.
pub fn unknown_fields(kind: &Kind, object: &Value) -> Vec<String> {
    let mut found = Vec::new();
    if let Value::Object(fields) = object {
        walk_struct(kind.struct_type(), fields, &Path::Top, &mut found);
    }
    found
}

/// The path to a value. It is formatted only for the few fields that are reported.
enum Path<'p> {
    Top,
    Name(&'p Path<'p>, &'p str),
    Item(&'p Path<'p>, usize),
}

impl fmt::Display for Path<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Path::Top => Ok(()),
            Path::Name(Path::Top, name) => f.write_str(name),
            Path::Name(above, name) => write!(f, "{above}.{name}"),
            Path::Item(above, at) => write!(f, "{above}[{at}]"),
        }
    }
}

fn walk_struct(of: &Type, fields: &Map<String, Value>, above: &Path, found: &mut Vec<String>) {
    for (name, value) in fields {
        match (of.field(name), Path::Name(above, name)) {
            (Some(field), path) => walk_value(&field.shape, value, &path, found),
            (None, Path::Name(Path::Top, "apiVersion" | "kind")) => {}
            (None, path) => found.push(path.to_string()),
        }
    }
}

fn walk_value(shape: &FieldType, value: &Value, path: &Path, found: &mut Vec<String>) {
    match (shape, value) {
        (FieldType::Struct(of) | FieldType::Either(of), Value::Object(fields)) => {
            walk_struct(of.resolve(), fields, path, found);
        }
        (FieldType::Pointer(of), value) => walk_value(of, value, path, found),
        (FieldType::List(of) | FieldType::Wrapped(of), Value::Array(items)) => {
            for (at, item) in items.iter().enumerate() {
                walk_value(of, item, &Path::Item(path, at), found);
            }
        }
        (FieldType::Either(_), Value::Array(items)) => {
            for (at, item) in items.iter().enumerate() {
                walk_value(shape, item, &Path::Item(path, at), found);
            }
        }
        (FieldType::Map(of), Value::Object(entries)) => {
            for (name, value) in entries {
                walk_value(of, value, &Path::Name(path, name), found);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_fields_are_those_that_go_finds() {
        for line in include_str!("../../tests/data/unknown.jsonl").lines() {
            let (object, error): (Value, String) = serde_json::from_str(line).unwrap();
            let text = |name: &str| object[name].as_str().unwrap();
            let kind = super::super::find_kind(text("apiVersion"), text("kind")).unwrap();
            let found = unknown_fields(kind, &object);
            let mut found: Vec<String> =
                found.iter().map(|path| format!("unknown field \"{path}\"")).collect();
            let error = error.strip_prefix("strict decoding error: ").unwrap();
            // Go has them in the order of the text.
            let mut expected: Vec<&str> = error.split(", ").collect();
            expected.sort_unstable();
            found.sort_unstable();
            assert_eq!(found, expected);
        }
    }
}
