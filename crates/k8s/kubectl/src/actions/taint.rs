//! `kubectl taint`: adds and removes node taints.

use apimachinery::selector::names;
use apimachinery::{ResourceExt, Value};
use serde_json::json;

use super::change::send_patch;
use crate::context::{Context, DryRun};
use crate::describe::format_taint;
use crate::failure::{Failure, Outcome, aggregate};
use crate::output::Printer;
use crate::targets::{Target, list};

/// The taints to add and to remove.
#[derive(Debug, Default, PartialEq)]
struct Changes {
    add: Vec<Value>,
    remove: Vec<Value>,
}

pub(super) async fn run(context: &Context) -> Outcome {
    let is_taint = |word: &String| word.contains(['=', ':']) || word.ends_with('-');
    let at = context.args.iter().position(is_taint).unwrap_or(context.args.len());
    let (resources, specs) = context.args.split_at(at);
    if let Some(word) = specs.iter().find(|word| !is_taint(word)) {
        return Err(Failure::Text(format!(
            "all resources must be specified before taint changes: {word}"
        )));
    }
    let Some((kind, names)) = resources.split_first() else {
        return Err("one or more resources must be specified as <resource> <name>".into());
    };
    if specs.is_empty() {
        return Err("at least one taint update is required".into());
    }
    let changes = parse(specs).map_err(|why| context.usage_error(why))?;
    let client = context.client().await?;
    let resource = client.resource_by_name(context, kind).await?;
    if resource.kind != "Node" {
        let kind = kind.to_lowercase();
        return Err(Failure::Text(format!(
            "invalid resource type {kind}, only node types are supported"
        )));
    }
    changes.check()?;
    let selects = context.flags.bool("all") || !context.flags.text("selector").is_empty();
    let targets = if selects {
        list(context, &resource, "").await?
    } else if names.is_empty() {
        return Err(
            "at least one resource name must be specified since 'all' parameter is not set".into(),
        );
    } else {
        let mut targets = Vec::new();
        for name in names {
            let mut target =
                Target { resource: resource.clone(), name: name.clone(), ..Target::default() };
            target.object = client.fetch_object(target.get_request()).await?;
            targets.push(target);
        }
        targets
    };
    let dry_run = context.dry_run().await?;
    for target in targets {
        let mut changed = target.object.clone();
        let done = changes.apply(&mut changed, context.flags.bool("overwrite"))?;
        // Like the real kubectl, print no dry-run suffix.
        let printer = Printer::new(context, done).await?.with_struct_order();
        if dry_run != DryRun::Client {
            changed = send_patch(context, &target, &changed, dry_run).await?;
        }
        printer.print(context, &changed).await?;
    }
    Ok(())
}

fn parse(specs: &[String]) -> Result<Changes, String> {
    let mut changes = Changes::default();
    for spec in specs {
        if let Some(spec) = spec.strip_suffix('-') {
            changes.remove.push(parse_taint(spec)?);
            continue;
        }
        let new = parse_taint(spec)?;
        if new["effect"].is_null() {
            return Err(format!("invalid taint spec: {spec}"));
        }
        if changes.add.iter().any(|known| is_same_taint(known, &new)) {
            let text = |field: &str| new[field].string();
            let shown = format!("{{{} {} {} <nil>}}", text("key"), text("value"), text("effect"));
            return Err(format!("duplicated taints with the same key and effect: {shown}"));
        }
        changes.add.push(new);
    }
    Ok(changes)
}

/// `key[=value][:effect]`
fn parse_taint(spec: &str) -> Result<Value, String> {
    let fault = || format!("invalid taint spec: {spec}");
    let named = |taint: Value| {
        let text = |field: &str| taint[field].text();
        let mut faults = names::validate_label_value(text("value"));
        if faults.is_empty() {
            faults = names::validate_label_key(text("key"));
        }
        if faults.is_empty() {
            Ok(taint)
        } else {
            Err(format!("{}, {}", fault(), faults.join("; ")))
        }
    };
    let (pair, effect) = match spec.split(':').collect::<Vec<_>>()[..] {
        [key] => return named(json!({"key": key})),
        [pair, effect] => (pair, effect),
        _ => return Err(fault()),
    };
    if !["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect) {
        return Err(format!("invalid taint effect: {effect}, unsupported taint effect"));
    }
    match pair.split('=').collect::<Vec<_>>()[..] {
        [key] | [key, ""] => named(json!({"key": key, "effect": effect})),
        [key, value] => named(json!({"key": key, "value": value, "effect": effect})),
        _ => Err(fault()),
    }
}

fn is_same_taint(one: &Value, other: &Value) -> bool {
    one["key"] == other["key"] && one["effect"] == other["effect"]
}

impl Changes {
    fn check(&self) -> Outcome {
        let mut conflicts = Vec::new();
        for new in &self.add {
            for old in self.remove.iter().filter(|old| old["key"] == new["key"]) {
                if old["effect"].is_null() || old["effect"] == new["effect"] {
                    let text = |field: &str| old[field].string();
                    conflicts.push(format!("{}={}", text("key"), text("effect")));
                }
            }
        }
        if conflicts.is_empty() {
            Ok(())
        } else {
            Err(Failure::Text(format!(
                "can not both modify and remove the following taint(s) in the same command: {}",
                conflicts.join(", ")
            )))
        }
    }

    /// Updates a node's taints and returns the verb to print.
    fn apply(&self, node: &mut Value, overwrites: bool) -> Outcome<&'static str> {
        let old = node["spec"]["taints"].items().to_vec();
        let is_old = |new: &&Value| old.iter().any(|old| is_same_taint(old, new));
        let known: Vec<&str> =
            self.add.iter().filter(is_old).filter_map(|new| new["key"].as_str()).collect();
        if !overwrites && !known.is_empty() {
            return Err(Failure::Text(format!(
                "node {} already has {} taint(s) with same effect(s) and --overwrite is false",
                node.name(),
                known.join(",")
            )));
        }
        let mut taints = self.add.clone();
        taints.extend(
            old.iter().filter(|old| !self.add.iter().any(|new| is_same_taint(old, new))).cloned(),
        );
        let is_more = taints.len() != old.len();
        let mut is_less = false;
        let mut faults = Vec::new();
        for gone in &self.remove {
            let count = taints.len();
            taints.retain(|one| {
                if gone["effect"].is_null() {
                    one["key"] != gone["key"]
                } else {
                    !is_same_taint(one, gone)
                }
            });
            is_less = taints.len() != count;
            if !is_less {
                let gone = golang::quote::quote(format_taint(gone).as_bytes());
                faults.push(format!("taint {gone} not found"));
            }
        }
        aggregate(faults.into_iter().map(Failure::Text).collect())?;
        if let Some(spec) = node["spec"].as_object_mut() {
            if taints.is_empty() {
                spec.remove("taints")
            } else {
                spec.insert("taints".into(), Value::Array(taints))
            };
        }
        Ok(match (is_more, is_less) {
            _ if overwrites => "modified",
            (true, true) => "modified",
            (true, false) => "tainted",
            _ => "untainted",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn apply_taints(specs: &[&str], node: &mut Value) -> Result<&'static str, String> {
        let specs: Vec<String> = specs.iter().map(|spec| spec.to_string()).collect();
        parse(&specs)?.apply(node, false).map_err(|failure| failure.text())
    }

    #[test]
    fn taints_are_added_and_removed() {
        let mut node = json!({"metadata": {"name": "a"}, "spec": {}});
        assert_eq!(apply_taints(&["wet=paint:NoSchedule"], &mut node), Ok("tainted"));
        let why = "node a already has wet taint(s) with same effect(s) and --overwrite is false";
        assert_eq!(apply_taints(&["wet:NoSchedule"], &mut node), Err(why.into()));
        assert_eq!(apply_taints(&["wet-"], &mut node), Ok("untainted"));
        assert_eq!(node["spec"], json!({}));
        assert_eq!(apply_taints(&["wet-"], &mut node), Err("taint \"wet\" not found".into()));
        let why = "invalid taint effect: Sometimes, unsupported taint effect";
        assert_eq!(apply_taints(&["a=b:Sometimes"], &mut node), Err(why.into()));
    }
}
