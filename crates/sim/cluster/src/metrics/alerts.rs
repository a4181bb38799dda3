//! The conditions of the alerts in etcd's `contrib/mixin/alerts/alerts.libsonnet`.
//!
//! All members form one Prometheus job. Unlike PromQL, a rate is not extrapolated to the ends of its
//! window.

use member::CounterId;
use timeline::metrics::{Alert, AlertRule};

use super::target::{Increase, Target};

/// Fragmentation is ignored while no more than this is in use.
const FRAGMENTATION_BYTES_MIN: u64 = 100 << 20;

/// The alerts whose conditions hold, as if they had all begun now.
pub(super) fn evaluate(targets: &[Target], leader_changes: u64, now_s: u64) -> Vec<Alert> {
    let scraped = || targets.iter().filter(|target| target.is_scraped());
    let mut alerts = Vec::new();
    for rule in AlertRule::ALL {
        let mut raise = |members: Vec<String>, label: String, value: u64| {
            alerts.push(Alert { rule, members, label, value, since_s: now_s });
        };
        match rule {
            AlertRule::MembersDown => {
                let down = scraped().filter(|it| !it.is_up() || is_unreachable(it, targets, now_s));
                let down = target_names(down);
                let count = down.len() as u64;
                if count > 0 {
                    raise(down, String::new(), count);
                }
            }
            AlertRule::InsufficientMembers => {
                let up = scraped().filter(|it| it.is_up()).count();
                let all = scraped().count();
                if all > 0 && 2 * up <= all {
                    raise(
                        target_names(scraped().filter(|it| !it.is_up())),
                        String::new(),
                        up as u64,
                    );
                }
            }
            AlertRule::LeaderChanges if leader_changes >= rule.definition().threshold => {
                raise(Vec::new(), String::new(), leader_changes);
            }
            AlertRule::LeaderChanges => {}
            AlertRule::NoLeader
            | AlertRule::QuotaLowSpace
            | AlertRule::DatabaseGrowth
            | AlertRule::Fragmentation => {
                for target in scraped() {
                    if let Some(value) = check_gauges(rule, target, now_s) {
                        raise(vec![target.name.clone()], String::new(), value);
                    }
                }
            }
            _ => {
                for target in scraped() {
                    for increase in target.increases(now_s, rule.definition().window_s) {
                        if let Some(value) = check_counter(rule, &increase) {
                            raise(
                                vec![target.name.clone()],
                                counter_label(increase.id, targets),
                                value,
                            );
                        }
                    }
                }
            }
        }
    }
    alerts
}

/// Gives each alert that was already active its earlier start.
pub(super) fn preserve_start_times(alerts: &mut [Alert], previous: &[Alert]) {
    for alert in alerts {
        let is_same = |other: &&Alert| {
            let is_same_member = alert.rule.is_cluster_wide() || other.members == alert.members;
            other.rule == alert.rule && is_same_member && other.label == alert.label
        };
        alert.since_s = previous.iter().find(is_same).map_or(alert.since_s, |it| it.since_s);
    }
}

fn target_names<'t>(targets: impl Iterator<Item = &'t Target>) -> Vec<String> {
    targets.map(|target| target.name.clone()).collect()
}

/// Whether the peers' sends to this member fail more than 0.01 times a second.
fn is_unreachable(member: &Target, targets: &[Target], now_s: u64) -> bool {
    let window_s = AlertRule::MembersDown.definition().window_s;
    let id = CounterId::SendFailures { to: member.member_id() };
    let senders = targets.iter().filter(|target| target.is_scraped());
    let increases = senders.flat_map(|target| target.increases(now_s, window_s));
    let failures: u64 = increases.filter(|it| *it.id == id).map(|it| it.value(0)).sum();
    failures * 100 > window_s
}

/// The alert's value, if the member's gauges meet the rule's condition.
fn check_gauges(rule: AlertRule, target: &Target, now_s: u64) -> Option<u64> {
    let definition = rule.definition();
    let sample = target.last_sample();
    let size = sample.db_bytes;
    let in_use = sample.db_in_use_bytes;
    let quota = sample.quota_bytes;
    match rule {
        // `last_over_time` keeps this alert active while the member restarts.
        AlertRule::QuotaLowSpace if quota > 0 && target.age_s(now_s) < definition.window_s => {
            (size * 100 > quota.saturating_mul(definition.threshold)).then(|| size * 100 / quota)
        }
        _ if !target.is_up() => None,
        AlertRule::NoLeader => (!sample.has_leader).then_some(0),
        AlertRule::DatabaseGrowth if quota > 0 => {
            target.predicted_db_bytes(now_s, definition.window_s).filter(|bytes| *bytes > quota)
        }
        AlertRule::Fragmentation if in_use > FRAGMENTATION_BYTES_MIN => {
            (in_use * 100 < size * definition.threshold).then(|| in_use * 100 / size)
        }
        _ => None,
    }
}

/// The alert's value, if the rule reads this counter and its increase meets the condition.
fn check_counter(rule: AlertRule, increase: &Increase<'_>) -> Option<u64> {
    let definition = rule.definition();
    match (rule, increase.id) {
        (
            AlertRule::FailedRequests | AlertRule::FailedRequestsCritical,
            CounterId::Handled { .. },
        ) => {
            let all = increase.value(0);
            let failed = increase.value(1);
            (failed * 100 > all * definition.threshold).then(|| failed * 100 / all)
        }
        (AlertRule::FailedProposals, CounterId::ProposalsFailed) => {
            let failed = increase.value(0);
            let window_s = definition.window_s;
            (failed > definition.threshold * window_s).then(|| failed / window_s)
        }
        (AlertRule::SlowRequests, CounterId::Handling { method }) if method == "Defragment" => None,
        (AlertRule::SlowRequests, CounterId::Handling { .. })
        | (AlertRule::SlowPeers, CounterId::RoundTrips { .. })
        | (AlertRule::SlowFsync | AlertRule::SlowFsyncCritical, CounterId::WalFsync)
        | (AlertRule::SlowCommits, CounterId::BackendCommit) => {
            increase.p99_us().filter(|p99_us| *p99_us > definition.threshold)
        }
        _ => None,
    }
}

/// A counter's method or peer.
fn counter_label(id: &CounterId, targets: &[Target]) -> String {
    match id {
        CounterId::Handled { method } | CounterId::Handling { method } => method.clone(),
        CounterId::RoundTrips { to } | CounterId::SendFailures { to } => {
            let peer = targets.iter().find(|target| target.member_id() == *to);
            peer.map_or_else(|| format!("{to:x}"), |peer| peer.name.clone())
        }
        CounterId::ProposalsFailed | CounterId::WalFsync | CounterId::BackendCommit => {
            String::new()
        }
    }
}
