//! The memory and the files of one member, as plain data for the Inside view.
//!
//! Every list holds only the newest items, so a report's size does not depend on that of the store.

use serde::{Deserialize, Serialize};

use crate::mvcc::Version;

/// The maximum number of entries of a log, and of pairs of a database file.
pub const ROWS_MAX: usize = 12;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    pub member: String,
    /// The window of the key index.
    pub keys: crate::mvcc::Query,
}

/// Its two parts are read in different wasm instances, and their encodings are concatenated.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// `None` while the member has no process.
    pub memory: Option<Memory>,
    pub disk: Disk,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Memory {
    pub is_leader: bool,
    pub has_leader: bool,
    /// Since 3.7, etcd answers `--keys-only` without reading the database.
    pub lists_keys_from_index: bool,
    /// The oldest entry that the Raft log still has.
    pub first_index: u64,
    pub last_index: u64,
    pub commit: u64,
    pub applied: u64,
    pub entries: Vec<Entry>,
    /// The entry after which the next Raft snapshot is due.
    pub next_snapshot_index: u64,
    /// The key index, the revisions and the watchers.
    pub keys: crate::mvcc::Report,
    pub space: Space,
    /// What this process found on its disk. `None` if it began without a log.
    pub recovery: Option<Recovery>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub index: u64,
    pub label: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Space {
    /// `dbSize` and `dbSizeInUse` of `endpoint status`.
    pub size_bytes: u64,
    pub in_use_bytes: u64,
    /// The bytes in use after a compaction at the current revision.
    pub current_bytes: u64,
    /// The stored pairs and tombstones that such a compaction would remove.
    pub history_count: u64,
    pub quota_bytes: Option<u64>,
    pub has_space_alarm: bool,
}

/// The log indexes from which a member starts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recovery {
    /// The last entry whose changes are in the database file.
    pub database_index: u64,
    pub commit: u64,
    pub last_index: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disk {
    /// Empty if no member has the name in the query.
    pub member: String,
    pub time_us: u64,
    /// Its process is stopped by a signal.
    pub is_paused: bool,
    pub files: Vec<File>,
    pub wal: Wal,
    pub database: Database,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct File {
    /// Relative to the data directory.
    pub path: String,
    pub size_bytes: u64,
    /// It has a flipped bit, whether or not a reader notices.
    pub is_damaged: bool,
}

/// The write-ahead log after the newest Raft snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wal {
    /// Why it cannot be read, in the words of a member that starts on it.
    pub error: String,
    pub snapshot_index: u64,
    pub commit: u64,
    pub last_index: u64,
    /// The last entry that a completed sync covers.
    pub synced_index: u64,
    pub entries: Vec<Entry>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Database {
    pub error: String,
    /// The last entry whose changes are in the file.
    pub index: u64,
    /// The newest pairs and tombstones of the file, with their keys.
    pub pairs: Vec<(Vec<u8>, Version)>,
}

// These are not generic, so that their code is optimised for size with this crate.
impl Memory {
    pub fn encode(memory: Option<&Memory>) -> Vec<u8> {
        primitives::encode(&memory)
    }
}

impl Disk {
    pub fn encode(&self) -> Vec<u8> {
        primitives::encode(self)
    }
}

impl Report {
    /// `None` without a log.
    pub fn recovery(&self) -> Option<Recovery> {
        let Disk { wal, database, .. } = &self.disk;
        let stored = Recovery {
            database_index: database.index,
            commit: wal.commit,
            last_index: wal.last_index,
        };
        self.memory
            .as_ref()
            .map_or((wal.last_index > 0).then_some(stored), |memory| memory.recovery)
    }
}
