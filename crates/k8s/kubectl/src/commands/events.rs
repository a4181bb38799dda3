//! `kubectl events` (`pkg/cmd/events`): lists events, oldest first.

use apimachinery::age::{human_duration, parse_time};
use apimachinery::{ResourceExt, Value};
use golang::tabwriter::Columns;
use serde_json::json;

use crate::client::{Request, encode_query};
use crate::context::Context;
use crate::failure::Outcome;
use crate::output::Printer;
use crate::targets::fetch_pages;

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let types = flags.slice("types");
    let is_type = |name: &String| ["normal", "warning"].contains(&name.to_lowercase().as_str());
    if !types.iter().all(is_type) {
        return Err("valid --types are Normal or Warning".into());
    }
    let client = context.client().await?;
    let (namespace, _) = context.namespace()?;
    let is_everywhere = flags.bool("all-namespaces");
    let scope = if is_everywhere { "" } else { &namespace };
    let about = match flags.text("for") {
        "" => String::new(),
        object => {
            let Some((kind, name)) = object.split_once('/') else {
                return Err("--for must be in resource/name form".into());
            };
            let resource = client.resource_by_name(context, kind).await?;
            let kind = &resource.kind;
            let version = resource.api_version();
            format!(
                "involvedObject.kind={kind},involvedObject.apiVersion={version},involvedObject.name={name}"
            )
        }
    };
    let is_shown = |event: &Value| {
        let kind = event["type"].text();
        types.is_empty() || types.iter().any(|name| name.eq_ignore_ascii_case(kind))
    };
    let printer = match flags.text("output") {
        "" => None,
        _ => Some(Printer::new(context, "").await?.with_struct_order()),
    };
    let now_s = i64::try_from(context.process.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
    let row = |event: &Value| format_row(event, is_everywhere, now_s);
    let mut columns = Columns::new(6, 3).remember_widths();
    let head = if flags.bool("no-headers") {
        String::new()
    } else {
        let namespace = if is_everywhere { "NAMESPACE\t" } else { "" };
        format!("{namespace}LAST SEEN\tTYPE\tREASON\tOBJECT\tMESSAGE\n")
    };
    let events = client.resource_by_name(context, "events").await?;
    if flags.bool("watch") {
        let pairs = [("fieldSelector", about.as_str()), ("watch", "true")];
        let request = Request::get(format!("{}{}", events.path(scope), encode_query(&pairs)));
        let mut lines = client.watch(request).await?;
        let mut head = head;
        while let Some(line) = lines.next().await {
            let event: Value = serde_json::from_slice(&line).unwrap_or_default();
            let object = &event["object"];
            if event["type"] == "DELETED" || !is_shown(object) {
                continue;
            }
            match &printer {
                Some(printer) => printer.print(context, object).await?,
                None => {
                    let text = std::mem::take(&mut head) + &row(object);
                    context.print(columns.align(&text)).await?;
                }
            }
        }
        return Ok(());
    }
    let mut all: Vec<Value> = Vec::new();
    for mut page in
        fetch_pages(context, &events, scope, &[("fieldSelector", &about)], Request::get).await?
    {
        all.append(page["items"].as_array_mut().unwrap_or(&mut Vec::new()));
    }
    all.retain(is_shown);
    if all.is_empty() {
        let place = if is_everywhere { ".".into() } else { format!(" in {namespace} namespace.") };
        return context.eprint(format!("No events found{place}\n")).await;
    }
    all.sort_by_key(|event| last_seen(event).as_str().and_then(parse_time));
    if let Some(printer) = printer {
        for event in &mut all {
            (event["kind"], event["apiVersion"]) = (json!("Event"), json!("v1"));
        }
        let list = json!({"kind": "EventList", "apiVersion": "v1", "metadata": {}, "items": all});
        return printer.print(context, &list).await;
    }
    let rows: String = all.iter().map(row).collect();
    context.print(columns.align(&(head + &rows))).await
}

/// The time at which the event was last observed.
fn last_seen(event: &Value) -> &Value {
    [&event["series"]["lastObservedTime"], &event["lastTimestamp"]]
        .into_iter()
        .find(|time| time.is_string())
        .unwrap_or(&event["eventTime"])
}

fn format_age(time: &Value, now_s: i64) -> String {
    let then_s = time.as_str().and_then(parse_time);
    then_s.map_or_else(|| "<unknown>".into(), |then_s| human_duration(now_s - then_s))
}

fn format_row(event: &Value, has_namespace: bool, now_s: i64) -> String {
    let text = |value: &Value| value.text().trim().to_string();
    let first = match &event["eventTime"] {
        Value::Null => &event["firstTimestamp"],
        time => time,
    };
    let first = format_age(first, now_s);
    let many = |time: &Value, count: &Value| {
        format!("{} (x{count} over {first})", format_age(time, now_s))
    };
    let seen = match (&event["series"], &event["count"]) {
        (Value::Object(series), _) => many(&event["series"]["lastObservedTime"], &series["count"]),
        (_, count) if count.as_i64() > Some(1) => many(&event["lastTimestamp"], count),
        _ => first.clone(),
    };
    let namespace =
        if has_namespace { text(&event["metadata"]["namespace"]) + "\t" } else { String::new() };
    let object = &event["involvedObject"];
    let kind = text(&object["kind"]);
    let name = text(&object["name"]);
    let r#type = text(&event["type"]);
    let reason = text(&event["reason"]);
    format!("{namespace}{seen}\t{}\t{reason}\t{kind}/{name}\t{}\n", r#type, text(&event["message"]))
}
