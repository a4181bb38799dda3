//! `kubectl diff`: compares live objects with the result of applying the manifests, using `diff -u
//! -N`. Left out: `--prune`.

use apimachinery::{ResourceExt, Value, kinds, patch, strategic, yaml};
use posix::{ByteString, path};

use super::write::{LAST_APPLIED, PatchType, Writer, save_config};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, aggregate};
use crate::manifests;
use crate::targets::{Target, resolve_manifest};
use apimachinery::field_path::get_or_insert;

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    if !context.args.is_empty() {
        let words = context.args.join(" ");
        return Err(context.usage_error(format!("Unexpected args: [{words}]")));
    }
    manifests::require(context)?;
    if flags.bool("prune") {
        return Err(Failure::unsupported("diff --prune"));
    }
    let mut writer = Writer::new(context).await?;
    writer.dry_run = DryRun::Server;
    let (namespace, is_explicit) = context.namespace()?;
    let mut pairs = Vec::new();
    for manifest in manifests::read(context, false).await? {
        let target = resolve_manifest(context, manifest, &namespace, is_explicit).await?;
        let live = match writer.get(&target).await {
            Ok(live) => Some(live),
            Err(failure) if failure.has_reason("NotFound") => None,
            Err(failure) => return Err(failure),
        };
        let merged = merged_object(context, &writer, &target, live.as_ref()).await?;
        pairs.push((file_name(&target), live, merged));
    }
    let root = context.process.env.get("TMPDIR").cloned().unwrap_or_else(|| "/tmp".into());
    let number = context.process.kernel.random_u64() % 10_000_000_000;
    let dirs = ["LIVE", "MERGED"].map(|side| path::join(&root, format!("{side}-{number}")));
    let files = context.process.files();
    let user = context.process.user;
    let failed = |error| format!("mkdir {root}: {}", crate::files::go_error(error));
    for dir in &dirs {
        files.make_dirs(dir, user).map_err(failed)?;
    }
    let mut differs = false;
    for (name, live, merged) in pairs {
        let texts =
            [live, Some(merged)].map(|object| object.map(|object| format_object(context, object)));
        if texts[0] == texts[1] {
            continue;
        }
        let sides = dirs.each_ref().map(|dir| path::join(dir, &name));
        for (side, text) in sides.iter().zip(&texts) {
            if let Some(text) = text {
                files.write(side, text.as_bytes(), user).map_err(failed)?;
            }
        }
        differs = true;
        // As when `diff` compares directories, each file's diff is preceded by its command line.
        let [left, right] = &sides;
        context.print(format!("diff -u -N {left} {right}\n")).await?;
        let words: [ByteString; 5] =
            ["diff".into(), "-u".into(), "-N".into(), left.clone(), right.clone()];
        context.process.child(words).run().await;
    }
    for dir in &dirs {
        let _ = files.remove_all(dir);
    }
    if differs { Err(Failure::Silent(1)) } else { Ok(()) }
}

/// `bakery.example.v1.Oven.default.stone`
fn file_name(target: &Target) -> String {
    let resource = &target.resource;
    let parts =
        [&resource.group, &resource.version, &resource.kind, &target.namespace, &target.name];
    parts.map(String::as_str).join(".")
}

fn format_object(context: &Context, mut object: Value) -> String {
    if let (false, Some(metadata)) =
        (context.flags.bool("show-managed-fields"), object["metadata"].as_object_mut())
    {
        metadata.remove("managedFields");
    }
    yaml::write(&object)
}

/// The object as the server would store it after applying the manifest.
async fn merged_object(
    context: &Context,
    writer: &Writer<'_>,
    target: &Target,
    live: Option<&Value>,
) -> Outcome<Value> {
    if context.flags.bool("server-side") {
        let body = apimachinery::json::marshal(&target.object);
        let force = if context.flags.bool("force-conflicts") { "true" } else { "false" };
        return writer
            .patch_with_params(target, PatchType::Apply, &body, &[("force", force)])
            .await;
    }
    let Some(live) = live else { return writer.create(target).await };
    let annotation = live.annotations()[LAST_APPLIED].as_str();
    let original = annotation.and_then(|text| serde_json::from_str(text).ok());
    let original: Value = original.unwrap_or_else(|| serde_json::json!({}));
    // The last-applied annotation itself must not show up in the diff.
    let mut modified = target.object.clone();
    save_config(&mut modified);
    *get_or_insert(&mut modified, &["metadata", "annotations", LAST_APPLIED]) =
        live["metadata"]["annotations"][LAST_APPLIED].clone();
    if annotation.is_none()
        && let Some(annotations) = modified["metadata"]["annotations"].as_object_mut()
    {
        annotations.remove(LAST_APPLIED);
    }
    let text = |name: &str| modified[name].text();
    let (kind, difference) = match kinds::find_kind(text("apiVersion"), text("kind")) {
        Some(kind) => {
            (PatchType::Strategic, strategic::three_way_diff(kind, &original, &modified, live)?)
        }
        None => (PatchType::Merge, patch::three_way_diff(&original, &modified, live)),
    };
    let patch = apimachinery::json::marshal(&difference);
    match patch.as_str() {
        "{}" => Ok(live.clone()),
        _ => writer.patch(target, kind, &patch).await,
    }
}

/// Exits with status 2 on errors, because 1 means that there are differences.
pub(super) async fn run_with_exit_status(context: &Context) -> Outcome {
    match run(context).await {
        Err(Failure::Silent(status)) => Err(Failure::Silent(status)),
        Err(failure) => {
            let (text, _) = aggregate(vec![failure])
                .err()
                .map(|failure| failure.message_and_status())
                .unwrap_or_default();
            context.eprint(text).await?;
            Err(Failure::Silent(2))
        }
        Ok(()) => Ok(()),
    }
}
