//! `kubectl apply`: client-side, with a three-way patch between the last applied configuration, the
//! manifest and the live object, or server-side with `--server-side`.
//!
//! Left out: `--prune` and apply sets. The migration of field managers to server-side apply is in
//! the `csaupgrade` module.

use apimachinery::{ResourceExt, Value, kinds, patch, strategic};
use serde_json::json;

use super::delete::DeleteOptions;
use super::write::{LAST_APPLIED, PatchType, Writer, last_applied, save_config};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, aggregate};
use crate::manifests;
use crate::output::Printer;
use crate::targets::{Target, resolve_manifest};

const CONFLICT: &str = "\
Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the `--force-conflicts` flag.
* If you do not intend to manage all of the fields, please edit your
  manifest to remove references to the fields that should keep their
  current managers.
* You may co-own fields by updating your manifest to match the existing
  value; in this case, you'll become the manager if the other manager(s)
  stop managing the field (remove it from their configuration).
See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts";

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    if !context.args.is_empty() {
        return Err(context.usage_error(format!("Unexpected args: [{}]", context.args.join(" "))));
    }
    let mut writer = Writer::new(context).await?;
    let is_remote = flags.bool("server-side");
    if is_remote && !flags.changed("field-manager") {
        writer.manager = "kubectl".into();
    }
    DeleteOptions::propagation_policy(flags.text("cascade"))?;
    manifests::require(context)?;
    let (namespace, is_explicit) = context.namespace()?;
    check_flags(context, writer.dry_run)?;
    let files = manifests::read(context, flags.text("validate") != "false").await?;
    if files.is_empty() {
        return Err("no objects passed to apply".into());
    }
    let mut targets = Vec::new();
    let mut failures = Vec::new();
    for manifest in files {
        match resolve_manifest(context, manifest, &namespace, is_explicit).await {
            Ok(target) => targets.push(target),
            Err(failure) => failures.push(failure),
        }
    }
    let shows_objects = !["", "name"].contains(&flags.text("output"));
    let mut applied = Vec::new();
    for target in targets {
        let outcome = if is_remote {
            apply_server_side(context, &writer, &target).await
        } else {
            apply_client_side(context, &writer, target).await
        };
        let (object, operation) = match outcome {
            Ok(done) => done,
            Err(failure) => {
                failures.push(failure);
                continue;
            }
        };
        if !shows_objects {
            let operation = format!("{operation}{}", writer.dry_run.suffix());
            Printer::new(context, &operation).await?.print(context, &object).await?;
        }
        applied.push(object);
    }
    aggregate(failures)?;
    if shows_objects {
        let object = match applied.len() {
            1 => applied.remove(0),
            _ => json!({"apiVersion": "v1", "kind": "List", "metadata": {}, "items": applied}),
        };
        Printer::new(context, "").await?.print(context, &object).await?;
    }
    Ok(())
}

/// Rejects conflicting and unimplemented flags.
fn check_flags(context: &Context, dry_run: DryRun) -> Outcome {
    let flags = &context.flags;
    let is_remote = flags.bool("server-side");
    if flags.bool("force-conflicts") && !is_remote {
        return Err("--force-conflicts only works with --server-side".into());
    }
    if dry_run == DryRun::Client && is_remote {
        return Err("--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)"
            .into());
    }
    if is_remote && flags.bool("force") {
        return Err("--force cannot be used with --server-side".into());
    }
    if dry_run == DryRun::Server && flags.bool("force") {
        return Err("--dry-run=server cannot be used with --force".into());
    }
    if !flags.text("subresource").is_empty() && !is_remote {
        return Err("--subresource can only be specified for --server-side".into());
    }
    for flag in ["prune", "applyset"] {
        if flags.changed(flag) {
            return Err(Failure::unsupported(format!("apply --{flag}")));
        }
    }
    Ok(())
}

async fn apply_server_side(
    context: &Context,
    writer: &Writer<'_>,
    target: &Target,
) -> Outcome<(Value, &'static str)> {
    let body = apimachinery::json::marshal(&target.object);
    let force = if context.flags.bool("force-conflicts") { "true" } else { "false" };
    let patched =
        writer.patch_with_params(target, PatchType::Apply, &body, &[("force", force)]).await;
    match patched {
        Ok(object) => {
            let upgraded = super::csaupgrade::upgrade(context, writer, target, &object).await?;
            Ok((upgraded.unwrap_or(object), "serverside-applied"))
        }
        Err(failure) if failure.has_reason("Conflict") => {
            Err(Failure::Text(format!("{}\n{CONFLICT}", failure.text())))
        }
        Err(failure) => Err(failure),
    }
}

async fn apply_client_side(
    context: &Context,
    writer: &Writer<'_>,
    mut target: Target,
) -> Outcome<(Value, &'static str)> {
    if target.name.is_empty() {
        let generated = target.object.meta_text("generateName");
        if !generated.is_empty() {
            return Err(Failure::Text(format!(
                "from {generated}: cannot use generate name with apply"
            )));
        }
    }
    let description = describe_target(&target);
    let mut modified = target.object.clone();
    save_config(&mut modified);
    let current = match writer.get(&target).await {
        Ok(current) => current,
        Err(failure) if failure.has_reason("NotFound") => {
            target.object = modified;
            prune_nulls(&mut target.object);
            if writer.dry_run != DryRun::Client {
                let created = writer.create(&target).await;
                target.object =
                    created.map_err(|failure| failure.with_source("creating", &target.source))?;
            }
            return Ok((target.object, "created"));
        }
        Err(failure) => {
            let action =
                format!("retrieving current configuration of:\n{description}\nfrom server for:");
            return Err(failure.with_source(&action, &target.source));
        }
    };
    let annotation = current.annotations()[LAST_APPLIED].as_str();
    if annotation.is_none() {
        let resource = &target.resource.name;
        let name = &target.name;
        let text = format!(
            "Warning: resource {resource}/{name} is missing the {LAST_APPLIED} annotation which is required by kubectl \
             apply. kubectl apply should only be used on resources created declaratively by either kubectl create \
             --save-config or kubectl apply. The missing annotation will be patched automatically.\n"
        );
        context.eprint(text).await?;
    }
    let original =
        annotation.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_else(|| json!({}));
    let (kind, patch) = three_way_patch(&original, &modified, &current)?;
    let text = apimachinery::json::marshal(&patch);
    if text == "{}" {
        warn_of_deletion(context, &current).await?;
        return Ok((current, "unchanged"));
    }
    let patched = match writer.dry_run {
        DryRun::Client => patch_locally(&current, kind, &patch).map_err(Failure::Text),
        _ => writer.patch(&target, kind, &text).await,
    };
    let patched = patched.map_err(|failure| {
        let action = format!("applying patch:\n{text}\nto:\n{description}\nfor:");
        failure.with_source("patching", &target.source).with_source(&action, &target.source)
    })?;
    warn_of_deletion(context, &patched).await?;
    Ok((patched, "configured"))
}

/// The three-way patch from the live object to the manifest.
fn three_way_patch(
    original: &Value,
    modified: &Value,
    current: &Value,
) -> Outcome<(PatchType, Value)> {
    let text = |name: &str| modified[name].text();
    match kinds::find_kind(text("apiVersion"), text("kind")) {
        Some(kind) => {
            let patch = strategic::three_way_diff(kind, original, modified, current)?;
            Ok((PatchType::Strategic, patch))
        }
        None => Ok((PatchType::Merge, patch::three_way_diff(original, modified, current))),
    }
}

/// Applies a patch locally, without a server.
pub(super) fn patch_locally(
    object: &Value,
    kind: PatchType,
    patch: &Value,
) -> Result<Value, String> {
    let mut patched = object.clone();
    match kind {
        PatchType::Strategic => {
            let text = |name: &str| object[name].text();
            let Some(known) = kinds::find_kind(text("apiVersion"), text("kind")) else {
                let api_version = text("apiVersion");
                let kind = text("kind");
                return Err(format!(
                    "strategic merge patch is not supported for {api_version}, Kind={kind} locally, try --type merge"
                ));
            };
            return strategic::apply(known, object, patch);
        }
        PatchType::Json => patch::apply_json(&mut patched, patch)?,
        PatchType::Merge | PatchType::Apply => patch::apply_merge(&mut patched, patch),
    }
    Ok(patched)
}

/// Identifies the object in error messages.
fn describe_target(target: &Target) -> String {
    let resource = &target.resource;
    let api_version = resource.api_version();
    format!(
        "Resource: \"{api_version}, Resource={}\", GroupVersionKind: \"{api_version}, Kind={}\"\nName: \"{}\", Namespace: \
         \"{}\"",
        resource.name, resource.kind, target.name, target.namespace
    )
}

async fn warn_of_deletion(context: &Context, object: &Value) -> Outcome {
    let metadata = &object["metadata"];
    if metadata["deletionTimestamp"].is_null() {
        return Ok(());
    }
    let name = metadata["name"].text();
    let text =
        format!("Warning: Detected changes to resource {name} which is currently being deleted.\n");
    context.eprint(text).await
}

fn prune_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null());
            fields.values_mut().for_each(prune_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(prune_nulls),
        _ => {}
    }
}

/// `kubectl apply view-last-applied`
pub(super) async fn view_last_applied(context: &Context) -> Outcome {
    let output = context.flags.text("output");
    if !["yaml", "json"].contains(&output) {
        let text = format!(
            "Unexpected -o output mode: {output}, the flag 'output' must be one of yaml|json"
        );
        return Err(context.usage_error(text));
    }
    let rules = crate::targets::ArgRules {
        allows_bare_kind: context.flags.bool("all"),
        ..Default::default()
    };
    let found = crate::targets::find(context, rules, true).await?;
    aggregate(found.failures)?;
    for target in found.targets {
        let annotation = target.object.annotations()[LAST_APPLIED].as_str();
        let Some(annotation) = annotation else {
            return Err(Failure::Text(format!(
                "no last-applied-configuration annotation found on resource: {}",
                target.name
            )));
        };
        let value: Value = serde_json::from_str(annotation).unwrap_or_default();
        let text = match output {
            "json" => apimachinery::json::marshal_indent(&value).replace("    ", "  ") + "\n",
            _ => apimachinery::yaml::write(&value),
        };
        context.print(text).await?;
    }
    Ok(())
}

/// `kubectl apply set-last-applied`
pub(super) async fn set_last_applied(context: &Context) -> Outcome {
    let writer = Writer::new(context).await?;
    let operation = format!("configured{}", writer.dry_run.suffix());
    let (namespace, is_explicit) = context.namespace()?;
    for manifest in manifests::read(context, false).await? {
        let target = resolve_manifest(context, manifest, &namespace, is_explicit).await?;
        let existing = writer.get(&target).await?;
        if existing["metadata"]["annotations"][LAST_APPLIED].is_null()
            && !context.flags.bool("create-annotation")
        {
            return Err(Failure::Text(format!(
                "no last-applied-configuration annotation found on resource: {}, to create the annotation, run the \
                 command with --create-annotation",
                target.name
            )));
        }
        let text = last_applied(&target.object);
        let patch = json!({"metadata": {"annotations": {LAST_APPLIED: text}}});
        let object = match writer.dry_run {
            DryRun::Client => target.object,
            _ => {
                let patch = apimachinery::json::marshal(&patch);
                writer.patch(&target, PatchType::Merge, &patch).await?
            }
        };
        Printer::new(context, &operation).await?.print(context, &object).await?;
    }
    Ok(())
}
