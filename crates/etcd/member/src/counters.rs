//! A member's counters since process start, for `/metrics`.
//!
//! Most are derived from the inputs and outputs of a turn, so the other layers need no
//! instrumentation. Computation takes no virtual time, so only waits have a duration.

use std::collections::BTreeMap;

use mvcc::Change;
use primitives::MessageKind;
use proto::Code;
use proto::etcdserverpb::InternalRaftRequest;

use crate::effect::Effect;
use crate::io::{DiskOp, Output};
use crate::peers::Peers;
use crate::{CallId, MemberConfig, Micros, limits};

const BUCKETS_MAX: usize = 16;

/// The upper bounds of etcd's histogram buckets.
pub(crate) const DISK_EDGES_US: &[Micros] = &exponential_buckets::<14>(1_000);
pub(crate) const ROUND_TRIP_EDGES_US: &[Micros] = &exponential_buckets::<16>(100);
const DEFRAGMENT_EDGES_US: &[Micros] = &exponential_buckets::<13>(100_000);
const SNAPSHOT_EDGES_US: &[Micros] = &exponential_buckets::<16>(10_000);
pub(crate) const HANDLING_EDGES_US: &[Micros] = &[
    5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000, 5_000_000,
    10_000_000,
];

const fn exponential_buckets<const N: usize>(first_us: Micros) -> [Micros; N] {
    let mut edges = [first_us; N];
    let mut at = 1;
    while at < N {
        edges[at] = edges[at - 1] * 2;
        at += 1;
    }
    edges
}

#[derive(Default)]
pub(crate) struct Counters {
    pub(crate) wal_fsync: DurationHistogram,
    pub(crate) wal_bytes: u64,
    pub(crate) backend_commit: DurationHistogram,
    pub(crate) backend_defragment: DurationHistogram,
    pub(crate) backend_snapshot: DurationHistogram,
    pub(crate) snapshot_save: DurationHistogram,
    pub(crate) leader_changes: u64,
    pub(crate) proposals_failed: u64,
    pub(crate) slow_read_indexes: u64,
    pub(crate) read_indexes_failed: u64,
    pub(crate) slow_applies: u64,
    pub(crate) late_heartbeats: u64,
    pub(crate) learners_promoted: u64,
    pub(crate) health_checks: OutcomeCounters,
    pub(crate) leases: LeaseCounters,
    pub(crate) writes: WriteCounters,
    pub(crate) ranges: u64,
    pub(crate) watch_events: u64,
    pub(crate) client_bytes: Traffic,
    pub(crate) peers: BTreeMap<u64, PeerCounters>,
    /// By gRPC's full path.
    pub(crate) calls: BTreeMap<String, CallCounters>,
    /// Unary calls that took longer than `slow_call_us` and are not logged yet, with their method.
    pub(crate) slow_calls: Vec<(Micros, String)>,
    slow_call_us: Micros,
    /// Calls that have no answer yet, with their method and start time.
    open: BTreeMap<CallId, (String, Micros)>,
    /// The submission time of each pending disk operation, and whether it saves a snapshot.
    unsynced: BTreeMap<u64, (Micros, bool)>,
    /// When the next backend commit is counted.
    next_commit_us: Micros,
}

/// A Prometheus histogram.
pub(crate) struct DurationHistogram {
    /// The upper bound of each bucket.
    pub(crate) edges_us: &'static [Micros],
    /// Non-cumulative counts per bucket; longer durations are only in `count`.
    pub(crate) buckets: [u64; BUCKETS_MAX],
    pub(crate) count: u64,
    pub(crate) sum_us: Micros,
}

pub(crate) struct PeerCounters {
    pub(crate) bytes: Traffic,
    /// Messages sent while the peer was inactive.
    pub(crate) send_failures: u64,
    pub(crate) disconnections: u64,
    pub(crate) snapshots_sent: u64,
    pub(crate) round_trips: DurationHistogram,
}

#[derive(Default)]
pub(crate) struct OutcomeCounters {
    pub(crate) successes: u64,
    pub(crate) failures: u64,
}

#[derive(Default)]
pub(crate) struct LeaseCounters {
    pub(crate) granted: u64,
    pub(crate) revoked: u64,
    pub(crate) renewed: u64,
    pub(crate) expired: u64,
}

#[derive(Default)]
pub(crate) struct WriteCounters {
    pub(crate) puts: u64,
    pub(crate) deletes: u64,
    pub(crate) txns: u64,
    pub(crate) put_bytes: u64,
}

#[derive(Default)]
pub(crate) struct Traffic {
    pub(crate) sent: u64,
    pub(crate) received: u64,
}

pub(crate) struct CallCounters {
    pub(crate) started: u64,
    /// By status code; `None` is OK.
    pub(crate) handled: BTreeMap<Option<u32>, u64>,
    pub(crate) handling: DurationHistogram,
}

impl Default for DurationHistogram {
    fn default() -> Self {
        DurationHistogram::new(DISK_EDGES_US)
    }
}

impl DurationHistogram {
    fn new(edges_us: &'static [Micros]) -> Self {
        DurationHistogram { edges_us, buckets: [0; BUCKETS_MAX], count: 0, sum_us: 0 }
    }

    pub(crate) fn observe(&mut self, duration_us: Micros) {
        if let Some(bucket) = self.edges_us.iter().position(|edge| duration_us <= *edge) {
            self.buckets[bucket] += 1;
        }
        self.count += 1;
        self.sum_us += duration_us;
    }
}

/// The type of a method as gRPC's metrics name it.
pub(crate) fn grpc_type(method: &str) -> &'static str {
    match method.rsplit('/').next() {
        _ if method == crate::HEALTH_WATCH => "server_stream",
        Some("Watch" | "LeaseKeepAlive") => "bidi_stream",
        Some("Snapshot" | "Observe" | "RangeStream") => "server_stream",
        _ => "unary",
    }
}

impl Counters {
    pub(crate) fn new(config: &MemberConfig) -> Self {
        let options = &config.options;
        Counters {
            backend_defragment: DurationHistogram::new(DEFRAGMENT_EDGES_US),
            backend_snapshot: DurationHistogram::new(SNAPSHOT_EDGES_US),
            slow_call_us: if options.logs { options.warning_unary_request_us } else { Micros::MAX },
            ..Counters::default()
        }
    }

    pub(crate) fn peer(&mut self, id: u64) -> &mut PeerCounters {
        self.peers.entry(id).or_insert_with(|| PeerCounters {
            bytes: Traffic::default(),
            send_failures: 0,
            disconnections: 0,
            snapshots_sent: 0,
            round_trips: DurationHistogram::new(ROUND_TRIP_EDGES_US),
        })
    }

    /// The number of calls and streams in progress.
    pub(crate) fn open_calls(&self) -> u64 {
        self.open.len() as u64
    }

    /// The duration of a typical disk operation.
    pub(crate) fn mean_sync_us(&self) -> Micros {
        self.wal_fsync.sum_us / self.wal_fsync.count.max(1)
    }

    /// Counts a new gRPC call or stream.
    pub(crate) fn call_started(&mut self, now: Micros, call: CallId, method: &str) {
        if method == proto::http::METHOD {
            return;
        }
        let new = || CallCounters {
            started: 0,
            handled: BTreeMap::new(),
            handling: DurationHistogram::new(HANDLING_EDGES_US),
        };
        self.calls.entry(method.into()).or_insert_with(new).started += 1;
        self.open.insert(call, (method.into(), now));
    }

    pub(crate) fn call_canceled(&mut self, now: Micros, call: CallId) {
        self.call_ended(now, call, Some(Code::Canceled as u32));
    }

    fn call_ended(&mut self, now: Micros, call: CallId, code: Option<u32>) {
        let Some((method, start_us)) = self.open.remove(&call) else { return };
        let Some(calls) = self.calls.get_mut(&method) else { return };
        let took_us = now.saturating_sub(start_us);
        *calls.handled.entry(code).or_default() += 1;
        calls.handling.observe(took_us);
        if took_us > self.slow_call_us && grpc_type(&method) == "unary" {
            self.slow_calls.push((took_us, method));
        }
    }

    /// Counts a completed WAL sync and returns its duration.
    pub(crate) fn record_sync(&mut self, now: Micros, op: u64) -> Micros {
        let Some((submitted_us, is_snapshot)) = self.unsynced.remove(&op) else { return 0 };
        let took_us = now.saturating_sub(submitted_us);
        self.wal_fsync.observe(took_us);
        if is_snapshot {
            self.snapshot_save.observe(took_us);
        }
        // While there are writes, etcd commits its backend to the same disk every 100 ms. The lab
        // defers that write, but counts it with the disk's current latency.
        if now >= self.next_commit_us {
            self.next_commit_us = now + limits::TICK_US;
            self.backend_commit.observe(took_us);
        }
        took_us
    }

    /// An entry was applied without an error, with these changes.
    pub(crate) fn record_applied(&mut self, request: &InternalRaftRequest, changes: &[Change]) {
        self.leases.granted += u64::from(request.lease_grant.is_some());
        self.leases.revoked += u64::from(request.lease_revoke.is_some());
        self.writes.txns += u64::from(request.txn.is_some());
        for change in changes {
            if change.deleted {
                self.writes.deletes += 1;
            } else {
                self.writes.puts += 1;
                self.writes.put_bytes += (change.kv.key.len() + change.kv.value.len()) as u64;
            }
        }
    }

    /// Counts the outputs of a turn.
    pub(crate) fn record_outputs(&mut self, now: Micros, effects: &[Effect], peers: &Peers) {
        for effect in effects {
            let Effect::Output(output) = effect else { continue };
            match output {
                Output::Peer { to, bytes, label } => {
                    let is_active = peers.active_since_us(*to).is_some();
                    let peer = self.peer(*to);
                    peer.bytes.sent += bytes.len() as u64;
                    peer.snapshots_sent += u64::from(label.kind == MessageKind::Snapshot);
                    peer.send_failures +=
                        u64::from(!is_active && label.kind != MessageKind::LinkHeartbeat);
                }
                Output::Message { message, .. } => self.client_bytes.sent += message.len() as u64,
                Output::Reply { call, result, .. } => {
                    if let Ok(bytes) = result {
                        self.client_bytes.sent += bytes.len() as u64;
                    }
                    let code = result.as_ref().err().map(|status| status.code as u32);
                    self.call_ended(now, *call, code);
                }
                Output::Disk { op, ops } => self.record_disk_ops(now, *op, ops),
                _ => {}
            }
        }
    }

    fn record_disk_ops(&mut self, now: Micros, op: u64, ops: &[DiskOp]) {
        let mut is_snapshot = false;
        for op in ops {
            match op {
                DiskOp::Append { bytes, .. } => self.wal_bytes += bytes.len() as u64,
                DiskOp::Replace { path, .. } => is_snapshot |= path.ends_with(".snap"),
                _ => {}
            }
        }
        if op != 0 {
            self.unsynced.insert(op, (now, is_snapshot));
        }
    }
}
