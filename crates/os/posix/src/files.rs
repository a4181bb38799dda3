//! The file system interface for programs: nodes, ownership, permissions and operations.

use std::cell::RefCell;
use std::rc::Rc;

use crate::bytes::ByteString;
use crate::path::{ancestors, join, normalise};
use crate::user::User;
use crate::walk::{Visit, Walk};

/// Contents of a regular file. Open handles share them with the tree, so a removed file stays
/// readable until its last handle is closed.
pub type FileRef = Rc<RefCell<FileData>>;

#[derive(Debug, Default)]
pub struct FileData {
    pub bytes: Vec<u8>,
    /// Wall clock, microseconds since 1970.
    pub modified_us: u64,
}

/// A file, directory, device or link, with its metadata.
#[derive(Clone, Debug)]
pub struct Node {
    pub kind: Kind,
    pub owner: User,
    /// Permissions, such as 0o644.
    pub mode: u32,
    /// When something was made or removed in a directory, microseconds since 1970. A file keeps its own
    /// time ([`Node::modified_us`]).
    pub changed_us: u64,
}

impl Node {
    /// Wall clock of the last change, microseconds since 1970.
    pub fn modified_us(&self) -> u64 {
        match &self.kind {
            Kind::File(file) => file.borrow().modified_us,
            _ => self.changed_us,
        }
    }

    /// Whether the mode gives `user`, who is also in `groups`, all of [`READ`], [`WRITE`] and
    /// [`EXECUTE`] in `access`. Programs use [`Files::access`].
    pub fn permits(&self, user: User, groups: &[u32], access: u32) -> bool {
        let is_directory = matches!(self.kind, Kind::Directory);
        if user.is_root() {
            return access & EXECUTE == 0 || is_directory || self.mode & 0o111 != 0;
        }
        let is_in_group = user.group == self.owner.group || groups.contains(&self.owner.group);
        let shift = if user.id == self.owner.id { 6 } else { 3 * u32::from(is_in_group) };
        self.mode >> shift & access == access
    }

    /// Size in bytes, as `stat` reports it.
    pub fn size(&self) -> usize {
        match &self.kind {
            Kind::File(file) => file.borrow().bytes.len(),
            Kind::Directory => 4096,
            Kind::Device(_) => 0,
            Kind::Link(target) => target.len(),
        }
    }
}

pub const READ: u32 = 4;
pub const WRITE: u32 = 2;
pub const EXECUTE: u32 = 1;

#[derive(Clone, Debug)]
pub enum Kind {
    Directory,
    File(FileRef),
    Device(Device),
    /// A symbolic link with its unresolved target. Only [`Files::own_node`] and
    /// [`Files::symlink_node`] return links; the other methods follow them.
    Link(ByteString),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Device {
    Null,
    Zero,
    Random,
    /// Nothing can be written to it.
    Full,
}

/// The C library's message, such as `No such file or directory`.
pub type FsError = &'static str;

pub const NOT_FOUND: FsError = "No such file or directory";
pub const IS_DIRECTORY: FsError = "Is a directory";
pub const NOT_DIRECTORY: FsError = "Not a directory";
pub const EXISTS: FsError = "File exists";
pub const NOT_EMPTY: FsError = "Directory not empty";
pub const NO_SPACE: FsError = "No space left on device";
pub const DENIED: FsError = "Permission denied";
pub const READ_ONLY: FsError = "Read-only file system";
/// The operation is reserved for the owner.
pub const NOT_PERMITTED: FsError = "Operation not permitted";
pub const TOO_MANY_LINKS: FsError = "Too many levels of symbolic links";
/// A mount point cannot be removed or renamed.
pub const BUSY: FsError = "Device or resource busy";
/// The file of a running program cannot be written.
pub const TEXT_BUSY: FsError = "Text file busy";
pub const BAD_FORMAT: FsError = "Exec format error";
pub const NO_SUCH_PROCESS: FsError = "No such process";
/// A member's file in a data directory that the process has not waited for ([`crate::DataDirs`]).
pub const STALE: FsError = "Stale file handle";
/// `/dev/tty` where there is no terminal.
pub const NO_DEVICE: FsError = "No such device or address";

/// The files of a machine, as far as its user may see and change them. All paths are absolute and normal
/// ([`crate::path::normalise`]).
pub trait Files {
    fn node(&self, path: &[u8]) -> Result<Node, FsError>;

    /// Checks for all of [`READ`], [`WRITE`] and [`EXECUTE`] in `access`, like `access(2)`.
    fn access(&self, path: &[u8], access: u32) -> Result<(), FsError>;

    /// Like [`Files::node`], but a link in the last component is not followed.
    fn own_node(&self, path: &[u8]) -> Result<Node, FsError>;

    /// Names in a directory, in byte order. [`Walk`] descends.
    fn list(&self, path: &[u8]) -> Result<Vec<ByteString>, FsError>;

    /// Checks that there is space for `more` bytes.
    fn check_space(&self, more: usize) -> Result<(), FsError>;

    /// Reports a write through an open descriptor.
    fn mark_written(&self, file: &FileRef);

    /// Opens a regular file or device for writing. A missing file is created, owned by `creator`.
    fn create(&self, path: &[u8], creator: User) -> Result<Kind, FsError>;

    /// Creates a file with these bytes, or overwrites the existing one.
    fn write(&self, path: &[u8], bytes: &[u8], creator: User) -> Result<(), FsError>;

    fn make_dir(&self, path: &[u8], creator: User) -> Result<(), FsError>;

    /// Sets when a path was changed last, microseconds since 1970.
    fn set_mtime(&self, path: &[u8], modified_us: u64) -> Result<(), FsError>;

    fn set_mode(&self, path: &[u8], mode: u32) -> Result<(), FsError>;

    /// Resolves symbolic links. The target need not exist.
    fn real_path(&self, path: &[u8]) -> Result<ByteString, FsError>;

    /// The symbolic link at `path`, if there is one, without following it.
    fn symlink_node(&self, path: &[u8]) -> Option<Node> {
        self.own_node(path).ok().filter(|node| matches!(node.kind, Kind::Link(_)))
    }

    /// Makes a symbolic link.
    fn make_symlink(&self, path: &[u8], target: &[u8], creator: User) -> Result<(), FsError>;

    /// Sets the owner and the group. A link in the last component is not followed.
    fn set_owner(&self, path: &[u8], owner: User) -> Result<(), FsError>;

    /// Removes a file or link. Links are not followed.
    fn remove_file(&self, path: &[u8]) -> Result<(), FsError>;

    /// Removes an empty directory.
    fn remove_dir(&self, path: &[u8]) -> Result<(), FsError>;

    /// Moves a path and everything below. A file or an empty directory in the way is replaced.
    fn rename(&self, from: &[u8], to: &[u8]) -> Result<(), FsError>;

    fn kind(&self, path: &[u8]) -> Result<Kind, FsError> {
        self.node(path).map(|node| node.kind)
    }

    fn is_dir(&self, path: &[u8]) -> bool {
        matches!(self.kind(path), Ok(Kind::Directory))
    }

    fn exists(&self, path: &[u8]) -> bool {
        self.node(path).is_ok()
    }

    /// Checks that a directory can become the working directory, like `chdir(2)`.
    fn enter(&self, path: &[u8]) -> Result<(), FsError> {
        match self.kind(path)? {
            Kind::Directory => self.access(path, EXECUTE),
            _ => Err(NOT_DIRECTORY),
        }
    }

    /// Makes a path absolute as the kernel does. `..` after a link leads to the target's parent.
    /// Where `..`, a final `.` or a final slash lacks its directory, the result is a path below that
    /// place, so that every use of it fails with the kernel's error.
    fn absolute(&self, cwd: &[u8], name: &[u8]) -> ByteString {
        let parts = || name.split(|byte| *byte == b'/');
        let is_closed = |dir: &[u8]| self.enter(dir).is_err_and(|error| error != STALE);
        let mut at = ByteString::from(if name.starts_with(b"/") { b"/" } else { cwd });
        if parts().all(|part| part != b"..") {
            at = normalise(cwd, name);
        } else {
            for part in parts() {
                at = match part {
                    b".." if is_closed(&at) => return join(at, part),
                    b".." => normalise(&self.real_path(&at).unwrap_or(at), part),
                    _ => normalise(&at, part),
                };
            }
        }
        let lacks_dir = name.ends_with(b"/.") && is_closed(&at)
            || name.ends_with(b"/") && self.exists(&at) && !self.is_dir(&at);
        if lacks_dir { join(at, ".") } else { at }
    }

    /// Opens a path for reading.
    fn open_for_read(&self, path: &[u8]) -> Result<Kind, FsError>;

    fn read(&self, path: &[u8]) -> Result<Vec<u8>, FsError> {
        match self.open_for_read(path)? {
            Kind::Directory => Err(IS_DIRECTORY),
            Kind::File(file) => Ok(file.borrow().bytes.clone()),
            Kind::Device(_) | Kind::Link(_) => Ok(Vec::new()),
        }
    }

    /// Makes a directory and its parents.
    fn make_dirs(&self, path: &[u8], creator: User) -> Result<(), FsError> {
        let mut missing: Vec<&[u8]> = ancestors(path).filter(|path| !self.exists(path)).collect();
        missing.reverse();
        for dir in missing {
            self.make_dir(dir, creator)?;
        }
        match self.kind(path) {
            Ok(Kind::Directory) => Ok(()),
            Ok(_) => Err(EXISTS),
            Err(_) => self.make_dir(path, creator),
        }
    }
}

impl dyn Files + '_ {
    /// Removes a path and as much as possible below it. Returns the first error.
    pub fn remove_all(&self, path: &[u8]) -> Result<(), FsError> {
        let removed = Walk::new(self, path, false).map(|entry| match entry.visit {
            Visit::Node(Node { kind: Kind::Directory, .. }) => Ok(()),
            Visit::Node(_) => self.remove_file(&entry.path),
            Visit::DirEnd(_) => self.remove_dir(&entry.path),
            Visit::Unreadable(error) => self.remove_dir(&entry.path).map_err(|_| error),
            Visit::Inaccessible(error) => Err(error),
        });
        removed.collect::<Vec<_>>().into_iter().collect()
    }
}
