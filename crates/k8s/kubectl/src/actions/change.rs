//! Finds and patches objects for `rollout`, `set` and the node commands (`set.CalculatePatches`).

use apimachinery::{ResourceExt, Value, kinds, strategic};
use proto::http::Header;

use crate::client::{Request, encode_query};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, aggregate};
use crate::output::Printer;
use crate::targets::{ArgRules, Target, find_local, find_with_args};
use apimachinery::field_path::get_or_insert;

const LOCAL: &str = "error: you must specify resources by --filename when --local is set.\n\
                     Example resource specifications include:\n   '-f rsrc.yaml'\n   '--filename=rsrc.json'";

/// Fetches the objects that the arguments name, or reads them from files with `--local`.
pub(super) async fn find_targets(context: &Context, words: &[String]) -> Outcome<Vec<Target>> {
    let found = if context.flags.bool("local") {
        if !words.is_empty() {
            return Err(LOCAL.into());
        }
        find_local(context).await?
    } else {
        let allows_bare_kind = context.path.starts_with("kubectl rollout ");
        find_with_args(context, words, ArgRules { allows_bare_kind, ..ArgRules::default() }, true)
            .await?
    };
    aggregate(found.failures)?;
    Ok(found.targets)
}

/// Sends the changes as a patch and returns the server's updated object.
pub(super) async fn send_patch(
    context: &Context,
    target: &Target,
    changed: &Value,
    dry_run: DryRun,
) -> Outcome<Value> {
    let object = &target.object;
    let [version, name] = ["apiVersion", "kind"].map(|field| object[field].as_str());
    let kind = kinds::find_kind(version.unwrap_or_default(), name.unwrap_or_default());
    let (patch, way) = match kind {
        Some(kind) => (strategic::diff(kind, object, changed)?, "strategic-merge-patch"),
        None => (apimachinery::patch::diff(object, changed), "merge-patch"),
    };
    let query = encode_query(&[
        ("dryRun", if dry_run == DryRun::Server { "All" } else { "" }),
        ("fieldManager", context.flags.text("field-manager")),
    ]);
    let mut request = Request::with_body("PATCH", format!("{}{query}", target.path()), &patch);
    request.headers = vec![Header::new("Content-Type", format!("application/{way}+json"))];
    context.client().await?.fetch_object(request.with_subject(target.error_subject())).await
}

/// Modifies an object in place, or fails.
pub(super) type Edit<'a> = dyn Fn(&mut Value) -> Result<(), Failure> + 'a;

/// Edits each object, sends the patch and prints the result. `refused` prefixes errors from the
/// server.
pub(super) async fn edit_and_patch(
    context: &Context,
    targets: Vec<Target>,
    done: &str,
    refused: &str,
    edit: &Edit<'_>,
) -> Outcome {
    let dry_run = context.dry_run().await?;
    let is_local = context.flags.bool("local");
    if is_local && dry_run == DryRun::Server {
        return Err(
            "cannot specify --local and --dry-run=server - did you mean --dry-run=client?".into()
        );
    }
    let printer =
        Printer::new(context, &format!("{done}{}", dry_run.suffix())).await?.with_struct_order();
    let mut failures = Vec::new();
    for target in targets {
        let mut changed = target.object.clone();
        if let Err(failure) = edit(&mut changed) {
            // Prefix errors about a whole object with its name, except for `set selector`.
            let text = failure.text();
            let should_print = done == "selector updated"
                || text.starts_with("error: ")
                || matches!(failure, Failure::Aggregate(_));
            failures.push(if should_print {
                failure
            } else {
                let kinds = &target.resource.name;
                let name = &target.name;
                Failure::Text(format!("error: {kinds}/{name} {text}"))
            });
        }
        if changed == target.object {
            continue;
        }
        context.record_change_cause(&mut changed);
        if is_local || dry_run == DryRun::Client {
            printer.print(context, &changed).await?;
            continue;
        }
        match send_patch(context, &target, &changed, dry_run).await {
            Ok(object) => printer.print(context, &object).await?,
            Err(failure) => failures.push(Failure::Text(format!("{refused} {}", failure.text()))),
        }
    }
    aggregate(failures)
}

/// The pod spec of a pod or workload.
pub(super) fn pod_spec(object: &mut Value) -> Result<&mut Value, Failure> {
    let path: &[&str] = match object["kind"].text() {
        "Pod" => &["spec"],
        "CronJob" => &["spec", "jobTemplate", "spec", "template", "spec"],
        "Deployment"
        | "DaemonSet"
        | "ReplicaSet"
        | "StatefulSet"
        | "Job"
        | "ReplicationController" => &["spec", "template", "spec"],
        kind => {
            return Err(Failure::Text(format!(
                "the object is not a pod or does not have a pod template: *v1.{kind}"
            )));
        }
    };
    Ok(get_or_insert(object, path))
}
