//! Builds a description from indented, tab-aligned lines, and has the blocks that many kinds share
//! (`PrefixWriter` and the `print...Multiline` functions of `pkg/describe`).

use std::fmt::Display;

use apimachinery::{ResourceExt, Value};
use golang::tabwriter::Columns;

use super::value::sorted_fields;

/// Longer annotation values are printed on separate lines.
const ANNOTATION_MAX: usize = 140;
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

#[derive(Debug, Default)]
pub(crate) struct Description {
    /// Text that is already aligned. Later text is aligned independently.
    aligned: String,
    text: String,
    /// The nesting level of lists, whose items are also indented after their tab.
    pub(super) nested: usize,
}

impl Description {
    pub(super) fn write(&mut self, text: &str) {
        for character in text.chars() {
            match character {
                '\x1b' => self.text.push_str("^["),
                '\r' => self.text.push_str("\\r"),
                other => self.text.push(other),
            }
        }
    }

    pub(super) fn write_line(&mut self, level: usize, text: impl AsRef<str>) {
        self.text.push_str(&"  ".repeat(level));
        self.write(text.as_ref());
        self.text.push('\n');
    }

    /// `name:`, a tab, and the value.
    pub(super) fn write_field(&mut self, level: usize, name: &str, value: impl Display) {
        self.write_line(level, format!("{name}:\t{value}"));
    }

    /// Like `write_field`, but prints nothing for a null value.
    pub(super) fn write_optional_field(&mut self, level: usize, name: &str, value: &Value) {
        if !value.is_null() {
            self.write_field(level, name, super::value::format_value(value));
        }
    }

    /// Column headers, underlined.
    pub(super) fn write_headers(&mut self, level: usize, heads: &[&str]) {
        self.write_line(level, heads.join("\t"));
        let rules: Vec<String> = heads.iter().map(|head| "-".repeat(head.len())).collect();
        self.write_line(level, rules.join("\t"));
    }

    /// `title:` and one item a line, or `<none>`.
    pub(super) fn write_list(&mut self, title: &str, items: impl IntoIterator<Item = String>) {
        let indent = "  ".repeat(self.nested);
        self.write(&format!("{indent}{title}:"));
        let mut is_empty = true;
        for item in items {
            self.write(&format!("\t{indent}{item}\n"));
            is_empty = false;
        }
        if is_empty {
            self.write(&format!("\t{indent}<none>\n"));
        }
    }

    pub(super) fn write_labels(&mut self, title: &str, labels: &Value) {
        self.write_list(
            title,
            sorted_fields(labels).map(|(key, value)| format!("{key}={}", value.text())),
        );
    }

    pub(super) fn write_annotations(&mut self, title: &str, annotations: &Value) {
        let shown = sorted_fields(annotations).filter(|(key, _)| *key != LAST_APPLIED);
        let lines = shown.map(|(key, value)| {
            let value = value.text().strip_suffix('\n').unwrap_or(value.text());
            if key.len() + value.len() + 2 <= ANNOTATION_MAX && !value.contains('\n') {
                return format!("{key}: {value}");
            }
            let lines = value.split('\n').map(|line| {
                if line.len() > ANNOTATION_MAX - 2 {
                    format!("\n\t  {}...", truncate(line, ANNOTATION_MAX - 2))
                } else {
                    format!("\n\t  {line}")
                }
            });
            format!("{key}:{}", lines.collect::<String>())
        });
        self.write_list(title, lines);
    }

    pub(super) fn write_taints(&mut self, taints: &Value) {
        let mut taints: Vec<&Value> = taints.items().iter().collect();
        taints.sort_by_key(|taint| (taint["effect"].text(), taint["key"].text()));
        self.write_list("Taints", taints.into_iter().map(format_taint));
    }

    pub(super) fn write_tolerations(&mut self, title: &str, tolerations: &Value) {
        let mut tolerations: Vec<&Value> = tolerations.items().iter().collect();
        tolerations.sort_by_key(|toleration| toleration["key"].text());
        self.write_list(title, tolerations.into_iter().map(format_toleration));
    }

    /// Aligns the pending text, so that later text is aligned independently.
    pub(super) fn flush(&mut self) {
        let text = std::mem::take(&mut self.text);
        self.aligned.push_str(&Columns::new(0, 2).align(&text));
    }

    pub(crate) fn into_aligned(mut self) -> String {
        self.flush();
        self.aligned
    }

    /// The unaligned text, as `rollout` prints a template.
    pub(crate) fn into_unaligned(self) -> String {
        self.text
    }
}

/// Truncates to at most `bytes` bytes, at a character boundary.
pub(super) fn truncate(text: &str, bytes: usize) -> &str {
    let end = (0..=bytes).rev().find(|end| text.is_char_boundary(*end)).unwrap_or(0);
    &text[..end]
}

/// Formats a taint as `key=value:Effect`. Also used by `kubectl taint`.
pub(crate) fn format_taint(taint: &Value) -> String {
    let [key, value, effect] = ["key", "value", "effect"].map(|field| taint[field].text());
    match (value, effect) {
        ("", "") => key.to_string(),
        (value, "") => format!("{key}={value}:"),
        ("", effect) => format!("{key}:{effect}"),
        (value, effect) => format!("{key}={value}:{effect}"),
    }
}

fn format_toleration(toleration: &Value) -> String {
    let [key, value, effect] = ["key", "value", "effect"].map(|field| toleration[field].text());
    let mut line = key.to_string();
    if !value.is_empty() {
        line += &format!("={value}");
    }
    if !effect.is_empty() {
        line += &format!(":{effect}");
    }
    if toleration["operator"] == "Exists" && value.is_empty() {
        line += if line.is_empty() { "op=Exists" } else { " op=Exists" };
    }
    if let Some(seconds) = toleration["tolerationSeconds"].as_i64() {
        line += &format!(" for {seconds}s");
    }
    line
}
