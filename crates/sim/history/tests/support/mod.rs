//! Loads third-party test tables, which are stored outside the repository.

#![allow(clippy::disallowed_methods)] // a test reads its tables from real files

pub(crate) mod json;
pub(crate) mod naive;
pub(crate) mod simulated;

use serde_json::Value;

/// The cases of a JSON Lines table, without its notes.
pub(crate) fn parse_cases(text: &str) -> Vec<Value> {
    let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    lines.filter(|case| case.get("_note").is_none() && case.get("note").is_none()).collect()
}
