//! Builds the test binaries and runs several of them at a time.
//!
//! Cargo runs one test binary after another, so the last long test of each leaves a core idle. The
//! browser tests take longest and mostly wait. They are therefore compiled first, and run while the
//! other tests are compiled and run at a lower priority. There are no doctests; `cargo xtask tidy`
//! enforces that.

use std::collections::VecDeque;
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use anyhow::{Context, Result, bail};
use serde::Deserialize;

use crate::compiler;
use crate::process::{cargo, exists};
use crate::test_report::{Outcome, summary};
use crate::workspace::{Workspace, package_name};

/// Test binaries that run at once, besides the browser tests. Each uses all cores.
const LANES: usize = 2;
/// The test target with the browser tests, which run one at a time.
const BROWSER: &str = "browser";
/// Names a file. Once it exists, the remaining browser tests fail at once.
pub const STOP_VARIABLE: &str = "ETCD_LAB_STOP";
/// The package with the cross-crate tests. They are long, so they start first.
pub const CROSS_CRATE: &str = "etcd-lab-tests";

/// The CPU priority of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Priority {
    First,
    /// Runs under `nice`.
    Rest,
}

impl Priority {
    /// A command that runs in `dir` with this priority.
    fn command(self, program: &OsStr, dir: &Path) -> Command {
        let mut command = match self {
            Priority::Rest if exists("nice") => {
                let mut nice = Command::new("nice");
                nice.args(["-n", "15"]).arg(program);
                nice
            }
            _ => Command::new(program),
        };
        command.current_dir(dir);
        command
    }
}

/// A compiled test binary.
#[derive(Debug, PartialEq, Eq)]
struct Binary {
    /// Package and target, as in `member behaviour`.
    name: String,
    program: PathBuf,
    /// The package's directory, where cargo would run it.
    dir: PathBuf,
}

/// Cargo's `compiler-artifact` message.
#[derive(Deserialize)]
struct Artifact {
    executable: Option<PathBuf>,
    manifest_path: Option<PathBuf>,
    target: Option<Target>,
    profile: Option<Profile>,
}

#[derive(Deserialize)]
struct Target {
    name: String,
}

#[derive(Deserialize)]
struct Profile {
    test: bool,
}

/// The tests to run.
#[derive(Clone, Copy, Debug)]
pub enum Selection<'a> {
    /// The packages that these cargo arguments select. They include the browser tests.
    WithBrowser(&'a [&'a str]),
    /// One package without browser tests, compiled incrementally.
    Package(&'a str),
}

/// Builds, lints and runs the selected tests.
///
/// # Errors
/// When they cannot be built, or one fails.
pub fn run(
    workspace: &Workspace,
    selection: Selection<'_>,
    env: &[(String, String)],
) -> Result<()> {
    let (cargo_args, build_env) = match selection {
        Selection::WithBrowser(args) => (args.to_vec(), compiler::environment(workspace)?),
        Selection::Package(name) => {
            (vec!["--package", name], compiler::incremental_environment(workspace)?)
        }
    };
    let build = |more: &[&str], priority| {
        build(&workspace.root, &[&cargo_args, more].concat(), &build_env, priority)
    };
    let stop = workspace.scratch("stop");
    let _ = std::fs::remove_file(&stop);
    let env = [env, &[(STOP_VARIABLE.to_owned(), stop.display().to_string())]].concat();
    let done = Mutex::new(Vec::new());
    let test = |binary: &Binary| {
        let outcome = execute(binary, &env)
            .unwrap_or_else(|error| Outcome::not_started(&binary.name, &error));
        outcome.print();
        done.lock().unwrap_or_else(PoisonError::into_inner).push(outcome);
    };
    let first = match selection {
        Selection::WithBrowser(_) => build(&["--test", BROWSER], Priority::First)?,
        Selection::Package(_) => Vec::new(),
    };
    std::thread::scope(|scope| {
        scope.spawn(|| first.iter().for_each(&test));
        let all = build(&[], Priority::Rest);
        if all.is_err() && !first.is_empty() {
            // Report the compiler's errors now, not after ten minutes of browser tests.
            let _ = std::fs::write(&stop, "");
        }
        let others = all?.into_iter().filter(|binary| !first.contains(binary));
        let queue = Mutex::new(VecDeque::from_iter(others));
        let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).pop_front();
        std::thread::scope(|scope| {
            for _ in 0..LANES {
                scope.spawn(|| std::iter::from_fn(next).for_each(|binary| test(&binary)));
            }
        });
        anyhow::Ok(())
    })?;
    summary(&done.into_inner().unwrap_or_else(PoisonError::into_inner))
}

fn build(
    root: &Path,
    cargo_args: &[&str],
    env: &[(&str, OsString)],
    priority: Priority,
) -> Result<Vec<Binary>> {
    let mut command = priority.command(cargo(root).get_program(), root);
    command.args(["test", "--no-run", "--locked", "--message-format=json-render-diagnostics"]);
    command.args(cargo_args).envs(env.iter().cloned()).stderr(Stdio::inherit());
    let start = Instant::now();
    let output = command.output().context("cannot start cargo")?;
    if !output.status.success() {
        bail!("the tests do not compile");
    }
    let mut binaries = binaries(&String::from_utf8_lossy(&output.stdout));
    println!("   compiled {} in {:.0} s", binaries.len(), start.elapsed().as_secs_f64());
    if binaries.is_empty() {
        bail!("cargo names no test binary");
    }
    binaries.sort_by_key(|binary| !binary.name.starts_with(CROSS_CRATE));
    Ok(binaries)
}

fn binaries(messages: &str) -> Vec<Binary> {
    let binary = |line: &str| {
        let artifact: Artifact = serde_json::from_str(line).ok()?;
        artifact.profile.filter(|profile| profile.test)?;
        let dir = artifact.manifest_path?.parent()?.to_path_buf();
        let manifest = std::fs::read_to_string(dir.join("Cargo.toml")).unwrap_or_default();
        let package = package_name(&manifest).unwrap_or_default();
        let name = format!("{package} {}", artifact.target?.name);
        Some(Binary { name, program: artifact.executable?, dir })
    };
    messages.lines().filter_map(binary).collect()
}

fn execute(binary: &Binary, env: &[(String, String)]) -> Result<Outcome> {
    let start = Instant::now();
    let is_browser = binary.name.ends_with(&format!(" {BROWSER}"));
    let priority = if is_browser { Priority::First } else { Priority::Rest };
    let mut command = priority.command(binary.program.as_os_str(), &binary.dir);
    command.env("CARGO_MANIFEST_DIR", &binary.dir);
    command.envs(env.iter().map(|(name, value)| (name, value)));
    // `--report-time` is unstable; this variable enables it on a stable compiler.
    command.env("RUSTC_BOOTSTRAP", "1").args(["-Zunstable-options", "--report-time"]);
    if is_browser {
        command.arg("--test-threads=1");
    }
    let output = command.stdin(Stdio::null()).output();
    let output = output.with_context(|| format!("cannot start {}", binary.program.display()))?;
    let [stdout, stderr] =
        [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    Ok(Outcome::parse(&binary.name, start.elapsed(), output.status.success(), &stdout, &stderr))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cargo_names_the_binaries() {
        let dir = env!("CARGO_MANIFEST_DIR");
        let message = |test: bool| {
            format!(
                "{{\"reason\":\"compiler-artifact\",\"manifest_path\":\"{dir}/Cargo.toml\",\
                 \"target\":{{\"name\":\"suite\"}},\"profile\":{{\"test\":{test}}},\
                 \"executable\":\"/t/suite-1\"}}"
            )
        };
        let messages = [message(true), message(false), "{\"reason\":\"build-finished\"}".into()];
        let found = binaries(&messages.join("\n"));
        let names: Vec<&str> = found.iter().map(|binary| binary.name.as_str()).collect();
        assert_eq!(names, ["xtask suite"]);
    }
}
