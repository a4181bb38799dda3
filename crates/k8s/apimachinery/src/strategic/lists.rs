//! Helpers for lists with a merge key: element types, ordering and error formatting.

use serde_json::Value;

use super::{DIRECTIVE, Fields};

/// The element type of a list. Go rejects mixed lists.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ElementType {
    Maps,
    Scalars,
}

/// The one type of all elements.
pub(super) fn element_type(lists: &[&[Value]]) -> Result<ElementType, String> {
    let mut all = lists.iter().copied().flatten();
    let first = all.next().ok_or("no elements in any of the given slices")?;
    if first.is_array() {
        return Err("lists of lists are not supported".to_string());
    }
    let kind = std::mem::discriminant(first);
    if all.any(|element| std::mem::discriminant(element) != kind) {
        let lists: Vec<String> = lists.iter().map(|list| format_list(list)).collect();
        return Err(format!("list element types are not identical: [{}]", lists.join(" ")));
    }
    Ok(if first.is_object() { ElementType::Maps } else { ElementType::Scalars })
}

/// The value of the merge key, which every element must have.
pub(super) fn merge_key_value<'v>(
    element: &'v Value,
    merge_key: &str,
) -> Result<&'v Value, String> {
    let fields =
        element.as_object().ok_or_else(|| bad_type_error("map[string]interface {}", element))?;
    fields.get(merge_key).ok_or_else(|| no_merge_key_error(fields, merge_key))
}

pub(super) fn no_merge_key_error(fields: &Fields, merge_key: &str) -> String {
    let fields = format_fields(fields);
    format!("map: {fields} does not contain declared merge key: {merge_key}")
}

pub(super) fn bad_type_error(expected: &str, actual: &Value) -> String {
    let actual = match actual {
        Value::Null => "%!s(<nil>)",
        Value::Bool(_) => "bool",
        Value::Number(number) if number.is_f64() => "float64",
        Value::Number(_) => "int64",
        Value::String(_) => "string",
        Value::Array(_) => "[]interface {}",
        Value::Object(_) => "map[string]interface {}",
    };
    format!("expected a {expected}, but received a {actual}")
}

pub(super) fn is_deletion(element: &Value) -> bool {
    element.get(DIRECTIVE).is_some_and(|directive| directive == "delete")
}

/// The index of the matching element, by merge key if there is one.
pub(super) fn index_of(list: &[Value], element: &Value, merge_key: &str) -> Option<usize> {
    if merge_key.is_empty() {
        return list.iter().position(|other| other == element);
    }
    list.iter().position(|other| other[merge_key] == element[merge_key])
}

/// Sorts by position in `order`; deletions go last. An element missing from `order` moves ahead of
/// its predecessors, because Go's comparison returns "less" for it.
pub(super) fn sort_by_order(
    list: Vec<Value>,
    order: &[Value],
    merge_key: &str,
) -> Result<Vec<Value>, String> {
    if !merge_key.is_empty() {
        for element in list.iter().chain(order) {
            merge_key_value(element, merge_key)?;
        }
    }
    let is_gone = |element: &Value| !merge_key.is_empty() && is_deletion(element);
    let (deletions, mut list): (Vec<Value>, Vec<Value>) = list.into_iter().partition(is_gone);
    let mut places: Vec<Option<usize>> =
        list.iter().map(|element| index_of(order, element, merge_key)).collect();
    for end in 1..list.len() {
        for at in (1..=end).rev() {
            if matches!((places[at], places[at - 1]), (Some(own), Some(other)) if own >= other) {
                break;
            }
            list.swap(at, at - 1);
            places.swap(at, at - 1);
        }
    }
    list.extend(deletions);
    Ok(list)
}

/// Interleaves server-only elements with those of the patch, keeping the order of both and the
/// server's positions.
pub(super) fn interleave(
    server: Vec<Value>,
    patch: Vec<Value>,
    order: &[Value],
    merge_key: &str,
) -> Vec<Value> {
    let mut merged = Vec::with_capacity(server.len() + patch.len());
    let mut server = server.into_iter().peekable();
    for element in patch {
        let own = index_of(order, &element, merge_key);
        while let Some(next) = server.peek() {
            match (index_of(order, next, merge_key), own) {
                (Some(place), Some(own)) if place < own => merged.extend(server.next()),
                _ => break,
            }
        }
        merged.push(element);
    }
    merged.extend(server);
    merged
}

/// Deduplicates as Go does: the last element replaces each duplicate.
pub(super) fn deduplicate(mut list: Vec<Value>) -> Vec<Value> {
    let mut at = 0;
    while at + 1 < list.len() {
        let mut other = at + 1;
        while other < list.len() {
            if list[at] == list[other] {
                list.swap_remove(other);
            } else {
                other += 1;
            }
        }
        at += 1;
    }
    list
}

/// `%v`, by which scalars and merge keys are sorted too.
pub(super) fn format_value(value: &Value) -> String {
    match value {
        Value::Null => "<nil>".to_string(),
        Value::String(text) => text.clone(),
        Value::Array(items) => format_list(items),
        Value::Object(fields) => format_fields(fields),
        other => other.to_string(),
    }
}

pub(super) fn format_list(items: &[Value]) -> String {
    format!("[{}]", items.iter().map(format_value).collect::<Vec<_>>().join(" "))
}

pub(super) fn format_fields(fields: &Fields) -> String {
    let fields = fields.iter().map(|(name, value)| format!("{name}:{}", format_value(value)));
    format!("map[{}]", fields.collect::<Vec<_>>().join(" "))
}
