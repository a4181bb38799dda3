//! Files as programs see them: what a path names, whose it is, and what can be done there.

use std::cell::RefCell;
use std::rc::Rc;

use crate::bytes::ByteString;
use crate::path::ancestors;
use crate::user::User;

/// Contents of a regular file; open handles share them with the tree, so a removed file lives on
/// as long as someone has it open.
pub type FileRef = Rc<RefCell<FileData>>;

#[derive(Debug, Default)]
pub struct FileData {
    pub bytes: Vec<u8>,
    /// Wall clock, microseconds since 1970.
    pub modified_us: u64,
}

/// What a path names.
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

    /// Whether that user may read, write or run it, or search it, if it is a directory: 4, 2 or 1.
    pub fn lets(&self, user: User, access: u32) -> bool {
        let is_directory = matches!(self.kind, Kind::Directory);
        match user {
            User::ROOT => access != RUN || is_directory || self.mode & 0o111 != 0,
            user if user == self.owner => self.mode >> 6 & access == access,
            _ => self.mode & access == access,
        }
    }

    /// In bytes, as `stat` tells it.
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
pub const RUN: u32 = 1;

#[derive(Clone, Debug)]
pub enum Kind {
    Directory,
    File(FileRef),
    Device(Device),
    /// Where it leads, as written. Only who looks at a folder's names sees links ([`Files::below`],
    /// [`Files::link`]); everybody else is led on.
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
/// What only an owner may do.
pub const NOT_PERMITTED: FsError = "Operation not permitted";
pub const TOO_MANY_LINKS: FsError = "Too many levels of symbolic links";
/// `/dev/tty` where there is no terminal.
pub const NO_DEVICE: FsError = "No such device or address";

/// The files of a machine, as far as its user may see and change them. All paths are absolute and normal
/// ([`crate::path::normal`]).
pub trait Files {
    fn node(&self, path: &[u8]) -> Result<Node, FsError>;

    /// Everything below a directory, in order of paths.
    fn below(&self, path: &[u8]) -> Vec<(ByteString, Node)>;

    /// Names in a directory, in byte order.
    fn list(&self, path: &[u8]) -> Vec<ByteString>;

    /// Checks that so many more bytes fit.
    fn room_for(&self, more: usize) -> Result<(), FsError>;

    /// A regular file or device for writing; a missing file is made, and its maker owns it.
    fn create(&self, path: &[u8], maker: User) -> Result<Kind, FsError>;

    /// Makes a file of these bytes, or gives them to the one there is.
    fn write(&self, path: &[u8], bytes: &[u8], maker: User) -> Result<(), FsError>;

    fn make_dir(&self, path: &[u8], maker: User) -> Result<(), FsError>;

    /// Sets when a path was changed last, microseconds since 1970.
    fn set_time(&self, path: &[u8], modified_us: u64) -> Result<(), FsError>;

    fn set_mode(&self, path: &[u8], mode: u32) -> Result<(), FsError>;

    /// Where a path leads in the end, be there something or not.
    fn real(&self, path: &[u8]) -> Result<ByteString, FsError>;

    /// The link of that name itself, if it is one.
    fn link(&self, path: &[u8]) -> Option<Node>;

    /// Makes a symbolic link.
    fn make_link(&self, path: &[u8], target: &[u8], maker: User) -> Result<(), FsError>;

    fn set_owner(&self, path: &[u8], owner: User) -> Result<(), FsError>;

    /// Removes a file, or a link and not what it leads to.
    fn remove_file(&self, path: &[u8]) -> Result<(), FsError>;

    /// Removes an empty directory.
    fn remove_dir(&self, path: &[u8]) -> Result<(), FsError>;

    /// Removes a path and everything below.
    fn remove_all(&self, path: &[u8]) -> Result<(), FsError>;

    /// Moves a path and everything below; a file in the way is replaced.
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

    /// What can be read there.
    fn readable(&self, path: &[u8]) -> Result<Kind, FsError>;

    fn read(&self, path: &[u8]) -> Result<Vec<u8>, FsError> {
        match self.readable(path)? {
            Kind::Directory => Err(IS_DIRECTORY),
            Kind::File(file) => Ok(file.borrow().bytes.clone()),
            Kind::Device(_) | Kind::Link(_) => Ok(Vec::new()),
        }
    }

    /// Makes a directory and its parents.
    fn make_dirs(&self, path: &[u8], maker: User) -> Result<(), FsError> {
        let mut missing: Vec<&[u8]> = ancestors(path).filter(|path| !self.exists(path)).collect();
        missing.reverse();
        for dir in missing {
            self.make_dir(dir, maker)?;
        }
        match self.kind(path) {
            Ok(Kind::Directory) => Ok(()),
            Ok(_) => Err(EXISTS),
            Err(_) => self.make_dir(path, maker),
        }
    }
}
