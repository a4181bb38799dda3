//! `kubectl create`: creates objects from manifests, or from flags through a generator.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use super::raw;
use super::write::Writer;
pub(crate) use super::write::{LAST_APPLIED, save_config};
use crate::client::{Request, Resource};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, aggregate};
use crate::files::ProcessFiles;
use crate::generate::{Generator, GeneratorArgs};
use crate::manifests;
use crate::output::Printer;
use crate::targets::resolve_manifest;

pub(super) async fn run(context: &Context) -> Outcome {
    if !context.args.is_empty() {
        return Err(context.usage_error(format!("Unexpected args: [{}]", context.args.join(" "))));
    }
    let writer = Writer::new(context).await?;
    let dry_run = writer.dry_run;
    let printer = Printer::new(context, &format!("created{}", dry_run.suffix())).await?;
    manifests::require(context)?;
    if raw::is_requested(context) {
        if context.flags.bool("edit") {
            return Err(raw::conflicting_flag_error("--edit"));
        }
        if !context.flags.text("selector").is_empty() {
            return Err(raw::conflicting_flag_error("--selector (-l)"));
        }
        return raw::send(context, "POST").await;
    }
    if context.flags.bool("edit") {
        context.client().await?.discovery(context).await?;
        return Err(Failure::unsupported("create --edit"));
    }
    let (namespace, is_explicit) = context.namespace()?;
    let validates = context.flags.text("validate") != "false";
    let files = manifests::read(context, validates).await?;
    if files.is_empty() {
        return Err("no objects passed to create".into());
    }
    let mut failures = Vec::new();
    for manifest in files {
        let mut target = match resolve_manifest(context, manifest, &namespace, is_explicit).await {
            Ok(target) => target,
            Err(failure) => {
                failures.push(failure);
                continue;
            }
        };
        if context.flags.bool("save-config") {
            save_config(&mut target.object);
        }
        if dry_run != DryRun::Client {
            match writer.create(&target).await {
                Ok(object) => target.object = object,
                Err(failure) => {
                    failures.push(failure.with_source("creating", &target.source));
                    continue;
                }
            }
        }
        printer.print(context, &target.object).await?;
    }
    aggregate(failures)
}

pub(crate) async fn generate(context: &Context, generator: &Generator) -> Outcome {
    let writer = Writer::new(context).await?;
    let printer = Printer::new(context, &format!("created{}", writer.dry_run.suffix())).await?;
    let printer = printer.with_struct_order();
    let (namespace, is_explicit) = context.namespace()?;
    let files = ProcessFiles(&context.process);
    let args = GeneratorArgs {
        positional: &context.args,
        trailing: &context.trailing_args,
        flags: &context.flags,
        files: &files,
        namespace: is_explicit.then_some(namespace.as_str()),
    };
    let objects = (generator.generate)(&args)?;
    for mut object in objects {
        if generator.name == "job" && !context.flags.text("from").is_empty() {
            copy_cron_job_template(context, &namespace, &mut object).await?;
        }
        if context.flags.bool("save-config") {
            save_config(&mut object);
        }
        if writer.dry_run != DryRun::Client {
            let resource = Resource::from_builtin(&object);
            let namespace = object["metadata"]["namespace"].as_str().unwrap_or(&namespace);
            let created = writer.create_in_namespace(&resource, namespace, &object).await;
            object = created.map_err(|failure| wrap_create_error(generator.name, failure))?;
        }
        printer.print(context, &object).await?;
    }
    Ok(())
}

/// Fills a job from the template of the CronJob that `--from` names.
async fn copy_cron_job_template(context: &Context, namespace: &str, job: &mut Value) -> Outcome {
    let Some((kind, name)) = context.flags.text("from").split_once('/') else {
        return Err("from must be an existing cronjob".into());
    };
    let client = context.client().await?;
    let resource = client.resource_by_name(context, kind).await?;
    let cron = client.fetch_object(Request::get(resource.object_path(namespace, name))).await?;
    if cron["kind"] != "CronJob" {
        return Err(format!("unknown object type *v1.{}", cron["kind"].text()).into());
    }
    let template = &cron["spec"]["jobTemplate"];
    let meta = &mut job["metadata"];
    meta["annotations"] = json!({ "cronjob.kubernetes.io/instantiate": "manual" });
    for field in ["annotations", "labels"] {
        for (key, value) in template["metadata"][field].as_object().into_iter().flatten() {
            meta[field][key] = value.clone();
        }
    }
    meta["ownerReferences"] = json!([{
        "apiVersion": "batch/v1", "controller": true, "kind": "CronJob", "name": name, "uid": cron.uid(),
    }]);
    job["spec"] = template["spec"].clone();
    Ok(())
}

/// Most generators wrap the server's error in their own message.
fn wrap_create_error(name: &str, failure: Failure) -> Failure {
    let text = failure.text();
    match name.split_once(' ') {
        _ if name == "namespace" => failure,
        Some(("secret", _)) => Failure::Text(format!("failed to create secret {text}")),
        Some(("service", kind)) => {
            let kind = match kind {
                "clusterip" => "ClusterIP",
                "nodeport" => "NodePort",
                "loadbalancer" => "LoadBalancer",
                _ => "ExternalName",
            };
            Failure::Text(format!("failed to create {kind} service: {text}"))
        }
        _ if name == "poddisruptionbudget" => {
            Failure::Text(format!("failed to create poddisruptionbudgets: {text}"))
        }
        _ => Failure::Text(format!("failed to create {name}: {text}")),
    }
}
