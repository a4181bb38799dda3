//! Runs the own tests of three client libraries against real etcd and against the lab.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use serde_json::Value;

use super::outcomes::Outcomes;
use super::{Setup, copy_text_files};
use crate::process::{capture_stdout, run};
use crate::upstream::programs::real_etcd;

const PYTHON_ETCD3: &str = "etcd3==0.12.0";
/// The dependencies of the libraries' tests. etcd3 does not work with newer protobuf or tenacity.
const PYTHON_TEST_PACKAGES: [&str; 6] =
    ["protobuf==3.20.3", "tenacity==6.3.1", "pytest", "hypothesis", "mock", "oslotest"];

/// A package for the test files of etcd-client, which cargo does not build for a dependency.
const RUST_MANIFEST: &str = r#"[package]
name = "etcd-client-tests"
version = "0.0.0"
edition = "2021"

[dependencies]
etcd-client = "=0.21.1"
serial_test = "3"
tokio = { version = "1", features = ["full"] }

[workspace]
"#;

pub(super) fn test_python(setup: &Setup<'_>) -> Result<()> {
    if !setup.python_path().is_file() {
        run(Command::new("python3").args(["-m", "venv"]).arg(setup.dir.join("venv")))?;
    }
    let pip = |subcommand: &str| {
        let mut command = Command::new(setup.python_path());
        command.args(["-m", "pip", subcommand, "--quiet", "--disable-pip-version-check"]);
        command.arg(PYTHON_ETCD3).current_dir(&setup.dir);
        command
    };
    let requirements = setup.workspace.root.join("docs/examples/python/requirements.txt");
    run(pip("install").args(PYTHON_TEST_PACKAGES).arg("--requirement").arg(requirements))?;
    // Only the source distribution has the tests.
    run(pip("download").args(["--no-deps", "--no-binary", "etcd3"]))?;
    let archive = format!("{}.tar.gz", PYTHON_ETCD3.replace("==", "-"));
    run(Command::new("tar").args(["xzf", &archive]).current_dir(&setup.dir))?;
    compare_with_etcd(setup, "etcd3gw")?;
    compare_with_etcd(setup, "etcd3")
}

pub(super) fn test_rust(setup: &Setup<'_>) -> Result<()> {
    let package = setup.dir.join("etcd-client-tests");
    fs::create_dir_all(package.join("src"))?;
    fs::write(package.join("Cargo.toml"), RUST_MANIFEST)?;
    fs::write(package.join("src/lib.rs"), "")?;
    copy_text_files(&library_source(setup, &package)?.join("tests"), &package.join("tests"))?;
    for name in ["client", "namespace"] {
        let build = ["test", "--quiet", "--no-run", "--message-format=json", "--test", name];
        let messages = capture_stdout(setup.cargo(&package).args(build))?;
        let program = messages.lines().find_map(|line| {
            Some(PathBuf::from(serde_json::from_str::<Value>(line).ok()?["executable"].as_str()?))
        });
        let program = program.with_context(|| format!("cargo built no test named {name}"))?;
        fs::copy(program, setup.bin_path(&format!("etcd-client-{name}")))?;
    }
    compare_with_etcd(setup, "etcd-client")
}

/// The directory that cargo has unpacked etcd-client in.
fn library_source(setup: &Setup<'_>, package: &Path) -> Result<PathBuf> {
    let metadata = capture_stdout(setup.cargo(package).args(["metadata", "--format-version=1"]))?;
    let metadata: Value = serde_json::from_str(&metadata)?;
    let mut packages = metadata["packages"].as_array().into_iter().flatten();
    let library = packages.find(|package| package["name"] == "etcd-client");
    let manifest = library.and_then(|library| library["manifest_path"].as_str());
    Ok(Path::new(manifest.context("cargo does not list etcd-client")?).with_file_name(""))
}

fn compare_with_etcd(setup: &Setup<'_>, library: &str) -> Result<()> {
    let real = real_etcd(setup.workspace)?;
    let test = |server: &Path, label: &str| -> Result<Outcomes> {
        let mut script = setup.script_command("library.sh", &[&real.with_file_name("")])?;
        let report = capture_stdout(script.arg(library).arg(server).arg(&setup.dir))?;
        let path = setup.dir.join(format!("{library}.{label}.log"));
        fs::write(&path, &report)?;
        let outcomes = Outcomes::parse(&report);
        println!("   {library}, {label}: {outcomes} ({})", path.display());
        Ok(outcomes)
    };
    let baseline = test(&real, "etcd")?;
    test(&setup.bin_path("etcd"), "lab")?.check_against(&baseline)
}
