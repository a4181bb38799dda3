//! Durable changes of single files.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use transport::os::{go_error, path_error, private_file_options};

use super::segment::Segment;

/// File operations that are durable when they return, unless `--unsafe-no-fsync` is set.
#[derive(Clone, Copy)]
pub(crate) struct DurableFs {
    pub(super) syncs: bool,
}

/// A sibling of `path` with another ending. etcd ignores or removes files that end in `.tmp`.
pub(super) fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

impl DurableFs {
    pub(super) fn sync(self, file: &File) -> io::Result<()> {
        if self.syncs { file.sync_data() } else { Ok(()) }
    }

    /// Makes the creation, renaming or removal of `path` durable.
    pub(super) fn sync_parent(self, path: &Path) -> Result<(), String> {
        let Some(dir) = path.parent().filter(|_| self.syncs && cfg!(unix)) else { return Ok(()) };
        let dir = if dir.as_os_str().is_empty() { Path::new(".") } else { dir };
        File::open(dir)
            .and_then(|it| it.sync_all())
            .map_err(|error| path_error("sync", dir, &error))
    }

    /// Opens a WAL file and locks it as etcd does, so that no real etcd appends to it too.
    pub(super) fn open_segment(self, path: &Path, name: String) -> Result<Segment, String> {
        let opened = private_file_options().write(true).create(true).truncate(false).open(path);
        let file = opened.map_err(|error| path_error("open", path, &error))?;
        lock_range(&file)?;
        self.sync_parent(path)?;
        Segment::new(name, file).map_err(|error| path_error("seek", path, &error))
    }

    /// Replaces a file as a whole or not at all.
    pub(super) fn replace(self, path: &Path, bytes: &[u8]) -> Result<(), String> {
        let temporary = with_suffix(path, ".tmp");
        let opened =
            private_file_options().write(true).create(true).truncate(true).open(&temporary);
        let mut file = opened.map_err(|error| path_error("open", &temporary, &error))?;
        let written = file.write_all(bytes).and_then(|()| self.sync(&file));
        written.map_err(|error| path_error("write", &temporary, &error))?;
        self.rename(&temporary, path)
    }

    pub(super) fn rename(self, from: &Path, to: &Path) -> Result<(), String> {
        fs::rename(from, to).map_err(|error| {
            format!("rename {} {}: {}", from.display(), to.display(), go_error(&error))
        })?;
        self.sync_parent(to)
    }

    /// A file that is already gone is no error.
    pub(super) fn remove(self, path: &Path) -> Result<(), String> {
        match fs::remove_file(path) {
            Ok(()) => self.sync_parent(path),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            Err(error) => Err(path_error("remove", path, &error)),
        }
    }
}

/// On Linux etcd locks its WAL files with `fcntl`, which is independent of `flock`.
#[cfg(target_os = "linux")]
fn lock_range(file: &File) -> Result<(), String> {
    use nix::errno::Errno;
    use nix::fcntl::{FcntlArg, fcntl};
    use nix::libc;
    let whole =
        libc::flock { l_type: libc::F_WRLCK as _, l_whence: 0, l_start: 0, l_len: 0, l_pid: 0 };
    match fcntl(file, FcntlArg::F_OFD_SETLK(&whole)) {
        Err(Errno::EAGAIN | Errno::EACCES) => Err(LOCKED.into()),
        _ => Ok(()),
    }
}

#[cfg(not(target_os = "linux"))]
fn lock_range(file: &File) -> Result<(), String> {
    if transport::file_lock::try_lock(file) { Ok(()) } else { Err(LOCKED.into()) }
}

const LOCKED: &str = "fileutil: file already locked";
