//! Every bound of a member in one place, with its source.

pub(crate) use member_config::defaults::{ELECTION_TICKS, TICK_US};

use crate::Micros;

pub(crate) const HEARTBEAT_TICKS: usize = 1;
/// The upper bound for terms and indexes, far from overflow.
pub(crate) const NUMBER_MAX: u64 = 1 << 48;
/// The maximum size of the entries in one append message.
pub(crate) const SIZE_PER_MSG_BYTES_MAX: u64 = 1 << 20;
/// The maximum number of append messages in flight to one follower.
pub(crate) const INFLIGHT_MSGS_MAX: usize = 512;
/// How far a message may exceed the request size limit before gRPC itself rejects it.
pub(crate) const GRPC_OVERHEAD_BYTES: usize = 512 * 1024;
/// An unanswered ReadIndex round is retried after this long.
pub(crate) const READ_INDEX_RETRY_US: Micros = 500_000;
/// New requests are rejected when the commit index is this far ahead of the applied index.
pub(crate) const COMMIT_APPLY_GAP_MAX: u64 = 5_000;
/// rafthttp: an idle stream carries a heartbeat this often (ConnWriteTimeout / 3).
pub(crate) const LINK_HEARTBEAT_TICKS: u64 = 17;
/// rafthttp: a peer that is silent for this long is inactive (ConnReadTimeout).
pub(crate) const PEER_SILENCE_US: Micros = 5_000_000;
/// How long a peer must have been connected to count for a membership change (HealthInterval).
pub(crate) const HEALTH_INTERVAL_US: Micros = 5_000_000;
/// When a new multi-member server checks that its peers are connected, and how far it then advances
/// its election clock (`adjustTicks` in etcdserver/server.go: a twelfth of 5 s, all election ticks
/// but two).
pub(crate) const INITIAL_ADVANCE_AFTER_TICKS: u64 = 4;
pub(crate) const INITIAL_ADVANCE_LESS_TICKS: usize = 2;
/// How long a graceful stop waits for the leadership transfer.
pub(crate) const TRANSFER_TIMEOUT_US: Micros = 1_500_000;
/// How long a removed member keeps running so that its peers learn of the removal: one second,
/// checked at a tick.
pub(crate) const REMOVED_STOP_US: Micros = 1_000_000 - TICK_US;
/// The lessor looks for expired leases this often.
pub(crate) const LEASE_CHECK_TICKS: u64 = 5;
/// The leader proposes a v2 SYNC this often while any v2 key has a TTL.
pub(crate) const V2_SYNC_TICKS: u64 = 5;
/// How long a health check waits for its v2 read (etcdhttp's `checkHealth`).
pub(crate) const HEALTH_TIMEOUT_US: Micros = 1_000_000;
/// The maximum number of leases revoked per check: 1000 a second.
pub(crate) const LEASE_REVOKES_MAX: usize = 500;
/// How often the remaining TTLs of leases are checkpointed to the log.
pub(crate) const LEASE_CHECKPOINT_US: Micros = 300_000_000;
/// The leader checks the cluster version this often (monitorVersionInterval).
pub(crate) const VERSION_CHECK_TICKS: u64 = 50;
/// A stream that requires a leader is closed after this many checks without one. There is one check
/// per election timeout.
pub(crate) const NO_LEADER_CHECKS_MAX: u64 = 3;
/// A snapshot transfer fails if it is not accepted within this time.
pub(crate) const SNAPSHOT_SEND_TIMEOUT_US: Micros = 5_000_000;

const _: () = assert!(ELECTION_TICKS >= 5 * HEARTBEAT_TICKS);
/// The maximum size of the free pages that the backend file keeps. etcd keeps them all, but here
/// they use the browser tab's memory.
pub(crate) const FREE_BYTES_MAX: u64 = 64 << 20;
/// The maximum number of entries applied between two backend commits. etcd commits 10,000
/// operations at once; fewer make smaller messages here.
pub(crate) const COMMIT_ENTRIES: u64 = 1_000;
/// The most bytes that such a commit may write, so that it is cheap relative to the entries it
/// covers.
pub(crate) const COMMIT_BYTES_MAX: u64 = 4 << 20;
/// The size of one message of the Snapshot stream.
pub(crate) const SNAPSHOT_CHUNK_BYTES: usize = 32 * 1024;
/// An entry of at least this size is written to the WAL as a separate append, so that the
/// simulated disks can share its bytes instead of copying them.
pub const SHARED_BYTES_MIN: usize = 16 * 1024;
/// A WAL sync that takes longer is logged (`warnSyncDuration`).
pub(crate) const SLOW_SYNC_US: Micros = 1_000_000;
/// rafthttp reports unreachable peers this often (`statusErrorInterval`).
pub(crate) const PROBE_TICKS: u64 = 50;
/// zap's sampling: it logs this many events of a kind per second, and then one in this many.
pub(crate) const LOG_SAMPLE: u32 = 100;
/// A WAL sync that takes longer stalls raft's loop. In etcd every sync does, but a short one has no
/// visible effect there.
pub(crate) const WAL_STALL_US: Micros = 100_000;
/// A leader whose raft has missed this many ticks doubts that it still leads (`isActive`).
pub(crate) const MISSED_TICKS_MAX: u64 = 3;
