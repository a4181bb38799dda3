//! The inodes of one data directory, and their names on the member's disk.
//!
//! Both sides are compared with the bytes that were exchanged last. So [`MemberDir::scan`] finds
//! only the programs' changes, and [`MemberDir::merge`] applies only the member's.
//!
//! A process holds open files, not paths. A file that loses its name is *displaced*: it goes on
//! receiving the member's writes, and the next member finds whatever has taken its place.

use std::collections::BTreeMap;
use std::rc::Rc;

use actor::{DataDir, DataDirEdit, DirLocation, DirState};
use bytes::Bytes;
use member_config::DiskFile;
use posix::path::{self, is_within};
use posix::{
    ByteString, EXECUTE, FileData, FileRef, Files, FsError, Kernel, Kind, NOT_DIRECTORY, NOT_FOUND,
    User, WRITE,
};

use crate::Machine;

pub(crate) const DATABASE: &str = "member/snap/db";
/// The member's names for its two directories, wherever they are.
const PREFIXES: [&str; 2] = ["member/snap/", "member/wal/"];
/// Only the owner has access to etcd's directories and files, except for Raft snapshots.
const DIR_MODE: u32 = 0o700;
const FILE_MODE: u32 = 0o600;
const SNAP_FILE_MODE: u32 = 0o666;

/// An inode whose content is on the disk.
struct SharedFile {
    inode: FileRef,
    /// As last fetched or sent.
    synced: Bytes,
}

impl SharedFile {
    fn update(&mut self, view: &Machine, bytes: &Bytes) {
        if self.synced != bytes {
            self.synced = bytes.clone();
            self.inode.replace(FileData { bytes: bytes.to_vec(), modified_us: view.wall_now_us() });
            view.mark_file_changed(&self.inode);
        }
    }
}

pub(crate) struct MemberDir {
    top: ByteString,
    /// The paths of [`PREFIXES`], which may lead through links.
    dirs: [ByteString; 2],
    /// The user and the umask of the last member started on it.
    owner: User,
    umask: u32,
    /// The files that a member would open now, by its names.
    files: BTreeMap<String, SharedFile>,
    /// The files that had those names before.
    displaced: BTreeMap<String, SharedFile>,
    /// The physical paths of `dirs`, and of the files that are elsewhere.
    places: Vec<ByteString>,
    /// A link anywhere on the machine may then change what the member finds.
    pub(crate) has_links: bool,
    /// As last sent.
    state: DirState,
    /// The number of edits sent, and that number after the last edit of each name.
    pub(crate) edit_count: u64,
    edited: BTreeMap<String, u64>,
    /// Whether a member was running on the disk at the last fetch.
    pub(crate) in_use: bool,
    /// The files are older than the processes from this pid on.
    pub(crate) stale_from_pid: u32,
}

impl MemberDir {
    pub(crate) fn new(top: &str, stale_from_pid: u32) -> MemberDir {
        let top = path::normalise(b"/", top);
        let dirs = PREFIXES.map(|prefix| path::normalise(&top, prefix));
        MemberDir {
            top,
            places: dirs.to_vec(),
            dirs,
            owner: User::ROOT,
            umask: 0o022,
            files: BTreeMap::new(),
            displaced: BTreeMap::new(),
            has_links: false,
            state: DirState::default(),
            edit_count: 0,
            edited: BTreeMap::new(),
            in_use: false,
            stale_from_pid,
        }
    }

    /// Takes the user and the two directories of a starting process.
    ///
    /// # Errors
    /// The process and the machine see different files there.
    pub(crate) fn open(&mut self, process: &Machine, dirs: [&ByteString; 2]) -> Result<(), String> {
        self.owner = process.user();
        self.umask = process.attributes().umask;
        // A container's links and mounts mean nothing outside it.
        let outside = |dir: &ByteString| {
            if process.is_container() { process.physical_path(dir) } else { dir.clone() }
        };
        self.dirs = dirs.map(outside);
        for (inside, outside) in dirs.into_iter().zip(&self.dirs) {
            let names = process.list(inside).unwrap_or_default();
            for name in names.iter().filter(|name| is_member_file(name)) {
                let found = process.root_view().physical_path(&path::join(outside, name));
                if process.physical_path(&path::join(inside, name)) != found {
                    return Err(format!("not in this lab: {inside}/{name} as a link or a mount"));
                }
            }
        }
        Ok(())
    }

    /// Whether a physical path is in or above the data directory or its files.
    pub(crate) fn overlaps(&self, path: &[u8]) -> bool {
        let mut places = self.places.iter().chain([&self.top]);
        places.any(|place| is_within(path, place) || is_within(place, path))
    }

    /// Whether the member may have changed what is at a physical path.
    pub(crate) fn contains(&self, path: &[u8]) -> bool {
        self.places.iter().any(|place| is_within(path, place))
    }

    pub(crate) fn has_file(&self, inode: &FileRef) -> bool {
        self.files.values().any(|file| Rc::ptr_eq(&file.inode, inode))
    }

    /// A running member locks its database and its WAL.
    pub(crate) fn has_locked(&self, inode: &FileRef) -> bool {
        let in_place = self.files.iter().filter(|(name, _)| !self.displaced.contains_key(*name));
        let mut open = in_place.chain(&self.displaced).filter(|(name, _)| !name.ends_with(".snap"));
        self.in_use && open.any(|(_, file)| Rc::ptr_eq(&file.inode, inode))
    }

    /// The machine's path for one of the member's names.
    fn path(&self, name: &str) -> ByteString {
        let dir = &self.dirs[usize::from(name.starts_with(PREFIXES[1]))];
        path::join(dir, path::file_name(name.as_bytes()))
    }

    /// The programs' changes since the last scan, if there are any.
    pub(crate) fn scan(&mut self, view: &Machine) -> Option<DataDirEdit> {
        let (found, start_error) = self.find_files(view);
        let mut edit = DataDirEdit::default();
        let mut before = std::mem::take(&mut self.files);
        for (name, inode) in found {
            let is_unchanged = |file: &SharedFile| {
                Rc::ptr_eq(&file.inode, &inode) && file.synced == inode.borrow().bytes
            };
            let old = before.remove(&name);
            let file = match old {
                Some(old) if is_unchanged(&old) => old,
                _ if self.displaced.get(&name).is_some_and(is_unchanged) => {
                    edit.restored.push(name.clone());
                    let Some(file) = self.displaced.remove(&name) else { continue };
                    file
                }
                _ => {
                    let synced = Bytes::copy_from_slice(&inode.borrow().bytes);
                    if is_on_disk(&name, &synced) {
                        edit.written.push(DiskFile { path: name.clone(), bytes: synced.clone() });
                    } else if old.is_some() {
                        edit.removed.push(name.clone());
                    }
                    if let Some(mut old) = old {
                        // The member's later writes must not undo a program's.
                        if Rc::ptr_eq(&old.inode, &inode) {
                            old.inode = FileRef::default();
                        }
                        self.displaced.entry(name.clone()).or_insert(old);
                    }
                    SharedFile { inode, synced }
                }
            };
            self.files.insert(name, file);
        }
        for (name, old) in before {
            edit.removed.push(name.clone());
            self.displaced.entry(name).or_insert(old);
        }
        self.find_places(view);
        edit.state = DirState {
            location: self.location(view),
            start_error,
            is_read_only: self.is_read_only(view),
        };
        let written = edit.written.iter().map(|file| &file.path);
        let names: Vec<&String> = written.chain(&edit.removed).chain(&edit.restored).collect();
        if names.is_empty() && edit.state == self.state {
            return None;
        }
        self.edit_count += 1;
        self.edited.extend(names.into_iter().map(|name| (name.clone(), self.edit_count)));
        self.state = edit.state.clone();
        Some(edit)
    }

    /// The files that a member would open, and the first path that would stop it.
    fn find_files(&self, view: &Machine) -> (Vec<(String, FileRef)>, Option<String>) {
        let mut found = Vec::new();
        let mut errors = Vec::new();
        for (prefix, dir) in PREFIXES.iter().zip(&self.dirs) {
            let is_link = |path: &[u8]| view.symlink_node(path).is_some() && !view.exists(path);
            let names = view.list(dir).unwrap_or_else(|error| {
                // etcd creates a missing directory, but not the target of a link.
                if error != NOT_FOUND || path::ancestors(dir).chain([&dir[..]]).any(is_link) {
                    errors.push(format!("open {dir}: {error}"));
                }
                Vec::new()
            });
            for name in names.iter().filter(|name| is_member_file(name)) {
                match view.kind(&path::join(dir, name)) {
                    Ok(Kind::File(inode)) => found.push((format!("{prefix}{name}"), inode)),
                    Ok(_) => errors.push(format!("open {dir}/{name}: not a regular file")),
                    Err(error) => errors.push(format!("open {dir}/{name}: {error}")),
                }
            }
        }
        (found, errors.into_iter().next())
    }

    fn find_places(&mut self, view: &Machine) {
        let named = self.dirs.iter().cloned().chain(self.files.keys().map(|name| self.path(name)));
        let named: Vec<ByteString> = named.collect();
        self.places = named.iter().map(|path| view.physical_path(path)).collect();
        self.has_links = self.places != named;
        self.places.extend(self.displaced.values().filter_map(|file| view.path_of(&file.inode)));
    }

    fn location(&self, view: &Machine) -> DirLocation {
        let has_log = self.displaced.keys().any(|name| name.starts_with(PREFIXES[1]));
        let Some(database) = self.displaced.get(DATABASE).filter(|_| has_log) else {
            return DirLocation::InPlace;
        };
        view.path_of(&database.inode).map_or(DirLocation::Deleted, |database| {
            let member = path::parent(path::parent(&database));
            let dir = member.strip_suffix(b"/member").unwrap_or(member);
            DirLocation::Moved(String::from_utf8_lossy(dir).into())
        })
    }

    /// Whether the member could not put a new database in the place of its own.
    fn is_read_only(&self, view: &Machine) -> bool {
        let may_write = || {
            let owner = view.for_user(self.owner);
            let groups = &owner.attributes().groups;
            owner
                .node(&self.dirs[0])
                .is_ok_and(|dir| dir.permits(self.owner, groups, WRITE | EXECUTE))
        };
        self.displaced.contains_key(DATABASE) || self.files.contains_key(DATABASE) && !may_write()
    }

    /// Applies the member's changes. `edit_count` is that of the request: files that a program has
    /// changed since then are newer than the reply.
    pub(crate) fn merge(&mut self, view: &Machine, fetched: &DataDir, edit_count: u64) {
        self.in_use = fetched.in_use;
        for DiskFile { path: name, bytes } in fetched.open.iter().chain(&fetched.closed) {
            if !self.displaced.contains_key(name)
                && let Some(file) = self.create_beside_displaced(view, name)
            {
                self.displaced.insert(name.clone(), file);
            }
            if let Some(file) = self.displaced.get_mut(name) {
                file.update(view, bytes);
            }
        }
        let edited = std::mem::take(&mut self.edited);
        let is_newer = |name: &str| edited.get(name).is_some_and(|count| *count > edit_count);
        let has = |files: &[DiskFile], name: &str| files.iter().any(|file| file.path == name);
        self.displaced.retain(|name, _| is_newer(name) || has(&fetched.open, name));
        for DiskFile { path: name, bytes } in fetched.files.iter().filter(|it| !is_newer(&it.path))
        {
            if !self.files.contains_key(name)
                && let Ok(file) = self.create(view, &self.path(name))
            {
                self.files.insert(name.clone(), file);
            }
            if let Some(file) = self.files.get_mut(name) {
                file.update(view, bytes);
            }
        }
        let is_gone = |name: &String, file: &mut SharedFile| {
            is_on_disk(name, &file.synced) && !is_newer(name) && !has(&fetched.files, name)
        };
        let gone: Vec<_> = self.files.extract_if(.., is_gone).collect();
        for (name, _) in &gone {
            let _ = view.remove_file(&self.path(name));
        }
        // Only `lab wipe` removes the last file, and it takes the empty directories too.
        if !gone.is_empty() && fetched.files.is_empty() {
            for dir in self.dirs.iter().chain([&path::join(&self.top, "member")]) {
                let _ = view.remove_dir(dir);
            }
        }
        self.edited = edited;
    }

    /// Gives a name to a file that the member has created.
    fn create(&self, view: &Machine, path: &[u8]) -> Result<SharedFile, FsError> {
        let missing: Vec<_> = path::ancestors(path).take_while(|dir| !view.exists(dir)).collect();
        for dir in missing.into_iter().rev() {
            view.make_dir(dir, self.owner)?;
            view.set_mode(dir, view.node(dir)?.mode & !0o777 | DIR_MODE)?;
        }
        if view.exists(path) {
            return Err(posix::EXISTS);
        }
        let Kind::File(inode) = view.create(path, self.owner)? else { return Err(NOT_DIRECTORY) };
        let mode = if path.ends_with(b".snap") { SNAP_FILE_MODE } else { FILE_MODE };
        view.set_mode(path, mode & !self.umask)?;
        Ok(SharedFile { inode, synced: Bytes::new() })
    }

    /// A member whose files were moved creates new ones beside them.
    fn create_beside_displaced(&self, view: &Machine, name: &str) -> Option<SharedFile> {
        let prefix = PREFIXES.iter().find(|prefix| name.starts_with(**prefix))?;
        let mut siblings = self.displaced.iter().filter(|(other, _)| other.starts_with(prefix));
        let sibling = siblings.find_map(|(_, file)| view.path_of(&file.inode))?;
        self.create(view, &path::join(path::parent(&sibling), &name[prefix.len()..])).ok()
    }

    /// Gives a file a new inode of the member's, as when it renames a new file over it.
    pub(crate) fn replace_file(&mut self, view: &Machine, name: &str) {
        let path = self.path(name);
        let Some(old) = self.files.get(name).filter(|_| !self.displaced.contains_key(name)) else {
            return;
        };
        if let Ok(mut new) = view.remove_file(&path).and_then(|()| self.create(view, &path)) {
            new.update(view, &old.synced);
            self.files.insert(name.into(), new);
        }
    }
}

fn is_member_file(name: &[u8]) -> bool {
    name == b"db" || [".wal", ".snap", ".snap.db"].iter().any(|end| name.ends_with(end.as_bytes()))
}

/// etcd creates an empty database before it knows whether it can start. The disk has no such file.
fn is_on_disk(name: &str, bytes: &[u8]) -> bool {
    name != DATABASE || !bytes.is_empty()
}
