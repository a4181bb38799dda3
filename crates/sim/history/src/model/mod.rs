//! A model of etcd: a plain map of keys with their revisions, which processes one request at a
//! time.
//!
//! It covers revisions, ranges, puts, transactions, compaction and leases, and is independent of
//! crate `mvcc` so that each can expose bugs in the other. Size limits and duplicate keys are
//! validated before a request enters the log, so the model never sees them.

mod comparison;
mod search;
mod state;

use std::collections::BTreeMap;
use std::ops::Bound;

use bytes::Bytes;

pub(crate) use comparison::compare_kv;
pub use comparison::compare_responses;
pub use search::{DeterministicModel, NonDeterministicModel};
pub use state::State;

use crate::request::{
    Answer, Compare, KeyValue, Op, Order, RangeAnswer, RangeRequest, Relation, Target, Txn,
};

/// The value and metadata of a live key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StoredValue {
    /// Its value.
    pub value: Bytes,
    /// The revision that created it.
    pub create_revision: i64,
    /// The revision that changed it last.
    pub mod_revision: i64,
    /// Changes since it was created, counted from 1.
    pub version: i64,
    /// Its lease; 0: none.
    pub lease: i64,
}

impl StoredValue {
    /// The pair as a client sees it, with all fields set.
    pub fn to_key_value(&self, key: &Bytes) -> KeyValue {
        KeyValue {
            key: key.clone(),
            value: self.value.clone(),
            mod_revision: self.mod_revision,
            create_revision: Some(self.create_revision),
            version: Some(self.version),
            lease: Some(self.lease),
        }
    }
}

/// One change of one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The key.
    pub key: Bytes,
    /// The new value, or `None` if it was deleted.
    pub after: Option<StoredValue>,
    /// The previous value.
    pub before: Option<StoredValue>,
}

/// Living keys, now or at some revision.
pub trait KeyView {
    /// The keys inside, in order.
    fn iter_range<'a>(
        &'a self,
        key: &[u8],
        range_end: &[u8],
    ) -> Box<dyn Iterator<Item = (&'a Bytes, &'a StoredValue)> + 'a>;
}

/// A source of range results at past revisions.
pub trait PastReader {
    /// The result of `range` at its revision, or `None` if that revision is not kept.
    fn range(&self, range: &RangeRequest) -> Option<RangeAnswer>;
}

/// Keeps nothing: any answer to a range at an old revision will do.
pub struct NoHistory;

impl PastReader for NoHistory {
    fn range(&self, _: &RangeRequest) -> Option<RangeAnswer> {
        None
    }
}

/// The form of a range that an ordered map wants.
pub(crate) type Bounds<'a> = (Bound<&'a [u8]>, Bound<&'a [u8]>);

/// The bounds for a request's `key` and `range_end`, or `None` if the range is empty.
pub(crate) fn range_bounds<'a>(key: &'a [u8], range_end: &'a [u8]) -> Option<Bounds<'a>> {
    match range_end {
        [] => Some((Bound::Included(key), Bound::Included(key))),
        [0] => Some((Bound::Included(key), Bound::Unbounded)),
        end if key < end => Some((Bound::Included(key), Bound::Excluded(end))),
        _ => None,
    }
}

/// Whether `name` is inside a range on the wire.
pub(crate) fn is_in_range(name: &[u8], key: &[u8], range_end: &[u8]) -> bool {
    match range_end {
        [] => name == key,
        [0] => name >= key,
        end => key <= name && name < end,
    }
}

impl KeyView for BTreeMap<Bytes, StoredValue> {
    fn iter_range<'a>(
        &'a self,
        key: &[u8],
        range_end: &[u8],
    ) -> Box<dyn Iterator<Item = (&'a Bytes, &'a StoredValue)> + 'a> {
        match range_bounds(key, range_end) {
            Some(bounds) => Box::new(self.range::<[u8], _>(bounds)),
            None => Box::new(std::iter::empty()),
        }
    }
}

/// The result of a range over a view.
pub fn evaluate_range(view: &dyn KeyView, range: &RangeRequest) -> RangeAnswer {
    let limit = u64::try_from(range.limit).ok().filter(|limit| *limit > 0).unwrap_or(u64::MAX);
    let found = view.iter_range(&range.key, &range.range_end);
    if range.count_only {
        return RangeAnswer { kvs: vec![], count: found.count() as i64, more: Some(false) };
    }
    let mut kvs: Vec<KeyValue> = Vec::new();
    let mut count = 0i64;
    // In another order any of the keys may be among the first.
    let all = range.order != Order::Key;
    for (key, stored) in found {
        if all || (count as u64) < limit {
            let mut seen = stored.to_key_value(key);
            if range.keys_only {
                seen.value = Bytes::new();
            }
            kvs.push(seen);
        }
        count += 1;
    }
    if range.order == Order::KeyDescending {
        kvs.reverse();
        kvs.truncate(usize::try_from(limit).unwrap_or(usize::MAX));
    }
    RangeAnswer { kvs, count, more: Some(count as u64 > limit) }
}

/// Whether all compares of a transaction hold.
pub fn all_compares_hold(view: &dyn KeyView, txn: &Txn) -> bool {
    txn.compares.iter().all(|compare| compare_holds(view, compare))
}

fn compare_holds(view: &dyn KeyView, compare: &Compare) -> bool {
    let mut found = view.iter_range(&compare.key, &compare.range_end).peekable();
    if found.peek().is_none() {
        let missing = StoredValue {
            value: Bytes::new(),
            create_revision: 0,
            mod_revision: 0,
            version: 0,
            lease: 0,
        };
        // A key that is not there has no value, not even an empty one.
        return !matches!(compare.target, Target::Value(_)) && satisfies_compare(&missing, compare);
    }
    found.all(|(_, stored)| satisfies_compare(stored, compare))
}

fn satisfies_compare(stored: &StoredValue, compare: &Compare) -> bool {
    let ordering = match &compare.target {
        Target::Version(target) => stored.version.cmp(target),
        Target::CreateRevision(target) => stored.create_revision.cmp(target),
        Target::ModRevision(target) => stored.mod_revision.cmp(target),
        Target::Value(target) => stored.value.cmp(target),
        Target::Lease(target) => stored.lease.cmp(target),
    };
    match compare.relation {
        Relation::Equal => ordering.is_eq(),
        Relation::NotEqual => ordering.is_ne(),
        Relation::Greater => ordering.is_gt(),
        Relation::Less => ordering.is_lt(),
    }
}

/// The result of a read-only operation on a view at `revision`.
///
/// Ranges at other revisions are passed to `old`. The caller must check whether those revisions are
/// compacted or in the future, as a member may know more than the view.
pub fn evaluate_read(view: &dyn KeyView, revision: i64, old: &dyn PastReader, op: &Op) -> Answer {
    match op {
        Op::Range(range) if range.revision <= 0 || range.revision == revision => {
            Answer::Range(evaluate_range(view, range))
        }
        Op::Range(range) => old.range(range).map_or(Answer::Any, Answer::Range),
        Op::Txn(txn) => {
            let succeeded = all_compares_hold(view, txn);
            let ops = if succeeded { &txn.success } else { &txn.failure };
            let answers = ops.iter().map(|op| evaluate_read(view, revision, old, op)).collect();
            Answer::Txn { succeeded, answers }
        }
        Op::Put(_) | Op::Delete(_) => Answer::Any,
    }
}
