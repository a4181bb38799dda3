//! `kubectl get --watch`: prints the current objects, then their changes until interrupted.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use super::get::is_table;
use crate::client::{Request, query, table_header};
use crate::context::Context;
use crate::failure::Outcome;
use crate::output::Printer;
use crate::output::table::{self, Options, table};
use crate::requested::{Requested, Rules, pages, requested};

const RULES: Rules = Rules { allows_bare_kind: true, one_kind: true, validates: false };

/// Prints events as table rows or in the `-o` format.
enum Output {
    Table(table::Printer),
    Objects(Printer),
}

impl Output {
    async fn print(&mut self, context: &Context, event: &str, object: Value) -> Outcome {
        let shows_events = context.flags.bool("output-watch-events");
        match self {
            Output::Table(printer) => {
                let text = printer.text(&table(context, object), shows_events.then_some(event));
                context.out(text).await
            }
            Output::Objects(printer) if shows_events && context.flags.text("output") != "name" => {
                printer.print(context, &json!({"type": event, "object": object})).await
            }
            Output::Objects(printer) => printer.print(context, &object).await,
        }
    }
}

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let (resource, name) = match requested(context, &context.words, RULES).await? {
        Requested::Kinds(mut resources) if resources.len() == 1 => (resources.remove(0), None),
        Requested::Named(mut named) if named.len() == 1 => {
            let (resource, name) = named.remove(0);
            (resource, Some(name))
        }
        _ => {
            return Err(
                "watch is only supported on individual resources and resource collections".into()
            );
        }
    };
    let (namespace, _) = context.namespace()?;
    let scope = if flags.bool("all-namespaces") { "" } else { &namespace };
    let mut output = match is_table(context) {
        true => Output::Table(table::Printer::new(Options::of(context))),
        false => Output::Objects(Printer::of_get(context).await?),
    };
    let shape = |request: Request| match is_table(context) {
        true => request.header(table_header()),
        false => request,
    };
    let client = context.client().await?;
    let mut version = "0".to_string();
    let mut there = Vec::new();
    let mut fields = flags.text("field-selector").to_string();
    match &name {
        Some(name) => {
            let request = Request::get(resource.object_path(scope, name));
            let about = format!("{} {name}", resource.full_name());
            there.push(client.object(shape(request).about(about)).await?);
            fields = format!("metadata.name={name}");
        }
        None => {
            let pages =
                pages(context, &resource, scope, &[], |path| shape(Request::get(path))).await?;
            for page in pages {
                version = page["metadata"]["resourceVersion"].as_str().unwrap_or("0").into();
                match page["items"].as_array() {
                    Some(items) if !is_table(context) => there.extend(items.iter().map(|item| {
                        let mut item = item.clone();
                        if item.is_object() && item["kind"].is_null() {
                            item["kind"] = resource.kind.as_str().into();
                            item["apiVersion"] = resource.api_version().into();
                        }
                        item
                    })),
                    _ => there.push(page),
                }
            }
        }
    }
    if !flags.bool("watch-only") {
        for object in there {
            output.print(context, "ADDED", object).await?;
        }
    }
    let pairs = [
        ("fieldSelector", fields.as_str()),
        ("labelSelector", flags.text("selector")),
        ("resourceVersion", &version),
        ("watch", "true"),
    ];
    let request = Request::get(format!("{}{}", resource.path(scope), query(&pairs)));
    let mut lines = client.watch(shape(request).about(resource.full_name())).await?;
    // A single-object watch starts with the current state, which has already been printed.
    let mut is_known = name.is_some();
    while let Some(line) = lines.next().await {
        let Ok(mut event) = serde_json::from_slice::<Value>(&line) else { continue };
        let kind = event["type"].string();
        if kind == "BOOKMARK" || std::mem::take(&mut is_known) {
            continue;
        }
        output.print(context, &kind, event["object"].take()).await?;
    }
    Ok(())
}
