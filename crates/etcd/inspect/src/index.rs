//! The compact index of the bucket `key`. Leaves can be added in any order.
//!
//! A key is identified by a 64-bit hash. With ten million keys, the probability that any two are
//! counted as one is 3 in a million.

use std::collections::BTreeMap;

use bolt::raw::Page;
use xxhash_rust::xxh3::xxh3_64;

use crate::record::{Record, Revision, elements, stored_bytes};
use crate::usage::{Prefixes, TopKeys};
use crate::walk::Location;

/// Keys are allocated in chunks, because a growing vector would briefly need three times its size.
const CHUNK_KEYS: usize = 1 << 14;
const EMPTY_SLOT: u32 = u32::MAX;

/// The totals of one key, and the position of its newest revision.
#[derive(Clone, Copy)]
pub(crate) struct KeyStats {
    hash: u64,
    mod_revision: i64,
    /// The size of all revisions, less [`Index::carried_bytes`].
    bytes: u32,
    pub(crate) revisions: u32,
    pub(crate) leaf: u32,
    pub(crate) element: u16,
    pub(crate) prefix: u16,
}

/// One element of a leaf.
#[derive(Clone, Copy, Default)]
pub(crate) struct Entry {
    /// The flags below, and the top bits of the key's hash.
    bits: u16,
    /// 0 if the element is not indexed, and the maximum if the size is in [`Index::large_sizes`].
    bytes: u16,
}

impl Entry {
    const TOMBSTONE: u16 = 1;
    const NEWEST: u16 = 2;
    const FLAGS: u16 = Entry::TOMBSTONE | Entry::NEWEST;

    fn hash_tag(hash: u64) -> u16 {
        (hash >> 48) as u16 & !Entry::FLAGS
    }

    pub(crate) fn is_indexed(self) -> bool {
        self.bytes > 0
    }

    pub(crate) fn is_tombstone(self) -> bool {
        self.bits & Entry::TOMBSTONE != 0
    }

    pub(crate) fn is_live(self) -> bool {
        self.bits & Entry::FLAGS == Entry::NEWEST
    }
}

pub(crate) struct Leaf {
    pub(crate) location: Location,
    /// The revisions of its first and last indexed entries.
    pub(crate) first: Revision,
    pub(crate) last: Revision,
    pub(crate) entries: Box<[Entry]>,
}

impl Leaf {
    /// Whether a key with this hash may have a revision here.
    pub(crate) fn may_contain(&self, hash: u64) -> bool {
        self.entries.iter().any(|entry| entry.bits & !Entry::FLAGS == Entry::hash_tag(hash))
    }
}

#[derive(Default)]
pub(crate) struct Index {
    pub(crate) leaves: Vec<Leaf>,
    /// The numbers of the leaves by revision, once [`Index::finish`] has run.
    pub(crate) order: Vec<u32>,
    keys: Vec<Vec<KeyStats>>,
    pub(crate) key_count: u32,
    /// A hash table of key numbers with linear probing. Its length is a power of two.
    slots: Vec<u32>,
    /// The sizes that do not fit an [`Entry`], by leaf and element.
    large_sizes: BTreeMap<(u32, u16), u32>,
    /// The multiples of 4 GiB that do not fit a [`KeyStats`], by key number.
    carried_bytes: BTreeMap<u32, u64>,
    pub(crate) prefixes: Prefixes,
    /// The keys with the highest versions.
    pub(crate) versions: TopKeys,
    pub(crate) revisions: u64,
}

pub(crate) fn hash(key: &[u8]) -> u64 {
    xxh3_64(key)
}

impl Index {
    /// Adds the revisions of a leaf that are `wanted`. Returns the number of invalid elements.
    pub(crate) fn add_leaf(
        &mut self,
        location: Location,
        page: Page<'_>,
        wanted: impl Fn(Revision) -> bool,
    ) -> u64 {
        let leaf = self.leaves.len() as u32;
        let mut entries = vec![Entry::default(); page.count.into()].into_boxed_slice();
        let mut range = None;
        let mut invalid = 0;
        for (at, (element, _)) in elements(page).enumerate() {
            match Record::parse(&element) {
                Some(record) if wanted(record.revision) => {
                    entries[at] = self.add_record(&record, leaf, at as u16, stored_bytes(&element));
                    range.get_or_insert((record.revision, record.revision)).1 = record.revision;
                }
                Some(_) => {}
                None => invalid += 1,
            }
        }
        if let Some((first, last)) = range {
            self.leaves.push(Leaf { location, first, last, entries });
        }
        invalid
    }

    fn add_record(&mut self, record: &Record<'_>, leaf: u32, element: u16, bytes: u32) -> Entry {
        let hash = hash(record.key);
        let number = self.intern_key(hash, record.key);
        let key = &mut self.keys[number as usize / CHUNK_KEYS][number as usize % CHUNK_KEYS];
        // A transaction changes a key at most once, so the sub revision does not matter.
        if record.revision.0 >= key.mod_revision {
            (key.mod_revision, key.leaf, key.element) = (record.revision.0, leaf, element);
        }
        key.revisions = key.revisions.saturating_add(1);
        let has_carried;
        (key.bytes, has_carried) = key.bytes.overflowing_add(bytes);
        if has_carried {
            *self.carried_bytes.entry(number).or_default() += 1 << 32;
        }
        if bytes >= u16::MAX.into() {
            self.large_sizes.insert((leaf, element), bytes);
        }
        self.revisions += 1;
        self.versions.offer(record.version.max(0) as u64, number);
        let flags = if record.is_tombstone { Entry::TOMBSTONE } else { 0 };
        Entry { bits: Entry::hash_tag(hash) | flags, bytes: bytes.try_into().unwrap_or(u16::MAX) }
    }

    /// The number of a key, which is added if it is new.
    fn intern_key(&mut self, hash: u64, name: &[u8]) -> u32 {
        if self.key_count as usize >= self.slots.len() / 4 * 3 {
            let length = (self.slots.len() * 2).max(64);
            // Free the old table first. The keys hold everything that is needed to rebuild it.
            self.slots = Vec::new();
            self.slots = vec![EMPTY_SLOT; length];
            for number in 0..self.key_count {
                let slot = self.probe_slot(self.key(number).hash, |_| false);
                self.slots[slot] = number;
            }
        }
        let slot = self.probe_slot(hash, |number| self.key(number).hash == hash);
        if self.slots[slot] == EMPTY_SLOT {
            self.slots[slot] = self.key_count;
            let prefix = self.prefixes.intern_prefix(name);
            let mod_revision = i64::MIN;
            let key = KeyStats {
                hash,
                mod_revision,
                bytes: 0,
                revisions: 0,
                leaf: 0,
                element: 0,
                prefix,
            };
            if (self.key_count as usize).is_multiple_of(CHUNK_KEYS) {
                self.keys.push(Vec::with_capacity(CHUNK_KEYS));
            }
            self.keys[self.key_count as usize / CHUNK_KEYS].push(key);
            self.key_count += 1;
        }
        self.slots[slot]
    }

    /// The first slot for this hash that is empty or matches.
    fn probe_slot(&self, hash: u64, matches: impl Fn(u32) -> bool) -> usize {
        let mask = self.slots.len() - 1;
        let mut slot = hash as usize & mask;
        while self.slots[slot] != EMPTY_SLOT && !matches(self.slots[slot]) {
            slot = (slot + 1) & mask;
        }
        slot
    }

    /// Marks each key's newest revision and orders the leaves. No leaf may be added afterwards.
    pub(crate) fn finish(&mut self) {
        self.slots = Vec::new();
        for key in self.keys.iter().flatten() {
            self.leaves[key.leaf as usize].entries[usize::from(key.element)].bits |= Entry::NEWEST;
        }
        self.order = (0..self.leaves.len() as u32).collect();
        self.order.sort_by_key(|leaf| self.leaves[*leaf as usize].last);
    }

    pub(crate) fn key(&self, number: u32) -> &KeyStats {
        &self.keys[number as usize / CHUNK_KEYS][number as usize % CHUNK_KEYS]
    }

    fn entry(&self, leaf: u32, element: u16) -> (Entry, u32) {
        let entry = self.leaves[leaf as usize].entries[usize::from(element)];
        let large = (entry.bytes == u16::MAX).then(|| self.large_sizes[&(leaf, element)]);
        (entry, large.unwrap_or(entry.bytes.into()))
    }

    /// All indexed entries by revision, with their sizes.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (Entry, u32)> {
        let of_leaf = move |leaf: &u32| {
            let count = self.leaves[*leaf as usize].entries.len() as u16;
            let leaf = *leaf;
            (0..count).map(move |element| self.entry(leaf, element))
        };
        self.order.iter().flat_map(of_leaf).filter(|(entry, _)| entry.is_indexed())
    }

    /// The size of a key's current revision, which is 0 if it is deleted, and of all its others.
    pub(crate) fn live_and_history_bytes(&self, number: u32) -> (u64, u64) {
        let key = self.key(number);
        let (entry, bytes) = self.entry(key.leaf, key.element);
        let live = if entry.is_live() { bytes.into() } else { 0 };
        (live, u64::from(key.bytes) + self.carried_bytes.get(&number).unwrap_or(&0) - live)
    }
}
