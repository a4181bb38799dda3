//! The file system interface for programs: nodes, ownership, permissions and operations.

use std::cell::RefCell;
use std::rc::Rc;

use crate::bytes::ByteString;
use crate::path::ancestors;
use crate::user::User;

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
    /// A symbolic link with its unresolved target. Only [`Files::descendants`] and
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
/// `/dev/tty` where there is no terminal.
/// A member's file in a data directory that the process has not waited for ([`crate::DataDirs`]).
pub const STALE: FsError = "Stale file handle";
pub const NO_DEVICE: FsError = "No such device or address";

/// The files of a machine, as far as its user may see and change them. All paths are absolute and normal
/// ([`crate::path::normalise`]).
pub trait Files {
    fn node(&self, path: &[u8]) -> Result<Node, FsError>;

    /// Checks for all of [`READ`], [`WRITE`] and [`EXECUTE`] in `access`, like `access(2)`.
    fn access(&self, path: &[u8], access: u32) -> Result<(), FsError>;

    /// Everything below a directory, in order of paths.
    fn descendants(&self, path: &[u8]) -> Vec<(ByteString, Node)>;

    /// Names in a directory, in byte order.
    fn list(&self, path: &[u8]) -> Vec<ByteString>;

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
    fn symlink_node(&self, path: &[u8]) -> Option<Node>;

    /// Makes a symbolic link.
    fn make_symlink(&self, path: &[u8], target: &[u8], creator: User) -> Result<(), FsError>;

    /// Sets the owner and the group. A link in the last component is not followed.
    fn set_owner(&self, path: &[u8], owner: User) -> Result<(), FsError>;

    /// Removes a file or link. Links are not followed.
    fn remove_file(&self, path: &[u8]) -> Result<(), FsError>;

    /// Removes an empty directory.
    fn remove_dir(&self, path: &[u8]) -> Result<(), FsError>;

    /// Removes a path and everything below.
    fn remove_all(&self, path: &[u8]) -> Result<(), FsError>;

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
