//! Checks the dependency graphs of the wasm modules, and that the native builds share their crates.
//!
//! cargo-deny checks licences, bans and sources against `deny.toml`. Its advisories change without a
//! commit and need the network, so only the GitHub workflow checks them.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Stdio;

use anyhow::{Result, bail};

use crate::page::{MODULES, Module};
use crate::process::{capture_stdout, cargo, run};
use crate::scripts::LeftOut;
use crate::toolchain::TARGET;

/// `-sys` crates that are bindings to the browser and hold no C.
const BROWSER_SYS: [&str; 2] = ["js-sys", "web-sys"];

/// Crates that the page must not include: it has no real sockets and no C.
const NATIVE_ONLY: [&str; 4] = ["hyper", "ring", "rustls", "tokio"];
/// Only `course-wasm` includes these. The other modules get compiled lessons.
const LESSON_COMPILER: [&str; 2] = ["lesson", "toml"];

/// The modules that have the member and its dependencies in common.
const SHARING_MODULES: [&str; 3] = ["lab-wasm", "console-wasm", "kube-wasm"];

/// Builds that must reuse the third-party crates of `cargo test`, as options of `cargo tree`.
const SHARING_BUILDS: [&str; 5] = [
    "--edges=no-dev",
    "--edges=no-dev --package=etcd-lab",
    "--edges=no-dev --package=bundle --features=release",
    "--package=member",
    "--package=tools",
];

/// Checks the whole dependency graph and the graphs of the wasm modules.
///
/// # Errors
/// Lists every finding.
pub fn check(root: &Path) -> Result<LeftOut> {
    let tests = graph(root, "")?;
    let mut findings = Vec::from_iter(key_order_finding(&tests));
    for options in SHARING_BUILDS {
        let build = graph(root, options)?;
        // The lines of our own crates have a path in parentheses.
        findings.extend(build.difference(&tests).filter(|line| !line.contains(" (")).map(|line| {
            format!("{line} has other features with `{options}`: add them to workspace-hack")
        }));
    }
    let mut shared = BTreeSet::new();
    for Module { package, .. } in MODULES {
        let options = format!("--package={package} --target={TARGET} --edges=normal,no-proc-macro");
        let graph = graph(root, &options)?;
        let names = graph.iter().filter_map(|line| line.split(' ').next()).map(str::to_owned);
        findings.extend(wasm_findings(package, &names.collect()));
        if SHARING_MODULES.contains(&package) {
            shared.extend(graph);
        }
    }
    findings.extend(rebuild_findings(&shared));

    if !findings.is_empty() {
        bail!("{} findings:\n  {}", findings.len(), findings.join("\n  "));
    }
    if capture_stdout(cargo(root).args(["deny", "--version"]).stderr(Stdio::null())).is_err() {
        println!("   left out licences, bans and sources: cargo-deny is not installed");
        return Ok(vec![("licences, bans and sources", "needs cargo-deny".into())]);
    }
    run(cargo(root).args(["deny", "--locked", "check", "licenses", "bans", "sources"]))?;
    Ok(Vec::new())
}

/// Cargo unifies features across a build, so one dependency that asks for `preserve_order` would
/// make tests iterate JSON objects in another order than the product does.
fn key_order_finding(graph: &BTreeSet<String>) -> Option<String> {
    let is_on =
        graph.iter().any(|it| it.starts_with("serde_json ") && it.contains("preserve_order"));
    is_on.then(|| {
        "a dependency enables serde_json/preserve_order, which the product does not use".into()
    })
}

/// All crates of a build as `NAME VERSION|FEATURES`.
fn graph(root: &Path, options: &str) -> Result<BTreeSet<String>> {
    let mut command = cargo(root);
    command.args(["tree", "--locked", "--prefix=none", "--format={p}|{f}"]);
    command.args(options.split_whitespace());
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
        let with = |feature| key_order_finding(&[format!("serde_json v1.0.0|{feature}")].into());
        assert!(with("preserve_order").is_some());
        assert_eq!(with("std"), None);
    }

    #[test]
    fn c_and_the_lesson_compiler_are_kept_out_of_the_modules() {
        let graph = ["js-sys", "web-sys", "zstd-sys"].map(str::to_owned).into();
        assert_eq!(wasm_findings("lab-wasm", &graph).len(), 1);
        let graph = ["frame", "lesson"].map(str::to_owned).into();
        assert_eq!(wasm_findings("ui", &graph).len(), 1);
    }
}
