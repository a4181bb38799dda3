//! The flags that have an effect only on real sockets and files.

use crate::raw_flags::RawFlags;
use crate::system::Host;
use crate::values::{parse_duration_us, parse_integer};

/// The native server obeys these, whatever `table` says for the simulation.
pub(crate) const FLAGS: [&str; 8] = [
    "bcrypt-cost",
    "client-crl-file",
    "grpc-keepalive-interval",
    "grpc-keepalive-min-time",
    "grpc-keepalive-timeout",
    "max-concurrent-streams",
    "peer-crl-file",
    "unsafe-no-fsync",
];

/// Their values; the defaults in the simulation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NativeFlags {
    pub unsafe_no_fsync: bool,
    /// Without the flag the cost stays at the minimum, because hashing blocks the member.
    pub bcrypt_cost: Option<u32>,
    /// The time after which the server pings a silent client; 0 is never.
    pub keepalive_interval_us: u64,
    pub keepalive_timeout_us: u64,
    /// The least time between a client's pings; 0 is gRPC's own default.
    pub keepalive_min_time_us: u64,
    pub max_concurrent_streams: u32,
    /// Empty for none.
    pub client_crl_file: String,
    pub peer_crl_file: String,
}

impl NativeFlags {
    pub(crate) fn from_raw(given: &RawFlags) -> NativeFlags {
        let simulated = RawFlags::default();
        let given = if given.host == Host::Native { given } else { &simulated };
        let duration = |name: &str, default_us: u64| {
            given.text(name).and_then(parse_duration_us).map_or(default_us, |us| us.max(0) as u64)
        };
        let streams = given.text("max-concurrent-streams").and_then(parse_integer);
        let text = |name: &str| given.text(name).unwrap_or_default().to_string();
        NativeFlags {
            unsafe_no_fsync: given.is_on("unsafe-no-fsync"),
            // etcd replaces a cost that bcrypt does not have with its default.
            bcrypt_cost: given.text("bcrypt-cost").and_then(parse_integer).map(|cost| {
                u32::try_from(cost).ok().filter(|cost| (4..=31).contains(cost)).unwrap_or(10)
            }),
            keepalive_interval_us: duration("grpc-keepalive-interval", 7_200_000_000),
            keepalive_timeout_us: duration("grpc-keepalive-timeout", 20_000_000),
            keepalive_min_time_us: duration("grpc-keepalive-min-time", 5_000_000),
            max_concurrent_streams: streams
                .and_then(|streams| u32::try_from(streams).ok())
                .filter(|streams| *streams > 0)
                .unwrap_or(u32::MAX),
            client_crl_file: text("client-crl-file"),
            peer_crl_file: text("peer-crl-file"),
        }
    }
}
