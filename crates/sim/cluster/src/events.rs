//! The event log: a bounded list of human-readable lines, newest last.

use std::collections::VecDeque;

use primitives::{Role, Sentence, fill};
use world_view::{LogKind, LogLine};

use crate::Micros;

/// Lines kept.
const LINES_MAX: usize = 400;

/// A [`LogLine`] whose text can still be translated.
#[derive(Clone, Default)]
pub(crate) struct Line {
    pub(crate) seq: u64,
    pub(crate) time_us: Micros,
    pub(crate) actor: String,
    pub(crate) kind: LogKind,
    pub(crate) text: Sentence,
}

#[derive(Default)]
pub(crate) struct EventLog {
    lines: VecDeque<Line>,
    seq: u64,
    /// Keeps every line, because a failed simulation's cause can be far from its end.
    pub(crate) is_unbounded: bool,
    /// The actions, role changes and faults that the overview has not recorded yet.
    overview_events: Vec<Line>,
}

impl EventLog {
    pub(crate) fn record_action(&mut self, time_us: Micros, actor: &str, text: Sentence) {
        self.add_overview_event(time_us, actor, LogKind::Act, text);
    }

    pub(crate) fn record_role_change(&mut self, time_us: Micros, actor: &str, text: Sentence) {
        self.add_overview_event(time_us, actor, LogKind::Role, text);
    }

    pub(crate) fn record_fault(&mut self, time_us: Micros, actor: &str, text: Sentence) {
        self.add_overview_event(time_us, actor, LogKind::Fault, text);
    }

    /// Inserts a checker's finding, which arrives late, at its place in time order.
    pub(crate) fn insert_finding(&mut self, time_us: Micros, kind: LogKind, text: Sentence) {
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
        let text = fill("applied up to index {0}, revision {1}", &[&index, &revision]);
        if let Some(last) = self.lines.iter_mut().rev().take(8).find(|line| {
            line.kind == LogKind::Commit && line.actor == actor && line.time_us + 50_000 > time_us
        }) {
            last.text = match time_us.saturating_sub(last.time_us).div_ceil(1000) {
                0 => text,
                span_ms => fill(
                    "applied up to index {0}, revision {1}, within {2} ms",
                    &[&index, &revision, &span_ms],
                ),
            };
            return;
        }
        self.add(time_us, actor, LogKind::Commit, text);
    }

    fn add_overview_event(&mut self, time_us: Micros, actor: &str, kind: LogKind, text: Sentence) {
        self.add(time_us, actor, kind, text);
        self.overview_events.extend(self.lines.back().cloned());
    }

    pub(crate) fn take_overview_events(&mut self) -> Vec<Line> {
        std::mem::take(&mut self.overview_events)
    }

    fn add(&mut self, time_us: Micros, actor: &str, kind: LogKind, text: Sentence) {
        self.seq += 1;
        if self.lines.len() == LINES_MAX && !self.is_unbounded {
            self.lines.pop_front();
        }
        self.lines.push_back(Line { seq: self.seq, time_us, actor: actor.into(), kind, text });
    }

    /// The newest lines, oldest first.
    pub(crate) fn tail(&self, count: usize) -> Vec<LogLine> {
        let skip = self.lines.len().saturating_sub(count);
        let in_english = |&Line { seq, time_us, ref actor, kind, ref text }| LogLine {
            seq,
            time_us,
            actor: actor.clone(),
            kind,
            text: text.to_string(),
        };
        self.lines.iter().skip(skip).map(in_english).collect()
    }

    pub(crate) fn sentences(&self, count: usize) -> timeline::events::Events {
        let skip = self.lines.len().saturating_sub(count);
        self.lines.iter().skip(skip).map(|it| (it.seq, it.text.clone())).collect()
    }
}

/// Describes a role change.
pub(crate) fn format_role_change(role: Role, term: u64, leader: &str) -> Sentence {
    match role {
        Role::Leader => fill("becomes leader of term {0}", &[&term]),
        Role::Candidate => fill("campaigns in term {0}", &[&term]),
        Role::PreCandidate => fill("asks for pre-votes for term {0}", &[&(term + 1)]),
        Role::Follower | Role::Learner if leader.is_empty() => {
            fill("has no leader in term {0}", &[&term])
        }
        Role::Follower | Role::Learner => fill("follows {0} in term {1}", &[&leader, &term]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_late_violation_is_inserted_in_time_order() {
        let mut log = EventLog::default();
        for time_us in [1, 5, 5, 8, 9] {
            log.record_action(time_us, "m1", "acts".into());
        }
        log.insert_finding(5, LogKind::Violation, "something is wrong".into());
        let lines = log.tail(10);
        let times: Vec<(u64, Micros)> = lines.iter().map(|line| (line.seq, line.time_us)).collect();
        assert_eq!(times, [(1, 1), (2, 5), (3, 5), (4, 5), (5, 8), (6, 9)]);
        assert_eq!(lines[3].kind, LogKind::Violation);
    }
}
