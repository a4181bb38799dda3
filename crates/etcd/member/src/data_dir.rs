//! The layout of a data directory, with etcd's names: `member/wal`, `member/snap` and
//! `member/snap/db`.
//!
//! Mirrors `recoverSnapshotBackend` of `etcdserver/backend.go`, which selects the database at
//! startup. `consensus` selects the WAL files.

use bytes::Bytes;
use prost::Message as _;
use proto::etcdserverpb::Metadata;

use crate::DiskFile;
use crate::io::DiskOp;

pub(crate) const WAL_DIR: &str = "member/wal/";
pub(crate) const SNAP_DIR: &str = "member/snap/";
/// The backend.
pub(crate) const DB: &str = "member/snap/db";

/// Whether this path in a data directory is a WAL file. A directory without WAL files belongs to a
/// new member, regardless of its other contents (`wal.Exist`).
pub fn is_log_file(path: &str) -> bool {
    parse_wal_path(path).is_some()
}

/// Parses the sequence number and first index from a WAL file's path.
fn parse_wal_path(path: &str) -> Option<(u64, u64)> {
    wal::parse_file_name(path.strip_prefix(WAL_DIR)?)
}

/// The member and cluster that own the directory, from the WAL's metadata record.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WalMetadata {
    pub(crate) member_id: u64,
    pub(crate) cluster_id: u64,
}

impl WalMetadata {
    pub(crate) fn encode(self) -> Vec<u8> {
        Metadata { node_id: self.member_id, cluster_id: self.cluster_id }.encode_to_vec()
    }

    /// Returns `None` if the bytes are not a metadata record.
    pub(crate) fn decode(record: Bytes) -> Option<WalMetadata> {
        let Metadata { node_id, cluster_id } = Metadata::decode(record).ok()?;
        Some(WalMetadata { member_id: node_id, cluster_id })
    }
}

/// The member id in the directory's WAL; `None` if there is no readable WAL.
pub fn id_on_disk(disk: &[DiskFile]) -> Option<u64> {
    let dir = DataDir::new(disk);
    let first = dir.segments.first()?;
    let metadata = Metadata::decode(wal::read_metadata(&first.file.bytes)?).ok()?;
    Some(metadata.node_id).filter(|id| *id != 0)
}

/// One file of the log.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Segment<'a> {
    pub(crate) seq: u64,
    /// The first entry that may be in it.
    pub(crate) index: u64,
    pub(crate) file: &'a DiskFile,
}

/// The files of a directory, found by name.
pub(crate) struct DataDir<'a> {
    files: &'a [DiskFile],
    /// In order of their numbers.
    pub(crate) segments: Vec<Segment<'a>>,
}

impl<'a> DataDir<'a> {
    pub(crate) fn new(files: &'a [DiskFile]) -> Self {
        let mut segments: Vec<Segment<'a>> = files
            .iter()
            .filter_map(|file| {
                let (seq, index) = parse_wal_path(&file.path)?;
                Some(Segment { seq, index, file })
            })
            .collect();
        primitives::sort_by(&mut segments, |one, other| one.seq.cmp(&other.seq));
        DataDir { files, segments }
    }

    /// `wal.Exist`: a directory without a log belongs to a new member.
    pub(crate) fn has_log(&self) -> bool {
        !self.segments.is_empty()
    }

    pub(crate) fn file(&self, path: &str) -> Option<&'a Bytes> {
        self.files.iter().find(|file| file.path == path).map(|file| &file.bytes)
    }

    /// Paths of all snapshot files, the oldest first.
    pub(crate) fn snapshot_paths(&self) -> Vec<&'a str> {
        let mut found: Vec<((u64, u64), &str)> = self
            .files
            .iter()
            .filter_map(|file| {
                let name = file.path.strip_prefix(SNAP_DIR)?;
                Some((wal::parse_snap_file_name(name)?, file.path.as_str()))
            })
            .collect();
        primitives::sort(&mut found);
        found.into_iter().map(|(_, path)| path).collect()
    }

    /// The backend file that matches a snapshot at `index` (0 for no snapshot), if any. If it was
    /// received from the leader and still has its temporary name, also returns the rename.
    ///
    /// # Errors
    /// The database is older than the snapshot, and the snapshot's own database is missing.
    pub(crate) fn find_backend(
        &self,
        index: u64,
        consistent_index: impl Fn(&Bytes) -> Result<u64, String>,
    ) -> Result<(Option<&'a Bytes>, Option<DiskOp>), String> {
        // bbolt takes an empty file for a new database.
        let db = self.file(DB).filter(|file| !file.is_empty());
        let reached = db.map_or(Ok(0), consistent_index)?;
        if reached >= index {
            return Ok((db, None));
        }
        let from = format!("{SNAP_DIR}{}", wal::snap_db_file_name(index));
        let received = self.file(&from).ok_or(
            "recovering backend from snapshot error: failed to find database snapshot file (snap: \
             snapshot file doesn't exist)",
        )?;
        Ok((Some(received), Some(DiskOp::Rename { from, to: DB.into() })))
    }
}
