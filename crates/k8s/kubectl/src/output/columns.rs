//! `-o custom-columns=NAME:.metadata.name,...`

use std::cell::Cell;

use apimachinery::Value;
use apimachinery::jsonpath::Template;
use golang::tabwriter::Columns;

use crate::failure::{Failure, Outcome};

pub(crate) struct CustomColumns {
    columns: Vec<(String, Template)>,
    no_headers: bool,
    has_headers: Cell<bool>,
}

/// `name`, `.name`, `{name}` and `{.name}` are the same.
pub(crate) fn relaxed_jsonpath(path: &str) -> Result<String, Failure> {
    let inner = path.strip_prefix('{').and_then(|path| path.strip_suffix('}')).unwrap_or(path);
    let inner = inner.strip_prefix('.').unwrap_or(inner);
    if path.is_empty() {
        return Ok(String::new());
    }
    if inner.is_empty() || inner.contains(['{', '}']) {
        return Err("unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or \
                    '{.name1.name2}'"
            .into());
    }
    Ok(format!("{{.{inner}}}"))
}

impl CustomColumns {
    /// `NAME:.metadata.name,HEAT:.spec.heat`
    pub(crate) fn parse(spec: &str, no_headers: bool) -> Outcome<CustomColumns> {
        if spec.is_empty() {
            return Err("custom-columns format specified but no custom columns given".into());
        }
        let mut pairs = Vec::new();
        for part in spec.split(',') {
            let Some(pair) = part.split_once(':') else {
                return Err(Failure::Text(format!(
                    "unexpected custom-columns spec: {part}, expected <header>:<json-path-expr>"
                )));
            };
            pairs.push(pair);
        }
        Self::new(&pairs, no_headers)
    }

    /// Parses a two-line file: the headers, then their JSONPath expressions.
    pub(crate) fn parse_file(text: &str) -> Outcome<CustomColumns> {
        const FORM: &str = "Expected format is one line of space separated headers, one line of space separated column specs.";
        let mut lines = text.lines();
        let mut line = |error_prefix: &str| match lines.next() {
            Some(line) => Ok(line.split_whitespace().collect::<Vec<_>>()),
            None => {
                Err(Failure::Text(format!("invalid template, missing {error_prefix} line. {FORM}")))
            }
        };
        let headers = line("header")?;
        let paths = line("spec")?;
        if headers.len() != paths.len() {
            return Err(Failure::Text(format!(
                "number of headers ({}) and field specifications ({}) don't match",
                headers.len(),
                paths.len()
            )));
        }
        Self::new(&headers.into_iter().zip(paths).collect::<Vec<_>>(), false)
    }

    fn new(pairs: &[(&str, &str)], no_headers: bool) -> Outcome<CustomColumns> {
        let mut columns = Vec::new();
        for (header, path) in pairs {
            let template = Template::parse(&relaxed_jsonpath(path)?)?.allow_missing(true);
            columns.push((header.to_string(), template));
        }
        Ok(CustomColumns { columns, no_headers, has_headers: Cell::new(false) })
    }

    pub(crate) fn render(&self, object: &Value) -> Outcome<String> {
        let mut text = String::new();
        if !self.no_headers && !self.has_headers.replace(true) {
            let headers: Vec<&str> =
                self.columns.iter().map(|(header, _)| header.as_str()).collect();
            text = headers.join("\t") + "\n";
        }
        let one = std::slice::from_ref(object);
        for object in object["items"].as_array().map_or(one, Vec::as_slice) {
            let mut cells = Vec::new();
            for (_, template) in &self.columns {
                let found = template.find_results(object)?;
                let values: Vec<String> = found
                    .iter()
                    .flatten()
                    .map(|value| apimachinery::jsonpath::go_text(value))
                    .collect();
                cells.push(if values.is_empty() { "<none>".into() } else { values.join(",") });
            }
            text.push_str(&cells.join("\t"));
            text.push('\n');
        }
        Ok(Columns::new(6, 3).align(&text))
    }
}
