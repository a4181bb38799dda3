//! The settings that all connections share, and the flags that they come from.

use std::time::Duration;

use etcdmain::EtcdFlags;
use proto::Profile;

#[derive(Clone, Debug)]
pub struct Limits {
    /// `--max-request-bytes`.
    pub request_bytes_max: usize,
    /// `--max-concurrent-streams`.
    pub streams_max: u32,
    /// `--grpc-keepalive-interval` and `--grpc-keepalive-timeout`.
    pub keepalive: Option<(Duration, Duration)>,
    /// `--grpc-keepalive-min-time`.
    pub ping_interval_min: Duration,
    /// etcd links the codec since 3.5, through OpenTelemetry.
    pub accepts_gzip: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            request_bytes_max: member::MemberConfig::default().max_request_bytes as usize,
            streams_max: u32::MAX,
            keepalive: None,
            ping_interval_min: Duration::from_secs(5),
            accepts_gzip: true,
        }
    }
}

impl Limits {
    /// The limits of an etcd of this release with these flags. Flags that were parsed for
    /// [`etcdmain::Host::Simulated`] have the default keep-alive and stream limits.
    pub fn from_flags(flags: &EtcdFlags, profile: Profile) -> Limits {
        const GRPC_PING_INTERVAL_MIN: Duration = Duration::from_secs(300);
        let native = &flags.native;
        let if_set = |us| (us > 0).then(|| Duration::from_micros(us));
        Limits {
            request_bytes_max: usize::try_from(flags.max_request_bytes).unwrap_or(usize::MAX),
            streams_max: native.max_concurrent_streams,
            keepalive: if_set(native.keepalive_interval_us)
                .zip(if_set(native.keepalive_timeout_us)),
            ping_interval_min: if_set(native.keepalive_min_time_us)
                .unwrap_or(GRPC_PING_INTERVAL_MIN),
            accepts_gzip: profile >= Profile::V3_5,
        }
    }
}
