//! All keys in order, each with its history. Mirrors `index.go`; a `BTreeMap` in place of a B-tree.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use bytes::Bytes;

use crate::key_index::KeyMetadata;
use crate::{KeyIndex, KeyRange, Revision, RevisionNotFound};

/// The key index of a store.
#[derive(Clone, Debug, Default)]
pub struct TreeIndex {
    keys: BTreeMap<Bytes, KeyIndex>,
}

impl TreeIndex {
    /// Records a put. Returns the index's shared copy of the key and its new metadata.
    pub fn put(&mut self, key: &[u8], rev: Revision) -> (Bytes, KeyMetadata) {
        // Most puts hit an existing key, which takes one lookup and no allocation.
        let from = (Bound::Included(key), Bound::Unbounded);
        match self.keys.range_mut::<[u8], _>(from).next() {
            Some((kept, index)) if kept == key => (kept.clone(), index.put(rev)),
            _ => {
                let kept = Bytes::copy_from_slice(key);
                (kept.clone(), self.keys.entry(kept).or_default().put(rev))
            }
        }
    }

    /// The index's copy of the key, if it has any history.
    pub fn shared_key(&self, key: &[u8]) -> Option<Bytes> {
        self.keys.get_key_value(key).map(|(kept, _)| kept.clone())
    }

    /// The history of one key.
    pub fn history(&self, key: &[u8]) -> Option<&KeyIndex> {
        self.keys.get(key)
    }

    /// Replaces a key's history with a restored one. Returns the index's copy of the key.
    pub fn insert(&mut self, key: &[u8], history: KeyIndex) -> Bytes {
        let kept = Bytes::copy_from_slice(key);
        self.keys.insert(kept.clone(), history);
        kept
    }

    /// Records a delete.
    ///
    /// # Errors
    /// When the key is not there or not alive.
    pub fn tombstone(&mut self, key: &[u8], rev: Revision) -> Result<(), RevisionNotFound> {
        self.keys.get_mut(key).ok_or(RevisionNotFound)?.tombstone(rev)
    }

    /// The key at revision `at`.
    ///
    /// # Errors
    /// When it was absent then.
    pub fn get(&self, key: &[u8], at: i64) -> Result<KeyMetadata, RevisionNotFound> {
        self.keys.get(key).ok_or(RevisionNotFound)?.get(at)
    }

    /// The keys alive at `at`, in order, each with its latest change then.
    pub fn range<'a>(
        &'a self,
        keys: KeyRange<'a>,
        at: i64,
    ) -> impl Iterator<Item = (&'a Bytes, Revision)> {
        keys.bounds()
            .map(|bounds| self.keys.range::<[u8], _>(bounds))
            .into_iter()
            .flatten()
            .filter_map(move |(key, index)| Some((key, index.get(at).ok()?.modified)))
    }

    /// The first `limit` revisions (0: all) of the keys alive at `at`, and the number of all of
    /// those keys.
    pub fn revisions(&self, keys: KeyRange<'_>, at: i64, limit: usize) -> (Vec<Revision>, usize) {
        let mut revs = vec![];
        let mut count = 0;
        for (_, rev) in self.range(keys, at) {
            count += 1;
            if limit == 0 || revs.len() < limit {
                revs.push(rev);
            }
        }
        (revs, count)
    }

    /// Compacts every key and returns the retained revisions at or before `at`. `tombstone_stays`
    /// is as for [`KeyIndex::compact`].
    pub fn compact(&mut self, at: i64, tombstone_stays: bool) -> BTreeSet<Revision> {
        let mut available = BTreeSet::new();
        self.keys.retain(|_, index| {
            index.compact(at, tombstone_stays, &mut available);
            !index.is_empty()
        });
        available
    }

    /// The revisions that a compaction at `at` would retain, excluding tombstones.
    pub fn keep(&self, at: i64) -> BTreeSet<Revision> {
        let mut available = BTreeSet::new();
        for index in self.keys.values() {
            index.keep(at, &mut available);
        }
        available
    }

    /// The keys from `first` on with their histories, in order.
    pub fn iter_from(&self, first: &[u8]) -> impl Iterator<Item = (&Bytes, &KeyIndex)> {
        self.keys.range::<[u8], _>((Bound::Included(first), Bound::Unbounded))
    }

    /// Every key with its history, in order.
    pub fn iter(&self) -> impl Iterator<Item = (&Bytes, &KeyIndex)> {
        self.keys.iter()
    }
}
