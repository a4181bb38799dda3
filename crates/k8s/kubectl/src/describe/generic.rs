//! The fallback for kinds without a describer: prints the fields as a tree with readable labels.

use apimachinery::{ResourceExt, Value};

use super::config::namespaced_header;
use super::description::Description;
use super::related::Describer;
use super::value::{format_value, sorted_fields};

/// Fields to skip: those already in the header, and `managedFields`.
const SKIPPED_FIELDS: [&str; 5] = [
    ".metadata.managedFields",
    ".metadata.name",
    ".metadata.namespace",
    ".metadata.labels",
    ".metadata.annotations",
];

pub(super) async fn generic(describer: &Describer<'_>, object: &Value) -> Description {
    let events = describer.events(object).await;
    let mut page = namespaced_header(object);
    write_tree(&mut page, 0, object, "");
    describer.write_events(&mut page, events);
    page
}

fn write_tree(page: &mut Description, level: usize, object: &Value, path: &str) {
    for (field, value) in sorted_fields(object) {
        let path = format!("{path}.{field}");
        if SKIPPED_FIELDS.contains(&&path[..]) {
            continue;
        }
        let title = field_label(field);
        match value {
            Value::Object(_) => {
                page.write_line(level, format!("{title}:"));
                write_tree(page, level + 1, value, &path);
            }
            Value::Array(_) => {
                page.write_line(level, format!("{title}:"));
                for item in value.items() {
                    match item {
                        Value::Object(_) => write_tree(page, level + 1, item, &path),
                        other => page.write_line(level + 1, format_value(other)),
                    }
                }
            }
            other => page.write_field(level, &title, format_value(other)),
        }
    }
}

/// `creationTimestamp` becomes `Creation Timestamp`. Names with characters other than letters and
/// `-` are unchanged.
fn field_label(field: &str) -> String {
    const ACRONYMS: [&str; 4] = ["API", "URL", "UID", "GUID"];
    if !field.chars().all(|c| c.is_alphabetic() || c == '-') {
        return field.into();
    }
    let parts = split_camel_case(field);
    let mut words: Vec<String> = Vec::new();
    let mut index = 0;
    while let Some(part) = parts.get(index) {
        index += 1;
        let is_upper =
            part.len() >= 2 && !part.chars().any(|c| c.is_alphabetic() && !c.is_uppercase());
        let next = parts.get(index).filter(|next| next.starts_with(char::is_uppercase));
        // An acronym stays joined to the following word.
        if let Some(next) = next.filter(|_| is_upper) {
            words.push(format!("{part}{next}"));
            index += 1;
        } else {
            words.push(part.clone());
        }
    }
    let words = words.into_iter().map(|word| {
        let upper = word.to_uppercase();
        if ACRONYMS.contains(&&upper[..]) {
            return upper;
        }
        match word.chars().next() {
            Some(first) if word.to_lowercase() == word => {
                first.to_uppercase().chain(word.chars().skip(1)).collect()
            }
            _ => word,
        }
    });
    words.collect::<Vec<_>>().join(" ")
}

/// Splits like `fatih/camelcase`: into runs of one case, with the last capital moving to the
/// lower-case run that follows it.
fn split_camel_case(field: &str) -> Vec<String> {
    let kind = |c: char| (c.is_lowercase(), c.is_uppercase());
    let mut runs: Vec<String> = Vec::new();
    for character in field.chars() {
        match runs.last_mut() {
            Some(run) if run.ends_with(|last| kind(last) == kind(character)) => run.push(character),
            _ => runs.push(character.into()),
        }
    }
    for index in 1..runs.len() {
        if runs[index - 1].starts_with(char::is_uppercase)
            && runs[index].starts_with(char::is_lowercase)
            && let Some(capital) = runs[index - 1].pop()
        {
            runs[index].insert(0, capital);
        }
    }
    runs.retain(|run| !run.is_empty());
    runs
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn field_names_become_words() {
        for (field, expected) in [
            ("creationTimestamp", "Creation Timestamp"),
            ("uid", "UID"),
            ("apiVersion", "API Version"),
            ("clusterIPs", "Cluster I Ps"),
            ("podCIDR", "Pod CIDR"),
            ("URLPath", "URLPath"),
            ("x1", "x1"),
            ("spec", "Spec"),
        ] {
            assert_eq!(field_label(field), expected);
        }
    }
}
