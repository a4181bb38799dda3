//! Applies a patch to an object, or merges two patches into one.

use serde_json::Value;

use super::lists::{
    ElementType, bad_type_error, deduplicate, element_type, format_fields, format_list,
    format_value, index_of, interleave, is_deletion, merge_key_value, no_merge_key_error,
    sort_by_order,
};
use super::{DELETE_FROM, DIRECTIVE, Fields, PatchMeta, RETAIN_KEYS, SET_ORDER, Schema, Strategy};

const BAD_DELETIONS: &str = "invalid patch format of primitive list";
const BAD_ORDER: &str = "invalid patch format of setElementOrder list";
const BAD_RETAIN_KEYS: &str = "invalid patch format of retainKeys";
const LIST: &str = "[]interface {}";

#[derive(Clone, Copy)]
pub(super) struct Options {
    /// Whether the result is an object. If it is a patch, directives and nulls stay in it.
    pub(super) is_final: bool,
}

pub(super) fn merge_maps(
    mut original: Fields,
    mut patch: Fields,
    schema: &Schema,
    options: Options,
) -> Result<Fields, String> {
    match patch.get(DIRECTIVE) {
        None => {}
        Some(directive) if directive == "replace" => {
            patch.remove(DIRECTIVE);
            return Ok(patch);
        }
        Some(directive) if directive == "delete" => return Ok(Fields::new()),
        Some(directive) => return Err(bad_directive_error(directive, &patch)),
    }
    retain_keys(&mut original, &mut patch, options)?;
    merge_ordered_lists(&mut original, &mut patch, schema, options)?;
    for (name, change) in patch {
        let (name, is_deletion_list) = match name.starts_with(DELETE_FROM) {
            true if !options.is_final => {
                original.insert(name, change);
                continue;
            }
            true => (strip_directive(&name, DELETE_FROM).ok_or(BAD_DELETIONS)?, true),
            false => (name, false),
        };
        if change.is_null() {
            original.remove(&name);
            if options.is_final {
                continue;
            }
        }
        let merged = match (original.remove(&name), change) {
            (Some(Value::Object(old)), Value::Object(change)) => {
                let meta = schema.patch_meta(&name)?;
                Some(Value::Object(match meta.strategy {
                    Strategy::Replace => change,
                    _ => merge_maps(old, change, &meta.schema, options)?,
                }))
            }
            (Some(Value::Array(old)), Value::Array(change)) => {
                let meta = schema.patch_meta(&name)?;
                Some(Value::Array(merge_lists(old, change, &meta, is_deletion_list, options)?))
            }
            // There is nothing to delete from.
            (old, _) if is_deletion_list => old,
            (_, mut change) => {
                if options.is_final {
                    drop_nulls(&mut change);
                }
                without_directives(change)
            }
        };
        original.extend(merged.map(|merged| (name, merged)));
    }
    Ok(original)
}

/// The field name in `directive/name`.
fn strip_directive(name: &str, directive: &str) -> Option<String> {
    name.strip_prefix(directive)?.strip_prefix('/').map(str::to_string)
}

fn bad_directive_error(directive: &Value, fields: &Fields) -> String {
    format!("unknown patch type: {} in map: {}", format_value(directive), format_fields(fields))
}

/// `$retainKeys` names all fields that may stay.
fn retain_keys(original: &mut Fields, patch: &mut Fields, options: Options) -> Result<(), String> {
    let Some(keys) = patch.remove(RETAIN_KEYS) else { return Ok(()) };
    if !options.is_final {
        let before = original.entry(RETAIN_KEYS).or_insert_with(|| keys.clone());
        if *before == keys {
            return Ok(());
        }
        let before = format_value(before);
        let keys = format_value(&keys);
        let text = "are not deep equal: this may happen when calculating the 3-way diff patch";
        return Err(format!("{before} and {keys} {text}"));
    }
    let keys = keys.as_array().ok_or(BAD_RETAIN_KEYS)?;
    let is_retained = |name: &str| keys.iter().any(|key| key == name);
    let is_free = |name: &str| name.starts_with(DELETE_FROM) || name.starts_with(SET_ORDER);
    if patch.iter().any(|(name, value)| !value.is_null() && !is_free(name) && !is_retained(name)) {
        return Err(BAD_RETAIN_KEYS.to_string());
    }
    original.retain(|name, _| is_retained(name));
    Ok(())
}

/// Merges the lists for which the patch has a `$setElementOrder`, and takes both out of the patch.
fn merge_ordered_lists(
    original: &mut Fields,
    patch: &mut Fields,
    schema: &Schema,
    options: Options,
) -> Result<(), String> {
    let names: Vec<String> =
        patch.keys().filter(|name| name.starts_with(SET_ORDER)).cloned().collect();
    for directive in names {
        let Some(order) = patch.remove(&directive) else { continue };
        if !options.is_final {
            let before = original.entry(directive.as_str()).or_insert_with(|| order.clone());
            if *before != order {
                return Err(BAD_ORDER.to_string());
            }
        }
        let Value::Array(order) = order else { return Err(bad_type_error(LIST, &order)) };
        let name = strip_directive(&directive, SET_ORDER).ok_or(BAD_ORDER)?;
        let list_of = |fields: &Fields| match fields.get(&name) {
            None => Ok(None),
            Some(Value::Array(items)) => Ok(Some(items.clone())),
            Some(other) => Err(bad_type_error(LIST, other)),
        };
        let old = list_of(original)?;
        let change = list_of(patch)?;
        let meta = schema.patch_meta(&name)?;
        let key = meta.merge_key;
        check_order(change.as_deref().unwrap_or_default(), &order, key)?;
        let mut server_order = old.clone().unwrap_or_default();
        let element_lists = [&server_order[..], change.as_deref().unwrap_or_default()];
        let elements = element_type(&element_lists);
        let merged = match (old, change) {
            (None, None) => continue,
            (Some(old), None) => old,
            (None, Some(change)) => change.into_iter().filter_map(without_directives).collect(),
            (Some(old), Some(change)) => {
                if !key.is_empty() && meta.strategy == Strategy::Merge {
                    reuse_deleted_slots(&mut server_order, &change, key);
                }
                merge_lists(old, change, &meta, false, options)?
            }
        };
        let (patched, server_only) = partition_by_presence(merged, &order, key)?;
        elements?;
        let patched = sort_by_order(patched, &order, key)?;
        let server_only = sort_by_order(server_only, &server_order, key)?;
        let merged = interleave(server_only, patched, &server_order, key);
        original.insert(name.clone(), Value::Array(merged));
        patch.remove(&name);
    }
    Ok(())
}

/// In Go both lists share a backing array, so added elements overwrite the slots of deleted ones
/// and are ordered as if the server had them there.
fn reuse_deleted_slots(server_order: &mut [Value], patch: &[Value], merge_key: &str) {
    let mut end = server_order.len();
    for element in patch.iter().filter(|element| is_deletion(element)) {
        while let Some(at) = index_of(&server_order[..end], element, merge_key) {
            server_order[at..end].rotate_left(1);
            end -= 1;
        }
    }
    for element in patch.iter().filter(|element| element.get(DIRECTIVE).is_none()) {
        if end < server_order.len() && index_of(&server_order[..end], element, merge_key).is_none()
        {
            server_order[end] = element.clone();
            end += 1;
        }
    }
}

/// Every element of a patch must appear in its `$setElementOrder`, in the same order.
fn check_order(patch: &[Value], order: &[Value], merge_key: &str) -> Result<(), String> {
    if patch.is_empty() || order.is_empty() {
        return Ok(());
    }
    let mut rest = order.iter();
    for element in patch.iter().filter(|element| element.get(DIRECTIVE).is_none()) {
        let is_same = |other: &Value| {
            if merge_key.is_empty() {
                return Ok(element == other);
            }
            Ok::<bool, String>(
                merge_key_value(element, merge_key)? == merge_key_value(other, merge_key)?,
            )
        };
        loop {
            let Some(next) = rest.next() else {
                let patch = format_list(patch);
                let order = format_list(order);
                return Err(format!(
                    "The order in patch list:\n{patch}\n doesn't match {SET_ORDER} list:\n{order}\n"
                ));
            };
            if is_same(next)? {
                break;
            }
        }
    }
    Ok(())
}

fn merge_lists(
    original: Vec<Value>,
    patch: Vec<Value>,
    meta: &PatchMeta,
    is_deletion_list: bool,
    options: Options,
) -> Result<Vec<Value>, String> {
    if meta.strategy != Strategy::Merge && !is_deletion_list {
        return Ok(patch);
    }
    if original.is_empty() && patch.is_empty() {
        return Ok(original);
    }
    let key = meta.merge_key;
    let (original, patch, merged) = match element_type(&[&original, &patch])? {
        ElementType::Scalars if is_deletion_list => {
            return Ok(original.into_iter().filter(|element| !patch.contains(element)).collect());
        }
        ElementType::Scalars => {
            let merged = deduplicate(original.iter().chain(&patch).cloned().collect());
            (original, patch, merged)
        }
        ElementType::Maps if key.is_empty() => {
            return Err(format!("cannot merge lists without merge key for {}", meta.schema.name()));
        }
        ElementType::Maps => {
            let (original, patch) = apply_directives(original, patch, key)?;
            let mut merged = original.clone();
            for element in &patch {
                merge_key_value(element, key)?;
                match (index_of(&merged, element, key), element) {
                    (Some(at), Value::Object(change)) => {
                        let Value::Object(old) = merged[at].take() else { continue };
                        let element = merge_maps(old, change.clone(), &meta.schema, options)?;
                        merged[at] = Value::Object(element);
                    }
                    _ => merged.push(element.clone()),
                }
            }
            (original, patch, merged)
        }
    };
    let (patched, server_only) = partition_by_presence(merged, &patch, key)?;
    let patched = sort_by_order(patched, &patch, key)?;
    let server_only = sort_by_order(server_only, &original, key)?;
    Ok(interleave(server_only, patched, &original, key))
}

/// Applies the `$patch` directives of elements. Returns the list without the deleted elements and
/// the patch without the directives.
fn apply_directives(
    mut original: Vec<Value>,
    patch: Vec<Value>,
    merge_key: &str,
) -> Result<(Vec<Value>, Vec<Value>), String> {
    let mut rest = Vec::new();
    let mut replaces = false;
    for element in patch {
        let Value::Object(fields) = &element else { continue };
        match fields.get(DIRECTIVE) {
            None => rest.push(element),
            Some(_) if is_deletion(&element) => {
                let own =
                    fields.get(merge_key).ok_or_else(|| no_merge_key_error(fields, merge_key))?;
                original.retain(|other| other.get(merge_key) != Some(own));
            }
            Some(directive) if directive == "replace" => replaces = true,
            Some(directive) if directive == "merge" => {
                return Err("merging lists cannot yet be specified in the patch".to_string());
            }
            Some(directive) => return Err(bad_directive_error(directive, fields)),
        }
    }
    Ok(if replaces { (rest, Vec::new()) } else { (original, rest) })
}

/// The elements that the other list has too, and those that it has not.
fn partition_by_presence(
    list: Vec<Value>,
    by: &[Value],
    merge_key: &str,
) -> Result<(Vec<Value>, Vec<Value>), String> {
    if !merge_key.is_empty() {
        for element in &list {
            merge_key_value(element, merge_key)?;
        }
    }
    Ok(list.into_iter().partition(|element| index_of(by, element, merge_key).is_some()))
}

fn drop_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null());
            fields.values_mut().for_each(drop_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(drop_nulls),
        _ => {}
    }
}

/// Removes objects that have a `$patch` from a value.
fn without_directives(value: Value) -> Option<Value> {
    match value {
        Value::Object(fields) if fields.contains_key(DIRECTIVE) => None,
        Value::Object(fields) => {
            let kept = fields.into_iter();
            let kept = kept.filter_map(|(name, value)| Some((name, without_directives(value)?)));
            Some(Value::Object(kept.collect()))
        }
        Value::Array(items) => {
            Some(Value::Array(items.into_iter().filter_map(without_directives).collect()))
        }
        other => Some(other),
    }
}
