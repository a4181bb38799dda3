//! Queries that read the file again: the list of keys, and the revisions and values of one key.

use std::cmp::Reverse;
use std::ops::ControlFlow;

use sha2::{Digest, Sha256};
use store_report::snapshot::OpenError;
use store_report::snapshot::messages::{ListedKey, Revision};

use crate::index::{Index, hash};
use crate::record::{Record, elements};
use crate::{Database, Source};

/// A key's value at one revision.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pair {
    pub value: Vec<u8>,
    pub create_revision: i64,
    pub mod_revision: i64,
    pub version: i64,
    pub lease: i64,
    /// The lease's granted TTL, or 0 if the lease is gone.
    pub lease_ttl_s: i64,
}

/// The newest revision of a key, in a form that can be compared between files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyDigest {
    pub key: Vec<u8>,
    /// The revision of its last put, or of its deletion.
    pub mod_revision: i64,
    pub is_deleted: bool,
    pub value_bytes: u64,
    /// The first 8 bytes of the value's SHA-256, as a big-endian number.
    pub value_hash: Option<u64>,
}

/// Keys in the order of their bytes.
pub type Listing = Vec<ListedKey>;

impl<S: Source> Database<S> {
    /// Lists the live keys or, `with_history`, the deleted ones too. If there are more than `limit`,
    /// it lists those that take the most space.
    ///
    /// # Errors
    /// The source fails.
    pub fn list_keys(&mut self, with_history: bool, limit: usize) -> Result<Listing, OpenError> {
        let bytes = |index: &Index, number| {
            let (live, history) = index.live_and_history_bytes(number);
            if with_history { live + history } else { live }
        };
        let keep_largest = |numbers: &mut Vec<u32>| {
            if numbers.len() > limit {
                numbers.select_nth_unstable_by_key(limit, |it| {
                    (Reverse(bytes(&self.index, *it)), *it)
                });
                numbers.truncate(limit);
            }
        };
        let mut numbers = Vec::new();
        for number in (0..self.index.key_count).filter(|it| bytes(&self.index, *it) > 0) {
            numbers.push(number);
            if numbers.len() / 2 > limit {
                keep_largest(&mut numbers);
            }
        }
        keep_largest(&mut numbers);
        let mut listing = Vec::with_capacity(numbers.len());
        self.visit_newest(numbers, |index, number, record| {
            let (bytes, writes) = if with_history {
                (
                    bytes(index, number).saturating_sub(record.key.len() as u64),
                    index.key(number).revisions.into(),
                )
            } else {
                // The cap keeps sums of versions from overflowing in a damaged file.
                (record.value.len() as u64, record.version.clamp(0, u32::MAX.into()) as u64)
            };
            let key = record.key.into();
            let mod_revision = record.revision.0;
            listing.push(ListedKey { key, bytes, writes, mod_revision });
        })?;
        listing.sort_unstable_by(|a, b| a.key.cmp(&b.key));
        Ok(listing)
    }

    /// All keys, including the deleted ones, in the order of their bytes. `may_hash` gets a key and
    /// its value, and decides whether the digest has a hash.
    ///
    /// # Errors
    /// The source fails.
    pub fn digest_keys(
        &mut self,
        may_hash: impl Fn(&[u8], &[u8]) -> bool,
    ) -> Result<Vec<KeyDigest>, OpenError> {
        let mut digests = Vec::new();
        self.visit_newest((0..self.index.key_count).collect(), |_, _, record| {
            let hash = may_hash(record.key, record.value).then(|| Sha256::digest(record.value));
            digests.push(KeyDigest {
                key: record.key.into(),
                mod_revision: record.revision.0,
                is_deleted: record.is_tombstone,
                value_bytes: record.value.len() as u64,
                value_hash: hash.map(|it| u64::from_be_bytes(std::array::from_fn(|at| it[at]))),
            });
        })?;
        digests.sort_unstable_by(|a, b| a.key.cmp(&b.key));
        Ok(digests)
    }

    /// Up to `limit` revisions of a key below the revision `before`, newest first.
    ///
    /// # Errors
    /// The source fails.
    pub fn revisions(
        &mut self,
        key: &[u8],
        before: i64,
        limit: usize,
    ) -> Result<Vec<Revision>, OpenError> {
        let mut revisions = Vec::new();
        self.visit_revisions(key, before, |record| {
            let version = if record.is_tombstone { 0 } else { record.version };
            let revision = record.revision.0;
            let value_bytes = record.value.len() as u64;
            revisions.push(Revision { revision, version, value_bytes });
            if revisions.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        Ok(revisions)
    }

    /// The last value that was put at or before `revision`, even if it has been deleted since.
    ///
    /// # Errors
    /// The source fails.
    pub fn value(&mut self, key: &[u8], revision: i64) -> Result<Option<Pair>, OpenError> {
        let mut found = None;
        self.visit_revisions(key, revision.saturating_add(1), |record| {
            if record.is_tombstone {
                return ControlFlow::Continue(());
            }
            let Record { create_revision, version, lease, revision: (mod_revision, _), .. } =
                record;
            let value = record.value.into();
            found =
                Some(Pair { value, create_revision, mod_revision, version, lease, lease_ttl_s: 0 });
            ControlFlow::Break(())
        })?;
        if let Some(pair) = &mut found {
            let lease = self.leases.binary_search_by_key(&pair.lease, |(id, _)| *id);
            pair.lease_ttl_s = lease.map_or(0, |at| self.leases[at].1);
        }
        Ok(found)
    }

    /// Visits a key's revisions below `before`, newest first.
    fn visit_revisions(
        &mut self,
        key: &[u8],
        before: i64,
        mut visit: impl FnMut(Record<'_>) -> ControlFlow<()>,
    ) -> Result<(), OpenError> {
        let hash = hash(key);
        let leaves = self.index.order.iter().rev().map(|at| &self.index.leaves[*at as usize]);
        for leaf in leaves.filter(|leaf| leaf.first.0 < before && leaf.may_contain(hash)) {
            let bytes = self.reader.read(leaf.location.offset, leaf.location.length.into())?;
            let page = leaf.location.parse(bytes, self.summary.page_bytes.into());
            let own = page.into_iter().flat_map(elements).zip(&leaf.entries);
            let records: Vec<Record<'_>> = own
                .filter(|(_, entry)| entry.is_indexed())
                .filter_map(|((element, _), _)| Record::parse(&element))
                .filter(|record| record.key == key && record.revision.0 < before)
                .collect();
            if records.into_iter().rev().try_for_each(&mut visit).is_break() {
                break;
            }
        }
        Ok(())
    }

    /// Visits the newest revision of each of these keys, in file order.
    pub(crate) fn visit_newest(
        &mut self,
        mut numbers: Vec<u32>,
        mut visit: impl FnMut(&Index, u32, Record<'_>),
    ) -> Result<(), OpenError> {
        let index = &self.index;
        let location = |number: &u32| index.leaves[index.key(*number).leaf as usize].location;
        numbers.sort_unstable_by_key(|number| location(number).offset);
        for (at, number) in numbers.iter().enumerate() {
            let upcoming = numbers[at + 1..].iter().map(location);
            let upcoming = upcoming.map(|it| (it.offset, it.length.into()));
            let own = location(number);
            let bytes = self.reader.read_ahead(own.offset, own.length.into(), upcoming)?;
            let page = own.parse(bytes, self.summary.page_bytes.into());
            let element = page.and_then(|page| page.element(index.key(*number).element, 0).ok());
            if let Some(record) = element.and_then(|(element, _)| Record::parse(&element)) {
                visit(index, *number, record);
            }
        }
        Ok(())
    }
}
