//! Loads test data, and generates seeded cases.
//!
//! A test that needs an outside program or data is marked `#[ignore = "needs …"]`, and fails if it
//! is run without them. `cargo xtask test` runs it where they are present.

pub mod catalogue;
mod mutations;
mod sampling;
pub mod wandering;
mod xorshift;

use std::path::{Path, PathBuf};

pub use mutations::mutations;
pub use sampling::{
    SAMPLE_OFFSET_VARIABLE, SAMPLE_STEP_VARIABLE, daily_shares, sample, sampler, sampling_offset,
    sampling_step,
};
pub use xorshift::XorShift64;

/// Names the directory with other projects' test tables, which are not part of this repository.
/// The default is `../shared/external`, relative to the workspace root.
pub const EXTERNAL_VARIABLE: &str = "ETCD_LAB_EXTERNAL";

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

/// The files of this name that earlier versions wrote, in `tests/stored/FORMAT/COMMIT/`.
///
/// # Panics
/// If there is none.
pub fn stored_files(name: &str) -> Vec<PathBuf> {
    let entries = |dir: PathBuf| std::fs::read_dir(dir).into_iter().flatten().flatten();
    let commits = entries(workspace_path("tests/stored")).flat_map(|format| entries(format.path()));
    let mut files = Vec::from_iter(commits.map(|it| it.path().join(name)).filter(|it| it.exists()));
    assert!(!files.is_empty(), "tests/stored has no {name}");
    files.sort();
    files
}

/// The file of this name that the same commit wrote as `other`, in any format.
///
/// # Panics
/// If there is none.
pub fn stored_file_beside(other: &Path, name: &str) -> PathBuf {
    let commit = |file: &Path| Some(file.parent()?.file_name()?.to_owned());
    let found = stored_files(name).into_iter().find(|it| commit(it) == commit(other));
    found.unwrap_or_else(|| panic!("no {name} goes with {}", other.display()))
}

/// The directory of other projects' test tables, which may not exist.
pub fn external_dir() -> PathBuf {
    let dir = std::env::var_os(EXTERNAL_VARIABLE).map(PathBuf::from);
    dir.unwrap_or_else(|| workspace_path("../shared/external"))
}

/// The text of another project's test table.
///
/// # Panics
/// If the file cannot be read.
pub fn read_external(name: &str) -> String {
    let path = external_dir().join(name);
    std::fs::read_to_string(&path).unwrap_or_else(|error| {
        panic!("cannot read {} (set {EXTERNAL_VARIABLE}): {error}", path.display())
    })
}
