//! Every bound of a member in one place, with its source.

pub(crate) use member_config::defaults::{ELECTION_TICKS, TICK_US};

use crate::Micros;

pub(crate) const HEARTBEAT_TICKS: usize = 1;
/// Terms and indexes stay far from where counting on would overflow.
pub(crate) const NUMBER_MAX: u64 = 1 << 48;
/// Most bytes of entries in one append message (X2).
pub(crate) const SIZE_PER_MSG_BYTES_MAX: u64 = 1 << 20;
/// Most append messages in flight to one follower (X2).
pub(crate) const INFLIGHT_MSGS_MAX: usize = 512;
/// What a message may have beyond that before gRPC itself refuses it.
pub(crate) const GRPC_OVERHEAD_BYTES: usize = 512 * 1024;
/// A ReadIndex round without an answer is asked again (X4).
pub(crate) const READ_INDEX_RETRY_US: Micros = 500_000;
/// Most of commit minus apply before new requests are turned away (X5).
pub(crate) const COMMIT_APPLY_GAP_MAX: u64 = 5_000;
/// rafthttp: an idle stream carries a heartbeat this often (ConnWriteTimeout / 3).
pub(crate) const LINK_HEARTBEAT_TICKS: u64 = 17;
/// rafthttp: a peer that said nothing for this long is not active (ConnReadTimeout).
pub(crate) const PEER_SILENCE_US: Micros = 5_000_000;
/// A peer counts as connected for a change of the membership after so long (HealthInterval, M4).
pub(crate) const HEALTH_INTERVAL_US: Micros = 5_000_000;
/// When a new multi-member server looks whether its peers are there, and how far it then moves its
/// election clock (`adjustTicks` in etcdserver/server.go: a twelfth of 5 s, all election ticks but two).
pub(crate) const INITIAL_ADVANCE_AFTER_TICKS: u64 = 4;
pub(crate) const INITIAL_ADVANCE_LESS_TICKS: usize = 2;
/// After how long a graceful stop goes on without a successor (X6).
pub(crate) const TRANSFER_TIMEOUT_US: Micros = 1_500_000;
/// How long a removed member lives on, so that its peers learn of it: a second, which it notices at a
/// tick (M8).
pub(crate) const REMOVED_STOP_US: Micros = 1_000_000 - TICK_US;
/// The lessor looks for expired leases this often.
pub(crate) const LEASE_CHECK_TICKS: u64 = 5;
/// The leader tells the v2 store the time this often, while a key there expires (V7).
pub(crate) const V2_SYNC_TICKS: u64 = 5;
/// What a health check waits for the log (etcdhttp's `checkHealth`).
pub(crate) const HEALTH_TIMEOUT_US: Micros = 1_000_000;
/// Most leases revoked in one look: 1000 a second.
pub(crate) const LEASE_REVOKES_MAX: usize = 500;
/// How often remaining times are put into the log (L10).
pub(crate) const LEASE_CHECKPOINT_US: Micros = 300_000_000;
/// The leader looks at the cluster's version this often (monitorVersionInterval).
pub(crate) const VERSION_CHECK_TICKS: u64 = 50;
/// A stream that asked for a leader ends after so many looks without one (W17), one look for each
/// election timeout.
pub(crate) const NO_LEADER_LOOKS: u64 = 3;
/// A snapshot that was sent and not taken after this long has failed.
pub(crate) const SNAPSHOT_SEND_TIMEOUT_US: Micros = 5_000_000;

const _: () = assert!(ELECTION_TICKS >= 5 * HEARTBEAT_TICKS);
/// Files of the log that are kept, and of snapshots (`--max-wals`, `--max-snapshots`).
pub(crate) const WAL_FILES_MAX: usize = 5;
pub(crate) const SNAP_FILES_MAX: usize = 5;
/// Most free pages that the backend's file keeps, in bytes. etcd's keeps all, on a disk; here they are
/// memory of a browser's tab.
pub(crate) const FREE_BYTES_MAX: u64 = 64 << 20;
/// Entries applied between two commits of the backend, at most. etcd commits 10,000 operations at once;
/// fewer make smaller messages here.
pub(crate) const COMMIT_ENTRIES: u64 = 1_000;
/// Most that one of them writes, in bytes, so that it costs little beside what it commits.
pub(crate) const COMMIT_BYTES_MAX: u64 = 4 << 20;
/// Bytes of one message of a snapshot's stream (N1).
pub(crate) const SNAPSHOT_CHUNK_BYTES: usize = 32 * 1024;
