//! The machine's in-memory file system: directories, regular files, symbolic links and a few
//! devices.
//!
//! Owners and modes are enforced for all users except root. Links are followed in every path
//! component. Containers see a subtree ([`posix::Root`]). Left out: supplementary groups and hard
//! links.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Bound;
use std::rc::Rc;

use posix::path::{ancestors, parent};
use posix::{
    ByteString, DENIED, Device, EXISTS, FileData, Files, FsError, IS_DIRECTORY, Kernel, Kind,
    NO_SPACE, NOT_DIRECTORY, NOT_EMPTY, NOT_FOUND, NOT_PERMITTED, Node, READ, RUN, TOO_MANY_LINKS,
    Time, User, WRITE, path,
};

use crate::Machine;

/// Largest sum of file sizes.
const CAPACITY_BYTES: usize = 64 << 20;

/// Modes of new nodes, with the default umask.
const DIRECTORY_MODE: u32 = 0o755;
const FILE_MODE: u32 = 0o644;
const DEVICE_MODE: u32 = 0o666;
/// Directories that every machine has.
const DIRECTORIES: &str = "/ /dev /etc /etc/systemd /etc/systemd/system /home /mnt /opt /root /run /srv /tmp /usr /usr/bin /usr/local /usr/local/bin \
                       /usr/local/sbin /usr/sbin /var /var/lib /var/log /var/tmp";
/// `/tmp` is world-writable and sticky.
const TMP_MODE: u32 = 0o1777;
const LINK_MODE: u32 = 0o777;
const ROOT_HOME_MODE: u32 = 0o700;
const STICKY: u32 = 0o1000;

/// All nodes by absolute, normal path; parents always exist.
#[derive(Debug)]
pub(crate) struct Tree {
    nodes: BTreeMap<ByteString, Node>,
    /// Whether a link has been created. Most machines have none and skip link resolution.
    has_links: bool,
}

/// Maximum number of links followed in one path.
const LINKS_MAX: u32 = 40;

fn directory(owner: User, now_us: u64) -> Node {
    Node { kind: Kind::Directory, owner, mode: DIRECTORY_MODE, changed_us: now_us }
}

fn file(bytes: &[u8], owner: User, now_us: u64) -> Node {
    let data = FileData { bytes: bytes.to_vec(), modified_us: now_us };
    Node {
        kind: Kind::File(Rc::new(RefCell::new(data))),
        owner,
        mode: FILE_MODE,
        changed_us: now_us,
    }
}

fn device(device: Device, now_us: u64) -> Node {
    Node { kind: Kind::Device(device), owner: User::ROOT, mode: DEVICE_MODE, changed_us: now_us }
}

impl Tree {
    /// A machine's files when it starts.
    pub(crate) fn new(now_us: u64) -> Tree {
        let mut nodes = BTreeMap::new();
        for path in DIRECTORIES.split_whitespace() {
            nodes.insert(path.into(), directory(User::ROOT, now_us));
        }
        let devices = [
            ("/dev/null", Device::Null),
            ("/dev/zero", Device::Zero),
            ("/dev/random", Device::Random),
            ("/dev/urandom", Device::Random),
            ("/dev/full", Device::Full),
        ];
        for (path, kind) in devices {
            nodes.insert(path.into(), device(kind, now_us));
        }
        for (path, mode) in [("/tmp", TMP_MODE), ("/root", ROOT_HOME_MODE)] {
            nodes.entry(path.into()).and_modify(|node: &mut Node| node.mode = mode);
        }
        Tree { nodes, has_links: false }
    }

    /// Updates the modification time of the parent directory.
    fn changed(&mut self, path: &[u8], now_us: u64) {
        if let Some(node) = self.nodes.get_mut(parent(path)) {
            node.changed_us = now_us;
        }
    }

    /// Resolves links in a path. The last component is resolved only if `follows` is set.
    fn real(&self, path: &[u8], follows: bool) -> Result<ByteString, FsError> {
        let mut path = ByteString::from(path);
        for _ in 0..LINKS_MAX {
            if !self.has_links {
                return Ok(path);
            }
            let link = |part: &[u8]| match self.nodes.get(part).map(|node| &node.kind) {
                Some(Kind::Link(target)) => Some((part.to_vec(), target)),
                _ => None,
            };
            // Resolve the outermost link first.
            let parts = ancestors(&path).chain(follows.then_some(&path[..]));
            let first = parts.filter_map(link).min_by_key(|(part, _)| part.len());
            let Some((link, target)) = first else { return Ok(path) };
            let target = path::normal(parent(&link), target);
            path = path::normal(b"/", [&target[..], b"/", &path[link.len()..]].concat());
        }
        Err(TOO_MANY_LINKS)
    }

    fn is_dir(&self, path: &[u8]) -> bool {
        matches!(self.nodes.get(path), Some(Node { kind: Kind::Directory, .. }))
    }

    fn node(&self, path: &[u8]) -> Result<&Node, FsError> {
        let file_above = |path| !self.is_dir(path) && self.nodes.contains_key(path);
        let why = || if ancestors(path).any(file_above) { NOT_DIRECTORY } else { NOT_FOUND };
        self.nodes.get(path).ok_or_else(why)
    }

    /// Checks that `user` has search permission on every directory above `path`.
    fn check_search(&self, path: &[u8], user: User) -> Result<(), FsError> {
        let bars = |node: &Node| !node.lets(user, RUN);
        match user != User::ROOT
            && ancestors(path).filter_map(|path| self.nodes.get(path)).any(bars)
        {
            true => Err(DENIED),
            false => Ok(()),
        }
    }

    /// Whether that user may make, remove or rename something at a path.
    fn changeable(&self, path: &[u8], user: User) -> Result<(), FsError> {
        self.check_search(path, user)?;
        let folder = self.nodes.get(parent(path));
        let is_mine = |node: Option<&Node>| node.is_none_or(|node| node.owner == user);
        match folder {
            Some(folder) if user != User::ROOT => {
                // In a sticky directory, users cannot remove each other's files.
                let is_kept = folder.mode & STICKY != 0
                    && !is_mine(self.nodes.get(path))
                    && folder.owner != user;
                if !folder.lets(user, WRITE) {
                    Err(DENIED)
                } else if is_kept {
                    Err(NOT_PERMITTED)
                } else {
                    Ok(())
                }
            }
            _ => Ok(()),
        }
    }

    /// The node for modification, if `user` is its owner or root.
    fn owned(&mut self, path: &[u8], user: User) -> Result<&mut Node, FsError> {
        self.check_search(path, user)?;
        self.node(path)?;
        match self.nodes.get_mut(path) {
            Some(node) if user == User::ROOT || node.owner == user => Ok(node),
            _ => Err(NOT_PERMITTED),
        }
    }

    /// The common path prefix of a directory's descendants, and the descendants in path order.
    fn below(&self, path: &[u8]) -> (Vec<u8>, impl Iterator<Item = (&ByteString, &Node)>) {
        let prefix = below_prefix(path);
        let from = (Bound::Included(prefix.as_slice()), Bound::Unbounded);
        let below = self.nodes.range::<[u8], _>(from);
        let inside = prefix.clone();
        (prefix, below.take_while(move |(path, _)| path.starts_with(&inside)))
    }
}

/// The common path prefix of a directory's descendants.
fn below_prefix(path: &[u8]) -> Vec<u8> {
    if path == b"/" { b"/".to_vec() } else { [path, b"/"].concat() }
}

fn node_bytes(node: &Node) -> usize {
    if let Kind::File(file) = &node.kind { file.borrow().bytes.len() } else { 0 }
}

impl Machine {
    /// Resolves a path without following a link in its last component.
    fn at(&self, path: &[u8]) -> Result<ByteString, FsError> {
        self.parts.tree.borrow().real(&self.outside(path), false)
    }

    /// Resolves a path, following all links.
    fn place(&self, path: &[u8]) -> Result<ByteString, FsError> {
        self.parts.tree.borrow().real(&self.outside(path), true)
    }

    /// Translates a container path to the machine's path.
    pub(crate) fn outside(&self, path: &[u8]) -> ByteString {
        self.root.as_ref().map_or_else(|| path.into(), |root| root.outside(path))
    }

    fn wall_now_us(&self) -> u64 {
        self.epoch_us() + self.clock().now_us()
    }

    /// Writes a file without checking for free space. Its directory must exist.
    pub(crate) fn replace(&self, path: &[u8], bytes: &[u8], owner: User) {
        let node = file(bytes, owner, self.wall_now_us());
        self.parts.tree.borrow_mut().nodes.insert(path.into(), node);
    }
}

impl Files for Machine {
    fn real(&self, path: &[u8]) -> Result<ByteString, FsError> {
        let place = self.place(path)?;
        Ok(self.root.as_ref().map_or_else(|| place.clone(), |root| root.inside(&place)))
    }

    fn node(&self, path: &[u8]) -> Result<Node, FsError> {
        let path: &[u8] = &self.place(path)?;
        let tree = self.parts.tree.borrow();
        tree.check_search(path, self.user())?;
        tree.node(path).cloned()
    }

    fn below(&self, path: &[u8]) -> Vec<(ByteString, Node)> {
        let Ok(real) = self.place(path) else { return Vec::new() };
        let tree = self.parts.tree.borrow();
        let (_, below) = tree.below(&real);
        let may = |path: &ByteString| tree.check_search(path, self.user()).is_ok();
        let below = below.filter(|(inner, _)| may(inner));
        // Report paths under the name that the caller used for the directory.
        let named = |inner: &ByteString| ByteString::from([path, &inner[real.len()..]].concat());
        below.map(|(inner, node)| (named(inner), node.clone())).collect()
    }

    fn list(&self, path: &[u8]) -> Vec<ByteString> {
        let Ok(real) = self.place(path) else { return Vec::new() };
        let path: &[u8] = &real;
        let tree = self.parts.tree.borrow();
        if !tree.nodes.get(path).is_some_and(|node| node.lets(self.user(), READ)) {
            return Vec::new();
        }
        let (prefix, below) = tree.below(path);
        let names = below.map(|(path, _)| &path[prefix.len()..]);
        names.filter(|name| !name.is_empty() && !name.contains(&b'/')).map(Into::into).collect()
    }

    fn room_for(&self, more: usize) -> Result<(), FsError> {
        let used: usize = self.parts.tree.borrow().nodes.values().map(node_bytes).sum();
        if used + more > CAPACITY_BYTES { Err(NO_SPACE) } else { Ok(()) }
    }

    fn readable(&self, path: &[u8]) -> Result<Kind, FsError> {
        let node = self.node(path)?;
        if node.lets(self.user(), READ) { Ok(node.kind) } else { Err(DENIED) }
    }

    fn create(&self, path: &[u8], maker: User) -> Result<Kind, FsError> {
        let path: &[u8] = &self.place(path)?;
        let mut tree = self.parts.tree.borrow_mut();
        tree.check_search(path, self.user())?;
        match tree.node(path) {
            Ok(Node { kind: Kind::Directory, .. }) => Err(IS_DIRECTORY),
            Ok(node) if !node.lets(self.user(), WRITE) => Err(DENIED),
            Ok(node) => Ok(node.kind.clone()),
            Err(NOT_FOUND) if tree.is_dir(parent(path)) => {
                tree.changeable(path, self.user())?;
                let node = file(&[], maker, self.wall_now_us());
                let kind = node.kind.clone();
                tree.nodes.insert(path.into(), node);
                tree.changed(path, self.wall_now_us());
                Ok(kind)
            }
            Err(error) => Err(error),
        }
    }

    fn write(&self, path: &[u8], bytes: &[u8], maker: User) -> Result<(), FsError> {
        if let Kind::File(file) = self.create(path, maker)? {
            self.room_for(bytes.len())?;
            let mut file = file.borrow_mut();
            file.bytes = bytes.to_vec();
            file.modified_us = self.wall_now_us();
        }
        Ok(())
    }

    fn make_dir(&self, path: &[u8], maker: User) -> Result<(), FsError> {
        let path: &[u8] = &self.at(path)?;
        let mut tree = self.parts.tree.borrow_mut();
        tree.check_search(path, self.user())?;
        match tree.node(path) {
            Ok(_) => Err(EXISTS),
            Err(NOT_FOUND) if tree.is_dir(parent(path)) => {
                tree.changeable(path, self.user())?;
                tree.nodes.insert(path.into(), directory(maker, self.wall_now_us()));
                tree.changed(path, self.wall_now_us());
                Ok(())
            }
            Err(error) => Err(error),
        }
    }

    fn set_time(&self, path: &[u8], modified_us: u64) -> Result<(), FsError> {
        let path: &[u8] = &self.place(path)?;
        let mut tree = self.parts.tree.borrow_mut();
        let node = tree.owned(path, self.user())?;
        node.changed_us = modified_us;
        if let Kind::File(file) = &node.kind {
            file.borrow_mut().modified_us = modified_us;
        }
        Ok(())
    }

    fn set_mode(&self, path: &[u8], mode: u32) -> Result<(), FsError> {
        let path: &[u8] = &self.place(path)?;
        self.parts.tree.borrow_mut().owned(path, self.user())?.mode = mode;
        Ok(())
    }

    fn link(&self, path: &[u8]) -> Option<Node> {
        let path = self.at(path).ok()?;
        let node = self.parts.tree.borrow().node(&path).ok()?.clone();
        matches!(node.kind, Kind::Link(_)).then_some(node)
    }

    fn make_link(&self, path: &[u8], target: &[u8], maker: User) -> Result<(), FsError> {
        let path: &[u8] = &self.at(path)?;
        let mut tree = self.parts.tree.borrow_mut();
        match tree.node(path) {
            Ok(_) => return Err(EXISTS),
            Err(NOT_FOUND) if tree.is_dir(parent(path)) => {}
            Err(error) => return Err(error),
        }
        tree.changeable(path, self.user())?;
        let (kind, changed_us) = (Kind::Link(target.into()), self.wall_now_us());
        tree.nodes.insert(path.into(), Node { kind, owner: maker, mode: LINK_MODE, changed_us });
        tree.has_links = true;
        tree.changed(path, changed_us);
        Ok(())
    }

    fn set_owner(&self, path: &[u8], owner: User) -> Result<(), FsError> {
        let path: &[u8] = &self.place(path)?;
        let mut tree = self.parts.tree.borrow_mut();
        let node = tree.owned(path, self.user())?;
        // Only root can change a file's owner.
        if self.user() != User::ROOT && node.owner != owner {
            return Err(NOT_PERMITTED);
        }
        node.owner = owner;
        Ok(())
    }

    fn remove_file(&self, path: &[u8]) -> Result<(), FsError> {
        let path: &[u8] = &self.at(path)?;
        let kind = self.parts.tree.borrow().node(path)?.kind.clone();
        match kind {
            Kind::Directory => Err(IS_DIRECTORY),
            Kind::Device(_) => Err(DENIED),
            Kind::File(_) | Kind::Link(_) => {
                let mut tree = self.parts.tree.borrow_mut();
                tree.changeable(path, self.user())?;
                tree.nodes.remove(path);
                tree.changed(path, self.wall_now_us());
                Ok(())
            }
        }
    }

    fn remove_dir(&self, path: &[u8]) -> Result<(), FsError> {
        let path: &[u8] = &self.at(path)?;
        let kind = self.parts.tree.borrow().node(path)?.kind.clone();
        match kind {
            Kind::Directory if self.parts.tree.borrow().below(path).1.next().is_none() => {
                let mut tree = self.parts.tree.borrow_mut();
                tree.changeable(path, self.user())?;
                tree.nodes.remove(path);
                tree.changed(path, self.wall_now_us());
                Ok(())
            }
            Kind::Directory => Err(NOT_EMPTY),
            _ => Err(NOT_DIRECTORY),
        }
    }

    fn remove_all(&self, path: &[u8]) -> Result<(), FsError> {
        let path: &[u8] = &self.at(path)?;
        if path == b"/" || path == b"/dev" || path.starts_with(b"/dev/") {
            return Err(DENIED);
        }
        let mut tree = self.parts.tree.borrow_mut();
        tree.node(path)?;
        tree.changeable(path, self.user())?;
        let below = below_prefix(path);
        for (inner, _) in tree.below(path).1 {
            tree.changeable(inner, self.user())?;
        }
        tree.nodes.retain(|other, _| **other != *path && !other.starts_with(&below));
        tree.changed(path, self.wall_now_us());
        Ok(())
    }

    fn rename(&self, from: &[u8], to: &[u8]) -> Result<(), FsError> {
        let (from, to) = (self.at(from)?, self.at(to)?);
        let (from, to): (&[u8], &[u8]) = (&from, &to);
        let mut tree = self.parts.tree.borrow_mut();
        let node = tree.node(from)?.clone();
        if !tree.is_dir(parent(to)) {
            return Err(NOT_FOUND);
        }
        if from == to {
            return Ok(());
        }
        tree.changeable(from, self.user())?;
        tree.changeable(to, self.user())?;
        let below = [from, b"/"].concat();
        let nodes = tree.nodes.iter().filter(|(path, _)| path.starts_with(&below));
        let moved: Vec<(ByteString, Node)> = nodes
            .map(|(path, node)| ([to, &path[from.len()..]].concat().into(), node.clone()))
            .collect();
        tree.nodes.retain(|path, _| **path != *from && !path.starts_with(&below));
        tree.nodes.insert(to.into(), node);
        tree.nodes.extend(moved);
        tree.changed(from, self.wall_now_us());
        tree.changed(to, self.wall_now_us());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use actor::HostOptions;
    use posix::{LocalFuture, NotStarted, Process, Programs};

    use super::*;

    struct Nothing;

    impl Programs for Nothing {
        fn locate(&self, _: &dyn Kernel, _: &str, _: &str) -> Option<String> {
            None
        }

        fn startable(&self, _: &Process) -> Result<(), NotStarted> {
            Err(NotStarted::NotInPath)
        }

        fn run(&self, _: Process) -> LocalFuture<'static, i32> {
            Box::pin(async { 127 })
        }
    }

    #[test]
    fn names_are_bytes_files_have_owners_and_machines_share_none() {
        let machine = || Machine::new(&HostOptions::default(), Box::new(Nothing), Rc::new(()));
        let (first, second) = (machine(), machine());
        let (path, maker) = (b"/home/\xff/f", User { id: 1000 });
        assert_eq!(first.write(path, b"x", maker), Err(NOT_FOUND));
        assert_eq!(first.make_dirs(parent(path), User::ROOT), Ok(()));
        assert_eq!(first.write(path, b"x", maker), Ok(()));
        assert_eq!(first.write(path, b"xy", User::ROOT), Ok(()));
        assert_eq!(first.list(b"/home"), [ByteString::from(b"\xff".as_slice())]);
        let node = first.node(path).expect("it was written");
        assert_eq!((node.owner, node.mode), (maker, 0o644));
        let folder = first.node(parent(path)).expect("it was made");
        assert_eq!((folder.owner, folder.mode), (User::ROOT, 0o755));
        assert!(!second.exists(path));
    }

    #[test]
    fn links_are_followed_and_removing_one_keeps_its_target() {
        let machine = Machine::new(&HostOptions::default(), Box::new(Nothing), Rc::new(()));
        let root = User::ROOT;
        assert_eq!(machine.make_dirs(b"/opt/etcd-3.4/bin", root), Ok(()));
        assert_eq!(machine.make_link(b"/opt/etcd", b"etcd-3.4", root), Ok(()));
        assert_eq!(machine.write(b"/opt/etcd/bin/x", b"1", root), Ok(()));
        assert_eq!(machine.read(b"/opt/etcd-3.4/bin/x"), Ok(b"1".to_vec()));
        assert_eq!(machine.make_link(b"/usr/local/bin/x", b"/opt/etcd/bin/x", root), Ok(()));
        assert_eq!(machine.read(b"/usr/local/bin/x"), Ok(b"1".to_vec()));
        assert_eq!(machine.below(b"/opt/etcd")[1].0, ByteString::from("/opt/etcd/bin/x"));
        assert_eq!(machine.remove_file(b"/usr/local/bin/x"), Ok(()));
        assert!(machine.exists(b"/opt/etcd/bin/x") && machine.link(b"/opt/etcd").is_some());
        assert_eq!(machine.make_link(b"/tmp/a", b"b", root), Ok(()));
        assert_eq!(machine.make_link(b"/tmp/b", b"a", root), Ok(()));
        assert_eq!(machine.read(b"/tmp/a"), Err(TOO_MANY_LINKS));
    }

    #[test]
    fn permissions_are_enforced_for_users_other_than_root() {
        let machine = Machine::new(&HostOptions::default(), Box::new(Nothing), Rc::new(()));
        let (ann, bob) = (User { id: 1000 }, User { id: 1001 });
        let (as_ann, as_bob) = (machine.as_user(ann), machine.as_user(bob));
        assert_eq!(as_ann.write(b"/etc/x", b"", ann), Err(DENIED));
        assert_eq!(as_ann.write(b"/tmp/key", b"secret", ann), Ok(()));
        assert_eq!(as_ann.set_mode(b"/tmp/key", 0o600), Ok(()));
        assert_eq!(as_bob.read(b"/tmp/key"), Err(DENIED));
        assert_eq!(as_bob.set_mode(b"/tmp/key", 0o644), Err(NOT_PERMITTED));
        assert_eq!(as_bob.remove_file(b"/tmp/key"), Err(NOT_PERMITTED));
        assert_eq!(as_ann.set_owner(b"/tmp/key", bob), Err(NOT_PERMITTED));
        assert_eq!(machine.set_owner(b"/tmp/key", bob), Ok(()));
        assert_eq!(as_bob.read(b"/tmp/key"), Ok(b"secret".to_vec()));
        assert_eq!(machine.write(b"/root/x", b"", User::ROOT), Ok(()));
        assert_eq!((as_ann.read(b"/root/x"), as_ann.exists(b"/root/x")), (Err(DENIED), false));
    }
}
