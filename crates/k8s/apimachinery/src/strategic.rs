//! Strategic merge patches, which merge lists by a key that the type declares, and the three-way
//! patch of `kubectl apply`.
//!
//! Mirrors `util/strategicpatch`, including its messages and list ordering. Left out: the conflict
//! detection of `apply --overwrite=false`.

mod diff;
mod lists;
mod merge;

use serde_json::{Map, Value};

use crate::kinds::{FieldType, Kind, Type};

const DIRECTIVE: &str = "$patch";
const RETAIN_KEYS: &str = "$retainKeys";
const DELETE_FROM: &str = "$deleteFromPrimitiveList";
const SET_ORDER: &str = "$setElementOrder";

type Fields = Map<String, Value>;

/// The object with the patch applied.
pub fn apply(kind: &Kind, object: &Value, patch: &Value) -> Result<Value, String> {
    let options = merge::Options { is_final: true };
    merge::merge_maps(
        to_fields(object)?,
        to_fields(patch)?,
        &Schema::Struct(kind.struct_type()),
        options,
    )
    .map(Value::Object)
}

/// The patch that turns `original` into `modified`.
pub fn diff(kind: &Kind, original: &Value, modified: &Value) -> Result<Value, String> {
    let options = diff::Options { order: true, changes: true, deletions: true, retain_keys: false };
    let schema = Schema::Struct(kind.struct_type());
    diff::diff_maps(&to_fields(original)?, &to_fields(modified)?, &schema, options)
        .map(Value::Object)
}

/// The patch of `kubectl apply`: the changes from the live object to the new configuration, plus
/// deletions of fields that only the last applied configuration had.
pub fn three_way_diff(
    kind: &Kind,
    original: &Value,
    modified: &Value,
    current: &Value,
) -> Result<Value, String> {
    let original = to_fields(original)?;
    let modified = to_fields(modified)?;
    let current = to_fields(current)?;
    let schema = Schema::Struct(kind.struct_type());
    let options =
        diff::Options { order: true, changes: true, deletions: false, retain_keys: false };
    let delta = diff::diff_maps(&current, &modified, &schema, options)?;
    let options = diff::Options { changes: false, deletions: true, ..options };
    let deletions = diff::diff_maps(&original, &modified, &schema, options)?;
    merge::merge_maps(deletions, delta, &schema, merge::Options { is_final: false })
        .map(Value::Object)
}

/// Null stands for an empty object.
fn to_fields(value: &Value) -> Result<Fields, String> {
    match value {
        Value::Object(fields) => Ok(fields.clone()),
        Value::Null => Ok(Fields::new()),
        _ => Err("invalid JSON document".to_string()),
    }
}

/// The type information for an object.
enum Schema {
    Struct(&'static Type),
    /// A map or a type without fields, with the name used in errors.
    Other(&'static str),
}

/// How a field is patched.
struct PatchMeta {
    /// The schema of the field, or of its elements if it is a list.
    schema: Schema,
    strategy: Strategy,
    retain_keys: bool,
    merge_key: &'static str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Strategy {
    None,
    Merge,
    Replace,
}

impl Schema {
    fn patch_meta(&self, name: &str) -> Result<PatchMeta, String> {
        let of = match self {
            Schema::Struct(of) => of,
            Schema::Other(kind) => {
                let text = "merging an object in json but data type is not struct, instead is";
                return Err(format!("{text}: {kind}"));
            }
        };
        let Some(field) = of.field(name) else {
            let of = of.name;
            return Err(format!(
                "unable to find api field in struct {of} for the json field \"{name}\""
            ));
        };
        Ok(PatchMeta {
            schema: Schema::from_field_type(&field.shape),
            strategy: if field.has_strategy("merge") {
                Strategy::Merge
            } else if field.has_strategy("replace") {
                Strategy::Replace
            } else {
                Strategy::None
            },
            retain_keys: field.has_strategy("retainKeys"),
            merge_key: field.merge_key.unwrap_or_default(),
        })
    }

    fn from_field_type(shape: &FieldType) -> Schema {
        match shape {
            FieldType::Struct(of) | FieldType::Either(of) => Schema::Struct(of.resolve()),
            FieldType::Pointer(of) | FieldType::List(of) | FieldType::Wrapped(of) => {
                Schema::from_field_type(of)
            }
            FieldType::Text(_) => Schema::Other("string"),
            FieldType::Map(_) => Schema::Other("map"),
            _ => Schema::Other("struct"),
        }
    }

    fn name(&self) -> &'static str {
        match self {
            Schema::Struct(_) => "struct",
            Schema::Other(kind) => kind,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kinds::find_kind;

    /// The fixture holds objects, patches and the Go library's results.
    #[test]
    fn strategic_patches_match_go() {
        let mut wrong = Vec::new();
        for line in include_str!("../tests/data/strategic.jsonl").lines() {
            let row: Value = serde_json::from_str(line).unwrap();
            let object = &row["modified"];
            let text = |name: &str| object[name].as_str().unwrap();
            let kind = find_kind(text("apiVersion"), text("kind")).unwrap();
            let original = &row["original"];
            let current = &row["current"];
            for (call, result) in [
                ("apply", apply(kind, current, &row["patch"])),
                ("diff", diff(kind, original, object)),
                ("threeWay", three_way_diff(kind, original, object, current)),
            ] {
                let result = result.unwrap_or_else(Value::String);
                if row[call] != result {
                    wrong.push(format!("{call} of {line}\n  {result}"));
                }
            }
        }
        assert!(wrong.is_empty(), "{} differ:\n{}", wrong.len(), wrong.join("\n"));
    }
}
