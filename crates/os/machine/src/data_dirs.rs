//! Exposes members' data directories in the machine's file system.
//!
//! The world's disk owns a data directory, and the files here are a cache of it. The file system
//! keeps that cache coherent, so that no program has to:
//!
//! - Every change is sent to the disk at the end of its turn.
//! - A process cannot use a member's file unless the directory was fetched during its life. It gets
//!   `ESTALE` instead of old or missing data.
//!
//! A fetch is a message and takes time, so that runs do not depend on how time is divided into
//! windows. It happens when a program is started with a path in or above the directory, and when it
//! opens or walks such a path.
//!
//! A running member holds its files open. Their copies keep their identity when they are renamed,
//! which distinguishes a move from a deletion ([`OpenFileChange`]).
//!
//! Left out: a running command seeing a member's later writes, and directory names that are not
//! UTF-8.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use actor::{DataDir, HostOutput, OpenFileChange, Volume};
use executor::{Completer, completion};
use member_config::DiskFile;
use posix::path::{self, is_within};
use posix::{ByteString, DataDirs, FileRef, Files, Kernel, Kind, LocalFuture, Time, User};

use crate::Machine;

/// The machine's copies of the data directories, by [`DataDir::path`].
#[derive(Default)]
pub(crate) struct DirCopies {
    known: RefCell<BTreeMap<String, DirCopy>>,
    /// Possibly changed since the last write-back.
    dirty: RefCell<BTreeSet<String>>,
    waiting: RefCell<BTreeMap<u64, Completer<Vec<DataDir>>>>,
    waiting_for_volumes: RefCell<BTreeMap<u64, Completer<Vec<Volume>>>>,
}

#[derive(Clone, Default)]
struct DirCopy {
    /// As last fetched or written back.
    files: Vec<DiskFile>,
    /// The user of the last member started on it, who owns the files that it creates.
    owner: Option<User>,
    /// Whether a member was running on it when it was last fetched.
    in_use: bool,
    /// The files that this member has open: the database and the WAL.
    open: Vec<(String, FileRef)>,
    /// The copy is older than the processes from this pid on.
    stale_from_pid: u32,
    /// The number of changes sent to the disk.
    writes: u64,
}

/// Interval between attempts to take a lock.
const LOCK_POLL_US: u64 = 50_000;
/// Only the owner has access to etcd's directories and files.
const DIR_MODE: u32 = 0o700;
const FILE_MODE: u32 = 0o600;
const MEMBER: &str = "member";
const DATABASE: &str = "member/snap/db";
/// A running member's `member` directory may be given another name. Its data directory's path is
/// then that directory with this suffix.
const RENAMED: &str = "/..";

impl DataDirs for Machine {
    fn add_data_dir(&self, path: &[u8]) -> Option<Vec<DiskFile>> {
        let path = self.physical_path(path).into_text();
        let files = self.cache_view().member_files(&path);
        let mut known = self.shared.data_dirs.known.borrow_mut();
        let stale_from_pid = self.shared.process_table.next_pid();
        let copy = known.entry(path).or_insert(DirCopy { stale_from_pid, ..DirCopy::default() });
        if !copy.in_use {
            copy.owner = Some(self.user());
        }
        (copy.files != files).then(|| {
            copy.writes += 1;
            copy.files.clone_from(&files);
            files
        })
    }

    fn fetch_data_dirs<'a>(&'a self, paths: &'a [ByteString]) -> LocalFuture<'a, ()> {
        Box::pin(self.fetch_dir_copies(paths))
    }

    fn until_data_dir_unlocked<'a>(&'a self, path: &'a [u8]) -> LocalFuture<'a, ()> {
        Box::pin(async move {
            self.fetch_dir_copies(&[path.into()]).await;
            while self.is_locked(&self.physical_path(path)) {
                let until_us = self.clock().now_us().saturating_add(LOCK_POLL_US);
                self.clock().sleep_until_us(until_us).await;
                self.fetch_dir_copies(&[path.into()]).await;
            }
        })
    }

    fn volumes(&self) -> LocalFuture<'_, Vec<Volume>> {
        let (completer, waiting) = completion();
        let call = self.shared.calls.next_id();
        self.shared.data_dirs.waiting_for_volumes.borrow_mut().insert(call, completer);
        self.push_output(HostOutput::ReadVolumes { call });
        Box::pin(
            async move { [vec![self.root_volume()], waiting.await.unwrap_or_default()].concat() },
        )
    }

    fn is_stale(&self, path: &[u8]) -> bool {
        self.overlaps_stale_dir(&self.physical_path(path))
    }
}

impl Machine {
    /// The view for maintaining the copies. Like the lab's own observers, it has no process.
    fn cache_view(&self) -> Machine {
        let mut view = self.root_view();
        view.pid = 0;
        view
    }

    fn has_stale_dir(&self, matches: impl Fn(&str) -> bool) -> bool {
        let is_stale =
            |(dir, copy): (&String, &DirCopy)| self.pid >= copy.stale_from_pid && matches(dir);
        self.pid != 0 && self.shared.data_dirs.known.borrow().iter().any(is_stale)
    }

    /// Whether a physical path is in or above a copy that is older than this process.
    pub(crate) fn overlaps_stale_dir(&self, path: &[u8]) -> bool {
        self.has_stale_dir(|dir| overlaps_dir(dir, path))
    }

    /// Whether a physical path is a member's file in a copy that is older than this process.
    pub(crate) fn is_stale_file(&self, path: &[u8]) -> bool {
        self.has_stale_dir(|dir| etcd_file_name(dir, path).is_some())
    }

    /// Notes a change at or below a physical path.
    pub(crate) fn mark_changed(&self, path: &[u8]) {
        self.mark_dirty(|dir| overlaps_dir(dir, path));
    }

    pub(crate) fn mark_file_changed(&self, file: &FileRef) {
        let tree = self.shared.tree.borrow();
        self.mark_dirty(|dir| {
            tree.descendants(top(dir)).any(|(_, node)| is_file(&node.kind, file))
        });
    }

    fn mark_dirty(&self, matches: impl Fn(&str) -> bool) {
        let dirs = &self.shared.data_dirs;
        let known = dirs.known.borrow();
        dirs.dirty.borrow_mut().extend(known.keys().filter(|dir| matches(dir)).cloned());
    }

    async fn fetch_dir_copies(&self, paths: &[ByteString]) {
        let dirs = &self.shared.data_dirs;
        if dirs.known.borrow().is_empty() {
            return;
        }
        let paths: Vec<ByteString> = paths.iter().map(|path| self.physical_path(path)).collect();
        let is_named = |dir: &&String| paths.iter().any(|path| overlaps_dir(dir, path));
        let named = || dirs.known.borrow().keys().filter(is_named).cloned().collect::<Vec<_>>();
        if named().is_empty() {
            return;
        }
        // Send earlier changes first, or the fetched files would overwrite them.
        self.write_back_data_dirs();
        let writes = |dir: &str| dirs.known.borrow().get(dir).map(|copy| copy.writes);
        let before: Vec<_> = named().iter().map(|dir| writes(dir)).collect();
        let next_pid = self.shared.process_table.next_pid();
        let (completer, waiting) = completion();
        let call = self.shared.calls.next_id();
        dirs.waiting.borrow_mut().insert(call, completer);
        self.push_output(HostOutput::ReadDataDirs { call, paths: named() });
        let fetched = waiting.await.unwrap_or_default();
        self.write_back_data_dirs();
        for (dir, before) in fetched.into_iter().zip(before) {
            if let Some(copy) = dirs.known.borrow_mut().get_mut(&dir.path) {
                copy.stale_from_pid = copy.stale_from_pid.max(next_pid);
            }
            // Otherwise a program changed the files while they were being fetched.
            if writes(&dir.path) == before {
                self.cache_view().update_dir_copy(dir);
            }
        }
        // Updating a copy is not a change to send back.
        dirs.dirty.borrow_mut().clear();
    }

    /// Whether a running member has its database at or below this path.
    fn is_locked(&self, path: &[u8]) -> bool {
        let known = self.shared.data_dirs.known.borrow();
        known.iter().any(|(dir, copy)| {
            let is_open = |(name, file): &(String, FileRef)| {
                name == DATABASE && self.is_file_at(file, dir, name)
            };
            is_within(&file_path(dir, DATABASE), path) && copy.open.iter().any(is_open)
        })
    }

    pub(crate) fn on_data_dirs_read(&self, call: u64, dirs: Vec<DataDir>) {
        let completer = self.shared.data_dirs.waiting.borrow_mut().remove(&call);
        if let Some(completer) = completer {
            completer.complete(dirs);
        }
    }

    pub(crate) fn on_volumes_read(&self, call: u64, volumes: Vec<Volume>) {
        let completer = self.shared.data_dirs.waiting_for_volumes.borrow_mut().remove(&call);
        if let Some(completer) = completer {
            completer.complete(volumes);
        }
    }

    /// Sends the programs' changes to the world.
    pub(crate) fn write_back_data_dirs(&self) {
        let paths = std::mem::take(&mut *self.shared.data_dirs.dirty.borrow_mut());
        // Moves come first, because one directory may have taken the place of another.
        paths.iter().for_each(|path| self.track_open_files(path));
        for path in &paths {
            let files = self.cache_view().member_files(path);
            let mut known = self.shared.data_dirs.known.borrow_mut();
            let Some(copy) = known.get_mut(path).filter(|copy| copy.files != files) else {
                continue;
            };
            copy.writes += 1;
            let before = std::mem::replace(&mut copy.files, files.clone());
            let path = path.clone();
            self.push_output(if copy.in_use {
                let is_gone = |old: &&DiskFile| files.iter().all(|file| file.path != old.path);
                let removed = before.iter().filter(is_gone).map(|old| old.path.clone()).collect();
                let written = files.into_iter().filter(|file| !before.contains(file)).collect();
                let change = OpenFileChange::Edited { written, removed };
                HostOutput::ChangeOpenFiles { path, change }
            } else {
                HostOutput::WriteDataDir { dir: DataDir { path, files, in_use: false } }
            });
        }
    }

    /// Reports it if none of a running member's open files is in its directory any more.
    fn track_open_files(&self, path: &str) {
        let mut known = self.shared.data_dirs.known.borrow_mut();
        let Some(copy) = known.get_mut(path) else { return };
        let database = copy.open.iter().find(|(name, _)| name == DATABASE).map(|(_, file)| file);
        // With a separate WAL directory, only a part of the open files is here.
        let Some(database) = database.filter(|_| copy.open.len() > 1) else { return };
        if copy.open.iter().any(|(name, file)| self.is_file_at(file, path, name)) {
            return;
        }
        let has_all =
            |dir: &String| copy.open.iter().all(|(name, file)| self.is_file_at(file, dir, name));
        let moved_to =
            self.path_of_file(database).and_then(|path| data_dir_of(&path)).filter(has_all);
        let stale_from_pid = copy.stale_from_pid;
        let writes = copy.writes + 1;
        let copy =
            std::mem::replace(copy, DirCopy { stale_from_pid, writes, ..DirCopy::default() });
        let change = match moved_to {
            Some(to) => {
                known.insert(to.clone(), copy);
                OpenFileChange::Moved { to }
            }
            None => OpenFileChange::Unlinked,
        };
        self.push_output(HostOutput::ChangeOpenFiles { path: path.into(), change });
    }

    /// Whether a data directory has this very file under that name.
    fn is_file_at(&self, file: &FileRef, dir: &str, name: &str) -> bool {
        self.cache_view().kind(&file_path(dir, name)).is_ok_and(|kind| is_file(&kind, file))
    }

    fn path_of_file(&self, file: &FileRef) -> Option<String> {
        let tree = self.shared.tree.borrow();
        let found = tree.nodes.iter().find(|(_, node)| is_file(&node.kind, file));
        found.map(|(path, _)| path.text().into())
    }

    /// Updates the local directory to match the fetched files.
    fn update_dir_copy(&self, dir: DataDir) {
        let DataDir { path: name, files, in_use } = dir;
        let known = &self.shared.data_dirs.known;
        let copy = known.borrow_mut().remove(&name).unwrap_or_default();
        for gone in copy.files.iter().filter(|old| files.iter().all(|file| file.path != old.path)) {
            let _ = self.remove_file(&file_path(&name, &gone.path));
        }
        if files.is_empty() {
            // Keep the directories that users have filled with their own files.
            for directory in ["member/snap", "member/wal", MEMBER] {
                let _ = self.remove_dir(&file_path(&name, directory));
            }
        }
        let owner = copy.owner.unwrap_or(User::ROOT);
        let mut open = Vec::new();
        for file in &files {
            let path = file_path(&name, &file.path);
            let missing =
                path::ancestors(&path).take_while(|up| !self.exists(up)).collect::<Vec<_>>();
            for directory in missing.into_iter().rev() {
                let _ = self
                    .make_dir(directory, owner)
                    .and_then(|()| self.set_mode(directory, DIR_MODE));
            }
            if self.is_dir(path::parent(&path)) {
                self.write_unchecked(&path, &file.bytes, owner, FILE_MODE);
            }
            if let Ok(Kind::File(data)) = self.kind(&path)
                && in_use
                && (file.path == DATABASE || file.path.ends_with(".wal"))
            {
                // A file that replaced an open one is not open.
                let before = copy.open.iter().find(|(name, _)| *name == file.path);
                open.push(before.cloned().unwrap_or((file.path.clone(), data)));
            }
        }
        known.borrow_mut().insert(name, DirCopy { files, in_use, open, ..copy });
    }

    /// The member's regular files in a data directory, sorted by relative path. Excludes files that
    /// users have put there, such as a snapshot.
    fn member_files(&self, dir: &str) -> Vec<DiskFile> {
        let mut files = Vec::new();
        for (path, node) in self.descendants(top(dir)) {
            if let Kind::File(file) = node.kind
                && let Some(path) = etcd_file_name(dir, &path)
            {
                files.push(DiskFile { path, bytes: file.borrow().bytes.clone().into() });
            }
        }
        files
    }
}

/// The full path of a data directory's file.
fn file_path(dir: &str, name: &str) -> ByteString {
    match dir.strip_suffix(RENAMED).zip(name.strip_prefix(MEMBER)) {
        Some((member, rest)) => format!("{member}{rest}").as_str().into(),
        None => path::join(dir, name),
    }
}

/// The data directory that has its database at this path.
fn data_dir_of(database: &str) -> Option<String> {
    let member = database.strip_suffix("/snap/db")?;
    Some(member.strip_suffix("/member").map_or_else(|| format!("{member}{RENAMED}"), Into::into))
}

fn is_file(kind: &Kind, file: &FileRef) -> bool {
    matches!(kind, Kind::File(found) if Rc::ptr_eq(found, file))
}

/// The directory that holds a data directory's files.
fn top(dir: &str) -> &[u8] {
    dir.strip_suffix(RENAMED).unwrap_or(dir).as_bytes()
}

/// The name of a file within a data directory, if etcd owns it: it is under `member/`, or a WAL
/// file in a dedicated WAL directory.
fn etcd_file_name(dir: &str, path: &[u8]) -> Option<String> {
    let inner = path.strip_prefix(top(dir))?.strip_prefix(b"/")?;
    let prefix = if dir.ends_with(RENAMED) { "member/" } else { "" };
    let path = format!("{prefix}{}", String::from_utf8_lossy(inner));
    let in_log = [".wal", ".wal.tmp", ".wal.broken", ".tmp"].iter().any(|end| path.ends_with(end));
    (path.starts_with("member/") || in_log && !path.contains('/')).then_some(path)
}

fn overlaps_dir(dir: &str, path: &[u8]) -> bool {
    is_within(path, top(dir)) || is_within(top(dir), path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_concerns_a_data_dir_if_it_is_inside_or_above_it() {
        let dir = "/var/lib/etcd";
        for (path, yes) in [
            ("/var/lib/etcd", true),
            ("/var/lib/etcd/member/snap/db", true),
            ("/var/lib", true),
            ("/var/lib/etcd2", false),
            ("/", true),
            ("/root", false),
        ] {
            assert_eq!(overlaps_dir(dir, path.as_bytes()), yes, "{path}");
        }
    }

    #[test]
    fn the_member_directory_may_have_any_name() {
        for database in ["/old/member/snap/db", "/var/lib/etcd/member.bak/snap/db"] {
            let dir = data_dir_of(database).expect("it is in a snap directory");
            assert_eq!(file_path(&dir, DATABASE).text(), database);
        }
    }
}
