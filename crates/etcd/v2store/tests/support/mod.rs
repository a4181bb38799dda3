//! Loads third-party test tables, which are stored outside the repository.

#![allow(clippy::disallowed_methods)] // a test reads its tables from real files

use serde_json::Value;

/// The cases of a JSON Lines table, without its notes.
pub(crate) fn load_cases(name: &str) -> Vec<Value> {
    let text = test_support::read_external(name);
    let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    let cases: Vec<Value> = lines.filter(|case| case.get("name").is_some()).collect();
    assert!(!cases.is_empty(), "{name} has no cases");
    cases
}
