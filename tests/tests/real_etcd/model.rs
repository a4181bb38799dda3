//! A naive reference model that stores all key-value pairs of every revision. It is slow but easy
//! to verify.
//!
//! It covers keys, leases, compaction and every range option. Hashes, auth and size limits are only
//! compared against real etcd.

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::compare::{CompareTarget, TargetUnion};
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::response_op::Response;
use proto::etcdserverpb::*;
use proto::mvccpb::KeyValue;
use proto::{Status, error, method};

type Pairs = BTreeMap<Bytes, KeyValue>;

/// Maximum number of operations in a transaction.
const OPS_MAX: usize = 128;
/// The model ignores requests whose encoded size exceeds this, as they may be too large.
const BYTES_MAX: usize = 1_572_500;
const TTL_S_MIN: i64 = 2;
const TTL_S_MAX: i64 = 9_000_000_000;

pub(crate) struct Model {
    /// The pairs of each revision, indexed by revision.
    states: Vec<Pairs>,
    compacted: i64,
    /// TTL of each lease, in seconds.
    leases: BTreeMap<i64, i64>,
}

/// A write in progress.
struct WriteTxn {
    pairs: Pairs,
    /// The revision before the write.
    base_revision: i64,
    changed: bool,
}

/// The branch that a transaction takes, and those nested in it.
struct TxnPath<'a> {
    succeeded: bool,
    ops: &'a [RequestOp],
    nested: Vec<TxnPath<'a>>,
}

fn is_in_range(key: &[u8], first: &[u8], end: &[u8]) -> bool {
    match end {
        [] => key == first,
        [0] => key >= first,
        _ => first <= key && key < end,
    }
}

fn header(revision: i64) -> Option<ResponseHeader> {
    Some(ResponseHeader { revision, ..ResponseHeader::default() })
}

fn decode_request<M: Message + Default>(request: &[u8]) -> M {
    M::decode(request).expect("a request of our own")
}

impl Model {
    pub(crate) fn new() -> Model {
        let states = vec![Pairs::new(), Pairs::new()];
        Model { states, compacted: -1, leases: BTreeMap::new() }
    }

    /// Returns the expected response, or `None` for a request that the model does not cover.
    pub(crate) fn call(&mut self, method: &str, request: &[u8]) -> Option<Result<Bytes, Status>> {
        if request.len() > BYTES_MAX {
            return None;
        }
        let bytes = |message: Vec<u8>| Bytes::from(message);
        Some(match method {
            method::kv::RANGE => {
                self.range(&decode_request(request)).map(|r| bytes(r.encode_to_vec()))
            }
            method::kv::PUT => self.put(&decode_request(request)).map(|r| bytes(r.encode_to_vec())),
            method::kv::DELETE_RANGE => {
                self.delete(&decode_request(request)).map(|r| bytes(r.encode_to_vec()))
            }
            method::kv::TXN => self.txn(&decode_request(request)).map(|r| bytes(r.encode_to_vec())),
            method::kv::COMPACT => {
                self.compact(&decode_request(request)).map(|r| bytes(r.encode_to_vec()))
            }
            method::lease::LEASE_GRANT => {
                self.grant(&decode_request(request)).map(|r| bytes(r.encode_to_vec()))
            }
            method::lease::LEASE_REVOKE => {
                self.revoke(&decode_request(request)).map(|r| bytes(r.encode_to_vec()))
            }
            method::lease::LEASE_TIME_TO_LIVE => {
                Ok(bytes(self.time_to_live(&decode_request(request)).encode_to_vec()))
            }
            method::watch::WATCH => {
                // The client ends each watch with a put and a delete.
                let create: WatchCreateRequest = decode_request(request);
                let put = PutRequest { key: create.key.clone(), ..PutRequest::default() };
                let delete =
                    DeleteRangeRequest { key: create.key, ..DeleteRangeRequest::default() };
                self.put(&put).and_then(|_| self.delete(&delete)).expect("both are good");
                return None;
            }
            _ => return None,
        })
    }

    fn rev(&self) -> i64 {
        self.states.len() as i64 - 1
    }

    fn pairs(&self) -> &Pairs {
        &self.states[self.states.len() - 1]
    }

    fn begin_write(&self) -> WriteTxn {
        WriteTxn { pairs: self.pairs().clone(), base_revision: self.rev(), changed: false }
    }

    fn commit_write(&mut self, draft: WriteTxn) {
        if draft.changed {
            self.states.push(draft.pairs);
        }
    }

    fn range(&self, request: &RangeRequest) -> Result<RangeResponse, Status> {
        if request.key.is_empty() {
            return Err(error::empty_key());
        }
        if request.revision > 0 {
            self.check_revision(request.revision)?;
        }
        Ok(eval_range(self.pairs_at(request.revision), request, self.rev()))
    }

    /// Rejects future and compacted revisions.
    fn check_revision(&self, revision: i64) -> Result<(), Status> {
        if revision > self.rev() {
            Err(error::future_rev())
        } else if revision < self.compacted {
            Err(error::compacted())
        } else {
            Ok(())
        }
    }

    fn pairs_at(&self, revision: i64) -> &Pairs {
        if revision > 0 { &self.states[revision as usize] } else { self.pairs() }
    }

    fn put(&mut self, put: &PutRequest) -> Result<PutResponse, Status> {
        check_put(put)?;
        if put.lease != 0 && !self.leases.contains_key(&put.lease) {
            return Err(error::lease_not_found());
        }
        let mut draft = self.begin_write();
        let response = draft.put(put)?;
        self.commit_write(draft);
        Ok(response)
    }

    fn delete(&mut self, delete: &DeleteRangeRequest) -> Result<DeleteRangeResponse, Status> {
        if delete.key.is_empty() {
            return Err(error::empty_key());
        }
        let mut draft = self.begin_write();
        let response = draft.delete(delete);
        self.commit_write(draft);
        Ok(response)
    }

    fn compact(&mut self, request: &CompactionRequest) -> Result<CompactionResponse, Status> {
        if request.revision <= self.compacted {
            return Err(error::compacted());
        }
        if request.revision > self.rev() {
            return Err(error::future_rev());
        }
        self.compacted = request.revision;
        Ok(CompactionResponse { header: header(self.rev()) })
    }

    fn grant(&mut self, request: &LeaseGrantRequest) -> Result<LeaseGrantResponse, Status> {
        if request.ttl > TTL_S_MAX {
            return Err(error::lease_ttl_too_large());
        }
        if self.leases.contains_key(&request.id) {
            return Err(error::lease_exists());
        }
        let ttl = request.ttl.max(TTL_S_MIN);
        // The client immediately revokes a lease whose id the server chose.
        if request.id != 0 {
            self.leases.insert(request.id, ttl);
        }
        Ok(LeaseGrantResponse {
            header: header(self.rev()),
            id: request.id,
            ttl,
            ..Default::default()
        })
    }

    fn revoke(&mut self, request: &LeaseRevokeRequest) -> Result<LeaseRevokeResponse, Status> {
        if self.leases.remove(&request.id).is_none() {
            return Err(error::lease_not_found());
        }
        let mut draft = self.begin_write();
        let size = draft.pairs.len();
        draft.pairs.retain(|_, kv| kv.lease != request.id);
        draft.changed = draft.pairs.len() < size;
        self.commit_write(draft);
        Ok(LeaseRevokeResponse { header: header(self.rev()) })
    }

    fn time_to_live(&self, request: &LeaseTimeToLiveRequest) -> LeaseTimeToLiveResponse {
        let granted = self.leases.get(&request.id).copied();
        let keys =
            self.pairs().values().filter(|kv| kv.lease == request.id).map(|kv| kv.key.clone());
        LeaseTimeToLiveResponse {
            header: header(self.rev()),
            id: request.id,
            ttl: granted.unwrap_or(-1),
            granted_ttl: granted.unwrap_or(0),
            keys: if request.keys && granted.is_some() { keys.collect() } else { vec![] },
        }
    }

    fn txn(&mut self, txn: &TxnRequest) -> Result<TxnResponse, Status> {
        check_txn(txn, OPS_MAX)?;
        collect_writes(&txn.success)
            .and_then(|_| collect_writes(&txn.failure))
            .ok_or_else(error::duplicate_key)?;
        let path = self.choose_path(txn);
        // etcd 3.4 and 3.5 check all puts first, then all ranges.
        self.check_path(&path, true)?;
        self.check_path(&path, false)?;
        let mut draft = self.begin_write();
        let response = self.apply_txn(&mut draft, &path);
        self.commit_write(draft);
        Ok(response)
    }

    fn choose_path<'a>(&self, txn: &'a TxnRequest) -> TxnPath<'a> {
        let succeeded = txn.compare.iter().all(|compare| self.eval_compare(compare));
        let ops = if succeeded { &txn.success } else { &txn.failure };
        let nested = ops.iter().filter_map(|op| match &op.request {
            Some(Request::RequestTxn(txn)) => Some(self.choose_path(txn)),
            _ => None,
        });
        TxnPath { succeeded, ops, nested: nested.collect() }
    }

    /// Evaluates a comparison, which must hold for every key in its range.
    fn eval_compare(&self, compare: &Compare) -> bool {
        let number = |kv: &KeyValue, target| match target {
            CompareTarget::Version => kv.version,
            CompareTarget::Create => kv.create_revision,
            CompareTarget::Mod => kv.mod_revision,
            CompareTarget::Lease => kv.lease,
            CompareTarget::Value => 0,
        };
        let target = CompareTarget::try_from(compare.target).ok();
        let holds = |kv: &KeyValue| {
            let ordering = match (target, &compare.target_union) {
                (None, _) => std::cmp::Ordering::Equal,
                (Some(CompareTarget::Value), Some(TargetUnion::Value(value))) => {
                    kv.value.cmp(value)
                }
                (Some(CompareTarget::Value), _) => kv.value.cmp(&Bytes::new()),
                (Some(target), union) => {
                    let operand = match (target, union) {
                        (CompareTarget::Version, Some(TargetUnion::Version(n)))
                        | (CompareTarget::Create, Some(TargetUnion::CreateRevision(n)))
                        | (CompareTarget::Mod, Some(TargetUnion::ModRevision(n)))
                        | (CompareTarget::Lease, Some(TargetUnion::Lease(n))) => *n,
                        _ => 0,
                    };
                    number(kv, target).cmp(&operand)
                }
            };
            match compare.result {
                0 => ordering.is_eq(),
                1 => ordering.is_gt(),
                2 => ordering.is_lt(),
                3 => ordering.is_ne(),
                _ => true,
            }
        };
        let all = self.pairs().values();
        let mut found =
            all.filter(|kv| is_in_range(&kv.key, &compare.key, &compare.range_end)).peekable();
        if found.peek().is_none() {
            return target != Some(CompareTarget::Value) && holds(&KeyValue::default());
        }
        found.all(holds)
    }

    /// Checks the puts or the ranges of the chosen branches before anything is applied.
    fn check_path(&self, path: &TxnPath<'_>, puts: bool) -> Result<(), Status> {
        let mut nested = path.nested.iter();
        for op in path.ops {
            match &op.request {
                Some(Request::RequestPut(put)) if puts => {
                    let needs_existing_key = put.ignore_value || put.ignore_lease;
                    if needs_existing_key && !self.pairs().contains_key(&put.key) {
                        return Err(error::key_not_found());
                    }
                    if put.lease != 0 && !self.leases.contains_key(&put.lease) {
                        return Err(error::lease_not_found());
                    }
                }
                Some(Request::RequestRange(range)) if !puts && range.revision != 0 => {
                    self.check_revision(range.revision)?;
                }
                Some(Request::RequestTxn(_)) => {
                    self.check_path(nested.next().expect("one for each"), puts)?;
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn apply_txn(&self, draft: &mut WriteTxn, path: &TxnPath<'_>) -> TxnResponse {
        let mut nested = path.nested.iter();
        let ops = path.ops.iter().map(|op| match op.request.as_ref().expect("checked before") {
            Request::RequestPut(put) => {
                Response::ResponsePut(draft.put(put).expect("checked before"))
            }
            Request::RequestDeleteRange(delete) => {
                Response::ResponseDeleteRange(draft.delete(delete))
            }
            Request::RequestRange(range) => {
                let pairs =
                    if range.revision > 0 { self.pairs_at(range.revision) } else { &draft.pairs };
                Response::ResponseRange(eval_range(pairs, range, draft.revision()))
            }
            Request::RequestTxn(_) => {
                let path = nested.next().expect("one for each");
                let mut inner = self.apply_txn(draft, path);
                // Only the outermost transaction's header has a revision.
                inner.header = Some(ResponseHeader::default());
                Response::ResponseTxn(inner)
            }
        });
        let responses: Vec<_> = ops.map(|r| ResponseOp { response: Some(r) }).collect();
        TxnResponse { header: header(draft.revision()), succeeded: path.succeeded, responses }
    }
}

impl WriteTxn {
    /// The current revision, which advances by one at the first change.
    fn revision(&self) -> i64 {
        self.base_revision + i64::from(self.changed)
    }

    fn put(&mut self, put: &PutRequest) -> Result<PutResponse, Status> {
        let old = self.pairs.get(&put.key).cloned();
        if (put.ignore_value || put.ignore_lease) && old.is_none() {
            return Err(error::key_not_found());
        }
        self.changed = true;
        let rev = self.revision();
        let was = old.clone().unwrap_or_default();
        let kv = KeyValue {
            key: put.key.clone(),
            create_revision: if old.is_some() { was.create_revision } else { rev },
            mod_revision: rev,
            version: was.version + 1,
            value: if put.ignore_value { was.value } else { put.value.clone() },
            lease: if put.ignore_lease { was.lease } else { put.lease },
        };
        self.pairs.insert(put.key.clone(), kv);
        Ok(PutResponse { header: header(rev), prev_kv: old.filter(|_| put.prev_kv) })
    }

    fn delete(&mut self, delete: &DeleteRangeRequest) -> DeleteRangeResponse {
        let mut gone = Vec::new();
        self.pairs.retain(|key, kv| {
            let dies = is_in_range(key, &delete.key, &delete.range_end);
            if dies {
                gone.push(kv.clone());
            }
            !dies
        });
        self.changed |= !gone.is_empty();
        DeleteRangeResponse {
            header: header(self.revision()),
            deleted: gone.len() as i64,
            prev_kvs: if delete.prev_kv { gone } else { vec![] },
        }
    }
}

/// Evaluates a range request, with its count, revision filters, sorting and limit.
fn eval_range(pairs: &Pairs, request: &RangeRequest, rev: i64) -> RangeResponse {
    let found: Vec<&KeyValue> = pairs
        .values()
        .filter(|kv| is_in_range(&kv.key, &request.key, &request.range_end))
        .collect();
    let count = found.len() as i64;
    if request.count_only {
        return RangeResponse { header: header(rev), kvs: vec![], more: false, count };
    }
    let limit = usize::try_from(request.limit).ok().filter(|limit| *limit > 0);
    let bounds = [
        request.min_mod_revision,
        request.max_mod_revision,
        request.min_create_revision,
        request.max_create_revision,
    ];
    let pushed = limit.filter(|_| request.sort_order == 0 && bounds == [0; 4]);
    let few = pushed.map_or(usize::MAX, |limit| limit.saturating_add(1));
    let within = |rev: i64, min: i64, max: i64| !(min != 0 && rev < min || max != 0 && rev > max);
    let mut kvs: Vec<KeyValue> = found
        .into_iter()
        .take(few)
        .filter(|kv| within(kv.mod_revision, request.min_mod_revision, request.max_mod_revision))
        .filter(|kv| {
            within(kv.create_revision, request.min_create_revision, request.max_create_revision)
        })
        .cloned()
        .collect();
    let compare = |a: &KeyValue, b: &KeyValue| match request.sort_target {
        1 => a.version.cmp(&b.version),
        2 => a.create_revision.cmp(&b.create_revision),
        3 => a.mod_revision.cmp(&b.mod_revision),
        4 => a.value.cmp(&b.value),
        _ => a.key.cmp(&b.key),
    };
    match request.sort_order {
        0 | 1 => kvs.sort_by(compare),
        2 => kvs.sort_by(|a, b| compare(b, a)),
        _ => {}
    }
    let more = limit.is_some_and(|limit| kvs.len() > limit);
    kvs.truncate(limit.unwrap_or(usize::MAX));
    if request.keys_only {
        kvs.iter_mut().for_each(|kv| kv.value = Bytes::new());
    }
    RangeResponse { header: header(rev), kvs, more, count }
}

/// Validates a put request.
fn check_put(put: &PutRequest) -> Result<(), Status> {
    if put.key.is_empty() {
        return Err(error::empty_key());
    }
    if put.ignore_value && !put.value.is_empty() {
        return Err(error::value_provided());
    }
    if put.ignore_lease && put.lease != 0 {
        return Err(error::lease_provided());
    }
    Ok(())
}

/// Validates a transaction's operation count and each of its operations, recursively.
fn check_txn(txn: &TxnRequest, left: usize) -> Result<(), Status> {
    let op_count = txn.compare.len().max(txn.success.len()).max(txn.failure.len());
    let left = left.checked_sub(op_count).ok_or_else(error::too_many_ops)?;
    if txn.compare.iter().any(|compare| compare.key.is_empty()) {
        return Err(error::empty_key());
    }
    for op in txn.success.iter().chain(&txn.failure) {
        match &op.request {
            None => return Err(error::key_not_found()),
            Some(Request::RequestRange(r)) if r.key.is_empty() => return Err(error::empty_key()),
            Some(Request::RequestDeleteRange(r)) if r.key.is_empty() => {
                return Err(error::empty_key());
            }
            Some(Request::RequestPut(put)) => check_put(put)?,
            Some(Request::RequestTxn(txn)) => check_txn(txn, left)?,
            _ => {}
        }
    }
    Ok(())
}

/// Keys that a branch puts, and ranges that it deletes.
type WriteSet = (Vec<Bytes>, Vec<(Bytes, Bytes)>);

/// Collects a branch's writes. Returns `None` if a key is written twice.
fn collect_writes(ops: &[RequestOp]) -> Option<WriteSet> {
    let (mut puts, mut deletes): WriteSet = (vec![], vec![]);
    for op in ops {
        if let Some(Request::RequestDeleteRange(r)) = &op.request {
            deletes.push((r.key.clone(), r.range_end.clone()));
        }
    }
    let clashes = |puts: &[Bytes], deletes: &[(Bytes, Bytes)], key: &Bytes| {
        // The `\0` end of an open-ended delete is compared literally, so the range matches no key.
        let dies =
            |(first, end): &(Bytes, Bytes)| &end[..] != b"\0" && is_in_range(key, first, end);
        puts.contains(key) || deletes.iter().any(dies)
    };
    for op in ops {
        let Some(Request::RequestTxn(txn)) = &op.request else { continue };
        let then = collect_writes(&txn.success)?;
        let otherwise = collect_writes(&txn.failure)?;
        let mut both = then.0;
        both.extend(otherwise.0);
        both.sort();
        both.dedup();
        if both.iter().any(|key| clashes(&puts, &deletes, key)) {
            return None;
        }
        puts.extend(both);
        deletes.extend(then.1);
        deletes.extend(otherwise.1);
    }
    for op in ops {
        let Some(Request::RequestPut(put)) = &op.request else { continue };
        if clashes(&puts, &deletes, &put.key) {
            return None;
        }
        puts.push(put.key.clone());
    }
    Some((puts, deletes))
}
