//! Managed fields and server-side apply (`apimachinery/pkg/util/managedfields`,
//! `structured-merge-diff`).
//!
//! A field set is the tree shown in `fieldsV1`: nested `f:NAME` entries, with `.` marking a field
//! that is itself in the set along with some of its children. [`owners`] defines the units that can
//! be owned.

use std::collections::BTreeMap;

use apimachinery::kinds::{self, Kind, Type, typed};
use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use serde_json::{Map, json};

use crate::owners;
use crate::table::put_at;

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
struct Set {
    is_in: bool,
    below: BTreeMap<String, Set>,
}

impl Set {
    fn leaf() -> Set {
        Set { is_in: true, below: BTreeMap::new() }
    }

    fn is_empty(&self) -> bool {
        !self.is_in && self.below.is_empty()
    }

    fn put(&mut self, name: &str, set: Set) {
        if !set.is_empty() {
            self.below.insert(name.into(), set);
        }
    }

    fn from_json(value: &Value) -> Set {
        let Some(fields) = value.as_object() else { return Set::default() };
        let named = fields.iter().filter(|(name, _)| *name != ".");
        let below = named.map(|(name, value)| {
            let below = Set::from_json(value);
            (name.clone(), if below.is_empty() { Set::leaf() } else { below })
        });
        Set { is_in: fields.contains_key("."), below: below.collect() }
    }

    fn to_json(&self) -> Value {
        let mut fields = Map::new();
        if self.is_in && !self.below.is_empty() {
            fields.insert(".".into(), json!({}));
        }
        fields.extend(self.below.iter().map(|(name, set)| (name.clone(), set.to_json())));
        fields.into()
    }

    fn join(&mut self, other: &Set) {
        self.is_in |= other.is_in;
        for (name, set) in &other.below {
            self.below.entry(name.clone()).or_default().join(set);
        }
    }

    fn take(&mut self, other: &Set) {
        self.is_in &= !other.is_in;
        for (name, set) in &other.below {
            if let Some(own) = self.below.get_mut(name) {
                own.take(set);
                if own.is_empty() {
                    self.below.remove(name);
                }
            }
        }
    }

    /// The paths that both have, as `.spec.heat`.
    fn common(&self, other: &Set, path: &str, found: &mut Vec<String>) {
        if self.is_in && other.is_in {
            found.push(path.into());
        }
        for (name, set) in &self.below {
            if let Some(other) = other.below.get(name) {
                set.common(other, &format!("{path}{}", owners::path(name)), found);
            }
        }
    }

    /// All fields of a new value.
    fn all(value: &Value) -> Set {
        let mut set = Set::leaf();
        for (name, value) in value.as_object().into_iter().flatten() {
            set.put(name, Set::all(value));
        }
        set
    }

    /// The fields that a configuration sets: scalars, list items and empty objects.
    fn written(value: &Value) -> Set {
        match value.as_object().filter(|fields| !fields.is_empty()) {
            None => Set::leaf(),
            Some(fields) => {
                let below = fields.iter().map(|(name, value)| {
                    let mut set = Set::written(value);
                    set.is_in |= name.starts_with("k:");
                    (name.clone(), set)
                });
                Set { is_in: false, below: below.collect() }
            }
        }
    }

    /// The fields that `new` adds or changes.
    fn changed(old: &Value, new: &Value) -> Set {
        let mut set = Set::default();
        for (name, value) in new.as_object().into_iter().flatten() {
            let changed = match old.get(name) {
                None => Set::all(value),
                // An object that is always present has no owner; only its contents do.
                Some(before) if value.is_object() && (before.is_object() || before.is_null()) => {
                    Set::changed(before, value)
                }
                Some(before) if before != value => Set::all(value),
                Some(_) => Set::default(),
            };
            set.put(name, changed);
        }
        set
    }
}

fn kind(object: &Value) -> Option<&'static Kind> {
    kinds::kind(object["apiVersion"].as_str()?, object["kind"].as_str()?)
}

/// The tree of an object's fields that can have a manager.
fn managed(object: &Value, kind: Option<&'static Kind>) -> Value {
    let mut rest = all_but(object, &["apiVersion", "kind", "metadata"]);
    if rest.is_object() {
        rest["metadata"] =
            object.get("metadata").map_or(json!({}), |meta| all_but(meta, &UNMANAGED_METADATA));
    }
    owners::seen(&rest, kind.map(Kind::get))
}

/// A copy without these fields.
fn all_but(value: &Value, names: &[&str]) -> Value {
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
    pub(crate) claims: Option<String>,
    pub(crate) time: String,
}

impl Manager {
    fn entry(&self, operation: &str, fields: &Set) -> Value {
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

    fn is_of(&self, entry: &Value, operation: &str) -> bool {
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
    let kind = kind(new);
    // Fields that every object of a kind has get no owner.
    let bare = kind.filter(|_| old["kind"].is_null()).and_then(|kind| typed(kind, &json!({})).ok());
    let (before, after) = (managed(bare.as_ref().unwrap_or(old), kind), managed(new, kind));
    let (mut changed, gone) = (Set::changed(&before, &after), removed(&before, &after));
    if let Some(path) = &manager.claims {
        // A scale request owns the replica count even if it is unchanged.
        let mut claimed = Value::Null;
        put_at(&mut claimed, path, Value::Null);
        changed.join(&Set::written(&owners::seen(&claimed, None)));
    }
    if !new["metadata"].is_object() {
        return;
    }
    let mut left = entries(old);
    let own = left.iter().position(|entry| manager.is_of(entry, "Update"));
    let mut fields = own.map(|at| Set::from_json(&left.remove(at)["fieldsV1"])).unwrap_or_default();
    let was = own.map(|_| fields.clone());
    fields.join(&changed);
    fields.take(&gone);
    let mut all = without(left, [&changed, &gone]);
    if was.as_ref() == Some(&fields) {
        all.extend(entries(old).into_iter().filter(|entry| manager.is_of(entry, "Update")));
    } else if !fields.is_empty() {
        all.push(manager.entry("Update", &fields));
    }
    keep(new, all);
}

/// The fields that are not there any more.
fn removed(before: &Value, after: &Value) -> Set {
    let mut set = Set::default();
    for (name, value) in before.as_object().into_iter().flatten() {
        match after.get(name) {
            None => set.put(name, Set::all(value)),
            Some(after) => set.put(name, removed(value, after)),
        }
    }
    set
}

fn without(entries: Vec<Value>, sets: [&Set; 2]) -> Vec<Value> {
    let mut left = Vec::new();
    for mut entry in entries {
        let mut fields = Set::from_json(&entry["fieldsV1"]);
        let before = fields.clone();
        sets.iter().for_each(|set| fields.take(set));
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

fn keep(object: &mut Value, mut entries: Vec<Value>) {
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
pub(crate) fn apply(
    live: &Value,
    config: &Value,
    manager: &Manager,
    is_forced: bool,
) -> Result<Value, Status> {
    let kind = kind(config);
    let mut wanted = managed(config, kind);
    if let Some(fields) = wanted.as_object_mut()
        && fields["f:metadata"].as_object().is_some_and(Map::is_empty)
    {
        fields.remove("f:metadata");
    }
    let (fields, mut object) = (Set::written(&wanted), live.clone());
    let mut differing = Set::changed(&managed(live, kind), &wanted);
    // The root object exists on both sides and has no owner.
    differing.is_in = false;
    let others: Vec<Value> =
        entries(live).into_iter().filter(|entry| !manager.is_of(entry, "Apply")).collect();
    if !is_forced {
        conflicts(&others, &differing)?;
    }
    overlay(&mut object, config, kind.map(Kind::get));
    let before = entries(live).into_iter().find(|entry| manager.is_of(entry, "Apply"));
    if let Some(before) = &before {
        // Remove fields that this manager no longer sets, unless another manager owns them too.
        let mut dropped = Set::from_json(&before["fieldsV1"]);
        dropped.take(&fields);
        others.iter().for_each(|entry| dropped.take(&Set::from_json(&entry["fieldsV1"])));
        drop_fields(&mut object, &dropped);
    }
    let mut all = without(others, [&differing, &Set::default()]);
    all.push(match before {
        Some(before) if Set::from_json(&before["fieldsV1"]) == fields => before,
        _ => manager.entry("Apply", &fields),
    });
    keep(&mut object, all);
    Ok(object)
}

fn conflicts(others: &[Value], differing: &Set) -> Result<(), Status> {
    let (mut count, mut texts, mut causes) = (0, Vec::new(), Vec::new());
    for entry in others {
        let mut paths = Vec::new();
        Set::from_json(&entry["fieldsV1"]).common(differing, "", &mut paths);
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

fn overlay(object: &mut Value, config: &Value, of: Option<&'static Type>) {
    match (object, config) {
        (Value::Object(object), Value::Object(config)) => {
            for (name, value) in config {
                let field = of.and_then(|of| of.field(name));
                let of_value = field.filter(|it| !it.shape.is_map()).and_then(|it| it.element());
                let there = object.entry(name.clone()).or_insert(Value::Null);
                match (there, value, of.filter(|of| owners::keys(of, name).is_some())) {
                    (Value::Array(there), Value::Array(items), Some(of)) => {
                        for item in items {
                            let keys = owners::keys(of, name).into_iter().flatten();
                            let key = format!("k:{}", owners::key(item, keys));
                            match owners::find(there, &key) {
                                Some(at) => overlay(&mut there[at], item, of_value),
                                None => there.push(item.clone()),
                            }
                        }
                    }
                    (there, value, _) => overlay(there, value, of_value),
                }
            }
        }
        (object, config) => *object = config.clone(),
    }
}

fn drop_fields(object: &mut Value, dropped: &Set) {
    for (name, set) in &dropped.below {
        match object {
            Value::Object(fields) => {
                let name = name.strip_prefix("f:").unwrap_or(name);
                if set.is_in {
                    fields.remove(name);
                } else if let Some(value) = fields.get_mut(name) {
                    drop_fields(value, set);
                }
            }
            Value::Array(items) => match owners::find(items, name) {
                Some(at) if set.is_in => drop(items.remove(at)),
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
            claims: None,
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
        let live =
            apply(&config(1), &config(1), &manager("kubectl", "1"), false).expect("nobody else");
        let night = manager("night", "2");
        let refused = apply(&live, &config(2), &night, false).expect_err("it is kubectl's");
        assert_eq!(
            refused.message,
            "Apply failed with 1 conflict: conflict with \"kubectl\": .spec.heat"
        );
        let forced = apply(&live, &config(2), &night, true).expect("it is forced");
        assert_eq!(owners(&forced), [("night".into(), r#"{"f:spec":{"f:heat":{}}}"#.into())]);
        // A field is removed when its only owner stops setting it.
        let gone = apply(&forced, &json!({ "spec": {} }), &night, false).expect("its own");
        assert_eq!(gone["spec"], json!({}));
    }
}
