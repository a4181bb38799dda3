//! The host's files as programs written in Go see them: whole files, and Go's error texts.

use std::rc::Rc;

use ::etcdctl::{FileKind, Files};
use posix::{
    ByteString, FsError, IS_DIRECTORY, Kernel, Kind, NOT_FOUND, Process, User, decode_lossless,
    encode_lossless, path,
};

const DIR_MODE: u32 = 0o700;
const PRIVATE_FILE_MODE: u32 = 0o600;

/// The files that a process can reach.
pub(crate) struct GoFiles {
    kernel: Rc<dyn Kernel>,
    cwd: ByteString,
    user: User,
}

impl GoFiles {
    pub(crate) fn for_process(process: &Process) -> GoFiles {
        let kernel = process.kernel.clone();
        let cwd = process.cwd.clone();
        GoFiles { kernel, cwd, user: process.user }
    }

    fn resolve_path(&self, name: &str) -> ByteString {
        self.kernel.absolute(&self.cwd, &decode_lossless(name))
    }
}

/// The text of a C library's error as Go prints it.
pub(crate) fn go_error(error: FsError) -> String {
    let mut chars = error.chars();
    chars.next().map(|first| first.to_lowercase().chain(chars).collect()).unwrap_or_default()
}

fn path_error(verb: &str, path: &str, error: FsError) -> String {
    format!("{verb} {path}: {}", go_error(error))
}

impl Files for GoFiles {
    fn stat(&self, path: &str) -> Result<FileKind, String> {
        match self.kernel.files().kind(&self.resolve_path(path)) {
            Ok(Kind::Directory) => Ok(FileKind::Directory),
            Ok(Kind::File(file)) => {
                Ok(FileKind::File { size_bytes: file.borrow().bytes.len() as u64 })
            }
            Ok(Kind::Device(_) | Kind::Link(_)) => Ok(FileKind::File { size_bytes: 0 }),
            Err(error) => Err(path_error("stat", path, error)),
        }
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, String> {
        let read = self.kernel.files().read(&self.resolve_path(path));
        read.map_err(|error| {
            path_error(if error == IS_DIRECTORY { "read" } else { "open" }, path, error)
        })
    }

    fn write_file(&self, path: &str, bytes: &[u8]) -> Result<(), String> {
        let written = self.kernel.files().write(&self.resolve_path(path), bytes, self.user);
        written.map_err(|error| path_error("open", path, error))
    }

    fn write_private_file(&self, path: &str, bytes: &[u8]) -> Result<(), String> {
        let files = self.kernel.files();
        let full = self.resolve_path(path);
        let is_new = !files.exists(&full);
        self.write_file(path, bytes)?;
        let closed = if is_new { files.set_mode(&full, PRIVATE_FILE_MODE) } else { Ok(()) };
        closed.map_err(|error| path_error("chmod", path, error))
    }

    fn check_writable(&self, path: &str) -> Result<(), String> {
        let access = self.kernel.access(&self.resolve_path(path), posix::WRITE);
        access.map_err(|error| path_error("open", path, error))
    }

    fn make_dirs(&self, path: &str) -> Result<(), String> {
        let files = self.kernel.files();
        let full = self.resolve_path(path);
        let mut new: Vec<&[u8]> = Vec::new();
        let mut dir: &[u8] = &full;
        while !files.exists(dir) && dir != b"/" {
            new.push(dir);
            dir = path::parent(dir);
        }
        let created = files.make_dirs(&full, self.user);
        created.map_err(|error| path_error("mkdir", path, error))?;
        // etcd's programs create directories with access for the owner only.
        let closed = new.into_iter().try_for_each(|dir| files.set_mode(dir, DIR_MODE));
        closed.map_err(|error| path_error("chmod", path, error))
    }

    fn list_dir(&self, path: &str) -> Result<Vec<String>, String> {
        let full = self.resolve_path(path);
        match self.kernel.list(&full) {
            Ok(names) => Ok(names.iter().map(|name| encode_lossless(name)).collect()),
            Err(posix::NOT_DIRECTORY) if self.kernel.exists(&full) => {
                Err(format!("readdirent {path}: not a directory"))
            }
            Err(error) => Err(path_error("open", path, error)),
        }
    }

    fn rename(&self, from: &str, to: &str) -> Result<(), String> {
        let moved = self.kernel.files().rename(&self.resolve_path(from), &self.resolve_path(to));
        moved.map_err(|error| format!("rename {from} {to}: {}", go_error(error)))
    }

    fn remove_all(&self, path: &str) -> Result<(), String> {
        match self.kernel.files().remove_all(&self.resolve_path(path)) {
            Ok(()) | Err(NOT_FOUND) => Ok(()),
            Err(error) => Err(path_error("unlinkat", path, error)),
        }
    }
}
