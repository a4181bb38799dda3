//! `kubectl label` and `kubectl annotate`.

use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value, patch};

use super::write::{PatchType, Writer};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, aggregate};
use crate::manifests;
use crate::output::Printer;
use crate::targets::{ArgRules, Target, find_local, find_with_args};
use apimachinery::field_path::get_or_insert;

/// The differences between labels and annotations.
struct MetadataKind {
    /// `labels`, `annotations`
    field: &'static str,
    /// `label`, `annotation`
    singular: &'static str,
}

const LABELS: MetadataKind = MetadataKind { field: "labels", singular: "label" };
const ANNOTATIONS: MetadataKind = MetadataKind { field: "annotations", singular: "annotation" };

/// The keys to set and to remove.
struct Changes {
    set: BTreeMap<String, String>,
    remove: Vec<String>,
}

pub(super) async fn label(context: &Context) -> Outcome {
    run(context, &LABELS).await
}

pub(super) async fn annotate(context: &Context) -> Outcome {
    run(context, &ANNOTATIONS).await
}

async fn run(context: &Context, marks: &MetadataKind) -> Outcome {
    let flags = &context.flags;
    let writer = Writer::new(context).await?;
    let (resources, pairs) = split_args(&context.args, marks.singular)?;
    let changes = parse_changes(&pairs, marks)?;
    if flags.bool("list") && !flags.text("output").is_empty() {
        return Err("--list and --output may not be specified together".into());
    }
    context.namespace()?;
    check_args(context, &resources, &changes, marks, writer.dry_run)?;
    let is_local = flags.bool("local");
    let rules = ArgRules { allows_bare_kind: flags.bool("all"), ..ArgRules::default() };
    let found = if is_local {
        find_local(context).await?
    } else {
        find_with_args(context, &resources, rules, true).await?
    };
    if !found.is_single && !flags.text("resource-version").is_empty() {
        return Err("--resource-version may only be used with a single resource".into());
    }
    let mut failures = found.failures;
    for target in found.targets {
        if flags.bool("list") {
            context.print(format_list(&target, marks, found.is_single)).await?;
        } else if let Err(failure) = apply_changes(context, &writer, &target, &changes, marks).await
        {
            failures.push(failure);
        }
    }
    aggregate(failures)
}

/// Splits the arguments at the first `key=value` or `key-`. Those before it name objects.
fn split_args(words: &[String], one: &str) -> Outcome<(Vec<String>, Vec<String>)> {
    let is_pair = |word: &str| {
        word.contains('=') && !word.starts_with('=') || word.ends_with('-') && word != "-"
    };
    let start = words.iter().position(|word| is_pair(word)).unwrap_or(words.len());
    let (resources, pairs) = words.split_at(start);
    match pairs.iter().find(|word| !is_pair(word)) {
        Some(word) => Err(Failure::Text(format!(
            "all resources must be specified before {one} changes: {word}"
        ))),
        None => Ok((resources.to_vec(), pairs.to_vec())),
    }
}

fn parse_changes(pairs: &[String], marks: &MetadataKind) -> Outcome<Changes> {
    let mut changes = Changes { set: BTreeMap::new(), remove: Vec::new() };
    for pair in pairs {
        match pair.split_once('=') {
            Some((_, value)) if marks.field == "labels" && value.contains('=') => {
                return Err(Failure::Text(format!("invalid label spec: {pair}")));
            }
            Some((name, value)) => {
                if let Some(why) = label_value_error(value).filter(|_| marks.field == "labels") {
                    return Err(Failure::Text(format!("invalid label value: \"{pair}\": {why}")));
                }
                changes.set.insert(name.into(), value.into());
            }
            None => changes.remove.push(pair.trim_end_matches('-').into()),
        }
    }
    let both: Vec<&str> = changes
        .remove
        .iter()
        .filter(|name| changes.set.contains_key(*name))
        .map(String::as_str)
        .collect();
    match (both.is_empty(), marks.field) {
        (true, _) => Ok(changes),
        (_, "labels") => Err("can not both modify and remove a label in the same command".into()),
        _ => Err(Failure::Text(format!(
            "can not both modify and remove the following annotation(s) in the same command: {}",
            both.join(", ")
        ))),
    }
}

/// The validation error for a label value, if any.
fn label_value_error(value: &str) -> Option<String> {
    if value.len() > 63 {
        return Some("must be no more than 63 bytes".into());
    }
    let is_inner = |c: char| c.is_ascii_alphanumeric() || ['-', '_', '.'].contains(&c);
    let is_edge = |c: Option<char>| c.is_none_or(|c| c.is_ascii_alphanumeric());
    let fits = value.chars().all(is_inner)
        && is_edge(value.chars().next())
        && is_edge(value.chars().last());
    (!fits).then(|| {
        "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start \
         and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation \
         is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')"
            .into()
    })
}

fn check_args(
    context: &Context,
    resources: &[String],
    changes: &Changes,
    marks: &MetadataKind,
    dry_run: DryRun,
) -> Outcome {
    let flags = &context.flags;
    for flag in ["selector", "field-selector"] {
        if flags.bool("all") && !flags.text(flag).is_empty() {
            return Err(Failure::Text(format!("cannot set --all and --{flag} at the same time")));
        }
    }
    let file = if marks.field == "labels" { "pod" } else { "rsrc" };
    let has_files = manifests::are_given(context);
    if flags.bool("local") {
        if dry_run == DryRun::Server {
            return Err(
                "cannot specify --local and --dry-run=server - did you mean --dry-run=client?"
                    .into(),
            );
        }
        if !resources.is_empty() {
            return Err(Failure::Text(format!(
                "can only use local files by -f {file}.yaml or --filename={file}.json when --local=true is set"
            )));
        }
        if !has_files {
            return Err(Failure::Text(format!(
                "one or more files must be specified as -f {file}.yaml or --filename={file}.json"
            )));
        }
    } else if resources.is_empty() && !has_files {
        return Err(
            "one or more resources must be specified as <resource> <name> or <resource>/<name>"
                .into(),
        );
    }
    if changes.set.is_empty() && changes.remove.is_empty() && !flags.bool("list") {
        Err(Failure::Text(format!("at least one {} update is required", marks.singular)))
    } else {
        Ok(())
    }
}

fn format_list(target: &Target, marks: &MetadataKind, is_single: bool) -> String {
    let mut text = String::new();
    let mut indent = "";
    if !is_single {
        let kind = &target.resource.kind;
        let group = &target.resource.group;
        text = format!("Listing {} for {kind}.{group}/{}:\n", marks.field, target.name);
        indent = " ";
    }
    let existing = target.object["metadata"][marks.field].as_object().into_iter().flatten();
    for (name, value) in existing {
        text.push_str(&format!("{indent}{name}={}\n", value.text()));
    }
    text
}

async fn apply_changes(
    context: &Context,
    writer: &Writer<'_>,
    target: &Target,
    changes: &Changes,
    marks: &MetadataKind,
) -> Outcome {
    let flags = &context.flags;
    let is_local = flags.bool("local") || writer.dry_run == DryRun::Client;
    let is_labels = marks.field == "labels";
    let mut object = target.object.clone();
    let existing = object["metadata"][marks.field].as_object().cloned().unwrap_or_default();
    if is_labels && !is_local {
        for name in changes.remove.iter().filter(|name| !existing.contains_key(*name)) {
            context.print(format!("label \"{name}\" not found.\n")).await?;
        }
    }
    if !flags.bool("overwrite") {
        check_overwrites(&existing, changes, is_labels)?;
    }
    let mut after = existing.clone();
    for (name, value) in &changes.set {
        after.insert(name.clone(), value.as_str().into());
    }
    let adds = after != existing;
    let count = after.len();
    after.retain(|name, _| !changes.remove.contains(name));
    let removes = after.len() < count;
    if let Some(metadata) = object["metadata"].as_object_mut() {
        if after.is_empty() {
            metadata.remove(marks.field)
        } else {
            metadata.insert(marks.field.into(), Value::Object(after))
        };
    }
    let version = flags.text("resource-version");
    if !version.is_empty() {
        *get_or_insert(&mut object, &["metadata", "resourceVersion"]) = version.into();
    }
    context.record_change_cause(&mut object);
    let done = match (is_labels, adds, removes) {
        (false, ..) => "annotated",
        (_, true, true) => "modified",
        (_, true, false) => "labeled",
        (_, false, true) => "unlabeled",
        _ => "not labeled",
    };
    if !is_local && (adds || removes || !is_labels) {
        let mut difference = patch::diff(&target.object, &object);
        if !version.is_empty() {
            *get_or_insert(&mut difference, &["metadata", "resourceVersion"]) = version.into();
        }
        let text = apimachinery::json::marshal(&difference);
        object = writer.patch(target, PatchType::Merge, &text).await?;
    }
    let operation = format!("{done}{}", writer.dry_run.suffix());
    Printer::new(context, &operation).await?.print(context, &object).await
}

fn check_overwrites(
    existing: &serde_json::Map<String, Value>,
    changes: &Changes,
    is_labels: bool,
) -> Outcome {
    let mut errors = Vec::new();
    for (name, value) in &changes.set {
        let other = existing.get(name).and_then(Value::as_str).filter(|other| other != value);
        // The change-cause annotation may always be overwritten.
        if let Some(other) = other.filter(|_| is_labels || name != "kubernetes.io/change-cause") {
            errors.push(format!("'{name}' already has a value ({other})"));
        }
    }
    if errors.is_empty() {
        return Ok(());
    }
    if is_labels {
        aggregate(
            errors
                .into_iter()
                .map(|text| Failure::Text(format!("{text}, and --overwrite is false")))
                .collect(),
        )
    } else {
        Err(Failure::Text(format!(
            "--overwrite is false but found the following declared annotation(s): {}",
            errors.join("; ")
        )))
    }
}
