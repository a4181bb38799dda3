//! Tables for `kubectl get`: the server knows the columns (`customresource/tableconvertor`).

use std::rc::Rc;

use apimachinery::Value;
use apimachinery::age::{human_duration, parse_time};
use apimachinery::json::marshal;
use posix::Kernel;
use serde_json::{Map, json};

use crate::registry::{Column, Resource};
use crate::{crds, printers};

/// The part of its object that a row includes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IncludeObject {
    Metadata,
    Object,
    Nothing,
}

/// The table of one object.
pub(crate) fn object_table(
    resource: &Resource,
    objects: &[Value],
    meta: Value,
    include: IncludeObject,
    kernel: &Rc<dyn Kernel>,
) -> Value {
    build_table(resource, objects, meta, include, kernel, false)
}

/// The table of a list. Some cells depend on the whole list, such as the default StorageClass.
pub(crate) fn list_table(
    resource: &Resource,
    objects: &[Value],
    meta: Value,
    include: IncludeObject,
    kernel: &Rc<dyn Kernel>,
) -> Value {
    build_table(resource, objects, meta, include, kernel, true)
}

fn build_table(
    resource: &Resource,
    objects: &[Value],
    meta: Value,
    include: IncludeObject,
    kernel: &Rc<dyn Kernel>,
    is_list: bool,
) -> Value {
    let is_printed = resource.has_printer();
    let own = |column: &Column| {
        let format = if is_printed && column.name == "Name" { "name" } else { "" };
        json!({
            "name": column.name, "type": column.kind, "format": format, "description": column.description,
            "priority": column.priority,
        })
    };
    let name = json!({
        "name": "Name", "type": "string", "format": "name", "description": "Name of the object", "priority": 0,
    });
    let name = (!is_printed).then_some(name);
    let columns = name.into_iter().chain(resource.columns.iter().map(own));
    let now_s = i64::try_from(kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
    let found = |object: &Value| {
        let name = object["metadata"]["name"].clone();
        let cells = resource.columns.iter().map(|column| cell(object, column, now_s));
        [name].into_iter().chain(cells).collect()
    };
    let rows = if is_printed {
        printers::rows(objects, is_list, now_s)
    } else {
        objects.iter().map(|object| (object, found(object))).collect()
    };
    let row = |(object, cells): (&Value, Vec<Value>)| {
        let shown = match include {
            IncludeObject::Object => object.clone(),
            IncludeObject::Nothing => Value::Null,
            IncludeObject::Metadata => json!({
                "kind": "PartialObjectMetadata",
                "apiVersion": "meta.k8s.io/v1",
                "metadata": object["metadata"],
            }),
        };
        json!({ "cells": cells, "object": shown })
    };
    json!({
        "kind": "Table",
        "apiVersion": "meta.k8s.io/v1",
        "metadata": meta,
        "columnDefinitions": columns.collect::<Vec<Value>>(),
        "rows": rows.into_iter().map(row).collect::<Vec<Value>>(),
    })
}

fn cell(object: &Value, column: &Column, now_s: i64) -> Value {
    if column.path == crds::VERSIONS {
        return crds::format_versions(object).into();
    }
    let value = value_at_path(object, &column.path);
    match (column.kind.as_str(), value) {
        (_, Value::Null) => Value::Null,
        ("integer", Value::Number(_))
        | ("boolean", Value::Bool(_))
        | ("number", Value::Number(_)) => value.clone(),
        ("string", Value::String(_)) => value.clone(),
        ("string", Value::Array(_) | Value::Object(_) | Value::Number(_) | Value::Bool(_)) => {
            marshal(value).into()
        }
        ("date", Value::String(text)) => match parse_time(text) {
            Some(then_s) => human_duration(now_s - then_s).into(),
            None => "<invalid>".into(),
        },
        _ => Value::Null,
    }
}

/// The value at a path such as `.spec.replicas` or `.status.conditions[0].type`; null if missing.
pub(crate) fn value_at_path<'v>(object: &'v Value, path: &str) -> &'v Value {
    let mut value = object;
    for step in split_path(path) {
        value = match step.parse::<usize>() {
            Ok(index) if value.is_array() => value.get(index).unwrap_or(&Value::Null),
            _ => value.get(&step).unwrap_or(&Value::Null),
        };
    }
    value
}

/// Sets the value at a path, creating parent objects as needed.
pub(crate) fn set_at_path(object: &mut Value, path: &str, new: Value) {
    let mut value = object;
    for step in split_path(path) {
        if !value.is_object() {
            *value = Map::new().into();
        }
        let Some(fields) = value.as_object_mut() else { return };
        value = fields.entry(step).or_insert(Value::Null);
    }
    *value = new;
}

fn split_path(path: &str) -> Vec<String> {
    let mut steps = Vec::new();
    let mut step = String::new();
    let mut letters = path.chars();
    while let Some(character) = letters.next() {
        match character {
            '\\' => step.extend(letters.next()),
            '.' | '[' | ']' => steps.push(std::mem::take(&mut step)),
            '\'' | '"' => {}
            character => step.push(character),
        }
    }
    steps.push(step);
    steps.retain(|step| !step.is_empty());
    steps
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_lead_into_objects() {
        let object = json!({ "spec": { "a.b": 1, "list": [{ "x": 2 }] } });
        assert_eq!(value_at_path(&object, ".spec.a\\.b"), &json!(1));
        assert_eq!(value_at_path(&object, ".spec['a.b']"), &Value::Null);
        assert_eq!(value_at_path(&object, ".spec.list[0].x"), &json!(2));
        assert_eq!(value_at_path(&object, ".nosuch.x"), &Value::Null);
        let mut object = json!({});
        set_at_path(&mut object, ".spec.replicas", 3.into());
        assert_eq!(object, json!({ "spec": { "replicas": 3 } }));
    }
}
