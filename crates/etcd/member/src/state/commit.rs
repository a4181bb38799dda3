//! Backend commits: keeps the file on disk up to date while the member runs.
//!
//! Mirrors the batch transaction of `mvcc/backend`, which commits every 10,000 operations and every
//! 100 ms. Here the file is written every 1,000 entries, with every snapshot, on defragmentation
//! and on a graceful stop. Instead of the timer, it is written when a user reads it, which costs
//! nothing otherwise. The log holds the entries that are not in the file yet.
//!
//! Between compactions revisions are only appended, so a commit writes just the new pages, and the
//! result is identical to a file written in one go. A full rewrite, as needed after a compaction,
//! waits for the next snapshot unless the file is small.

use std::ops::Range;

use bolt::Writer;
use bytes::Bytes;
use mvcc::Revision;
use proto::Profile;
use proto::raftpb::ConfState;

use super::{LogPosition, Pairs, State};
use crate::data_dir::DB;
use crate::io::DiskOp;
use crate::{MemberBug, MemberConfig, limits};

/// The state of the backend file on disk.
pub(super) struct CommitState {
    /// The last entry that is in it.
    index: u64,
    /// None when the file there was written by another process or member.
    resume_point: Option<ResumePoint>,
}

/// The point from which the next file can continue, if it begins with the same pairs.
pub(super) struct ResumePoint {
    /// Positioned after the last revision.
    pub(super) writer: Writer,
    pub(super) last: Revision,
    pub(super) compact_rev: i64,
    /// The buckets that precede the `key` bucket.
    pub(super) before: Vec<(&'static str, Pairs)>,
}

/// A backend file, or only its changed parts.
pub(super) struct DbFile {
    /// The file without the `kept` range.
    pub(super) bytes: Bytes,
    /// The byte range that is unchanged from the previous file.
    pub(super) kept: Range<u64>,
    pub(super) resume_point: ResumePoint,
}

impl CommitState {
    pub(super) fn new(index: u64) -> Self {
        CommitState { index, resume_point: None }
    }

    /// Called when the written file has been replaced by another.
    pub(super) fn clear_resume_point(&mut self) {
        self.resume_point = None;
    }
}

/// `in_log` gives the term and the configuration at an entry of the log.
impl State {
    /// The log position of the applied state.
    fn log_position(&self, in_log: impl FnOnce(u64) -> (u64, ConfState)) -> LogPosition {
        // After a restart the backend may be ahead of the log.
        let index = self.applied.max(self.backend_index);
        LogPosition {
            index,
            since_3_5: (self.profile >= Profile::V3_5).then(|| in_log(index)),
            storage_version: self.storage_version.clone(),
            injected_bug: self.injected_bug,
        }
    }

    /// The current backend file. Its length becomes the database's reported size.
    pub(crate) fn db_file(
        &mut self,
        in_log: impl FnOnce(u64) -> (u64, ConfState),
    ) -> Result<Bytes, String> {
        let file = self.build_db_file(&self.log_position(in_log))?;
        self.store.record_file_size(file.len() as u64);
        Ok(file)
    }

    /// The operation that brings the backend file up to date. Its length becomes the database's
    /// reported size.
    pub(crate) fn commit_backend(
        &mut self,
        in_log: impl FnOnce(u64) -> (u64, ConfState),
    ) -> Result<DiskOp, String> {
        let place = self.log_position(in_log);
        debug_assert!(place.index >= self.commits.index, "the consistent index never falls");
        let DbFile { bytes, kept, resume_point } =
            self.build_db_delta(&place, self.commits.resume_point.as_ref())?;
        self.store.record_file_size(bytes.len() as u64 + (kept.end - kept.start));
        self.commits = CommitState { index: place.index, resume_point: Some(resume_point) };
        let path = DB.into();
        Ok(if kept.is_empty() {
            DiskOp::Replace { path, bytes }
        } else {
            DiskOp::ReplaceAround { path, kept, bytes }
        })
    }

    pub(crate) fn set_injected_bug(&mut self, bug: Option<MemberBug>) {
        self.injected_bug = bug;
    }

    /// Whether anything was applied since the last commit.
    pub(crate) fn is_backend_dirty(&self) -> bool {
        self.applied > self.commits.index
    }

    /// Whether enough entries were applied since the last commit. A commit that would write too
    /// much waits for the next snapshot.
    pub(crate) fn is_commit_due(&self, config: &MemberConfig) -> bool {
        let due = self.commits.index + commit_interval_entries(config);
        if self.applied < due || self.applied < self.backend_index {
            return false;
        }
        let written = self.commits.resume_point.as_ref();
        let kept = written.filter(|written| written.compact_rev == self.store.compact_rev());
        let kept_bytes = kept.map_or(0, |written| written.writer.omitted_range().end);
        self.store.size_bytes().saturating_sub(kept_bytes) <= limits::COMMIT_BYTES_MAX
    }
}

/// Several commits come between two snapshots.
fn commit_interval_entries(config: &MemberConfig) -> u64 {
    (config.snapshot_entries() / 10).clamp(1, limits::COMMIT_ENTRIES)
}
