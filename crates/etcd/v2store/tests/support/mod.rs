//! Loads third-party test tables, which are stored outside the repository.

#![allow(clippy::disallowed_methods)] // a test reads its tables from real files

use serde_json::Value;

/// The cases of a JSON Lines table, without its notes. If it is absent, prints a notice and returns
/// none.
pub(crate) fn cases(name: &str) -> Vec<Value> {
    let text = test_support::external(name).unwrap_or_default();
    let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    lines.filter(|case| case.get("name").is_some()).collect()
}
