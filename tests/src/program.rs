//! Runs the `etcd-lab` program, which `cargo build` has put beside the tests.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::browser::dist_dir;

/// The program, without arguments.
pub fn command() -> Command {
    let tests = std::env::current_exe().expect("the test has a path");
    let places = tests.ancestors().skip(1).take(2);
    let mut programs = places.flat_map(|dir| [dir.join("etcd-lab"), dir.join("debug/etcd-lab")]);
    Command::new(programs.find(|path| path.is_file()).expect("`cargo build` has built etcd-lab"))
}

/// A directory that `etcd-lab export` wrote. Dropping this value removes it.
pub struct ExportedSite {
    pub dir: PathBuf,
    _temporary: tempfile::TempDir,
}

/// Exports the built page. Paths in the options are relative to `cwd`.
pub fn export<'o>(cwd: &Path, options: impl Iterator<Item = &'o str>) -> ExportedSite {
    let temporary = tempfile::tempdir().expect("a temporary directory");
    let dir = temporary.path().to_owned();
    let page = std::path::absolute(dist_dir()).expect("a working directory");
    let mut export = command();
    export.arg("export").arg(&dir).arg("--page").arg(page).args(options).current_dir(cwd);
    let output = export.output().expect("it starts");
    assert!(output.status.success(), "{output:?}");
    ExportedSite { dir, _temporary: temporary }
}
