//! Changes that programs make to the files of a running member.
//!
//! A process holds open files, not paths. A member therefore keeps writing to its disk wherever the
//! files are moved, and even after they are deleted. Its directory shows the programs' changes, and
//! the next process finds them.
//!
//! Left out: etcd failing earlier than its next purge, when it cannot create a snapshot or a WAL
//! segment in a directory that is gone.

use std::collections::BTreeMap;

use actor::OpenFileChange;
use bytes::Bytes;
use member::DiskFile;

use crate::World;
use crate::data_dirs::DirKey;
use crate::slot::MemberSlot;

/// The difference between a running member's disk and its data directory.
#[derive(Default)]
pub(crate) struct OpenFiles {
    /// The path that the member was started with, if its files are no longer there.
    started_in: Option<String>,
    /// New contents by path, or `None` for a deleted file.
    edits: BTreeMap<String, Option<Bytes>>,
}

impl OpenFiles {
    /// Applies the edits to the files on the member's disk.
    pub(crate) fn apply_edits(&self, files: &mut Vec<DiskFile>) {
        if self.edits.is_empty() {
            return;
        }
        files.retain(|file| !self.edits.contains_key(&file.path));
        for (path, bytes) in &self.edits {
            files.extend(bytes.clone().map(|bytes| DiskFile { path: path.clone(), bytes }));
        }
        member::order::sort_by(files, |one, other| one.path < other.path);
    }

    /// Records edits that turn the directory into `files`.
    pub(crate) fn record_edits(&mut self, on_disk: Vec<DiskFile>, files: Vec<DiskFile>) {
        let removed = on_disk.iter().filter(|file| !files.contains(file));
        self.edits = removed.map(|file| (file.path.clone(), None)).collect();
        let written = files.into_iter().filter(|file| !on_disk.contains(file));
        self.edits.extend(written.map(|file| (file.path, Some(file.bytes))));
    }
}

/// The path of files that are open but deleted. No program can name it, since it is not absolute.
fn unlinked_path(actor: usize) -> String {
    format!("deleted {actor}")
}

impl World {
    pub(crate) fn change_open_files(&mut self, host: u16, path: String, change: OpenFileChange) {
        let machine = self.hosts[usize::from(host)].machine;
        let (dir, prefix) = self.resolve_data_dir((machine, path));
        let Some(actor) = self.members.iter().position(|slot| slot.uses_data_dir(&dir)) else {
            return;
        };
        match change {
            OpenFileChange::Moved { to } => self.move_open_files(actor, (machine, to)),
            OpenFileChange::Unlinked => {
                self.move_open_files(actor, (machine, unlinked_path(actor)))
            }
            OpenFileChange::Edited { written, removed } => {
                let removed = removed.into_iter().map(|path| (path, None));
                let edits =
                    removed.chain(written.into_iter().map(|file| (file.path, Some(file.bytes))));
                let edits = edits.map(|(path, bytes)| (format!("{prefix}{path}"), bytes));
                self.members[actor].open_files.edits.extend(edits);
            }
        }
        // The member may have exited since the program saw it running.
        if !self.members[actor].process.is_alive() {
            self.close_files(actor as u16);
        }
    }

    fn move_open_files(&mut self, actor: usize, mut to: DirKey) {
        self.data_dirs.remove(&to);
        // A stopped member owns its directory, so it gets a copy.
        if let Some(other) = self.members.iter().position(|slot| slot.uses_data_dir(&to)) {
            let files = self.members[actor].disk.visible_files();
            self.members[other].disk.replace_files(&files);
            to.1 = unlinked_path(actor);
        }
        let slot = &mut self.members[actor];
        let from = std::mem::replace(&mut slot.data_dir, to.1);
        slot.open_files.started_in.get_or_insert(from);
    }

    /// Makes the edits part of an ended member's disk, and returns the member to the path that it
    /// was started with.
    pub(crate) fn close_files(&mut self, actor: u16) {
        let slot = &mut self.members[usize::from(actor)];
        let open_files = std::mem::take(&mut slot.open_files);
        if !open_files.edits.is_empty() {
            let mut files = slot.disk.visible_files();
            open_files.apply_edits(&mut files);
            slot.disk.replace_files(&files);
        }
        let Some(path) = open_files.started_in else { return };
        let dir = (slot.machine, path);
        let runs_there = |slot: &MemberSlot| slot.uses_data_dir(&dir) && slot.process.is_alive();
        if !self.members.iter().any(runs_there) {
            let unlinked = (dir.0, unlinked_path(usize::from(actor)));
            self.use_data_dir(actor, dir);
            self.data_dirs.remove(&unlinked);
        }
    }
}
