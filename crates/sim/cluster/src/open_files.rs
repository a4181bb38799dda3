//! Changes that programs make to a member's data directory.
//!
//! A process holds open files, not paths. A running member therefore keeps its disk whatever
//! happens to the names, and the changes take effect when it ends.
//!
//! Left out: etcd failing earlier than its next purge, when it cannot create a snapshot or a WAL
//! segment in a directory that is gone.

use std::collections::{BTreeMap, BTreeSet};

use actor::{DataDirEdit, DirLocation, DirState};
use bytes::Bytes;
use member::DiskFile;

use crate::data_dirs::DirKey;
use crate::{HostId, MemberIndex, World};

/// The difference between a member's disk and its data directory.
#[derive(Default)]
pub(crate) struct OpenFiles {
    pub(crate) state: DirState,
    /// New contents by name, or `None` for a name that is gone.
    edits: BTreeMap<String, Option<Bytes>>,
    /// The disk's files when the directory was moved or deleted. Later ones are not in place.
    names_at_move: Option<BTreeSet<String>>,
}

/// The last contents of files that lost their names, until the machine has fetched them.
pub(crate) struct ClosedFiles {
    pub(crate) files: Vec<DiskFile>,
    pub(crate) location: DirLocation,
    pub(crate) keys: Option<u64>,
}

impl OpenFiles {
    /// The files that the directory has, and those of the disk that it does not have.
    pub(crate) fn split(&self, mut files: Vec<DiskFile>) -> (Vec<DiskFile>, Vec<DiskFile>) {
        let is_displaced = |file: &mut DiskFile| {
            self.edits.contains_key(&file.path)
                || self.names_at_move.as_ref().is_some_and(|names| !names.contains(&file.path))
        };
        let displaced = files.extract_if(.., is_displaced).collect();
        for (path, bytes) in &self.edits {
            files.extend(bytes.clone().map(|bytes| DiskFile { path: path.clone(), bytes }));
        }
        primitives::sort_by(&mut files, |one, other| one.path.cmp(&other.path));
        (files, displaced)
    }

    fn record(&mut self, edit: DataDirEdit) {
        self.edits.retain(|name, _| !edit.restored.contains(name));
        self.edits.extend(edit.removed.into_iter().map(|name| (name, None)));
        self.edits.extend(edit.written.into_iter().map(|file| (file.path, Some(file.bytes))));
        self.state = edit.state;
    }
}

impl World {
    pub(crate) fn edit_data_dir(&mut self, host: HostId, path: String, edit: DataDirEdit) {
        let dir = DirKey { machine: self.machine_of(host), path };
        let Some(actor) = self.members.iter().position(|slot| slot.uses_data_dir(&dir)) else {
            let mut changes = OpenFiles::default();
            changes.record(edit);
            if !changes.edits.is_empty() {
                let disk = self.data_dirs.entry(dir).or_default();
                disk.replace_files(&changes.split(disk.visible_files()).0);
            }
            return;
        };
        let slot = &mut self.members[actor];
        let open = &mut slot.open_files;
        open.record(edit);
        if open.state.location == DirLocation::InPlace {
            open.names_at_move = None;
        } else if open.names_at_move.is_none() {
            let names = slot.disk.visible_files().into_iter().map(|file| file.path);
            open.names_at_move = Some(names.collect());
        }
        if !slot.process.is_alive() {
            self.close_files(MemberIndex::at(actor));
        }
    }

    /// Makes the programs' changes part of the disk of a member that is not running.
    pub(crate) fn close_files(&mut self, actor: MemberIndex) {
        let slot = &mut self.members[actor];
        let mut open = std::mem::take(&mut slot.open_files);
        slot.open_files.state.start_error = open.state.start_error.take();
        if open.edits.is_empty() {
            return;
        }
        let (files, mut displaced) = open.split(slot.disk.visible_files());
        let closed =
            self.closed_files.entry(DirKey { machine: slot.machine, path: slot.data_dir.clone() });
        let closed = closed.or_insert(ClosedFiles {
            files: Vec::new(),
            location: open.state.location,
            keys: slot.disk.keys_at_exit,
        });
        displaced.retain(|file| closed.files.iter().all(|earlier| earlier.path != file.path));
        closed.files.append(&mut displaced);
        slot.disk.replace_files(&files);
    }
}
