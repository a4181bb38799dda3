//! `kubectl set`: changes individual fields of workloads, on the server or in a file (`--local`).
//!
//! Left out: `set env --resolve` and variables from standard input.

use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};
use serde_json::{Value as Json, json};

use super::change::{edit_and_patch, find_targets, pod_spec};
use crate::context::Context;
use crate::failure::{Failure, Outcome, aggregate};
use crate::generate::{env_var_faults, parse_label_selector, parse_resource_limits};
use crate::manifests;
use apimachinery::field_path::get_or_insert;

const NO_RESOURCE: &str =
    "one or more resources must be specified as <resource> <name> or <resource>/<name>";

/// Splits the arguments into resources and changes.
fn split_args<'w>(words: &'w [String], noun: &str) -> Result<(&'w [String], &'w [String]), String> {
    let is_pair = |word: &String| {
        word.find('=').is_some_and(|at| at > 0) || (word.ends_with('-') && word != "-")
    };
    let at = words.iter().position(is_pair).unwrap_or(words.len());
    let (resources, pairs) = words.split_at(at);
    match pairs.iter().find(|word| !is_pair(word)) {
        Some(word) => Err(format!("all resources must be specified before {noun} changes: {word}")),
        None => Ok((resources, pairs)),
    }
}

/// The containers and init containers whose names satisfy `fits`.
fn select_containers(spec: &mut Value, fits: impl Fn(&str) -> bool) -> Vec<&mut Value> {
    let mut found = Vec::new();
    if let Some(spec) = spec.as_object_mut() {
        for (field, list) in spec.iter_mut() {
            if ["containers", "initContainers"].contains(&&field[..]) {
                found.extend(list.as_array_mut().into_iter().flatten());
            }
        }
    }
    found.retain(|one| one.is_object() && fits(one["name"].text()));
    found
}

fn matches_pattern(name: &str, pattern: &str) -> bool {
    match pattern.split_once('*') {
        None => name == pattern,
        Some((start, "")) => name.starts_with(start),
        Some((start, rest)) => name.strip_prefix(start).is_some_and(|name| {
            let mut ends = name.char_indices().map(|(at, _)| at);
            ends.any(|at| matches_pattern(&name[at..], rest))
        }),
    }
}

pub(super) async fn image(context: &Context) -> Outcome {
    let (resources, pairs) = split_args(&context.args, "image")?;
    let mut images = BTreeMap::new();
    for pair in pairs {
        let (name, image) =
            pair.split_once('=').ok_or_else(|| format!("invalid image format: {pair}"))?;
        images.insert(name, image);
    }
    let targets = find_targets(context, resources).await?;
    let mut faults: Vec<Failure> = Vec::new();
    if resources.is_empty() && !manifests::are_given(context) {
        faults.push(NO_RESOURCE.into());
    }
    if images.is_empty() {
        faults.push("at least one image update is required".into());
    } else if images.len() > 1 && images.contains_key("*") {
        faults.push(
            "all containers are already specified by *, but saw more than one container_name=container_image pairs"
                .into(),
        );
    }
    aggregate(faults)?;
    let change = |object: &mut Value| {
        let spec = pod_spec(object)?;
        let mut faults = Vec::new();
        for (name, image) in &images {
            let found = select_containers(spec, |own| *name == "*" || own == *name);
            if found.is_empty() {
                let why = format!("error: unable to find container named \"{name}\"");
                faults.push(Failure::Text(why));
            }
            found.into_iter().for_each(|container| container["image"] = json!(image));
        }
        aggregate(faults)
    };
    let refused = "failed to patch image update to pod template:";
    edit_and_patch(context, targets, "image updated", refused, &change).await
}

pub(super) async fn resources(context: &Context) -> Outcome {
    let flags = &context.flags;
    let [limit_spec, request_spec] = ["limits", "requests"].map(|flag| flags.text(flag));
    let targets = find_targets(context, &context.args).await?;
    if limit_spec.is_empty() && request_spec.is_empty() {
        return Err(
            "you must specify an update to requests or limits (in the form of --requests/--limits)"
                .into(),
        );
    }
    let parse = |spec: &str| {
        parse_resource_limits(spec).map_err(|why| why.replacen("Invalid", "invalid", 1))
    };
    let limit_spec = parse(limit_spec)?;
    let request_spec = parse(request_spec)?;
    let pattern = flags.text("containers");
    let change = |object: &mut Value| {
        let found = select_containers(pod_spec(object)?, |name| matches_pattern(name, pattern));
        if found.is_empty() {
            let why = format!("error: unable to find container named {pattern}");
            return Err(Failure::Text(why));
        }
        for container in found {
            for (field, amounts) in [("limits", &limit_spec), ("requests", &request_spec)] {
                for (name, amount) in amounts.as_object().into_iter().flatten() {
                    *get_or_insert(container, &["resources", field, name]) = amount.clone();
                }
            }
        }
        Ok(())
    };
    let refused = "failed to patch resources update to pod template";
    edit_and_patch(context, targets, "resource requirements updated", refused, &change).await
}

pub(super) async fn service_account(context: &Context) -> Outcome {
    let (name, resources) = context.args.split_last().ok_or("serviceaccount is required")?;
    let targets = find_targets(context, resources).await?;
    let change = |object: &mut Value| {
        let spec = pod_spec(object)?;
        *get_or_insert(spec, &["serviceAccountName"]) = json!(name);
        Ok(())
    };
    let refused = "failed to patch ServiceAccountName";
    edit_and_patch(context, targets, "serviceaccount updated", refused, &change).await
}

pub(super) async fn selector(context: &Context) -> Outcome {
    let (spec, resources) = context.args.split_last().ok_or("one selector is required")?;
    let selector = parse_label_selector(spec)?;
    let targets = find_targets(context, resources).await?;
    let change = |object: &mut Value| match object["kind"] == "Service" {
        true if !selector["matchExpressions"].is_null() => {
            Err(Failure::unsupported(format!("the selector {spec} of a Service")))
        }
        true => {
            *get_or_insert(object, &["spec", "selector"]) = selector["matchLabels"].clone();
            Ok(())
        }
        false => Err("setting a selector is only supported for Services".into()),
    };
    edit_and_patch(context, targets, "selector updated", "failed to patch", &change).await
}

pub(super) async fn env(context: &Context) -> Outcome {
    let flags = &context.flags;
    if flags.bool("resolve") {
        return Err(Failure::unsupported("--resolve"));
    }
    let is_change = |word: &String| word.find('=').is_some_and(|at| at > 0) || word.ends_with('-');
    let at = context.args.iter().position(is_change).unwrap_or(context.args.len());
    let (resources, words) = context.args.split_at(at);
    if !words.iter().all(is_change) {
        let words = context.args.join(" ");
        return Err(Failure::Text(format!(
            "all resources must be specified before environment changes: {words}"
        )));
    }
    if resources.is_empty() && !manifests::are_given(context) {
        return Err(NO_RESOURCE.into());
    }
    let lists = flags.bool("list");
    if lists && !flags.text("output").is_empty() {
        return Err("--list and --output may not be specified together".into());
    }
    let keys = flags.slice("keys");
    let from = flags.text("from");
    if !keys.is_empty() && from.is_empty() {
        return Err(
            "when specifying --keys, a configmap or secret must be provided with --from".into()
        );
    }
    let given: Vec<String> = flags.slice("env").into_iter().chain(words.iter().cloned()).collect();
    let (mut new, gone) = parse_env_changes(&given)?;
    if !from.is_empty() {
        new.extend(import_env_refs(context, from, &keys).await?);
    }
    let prefix = flags.text("prefix");
    for variable in new.iter_mut().filter(|_| !prefix.is_empty()) {
        variable["name"] = json!(format!("{prefix}{}", variable["name"].text()));
    }
    let targets = find_targets(context, resources).await?;
    let pattern = flags.text("containers");
    let change = |object: &mut Value| {
        let found = select_containers(pod_spec(object)?, |name| matches_pattern(name, pattern));
        for container in found {
            let old = container["env"].items().to_vec();
            let new_one = |old: &Value| new.iter().find(|new| new["name"] == old["name"]);
            let taken = old.iter().find(|old| new_one(old).is_some_and(|new| new != *old));
            if let Some(taken) = taken.filter(|_| !flags.bool("overwrite")) {
                let [name, value] = ["name", "value"].map(|field| taken[field].text());
                return Err(Failure::Text(format!(
                    "'{name}' already has a value ({value}), and --overwrite is false"
                )));
            }
            let is_gone = |one: &&Value| gone.iter().any(|name| one["name"] == name[..]);
            let kept = old.iter().filter(|one| !is_gone(one));
            let mut env: Vec<Value> = kept.map(|old| new_one(old).unwrap_or(old).clone()).collect();
            for one in &new {
                if !env.iter().any(|known| known["name"] == one["name"]) {
                    env.push(one.clone());
                }
            }
            match (env.is_empty(), container.as_object_mut()) {
                (true, Some(fields)) => drop(fields.remove("env")),
                _ => container["env"] = json!(env),
            }
        }
        Ok(())
    };
    if lists {
        for target in targets {
            let mut object = target.object;
            change(&mut object)?;
            context.print(format_env_list(&mut object, pattern)?).await?;
        }
        return Ok(());
    }
    let refused = "failed to patch env update to pod template:";
    edit_and_patch(context, targets, "env updated", refused, &change).await
}

/// Variables to set, and names of those to remove.
fn parse_env_changes(words: &[String]) -> Result<(Vec<Value>, Vec<String>), String> {
    let mut new = Vec::new();
    let mut gone = Vec::new();
    for word in words {
        match (word.split_once('='), word.strip_suffix('-')) {
            (Some((name, value)), _) => {
                let faults = env_var_faults(name);
                if !faults.is_empty() {
                    let name = golang::quote::quote(name.as_bytes());
                    return Err(format!("{name} is not a valid key name: {}", faults.join(";")));
                }
                new.push(json!({"name": name, "value": value}));
            }
            (None, Some("")) => {
                return Err("variables from standard input are not in this lab".into());
            }
            (None, Some(name)) => gone.push(name.to_string()),
            (None, None) => return Err(format!("unknown environment variable: {word}")),
        }
    }
    if gone.iter().any(|gone| new.iter().any(|new: &Json| new["name"] == gone[..])) {
        Err("can not both modify and remove the same environment variable in the same command"
            .into())
    } else {
        Ok((new, gone))
    }
}

/// References to the keys of a config map or secret.
async fn import_env_refs(context: &Context, from: &str, keys: &[String]) -> Outcome<Vec<Value>> {
    let mut variables = Vec::new();
    for source in find_targets(context, &[from.to_string()]).await? {
        let field = match source.object["kind"].as_str() {
            Some("ConfigMap") => "configMapKeyRef",
            Some("Secret") => "secretKeyRef",
            _ => return Err("unsupported resource specified in --from".into()),
        };
        for (key, _) in source.object["data"].as_object().into_iter().flatten() {
            if !keys.is_empty() && !keys.contains(key) {
                continue;
            }
            let is_plain = |character: char| character.is_ascii_alphanumeric() || character == '_';
            let name = key.replace(|character| !is_plain(character), "_").to_uppercase();
            if name != *key {
                context.eprint(format!("Warning: key {key} transferred to {name}\n")).await?;
            }
            let reference = json!({"name": source.name, "key": key});
            variables.push(json!({"name": name, "valueFrom": {field: reference}}));
        }
    }
    Ok(variables)
}

/// The environment of an object's containers, as `--list` shows it.
fn format_env_list(object: &mut Value, pattern: &str) -> Outcome<String> {
    let [kind, name] = [&object["kind"], &object["metadata"]["name"]].map(|value| value.string());
    let mut text = String::new();
    for container in select_containers(pod_spec(object)?, |name| matches_pattern(name, pattern)) {
        let of = |value: &Value| value.string();
        text += &format!("# {kind} {name}, container {}\n", of(&container["name"]));
        for variable in container["env"].items() {
            let name = of(&variable["name"]);
            let from = &variable["valueFrom"];
            let key = |from: &Value| format!("{}, key {}", of(&from["name"]), of(&from["key"]));
            let source = if from.is_null() {
                text += &format!("{name}={}\n", of(&variable["value"]));
                continue;
            } else if !from["configMapKeyRef"].is_null() {
                format!("configmap {}", key(&from["configMapKeyRef"]))
            } else if !from["secretKeyRef"].is_null() {
                format!("secret {}", key(&from["secretKeyRef"]))
            } else if !from["fieldRef"].is_null() {
                format!("field path {}", of(&from["fieldRef"]["fieldPath"]))
            } else {
                format!("resource field {}", of(&from["resourceFieldRef"]["resource"]))
            };
            text += &format!("# {name} from {source}\n");
        }
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_match_wildcard_patterns() {
        for (name, pattern, expected) in [
            ("web", "*", true),
            ("web", "w*", true),
            ("web", "*b", true),
            ("web", "x*", false),
            ("web", "web", true),
        ] {
            assert_eq!(matches_pattern(name, pattern), expected, "{name} {pattern}");
        }
    }
}
