//! `kubectl apply`: client-side, with a three-way patch between the last applied configuration, the
//! manifest and the live object, or server-side with `--server-side`.
//!
//! Left out: `--prune` and apply sets. The migration of field managers to server-side apply is in
//! the `csaupgrade` module.

use apimachinery::{ResourceExt, Value, kinds, patch, strategic};
use serde_json::json;

use super::delete::Deletion;
use super::write::{LAST_APPLIED, Patch, Writer, last_applied, save_config};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, all};
use crate::manifests;
use crate::output::Printer;
use crate::requested::{Target, target};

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
    if !context.words.is_empty() {
        return Err(context.usage(format!("Unexpected args: [{}]", context.words.join(" "))));
    }
    let mut writer = Writer::new(context).await?;
    let is_remote = flags.bool("server-side");
    if is_remote && !flags.changed("field-manager") {
        writer.manager = "kubectl".into();
    }
    Deletion::policy(flags.text("cascade"))?;
    manifests::require(context)?;
    let (namespace, is_explicit) = context.namespace()?;
    check(context, writer.dry_run)?;
    let files = manifests::read(context, flags.text("validate") != "false").await?;
    if files.is_empty() {
        return Err("no objects passed to apply".into());
    }
    let (mut targets, mut failures) = (Vec::new(), Vec::new());
    for manifest in files {
        match target(context, manifest, &namespace, is_explicit).await {
            Ok(target) => targets.push(target),
            Err(failure) => failures.push(failure),
        }
    }
    let shows_objects = !["", "name"].contains(&flags.text("output"));
    let mut applied = Vec::new();
    for target in targets {
        let outcome = match is_remote {
            true => apply_remotely(context, &writer, &target).await,
            false => apply(context, &writer, target).await,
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
    all(failures)?;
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
fn check(context: &Context, dry_run: DryRun) -> Outcome {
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
            return Err(Failure::not_here(format!("apply --{flag}")));
        }
    }
    Ok(())
}

async fn apply_remotely(
    context: &Context,
    writer: &Writer<'_>,
    target: &Target,
) -> Outcome<(Value, &'static str)> {
    let body = apimachinery::json::compact(&target.object);
    let force = if context.flags.bool("force-conflicts") { "true" } else { "false" };
    let patched = writer.patch_with(target, Patch::Apply, &body, &[("force", force)]).await;
    match patched {
        Ok(object) => {
            let upgraded = super::csaupgrade::upgrade(context, writer, target, &object).await?;
            Ok((upgraded.unwrap_or(object), "serverside-applied"))
        }
        Err(failure) if failure.is("Conflict") => {
            Err(Failure::Text(format!("{}\n{CONFLICT}", failure.text())))
        }
        Err(failure) => Err(failure),
    }
}

async fn apply(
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
    let told = told(&target);
    let mut modified = target.object.clone();
    save_config(&mut modified);
    let current = match writer.get(&target).await {
        Ok(current) => current,
        Err(failure) if failure.is("NotFound") => {
            target.object = modified;
            prune_nulls(&mut target.object);
            if writer.dry_run != DryRun::Client {
                let created = writer.create(&target).await;
                target.object =
                    created.map_err(|failure| failure.about("creating", &target.source))?;
            }
            return Ok((target.object, "created"));
        }
        Err(failure) => {
            let doing = format!("retrieving current configuration of:\n{told}\nfrom server for:");
            return Err(failure.about(&doing, &target.source));
        }
    };
    let annotation = current.annotations()[LAST_APPLIED].as_str();
    if annotation.is_none() {
        let (resource, name) = (&target.resource.name, &target.name);
        let text = format!(
            "Warning: resource {resource}/{name} is missing the {LAST_APPLIED} annotation which is required by kubectl \
             apply. kubectl apply should only be used on resources created declaratively by either kubectl create \
             --save-config or kubectl apply. The missing annotation will be patched automatically.\n"
        );
        context.err(text).await?;
    }
    let original =
        annotation.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_else(|| json!({}));
    let (kind, patch) = difference(&original, &modified, &current)?;
    let text = apimachinery::json::compact(&patch);
    if text == "{}" {
        warn_of_deletion(context, &current).await?;
        return Ok((current, "unchanged"));
    }
    let patched = match writer.dry_run {
        DryRun::Client => locally(&current, kind, &patch).map_err(Failure::Text),
        _ => writer.patch(&target, kind, &text).await,
    };
    let patched = patched.map_err(|failure| {
        let doing = format!("applying patch:\n{text}\nto:\n{told}\nfor:");
        failure.about("patching", &target.source).about(&doing, &target.source)
    })?;
    warn_of_deletion(context, &patched).await?;
    Ok((patched, "configured"))
}

/// The three-way patch from the live object to the manifest.
fn difference(original: &Value, modified: &Value, current: &Value) -> Outcome<(Patch, Value)> {
    let text = |name: &str| modified[name].text();
    match kinds::kind(text("apiVersion"), text("kind")) {
        Some(kind) => {
            let patch = strategic::three_way(kind, original, modified, current)?;
            Ok((Patch::Strategic, patch))
        }
        None => Ok((Patch::Merge, patch::three_way(original, modified, current))),
    }
}

/// Applies a patch locally, without a server.
pub(super) fn locally(object: &Value, kind: Patch, patch: &Value) -> Result<Value, String> {
    let mut patched = object.clone();
    match kind {
        Patch::Strategic => {
            let text = |name: &str| object[name].text();
            let Some(known) = kinds::kind(text("apiVersion"), text("kind")) else {
                let (api_version, kind) = (text("apiVersion"), text("kind"));
                return Err(format!(
                    "strategic merge patch is not supported for {api_version}, Kind={kind} locally, try --type merge"
                ));
            };
            return strategic::apply(known, object, patch);
        }
        Patch::Json => patch::json(&mut patched, patch)?,
        Patch::Merge | Patch::Apply => patch::merge(&mut patched, patch),
    }
    Ok(patched)
}

/// Identifies the object in error messages.
fn told(target: &Target) -> String {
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
    context.err(text).await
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
pub(super) async fn view(context: &Context) -> Outcome {
    let output = context.flags.text("output");
    if !["yaml", "json"].contains(&output) {
        let text = format!(
            "Unexpected -o output mode: {output}, the flag 'output' must be one of yaml|json"
        );
        return Err(context.usage(text));
    }
    let rules = crate::requested::Rules {
        allows_bare_kind: context.flags.bool("all"),
        ..Default::default()
    };
    let found = crate::requested::find(context, rules, true).await?;
    all(found.failures)?;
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
            "json" => apimachinery::json::indented(&value).replace("    ", "  ") + "\n",
            _ => apimachinery::yaml::write(&value),
        };
        context.out(text).await?;
    }
    Ok(())
}

/// `kubectl apply set-last-applied`
pub(super) async fn set(context: &Context) -> Outcome {
    let writer = Writer::new(context).await?;
    let operation = format!("configured{}", writer.dry_run.suffix());
    let (namespace, is_explicit) = context.namespace()?;
    for manifest in manifests::read(context, false).await? {
        let target = target(context, manifest, &namespace, is_explicit).await?;
        let there = writer.get(&target).await?;
        if there["metadata"]["annotations"][LAST_APPLIED].is_null()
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
                let patch = apimachinery::json::compact(&patch);
                writer.patch(&target, Patch::Merge, &patch).await?
            }
        };
        Printer::new(context, &operation).await?.print(context, &object).await?;
    }
    Ok(())
}
