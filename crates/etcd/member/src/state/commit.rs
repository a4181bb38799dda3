//! Commits of the backend: its file on the disk, brought up to date while the member runs.
//!
//! Mirrors the batch transaction of `mvcc/backend`, which commits every 10,000 operations. Here the file
//! follows the log every 1,000 entries, with every snapshot, by defragmentation, when the process ends in
//! good order, and when somebody looks at it, in place of the commit every 100 ms: so that one costs nothing
//! where nobody does. The log has what is not in the file yet.
//!
//! The keys' revisions only grow at their end until they are compacted, so a commit writes the pages that
//! are new and keeps the others, and the bytes are those of a file written at once. One that would have to
//! be written anew, after a compaction, waits for the next snapshot unless it is small.

use std::ops::Range;

use bolt::Writer;
use bytes::Bytes;
use mvcc::Revision;
use proto::Profile;
use proto::raftpb::ConfState;

use super::{Pairs, Place, State};
use crate::data_dir::DB;
use crate::io::DiskOp;
use crate::{MemberConfig, limits};

/// What of the backend is on the disk.
pub(super) struct Commits {
    /// The last entry that is in it.
    index: u64,
    /// None when the file there was written by another process or member.
    written: Option<Written>,
}

/// Where the next file goes on, if it begins with the same pairs.
pub(super) struct Written {
    /// Stands behind the last revision.
    pub(super) writer: Writer,
    pub(super) last: Revision,
    pub(super) compact_rev: i64,
    /// The buckets that lie before the keys.
    pub(super) before: Vec<(&'static str, Pairs)>,
}

/// A backend's file, or what is new in it.
pub(super) struct DbFile {
    /// Without what is kept.
    pub(super) bytes: Bytes,
    /// What the file before this one had in the same place.
    pub(super) kept: Range<u64>,
    pub(super) written: Written,
}

impl Commits {
    pub(super) fn new(index: u64) -> Self {
        Commits { index, written: None }
    }

    /// Another file has taken the place of what was written.
    pub(super) fn forget(&mut self) {
        self.written = None;
    }
}

/// `in_log` gives the term and the configuration at an entry of the log.
impl State {
    /// Where the applied state stands in the log.
    fn place(&self, in_log: impl FnOnce(u64) -> (u64, ConfState)) -> Place {
        // After a restart the backend may be ahead of the log.
        let index = self.applied.max(self.backend_index);
        Place {
            index,
            since_3_5: (self.profile >= Profile::V3_5).then(|| in_log(index)),
            storage_version: self.storage_version.clone(),
            planted: self.planted,
        }
    }

    /// The backend's file as it is now. From here on the database is as large as that.
    pub(crate) fn db_file(
        &mut self,
        in_log: impl FnOnce(u64) -> (u64, ConfState),
    ) -> Result<Bytes, String> {
        let file = self.file(&self.place(in_log))?;
        self.store.written_to(file.len() as u64);
        Ok(file)
    }

    /// The operation that brings the backend's file up to date. From here on the database is as large
    /// as that.
    pub(crate) fn commit(
        &mut self,
        in_log: impl FnOnce(u64) -> (u64, ConfState),
    ) -> Result<DiskOp, String> {
        let place = self.place(in_log);
        let DbFile { bytes, kept, written } =
            self.file_since(&place, self.commits.written.as_ref())?;
        self.store.written_to(bytes.len() as u64 + (kept.end - kept.start));
        self.commits = Commits { index: place.index, written: Some(written) };
        let path = DB.into();
        Ok(if kept.is_empty() {
            DiskOp::Replace { path, bytes }
        } else {
            DiskOp::ReplaceAround { path, kept, bytes }
        })
    }

    /// Whether anything was applied since the last commit.
    pub(crate) fn is_behind(&self) -> bool {
        self.applied > self.commits.index
    }

    /// Whether enough was applied since the last commit, unless so much would have to be written
    /// that it better waits for the next snapshot.
    pub(crate) fn is_commit_due(&self, config: &MemberConfig) -> bool {
        let due = self.commits.index + commit_entries(config);
        if self.applied < due || self.applied < self.backend_index {
            return false;
        }
        let written = self.commits.written.as_ref();
        let kept = written.filter(|written| written.compact_rev == self.store.compact_rev());
        let kept_bytes = kept.map_or(0, |written| written.writer.left_out().end);
        self.store.size_bytes().saturating_sub(kept_bytes) <= limits::COMMIT_BYTES_MAX
    }
}

/// Several commits come between two snapshots.
fn commit_entries(config: &MemberConfig) -> u64 {
    (config.snapshot_entries() / 10).clamp(1, limits::COMMIT_ENTRIES)
}
