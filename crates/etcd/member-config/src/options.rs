//! The settings of a member that concern its operation: logs, checks, retention and HTTP access.

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

use crate::{Micros, TlsInfo};

/// The default is etcd's for each flag, without a log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerOptions {
    /// An `etcd` process writes this member's log. Otherwise the member reports no events.
    pub logs: bool,
    /// `InitialCorruptCheck`.
    pub initial_corrupt_check: bool,
    /// `--corrupt-check-time`; 0 is never.
    pub corrupt_check_us: Micros,
    /// `--compact-hash-check-time`, or 0 without `CompactHashCheck`.
    pub compact_hash_check_us: Micros,
    /// `--warning-apply-duration`.
    pub warning_apply_us: Micros,
    /// `--warning-unary-request-duration`.
    pub warning_unary_request_us: Micros,
    /// `--max-snapshots` and `--max-wals`; 0 keeps all files.
    pub max_snapshots: u32,
    pub max_wals: u32,
    /// `--bootstrap-defrag-threshold-megabytes`, in bytes; 0 is never.
    pub bootstrap_defrag_bytes: u64,
    /// `--metrics extensive`.
    pub extensive_metrics: bool,
    /// `--cors` and `--host-whitelist`; empty allows all.
    pub cors: Vec<String>,
    pub host_whitelist: Vec<String>,
    /// The TLS settings for HTTP requests to the peer listener; `None` is plain `http`.
    pub peer_tls: Option<Box<TlsInfo>>,
    /// `--peer-client-cert-auth`.
    pub peer_client_cert_auth: bool,
    /// The most data that a member holds, in its store or in its raft log. etcd has only its quota,
    /// but simulated members share one machine's or browser tab's memory.
    pub data_bytes_max: u64,
    /// The host sends raft's ticks itself, instead of the member deriving them from its 100 ms tick.
    pub has_raft_timer: bool,
}

impl Default for ServerOptions {
    fn default() -> Self {
        ServerOptions {
            logs: false,
            initial_corrupt_check: false,
            corrupt_check_us: 0,
            compact_hash_check_us: 0,
            warning_apply_us: 100_000,
            warning_unary_request_us: 300_000,
            max_snapshots: 5,
            max_wals: 5,
            bootstrap_defrag_bytes: 0,
            extensive_metrics: false,
            cors: Vec::new(),
            host_whitelist: Vec::new(),
            peer_tls: None,
            peer_client_cert_auth: false,
            data_bytes_max: 256 << 20,
            has_raft_timer: false,
        }
    }
}

/// The trace hash covers the effects of these options but not their values, so that a new option
/// does not change the hash of every saved session.
impl Hash for ServerOptions {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
