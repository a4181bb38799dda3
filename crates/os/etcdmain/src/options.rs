//! The flags and feature gates that become a member's [`ServerOptions`].
//!
//! Many were `--experimental-` flags up to 3.5. 3.6 accepts both spellings but not together, and
//! 3.7 only the new one.

use member::ServerOptions;
use proto::Profile;

use super::raw_flags::RawFlags;
use super::table;
use super::values::{parse_duration_us, parse_feature_gates, parse_integer};

/// An alpha feature gate and the flag that it replaces.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Feature {
    pub(crate) name: &'static str,
    pub(crate) flag: &'static str,
}

pub(crate) const LEASE_CHECKPOINT: Feature =
    Feature { name: "LeaseCheckpoint", flag: "experimental-enable-lease-checkpoint" };
const CHECKPOINT_PERSIST: Feature = Feature {
    name: "LeaseCheckpointPersist",
    flag: "experimental-enable-lease-checkpoint-persist",
};
const INITIAL_CHECK: Feature =
    Feature { name: "InitialCorruptCheck", flag: "experimental-initial-corrupt-check" };
const COMPACT_CHECK: Feature =
    Feature { name: "CompactHashCheck", flag: "experimental-compact-hash-check-enabled" };

/// The default of `--compact-hash-check-time`.
const COMPACT_HASH_CHECK_US: u64 = 60_000_000;

fn feature_gate_value(profile: Profile, given: &RawFlags, wanted: &str) -> Option<bool> {
    let gates =
        parse_feature_gates(profile, given.text("feature-gates").unwrap_or_default()).ok()?;
    gates.into_iter().rfind(|(name, _)| *name == wanted).map(|(_, on)| on)
}

pub(crate) fn is_enabled(profile: Profile, given: &RawFlags, feature: Feature) -> bool {
    let Feature { name, flag } = feature;
    let all = feature_gate_value(profile, given, "AllAlpha").unwrap_or(false);
    feature_gate_value(profile, given, name).unwrap_or_else(|| given.bool(flag, all))
}

/// Returns etcd's error for flags that contradict each other.
pub(crate) fn check_conflicts(profile: Profile, given: &RawFlags) -> Result<(), String> {
    for feature @ Feature { name, flag } in
        [LEASE_CHECKPOINT, CHECKPOINT_PERSIST, INITIAL_CHECK, COMPACT_CHECK]
    {
        if given.has(flag) && feature_gate_value(profile, given, name).is_some() {
            let gate = format!("--feature-gates={name}={}", is_enabled(profile, given, feature));
            return Err(format!(
                "cannot specify both flags: --{flag}={} and {gate} at the same time, please just use {gate}",
                given.is_on(flag)
            ));
        }
    }
    for old in table::all_flags().map(|flag| flag.name).filter(|name| given.has(name)) {
        if let Some(new) = old.strip_prefix("experimental-").filter(|new| given.has(new)) {
            return Err(format!(
                "cannot set --{old} and --{new} at the same time, please use --{new} only"
            ));
        }
    }
    if is_enabled(profile, given, CHECKPOINT_PERSIST)
        && !is_enabled(profile, given, LEASE_CHECKPOINT)
    {
        let Feature { name: persist_gate, flag: persist_flag } = CHECKPOINT_PERSIST;
        let Feature { name: gate, flag } = LEASE_CHECKPOINT;
        return Err(if profile >= Profile::V3_6 {
            format!("enabling feature gate {persist_gate} requires enabling feature gate {gate}")
        } else {
            format!("setting {persist_flag} requires {flag}")
        });
    }
    match given.stable_or_experimental("compact-hash-check-time").and_then(parse_duration_us) {
        Some(us @ ..=0) => {
            let time = golang::duration::format_ns(us * 1_000);
            Err(format!("--compact-hash-check-time must be >0 (set to {time})"))
        }
        _ => Ok(()),
    }
}

pub(crate) fn build_server_options(profile: Profile, given: &RawFlags) -> ServerOptions {
    let defaults = ServerOptions::default();
    let duration = |name: &str, default_us: u64| {
        let ns = given
            .stable_or_experimental(name)
            .and_then(|text| golang::duration::parse_ns(text).ok());
        ns.filter(|ns| *ns > 0).map_or(default_us, |ns| ns.unsigned_abs() / 1_000)
    };
    let number = |name: &str, default: u32| {
        let number = given.stable_or_experimental(name).and_then(parse_integer);
        number.map_or(default, |number| u32::try_from(number).unwrap_or(u32::MAX))
    };
    ServerOptions {
        logs: true,
        initial_corrupt_check: is_enabled(profile, given, INITIAL_CHECK),
        corrupt_check_us: duration("corrupt-check-time", 0),
        compact_hash_check_us: if is_enabled(profile, given, COMPACT_CHECK) {
            duration("compact-hash-check-time", COMPACT_HASH_CHECK_US)
        } else {
            0
        },
        warning_apply_us: duration("warning-apply-duration", defaults.warning_apply_us),
        warning_unary_request_us: duration(
            "warning-unary-request-duration",
            defaults.warning_unary_request_us,
        ),
        max_snapshots: number("max-snapshots", defaults.max_snapshots),
        max_wals: number("max-wals", defaults.max_wals),
        bootstrap_defrag_bytes: u64::from(number("bootstrap-defrag-threshold-megabytes", 0)) << 20,
        extensive_metrics: given.text("metrics") == Some("extensive"),
        cors: given.list("cors"),
        host_whitelist: given.list("host-whitelist"),
        ..defaults
    }
}
