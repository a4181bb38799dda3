//! HashKV: a checksum of the key history, on which members at the same revision must agree.

use prost::Message;
use proto::mvccpb::KeyValue;

use crate::{Error, Revision, Store};

/// The hash, and which part of history it covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HashKv {
    pub hash: u32,
    /// -1 when nothing was compacted.
    pub compact_revision: i64,
    pub hash_revision: i64,
}

/// The number of compaction hashes that are kept (`hashStorageMaxSize`).
pub(crate) const COMPACTION_HASHES_MAX: usize = 10;

/// Increments the last byte of a value, or gives an empty value one byte.
pub fn corrupt_value(kv: &mut KeyValue) {
    let mut value = kv.value.to_vec();
    let last = value.pop().unwrap_or(0);
    value.push(last.wrapping_add(1));
    kv.value = value.into();
}

impl Store {
    /// CRC-32C of the bucket name and of every entry up to `rev`, in the backend's encoding. 0
    /// means the current revision; a negative `rev` covers no entries.
    ///
    /// # Errors
    /// When `rev` is compacted or in the future.
    pub fn hash_kv(&self, rev: i64) -> Result<HashKv, Error> {
        let first = self.compact_rev + i64::from(!self.rules.hashes_at_compaction);
        if rev > 0 && rev < first {
            return Err(Error::Compacted);
        }
        if rev > self.current_rev {
            return Err(Error::FutureRev);
        }
        let hash_revision = if rev == 0 { self.current_rev } else { rev };
        let keep = self.index.keep(hash_revision);
        let mut hash = crc32c::crc32c(b"key");
        let mut bytes = vec![];
        for (rev, stored) in self.revs.range(..Revision::new(hash_revision.saturating_add(1), 0)) {
            // An entry at or below the compacted revision is hashed only if it is visible at the
            // hashed revision, or if no key is visible there. Visibility at the compacted revision
            // would be the natural test, but does not reproduce the hashes in etcd's tests.
            let old = rev.main <= self.compact_rev;
            if old && !keep.is_empty() && !keep.contains(rev) {
                continue;
            }
            // Versions that compact such a tombstone away must agree with those that keep it.
            if stored.tombstone && rev.main == self.compact_rev {
                continue;
            }
            bytes.clear();
            rev.write_bucket_key(stored.tombstone, &mut bytes);
            stored.kv.encode_raw(&mut bytes);
            hash = crc32c::crc32c_append(hash, &bytes);
        }
        Ok(HashKv { hash, compact_revision: self.compact_rev, hash_revision })
    }

    /// The hash at the latest compaction that this process has done.
    pub fn last_compaction_hash(&self) -> Option<HashKv> {
        self.compaction_hashes.back().copied()
    }

    /// Damages the newest value in place, without a new revision or a watch event.
    pub fn corrupt(&mut self) {
        let Some(stored) = self.revs.last_put_mut() else { return };
        self.size.remove(stored);
        corrupt_value(&mut stored.kv);
        self.size.add(stored);
    }

    /// etcd's `HashByRev`. Since 3.6, a member also serves the cached hashes of its latest
    /// compactions.
    ///
    /// # Errors
    /// As [`Store::hash_kv`].
    pub fn hash_by_rev(&self, rev: i64) -> Result<HashKv, Error> {
        let mut kept = self.compaction_hashes.iter();
        match kept.find(|hash| hash.hash_revision == rev) {
            Some(hash) => Ok(*hash),
            None => self.hash_kv(rev),
        }
    }
}
