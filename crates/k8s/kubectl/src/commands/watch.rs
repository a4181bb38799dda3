//! `kubectl get --watch`: prints the current objects, then their changes until interrupted.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use super::get::is_table_output;
use crate::client::{Request, accept_table_header, encode_query};
use crate::context::Context;
use crate::failure::Outcome;
use crate::output::Printer;
use crate::output::table::{self, Options, to_table};
use crate::targets::{ArgRules, TargetSelection, fetch_pages, parse_selection};

const RULES: ArgRules = ArgRules { allows_bare_kind: true, one_kind: true, validates: false };

/// Prints events as table rows or in the `-o` format.
enum EventPrinter {
    Table(table::Printer),
    Objects(Printer),
}

impl EventPrinter {
    async fn print(&mut self, context: &Context, event: &str, object: Value) -> Outcome {
        let shows_events = context.flags.bool("output-watch-events");
        match self {
            EventPrinter::Table(printer) => {
                let text =
                    printer.render(&to_table(context, object), shows_events.then_some(event));
                context.print(text).await
            }
            EventPrinter::Objects(printer)
                if shows_events && context.flags.text("output") != "name" =>
            {
                printer.print(context, &json!({"type": event, "object": object})).await
            }
            EventPrinter::Objects(printer) => printer.print(context, &object).await,
        }
    }
}

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let (resource, name) = match parse_selection(context, &context.args, RULES).await? {
        TargetSelection::Kinds(mut resources) if resources.len() == 1 => {
            (resources.remove(0), None)
        }
        TargetSelection::Named(mut named) if named.len() == 1 => {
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
    let mut output = if is_table_output(context) {
        EventPrinter::Table(table::Printer::new(Options::from_flags(context)))
    } else {
        EventPrinter::Objects(Printer::for_get(context).await?)
    };
    let shape = |request: Request| {
        if is_table_output(context) { request.with_header(accept_table_header()) } else { request }
    };
    let client = context.client().await?;
    let mut version = "0".to_string();
    let mut existing = Vec::new();
    let mut fields = flags.text("field-selector").to_string();
    match &name {
        Some(name) => {
            let request = Request::get(resource.object_path(scope, name));
            let about = format!("{} {name}", resource.full_name());
            existing.push(client.fetch_object(shape(request).with_subject(about)).await?);
            fields = format!("metadata.name={name}");
        }
        None => {
            let pages =
                fetch_pages(context, &resource, scope, &[], |path| shape(Request::get(path)))
                    .await?;
            for page in pages {
                version = page["metadata"]["resourceVersion"].as_str().unwrap_or("0").into();
                match page["items"].as_array() {
                    Some(items) if !is_table_output(context) => {
                        existing.extend(items.iter().map(|item| {
                            let mut item = item.clone();
                            if item.is_object() && item["kind"].is_null() {
                                item["kind"] = resource.kind.as_str().into();
                                item["apiVersion"] = resource.api_version().into();
                            }
                            item
                        }))
                    }
                    _ => existing.push(page),
                }
            }
        }
    }
    if !flags.bool("watch-only") {
        for object in existing {
            output.print(context, "ADDED", object).await?;
        }
    }
    let pairs = [
        ("fieldSelector", fields.as_str()),
        ("labelSelector", flags.text("selector")),
        ("resourceVersion", &version),
        ("watch", "true"),
    ];
    let request = Request::get(format!("{}{}", resource.path(scope), encode_query(&pairs)));
    let mut lines = client.watch(shape(request).with_subject(resource.full_name())).await?;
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
