//! `kubectl rollout`: inspects, controls and undoes a workload's rollouts.

use apimachinery::Value;
use golang::tabwriter::Columns;
use proto::http::Header;
use serde_json::json;

use super::change::{find_targets, send_patch};
use super::revisions::{CAUSE, Revision, list_revisions};
use super::rollout_status::status_message;
use crate::client::{Request, encode_query};
use crate::commands::create::LAST_APPLIED;
use crate::commands::waiting::{ObjectWatch, with_timeout};
use crate::context::{Context, DryRun};
use crate::describe::{Description, template_without_hash, write_template};
use crate::failure::{Failure, Outcome, aggregate};
use crate::manifests;
use crate::output::Printer;
use crate::targets::Target;
use apimachinery::field_path::get_or_insert;

async fn find_workloads(context: &Context) -> Outcome<Vec<Target>> {
    if context.args.is_empty() && !manifests::are_given(context) {
        return Err("required resource not specified".into());
    }
    let targets = find_targets(context, &context.args).await?;
    if targets.is_empty() {
        let (namespace, _) = context.namespace()?;
        context.eprint(format!("No resources found in {namespace} namespace.\n")).await?;
    }
    Ok(targets)
}

/// An error prefixed with the object, such as `deployments.apps "web"`.
fn target_error(target: &Target, why: &str) -> Failure {
    Failure::Text(format!("error: {} \"{}\" {why}", target.resource.full_name(), target.name))
}

/// Describes a pod template with unaligned tabs, as `rollout` prints it.
fn describe_template(of: &Value) -> String {
    let mut page = Description::default();
    write_template(&mut page, of);
    page.into_unaligned()
}

pub(super) async fn history(context: &Context) -> Outcome {
    let revision = context.flags.int("revision");
    if revision < 0 {
        return Err(Failure::Text(format!("revision must be a positive integer: {revision}")));
    }
    for target in find_workloads(context).await? {
        let mut revisions = list_revisions(context, &target).await?;
        if !context.flags.text("output").is_empty() {
            let printer = Printer::new(context, "").await?.with_struct_order();
            if revision > 0 {
                let set =
                    revisions.get(&revision).ok_or("unable to find the specified revision")?;
                printer.print(context, &set.object).await?;
            } else {
                for set in revisions.values() {
                    printer.print(context, &set.object).await?;
                }
            }
            continue;
        }
        let text = if revisions.is_empty() {
            "\nNo rollout history found.".into()
        } else if revision > 0 {
            let one = revisions.get_mut(&revision);
            let one = one.ok_or("unable to find the specified revision")?;
            let template = get_or_insert(&mut one.object, &["spec", "template"]);
            if one.patch.is_none() && !one.cause.is_empty() {
                *get_or_insert(template, &["metadata", "annotations", CAUSE]) = json!(one.cause);
            }
            format!("with revision #{revision}\n{}", describe_template(template))
        } else {
            let rows = revisions.iter().map(|(revision, one)| {
                let cause = if one.cause.is_empty() { "<none>" } else { &one.cause };
                format!("{revision}\t{cause}\n")
            });
            let table = format!("REVISION\tCHANGE-CAUSE\n{}", rows.collect::<String>());
            format!("\n{}", Columns::new(0, 2).align(&table))
        };
        Printer::new(context, &text).await?.print(context, &target.object).await?;
    }
    Ok(())
}

pub(super) async fn undo(context: &Context) -> Outcome {
    let to = context.flags.int("to-revision");
    let dry_run = context.dry_run().await?;
    for target in find_workloads(context).await? {
        if !target.object["metadata"]["annotations"][LAST_APPLIED].is_null() {
            let name = format!("{}/{}", target.resource.kind_name(), target.name);
            context
                .eprint(format!(
                    "Warning: resource {name} was previously managed with 'kubectl apply'. Rolling back will not \
                     update the {LAST_APPLIED} annotation, which may cause unexpected behavior on future 'kubectl \
                     apply' operations. Consider using 'kubectl apply' with your previous configuration file \
                     instead.\n"
                ))
                .await?;
        }
        let done = roll_back(context, &target, to, dry_run).await?;
        let printer = Printer::new(context, &format!("{done}{}", dry_run.suffix())).await?;
        printer.print(context, &target.object).await?;
    }
    Ok(())
}

/// Restores the pod template of an earlier revision. Returns the result message.
async fn roll_back(
    context: &Context,
    target: &Target,
    to: i64,
    dry_run: DryRun,
) -> Outcome<String> {
    let mut revisions = list_revisions(context, target).await?;
    let missing = || Failure::Text(format!("unable to find specified revision {to} in history"));
    let is_deployment = target.resource.kind == "Deployment";
    let Revision { object: mut set, patch, .. } = if to == 0 {
        // The last revision is the current one.
        revisions.pop_last();
        let last = revisions.pop_last().map(|(_, one)| one);
        last.ok_or_else(|| {
            if is_deployment {
                format!("no rollout history found for deployment \"{}\"", target.name)
            } else {
                "no last revision to roll back to".into()
            }
        })?
    } else {
        revisions.remove(&to).ok_or_else(missing)?
    };
    if dry_run == DryRun::Client {
        let will = if is_deployment { "" } else { "will roll back to " };
        return Ok(format!("{will}{}", describe_template(&set["spec"]["template"])));
    }
    let object = &target.object;
    if is_deployment && object["spec"]["paused"] == true {
        return Err("you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try \
                    again"
            .into());
    }
    if template_without_hash(&set) == template_without_hash(object) {
        return Ok(format!("skipped rollback (current template already matches revision {to})"));
    }
    if let Some(patch) = patch {
        return apply_rollback_patch(context, target, to, dry_run, &patch, "strategic-merge-patch")
            .await;
    }
    if let Some(labels) =
        get_or_insert(&mut set, &["spec", "template", "metadata", "labels"]).as_object_mut()
    {
        labels.remove("pod-template-hash");
    }
    // These annotations belong to the deployment and are not taken from the replica set.
    let is_own = |name: &str| {
        [LAST_APPLIED, "deprecated.deployment.rollback.to"].contains(&name)
            || name.starts_with("deployment.kubernetes.io/")
    };
    let mut annotations = serde_json::Map::new();
    for (from, owns) in [(object, true), (&set, false)] {
        let all = from["metadata"]["annotations"].as_object().into_iter().flatten();
        let taken = all.filter(|(name, _)| is_own(name) == owns);
        annotations.extend(taken.map(|(name, value)| (name.clone(), value.clone())));
    }
    let patch = json!([
        {"op": "replace", "path": "/spec/template", "value": set["spec"]["template"]},
        {"op": "replace", "path": "/metadata/annotations", "value": annotations},
    ]);
    apply_rollback_patch(context, target, to, dry_run, &patch, "json-patch").await
}

async fn apply_rollback_patch(
    context: &Context,
    target: &Target,
    to: i64,
    dry_run: DryRun,
    patch: &Value,
    way: &str,
) -> Outcome<String> {
    let query = encode_query(&[("dryRun", if dry_run == DryRun::Server { "All" } else { "" })]);
    let mut request = Request::with_body("PATCH", format!("{}{query}", target.path()), patch);
    request.headers = vec![Header::new("Content-Type", format!("application/{way}+json"))];
    match context.client().await?.fetch_object(request.with_subject(target.error_subject())).await {
        Ok(_) => Ok("rolled back".into()),
        Err(failure) => {
            Err(Failure::Text(format!("failed restoring revision {to}: {}", failure.text())))
        }
    }
}

pub(super) async fn pause(context: &Context) -> Outcome {
    patch_workloads(context, "paused", |object| {
        if object["spec"]["paused"] == true {
            Err("is already paused")
        } else {
            *get_or_insert(object, &["spec", "paused"]) = json!(true);
            Ok(())
        }
    })
    .await
}

pub(super) async fn resume(context: &Context) -> Outcome {
    patch_workloads(context, "resumed", |object| match object["spec"].as_object_mut() {
        Some(spec) if spec.get("paused") == Some(&json!(true)) => {
            spec.remove("paused");
            Ok(())
        }
        _ => Err("is not paused"),
    })
    .await
}

pub(super) async fn restart(context: &Context) -> Outcome {
    let now = golang::time::format_iso8601_ms(context.process.kernel.wall_us());
    let now = format!("{}Z", &now[..19]);
    patch_workloads(context, "restarted", |object| {
        if object["spec"]["paused"] == true {
            return Err("can't restart paused deployment (run rollout resume first)");
        }
        let annotations = ["spec", "template", "metadata", "annotations"];
        *get_or_insert(
            get_or_insert(object, &annotations),
            &["kubectl.kubernetes.io/restartedAt"],
        ) = json!(now);
        Ok(())
    })
    .await
}

async fn patch_workloads(
    context: &Context,
    done: &str,
    edit: impl Fn(&mut Value) -> Result<(), &'static str>,
) -> Outcome {
    let mut failures = Vec::new();
    let printer = Printer::new(context, done).await?;
    for target in find_workloads(context).await? {
        let kind = &target.resource.kind[..];
        let mut changed = target.object.clone();
        let is_supported = match done {
            "restarted" => ["Deployment", "DaemonSet", "StatefulSet"].contains(&kind),
            _ => kind == "Deployment",
        };
        let verb = match done {
            "paused" => "pausing",
            "resumed" => "resuming",
            _ => "restarting",
        };
        if !is_supported {
            failures.push(target_error(&target, &format!("{verb} is not supported")));
        } else if let Err(why) = edit(&mut changed) {
            failures.push(target_error(&target, why));
        } else {
            match send_patch(context, &target, &changed, DryRun::None).await {
                Ok(object) => printer.print(context, &object).await?,
                Err(failure) => {
                    failures.push(Failure::Text(format!("failed to patch: {}", failure.text())));
                }
            }
        }
    }
    aggregate(failures)
}

pub(super) async fn status(context: &Context) -> Outcome {
    let revision = context.flags.int("revision");
    if revision < 0 {
        return Err(Failure::Text(format!("revision must be a positive integer: {revision}")));
    }
    for target in find_workloads(context).await? {
        let (text, mut is_done) = status_message(&target.object, revision)?;
        context.print(text).await?;
        is_done |= !context.flags.bool("watch");
        if !is_done {
            watch_status(context, &target, revision).await?;
        }
    }
    Ok(())
}

/// Prints each status change until the rollout completes or `--timeout` expires.
async fn watch_status(context: &Context, target: &Target, revision: i64) -> Outcome {
    let timeout_us = match u64::try_from(context.flags.duration_ns("timeout") / 1_000) {
        Ok(us) if us > 0 => us,
        _ => u64::MAX,
    };
    let printing = async {
        let mut watch = ObjectWatch::new(context, target, &target.object);
        while let Some(object) = watch.next().await? {
            let (text, is_done) = status_message(&object, revision)?;
            context.print(text).await?;
            if is_done {
                return Ok(());
            }
        }
        Err("object has been deleted".into())
    };
    let outcome = with_timeout(context, timeout_us, printing).await;
    outcome.unwrap_or_else(|| Err("timed out waiting for the condition".into()))
}
