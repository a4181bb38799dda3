//! `/metrics` in the Prometheus text format, with etcd's metric names and help texts.
//!
//! Covers raft, the store, watches, the disk, leases, peers and gRPC. Left out: metrics of the Go
//! runtime, CPU time, bbolt internals and etcd's built-in proxies. Methods that were never called
//! are omitted, whereas etcd lists each with 0.

use mvcc::WatchHub;
use proto::Profile;
use proto::etcdserverpb::AlarmType;

use super::HttpResponse;
use super::prometheus::{Families, Number as _, histogram_lines};
use crate::Micros;
use crate::counters::{PeerCounters, grpc_type};
use crate::services::context::ServiceContext;

/// The files that an idle member has open: its database, WAL, listeners and Go's own.
const IDLE_FILES: u64 = 14;
/// The connections to one peer: two streams in each direction and the prober's.
const FILES_PER_PEER: u64 = 6;
/// systemd's default hard limit, to which Go raises the soft limit.
pub(super) const FILES_MAX: u64 = 524_288;

/// gRPC's codes as the counters name them, by number.
const CODES: [&str; 17] = [
    "OK",
    "Canceled",
    "Unknown",
    "InvalidArgument",
    "DeadlineExceeded",
    "NotFound",
    "AlreadyExists",
    "PermissionDenied",
    "ResourceExhausted",
    "FailedPrecondition",
    "Aborted",
    "OutOfRange",
    "Unimplemented",
    "Internal",
    "Unavailable",
    "DataLoss",
    "Unauthenticated",
];

#[cold]
pub(super) fn handle_metrics(
    ctx: &ServiceContext<'_>,
    watches: &WatchHub,
    started_us: Micros,
) -> HttpResponse {
    let mut families = Families::default();
    collect_server(ctx, &mut families);
    collect_store(ctx, &mut families);
    collect_watch(ctx, watches, &mut families);
    collect_disk(ctx, &mut families);
    collect_traffic(ctx, &mut families);
    collect_calls(ctx, &mut families);
    collect_process(ctx, started_us, &mut families);
    HttpResponse::new(200, "text/plain; version=0.0.4; charset=utf-8", families.into_text())
}

fn collect_disk(ctx: &ServiceContext<'_>, families: &mut Families) {
    let counters = &ctx.counters;
    for (name, help, durations) in [
        (
            "etcd_disk_wal_fsync_duration_seconds",
            "The latency distributions of fsync called by WAL.",
            &counters.wal_fsync,
        ),
        (
            "etcd_disk_backend_commit_duration_seconds",
            "The latency distributions of commit called by backend.",
            &counters.backend_commit,
        ),
        (
            "etcd_disk_backend_defrag_duration_seconds",
            "The latency distribution of backend defragmentation.",
            &counters.backend_defragment,
        ),
        (
            "etcd_disk_backend_snapshot_duration_seconds",
            "The latency distribution of backend snapshots.",
            &counters.backend_snapshot,
        ),
        (
            "etcd_debugging_snap_save_total_duration_seconds",
            "The total latency distributions of save called by snapshot.",
            &counters.snapshot_save,
        ),
        (
            "etcd_snap_fsync_duration_seconds",
            "The latency distributions of fsync called by snap.",
            &counters.snapshot_save,
        ),
    ] {
        families.add_histogram(name, help, durations);
    }
    families.add_gauge(
        "etcd_disk_wal_write_bytes_total",
        "Total number of bytes written in WAL.",
        counters.wal_bytes,
    );
    // Defragmentation and installing a snapshot take no virtual time.
    families.add_gauge(
        "etcd_disk_defrag_inflight",
        "Whether or not defrag is active on the member. 1 means active, 0 means not.",
        false,
    );
    families.add_gauge(
        "etcd_server_snapshot_apply_in_progress_total",
        "1 if the server is applying the incoming snapshot. 0 if none.",
        false,
    );
}

fn collect_watch(ctx: &ServiceContext<'_>, watches: &WatchHub, families: &mut Families) {
    for (name, help, count) in [
        (
            "etcd_debugging_mvcc_watch_stream_total",
            "Total number of watch streams.",
            watches.stream_count(),
        ),
        ("etcd_debugging_mvcc_watcher_total", "Total number of watchers.", watches.watcher_count()),
        (
            "etcd_debugging_mvcc_slow_watcher_total",
            "Total number of unsynced slow watchers.",
            watches.unsynced_count(),
        ),
        // A client is never too slow to take an event here.
        (
            "etcd_debugging_mvcc_pending_events_total",
            "Total number of pending events to be sent.",
            0,
        ),
    ] {
        families.add_gauge(name, help, count as u64);
    }
    families.add_counter(
        "etcd_debugging_mvcc_events_total",
        "Total number of events sent by this member.",
        ctx.counters.watch_events,
    );
}

fn collect_process(ctx: &ServiceContext<'_>, started_us: Micros, families: &mut Families) {
    let peers = ctx.peers.active_count(ctx.now) as u64;
    let files = IDLE_FILES + FILES_PER_PEER * peers + ctx.counters.open_calls();
    families.add_gauge("process_open_fds", "Number of open file descriptors.", files);
    families.add_gauge("process_max_fds", "Maximum number of open file descriptors.", FILES_MAX);
    families.add_gauge("os_fd_used", "The number of used file descriptors.", files);
    families.add_gauge("os_fd_limit", "The file descriptor limit.", FILES_MAX);
    // etcd reports the memory of its process. The lab approximates it with the database, which etcd
    // maps into memory, plus the uncompacted log.
    families.add_gauge(
        "process_resident_memory_bytes",
        "Resident memory size in bytes.",
        ctx.state.store().size_bytes() + ctx.raft.log_bytes(),
    );
    families.add_gauge(
        "process_start_time_seconds",
        "Start time of the process since unix epoch in seconds.",
        ctx.flags.unix_ns(started_us) / 1_000_000_000,
    );
}

fn collect_server(ctx: &ServiceContext<'_>, families: &mut Families) {
    let counters = &ctx.counters;
    let leader = ctx.raft.leader();
    families.add_gauge(
        "etcd_server_has_leader",
        "Whether or not a leader exists. 1 is existence, 0 is not.",
        leader.is_some(),
    );
    families.add_gauge(
        "etcd_server_is_leader",
        "Whether or not this member is a leader. 1 if is, 0 otherwise.",
        leader == Some(ctx.member_id),
    );
    families.add_gauge(
        "etcd_server_is_learner",
        "Whether or not this member is a learner. 1 if is, 0 otherwise.",
        ctx.is_learner(),
    );
    families.add_counter(
        "etcd_server_leader_changes_seen_total",
        "The number of leader changes seen.",
        counters.leader_changes,
    );
    families.add_gauge(
        "etcd_server_proposals_committed_total",
        "The total number of consensus proposals committed.",
        ctx.raft.commit_index(),
    );
    families.add_gauge(
        "etcd_server_proposals_applied_total",
        "The total number of consensus proposals applied.",
        ctx.state.applied_index(),
    );
    families.add_gauge(
        "etcd_server_proposals_pending",
        "The current number of pending proposals to commit.",
        ctx.requests.proposals.pending_count() as u64,
    );
    families.add_counter(
        "etcd_server_proposals_failed_total",
        "The total number of failed proposals seen.",
        counters.proposals_failed,
    );
    families.add_counter(
        "etcd_server_slow_read_indexes_total",
        "The total number of pending read indexes not in sync with leader's or timed out read index requests.",
        counters.slow_read_indexes,
    );
    families.add_counter(
        "etcd_server_health_success",
        "The total number of successful health checks",
        counters.health_checks.successes,
    );
    families.add_counter(
        "etcd_server_health_failures",
        "The total number of failed health checks",
        counters.health_checks.failures,
    );
    families.add_gauge(
        "etcd_server_quota_backend_bytes",
        "Current backend storage quota size in bytes.",
        ctx.flags.quota_bytes().unwrap_or(0),
    );
    for (name, help, count) in [
        (
            "etcd_server_read_indexes_failed_total",
            "The total number of failed read indexes seen.",
            counters.read_indexes_failed,
        ),
        (
            "etcd_server_slow_apply_total",
            "The total number of slow apply requests (likely overloaded from slow disk).",
            counters.slow_applies,
        ),
        (
            "etcd_server_heartbeat_send_failures_total",
            "The total number of leader heartbeat send failures (likely overloaded from slow disk).",
            counters.late_heartbeats,
        ),
        (
            "etcd_server_learner_promote_successes",
            "The total number of successful learner promotions while this member is leader.",
            counters.learners_promoted,
        ),
        (
            "etcd_debugging_server_lease_expired_total",
            "The total number of expired leases.",
            counters.leases.expired,
        ),
        (
            "etcd_debugging_lease_renewed_total",
            "The number of renewed leases seen by the leader.",
            counters.leases.renewed,
        ),
    ] {
        families.add_counter(name, help, count);
    }
    families.add_gauge(
        "etcd_debugging_auth_revision",
        "The current revision of auth store.",
        ctx.state.auth().revision(),
    );
    let alarms =
        ctx.state.alarms().get(0).filter(|_| ctx.flags.profile >= Profile::V3_6).map(|it| {
            let kind = AlarmType::try_from(it.alarm).unwrap_or_default().as_str_name();
            (format!("{{alarm_type=\"{kind}\",server_id=\"{:x}\"}}", it.member_id), 1.0)
        });
    families.add(
        "etcd_debugging_server_alarms",
        "Alarms for every member in cluster. 1 for 'server_id' label with current ID. 2 for 'alarm_type' label with type of this alarm",
        "gauge",
        alarms.collect(),
    );
    let version = &ctx.flags.version();
    families.add(
        "etcd_server_version",
        "Which version is running. 1 for 'server_version' label with current version.",
        "gauge",
        vec![(format!("{{server_version=\"{version}\"}}"), 1.0)],
    );
    families.add(
        "etcd_server_id",
        "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.",
        "gauge",
        vec![(format!("{{server_id=\"{:x}\"}}", ctx.member_id), 1.0)],
    );
    if let Some(version) = ctx.state.membership().cluster_version() {
        let minor = crate::log::major_minor(version);
        families.add(
            "etcd_cluster_version",
            "Which version is running. 1 for 'cluster_version' label with current cluster version",
            "gauge",
            vec![(format!("{{cluster_version=\"{minor}\"}}"), 1.0)],
        );
    }
}

fn collect_store(ctx: &ServiceContext<'_>, families: &mut Families) {
    let store = ctx.state.store();
    let counters = &ctx.counters;
    let help = "Total size of the underlying database physically allocated in bytes.";
    families.add_gauge("etcd_mvcc_db_total_size_in_bytes", help, store.size_bytes());
    if ctx.flags.profile <= Profile::V3_5 {
        families.add_gauge("etcd_debugging_mvcc_db_total_size_in_bytes", help, store.size_bytes());
    }
    families.add_gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Total size of the underlying database logically in use in bytes.",
        store.size_in_use_bytes(),
    );
    let writes = &counters.writes;
    for (name, old_name, help, count) in [
        (
            "etcd_mvcc_put_total",
            "etcd_debugging_mvcc_put_total",
            "Total number of puts seen by this member.",
            writes.puts,
        ),
        (
            "etcd_mvcc_delete_total",
            "etcd_debugging_mvcc_delete_total",
            "Total number of deletes seen by this member.",
            writes.deletes,
        ),
        (
            "etcd_mvcc_txn_total",
            "etcd_debugging_mvcc_txn_total",
            "Total number of txns seen by this member.",
            writes.txns,
        ),
        (
            "etcd_mvcc_range_total",
            "etcd_debugging_mvcc_range_total",
            "Total number of ranges seen by this member.",
            counters.ranges,
        ),
    ] {
        families.add_counter(name, help, count);
        if ctx.flags.profile <= Profile::V3_4 {
            families.add_counter(old_name, help, count);
        }
    }
    families.add_gauge(
        "etcd_debugging_mvcc_total_put_size_in_bytes",
        "The total size of put kv pairs seen by this member.",
        writes.put_bytes,
    );
    families.add_gauge(
        "etcd_debugging_mvcc_keys_total",
        "Total number of keys.",
        store.key_count() as u64,
    );
    families.add_gauge(
        "etcd_debugging_mvcc_current_revision",
        "The current revision of store.",
        store.rev(),
    );
    families.add_gauge(
        "etcd_debugging_mvcc_compact_revision",
        "The revision of the last compaction in store.",
        store.compact_rev(),
    );
    families.add_counter(
        "etcd_debugging_lease_granted_total",
        "The total number of granted leases.",
        counters.leases.granted,
    );
    families.add_counter(
        "etcd_debugging_lease_revoked_total",
        "The total number of revoked leases.",
        counters.leases.revoked,
    );
}

fn collect_traffic(ctx: &ServiceContext<'_>, families: &mut Families) {
    let clients = &ctx.counters.client_bytes;
    families.add_counter(
        "etcd_network_client_grpc_received_bytes_total",
        "The total number of bytes received from grpc clients.",
        clients.received,
    );
    families.add_counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "The total number of bytes sent to grpc clients.",
        clients.sent,
    );
    let own = ctx.member_id;
    let peers = &ctx.counters.peers;
    let pair = format!("Local=\"{own:x}\",Remote");
    let mut by_peer = |name, help, label: &str, count: fn(&PeerCounters) -> u64| {
        let counts =
            peers.iter().map(|(id, peer)| (id, count(peer))).filter(|(_, count)| *count > 0);
        let lines = counts.map(|(id, count)| (format!("{{{label}=\"{id:x}\"}}"), count.into_f64()));
        families.add(name, help, "counter", lines.collect());
    };
    by_peer(
        "etcd_network_peer_sent_bytes_total",
        "The total number of bytes sent to peers.",
        "To",
        |peer| peer.bytes.sent,
    );
    by_peer(
        "etcd_network_peer_received_bytes_total",
        "The total number of bytes received from peers.",
        "From",
        |peer| peer.bytes.received,
    );
    by_peer(
        "etcd_network_peer_sent_failures_total",
        "The total number of send failures from peers.",
        "To",
        |peer| peer.send_failures,
    );
    by_peer(
        "etcd_network_disconnected_peers_total",
        "The total number of disconnected peers.",
        &pair,
        |peer| peer.disconnections,
    );
    by_peer(
        "etcd_network_snapshot_send_success",
        "Total number of successful snapshot sends",
        "To",
        |peer| peer.snapshots_sent,
    );
    let active = peers.iter().filter(|(_, peer)| peer.bytes.received > 0).map(|(id, _)| {
        (format!("{{{pair}=\"{id:x}\"}}"), ctx.peers.active_since_us(*id).is_some().into_f64())
    });
    let help = "The current number of active peer connections.";
    families.add("etcd_network_active_peers", help, "gauge", active.collect());
    let round_trips = peers
        .iter()
        .flat_map(|(id, peer)| histogram_lines(&format!("To=\"{id:x}\""), &peer.round_trips));
    families.add(
        "etcd_network_peer_round_trip_time_seconds",
        "Round-Trip-Time histogram between peers",
        "histogram",
        round_trips.collect(),
    );
    if ctx.flags.profile >= Profile::V3_5 {
        let members = ctx.state.membership().members();
        let known = members
            .map(|member| (format!("{{Local=\"{own:x}\",Remote=\"{:x}\"}}", member.id), 1.0))
            .collect();
        families.add(
            "etcd_network_known_peers",
            "The current number of known peers.",
            "gauge",
            known,
        );
    }
}

fn collect_calls(ctx: &ServiceContext<'_>, families: &mut Families) {
    let mut started = Vec::new();
    let mut handled = Vec::new();
    let mut handling = Vec::new();
    for (method, calls) in &ctx.counters.calls {
        let (service, name) =
            method.trim_start_matches('/').split_once('/').unwrap_or(("", method));
        // etcd does not count unknown methods.
        if proto::json::method(method).is_none() {
            continue;
        }
        let kind = grpc_type(method);
        let of = format!("grpc_method=\"{name}\",grpc_service=\"{service}\",grpc_type=\"{kind}\"");
        started.push((format!("{{{of}}}"), calls.started.into_f64()));
        for (code, count) in &calls.handled {
            let code = CODES[code.unwrap_or(0) as usize];
            handled.push((format!("{{grpc_code=\"{code}\",{of}}}"), count.into_f64()));
        }
        if ctx.flags.options.extensive_metrics {
            handling.extend(histogram_lines(&of, &calls.handling));
        }
    }
    families.add(
        "grpc_server_handling_seconds",
        "Histogram of response latency (seconds) of gRPC that had been application-level handled by the server.",
        "histogram",
        handling,
    );
    for lines in [&mut started, &mut handled] {
        primitives::sort_by(lines, |one, other| one.0.cmp(&other.0));
    }
    families.add(
        "grpc_server_started_total",
        "Total number of RPCs started on the server.",
        "counter",
        started,
    );
    families.add(
        "grpc_server_handled_total",
        "Total number of RPCs completed on the server, regardless of success or failure.",
        "counter",
        handled,
    );
}
