//! Helpers for tests that run the program.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The program with these arguments and an empty standard input.
pub(crate) fn etcd_lab(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_etcd-lab"));
    command.args(args).stdin(Stdio::null());
    command
}

/// Runs a command and returns its exit status, standard output and standard error.
pub(crate) fn run(command: &mut Command) -> (i32, String, String) {
    let output = command.output().expect("the program starts");
    let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
    (output.status.code().expect("an exit status"), text(&output.stdout), text(&output.stderr))
}

/// Runs the program with arguments that are separated by spaces.
pub(crate) fn run_line(line: &str) -> (i32, String, String) {
    run(&mut etcd_lab(&line.split_whitespace().collect::<Vec<_>>()))
}

/// Exit status and standard output of checking a directory.
pub(crate) fn check_lessons(dir: &Path, words: &[&str]) -> (i32, String) {
    let (code, text, _) = run(etcd_lab(&["lessons", "check"]).args(words).arg(dir));
    (code, text)
}

pub(crate) fn lessons_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3).expect("the root").join("lessons")
}

/// An empty directory that is removed when this value is dropped.
pub(crate) struct TempDir(
    pub(crate) PathBuf,
    #[expect(dead_code, reason = "it is only dropped")] tempfile::TempDir,
);

impl TempDir {
    pub(crate) fn new(name: &str) -> TempDir {
        let dir = tempfile::TempDir::with_prefix(name).expect("a temporary directory");
        TempDir(dir.path().to_owned(), dir)
    }

    pub(crate) fn write(&self, name: &str, contents: impl AsRef<[u8]>) {
        std::fs::write(self.0.join(name), contents).expect("the file can be written");
    }

    pub(crate) fn read(&self, name: &str) -> Vec<u8> {
        std::fs::read(self.0.join(name)).expect(name)
    }
}
