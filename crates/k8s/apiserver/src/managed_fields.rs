//! Managed fields and server-side apply (`apimachinery/pkg/util/managedfields`,
//! `structured-merge-diff`).
//!
//! A field set is the tree shown in `fieldsV1`: nested `f:NAME` entries, with `.` marking a field
//! that is itself in the set along with some of its children. [`ownable_fields`] defines the units that can
//! be owned.

use std::collections::BTreeMap;

use apimachinery::kinds::{self, Kind, Type, to_typed};
use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use serde_json::{Map, json};

use crate::field_ownership;
use crate::table::set_at_path;

/// Metadata fields that have no manager.
const UNMANAGED_METADATA: [&str; 9] = [
    "creationTimestamp",
    "deletionGracePeriodSeconds",
    "deletionTimestamp",
    "generation",
    "managedFields",
    "name",
    "namespace",
    "resourceVersion",
    "uid",
];

/// Some fields of an object.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct FieldSet {
    is_member: bool,
    children: BTreeMap<String, FieldSet>,
}

impl FieldSet {
    fn leaf() -> FieldSet {
        FieldSet { is_member: true, children: BTreeMap::new() }
    }

    fn is_empty(&self) -> bool {
        !self.is_member && self.children.is_empty()
    }

    fn insert_child(&mut self, name: &str, set: FieldSet) {
        if !set.is_empty() {
            self.children.insert(name.into(), set);
        }
    }

    fn from_json(value: &Value) -> FieldSet {
        let Some(fields) = value.as_object() else { return FieldSet::default() };
        let named = fields.iter().filter(|(name, _)| *name != ".");
        let below = named.map(|(name, value)| {
            let below = FieldSet::from_json(value);
            (name.clone(), if below.is_empty() { FieldSet::leaf() } else { below })
        });
        FieldSet { is_member: fields.contains_key("."), children: below.collect() }
    }

    fn to_json(&self) -> Value {
        let mut fields = Map::new();
        if self.is_member && !self.children.is_empty() {
            fields.insert(".".into(), json!({}));
        }
        fields.extend(self.children.iter().map(|(name, set)| (name.clone(), set.to_json())));
        fields.into()
    }

    fn union_with(&mut self, other: &FieldSet) {
        self.is_member |= other.is_member;
        for (name, set) in &other.children {
            self.children.entry(name.clone()).or_default().union_with(set);
        }
    }

    fn subtract(&mut self, other: &FieldSet) {
        self.is_member &= !other.is_member;
        for (name, set) in &other.children {
            if let Some(own) = self.children.get_mut(name) {
                own.subtract(set);
                if own.is_empty() {
                    self.children.remove(name);
                }
            }
        }
    }

    /// The paths that both have, as `.spec.heat`.
    fn collect_common_paths(&self, other: &FieldSet, path: &str, found: &mut Vec<String>) {
        if self.is_member && other.is_member {
            found.push(path.into());
        }
        for (name, set) in &self.children {
            if let Some(other) = other.children.get(name) {
                set.collect_common_paths(
                    other,
                    &format!("{path}{}", field_ownership::format_path_element(name)),
                    found,
                );
            }
        }
    }

    /// All fields of a new value.
    fn from_value(value: &Value) -> FieldSet {
        let mut set = FieldSet::leaf();
        for (name, value) in value.as_object().into_iter().flatten() {
            set.insert_child(name, FieldSet::from_value(value));
        }
        set
    }

    /// The fields that a configuration sets: scalars, list items and empty objects.
    fn from_config(value: &Value) -> FieldSet {
        match value.as_object().filter(|fields| !fields.is_empty()) {
            None => FieldSet::leaf(),
            Some(fields) => {
                let below = fields.iter().map(|(name, value)| {
                    let mut set = FieldSet::from_config(value);
                    set.is_member |= name.starts_with("k:");
                    (name.clone(), set)
                });
                FieldSet { is_member: false, children: below.collect() }
            }
        }
    }

    /// The fields that `new` adds or changes.
    fn from_changes(old: &Value, new: &Value) -> FieldSet {
        let mut set = FieldSet::default();
        for (name, value) in new.as_object().into_iter().flatten() {
            let changed = match old.get(name) {
                None => FieldSet::from_value(value),
                // An object that is always present has no owner; only its contents do.
                Some(before) if value.is_object() && (before.is_object() || before.is_null()) => {
                    FieldSet::from_changes(before, value)
                }
                Some(before) if before != value => FieldSet::from_value(value),
                Some(_) => FieldSet::default(),
            };
            set.insert_child(name, changed);
        }
        set
    }
}

fn kind_of(object: &Value) -> Option<&'static Kind> {
    kinds::find_kind(object["apiVersion"].as_str()?, object["kind"].as_str()?)
}

/// The tree of an object's fields that can have a manager.
fn ownable_fields(object: &Value, kind: Option<&'static Kind>) -> Value {
    let mut rest = without_fields(object, &["apiVersion", "kind", "metadata"]);
    if rest.is_object() {
        rest["metadata"] = object
            .get("metadata")
            .map_or(json!({}), |meta| without_fields(meta, &UNMANAGED_METADATA));
    }
    field_ownership::ownable_tree(&rest, kind.map(Kind::struct_type))
}

/// A copy without these fields.
fn without_fields(value: &Value, names: &[&str]) -> Value {
    let Some(fields) = value.as_object() else { return value.clone() };
    let mut rest = Map::new();
    for (name, value) in fields.iter().filter(|(name, _)| !names.contains(&name.as_str())) {
        rest.insert(name.clone(), value.clone());
    }
    rest.into()
}

/// The field manager of a write.
#[derive(Clone, Debug)]
pub(crate) struct Manager {
    pub(crate) name: String,
    pub(crate) api_version: String,
    /// `status`, `scale`, or empty.
    pub(crate) subresource: String,
    /// The path of a field that the manager owns even if it is unchanged.
    pub(crate) claimed_path: Option<String>,
    pub(crate) time: String,
}

impl Manager {
    fn build_entry(&self, operation: &str, fields: &FieldSet) -> Value {
        let mut entry = json!({
            "apiVersion": self.api_version,
            "fieldsType": "FieldsV1",
            "fieldsV1": fields.to_json(),
            "manager": self.name,
            "operation": operation,
            "time": self.time,
        });
        if !self.subresource.is_empty() {
            entry["subresource"] = self.subresource.clone().into();
        }
        entry
    }

    fn owns_entry(&self, entry: &Value, operation: &str) -> bool {
        entry["manager"] == self.name
            && entry["operation"] == operation
            && entry["subresource"].text() == self.subresource
    }
}

fn entries(object: &Value) -> Vec<Value> {
    object["metadata"]["managedFields"].items().to_vec()
}

/// Updates `managedFields` for a write that replaces `old` with `new`.
pub(crate) fn update(old: &Value, new: &mut Value, manager: &Manager) {
    let kind = kind_of(new);
    // Fields that every object of a kind has get no owner.
    let bare =
        kind.filter(|_| old["kind"].is_null()).and_then(|kind| to_typed(kind, &json!({})).ok());
    let before = ownable_fields(bare.as_ref().unwrap_or(old), kind);
    let after = ownable_fields(new, kind);
    let mut changed = FieldSet::from_changes(&before, &after);
    let gone = removed_fields(&before, &after);
    if let Some(path) = &manager.claimed_path {
        // A scale request owns the replica count even if it is unchanged.
        let mut claimed = Value::Null;
        set_at_path(&mut claimed, path, Value::Null);
        changed.union_with(&FieldSet::from_config(&field_ownership::ownable_tree(&claimed, None)));
    }
    if !new["metadata"].is_object() {
        return;
    }
    let mut left = entries(old);
    let own = left.iter().position(|entry| manager.owns_entry(entry, "Update"));
    let mut fields =
        own.map(|at| FieldSet::from_json(&left.remove(at)["fieldsV1"])).unwrap_or_default();
    let was = own.map(|_| fields.clone());
    fields.union_with(&changed);
    fields.subtract(&gone);
    let mut all = subtract_from_entries(left, [&changed, &gone]);
    if was.as_ref() == Some(&fields) {
        all.extend(entries(old).into_iter().filter(|entry| manager.owns_entry(entry, "Update")));
    } else if !fields.is_empty() {
        all.push(manager.build_entry("Update", &fields));
    }
    store_entries(new, all);
}

/// The fields that are not there any more.
fn removed_fields(before: &Value, after: &Value) -> FieldSet {
    let mut set = FieldSet::default();
    for (name, value) in before.as_object().into_iter().flatten() {
        match after.get(name) {
            None => set.insert_child(name, FieldSet::from_value(value)),
            Some(after) => set.insert_child(name, removed_fields(value, after)),
        }
    }
    set
}

fn subtract_from_entries(entries: Vec<Value>, sets: [&FieldSet; 2]) -> Vec<Value> {
    let mut left = Vec::new();
    for mut entry in entries {
        let mut fields = FieldSet::from_json(&entry["fieldsV1"]);
        let before = fields.clone();
        sets.iter().for_each(|set| fields.subtract(set));
        if fields.is_empty() {
            continue;
        }
        if fields != before {
            entry["fieldsV1"] = fields.to_json();
        }
        left.push(entry);
    }
    left
}

fn store_entries(object: &mut Value, mut entries: Vec<Value>) {
    entries.sort_by_key(|entry| ["operation", "time", "manager"].map(|name| entry[name].string()));
    if entries.is_empty() {
        if let Some(meta) = object["metadata"].as_object_mut() {
            meta.remove("managedFields");
        }
    } else {
        object["metadata"]["managedFields"] = entries.into();
    }
}

/// Server-side apply: merges `config` into the live object on behalf of `manager`.
///
/// # Errors
/// A conflict, if another manager owns one of the fields with a different value.
pub(crate) fn server_side_apply(
    live: &Value,
    config: &Value,
    manager: &Manager,
    is_forced: bool,
) -> Result<Value, Status> {
    let kind = kind_of(config);
    let mut wanted = ownable_fields(config, kind);
    if let Some(fields) = wanted.as_object_mut()
        && fields["f:metadata"].as_object().is_some_and(Map::is_empty)
    {
        fields.remove("f:metadata");
    }
    let fields = FieldSet::from_config(&wanted);
    let mut object = live.clone();
    let mut differing = FieldSet::from_changes(&ownable_fields(live, kind), &wanted);
    // The root object exists on both sides and has no owner.
    differing.is_member = false;
    let others: Vec<Value> =
        entries(live).into_iter().filter(|entry| !manager.owns_entry(entry, "Apply")).collect();
    if !is_forced {
        check_conflicts(&others, &differing)?;
    }
    merge_config(&mut object, config, kind.map(Kind::struct_type));
    let before = entries(live).into_iter().find(|entry| manager.owns_entry(entry, "Apply"));
    if let Some(before) = &before {
        // Remove fields that this manager no longer sets, unless another manager owns them too.
        let mut dropped = FieldSet::from_json(&before["fieldsV1"]);
        dropped.subtract(&fields);
        others.iter().for_each(|entry| dropped.subtract(&FieldSet::from_json(&entry["fieldsV1"])));
        drop_fields(&mut object, &dropped);
    }
    let mut all = subtract_from_entries(others, [&differing, &FieldSet::default()]);
    all.push(match before {
        Some(before) if FieldSet::from_json(&before["fieldsV1"]) == fields => before,
        _ => manager.build_entry("Apply", &fields),
    });
    store_entries(&mut object, all);
    Ok(object)
}

fn check_conflicts(others: &[Value], differing: &FieldSet) -> Result<(), Status> {
    let mut count = 0;
    let mut texts = Vec::new();
    let mut causes = Vec::new();
    for entry in others {
        let mut paths = Vec::new();
        FieldSet::from_json(&entry["fieldsV1"]).collect_common_paths(differing, "", &mut paths);
        if paths.is_empty() {
            continue;
        }
        let manager = entry["manager"].text();
        let using = match entry["operation"].as_str() {
            Some("Update") => {
                format!(" using {}", entry["apiVersion"].text())
            }
            _ => String::new(),
        };
        count += paths.len();
        let plural = if paths.len() == 1 { "conflict" } else { "conflicts" };
        texts.push(match &paths[..] {
            [one] => format!("{plural} with \"{manager}\"{using}: {one}"),
            all => format!("{plural} with \"{manager}\"{using}:\n- {}", all.join("\n- ")),
        });
        causes.extend(paths.into_iter().map(|field| {
            json!({
                "reason": "FieldManagerConflict",
                "message": format!("conflict with \"{manager}\"{using}"),
                "field": field,
            })
        }));
    }
    if count == 0 {
        return Ok(());
    }
    let plural = if count == 1 { "conflict" } else { "conflicts" };
    let message = format!("Apply failed with {count} {plural}: {}", texts.join("\n"));
    let details = Some(json!({ "causes": causes }));
    Err(Status { details, ..Status::new(409, "Conflict", message) })
}

fn merge_config(object: &mut Value, config: &Value, of: Option<&'static Type>) {
    match (object, config) {
        (Value::Object(object), Value::Object(config)) => {
            for (name, value) in config {
                let field = of.and_then(|of| of.field(name));
                let of_value =
                    field.filter(|it| !it.shape.is_map()).and_then(|it| it.element_type());
                let existing = object.entry(name.clone()).or_insert(Value::Null);
                match (
                    existing,
                    value,
                    of.filter(|of| field_ownership::list_keys(of, name).is_some()),
                ) {
                    (Value::Array(existing), Value::Array(items), Some(of)) => {
                        for item in items {
                            let keys = field_ownership::list_keys(of, name).into_iter().flatten();
                            let key = format!("k:{}", field_ownership::item_key(item, keys));
                            match field_ownership::find_item(existing, &key) {
                                Some(at) => merge_config(&mut existing[at], item, of_value),
                                None => existing.push(item.clone()),
                            }
                        }
                    }
                    (existing, value, _) => merge_config(existing, value, of_value),
                }
            }
        }
        (object, config) => *object = config.clone(),
    }
}

fn drop_fields(object: &mut Value, dropped: &FieldSet) {
    for (name, set) in &dropped.children {
        match object {
            Value::Object(fields) => {
                let name = name.strip_prefix("f:").unwrap_or(name);
                if set.is_member {
                    fields.remove(name);
                } else if let Some(value) = fields.get_mut(name) {
                    drop_fields(value, set);
                }
            }
            Value::Array(items) => match field_ownership::find_item(items, name) {
                Some(at) if set.is_member => drop(items.remove(at)),
                Some(at) => drop_fields(&mut items[at], set),
                None => {}
            },
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn manager(name: &str, time: &str) -> Manager {
        Manager {
            name: name.into(),
            api_version: "a/v1".into(),
            subresource: String::new(),
            claimed_path: None,
            time: time.into(),
        }
    }

    fn owners(object: &Value) -> Vec<(String, String)> {
        let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), String::from);
        let owner = |entry: &Value| (text(&entry["manager"]), text(&entry["fieldsV1"]));
        entries(object).iter().map(owner).collect()
    }

    #[test]
    fn changing_a_field_takes_ownership_of_it() {
        let mut first = json!({ "metadata": { "name": "a", "labels": { "x": "1" } }, "spec": { "heat": 1, "l": [1] } });
        update(&json!({}), &mut first, &manager("create", "1"));
        let all = r#"{"f:metadata":{"f:labels":{".":{},"f:x":{}}},"f:spec":{".":{},"f:heat":{},"f:l":{}}}"#;
        assert_eq!(owners(&first), [("create".into(), all.into())]);
        let mut next = first.clone();
        next["spec"]["heat"] = 2.into();
        update(&first, &mut next, &manager("patch", "2"));
        let left = r#"{"f:metadata":{"f:labels":{".":{},"f:x":{}}},"f:spec":{".":{},"f:l":{}}}"#;
        let taken = r#"{"f:spec":{"f:heat":{}}}"#;
        assert_eq!(owners(&next), [("create".into(), left.into()), ("patch".into(), taken.into())]);
        let mut same = next.clone();
        update(&next, &mut same, &manager("patch", "3"));
        assert_eq!(same, next);
    }

    #[test]
    fn apply_conflicts_with_other_managers_of_a_field() {
        let config = |heat: u32| json!({ "metadata": { "name": "a" }, "spec": { "heat": heat } });
        let live = server_side_apply(&config(1), &config(1), &manager("kubectl", "1"), false)
            .expect("nobody else");
        let night = manager("night", "2");
        let refused =
            server_side_apply(&live, &config(2), &night, false).expect_err("it is kubectl's");
        assert_eq!(
            refused.message,
            "Apply failed with 1 conflict: conflict with \"kubectl\": .spec.heat"
        );
        let forced = server_side_apply(&live, &config(2), &night, true).expect("it is forced");
        assert_eq!(owners(&forced), [("night".into(), r#"{"f:spec":{"f:heat":{}}}"#.into())]);
        // A field is removed when its only owner stops setting it.
        let gone =
            server_side_apply(&forced, &json!({ "spec": {} }), &night, false).expect("its own");
        assert_eq!(gone["spec"], json!({}));
    }
}
