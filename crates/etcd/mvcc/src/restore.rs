//! Conversion between a store and the entries of the backend's `key` bucket.
//!
//! Mirrors `restore` in `kvstore.go`. The file format is handled elsewhere.

use std::ops::Bound;

use bytes::Bytes;
use prost::Message;
use proto::mvccpb::KeyValue;

use crate::size::SizeModel;
use crate::store::StoredEntry;
use crate::{KeyIndex, KeyRange, Lessor, ReleaseRules, Revision, Store, TreeIndex};

/// One entry of the bucket `key`.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    pub rev: Revision,
    pub tombstone: bool,
    /// A tombstone has only the key.
    pub kv: KeyValue,
}

/// Backend metadata needed to restore a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BackendMeta {
    pub rules: ReleaseRules,
    /// `finishedCompactRev` of the bucket `meta`; -1 for none.
    pub finished_compact_rev: i64,
    /// `scheduledCompactRev`; -1 for none. An unfinished compaction is completed during restore.
    pub scheduled_compact_rev: i64,
    /// The current file size; 0 to derive it from the entries.
    pub size_bytes: u64,
}

impl Default for BackendMeta {
    fn default() -> BackendMeta {
        BackendMeta {
            rules: ReleaseRules::default(),
            finished_compact_rev: -1,
            scheduled_compact_rev: -1,
            size_bytes: 0,
        }
    }
}

/// A pair of the bucket `key` that etcd would not have written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BadEntry;

impl std::fmt::Display for BadEntry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("no revision or no key-value pair in the bucket of keys")
    }
}

impl std::error::Error for BadEntry {}

impl Entry {
    /// The entry's key and value in the bucket.
    pub fn to_bucket(&self) -> (Vec<u8>, Vec<u8>) {
        to_bucket(self.rev, self.tombstone, &self.kv)
    }

    /// Decodes a key and value of the bucket. `value` is not copied.
    ///
    /// # Errors
    /// When either is malformed.
    pub fn from_bucket(key: &[u8], value: Bytes) -> Result<Entry, BadEntry> {
        let (rev, tombstone) = Revision::from_bucket_key(key).ok_or(BadEntry)?;
        // `i64::MAX` would overflow on the next write.
        if rev.main < 1 || rev.main == i64::MAX || rev.sub < 0 {
            return Err(BadEntry);
        }
        let kv = KeyValue::decode(value).map_err(|_| BadEntry)?;
        Ok(Entry { rev, tombstone, kv })
    }
}

fn to_bucket(rev: Revision, tombstone: bool, kv: &KeyValue) -> (Vec<u8>, Vec<u8>) {
    let mut key = vec![];
    let mut value = Vec::with_capacity(kv.encoded_len());
    encode_pair(rev, tombstone, kv, &mut key, &mut value);
    (key, value)
}

fn encode_pair(
    rev: Revision,
    tombstone: bool,
    kv: &KeyValue,
    key: &mut Vec<u8>,
    value: &mut Vec<u8>,
) {
    rev.write_bucket_key(tombstone, key);
    kv.encode_raw(value);
}

impl Store {
    /// All entries, in order of revisions.
    pub fn entries(&self) -> impl Iterator<Item = Entry> {
        self.revs.iter().map(|(rev, stored)| Entry {
            rev: *rev,
            tombstone: stored.tombstone,
            kv: stored.kv.clone(),
        })
    }

    /// The pairs of the bucket `key`, in its order.
    pub fn key_bucket(&self) -> impl Iterator<Item = (Vec<u8>, Vec<u8>)> {
        self.revs.iter().map(|(rev, stored)| to_bucket(*rev, stored.tombstone, &stored.kv))
    }

    /// Calls `take` with each pair after `rev`. The buffers are reused, because a backend has too
    /// many pairs to allocate for each.
    ///
    /// # Errors
    /// Stops at the first error from `take` and returns it.
    pub fn visit_pairs_after<E>(
        &self,
        rev: Revision,
        mut take: impl FnMut(&[u8], &[u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut key = Vec::new();
        let mut value = Vec::new();
        for (rev, stored) in self.revs.range((Bound::Excluded(rev), Bound::Unbounded)) {
            key.clear();
            value.clear();
            encode_pair(*rev, stored.tombstone, &stored.kv, &mut key, &mut value);
            take(&key, &value)?;
        }
        Ok(())
    }

    /// The newest revision that an entry has.
    pub fn last_entry_rev(&self) -> Revision {
        self.revs.last_revision().unwrap_or_default()
    }

    /// This store's backend metadata. Compaction is synchronous here, so the scheduled and finished
    /// revisions are equal.
    pub fn backend_meta(&self) -> BackendMeta {
        BackendMeta {
            rules: self.rules,
            finished_compact_rev: self.compact_rev,
            scheduled_compact_rev: self.compact_rev,
            size_bytes: self.size_bytes(),
        }
    }

    /// Rebuilds a store from `entries` in revision order, skipping any that are out of order. The
    /// current revision is the last entry's or the compacted revision, whichever is greater. A
    /// scheduled compaction is completed.
    pub fn restore(entries: impl IntoIterator<Item = Entry>, image: BackendMeta) -> Store {
        let mut index = TreeIndex::default();
        let mut size = SizeModel::default();
        let mut store = Store::with_rules(image.rules);
        for Entry { rev, tombstone, mut kv } in entries {
            if store.revs.last_revision().is_some_and(|last| last >= rev) {
                continue;
            }
            kv.key = restore_key(&mut index, rev, tombstone, &kv);
            let stored = StoredEntry { kv, tombstone };
            size.add(&stored);
            store.current_rev = store.current_rev.max(rev.main);
            store.revs.push(rev, stored);
        }
        size.restore_size(image.size_bytes);
        store.compact_rev = image.finished_compact_rev.clamp(-1, i64::MAX - 1);
        let scheduled = image.scheduled_compact_rev.min(i64::MAX - 1);
        store.current_rev = store.current_rev.max(store.compact_rev).max(scheduled);
        store.live_keys = index.range(KeyRange::From(b""), store.current_rev).count();
        store.index = index;
        store.size = size;
        if scheduled > store.compact_rev {
            // Cannot be refused: it is newer than the last one and not beyond the current revision.
            let _ = store.compact(scheduled);
        }
        store
    }

    /// Attaches every key to the lease of its latest revision. Unknown leases are skipped, as in
    /// etcd.
    pub fn attach_leases(&self, lessor: &mut Lessor) {
        for (key, rev) in self.index.range(KeyRange::From(b""), self.current_rev) {
            let lease = self.revs.get(&rev).map_or(0, |stored| stored.kv.lease);
            if lease != 0 {
                let _ = lessor.attach(lease, key.clone());
            }
        }
    }
}

/// Adds one entry to the index. A key whose older revisions were compacted gets its version and
/// creation revision from the entry. Returns the index's copy of the key, so that it is shared.
fn restore_key(index: &mut TreeIndex, rev: Revision, tombstone: bool, kv: &KeyValue) -> Bytes {
    if let Some(key) = index.shared_key(&kv.key) {
        if tombstone {
            // etcd never writes two tombstones in a row, so a second one can be ignored.
            let _ = index.tombstone(&kv.key, rev);
        } else {
            index.put(&kv.key, rev);
        }
        return key;
    }
    let history = if tombstone {
        KeyIndex::restore_tombstone(rev)
    } else {
        KeyIndex::restore(Revision::new(kv.create_revision, 0), rev, kv.version)
    };
    index.insert(&kv.key, history)
}
