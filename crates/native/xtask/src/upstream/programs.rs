//! Builds real etcd and its test suites from their Go modules, under the target directory.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};

use super::{Pairing, SUITES};
use crate::process::{capture_stdout, cargo, is_on_path, run};
use crate::workspace::Workspace;

/// The release of the suites and of the real programs.
const RELEASE: &str = "v3.7.4";
const TESTS_MODULE: &str = "go.etcd.io/etcd/tests/v3";
/// Each program and the name of its module.
const PROGRAMS: [(&str, &str); 3] =
    [("etcd", "server"), ("etcdctl", "etcdctl"), ("etcdutl", "etcdutl")];

/// The path of a real `etcd`, with `etcdctl` and `etcdutl` beside it.
pub(crate) const REAL_ETCD_VARIABLE: &str = "ETCD_LAB_REAL_ETCD";
/// A Go module that requires the suites and has them compiled as `NAME.test`.
const SUITES_VARIABLE: &str = "ETCD_LAB_SUITES";
/// The path of `etcd-lab`.
pub(crate) const PROGRAM_VARIABLE: &str = "ETCD_LAB_PROGRAM";

pub(super) struct Programs {
    ours: PathBuf,
    real_etcd: PathBuf,
    suites: PathBuf,
    /// The suites' source in Go's module cache.
    source: PathBuf,
}

/// A compiled suite.
pub(super) struct Package {
    pub(super) program: PathBuf,
    /// The tests find their certificates relative to this directory.
    pub(super) source: PathBuf,
}

impl Programs {
    /// Builds whatever the environment does not name.
    pub(super) fn prepare(workspace: &Workspace) -> Result<Programs> {
        if !is_on_path("go") {
            bail!("go is not installed, and etcd's suites are Go modules: please install Go");
        }
        let real_etcd = real_etcd(workspace)?;
        let suites = env_path_or_else(SUITES_VARIABLE, || build_suites(workspace))?;
        let source = capture_stdout(&mut go_command(
            &suites,
            &["list", "-m", "-f", "{{.Dir}}", TESTS_MODULE],
        ))?;
        let ours = lab_program(workspace)?;
        Ok(Programs { ours, real_etcd, suites, source: source.trim().into() })
    }

    pub(super) fn package(&self, suite: &str) -> Package {
        Package { program: suite_binary_path(&self.suites, suite), source: self.source.join(suite) }
    }

    /// Creates a directory with links to the three programs of a pairing.
    pub(super) fn create_links(&self, pairing: Pairing, dir: &Path) -> Result<()> {
        fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
        for (name, _) in PROGRAMS {
            let target = match (pairing, name) {
                (Pairing::Tools | Pairing::Real, "etcd") => self.real_etcd.clone(),
                (Pairing::Tools, _) | (Pairing::Server, "etcd") => self.ours.clone(),
                (Pairing::Server | Pairing::Real, _) => self.real_etcd.with_file_name(name),
            };
            if !target.is_file() {
                bail!("{} does not exist", target.display());
            }
            capture_stdout(Command::new("ln").arg("-s").arg(target).arg(dir.join(name)))?;
        }
        Ok(())
    }
}

impl Package {
    /// The names of the tests that match a pattern.
    pub(super) fn list_tests(&self, pattern: &str) -> Result<Vec<String>> {
        let mut command = Command::new(&self.program);
        let names =
            capture_stdout(command.args(["-test.list", pattern]).current_dir(&self.source))?;
        Ok(names.lines().filter(|name| name.starts_with("Test")).map(String::from).collect())
    }
}

/// The path of the real `etcd`, with `etcdctl` and `etcdutl` beside it.
pub(crate) fn real_etcd(workspace: &Workspace) -> Result<PathBuf> {
    let real_etcd = env_path_or_else(REAL_ETCD_VARIABLE, || build_etcd(workspace, RELEASE))?;
    let version = capture_stdout(Command::new(&real_etcd).arg("--version"))?;
    if version.lines().next() != Some(&format!("etcd Version: {}", &RELEASE[1..])) {
        bail!("{} is not etcd {RELEASE}: unset {REAL_ETCD_VARIABLE}", real_etcd.display());
    }
    Ok(real_etcd)
}

/// The path of `etcd-lab`.
pub(crate) fn lab_program(workspace: &Workspace) -> Result<PathBuf> {
    env_path_or_else(PROGRAM_VARIABLE, || {
        let build = ["build", "--release", "--locked", "--package", "etcd-lab"];
        run(cargo(&workspace.root).args(build))?;
        Ok(workspace.target.join("release/etcd-lab"))
    })
}

/// The path that an environment variable names, or else the result of `build`.
pub(crate) fn env_path_or_else(
    variable: &str,
    build: impl FnOnce() -> Result<PathBuf>,
) -> Result<PathBuf> {
    let Some(path) = std::env::var_os(variable) else { return build() };
    fs::canonicalize(&path).with_context(|| format!("{variable}={}", path.to_string_lossy()))
}

fn go_command(dir: &Path, args: &[&str]) -> Command {
    let mut command = Command::new("go");
    command.args(args).current_dir(dir);
    command
}

/// A Go module of our own, which exists only to require etcd's.
fn create_go_module(workspace: &Workspace, name: &str) -> Result<PathBuf> {
    let dir = workspace.scratch_path(name);
    if !dir.join("go.mod").is_file() {
        fs::create_dir_all(&dir)?;
        run(&mut go_command(&dir, &["mod", "init", "programs"]))?;
    }
    Ok(dir)
}

/// Builds the three programs of a release unless they exist, and returns the path of `etcd`.
pub(crate) fn build_etcd(workspace: &Workspace, release: &str) -> Result<PathBuf> {
    let dir = create_go_module(workspace, &format!("etcd-{release}"))?;
    for (program, module) in PROGRAMS {
        let path = format!("bin/{program}");
        let module = format!("go.etcd.io/etcd/{module}/v3");
        if !dir.join(&path).is_file() {
            run(&mut go_command(&dir, &["get", "-tool", &format!("{module}@{release}")]))?;
            run(&mut go_command(&dir, &["build", "-o", &path, &module]))?;
        }
    }
    Ok(dir.join("bin/etcd"))
}

/// Builds the benchmark's load with etcd's Go client, and returns its path.
pub(crate) fn build_go_client(workspace: &Workspace) -> Result<PathBuf> {
    let dir = create_go_module(workspace, "go-client")?;
    fs::copy(workspace.root.join("crates/native/real-etcd/load.go"), dir.join("load.go"))?;
    run(&mut go_command(&dir, &["get", &format!("go.etcd.io/etcd/client/v3@{RELEASE}")]))?;
    run(&mut go_command(&dir, &["build", "-o", "load"]))?;
    Ok(dir.join("load"))
}

fn suite_binary_path(dir: &Path, suite: &str) -> PathBuf {
    dir.join(format!("{suite}.test"))
}

fn build_suites(workspace: &Workspace) -> Result<PathBuf> {
    let dir = create_go_module(workspace, &format!("etcd-tests-{RELEASE}"))?;
    let missing =
        SUITES.iter().map(|it| it.name).filter(|name| !suite_binary_path(&dir, name).is_file());
    for name in missing {
        let package = format!("{TESTS_MODULE}/{name}");
        run(&mut go_command(&dir, &["get", "-t", &format!("{package}@{RELEASE}")]))?;
        // The tag makes `common` start processes instead of embedding etcd.
        let tags = if name == "common" { "-tags=e2e" } else { "-tags=" };
        let mut build = go_command(&dir, &["test", "-mod=mod", "-c", tags, "-o"]);
        run(build.arg(suite_binary_path(&dir, name)).arg(package))?;
    }
    Ok(dir)
}
