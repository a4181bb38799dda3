//! Migrates an object from client-side to server-side apply by moving its fields to the new manager
//! (`client-go/util/csaupgrade`). Failures are only warnings.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use super::write::{LAST_APPLIED, PatchType, Writer};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::targets::Target;

const TRIES: u32 = 5;
/// The field manager that owns only the last-applied annotation.
const LAST_APPLIED_MANAGER: &str = "kubectl-last-applied";

/// Returns the migrated object, or `None` if no migration was needed.
pub(super) async fn upgrade(
    context: &Context,
    writer: &Writer<'_>,
    target: &Target,
    object: &Value,
) -> Outcome<Option<Value>> {
    let warn = async |action: &str, failure: Failure| {
        let text = format!(
            "Warning: {action}. This is non-fatal and will be retried next time you apply. Error: {}\n",
            failure.text()
        );
        context.eprint(text).await.map(|()| None)
    };
    let kept = match preserve_last_applied(writer, target, object).await {
        Ok(kept) => kept,
        Err(failure) => {
            let action = format!("failed to migrate {LAST_APPLIED} for Server-Side Apply");
            return warn(&action, failure).await;
        }
    };
    let object = kept.as_ref().unwrap_or(object);
    match migrate(writer, target, object).await {
        Ok(false) => Ok(kept),
        Ok(true) => {
            let body = apimachinery::json::marshal(&target.object);
            let force = if context.flags.bool("force-conflicts") { "true" } else { "false" };
            match writer
                .patch_with_params(target, PatchType::Apply, &body, &[("force", force)])
                .await
            {
                Ok(object) => Ok(Some(object)),
                Err(failure) => {
                    let action = "failed to re-apply configuration after performing Server-Side Apply migration";
                    warn(action, failure).await
                }
            }
        }
        Err(failure) => {
            warn("server rejected managed fields migration to Server-Side Apply", failure).await
        }
    }
}

/// The managers that own the last-applied annotation through `operation`.
fn last_applied_owners<'o>(object: &'o Value, operation: &str) -> Vec<&'o str> {
    let owns = |entry: &&Value| {
        let annotations = &entry["fieldsV1"]["f:metadata"]["f:annotations"];
        entry["operation"] == operation && !annotations[format!("f:{LAST_APPLIED}")].is_null()
    };
    let entries = object["metadata"]["managedFields"].items().iter();
    entries.filter(owns).filter_map(|entry| entry["manager"].as_str()).collect()
}

/// Gives the last-applied annotation an owner so that the server does not remove it.
async fn preserve_last_applied(
    writer: &Writer<'_>,
    target: &Target,
    object: &Value,
) -> Outcome<Option<Value>> {
    let annotation = &object["metadata"]["annotations"][LAST_APPLIED];
    let is_default = writer.manager == "kubectl";
    if !is_default || annotation.is_null() || !last_applied_owners(object, "Apply").is_empty() {
        return Ok(None);
    }
    let mut metadata = json!({"name": target.name, "annotations": {LAST_APPLIED: annotation}});
    if !target.namespace.is_empty() {
        metadata["namespace"] = target.namespace.as_str().into();
    }
    let [version, kind] = ["apiVersion", "kind"].map(|field| &object[field]);
    let patch = json!({"apiVersion": version, "kind": kind, "metadata": metadata});
    let text = apimachinery::json::marshal(&patch);
    writer
        .with_field_manager(LAST_APPLIED_MANAGER)
        .patch(target, PatchType::Apply, &text)
        .await
        .map(Some)
}

async fn migrate(writer: &Writer<'_>, target: &Target, object: &Value) -> Outcome<bool> {
    let old: Vec<String> =
        last_applied_owners(object, "Update").into_iter().map(String::from).collect();
    let mut object = object.clone();
    for tried in 1.. {
        let before = object["metadata"]["managedFields"].items().to_vec();
        let mut entries = before.clone();
        old.iter().for_each(|name| transfer_fields(&mut entries, name, &writer.manager));
        if entries == before {
            return Ok(false);
        }
        let patch = json!([
            {"op": "replace", "path": "/metadata/managedFields", "value": entries},
            {
                "op": "replace",
                "path": "/metadata/resourceVersion",
                "value": object["metadata"]["resourceVersion"],
            },
        ]);
        let text = apimachinery::json::marshal(&patch);
        match writer.patch(target, PatchType::Json, &text).await {
            Ok(_) => return Ok(true),
            Err(failure) if failure.has_reason("Conflict") && tried < TRIES => {}
            Err(failure) => return Err(failure),
        }
        object = writer.get(target).await?;
    }
    Ok(false)
}

/// Transfers the old manager's `Update` fields to the new manager's `Apply` entry.
fn transfer_fields(entries: &mut Vec<Value>, old: &str, new: &str) {
    let is = |entry: &Value, name: &str, operation: &str| {
        let is_whole = entry["subresource"].as_str().is_none_or(str::is_empty);
        entry["manager"] == name && entry["operation"] == operation && is_whole
    };
    let at = entries.iter().position(|entry| is(entry, new, "Apply"));
    let Some(at) = at.or_else(|| entries.iter().position(|entry| is(entry, old, "Update"))) else {
        return;
    };
    let version = entries[at]["apiVersion"].clone();
    let theirs = entries.iter().find(|it| is(it, old, "Update") && it["apiVersion"] == version);
    let theirs = theirs.map(|entry| entry["fieldsV1"].clone());
    entries[at]["manager"] = new.into();
    entries[at]["operation"] = "Apply".into();
    if let Some(theirs) = theirs {
        union_fields(&mut entries[at]["fieldsV1"], theirs);
    }
    entries.retain(|entry| !is(entry, old, "Update"));
}

fn union_fields(fields: &mut Value, more: Value) {
    match (fields, more) {
        (Value::Object(fields), Value::Object(more)) => {
            for (name, value) in more {
                union_fields(fields.entry(name).or_insert_with(|| json!({})), value);
            }
        }
        (fields, more) => *fields = more,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_go_to_the_new_manager() {
        let entry = |manager: &str, operation: &str, fields: Value| json!({"manager": manager, "operation": operation, "apiVersion": "v1", "fieldsV1": fields});
        let old = entry("old", "Update", json!({"f:data": {"f:a": {}}}));
        let other = entry("other", "Update", json!({"f:data": {"f:c": {}}}));
        let new = entry("kubectl", "Apply", json!({"f:data": {"f:b": {}}}));
        let both = entry("kubectl", "Apply", json!({"f:data": {"f:a": {}, "f:b": {}}}));
        let sole_entry = entry("kubectl", "Apply", json!({"f:data": {"f:a": {}}}));
        for (before, after) in [
            (vec![new.clone(), old.clone(), other.clone()], vec![both, other.clone()]),
            (vec![old, other.clone()], vec![sole_entry, other.clone()]),
            (vec![other.clone()], vec![other]),
        ] {
            let mut entries = before;
            transfer_fields(&mut entries, "old", "kubectl");
            assert_eq!(entries, after);
        }
    }
}
