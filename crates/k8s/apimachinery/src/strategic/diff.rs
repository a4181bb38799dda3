//! Computes the patch between two objects.

use std::cmp::Ordering;

use serde_json::{Value, json};

use super::lists::{
    ElementType, deduplicate, element_type, format_value, merge_key_value, sort_by_order,
};
use super::{DELETE_FROM, DIRECTIVE, Fields, PatchMeta, RETAIN_KEYS, SET_ORDER, Schema, Strategy};

#[derive(Clone, Copy)]
pub(super) struct Options {
    /// Whether `$setElementOrder` is written.
    pub(super) order: bool,
    /// Whether changes and additions are included.
    pub(super) changes: bool,
    /// Whether deletions are included.
    pub(super) deletions: bool,
    /// Whether `$retainKeys` is written at this level.
    pub(super) retain_keys: bool,
}

pub(super) fn diff_maps(
    original: &Fields,
    modified: &Fields,
    schema: &Schema,
    options: Options,
) -> Result<Fields, String> {
    let mut patch = Fields::new();
    for (name, new) in modified {
        let Some(old) = original.get(name) else {
            if options.changes {
                patch.insert(name.clone(), new.clone());
            }
            continue;
        };
        if name == DIRECTIVE {
            if !old.is_string() || !new.is_string() {
                return Err(format!("invalid value for special key: {DIRECTIVE}"));
            }
            if old != new {
                patch.insert(name.clone(), new.clone());
            }
            continue;
        }
        if old == new && !old.is_object() && !old.is_array() {
            continue;
        }
        let meta = match (old, new) {
            (Value::Object(_), Value::Object(_)) | (Value::Array(_), Value::Array(_)) => {
                match schema.patch_meta(name) {
                    // Unknown fields are allowed if they are unchanged.
                    Err(_) if old == new => continue,
                    meta => Some(meta?),
                }
            }
            _ => None,
        };
        let inner =
            Options { retain_keys: meta.as_ref().is_some_and(|meta| meta.retain_keys), ..options };
        match (old, new, meta) {
            (Value::Object(old), Value::Object(new), Some(meta))
                if meta.strategy != Strategy::Replace =>
            {
                let change = diff_maps(old, new, &meta.schema, inner)?;
                if !change.is_empty() {
                    patch.insert(name.clone(), Value::Object(change));
                }
            }
            (Value::Array(old), Value::Array(new), Some(meta))
                if meta.strategy == Strategy::Merge =>
            {
                let change = diff_lists(old, new, &meta, inner)?;
                let entries = [
                    (name.clone(), change.elements),
                    (format!("{DELETE_FROM}/{name}"), change.deletions),
                    (format!("{SET_ORDER}/{name}"), change.order),
                ];
                let entries = entries.into_iter().filter(|(_, list)| !list.is_empty());
                patch.extend(entries.map(|(name, list)| (name, Value::Array(list))));
            }
            (Value::Array(_), Value::Array(_), Some(_)) if old == new => {}
            _ if options.changes => drop(patch.insert(name.clone(), new.clone())),
            _ => {}
        }
    }
    let is_gone = |name: &&String| !modified.contains_key(*name);
    if options.deletions {
        patch.extend(original.keys().filter(is_gone).map(|name| (name.clone(), Value::Null)));
    }
    if options.retain_keys {
        let kept = modified.iter().filter(|(_, value)| !value.is_null());
        let kept: Vec<Value> = kept.map(|(name, _)| name.as_str().into()).collect();
        let clears = original.iter().any(|(name, value)| !value.is_null() && is_gone(&name));
        if !kept.is_empty() && (!patch.is_empty() || clears) {
            patch.insert(RETAIN_KEYS.into(), Value::Array(kept));
        }
    }
    Ok(patch)
}

#[derive(Default)]
struct ListChange {
    elements: Vec<Value>,
    deletions: Vec<Value>,
    order: Vec<Value>,
}

fn diff_lists(
    original: &[Value],
    modified: &[Value],
    meta: &PatchMeta,
    options: Options,
) -> Result<ListChange, String> {
    if original.is_empty() {
        let elements = if options.changes { modified.to_vec() } else { Vec::new() };
        return Ok(ListChange { elements, ..ListChange::default() });
    }
    match element_type(&[original, modified])? {
        ElementType::Scalars => diff_scalar_lists(original, modified, options),
        ElementType::Maps => diff_map_lists(original, modified, meta, options),
    }
}

fn diff_map_lists(
    original: &[Value],
    modified: &[Value],
    meta: &PatchMeta,
    options: Options,
) -> Result<ListChange, String> {
    let key = meta.merge_key;
    let mut changes = Vec::new();
    let mut deletions = Vec::new();
    for pair in
        zip_by_key(&sort_by_merge_key(original, key), &sort_by_merge_key(modified, key), key)
    {
        match pair {
            (Some(old), Some(new)) => {
                let own = merge_key_value(old, key).and(merge_key_value(new, key))?;
                let (Value::Object(old), Value::Object(new)) = (old, new) else { continue };
                let mut change = diff_maps(old, new, &meta.schema, options)?;
                if !change.is_empty() {
                    change.insert(key.into(), own.clone());
                    changes.push(Value::Object(change));
                }
            }
            (None, Some(new)) => {
                merge_key_value(new, key)?;
                if options.changes {
                    changes.push(new.clone());
                }
            }
            (Some(old), None) => {
                let own = merge_key_value(old, key)?;
                if options.deletions {
                    deletions.push(json!({ key: own, DIRECTIVE: "delete" }));
                }
            }
            (None, None) => {}
        }
    }
    let mut elements = sort_by_order(changes, modified, key)?;
    elements.extend(deletions);
    let keys = |list: &[Value]| list.iter().map(|element| element[key].clone()).collect::<Vec<_>>();
    let has_changes = options.changes && (!elements.is_empty() || keys(original) != keys(modified));
    let is_ordered = options.order && (has_changes || options.deletions && !elements.is_empty());
    let order = if is_ordered { keys(modified) } else { Vec::new() };
    let order = order.into_iter().map(|own| json!({ key: own })).collect();
    Ok(ListChange { elements, order, ..ListChange::default() })
}

fn diff_scalar_lists(
    original: &[Value],
    modified: &[Value],
    options: Options,
) -> Result<ListChange, String> {
    let original = sort_by_merge_key(original, "");
    let mut added = Vec::new();
    let mut gone = Vec::new();
    for pair in zip_by_key(&original, &sort_by_merge_key(modified, ""), "") {
        match pair {
            (None, Some(new)) if options.changes => added.push(new.clone()),
            (Some(old), None) if options.deletions => gone.push(old.clone()),
            _ => {}
        }
    }
    // Go sorts the original before comparing, so an unsorted list always counts as changed.
    let has_changes = options.changes && original != modified;
    let is_ordered = options.order && (has_changes || !gone.is_empty());
    Ok(ListChange {
        elements: sort_by_order(added, modified, "")?,
        deletions: deduplicate(gone),
        order: if is_ordered { modified.to_vec() } else { Vec::new() },
    })
}

/// By the texts of the merge keys, or of the elements.
fn sort_by_merge_key(list: &[Value], merge_key: &str) -> Vec<Value> {
    let mut list = list.to_vec();
    list.sort_by_cached_key(|element| sort_key(element, merge_key));
    list
}

fn sort_key(element: &Value, merge_key: &str) -> String {
    format_value(if merge_key.is_empty() { element } else { &element[merge_key] })
}

/// The elements of two sorted lists, side by side where their texts are equal.
fn zip_by_key<'v>(
    left: &'v [Value],
    right: &'v [Value],
    merge_key: &str,
) -> Vec<(Option<&'v Value>, Option<&'v Value>)> {
    let mut left = left.iter().peekable();
    let mut right = right.iter().peekable();
    let mut pairs = Vec::new();
    while left.peek().is_some() || right.peek().is_some() {
        let order = match (left.peek(), right.peek()) {
            (Some(one), Some(other)) => sort_key(one, merge_key).cmp(&sort_key(other, merge_key)),
            (Some(_), None) => Ordering::Less,
            _ => Ordering::Greater,
        };
        pairs.push(match order {
            Ordering::Less => (left.next(), None),
            Ordering::Equal => (left.next(), right.next()),
            Ordering::Greater => (None, right.next()),
        });
    }
    pairs
}
