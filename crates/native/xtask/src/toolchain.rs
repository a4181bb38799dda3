//! Adds compilation targets with rustup.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::process::{capture_stdout, is_on_path, run};

/// The target triple of everything that runs in the page.
pub const TARGET: &str = "wasm32-unknown-unknown";

/// Installs a target's standard library if it is missing.
///
/// # Errors
/// If it cannot be installed. The message gives the manual step.
pub fn ensure_target(root: &Path, target: &str) -> Result<()> {
    // Ask the compiler itself, so that toolchains without rustup count too.
    let libraries = rustc(root, &["--print", "target-libdir", "--target", target])?;
    let is_installed = || std::fs::read_dir(&libraries).is_ok_and(|mut it| it.next().is_some());
    let advice = format!(
        "the Rust target {target} is missing: run `rustup target add {target}`, or install your \
         system's package for it"
    );
    if !is_installed() && is_on_path("rustup") {
        println!("   adding {target} with rustup (20 to 40 MB, once)");
        run(Command::new("rustup").args(["target", "add", target]).current_dir(root))
            .context(advice.clone())?;
    }
    ensure!(is_installed(), advice);
    Ok(())
}

/// The target triple of this machine.
///
/// # Errors
/// When rustc fails.
pub fn host_triple(root: &Path) -> Result<String> {
    rustc(root, &["--print", "host-tuple"])
}

fn rustc(root: &Path, arguments: &[&str]) -> Result<String> {
    let rustc = std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    Ok(capture_stdout(Command::new(rustc).current_dir(root).args(arguments))?.trim().to_owned())
}
