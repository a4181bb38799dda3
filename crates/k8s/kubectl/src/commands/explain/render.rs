//! Renders a schema like the `plaintext` template of kubectl's `pkg/explain/v2`.

use apimachinery::{ResourceExt, Value};

/// The field to explain and the output options.
pub(super) struct ExplainOptions<'a> {
    /// The path to the field.
    pub(super) fields: Vec<&'a str>,
    pub(super) is_recursive: bool,
    /// The maximum depth. Zero means unlimited.
    pub(super) depth: i64,
}

/// The schemas of a document, which refer to each other.
pub(super) struct Schemas<'a> {
    all: &'a Value,
    /// Whether these are built-in types, whose descriptions the lab's server omits.
    is_built_in: bool,
}

/// The references followed to reach a schema, for cycle detection.
type VisitedRefs<'a> = Vec<&'a str>;

impl<'a> Schemas<'a> {
    pub(super) fn from_document(document: &'a Value, is_built_in: bool) -> Schemas<'a> {
        Schemas { all: &document["components"]["schemas"], is_built_in }
    }

    /// The placeholder for a missing description.
    fn description_placeholder(&self, fallback: &'static str) -> &'static str {
        if self.is_built_in { "<its description is not in this lab>" } else { fallback }
    }

    pub(super) fn find_by_kind(&self, kind: &Value) -> Option<&'a Value> {
        let is_its = |schema: &&Value| {
            let kinds = schema["x-kubernetes-group-version-kind"].as_array();
            kinds.is_some_and(|kinds| kinds.contains(kind))
        };
        self.all.as_object()?.values().find(is_its)
    }

    /// Follows a schema's `$ref`. Returns the target and the reference.
    fn resolve(&self, schema: &'a Value) -> (&'a Value, &'a str) {
        let reference = schema["$ref"].text();
        let name = reference.rsplit('/').next().unwrap_or_default();
        (self.all.get(name).unwrap_or(schema), reference)
    }

    /// The subschemas of a non-object schema: `allOf` parts, array items and map values.
    fn subschemas(schema: &'a Value) -> impl Iterator<Item = &'a Value> {
        let parts = schema["allOf"].items().iter();
        let values = Some(&schema["additionalProperties"]).filter(|values| values.is_object());
        parts.chain(schema.get("items")).chain(values)
    }

    /// Returns `None` if there is no such field.
    pub(super) fn explain(&self, schema: &'a Value, options: &ExplainOptions) -> Option<String> {
        self.explain_path(schema, &options.fields, &VisitedRefs::new(), options)
    }

    fn explain_path(
        &self,
        schema: &'a Value,
        fields: &[&str],
        way: &VisitedRefs<'a>,
        options: &ExplainOptions,
    ) -> Option<String> {
        let (resolved, reference) = self.resolve(schema);
        let Some((field, rest)) = fields.split_first() else {
            return Some(self.render_schema(resolved, options));
        };
        if !reference.is_empty() && way.contains(&reference) {
            return None;
        }
        if let Some(below) = resolved["properties"].get(field) {
            let mut text = String::new();
            if rest.is_empty() {
                text = format!("FIELD: {field} <{}>\n", self.type_name(below));
                if let Some(values) = below["enum"].as_array() {
                    let values =
                        values.iter().map(|value| format!("\n    {}", format_value(value)));
                    text.push_str(&format!("ENUM:{}", values.collect::<String>()));
                }
                text.push_str("\n\n");
            }
            return Some(text + &self.explain_path(below, rest, &VisitedRefs::new(), options)?);
        }
        let mut way = way.clone();
        way.push(reference);
        Self::subschemas(resolved).find_map(|inner| self.explain_path(inner, fields, &way, options))
    }

    fn render_schema(&self, schema: &'a Value, options: &ExplainOptions) -> String {
        let description = match self.description(schema) {
            text if text.is_empty() => self.description_placeholder("<empty>").into(),
            text => text,
        };
        let mut text = format!("DESCRIPTION:\n{}\n", wrap_and_indent(&description, 76, 4));
        if schema["externalDocs"].is_object() {
            text.push_str(&format!(
                "\nEXTERNAL DOCS:\n{}",
                render_external_docs(&schema["externalDocs"], 0)
            ));
        }
        let fields = self.render_fields(schema, 1, &VisitedRefs::new(), options);
        if !fields.is_empty() {
            text.push_str("FIELDS:\n");
            text.push_str(&fields);
        }
        text
    }

    fn description(&self, schema: &'a Value) -> String {
        let (resolved, _) = self.resolve(schema);
        let own = resolved["description"].as_str().filter(|text| !text.is_empty());
        let mut text = own.map(|text| format!("{text}\n")).unwrap_or_default();
        for inner in Self::subschemas(resolved) {
            text.push_str(&self.description(inner));
        }
        text
    }

    fn render_fields(
        &self,
        schema: &'a Value,
        level: i64,
        way: &VisitedRefs<'a>,
        options: &ExplainOptions,
    ) -> String {
        let (resolved, reference) = self.resolve(schema);
        if !reference.is_empty() && way.contains(&reference) {
            return String::new();
        }
        let mut way = way.clone();
        way.push(reference);
        let mut text = String::new();
        let properties = resolved["properties"].as_object();
        let mut properties: Vec<_> = properties.into_iter().flatten().collect();
        properties.sort_by_key(|(name, _)| *name);
        for (name, field) in properties {
            let required = resolved["required"].as_array();
            let is_required = required.is_some_and(|all| all.iter().any(|other| other == name));
            text.push_str(&self.render_field(
                name,
                field,
                is_required,
                level,
                options.is_recursive,
            ));
            if options.is_recursive && (options.depth == 0 || level < options.depth) {
                text.push_str(&self.render_fields(field, level + 1, &way, options));
            }
        }
        for inner in Self::subschemas(resolved) {
            text.push_str(&self.render_fields(inner, level, &way, options));
        }
        text
    }

    fn render_field(
        &self,
        name: &str,
        schema: &'a Value,
        is_required: bool,
        level: i64,
        is_short: bool,
    ) -> String {
        let width = usize::try_from(level).unwrap_or_default() * 2;
        let indent = " ".repeat(width);
        let mut text = format!("{indent}{name}\t<{}>", self.type_name(schema));
        text.push_str(if is_required { " -required-" } else { "" });
        if let Some(values) = schema["enum"].as_array() {
            let mut some: Vec<String> = values.iter().take(4).map(format_value).collect();
            some.extend((values.len() > 4).then(|| "....".to_string()));
            text.push_str(&format!("\n{indent}enum: {}", some.join(", ")));
        }
        text.push('\n');
        if is_short {
            return text;
        }
        let description = schema["description"].as_str().filter(|text| !text.is_empty());
        let description = description.unwrap_or(self.description_placeholder("<no description>"));
        text.push_str(&wrap_and_indent(description, 78usize.saturating_sub(width), width + 2));
        text.push('\n');
        if schema["externalDocs"].is_object() {
            text.push_str(&format!("\n{indent}  EXTERNAL DOCS:\n"));
            text.push_str(&render_external_docs(&schema["externalDocs"], width));
        }
        text + "\n"
    }

    /// The type name of a schema: `string`, `[]Object`, `map[string]string`, `ObjectMeta`.
    fn type_name(&self, schema: &'a Value) -> String {
        let or_object = |kind: &Value| match kind.as_str() {
            None | Some("" | "object") => "Object".to_string(),
            Some(kind) => kind.to_string(),
        };
        if let Some(items) = schema.get("items") {
            return format!("[]{}", self.type_name(items));
        }
        if schema["additionalProperties"].is_object() {
            return format!("map[string]{}", self.type_name(&schema["additionalProperties"]));
        }
        if let (None, Some([only])) =
            (schema.get("properties"), schema["allOf"].as_array().map(Vec::as_slice))
        {
            return self.type_name(only);
        }
        let (resolved, reference) = self.resolve(schema);
        if reference.is_empty() {
            return or_object(&schema["type"]);
        }
        match resolved["type"].as_str() {
            None | Some("object") => reference.rsplit(['/', '.']).next().unwrap_or("Object").into(),
            Some(kind) => kind.into(),
        }
    }
}

fn format_value(value: &Value) -> String {
    match value.as_str() {
        Some("") => "\"\"".into(),
        Some(text) => text.into(),
        None => value.to_string(),
    }
}

fn render_external_docs(links: &Value, indent: usize) -> String {
    let mut text = String::new();
    if let Some(description) = links["description"].as_str() {
        text.push_str(&wrap_and_indent(description, 76usize.saturating_sub(indent), indent + 4));
        text.push('\n');
    }
    if let Some(url) = links["url"].as_str() {
        text.push_str(&format!("{}URL: {url}\n", " ".repeat(indent + 4)));
    }
    text
}

/// Wraps the text, then indents every line, including empty ones.
fn wrap_and_indent(text: &str, width: usize, indent: usize) -> String {
    let indent = " ".repeat(indent);
    format!("{indent}{}", wrap(text, width).replace('\n', &format!("\n{indent}")))
}

/// Wraps at whitespace like `go-wordwrap`. Overlong words are not split.
fn wrap(text: &str, width: usize) -> String {
    let lines: Vec<String> = text.split('\n').map(|line| wrap_line(line, width)).collect();
    lines.join("\n")
}

fn wrap_line(line: &str, width: usize) -> String {
    let mut text = String::new();
    let mut column = 0;
    let mut rest = line;
    while !rest.is_empty() {
        let word = rest.find(|c: char| !c.is_whitespace()).unwrap_or(rest.len());
        let (blanks, after) = rest.split_at(word);
        let end = after.find(char::is_whitespace).unwrap_or(after.len());
        let (word, after) = after.split_at(end);
        rest = after;
        let gap = blanks.chars().count();
        let length = word.chars().count();
        if word.is_empty() {
            if column + gap <= width {
                text.push_str(blanks);
            }
        } else if column + gap + length > width && column + gap > 0 {
            text.push('\n');
            text.push_str(word);
            column = length;
        } else {
            text.push_str(blanks);
            text.push_str(word);
            column += gap + length;
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn long_lines_are_broken_at_blanks() {
        for (text, wrapped) in [
            ("one two three", "one two\nthree"),
            ("one\n\ntwo", "one\n\ntwo"),
            ("a http://long.example b", "a\nhttp://long.example\nb"),
            ("", ""),
        ] {
            assert_eq!(wrap(text, 8), wrapped);
        }
    }

    #[test]
    fn fields_are_listed_with_their_types() {
        let document = json!({"components": {"schemas": {"example.Oven": {
            "properties": {
                "heat": {"type": "integer", "description": "Degrees."},
                "next": {"$ref": "#/components/schemas/example.Oven"},
                "racks": {"type": "array", "items": {"type": "string", "enum": ["", "a"]}},
            },
            "required": ["heat"],
        }}}});
        let schemas = Schemas::from_document(&document, false);
        let oven = &document["components"]["schemas"]["example.Oven"];
        let run_query = |fields: &[&'static str], is_recursive| {
            schemas
                .explain(oven, &ExplainOptions { fields: fields.to_vec(), is_recursive, depth: 0 })
        };
        let fields = "FIELDS:\n  heat\t<integer> -required-\n  next\t<Oven>\n";
        let all = run_query(&[], true).unwrap_or_default();
        assert!(all.contains(fields), "{all}");
        assert_eq!(
            run_query(&["next", "heat"], false).as_deref(),
            Some("FIELD: heat <integer>\n\n\nDESCRIPTION:\n    Degrees.\n    \n")
        );
        assert_eq!(run_query(&["nosuch"], false), None);
    }
}
