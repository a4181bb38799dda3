//! Process attributes that children inherit and that the kernel enforces: the umask, supplementary
//! groups, and the effects of mount and network namespaces.

use crate::bytes::ByteString;
use crate::path::is_within;

/// The attributes of a [`crate::Kernel`] view.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attributes {
    /// Permission bits that new files and directories do not get.
    pub umask: u32,
    /// Supplementary group IDs. [`crate::Kernel::as_user`] sets them from `/etc/group`.
    pub groups: Vec<u32>,
    /// Absolute paths as the process sees them, each with the access to everything at or below it.
    /// The longest matching path applies, to root as well.
    pub restrictions: Vec<(ByteString, Access)>,
    /// The process has its own loopback and cannot bind the machine's address, like a pod without
    /// `hostNetwork`. It can call other addresses, but nothing can call it.
    pub has_private_network: bool,
}

/// How a part of the file system is mounted for a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    ReadWrite,
    /// Changes fail with `Read-only file system`.
    ReadOnly,
    /// Everything fails with `Permission denied`.
    Inaccessible,
}

impl Default for Attributes {
    fn default() -> Self {
        let groups = Vec::new();
        let restrictions = Vec::new();
        Attributes { umask: 0o022, groups, restrictions, has_private_network: false }
    }
}

impl Attributes {
    /// The access that the restrictions allow to a path.
    pub fn access(&self, path: &[u8]) -> Access {
        let matching = self.restrictions.iter().filter(|(top, _)| is_within(path, top));
        matching.max_by_key(|(top, _)| top.len()).map_or(Access::ReadWrite, |(_, access)| *access)
    }
}
