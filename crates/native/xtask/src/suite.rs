//! All tests in one go: several binaries at a time, and told what took long.
//!
//! Cargo runs one test binary after the other, so that each one's last long test keeps a processor idle.
//! The browser's tests take longest and wait much, for a cluster's time and for what is drawn. So they are
//! compiled first, and run while the others are compiled and run with what they leave of the processors.
//! There are no tests in documentation; `cargo xtask tidy` sees to it.

use std::collections::VecDeque;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use serde::Deserialize;

use crate::compiler;
use crate::process::{cargo, exists};
use crate::workspace::Workspace;

/// How many binaries run at once beside the browser's; each runs its own tests on all processors too.
const LANES: usize = 2;
/// The target that has the browser's tests. They would only wait for each other.
const BROWSER: &str = "browser";
/// Names a file: once it is there, no test opens a browser any more.
pub const STOP_VARIABLE: &str = "ETCD_LAB_STOP";
/// How many of the slowest tests are told.
const SLOWEST: usize = 10;
/// Who has the long tests: of the others they begin first.
const LONG: &str = "etcd-lab-tests";

/// Who gets the processors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Priority {
    First,
    /// What the others leave.
    Rest,
}

impl Priority {
    /// A program in this folder, with this priority.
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
    /// Where cargo would run it: the package's folder.
    dir: PathBuf,
}

/// What one binary did.
struct Ran {
    name: String,
    time: Duration,
    passed: usize,
    /// Each test with its seconds.
    tests: Vec<(String, f64)>,
    /// All that it printed, where a test failed.
    failure: Option<String>,
}

/// Of cargo's messages, those about compiled targets.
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

/// Builds and runs the tests that cargo finds with these arguments.
///
/// # Errors
/// When they cannot be built, or one fails.
pub fn run(workspace: &Workspace, cargo_args: &[&str], env: &[(String, String)]) -> Result<()> {
    let stop = workspace.scratch("stop");
    let _ = std::fs::remove_file(&stop);
    let env = [env, &[(STOP_VARIABLE.to_owned(), stop.display().to_string())]].concat();
    let done = Mutex::new(Vec::new());
    let test = |binary: &Binary| {
        let ran = execute(binary, &env).unwrap_or_else(|error| Ran::not_at_all(binary, &error));
        ran.tell();
        done.lock().unwrap_or_else(PoisonError::into_inner).push(ran);
    };
    let first = build(workspace, &[cargo_args, &["--test", BROWSER]].concat(), Priority::First)?;
    std::thread::scope(|scope| {
        scope.spawn(|| first.iter().for_each(&test));
        let all = build(workspace, cargo_args, Priority::Rest);
        if all.is_err() {
            // Who reads the compiler's words should not wait for ten minutes of tests.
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

fn build(workspace: &Workspace, cargo_args: &[&str], priority: Priority) -> Result<Vec<Binary>> {
    let root = &workspace.root;
    let mut command = priority.command(cargo(root).get_program(), root);
    command.args(["test", "--no-run", "--locked", "--message-format=json-render-diagnostics"]);
    command.args(cargo_args).envs(compiler::environment(workspace)?).stderr(Stdio::inherit());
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
    binaries.sort_by_key(|binary| !binary.name.starts_with(LONG));
    Ok(binaries)
}

fn binaries(messages: &str) -> Vec<Binary> {
    let binary = |line: &str| {
        let artifact: Artifact = serde_json::from_str(line).ok()?;
        artifact.profile.filter(|profile| profile.test)?;
        let dir = artifact.manifest_path?.parent()?.to_path_buf();
        let package = std::fs::read_to_string(dir.join("Cargo.toml")).unwrap_or_default();
        let package = package.lines().find_map(|line| line.strip_prefix("name = "));
        let package = package.unwrap_or_default().trim_matches('"').to_owned();
        let name = format!("{package} {}", artifact.target?.name);
        Some(Binary { name, program: artifact.executable?, dir })
    };
    messages.lines().filter_map(binary).collect()
}

fn execute(binary: &Binary, env: &[(String, String)]) -> Result<Ran> {
    let start = Instant::now();
    let is_browser = binary.name.ends_with(&format!(" {BROWSER}"));
    let priority = if is_browser { Priority::First } else { Priority::Rest };
    let mut command = priority.command(binary.program.as_os_str(), &binary.dir);
    command.env("CARGO_MANIFEST_DIR", &binary.dir);
    command.envs(env.iter().map(|(name, value)| (name, value)));
    // The time of each test is told by nightly compilers' binaries only, or with this variable.
    command.env("RUSTC_BOOTSTRAP", "1").args(["-Zunstable-options", "--report-time"]);
    if is_browser {
        command.arg("--test-threads=1");
    }
    let output = command.stdin(Stdio::null()).output();
    let output = output.with_context(|| format!("cannot start {}", binary.program.display()))?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let tests: Vec<(String, f64)> = text.lines().filter_map(passed).collect();
    let all = || format!("{text}{}", String::from_utf8_lossy(&output.stderr));
    Ok(Ran {
        name: binary.name.clone(),
        time: start.elapsed(),
        passed: tests.len(),
        tests,
        failure: (!output.status.success()).then(all),
    })
}

/// Name and seconds of `test a::b ... ok <0.123s>`.
fn passed(line: &str) -> Option<(String, f64)> {
    let (name, rest) = line.strip_prefix("test ")?.split_once(" ... ")?;
    let seconds = rest.strip_prefix("ok <")?.strip_suffix("s>")?.parse().ok()?;
    Some((name.to_owned(), seconds))
}

impl Ran {
    fn not_at_all(binary: &Binary, error: &anyhow::Error) -> Ran {
        let failure = Some(format!("{error:#}\n"));
        let name = binary.name.clone();
        Ran { name, time: Duration::ZERO, passed: 0, tests: Vec::new(), failure }
    }

    fn tell(&self) {
        let seconds = self.time.as_secs_f64();
        match &self.failure {
            None if self.passed == 0 => {}
            None => println!("   {:<40} {:>4} passed in {seconds:.1} s", self.name, self.passed),
            Some(text) => println!("   {} FAILED after {seconds:.1} s\n{text}", self.name),
        }
    }
}

/// The slowest tests, every failed binary once more, and the line that counts.
fn summary(done: &[Ran]) -> Result<()> {
    let tests = done.iter().flat_map(|ran| ran.tests.iter().map(move |test| (&ran.name, test)));
    let mut tests: Vec<_> = tests.collect();
    tests.sort_by(|(_, a), (_, b)| b.1.total_cmp(&a.1));
    println!("\nThe slowest {SLOWEST} of {} tests:", tests.len());
    for (binary, (name, seconds)) in tests.iter().take(SLOWEST) {
        println!("{seconds:>8.1} s  {binary}: {name}");
    }
    let failed = |line: &&str| line.starts_with("test ") && line.contains(" ... FAILED");
    let failures = |ran: &Ran| {
        let text = ran.failure.as_deref()?;
        Some((ran.name.clone(), text.lines().filter(failed).count().max(1)))
    };
    let failures: Vec<(String, usize)> = done.iter().filter_map(failures).collect();
    let failed: usize = failures.iter().map(|(_, count)| count).sum();
    println!("\n{} passed, {failed} failed", tests.len());
    if failed > 0 {
        let names: Vec<&str> = failures.iter().map(|(name, _)| name.as_str()).collect();
        bail!("tests failed in {}", names.join(", "));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_passed_test_has_a_name_and_a_time() {
        for (line, read) in [
            ("test a::b ... ok <0.123s>", Some(("a::b", 0.123))),
            ("test words ... ok <61.5s>", Some(("words", 61.5))),
            ("test a ... FAILED <0.1s>", None),
            ("test result: ok. 3 passed; 0 failed", None),
        ] {
            assert_eq!(passed(line), read.map(|(name, time)| (name.to_owned(), time)), "{line}");
        }
    }

    #[test]
    fn a_failure_anywhere_fails_the_run() {
        let ran = |failure: Option<&str>| Ran {
            name: "x".into(),
            time: Duration::ZERO,
            passed: 1,
            tests: vec![("a".into(), 0.5)],
            failure: failure.map(str::to_owned),
        };
        assert!(summary(&[ran(None)]).is_ok());
        let error = summary(&[ran(None), ran(Some("test b ... FAILED <1s>"))]).unwrap_err();
        assert_eq!(error.to_string(), "tests failed in x");
        // A binary that ended without a word.
        assert!(summary(&[ran(Some(""))]).is_err());
    }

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
