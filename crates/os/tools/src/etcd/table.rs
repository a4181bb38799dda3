//! Every flag of `etcd`, the releases that accept it, and how the lab handles it.

use proto::Profile;

use super::values::Kind;

/// How a flag is handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    Obeyed,
    /// Accepted, but has no effect in the lab.
    Idle,
    /// Not supported. The member logs this when it starts.
    Absent,
}

/// A flag.
#[derive(Clone, Copy, Debug)]
pub(super) struct Flag {
    pub(super) name: &'static str,
    pub(super) kind: Kind,
    /// The minor numbers of the releases that have it.
    releases: &'static str,
    pub(super) effect: Effect,
}

impl Flag {
    pub(super) fn is_in(&self, profile: Profile) -> bool {
        let (_, minor) = profile.minor_version().split_at(2);
        self.releases.contains(minor)
    }
}

/// The flag of that name in a release.
pub(super) fn find(profile: Profile, name: &str) -> Option<Flag> {
    all().find(|flag| flag.name == name && flag.is_in(profile))
}

/// All flags of all releases.
pub(super) fn all() -> impl Iterator<Item = Flag> {
    let flag = |(name, kind, releases, effect)| Flag { name, kind, releases, effect };
    FLAGS.iter().copied().map(flag)
}

/// Obsolete flags from early etcd, which all releases accept and ignore.
pub(super) const IGNORED: [&str; 13] = [
    "cluster-active-size",
    "cluster-remove-delay",
    "cluster-sync-interval",
    "config",
    "force",
    "max-result-buffer",
    "max-retry-attempts",
    "peer-heartbeat-interval",
    "peer-election-timeout",
    "retry-interval",
    "snapshot",
    "v",
    "vv",
];

const OBEYED: Effect = Effect::Obeyed;
const IDLE: Effect = Effect::Idle;
const ABSENT: Effect = Effect::Absent;

const FLAGS: &[(&str, Kind, &str, Effect)] = &[
    ("advertise-client-urls", Kind::Urls, "34567", OBEYED),
    ("auth-token", Kind::Text, "34567", OBEYED),
    ("auth-token-ttl", Kind::Unsigned, "34567", OBEYED),
    ("auto-compaction-mode", Kind::Text, "34567", OBEYED),
    ("auto-compaction-retention", Kind::Text, "34567", OBEYED),
    ("auto-tls", Kind::Bool, "34567", OBEYED),
    ("backend-batch-interval", Kind::Duration, "4567", IDLE),
    ("backend-batch-limit", Kind::Signed, "4567", IDLE),
    ("backend-bbolt-freelist-type", Kind::Text, "567", IDLE),
    ("bcrypt-cost", Kind::Unsigned, "4567", IDLE),
    ("bootstrap-defrag-threshold-megabytes", Kind::Unsigned, "67", IDLE),
    ("ca-file", Kind::Text, "3", ABSENT),
    ("cert-file", Kind::Text, "34567", OBEYED),
    ("cipher-suites", Kind::Text, "34567", ABSENT),
    ("client-cert-allowed-hostname", Kind::Text, "4567", OBEYED),
    ("client-cert-auth", Kind::Bool, "34567", OBEYED),
    ("client-cert-file", Kind::Text, "567", IDLE),
    ("client-crl-file", Kind::Text, "34567", OBEYED),
    ("client-key-file", Kind::Text, "567", IDLE),
    ("compact-hash-check-time", Kind::Duration, "67", IDLE),
    ("compaction-batch-limit", Kind::Signed, "67", IDLE),
    ("compaction-sleep-interval", Kind::Duration, "67", IDLE),
    ("config-file", Kind::Text, "34567", OBEYED),
    ("corrupt-check-time", Kind::Duration, "67", IDLE),
    ("cors", Kind::Cors, "34567", ABSENT),
    ("data-dir", Kind::Text, "34567", OBEYED),
    ("debug", Kind::Bool, "34", ABSENT),
    ("discovery", Kind::Text, "3456", ABSENT),
    ("discovery-cacert", Kind::Text, "67", ABSENT),
    ("discovery-cert", Kind::Text, "67", ABSENT),
    ("discovery-dial-timeout", Kind::Duration, "67", ABSENT),
    ("discovery-endpoints", Kind::Text, "67", ABSENT),
    ("discovery-fallback", Kind::Choice(&["exit", "proxy"]), "34567", IDLE),
    ("discovery-insecure-skip-tls-verify", Kind::Bool, "67", ABSENT),
    ("discovery-insecure-transport", Kind::Bool, "67", ABSENT),
    ("discovery-keepalive-time", Kind::Duration, "67", ABSENT),
    ("discovery-keepalive-timeout", Kind::Duration, "67", ABSENT),
    ("discovery-key", Kind::Text, "67", ABSENT),
    ("discovery-password", Kind::Text, "67", ABSENT),
    ("discovery-proxy", Kind::Text, "3456", ABSENT),
    ("discovery-request-timeout", Kind::Duration, "67", ABSENT),
    ("discovery-srv", Kind::Text, "34567", ABSENT),
    ("discovery-srv-name", Kind::Text, "4567", ABSENT),
    ("discovery-token", Kind::Text, "67", ABSENT),
    ("discovery-user", Kind::Text, "67", ABSENT),
    ("distributed-tracing-address", Kind::Text, "67", ABSENT),
    ("distributed-tracing-instance-id", Kind::Text, "67", ABSENT),
    ("distributed-tracing-sampling-rate", Kind::Signed, "67", ABSENT),
    ("distributed-tracing-service-name", Kind::Text, "67", ABSENT),
    ("downgrade-check-time", Kind::Duration, "67", IDLE),
    ("election-timeout", Kind::Unsigned, "34567", OBEYED),
    ("enable-distributed-tracing", Kind::Bool, "67", ABSENT),
    ("enable-grpc-gateway", Kind::Bool, "4567", OBEYED),
    ("enable-log-rotation", Kind::Bool, "567", ABSENT),
    ("enable-pprof", Kind::Bool, "34567", ABSENT),
    ("enable-v2", Kind::Bool, "345", OBEYED),
    ("experimental-bootstrap-defrag-threshold-megabytes", Kind::Unsigned, "56", IDLE),
    ("experimental-compact-hash-check-enabled", Kind::Bool, "6", IDLE),
    ("experimental-compact-hash-check-time", Kind::Duration, "6", IDLE),
    ("experimental-compaction-batch-limit", Kind::Signed, "456", IDLE),
    ("experimental-compaction-sleep-interval", Kind::Duration, "6", IDLE),
    ("experimental-corrupt-check-time", Kind::Duration, "3456", IDLE),
    ("experimental-distributed-tracing-address", Kind::Text, "56", ABSENT),
    ("experimental-distributed-tracing-instance-id", Kind::Text, "56", ABSENT),
    ("experimental-distributed-tracing-sampling-rate", Kind::Signed, "6", ABSENT),
    ("experimental-distributed-tracing-service-name", Kind::Text, "56", ABSENT),
    ("experimental-downgrade-check-time", Kind::Duration, "56", IDLE),
    ("experimental-enable-distributed-tracing", Kind::Bool, "56", ABSENT),
    ("experimental-enable-lease-checkpoint", Kind::Bool, "456", OBEYED),
    ("experimental-enable-lease-checkpoint-persist", Kind::Bool, "46", IDLE),
    ("experimental-enable-v2v3", Kind::Text, "345", ABSENT),
    ("experimental-initial-corrupt-check", Kind::Bool, "3456", IDLE),
    ("experimental-memory-mlock", Kind::Bool, "56", IDLE),
    ("experimental-peer-skip-client-san-verification", Kind::Bool, "3456", ABSENT),
    ("experimental-snapshot-catchup-entries", Kind::Unsigned, "6", OBEYED),
    ("experimental-stop-grpc-service-on-defrag", Kind::Bool, "6", IDLE),
    ("experimental-txn-mode-write-with-shared-buffer", Kind::Bool, "56", IDLE),
    ("experimental-warning-apply-duration", Kind::Duration, "456", IDLE),
    ("experimental-warning-unary-request-duration", Kind::Duration, "6", IDLE),
    ("experimental-watch-progress-notify-interval", Kind::Duration, "456", OBEYED),
    ("feature-gates", Kind::Gates, "67", OBEYED),
    ("force-new-cluster", Kind::Bool, "34567", OBEYED),
    ("grpc-keepalive-interval", Kind::Duration, "34567", IDLE),
    ("grpc-keepalive-min-time", Kind::Duration, "34567", IDLE),
    ("grpc-keepalive-timeout", Kind::Duration, "34567", IDLE),
    ("heartbeat-interval", Kind::Unsigned, "34567", OBEYED),
    ("host-whitelist", Kind::Text, "4567", ABSENT),
    ("initial-advertise-peer-urls", Kind::Urls, "34567", OBEYED),
    ("initial-cluster", Kind::Text, "34567", OBEYED),
    ("initial-cluster-state", Kind::Choice(&["new", "existing"]), "34567", OBEYED),
    ("initial-cluster-token", Kind::Text, "34567", OBEYED),
    ("initial-election-tick-advance", Kind::Bool, "34567", OBEYED),
    ("key-file", Kind::Text, "34567", OBEYED),
    ("listen-client-http-urls", Kind::UrlsOrNone, "67", OBEYED),
    ("listen-client-urls", Kind::Urls, "34567", OBEYED),
    ("listen-metrics-urls", Kind::UrlsOrNone, "34567", OBEYED),
    ("listen-peer-urls", Kind::Urls, "34567", OBEYED),
    ("log-format", Kind::Text, "67", IDLE),
    ("log-level", Kind::Text, "4567", OBEYED),
    ("log-output", Kind::Text, "34", ABSENT),
    ("log-outputs", Kind::Text, "4567", ABSENT),
    ("log-package-levels", Kind::Text, "34", ABSENT),
    ("log-rotation-config-json", Kind::Text, "567", ABSENT),
    ("logger", Kind::Text, "4567", OBEYED),
    ("max-concurrent-streams", Kind::Streams, "467", IDLE),
    ("max-learners", Kind::Signed, "67", OBEYED),
    ("max-request-bytes", Kind::Unsigned, "34567", OBEYED),
    ("max-snapshots", Kind::Unsigned, "34567", ABSENT),
    ("max-txn-ops", Kind::Unsigned, "34567", OBEYED),
    ("max-wals", Kind::Unsigned, "34567", ABSENT),
    ("memory-mlock", Kind::Bool, "67", IDLE),
    ("metrics", Kind::Text, "34567", ABSENT),
    ("name", Kind::Text, "34567", OBEYED),
    ("peer-auto-tls", Kind::Bool, "34567", OBEYED),
    ("peer-ca-file", Kind::Text, "3", ABSENT),
    ("peer-cert-allowed-cn", Kind::Text, "34567", ABSENT),
    ("peer-cert-allowed-hostname", Kind::Text, "4567", ABSENT),
    ("peer-cert-file", Kind::Text, "34567", OBEYED),
    ("peer-client-cert-auth", Kind::Bool, "34567", OBEYED),
    ("peer-client-cert-file", Kind::Text, "567", IDLE),
    ("peer-client-key-file", Kind::Text, "567", IDLE),
    ("peer-crl-file", Kind::Text, "34567", ABSENT),
    ("peer-key-file", Kind::Text, "34567", OBEYED),
    ("peer-skip-client-san-verification", Kind::Bool, "67", ABSENT),
    ("peer-trusted-ca-file", Kind::Text, "34567", OBEYED),
    ("pre-vote", Kind::Bool, "4567", OBEYED),
    ("proxy", Kind::Choice(&["off", "readonly", "on"]), "345", ABSENT),
    ("proxy-dial-timeout", Kind::Unsigned, "345", ABSENT),
    ("proxy-failure-wait", Kind::Unsigned, "345", ABSENT),
    ("proxy-read-timeout", Kind::Unsigned, "345", ABSENT),
    ("proxy-refresh-interval", Kind::Unsigned, "345", ABSENT),
    ("proxy-write-timeout", Kind::Unsigned, "345", ABSENT),
    ("quota-backend-bytes", Kind::Signed, "34567", OBEYED),
    ("raft-read-timeout", Kind::Duration, "567", IDLE),
    ("raft-write-timeout", Kind::Duration, "567", IDLE),
    ("self-signed-cert-validity", Kind::Unsigned, "567", IDLE),
    ("snapshot-catchup-entries", Kind::Unsigned, "67", OBEYED),
    ("snapshot-count", Kind::Unsigned, "34567", OBEYED),
    ("socket-reuse-address", Kind::Bool, "567", ABSENT),
    ("socket-reuse-port", Kind::Bool, "567", ABSENT),
    ("strict-reconfig-check", Kind::Bool, "34567", OBEYED),
    ("tls-max-version", Kind::Text, "67", ABSENT),
    ("tls-min-version", Kind::Text, "67", ABSENT),
    ("trusted-ca-file", Kind::Text, "34567", OBEYED),
    ("unsafe-no-fsync", Kind::Bool, "4567", ABSENT),
    ("v2-deprecation", Kind::V2Deprecation, "567", IDLE),
    ("version", Kind::Bool, "34567", OBEYED),
    ("wal-dir", Kind::Text, "34567", OBEYED),
    ("warning-apply-duration", Kind::Duration, "67", IDLE),
    ("warning-unary-request-duration", Kind::Duration, "67", IDLE),
    ("watch-progress-notify-interval", Kind::Duration, "67", OBEYED),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_release_has_as_many_flags_as_upstream() {
        // The counts come from `fs.*Var` in each release's `etcdmain/config.go` and
        // `embed/config.go`, and from the flags that real binaries accept.
        let count = |profile| all().filter(|flag| flag.is_in(profile)).count();
        assert_eq!(Profile::ALL.map(count), [68, 85, 101, 138, 113]);
        let names: Vec<&str> = all().map(|flag| flag.name).collect();
        let mut sorted = names.clone();
        sorted.sort_unstable();
        sorted.dedup();
        assert_eq!(names, sorted, "in order, and each once");
    }
}
