//! Builds the test binaries and runs several of them at a time.
//!
//! Cargo runs one test binary after another, so the last long test of each leaves a core idle. There
//! are no doctests; `cargo xtask tidy` enforces that.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};

use anyhow::Result;
use serde::Deserialize;

use crate::process::{
    JSON_MESSAGES, capture_stdout, cargo, is_on_path, record_cost, remove_package_variables,
    run_to_end,
};
use crate::rustc_wrapper;
use crate::test_report::Outcome;
use crate::workspace::{Workspace, package_name};

/// Test binaries that run at once, besides the browser tests. Each uses all cores.
const PARALLEL_BINARIES: usize = 2;
/// The binary with the browser tests, which run one at a time.
pub(crate) const BROWSER: &str = "etcd-lab-tests browser";
/// Names a file. Once it exists, no other binary starts and the remaining browser tests fail at once.
pub const STOP_VARIABLE: &str = "ETCD_LAB_STOP";
/// The package with the cross-crate tests.
pub const CROSS_CRATE: &str = "etcd-lab-tests";

/// The code generator. Its output is committed with checksums, which `tidy` verifies. Its tests run
/// in `cargo xtask soak`.
pub const GENERATOR: &str = "codegen";
/// Cargo resolves features for the selected packages. Builds that all select these share their
/// artefacts.
pub const ALL_PACKAGES: [&str; 3] = ["--workspace", "--exclude", GENERATOR];

/// The CPU priority of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Priority {
    Normal,
    /// Runs under `nice`.
    Low,
}

impl Priority {
    /// A command that runs in `dir` with this priority.
    fn command(self, program: &OsStr, dir: &Path) -> Command {
        let mut command = match self {
            Priority::Low if is_on_path("nice") => {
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
pub(crate) struct Binary {
    /// Package and target, as in `member behaviour`.
    pub(crate) name: String,
    /// Filters for the test harness.
    pub(crate) arguments: Vec<&'static str>,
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

/// Compiles and lints with `cargo ARGUMENTS` at a low priority, and returns cargo's JSON messages.
pub(crate) fn compile(
    workspace: &Workspace,
    arguments: &[&str],
    is_incremental: bool,
) -> Result<String> {
    let mut command = Priority::Low.command(cargo(&workspace.root).get_program(), &workspace.root);
    remove_package_variables(&mut command);
    command.args(arguments).args(["--locked", JSON_MESSAGES]);
    command.envs(is_incremental.then_some((rustc_wrapper::INCREMENTAL_VARIABLE, "1")));
    capture_stdout(command.envs(rustc_wrapper::wrapper_env(workspace)?))
}

/// Runs the binaries, and prints the result of each when it ends.
pub(crate) fn run(mut binaries: Vec<Binary>, env: &[(&str, PathBuf)]) -> Vec<Outcome> {
    // The tests of the whole product are the longest, so they start first.
    binaries.sort_by_key(|binary| !binary.name.contains("lab"));
    let is_stopped = || env.iter().any(|(name, path)| *name == STOP_VARIABLE && path.exists());
    let queue = Mutex::new(binaries.iter().take_while(|_| !is_stopped()));
    let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
    let lane = || Vec::from_iter(std::iter::from_fn(next).map(|binary| run_binary(binary, env)));
    std::thread::scope(|scope| {
        let lanes = [(); PARALLEL_BINARIES].map(|()| scope.spawn(lane));
        lanes.into_iter().flat_map(|lane| lane.join().expect("a lane does not panic")).collect()
    })
}

/// The test binaries in cargo's messages, without the placeholders of targets that have no tests.
pub(crate) fn parse_binaries(messages: &str) -> Vec<Binary> {
    let binary = |line: &str| {
        let artifact: Artifact = serde_json::from_str(line).ok()?;
        artifact.profile.filter(|profile| profile.test)?;
        let dir = artifact.manifest_path?.parent()?.to_path_buf();
        let manifest = std::fs::read_to_string(dir.join("Cargo.toml")).unwrap_or_default();
        let package = package_name(&manifest).unwrap_or_default();
        let name = format!("{package} {}", artifact.target?.name);
        let program = artifact.executable.filter(|path| !rustc_wrapper::is_placeholder(path))?;
        Some(Binary { name, arguments: Vec::new(), program, dir })
    };
    messages.lines().filter_map(binary).collect()
}

fn run_binary(binary: &Binary, env: &[(&str, PathBuf)]) -> Outcome {
    let is_browser = binary.name == BROWSER;
    let priority = if is_browser { Priority::Normal } else { Priority::Low };
    let mut command = priority.command(binary.program.as_os_str(), &binary.dir);
    command.env("CARGO_MANIFEST_DIR", &binary.dir);
    command.envs(env.iter().map(|(name, value)| (name, value)));
    // `--report-time` is unstable; this variable enables it on a stable compiler.
    command.env("RUSTC_BOOTSTRAP", "1").args(["-Zunstable-options", "--report-time"]);
    if is_browser {
        command.arg("--test-threads=1");
    }
    command.args(&binary.arguments);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let (output, cost) = record_cost(&format!("run {}", binary.name), || run_to_end(&mut command));
    let outcome = match output {
        Ok(output) => {
            let [stdout, stderr] =
                [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
            // Beside the binary, for the time of every test.
            let _ = std::fs::write(binary.program.with_extension("log"), &*stdout);
            Outcome::parse(&binary.name, output.status.success(), &stdout, &stderr)
        }
        Err(error) => Outcome::parse(&binary.name, false, "", &format!("{error:#}\n")),
    };
    outcome.print(cost.wall_s);
    outcome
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
        let found = parse_binaries(&messages.join("\n"));
        let names: Vec<&str> = found.iter().map(|binary| binary.name.as_str()).collect();
        assert_eq!(names, ["xtask suite"]);
    }
}
