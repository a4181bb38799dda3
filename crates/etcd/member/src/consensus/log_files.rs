//! The log's files and those of snapshots, as a start reads them.
//!
//! Mirrors `selectWALFiles` of `wal/util.go` and `Snapshotter.LoadNewestAvailable` of
//! `etcdserver/api/snap`: which files are read, and which are passed over. Left out: locks,
//! temporary files, and renaming broken snapshots.

use bytes::Bytes;
use protobuf::Message as _;
use raft::eraftpb::Snapshot;

use crate::data_dir::{DataDir, SNAP_DIR};
use crate::io::DiskOp;

/// A log as read from one snapshot on.
pub(crate) struct Log {
    pub(crate) found: wal::Recovered,
    /// Where it starts; none for the beginning of all.
    pub(crate) snapshot: Option<Snapshot>,
}

/// The log, from the newest snapshot on that is whole and that the log knows as committed.
///
/// # Errors
/// Why it cannot be read; [`fatal_text`] has a start's words for it.
pub(crate) fn read_log(dir: &DataDir<'_>) -> Result<Log, wal::Error> {
    for path in dir.snapshots().into_iter().rev() {
        let Some(snapshot) = dir.file(path).and_then(read_snapshot) else { continue };
        let (index, term) = (snapshot.get_metadata().index, snapshot.get_metadata().term);
        let start = proto::walpb::Snapshot { index, term, ..Default::default() };
        match read_from(dir, &start) {
            // A record beyond the hard state is of a snapshot whose saving was not finished.
            Ok(found) if known_and_committed(&found, index, term) => {
                return Ok(Log { found, snapshot: Some(snapshot) });
            }
            Ok(_)
            | Err(
                wal::Error::SnapshotNotFound
                | wal::Error::SnapshotMismatch
                | wal::Error::FileNotFound,
            ) => {}
            Err(error) => return Err(error),
        }
    }
    let found = read_from(dir, &proto::walpb::Snapshot::default())?;
    Ok(Log { found, snapshot: None })
}

/// The last file whose first entry is not beyond the snapshot's, and all that follow it.
fn read_from(
    dir: &DataDir<'_>,
    start: &proto::walpb::Snapshot,
) -> Result<wal::Recovered, wal::Error> {
    let first = dir.segments.iter().rposition(|segment| segment.index <= start.index);
    let segments = &dir.segments[first.ok_or(wal::Error::FileNotFound)?..];
    if segments.windows(2).any(|pair| pair[0].seq + 1 != pair[1].seq) {
        return Err(wal::Error::FileNotFound);
    }
    let bytes: Vec<&[u8]> = segments.iter().map(|segment| &segment.file.bytes[..]).collect();
    wal::read_files(&bytes, start)
}

/// What etcd writes last when it cannot read the log. It looks through all records for snapshots
/// before it reads the log, so what that finds comes without more words. Releases after 3.4 are not
/// told apart.
pub(super) fn fatal_text(error: &wal::Error) -> String {
    match error {
        wal::Error::FileNotFound => format!("open wal error: {error}"),
        wal::Error::UnexpectedType(_)
        | wal::Error::SliceOutOfRange
        | wal::Error::SnapshotMismatch
        | wal::Error::MetadataConflict => {
            format!("read wal error ({error}) and cannot be repaired")
        }
        wal::Error::Malformed(_) => UNMARSHAL_FAILED.into(),
        _ => error.to_string(),
    }
}

/// `pbutil.MustUnmarshal` of a message that is cut off.
pub(super) const UNMARSHAL_FAILED: &str = "unmarshal should never fail (unexpected EOF)";

fn read_snapshot(file: &Bytes) -> Option<Snapshot> {
    let data = wal::decode_snap(file.clone()).ok()?;
    Snapshot::parse_from_bytes(&data).ok()
}

fn known_and_committed(found: &wal::Recovered, index: u64, term: u64) -> bool {
    let is_it = |known: &proto::walpb::Snapshot| known.index == index && known.term == term;
    index <= found.hard_state.commit && found.snapshots.iter().any(is_it)
}

/// The snapshot's file, to be written whole or not at all.
pub(crate) fn snapshot_file(snapshot: &Snapshot) -> Result<(String, DiskOp), String> {
    let metadata = snapshot.get_metadata();
    let path = format!("{SNAP_DIR}{}", wal::snap_file_name(metadata.term, metadata.index));
    let data = snapshot.write_to_bytes().map_err(|e| format!("snapshot does not encode: {e}"))?;
    let op = DiskOp::Replace { path: path.clone(), bytes: wal::encode_snap(&data).into() };
    Ok((path, op))
}
