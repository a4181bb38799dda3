//! Validation of a transaction before it is proposed. Mirrors `v3rpc/key.go`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{RequestOp, TxnRequest};
use proto::{Status, error};

use super::MAX_NESTED_TXNS;
use crate::request::{check_delete_range, check_put, check_range};
use crate::{KeyRange, ReleaseRules};

/// Validates a transaction. `max_txn_ops` is etcd's flag (default 128). Each level uses the longest
/// of its compare, success and failure lists, and nested transactions get the remainder.
///
/// # Errors
/// `too many operations in txn request`, `key is not provided` for a compare, the errors of each
/// operation, `key not found` for an empty operation, and finally `duplicate key given in txn
/// request`.
pub fn check(request: &TxnRequest, max_txn_ops: usize, rules: ReleaseRules) -> Result<(), Status> {
    check_level(request, max_txn_ops, MAX_NESTED_TXNS, rules)?;
    collect_writes(&request.success)?;
    collect_writes(&request.failure)?;
    Ok(())
}

fn check_level(
    request: &TxnRequest,
    max_ops: usize,
    levels: usize,
    rules: ReleaseRules,
) -> Result<(), Status> {
    let longest = request.compare.len().max(request.success.len()).max(request.failure.len());
    let left = max_ops.checked_sub(longest).ok_or_else(error::too_many_ops)?;
    if request.compare.iter().any(|compare| compare.key.is_empty()) {
        return Err(error::empty_key());
    }
    for op in request.success.iter().chain(&request.failure) {
        match &op.request {
            Some(Request::RequestRange(range)) => check_range(range, rules)?,
            Some(Request::RequestPut(put)) => check_put(put)?,
            Some(Request::RequestDeleteRange(delete)) => check_delete_range(delete)?,
            Some(Request::RequestTxn(txn)) => {
                let levels = levels.checked_sub(1).ok_or_else(error::too_many_ops)?;
                check_level(txn, left, levels, rules)?;
            }
            None => return Err(error::key_not_found()),
        }
    }
    Ok(())
}

/// The keys that a branch puts and deletes, including in nested transactions.
#[derive(Default)]
struct WriteSet<'a> {
    puts: BTreeSet<&'a [u8]>,
    deletes: DeletedRanges,
}

/// Collects a branch's writes and fails if it writes a key twice. The order is etcd's and is
/// observable: this level's deletes, each nested transaction, then this level's puts. A nested
/// transaction's deletes are not checked against the puts of earlier ones.
fn collect_writes(ops: &[RequestOp]) -> Result<WriteSet<'_>, Status> {
    let mut all = WriteSet::default();
    for op in ops {
        if let Some(Request::RequestDeleteRange(delete)) = &op.request {
            all.deletes.add(KeyRange::from_wire(&delete.key, &delete.range_end));
        }
    }
    for op in ops {
        let Some(Request::RequestTxn(txn)) = &op.request else { continue };
        let success = collect_writes(&txn.success)?;
        let failure = collect_writes(&txn.failure)?;
        // Only one of the two branches happens, so both may put the same key.
        for key in success.puts.union(&failure.puts) {
            record_put(&mut all, key)?;
        }
        all.deletes.add_all(success.deletes);
        all.deletes.add_all(failure.deletes);
    }
    for op in ops {
        if let Some(Request::RequestPut(request)) = &op.request {
            record_put(&mut all, &request.key)?;
        }
    }
    Ok(all)
}

fn record_put<'a>(all: &mut WriteSet<'a>, key: &'a [u8]) -> Result<(), Status> {
    if all.deletes.contains(key) || !all.puts.insert(key) {
        return Err(error::duplicate_key());
    }
    Ok(())
}

/// Deleted ranges, merged where they overlap, as a map from start to exclusive end.
#[derive(Default)]
struct DeletedRanges(BTreeMap<Vec<u8>, Vec<u8>>);

impl DeletedRanges {
    /// Ignores empty ranges, and also open-ended ones: etcd's check takes the end `\0` literally
    /// and would treat only an empty end as unbounded.
    fn add(&mut self, range: KeyRange<'_>) {
        match range {
            // The next key after `key`.
            KeyRange::One(key) => self.insert(key.to_vec(), [key, &[0]].concat()),
            KeyRange::Span(key, end) if key < end => self.insert(key.to_vec(), end.to_vec()),
            KeyRange::Span(..) | KeyRange::From(_) => {}
        }
    }

    fn add_all(&mut self, other: DeletedRanges) {
        if self.0.is_empty() {
            *self = other;
            return;
        }
        other.0.into_iter().for_each(|(first, end)| self.insert(first, end));
    }

    fn insert(&mut self, mut first: Vec<u8>, mut end: Vec<u8>) {
        // Merge all spans that overlap or touch the new one.
        while let Some((other, other_end)) = self.0.range(..=end.clone()).next_back() {
            if *other_end < first {
                break;
            }
            end = end.max(other_end.clone());
            let other = other.clone();
            self.0.remove(&other);
            first = first.min(other);
        }
        self.0.insert(first, end);
    }

    fn contains(&self, key: &[u8]) -> bool {
        let before = self.0.range::<[u8], _>((Bound::Unbounded, Bound::Included(key))).next_back();
        before.is_some_and(|(_, end)| key < end.as_slice())
    }
}
