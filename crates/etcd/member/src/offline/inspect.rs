//! Reads a database file as the offline tools of 3.6 do: the hash of its history, the number of
//! live keys, and its schema version (`etcdutl/hashkv_command.go`, `storage/schema`).

use bytes::Bytes;
use mvcc::RangeOptions;
use proto::Profile;

use crate::MemberConfig;
use crate::state::State;
use crate::state::files::{self, Meta};

/// The output of `etcdutl hashkv`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileHash {
    pub hash: u32,
    pub hash_revision: i64,
    /// -1 when nothing was compacted.
    pub compact_revision: i64,
}

fn load_state(file: &Bytes, profile: Profile) -> Result<State, String> {
    let config = MemberConfig { profile, ..MemberConfig::default() };
    State::from_db(file, &config)
}

/// The hash of the history up to `rev`, 0 for all of it.
///
/// # Errors
/// The file is not a database, or the revision is compacted or in the future.
pub fn hash_kv(file: &Bytes, rev: i64, profile: Profile) -> Result<FileHash, String> {
    let hash = load_state(file, profile)?.store().hash_kv(rev).map_err(|e| e.to_string())?;
    let mvcc::HashKv { hash, compact_revision, hash_revision } = hash;
    Ok(FileHash { hash, hash_revision, compact_revision })
}

/// The number of live keys, as 3.6's `snapshot status` reports it. A trailing checksum is ignored.
///
/// # Errors
/// The file is not a database.
pub fn live_keys(file: &Bytes) -> Result<u64, String> {
    let state = load_state(file, Profile::V3_6)?;
    let options = RangeOptions { count_only: true, ..RangeOptions::default() };
    let found = state.store().range(&[0], &[0], options).map_err(|e| e.to_string())?;
    Ok(found.count.unsigned_abs())
}

/// The storage schema version of a database.
#[derive(Clone, Debug)]
pub struct Schema {
    file: Bytes,
    meta: Meta,
}

impl Schema {
    /// # Errors
    /// The file is not a database.
    pub fn read(file: &Bytes) -> Result<Schema, String> {
        Ok(Schema { file: file.clone(), meta: files::read_meta(file)? })
    }

    /// The version recorded in the file, if any, such as `3.6.0`.
    pub fn storage_version(&self) -> Option<&str> {
        self.meta.storage_version.as_deref()
    }

    /// The minor number of the release; none for a file from before 3.5.
    pub fn version(&self) -> Option<u32> {
        match self.storage_version() {
            Some(text) => text.split('.').nth(1).and_then(|minor| minor.parse().ok()),
            None => self.meta.has_term_and_conf_state.then_some(5),
        }
    }

    /// The file converted to the schema of 3.5 or 3.6.
    ///
    /// # Errors
    /// The file is not a database.
    pub fn at(&self, minor: u32) -> Result<Bytes, String> {
        let version = (minor > 5).then(|| format!("3.{minor}.0"));
        files::with_storage_version(&self.file, version.as_deref())
    }
}
