//! Records the overview of a run for the timeline: leaders, marks and the targets of backward steps.
//!
//! It is updated after each turn and each action, so window boundaries do not affect it. No actor
//! can observe it.

use std::collections::VecDeque;

use crate::events::Line;
use member::Input;
use primitives::{Role, Sentence};
use session_input::StepTarget;
use timeline::overview::{LeaderSpan, Mark, MarkKind, Overview, Query};
use world_view::LogKind;

use crate::slot::{Process, RaftState};
use crate::{ActorId, MemberIndex, Micros, World};

/// The number of spans that are kept, and of marks.
const ENTRIES_MAX: usize = 2_000;

#[derive(Default)]
pub(crate) struct Recorder {
    spans: VecDeque<LeaderSpan>,
    marks: VecDeque<Mark>,
    /// For each [`StepTarget`], the last two distinct whole milliseconds with such an event, newest
    /// first. 0 stands for none.
    steps: [[Micros; 2]; 4],
    /// See [`World::health_score`].
    health: isize,
}

impl Recorder {
    /// Records an event at which a forward step would end. Calls within a window may come in any
    /// order.
    pub(crate) fn record_step(&mut self, step_kind: StepTarget, time_us: Micros) {
        let [newest, previous] = &mut self.steps[step_kind as usize];
        let end_us = time_us.next_multiple_of(1000);
        if end_us > *newest {
            (*newest, *previous) = (end_us, *newest);
        } else if end_us < *newest {
            *previous = end_us.max(*previous);
        }
    }

    /// The whole millisecond at which the latest step of this kind ended.
    pub(crate) fn last_step_us(&self, step_kind: StepTarget) -> Micros {
        self.steps[step_kind as usize][0]
    }

    /// Records the arrival of a turn's inputs at a member.
    pub(crate) fn record_inputs(&mut self, time_us: Micros, inputs: &[Input]) {
        let is_message = |input: &Input| {
            matches!(input, Input::Peer { .. } | Input::Call { .. } | Input::Message { .. })
        };
        if inputs.iter().any(is_message) {
            self.record_step(StepTarget::Message, time_us);
        }
    }

    /// Inserts in time order, because the checkers report their findings late.
    fn add_mark(&mut self, kind: MarkKind, line: &Line) {
        let text = match line.actor.as_str() {
            "lab" => line.text.clone(),
            actor => Sentence { values: vec![actor.into()], .."{0} {event}".into() }
                .with("event", line.text.clone()),
        };
        let at = self.marks.partition_point(|mark| mark.at_us <= line.time_us);
        self.marks.insert(at, Mark { at_us: line.time_us, kind, text });
        if self.marks.len() > ENTRIES_MAX {
            self.marks.pop_front();
        }
    }

    /// Begins a span, unless it continues the last one.
    fn begin_span(&mut self, span: LeaderSpan) {
        if self.spans.back().is_some_and(|last| last.from_us == span.from_us) {
            self.spans.pop_back();
        }
        let is_same = |last: &LeaderSpan| {
            (&last.leader, last.term, last.has_quorum) == (&span.leader, span.term, span.has_quorum)
        };
        if !self.spans.back().is_some_and(is_same) {
            self.spans.push_back(span);
        }
        if self.spans.len() > ENTRIES_MAX {
            self.spans.pop_front();
        }
    }
}

impl World {
    /// The encoded answer to a query.
    pub(crate) fn query_overview(&self, query: Query) -> Vec<u8> {
        let Recorder { spans, marks, steps, .. } = &self.overview;
        match query {
            Query::All => primitives::encode(&Overview {
                spans: spans.iter().cloned().collect(),
                marks: marks.iter().cloned().collect(),
            }),
            Query::PreviousStep(step_kind) => {
                let mut ends = steps[step_kind as usize].into_iter();
                primitives::encode(&ends.find(|end_us| (1..self.now()).contains(end_us)))
            }
        }
    }

    /// Records a member's turn, which began with the facts `before`.
    pub(crate) fn record_turn(&mut self, time: Micros, actor: MemberIndex, before: RaftState) {
        let after = self.members[actor].facts;
        if self.members[actor].process.is_alive() {
            if after.commit > before.commit {
                self.overview.record_step(StepTarget::Commit, time);
            }
            if (after.role, after.term) != (before.role, before.term) {
                self.overview.record_step(StepTarget::Role, time);
                if after.role == Role::Leader {
                    let actor = self.name(ActorId::from(actor)).to_string();
                    let text = crate::events::format_role_change(after.role, after.term, "");
                    let line = Line { time_us: time, actor, text, ..Line::default() };
                    self.overview.add_mark(MarkKind::Election, &line);
                }
            }
        }
    }

    /// Updates the overview if the event log has news, as it does after every change of a role, a
    /// process or a link.
    pub(crate) fn record_changes(&mut self, time: Micros) {
        let lines = self.log.take_overview_events();
        if lines.is_empty() {
            return;
        }
        let health = self.health_score();
        let has_improved = health > std::mem::replace(&mut self.overview.health, health);
        // The initial members start at time 0.
        for line in lines.iter().filter(|line| line.time_us > 0) {
            match line.kind {
                LogKind::Act if has_improved => self.overview.add_mark(MarkKind::Repair, line),
                LogKind::Act | LogKind::Fault => self.overview.add_mark(MarkKind::Fault, line),
                LogKind::Violation | LogKind::Role | LogKind::Commit | LogKind::Client => {}
            }
        }
        let span = self.leadership_span(time);
        self.overview.begin_span(span);
    }

    /// Logs a checker's finding and marks it.
    pub(crate) fn record_finding(&mut self, time_us: Micros, kind: LogKind, text: String) {
        let line = Line { time_us, actor: "lab".into(), text: text.into(), ..Line::default() };
        let is_violation = kind == LogKind::Violation;
        self.overview
            .add_mark(if is_violation { MarkKind::Violation } else { MarkKind::Fault }, &line);
        self.log.insert_finding(time_us, kind, line.text);
    }

    /// The number of running members, less the cut links between members. An action that raises it
    /// is a repair.
    fn health_score(&self) -> isize {
        let all = || MemberIndex::of(&self.members);
        let running = all().filter(|at| self.members[*at].process == Process::Running).count();
        let pairs = all().flat_map(|from| all().map(move |to| (from, to)));
        running as isize - pairs.filter(|(from, to)| self.is_link_cut(*from, *to)).count() as isize
    }

    fn is_link_cut(&self, from: MemberIndex, to: MemberIndex) -> bool {
        self.network.is_cut(ActorId::from(from), ActorId::from(to))
    }

    /// The leadership of the first member's cluster. A leader with a quorum is preferred to a stale
    /// one that has not stepped down yet.
    fn leadership_span(&self, from_us: Micros) -> LeaderSpan {
        let cluster_id = self.members.first().map(|slot| slot.cluster_id);
        let leaders = MemberIndex::all().zip(&self.members).filter(|(_, slot)| {
            let leads = slot.process.is_alive() && slot.facts.role == Role::Leader;
            leads && Some(slot.cluster_id) == cluster_id
        });
        let spans = leaders.map(|(at, slot)| LeaderSpan {
            from_us,
            leader: slot.name.clone(),
            term: slot.facts.term,
            has_quorum: self.reaches_quorum(at),
        });
        let best = spans.max_by_key(|span| (span.has_quorum, span.term));
        best.unwrap_or(LeaderSpan { from_us, ..LeaderSpan::default() })
    }

    fn reaches_quorum(&self, leader: MemberIndex) -> bool {
        let own = &self.members[leader];
        let is_reached = |id: u64| {
            MemberIndex::all().zip(&self.members).any(|(at, slot)| {
                let is_cut = self.is_link_cut(leader, at) || self.is_link_cut(at, leader);
                let is_peer = (slot.id, slot.cluster_id) == (id, own.cluster_id);
                is_peer && slot.process == Process::Running && !is_cut
            })
        };
        let voters = || own.membership.iter().filter(|member| !member.is_learner);
        let reached = voters().filter(|voter| is_reached(voter.id)).count();
        own.process == Process::Running && reached > voters().count() / 2
    }
}
