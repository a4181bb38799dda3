//! The event log: a bounded list of human-readable lines, newest last.

use std::collections::VecDeque;

use primitives::Role;
use world_view::{LogKind, LogLine};

use crate::Micros;

/// Lines kept.
const LINES_MAX: usize = 400;

#[derive(Default)]
pub(crate) struct EventLog {
    lines: VecDeque<LogLine>,
    seq: u64,
    /// Keeps every line, because a failed simulation's cause can be far from its end.
    pub(crate) is_unbounded: bool,
    /// The actions, role changes and faults that the overview has not recorded yet.
    overview_events: Vec<LogLine>,
}

impl EventLog {
    pub(crate) fn record_action(&mut self, time_us: Micros, actor: &str, text: &str) {
        self.add_overview_event(time_us, actor, LogKind::Act, text);
    }

    pub(crate) fn record_role_change(&mut self, time_us: Micros, actor: &str, text: &str) {
        self.add_overview_event(time_us, actor, LogKind::Role, text);
    }

    pub(crate) fn record_fault(&mut self, time_us: Micros, actor: &str, text: &str) {
        self.add_overview_event(time_us, actor, LogKind::Fault, text);
    }

    /// Inserts a checker's finding, which arrives late, at its place in time order.
    pub(crate) fn insert_finding(&mut self, time_us: Micros, kind: LogKind, text: String) {
        self.add(time_us, "lab", kind, text);
        let mut at = self.lines.len() - 1;
        while at > 0 && self.lines[at - 1].time_us > time_us {
            self.lines.swap(at - 1, at);
            let before = self.lines[at - 1].seq;
            let after = self.lines[at].seq;
            (self.lines[at - 1].seq, self.lines[at].seq) = (after, before);
            at -= 1;
        }
    }

    /// Merges consecutive applies by one member into one line, as there can be thousands.
    pub(crate) fn record_apply(&mut self, time_us: Micros, actor: &str, index: u64, revision: i64) {
        let text = format!("applied up to index {index}, revision {revision}");
        if let Some(last) = self.lines.iter_mut().rev().take(8).find(|line| {
            line.kind == LogKind::Commit && line.actor == actor && line.time_us + 50_000 > time_us
        }) {
            last.text = text;
            return;
        }
        self.add(time_us, actor, LogKind::Commit, text);
    }

    fn add_overview_event(&mut self, time_us: Micros, actor: &str, kind: LogKind, text: &str) {
        self.add(time_us, actor, kind, text.to_string());
        self.overview_events.extend(self.lines.back().cloned());
    }

    pub(crate) fn take_overview_events(&mut self) -> Vec<LogLine> {
        std::mem::take(&mut self.overview_events)
    }

    fn add(&mut self, time_us: Micros, actor: &str, kind: LogKind, text: String) {
        self.seq += 1;
        if self.lines.len() == LINES_MAX && !self.is_unbounded {
            self.lines.pop_front();
        }
        self.lines.push_back(LogLine { seq: self.seq, time_us, actor: actor.into(), kind, text });
    }

    /// The newest lines, oldest first.
    pub(crate) fn tail(&self, count: usize) -> Vec<LogLine> {
        let skip = self.lines.len().saturating_sub(count);
        self.lines.iter().skip(skip).cloned().collect()
    }
}

/// Describes a role change.
pub(crate) fn format_role_change(role: Role, term: u64, leader: &str) -> String {
    match role {
        Role::Leader => format!("becomes leader of term {term}"),
        Role::Candidate => format!("campaigns in term {term}"),
        Role::PreCandidate => format!("asks for pre-votes for term {}", term + 1),
        Role::Follower | Role::Learner if leader.is_empty() => {
            format!("has no leader in term {term}")
        }
        Role::Follower | Role::Learner => format!("follows {leader} in term {term}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_late_violation_is_inserted_in_time_order() {
        let mut log = EventLog::default();
        for time_us in [1, 5, 5, 8, 9] {
            log.record_action(time_us, "m1", "acts");
        }
        log.insert_finding(5, LogKind::Violation, "something is wrong".into());
        let lines = log.tail(10);
        let times: Vec<(u64, Micros)> = lines.iter().map(|line| (line.seq, line.time_us)).collect();
        assert_eq!(times, [(1, 1), (2, 5), (3, 5), (4, 5), (5, 8), (6, 9)]);
        assert_eq!(lines[3].kind, LogKind::Violation);
    }
}
