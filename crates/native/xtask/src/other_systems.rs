//! `cargo xtask soak systems`: type-checks the workspace and its tests for macOS and Windows.
//!
//! A check links nothing, so it needs no SDK. The build scripts of ring and mimalloc would still
//! compile C, so cargo's overrides for native libraries take their place.

use anyhow::Result;
use serde_json::Value;

use crate::process::{capture_stdout, cargo, run, run_step};
use crate::toolchain::ensure_target;
use crate::workspace::Workspace;

const TARGETS: [&str; 2] = ["aarch64-apple-darwin", "x86_64-pc-windows-msvc"];
const PACKAGES_WITH_C: [&str; 2] = ["ring", "libmimalloc-sys"];

pub(crate) fn check(workspace: &Workspace) -> Result<()> {
    let root = &workspace.root;
    let metadata =
        capture_stdout(cargo(root).args(["metadata", "--locked", "--format-version=1"]))?;
    let metadata: Value = serde_json::from_str(&metadata)?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let with_c = packages.filter(|it| PACKAGES_WITH_C.iter().any(|name| it["name"] == *name));
    let libraries = Vec::from_iter(with_c.filter_map(|it| it["links"].as_str()));

    for target in TARGETS {
        ensure_target(root, target)?;
        // `--tests` leaves out the targets with `test = false`.
        for selection in [&["--lib", "--bins", "--examples", "--tests"][..], &["--test=*"]] {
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
