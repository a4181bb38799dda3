//! The context of a command: its flags, its arguments and the machine.

use cobra::pflag::FlagSet;
use posix::{Exit, FsError, Process};

use crate::failure::Outcome;

/// Where Kubernetes' files are.
pub(crate) const KUBERNETES_DIR: &str = "/etc/kubernetes";
pub(crate) const MANIFESTS_DIR: &str = "/etc/kubernetes/manifests";
pub(crate) const ADMIN_KUBECONFIG: &str = "/etc/kubernetes/admin.conf";

pub(crate) struct Context {
    pub(crate) process: Process,
    pub(crate) flags: FlagSet,
    /// The positional arguments.
    pub(crate) args: Vec<String>,
}

/// Lower-cases a C library error as Go does: `no such file or directory`.
pub(crate) fn go_error(error: FsError) -> String {
    let (first, rest) = error.split_at(error.len().min(1));
    first.to_lowercase() + rest
}

impl Context {
    pub(crate) async fn print(&self, text: impl AsRef<str>) -> Result<(), Exit> {
        self.process.print(text.as_ref()).await
    }

    /// Prints one line.
    pub(crate) async fn print_line(&self, text: impl AsRef<str>) -> Result<(), Exit> {
        self.print(format!("{}\n", text.as_ref())).await
    }

    /// Logs a warning in klog format.
    pub(crate) async fn warn(&self, place: &str, text: &str) -> Result<(), Exit> {
        let now_us = self.process.kernel.wall_us();
        let pid = self.process.proc.pid;
        self.process.eprint(golang::klog::format_line(now_us, pid, 'W', place, text)).await
    }

    /// Wall clock in seconds.
    pub(crate) fn now_s(&self) -> i64 {
        i64::try_from(self.process.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX)
    }

    /// Random bytes from the machine.
    pub(crate) fn random_bytes(&self, length: usize) -> Vec<u8> {
        let words = std::iter::repeat_with(|| self.process.kernel.random_u64().to_be_bytes());
        words.flatten().take(length).collect()
    }

    pub(crate) fn exists(&self, path: &str) -> bool {
        self.process.files().exists(&self.process.absolute_path(path))
    }

    /// A file's bytes. The error is Go's: `open /x: no such file or directory`.
    pub(crate) fn read_file(&self, path: &str) -> Result<Vec<u8>, String> {
        let bytes = self.process.files().read(&self.process.absolute_path(path));
        bytes.map_err(|error| format!("open {path}: {}", go_error(error)))
    }

    /// Writes a file, creating its parent directories.
    pub(crate) fn write_file(&self, path: &str, bytes: impl AsRef<[u8]>, mode: u32) -> Outcome {
        let files = self.process.files();
        let user = self.process.user;
        let path = self.process.absolute_path(path);
        let failed = |error| format!("open {path}: {}", go_error(error));
        files.make_dirs(posix::path::parent(&path), user).map_err(failed)?;
        files.write(&path, bytes.as_ref(), user).map_err(failed)?;
        files.set_mode(&path, mode).map_err(failed)?;
        Ok(())
    }

    /// Creates a directory and its parents.
    pub(crate) fn make_dir(&self, path: &str, mode: u32) -> Outcome {
        let files = self.process.files();
        let path = self.process.absolute_path(path);
        let created = files.make_dirs(&path, self.process.user);
        let created = created.and_then(|()| files.set_mode(&path, mode));
        Ok(created.map_err(|error| format!("mkdir {path}: {}", go_error(error)))?)
    }

    pub(crate) fn remove(&self, path: &str) -> Outcome {
        let path = self.process.absolute_path(path);
        let gone = self.process.files().remove_all(&path);
        gone.map_err(|error| format!("unlinkat {path}: {}", go_error(error)).into())
    }

    /// Runs another program to completion, discarding its output.
    pub(crate) async fn run_program(&self, words: &[&str]) -> i32 {
        let mut child = self.process.child(words.iter().copied());
        child.io = child.io.with_fd(1, posix::Fd::Null).with_fd(2, posix::Fd::Null);
        child.run().await.status()
    }
}
