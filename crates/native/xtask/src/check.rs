//! `cargo xtask test`: all checks for a change, cheapest first, stopping at the first failure.
//!
//! Clippy checks each crate while it is compiled for the page or the tests (see
//! [`crate::compiler`]). The page is built first, and then one cargo call compiles all tests, so
//! each crate is compiled only once for them (see [`crate::suite`]).

use std::path::Path;
use std::process::Command;
use std::time::Instant;

use anyhow::{Context, Result, bail};

use crate::page::{Purpose, build};
use crate::process::{apt_install, cargo, exists, may_apt, output, run, step, step_times};
use crate::suite::{CROSS_CRATE, Selection};
use crate::workspace::{Workspace, crates};
use crate::{axe, browser, deps, suite, tidy};

/// The directory of the built page. Without it, the browser tests are reported as skipped.
pub const DIST_VARIABLE: &str = "ETCD_LAB_DIST";

/// Overrides the step with which browser tests sample long lists. 1 runs every item.
pub const ONE_OF_VARIABLE: &str = "ETCD_LAB_PAGE_ONE_OF";

/// A fixed seed for all property tests, so that a change does not fail on an unrelated random case.
/// `cargo xtask soak` explores new cases.
const PROPERTY_SEED: (&str, &str) = ("PROPTEST_RNG_SEED", "3");

/// The server of Debian's package, which the tests compare with.
const REAL_ETCD: &str = "etcd";
const REAL_ETCD_PACKAGES: [&str; 2] = ["etcd-server", "etcd-client"];

/// The crates that exist for the wasm target only. The page's own code is tested natively too.
pub const NOT_NATIVE: [&str; 6] =
    ["--exclude", "lab-wasm", "--exclude", "console-wasm", "--exclude", "jq-wasm"];

/// The code generator. Its output is committed with checksums, which `tidy` verifies. Its tests run
/// in `cargo xtask soak`.
pub const GENERATOR: &str = "codegen";

/// Runs every check of the workspace or, given a name, those of one crate.
///
/// # Errors
/// The first step that fails, or an unknown crate.
pub fn test(workspace: &Workspace, only: Option<&str>) -> Result<()> {
    let start = Instant::now();
    let root = &workspace.root;
    let only = only.map(|name| package_named(root, name)).transpose()?;
    step("tools", || tools(root))?;
    let scope = only.as_deref().map_or(vec!["--all"], |name| vec!["--package", name]);
    step("formatting", || run(cargo(root).args(["fmt", "--check"]).args(&scope)))?;
    step("tidy", || tidy::check(root))?;
    let everything = [&["--workspace", "--exclude", GENERATOR][..], &NOT_NATIVE].concat();
    let selection = match only.as_deref() {
        None => {
            step("dependencies: licences, sources, bans", || deps::check(root))?;
            Selection::WithBrowser(&everything)
        }
        Some(CROSS_CRATE) => Selection::WithBrowser(&scope),
        Some(name) => Selection::Package(name),
    };
    let mut env = vec![(PROPERTY_SEED.0.to_owned(), PROPERTY_SEED.1.to_owned())];
    if matches!(selection, Selection::WithBrowser(_)) {
        step("browser", browser::ensure)?;
        step("etcd, to compare with", real_etcd)?;
        let axe = step("accessibility checker", || axe::find_or_fetch(&workspace.scratch("axe")))?;
        let page = workspace.scratch("test");
        build(workspace, Purpose::Test, &page)?;
        env.push((DIST_VARIABLE.to_owned(), page.display().to_string()));
        env.extend(axe.map(|script| (axe::VARIABLE.to_owned(), script.display().to_string())));
    }
    let tested = step("tests", || suite::run(workspace, selection, &env));
    println!("\nThe steps:\n{}", step_times());
    tested?;
    println!("cargo xtask test: passed in {:.0} s", start.elapsed().as_secs_f64());
    Ok(())
}

/// The package with this name, or in a directory of this name.
fn package_named(root: &Path, name: &str) -> Result<String> {
    let crates = crates(root)?;
    match crates.iter().find(|krate| krate.name == name || krate.dir.ends_with(name)) {
        Some(krate) if !name.is_empty() => Ok(krate.name.clone()),
        _ => {
            let names: Vec<&str> = crates.iter().map(|krate| krate.name.as_str()).collect();
            bail!("there is no crate `{name}`; the crates are {}", names.join(", "))
        }
    }
}

/// Installs etcd with apt if possible. Without it, the tests against real etcd are reported as
/// skipped.
fn real_etcd() -> Result<()> {
    if exists(REAL_ETCD) && exists("etcdctl") {
        println!("   {REAL_ETCD} is there");
    } else if may_apt()
        && let Err(error) = apt_install(&REAL_ETCD_PACKAGES)
    {
        println!("   not installed, so not compared with: {error:#}");
    }
    Ok(())
}

/// A minimal installation of Rust has neither rustfmt nor clippy.
fn tools(root: &Path) -> Result<()> {
    for (subcommand, component) in [("fmt", "rustfmt"), ("clippy", "clippy")] {
        let version = || output(cargo(root).args([subcommand, "--version"]));
        if version().is_err() && exists("rustup") {
            let mut command = Command::new("rustup");
            run(command.args(["component", "add", component]).current_dir(root))?;
        }
        let version = version().with_context(|| format!("please install {component}"))?;
        println!("   {}", version.trim());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crate_is_found_by_package_name_or_directory() {
        let root = Workspace::find().unwrap().root;
        for (name, package) in
            [("mvcc", "mvcc"), ("cli", "etcd-lab"), ("crates/os/bash/", "bash"), ("web", "ui")]
        {
            assert_eq!(package_named(&root, name).unwrap(), package);
        }
        let error = package_named(&root, "shell").unwrap_err().to_string();
        assert!(error.starts_with("there is no crate `shell`; the crates are "), "{error}");
    }
}
