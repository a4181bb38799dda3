//! `kubectl replace`.

use super::delete::DeleteOptions;
use super::raw;
use super::write::{Writer, save_config};
use crate::context::{Context, DryRun};
use crate::failure::{Outcome, aggregate};
use crate::manifests;
use crate::output::Printer;
use crate::targets::resolve_manifest;

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let writer = Writer::new(context).await?;
    let printer = Printer::new(context, &format!("replaced{}", writer.dry_run.suffix())).await?;
    let policy = DeleteOptions::propagation_policy(flags.text("cascade"))?;
    manifests::require(context)?;
    let (namespace, is_explicit) = context.namespace()?;
    let forces = flags.bool("force");
    if flags.int("grace-period") >= 0 && !forces {
        return Err("--grace-period must have --force specified".into());
    }
    if flags.duration_ns("timeout") != 0 && !forces {
        return Err("--timeout must have --force specified".into());
    }
    if forces && writer.dry_run != DryRun::None {
        return Err("--dry-run can not be used when --force is set".into());
    }
    if raw::is_requested(context) {
        return raw::send(context, "PUT").await;
    }
    let mut targets = Vec::new();
    let mut failures = Vec::new();
    for manifest in manifests::read(context, flags.text("validate") != "false").await? {
        match resolve_manifest(context, manifest, &namespace, is_explicit).await {
            Ok(target) => targets.push(target),
            Err(failure) => failures.push(failure),
        }
    }
    if forces {
        let deletion = DeleteOptions {
            dry_run: DryRun::None,
            grace: flags.int("grace-period"),
            policy,
            waits: true,
            timeout_ns: flags.duration_ns("timeout"),
            ignores_missing: true,
            shows_names: flags.text("output") == "name",
        };
        deletion.run(context, targets.clone(), Vec::new()).await?;
    }
    for mut target in targets {
        if flags.bool("save-config") {
            save_config(&mut target.object);
        }
        let replaced = match writer.dry_run {
            DryRun::Client => Ok(target.object.clone()),
            _ if forces => writer.create(&target).await,
            _ => writer.replace(&target).await,
        };
        match replaced {
            Ok(object) => printer.print(context, &object).await?,
            Err(failure) if forces => failures.push(failure),
            Err(failure) => failures.push(failure.with_source("replacing", &target.source)),
        }
    }
    aggregate(failures)
}
