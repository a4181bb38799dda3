//! `/metrics` in the Prometheus text format, with etcd's metric names and help texts.
//!
//! Covers raft, the store, the disk, leases, traffic and gRPC. Left out: metrics of the Go runtime,
//! bbolt internals, snapshot files and etcd's built-in proxies. Methods that were never called are
//! omitted, whereas etcd lists each with 0.

use std::fmt::Write as _;

use proto::Profile;

use super::HttpResponse;
use crate::Micros;
use crate::counters::{BUCKETS, Durations};
use crate::order;
use crate::services::context::ServiceContext;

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

/// One metric, with a value per label set.
struct Family {
    name: &'static str,
    help: &'static str,
    kind: &'static str,
    lines: Vec<(String, f64)>,
}

#[derive(Default)]
struct Families(Vec<Family>);

impl Families {
    fn gauge(&mut self, name: &'static str, help: &'static str, value: impl Number) {
        self.add(name, help, "gauge", vec![(String::new(), value.float())]);
    }

    fn counter(&mut self, name: &'static str, help: &'static str, value: u64) {
        self.add(name, help, "counter", vec![(String::new(), value.float())]);
    }

    fn histogram(&mut self, name: &'static str, help: &'static str, durations: &Durations) {
        let mut lines = Vec::new();
        let mut so_far = 0;
        for bucket in 0..BUCKETS {
            so_far += durations.buckets[bucket];
            let edge = number(seconds(Durations::edge_us(bucket)));
            lines.push((format!("_bucket{{le=\"{edge}\"}}"), so_far.float()));
        }
        lines.push(("_bucket{le=\"+Inf\"}".into(), durations.count.float()));
        lines.push(("_sum".into(), seconds(durations.sum_us)));
        lines.push(("_count".into(), durations.count.float()));
        self.add(name, help, "histogram", lines);
    }

    /// A family without samples is omitted.
    fn add(
        &mut self,
        name: &'static str,
        help: &'static str,
        kind: &'static str,
        lines: Vec<(String, f64)>,
    ) {
        if !lines.is_empty() {
            self.0.push(Family { name, help, kind, lines });
        }
    }

    fn text(mut self) -> String {
        order::sort_by(&mut self.0, |one, other| one.name < other.name);
        let mut text = String::new();
        for Family { name, help, kind, lines } in self.0 {
            let _ = writeln!(text, "# HELP {name} {help}\n# TYPE {name} {kind}");
            for (labels, value) in lines {
                let _ = writeln!(text, "{name}{labels} {}", number(value));
            }
        }
        text
    }
}

/// Prometheus values are always floats.
trait Number {
    fn float(self) -> f64;
}

impl Number for u64 {
    fn float(self) -> f64 {
        self as f64
    }
}

impl Number for i64 {
    fn float(self) -> f64 {
        self as f64
    }
}

impl Number for bool {
    fn float(self) -> f64 {
        f64::from(u8::from(self))
    }
}

fn seconds(duration_us: Micros) -> f64 {
    duration_us as f64 / 1e6
}

/// A float as Go's `%g` writes it: with an exponent from a million on, and below a ten thousandth.
fn number(value: f64) -> String {
    let scientific = format!("{value:e}");
    let Some((digits, exponent)) = scientific.split_once('e') else { return scientific };
    let exponent: i32 = exponent.parse().unwrap_or(0);
    if (-4..6).contains(&exponent) {
        return value.to_string();
    }
    let sign = if exponent < 0 { '-' } else { '+' };
    format!("{digits}e{sign}{:02}", exponent.abs())
}

pub(super) fn metrics(ctx: &ServiceContext<'_>, started_us: Micros) -> HttpResponse {
    let mut families = Families::default();
    server(ctx, &mut families);
    store(ctx, &mut families);
    traffic(ctx, &mut families);
    calls(ctx, &mut families);
    let counters = &ctx.counters;
    families.histogram(
        "etcd_disk_wal_fsync_duration_seconds",
        "The latency distributions of fsync called by WAL.",
        &counters.wal_fsync,
    );
    families.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "The latency distributions of commit called by backend.",
        &counters.backend_commit,
    );
    // etcd reports the memory of its process. The lab approximates it with the database, which etcd
    // maps into memory, plus the uncompacted log.
    families.gauge(
        "process_resident_memory_bytes",
        "Resident memory size in bytes.",
        ctx.state.store().size_bytes() + ctx.raft.log_bytes(),
    );
    families.gauge(
        "process_start_time_seconds",
        "Start time of the process since unix epoch in seconds.",
        ctx.flags.unix_ns(started_us) / 1_000_000_000,
    );
    HttpResponse::new(200, "text/plain; version=0.0.4; charset=utf-8", families.text())
}

fn server(ctx: &ServiceContext<'_>, families: &mut Families) {
    let (counters, leader) = (&ctx.counters, ctx.raft.leader());
    families.gauge(
        "etcd_server_has_leader",
        "Whether or not a leader exists. 1 is existence, 0 is not.",
        leader.is_some(),
    );
    families.gauge(
        "etcd_server_is_leader",
        "Whether or not this member is a leader. 1 if is, 0 otherwise.",
        leader == Some(ctx.member_id),
    );
    families.gauge(
        "etcd_server_is_learner",
        "Whether or not this member is a learner. 1 if is, 0 otherwise.",
        ctx.is_learner(),
    );
    families.counter(
        "etcd_server_leader_changes_seen_total",
        "The number of leader changes seen.",
        counters.leader_changes,
    );
    families.gauge(
        "etcd_server_proposals_committed_total",
        "The total number of consensus proposals committed.",
        ctx.raft.commit(),
    );
    families.gauge(
        "etcd_server_proposals_applied_total",
        "The total number of consensus proposals applied.",
        ctx.state.applied(),
    );
    families.gauge(
        "etcd_server_proposals_pending",
        "The current number of pending proposals to commit.",
        ctx.requests.proposals.pending() as u64,
    );
    families.counter(
        "etcd_server_proposals_failed_total",
        "The total number of failed proposals seen.",
        counters.proposals_failed,
    );
    families.counter(
        "etcd_server_slow_read_indexes_total",
        "The total number of pending read indexes not in sync with leader's or timed out read index requests.",
        counters.slow_read_indexes,
    );
    families.counter(
        "etcd_server_health_success",
        "The total number of successful health checks",
        counters.health_checks.successes,
    );
    families.counter(
        "etcd_server_health_failures",
        "The total number of failed health checks",
        counters.health_checks.failures,
    );
    families.gauge(
        "etcd_server_quota_backend_bytes",
        "Current backend storage quota size in bytes.",
        ctx.flags.quota_bytes().unwrap_or(0),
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
        let minor = version.rsplit_once('.').map_or(version, |(minor, _)| minor);
        families.add(
            "etcd_cluster_version",
            "Which version is running. 1 for 'cluster_version' label with current cluster version",
            "gauge",
            vec![(format!("{{cluster_version=\"{minor}\"}}"), 1.0)],
        );
    }
}

fn store(ctx: &ServiceContext<'_>, families: &mut Families) {
    let (store, counters) = (ctx.state.store(), &ctx.counters);
    families.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Total size of the underlying database physically allocated in bytes.",
        store.size_bytes(),
    );
    families.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Total size of the underlying database logically in use in bytes.",
        store.size_in_use_bytes(),
    );
    families.counter(
        "etcd_mvcc_put_total",
        "Total number of puts seen by this member.",
        counters.writes.puts,
    );
    families.counter(
        "etcd_mvcc_delete_total",
        "Total number of deletes seen by this member.",
        counters.writes.deletes,
    );
    families.counter(
        "etcd_mvcc_txn_total",
        "Total number of txns seen by this member.",
        counters.writes.txns,
    );
    families.gauge(
        "etcd_debugging_mvcc_keys_total",
        "Total number of keys.",
        store.key_count() as u64,
    );
    families.gauge(
        "etcd_debugging_mvcc_current_revision",
        "The current revision of store.",
        store.rev(),
    );
    families.gauge(
        "etcd_debugging_mvcc_compact_revision",
        "The revision of the last compaction in store.",
        store.compact_rev(),
    );
    families.counter(
        "etcd_debugging_lease_granted_total",
        "The total number of granted leases.",
        counters.leases.granted,
    );
    families.counter(
        "etcd_debugging_lease_revoked_total",
        "The total number of revoked leases.",
        counters.leases.revoked,
    );
}

fn traffic(ctx: &ServiceContext<'_>, families: &mut Families) {
    let clients = &ctx.counters.client_bytes;
    families.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "The total number of bytes received from grpc clients.",
        clients.received,
    );
    families.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "The total number of bytes sent to grpc clients.",
        clients.sent,
    );
    let by_peer = |label: &str, bytes: fn(&crate::counters::Traffic) -> u64| {
        let peers = ctx.counters.peer_bytes.iter();
        peers.map(|(id, of)| (format!("{{{label}=\"{id:x}\"}}"), bytes(of).float())).collect()
    };
    families.add(
        "etcd_network_peer_sent_bytes_total",
        "The total number of bytes sent to peers.",
        "counter",
        by_peer("To", |traffic| traffic.sent),
    );
    families.add(
        "etcd_network_peer_received_bytes_total",
        "The total number of bytes received from peers.",
        "counter",
        by_peer("From", |traffic| traffic.received),
    );
    if ctx.flags.profile >= Profile::V3_5 {
        let own = ctx.member_id;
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

fn calls(ctx: &ServiceContext<'_>, families: &mut Families) {
    let (mut started, mut handled) = (Vec::new(), Vec::new());
    for (method, calls) in &ctx.counters.calls {
        let (service, name) =
            method.trim_start_matches('/').split_once('/').unwrap_or(("", method));
        // etcd does not count unknown methods.
        if proto::json::method(method).is_none() {
            continue;
        }
        let kind = match name {
            "Watch" | "LeaseKeepAlive" => "bidi_stream",
            "Snapshot" | "Observe" => "server_stream",
            _ => "unary",
        };
        let of =
            format!("grpc_method=\"{name}\",grpc_service=\"{service}\",grpc_type=\"{kind}\"}}");
        started.push((format!("{{{of}"), calls.started.float()));
        for (code, count) in &calls.handled {
            let code = CODES[code.unwrap_or(0) as usize];
            handled.push((format!("{{grpc_code=\"{code}\",{of}"), count.float()));
        }
    }
    for lines in [&mut started, &mut handled] {
        order::sort_by(lines, |one, other| one.0 < other.0);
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
