//! Rebuilds every enum and open struct that `member` exports, without a wildcard or `..`, and names
//! the methods of re-exported types. It stops compiling if one of them grows or shrinks.

use member::*;

const _: fn(AuthInfo) -> AuthInfo =
    |value| AuthInfo { username: value.username, revision: value.revision };

const _: fn(Bootstrap<'_>) -> Bootstrap<'_> = |value| Bootstrap {
    name: value.name,
    initial_cluster: value.initial_cluster,
    advertised: value.advertised,
    profile: value.profile,
};

const _: fn(Change) -> Change =
    |value| Change { id: value.id, node_id: value.node_id, kind: value.kind };

const _: fn(ChangeKind) -> ChangeKind = |value| match value {
    ChangeKind::Add { member, promote } => ChangeKind::Add { member, promote },
    ChangeKind::Remove => ChangeKind::Remove,
    ChangeKind::Update { member } => ChangeKind::Update { member },
    ChangeKind::Nothing => ChangeKind::Nothing,
};

const _: fn(AppliedEntry) -> AppliedEntry =
    |value| AppliedEntry { data: value.data, refused: value.refused };

const _: fn(DiskOp) -> DiskOp = |value| match value {
    DiskOp::Append { path, bytes } => DiskOp::Append { path, bytes },
    DiskOp::Sync { path } => DiskOp::Sync { path },
    DiskOp::Replace { path, bytes } => DiskOp::Replace { path, bytes },
    DiskOp::ReplaceAround { path, kept, bytes } => DiskOp::ReplaceAround { path, kept, bytes },
    DiskOp::Truncate { path, len } => DiskOp::Truncate { path, len },
    DiskOp::Rename { from, to } => DiskOp::Rename { from, to },
    DiskOp::Remove { path } => DiskOp::Remove { path },
};

const _: fn(Input) -> Input = |value| match value {
    Input::Start { config, disk } => Input::Start { config, disk },
    Input::Tick => Input::Tick,
    Input::Peer { from, bytes } => Input::Peer { from, bytes },
    Input::PeerLost { peer } => Input::PeerLost { peer },
    Input::Call { call, method, metadata, request } => {
        Input::Call { call, method, metadata, request }
    }
    Input::Open { call, method, metadata } => Input::Open { call, method, metadata },
    Input::Message { call, message } => Input::Message { call, message },
    Input::CloseSend { call } => Input::CloseSend { call },
    Input::CancelCall { call } => Input::CancelCall { call },
    Input::DiskDone { op } => Input::DiskDone { op },
    Input::DiskFailed { reason } => Input::DiskFailed { reason },
    Input::Clock { epoch_us } => Input::Clock { epoch_us },
    Input::Commit => Input::Commit,
    Input::Stop => Input::Stop,
    Input::Trap => Input::Trap,
    Input::Corrupt => Input::Corrupt,
    Input::Reload(a) => Input::Reload(a),
    Input::Reseed { seed } => Input::Reseed { seed },
    Input::Backpressure { call, is_blocked } => Input::Backpressure { call, is_blocked },
    Input::RaftTick => Input::RaftTick,
};

const _: fn(LogDigest) -> LogDigest = |value| LogDigest { term: value.term, digest: value.digest };

const _: fn(Output) -> Output = |value| match value {
    Output::Peer { to, bytes, label } => Output::Peer { to, bytes, label },
    Output::Message { call, message } => Output::Message { call, message },
    Output::Reply { call, result, index } => Output::Reply { call, result, index },
    Output::Disk { op, ops } => Output::Disk { op, ops },
    Output::Trace(a) => Output::Trace(a),
    Output::Exited => Output::Exited,
    Output::Removed => Output::Removed,
    Output::Fatal { reason } => Output::Fatal { reason },
};

const _: fn(PeerLabel) -> PeerLabel = |value| PeerLabel {
    kind: value.kind,
    term: value.term,
    index: value.index,
    log_term: value.log_term,
    commit: value.commit,
    entries: value.entries,
    rejected: value.rejected,
};

const _: fn(Trace) -> Trace = |value| match value {
    Trace::Started { cluster_id, term, vote, commit, first_index, log } => {
        Trace::Started { cluster_id, term, vote, commit, first_index, log }
    }
    Trace::Role { role, term, leader } => Trace::Role { role, term, leader },
    Trace::Voted { term, vote } => Trace::Voted { term, vote },
    Trace::Appended { first_index, log } => Trace::Appended { first_index, log },
    Trace::Committed { index } => Trace::Committed { index },
    Trace::Snapshot { index, term } => Trace::Snapshot { index, term },
    Trace::Installed { index, revision } => Trace::Installed { index, revision },
    Trace::State { index, digest } => Trace::State { index, digest },
    Trace::Entries { first_index, entries } => Trace::Entries { first_index, entries },
    Trace::Membership { cluster_id, members, version } => {
        Trace::Membership { cluster_id, members, version }
    }
    Trace::Applied { index, revision } => Trace::Applied { index, revision },
};

const _: fn(CounterId) -> CounterId = |value| match value {
    CounterId::ProposalsFailed => CounterId::ProposalsFailed,
    CounterId::WalFsync => CounterId::WalFsync,
    CounterId::BackendCommit => CounterId::BackendCommit,
    CounterId::SendFailures { to } => CounterId::SendFailures { to },
    CounterId::RoundTrips { to } => CounterId::RoundTrips { to },
    CounterId::Handled { method } => CounterId::Handled { method },
    CounterId::Handling { method } => CounterId::Handling { method },
};

const _: fn(MetricsSample) -> MetricsSample = |value| MetricsSample {
    has_leader: value.has_leader,
    is_leader: value.is_leader,
    leader_changes: value.leader_changes,
    proposals_committed: value.proposals_committed,
    proposals_pending: value.proposals_pending,
    proposals_failed: value.proposals_failed,
    db_bytes: value.db_bytes,
    db_in_use_bytes: value.db_in_use_bytes,
    quota_bytes: value.quota_bytes,
    counters: value.counters,
};

const _: fn(AutoCompaction) -> AutoCompaction = |value| match value {
    AutoCompaction::Off => AutoCompaction::Off,
    AutoCompaction::Periodic { retention_us } => AutoCompaction::Periodic { retention_us },
    AutoCompaction::Revision { retention } => AutoCompaction::Revision { retention },
};

const _: fn(DiskFile) -> DiskFile = |value| DiskFile { path: value.path, bytes: value.bytes };

const _: fn(Join) -> Join =
    |value| Join { id: value.id, cluster_id: value.cluster_id, members: value.members };

const _: fn(KeyFiles) -> KeyFiles =
    |value| KeyFiles { used_for: value.used_for, cert: value.cert, key: value.key };

const _: fn(KeyUse) -> KeyUse = |value| match value {
    KeyUse::ClientListener => KeyUse::ClientListener,
    KeyUse::PeerListener => KeyUse::PeerListener,
    KeyUse::PeerDialer => KeyUse::PeerDialer,
};

const _: fn(LogEvent) -> LogEvent =
    |value| LogEvent { message: value.message, values: value.values };

const _: fn(LogMessage) = |value| {
    use LogMessage::*;
    match value {
        Starting
        | Restarting
        | ForcedRestart
        | ServerStarting
        | PublishFailed
        | Raft
        | RaftWarning
        | PeerActive
        | PeerInactive
        | ClockDrift
        | ClientRejected
        | PeerRejected
        | HostRejected
        | SlowSync
        | LateHeartbeat
        | SlowApply
        | SlowCall
        | ReadIndexRetry
        | ReadIndexTimeout
        | SnapshotSaved
        | SnapshotSent
        | SnapshotApplied
        | DatabaseSent
        | Compacted
        | PeriodicCompaction
        | PeriodicCompactionDone
        | RevisionCompaction
        | RevisionCompactionDone
        | DefragmentRequested
        | Defragmented
        | DefragmentAnswered
        | QuotaExceeded
        | AlarmRaised
        | AlarmDisarmed
        | HealthAlarm
        | HealthNoLeader
        | HealthReadFailed
        | HealthError
        | HealthOk
        | AuthEnabled
        | AuthDisabled
        | MemberAdded
        | MemberRemoved
        | MemberUpdated
        | MemberPromoted
        | AddNotStarted
        | AddNotConnected
        | RemoveNotStarted
        | RemoveNotConnected
        | VersionProposed
        | VersionSet
        | VersionUpdated
        | StorageVersionUpdated
        | DowngradeReady
        | Downgraded
        | CorruptCheckEnabled
        | InitialCheckStarting
        | InitialCheckMismatch
        | InitialCheckPassed
        | PeriodicCheckMismatch
        | PeriodicCheckAhead
        | PeriodicCheckFinished
        | CompactCheckStarting
        | CompactCheckMismatch
        | CompactCheckPassed
        | CompactCheckFinished
        | Signal
        | TransferStarting
        | TransferFinished
        | TransferFailed
        | TransferSkippedAsFollower
        | TransferSkippedAsSoleVoter => {}
    }
};

const _: fn(MemberConfig) -> MemberConfig = |value| MemberConfig {
    name: value.name,
    initial_cluster: value.initial_cluster,
    initial_cluster_token: value.initial_cluster_token,
    advertise_client_urls: value.advertise_client_urls,
    profile: value.profile,
    release: value.release,
    join: value.join,
    force_new_cluster: value.force_new_cluster,
    strict_reconfig_check: value.strict_reconfig_check,
    grpc_gateway: value.grpc_gateway,
    pre_vote: value.pre_vote,
    heartbeat_interval_ms: value.heartbeat_interval_ms,
    election_timeout_ms: value.election_timeout_ms,
    initial_election_tick_advance: value.initial_election_tick_advance,
    max_learners: value.max_learners,
    election_spread_ticks: value.election_spread_ticks,
    quota_backend_bytes: value.quota_backend_bytes,
    snapshot_count: value.snapshot_count,
    snapshot_catchup_entries: value.snapshot_catchup_entries,
    wal_segment_bytes: value.wal_segment_bytes,
    max_txn_ops: value.max_txn_ops,
    max_request_bytes: value.max_request_bytes,
    auto_compaction: value.auto_compaction,
    auth_token_ttl_us: value.auth_token_ttl_us,
    bcrypt_cost: value.bcrypt_cost,
    watch_progress_interval_us: value.watch_progress_interval_us,
    lease_checkpoint: value.lease_checkpoint,
    client_cert_auth: value.client_cert_auth,
    client_tls: value.client_tls,
    enable_v2: value.enable_v2,
    digest_every_entries: value.digest_every_entries,
    tells_entries: value.tells_entries,
    planted: value.planted,
    seed: value.seed,
    epoch_us: value.epoch_us,
    options: value.options,
};

const _: fn(MemberInfo) -> MemberInfo = |value| MemberInfo {
    id: value.id,
    peer_urls: value.peer_urls,
    is_learner: value.is_learner,
    name: value.name,
    client_urls: value.client_urls,
};

const _: fn(PeerConfig) -> PeerConfig =
    |value| PeerConfig { name: value.name, peer_urls: value.peer_urls };

const _: fn(PlantedBug) -> PlantedBug = |value| match value {
    PlantedBug::AckBeforeSync => PlantedBug::AckBeforeSync,
    PlantedBug::VoteBeforeSync => PlantedBug::VoteBeforeSync,
    PlantedBug::SnapshotWithoutMembers => PlantedBug::SnapshotWithoutMembers,
    PlantedBug::BackendWithoutIndex => PlantedBug::BackendWithoutIndex,
    PlantedBug::BackendIndexTooHigh => PlantedBug::BackendIndexTooHigh,
    PlantedBug::TornTailKept => PlantedBug::TornTailKept,
    PlantedBug::PurgedTooEarly => PlantedBug::PurgedTooEarly,
    PlantedBug::BackendWithoutLeases => PlantedBug::BackendWithoutLeases,
    PlantedBug::BackendWithoutCompaction => PlantedBug::BackendWithoutCompaction,
    PlantedBug::RotNotLookedFor => PlantedBug::RotNotLookedFor,
    PlantedBug::FullDiskNotNoticed => PlantedBug::FullDiskNotNoticed,
    PlantedBug::ReadWithoutQuorum => PlantedBug::ReadWithoutQuorum,
    PlantedBug::BoastfulCandidate => PlantedBug::BoastfulCandidate,
    PlantedBug::RetriedProposal => PlantedBug::RetriedProposal,
    PlantedBug::RemovedStillCounts => PlantedBug::RemovedStillCounts,
    PlantedBug::LeasesByWallClock => PlantedBug::LeasesByWallClock,
    PlantedBug::WatchWithoutPast => PlantedBug::WatchWithoutPast,
};

const _: fn(ServerOptions) -> ServerOptions = |value| ServerOptions {
    logs: value.logs,
    initial_corrupt_check: value.initial_corrupt_check,
    corrupt_check_us: value.corrupt_check_us,
    compact_hash_check_us: value.compact_hash_check_us,
    warning_apply_us: value.warning_apply_us,
    warning_unary_request_us: value.warning_unary_request_us,
    max_snapshots: value.max_snapshots,
    max_wals: value.max_wals,
    bootstrap_defrag_bytes: value.bootstrap_defrag_bytes,
    extensive_metrics: value.extensive_metrics,
    cors: value.cors,
    host_whitelist: value.host_whitelist,
    peer_tls: value.peer_tls,
    peer_client_cert_auth: value.peer_client_cert_auth,
    data_bytes_max: value.data_bytes_max,
    has_raft_timer: value.has_raft_timer,
};

const _: fn(TlsInfo) -> TlsInfo = |value| TlsInfo {
    cert: value.cert,
    key: value.key,
    trusted_ca: value.trusted_ca,
    allowed_hostname: value.allowed_hostname,
    allowed_cn: value.allowed_cn,
    min_version: value.min_version,
    max_version: value.max_version,
    cipher_suites: value.cipher_suites,
};

const _: fn(Backup) -> Backup = |value| Backup { files: value.files, told: value.told };

const _: fn(FileHash) -> FileHash = |value| FileHash {
    hash: value.hash,
    hash_revision: value.hash_revision,
    compact_revision: value.compact_revision,
};

const _: fn(Migrated) -> Migrated = |value| Migrated { db: value.db, told: value.told };

const _: fn(Restore) -> Restore = |value| Restore {
    name: value.name,
    initial_cluster: value.initial_cluster,
    initial_cluster_token: value.initial_cluster_token,
    initial_advertise_peer_urls: value.initial_advertise_peer_urls,
    profile: value.profile,
    bump_revision: value.bump_revision,
};

const _: fn(Restored) -> Restored = |value| Restored {
    files: value.files,
    cluster_id: value.cluster_id,
    members: value.members,
    bumped: value.bumped,
};

const _: fn(Profile) -> Profile = |value| match value {
    Profile::V3_3 => Profile::V3_3,
    Profile::V3_4 => Profile::V3_4,
    Profile::V3_5 => Profile::V3_5,
    Profile::V3_6 => Profile::V3_6,
    Profile::V3_7 => Profile::V3_7,
};

const _: fn(MemberStatus) -> MemberStatus = |value| MemberStatus {
    role: value.role,
    term: value.term,
    vote: value.vote,
    leader: value.leader,
    commit: value.commit,
    applied: value.applied,
    last_index: value.last_index,
    revision: value.revision,
    keys: value.keys,
    election_elapsed_ticks: value.election_elapsed_ticks,
    election_timeout_ticks: value.election_timeout_ticks,
    votes_granted: value.votes_granted,
    votes_refused: value.votes_refused,
    matches: value.matches,
    cells: value.cells,
};

const _: fn(StatusCell) -> StatusCell =
    |value| StatusCell { index: value.index, term: value.term, label: value.label };

const _: fn(ClusterVersion) -> ClusterVersion =
    |value| ClusterVersion { version: value.version, goes_back: value.goes_back };

const _: fn(chance::Purpose) -> chance::Purpose = |value| match value {
    chance::Purpose::ElectionTimeout => chance::Purpose::ElectionTimeout,
    chance::Purpose::Latency => chance::Purpose::Latency,
    chance::Purpose::Loss => chance::Purpose::Loss,
    chance::Purpose::Duplicate => chance::Purpose::Duplicate,
    chance::Purpose::Reorder => chance::Purpose::Reorder,
    chance::Purpose::DiskLatency => chance::Purpose::DiskLatency,
    chance::Purpose::CrashTear => chance::Purpose::CrashTear,
    chance::Purpose::Faults => chance::Purpose::Faults,
    chance::Purpose::Workload => chance::Purpose::Workload,
    chance::Purpose::Host => chance::Purpose::Host,
    chance::Purpose::RequestId => chance::Purpose::RequestId,
    chance::Purpose::DiskRot => chance::Purpose::DiskRot,
    chance::Purpose::VoteCrash => chance::Purpose::VoteCrash,
    chance::Purpose::TlsRandom => chance::Purpose::TlsRandom,
    chance::Purpose::StartCrash => chance::Purpose::StartCrash,
};

const _: fn(join::OutOfRange) -> join::OutOfRange = |value| join::OutOfRange {
    peer: value.peer,
    cluster: value.cluster,
    from: value.from,
    to: value.to,
};

const _: fn(tls_policy::Rejection) -> tls_policy::Rejection =
    |value| tls_policy::Rejection { error: value.error, alert: value.alert };

const _: fn(history::Query) -> history::Query = |value| history::Query {
    prefix: value.prefix,
    revisions: value.revisions,
    until: value.until,
    selected: value.selected,
};

const _: fn(history::Report) -> history::Report = |value| history::Report {
    member: value.member,
    cluster_id: value.cluster_id,
    prefix: value.prefix,
    revision: value.revision,
    compacted: value.compacted,
    revisions: value.revisions,
    earlier: value.earlier,
    later: value.later,
    keys: value.keys,
    key_count: value.key_count,
    live_count: value.live_count,
    changed_count: value.changed_count,
    watchers: value.watchers,
    watcher_count: value.watcher_count,
    leases: value.leases,
    lease_count: value.lease_count,
    selected: value.selected,
};

const _: fn(history::Revision) -> history::Revision =
    |value| history::Revision { number: value.number, changes: value.changes };

const _: fn(history::Key) -> history::Key = |value| history::Key {
    key: value.key,
    versions: value.versions,
    removed: value.removed,
    lease_left_s: value.lease_left_s,
};

const _: fn(history::Version) -> history::Version = |value| history::Version {
    mod_revision: value.mod_revision,
    create_revision: value.create_revision,
    version: value.version,
    lease: value.lease,
    value: value.value,
    value_bytes: value.value_bytes,
};

const _: fn(history::Watcher) -> history::Watcher = |value| history::Watcher {
    member: value.member,
    key: value.key,
    range_end: value.range_end,
    is_prefix: value.is_prefix,
    start: value.start,
    reached: value.reached,
    is_cancelled: value.is_cancelled,
};

const _: fn(history::Lease) -> history::Lease = |value| history::Lease {
    id: value.id,
    ttl_s: value.ttl_s,
    left_s: value.left_s,
    keys: value.keys,
    key_count: value.key_count,
};

const _: fn() = || {
    let _ = <dyn TokenProvider>::assign;
    let _ = <dyn TokenProvider>::info;
    let _ = TICK_US;
    let _ = MemberConfig::peer_urls;
    let _ = MemberConfig::version;
    let _ = MemberConfig::is_since;
    let _ = MemberConfig::election_ticks;
    let _ = MemberConfig::election_timeout_us;
    let _ = MemberConfig::request_timeout_us;
    let _ = MemberConfig::lease_ttl_s_min;
    let _ = MemberConfig::pre_vote;
    let _ = MemberConfig::snapshot_entries;
    let _ = MemberConfig::serves_v2_by_default;
    let _ = MemberConfig::has_planted;
    let _ = MemberConfig::unix_ns;
    let _ = MemberConfig::quota_bytes;
    let _ = MemberInfo::is_started;
    let _ = PlantedBug::ALL;
    let _ = PlantedBug::name;
    let _ = Profile::OLDEST;
    let _ = Profile::NEWEST;
    let _ = Profile::ALL;
    let _ = Profile::version;
    let _ = Profile::minor_version;
    let _ = Profile::is_compared;
    let _ = Profile::parse;
    let _ = Profile::names;
    let _ = Profile::release;
    let _ = history::REVISIONS_MAX;
    let _ = history::KEYS_MAX;
    let _ = history::LIST_MAX;
    let _ = history::LEASE_KEYS_MAX;
    let _ = history::PREVIEW_BYTES;
    let _ = history::VALUE_BYTES;
    let _ = history::Query::watchers_only;
    let _ = history::Report::add_watchers;
    let _ = history::Version::is_tombstone;
    let _ = history::Version::is_truncated;
};
