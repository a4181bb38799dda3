//! Tables for `kubectl get`: the server knows the columns (`customresource/tableconvertor`).

use std::rc::Rc;

use apimachinery::Value;
use apimachinery::age::{human, parse_time};
use apimachinery::json::compact;
use posix::Kernel;
use serde_json::{Map, json};

use crate::registry::{Column, Resource};
use crate::{definitions, printers};

/// The part of its object that a row includes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Include {
    Metadata,
    Object,
    Nothing,
}

/// The table of one object.
pub(crate) fn table(
    resource: &Resource,
    objects: &[Value],
    meta: Value,
    include: Include,
    kernel: &Rc<dyn Kernel>,
) -> Value {
    made(resource, objects, meta, include, kernel, false)
}

/// The table of a list. Some cells depend on the whole list, such as the default StorageClass.
pub(crate) fn list_table(
    resource: &Resource,
    objects: &[Value],
    meta: Value,
    include: Include,
    kernel: &Rc<dyn Kernel>,
) -> Value {
    made(resource, objects, meta, include, kernel, true)
}

fn made(
    resource: &Resource,
    objects: &[Value],
    meta: Value,
    include: Include,
    kernel: &Rc<dyn Kernel>,
    is_list: bool,
) -> Value {
    let is_printed = resource.is_printed();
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
    let rows = match is_printed {
        true => printers::rows(objects, is_list, now_s),
        false => objects.iter().map(|object| (object, found(object))).collect(),
    };
    let row = |(object, cells): (&Value, Vec<Value>)| {
        let shown = match include {
            Include::Object => object.clone(),
            Include::Nothing => Value::Null,
            Include::Metadata => json!({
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
    if column.path == definitions::VERSIONS {
        return definitions::versions(object).into();
    }
    let value = at(object, &column.path);
    match (column.kind.as_str(), value) {
        (_, Value::Null) => Value::Null,
        ("integer", Value::Number(_))
        | ("boolean", Value::Bool(_))
        | ("number", Value::Number(_)) => value.clone(),
        ("string", Value::String(_)) => value.clone(),
        ("string", Value::Array(_) | Value::Object(_) | Value::Number(_) | Value::Bool(_)) => {
            compact(value).into()
        }
        ("date", Value::String(text)) => match parse_time(text) {
            Some(then_s) => human(now_s - then_s).into(),
            None => "<invalid>".into(),
        },
        _ => Value::Null,
    }
}

/// The value at a path such as `.spec.replicas` or `.status.conditions[0].type`; null if missing.
pub(crate) fn at<'v>(object: &'v Value, path: &str) -> &'v Value {
    let mut value = object;
    for step in steps(path) {
        value = match step.parse::<usize>() {
            Ok(index) if value.is_array() => value.get(index).unwrap_or(&Value::Null),
            _ => value.get(&step).unwrap_or(&Value::Null),
        };
    }
    value
}

/// Sets the value at a path, creating parent objects as needed.
pub(crate) fn put_at(object: &mut Value, path: &str, new: Value) {
    let mut value = object;
    for step in steps(path) {
        if !value.is_object() {
            *value = Map::new().into();
        }
        let Some(fields) = value.as_object_mut() else { return };
        value = fields.entry(step).or_insert(Value::Null);
    }
    *value = new;
}

fn steps(path: &str) -> Vec<String> {
    let (mut steps, mut step, mut letters) = (Vec::new(), String::new(), path.chars());
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => step.extend(letters.next()),
            '.' | '[' | ']' => steps.push(std::mem::take(&mut step)),
            '\'' | '"' => {}
            letter => step.push(letter),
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
        assert_eq!(at(&object, ".spec.a\\.b"), &json!(1));
        assert_eq!(at(&object, ".spec['a.b']"), &Value::Null);
        assert_eq!(at(&object, ".spec.list[0].x"), &json!(2));
        assert_eq!(at(&object, ".nosuch.x"), &Value::Null);
        let mut object = json!({});
        put_at(&mut object, ".spec.replicas", 3.into());
        assert_eq!(object, json!({ "spec": { "replicas": 3 } }));
    }
}
