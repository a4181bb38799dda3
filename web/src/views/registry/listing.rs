//! Keeps an [`Explorer`] up to date with the keys in a running member.
//!
//! A round first reads the key count and newest revision of each directory, then reads only the
//! directories in which one of the two has changed. No reply has values or more than [`PAGE_KEYS`]
//! keys. The replies of a round may be of different revisions; the next round corrects that.

use draw::registry::ROOT;
use draw::registry::explorer::Explorer;
use draw::registry::index::Entry;
use store_report::{KeyQueryRange, PairView, PairsView};

/// The maximum number of keys in one reply, which bounds the time to decode it.
pub(super) const PAGE_KEYS: u32 = 1_000;
/// The pause after a round, as a multiple of its duration and at most in milliseconds.
const PAUSE_FACTOR: f64 = 8.0;
const PAUSE_MAX_MS: f64 = 3_000.0;
/// A round with fewer pairs was slow only because the session was busy, and needs no pause.
const PAUSE_PAIRS_MIN: usize = 500;

#[derive(Debug, Default)]
pub(super) struct Listing {
    /// The ranges that this round has yet to read, with their expected number of pairs.
    queue: Vec<(KeyQueryRange, u32)>,
    pending: Vec<KeyQueryRange>,
    started_ms: f64,
    ended_ms: f64,
    round_pairs: usize,
    /// A round has ended.
    pub(super) is_complete: bool,
}

impl Listing {
    /// Starts a round, unless one runs or the pause after the last one has not passed.
    pub(super) fn start_round(&mut self, now_ms: f64) -> bool {
        let pause_ms = ((self.ended_ms - self.started_ms) * PAUSE_FACTOR).min(PAUSE_MAX_MS);
        let is_pausing = (self.ended_ms..self.ended_ms + pause_ms).contains(&now_ms);
        if (is_pausing && self.round_pairs >= PAUSE_PAIRS_MIN) || self.is_reading() {
            return false;
        }
        (self.started_ms, self.round_pairs) = (now_ms, 0);
        self.queue.push((
            KeyQueryRange { as_tree: true, ..KeyQueryRange::prefix(ROOT.as_bytes(), PAGE_KEYS) },
            PAGE_KEYS,
        ));
        true
    }

    pub(super) fn is_reading(&self) -> bool {
        !self.queue.is_empty() || !self.pending.is_empty()
    }

    /// The ranges of the next query; empty if there is nothing to read.
    pub(super) fn next_ranges(&mut self) -> Vec<KeyQueryRange> {
        let mut left = PAGE_KEYS;
        while let Some((range, pairs)) = self.queue.pop_if(|(_, pairs)| *pairs <= left) {
            left -= pairs;
            self.pending.push(range);
        }
        self.pending.clone()
    }

    /// Ends the round, because no member has answered.
    pub(super) fn abort(&mut self) {
        self.queue.clear();
        self.pending.clear();
    }

    pub(super) fn receive(&mut self, views: &[PairsView], explorer: &mut Explorer, now_ms: f64) {
        for (range, view) in std::mem::take(&mut self.pending).into_iter().zip(views) {
            self.round_pairs += view.pairs.len();
            let last = view.pairs.last().filter(|_| view.pair_count > view.pairs.len() as u64);
            match last {
                // A directory with too many children for a summary is read in full.
                Some(_) if range.as_tree => {
                    self.queue.push((KeyQueryRange { as_tree: false, ..range }, PAGE_KEYS))
                }
                Some(last) => {
                    let next = [&last.key[..], &[0]].concat();
                    explorer.replace_range(
                        &range.key,
                        &next,
                        view.pairs.iter().map(entry_from_pair).collect(),
                    );
                    self.queue.push((KeyQueryRange { key: next, ..range }, PAGE_KEYS));
                }
                None => self.reconcile_range(range, &view.pairs, explorer),
            }
        }
        explorer.refresh();
        if self.queue.is_empty() {
            (self.ended_ms, self.is_complete) = (now_ms, true);
        }
    }

    /// Takes the keys of a complete range, and queues the directories in it that have changed.
    fn reconcile_range(
        &mut self,
        range: KeyQueryRange,
        pairs: &[PairView],
        explorer: &mut Explorer,
    ) {
        let mut from = range.key;
        let mut keys = Vec::new();
        for pair in pairs {
            if pair.below == 0 {
                keys.push(entry_from_pair(pair));
                continue;
            }
            explorer.replace_range(&from, &pair.key, std::mem::take(&mut keys));
            let directory = KeyQueryRange::prefix(&pair.key, PAGE_KEYS);
            from = directory.range_end.clone();
            let known = explorer.all_keys().entries_with_prefix(&pair.key);
            let newest = known.iter().map(|entry| entry.mod_revision).max();
            if (known.len() as u64, newest) != (pair.below, Some(pair.mod_revision)) {
                let as_tree = pair.below > u64::from(PAGE_KEYS);
                let pairs = pair.below.min(PAGE_KEYS.into()) as u32;
                self.queue.push((KeyQueryRange { as_tree, ..directory }, pairs));
            }
        }
        explorer.replace_range(&from, &range.range_end, keys);
    }
}

fn entry_from_pair(pair: &PairView) -> Entry {
    Entry::new(&pair.key, pair.value_bytes, pair.version.unsigned_abs(), pair.mod_revision)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    /// Keys with their revisions.
    type Store = BTreeMap<Vec<u8>, i64>;

    /// Answers a range as a member does.
    fn answer_range(store: &Store, range: &KeyQueryRange) -> PairsView {
        assert!(range.keys_only);
        let mut pairs: Vec<PairView> = Vec::new();
        for (key, revision) in store.range(range.key.clone()..range.range_end.clone()) {
            let slash = range
                .as_tree
                .then(|| key[range.key.len()..].iter().position(|it| *it == b'/'))
                .flatten();
            let key = &key[..slash.map_or(key.len(), |at| range.key.len() + at + 1)];
            if pairs.last().is_none_or(|last| last.key != key) {
                pairs.push(PairView { key: key.into(), ..PairView::default() });
            }
            let last = pairs.last_mut().expect("it was just added");
            last.below += u64::from(slash.is_some());
            last.mod_revision = last.mod_revision.max(*revision);
        }
        let pair_count = pairs.len() as u64;
        pairs.truncate(range.limit as usize);
        PairsView { pairs, pair_count, count: 0 }
    }

    /// Runs a round, checks the result and returns the number of pairs that were sent.
    fn run_round(store: &Store, explorer: &mut Explorer) -> usize {
        let mut listing = Listing::default();
        let mut sent = 0;
        assert!(listing.start_round(0.0));
        while !listing.is_complete {
            let views: Vec<PairsView> =
                listing.next_ranges().iter().map(|it| answer_range(store, it)).collect();
            let pairs: usize = views.iter().map(|view| view.pairs.len()).sum();
            assert!(pairs <= PAGE_KEYS as usize);
            sent += pairs;
            listing.receive(&views, explorer, 0.0);
        }
        let known = explorer
            .all_keys()
            .entries_with_prefix(b"")
            .iter()
            .map(|it| (&*it.key, it.mod_revision));
        assert!(known.eq(store.iter().map(|(key, revision)| (key.as_slice(), *revision))));
        sent
    }

    #[test]
    fn only_changed_directories_are_read_again() {
        let key = |path: &str| format!("{ROOT}{path}").into_bytes();
        let mut store: Store =
            (0..4_500).map(|at| (key(&format!("events/default/{at}")), 1)).collect();
        store.extend((0..3_000).map(|at| (key(&format!("pods/n{}/{at}", at % 100)), 1)));
        store.extend([(key("leases/a/b"), 1), (key("loose"), 1), (key("secrets/a/b"), 1)]);
        let mut explorer = Explorer::default();
        run_round(&store, &mut explorer);
        store.insert(key("leases/a/b"), 2);
        assert_eq!(run_round(&store, &mut explorer), 5 + 1);
        store.remove(&key("pods/n7/7"));
        store.remove(&key("secrets/a/b"));
        store.remove(&key("loose"));
        assert_eq!(run_round(&store, &mut explorer), 3 + 100 + 29);
        store.clear();
        run_round(&store, &mut explorer);
    }

    #[test]
    fn only_a_large_round_is_followed_by_a_pause() {
        for keys in [1, 600] {
            let store: Store =
                (0..keys).map(|at| (format!("{ROOT}{at}").into_bytes(), 1)).collect();
            let mut listing = Listing::default();
            listing.start_round(1_000.0);
            let view = answer_range(&store, &listing.next_ranges()[0]);
            listing.receive(&[view], &mut Explorer::default(), 1_100.0);
            assert_eq!(listing.start_round(1_800.0), keys == 1);
            assert_eq!(listing.start_round(1_900.0), keys == 600);
        }
    }
}
