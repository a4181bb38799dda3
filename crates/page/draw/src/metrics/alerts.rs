//! The list of alerts: a row for each rule, with its state and what it means.

use timeline::metrics::{Alert, AlertRule, Metrics};

use crate::wording;
use primitives::{Language, texts};

/// In descending order of urgency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    Firing,
    /// The condition holds, but not yet for the rule's `for` duration.
    Pending,
    Inactive,
    /// No member exports the rule's metric.
    NotEvaluated,
}

impl State {
    pub fn as_str(self) -> &'static str {
        ["firing", "pending", "inactive", "not-evaluated"][self as usize]
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub rule: AlertRule,
    pub state: State,
    /// The state in words. A pending alert also has its progress.
    pub status: String,
    /// The members that it is about.
    pub members: Vec<String>,
    /// The highest measured value, or the reason why a running member counts as down.
    pub values: String,
    pub meaning: String,
    /// The severity and the `for` duration.
    pub terms: String,
    /// Whether the critical rule of the same name is at least as urgent for the same members.
    pub is_inhibited: bool,
}

/// A row for each rule, the most urgent first.
pub fn rows(metrics: &Metrics, language: &Language) -> Vec<Row> {
    let mut all: Vec<Row> =
        AlertRule::ALL.into_iter().map(|rule| row(rule, metrics, language)).collect();
    // A critical rule follows the warning of the same name.
    for at in 1..all.len() {
        let [warning, critical] = [&all[at - 1], &all[at]];
        all[at - 1].is_inhibited = warning.rule.definition().name
            == critical.rule.definition().name
            && critical.state <= warning.state
            && critical.members == warning.members;
    }
    all.sort_by_key(|row| {
        (row.state, row.state < State::Inactive && !row.rule.definition().is_critical)
    });
    all
}

/// The numbers of firing and pending alerts in words, and the most urgent state.
pub fn summary(rows: &[Row], language: &Language) -> (State, String) {
    let count = |state| rows.iter().filter(|it| it.state == state && !it.is_inhibited).count();
    match (count(State::Firing), count(State::Pending)) {
        (0, 0) => (State::Inactive, language.say("none active").into()),
        (0, pending) => (State::Pending, language.fill("{0} pending", &[&pending])),
        (firing, 0) => (State::Firing, language.fill("{0} firing", &[&firing])),
        (firing, pending) => {
            (State::Firing, language.fill("{0} firing, {1} pending", &[&firing, &pending]))
        }
    }
}

fn row(rule: AlertRule, metrics: &Metrics, language: &Language) -> Row {
    let definition = rule.definition();
    let alerts: Vec<&Alert> = metrics.alerts.iter().filter(|alert| alert.rule == rule).collect();
    let (state, status) = match alerts.iter().min_by_key(|alert| alert.since_s) {
        Some(oldest) if oldest.is_firing(metrics.end_s) => {
            (State::Firing, language.say("firing").into())
        }
        Some(oldest) => {
            let [held, needed] =
                [metrics.end_s - oldest.since_s, definition.for_s].map(wording::format_minutes);
            (State::Pending, language.fill("pending {0}/{1}", &[&held, &needed]))
        }
        None if rule == AlertRule::SlowRequests && !metrics.has_handling_times => {
            (State::NotEvaluated, language.say("not evaluated").into())
        }
        None => (State::Inactive, language.say("inactive").into()),
    };
    // A firing row does not name the members for which the alert is still pending.
    let shown = alerts.iter().filter(|it| it.is_firing(metrics.end_s) == (state == State::Firing));
    let mut members: Vec<String> = shown.clone().flat_map(|it| it.members.clone()).collect();
    members.dedup();
    let values =
        shown.max_by_key(|it| it.value).map(|it| format_value(it, language)).unwrap_or_default();
    let is_up = |name: &String| {
        metrics.members.iter().any(|it| it.name == *name && it.latest.point().is_some())
    };
    let values = match rule {
        AlertRule::MembersDown if members.iter().any(is_up) => language.say("failed sends").into(),
        _ => values,
    };
    let meaning = match state {
        State::NotEvaluated => language.say("Its metric, grpc_server_handling_seconds, exists only on members started with --metrics=extensive."),
        _ => language.say(rule_explanation(rule)),
    };
    let minutes = definition.for_s / 60;
    let terms = if definition.is_critical {
        language.fill("Critical after {0} min", &[&minutes])
    } else {
        language.fill("Warning after {0} min", &[&minutes])
    };
    Row {
        rule,
        state,
        status,
        members,
        values,
        meaning: meaning.into(),
        terms,
        is_inhibited: false,
    }
}

fn format_value(alert: &Alert, language: &Language) -> String {
    let Alert { value, label, .. } = alert;
    match alert.rule {
        AlertRule::MembersDown | AlertRule::NoLeader => String::new(),
        AlertRule::InsufficientMembers => language.fill("{0} up", &[value]),
        AlertRule::LeaderChanges => language.fill("{0} changes", &[value]),
        AlertRule::FailedRequests | AlertRule::FailedRequestsCritical => {
            language.fill("{0}% of {1} calls", &[value, label])
        }
        AlertRule::SlowRequests => {
            language.fill("{0} for {1}", &[&wording::format_duration(*value), label])
        }
        AlertRule::SlowPeers => {
            language.fill("{0} to {1}", &[&wording::format_duration(*value), label])
        }
        AlertRule::FailedProposals => format!("{value}/s"),
        AlertRule::SlowFsync | AlertRule::SlowFsyncCritical | AlertRule::SlowCommits => {
            wording::format_duration(*value)
        }
        AlertRule::QuotaLowSpace | AlertRule::Fragmentation => format!("{value}%"),
        AlertRule::DatabaseGrowth => {
            language.fill("{0} predicted", &[&wording::format_bytes(*value)])
        }
    }
}

fn rule_explanation(rule: AlertRule) -> &'static str {
    texts(match rule {
        AlertRule::MembersDown => {
            "A member does not answer scrapes, or its peers failed to send to it in the last 2 minutes."
        }
        AlertRule::InsufficientMembers => {
            "Too few members are up to form a quorum, so no write can commit."
        }
        AlertRule::NoLeader => {
            "The member knows no leader, so it cannot serve writes or linearizable reads."
        }
        AlertRule::LeaderChanges => {
            "The leader changed at least 4 times in 15 minutes, and each election interrupts writes."
        }
        AlertRule::FailedRequests => {
            "More than 1% of one gRPC method's calls ended in a server error in the last 5 minutes."
        }
        AlertRule::FailedRequestsCritical => {
            "More than 5% of one gRPC method's calls ended in a server error in the last 5 minutes."
        }
        AlertRule::SlowRequests => {
            "The p99 latency of a unary gRPC method over 5 minutes is above 150 ms."
        }
        AlertRule::SlowPeers => {
            "The p99 round trip to a peer over 5 minutes is above 150 ms, which delays commits."
        }
        AlertRule::FailedProposals => {
            "More than 5 proposals per second failed over 15 minutes, usually for lack of a quorum."
        }
        AlertRule::SlowFsync => {
            "The p99 WAL fsync over 5 minutes is above 500 ms: the disk delays the member's writes."
        }
        AlertRule::SlowFsyncCritical => {
            "The p99 WAL fsync over 5 minutes is above 1 s, as long as the default election timeout."
        }
        AlertRule::SlowCommits => {
            "The p99 commit to the database file over 5 minutes is above 250 ms: the disk is slow."
        }
        AlertRule::QuotaLowSpace => {
            "The database file is above 95% of its quota, at which etcd rejects writes."
        }
        AlertRule::DatabaseGrowth => {
            "At its trend over the last 4 hours, the database exceeds its quota within 4 hours."
        }
        AlertRule::Fragmentation => {
            "Over 100 MiB is in use, but less than half of the file: defragment to free the rest."
        }
    })
}
