//! A member's counters since process start, for `/metrics`.
//!
//! Most are derived from the inputs and outputs of a turn, so the other layers need no
//! instrumentation. Computation takes no virtual time, so only waits have a duration.

use std::collections::BTreeMap;

use mvcc::Change;
use proto::Code;
use proto::etcdserverpb::InternalRaftRequest;

use crate::data_dir::DB;
use crate::io::{DiskOp, Output};
use crate::{CallId, Micros};

/// The number of buckets in etcd's disk latency histograms. Their upper bounds start at 1 ms and
/// double.
pub(crate) const BUCKETS: usize = 14;
const FIRST_BUCKET_US: Micros = 1_000;

#[derive(Default)]
pub(crate) struct Counters {
    pub(crate) wal_fsync: Durations,
    pub(crate) backend_commit: Durations,
    pub(crate) leader_changes: u64,
    pub(crate) proposals_failed: u64,
    pub(crate) slow_read_indexes: u64,
    pub(crate) health_checks: Outcomes,
    pub(crate) leases: Leases,
    pub(crate) writes: Writes,
    pub(crate) client_bytes: Traffic,
    /// By peer.
    pub(crate) peer_bytes: BTreeMap<u64, Traffic>,
    /// By gRPC's full path.
    pub(crate) calls: BTreeMap<String, Calls>,
    /// Calls that have no answer yet, with their method.
    open: BTreeMap<CallId, String>,
    /// The submission time of each pending disk operation.
    unsynced: BTreeMap<u64, Micros>,
}

/// A Prometheus histogram.
#[derive(Default)]
pub(crate) struct Durations {
    /// Non-cumulative counts per bucket; longer durations are only in `count`.
    pub(crate) buckets: [u64; BUCKETS],
    pub(crate) count: u64,
    pub(crate) sum_us: Micros,
}

#[derive(Default)]
pub(crate) struct Outcomes {
    pub(crate) successes: u64,
    pub(crate) failures: u64,
}

#[derive(Default)]
pub(crate) struct Leases {
    pub(crate) granted: u64,
    pub(crate) revoked: u64,
}

#[derive(Default)]
pub(crate) struct Writes {
    pub(crate) puts: u64,
    pub(crate) deletes: u64,
    pub(crate) txns: u64,
}

#[derive(Default)]
pub(crate) struct Traffic {
    pub(crate) sent: u64,
    pub(crate) received: u64,
}

#[derive(Default)]
pub(crate) struct Calls {
    pub(crate) started: u64,
    /// By status code; `None` is OK.
    pub(crate) handled: BTreeMap<Option<u32>, u64>,
}

impl Durations {
    /// The upper edge of a bucket.
    pub(crate) fn edge_us(bucket: usize) -> Micros {
        FIRST_BUCKET_US << bucket
    }

    fn observe(&mut self, duration_us: Micros) {
        if let Some(bucket) = (0..BUCKETS).find(|bucket| duration_us <= Self::edge_us(*bucket)) {
            self.buckets[bucket] += 1;
        }
        self.count += 1;
        self.sum_us += duration_us;
    }
}

impl Counters {
    /// Counts a new gRPC call or stream.
    pub(crate) fn call_started(&mut self, call: CallId, method: &str) {
        if method == proto::http::METHOD {
            return;
        }
        self.calls.entry(method.into()).or_default().started += 1;
        self.open.insert(call, method.into());
    }

    pub(crate) fn call_canceled(&mut self, call: CallId) {
        self.call_ended(call, Some(Code::Canceled as u32));
    }

    fn call_ended(&mut self, call: CallId, code: Option<u32>) {
        let Some(method) = self.open.remove(&call) else { return };
        *self.calls.entry(method).or_default().handled.entry(code).or_default() += 1;
    }

    pub(crate) fn received(&mut self, peer: u64, bytes: usize) {
        self.peer_bytes.entry(peer).or_default().received += bytes as u64;
    }

    pub(crate) fn disk_done(&mut self, now: Micros, op: u64) {
        let Some(asked_us) = self.unsynced.remove(&op) else { return };
        self.wal_fsync.observe(now.saturating_sub(asked_us));
    }

    /// An entry was applied without an error, with these changes.
    pub(crate) fn applied(&mut self, request: &InternalRaftRequest, changes: &[Change]) {
        self.leases.granted += u64::from(request.lease_grant.is_some());
        self.leases.revoked += u64::from(request.lease_revoke.is_some());
        self.writes.txns += u64::from(request.txn.is_some());
        for change in changes {
            match change.deleted {
                true => self.writes.deletes += 1,
                false => self.writes.puts += 1,
            }
        }
    }

    /// Counts the outputs of a turn.
    pub(crate) fn left(&mut self, now: Micros, outputs: &[Output]) {
        for output in outputs {
            match output {
                Output::Peer { to, bytes, .. } => {
                    self.peer_bytes.entry(*to).or_default().sent += bytes.len() as u64;
                }
                Output::Message { message, .. } => self.client_bytes.sent += message.len() as u64,
                Output::Reply { call, result, .. } => {
                    if let Ok(bytes) = result {
                        self.client_bytes.sent += bytes.len() as u64;
                    }
                    self.call_ended(*call, result.as_ref().err().map(|status| status.code as u32));
                }
                Output::Disk { op: 0, ops } => {
                    let is_backend = |op: &&DiskOp| match op {
                        DiskOp::Replace { path, .. } | DiskOp::ReplaceAround { path, .. } => {
                            path == DB
                        }
                        _ => false,
                    };
                    // The file is written in one operation that nothing waits for, so the duration
                    // is 0.
                    for _ in ops.iter().filter(is_backend) {
                        self.backend_commit.observe(0);
                    }
                }
                Output::Disk { op, .. } => {
                    self.unsynced.insert(*op, now);
                }
                Output::Trace(_) | Output::Exited | Output::Removed | Output::Fatal { .. } => {}
            }
        }
    }
}
