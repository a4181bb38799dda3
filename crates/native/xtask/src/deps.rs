//! Checks the licences, bans and sources of all dependencies.
//!
//! `deny.toml` has the same rules for cargo-deny. A test keeps the two in sync.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context, Result, bail};
use serde_json::Value;

use crate::page::{MODULES, Module};
use crate::process::{capture_stdout, cargo};
use crate::toolchain::TARGET;

/// Licences that may be part of the project, by SPDX id.
pub const LICENCES: [&str; 10] = [
    "0BSD",
    "Apache-2.0",
    "Apache-2.0 WITH LLVM-exception",
    "BSD-2-Clause",
    "BSD-3-Clause",
    "BSL-1.0",
    "ISC",
    "MIT",
    "Unicode-3.0",
    "Zlib",
];

/// Crates that need CMake or the system's own libraries. Real TLS connections use `ring`.
pub const BANNED: [&str; 4] = ["aws-lc-rs", "aws-lc-sys", "native-tls", "openssl-sys"];

/// Known advisories that are accepted: id, crate, reason.
pub const ADVISORIES: [(&str, &str, &str); 2] = [
    (
        "RUSTSEC-2024-0437",
        "protobuf",
        "protobuf 2 recurses on hostile input; raft 0.7 needs it, so the peer port must be trusted",
    ),
    (
        "RUSTSEC-2025-0141",
        "bincode",
        "unmaintained; comes with yew 0.23 through gloo-worker, which the page does not use",
    ),
];

const CRATES_IO: [&str; 2] =
    ["registry+https://github.com/rust-lang/crates.io-index", "sparse+https://index.crates.io/"];

/// `-sys` crates that are bindings to the browser and hold no C.
const BROWSER_SYS: [&str; 2] = ["js-sys", "web-sys"];

/// Crates that the page must not include: it has no real sockets and no C.
const NATIVE_ONLY: [&str; 4] = ["hyper", "ring", "rustls", "tokio"];
/// Only `course-wasm` includes these. The other modules get compiled lessons.
const LESSON_COMPILER: [&str; 2] = ["lesson", "toml"];

/// The modules that have the member and its dependencies in common.
const SHARING_MODULES: [&str; 3] = ["lab-wasm", "console-wasm", "kube-wasm"];

/// Checks the whole dependency graph and the graphs of the wasm modules.
///
/// # Errors
/// Lists every finding.
pub fn check(root: &Path) -> Result<()> {
    let text = capture_stdout(cargo(root).args(["metadata", "--format-version=1", "--locked"]))?;
    let metadata: Value = serde_json::from_str(&text)?;
    let packages = metadata["packages"].as_array().context("metadata without packages")?;
    let mut findings: Vec<String> = packages.iter().flat_map(package_findings).collect();
    let mut shared = BTreeSet::new();
    for Module { package, .. } in MODULES {
        let graph = wasm_graph(root, package)?;
        let names = graph.iter().filter_map(|line| line.split(' ').next()).map(str::to_owned);
        findings.extend(wasm_findings(package, &names.collect()));
        if SHARING_MODULES.contains(&package) {
            shared.extend(graph);
        }
    }
    findings.extend(rebuild_findings(&shared));
    findings.extend(key_order_finding(&metadata));
    if !findings.is_empty() {
        bail!("{} findings:\n  {}", findings.len(), findings.join("\n  "));
    }
    let outside = packages.iter().filter(|package| !package["source"].is_null()).count();
    println!("   {outside} crates from crates.io: licences, sources and bans are in order");
    for (id, name, reason) in ADVISORIES {
        if packages.iter().any(|package| package["name"] == name) {
            println!("   accepted advisory {id} ({name}): {reason}");
        }
    }
    Ok(())
}

/// Cargo unifies features across a build, so one dependency that asks for `preserve_order` would
/// make tests iterate JSON objects in another order than the product does.
fn key_order_finding(metadata: &Value) -> Option<String> {
    let nodes = metadata["resolve"]["nodes"].as_array()?;
    let is_serde_json =
        |node: &&Value| node["id"].as_str().is_some_and(|id| id.contains("#serde_json@"));
    let mut features =
        nodes.iter().filter(is_serde_json).filter_map(|node| node["features"].as_array()).flatten();
    features.any(|feature| feature == "preserve_order").then(|| {
        "a dependency enables serde_json/preserve_order, which the product does not use".into()
    })
}

fn package_findings(package: &Value) -> Vec<String> {
    let name = package["name"].as_str().unwrap_or("?");
    let title = format!("{name} {}", package["version"].as_str().unwrap_or("?"));
    let mut found = Vec::new();
    match package["source"].as_str() {
        Some(source) if !CRATES_IO.contains(&source) => {
            found.push(format!("{title} comes from {source}, not from crates.io"));
        }
        _ => {}
    }
    match package["license"].as_str() {
        Some(licence) if !is_licence_allowed(licence) => {
            found.push(format!("{title} has the licence {licence}"));
        }
        None => found.push(format!("{title} names no licence")),
        _ => {}
    }
    if BANNED.contains(&name) {
        found.push(format!("{title} is banned"));
    }
    found
}

/// All crates linked into a wasm module as `NAME VERSION|FEATURES`, resolved with only that module's features.
fn wasm_graph(root: &Path, package: &str) -> Result<BTreeSet<String>> {
    let mut command = cargo(root);
    command.args(["tree", "--locked", "--package", package, "--target", TARGET]);
    command.args(["--edges", "normal,no-proc-macro", "--prefix", "none", "--format", "{p}|{f}"]);
    let lines = capture_stdout(&mut command)?;
    Ok(lines.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect())
}

/// The crates that occur with two sets of features. Only `host` is meant to.
fn rebuild_findings(graphs: &BTreeSet<String>) -> Vec<String> {
    let crates = || graphs.iter().filter_map(|line| line.rsplit_once('|'));
    let twice =
        crates().zip(crates().skip(1)).filter(|(a, b)| a.0 == b.0 && !a.0.starts_with("host "));
    twice
        .map(|((name, one), (_, other))| {
            format!("the page compiles {name} and its dependants twice: with [{one}] and [{other}]")
        })
        .collect()
}

fn wasm_findings(package: &str, graph: &BTreeSet<String>) -> Vec<String> {
    let foreign = |name: &&String| name.ends_with("-sys") && !BROWSER_SYS.contains(&name.as_str());
    let found = graph.iter().filter(foreign);
    let foreign =
        found.map(|name| format!("{name} brings foreign code into the module of {package}"));
    let compiler = LESSON_COMPILER.iter().filter(|_| package != "course-wasm");
    let native = NATIVE_ONLY.iter().chain(compiler).filter(|name| graph.contains(**name));
    let native = native.map(|name| format!("{name} is native only, but a part of {package}"));
    foreign.chain(native).collect()
}

/// Whether an SPDX expression can be satisfied with allowed licences only.
fn is_licence_allowed(expression: &str) -> bool {
    // `/` is the old way to write OR.
    let spaced = expression.replace('/', " OR ").replace('(', " ( ").replace(')', " ) ");
    let words: Vec<&str> = spaced.split_whitespace().collect();
    let (verdict, rest) = eval_spdx_or(&words);
    verdict && rest.is_empty()
}

fn eval_spdx_or<'a>(words: &'a [&'a str]) -> (bool, &'a [&'a str]) {
    let (mut verdict, mut rest) = eval_spdx_and(words);
    while let ["OR", more @ ..] = rest {
        let (next, after) = eval_spdx_and(more);
        verdict |= next;
        rest = after;
    }
    (verdict, rest)
}

fn eval_spdx_and<'a>(words: &'a [&'a str]) -> (bool, &'a [&'a str]) {
    let (mut verdict, mut rest) = eval_spdx_term(words);
    while let ["AND", more @ ..] = rest {
        let (next, after) = eval_spdx_term(more);
        verdict &= next;
        rest = after;
    }
    (verdict, rest)
}

fn eval_spdx_term<'a>(words: &'a [&'a str]) -> (bool, &'a [&'a str]) {
    match words {
        ["(", inner @ ..] => match eval_spdx_or(inner) {
            (verdict, [")", rest @ ..]) => (verdict, rest),
            (_, rest) => (false, rest),
        },
        [id, "WITH", exception, rest @ ..] => {
            let id = format!("{id} WITH {exception}");
            (LICENCES.contains(&id.as_str()), rest)
        }
        [id, rest @ ..] => (LICENCES.contains(id), rest),
        [] => (false, words),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crate_with_two_feature_sets_is_reported() {
        let lines = ["a v1|", "a v2|x", "cipher v1|", "cipher v1|alloc", "host v1|", "host v1|k"];
        let expected = "the page compiles cipher v1 and its dependants twice: with [] and [alloc]";
        assert_eq!(rebuild_findings(&lines.map(str::to_owned).into()), [expected]);
    }

    #[test]
    fn serde_json_with_preserve_order_is_reported() {
        let with = |feature: &str| {
            let node =
                serde_json::json!({"id": "registry#serde_json@1.0.0", "features": [feature]});
            key_order_finding(&serde_json::json!({"resolve": {"nodes": [node]}}))
        };
        assert!(with("preserve_order").is_some());
        assert_eq!(with("std"), None);
    }

    #[test]
    fn a_licence_expression_needs_one_allowed_choice() {
        for (expression, allowed) in [
            ("MIT", true),
            ("MIT/Apache-2.0", true),
            ("Apache-2.0 WITH LLVM-exception OR MPL-2.0", true),
            ("(MIT OR Apache-2.0) AND Unicode-3.0", true),
            ("MPL-2.0", false),
            ("MIT AND GPL-3.0", false),
            ("MPL-2.0 OR (MIT AND GPL-3.0)", false),
            ("GPL-3.0 OR LGPL-2.1", false),
            ("Apache-2.0 WITH Something-else", false),
            ("(MIT", false),
            ("", false),
        ] {
            assert_eq!(is_licence_allowed(expression), allowed, "{expression}");
        }
    }

    #[test]
    fn sources_bans_and_missing_licences_are_found() {
        let package = |name: &str, licence: Option<&str>, source: &str| {
            let value = serde_json::json!({
                "name": name, "version": "1.0.0", "license": licence, "source": source,
            });
            package_findings(&value).len()
        };
        assert_eq!(package("a", Some("MIT"), CRATES_IO[0]), 0);
        assert_eq!(package("a", None, CRATES_IO[0]), 1);
        assert_eq!(package("a", Some("MIT"), "git+https://example.org/a"), 1);
        assert_eq!(package("aws-lc-rs", Some("MIT"), CRATES_IO[0]), 1);
        let graph = ["js-sys", "web-sys", "zstd-sys"].map(str::to_owned).into();
        assert_eq!(wasm_findings("lab-wasm", &graph).len(), 1);
        let graph = ["frame", "lesson"].map(str::to_owned).into();
        assert_eq!(wasm_findings("ui", &graph).len(), 1);
    }

    #[test]
    fn deny_toml_has_the_same_rules() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3).unwrap();
        let text = std::fs::read_to_string(root.join("deny.toml")).unwrap();
        let list = |after: &str, key: &str| -> BTreeSet<String> {
            let section = text.split(after).nth(1).expect(after);
            let body = section.split(key).nth(1).expect(key).split("\n]").next().unwrap();
            let lines = body.lines().filter_map(|line| line.split('"').nth(1));
            lines.map(str::to_owned).collect()
        };
        let names = |items: &[&str]| items.iter().map(|item| (*item).to_owned()).collect();
        assert_eq!(list("[licenses]", "allow = ["), names(&LICENCES));
        assert_eq!(list("[bans]", "deny = ["), names(&BANNED));
        let ids: Vec<&str> = ADVISORIES.iter().map(|(id, ..)| *id).collect();
        assert_eq!(list("[advisories]", "ignore = ["), names(&ids));
    }
}
