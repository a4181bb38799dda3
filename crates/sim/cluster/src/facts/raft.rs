//! Records the members' decisions and the repairs of their logs.

use member::{LogDigest, Trace};
use primitives::{Micros, Role};
use raft_rules::{Decision, RaftDecision};
use timeline::facts::{RaftEvent, RaftFact, Rejection, Timer, WriteOrigin};

use super::push_bounded;
use crate::{MemberIndex, World};

const RAFT_FACTS_MAX: usize = 1024;
/// The terms that are kept of each log.
const TERMS_MAX: usize = 6;
const REJECTIONS_MAX: usize = 16;
const EXPIRED_LEASES_MAX: usize = 64;

impl World {
    /// Called after the turn's outputs, except for proposals, which precede their entries.
    pub(crate) fn record_decision(&mut self, time: Micros, actor: MemberIndex, decision: Decision) {
        let slot = &mut self.members[actor];
        match decision {
            Decision::Waiting { elapsed_ticks, timeout_ticks } => {
                let left_us =
                    Micros::from(timeout_ticks.saturating_sub(elapsed_ticks)) * slot.tick_us();
                let timeout_us = Micros::from(timeout_ticks) * slot.tick_us();
                slot.notes.timer = Some((Timer { due_us: time + left_us, timeout_us }, time));
            }
            Decision::Tallied(votes) => slot.notes.votes = votes,
            Decision::Raft(decision) => {
                if matches!(decision, RaftDecision::Campaigned { .. }) {
                    slot.notes.votes = vec![slot.id];
                }
                if !matches!(decision, RaftDecision::Voted { is_pre_vote: true, .. }) {
                    slot.notes.timer = None;
                }
                self.push_raft_fact(time, actor, RaftEvent::Decided(decision));
            }
            Decision::Rejected { follower, index, next_index } => {
                self.record_rejection(time, (actor, follower), index, next_index);
            }
            Decision::Proposed { .. } => {}
            Decision::ReadIndex { call, leader, index } => {
                if let Some(call) = self.users_call_mut(call) {
                    call.read_index = Some((leader, index));
                }
            }
            Decision::Applied(write) => self.record_write(time, actor, *write),
            Decision::CommittedBatch(batch) => self.record_batch(time, actor, batch.index),
            Decision::SkippedWrites => self.recorder.facts.writes_complete_us = time,
            Decision::LeaseRenewed { lease } => _ = self.recorder.renewals_us.insert(lease, time),
            Decision::LeaseExpired { lease } => {
                // The leader has appended the revocation in this turn.
                let entry = (slot.facts.last_index, slot.facts.term);
                if self.recorder.facts.copies.back().is_none_or(|it| (it.index, it.term) != entry) {
                    self.follow_entry(entry);
                }
                push_bounded(&mut self.recorder.expired_leases, lease, EXPIRED_LEASES_MAX);
            }
            Decision::QuotaExceeded { call, size_bytes, quota_bytes } => {
                let mut runs = self.recorder.facts.runs.iter();
                let run = runs.rfind(|run| run.calls.iter().any(|it| Some(it.world_call) == call));
                let line = run.map(|run| run.line.clone());
                self.recorder.alarm_origin =
                    Some(WriteOrigin::Quota { member: actor, line, size_bytes, quota_bytes });
            }
        }
    }

    #[cold]
    fn record_rejection(
        &mut self,
        time: Micros,
        (leader, id): (MemberIndex, u64),
        index: u64,
        next_index: u64,
    ) {
        let cluster_id = self.members[leader].cluster_id;
        let Some(at) =
            self.members.iter().rposition(|it| (it.id, it.cluster_id) == (id, cluster_id))
        else {
            return;
        };
        let follower = MemberIndex::at(at);
        let state = self.cluster_state(time);
        let rejection = Rejection { leader, follower, index, next_index, state };
        push_bounded(&mut self.recorder.facts.rejections, rejection, REJECTIONS_MAX);
    }

    #[cold]
    fn push_raft_fact(&mut self, time: Micros, member: MemberIndex, event: RaftEvent) {
        let fact = RaftFact { member, event, state: self.cluster_state(time) };
        let facts = &mut self.recorder.facts.raft;
        // A member that keeps losing elections for hours must not displace the last election.
        if facts.len() >= RAFT_FACTS_MAX {
            let is_win = |it: &RaftFact| {
                matches!(it.event, RaftEvent::Decided(RaftDecision::Elected { .. }))
            };
            let is_recent =
                facts.iter().rposition(is_win).is_some_and(|at| at >= RAFT_FACTS_MAX / 2);
            facts.remove(if is_recent { 0 } else { RAFT_FACTS_MAX * 3 / 4 });
        }
        facts.push_back(fact);
    }

    /// Called before the trace changes the member's state.
    pub(crate) fn record_replaced_entries(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        trace: &Trace,
    ) {
        let last_index = self.members[actor].facts.last_index;
        if let Trace::Appended { first_index, .. } = *trace
            && first_index <= last_index
        {
            self.push_raft_fact(time, actor, RaftEvent::Overwritten { first_index, last_index });
        }
    }

    /// Called after the trace has changed the member's state.
    pub(crate) fn record_trace(&mut self, time: Micros, actor: MemberIndex, trace: &Trace) {
        let slot = &mut self.members[actor];
        match *trace {
            Trace::Started { first_index, ref log, .. } => {
                slot.notes.terms.clear();
                extend_terms(&mut slot.notes.terms, first_index, log);
            }
            Trace::Appended { first_index, ref log } => {
                extend_terms(&mut slot.notes.terms, first_index, log);
                self.record_catch_up(time, actor, first_index);
                if self.recorder.has_open_proposals {
                    self.record_copies(time, first_index, log);
                }
            }
            Trace::Snapshot { index, term } => {
                slot.notes.terms = vec![(index, term)];
                self.push_raft_fact(time, actor, RaftEvent::Snapshot { index });
            }
            Trace::Committed { index } if self.recorder.has_open_proposals => {
                self.decide_proposals(time, actor, index);
            }
            Trace::Role { leader, .. } if leader != 0 && !slot.is_serving => {
                slot.is_serving = true;
                self.record_serving(time, actor);
            }
            _ => {}
        }
    }

    fn record_catch_up(&mut self, time: Micros, actor: MemberIndex, mut first_index: u64) {
        let slot = &self.members[actor];
        let leader = self.members.iter().find(|it| it.id == slot.facts.leader);
        if slot.facts.role == Role::Leader || leader.is_none_or(|it| it.facts.commit < first_index)
        {
            return;
        }
        let last_index = slot.facts.last_index;
        // Entries that arrive in several messages make one fact.
        let facts = &mut self.recorder.facts.raft;
        if let Some(at) = facts.iter().rposition(|it| it.member == actor)
            && let RaftEvent::CaughtUp { first_index: first, last_index: last } = facts[at].event
            && time < facts[at].state.time_us + 1_000_000
            && last < first_index
        {
            first_index = first;
            facts.remove(at);
        }
        self.push_raft_fact(time, actor, RaftEvent::CaughtUp { first_index, last_index });
    }
}

fn extend_terms(terms: &mut Vec<(u64, u64)>, first_index: u64, log: &[LogDigest]) {
    while terms.pop_if(|(first, _)| *first >= first_index).is_some() {}
    for (index, entry) in (first_index..).zip(log) {
        if terms.last().is_none_or(|(_, term)| *term != entry.term) {
            if terms.len() == TERMS_MAX {
                terms.remove(0);
            }
            terms.push((index, entry.term));
        }
    }
}
