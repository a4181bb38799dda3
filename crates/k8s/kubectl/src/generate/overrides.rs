//! `--overrides`: JSON that changes a generated object.

use apimachinery::kinds;
use apimachinery::{Value, patch, strategic};
use cobra::pflag::{FlagSet, Kind, Spec};

pub(super) const OVERRIDES: Spec =
    Spec::new("overrides", Kind::Text, "", "JSON that is merged into the generated object.");
pub(super) const OVERRIDE_TYPE: Spec =
    Spec::new("override-type", Kind::Text, "merge", "How it is merged: json, merge or strategic.");

/// Applies `--overrides` to the object.
pub(super) fn apply(mut object: Value, flags: &FlagSet) -> Result<Value, String> {
    let text = flags.text("overrides");
    if text.is_empty() {
        return Ok(object);
    }
    let change: Value = serde_json::from_str(text).map_err(|_| "Invalid JSON Patch")?;
    match flags.text("override-type") {
        "" | "merge" => patch::apply_merge(&mut object, &change),
        "json" => patch::apply_json(&mut object, &change)?,
        "strategic" => {
            if let Some(kind) = kind_of(&object) {
                object = strategic::apply(kind, &object, &change)?;
            }
        }
        other => return Err(format!("invalid override type: {other}")),
    }
    // kubectl decodes the result into the kind's Go struct.
    match kind_of(&object) {
        Some(kind) => kinds::to_typed(kind, &object),
        None => Ok(object),
    }
}

fn kind_of(object: &Value) -> Option<&'static kinds::Kind> {
    kinds::find_kind(object["apiVersion"].as_str()?, object["kind"].as_str()?)
}
