//! `kubectl scale`.

use apimachinery::ResourceExt;
use serde_json::json;

use super::waiting::timeout_or_week_us;
use super::write::Writer;
use crate::client::{Request, encode_query};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, aggregate};
use crate::output::Printer;
use crate::targets::{ArgRules, Target, find};
use apimachinery::field_path::get_or_insert;

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let writer = Writer::new(context).await?;
    let printer = Printer::new(context, &format!("scaled{}", writer.dry_run.suffix())).await?;
    context.namespace()?;
    if flags.int("replicas") < 0 {
        return Err(
            "The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0"
                .into(),
        );
    }
    if flags.int("current-replicas") < -1 {
        return Err("The --current-replicas must specify an integer of -1 or greater".into());
    }
    let rules = ArgRules { allows_bare_kind: flags.bool("all"), ..ArgRules::default() };
    let found = find(context, rules, true).await?;
    if !flags.text("resource-version").is_empty() && found.targets.len() > 1 {
        return Err("cannot use --resource-version with multiple resources".into());
    }
    if found.targets.is_empty() {
        aggregate(found.failures)?;
        return Err("no objects passed to scale".into());
    }
    for mut target in found.targets {
        if writer.dry_run != DryRun::Client {
            scale(context, &target, writer.dry_run).await?;
            context.patch_change_cause(&target).await?;
        }
        *get_or_insert(&mut target.object, &["spec", "replicas"]) = flags.int("replicas").into();
        printer.print(context, &target.object).await?;
    }
    aggregate(found.failures)
}

async fn scale(context: &Context, target: &Target, dry_run: DryRun) -> Outcome {
    let flags = &context.flags;
    let client = context.client().await?;
    let wanted = flags.int("replicas");
    let path = format!("{}/scale", target.path());
    let dry_run = encode_query(&[("dryRun", if dry_run == DryRun::Server { "All" } else { "" })]);
    let current = flags.int("current-replicas");
    let version = flags.text("resource-version");
    if current == -1 && version.is_empty() {
        let patch = json!({"spec": {"replicas": wanted}});
        let mut request = Request::with_body("PATCH", format!("{path}{dry_run}"), &patch);
        request.headers[0].value = "application/merge-patch+json".into();
        client.fetch_object(request.with_subject(target.error_subject())).await?;
    } else {
        let mut scale =
            client.fetch_object(Request::get(&path).with_subject(target.error_subject())).await?;
        let current_replicas = scale["spec"]["replicas"].int();
        if current != -1 && current != current_replicas {
            return Err(Failure::Text(format!(
                "Expected replicas to be {current}, was {current_replicas}"
            )));
        }
        let current_replicas = scale["metadata"]["resourceVersion"].string();
        if !version.is_empty() && version != current_replicas {
            return Err(Failure::Text(format!(
                "Expected resource version to be {version}, was {current_replicas}"
            )));
        }
        *get_or_insert(&mut scale, &["spec", "replicas"]) = wanted.into();
        let request = Request::with_body("PUT", format!("{path}{dry_run}"), &scale);
        client.fetch_object(request.with_subject(target.error_subject())).await?;
    }
    if flags.duration_ns("timeout") == 0 || !dry_run.is_empty() {
        return Ok(());
    }
    let until_us =
        context.process.kernel.now_us() + timeout_or_week_us(flags.duration_ns("timeout"));
    loop {
        let scale = client.fetch_object(Request::get(&path)).await?;
        let is_there = scale["status"]["replicas"].int() == wanted;
        if scale["spec"]["replicas"].as_i64() != Some(wanted) || is_there {
            return Ok(());
        }
        if context.process.kernel.now_us() >= until_us {
            let name = &target.name;
            return Err(Failure::Text(format!("timed out waiting for \"{name}\" to be synced")));
        }
        context.process.kernel.sleep_us(1_000_000).await;
    }
}
