//! A sorted list of keys with their sizes, read as a directory tree.
//!
//! The keys under a prefix are contiguous, so a directory is a range of the list and an update
//! replaces one range. The index holds no values.

use std::ops::Range;
use std::rc::Rc;

/// One key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    pub key: Rc<[u8]>,
    /// The size of the key and its value.
    pub bytes: u64,
    /// The number of writes since the key was created.
    pub version: u64,
    pub mod_revision: i64,
    /// The position after the last `/`.
    name_start: usize,
}

impl Entry {
    pub fn new(key: &[u8], value_bytes: u64, version: u64, mod_revision: i64) -> Entry {
        let name_start = key.iter().rposition(|byte| *byte == b'/').map_or(0, |at| at + 1);
        let bytes = key.len() as u64 + value_bytes;
        Entry { key: key.into(), bytes, version, mod_revision, name_start }
    }
}

/// Sums over a set of keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    pub keys: u64,
    pub bytes: u64,
    pub versions: u64,
}

impl Totals {
    pub(super) fn minus(self, other: Totals) -> Totals {
        Totals {
            keys: self.keys.saturating_sub(other.keys),
            bytes: self.bytes.saturating_sub(other.bytes),
            versions: self.versions.saturating_sub(other.versions),
        }
    }
}

/// A key or directory, by its position. It is valid until the index changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Child {
    start: usize,
    /// The number of keys in it.
    pub keys: usize,
    /// The length of its path. A directory's path ends with `/`.
    path_length: usize,
    pub is_directory: bool,
}

#[derive(Clone, Debug, Default)]
pub struct KeyIndex {
    entries: Vec<Entry>,
}

impl KeyIndex {
    /// Replaces the keys from `from` up to, but not including, `to`. `entries` must be sorted and
    /// within that range.
    pub fn replace_range(&mut self, from: &[u8], to: &[u8], entries: Vec<Entry>) {
        let start = self.position(from);
        let end = self.position(to).max(start);
        self.entries.splice(start..end, entries);
    }

    /// `entries` must be sorted.
    pub fn new(entries: Vec<Entry>) -> KeyIndex {
        KeyIndex { entries }
    }

    /// The deepest directory that has all keys.
    pub fn common_directory(&self) -> &[u8] {
        let (Some(first), Some(last)) = (self.entries.first(), self.entries.last()) else {
            return &[];
        };
        let common = first.key.iter().zip(&*last.key).take_while(|(a, b)| a == b).count();
        let slash = first.key[..common].iter().rposition(|byte| *byte == b'/');
        &first.key[..slash.filter(|at| *at > 0).map_or(0, |at| at + 1)]
    }

    pub(super) fn filtered(&self, keep: impl Fn(&Entry) -> bool) -> KeyIndex {
        KeyIndex { entries: self.entries.iter().filter(|entry| keep(entry)).cloned().collect() }
    }

    fn position(&self, key: &[u8]) -> usize {
        self.entries.partition_point(|entry| *entry.key < *key)
    }

    fn prefix_range(&self, prefix: &[u8]) -> Range<usize> {
        let start = self.position(prefix);
        start..start + self.entries[start..].partition_point(|it| it.key.starts_with(prefix))
    }

    /// The keys with this prefix.
    pub fn entries_with_prefix(&self, prefix: &[u8]) -> &[Entry] {
        &self.entries[self.prefix_range(prefix)]
    }

    /// The directory with this path, which may be empty.
    pub fn directory(&self, path: &[u8]) -> Child {
        let range = self.prefix_range(path);
        Child { start: range.start, keys: range.len(), path_length: path.len(), is_directory: true }
    }

    /// The keys and directories directly in a directory, in key order.
    pub fn children(&self, directory: &[u8]) -> Vec<Child> {
        let Range { mut start, end } = self.prefix_range(directory);
        let mut children = Vec::new();
        let entries = &self.entries[..end];
        let from = directory.len();
        while start < end {
            let Entry { key, name_start, .. } = &entries[start];
            let mut child = Child { start, keys: 1, path_length: key.len(), is_directory: false };
            // A leading slash is part of the first segment.
            let from = if from == 0 { usize::from(key.starts_with(b"/")) } else { from };
            if *name_start > from {
                let slash = key[from..].iter().position(|byte| *byte == b'/').unwrap_or(0);
                let path = &key[..=from + slash];
                let keys = entries[start..].partition_point(|it| it.key.starts_with(path));
                child = Child { start, keys, path_length: path.len(), is_directory: true };
            }
            start += child.keys;
            children.push(child);
        }
        children
    }

    /// Empty for an empty directory.
    pub fn path(&self, child: Child) -> &[u8] {
        match child.keys {
            0 => &[],
            _ => &self.entries[child.start].key[..child.path_length],
        }
    }

    pub fn entries(&self, child: Child) -> &[Entry] {
        &self.entries[child.start..child.start + child.keys]
    }

    pub fn get(&self, key: &[u8]) -> Option<&Entry> {
        self.entries.get(self.position(key)).filter(|entry| *entry.key == *key)
    }

    pub fn totals(&self, child: Child) -> Totals {
        let mut totals = Totals { keys: child.keys as u64, ..Totals::default() };
        for entry in self.entries(child) {
            totals.bytes += entry.bytes;
            totals.versions += entry.version;
        }
        totals
    }
}
