//! The compiler in use: its version, and its targets, which rustup adds.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::process::{capture_stdout, is_on_path, run};

/// The target triple of everything that runs in the page.
pub const TARGET: &str = "wasm32-unknown-unknown";

/// The Rust release that the size budgets, the lints and the formatting were set for. The workflows
/// use it too.
const REFERENCE_RELEASE: &str = "1.95";

/// Whether the compiler in use is the reference compiler.
pub fn is_reference() -> bool {
    rustc(".".as_ref(), &["--version"]).is_ok_and(|it| is_reference_version(&it))
}

/// Whether the compiler can build `wasm_split_cli_support`, which uses the `if let` guards of Rust
/// 1.95. With an older one, `ui.wasm` stays in one piece.
pub fn can_split_ui() -> bool {
    let version = rustc(".".as_ref(), &["--version"]).unwrap_or_default();
    version.split('.').nth(1).and_then(|minor| minor.parse().ok()).is_some_and(|it: u32| it >= 95)
}

fn is_reference_version(version: &str) -> bool {
    version.starts_with(&format!("rustc {REFERENCE_RELEASE}."))
}

/// Passes on the result of a check that depends on the compiler's release.
///
/// # Errors
/// The check's error, with the reference compiler. With any other it is only printed as a warning.
pub fn enforce_on_reference(check: Result<()>) -> Result<()> {
    match check {
        Err(error) if !is_reference() => {
            println!("   warning: {error:#} (an error only with Rust {REFERENCE_RELEASE})");
            Ok(())
        }
        check => check,
    }
}

/// The compiler's option that makes every lint an error with the reference compiler, and none with
/// any other.
pub(crate) fn lint_option() -> &'static str {
    if is_reference() { "--deny=warnings" } else { "--cap-lints=warn" }
}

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_release_is_the_reference() {
        assert!(is_reference_version(&format!("rustc {REFERENCE_RELEASE}.1 (59807616e)")));
        assert!(!is_reference_version(&format!("rustc {REFERENCE_RELEASE}0.0 (59807616e)")));
        assert!(!is_reference_version("rustc 1.92.0 (ded5c06cf 2025-12-08)"));
    }

    /// Otherwise no run would enforce the budgets and the lints.
    #[test]
    fn the_workflows_use_the_reference_compiler() {
        for name in ["checks", "ci", "pages", "release", "soak"] {
            let path = test_support::workspace_path(&format!(".github/workflows/{name}.yml"));
            assert!(std::fs::read_to_string(path).unwrap().contains(REFERENCE_RELEASE), "{name}");
        }
    }
}
