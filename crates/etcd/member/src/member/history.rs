//! Answers the History view's query from the store, the lessor and the watch hub.

use mvcc::{KeyRange, WatchProgress, prefix_end};
use store_report::mvcc::{LIST_MAX, Query, Report, Watcher};

use super::Member;
use crate::Micros;

impl Member {
    /// Reads the key history, the leases at time `now`, and this member's watchers. `None` while
    /// the member is not running. Like [`Member::look`], this is not an input.
    #[cold]
    pub fn history(&self, query: &Query, now: Micros) -> Option<Report> {
        let running = self.running.as_ref()?;
        let mut report = running.state.history(query, now);
        report.member.clone_from(&running.config.name);
        let index = running.state.store().key_index(&query.prefix);
        let has_key = index.is_some_and(|it| it.get(report.revision).is_ok());
        report.holders.push((report.member.clone(), has_key));
        report.cluster_id = running.owner.cluster_id;
        let is_shown = |watcher: &WatchProgress| {
            let range = KeyRange::from_wire(&watcher.key, &watcher.range_end);
            let overlaps = watcher.key.starts_with(&query.prefix) || range.contains(&query.prefix);
            // A cancelled watcher is shown until the next compaction.
            overlaps && watcher.cancelled_by.is_none_or(|rev| Some(rev) == report.compacted)
        };
        let watchers: Vec<WatchProgress> = running.services.watchers().filter(is_shown).collect();
        report.watcher_count = watchers.len() as u64;
        let describe = |watcher: &WatchProgress| Watcher {
            member: running.config.name.clone(),
            key: watcher.key.to_vec(),
            range_end: watcher.range_end.to_vec(),
            is_prefix: watcher.range_end == prefix_end(&watcher.key),
            start: watcher.start,
            reached: watcher.reached,
            is_cancelled: watcher.cancelled_by.is_some(),
        };
        report.watchers = watchers.iter().take(LIST_MAX).map(describe).collect();
        Some(report)
    }
}
