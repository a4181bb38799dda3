//! A rustc wrapper that compiles and lints in a single build.
//!
//! `cargo clippy` shares no artefacts with a build. It checks every dependency again, which takes
//! longer than linting the workspace itself. Instead, cargo runs this program as its workspace
//! wrapper ([`wrapper_env`]), and it runs clippy on the crates it compiles ([`compile`]). Cargo
//! keeps wrapped artefacts separate from other builds, so an earlier build cannot cause a crate to
//! go unlinted.
//!
//! Test code is not optimised, only the libraries it calls; otherwise a quarter of the compile time
//! would go to code that runs once. Full runs disable incremental compilation, which makes the
//! first build about 50% slower. Partial runs enable it here in the wrapper, because cargo would
//! otherwise not let them use the artefacts of a full run.

use std::env::consts::EXE_SUFFIX;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};

use anyhow::{Context, Result};

use crate::process::cargo;
use crate::workspace::{Workspace, files_below};

/// The directory for clippy's unused output files.
const CLIPPY_DIR_VARIABLE: &str = "ETCD_LAB_CLIPPY_DIR";
/// If set, crates are compiled incrementally.
pub const INCREMENTAL_VARIABLE: &str = "ETCD_LAB_INCREMENTAL";

/// The variables that make cargo compile the workspace's crates through this program.
///
/// # Errors
/// When clippy's output directory cannot be created.
pub fn wrapper_env(workspace: &Workspace) -> Result<Vec<(&'static str, OsString)>> {
    let dir = workspace.scratch_path("clippy");
    std::fs::create_dir_all(&dir).with_context(|| format!("cannot make {}", dir.display()))?;
    let this = std::env::current_exe().context("this program has no path")?;
    // Artefacts without the wrapper are kept apart, so a later run with clippy lints everything.
    let clippy = cargo(&workspace.root).args(["clippy", "--version"]).output()?;
    Ok(vec![
        ("RUSTC_WORKSPACE_WRAPPER", if clippy.status.success() { this.into() } else { "".into() }),
        (CLIPPY_DIR_VARIABLE, dir.into()),
        ("CARGO_PROFILE_DEV_DEBUG", "false".into()),
        ("CARGO_INCREMENTAL", "0".into()),
        // One unit per crate is the least total work.
        ("CARGO_PROFILE_DEV_CODEGEN_UNITS", "1".into()),
    ])
}

/// Returns clippy's output directory if cargo started this program as a rustc wrapper.
pub fn clippy_dir_if_wrapper(words: &[OsString]) -> Option<PathBuf> {
    let stem = words.first().and_then(|word| Path::new(word).file_stem());
    std::env::var_os(CLIPPY_DIR_VARIABLE)
        .filter(|_| stem.is_some_and(|stem| stem == "rustc"))
        .map(Into::into)
}

/// Compiles a crate, and makes sure that clippy checks it once.
///
/// `clippy-driver` is also a compiler, but it disables some optimisations, so it only compiles test
/// targets. Those include all of the crate's code, so the library needs no separate check.
/// A test target without tests is only linted. Build scripts get a separate clippy run.
///
/// # Errors
/// If rustc or clippy cannot be started.
pub fn compile(words: &[OsString], folder: &Path) -> Result<ExitStatus> {
    let mut words = words.to_vec();
    if std::env::var_os(INCREMENTAL_VARIABLE).is_some() {
        let mut incremental = OsString::from("incremental=");
        incremental.push(folder.with_file_name("incremental"));
        words.extend(["-C".into(), incremental, "-Ccodegen-units=64".into()]);
    }
    let (rustc, arguments) = words.split_first().context("no compiler is named")?;
    let has = |start: &str| arguments.iter().any(|word| word.to_string_lossy().starts_with(start));
    let mut clippy = Command::new(Path::new(rustc).with_file_name("clippy-driver"));
    // Passing rustc's path as the first argument puts the driver in wrapper mode.
    clippy.arg(rustc);
    let look = |command: &mut Command| command.status().context("cannot start clippy-driver");
    if has("--test") {
        if let Some(program) = program_without_tests(arguments) {
            let dir = program.parent().context("no output directory")?;
            std::fs::write(&program, "")?;
            return look(clippy.args(clippy_args(arguments, dir)));
        }
        // The last `opt-level` takes precedence.
        return look(clippy.args(arguments).args(["-D", "warnings", "-C", "opt-level=0"]));
    }
    let mut command = Command::new(rustc);
    command.args(arguments).args(["-D", "warnings"]);
    let status = command.status().context("cannot start rustc")?;
    if !has("build_script_") || !status.success() {
        return Ok(status);
    }
    look(clippy.args(clippy_args(arguments, folder)))
}

/// Whether this is the empty file that stands for a test binary without tests.
pub fn is_placeholder(program: &Path) -> bool {
    program.metadata().is_ok_and(|file| file.len() == 0)
}

/// The path at which cargo expects a test binary, if its sources have no test.
fn program_without_tests(arguments: &[OsString]) -> Option<PathBuf> {
    let words: Vec<&str> = arguments.iter().filter_map(|word| word.to_str()).collect();
    let value = |flag| words.iter().skip_while(|word| **word != flag).nth(1);
    let hash = words.iter().find_map(|word| word.strip_prefix("extra-filename="))?;
    let name = format!("{}{hash}{EXE_SUFFIX}", value("--crate-name")?);
    let root = words.iter().find(|word| word.ends_with(".rs"))?;
    (!may_have_tests(Path::new(root)).ok()?).then_some(Path::new(value("--out-dir")?).join(name))
}

/// Errs on the side of `true`.
fn may_have_tests(root: &Path) -> Result<bool> {
    let has_modules = std::fs::read_to_string(root)?.contains("mod ");
    let files =
        if has_modules { files_below(&root.with_file_name(""))? } else { vec![root.into()] };
    for file in files.iter().filter(|file| file.extension().is_some_and(|it| it == "rs")) {
        let text = std::fs::read_to_string(file)?;
        if ["test]", "::test(", "cfg(test", "(test,", "include!("]
            .iter()
            .any(|it| text.contains(it))
        {
            return Ok(true);
        }
        for path in text.split("#[path = \"").skip(1).filter_map(|rest| rest.split('"').next()) {
            if !path.starts_with("..") || may_have_tests(&file.with_file_name(path))? {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Rewrites rustc's arguments for a lint-only run, which generates no code.
fn clippy_args(arguments: &[OsString], dir: &Path) -> Vec<OsString> {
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
            found.extend([argument.clone(), dir.into()]);
        } else if text.starts_with("--emit=") {
            found.push("--emit=dep-info,metadata".into());
        } else if let Some(wanted) = text.strip_prefix("--json=") {
            // Cargo would mistake clippy's artefact notifications for those of the real build.
            let wanted: Vec<&str> = wanted.split(',').filter(|kind| *kind != "artifacts").collect();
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
        let clippy = "--crate-name wal src/lib.rs --json=diagnostic-rendered-ansi --emit=dep-info,metadata -C \
                      opt-level=1 --out-dir /t/clippy --extern bytes=/t/deps/libbytes.rmeta -D warnings";
        assert_eq!(clippy_args(&words(compiler), Path::new("/t/clippy")), words(clippy));
    }

    #[test]
    fn only_a_target_without_any_test_goes_unlinked() {
        let dir = std::env::temp_dir().join(format!("etcd-lab-targets-{}", std::process::id()));
        std::fs::create_dir_all(dir.join("src/a")).unwrap();
        std::fs::write(dir.join("outside.rs"), "#[test] fn t() {}").unwrap();
        for (root, module, expected) in [
            ("mod a;", "fn latest() {}", false),
            ("mod a;", "#[test] fn t() {}", true),
            ("mod a;", "#[tokio::test(start_paused = true)] async fn t() {}", true),
            ("fn main() {}", "#[test] fn t() {}", false),
            ("#[path = \"../outside.rs\"] mod b;", "", true),
        ] {
            std::fs::write(dir.join("src/lib.rs"), root).unwrap();
            std::fs::write(dir.join("src/a/mod.rs"), module).unwrap();
            assert_eq!(
                may_have_tests(&dir.join("src/lib.rs")).unwrap(),
                expected,
                "{root} {module}"
            );
        }
        std::fs::remove_dir_all(dir).unwrap();
    }

    #[test]
    fn wrapper_mode_needs_its_environment_variable() {
        // Cargo sets the variable for this program alone, so it is absent here.
        assert_eq!(clippy_dir_if_wrapper(&["/usr/bin/rustc".into(), "-vV".into()]), None);
    }
}
