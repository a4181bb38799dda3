//! The fallback for kinds without a describer: prints the fields as a tree with readable labels.

use apimachinery::{ResourceExt, Value};

use super::config::head;
use super::page::Page;
use super::related::Describer;
use super::value::{fields, show};

/// Fields to skip: those already in the header, and `managedFields`.
const SHOWN: [&str; 5] = [
    ".metadata.managedFields",
    ".metadata.name",
    ".metadata.namespace",
    ".metadata.labels",
    ".metadata.annotations",
];

pub(super) async fn generic(describer: &Describer<'_>, object: &Value) -> Page {
    let events = describer.events(object).await;
    let mut page = head(object);
    tree(&mut page, 0, object, "");
    describer.show_events(&mut page, events);
    page
}

fn tree(page: &mut Page, level: usize, object: &Value, path: &str) {
    for (field, value) in fields(object) {
        let path = format!("{path}.{field}");
        if SHOWN.contains(&&path[..]) {
            continue;
        }
        let title = words(field);
        match value {
            Value::Object(_) => {
                page.line(level, format!("{title}:"));
                tree(page, level + 1, value, &path);
            }
            Value::Array(_) => {
                page.line(level, format!("{title}:"));
                for item in value.items() {
                    match item {
                        Value::Object(_) => tree(page, level + 1, item, &path),
                        other => page.line(level + 1, show(other)),
                    }
                }
            }
            other => page.field(level, &title, show(other)),
        }
    }
}

/// `creationTimestamp` becomes `Creation Timestamp`. Names with characters other than letters and
/// `-` are unchanged.
fn words(field: &str) -> String {
    const ACRONYMS: [&str; 4] = ["API", "URL", "UID", "GUID"];
    if !field.chars().all(|c| c.is_alphabetic() || c == '-') {
        return field.into();
    }
    let parts = camel_parts(field);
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
fn camel_parts(field: &str) -> Vec<String> {
    let kind = |c: char| (c.is_lowercase(), c.is_uppercase());
    let mut runs: Vec<String> = Vec::new();
    for letter in field.chars() {
        match runs.last_mut() {
            Some(run) if run.ends_with(|last| kind(last) == kind(letter)) => run.push(letter),
            _ => runs.push(letter.into()),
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
            assert_eq!(words(field), expected);
        }
    }
}
