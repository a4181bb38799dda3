//! `kubectl top`: CPU and memory usage of nodes and pods, if the server has the metrics API. Left
//! out: `--containers`, `--sum`, `--show-swap`, `--field-selector`.

use apimachinery::{ResourceExt, Value};
use golang::tabwriter::Columns;

use crate::client::{Request, encode_query};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::quantity::Quantity;

pub(super) async fn node(context: &Context) -> Outcome {
    let measured = fetch_metrics(context, "nodes", "").await?;
    if measured.is_empty() {
        return Err("metrics not available yet".into());
    }
    let client = context.client().await?;
    let total = if context.flags.bool("show-capacity") { "capacity" } else { "allocatable" };
    let mut text = format_header(context, "NAME\tCPU(cores)\tCPU(%)\tMEMORY(bytes)\tMEMORY(%)\t\n");
    for one in measured {
        let name = one.name();
        let node = client.fetch_object(Request::get(format!("/api/v1/nodes/{name}"))).await?;
        let share = |resource: &str| {
            let used = parse_quantity(&one["usage"][resource]).map_or(0, |amount| amount.milli());
            let total =
                parse_quantity(&node["status"][total][resource]).map_or(0, |amount| amount.milli());
            if total == 0 { 0 } else { used * 100 / total }
        };
        let (cpu, memory) = format_total_usage(&[&one["usage"]]);
        text.push_str(&format!(
            "{name}\t{cpu}\t{}%\t{memory}\t{}%\t\n",
            share("cpu"),
            share("memory")
        ));
    }
    context.print(Columns::new(6, 3).align(&text)).await
}

pub(super) async fn pod(context: &Context) -> Outcome {
    let flags = &context.flags;
    for flag in ["containers", "sum", "show-swap"] {
        if flags.bool(flag) {
            return Err(Failure::unsupported(format!("top pod --{flag}")));
        }
    }
    let (namespace, _) = context.namespace()?;
    let is_everywhere = flags.bool("all-namespaces");
    let scope = if is_everywhere { String::new() } else { format!("namespaces/{namespace}/") };
    let measured = fetch_metrics(context, "pods", &scope).await?;
    if measured.is_empty() {
        let place = if is_everywhere { "".into() } else { format!(" in {namespace} namespace.") };
        return context.eprint(format!("No resources found{place}\n")).await;
    }
    let column = if is_everywhere { "NAMESPACE\t" } else { "" };
    let mut text = format_header(context, &format!("{column}NAME\tCPU(cores)\tMEMORY(bytes)\t\n"));
    for one in measured {
        let field = |name: &str| one["metadata"][name].string();
        let place = if is_everywhere { field("namespace") + "\t" } else { String::new() };
        let containers = one["containers"].items().iter();
        let uses: Vec<&Value> = containers.map(|container| &container["usage"]).collect();
        let (cpu, memory) = format_total_usage(&uses);
        text.push_str(&format!("{place}{}\t{cpu}\t{memory}\t\n", field("name")));
    }
    context.print(Columns::new(6, 3).align(&text)).await
}

fn format_header(context: &Context, names: &str) -> String {
    if context.flags.bool("no-headers") { String::new() } else { names.into() }
}

/// The metrics API's items, sorted by name or by `--sort-by`.
async fn fetch_metrics(context: &Context, kind: &str, scope: &str) -> Outcome<Vec<Value>> {
    let flags = &context.flags;
    let sort_by = flags.text("sort-by");
    if !["", "cpu", "memory"].contains(&sort_by) {
        return Err("--sort-by accepts only cpu or memory".into());
    }
    let selector = flags.text("selector");
    if !context.args.is_empty() && !selector.is_empty() {
        let selector_name = if kind == "nodes" { "--selector" } else { "selector" };
        return Err(format!("only one of NAME or {selector_name} can be provided").into());
    }
    let client = context.client().await?;
    let discovery = client.discover(context, 0).await?;
    let metrics = discovery.groups.iter().find(|group| group.name == "metrics.k8s.io");
    let Some(version) = metrics.map(|group| &group.preferred) else {
        return Err("Metrics API not available".into());
    };
    let path = format!("/apis/metrics.k8s.io/{version}/{scope}{kind}");
    let mut all = match &context.args[..] {
        [] => {
            let path = format!("{path}{}", encode_query(&[("labelSelector", selector)]));
            let mut list = client.fetch_object(Request::get(path)).await?;
            std::mem::take(list["items"].as_array_mut().unwrap_or(&mut Vec::new()))
        }
        [name] => vec![client.fetch_object(Request::get(format!("{path}/{name}"))).await?],
        _ => {
            return Err(
                context.usage_error(format!("{} [NAME | -l label]", kind.trim_end_matches('s')))
            );
        }
    };
    let used = |one: &Value| {
        let containers = one["containers"].items().iter();
        let uses = containers.map(|container| &container["usage"]).chain([&one["usage"]]);
        uses.filter_map(|usage| parse_quantity(&usage[sort_by]))
            .map(|amount| amount.milli())
            .sum::<i128>()
    };
    let name = |one: &Value| {
        let field = |name: &str| one["metadata"][name].string();
        (field("namespace"), field("name"))
    };
    all.sort_by_key(|one| (std::cmp::Reverse(used(one)), name(one)));
    Ok(all)
}

fn parse_quantity(value: &Value) -> Option<Quantity> {
    Quantity::parse(value.as_str()?).ok()
}

/// Total CPU and memory usage, formatted.
fn format_total_usage(uses: &[&Value]) -> (String, String) {
    let sum = |resource: &str| {
        let amounts = uses.iter().filter_map(|usage| parse_quantity(&usage[resource]));
        amounts.map(|amount| amount.milli()).sum::<i128>()
    };
    (format!("{}m", sum("cpu")), format!("{}Mi", sum("memory") / 1000 / (1024 * 1024)))
}
