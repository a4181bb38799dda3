//! Prints server-side tables with the columns that kubectl adds, after
//! `printers.HumanReadablePrinter`.
//!
//! If the server returns no table, the fallback shows each object's name and age.

use apimachinery::age::{human_duration, parse_time};
use apimachinery::kinds::quantity;
use apimachinery::{ResourceExt, Value};
use golang::tabwriter::Columns;
use serde_json::json;

use crate::context::Context;
use crate::failure::{Failure, Outcome};

/// Options that add or hide columns and headers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Options {
    pub(crate) wide: bool,
    pub(crate) no_headers: bool,
    pub(crate) with_namespace: bool,
    /// The prefix of names, such as `oven.bakery.example`.
    pub(crate) kind: Option<String>,
    pub(crate) labels: Vec<String>,
    pub(crate) show_labels: bool,
}

impl Options {
    pub(crate) fn from_flags(context: &Context) -> Options {
        let flags = &context.flags;
        Options {
            wide: flags.text("output") == "wide",
            no_headers: flags.bool("no-headers"),
            with_namespace: flags.bool("all-namespaces"),
            kind: None,
            labels: flags.slice("label-columns"),
            show_labels: flags.bool("show-labels"),
        }
    }
}

/// Formats the rows of one kind. Column widths carry over to later rows.
pub(crate) struct Printer {
    options: Options,
    columns: Columns,
    /// The column definitions of the first table. Later tables may omit them.
    definitions: Vec<Value>,
}

impl Printer {
    pub(crate) fn new(options: Options) -> Printer {
        Printer { options, columns: Columns::new(6, 3).remember_widths(), definitions: Vec::new() }
    }

    /// Formats a table's rows, with a header the first time. `event` is an optional first column.
    pub(crate) fn render(&mut self, table: &Value, event: Option<&str>) -> String {
        let given = table["columnDefinitions"].as_array().filter(|columns| !columns.is_empty());
        let rows = table["rows"].items();
        if rows.is_empty() {
            return String::new();
        }
        let mut text = String::new();
        if let Some(columns) = given
            && *columns != self.definitions
        {
            self.definitions = columns.clone();
            if !self.options.no_headers {
                text = self.format_header(event.is_some()) + "\n";
            }
        }
        for row in rows {
            text.push_str(&self.format_row(row, event));
            text.push('\n');
        }
        self.columns.align(&text)
    }

    /// The visible columns and their indexes.
    fn visible_columns(&self) -> impl Iterator<Item = (usize, &Value)> {
        let is_shown =
            |(_, column): &(usize, &Value)| self.options.wide || column["priority"].int() == 0;
        self.definitions.iter().enumerate().filter(is_shown)
    }

    fn format_header(&self, has_event: bool) -> String {
        let mut names: Vec<String> = Vec::new();
        if has_event {
            names.push("EVENT".into());
        }
        if self.options.with_namespace {
            names.push("NAMESPACE".into());
        }
        let own = self.visible_columns().map(|(_, column)| column["name"].text());
        names.extend(own.map(str::to_uppercase));
        let label = |name: &String| name.rsplit('/').next().unwrap_or_default().to_uppercase();
        names.extend(self.options.labels.iter().map(label));
        if self.options.show_labels {
            names.push("LABELS".into());
        }
        names.join("\t")
    }

    fn format_row(&self, row: &Value, event: Option<&str>) -> String {
        let metadata = &row["object"]["metadata"];
        let mut cells: Vec<String> = event.map(|event| format!("{event:<8}")).into_iter().collect();
        if self.options.with_namespace {
            cells.push(metadata["namespace"].text().into());
        }
        for (at, column) in self.visible_columns() {
            let cell = format_cell(&row["cells"][at]);
            let is_name = column["format"] == "name" && column["type"] == "string";
            match &self.options.kind {
                Some(kind) if is_name => cells.push(format!("{kind}/{cell}")),
                _ => cells.push(cell),
            }
        }
        for label in &self.options.labels {
            cells.push(metadata["labels"][label].text().into());
        }
        if self.options.show_labels {
            cells.push(format_labels(&metadata["labels"]));
        }
        cells.join("\t")
    }
}

/// `a=b,c=d`, or `<none>`.
fn format_labels(labels: &Value) -> String {
    let pairs = labels.as_object().into_iter().flatten();
    let pairs: Vec<String> =
        pairs.map(|(name, value)| format!("{name}={}", value.text())).collect();
    if pairs.is_empty() { "<none>".into() } else { pairs.join(",") }
}

/// A cell's text, up to the end of its first line.
fn format_cell(value: &Value) -> String {
    let text = match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Number(number) => apimachinery::json::format_number(number),
        other => apimachinery::json::marshal(other),
    };
    let text = match text.find(['\n', '\r', '\u{c}']) {
        Some(at) => format!("{}...", &text[..at]),
        None => text,
    };
    text.replace('\u{1b}', "^[")
}

/// Converts a response to a table, unless it already is one.
pub(crate) fn to_table(context: &Context, answer: Value) -> Value {
    if answer["kind"] == "Table" {
        return answer;
    }
    let row = |object: &Value| {
        let born = object.meta_text("creationTimestamp");
        let age = format_age(context, born);
        json!({"cells": [object["metadata"]["name"], age], "object": object})
    };
    let rows: Vec<Value> = match answer["items"].as_array() {
        Some(items) => items.iter().map(row).collect(),
        None => vec![row(&answer)],
    };
    json!({
        "kind": "Table",
        "metadata": answer["metadata"],
        "columnDefinitions": [
            {"name": "Name", "type": "string", "format": "name"},
            {"name": "Age", "type": "string"},
        ],
        "rows": rows,
    })
}

/// The age of a timestamp, formatted like `duration.HumanDuration`.
pub(crate) fn format_age(context: &Context, moment: &str) -> String {
    let now_s = i64::try_from(context.process.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
    match parse_time(moment) {
        Some(then_s) => human_duration(now_s - then_s),
        None => "<unknown>".into(),
    }
}

/// Sorts for `--sort-by`. Fails if no item has the field.
pub(crate) fn sort_by_path(path: &str, items: &mut [Value], part: fn(&Value) -> &Value) -> Outcome {
    let field = super::columns::relaxed_jsonpath(path)?;
    let template = apimachinery::jsonpath::Template::parse(&field)?.allow_missing(true);
    let value = |item: &Value| -> Option<Value> {
        let found = template.find_results(part(item)).ok()?;
        found.into_iter().next()?.into_iter().next().map(std::borrow::Cow::into_owned)
    };
    if !items.is_empty() && items.iter().all(|item| value(item).is_none()) {
        return Err(Failure::Text(format!(
            "couldn't find any field with path \"{field}\" in the list of objects"
        )));
    }
    let amount = |value: &Value| quantity::parse(value.as_str()?).ok().flatten();
    let are_amounts = items.iter().filter_map(value).all(|value| amount(&value).is_some());
    if are_amounts {
        items.sort_by_key(|item| value(item).and_then(|it| amount(&it)).map(|it| it.nanos))
    } else {
        items.sort_by(|a, b| compare_values(value(a).as_ref(), value(b).as_ref()))
    }
    Ok(())
}

/// Missing values sort first, then nulls (`isLess`).
fn compare_values(a: Option<&Value>, b: Option<&Value>) -> std::cmp::Ordering {
    use std::cmp::Ordering;
    match (a, b) {
        (Some(Value::String(a)), Some(Value::String(b))) => a.cmp(b),
        (Some(Value::Number(a)), Some(Value::Number(b))) => {
            a.as_f64().partial_cmp(&b.as_f64()).unwrap_or(Ordering::Equal)
        }
        (Some(Value::Bool(a)), Some(Value::Bool(b))) => a.cmp(b),
        (a, b) => {
            let rank = |value: Option<&Value>| value.map(|value| !value.is_null());
            rank(a).cmp(&rank(b))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_have_the_columns_that_are_asked_for() {
        let table = json!({
            "columnDefinitions": [
                {"name": "Name", "type": "string", "format": "name"},
                {"name": "Heat", "type": "integer"},
                {"name": "Fuel", "type": "string", "priority": 1},
            ],
            "rows": [
                {"cells": ["a", 90, "gas"], "object": {"metadata": {"namespace": "n", "labels": {"x/y": "1"}}}},
                {"cells": ["b", null, "gas"], "object": {"metadata": {"namespace": "n"}}},
            ],
        });
        let text = |options| Printer::new(options).render(&table, None);
        assert_eq!(text(Options::default()), "NAME   HEAT\na      90\nb      \n");
        let options = Options {
            with_namespace: true,
            kind: Some("oven".into()),
            labels: vec!["x/y".into()],
            show_labels: true,
            ..Options::default()
        };
        let expected = "NAMESPACE   NAME     HEAT   Y     LABELS\nn           oven/a   90     1     x/y=1\n\
                        n           oven/b                <none>\n";
        assert_eq!(text(options), expected);
    }

    #[test]
    fn rows_are_sorted_by_field_value() {
        let order = |values: &[Value]| -> Vec<String> {
            let mut items: Vec<Value> = values.iter().map(|value| json!({"at": value})).collect();
            items.push(json!({}));
            sort_by_path(".at", &mut items, |item| item).unwrap();
            items.iter().map(|item| item.get("at").map_or("".into(), Value::to_string)).collect()
        };
        assert_eq!(order(&[json!("b"), json!(null), json!("a")]), ["", "null", "\"a\"", "\"b\""]);
        assert_eq!(order(&[json!("2Gi"), json!("128Mi")]), ["", "\"128Mi\"", "\"2Gi\""]);
    }
}
