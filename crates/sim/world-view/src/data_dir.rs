//! The members' data directories, and the contents of a database.

use serde::{Deserialize, Serialize};

/// A data directory that a member has run on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataDirReport {
    /// The machine's index among the session's machines.
    pub machine: u16,
    /// The path on the machine, behind any container mounts. `None` if the directory was deleted
    /// while the member had its files open.
    pub path: Option<String>,
    /// The member that uses it, or used it last. Empty if that member has moved to another.
    pub member: String,
    pub has_data: bool,
    /// The number of keys when a member last stopped gracefully on it.
    pub keys: Option<u64>,
    pub empty_start: Option<EmptyStart>,
}

/// A member that once had data was restarted without any, and has not been given other data since.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EmptyStart {
    /// Unknown if the member was killed, because its database file then lags behind its log.
    pub keys_before: Option<u64>,
}

/// What a snapshot, or the database of a data directory, holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    /// A hash of the file, which identifies its copies.
    pub hash: u64,
    pub revision: i64,
    /// Those that exist at that revision, sorted.
    pub keys: Vec<Vec<u8>>,
    pub member_count: usize,
}
