//! A small Prometheus: scrapes each member once per virtual second and evaluates etcd's alerts.
//!
//! A member is sampled where it runs, at its first tick of each second. The sample travels with
//! that turn's effects, but is not hashed, and no actor can observe it. A member
//! that does not tick is down, whether it has ended or is paused.

mod alerts;
mod target;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use member::{Input, MetricsSample, TICK_US};
use timeline::metrics::{Alert, AlertRule, Metrics, TimeRange};

use crate::{MemberIndex, Micros, World};
use target::Target;

const SECOND_US: Micros = 1_000_000;
/// Above this number of names, the oldest removed member is forgotten.
const TARGETS_MAX: usize = 16;

/// Whether a turn contains the member's first tick of a second.
pub(crate) fn is_scrape_due(time: Micros, inputs: &[Input]) -> bool {
    time % SECOND_US < TICK_US && inputs.iter().any(|input| matches!(input, Input::Tick))
}

/// One scrape of one process.
struct Scrape {
    member_id: u64,
    /// The actor and its incarnation. Counters restart when this changes.
    process: (MemberIndex, u32),
    sample: MetricsSample,
}

#[derive(Default)]
pub(crate) struct Recorder {
    /// The first second that is not recorded yet.
    next_s: u64,
    /// By name, as a Prometheus target outlives a member's ID and data.
    targets: Vec<Target>,
    /// The highest count of leader changes among the members.
    leader_changes: u64,
    /// The seconds in which that count rose, within its alert's window, and by how much.
    rises: VecDeque<(u64, u64)>,
    alerts: Vec<Alert>,
}

impl Recorder {
    /// Takes a scrape of the second that is not recorded yet.
    fn record_scrape(&mut self, name: &str, scrape: Scrape) {
        if let Some(target) = self.targets.iter_mut().find(|target| target.name == name) {
            return target.record_scrape(scrape);
        }
        if self.targets.len() >= TARGETS_MAX
            && let Some(at) = self.targets.iter().position(|target| !target.is_scraped())
        {
            self.targets.remove(at);
        }
        self.targets.push(Target::new(name, scrape));
    }

    /// Records the next second. `is_expected` tells whether a member that did not answer should
    /// have; the others are no longer scraped.
    fn finish_second(&mut self, is_expected: impl Fn(&Target) -> bool) {
        let now_s = self.next_s;
        self.next_s += 1;
        for target in &mut self.targets {
            let is_expected = target.has_answered() || (target.is_scraped() && is_expected(target));
            target.finish_second(now_s, is_expected);
        }
        let leader_changes = self.count_leader_changes(now_s);
        let mut alerts = alerts::evaluate(&self.targets, leader_changes, now_s);
        alerts::preserve_start_times(&mut alerts, &self.alerts);
        self.alerts = alerts;
    }

    /// The increase of the members' highest count, over its alert's window.
    fn count_leader_changes(&mut self, now_s: u64) -> u64 {
        let scraped = self.targets.iter().filter(|target| target.is_scraped());
        let highest = scraped.map(|target| target.last_sample().leader_changes).max().unwrap_or(0);
        let before = std::mem::replace(&mut self.leader_changes, highest);
        if highest > before {
            self.rises.push_back((now_s, highest - before));
        }
        let window_s = AlertRule::LeaderChanges.definition().window_s;
        while self.rises.front().is_some_and(|(second, _)| second + window_s <= now_s) {
            self.rises.pop_front();
        }
        self.rises.iter().map(|(_, rise)| rise).sum()
    }

    pub(crate) fn query_range(&self, range: TimeRange) -> Metrics {
        Metrics {
            end_s: self.next_s.saturating_sub(1),
            range,
            members: self.targets.iter().map(|target| target.series(range)).collect(),
            alerts: self.alerts.clone(),
            has_handling_times: self.targets.iter().any(Target::has_handling_times),
        }
    }
}

impl World {
    pub(crate) fn receive_sample(&mut self, actor: MemberIndex, sample: MetricsSample) {
        let slot = &self.members[actor];
        let scrape = Scrape { member_id: slot.id, process: (actor, slot.incarnation), sample };
        self.metrics.record_scrape(&slot.name, scrape);
    }

    /// Records the seconds whose scrapes all precede `time`. Call it before anything happens at
    /// that time, so that window boundaries have no effect.
    pub(crate) fn record_metrics_before(&mut self, time: Micros) {
        while self.metrics.next_s * SECOND_US + TICK_US <= time {
            // A member is expected until the running members agree that it is not one of them.
            let alive = self.members.iter().filter(|slot| slot.process.is_alive());
            let lists = alive.map(|slot| &slot.membership).filter(|list| !list.is_empty());
            self.metrics.finish_second(|target| {
                let mut listed = lists.clone().flatten().peekable();
                listed.peek().is_none()
                    || listed.any(|it| it.id == target.member_id() || it.name == target.name)
            });
        }
    }
}
