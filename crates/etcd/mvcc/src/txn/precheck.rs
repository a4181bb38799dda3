//! Apply-time checks of a transaction's selected path. They run before the first change, so that a
//! transaction cannot fail halfway.

use std::collections::BTreeMap;

use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{PutRequest, RangeRequest};
use proto::mvccpb::KeyValue;
use proto::{Status, error};

use super::{Step, TxnPath};
use crate::{Error, KeyRange, Lessor, RangeOptions, Store};

/// Checks the puts and the ranges of a path, in the order of the store's release.
pub(super) fn check_path(
    store: &Store,
    lessor: &Lessor,
    chosen: &TxnPath<'_>,
) -> Result<(), Status> {
    let check_op = |request: &Request, puts: bool, ranges: bool| match request {
        Request::RequestPut(put) if puts => check_put(store, lessor, put),
        Request::RequestRange(range) if ranges => Ok(check_range(store, range)?),
        _ => Ok(()),
    };
    if store.rules().checks_puts_first {
        visit_ops(chosen, &mut |request| check_op(request, true, false))?;
        visit_ops(chosen, &mut |request| check_op(request, false, true))?;
    } else {
        visit_ops(chosen, &mut |request| check_op(request, true, true))?;
    }
    let mut keeps_any = false;
    visit_ops(chosen, &mut |request| {
        keeps_any |= matches!(request, Request::RequestPut(put) if needs_previous(put));
        Ok(())
    })?;
    if !keeps_any {
        return Ok(());
    }
    let mut keys = KeyTracker { store, put: BTreeMap::new(), deleted: vec![] };
    visit_ops(chosen, &mut |request| keys.simulate_op(lessor, request))
}

/// Checks the ranges of a path.
pub(super) fn check_ranges(store: &Store, chosen: &TxnPath<'_>) -> Result<(), Status> {
    visit_ops(chosen, &mut |request| match request {
        Request::RequestRange(range) => Ok(check_range(store, range)?),
        _ => Ok(()),
    })
}

/// Every operation of a path, in the order in which they happen.
fn visit_ops(
    chosen: &TxnPath<'_>,
    visit: &mut dyn FnMut(&Request) -> Result<(), Status>,
) -> Result<(), Status> {
    for step in chosen.steps() {
        match step {
            Step::Op(request) => visit(request)?,
            Step::Nested(nested) => visit_ops(nested, visit)?,
            Step::Empty => {}
        }
    }
    Ok(())
}

/// A put in a transaction reports the missing key first, then the missing lease.
fn check_put(store: &Store, lessor: &Lessor, put: &PutRequest) -> Result<(), Status> {
    if needs_previous(put) && current_kv(store, &put.key).is_none() {
        return Err(error::key_not_found());
    }
    if put.lease != 0 && !lessor.exists(put.lease) {
        return Err(error::lease_not_found());
    }
    Ok(())
}

/// Unlike in a plain range, a negative revision is not the current one.
fn check_range(store: &Store, range: &RangeRequest) -> Result<(), Error> {
    if range.revision == 0 {
        return Ok(());
    }
    if range.revision > store.rev() {
        return Err(Error::FutureRev);
    }
    if range.revision < store.compact_rev() { Err(Error::Compacted) } else { Ok(()) }
}

/// Whether the put reuses the existing value or lease.
fn needs_previous(put: &PutRequest) -> bool {
    put.ignore_value || put.ignore_lease
}

fn current_kv(store: &Store, key: &[u8]) -> Option<KeyValue> {
    store.range(key, b"", RangeOptions::default()).ok()?.kvs.pop()
}

/// Tracks which keys exist at each step of the path. etcd has no such check: it panics when an
/// `ignore_value` or `ignore_lease` put follows an open-ended delete of its key.
struct KeyTracker<'a> {
    store: &'a Store,
    /// Keys put so far and not deleted since, with their leases.
    put: BTreeMap<Vec<u8>, i64>,
    deleted: Vec<(Vec<u8>, Vec<u8>)>,
}

impl KeyTracker<'_> {
    fn simulate_op(&mut self, lessor: &Lessor, request: &Request) -> Result<(), Status> {
        match request {
            Request::RequestPut(put) => {
                let before = if needs_previous(put) { self.lease_of(&put.key) } else { None };
                if needs_previous(put) && before.is_none() {
                    return Err(error::key_not_found());
                }
                let lease = before.filter(|_| put.ignore_lease).unwrap_or(put.lease);
                if lease != 0 && !lessor.exists(lease) {
                    return Err(error::lease_not_found());
                }
                self.put.insert(put.key.to_vec(), lease);
            }
            Request::RequestDeleteRange(delete) => {
                let range = KeyRange::from_wire(&delete.key, &delete.range_end);
                self.put.retain(|key, _| !range.contains(key));
                self.deleted.push((delete.key.to_vec(), delete.range_end.to_vec()));
            }
            _ => {}
        }
        Ok(())
    }

    /// The lease of a key that is there now; 0 for none.
    fn lease_of(&self, key: &[u8]) -> Option<i64> {
        if let Some(lease) = self.put.get(key) {
            return Some(*lease);
        }
        let gone =
            |(first, end): &(Vec<u8>, Vec<u8>)| KeyRange::from_wire(first, end).contains(key);
        if self.deleted.iter().any(gone) {
            return None;
        }
        current_kv(self.store, key).map(|kv| kv.lease)
    }
}
