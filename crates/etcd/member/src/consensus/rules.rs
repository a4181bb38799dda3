//! Switches off rules of Raft without changing raft-rs, and fires its timers in manual mode.
//!
//! A check is bypassed by editing the message or raft's public state just before the step, so that
//! the check passes.

use super::log_store::LogStore;
use raft::eraftpb::{Message, MessageType};
use raft::{RawNode, ReadOnlyOption, StateRole};
use raft_rules::{Control, Rule, RuleSet, TurnNotes};

use super::node::Node;
use super::{Consensus, is_conf_change};
use crate::{MemberBug, MemberConfig, limits};

#[derive(Default)]
pub(super) struct Switches {
    pub(super) is_manual: bool,
    rules_off: RuleSet,
    notes: TurnNotes,
}

impl Switches {
    pub(super) fn is_off(&self, rule: Rule) -> bool {
        self.rules_off.contains(rule)
    }

    /// Called where `rule` is about to intervene. Returns whether it is off.
    fn waive(&mut self, rule: Rule) -> bool {
        if self.is_off(rule) {
            self.notes.waived = Some(rule);
        }
        self.is_off(rule)
    }
}

/// raft-rs's lease-based reads trust the leader's role without checking any lease.
pub(super) fn read_only_option(skips_quorum: bool) -> ReadOnlyOption {
    if skips_quorum { ReadOnlyOption::LeaseBased } else { ReadOnlyOption::Safe }
}

impl Consensus {
    pub(crate) fn configure(&mut self, flags: &MemberConfig, is_manual: bool, rules_off: RuleSet) {
        self.node.switches = Switches { is_manual, rules_off, notes: TurnNotes::default() };
        let raft = &mut self.node.raw.raft;
        raft.pre_vote = flags.pre_vote() && !rules_off.contains(Rule::PreVote);
        raft.check_quorum = !rules_off.contains(Rule::CheckQuorum);
        raft.read_only.option = read_only_option(
            flags.has_planted(MemberBug::ReadWithoutQuorum)
                || rules_off.contains(Rule::ConfirmReads),
        );
        // One entry per append, as if each were large, so that the user can deliver it separately.
        raft.max_msg_size = if is_manual { 0 } else { limits::SIZE_PER_MSG_BYTES_MAX };
    }

    /// See [`Switches::waive`].
    pub(crate) fn waive(&mut self, rule: Rule) -> bool {
        self.node.switches.waive(rule)
    }

    pub(crate) fn take_notes(&mut self) -> TurnNotes {
        std::mem::take(&mut self.node.switches.notes)
    }

    pub(crate) fn fire_timer(&mut self, timer: Control) {
        let raft = &mut self.node.raw.raft;
        match (timer, raft.state) {
            (Control::Heartbeat, _) => raft.ping(),
            (Control::ElectionTimeout, StateRole::Leader) if !raft.check_quorum => {}
            (Control::ElectionTimeout, StateRole::Leader) => {
                let msg_type = MessageType::MsgCheckQuorum;
                let _ = raft.step(Message { msg_type, from: raft.id, ..Message::default() });
            }
            (Control::ElectionTimeout, _) => {
                raft.election_elapsed = raft.randomized_election_timeout();
                self.node.tick();
            }
            (Control::Lead, StateRole::Follower) => {
                raft.term -= 1;
                raft.become_candidate();
                raft.become_leader();
                self.node.remove_empty_entry();
            }
            (Control::ExpireLeaderLease, StateRole::Follower) => {
                raft.election_elapsed = raft.election_elapsed.max(raft.election_timeout());
            }
            _ => {}
        }
        self.node.after_raft_call();
    }
}

impl Node {
    /// Passes a peer's message to raft, bypassing the rules that are off.
    pub(super) fn step_with_switches(&mut self, mut message: Message) {
        if self.switches.rules_off.is_empty() && !self.switches.is_manual {
            return self.step_raft(message);
        }
        let mut first_vote = None;
        match message.get_msg_type() {
            MessageType::MsgRequestVote => {
                self.skip_log_comparison(&mut message);
                first_vote = self.allow_second_vote(&message);
            }
            MessageType::MsgRequestPreVote => self.skip_log_comparison(&mut message),
            MessageType::MsgAppend => self.skip_consistency_check(&mut message),
            MessageType::MsgReadIndex if message.term == 0 => {
                return self.request_read(|raw| _ = raw.step(message));
            }
            _ => self.allow_concurrent_change(&message),
        }
        let refusal = self.refuse_old_term(&message);
        let is_append_reply = message.get_msg_type() == MessageType::MsgAppendResponse;
        let queued = self.raw.raft.msgs.len();
        self.step_raft(message);
        if self.raw.raft.msgs.len() == queued {
            self.raw.raft.msgs.extend(refusal);
        }
        let is_accepted = self.raw.raft.msgs.get(queued).map(|reply| !reply.reject);
        self.switches.notes.is_accepted = is_accepted;
        if let Some(vote) = first_vote.filter(|_| is_accepted != Some(true)) {
            self.raw.raft.vote = vote;
        }
        if is_append_reply {
            self.commit_earlier_terms();
        }
    }

    /// The reply to a request from an old term, which makes its sender a follower (Raft paper,
    /// Figure 2). raft-rs never answers such a request for a vote, and answers such a leader only
    /// with the pre-vote or the check of the quorum.
    fn refuse_old_term(&self, request: &Message) -> Option<Message> {
        use MessageType::{MsgAppend, MsgHeartbeat, MsgSnapshot};
        let raft = &self.raw.raft;
        let (msg_type, reject) = match request.get_msg_type() {
            MessageType::MsgRequestVote => (MessageType::MsgRequestVoteResponse, true),
            MsgAppend | MsgHeartbeat | MsgSnapshot => (MessageType::MsgAppendResponse, false),
            _ => return None,
        };
        let is_old = (1..raft.term).contains(&request.term);
        (is_old && self.switches.is_off(Rule::CheckQuorum)).then(|| Message {
            msg_type,
            reject,
            from: raft.id,
            to: request.from,
            term: raft.term,
            ..Message::default()
        })
    }

    /// Called once a member has become the leader, before its next Ready.
    #[cold]
    pub(super) fn on_elected(&mut self) {
        if self.switches.waive(Rule::EmptyEntry) {
            self.remove_empty_entry();
        }
    }

    /// Takes back the entry that raft has just appended. Its appends still probe the followers.
    fn remove_empty_entry(&mut self) {
        let raft = &mut self.raw.raft;
        let unstable = &mut raft.raft_log.unstable;
        if let Some(entry) = unstable.entries.pop() {
            unstable.entries_size -= raft::util::entry_approximate_size(&entry);
        }
        raft.msgs.iter_mut().for_each(|message| message.entries.clear());
    }

    /// Lets `step` pass a ReadIndex request to raft. A leader drops it unless its committed entry is
    /// from its own term, so to bypass that it takes this entry's term for the moment.
    pub(super) fn request_read(&mut self, step: impl FnOnce(&mut RawNode<LogStore>)) {
        let raft = &mut self.raw.raft;
        let term = raft.term;
        let queued = raft.msgs.len();
        let is_early = self.switches.is_off(Rule::CommitBeforeReads)
            && raft.state == StateRole::Leader
            && !raft.commit_to_current_term();
        if is_early && self.switches.waive(Rule::CommitBeforeReads) {
            raft.term = raft.raft_log.commit_info().1;
        }
        step(&mut self.raw);
        if is_early {
            self.raw.raft.term = term;
            self.raw.raft.msgs[queued..].iter_mut().for_each(|message| message.term = term);
        }
    }

    /// Returns the vote to restore if raft refuses the request for another reason.
    fn allow_second_vote(&mut self, request: &Message) -> Option<u64> {
        let raft = &mut self.raw.raft;
        let is_second = raft.state == StateRole::Follower
            && request.term == raft.term
            && ![raft::INVALID_ID, request.from].contains(&raft.vote);
        (is_second && self.switches.waive(Rule::OneVotePerTerm))
            .then(|| std::mem::replace(&mut raft.vote, request.from))
    }

    fn skip_log_comparison(&mut self, request: &mut Message) {
        let log = &self.raw.raft.raft_log;
        let is_up_to_date = log.is_up_to_date(request.index, request.log_term);
        let is_long_enough = request.index >= log.last_index();
        if !is_up_to_date && self.switches.waive(Rule::CompareLogs) {
            request.index = log.last_index();
            request.log_term = log.last_term();
        } else if is_up_to_date != is_long_enough && self.switches.waive(Rule::TermsBeforeLengths) {
            request.log_term = log.last_term();
        }
    }

    /// A follower that lacks the preceding index still refuses, because a log cannot have a gap.
    fn skip_consistency_check(&mut self, append: &mut Message) {
        let log = &self.raw.raft.raft_log;
        if (log.committed..=log.last_index()).contains(&append.index)
            && let Ok(term) = log.term(append.index)
            && term != append.log_term
            && self.switches.waive(Rule::ConsistencyCheck)
        {
            append.log_term = term;
        }
    }

    pub(super) fn allow_concurrent_change(&mut self, proposal: &Message) {
        let raft = &mut self.raw.raft;
        if raft.has_pending_conf()
            && proposal.entries.iter().any(is_conf_change)
            && self.switches.waive(Rule::OneMembershipChange)
        {
            raft.pending_conf_index = 0;
        }
    }

    /// Commits every entry that a quorum has, whatever its term.
    pub(super) fn commit_earlier_terms(&mut self) {
        if !self.switches.is_off(Rule::CommitOwnTerm) || !self.is_leader() {
            return;
        }
        let raft = &mut self.raw.raft;
        let (index, _) = raft.mut_prs().maximal_committed_index();
        if index > raft.raft_log.committed && self.switches.waive(Rule::CommitOwnTerm) {
            raft.raft_log.commit_to(index);
            raft.bcast_append();
        }
    }
}
