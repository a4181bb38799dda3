//! The members' metrics over time and the state of etcd's alerts, for the Metrics view.

use serde::{Deserialize, Serialize};

/// The window of the charts' percentile and rate, in seconds.
pub const CHART_WINDOW_S: u64 = 10;

/// How far back the charts reach. As a query, it is answered with [`Metrics`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum TimeRange {
    #[default]
    FiveMinutes,
    HalfHour,
    FourHours,
}

impl TimeRange {
    pub const ALL: [TimeRange; 3] =
        [TimeRange::FiveMinutes, TimeRange::HalfHour, TimeRange::FourHours];

    pub fn seconds(self) -> u64 {
        [300, 1_800, 14_400][self as usize]
    }

    /// The seconds that one [`Sample`] covers.
    pub fn step_s(self) -> u64 {
        [1, 6, 60][self as usize]
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metrics {
    /// The second of the newest scrape.
    pub end_s: u64,
    pub range: TimeRange,
    /// In order of first appearance.
    pub members: Vec<Series>,
    /// The pending and firing alerts.
    pub alerts: Vec<Alert>,
    /// Whether a member exports `grpc_server_handling_seconds`, the input of
    /// [`AlertRule::SlowRequests`].
    pub has_handling_times: bool,
}

impl Metrics {
    /// The last second that a sample covers, given the number of newer samples in its series.
    pub fn sample_end_s(&self, newer: usize) -> u64 {
        let step_s = self.range.step_s();
        let step = (self.end_s / step_s).saturating_sub(newer as u64);
        self.end_s.min((step + 1) * step_s - 1)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Series {
    pub name: String,
    /// One for each step, oldest first. The last one covers [`Metrics::end_s`].
    pub samples: Vec<Sample>,
    /// The newest scrape alone.
    pub latest: Sample,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Sample {
    /// The member is not scraped, because it was removed from its cluster.
    #[default]
    Absent,
    /// A scrape failed: the process had ended or was paused.
    Down,
    Up(Point),
}

impl Sample {
    pub fn point(&self) -> Option<&Point> {
        match self {
            Sample::Up(point) => Some(point),
            Sample::Absent | Sample::Down => None,
        }
    }
}

/// The values of a scrape. For several scrapes, it has the last values, except that a lost leader
/// and the peaks of latency and pending proposals are kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Point {
    pub has_leader: bool,
    pub is_leader: bool,
    pub leader_changes: u64,
    /// Over [`CHART_WINDOW_S`]. `None` without an fsync in that time.
    pub fsync_p99_us: Option<u32>,
    pub db_bytes: u64,
    pub db_in_use_bytes: u64,
    /// 0 if the quota is disabled.
    pub quota_bytes: u64,
    pub proposals_committed: u64,
    pub proposals_pending: u64,
    pub proposals_failed: u64,
}

/// An alerting rule of etcd's `contrib/mixin`, in its order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AlertRule {
    MembersDown,
    InsufficientMembers,
    NoLeader,
    LeaderChanges,
    FailedRequests,
    FailedRequestsCritical,
    SlowRequests,
    SlowPeers,
    FailedProposals,
    SlowFsync,
    SlowFsyncCritical,
    SlowCommits,
    QuotaLowSpace,
    DatabaseGrowth,
    Fragmentation,
}

/// The parameters of an [`AlertRule`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RuleDefinition {
    pub name: &'static str,
    pub is_critical: bool,
    /// In the unit of [`Alert::value`].
    pub threshold: u64,
    /// The range of its rate, percentile or prediction. 0 if it reads only the newest scrape.
    pub window_s: u64,
    /// How long its condition must hold before it fires.
    pub for_s: u64,
}

impl AlertRule {
    pub const ALL: [AlertRule; 15] = [
        AlertRule::MembersDown,
        AlertRule::InsufficientMembers,
        AlertRule::NoLeader,
        AlertRule::LeaderChanges,
        AlertRule::FailedRequests,
        AlertRule::FailedRequestsCritical,
        AlertRule::SlowRequests,
        AlertRule::SlowPeers,
        AlertRule::FailedProposals,
        AlertRule::SlowFsync,
        AlertRule::SlowFsyncCritical,
        AlertRule::SlowCommits,
        AlertRule::QuotaLowSpace,
        AlertRule::DatabaseGrowth,
        AlertRule::Fragmentation,
    ];

    pub fn definition(self) -> RuleDefinition {
        let (name, is_critical, threshold, window_minutes, for_minutes) = match self {
            AlertRule::MembersDown => ("etcdMembersDown", false, 0, 2, 20),
            AlertRule::InsufficientMembers => ("etcdInsufficientMembers", true, 0, 0, 3),
            AlertRule::NoLeader => ("etcdNoLeader", true, 0, 0, 1),
            AlertRule::LeaderChanges => ("etcdHighNumberOfLeaderChanges", false, 4, 15, 5),
            AlertRule::FailedRequests => ("etcdHighNumberOfFailedGRPCRequests", false, 1, 5, 10),
            AlertRule::FailedRequestsCritical => {
                ("etcdHighNumberOfFailedGRPCRequests", true, 5, 5, 5)
            }
            AlertRule::SlowRequests => ("etcdGRPCRequestsSlow", true, 150_000, 5, 10),
            AlertRule::SlowPeers => ("etcdMemberCommunicationSlow", false, 150_000, 5, 10),
            AlertRule::FailedProposals => ("etcdHighNumberOfFailedProposals", false, 5, 15, 15),
            AlertRule::SlowFsync => ("etcdHighFsyncDurations", false, 500_000, 5, 10),
            AlertRule::SlowFsyncCritical => ("etcdHighFsyncDurations", true, 1_000_000, 5, 10),
            AlertRule::SlowCommits => ("etcdHighCommitDurations", false, 250_000, 5, 10),
            AlertRule::QuotaLowSpace => ("etcdDatabaseQuotaLowSpace", true, 95, 5, 10),
            AlertRule::DatabaseGrowth => ("etcdExcessiveDatabaseGrowth", false, 0, 240, 10),
            AlertRule::Fragmentation => ("etcdDatabaseHighFragmentationRatio", false, 50, 0, 10),
        };
        let window_s = window_minutes * 60;
        let for_s = for_minutes * 60;
        RuleDefinition { name, is_critical, threshold, window_s, for_s }
    }

    /// Whether it has one alert for the whole cluster, instead of one for each member.
    pub fn is_cluster_wide(self) -> bool {
        matches!(
            self,
            AlertRule::MembersDown | AlertRule::InsufficientMembers | AlertRule::LeaderChanges
        )
    }
}

/// An alert whose condition holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alert {
    pub rule: AlertRule,
    /// Its member. For a rule about the cluster, the members that are down, if it counts them.
    pub members: Vec<String>,
    /// The gRPC method or the peer, for rules that have an alert for each.
    pub label: String,
    /// Microseconds, per cent, bytes, a count or a rate per second, depending on the rule.
    pub value: u64,
    /// The second since which the condition has held.
    pub since_s: u64,
}

impl Alert {
    pub fn is_firing(&self, now_s: u64) -> bool {
        now_s >= self.since_s + self.rule.definition().for_s
    }
}
