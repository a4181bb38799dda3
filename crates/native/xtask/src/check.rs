//! `cargo xtask test`: all checks for a change, cheapest first.
//!
//! The browser tests run on the release build of the page, so the shipped feature sets and the size
//! budgets are checked too. Clippy checks each crate while its tests are compiled (see
//! [`crate::rustc_wrapper`]).
//!
//! The page's modules are compiled one after another, and then the browser tests run one at a time.
//! That chain rarely uses more than one core and decides how long the run takes, so all native code
//! is compiled and tested beside it at a lower priority.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};

use crate::dependency_cache::with_cache;
use crate::page::{self, BuildMode, MODULES};
use crate::process::{
    apt_install, can_use_apt, capture_stdout, cargo, format_step_times, is_on_path, run, run_step,
};
use crate::suite::{ALL_PACKAGES, BROWSER, Binary, CROSS_CRATE, STOP_VARIABLE};
use crate::test_report::{Outcome, print_summary};
use crate::toolchain::{TARGET, ensure_target};
use crate::workspace::{Workspace, crates};
use crate::{axe, browser, changed, deps, scripts, suite, tidy};

/// The directory of the built page. Without it, the browser tests are reported as skipped.
pub const DIST_VARIABLE: &str = "ETCD_LAB_DIST";

/// Set if no browser could be started. The tests that need one are then reported as skipped.
pub const NO_BROWSER_VARIABLE: &str = "ETCD_LAB_NO_BROWSER";

/// Overrides the step with which browser tests sample long lists. 1 runs every item.
pub const SAMPLE_STEP_VARIABLE: &str = "ETCD_LAB_PAGE_ONE_OF";

/// A fixed seed for all property tests, so that a change does not fail on an unrelated random case.
/// `cargo xtask soak` explores new cases.
const PROPERTY_SEED: (&str, &str) = ("PROPTEST_RNG_SEED", "3");

/// The server of Debian's package, which the tests compare with.
const REAL_ETCD: &str = "etcd";
const REAL_ETCD_PACKAGES: [&str; 2] = ["etcd-server", "etcd-client"];

/// Long tests of the whole product. They depend on nearly every crate, so `--changed` runs them only
/// for a change to their subject or to themselves.
struct EndToEndTests {
    binary: &'static str,
    /// Parts of test names. The empty one matches all.
    filters: &'static [&'static str],
    /// Prefixes of the changed files.
    paths: &'static [&'static str],
}

const END_TO_END: [EndToEndTests; 7] = [
    EndToEndTests {
        binary: BROWSER,
        filters: &[""],
        paths: &["tests/src/", "tests/tests/", "crates/native/bundle/"],
    },
    EndToEndTests {
        binary: "etcd-lab-tests native",
        filters: &["simulation::", "real_etcd::", "real_files::"],
        paths: &["crates/etcd/", "crates/base/", "crates/sim/", "crates/lab/lab/", "tests/tests/"],
    },
    EndToEndTests {
        binary: "etcd-lab suite",
        filters: &["lessons::the_lessons_and", "lessons::every_incident"],
        paths: &["lessons/", "crates/course/", "crates/native/cli/"],
    },
    EndToEndTests {
        binary: "etcd-lab suite",
        filters: &["procedures::kubernetes"],
        paths: &["crates/k8s/", "lessons/scenes/", "tests/procedures/", "crates/native/cli/"],
    },
    EndToEndTests {
        binary: "etcd-lab suite",
        filters: &["ports::"],
        paths: &["crates/etcd/", "crates/native/", "crates/os/etcdmain/"],
    },
    EndToEndTests {
        binary: "lab suite",
        filters: &["control_planes::", "controllers::", "cut_off::", "kubernetes_faults::"],
        paths: &[
            "crates/k8s/",
            "lessons/scenes/",
            "crates/base/",
            "crates/sim/",
            "crates/lab/lab/",
        ],
    },
    EndToEndTests {
        binary: "lab suite",
        filters: &["drills::every_drill"],
        paths: &[
            "crates/course/",
            "crates/etcd/",
            "crates/base/",
            "crates/sim/",
            "crates/lab/lab/",
        ],
    },
];

/// The crates to check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope<'a> {
    All,
    Crate(&'a str),
    /// Those that have changed since a commit, and their dependants.
    Changed(Option<&'a str>),
}

/// The tests to run.
#[derive(Default)]
struct Selection {
    /// `None` for all.
    packages: Option<BTreeSet<String>>,
    /// Binaries and filters from [`END_TO_END`].
    excluded: Vec<(&'static str, &'static str)>,
}

impl Selection {
    fn new(root: &Path, scope: Scope<'_>) -> Result<Selection> {
        let mut selection = Selection::default();
        match scope {
            Scope::All => {}
            Scope::Crate(name) => selection.packages = Some([find_package(root, name)?].into()),
            Scope::Changed(since) => {
                let files = changed::files(root, since)?;
                let packages = changed::affected_packages(root, &files)?;
                for EndToEndTests { binary, filters, paths } in END_TO_END {
                    let mut paths = paths.iter().chain(&changed::GLOBAL_FILES);
                    if !paths.any(|path| files.iter().any(|file| file.starts_with(path))) {
                        selection.excluded.extend(filters.iter().map(|filter| (binary, *filter)));
                    }
                }
                println!("   affected crates: {}", Vec::from_iter(packages.clone()).join(" "));
                selection.packages = Some(packages);
            }
        }
        Ok(selection)
    }

    fn is_partial(&self) -> bool {
        self.packages.is_some()
    }

    fn has_binary(&self, binary: &str) -> bool {
        self.packages.as_ref().is_none_or(|names| names.contains(package_of(binary)))
            && !self.excluded.contains(&(binary, ""))
    }

    /// The selected binaries in cargo's messages, other than that of the browser tests.
    fn native_binaries(&self, messages: &str) -> Vec<Binary> {
        let mut binaries = suite::parse_binaries(messages);
        binaries.retain(|binary| binary.name != BROWSER && self.has_binary(&binary.name));
        for binary in &mut binaries {
            let left_out = self.excluded.iter().filter(|(name, _)| *name == binary.name);
            binary.arguments.extend(left_out.flat_map(|(_, filter)| ["--skip", filter]));
        }
        binaries
    }
}

fn package_of(binary: &str) -> &str {
    binary.split(' ').next().unwrap_or_default()
}

/// Runs the checks and prints their costs.
///
/// # Errors
/// The first step that fails, or an unknown crate or commit.
pub fn test(workspace: &Workspace, scope: Scope<'_>) -> Result<()> {
    let start = Instant::now();
    let root = &workspace.root;
    let selection = Selection::new(root, scope)?;
    let named = selection.packages.iter().flatten().flat_map(|name| ["--package", name]);
    let named: Vec<&str> = named.collect();
    run_step("tidy", || tidy::check(root))?;
    if scope != Scope::All && named.is_empty() {
        println!("cargo xtask test: no crate is affected");
        return Ok(());
    }
    // Each required tool that is missing fails the run, but only after everything else has run.
    let [rustfmt, clippy] = [("fmt", "rustfmt"), ("clippy", "clippy")]
        .map(|(subcommand, name)| run_step(name, || ensure_component(root, subcommand, name)));
    let formatted = if scope == Scope::All { &["--all"] } else { &named[..] };
    if rustfmt.is_ok() {
        run_step("formatting", || run(cargo(root).args(["fmt", "--check"]).args(formatted)))?;
    }
    let is_one_crate = matches!(scope, Scope::Crate(_)) && !named.contains(&CROSS_CRATE);
    let mut checked = scripts::Checked::default();
    if !is_one_crate {
        checked = run_step("JavaScript and Python", || scripts::check(workspace))?;
        run_step("dependencies: licences, sources, bans", || deps::check(root))?;
    }
    with_cache(|cache| cache.restore(&workspace.target));
    let mut env = vec![(PROPERTY_SEED.0, PROPERTY_SEED.1.into())];
    env.extend(checked.python.map(|python| (scripts::PYTHON_VARIABLE, python)));
    let mut browser = Ok(());
    let mut wasm_target = Ok(());
    if selection.has_binary(BROWSER) {
        run_step("etcd, to compare with", ensure_real_etcd)?;
        browser = run_step("browser", browser::ensure_installed);
        wasm_target = ensure_target(root, TARGET);
    }
    if let Err(error) = &browser {
        println!("\n{error:#}\nThe tests that need no browser still run.");
        env.push((NO_BROWSER_VARIABLE, "1".into()));
    }
    let mut outcomes = if selection.has_binary(BROWSER) && wasm_target.is_ok() {
        run_with_page(workspace, &selection, env)?
    } else {
        let packages = if is_one_crate { &named[..] } else { &ALL_PACKAGES };
        let messages = compile_tests(workspace, &selection, packages)?;
        // Without a page, the tests that need one report themselves as skipped.
        let mut binaries = suite::parse_binaries(&messages);
        binaries.retain(|binary| binary.name == BROWSER && wasm_target.is_err());
        binaries.extend(selection.native_binaries(&messages));
        suite::run(binaries, &env)
    };
    println!("\n{}", format_step_times(start));
    if !selection.excluded.is_empty() {
        println!("\nLeft to the full `cargo xtask test`:");
        selection.excluded.iter().for_each(|(binary, filter)| println!("   {binary} {filter}"));
    }
    outcomes.extend(checked.left_out.into_iter().map(|(tools, why)| Outcome::left_out(tools, why)));
    let skipped =
        |variable| outcomes.iter().map(|it| it.skipped_count_for(variable)).sum::<usize>();
    let count = skipped(DIST_VARIABLE) + skipped(NO_BROWSER_VARIABLE);
    let page = wasm_target.and(browser);
    let page = page.with_context(|| format!("{count} tests of the page were left out"));
    let results = [print_summary(&outcomes), rustfmt, clippy, page];
    let errors =
        Vec::from_iter(results.into_iter().filter_map(Result::err).map(|it| format!("{it:#}")));
    ensure!(errors.is_empty(), errors.join("\n"));
    println!("cargo xtask test: passed in {:.0} s", start.elapsed().as_secs_f64());
    Ok(())
}

fn compile_tests(
    workspace: &Workspace,
    selection: &Selection,
    packages: &[&str],
) -> Result<String> {
    // Without `--tests`, cargo would also build every library for its doctests.
    let arguments = [&["test", "--no-run", "--tests"], packages].concat();
    run_step("compile and lint the tests", || {
        suite::compile(workspace, &arguments, selection.is_partial())
    })
}

/// Builds the page, and runs the browser tests beside the native ones.
fn run_with_page(
    workspace: &Workspace,
    selection: &Selection,
    mut env: Vec<(&str, PathBuf)>,
) -> Result<Vec<Outcome>> {
    let axe =
        run_step("accessibility checker", || axe::find_or_fetch(&workspace.scratch_path("axe")))?;
    let [dist, stop] = ["test", "stop"].map(|name| workspace.scratch_path(name));
    let _ = std::fs::remove_file(&stop);
    env.extend([(DIST_VARIABLE, dist.clone()), (STOP_VARIABLE, stop.clone())]);
    env.extend(axe.map(|script| (axe::VARIABLE, script)));
    // A failed build ends the run soon, and not after all the work beside it.
    let stop_others = |_: &anyhow::Error| drop(std::fs::write(&stop, ""));
    let compile_module = |module| {
        ensure!(!stop.exists(), "the tests do not compile");
        page::compile(workspace, module, BuildMode::Test).inspect_err(stop_others)
    };
    std::thread::scope(|scope| {
        let modules =
            scope.spawn(|| MODULES.iter().map(compile_module).collect::<Result<String>>());
        let first =
            [&["build", "--bin=bundle", "--bin=etcd-lab", "--test=browser"][..], &ALL_PACKAGES];
        let (first, bundler) = page::build_and_copy_bundler(workspace, BuildMode::Test, || {
            run_step("compile the native libraries and programs", || {
                suite::compile(workspace, &first.concat(), selection.is_partial())
            })
        })
        .inspect_err(stop_others)?;
        let native = scope.spawn(|| {
            let messages =
                compile_tests(workspace, selection, &ALL_PACKAGES).inspect_err(stop_others)?;
            anyhow::Ok((suite::run(selection.native_binaries(&messages), &env), messages))
        });
        let modules = modules.join().expect("compiling does not panic")?;
        page::bundle(workspace, &bundler, BuildMode::Test, &dist).inspect_err(stop_others)?;
        let mut outcomes = suite::run(suite::parse_binaries(&first), &env);
        let (native, messages) = native.join().expect("running tests does not panic")?;
        with_cache(|cache| cache.save(&workspace.target, &(modules + &messages)));
        outcomes.extend(native);
        Ok(outcomes)
    })
}

/// The package with this name, or in a directory of this name.
fn find_package(root: &Path, name: &str) -> Result<String> {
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
fn ensure_real_etcd() -> Result<()> {
    if is_on_path(REAL_ETCD) && is_on_path("etcdctl") {
        println!("   {REAL_ETCD} is there");
    } else if can_use_apt()
        && let Err(error) = apt_install(&REAL_ETCD_PACKAGES)
    {
        println!("   not installed, so not compared with: {error:#}");
    }
    Ok(())
}

/// A minimal installation of Rust has neither rustfmt nor clippy.
fn ensure_component(root: &Path, subcommand: &str, name: &str) -> Result<()> {
    let version =
        || capture_stdout(cargo(root).args([subcommand, "--version"]).stderr(Stdio::null()));
    if version().is_err() && is_on_path("rustup") {
        let _ = run(Command::new("rustup").args(["component", "add", name]).current_dir(root));
    }
    let Ok(version) = version() else {
        bail!("it is missing, so its checks were left out\nTo fix it: rustup component add {name}");
    };
    println!("   {}", version.trim());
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
            assert_eq!(find_package(&root, name).unwrap(), package);
        }
        let error = find_package(&root, "shell").unwrap_err().to_string();
        assert!(error.starts_with("there is no crate `shell`; the crates are "), "{error}");
    }
}
