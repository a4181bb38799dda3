//! Read access to all stored versions and tombstones, for the History view. Unlike a range request,
//! it also reaches the versions that a compaction kept.

use bytes::Bytes;
use proto::mvccpb::KeyValue;

use crate::{KeyIndex, Revision, Store};

impl Store {
    /// The keys with this prefix that have a history, in order.
    pub fn key_indexes<'a>(
        &'a self,
        prefix: &'a [u8],
    ) -> impl Iterator<Item = (&'a Bytes, &'a KeyIndex)> {
        self.index.iter_from(prefix).take_while(move |(key, _)| key.starts_with(prefix))
    }

    /// The history of one key.
    pub fn key_index(&self, key: &[u8]) -> Option<&KeyIndex> {
        self.index.history(key)
    }

    /// The pair that was put at `rev`. `None` for a tombstone or a removed version.
    pub fn kv_at(&self, rev: Revision) -> Option<&KeyValue> {
        self.revs.get(&rev).filter(|stored| !stored.tombstone).map(|stored| &stored.kv)
    }

    /// The bytes that would be in use after a compaction at the current revision, and the number of
    /// pairs and tombstones that it would remove.
    #[cold]
    pub fn forecast_compaction(&self) -> (u64, u64) {
        let mut size = self.size.clone();
        let mut count = 0;
        for (_, index) in self.index.iter() {
            for rev in index.compactable(self.current_rev, self.rules.tombstone_at_compaction_stays)
            {
                if let Some(stored) = self.revs.get(rev) {
                    size.remove(stored);
                    count += 1;
                }
            }
        }
        (size.in_use_bytes(), count)
    }

    /// The keys of the stored changes of one transaction.
    pub fn keys_changed_at(&self, main: i64) -> impl Iterator<Item = &Bytes> {
        let changes = self.revs.range(Revision::new(main, 0)..=Revision::new(main, i64::MAX));
        changes.map(|(_, stored)| &stored.kv.key)
    }
}
