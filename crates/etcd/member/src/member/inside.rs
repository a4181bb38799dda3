//! Reads a member's memory and files for the Inside view.
//!
//! The files are read with the code of a member's start, so the view shows what a restart would find.

use store_report::mvcc::Query;
use store_report::mvcc::inside::{Disk, Entry, Memory, Space};

use super::Member;
use crate::data_dir::{DB, DataDir};
use crate::{DiskFile, Micros, Profile, consensus, state};

impl Member {
    /// `None` while the member is not running. This is not an input, and not part of the stable API.
    #[cold]
    pub fn read_memory(&self, query: &Query, now: Micros) -> Option<Memory> {
        let running = self.running.as_ref()?;
        let status = running.status();
        let store = running.state.store();
        let (current_bytes, history_count) = store.forecast_compaction();
        let mut entries = Vec::new();
        for cell in status.cells {
            entries.push(Entry { index: cell.index, label: cell.label });
        }

        Some(Memory {
            is_leader: status.role == primitives::Role::Leader,
            has_leader: status.leader != 0,
            lists_keys_from_index: running.config.profile >= Profile::V3_7,
            first_index: running.consensus.first_index(),
            last_index: status.last_index,
            commit: status.commit,
            applied: status.applied,
            entries,
            next_snapshot_index: running.consensus.next_snapshot_index(),
            keys: self.history(query, now)?,
            space: Space {
                size_bytes: store.size_bytes(),
                in_use_bytes: store.size_in_use_bytes(),
                current_bytes,
                history_count,
                quota_bytes: running.config.quota_bytes(),
                has_space_alarm: running
                    .state
                    .alarms()
                    .is_raised(proto::etcdserverpb::AlarmType::Nospace),
            },
            recovery: running.recovery,
        })
    }
}

/// Reads the log and the database of a data directory.
#[cold]
pub fn read_disk(files: &[DiskFile]) -> Disk {
    let dir = DataDir::new(files);
    let mut disk = Disk::default();
    if dir.has_log() {
        disk.wal.error =
            consensus::read_wal(&dir, &state::label, &mut disk.wal).err().unwrap_or_default();
    }
    if let Some(file) = dir.file(DB).filter(|file| !file.is_empty()) {
        disk.database.error =
            state::read_database(file, &mut disk.database).err().unwrap_or_default();
    }
    disk
}
