//! How a test run compiles: once, and with clippy beside the compiler.
//!
//! `cargo clippy` shares nothing with a build: it reads every dependency anew, which takes longer than
//! looking at the workspace itself. Here cargo starts this program in the compiler's place
//! ([`environment`]), which has clippy look at what it compiles ([`compile`]). Cargo names what was made so
//! apart from other builds, so nothing is passed over because it was compiled before.
//!
//! Tests are not optimised, only what they call: a quarter of all compiling would be spent on code that
//! runs once. Nothing is kept for a quicker second compilation, which would make the first one half as
//! long again; who works at a crate has that from `cargo test -p CRATE`.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};

use anyhow::{Context, Result};

use crate::workspace::Workspace;

/// Names the folder for what clippy writes and nobody reads.
const VARIABLE: &str = "ETCD_LAB_CLIPPY_DIR";
/// Cargo sets it for the packages that it was asked for.
const ASKED_FOR: &str = "CARGO_PRIMARY_PACKAGE";

/// The variables for a full test run, which compiles every crate once.
///
/// # Errors
/// When clippy's output directory cannot be created.
pub fn environment(workspace: &Workspace) -> Result<Vec<(&'static str, OsString)>> {
    let mut env = incremental_environment(workspace)?;
    // One unit per crate is the least total work.
    env.extend([
        ("CARGO_INCREMENTAL", "0".into()),
        ("CARGO_PROFILE_DEV_CODEGEN_UNITS", "1".into()),
    ]);
    Ok(env)
}

/// The variables that make cargo compile the workspace's crates through this program.
///
/// # Errors
/// When clippy's output directory cannot be created.
pub fn incremental_environment(workspace: &Workspace) -> Result<Vec<(&'static str, OsString)>> {
    let folder = workspace.scratch("clippy");
    std::fs::create_dir_all(&folder)
        .with_context(|| format!("cannot make {}", folder.display()))?;
    let this = std::env::current_exe().context("this program has no path")?;
    Ok(vec![
        ("RUSTC_WORKSPACE_WRAPPER", this.into()),
        (VARIABLE, folder.into()),
        ("CARGO_PROFILE_DEV_DEBUG", "false".into()),
    ])
}

/// The folder for clippy, if cargo has started this program in the compiler's place.
pub fn asked(words: &[OsString]) -> Option<PathBuf> {
    let stem = words.first().and_then(|word| Path::new(word).file_stem());
    std::env::var_os(VARIABLE).filter(|_| stem.is_some_and(|stem| stem == "rustc")).map(Into::into)
}

/// Compiles a crate and has clippy look at it, once in all.
///
/// Clippy's driver is a compiler too, from which only optimised code would suffer: it leaves out what
/// would change a crate before clippy has seen it. Natively it compiles the crate's tests, which hold all
/// that the crate holds, so that the crate itself needs no look of its own; a build script has no tests.
///
/// # Errors
/// When one of the two cannot be started.
pub fn compile(words: &[OsString], folder: &Path) -> Result<ExitStatus> {
    let (rustc, arguments) = words.split_first().context("no compiler is named")?;
    let has = |start: &str| arguments.iter().any(|word| word.to_string_lossy().starts_with(start));
    let mut clippy = Command::new(Path::new(rustc).with_file_name("clippy-driver"));
    // It takes the compiler's place too, which its first argument tells.
    clippy.arg(rustc);
    let look = |command: &mut Command| command.status().context("cannot start clippy-driver");
    if has("--test") {
        // Of two levels the last one counts.
        return look(clippy.args(arguments).args(["-D", "warnings", "-C", "opt-level=0"]));
    }
    let mut command = Command::new(rustc);
    command.args(arguments).args(["-D", "warnings"]);
    let status = command.status().context("cannot start rustc")?;
    let has_tests = !has("--target") && !has("build_script_");
    if has_tests || !status.success() || std::env::var_os(ASKED_FOR).is_none() {
        return Ok(status);
    }
    look(clippy.args(for_clippy(arguments, folder)))
}

/// The compiler's arguments for a look: nothing is made of it but a file that is not read.
fn for_clippy(arguments: &[OsString], folder: &Path) -> Vec<OsString> {
    let mut found: Vec<OsString> = Vec::new();
    let mut arguments = arguments.iter().peekable();
    while let Some(argument) = arguments.next() {
        let text = argument.to_string_lossy();
        let mut next_is = |start: &str| {
            arguments.peek().is_some_and(|next| next.to_string_lossy().starts_with(start))
        };
        if text == "-C" && next_is("incremental=") {
            arguments.next();
        } else if text == "--out-dir" {
            arguments.next();
            found.extend([argument.clone(), folder.into()]);
        } else if text.starts_with("--emit=") {
            found.push("--emit=metadata".into());
        } else if let Some(wanted) = text.strip_prefix("--json=") {
            // Cargo would take what is written for the crate itself.
            let wanted: Vec<&str> = wanted.split(',').filter(|what| *what != "artifacts").collect();
            found.push(format!("--json={}", wanted.join(",")).into());
        } else {
            found.push(argument.clone());
        }
    }
    found.extend(["-D", "warnings"].map(Into::into));
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clippy_writes_nothing_that_a_build_reads() {
        let words = |text: &str| text.split(' ').map(OsString::from).collect::<Vec<_>>();
        let compiler = "--crate-name wal src/lib.rs --json=diagnostic-rendered-ansi,artifacts \
                        --emit=dep-info,metadata,link -C opt-level=1 --out-dir /t/deps -C \
                        incremental=/t/incremental --extern bytes=/t/deps/libbytes.rmeta";
        let clippy = "--crate-name wal src/lib.rs --json=diagnostic-rendered-ansi --emit=metadata -C \
                      opt-level=1 --out-dir /t/clippy --extern bytes=/t/deps/libbytes.rmeta -D warnings";
        assert_eq!(for_clippy(&words(compiler), Path::new("/t/clippy")), words(clippy));
    }

    #[test]
    fn only_a_compiler_s_call_is_taken_for_one() {
        // Cargo sets the variable for this program alone, so it is absent here.
        assert_eq!(asked(&["/usr/bin/rustc".into(), "-vV".into()]), None);
    }
}
