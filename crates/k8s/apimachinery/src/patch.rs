//! JSON merge patches (RFC 7386) and JSON patches (RFC 6902), as `evanphx/json-patch` applies them: where the
//! library is laxer than the standards, so is this. Custom resources are patched and applied this way.
//!
//! Left out: limits on the size of a patch.

use serde_json::{Map, Value};

/// Applies a merge patch.
pub fn apply_merge(target: &mut Value, patch: &Value) {
    match (target, patch) {
        (Value::Object(target), Value::Object(patch)) => {
            for (name, change) in patch {
                match target.get_mut(name) {
                    _ if change.is_null() => drop(target.remove(name)),
                    Some(old) if !old.is_null() => apply_merge(old, change),
                    _ => drop(target.insert(name.clone(), without_nulls(change))),
                }
            }
        }
        (target @ Value::Object(_), _) => *target = patch.clone(),
        (target, _) => *target = without_nulls(patch),
    }
}

/// Removes null fields, including those of objects in lists. Null list elements stay.
fn without_nulls(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let kept = fields.iter().filter(|(_, value)| !value.is_null());
            Value::Object(kept.map(|(name, value)| (name.clone(), without_nulls(value))).collect())
        }
        Value::Array(items) => items.iter().map(without_nulls).collect(),
        other => other.clone(),
    }
}

/// The merge patch that turns `original` into `modified`.
pub fn diff(original: &Value, modified: &Value) -> Value {
    let empty = Map::new();
    let fields = |value| Value::as_object(value).unwrap_or(&empty);
    Value::Object(field_diff(fields(original), fields(modified)))
}

fn field_diff(original: &Map<String, Value>, modified: &Map<String, Value>) -> Map<String, Value> {
    let mut patch = Map::new();
    for (name, new) in modified {
        let change = match (original.get(name), new) {
            (Some(Value::Object(old)), Value::Object(new)) => {
                Some(field_diff(old, new)).filter(|inner| !inner.is_empty()).map(Value::Object)
            }
            (Some(old), new) if old == new => None,
            _ => Some(new.clone()),
        };
        patch.extend(change.map(|change| (name.clone(), change)));
    }
    let gone = original.keys().filter(|name| !modified.contains_key(*name));
    patch.extend(gone.map(|name| (name.clone(), Value::Null)));
    patch
}

/// The patch `kubectl apply` sends for a custom resource: the changes from the live object to the
/// new configuration, plus deletions of fields that only the last applied configuration had.
pub fn three_way_diff(original: &Value, modified: &Value, current: &Value) -> Value {
    let mut deletions = keep_or_drop_nulls(&diff(original, modified), true);
    apply_merge(&mut deletions, &keep_or_drop_nulls(&diff(current, modified), false));
    deletions
}

/// Keeps only the nulls of a patch, or everything except them.
fn keep_or_drop_nulls(patch: &Value, nulls: bool) -> Value {
    let Value::Object(fields) = patch else { return Value::Object(Map::new()) };
    let mut kept = Map::new();
    for (name, value) in fields {
        let value = match value {
            Value::Object(inner) if !inner.is_empty() => {
                let inner = keep_or_drop_nulls(value, nulls);
                if inner.as_object().is_some_and(Map::is_empty) {
                    continue;
                }
                inner
            }
            value if value.is_null() == nulls => value.clone(),
            _ => continue,
        };
        kept.insert(name.clone(), value);
    }
    Value::Object(kept)
}

const MISSING: &str = "missing value";
const BAD_INDEX: &str = "invalid index referenced";

/// Applies a JSON patch atomically.
pub fn apply_json(target: &mut Value, operations: &Value) -> Result<(), String> {
    let mut changed = target.clone();
    let Value::Array(operations) = operations else {
        let found_type = match operations {
            Value::Object(_) => "object",
            Value::String(_) => "string",
            Value::Number(_) => "number",
            Value::Bool(_) => "bool",
            _ => return Ok(()),
        };
        return Err(format!(
            "json: cannot unmarshal {found_type} into Go value of type jsonpatch.Patch"
        ));
    };
    for operation in operations {
        apply_operation(&mut changed, operation)?;
    }
    *target = changed;
    Ok(())
}

fn apply_operation(target: &mut Value, operation: &Value) -> Result<(), String> {
    let kind = operation["op"].as_str().unwrap_or("unknown");
    let path = operation["path"].as_str();
    let value = &operation["value"];
    let need = |path: Option<&str>| {
        let missing = if kind == "add" || kind == "remove" || kind == "copy" {
            MISSING.to_string()
        } else {
            format!("operation missing path field: {MISSING}")
        };
        path.map(str::to_string)
            .ok_or_else(|| format!("{kind} operation failed to decode path: {missing}"))
    };
    let in_path =
        |path: &str, error: String| format!("error in {kind} for path: '{path}': {error}");
    let no_path = |verb: &str, path: &str| {
        format!("{kind} operation does not apply: {verb}: {path}: {MISSING}")
    };
    match kind {
        "add" | "remove" => {
            let path = need(path)?;
            let quoted = format!("\"{path}\"");
            let (parent, key) = resolve_parent(target, &path)
                .ok_or_else(|| no_path("doc is missing path", &quoted))?;
            let done = if kind == "add" {
                add_child(parent, &key, value)
            } else {
                remove_child(parent, &key).map(drop)
            };
            done.map_err(|error| in_path(&path, error))
        }
        "replace" => {
            let path = need(path)?;
            if path.is_empty() {
                if !value.is_object() && !value.is_array() {
                    return Err(
                        "replace operation value must be object or array: %!w(<nil>)".into()
                    );
                }
                *target = value.clone();
                return Ok(());
            }
            let (parent, key) = resolve_parent(target, &path)
                .ok_or_else(|| no_path("doc is missing path", &path))?;
            match (get_child(parent, &key), parent) {
                (Err(_), _) => Err(no_path("doc is missing key", &path)),
                (Ok(_), Value::Array(items)) => {
                    let place = parse_index(&key, items.len())?;
                    items[place] = value.clone();
                    Ok(())
                }
                // The field need not exist.
                (Ok(_), fields) => add_child(fields, &key, value),
            }
        }
        "move" | "copy" => {
            let from = operation["from"].as_str().ok_or_else(|| {
                format!("{kind} operation failed to decode from: operation, missing from field: {MISSING}")
            })?;
            let (source, key) = resolve_parent(target, from)
                .ok_or_else(|| no_path("doc is missing from path", from))?;
            let found = get_child(source, &key);
            let (moved, path) = if kind == "move" {
                let moved = found.and_then(|_| remove_child(source, &key));
                (moved.map_err(|error| in_path(&key, error))?, need(path)?)
            } else {
                let error = |error| format!("error in copy for from: '{from}': {error}");
                (found.map_err(error)?, need(path)?)
            };
            let (parent, key) = resolve_parent(target, &path)
                .ok_or_else(|| no_path("doc is missing destination path", &path))?;
            add_child(parent, &key, &moved).map_err(|error| match kind {
                "move" => in_path(&path, error),
                _ => format!("error while adding value during copy: {error}"),
            })
        }
        "test" => {
            let path = need(path)?;
            let found = if path.is_empty() {
                target.clone()
            } else {
                let (parent, key) = resolve_parent(target, &path)
                    .ok_or_else(|| no_path("is missing path", &path))?;
                get_child(parent, &key).map_err(|error| in_path(&path, error))?
            };
            if found == *value {
                Ok(())
            } else {
                Err(format!("testing value {path} failed: test failed"))
            }
        }
        other => Err(format!("Unexpected kind: {other}")),
    }
}

/// The object or list that holds the last step of a path, and that step.
fn resolve_parent<'v>(target: &'v mut Value, path: &str) -> Option<(&'v mut Value, String)> {
    let step = |step: &str| step.replace("~1", "/").replace("~0", "~");
    // Text before the first slash is ignored.
    let (_, path) = path.split_once('/')?;
    let (steps, last) = path.rsplit_once('/').unwrap_or(("", path));
    let mut at = target;
    if path.contains('/') {
        for name in steps.split('/').map(step) {
            at = match at {
                Value::Object(fields) => fields.get_mut(&name)?,
                Value::Array(items) => {
                    let place = parse_index(&name, items.len()).ok()?;
                    items.get_mut(place)?
                }
                _ => return None,
            };
        }
    }
    (at.is_object() || at.is_array()).then(|| (at, step(last)))
}

/// Null for a field that is not there.
fn get_child(parent: &Value, key: &str) -> Result<Value, String> {
    match parent {
        Value::Array(items) => Ok(items[parse_index(key, items.len())?].clone()),
        fields => Ok(fields[key].clone()),
    }
}

fn add_child(parent: &mut Value, key: &str, value: &Value) -> Result<(), String> {
    match parent {
        Value::Array(items) if key == "-" => items.push(value.clone()),
        Value::Array(items) => {
            let place =
                parse_index(key, items.len() + 1).map_err(|error| match key.parse::<i64>() {
                    Ok(_) => error,
                    Err(_) => format!("value was not a proper array index: '{key}': {error}"),
                })?;
            items.insert(place, value.clone());
        }
        fields => fields[key] = value.clone(),
    }
    Ok(())
}

fn remove_child(parent: &mut Value, key: &str) -> Result<Value, String> {
    match parent {
        Value::Array(items) => Ok(items.remove(parse_index(key, items.len())?)),
        fields => fields
            .as_object_mut()
            .and_then(|fields| fields.remove(key))
            .ok_or_else(|| format!("Unable to remove nonexistent key: {key}: {MISSING}")),
    }
}

/// Parses an index into a list of this length. Negative indexes count from the end.
fn parse_index(key: &str, length: usize) -> Result<usize, String> {
    let digits = key.strip_prefix(['-', '+']).unwrap_or(key);
    let is_number = !digits.is_empty() && digits.bytes().all(|digit| digit.is_ascii_digit());
    let number: i64 = match key.parse() {
        Ok(number) => number,
        Err(_) => {
            let reason = if is_number { "value out of range" } else { "invalid syntax" };
            let quoted = golang::quote::quote(key.as_bytes());
            return Err(format!("strconv.Atoi: parsing {quoted}: {reason}"));
        }
    };
    let place = if number < 0 { number + length as i64 } else { number };
    usize::try_from(place)
        .ok()
        .filter(|place| *place < length)
        .ok_or_else(|| format!("Unable to access invalid index: {number}: {BAD_INDEX}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::collection::btree_map;
    use proptest::prelude::*;
    use serde_json::json;

    /// The fixture holds documents, patches and the Go library's results.
    #[test]
    fn patch_results_match_the_go_library() {
        for line in include_str!("../tests/data/patches.jsonl").lines() {
            let row: Value = serde_json::from_str(line).unwrap();
            let mut target = row["doc"].clone();
            let result = match &row["json"] {
                Value::Null => {
                    apply_merge(&mut target, &row["merge"]);
                    Ok(())
                }
                operations => super::apply_json(&mut target, operations),
            };
            assert_eq!(result.err().unwrap_or_default(), row["error"].as_str().unwrap(), "{line}");
            if row["error"] == "" {
                assert_eq!(target, row["out"], "{line}");
            }
        }
    }

    fn object() -> impl Strategy<Value = Value> {
        let inner = btree_map("[a-c]", 0..3, 0..3).prop_map(|fields| json!(fields));
        let value = prop_oneof![(0..3).prop_map(|n| json!(n)), Just(json!([1])), inner];
        btree_map("[a-c]", value, 0..3).prop_map(|fields| json!(fields))
    }

    proptest! {
        #[test]
        fn a_difference_leads_to_the_modified_object(original in object(), modified in object()) {
            let mut target = original.clone();
            apply_merge(&mut target, &diff(&original, &modified));
            prop_assert_eq!(target, modified);
        }
    }
}
