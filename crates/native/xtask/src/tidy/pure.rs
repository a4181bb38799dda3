//! Rules for the pure crates, in which a run must depend only on its seed and inputs.
//!
//! They may not use clocks, threads, OS randomness, files, sockets, processes, the terminal, the
//! DOM, or maps with a random iteration order. Floating point can differ between machines and is
//! allowed only in listed files. Tests of a pure crate may use files and clocks.

use super::Source;
use super::layers::is_pure;
use super::mask::mask_without_tests;

/// Identifiers that are banned in pure crates, each with the nondeterminism it would introduce.
const BANNED: &[(&str, &str)] = &[
    ("Instant", "a clock"),
    ("SystemTime", "a clock"),
    ("std::thread", "a thread"),
    ("thread_local", "state outside the actor"),
    ("thread_rng", "ambient randomness"),
    ("getrandom", "ambient randomness"),
    ("OsRng", "ambient randomness"),
    ("from_entropy", "ambient randomness"),
    ("SmallRng", "a generator that differs between 32 and 64 bits"),
    ("HashMap", "an order that differs from run to run: use BTreeMap"),
    ("HashSet", "an order that differs from run to run: use BTreeSet"),
    ("std::fs", "a file"),
    ("std::net", "a socket"),
    ("std::process", "a process"),
    ("std::env", "the environment"),
    ("println", "the terminal"),
    ("eprintln", "the terminal"),
    ("web_sys", "the DOM"),
    ("js_sys", "JavaScript"),
    ("wasm_bindgen", "JavaScript"),
    ("tokio", "an executor from outside"),
];

/// Modules of std that are also banned in grouped imports such as `use std::{fs, ..}`.
const BANNED_STD: [&str; 6] = ["env", "fs", "net", "os", "process", "thread"];

/// Paths that may use floating point, each with its reason.
const FLOATS: &[(&str, &str)] = &[
    ("crates/page/draw/src/", "places on the screen: display only"),
    ("crates/os/bash/src/builtins/echo.rs", "printf's %f and %e: display only"),
    ("crates/os/posix/src/format.rs", "printf's %f and %e: display only"),
    (
        "crates/etcd/member/src/services/http/metrics.rs",
        "Prometheus' numbers are doubles: display only",
    ),
    ("crates/etcd/etcdctl/src/commands/check/mod.rs", "the same numbers, read back"),
    (
        "crates/os/systemd/src/time.rs",
        "time spans such as 1.5s; IEEE products are the same everywhere",
    ),
    ("crates/os/tools/src/text/json_tool.rs", "Python prints numbers as doubles: display only"),
    ("crates/os/tools/src/text/dd.rs", "the rate that dd prints: display only"),
    ("crates/os/tools/src/text/sort.rs", "sort -g compares doubles, which is the same everywhere"),
    (
        "crates/os/tools/src/text/awk/",
        "awk's numbers are doubles; IEEE sums are the same everywhere",
    ),
    ("crates/os/tools/src/text/yq/yaml.rs", "YAML's numbers may be doubles, and stay as they are"),
    ("crates/os/etcdmain/src/config_file.rs", "the same in etcd's configuration file"),
    ("crates/etcd/member/src/services/http/prometheus.rs", "metric values: display only"),
    ("crates/k8s/apiserver/src/metrics.rs", "metric values: display only"),
    ("crates/base/golang/src/number.rs", "doubles as Go writes them: display only"),
    ("crates/k8s/apimachinery/src/yaml/", "JSON's numbers may be doubles, and stay as they are"),
    ("crates/k8s/apimachinery/src/jsonpath/", "the same: filters compare them"),
    ("crates/k8s/kubectl/src/output/template/", "the same in templates"),
    ("crates/os/jq/src/", "jq's numbers are doubles; IEEE sums are the same everywhere"),
];

/// Findings in one file; none when its crate is not pure.
pub fn findings(source: &Source) -> Vec<String> {
    let ours = is_pure(&source.path) && source.path.contains("/src/");
    let tests = source.path.ends_with("/tests.rs")
        || source.path.ends_with("_tests.rs")
        || source.path.contains("/tests/");
    if !ours || tests || !source.is_rust() || source.is_generated() {
        return Vec::new();
    }
    let floats = FLOATS.iter().any(|(prefix, _)| source.path.starts_with(prefix));
    let code = mask_without_tests(&source.text);
    let mut found = grouped_import_findings(&source.path, &code);
    for (number, line) in code.lines().enumerate() {
        let mut add =
            |message: &str| found.push(format!("{}:{}: {message}", source.path, number + 1));
        for (word, message) in BANNED {
            if has_word(line, word) {
                add(&format!("{word} in a pure crate lets in {message}"));
            }
        }
        if !floats && has_float(line) {
            add("floating point in a pure crate; for display alone, list the file in tidy::pure");
        }
    }
    found
}

/// Finds banned modules in imports such as `use std::{collections::BTreeMap, fs}`, which may span
/// lines.
fn grouped_import_findings(path: &str, code: &str) -> Vec<String> {
    let mut found = Vec::new();
    for (at, _) in code.match_indices("std::{") {
        let rest = &code[at + 6..];
        let group = rest.split(';').next().unwrap_or("");
        for name in BANNED_STD.iter().filter(|name| has_word(group, name)) {
            let number = code[..at].matches('\n').count() + 1;
            found.push(format!("{path}:{number}: std::{name} in a pure crate"));
        }
    }
    found
}

fn is_word_part(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// Whether `line` contains `word` as a whole word.
fn has_word(line: &str, word: &str) -> bool {
    line.match_indices(word).any(|(at, _)| {
        !line[..at].ends_with(is_word_part) && !line[at + word.len()..].starts_with(is_word_part)
    })
}

/// `f32`, `f64`, or a literal such as `0.5`; not `tuple.0.1` and not `0..5`.
fn has_float(line: &str) -> bool {
    let digit = |c: char| c.is_ascii_digit();
    let literal = line.match_indices('.').any(|(at, _)| {
        let whole = line[..at].trim_end_matches(|c| digit(c) || c == '_');
        let starts = whole.len() < at && !whole.ends_with(is_word_part) && !whole.ends_with('.');
        starts && line[at + 1..].starts_with(digit)
    });
    literal || has_word(line, "f32") || has_word(line, "f64")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_findings(path: &str, text: &str) -> usize {
        findings(&Source { path: path.into(), text: text.into() }).len()
    }

    #[test]
    fn banned_apis_are_reported_in_pure_crates_only() {
        for text in [
            "use std::time::Instant;",
            "let t = SystemTime::now();",
            "std::thread::spawn(f);",
            "rand::thread_rng()",
            "getrandom::getrandom(&mut b)",
            "use std::collections::HashMap;",
            "let s = HashSet::new();",
            "std::fs::read(p)",
            "use std::{\n    collections::BTreeMap,\n    net,\n};",
            "println!(\"x\")",
            "web_sys::window()",
            "let x: f64 = y;",
            "let x = 0.5;",
        ] {
            assert_eq!(count_findings("crates/etcd/member/src/a.rs", text), 1, "{text}");
            assert_eq!(count_findings("crates/native/cli/src/a.rs", text), 0, "{text}");
            let in_tests = format!("fn f() {{}}\n\n#[cfg(test)]\nmod tests {{\n{text}\n}}\n");
            assert_eq!(count_findings("crates/etcd/member/src/a.rs", &in_tests), 0, "{text}");
        }
    }

    #[test]
    fn lookalikes_of_banned_apis_are_allowed() {
        for text in [
            "// Instant::now() would be a clock",
            "let s = \"std::fs\";",
            "struct InstantReply;",
            "a.0.1 + b.1.0",
            "for i in 0..5 {}",
            "use std::{collections::BTreeMap, fmt};",
            "let f64_bytes = 1;",
        ] {
            assert_eq!(count_findings("crates/etcd/member/src/a.rs", text), 0, "{text}");
        }
        assert_eq!(count_findings("crates/page/draw/src/a.rs", "let x: f64 = 0.5;"), 0);
    }
}
