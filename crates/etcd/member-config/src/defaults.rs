//! The defaults of etcd's flags, and the constants that timeouts are derived from.

use crate::Micros;

/// One tick of a member's clock: the default of `--heartbeat-interval`.
pub const TICK_US: Micros = 100_000;
/// The default of `--election-timeout`, 1000 ms, in ticks.
pub const ELECTION_TICKS: usize = 10;
/// The default of `--max-request-bytes`, the size limit of a marshalled Raft request.
pub(crate) const REQUEST_BYTES_MAX: usize = 3 << 19;
/// The server-side request timeout is this plus twice the election timeout.
pub(crate) const REQUEST_WAIT_US: Micros = 5_000_000;
/// The default of `--max-learners`.
pub(crate) const LEARNERS_MAX: u32 = 1;
/// The quota that applies when `--quota-backend-bytes` is 0.
pub(crate) const QUOTA_BYTES_DEFAULT: u64 = 2 << 30;
/// bcrypt's minimum cost. etcd's default of 10 would block a worker on every login.
pub(crate) const BCRYPT_COST: u32 = 4;

const _: () = assert!(REQUEST_BYTES_MAX == 1_572_864);
