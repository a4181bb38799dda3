//! The results of crate `inspect`: the [`Summary`] of an etcd database, and the [`messages`]
//! between the snapshot explorer and its worker.
//!
//! They are here so that the page can use them without the reader. The JSON form
//! of [`Summary`] is the output of `etcd-lab inspect --json`, so its field names are an interface.

pub mod messages;
mod name;

pub use name::Name;

use serde::{Deserialize, Serialize};

/// Everything about a database except its values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    pub file_bytes: u64,
    /// The size of all pages, which etcd reports as the database size.
    pub database_bytes: u64,
    pub page_bytes: u32,
    pub checksum: Checksum,
    /// Empty for an intact file.
    pub problems: Vec<Problem>,
    pub space: SpaceUsage,
    /// The estimated database size after a defragmentation.
    pub defragmented_bytes: u64,
    /// The same after a compaction at [`Summary::revision`] and a defragmentation.
    pub compacted_bytes: u64,
    /// `None` if pages are damaged, since `snapshot status` fails on such a file.
    pub status: Option<Status>,
    /// The revision that a member would start with.
    pub revision: i64,
    /// 0 if the database has never been compacted.
    pub compacted_revision: i64,
    /// The number of keys that exist at the newest revision.
    pub keys: u64,
    /// The number of deleted keys that still have a tombstone.
    pub deleted_keys: u64,
    /// The number of stored revisions of all keys, including tombstones.
    pub revisions: u64,
    /// The number of entries in all buckets.
    pub entries: u64,
    pub leases: u64,
    pub members: Vec<Member>,
    pub alarms: Vec<Alarm>,
    pub auth: Auth,
    /// Empty if the file does not record it.
    pub cluster_version: String,
    /// Recorded since etcd 3.6.
    pub storage_version: String,
    /// The index of the last Raft entry that was applied.
    pub consistent_index: u64,
    /// By the size of the current revision.
    pub largest_keys: Vec<KeyUsage>,
    /// By [`KeyUsage::writes`].
    pub most_rewritten_keys: Vec<KeyUsage>,
    /// By [`KeyUsage::history_bytes`].
    pub most_history_keys: Vec<KeyUsage>,
    /// Each resource under `/registry/` and each other top-level prefix, largest first.
    pub prefixes: Vec<PrefixUsage>,
}

/// The state of the SHA-256 that `snapshot save` appends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Checksum {
    #[default]
    Absent,
    Valid,
    Mismatch,
}

/// The parts of a file. They add up to its size.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SpaceUsage {
    /// The newest revision of each key that exists.
    pub live_bytes: u64,
    /// Revisions that were overwritten or deleted.
    pub history_bytes: u64,
    pub tombstone_bytes: u64,
    pub free_bytes: u64,
    /// Meta, branch and freelist pages, page headers, the unused ends of pages, and the checksum.
    pub overhead_bytes: u64,
    /// The entries of all buckets but `key`.
    pub other_buckets_bytes: u64,
    /// The part of a member's file after the last page.
    pub preallocated_bytes: u64,
    /// In a damaged file, the pages that could not be read or reached. Some may be free.
    pub unreadable_bytes: u64,
}

/// The output of `etcdutl snapshot status -w json` of the release that wrote the file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub hash: u32,
    /// The newest stored revision. It is below the store's revision if that was a compacted delete.
    pub revision: i64,
    /// [`Summary::entries`] up to etcd 3.5, and [`Summary::keys`] since 3.6.
    pub total_key: u64,
    pub total_size: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// In hexadecimal.
    pub id: String,
    pub name: String,
    pub peer_urls: Vec<String>,
    pub is_learner: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alarm {
    /// The member's id in hexadecimal.
    pub member: String,
    /// `NOSPACE` or `CORRUPT`.
    pub alarm: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Auth {
    pub enabled: bool,
    pub users: u64,
    pub roles: u64,
}

/// The space that one key takes. Sizes include the key and etcd's metadata.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyUsage {
    pub key: Name,
    /// 0 for a deleted key.
    pub live_bytes: u64,
    /// Its older revisions and tombstones.
    pub history_bytes: u64,
    /// The number of its revisions in the file.
    pub revisions: u64,
    /// Its version, which also counts compacted writes, or its revisions if those are more.
    pub writes: u64,
}

/// The space that the keys with one prefix take.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PrefixUsage {
    /// Empty for all keys that no other entry covers.
    pub prefix: Name,
    pub keys: u64,
    pub live_bytes: u64,
    pub history_bytes: u64,
    pub revisions: u64,
}

/// Damage that leaves at least a part of the file readable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Problem {
    Truncated {
        expected_bytes: u64,
        file_bytes: u64,
    },
    ChecksumMismatch,
    /// The bytes after the last page are neither preallocated space nor a checksum.
    TrailingBytes {
        bytes: u64,
    },
    /// One of the two meta pages is invalid.
    MetaPage {
        page: u64,
    },
    BothMetaPages,
    Page {
        page: u64,
        fault: PageFault,
    },
    /// The number of damaged pages that are not listed.
    MorePages {
        pages: u64,
    },
    /// Entries of the bucket `key` that are not revisions of a key.
    InvalidEntries {
        entries: u64,
    },
    /// Revisions were found in pages that the tree does not reach.
    Recovered {
        revisions: u64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PageFault {
    OutOfRange,
    /// Its header has another id or an unexpected type.
    Header,
    /// Its elements overlap, exceed the page or are out of order.
    Elements,
    /// It is referenced more than once, as in a cycle.
    Repeated,
    /// The freelist and the tree disagree about it.
    Freelist,
}

/// The reason that a file cannot be opened at all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OpenError {
    Empty,
    /// An archive that cannot be unpacked, with the name of its format, such as `zstd`.
    Archive(String),
    /// With the name of the outermost format.
    DamagedArchive(String),
    EncryptedArchive,
    /// With the number of a compression method other than Deflate.
    ZipMethod(u16),
    /// The archive, or all its files together, exceed the limit.
    ArchiveTooLarge {
        limit_bytes: u64,
    },
    /// The content of a pipe exceeds the limit.
    StreamTooLarge {
        limit_bytes: u64,
    },
    /// An archive without a database.
    NoDatabase,
    /// With the paths of the archive's first two databases.
    SeveralDatabases([String; 2]),
    Sqlite,
    Text,
    Wal,
    /// A `.snap` file, which holds the v2 store.
    RaftSnapshot,
    Zeros,
    /// It starts like a database, but ends before the first data page.
    TooShort,
    /// A bbolt file without etcd's buckets.
    OtherProgram,
    Unknown,
    /// With the error of the operating system or the browser.
    Read(String),
}
