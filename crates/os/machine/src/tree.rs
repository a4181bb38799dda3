//! The machine's in-memory file system: directories, regular files, symbolic links and a few
//! devices, by absolute path. [`crate::files`] implements the system calls on it.
//!
//! Left out: hard links, access times and extended attributes.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Bound;
use std::rc::Rc;

use posix::path::{ancestors, parent};
use posix::{ByteString, Device, FileData, FsError, Kind, NOT_DIRECTORY, NOT_FOUND, Node, User};

/// Directories that every machine has.
const DIRECTORIES: &str = "/ /dev /etc /etc/default /etc/systemd /etc/systemd/system /home /mnt /opt /proc /root \
    /run /srv /tmp /usr /usr/bin /usr/lib /usr/local /usr/local/bin /usr/local/sbin /usr/sbin /var \
    /var/backups /var/lib /var/log /var/tmp";
/// As on Debian 12, these are links to the directories of the same name in `/usr`.
const USR_MERGED_DIRS: [&str; 3] = ["/bin", "/lib", "/sbin"];

pub(crate) const LINK_MODE: u32 = 0o777;

/// All nodes by absolute, normal path; parents always exist.
#[derive(Debug)]
pub(crate) struct FileTree {
    pub(crate) nodes: BTreeMap<ByteString, Node>,
}

/// A regular file with this content.
pub(crate) fn new_file(bytes: &[u8], now_us: u64) -> Kind {
    Kind::File(Rc::new(RefCell::new(FileData { bytes: bytes.to_vec(), modified_us: now_us })))
}

impl FileTree {
    /// A machine's files when it starts.
    pub(crate) fn new(now_us: u64) -> FileTree {
        let mut nodes = BTreeMap::new();
        let mut add = |path: &str, kind, mode| {
            nodes.insert(path.into(), Node { kind, owner: User::ROOT, mode, changed_us: now_us });
        };
        for path in DIRECTORIES.split_whitespace() {
            let mode = match path {
                "/tmp" | "/var/tmp" => 0o1777,
                "/root" => 0o700,
                "/proc" => 0o555,
                _ => 0o755,
            };
            add(path, Kind::Directory, mode);
        }
        for path in USR_MERGED_DIRS {
            add(path, Kind::Link(format!("usr{path}").as_str().into()), LINK_MODE);
        }
        let devices = [
            ("/dev/null", Device::Null),
            ("/dev/zero", Device::Zero),
            ("/dev/random", Device::Random),
            ("/dev/urandom", Device::Random),
            ("/dev/full", Device::Full),
        ];
        for (path, device) in devices {
            add(path, Kind::Device(device), 0o666);
        }
        FileTree { nodes }
    }

    /// Updates the modification time of the parent directory.
    pub(crate) fn touch_parent(&mut self, path: &[u8], now_us: u64) {
        if let Some(node) = self.nodes.get_mut(parent(path)) {
            node.changed_us = now_us;
        }
    }

    pub(crate) fn is_dir(&self, path: &[u8]) -> bool {
        matches!(self.nodes.get(path), Some(Node { kind: Kind::Directory, .. }))
    }

    pub(crate) fn node(&self, path: &[u8]) -> Result<&Node, FsError> {
        let file_above = |path| !self.is_dir(path) && self.nodes.contains_key(path);
        let why = || if ancestors(path).any(file_above) { NOT_DIRECTORY } else { NOT_FOUND };
        self.nodes.get(path).ok_or_else(why)
    }

    /// A directory's descendants in path order.
    pub(crate) fn descendants(&self, path: &[u8]) -> impl Iterator<Item = (&ByteString, &Node)> {
        let prefix = if path == b"/" { b"/".to_vec() } else { [path, b"/"].concat() };
        let from = (Bound::Excluded(prefix.as_slice()), Bound::Unbounded);
        let below = self.nodes.range::<[u8], _>(from);
        below.take_while(move |(path, _)| path.starts_with(&prefix))
    }

    /// Removes a directory's descendants and returns them.
    pub(crate) fn take_descendants(&mut self, path: &[u8]) -> Vec<(ByteString, Node)> {
        let paths: Vec<ByteString> = self.descendants(path).map(|(path, _)| path.clone()).collect();
        paths.iter().filter_map(|path| self.nodes.remove_entry(path)).collect()
    }
}
