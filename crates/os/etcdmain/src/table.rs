//! Every flag of `etcd`, the releases that accept it, and how the lab handles it.
//!
//! `docs/etcd-server.md` gives the reason for each flag that is not obeyed. Crate `flag-table` has the
//! flags' meanings and defaults.

use proto::{Profile, Release};

use super::values::Kind;

/// How a flag is handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Implemented,
    /// Accepted, but has no effect in the lab.
    Ignored,
    /// Not supported. The program prints this and starts without it.
    Unsupported,
    /// Not supported, and a member without it would be misleading, so the program does not start.
    Refused,
}

/// A flag.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Flag {
    pub(crate) name: &'static str,
    pub(crate) kind: Kind,
    /// The minor numbers of the releases that have it.
    releases: &'static str,
    pub(crate) effect: Effect,
}

impl Flag {
    pub(crate) fn is_in_release(&self, release: Release) -> bool {
        let (_, minor) = release.profile.minor_version().split_at(2);
        let is_backported = |(name, profile, patch): &(&str, Profile, u16)| {
            (*name, *profile) == (self.name, release.profile)
                && release >= Release { profile: *profile, patch: *patch }
        };
        self.releases.contains(minor) || BACKPORTS.iter().any(is_backported)
    }
}

/// The flag of that name in a release.
pub(crate) fn find_flag(release: Release, name: &str) -> Option<Flag> {
    all_flags().find(|flag| flag.name == name && flag.is_in_release(release))
}

/// All flags of all releases.
pub(crate) fn all_flags() -> impl Iterator<Item = Flag> {
    let flag = |(name, kind, releases, effect)| Flag { name, kind, releases, effect };
    FLAGS.iter().copied().map(flag)
}

/// Obsolete flags from early etcd, which all releases accept and ignore.
pub(crate) const OBSOLETE_FLAGS: [&str; 13] = [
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

/// Flags that came to an older minor version with a later patch.
const BACKPORTS: [(&str, Profile, u16); 14] = [
    ("experimental-compact-hash-check-enabled", Profile::V3_5, 5),
    ("experimental-compact-hash-check-time", Profile::V3_5, 5),
    ("experimental-compaction-sleep-interval", Profile::V3_5, 16),
    ("experimental-distributed-tracing-sampling-rate", Profile::V3_5, 10),
    ("experimental-enable-lease-checkpoint-persist", Profile::V3_5, 2),
    ("experimental-snapshot-catchup-entries", Profile::V3_5, 19),
    ("experimental-stop-grpc-service-on-defrag", Profile::V3_5, 14),
    ("listen-client-http-urls", Profile::V3_4, 25),
    ("listen-client-http-urls", Profile::V3_5, 8),
    ("max-concurrent-streams", Profile::V3_5, 5),
    ("tls-max-version", Profile::V3_4, 25),
    ("tls-max-version", Profile::V3_5, 8),
    ("tls-min-version", Profile::V3_4, 25),
    ("tls-min-version", Profile::V3_5, 8),
];

const IMPLEMENTED: Effect = Effect::Implemented;
const NO_EFFECT: Effect = Effect::Ignored;
const UNSUPPORTED: Effect = Effect::Unsupported;
const REFUSED: Effect = Effect::Refused;

const FLAGS: &[(&str, Kind, &str, Effect)] = &[
    ("advertise-client-urls", Kind::Urls, "34567", IMPLEMENTED),
    ("auth-token", Kind::Text, "34567", IMPLEMENTED),
    ("auth-token-ttl", Kind::Unsigned, "34567", IMPLEMENTED),
    ("auto-compaction-mode", Kind::Text, "34567", IMPLEMENTED),
    ("auto-compaction-retention", Kind::Text, "34567", IMPLEMENTED),
    ("auto-tls", Kind::Bool, "34567", IMPLEMENTED),
    ("backend-batch-interval", Kind::Duration, "4567", UNSUPPORTED),
    ("backend-batch-limit", Kind::Signed, "4567", UNSUPPORTED),
    ("backend-bbolt-freelist-type", Kind::Text, "567", NO_EFFECT),
    ("bcrypt-cost", Kind::Unsigned, "4567", NO_EFFECT),
    ("bootstrap-defrag-threshold-megabytes", Kind::Unsigned, "67", IMPLEMENTED),
    ("ca-file", Kind::Text, "3", IMPLEMENTED),
    ("cert-file", Kind::Text, "34567", IMPLEMENTED),
    ("cipher-suites", Kind::Text, "34567", IMPLEMENTED),
    ("client-cert-allowed-hostname", Kind::Text, "4567", IMPLEMENTED),
    ("client-cert-auth", Kind::Bool, "34567", IMPLEMENTED),
    ("client-cert-file", Kind::Text, "567", IMPLEMENTED),
    ("client-crl-file", Kind::Text, "34567", REFUSED),
    ("client-key-file", Kind::Text, "567", IMPLEMENTED),
    ("compact-hash-check-time", Kind::Duration, "67", IMPLEMENTED),
    ("compaction-batch-limit", Kind::Signed, "67", NO_EFFECT),
    ("compaction-sleep-interval", Kind::Duration, "67", NO_EFFECT),
    ("config-file", Kind::Text, "34567", IMPLEMENTED),
    ("corrupt-check-time", Kind::Duration, "67", IMPLEMENTED),
    ("cors", Kind::Cors, "34567", IMPLEMENTED),
    ("data-dir", Kind::Text, "34567", IMPLEMENTED),
    ("debug", Kind::Bool, "34", IMPLEMENTED),
    ("discovery", Kind::Text, "3456", REFUSED),
    ("discovery-cacert", Kind::Text, "67", NO_EFFECT),
    ("discovery-cert", Kind::Text, "67", NO_EFFECT),
    ("discovery-dial-timeout", Kind::Duration, "67", NO_EFFECT),
    ("discovery-endpoints", Kind::Text, "67", REFUSED),
    ("discovery-fallback", Kind::Choice(&["exit", "proxy"]), "34567", NO_EFFECT),
    ("discovery-insecure-skip-tls-verify", Kind::Bool, "67", NO_EFFECT),
    ("discovery-insecure-transport", Kind::Bool, "67", NO_EFFECT),
    ("discovery-keepalive-time", Kind::Duration, "67", NO_EFFECT),
    ("discovery-keepalive-timeout", Kind::Duration, "67", NO_EFFECT),
    ("discovery-key", Kind::Text, "67", NO_EFFECT),
    ("discovery-password", Kind::Text, "67", NO_EFFECT),
    ("discovery-proxy", Kind::Text, "3456", NO_EFFECT),
    ("discovery-request-timeout", Kind::Duration, "67", NO_EFFECT),
    ("discovery-srv", Kind::Text, "34567", REFUSED),
    ("discovery-srv-name", Kind::Text, "4567", NO_EFFECT),
    ("discovery-token", Kind::Text, "67", NO_EFFECT),
    ("discovery-user", Kind::Text, "67", NO_EFFECT),
    ("distributed-tracing-address", Kind::Text, "67", NO_EFFECT),
    ("distributed-tracing-instance-id", Kind::Text, "67", NO_EFFECT),
    ("distributed-tracing-sampling-rate", Kind::Signed, "67", NO_EFFECT),
    ("distributed-tracing-service-name", Kind::Text, "67", NO_EFFECT),
    ("downgrade-check-time", Kind::Duration, "67", UNSUPPORTED),
    ("election-timeout", Kind::Unsigned, "34567", IMPLEMENTED),
    ("enable-distributed-tracing", Kind::Bool, "67", UNSUPPORTED),
    ("enable-grpc-gateway", Kind::Bool, "4567", IMPLEMENTED),
    ("enable-log-rotation", Kind::Bool, "567", UNSUPPORTED),
    ("enable-pprof", Kind::Bool, "34567", UNSUPPORTED),
    ("enable-v2", Kind::Bool, "345", IMPLEMENTED),
    ("experimental-backend-bbolt-freelist-type", Kind::Text, "4", NO_EFFECT),
    ("experimental-bootstrap-defrag-threshold-megabytes", Kind::Unsigned, "56", IMPLEMENTED),
    ("experimental-compact-hash-check-enabled", Kind::Bool, "6", IMPLEMENTED),
    ("experimental-compact-hash-check-time", Kind::Duration, "6", IMPLEMENTED),
    ("experimental-compaction-batch-limit", Kind::Signed, "456", NO_EFFECT),
    ("experimental-compaction-sleep-interval", Kind::Duration, "6", NO_EFFECT),
    ("experimental-corrupt-check-time", Kind::Duration, "3456", IMPLEMENTED),
    ("experimental-distributed-tracing-address", Kind::Text, "56", NO_EFFECT),
    ("experimental-distributed-tracing-instance-id", Kind::Text, "56", NO_EFFECT),
    ("experimental-distributed-tracing-sampling-rate", Kind::Signed, "6", NO_EFFECT),
    ("experimental-distributed-tracing-service-name", Kind::Text, "56", NO_EFFECT),
    ("experimental-downgrade-check-time", Kind::Duration, "56", UNSUPPORTED),
    ("experimental-enable-distributed-tracing", Kind::Bool, "56", UNSUPPORTED),
    ("experimental-enable-lease-checkpoint", Kind::Bool, "456", IMPLEMENTED),
    ("experimental-enable-lease-checkpoint-persist", Kind::Bool, "46", NO_EFFECT),
    ("experimental-enable-v2v3", Kind::Text, "345", UNSUPPORTED),
    ("experimental-initial-corrupt-check", Kind::Bool, "3456", IMPLEMENTED),
    ("experimental-memory-mlock", Kind::Bool, "56", NO_EFFECT),
    ("experimental-peer-skip-client-san-verification", Kind::Bool, "3456", IMPLEMENTED),
    ("experimental-snapshot-catchup-entries", Kind::Unsigned, "6", IMPLEMENTED),
    ("experimental-stop-grpc-service-on-defrag", Kind::Bool, "6", NO_EFFECT),
    ("experimental-txn-mode-write-with-shared-buffer", Kind::Bool, "56", NO_EFFECT),
    ("experimental-warning-apply-duration", Kind::Duration, "456", IMPLEMENTED),
    ("experimental-warning-unary-request-duration", Kind::Duration, "6", IMPLEMENTED),
    ("experimental-watch-progress-notify-interval", Kind::Duration, "456", IMPLEMENTED),
    ("feature-gates", Kind::Gates, "67", IMPLEMENTED),
    ("force-new-cluster", Kind::Bool, "34567", IMPLEMENTED),
    ("grpc-keepalive-interval", Kind::Duration, "34567", NO_EFFECT),
    ("grpc-keepalive-min-time", Kind::Duration, "34567", NO_EFFECT),
    ("grpc-keepalive-timeout", Kind::Duration, "34567", NO_EFFECT),
    ("heartbeat-interval", Kind::Unsigned, "34567", IMPLEMENTED),
    ("host-whitelist", Kind::Text, "4567", IMPLEMENTED),
    ("initial-advertise-peer-urls", Kind::Urls, "34567", IMPLEMENTED),
    ("initial-cluster", Kind::Text, "34567", IMPLEMENTED),
    ("initial-cluster-state", Kind::Choice(&["new", "existing"]), "34567", IMPLEMENTED),
    ("initial-cluster-token", Kind::Text, "34567", IMPLEMENTED),
    ("initial-election-tick-advance", Kind::Bool, "34567", IMPLEMENTED),
    ("key-file", Kind::Text, "34567", IMPLEMENTED),
    ("listen-client-http-urls", Kind::UrlsOrNone, "67", IMPLEMENTED),
    ("listen-client-urls", Kind::Urls, "34567", IMPLEMENTED),
    ("listen-metrics-urls", Kind::UrlsOrNone, "34567", IMPLEMENTED),
    ("listen-peer-urls", Kind::Urls, "34567", IMPLEMENTED),
    ("log-format", Kind::Text, "67", IMPLEMENTED),
    ("log-level", Kind::Text, "4567", IMPLEMENTED),
    ("log-output", Kind::Text, "34", IMPLEMENTED),
    ("log-outputs", Kind::Text, "4567", IMPLEMENTED),
    ("log-package-levels", Kind::Text, "34", IMPLEMENTED),
    ("log-rotation-config-json", Kind::Text, "567", NO_EFFECT),
    ("logger", Kind::Text, "4567", IMPLEMENTED),
    ("max-concurrent-streams", Kind::Streams, "467", NO_EFFECT),
    ("max-learners", Kind::Signed, "67", IMPLEMENTED),
    ("max-request-bytes", Kind::Unsigned, "34567", IMPLEMENTED),
    ("max-snapshots", Kind::Unsigned, "34567", IMPLEMENTED),
    ("max-txn-ops", Kind::Unsigned, "34567", IMPLEMENTED),
    ("max-wals", Kind::Unsigned, "34567", IMPLEMENTED),
    ("memory-mlock", Kind::Bool, "67", NO_EFFECT),
    ("metrics", Kind::Text, "34567", IMPLEMENTED),
    ("name", Kind::Text, "34567", IMPLEMENTED),
    ("peer-auto-tls", Kind::Bool, "34567", IMPLEMENTED),
    ("peer-ca-file", Kind::Text, "3", IMPLEMENTED),
    ("peer-cert-allowed-cn", Kind::Text, "34567", IMPLEMENTED),
    ("peer-cert-allowed-hostname", Kind::Text, "4567", IMPLEMENTED),
    ("peer-cert-file", Kind::Text, "34567", IMPLEMENTED),
    ("peer-client-cert-auth", Kind::Bool, "34567", IMPLEMENTED),
    ("peer-client-cert-file", Kind::Text, "567", IMPLEMENTED),
    ("peer-client-key-file", Kind::Text, "567", IMPLEMENTED),
    ("peer-crl-file", Kind::Text, "34567", REFUSED),
    ("peer-key-file", Kind::Text, "34567", IMPLEMENTED),
    ("peer-skip-client-san-verification", Kind::Bool, "67", IMPLEMENTED),
    ("peer-trusted-ca-file", Kind::Text, "34567", IMPLEMENTED),
    ("pre-vote", Kind::Bool, "4567", IMPLEMENTED),
    ("proxy", Kind::Choice(&["off", "readonly", "on"]), "345", REFUSED),
    ("proxy-dial-timeout", Kind::Unsigned, "345", NO_EFFECT),
    ("proxy-failure-wait", Kind::Unsigned, "345", NO_EFFECT),
    ("proxy-read-timeout", Kind::Unsigned, "345", NO_EFFECT),
    ("proxy-refresh-interval", Kind::Unsigned, "345", NO_EFFECT),
    ("proxy-write-timeout", Kind::Unsigned, "345", NO_EFFECT),
    ("quota-backend-bytes", Kind::Signed, "34567", IMPLEMENTED),
    ("raft-read-timeout", Kind::Duration, "567", UNSUPPORTED),
    ("raft-write-timeout", Kind::Duration, "567", UNSUPPORTED),
    ("self-signed-cert-validity", Kind::Unsigned, "567", IMPLEMENTED),
    ("snapshot-catchup-entries", Kind::Unsigned, "67", IMPLEMENTED),
    ("snapshot-count", Kind::Unsigned, "34567", IMPLEMENTED),
    ("socket-reuse-address", Kind::Bool, "567", NO_EFFECT),
    ("socket-reuse-port", Kind::Bool, "567", UNSUPPORTED),
    ("strict-reconfig-check", Kind::Bool, "34567", IMPLEMENTED),
    ("tls-max-version", Kind::Text, "67", IMPLEMENTED),
    ("tls-min-version", Kind::Text, "67", IMPLEMENTED),
    ("trusted-ca-file", Kind::Text, "34567", IMPLEMENTED),
    ("unsafe-no-fsync", Kind::Bool, "4567", UNSUPPORTED),
    ("v2-deprecation", Kind::V2Deprecation, "567", UNSUPPORTED),
    ("version", Kind::Bool, "34567", IMPLEMENTED),
    ("wal-dir", Kind::Text, "34567", IMPLEMENTED),
    ("warning-apply-duration", Kind::Duration, "67", IMPLEMENTED),
    ("warning-unary-request-duration", Kind::Duration, "67", IMPLEMENTED),
    ("watch-progress-notify-interval", Kind::Duration, "67", IMPLEMENTED),
];

#[cfg(test)]
mod tests {

    use super::*;
    use crate::log::StartupNote;
    use crate::{EtcdFlags, FlagError};

    /// A value of the flag that differs from its default, and the flags that it needs.
    fn sample_value(flag: Flag) -> (&'static str, &'static str) {
        let name = flag.name.trim_start_matches("experimental-");
        let value = match (name, flag.kind) {
            ("auto-compaction-mode", _) => return ("revision", "--auto-compaction-retention=1"),
            ("compact-hash-check-time", _) if flag.name == name => {
                return ("7s", "--feature-gates=CompactHashCheck=true");
            }
            ("compact-hash-check-time", _) => {
                return ("7s", "--experimental-compact-hash-check-enabled");
            }
            ("enable-lease-checkpoint-persist", _) => {
                return ("true", "--experimental-enable-lease-checkpoint");
            }
            ("listen-client-urls", _) => {
                return ("http://127.0.0.1:7", "--advertise-client-urls=http://a:1");
            }
            (
                "enable-grpc-gateway" | "initial-election-tick-advance" | "strict-reconfig-check",
                _,
            ) => "false",
            ("auto-compaction-retention" | "self-signed-cert-validity", _) => "7",
            ("election-timeout", _) => "2000",
            ("initial-cluster", _) => "a=http://a:1",
            ("log-format", _) => "console",
            ("log-level", _) => "warn",
            ("log-output" | "log-outputs", _) => "stdout",
            ("log-package-levels", _) => "raft=ERROR",
            ("metrics", _) => "extensive",
            ("tls-min-version" | "tls-max-version", _) => "TLS1.3",
            (_, Kind::Bool) => "true",
            (_, Kind::Unsigned | Kind::Signed | Kind::Streams) => "77",
            (_, Kind::Duration) => "7s",
            (_, Kind::Urls | Kind::UrlsOrNone | Kind::Cors) => "http://127.0.0.1:7",
            (_, Kind::Choice(words)) => words[1],
            (_, Kind::Gates) => "InitialCorruptCheck=true",
            (_, Kind::V2Deprecation) => "gone",
            (_, Kind::Text) => "x",
        };
        (value, "")
    }

    #[test]
    fn every_flag_has_the_effect_in_the_table_and_the_manual_explains_it() {
        let manual = include_str!("../../../../docs/etcd-server.md");
        let section = |title: &str| {
            let (_, rest) = manual.split_once(title).expect("a section");
            rest.split("\n#").next().unwrap_or_default()
        };
        let patched = ["3.4.45", "3.5.37"].map(|name| Release::parse(name).expect("a release"));
        for release in Profile::ALL.map(Profile::release).into_iter().chain(patched) {
            let parse = |line: &str| {
                let words: Vec<String> = line.split_whitespace().map(String::from).collect();
                EtcdFlags::parse_for_release(release, crate::Host::Simulated, &words, &[], &|_| {
                    Err("unreadable".into())
                })
                // `settings` lists every flag that was given, whether or not it has an effect.
                .map(|flags| EtcdFlags { settings: Vec::new(), ..flags })
            };
            for flag in all_flags().filter(|flag| flag.is_in_release(release)) {
                let name = flag.name;
                let (value, others) = sample_value(flag);
                let value = match (name, release.profile) {
                    ("enable-v2", Profile::V3_3) => "false",
                    ("logger", Profile::V3_4) => "zap",
                    _ => value,
                };
                let without = parse(others);
                let with = parse(&format!("{others} --{name}={value}"));
                let note = StartupNote::Unsupported(vec![format!("--{name}")]);
                let (holds, title) = match flag.effect {
                    // Both of these end the program, and `--logger` has only one value since 3.5.
                    Effect::Implemented if ["version", "config-file", "logger"].contains(&name) => {
                        (with != without, None)
                    }
                    Effect::Implemented => (with.is_ok() && with != without, None),
                    Effect::Ignored => (with == without, Some("### Flags without effect")),
                    Effect::Unsupported => {
                        let is_reported = with.as_ref().is_ok_and(|it| it.notes.contains(&note));
                        (is_reported, Some("### Flags that are not in this lab"))
                    }
                    Effect::Refused => (
                        with == Err(FlagError::Unsupported(format!("--{name}"))),
                        Some("### Flags that are not in this lab"),
                    ),
                };
                assert!(holds, "--{name} in {release} is not {:?}: {with:?}", flag.effect);
                let listed = format!("`--{}`", name.trim_start_matches("experimental-"));
                assert!(title.is_none_or(|title| section(title).contains(&listed)), "{listed}");
            }
        }
    }

    /// That table is itself compared with the real programs.
    #[test]
    fn each_release_has_the_flags_that_the_table_of_flags_gives_it() {
        use etcdctl::outline::{Api, completion_context};
        use flag_table::Program;

        for profile in Profile::ALL {
            let listed = |program| {
                let mut flags = flag_table::parse(flag_table::TEXT, program);
                flags.retain(|it| it.releases().iter().any(|it| it == profile.minor_version()));
                let mut names = Vec::from_iter(flags.iter().map(|it| it.name));
                names.sort_unstable();
                names
            };
            let own = all_flags().filter(|flag| flag.is_in_release(profile.release()));
            assert_eq!(Vec::from_iter(own.map(|it| it.name)), listed(Program::Etcd), "{profile:?}");

            let globals = completion_context(profile, Api::V3, &[]).expect("the root").flags;
            let mut own =
                Vec::from_iter(globals.iter().map(|it| it.name).filter(|it| *it != "help"));
            own.sort_unstable();
            assert_eq!(own, listed(Program::Etcdctl), "{profile:?}");
        }
    }
}
