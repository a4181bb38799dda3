//! Loads third-party test tables, which are kept outside the repository.

use serde_json::Value;

/// The cases of a JSON Lines table, without its notes.
pub(crate) fn load_cases(name: &str) -> Vec<Value> {
    let text = test_support::read_external(name);
    let lines = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    lines.filter(|case| case.get("note").is_none() && case.get("_note").is_none()).collect()
}

/// Prints a table's summary and fails if any case failed.
pub(crate) fn assert_all_passed(name: &str, cases: usize, wrong: &[String]) {
    println!("{name}: {cases} cases, {} passed, 0 known differences", cases - wrong.len());
    assert!(cases > 0, "{name}: no case was compared");
    assert!(wrong.is_empty(), "{name}:\n{}", wrong.join("\n"));
}
