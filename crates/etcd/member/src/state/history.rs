//! Reads a window of the key history, and the leases, for the History and Inside views.
//!
//! The cost is one pass over the index entries under the prefix. Only the values in the window are
//! read.

use std::collections::BTreeSet;

use bytes::Bytes;
use mvcc::{KeyIndex, Lessor, Revision, Store};
use primitives::collect_ordered;
use proto::mvccpb::KeyValue;
use store_report::mvcc::{
    KEYS_MAX, Key, LEASE_KEYS_MAX, LIST_MAX, Lease, PREVIEW_BYTES, Query, REVISIONS_MAX, Report,
    VALUE_BYTES, Version, inside,
};

use super::{State, backend};
use crate::Micros;

impl State {
    /// Everything in a report except the member's identity and its watchers.
    pub(crate) fn history(&self, query: &Query, now: Micros) -> Report {
        let store = &self.store;
        let mut report = Report {
            prefix: query.prefix.clone(),
            revision: store.rev(),
            compacted: Some(store.compact_rev()).filter(|rev| *rev > 0),
            ..Report::default()
        };
        if query.revisions == 0 {
            return report;
        }
        choose_window(store, query, &mut report);
        let first = report.revisions.first().map_or(0, |rev| rev.number);
        let last = report.revisions.last().map_or(0, |rev| rev.number);
        for key in choose_keys(store, &mut report) {
            let Some(index) = store.key_index(&key) else { continue };
            let lease_left_s = remaining_ttl_s(&self.lessor, self.lessor.lease_of(&key), now);
            let row =
                Key { key: key.to_vec(), lease_left_s, ..key_window(store, index, first, last) };
            report.keys.extend((!row.versions.is_empty()).then_some(row));
        }
        add_leases(&self.lessor, now, &mut report);
        report.selected = query.selected.as_ref().and_then(|(key, main)| {
            let rev = revisions(store.key_index(key)?).rfind(|rev| rev.main == *main)?;
            Some((key.clone(), version_at(store, rev, VALUE_BYTES)))
        });
        report
    }
}

fn revisions(index: &KeyIndex) -> impl DoubleEndedIterator<Item = Revision> {
    index.generations().iter().flat_map(|generation| generation.revs.iter().copied())
}

/// Sets the report's revisions, its neighbouring windows and its key counts.
fn choose_window(store: &Store, query: &Query, report: &mut Report) {
    let width = (query.revisions as usize).min(REVISIONS_MAX);
    let until = query.until.unwrap_or(i64::MAX);
    let mut nearest =
        NearestRevisions { until, side_limit: 2 * width, ..NearestRevisions::default() };
    for main in report.compacted.into_iter().chain([report.revision]) {
        nearest.add(main);
    }
    for (_, index) in store.key_indexes(&query.prefix) {
        report.key_count += 1;
        report.live_count += u64::from(index.get(report.revision).is_ok());
        for generation in index.generations().iter().rev() {
            let revs = &generation.revs;
            let (before, after) = revs.split_at(revs.partition_point(|rev| rev.main <= until));
            before.iter().rev().all(|rev| nearest.add(rev.main));
            after.iter().all(|rev| nearest.add(rev.main));
        }
    }
    let all: Vec<i64> = nearest.before.iter().chain(&nearest.after).copied().collect();
    // The first window is full too, even if it then extends past `until`.
    let end = nearest.before.len().max(width.min(all.len()));
    let start = end.saturating_sub(width);
    report.earlier = all[..start].last().copied();
    report.later = all[end..].iter().take(width).next_back().copied();
    let revision = |number: &i64| store_report::mvcc::Revision {
        number: *number,
        changes: store.keys_changed_at(*number).count() as u64,
    };
    report.revisions = all[start..end].iter().map(revision).collect();
}

/// The revisions closest to `until` on either side.
#[derive(Default)]
struct NearestRevisions {
    until: i64,
    /// The limit for each side.
    side_limit: usize,
    before: BTreeSet<i64>,
    after: BTreeSet<i64>,
}

impl NearestRevisions {
    /// Returns false if the revision is too far away to be kept.
    fn add(&mut self, main: i64) -> bool {
        let is_before = main <= self.until;
        let side = if is_before { &mut self.before } else { &mut self.after };
        side.insert(main);
        side.len() <= self.side_limit
            || if is_before { side.pop_first() } else { side.pop_last() } != Some(main)
    }
}

/// All keys under the prefix if they fit, and otherwise those that changed in the window.
fn choose_keys(store: &Store, report: &mut Report) -> BTreeSet<Bytes> {
    let changed_at = |rev: &store_report::mvcc::Revision| -> Vec<&Bytes> {
        store.keys_changed_at(rev.number).filter(|key| key.starts_with(&report.prefix)).collect()
    };
    let changed: Vec<Vec<&Bytes>> = report.revisions.iter().rev().map(changed_at).collect();
    report.changed_count =
        collect_ordered::<BTreeSet<&Bytes>, _>(changed.iter().flatten().copied()).len() as u64;
    if report.key_count <= KEYS_MAX as u64 {
        return collect_ordered(store.key_indexes(&report.prefix).map(|(key, _)| key.clone()));
    }
    // The revisions take turns, so that one large delete does not crowd out the others.
    let turns = (0..KEYS_MAX).flat_map(|n| changed.iter().filter_map(move |keys| keys.get(n)));
    let mut chosen = BTreeSet::new();
    for key in turns {
        if chosen.len() < KEYS_MAX {
            chosen.insert(Bytes::clone(key));
        }
    }
    chosen
}

/// A key's versions from revision `first` to `last`.
fn key_window(store: &Store, index: &KeyIndex, first: i64, last: i64) -> Key {
    let mut revs: Vec<Revision> = Vec::new();
    for rev in revisions(index).rev().skip_while(|rev| rev.main > last) {
        // A reader sees only the last change that a transaction made to a key.
        let is_visible = revs.last().is_none_or(|later| later.main != rev.main);
        if is_visible && (rev.main >= first || store.kv_at(rev).is_some()) {
            revs.push(rev);
        }
        if rev.main < first {
            break;
        }
    }
    let oldest = revisions(index).next().filter(|oldest| revs.last() == Some(oldest));
    Key {
        removed: oldest.and_then(|rev| store.kv_at(rev)).map_or(0, |kv| kv.version - 1),
        versions: revs.into_iter().rev().map(|rev| version_at(store, rev, PREVIEW_BYTES)).collect(),
        ..Key::default()
    }
}

fn version_at(store: &Store, rev: Revision, value_bytes_max: usize) -> Version {
    let Some(kv) = store.kv_at(rev) else {
        return Version { mod_revision: rev.main, ..Version::default() };
    };
    describe_pair(rev, kv, value_bytes_max)
}

/// Reads the end of a database file into `database`.
///
/// # Errors
/// The text with which a member would refuse to start.
#[cold]
pub(crate) fn read_database(file: &Bytes, database: &mut inside::Database) -> Result<(), String> {
    let db = backend::open(file, None)?;
    database.index = backend::read_consistent_index(&db)?;
    let pairs = backend::read_bucket(&db, backend::KEY_BUCKET)?;
    for (key, value) in &pairs[pairs.len().saturating_sub(inside::ROWS_MAX)..] {
        let mvcc::Entry { rev, kv, .. } =
            mvcc::Entry::from_bucket(key, value.clone()).map_err(|e| e.to_string())?;
        database.pairs.push((kv.key.to_vec(), describe_pair(rev, &kv, PREVIEW_BYTES)));
    }
    Ok(())
}

fn describe_pair(rev: Revision, kv: &KeyValue, value_bytes_max: usize) -> Version {
    Version {
        mod_revision: rev.main,
        create_revision: kv.create_revision,
        version: kv.version,
        lease: kv.lease,
        value: kv.value[..kv.value.len().min(value_bytes_max)].to_vec(),
        value_bytes: kv.value.len() as u64,
    }
}

/// The time left as `LeaseTimeToLive` reports it, but never negative.
fn remaining_ttl_s(lessor: &Lessor, id: i64, now: Micros) -> Option<i64> {
    let left_s = lessor.time_to_live(id, now)?.ttl_s;
    // A member that is not the leader reports about 292 years.
    (left_s < i64::MAX / 1_000_000_000).then_some(left_s.max(0))
}

fn add_leases(lessor: &Lessor, now: Micros, report: &mut Report) {
    let prefix = Bytes::copy_from_slice(&report.prefix);
    for id in lessor.lease_ids() {
        let Some(lease) = lessor.time_to_live(id, now) else { continue };
        let next = lease.keys.range::<Bytes, _>(&prefix..).next();
        if !lease.keys.is_empty() && !next.is_some_and(|key| key.starts_with(&prefix)) {
            continue;
        }
        report.lease_count += 1;
        if report.leases.len() < LIST_MAX {
            report.leases.push(Lease {
                holder: None,
                id,
                ttl_s: lease.granted_ttl_s,
                left_s: remaining_ttl_s(lessor, id, now),
                is_restarted: lessor.is_restarted(id),
                gained_s: None,
                keys: lease.keys.iter().take(LEASE_KEYS_MAX).map(|key| key.to_vec()).collect(),
                key_count: lease.keys.len() as u64,
            });
        }
    }
}
