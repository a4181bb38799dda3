//! Loads test data, and reports tests that cannot make their comparison.
//!
//! Rust's test harness has no skipped state, and it hides the output of passing tests. [`skip`]
//! therefore writes past the harness, and `cargo xtask test` counts the test as skipped.

mod mutations;
pub mod wandering;
mod xorshift;

use std::fmt::Display;
use std::io::Write;
use std::path::{Path, PathBuf};

pub use mutations::mutations;
pub use xorshift::XorShift64;

/// Names the directory with other projects' test tables, which are not part of this repository.
/// The default is `../shared/external`, relative to the workspace root.
pub const EXTERNAL_VARIABLE: &str = "ETCD_LAB_EXTERNAL";

/// The start of the line that [`skip`] writes.
const SKIP_PREFIX: &str = "SKIPPED ";

/// Reports that the calling test leaves out all or part of its checks.
///
/// Call it on the test's own thread, which the harness names after the test.
pub fn skip(reason: impl Display) {
    let line = format_skip_line(std::thread::current().name().unwrap_or("unnamed test"), &reason);
    // `eprintln!` would be captured. One write keeps the lines of parallel tests apart.
    let _ = std::io::stderr().write_all(line.as_bytes());
}

fn format_skip_line(test: &str, reason: &dyn Display) -> String {
    format!("{SKIP_PREFIX}{test}: {}\n", reason.to_string().trim().replace('\n', " "))
}

/// The test name and the reason, if [`skip`] wrote this line.
pub fn parse_skip(line: &str) -> Option<(&str, &str)> {
    line.strip_prefix(SKIP_PREFIX)?.split_once(": ")
}

/// The absolute path of a file, given relative to the workspace root.
pub fn workspace_path(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..").join(path)
}

/// A recording of a real program, by its path under `tests/`.
///
/// # Panics
/// If the file cannot be read: recordings are part of the repository.
pub fn read_recording(name: &str) -> String {
    std::fs::read_to_string(workspace_path("tests").join(name))
        .unwrap_or_else(|error| panic!("cannot read tests/{name}: {error}"))
}

/// The path of another project's test table or directory. If it is absent, the test is skipped.
pub fn external_path(name: &str) -> Option<PathBuf> {
    let dir = std::env::var_os(EXTERNAL_VARIABLE).map(PathBuf::from);
    let path = dir.unwrap_or_else(|| workspace_path("../shared/external")).join(name);
    if path.exists() {
        return Some(path);
    }
    let set = name.split('/').next().unwrap_or(name);
    skip(format_args!("the external test tables `{set}` are missing (set {EXTERNAL_VARIABLE})"));
    None
}

/// The text of another project's test table. If it is absent, the test is skipped.
///
/// # Panics
/// If the file exists but cannot be read.
pub fn read_external(name: &str) -> Option<String> {
    let path = external_path(name)?;
    let text = std::fs::read_to_string(&path);
    Some(text.unwrap_or_else(|error| panic!("cannot read {}: {error}", path.display())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skip_is_one_line_with_the_test_and_the_reason() {
        let line = format_skip_line("real::put", &"no etcd: install it\nfirst\n");
        assert_eq!(line, "SKIPPED real::put: no etcd: install it first\n");
        assert_eq!(parse_skip(line.trim_end()), Some(("real::put", "no etcd: install it first")));
        assert_eq!(parse_skip("test real::put ... ok"), None);
    }
}
