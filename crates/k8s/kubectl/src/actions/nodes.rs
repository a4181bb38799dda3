//! `cordon`, `uncordon` and `drain`: mark a node unschedulable and evict its pods.
//!
//! Left out: concurrent eviction. Pods are evicted one at a time.

use apimachinery::{ResourceExt, Value};
use golang::url::query_escape;
use serde_json::json;

use super::change::send_patch;
use crate::client::Request;
use crate::context::{Context, DryRun};
use crate::describe::{Describer, controller_ref, parse_unix_s};
use crate::failure::{Failure, Outcome, aggregate};
use crate::output::Printer;
use crate::targets::{Target, list};
use apimachinery::field_path::get_or_insert;

const SECOND_US: u64 = 1_000_000;

pub(super) async fn cordon(context: &Context) -> Outcome {
    let nodes = find_nodes(context).await?;
    set_unschedulable(context, &nodes, true).await
}

pub(super) async fn uncordon(context: &Context) -> Outcome {
    let nodes = find_nodes(context).await?;
    set_unschedulable(context, &nodes, false).await
}

async fn find_nodes(context: &Context) -> Outcome<Vec<Target>> {
    let selector = context.flags.text("selector");
    if context.args.is_empty() && selector.is_empty() {
        let name = context.path.rsplit(' ').next().unwrap_or_default();
        return Err(context.usage_error(format!("USAGE: {name} NODE [flags]")));
    }
    if !context.args.is_empty() && !selector.is_empty() {
        return Err(
            context.usage_error("error: cannot specify both a node name and a --selector option")
        );
    }
    let client = context.client().await?;
    let resource = client.resource_by_name(context, "nodes").await?;
    if !selector.is_empty() {
        return list(context, &resource, "").await;
    }
    let mut nodes = Vec::new();
    for word in &context.args {
        let name = word.strip_prefix("node/").unwrap_or(word).to_string();
        let mut node = Target { resource: resource.clone(), name, ..Target::default() };
        node.object = client.fetch_object(node.get_request()).await?;
        nodes.push(node);
    }
    Ok(nodes)
}

async fn print_result(context: &Context, object: &Value, done: &str, dry_run: DryRun) -> Outcome {
    let printer = Printer::new(context, &format!("{done}{}", dry_run.suffix())).await?;
    printer.print(context, object).await
}

async fn set_unschedulable(context: &Context, nodes: &[Target], closes: bool) -> Outcome {
    let dry_run = context.dry_run().await?;
    let done = if closes { "cordoned" } else { "uncordoned" };
    for node in nodes {
        if (node.object["spec"]["unschedulable"] == true) == closes {
            print_result(context, &node.object, &format!("already {done}"), dry_run).await?;
            continue;
        }
        if dry_run != DryRun::Client {
            let mut changed = node.object.clone();
            match changed["spec"].as_object_mut() {
                Some(spec) if !closes => drop(spec.remove("unschedulable")),
                _ => *get_or_insert(&mut changed, &["spec", "unschedulable"]) = json!(true),
            }
            if let Err(failure) = send_patch(context, node, &changed, dry_run).await {
                let verb = done.trim_end_matches("ed");
                let name = &node.name;
                let why = failure.text();
                context.eprint(format!("error: unable to {verb} node \"{name}\": {why}\n")).await?;
                continue;
            }
        }
        print_result(context, &node.object, done, dry_run).await?;
    }
    Ok(())
}

pub(super) async fn drain(context: &Context) -> Outcome {
    let nodes = find_nodes(context).await?;
    set_unschedulable(context, &nodes, true).await?;
    let dry_run = context.dry_run().await?;
    let mut failures = Vec::new();
    let mut left = String::new();
    for node in &nodes {
        match drain_node(context, node, dry_run).await {
            Ok(()) => print_result(context, &node.object, "drained", dry_run).await?,
            Err(failure) => {
                let name = &node.name;
                let why = failure.text();
                let text = format!("unable to drain node \"{name}\" due to error: {why}");
                context.eprint(format!("error: {text}, continuing command...\n")).await?;
                left.push_str(&format!(" {name}\n"));
                failures.push(failure);
            }
        }
    }
    if failures.is_empty() {
        return Ok(());
    }
    context.eprint(format!("There are pending nodes to be drained:\n{left}")).await?;
    // kubectl reports an aggregate error even for a single failure, and aggregates have no `error:
    // ` prefix.
    let failures = match &mut failures[..] {
        [Failure::Aggregate(inner)] => std::mem::take(inner),
        _ => failures,
    };
    let lines = failures.iter().map(|failure| failure.standard_message() + "\n");
    context.eprint(lines.collect::<String>()).await?;
    Err(Failure::Silent(1))
}

/// The drain decision for a pod.
#[derive(Debug, PartialEq)]
enum DrainDecision {
    Remove,
    /// Removed, with a warning.
    RemoveWithWarning(&'static str),
    Skip,
    SkipWithWarning(&'static str),
    Block(String),
}

async fn drain_node(context: &Context, node: &Target, dry_run: DryRun) -> Outcome {
    let client = context.client().await?;
    let describer = Describer {
        api: client,
        now_s: i64::try_from(context.process.kernel.wall_us() / SECOND_US).unwrap_or(i64::MAX),
        shows_events: false,
        chunk_size: context.flags.int("chunk-size"),
    };
    let mut terms =
        format!("fieldSelector={}", query_escape(&format!("spec.nodeName={}", node.name)));
    let selector = context.flags.text("pod-selector");
    if !selector.is_empty() {
        terms += &format!("&labelSelector={}", query_escape(selector));
    }
    let mut going = Vec::new();
    let mut warnings = Vec::new();
    let mut faults = Vec::new();
    for pod in describer.list("/api/v1/pods", &terms).await? {
        let name = pod_name(&pod);
        match drain_decision(context, &pod, describer.now_s).await {
            DrainDecision::Remove => going.push(pod),
            DrainDecision::RemoveWithWarning(why) => {
                add_pod_reason(&mut warnings, why, name);
                going.push(pod);
            }
            DrainDecision::Skip => {}
            DrainDecision::SkipWithWarning(why) => add_pod_reason(&mut warnings, why, name),
            DrainDecision::Block(why) => add_pod_reason(&mut faults, &why, name),
        }
    }
    let format_notes = |notes: &[(String, Vec<String>)], prefix: &str| -> Vec<String> {
        notes.iter().map(|(why, pods)| format!("{prefix}{why}: {}", pods.join(", "))).collect()
    };
    let faults = format_notes(&faults, "cannot delete ").into_iter().map(Failure::Text).collect();
    aggregate(faults)?;
    if !warnings.is_empty() {
        context.eprint(format!("Warning: {}\n", format_notes(&warnings, "").join("; "))).await?;
    }
    let evicts = going.is_empty() || dry_run == DryRun::Client || can_evict(context).await?;
    for pod in &going {
        if evicts {
            context.print(format!("evicting pod {}{}\n", pod_name(pod), dry_run.suffix())).await?;
        }
        if dry_run != DryRun::Client {
            evict_or_delete(context, pod, dry_run, evicts).await?;
        }
    }
    if dry_run == DryRun::None {
        for pod in &going {
            wait_for_delete(context, pod, if evicts { "evicted" } else { "deleted" }).await?;
        }
    }
    Ok(())
}

/// Whether to use the eviction API. Otherwise pods are deleted, which bypasses disruption budgets.
async fn can_evict(context: &Context) -> Outcome<bool> {
    if context.flags.bool("disable-eviction") {
        return Ok(false);
    }
    let known = context.client().await?.fetch_object(Request::get("/api/v1")).await?;
    let mut known = known["resources"].items().iter();
    Ok(known.any(|one| one["name"] == "pods/eviction"))
}

fn pod_name(pod: &Value) -> String {
    let [namespace, name] = ["namespace", "name"].map(|field| pod.meta_text(field));
    format!("{namespace}/{name}")
}

fn add_pod_reason(notes: &mut Vec<(String, Vec<String>)>, why: &str, pod: String) {
    match notes.iter_mut().find(|(known, _)| known == why) {
        Some((_, pods)) => pods.push(pod),
        None => notes.push((why.into(), vec![pod])),
    }
}

async fn drain_decision(context: &Context, pod: &Value, now_s: i64) -> DrainDecision {
    let flags = &context.flags;
    let metadata = &pod["metadata"];
    let owner = controller_ref(pod);
    let has_ended = ["Succeeded", "Failed"].contains(&pod["status"]["phase"].text());
    let timeout_s = flags.int("skip-wait-for-delete-timeout");
    let deleted_s = parse_unix_s(&metadata["deletionTimestamp"]);
    if timeout_s > 0 && deleted_s.is_some_and(|then_s| now_s - then_s > timeout_s) {
        return DrainDecision::Skip;
    }
    if let Some(owner) = owner.filter(|owner| owner["kind"] == "DaemonSet" && !has_ended) {
        let namespace = metadata["namespace"].string();
        let name = owner["name"].string();
        let path = format!("/apis/apps/v1/namespaces/{namespace}/daemonsets/{name}");
        let known = match context.client().await {
            Ok(client) => client.fetch_object(Request::get(path)).await,
            Err(failure) => Err(failure),
        };
        return match known {
            Err(failure) if failure.has_reason("NotFound") && flags.bool("force") => {
                DrainDecision::RemoveWithWarning("deleting Pods of a DaemonSet that is gone")
            }
            Err(failure) => DrainDecision::Block(failure.text()),
            Ok(_) if flags.bool("ignore-daemonsets") => {
                DrainDecision::SkipWithWarning("ignoring DaemonSet-managed Pods")
            }
            Ok(_) => DrainDecision::Block(
                "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)".into(),
            ),
        };
    }
    if !metadata["annotations"]["kubernetes.io/config.mirror"].is_null() {
        return DrainDecision::Skip;
    }
    let volumes = pod["spec"]["volumes"].items();
    let has_data = !has_ended && volumes.iter().any(|volume| !volume["emptyDir"].is_null());
    if has_data && !flags.bool("delete-emptydir-data") {
        let why = "Pods with local storage (use --delete-emptydir-data to override)";
        return DrainDecision::Block(why.into());
    }
    // The last filter decides the outcome.
    match (owner.is_none() && !has_ended, flags.bool("force")) {
        (true, true) => {
            DrainDecision::RemoveWithWarning("deleting Pods that declare no controller")
        }
        (true, false) => {
            DrainDecision::Block("Pods that declare no controller (use --force to override)".into())
        }
        _ => DrainDecision::Remove,
    }
}

async fn evict_or_delete(context: &Context, pod: &Value, dry_run: DryRun, evicts: bool) -> Outcome {
    let [namespace, name] = ["namespace", "name"].map(|field| pod.meta_text(field));
    let mut options = json!({});
    let grace_s = context.flags.int("grace-period");
    if grace_s >= 0 {
        options["gracePeriodSeconds"] = json!(grace_s);
    }
    if dry_run == DryRun::Server {
        options["dryRun"] = json!(["All"]);
    }
    let path = format!("/api/v1/namespaces/{namespace}/pods/{name}");
    let eviction = json!({
        "apiVersion": "policy/v1",
        "kind": "Eviction",
        "metadata": {"name": name, "namespace": namespace},
        "deleteOptions": options,
    });
    loop {
        let request = if evicts {
            Request::with_body("POST", format!("{path}/eviction"), &eviction)
        } else {
            Request::with_body("DELETE", &path, &options)
        };
        let error_prefix = format!("error when evicting pods/\"{name}\" -n \"{namespace}\"");
        match context.client().await?.fetch_object(request).await {
            Ok(_) => return Ok(()),
            Err(failure) if failure.has_reason("NotFound") => return Ok(()),
            Err(failure) if !evicts => return Err(failure),
            Err(failure) if failure.has_reason("TooManyRequests") => {
                let why = failure.text();
                context.eprint(format!("{error_prefix} (will retry after 5s): {why}\n")).await?;
                context.process.kernel.sleep_us(5 * SECOND_US).await;
            }
            Err(failure) => {
                return Err(Failure::Text(format!("{error_prefix}: {}", failure.text())));
            }
        }
    }
}

/// Waits until the pod is deleted or replaced by one with the same name.
async fn wait_for_delete(context: &Context, pod: &Value, done: &str) -> Outcome {
    let full = pod_name(pod);
    let (namespace, name) = full.split_once('/').unwrap_or(("", &full));
    let path = format!("/api/v1/namespaces/{namespace}/pods/{name}");
    let timeout_ns = context.flags.duration_ns("timeout");
    let kernel = &context.process.kernel;
    let end_us = match u64::try_from(timeout_ns / 1_000) {
        Ok(us) if us > 0 => kernel.now_us().saturating_add(us),
        _ => u64::MAX,
    };
    loop {
        match context.client().await?.fetch_object(Request::get(path.clone())).await {
            Ok(now) if now["metadata"]["uid"] == pod["metadata"]["uid"] => {}
            Err(failure) if !failure.has_reason("NotFound") => return Err(failure),
            _ => return context.print(format!("pod/{name} {done}\n")).await,
        }
        if kernel.now_us() >= end_us {
            let timeout = golang::duration::format_ns(timeout_ns);
            return Err(Failure::Text(format!(
                "error when waiting for pod \"{name}\" in namespace \"{namespace}\" to terminate: global timeout \
                 reached: {timeout}"
            )));
        }
        kernel.sleep_us(SECOND_US).await;
    }
}
