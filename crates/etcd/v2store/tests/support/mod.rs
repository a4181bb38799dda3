//! Test tables by others lie beside the project, not in it.

#![allow(clippy::disallowed_methods)] // a test reads its tables from real files

use serde_json::Value;

/// The cases of a table of lines without its notes; none, after one line that says so, when the
/// table is absent.
pub(crate) fn cases(name: &str) -> Vec<Value> {
    let text = test_support::external(name).unwrap_or_default();
    let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    lines.filter(|case| case.get("name").is_some()).collect()
}
