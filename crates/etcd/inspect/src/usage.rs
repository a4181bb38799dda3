//! Which keys and prefixes take the space.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use store_report::snapshot::{KeyUsage, Name, OpenError, PrefixUsage};

use crate::{Database, Source};

/// The length of each list of keys.
const TOP_KEYS: usize = 20;
/// Keys with further prefixes count towards the empty prefix.
const PREFIXES_MAX: usize = 2_000;
const REGISTRY: &[u8] = b"/registry/";

/// The keys with the highest scores, as score and key number, highest first.
#[derive(Default)]
pub(crate) struct TopKeys(Vec<(u64, u32)>);

impl TopKeys {
    /// A key that is offered repeatedly keeps its highest score. A score of 0 is ignored.
    pub(crate) fn offer(&mut self, score: u64, number: u32) {
        if score <= self.0.get(TOP_KEYS - 1).map_or(0, |(lowest, _)| *lowest) {
            return;
        }
        let known = self.0.iter().position(|(_, own)| *own == number);
        let score = known.map_or(score, |at| self.0.remove(at).0.max(score));
        self.0.insert(self.0.partition_point(|(own, _)| *own >= score), (score, number));
        self.0.truncate(TOP_KEYS);
    }
}

/// Numbers the prefixes from 1. The number 0 is the empty prefix.
#[derive(Default)]
pub(crate) struct Prefixes(BTreeMap<Vec<u8>, u16>);

impl Prefixes {
    pub(crate) fn intern_prefix(&mut self, key: &[u8]) -> u16 {
        let prefix = key_prefix(key);
        let count = self.0.len();
        match self.0.get(prefix) {
            Some(number) => *number,
            None if prefix.is_empty() || count >= PREFIXES_MAX => 0,
            None => *self.0.entry(prefix.into()).or_insert(count as u16 + 1),
        }
    }
}

/// The directory of a key's Kubernetes resource, or else its first path segment.
fn key_prefix(key: &[u8]) -> &[u8] {
    let extend = |end: usize| {
        let slash = key.iter().skip(end + 1).position(|byte| *byte == b'/');
        slash.map_or(end, |at| end + at + 2)
    };
    let mut end = extend(0);
    if key.starts_with(REGISTRY) {
        end = extend(end);
        // `services` and API groups hold several resources.
        let directory = &key[REGISTRY.len()..end];
        if directory == b"services/" || directory.contains(&b'.') {
            end = extend(end);
        }
    }
    &key[..end]
}

impl<S: Source> Database<S> {
    /// Fills in the summary's lists of keys and prefixes.
    pub(crate) fn rank_keys(&mut self) -> Result<(), OpenError> {
        let mut rewritten = std::mem::take(&mut self.index.versions);
        let index = &self.index;
        let mut largest = TopKeys::default();
        let mut history = TopKeys::default();
        let mut prefixes = vec![PrefixUsage::default(); index.prefixes.0.len() + 1];
        for (prefix, number) in &index.prefixes.0 {
            prefixes[usize::from(*number)].prefix = Name(prefix.clone());
        }
        for number in 0..index.key_count {
            let key = index.key(number);
            let (live_bytes, history_bytes) = index.live_and_history_bytes(number);
            largest.offer(live_bytes, number);
            history.offer(history_bytes, number);
            rewritten.offer(key.revisions.into(), number);
            let usage = &mut prefixes[usize::from(key.prefix)];
            usage.keys += u64::from(live_bytes > 0);
            usage.live_bytes += live_bytes;
            usage.history_bytes += history_bytes;
            usage.revisions += u64::from(key.revisions);
        }
        prefixes.retain(|usage| usage.revisions > 0);
        prefixes.sort_by_key(|usage| Reverse(usage.live_bytes + usage.history_bytes));
        rewritten.0.retain(|(writes, _)| *writes > 1);
        self.summary.prefixes = prefixes;
        self.summary.largest_keys = self.key_usages(&largest, &rewritten)?;
        self.summary.most_history_keys = self.key_usages(&history, &rewritten)?;
        self.summary.most_rewritten_keys = self.key_usages(&rewritten, &rewritten)?;
        Ok(())
    }

    fn key_usages(
        &mut self,
        top: &TopKeys,
        rewritten: &TopKeys,
    ) -> Result<Vec<KeyUsage>, OpenError> {
        let mut usages = Vec::new();
        for (_, number) in &top.0 {
            // The newest revision of a deleted or recreated key does not have its highest version.
            let highest = rewritten.0.iter().find(|(_, own)| own == number).map_or(0, |it| it.0);
            self.visit_newest(vec![*number], |index, number, record| {
                let (live_bytes, history_bytes) = index.live_and_history_bytes(number);
                let revisions = u64::from(index.key(number).revisions);
                let writes = highest.max(revisions).max(record.version.max(0) as u64);
                let key = Name(record.key.into());
                usages.push(KeyUsage { key, live_bytes, history_bytes, revisions, writes });
            })?;
        }
        Ok(usages)
    }
}
