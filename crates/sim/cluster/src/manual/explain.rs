//! Explains a member's turn from its cause and the member's reports before and after it.

use std::mem::discriminant;

use board::{Event, Move, Outcome, Property, VoteRefusal};
use primitives::{MessageKind, Role};
use raft_rules::{Control, Report, Rule, RuleSet};

use super::HeldMessage;
use crate::{MemberIndex, Micros, World};

/// The input of a step.
pub(super) enum Cause {
    Control(Control),
    Message(HeldMessage),
    Request(Move),
    Start,
}

/// The turn that is being absorbed. Its report is its last output.
#[derive(Default)]
pub(super) struct Turn {
    /// The member that the current step gave an input. `None` for an automatic step.
    pub(super) cause: Option<(MemberIndex, Cause)>,
    pub(super) sent: Vec<MessageKind>,
    pub(super) answers: Vec<Event>,
    /// The member's reason for refusing the vote request of this turn.
    pub(super) refusal: Option<raft_rules::VoteRefusal>,
}

struct Change<'a> {
    before: &'a Report,
    after: &'a Report,
    sent: &'a [MessageKind],
}

fn last_entry(report: &Report) -> (u64, u64) {
    report.log.last().map_or((0, 0), |entry| (entry.term, entry.index))
}

fn quorum(report: &Report) -> usize {
    report.voters.len() / 2 + 1
}

/// The highest index that a quorum has stored, as far as a leader knows.
fn quorum_index(report: &Report) -> u64 {
    let indexes =
        || report.matches.iter().filter(|it| report.voters.contains(&it.0)).map(|it| it.1);
    let is_stored = |index: &u64| indexes().filter(|it| it >= index).count() >= quorum(report);
    indexes().filter(is_stored).max().unwrap_or(0)
}

impl super::Manual {
    pub(crate) fn note_vote(&mut self, refusal: Option<raft_rules::VoteRefusal>) {
        self.turn.refusal = refusal;
    }
}

impl World {
    #[cold]
    pub(crate) fn receive_report(&mut self, time: Micros, actor: MemberIndex, after: Report) {
        let Some(manual) = &mut self.manual else { return };
        let cause = manual.turn.cause.take_if(|(to, _)| *to == actor).map(|(_, cause)| cause);
        let sent = std::mem::take(&mut manual.turn.sent);
        let answers = std::mem::take(&mut manual.turn.answers);
        let member = &mut manual.members[actor];
        let before = std::mem::replace(&mut member.report, after.clone());
        let mut is_write_held = false;
        match &mut member.write {
            Some((_, state @ None)) => {
                *state = Some(after.clone());
                is_write_held = member.holds_writes;
            }
            None if member.durable.is_none() => member.durable = Some(after.clone()),
            _ => {}
        }
        let change = Change { before: &before, after: &after, sent: &sent };
        let mut events = self.explain_turn(cause.as_ref(), &change);
        events.extend(self.explain_write(&change).filter(|_| is_write_held));
        let is_answered = !answers.is_empty();
        events.extend(answers);
        events.extend(self.waived_rule(cause.as_ref(), &change, is_answered).map(Event::Waived));
        if events.is_empty() {
            events.extend(cause.as_ref().and_then(|cause| self.explain_no_effect(cause)));
        }
        events.into_iter().for_each(|event| self.record_outcome(actor, event));
        if let Some(Cause::Control(Control::ElectionTimeout)) = cause {
            self.check_isolation(actor, &change);
        }
        // A terminal's request also causes writes and idle messages.
        self.schedule_manual_step(time + self.lookahead_us());
    }

    #[cold]
    fn explain_turn(&self, cause: Option<&Cause>, change: &Change<'_>) -> Vec<Event> {
        let Change { before, after, .. } = *change;
        if let Some(Cause::Start) = cause {
            return vec![Event::Started { term: after.term }];
        }

        let mut events = Vec::new();
        let was_follower = matches!(before.role, Role::Follower | Role::Learner);
        if !was_follower
            && after.role == Role::Follower
            && !matches!(cause, Some(Cause::Control(_)))
        {
            events.push(Event::SteppedDown { term: after.term });
        }

        events.extend(match cause {
            Some(Cause::Control(control)) => explain_control(*control, change, self.rules_off),
            Some(Cause::Message(message)) => self.explain_message(message, change),
            Some(Cause::Request(sent)) => {
                self.explain_request(matches!(sent, Move::Remove { .. }), change)
            }
            _ => None,
        });

        let is_leader = after.role == Role::Leader;
        if is_leader && before.role != Role::Leader {
            events.push(Event::Elected { term: after.term });
        }
        if after.commit > before.commit {
            let index = after.commit;
            events.push(if is_leader {
                Event::Committed { index }
            } else {
                Event::LearntCommit { index }
            });
        }
        events
    }

    fn explain_message(&self, message: &HeldMessage, change: &Change<'_>) -> Option<Event> {
        let Change { before, after, .. } = *change;
        let label = &message.label;
        let from = self.members[message.from].name.clone();
        let is_accepted = after.turn.is_accepted;
        Some(match label.kind {
            _ if (1..before.term).contains(&label.term) => {
                Event::StaleMessage { from, term: label.term }
            }
            MessageKind::Vote | MessageKind::PreVote if is_accepted == Some(true) => {
                let is_pre_vote = label.kind == MessageKind::PreVote;
                Event::Voted { candidate: from, term: label.term, is_pre_vote }
            }
            MessageKind::Vote | MessageKind::PreVote => {
                use raft_rules::VoteRefusal as Decided;
                let reason = match self.manual.as_ref()?.turn.refusal? {
                    Decided::StaleTerm => {
                        return Some(Event::StaleMessage { from, term: label.term });
                    }
                    Decided::LeaderLease => VoteRefusal::LeaderLease,
                    Decided::AlreadyVoted { candidate } => {
                        // Drawn logs do not say who got the vote.
                        self.name_of(candidate).map_or(VoteRefusal::HasLeader, |candidate| {
                            VoteRefusal::AlreadyVoted { candidate }
                        })
                    }
                    Decided::HasLeader => VoteRefusal::HasLeader,
                    Decided::OlderLastTerm => VoteRefusal::OlderLastTerm,
                    Decided::ShorterLog => VoteRefusal::ShorterLog,
                };
                Event::VoteRefused { candidate: from, reason }
            }
            MessageKind::PreVoteReply
                if after.role == Role::Candidate && after.term > before.term =>
            {
                Event::Campaigned { term: after.term, is_pre_vote: false }
            }
            MessageKind::VoteReply | MessageKind::PreVoteReply if !after.votes.is_empty() => {
                Event::VotesCounted {
                    votes: after.votes.len() as u32,
                    needed: quorum(after) as u32,
                }
            }
            MessageKind::Append if is_accepted == Some(false) => {
                Event::AppendRefused { index: label.index, term: label.log_term }
            }
            MessageKind::Append if before.log != after.log => {
                let first = after.log.first().map_or(0, |entry| entry.index);
                let replaced =
                    before.log.iter().filter(|it| it.index >= first && !after.log.contains(it));
                Event::Accepted {
                    index: last_entry(after).1,
                    replaced: replaced.cloned().collect(),
                }
            }
            MessageKind::AppendReply if label.rejected => {
                let id = self.members[message.from].id;
                let [was, is] =
                    [before, after].map(|it| it.next_indexes.iter().find(|it| it.0 == id));
                let index = Some(is?.1)
                    .filter(|it| was.is_some_and(|was| *it < was.1) && *it <= label.index)?;
                Event::NextIndexLowered { follower: from, earlier: label.index + 1, index }
            }
            MessageKind::AppendReply
                if before.matches != after.matches && after.role == Role::Leader =>
            {
                let index = label.index;
                // The acknowledgement may complete a quorum for an entry below the acknowledged one.
                let stored = quorum_index(after);
                if stored > after.commit && (index <= stored || stored > quorum_index(before)) {
                    Event::EarlierTermNotCommitted { index: stored.min(index) }
                } else {
                    Event::Acknowledged { follower: from, index }
                }
            }
            MessageKind::Propose | MessageKind::ReadIndex => {
                let is_change =
                    message.entries.iter().any(|entry| entry.label.starts_with("remove"));
                return self.explain_request(is_change, change);
            }
            _ => return None,
        })
    }

    fn explain_request(&self, is_change: bool, change: &Change<'_>) -> Option<Event> {
        let Change { before, after, sent } = *change;
        match after.log.last().filter(|_| last_entry(after) != last_entry(before)) {
            Some(entry) if is_change && entry.label == "empty" => Some(Event::ChangeRefused),
            Some(entry) => Some(Event::Appended { entry: self.with_names(entry) }),
            None if sent.contains(&MessageKind::Heartbeat) => Some(Event::ConfirmingRead),
            None if sent
                .iter()
                .any(|kind| matches!(kind, MessageKind::Propose | MessageKind::ReadIndex)) =>
            {
                Some(Event::Forwarded { leader: self.name_of(after.leader)? })
            }
            None => None,
        }
    }

    fn explain_no_effect(&self, cause: &Cause) -> Option<Event> {
        match cause {
            Cause::Message(message) => {
                let from = self.members[message.from].name.clone();
                Some(Event::Received { from, kind: message.label.kind })
            }
            Cause::Request(_) => Some(Event::RequestWaits),
            Cause::Control(_) | Cause::Start => None,
        }
    }

    /// Explains a turn that began a held write. A leader sends its appends without waiting for it.
    fn explain_write(&self, change: &Change<'_>) -> Option<Event> {
        let is_vote = change.before.log == change.after.log;
        let is_off = |rule| self.rules_off.contains(rule);
        match change.sent {
            _ if change.after.role == Role::Leader => None,
            [] => Some(Event::AwaitsSync { is_vote }),
            _ if is_off(Rule::SyncBeforeAck) => Some(Event::Waived(Rule::SyncBeforeAck)),
            _ => is_off(Rule::StoreVote).then_some(Event::Waived(Rule::StoreVote)),
        }
    }

    /// The member notes the rules that it bypasses in the moment, but not those that are settings.
    fn waived_rule(
        &self,
        cause: Option<&Cause>,
        change: &Change<'_>,
        is_answered: bool,
    ) -> Option<Rule> {
        let after = change.after;
        let setting = match cause {
            // The request failed for another reason, so bypassing the rule made no difference.
            Some(Cause::Message(_)) if after.turn.is_accepted == Some(false) => return None,
            Some(Cause::Control(Control::RetryRead)) => Some(Rule::FreshReadContext),
            Some(Cause::Request(Move::Get { .. })) if is_answered => Some(Rule::ConfirmReads),
            _ => None,
        };
        after.turn.waived.or(setting.filter(|rule| self.rules_off.contains(*rule)))
    }

    /// Checks the two properties that concern availability, after an election timeout.
    fn check_isolation(&mut self, actor: MemberIndex, change: &Change<'_>) {
        let Some(manual) = &mut self.manual else { return };
        let Change { before, after, .. } = *change;
        let slot = &self.members[actor];
        let waived = |rule| {
            let outcome = Outcome { member: slot.name.clone(), event: Event::Waived(rule) };
            self.rules_off.contains(rule).then_some(outcome)
        };
        let heard = manual.members[actor].heard.replace(Vec::new());
        if before.role == Role::Leader
            && after.role == Role::Leader
            && heard.is_some_and(|it| it.len() + 1 < quorum(after))
        {
            let text = format!(
                "{} still leads after a whole election timeout without a quorum",
                slot.name
            );
            manual.outcomes.extend(waived(Rule::CheckQuorum));
            manual.record_violation(Property::IsolatedLeaderStepsDown, text);
        }
        if after.term > before.term && quorum(after) > 1 && slot.config.pre_vote() {
            let text =
                format!("{} began term {} without asking any other member", slot.name, after.term);
            manual.outcomes.extend(waived(Rule::PreVote));
            manual.record_violation(Property::IsolatedMemberKeepsTerm, text);
        }
    }
}

fn explain_control(control: Control, change: &Change<'_>, rules_off: RuleSet) -> Option<Event> {
    let Change { before, after, sent } = *change;
    Some(match control {
        Control::Heartbeat => Event::HeartbeatsSent,
        Control::RetryRead => {
            Event::ReadRetried { has_new_context: !rules_off.contains(Rule::FreshReadContext) }
        }
        Control::CommitBackend => {
            let is_ahead = after.turn.waived == Some(Rule::AtomicAppliedIndex);
            Event::Flushed {
                index: after.applied,
                stored_index: after.applied + u64::from(is_ahead),
            }
        }
        _ if before.role == Role::Leader && after.role == Role::Leader => Event::StaysLeader,
        _ if before.role == Role::Leader => Event::QuorumLost,
        _ if after.term > before.term => Event::Campaigned { term: after.term, is_pre_vote: false },
        _ if after.role == Role::PreCandidate || !sent.is_empty() => {
            Event::Campaigned { term: after.term + 1, is_pre_vote: true }
        }
        _ => Event::CannotCampaign,
    })
}

/// Shortens the explanation of a compound move to its results.
pub(super) fn summarise(played: &Move, outcomes: Vec<Outcome>) -> Vec<Outcome> {
    if !matches!(played, Move::Group { .. } | Move::Replicate { .. } | Move::DeliverAll) {
        return outcomes;
    }
    let is_kept = |(at, outcome): &(usize, &Outcome)| {
        let mut later = outcomes[at + 1..].iter().filter(|it| it.member == outcome.member);
        match &outcome.event {
            Event::Received { .. }
            | Event::Acknowledged { .. }
            | Event::LearntCommit { .. }
            | Event::NextIndexLowered { .. } => false,
            Event::VotesCounted { .. } | Event::EarlierTermNotCommitted { .. } => later
                .all(|it| matches!(it.event, Event::Received { .. } | Event::Acknowledged { .. })),
            Event::AppendRefused { .. } => {
                later.all(|it| !matches!(it.event, Event::Accepted { .. }))
            }
            Event::Accepted { replaced, .. } if !replaced.is_empty() => true,
            Event::Accepted { .. } | Event::Committed { .. } | Event::Voted { .. } => {
                later.all(|it| discriminant(&it.event) != discriminant(&outcome.event))
            }
            Event::Waived(_) | Event::VoteRefused { .. } => {
                later.all(|it| it.event != outcome.event)
            }
            Event::StaleMessage { .. } => later
                .all(|it| it.event != outcome.event && !matches!(it.event, Event::Accepted { .. })),
            _ => true,
        }
    };
    let kept: Vec<Outcome> =
        outcomes.iter().enumerate().filter(is_kept).map(|(_, it)| it.clone()).collect();
    if kept.is_empty() { outcomes } else { kept }
}
