//! Data directories on a host, which its programs read and write and its members run on.
//!
//! A directory belongs to the member last started on it, and keeps its contents when that member
//! moves to another. Two members sharing one directory are not modelled.

use member::{DiskFile, Input};

use crate::disk::Disk;
use crate::queue::Event;
use crate::slot::Process;
use crate::{ActorId, DataDir, HostInput, Micros, Volume, World};

/// A machine and a directory path on it.
pub(crate) type DirKey = (u16, String);

/// The WAL directory within a data directory.
const WAL: &str = "member/wal/";

fn add_wal_prefix(files: Vec<DiskFile>) -> Vec<DiskFile> {
    let file = |file: DiskFile| DiskFile { path: format!("{WAL}{}", file.path), ..file };
    files.into_iter().map(file).collect()
}

/// The WAL files, with paths relative to the WAL directory.
fn strip_wal_prefix(files: Vec<DiskFile>) -> Vec<DiskFile> {
    let file = |file: DiskFile| {
        let path = file.path.strip_prefix(WAL)?.to_string();
        Some(DiskFile { path, ..file })
    };
    files.into_iter().filter_map(file).collect()
}

impl World {
    /// Sets the path of a member's data directory on its host.
    pub fn set_data_dir(&mut self, actor: u16, path: &str) {
        self.members[usize::from(actor)].data_dir = path.to_string();
    }

    /// Reads the directories that a command names. Members running on them commit first, so that
    /// their databases are as current as real etcd's would be.
    pub(crate) fn read_data_dirs(
        &mut self,
        time: Micros,
        host: u16,
        call: u64,
        paths: Vec<String>,
    ) {
        let machine = self.hosts[usize::from(host)].machine;
        let at = time + self.options.network.latency_us;
        let mut commits = false;
        for (actor, slot) in self.members.iter().enumerate() {
            let is_shown = paths.iter().any(|path| slot.uses_data_dir(&(machine, path.clone())));
            // Reading a directory must not fill a disk with limited space.
            if is_shown && slot.process == Process::Running && slot.disk.is_unlimited() {
                let incarnation = slot.incarnation;
                let input = Input::Commit;
                let event = Event::Member { incarnation, from: None, input };
                self.queue.push(at, Some(ActorId::Member(actor as u16)), event);
                commits = true;
            }
        }
        if commits {
            self.queue.push(at + 1, None, Event::ReadDataDirs { host, call, paths })
        } else {
            self.reply_data_dirs(time, host, call, paths)
        }
    }

    /// Replies with the contents of each directory.
    pub(crate) fn reply_data_dirs(
        &mut self,
        time: Micros,
        host: u16,
        call: u64,
        paths: Vec<String>,
    ) {
        let machine = self.hosts[usize::from(host)].machine;
        self.members.iter_mut().for_each(|slot| slot.disk.complete_unawaited());
        let read = |path: String| {
            let (dir, prefix) = self.resolve_data_dir((machine, path.clone()));
            let mut files = self.data_dir_files(&dir);
            if prefix == WAL {
                files = strip_wal_prefix(files);
            } else if self.wal_dirs.contains_key(&dir) {
                files.retain(|file| !file.path.starts_with(WAL));
            }
            let in_use =
                self.members.iter().any(|slot| slot.uses_data_dir(&dir) && slot.process.is_alive());
            DataDir { path, files, in_use }
        };
        let input = HostInput::DataDirs { call, dirs: paths.into_iter().map(read).collect() };
        let at = time + self.options.network.latency_us;
        self.queue.push(at, Some(ActorId::Host(host)), Event::Host(input));
    }

    /// Replies with the machine's data directories that have limited space.
    pub(crate) fn reply_volumes(&mut self, time: Micros, host: u16, call: u64) {
        let machine = self.hosts[usize::from(host)].machine;
        let own = self.members.iter().filter(|slot| slot.machine == machine);
        let volumes = own.filter_map(|slot| {
            let used_bytes = slot.disk.used_bytes();
            let free_bytes = slot.disk.free_bytes()?;
            Some(Volume { path: slot.data_dir.clone(), used_bytes, free_bytes })
        });
        let input = HostInput::Volumes { call, volumes: volumes.collect() };
        let at = time + self.options.network.latency_us;
        self.queue.push(at, Some(ActorId::Host(host)), Event::Host(input));
    }

    pub(crate) fn data_dir(&self, dir: &DirKey) -> Option<&Disk> {
        let used = self.members.iter().find(|slot| slot.uses_data_dir(dir)).map(|slot| &slot.disk);
        used.or_else(|| self.data_dirs.get(dir))
    }

    /// The files as programs see them.
    fn data_dir_files(&self, dir: &DirKey) -> Vec<DiskFile> {
        let mut files = self.data_dir(dir).map(Disk::visible_files).unwrap_or_default();
        if let Some(slot) = self.members.iter().find(|slot| slot.uses_data_dir(dir)) {
            slot.open_files.apply_edits(&mut files);
        }
        files
    }

    /// The data directory for a path, and the prefix that the path's files have on its disk. That
    /// is empty unless the path is a separate WAL directory.
    pub(crate) fn resolve_data_dir(&self, directory: DirKey) -> (DirKey, &'static str) {
        let has_log =
            |(dir, wal_dir): &(&DirKey, &String)| (dir.0, *wal_dir) == (directory.0, &directory.1);
        match self.wal_dirs.iter().find(has_log) {
            Some((dir, _)) => (dir.clone(), WAL),
            None => (directory, ""),
        }
    }

    pub(crate) fn write_data_dir(&mut self, host: u16, written: DataDir) {
        let machine = self.hosts[usize::from(host)].machine;
        let (dir, prefix) = self.resolve_data_dir((machine, written.path));
        let is_log = prefix == WAL;
        let mut files = written.files;
        if is_log || self.wal_dirs.contains_key(&dir) {
            let mut kept = self.data_dir_files(&dir);
            kept.retain(|file| file.path.starts_with(WAL) != is_log);
            kept.extend(if is_log { add_wal_prefix(files) } else { files });
            member::order::sort_by(&mut kept, |one, other| one.path < other.path);
            files = kept;
        }
        match self.members.iter_mut().find(|slot| slot.uses_data_dir(&dir)) {
            Some(slot) if slot.process.is_alive() => {
                slot.open_files.record_edits(slot.disk.visible_files(), files)
            }
            Some(slot) => slot.disk.replace_files(&files),
            None => {
                let mut disk = Disk::default();
                disk.replace_files(&files);
                self.data_dirs.insert(dir, disk);
            }
        }
    }

    /// Moves a member's WAL to a separate directory, or back with `None`. Each directory keeps its
    /// contents.
    pub(crate) fn use_wal_dir(&mut self, actor: u16, wal_dir: Option<&str>) {
        let slot = &mut self.members[usize::from(actor)];
        let dir = (slot.machine, slot.data_dir.clone());
        if self.wal_dirs.get(&dir).map(String::as_str) == wal_dir {
            return;
        }
        let mut files = slot.disk.visible_files();
        let log: Vec<DiskFile> = files.extract_if(.., |file| file.path.starts_with(WAL)).collect();
        match self.wal_dirs.remove(&dir) {
            Some(left) => {
                let mut disk = Disk::default();
                disk.replace_files(&strip_wal_prefix(log));
                self.data_dirs.insert((dir.0, left), disk);
            }
            // The old WAL would stay in the data directory, but etcd would never read it.
            None => drop(log),
        }
        if let Some(wal_dir) = wal_dir {
            let existing = self
                .data_dirs
                .remove(&(dir.0, wal_dir.to_string()))
                .map(|disk| disk.visible_files())
                .unwrap_or_default();
            files.extend(add_wal_prefix(existing));
            self.wal_dirs.insert(dir, wal_dir.to_string());
        }
        self.members[usize::from(actor)].disk.replace_files(&files);
    }

    /// Switches a member to another data directory or machine. The old directory keeps its
    /// contents.
    pub(crate) fn use_data_dir(&mut self, actor: u16, dir: DirKey) {
        let slot = &mut self.members[usize::from(actor)];
        if slot.uses_data_dir(&dir) {
            return;
        }
        // Any files in the new directory were not left by this member's last process.
        let is_other = !slot.data_dir.is_empty();
        let old_path = std::mem::replace(&mut slot.data_dir, dir.1.clone());
        let old_dir = (std::mem::replace(&mut slot.machine, dir.0), old_path);
        let old_disk = std::mem::take(&mut slot.disk);
        let left = self.members.iter_mut().enumerate().find(|(at, slot)| {
            *at != usize::from(actor) && slot.uses_data_dir(&dir) && !slot.process.is_alive()
        });
        let left_there = match left {
            Some((_, slot)) => {
                slot.data_dir.clear();
                Some(std::mem::take(&mut slot.disk))
            }
            None => self.data_dirs.remove(&dir),
        };
        let disk = &mut self.members[usize::from(actor)].disk;
        *disk = left_there.unwrap_or_default();
        disk.mark_externally_modified();
        if is_other {
            self.data_dirs.insert(old_dir, old_disk);
        }
    }
}
