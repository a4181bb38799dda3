//! Test tables by others lie beside the project, not in it.

#![allow(clippy::disallowed_methods)] // a test reads its tables from real files

pub(crate) mod json;
pub(crate) mod naive;
pub(crate) mod simulated;

use serde_json::Value;

/// The text of a table below `external/`, or `None` after one line that says it is absent.
pub(crate) fn table(name: &str) -> Option<String> {
    test_support::external(name)
}

/// The cases of a table of lines; its notes are no cases.
pub(crate) fn cases(text: &str) -> Vec<Value> {
    let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    lines.filter(|case| case.get("_note").is_none() && case.get("note").is_none()).collect()
}
