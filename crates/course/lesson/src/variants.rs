//! Replaces the placeholders in a scenario's files with the values of one variant.
//!
//! `[values]` gives a list for each name. An item is a text or a number, used as `{{name}}`, or a
//! table of related values, used as `{{name.field}}`.

use toml::Value;

use crate::manifest::Manifest;

/// The placeholders of a variant with their replacements.
pub(crate) struct Replacements(Vec<(String, String)>);

impl Replacements {
    /// # Errors
    /// The byte offset of an invalid list, and the reason.
    pub(crate) fn for_variant(
        manifest: &Manifest,
        variant: usize,
    ) -> Result<Replacements, (usize, String)> {
        let mut pairs = Vec::new();
        for (position, (name, list)) in manifest.values.iter().enumerate() {
            let error = |text: &str| (list.span().start, format!("{name}: {text}"));
            let count = list.get_ref().len();
            if count == 0 {
                return Err(error("the list is empty"));
            }
            // Each pass through a list starts elsewhere, so lists of equal length form new pairs.
            let value = &list.get_ref()[(variant + position * (variant / count)) % count];
            pairs.extend(replacements_of(name, value).map_err(|text| (list.span().start, text))?);
        }
        Ok(Replacements(pairs))
    }

    pub(crate) fn apply(&self, text: &str) -> String {
        self.0.iter().fold(text.to_string(), |text, (from, to)| text.replace(from, to))
    }
}

/// The placeholders of one item in the list `name`, with their replacements.
pub(crate) fn replacements_of(name: &str, item: &Value) -> Result<Vec<(String, String)>, String> {
    let fields = match item {
        Value::Table(table) => {
            table.iter().map(|(field, value)| (format!("{name}.{field}"), value)).collect()
        }
        value => vec![(name.to_string(), value)],
    };
    let replacement = |(field, value): (String, &Value)| {
        let text = match value {
            Value::String(text) if !text.contains('\n') => text.clone(),
            Value::Integer(number) => number.to_string(),
            _ => return Err(format!("{name}: a value must be one line of text or a whole number")),
        };
        Ok((format!("{{{{{field}}}}}"), text))
    };
    fields.into_iter().map(replacement).collect()
}

/// The placeholders in a text, each with its line. Go templates such as `{{.name}}` are not
/// placeholders, and neither is their `{{end}}`.
pub(crate) fn find_placeholders(text: &str) -> Vec<(u32, &str)> {
    let is_name = |name: &&str| {
        name.starts_with(|c: char| c.is_ascii_lowercase())
            && name.chars().all(|c| c.is_ascii_alphanumeric() || "._".contains(c))
            && *name != "end"
    };
    let mut found = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let names = line.split("{{").skip(1).filter_map(|rest| Some(rest.split_once("}}")?.0));
        found.extend(names.filter(is_name).map(|name| (number, name)));
    }
    found
}
