//! Reports how far each watcher has got, for the History view. etcd has no such API.

use bytes::Bytes;

use super::{SyncState, WatchHub, Watcher};

/// The number of cancelled watchers that are remembered.
const CANCELLED_MAX: usize = 3;

/// A watcher's range and position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WatchProgress {
    pub key: Bytes,
    pub range_end: Bytes,
    /// The first revision that it asked for.
    pub start: i64,
    /// It has been sent all its events up to this revision.
    pub reached: i64,
    /// The compaction revision that cancelled it.
    pub cancelled_by: Option<i64>,
}

impl Watcher {
    fn progress(&self, synced_rev: i64) -> WatchProgress {
        WatchProgress {
            key: self.key.clone(),
            range_end: self.range_end.clone(),
            start: self.first_rev,
            reached: match self.state {
                SyncState::Synced => synced_rev,
                _ => self.min_rev.saturating_sub(1),
            },
            cancelled_by: None,
        }
    }
}

impl WatchHub {
    /// The last few watchers that a compaction cancelled, then the active ones.
    pub fn watchers(&self) -> impl Iterator<Item = WatchProgress> {
        let active = self.watchers.values().filter(|watcher| watcher.state != SyncState::Compacted);
        self.cancelled.iter().cloned().chain(active.map(|watcher| watcher.progress(self.rev)))
    }

    /// A client closes a cancelled watcher within milliseconds, too soon for anyone to see it.
    pub(super) fn remember_cancelled(&mut self, watcher_id: super::WatcherId, compact_rev: i64) {
        let Some(watcher) = self.watchers.get(&watcher_id) else { return };
        let progress =
            WatchProgress { cancelled_by: Some(compact_rev), ..watcher.progress(self.rev) };
        self.cancelled.retain(|other| *other != progress);
        self.cancelled.push_back(progress);
        if self.cancelled.len() > CANCELLED_MAX {
            self.cancelled.pop_front();
        }
    }
}
