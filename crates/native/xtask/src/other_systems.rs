//! `cargo xtask soak systems`: type-checks the workspace and its tests for macOS and Windows, and
//! with the oldest supported Rust.
//!
//! A check links nothing, so it needs no SDK. The build scripts of ring and mimalloc would still
//! compile C, so cargo's overrides for native libraries take their place.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;
use serde_json::Value;

use crate::process::{capture_stdout, cargo, is_on_path, run, run_step};
use crate::toolchain::ensure_target;
use crate::workspace::Workspace;

const TARGETS: [&str; 2] = ["aarch64-apple-darwin", "x86_64-pc-windows-msvc"];
const PACKAGES_WITH_C: [&str; 2] = ["ring", "libmimalloc-sys"];

/// The workspace's `rust-version`.
const OLDEST_RUST: &str = env!("CARGO_PKG_RUST_VERSION");
/// `--tests` leaves out the targets with `test = false`.
const SELECTIONS: [&[&str]; 2] = [&["--lib", "--bins", "--examples", "--tests"], &["--test=*"]];

pub(crate) fn check(workspace: &Workspace) -> Result<()> {
    run_step(&format!("check with Rust {OLDEST_RUST}"), || check_oldest_rust(workspace))?;
    check_other_targets(workspace)
}

fn check_oldest_rust(workspace: &Workspace) -> Result<()> {
    let Some(programs) = install_oldest_rust(workspace) else {
        println!("   skipped: neither rustup nor micromamba could install Rust {OLDEST_RUST}");
        return Ok(());
    };

    for selection in SELECTIONS {
        let mut command = Command::new(programs.join("cargo"));
        command.args(["check", "--locked", "--keep-going"]).args(selection);
        command.arg("--target-dir").arg(workspace.scratch_path("oldest-rust/target"));
        run(command.env("RUSTC", programs.join("rustc")).current_dir(&workspace.root))?;
    }
    Ok(())
}

/// The directory of its `cargo` and `rustc`, from rustup or else from conda-forge.
fn install_oldest_rust(workspace: &Workspace) -> Option<PathBuf> {
    let install = |program: &str, arguments: &[&str]| {
        is_on_path(program) && run(Command::new(program).args(arguments)).is_ok()
    };

    let release = format!("{OLDEST_RUST}.0");
    if install(
        "rustup",
        &["toolchain", "install", "--no-self-update", "--profile=minimal", &release],
    ) {
        let which = ["which", "--toolchain", &release, "cargo"];
        let cargo = capture_stdout(Command::new("rustup").args(which)).ok()?;
        return PathBuf::from(cargo.trim()).parent().map(PathBuf::from);
    }

    let prefix = workspace.scratch_path("oldest-rust/conda");
    let package = format!("rust={OLDEST_RUST}");
    let create = ["create", "-q", "-y", "-c", "conda-forge", "-p", prefix.to_str()?, &package];
    install("micromamba", &create).then(|| prefix.join("bin"))
}

fn check_other_targets(workspace: &Workspace) -> Result<()> {
    let root = &workspace.root;
    let metadata =
        capture_stdout(cargo(root).args(["metadata", "--locked", "--format-version=1"]))?;
    let metadata: Value = serde_json::from_str(&metadata)?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let with_c = packages.filter(|it| PACKAGES_WITH_C.iter().any(|name| it["name"] == *name));
    let libraries = Vec::from_iter(with_c.filter_map(|it| it["links"].as_str()));

    for target in TARGETS {
        ensure_target(root, target)?;
        for selection in SELECTIONS {
            let mut command = cargo(root);
            command.args(["check", "--locked", "--keep-going", "--target", target]).args(selection);
            for library in &libraries {
                command.arg(format!("--config=target.{target}.{library}.rustc-link-lib=[]"));
            }
            run_step(&format!("check for {target}"), || run(&mut command))?;
        }
    }
    Ok(())
}
