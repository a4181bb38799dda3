//! The Metrics view: its charts, the values that they show, and the list of alerts.

pub mod alerts;
mod plot;

pub use plot::{Plot, TimeAxis, plot};

use timeline::metrics::{CHART_WINDOW_S, Metrics, Point, Sample, Series};

use crate::wording;
use primitives::{Language, texts};

/// The number of line colours in `web/src/views/metrics/metrics.css`.
const COLOURS: usize = 7;
/// Shown in place of a value that a running member does not have.
const NO_VALUE: &str = "\u{2013}";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chart {
    Leader,
    LeaderChanges,
    Fsync,
    Database,
    Committed,
    Proposals,
}

/// A chart's values for one member at one time: that of its solid line and of its dashed one.
type Values = [Option<u64>; 2];

/// One member's values in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reading {
    pub member: String,
    /// See [`colour_class`].
    pub colour: String,
    pub text: String,
    /// The solid line's value: a count, bytes, microseconds, or thousandths per second.
    pub value: Option<u64>,
}

impl Chart {
    pub const ALL: [Chart; 6] = [
        Chart::Leader,
        Chart::LeaderChanges,
        Chart::Fsync,
        Chart::Database,
        Chart::Committed,
        Chart::Proposals,
    ];

    pub fn id(self) -> &'static str {
        ["has-leader", "leader-changes", "fsync", "database", "committed", "proposals"]
            [self as usize]
    }

    /// In English.
    pub fn title(self) -> &'static str {
        texts(match self {
            Chart::Leader => "Has a leader",
            Chart::LeaderChanges => "Leader changes",
            Chart::Fsync => "WAL fsync p99",
            Chart::Database => "Database size",
            Chart::Committed => "Proposals committed",
            Chart::Proposals => "Proposals",
        })
    }

    /// The Prometheus metric of its solid lines, and that of its dashed lines if it has any.
    pub fn metric_names(self) -> &'static [&'static str] {
        match self {
            Chart::Leader => &["etcd_server_has_leader"],
            Chart::LeaderChanges => &["etcd_server_leader_changes_seen_total"],
            Chart::Fsync => &["etcd_disk_wal_fsync_duration_seconds"],
            Chart::Database => {
                &["etcd_mvcc_db_total_size_in_bytes", "etcd_mvcc_db_total_size_in_use_in_bytes"]
            }
            Chart::Committed => &["etcd_server_proposals_committed_total"],
            Chart::Proposals => {
                &["etcd_server_proposals_failed_total", "etcd_server_proposals_pending"]
            }
        }
    }

    /// Every member's values at a second, or in the newest scrape.
    pub fn readings(
        self,
        metrics: &Metrics,
        second: Option<u64>,
        language: &Language,
    ) -> Vec<Reading> {
        let reading = |(index, series): (usize, &Series)| {
            let (sample, values) = self.sample_at(metrics, series, second)?;
            let text = match sample {
                Sample::Absent => return None,
                Sample::Down => language.say("down").into(),
                Sample::Up(point) => self.describe(&point, values, language),
            };
            let member = series.name.clone();
            Some(Reading { member, colour: colour_class(index), text, value: values[0] })
        };
        metrics.members.iter().enumerate().filter_map(reading).collect()
    }

    /// The newest values of all members in a few words: the highest, where they differ.
    pub fn summary(self, metrics: &Metrics, language: &Language) -> String {
        let newest = metrics.members.iter().filter_map(|series| {
            let (sample, values) = self.sample_at(metrics, series, None)?;
            Some((&series.name, *sample.point()?, values))
        });
        let up: Vec<_> = newest.collect();
        let Some((name, point, values)) = up.iter().max_by_key(|it| it.2[0]) else {
            return String::new();
        };
        let highest = self.format_value(values[0]);
        match self {
            Chart::Leader => {
                let all = metrics.members.iter().filter(|it| it.latest != Sample::Absent).count();
                let with_leader = up.iter().filter(|it| it.1.has_leader).count();
                language.fill("{0} of {1}", &[&with_leader, &all])
            }
            Chart::Database if point.quota_bytes > 0 => language
                .fill("{0}, quota {1}", &[&highest, &wording::format_bytes(point.quota_bytes)]),
            Chart::Proposals => {
                let total = |line: usize| Some(up.iter().filter_map(|it| it.2[line]).sum());
                self.describe(point, [total(0), total(1)], language)
            }
            // One slow disk is the usual fault, so its member is named.
            Chart::Fsync
                if up.iter().filter(|it| it.2[0] > values[0].map(|us| us / 2)).count() == 1
                    && up.len() > 1 =>
            {
                language.fill("{0} on {1}", &[&highest, &wording::ellipsise(name, 14)])
            }
            _ => highest,
        }
    }

    /// A member's sample and values at a second, or in the newest scrape.
    fn sample_at(
        self,
        metrics: &Metrics,
        series: &Series,
        second: Option<u64>,
    ) -> Option<(Sample, Values)> {
        let step_s = metrics.range.step_s();
        let newer = second.map_or(0, |it| (metrics.end_s / step_s).saturating_sub(it / step_s));
        let index = series.samples.len().checked_sub(newer as usize + 1)?;
        let sample = if second.is_some() { series.samples[index] } else { series.latest };
        Some((sample, self.values(metrics, series, index, &sample)))
    }

    /// The values of `sample`, which is at `index` of the series.
    fn values(self, metrics: &Metrics, series: &Series, index: usize, sample: &Sample) -> Values {
        let Some(point) = sample.point() else { return [None; 2] };
        match self {
            Chart::Leader => [Some(point.has_leader.into()), None],
            Chart::LeaderChanges => [Some(point.leader_changes), None],
            Chart::Fsync => [point.fsync_p99_us.map(u64::from), None],
            Chart::Database => [Some(point.db_bytes), Some(point.db_in_use_bytes)],
            Chart::Committed => [commit_rate(metrics, series, index, point), None],
            Chart::Proposals => [Some(point.proposals_failed), Some(point.proposals_pending)],
        }
    }

    fn describe(self, point: &Point, values: Values, language: &Language) -> String {
        let [solid, dashed] = values.map(|value| self.format_value(value));
        match self {
            Chart::Leader => language.say(leadership_label(point).1).into(),
            Chart::Database => language.fill("{0}, {1} in use", &[&solid, &dashed]),
            Chart::Committed => {
                language.fill("{0}, {1} in total", &[&solid, &point.proposals_committed])
            }
            Chart::Proposals => language.fill("{0} failed, {1} pending", &[&solid, &dashed]),
            Chart::LeaderChanges | Chart::Fsync => solid,
        }
    }

    fn format_value(self, value: Option<u64>) -> String {
        let Some(value) = value else { return NO_VALUE.into() };
        match self {
            Chart::Fsync => wording::format_duration(value),
            Chart::Database => wording::format_bytes(value),
            Chart::Committed if value < 10_000 && value % 1000 >= 100 => {
                format!("{}.{}/s", value / 1000, value / 100 % 10)
            }
            Chart::Committed => format!("{}/s", value / 1000),
            Chart::Leader | Chart::LeaderChanges | Chart::Proposals => value.to_string(),
        }
    }
}

/// The CSS class that gives the member at this index its colour.
pub fn colour_class(index: usize) -> String {
    format!("series-{}", index % COLOURS)
}

/// The CSS class and the English word for a member's relation to the leader.
fn leadership_label(point: &Point) -> (&'static str, &'static str) {
    match point {
        Point { has_leader: false, .. } => ("leaderless", texts("no leader")),
        Point { is_leader: true, .. } => ("leading", texts("leader")),
        _ => ("following", texts("follower")),
    }
}

/// Committed proposals per 1,000 seconds, over the window before `index` but not across a gap.
fn commit_rate(metrics: &Metrics, series: &Series, index: usize, point: &Point) -> Option<u64> {
    let steps = CHART_WINDOW_S.div_ceil(metrics.range.step_s()) as usize;
    let earlier = series.samples[..index].iter().rev().take(steps).map_while(Sample::point);
    let (back, first) = (1..).zip(earlier).last()?;
    let newer = series.samples.len() - 1 - index;
    let seconds = metrics.sample_end_s(newer) - metrics.sample_end_s(newer + back);
    let committed = point.proposals_committed.saturating_sub(first.proposals_committed);
    // As in Prometheus, a series younger than the window is still divided by all of it.
    let is_young = back < steps;
    (committed * 1000).checked_div(if is_young { seconds.max(CHART_WINDOW_S) } else { seconds })
}
