//! `cargo xtask test`: the complete run, as a sequence of standard commands.
//!
//! The browser tests run on the release build of the page, so the shipped feature sets and the size
//! budgets are checked too. Neither compiling the page nor testing it uses much more than one core,
//! so other steps run beside them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Instant, UNIX_EPOCH};
use std::{fs, io};

use anyhow::{Result, bail, ensure};
use test_support::{SAMPLE_OFFSET_VARIABLE, sampling_offset};

use crate::page::{self, BuildMode, OPTIMISED_BUILDS};
use crate::process::{
    capture_stdout, cargo, format_step_times, is_on_path, nice, run, run_step, side_by_side,
};
use crate::toolchain::{TARGET, enforce_on_reference, ensure_target, lint_option};
use crate::workspace::{Workspace, crates};
use crate::{axe, browser, changed, deps, libtest, needs, scripts, tidy, user_cache};

/// The directory of the built page, for the browser tests.
pub const DIST_VARIABLE: &str = "ETCD_LAB_DIST";

/// The test targets that plain `cargo test` leaves out, because they have `test = false`.
const SLOW: &str = "--test=slow";
const BROWSER: &str = "--test=browser";
/// The slow and browser tests are built with the simulation optimised.
pub(crate) const OPTIMISED: &str = "--config=.cargo/optimised.toml";

/// A partial run includes the page if one of these packages is named, or has changed itself.
const PAGE_PACKAGES: [&str; 2] = ["etcd-lab-tests", "bundle"];

/// The checks to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope<'a> {
    All,
    Only(Part),
    Crate(&'a str),
    /// The crates that have changed since a commit, and their dependants.
    Changed(Option<&'a str>),
}

/// A part of the complete run that needs no other part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Part {
    Lints,
    Native,
    Page,
}

/// One run: its selection and its results so far.
struct Run<'w> {
    workspace: &'w Workspace,
    parts: Vec<Part>,
    /// Cargo's `--package` options. Without any, cargo selects the whole workspace.
    packages: Vec<String>,
    /// The same for the slow tests, unless none is selected.
    slow_packages: Option<Vec<String>>,
    /// Variables for the tests.
    env: Vec<(&'static str, PathBuf)>,
    totals: Mutex<Totals>,
}

#[derive(Default)]
struct Totals {
    passed: usize,
    /// The tests and checks that could not run, by reason.
    skipped: BTreeMap<String, Vec<String>>,
    /// A required tool that is missing fails the run, but only after everything else has run.
    missing: Vec<String>,
}

/// Runs the checks and prints their costs.
///
/// # Errors
/// The first step that fails, or an unknown crate or commit.
pub fn test(workspace: &Workspace, scope: Scope<'_>) -> Result<()> {
    let start = Instant::now();
    let Some(mut run) = Run::new(workspace, scope)? else {
        run_step("tidy", || tidy::check(&workspace.root))?;
        println!("cargo xtask test: no crate is affected");
        return Ok(());
    };
    // Prints it, and keeps it the same if a commit is made during the run.
    run.env.push((SAMPLE_OFFSET_VARIABLE, sampling_offset().to_string().into()));
    let result = run.check(scope);
    let costs = format_step_times(start);
    println!("\n{costs}");
    match save_costs(scope, &costs, result.is_ok()) {
        Ok(Some(path)) => println!("This table is in {}", path.display()),
        Ok(None) => {}
        Err(error) => println!("warning: this table could not be saved: {error}"),
    }
    let totals = run.totals();
    for (reason, tests) in &totals.skipped {
        println!("\nSkipped: {reason}\n   {}", tests.join("\n   "));
    }
    result?;
    let skipped: usize = totals.skipped.values().map(Vec::len).sum();
    println!("\n{} passed, 0 failed, {skipped} skipped", totals.passed);
    ensure!(totals.missing.is_empty(), totals.missing.join("\n"));
    println!("cargo xtask test: passed in {:.0} s", start.elapsed().as_secs_f64());
    Ok(())
}

/// Keeps a run's table of costs in the user's cache, because a CI service may keep no output of a run that
/// passes. Returns its path, unless the cache is turned off.
fn save_costs(scope: Scope<'_>, costs: &str, has_passed: bool) -> io::Result<Option<PathBuf>> {
    let Some(dir) = user_cache::dir().map(|dir| dir.join("costs")) else { return Ok(None) };
    let now_s = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
    let path = dir.join(format!("{now_s}.txt"));
    let verdict = if has_passed { "passed" } else { "failed" };

    fs::create_dir_all(&dir)?;
    fs::write(&path, format!("cargo xtask test, scope {scope:?}: {verdict}\n{costs}\n"))?;
    Ok(Some(path))
}

impl<'w> Run<'w> {
    /// Returns `None` if the scope has no crate.
    fn new(workspace: &'w Workspace, scope: Scope<'_>) -> Result<Option<Run<'w>>> {
        let root = &workspace.root;
        let mut run = Run {
            workspace,
            parts: vec![Part::Lints, Part::Native, Part::Page],
            packages: Vec::new(),
            slow_packages: Some(Vec::new()),
            env: Vec::new(),
            totals: Mutex::default(),
        };
        let named = match scope {
            Scope::All => return Ok(Some(run)),
            Scope::Only(part) => return Ok(Some(Run { parts: vec![part], ..run })),
            Scope::Crate(name) => BTreeSet::from([find_package(root, name)?]),
            Scope::Changed(since) => changed::packages_using(root, &changed::files(root, since)?)?,
        };
        let option = |name: &String| format!("--package={name}");
        run.packages = named.iter().map(option).collect();
        if let Scope::Changed(_) = scope {
            run.packages = changed::with_dependants(root, &named)?.iter().map(option).collect();
            println!("   The slow and browser tests of dependants are left to the complete run.");
        }
        let mut slow = crates(root)?;
        slow.retain(|it| named.contains(&it.name) && it.manifest.contains("name = \"slow\""));
        run.slow_packages =
            (!slow.is_empty()).then(|| slow.iter().map(|it| option(&it.name)).collect());
        if !PAGE_PACKAGES.iter().any(|name| named.contains(*name)) {
            run.parts.retain(|part| *part != Part::Page);
        }
        Ok((!named.is_empty()).then_some(run))
    }

    fn totals(&self) -> MutexGuard<'_, Totals> {
        self.totals.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn skip(&self, reason: String, name: &str) {
        self.totals().skipped.entry(reason).or_default().push(name.to_owned());
    }

    /// Whether a tool is there. If not, notes the checks that are left out without it.
    fn has_tool(&self, checks: &str, installed: Result<()>) -> bool {
        let note = |error| self.totals().missing.push(format!("left out {checks}: {error:#}"));
        installed.map_err(note).is_ok()
    }

    fn cargo(&self, arguments: &[&str], packages: &[String]) -> Command {
        let mut command = cargo(&self.workspace.root);
        command.args(arguments).arg("--locked").args(packages);
        command.envs(self.env.iter().cloned());
        command
    }

    /// The checks that compile nothing, and the tools of the tests.
    fn prepare(&mut self, scope: Scope<'_>) -> Result<()> {
        let workspace = self.workspace;
        let root = &workspace.root;
        let is_one_crate = matches!(scope, Scope::Crate(_));
        if self.parts.contains(&Part::Lints) {
            run_step("tidy", || tidy::check(root))?;
            if self.has_tool("formatting", ensure_component(root, "fmt", "rustfmt")) {
                let format = || run(cargo(root).args(["fmt", "--check"]).args(&self.packages));
                run_step("formatting", || enforce_on_reference(format()))?;
            }
        }
        if self.parts.contains(&Part::Lints) && !is_one_crate {
            let mut left_out = run_step("JavaScript and Python", || scripts::check(workspace))?;
            left_out.extend(run_step("dependencies", || deps::check(root))?);
            for (checks, reason) in left_out {
                self.skip(reason, checks);
            }
        }
        let has_fixtures = !is_one_crate || self.packages == ["--package=etcd-lab"];
        if self.parts.contains(&Part::Native) && has_fixtures {
            self.env
                .extend(scripts::python(workspace).ok().map(|it| (scripts::PYTHON_VARIABLE, it)));
        }
        if self.parts.contains(&Part::Page) {
            let axe = axe::find_or_fetch(&workspace.scratch_path("axe"))?;
            self.env.extend(axe.map(|script| (axe::VARIABLE, script)));
            self.env.push((DIST_VARIABLE, workspace.scratch_path("test")));
        }
        Ok(())
    }

    fn check(&mut self, scope: Scope<'_>) -> Result<()> {
        let workspace = self.workspace;
        let has_page = self.parts.contains(&Part::Page)
            && self.has_tool("the page and its tests", ensure_target(&workspace.root, TARGET));
        let mut has_browser = false;

        let has_failed = AtomicBool::new(false);
        let compile_page = || {
            let mut builds = OPTIMISED_BUILDS
                .iter()
                .take_while(|_| has_page && !has_failed.load(Ordering::Relaxed));
            builds.try_for_each(|packages| page::compile(workspace, packages, BuildMode::Test))
        };
        let mut check_native = || {
            // These steps mostly wait for downloads, so the page compiles meanwhile.
            self.prepare(scope)?;
            let install = || run_step("browser", browser::ensure_installed);
            has_browser = has_page && self.has_tool("the browser tests", install());
            if !has_browser {
                self.unoptimised_checks()?;
            }
            if has_page {
                page::build_bundler(self.workspace, BuildMode::Test)?;
            }
            self.compile_optimised_tests(has_browser)
        };
        side_by_side(compile_page, || {
            check_native().inspect_err(|error| {
                has_failed.store(true, Ordering::Relaxed);
                println!("\n{error:#}");
            })
        })?;

        let check_page = || {
            if has_page {
                page::bundle(
                    self.workspace,
                    BuildMode::Test,
                    &self.workspace.scratch_path("test"),
                )?;
            }
            if has_browser {
                run_step("browser tests", || self.run_tests(Some(BROWSER), &[]))?;
            }
            Ok(())
        };
        // The slow tests come first, because the browser tests cannot start while a build holds
        // cargo's lock.
        let check_rest = || {
            self.slow_tests()?;
            if has_browser { self.unoptimised_checks() } else { Ok(()) }
        };
        side_by_side(check_rest, check_page)
    }

    /// The browser tests take longest and leave a core free, so these run beside them.
    fn unoptimised_checks(&self) -> Result<()> {
        self.fast_tests()?;
        self.clippy()
    }

    fn compile_optimised_tests(&self, has_browser: bool) -> Result<()> {
        if let Some(packages) = self.selected_slow_packages() {
            let mut command = nice(&self.cargo(&["test", "--no-run", OPTIMISED, SLOW], packages));
            run_step("compile the slow tests", || run(&mut command))?;
        }
        if has_browser {
            let mut command = self.cargo(&["build", OPTIMISED, "--bin=etcd-lab", BROWSER], &[]);
            run_step("compile the browser tests", || run(&mut command))?;
        }
        Ok(())
    }

    fn clippy(&self) -> Result<()> {
        let installed = || ensure_component(&self.workspace.root, "clippy", "clippy");
        if !self.parts.contains(&Part::Lints) || !self.has_tool("clippy", installed()) {
            return Ok(());
        }
        let lint = |targets, packages| {
            let clippy = self.cargo(&["clippy", "--quiet", targets], packages);
            run(nice(&clippy).args(["--", lint_option()]))
        };
        run_step("clippy", || {
            lint("--all-targets", &self.packages)?;
            // `--all-targets` leaves out the targets with `test = false`.
            self.slow_packages.as_ref().map_or(Ok(()), |packages| lint("--test=*", packages))
        })
    }

    fn fast_tests(&self) -> Result<()> {
        if !self.parts.contains(&Part::Native) {
            return Ok(());
        }
        let mut compile = nice(&self.cargo(&["test", "--no-run", "--quiet"], &self.packages));
        run_step("compile the tests", || run(&mut compile))?;
        run_step("cargo test", || self.run_tests(None, &self.packages))
    }

    fn selected_slow_packages(&self) -> Option<&[String]> {
        self.slow_packages.as_deref().filter(|_| self.parts.contains(&Part::Native))
    }

    fn slow_tests(&self) -> Result<()> {
        let Some(packages) = self.selected_slow_packages() else { return Ok(()) };
        run_step("slow tests", || self.run_tests(Some(SLOW), packages))
    }

    /// Runs the tests, including the ignored ones whose needs this machine meets.
    fn run_tests(&self, target: Option<&str>, packages: &[String]) -> Result<()> {
        let test = |target: Option<&str>, options: &[&str]| -> Result<libtest::Report> {
            let mut command = self.cargo(&["test", "--no-fail-fast"], packages);
            command.args(matches!(target, Some(SLOW | BROWSER)).then_some(OPTIMISED));
            command.args(target).arg("--").args(options);
            match target {
                Some(BROWSER) => drop(command.arg("--test-threads=1")),
                // The browser tests beside them have deadlines in real time.
                _ => command = nice(&command),
            }
            let report = libtest::run(command, libtest::SILENCE_MAX)?;
            self.totals().passed += report.passed;
            Ok(report)
        };
        let variables = Vec::from_iter(self.env.iter().map(|(name, _)| *name));
        // A second command for the browser tests would wait for the builds beside them. Selecting only
        // the ignored tests prints their needs in advance.
        let is_one_run = target == Some(BROWSER);
        let ignored = if is_one_run {
            let mut list = self.cargo(&["test", "--quiet", OPTIMISED, BROWSER], packages);
            let list = capture_stdout(list.args(["--", "--list", "--ignored"]))?;
            let names = list.lines().filter_map(|line| line.strip_suffix(": test"));
            test(target, &Vec::from_iter(["--exact", ""].into_iter().chain(names)))?.ignored
        } else {
            test(target, &[])?.ignored
        };
        let mut names = Vec::new();
        for (reason, tests) in &ignored {
            match needs::are_met(reason, &variables) {
                Some(true) => names.extend(tests.iter().map(String::as_str)),
                Some(false) => tests.iter().for_each(|test| self.skip(reason.clone(), test)),
                None => bail!("{tests:?}: the reason of `ignore` must start with \"needs \""),
            }
        }
        if is_one_run {
            let all = ignored.values().flatten().map(String::as_str);
            let skipped =
                all.filter(|name| !names.contains(name)).flat_map(|name| ["--skip", name]);
            let options = ["--include-ignored", "--exact"].into_iter().chain(skipped);
            test(target, &Vec::from_iter(options))?;
        } else if !names.is_empty() {
            let options = [&["--ignored", "--exact"], &names[..]].concat();
            let passed = test(target.or(Some("--tests")), &options)?.passed;
            ensure!(passed == names.len(), "only {passed} of these tests ran: {names:?}");
        }
        Ok(())
    }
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

/// A minimal installation of Rust has neither rustfmt nor clippy.
fn ensure_component(root: &Path, subcommand: &str, name: &str) -> Result<()> {
    let version =
        || capture_stdout(cargo(root).args([subcommand, "--version"]).stderr(Stdio::null()));
    if version().is_err() && is_on_path("rustup") {
        let _ = run(Command::new("rustup").args(["component", "add", name]).current_dir(root));
    }
    if version().is_err() {
        bail!("{name} is missing\nTo fix it: rustup component add {name}");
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
            assert_eq!(find_package(&root, name).unwrap(), package);
        }
        let error = find_package(&root, "shell").unwrap_err().to_string();
        assert!(error.starts_with("there is no crate `shell`; the crates are "), "{error}");
    }
}
