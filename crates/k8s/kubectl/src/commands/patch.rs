//! `kubectl patch`.

use apimachinery::Value;

use super::apply::patch_locally;
use super::write::{PatchType, Writer};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, aggregate};
use crate::output::Printer;
use crate::targets::{ArgRules, find, find_local};

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let writer = Writer::new(context).await?;
    let given = flags.text("patch");
    let file = flags.text("patch-file");
    if !given.is_empty() && !file.is_empty() {
        return Err("cannot specify --patch and --patch-file together".into());
    }
    if given.is_empty() && file.is_empty() {
        return Err(
            "must specify --patch or --patch-file containing the contents of the patch".into()
        );
    }
    let is_local = flags.bool("local");
    if is_local && !context.args.is_empty() {
        return Err("cannot specify --local and server resources".into());
    }
    if is_local && writer.dry_run == DryRun::Server {
        return Err(
            "cannot specify --local and --dry-run=server - did you mean --dry-run=client?".into()
        );
    }
    let kind = match flags.text("type").to_lowercase().as_str() {
        "json" => PatchType::Json,
        "merge" => PatchType::Merge,
        "strategic" | "" => PatchType::Strategic,
        _ => {
            let other = flags.text("type");
            return Err(Failure::Text(format!(
                "--type must be one of [json merge strategic], not \"{other}\""
            )));
        }
    };
    let text = match file {
        "" => given.to_string(),
        file => {
            let bytes = context.read_file(file).await;
            let bytes =
                bytes.map_err(|why| format!("unable to read patch file: open {file}: {why}"))?;
            String::from_utf8_lossy(&bytes).into_owned()
        }
    };
    let text = yaml_to_json(&text).map_err(|why| {
        format!("unable to parse {}: {why}", golang::quote::quote(given.as_bytes()))
    })?;
    let found = if is_local {
        find_local(context).await?
    } else {
        find(context, ArgRules::default(), true).await?
    };
    let mut failures = found.failures;
    for target in found.targets {
        let patched = if is_local || writer.dry_run == DryRun::Client {
            match serde_json::from_str(&text) {
                Ok(patch) => patch_locally(&target.object, kind, &patch).map_err(Failure::Text),
                Err(_) => Err("invalid JSON patch".into()),
            }
        } else {
            writer.patch(&target, kind, &text).await
        };
        let patched = match patched {
            Ok(patched) => patched,
            Err(failure) if failure.has_reason("UnsupportedMediaType") => {
                let api_version = target.resource.api_version();
                let name = &target.resource.kind;
                failures.push(Failure::Text(format!(
                    "{} is not supported by {api_version}, Kind={name}: {}",
                    kind.content_type(),
                    failure.text()
                )));
                continue;
            }
            Err(failure) => {
                failures.push(failure);
                continue;
            }
        };
        if !is_local && writer.dry_run == DryRun::None {
            context.patch_change_cause(&target).await?;
        }
        let done = if patched == target.object { "patched (no change)" } else { "patched" };
        let operation = format!("{done}{}", writer.dry_run.suffix());
        Printer::new(context, &operation).await?.print(context, &patched).await?;
    }
    aggregate(failures)
}

/// Converts YAML to JSON. Text that starts with `{` is passed through, even if it is malformed.
fn yaml_to_json(text: &str) -> Result<String, String> {
    if text.trim_start().starts_with('{') {
        return Ok(text.to_string());
    }
    let value: Value = apimachinery::yaml::read(text)?;
    Ok(apimachinery::json::marshal(&value))
}
