//! Finds the watchers of a key. Replaces etcd's interval tree.
//!
//! Single keys are in a map. Ranges are in an array sorted by start and treated as a balanced tree
//! in which each node records the maximum end of its subtree, so a lookup costs little more than
//! the number of matches.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

/// Where a range ends. The order of the variants is the order of the ends.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum RangeEnd {
    Before(Bytes),
    Open,
}

impl RangeEnd {
    fn from_wire(range_end: &Bytes) -> Self {
        if **range_end == [0] { RangeEnd::Open } else { RangeEnd::Before(range_end.clone()) }
    }

    fn is_after(&self, key: &[u8]) -> bool {
        match self {
            RangeEnd::Before(end) => **end > *key,
            RangeEnd::Open => true,
        }
    }
}

/// One range and its watchers.
#[derive(Debug)]
struct Node<W> {
    start: Bytes,
    end: RangeEnd,
    /// The maximum end in this node's subtree.
    max_end: RangeEnd,
    watchers: BTreeSet<W>,
}

/// An index from keys to their watchers.
#[derive(Debug)]
pub(super) struct WatcherGroup<W> {
    single: BTreeMap<Bytes, BTreeSet<W>>,
    /// Sorted by start and end.
    ranges: Vec<Node<W>>,
    /// Whether every `max_end` is up to date. They are recomputed lazily.
    max_ends_valid: bool,
}

impl<W> Default for WatcherGroup<W> {
    fn default() -> Self {
        WatcherGroup { single: BTreeMap::new(), ranges: vec![], max_ends_valid: true }
    }
}

impl<W: Copy + Ord> WatcherGroup<W> {
    /// Adds a watcher of a key, or of a range that is not empty.
    pub(super) fn insert(&mut self, key: &Bytes, range_end: &Bytes, watcher: W) {
        if range_end.is_empty() {
            self.single.entry(key.clone()).or_default().insert(watcher);
            return;
        }
        let end = RangeEnd::from_wire(range_end);
        let place = self.search_range(key, &end).unwrap_or_else(|place| {
            let start = key.clone();
            let max_end = end.clone();
            self.ranges.insert(place, Node { start, end, max_end, watchers: BTreeSet::new() });
            self.max_ends_valid = false;
            place
        });
        self.ranges[place].watchers.insert(watcher);
    }

    /// Removes a watcher.
    pub(super) fn remove(&mut self, key: &Bytes, range_end: &Bytes, watcher: W) {
        if range_end.is_empty() {
            let Some(watchers) = self.single.get_mut(key) else { return };
            watchers.remove(&watcher);
            if watchers.is_empty() {
                self.single.remove(key);
            }
            return;
        }
        let Ok(place) = self.search_range(key, &RangeEnd::from_wire(range_end)) else { return };
        self.ranges[place].watchers.remove(&watcher);
        if self.ranges[place].watchers.is_empty() {
            self.ranges.remove(place);
            self.max_ends_valid = false;
        }
    }

    /// Calls `found` once for each watcher of `key`.
    pub(super) fn visit_watchers(&mut self, key: &[u8], mut found: impl FnMut(W)) {
        if let Some(watchers) = self.single.get(key) {
            watchers.iter().for_each(|watcher| found(*watcher));
        }
        if !self.max_ends_valid {
            update_max_ends(&mut self.ranges);
            self.max_ends_valid = true;
        }
        visit_range_watchers(&self.ranges, key, &mut found);
    }

    fn search_range(&self, start: &Bytes, end: &RangeEnd) -> Result<usize, usize> {
        self.ranges.binary_search_by(|node| (&node.start, &node.end).cmp(&(start, end)))
    }
}

/// Recomputes `max_end` in a subtree and returns the root's.
fn update_max_ends<W>(nodes: &mut [Node<W>]) -> Option<RangeEnd> {
    let (left, rest) = nodes.split_at_mut(nodes.len() / 2);
    let (node, right) = rest.split_first_mut()?;
    let below = update_max_ends(left).max(update_max_ends(right));
    node.max_end = below.map_or_else(|| node.end.clone(), |below| below.max(node.end.clone()));
    Some(node.max_end.clone())
}

fn visit_range_watchers<W: Copy>(nodes: &[Node<W>], key: &[u8], found: &mut impl FnMut(W)) {
    let (left, rest) = nodes.split_at(nodes.len() / 2);
    let Some((node, right)) = rest.split_first() else { return };
    if !node.max_end.is_after(key) {
        return;
    }
    visit_range_watchers(left, key, found);
    if *node.start <= *key {
        if node.end.is_after(key) {
            node.watchers.iter().for_each(|watcher| found(*watcher));
        }
        visit_range_watchers(right, key, found);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::KeyRange;
    use proptest::collection::vec;
    use proptest::prelude::*;

    fn any_key() -> impl Strategy<Value = Bytes> {
        vec(0u8..4, 0..3).prop_map(Bytes::from)
    }

    proptest! {
        /// Compares with a linear scan of all watchers, removing some between lookups.
        #[test]
        fn a_key_finds_exactly_its_watchers(
            ranges in vec((any_key(), any_key(), any::<bool>()), 0..24),
            keys in vec(any_key(), 1..12),
        ) {
            let mut group = WatcherGroup::default();
            let mut all = vec![];
            for (n, (key, end, stays)) in ranges.iter().enumerate() {
                if KeyRange::from_wire(key, end).bounds().is_none() {
                    continue;
                }
                group.insert(key, end, n);
                if n % 5 == 0 {
                    group.visit_watchers(key, |_| {});
                }
                if *stays {
                    all.push(n);
                } else {
                    group.remove(key, end, n);
                }
            }
            for key in &keys {
                let mut found = vec![];
                group.visit_watchers(key, |n| found.push(n));
                found.sort_unstable();
                let inside = |n: &usize| {
                    KeyRange::from_wire(&ranges[*n].0, &ranges[*n].1).contains(key)
                };
                let wanted: Vec<usize> = all.iter().copied().filter(inside).collect();
                prop_assert_eq!(found, wanted);
            }
        }
    }
}
