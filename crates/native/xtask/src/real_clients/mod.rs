//! The soak parts `clients` and `kubernetes-real`, which point real programs at the lab.
//!
//! This module installs the programs under the target directory. The scripts in
//! `tests/real-clients` start the servers and run the programs.

mod examples;
mod libraries;
mod outcomes;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use crate::process::{apt_install, can_use_apt, capture_stdout, cargo, is_on_path, run, run_step};
use crate::upstream::programs::{env_path_or_else, lab_program};
use crate::workspace::{Workspace, read_files_below};

/// A directory with kube-apiserver, kube-controller-manager, kube-scheduler and kubectl.
const KUBERNETES_VARIABLE: &str = "ETCD_LAB_KUBERNETES";
const KUBERNETES_PACKAGES: [&str; 2] = ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3"];
const DESCRIPTOR_PROTO: &str = "/usr/include/google/protobuf/descriptor.proto";

/// Runs the examples of `docs/real-clients.md`, and the tests of three client libraries.
///
/// # Errors
/// If an example fails, or a test passes with real etcd but not with the lab.
pub fn test_clients(workspace: &Workspace) -> Result<()> {
    if !has_programs(&["bash", "curl", "go"]) {
        return Ok(());
    }
    let setup = Setup::new(workspace)?;
    run_step("Go", || examples::run_go(&setup))?;
    run_step("Java", || if has_programs(&["mvn"]) { examples::run_java(&setup) } else { Ok(()) })?;
    run_step("Python", || {
        if !has_programs(&["python3"]) {
            return Ok(());
        }
        libraries::test_python(&setup)?;
        examples::run_python(&setup)
    })?;
    run_step("Rust", || {
        // Debian's protoc comes without the standard .proto files that `etcd-client` imports.
        let is_complete = is_on_path("protoc") && Path::new(DESCRIPTOR_PROTO).is_file();
        if !is_complete && can_use_apt() {
            apt_install(&["protobuf-compiler", "libprotobuf-dev"])?;
        }
        if !has_programs(&["protoc"]) {
            return Ok(());
        }
        libraries::test_rust(&setup)?;
        examples::run_rust(&setup)
    })
}

/// Runs a real control plane on three members while their leader is killed, and then envtest.
///
/// # Errors
/// If the Deployment does not converge, the API server logs an unexplained storage error, or
/// envtest fails.
pub fn test_kubernetes(workspace: &Workspace) -> Result<()> {
    if !has_programs(&["bash", "curl", "openssl"]) {
        return Ok(());
    }
    if std::env::var_os(KUBERNETES_VARIABLE).is_none() && !is_on_path("micromamba") {
        println!("   skipped: micromamba is not installed, and {KUBERNETES_VARIABLE} is not set");
        return Ok(());
    }
    let programs = env_path_or_else(KUBERNETES_VARIABLE, || {
        let prefix = workspace.scratch_path("kubernetes");
        if !prefix.join("bin/kubectl").is_file() {
            let mut create = Command::new("micromamba");
            create.args(["create", "--yes", "--quiet", "--channel", "conda-forge", "--prefix"]);
            run(create.arg(&prefix).args(KUBERNETES_PACKAGES))?;
        }
        Ok(prefix.join("bin"))
    })?;
    let setup = Setup::new(workspace)?;
    run_step("a Deployment and two lost leaders", || {
        run(setup.script_command("kubernetes.sh", &[&programs])?.arg(setup.bin_path("etcd")))
    })?;
    run_step("envtest", || {
        if has_programs(&["go"]) { examples::run_envtest(&setup, &programs) } else { Ok(()) }
    })
}

/// Whether all programs are installed. If not, reports the step as skipped.
fn has_programs(names: &[&str]) -> bool {
    let missing = names.iter().find(|name| !is_on_path(name));
    missing.inspect(|name| println!("   skipped: {name} is not installed")).is_none()
}

/// The directory for installed packages and compiled programs.
struct Setup<'a> {
    workspace: &'a Workspace,
    dir: PathBuf,
}

impl<'a> Setup<'a> {
    /// Creates the directory, with links named `etcd-lab` and `etcd` to the lab's program.
    fn new(workspace: &'a Workspace) -> Result<Setup<'a>> {
        let setup = Setup { workspace, dir: workspace.scratch_path("real-clients") };
        fs::create_dir_all(setup.dir.join("bin"))?;
        let program = lab_program(workspace)?;
        for name in ["etcd-lab", "etcd"] {
            capture_stdout(Command::new("ln").arg("-sf").arg(&program).arg(setup.bin_path(name)))?;
        }
        Ok(setup)
    }

    fn bin_path(&self, name: &str) -> PathBuf {
        self.dir.join("bin").join(name)
    }

    fn python_path(&self) -> PathBuf {
        self.dir.join("venv/bin/python")
    }

    /// Cargo for a package outside the workspace. All of them share their compiled dependencies.
    fn cargo(&self, package: &Path) -> Command {
        let mut command = cargo(package);
        command.env("CARGO_TARGET_DIR", self.dir.join("cargo"));
        command.env("CARGO_PROFILE_DEV_DEBUG", "false");
        command
    }

    /// A `PATH` that begins with `etcd-lab` and the directories `more`.
    fn search_path(&self, more: &[&Path]) -> Result<std::ffi::OsString> {
        let inherited = std::env::var_os("PATH").unwrap_or_default();
        let first = std::iter::once(self.dir.join("bin")).chain(more.iter().map(PathBuf::from));
        Ok(std::env::join_paths(first.chain(std::env::split_paths(&inherited)))?)
    }

    /// A script of `tests/real-clients`, with that `PATH`.
    fn script_command(&self, name: &str, more: &[&Path]) -> Result<Command> {
        let path = self.search_path(more)?;
        let mut command = Command::new("bash");
        command.arg(self.workspace.root.join("tests/real-clients").join(name)).env("PATH", path);
        Ok(command)
    }
}

/// Copies the text files under a directory.
fn copy_text_files(from: &Path, to: &Path) -> Result<()> {
    for (name, text) in read_files_below(from)? {
        let path = to.join(name);
        fs::create_dir_all(path.with_file_name(""))?;
        fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))?;
    }
    Ok(())
}
