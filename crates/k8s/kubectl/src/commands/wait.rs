//! `kubectl wait`.

use apimachinery::Value;
use apimachinery::jsonpath::{Template, go_text};

use super::waiting::{timeout_or_week_us, until};
use crate::context::Context;
use crate::failure::{Failure, Outcome, aggregate};
use crate::output::Printer;
use crate::output::columns::relaxed_jsonpath;
use crate::targets::{ArgRules, Target, find};

enum Condition {
    Deleted,
    Created,
    Status { name: String, value: String },
    JsonPath { template: Template, value: Option<String> },
}

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let printer = Printer::new(context, "condition met").await?;
    context.server()?;
    let given = flags.slice("for");
    let conditions: Vec<Condition> =
        given.iter().map(|text| parse_condition(text)).collect::<Result<_, _>>()?;
    if conditions.is_empty() {
        return Err("unrecognized condition: []".into());
    }
    let limit_us = match flags.duration_ns("timeout") {
        0 => 0,
        ns => timeout_or_week_us(ns),
    };
    let until_us = context.process.kernel.now_us().saturating_add(limit_us);
    let rules = ArgRules { allows_bare_kind: flags.bool("all"), ..ArgRules::default() };
    let is_for_creation =
        conditions.iter().any(|condition| matches!(condition, Condition::Created));
    let is_for_deletion =
        conditions.iter().any(|condition| matches!(condition, Condition::Deleted));
    let mut found = find(context, rules, true).await?;
    while is_for_creation && found.targets.is_empty() {
        let other = found.failures.iter().position(|failure| !failure.has_reason("NotFound"));
        if let Some(at) = other {
            return Err(found.failures.remove(at));
        }
        if context.process.kernel.now_us() >= until_us {
            return Err("timed out waiting for the condition".into());
        }
        context.process.kernel.sleep_us(500_000).await;
        found = find(context, rules, true).await?;
    }
    if is_for_deletion {
        found.failures.retain(|failure| !failure.has_reason("NotFound"));
    }
    let mut failures = found.failures;
    if found.targets.is_empty() && failures.is_empty() && !is_for_deletion {
        return Err("no matching resources found".into());
    }
    for target in found.targets {
        for condition in &conditions {
            match wait_for_condition(context, &target, condition, until_us, limit_us == 0).await {
                Ok(()) => printer.print(context, &target.object).await?,
                Err(failure) => {
                    failures.push(failure);
                    break;
                }
            }
        }
    }
    aggregate(failures)
}

async fn wait_for_condition(
    context: &Context,
    target: &Target,
    condition: &Condition,
    until_us: u64,
    is_once: bool,
) -> Outcome {
    if matches!(condition, Condition::Created) {
        return Ok(());
    }
    let uid = &target.object["metadata"]["uid"];
    let look = |object: Option<&Value>| -> Outcome<Option<()>> {
        let is_met = match (condition, object) {
            (Condition::Deleted, object) => {
                object.is_none_or(|object| object["metadata"]["uid"] != *uid)
            }
            (_, None) => return Ok(None),
            (Condition::Created, Some(_)) => true,
            (Condition::Status { name, value }, Some(object)) => has_condition(object, name, value),
            (Condition::JsonPath { template, value }, Some(object)) => {
                matches_jsonpath(object, template, value.as_deref())?
            }
        };
        Ok(is_met.then_some(()))
    };
    if !is_once {
        return until(context, target, until_us, &look).await;
    }
    match look(Some(&target.object))? {
        Some(()) => Ok(()),
        None => Err(Failure::Text(format!(
            "condition not met for {}/{}",
            target.resource.name, target.name
        ))),
    }
}

fn parse_condition(text: &str) -> Outcome<Condition> {
    if let Some(rest) = text.strip_prefix("condition=") {
        let (name, value) = rest.split_once('=').unwrap_or((rest, "true"));
        return Ok(Condition::Status { name: name.into(), value: value.into() });
    }
    if let Some(rest) = text.strip_prefix("jsonpath=") {
        // An equal sign in braces belongs to a filter.
        let end = rest.rfind('}').map_or(0, |at| at + 1);
        let (path, value) = match rest[end..].find('=') {
            Some(at) => (&rest[..end + at], Some(rest[end + at + 1..].trim_matches(['\'', '"']))),
            None => (rest, None),
        };
        if value == Some("") {
            return Err("jsonpath wait has to have a value after equal sign, like \
                        --for=jsonpath='{.status.readyReplicas}'=3"
                .into());
        }
        let path = relaxed_jsonpath(path)?;
        if path.is_empty() {
            return Err("jsonpath expression cannot be empty".into());
        }
        let template = Template::parse(&path)?.allow_missing(true);
        return Ok(Condition::JsonPath { template, value: value.map(Into::into) });
    }
    match text.to_lowercase().as_str() {
        "delete" => Ok(Condition::Deleted),
        "create" => Ok(Condition::Created),
        _ => Err(Failure::Text(format!("unrecognized condition: \"{text}\""))),
    }
}

fn has_condition(object: &Value, name: &str, value: &str) -> bool {
    let is =
        |value: &Value, text: &str| value.as_str().is_some_and(|v| v.eq_ignore_ascii_case(text));
    let conditions = object["status"]["conditions"].as_array();
    let found = conditions.into_iter().flatten().find(|condition| is(&condition["type"], name));
    let Some(condition) = found else { return false };
    let seen = condition["observedGeneration"].as_i64();
    let seen = seen.or(object["status"]["observedGeneration"].as_i64());
    let is_old = match (object["metadata"]["generation"].as_i64(), seen) {
        (Some(generation), Some(seen)) => seen < generation,
        _ => false,
    };
    !is_old && is(&condition["status"], value)
}

fn matches_jsonpath(object: &Value, template: &Template, wanted: Option<&str>) -> Outcome<bool> {
    let found = template.find_results(object)?;
    let value = match &found[..] {
        [] => return Ok(false),
        [values] => match &values[..] {
            [] => return Ok(false),
            [value] => value,
            _ => return Err("given jsonpath expression matches more than one value".into()),
        },
        _ => return Err("given jsonpath expression matches more than one list".into()),
    };
    match wanted {
        None => Ok(true),
        Some(_) if value.is_array() || value.is_object() => {
            Err("jsonpath leads to a nested object or list which is not supported".into())
        }
        Some(wanted) => Ok(go_text(value).trim() == wanted.trim()),
    }
}
