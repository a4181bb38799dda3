//! Prints objects in the `-o` format, after `genericclioptions.PrintFlags` and cli-runtime's
//! printers.
//!
//! Left out: KYAML.

pub(crate) mod columns;
pub(crate) mod table;
mod template;
mod typed;

use std::cell::Cell;

use apimachinery::jsonpath::Template;
use apimachinery::{ResourceExt, Value};
use apimachinery::{json, yaml};

use columns::CustomColumns;
use template::GoTemplate;

use crate::context::Context;
use crate::failure::{Failure, Outcome};

enum Format {
    /// `pod/x created`, or the name alone.
    Name(String),
    Json,
    Yaml,
    Columns(CustomColumns),
    Go {
        template: GoTemplate,
        text: String,
    },
    JsonPath {
        template: Template,
        text: String,
        as_json: bool,
    },
}

/// Prints any number of objects.
pub(crate) struct Printer {
    format: Format,
    shows_managed: bool,
    /// Whether to print JSON fields in Go struct order.
    is_typed: bool,
    printed: Cell<u32>,
}

/// `get` supports more formats than other commands.
const GET_FORMATS: &str = "custom-columns,custom-columns-file,go-template,go-template-file,json,jsonpath,\
                           jsonpath-as-json,jsonpath-file,kyaml,name,template,templatefile,wide,yaml";
const FORMATS: &str = "go-template,go-template-file,json,jsonpath,jsonpath-as-json,jsonpath-file,kyaml,name,template,\
                       templatefile,yaml";

impl Printer {
    /// The printer for `-o` and `--template`. The default prints the object's name and `operation`.
    pub(crate) async fn new(context: &Context, operation: &str) -> Outcome<Printer> {
        let given = context.flags.text("output");
        let template = context.flags.text("template");
        let output = match given {
            "" if !template.is_empty() => "go-template",
            given => given,
        };
        let format = match output.to_lowercase().as_str() {
            "" => Format::Name(format!(" {operation}")),
            "name" => Format::Name(String::new()),
            "json" => Format::Json,
            "yaml" => Format::Yaml,
            "kyaml" => return Err(Failure::unsupported("-o kyaml")),
            _ => match parse_jsonpath(context, output, template).await? {
                Some(format) => format,
                None => match parse_go_template(context, output, template).await? {
                    Some(format) => format,
                    None => return Err(unknown_format_error(given, FORMATS)),
                },
            },
        };
        let shows_managed = context.flags.bool("show-managed-fields");
        Ok(Printer { format, shows_managed, is_typed: false, printed: Cell::new(0) })
    }

    /// Like `new`, with the additional formats of `get`.
    pub(crate) async fn for_get(context: &Context) -> Outcome<Printer> {
        let output = context.flags.text("output");
        let no_headers = context.flags.bool("no-headers");
        let columns = match output.split_once('=').unwrap_or((output, "")) {
            ("custom-columns", "") => context.flags.text("template"),
            ("custom-columns", spec) => spec,
            ("custom-columns-file", name) => {
                let bytes = context.read_file(name).await;
                let bytes = bytes.map_err(|why| {
                    format!("error reading template {name}, open {name}: {why}\n")
                })?;
                let columns = CustomColumns::parse_file(&String::from_utf8_lossy(&bytes))?;
                return Ok(Printer::from_format(Format::Columns(columns)));
            }
            _ => {
                return Printer::new(context, "").await.map_err(|failure| match failure {
                    Failure::Text(text) if text.ends_with(FORMATS) => {
                        unknown_format_error(output, GET_FORMATS)
                    }
                    other => other,
                });
            }
        };
        Ok(Printer::from_format(Format::Columns(CustomColumns::parse(columns, no_headers)?)))
    }

    fn from_format(format: Format) -> Printer {
        Printer { format, shows_managed: false, is_typed: false, printed: Cell::new(0) }
    }

    /// For objects that kubectl knows as Go structs.
    pub(crate) fn with_struct_order(self) -> Printer {
        Printer { is_typed: true, ..self }
    }

    pub(crate) async fn print(&self, context: &Context, object: &Value) -> Outcome {
        context.print(self.render(object)?).await
    }

    pub(crate) fn render(&self, object: &Value) -> Outcome<String> {
        let count = self.printed.get();
        self.printed.set(count + 1);
        Ok(match &self.format {
            Format::Name(operation) => format_names(object, operation),
            Format::Json if self.is_typed => typed::to_json(&self.printable_object(object)) + "\n",
            Format::Json => json::marshal_indent(&self.printable_object(object)) + "\n",
            Format::Yaml => {
                let separator = if count > 0 { "---\n" } else { "" };
                format!("{separator}{}", yaml::write(&self.printable_object(object)))
            }
            Format::Columns(columns) => columns.render(object)?,
            Format::Go { template, text } => template.execute(object).map_err(|why| {
                format!("error executing template {}: {why}", golang::quote::quote(text.as_bytes()))
            })?,
            Format::JsonPath { template, text, as_json } => {
                let filled = if *as_json {
                    template.execute_as_json(object)
                } else {
                    template.execute(object)
                };
                filled.map_err(|why| template_error(text, object, &why))?
            }
        })
    }

    fn printable_object(&self, object: &Value) -> Value {
        let mut object = object.clone();
        if !self.shows_managed {
            hide_managed_fields(&mut object);
        }
        object
    }
}

fn hide_managed_fields(object: &mut Value) {
    if let Some(metadata) = object.get_mut("metadata").and_then(Value::as_object_mut) {
        metadata.remove("managedFields");
    }
    for item in object.get_mut("items").and_then(Value::as_array_mut).into_iter().flatten() {
        hide_managed_fields(item);
    }
}

/// `pod/x` followed by the operation, with one line per item of a list.
fn format_names(object: &Value, operation: &str) -> String {
    if let Some(items) = object["items"].as_array() {
        return items.iter().map(|item| format_names(item, operation)).collect();
    }
    let api_version = object["apiVersion"].text();
    let kind = object["kind"].as_str().unwrap_or("<unknown>").to_lowercase();
    let name = object["metadata"]["name"].as_str().filter(|name| !name.is_empty());
    let name = name.unwrap_or("<unknown>");
    match api_version.split_once('/') {
        Some((group, _)) => format!("{kind}.{group}/{name}{operation}\n"),
        None => format!("{kind}/{name}{operation}\n"),
    }
}

pub(crate) fn unknown_format_error(output: &str, formats: &str) -> Failure {
    Failure::Text(format!(
        "unable to match a printer suitable for the output format \"{output}\", allowed formats are: {formats}"
    ))
}

async fn parse_go_template(
    context: &Context,
    output: &str,
    template: &str,
) -> Outcome<Option<Format>> {
    let (name, given) = output.split_once('=').unwrap_or((output, ""));
    if !["template", "go-template", "go-template-file", "templatefile"].contains(&name) {
        return Ok(None);
    }
    let mut text = if template.is_empty() { given } else { template }.to_string();
    if text.is_empty() {
        return Err("template format specified but no template given".into());
    }
    if name.ends_with("file") {
        let bytes = context.read_file(&text).await;
        let bytes =
            bytes.map_err(|why| format!("error reading --template {text}, open {text}: {why}"))?;
        text = String::from_utf8_lossy(&bytes).into_owned();
    }
    let template = GoTemplate::parse(&text);
    let mut template = template.map_err(|why| format!("error parsing template {text}, {why}"))?;
    template.allows_missing = context.flags.bool("allow-missing-template-keys");
    Ok(Some(Format::Go { template, text }))
}

async fn parse_jsonpath(
    context: &Context,
    output: &str,
    template: &str,
) -> Outcome<Option<Format>> {
    let (name, given) = output.split_once('=').unwrap_or((output, ""));
    if !["jsonpath", "jsonpath-file", "jsonpath-as-json"].contains(&name) {
        return Ok(None);
    }
    let mut text = if template.is_empty() { given } else { template }.to_string();
    if text.is_empty() {
        return Err("template format specified but no template given".into());
    }
    if name == "jsonpath-file" {
        let bytes = context.read_file(&text).await;
        let bytes =
            bytes.map_err(|why| format!("error reading --template {text}, open {text}: {why}"))?;
        text = String::from_utf8_lossy(&bytes).into_owned();
    }
    let template = Template::parse(&text);
    let template = template.map_err(|why| format!("error parsing jsonpath {text}, {why}"))?;
    let template = template.allow_missing(context.flags.bool("allow-missing-template-keys"));
    Ok(Some(Format::JsonPath { template, text, as_json: name == "jsonpath-as-json" }))
}

fn template_error(template: &str, object: &Value, why: &str) -> Failure {
    let quoted = golang::quote::quote(template.as_bytes());
    let object = apimachinery::jsonpath::go_syntax(object);
    Failure::Text(format!(
        "error executing jsonpath {quoted}: Error executing template: {why}. Printing more information for debugging the \
         template:\n\ttemplate was:\n\t\t{template}\n\tobject given to jsonpath engine was:\n\t\t{object}\n\n\n"
    ))
}
