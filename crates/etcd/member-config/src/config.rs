//! A member's configuration: etcd's flags, already parsed.

use proto::{Profile, Release};
use serde::{Deserialize, Serialize};

use crate::{MemberBug, MemberInfo, Micros, ServerOptions, defaults};

/// One member of `--initial-cluster`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PeerConfig {
    pub name: String,
    pub peer_urls: Vec<String>,
}

/// The cluster information that a joining member fetches from its peers before it starts
/// (`GetClusterFromRemotePeers`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Join {
    pub id: u64,
    pub cluster_id: u64,
    /// All members, the new one included.
    pub members: Vec<MemberInfo>,
}

/// `--auto-compaction-mode` and `--auto-compaction-retention`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AutoCompaction {
    #[default]
    Off,
    /// Keeps the revisions of this period, in microseconds.
    Periodic { retention_us: Micros },
    /// Keeps this many revisions.
    Revision { retention: i64 },
}

/// The TLS settings of a listener, with its files as they were when the process started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TlsInfo {
    /// `--cert-file`: PEM.
    pub cert: Vec<u8>,
    /// `--key-file`: PEM.
    pub key: Vec<u8>,
    /// `--client-cert-file`: PEM. The HTTP gateway presents it instead of `cert`.
    pub gateway_cert: Option<Vec<u8>>,
    /// `--trusted-ca-file`: PEM. If set, clients must present a certificate.
    pub trusted_ca: Option<Vec<u8>>,
    /// `--client-cert-allowed-hostname`, separated by commas: a client certificate must be valid
    /// for one of them. Empty means any.
    pub allowed_hostname: String,
    /// `--peer-cert-allowed-cn`: the same for the common name.
    pub allowed_cn: String,
    /// `--tls-min-version` and `--tls-max-version` as protocol numbers; 0 is the release's default.
    pub min_version: u32,
    pub max_version: u32,
    /// `--cipher-suites`; empty means all.
    pub cipher_suites: Vec<String>,
}

/// A certificate and key that changed on disk. etcd reads both for every handshake.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct KeyFiles {
    pub used_for: KeyUse,
    /// PEM; empty if the file cannot be read.
    pub cert: Vec<u8>,
    pub key: Vec<u8>,
}

/// The connections on which a member presents a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum KeyUse {
    ClientListener,
    PeerListener,
    /// `--peer-client-cert-file`.
    PeerDialer,
}

/// The flags of one member. Does not change while it runs. The default is etcd's for each flag.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MemberConfig {
    pub name: String,
    /// All members of the first configuration, this one included.
    pub initial_cluster: Vec<PeerConfig>,
    pub initial_cluster_token: String,
    pub advertise_client_urls: Vec<String>,
    pub profile: Profile,
    /// The release that the member reports, within the profile's minor version; `None` is the
    /// profile's default.
    pub release: Option<Release>,
    /// Set for `--initial-cluster-state existing`; used only when the disk is empty.
    pub join: Option<Join>,
    /// `--force-new-cluster`: a restart as the only member of the cluster.
    pub force_new_cluster: bool,
    /// `--strict-reconfig-check`.
    pub strict_reconfig_check: bool,
    /// `--enable-grpc-gateway`.
    pub grpc_gateway: bool,
    /// `--pre-vote`; `None` is the profile's default.
    pub pre_vote: Option<bool>,
    /// `--heartbeat-interval`: how long raft's tick is, in milliseconds.
    pub heartbeat_interval_ms: u32,
    /// `--election-timeout`, in milliseconds.
    pub election_timeout_ms: u32,
    /// `--initial-election-tick-advance`.
    pub initial_election_tick_advance: bool,
    /// `--max-learners`.
    pub max_learners: u32,
    /// The width, in ticks, of the range of randomised election timeouts; one election timeout in
    /// etcd. A smaller range makes more members campaign at once.
    pub election_spread_ticks: u32,
    /// `--quota-backend-bytes`: 0 is the default of 2 GiB, and a negative value disables the quota.
    pub quota_backend_bytes: i64,
    /// `--snapshot-count`: entries applied between two snapshots; 0 is the profile's default, as in
    /// etcd.
    pub snapshot_count: u64,
    /// Entries kept before a snapshot for slow followers.
    pub snapshot_catchup_entries: u64,
    /// The size at which a new WAL file is cut, in bytes; 64 MB in etcd.
    pub wal_segment_bytes: u64,
    /// `--max-txn-ops`.
    pub max_txn_ops: u32,
    /// `--max-request-bytes`.
    pub max_request_bytes: u32,
    pub auto_compaction: AutoCompaction,
    /// `--auth-token-ttl`, in microseconds.
    pub auth_token_ttl_us: Micros,
    /// `--bcrypt-cost`.
    pub bcrypt_cost: u32,
    /// `--watch-progress-notify-interval` of 3.5.
    pub watch_progress_interval_us: Micros,
    /// `--experimental-enable-lease-checkpoint`.
    pub lease_checkpoint: bool,
    /// `--client-cert-auth`: a certificate's common name is used as the user name.
    pub client_cert_auth: bool,
    /// The TLS settings of the client listener; `None` is plain `http`.
    pub client_tls: Option<Box<TlsInfo>>,
    /// `--enable-v2`: whether the v2 API is served; its store is there either way.
    pub enable_v2: bool,
    /// For checkers: the member traces a digest of its whole state at this interval of applied
    /// entries; 0 is never.
    pub digest_every_entries: u64,
    /// For checkers: the member traces every applied entry in full.
    pub tells_entries: bool,
    /// An injected bug, to test the checkers.
    pub planted: Option<MemberBug>,
    /// The session's seed, the only source of randomness.
    pub seed: u64,
    /// Unix time of virtual time zero, in microseconds: the lab's wall clock.
    pub epoch_us: Micros,
    pub options: ServerOptions,
}

impl Default for MemberConfig {
    fn default() -> Self {
        MemberConfig {
            name: "default".into(),
            initial_cluster: Vec::new(),
            initial_cluster_token: "etcd-cluster".into(),
            advertise_client_urls: Vec::new(),
            profile: Profile::V3_4,
            release: None,
            join: None,
            force_new_cluster: false,
            strict_reconfig_check: true,
            grpc_gateway: true,
            pre_vote: None,
            heartbeat_interval_ms: (defaults::TICK_US / 1_000) as u32,
            election_timeout_ms: (defaults::TICK_US / 1_000) as u32
                * defaults::ELECTION_TICKS as u32,
            initial_election_tick_advance: true,
            max_learners: defaults::LEARNERS_MAX,
            election_spread_ticks: defaults::ELECTION_TICKS as u32,
            quota_backend_bytes: 0,
            snapshot_count: 0,
            snapshot_catchup_entries: 5_000,
            wal_segment_bytes: wal::SEGMENT_SIZE_BYTES,
            max_txn_ops: 128,
            max_request_bytes: defaults::REQUEST_BYTES_MAX as u32,
            auto_compaction: AutoCompaction::Off,
            auth_token_ttl_us: 300_000_000,
            bcrypt_cost: defaults::BCRYPT_COST,
            watch_progress_interval_us: 600_000_000,
            lease_checkpoint: false,
            client_cert_auth: false,
            client_tls: None,
            enable_v2: false,
            digest_every_entries: 0,
            tells_entries: false,
            planted: None,
            seed: 0,
            epoch_us: 0,
            options: ServerOptions::default(),
        }
    }
}

impl MemberConfig {
    /// This member's peer URLs from `--initial-cluster`; empty if it is not listed.
    pub fn peer_urls(&self) -> &[String] {
        let own = self.initial_cluster.iter().find(|peer| peer.name == self.name);
        own.map_or(&[], |peer| &peer.peer_urls)
    }

    /// The release that the member reports.
    pub fn version(&self) -> String {
        self.release.unwrap_or_else(|| self.profile.release()).to_string()
    }

    /// Whether the release has a change that came with these patches of 3.4 and 3.5, and with 3.6.
    pub fn is_since(&self, patch_of_3_4: u16, patch_of_3_5: u16) -> bool {
        let release = self.release.unwrap_or_else(|| self.profile.release());
        match self.profile {
            Profile::V3_3 => false,
            Profile::V3_4 => release >= Release { patch: patch_of_3_4, ..release },
            Profile::V3_5 => release >= Release { patch: patch_of_3_5, ..release },
            Profile::V3_6 | Profile::V3_7 => true,
        }
    }

    /// Raft's ticks in an election timeout.
    pub fn election_ticks(&self) -> usize {
        (self.election_timeout_ms / self.heartbeat_interval_ms.max(1)) as usize
    }

    pub fn election_timeout_us(&self) -> Micros {
        Micros::from(self.election_timeout_ms) * 1_000
    }

    /// The server-side request timeout.
    pub fn request_timeout_us(&self) -> Micros {
        defaults::REQUEST_WAIT_US + 2 * self.election_timeout_us()
    }

    /// The minimum lease TTL: one and a half election timeouts in whole ticks, rounded up to
    /// seconds.
    pub fn lease_ttl_s_min(&self) -> i64 {
        let ticks = 3 * self.election_ticks() as u64 / 2;
        (ticks * u64::from(self.heartbeat_interval_ms)).div_ceil(1_000) as i64
    }

    /// Pre-vote is off by default up to 3.4, and on from 3.5.
    pub fn pre_vote(&self) -> bool {
        self.pre_vote.unwrap_or(self.profile > Profile::V3_4)
    }

    /// The number of entries applied between two snapshots.
    pub fn snapshot_entries(&self) -> u64 {
        match self.snapshot_count {
            0 if self.profile >= Profile::V3_6 => 10_000,
            0 => 100_000,
            count => count,
        }
    }

    /// Whether API v2 is served without `--enable-v2`, a flag that 3.6 does not have.
    pub fn serves_v2_by_default(profile: Profile) -> bool {
        profile == Profile::V3_3
    }

    pub fn has_planted(&self, bug: MemberBug) -> bool {
        self.planted == Some(bug)
    }

    /// The wall clock in nanoseconds.
    pub fn unix_ns(&self, now: Micros) -> i64 {
        let unix_us = i64::try_from(self.epoch_us.saturating_add(now)).unwrap_or(i64::MAX);
        unix_us.saturating_mul(1000)
    }

    /// The quota in bytes; `None` if it is disabled.
    pub fn quota_bytes(&self) -> Option<u64> {
        match self.quota_backend_bytes {
            0 => Some(defaults::QUOTA_BYTES_DEFAULT),
            bytes => u64::try_from(bytes).ok(),
        }
    }
}
