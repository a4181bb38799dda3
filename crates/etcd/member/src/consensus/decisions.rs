//! Records raft's decisions about leadership, with their reasons.
//!
//! raft-rs does not report why it refuses a vote. The reason is taken from the message and the state
//! that raft is about to check, after any switched-off rule has edited them.

use raft::eraftpb::{Message, MessageType};
use raft::{INVALID_ID, Raft, StateRole};
use raft_rules::{CampaignTrigger, Decision, RaftDecision, VoteRefusal};

use super::log_store::LogStore;
use super::node::Node;

/// A heartbeat resets a follower's timer within this many ticks.
const HEARTBEAT_GAP_TICKS: usize = 1;

/// Raft's state before a call.
#[derive(Clone, Copy)]
struct Before {
    role: StateRole,
    term: u64,
    queued: usize,
}

impl Before {
    fn of(raft: &Raft<LogStore>) -> Before {
        Before { role: raft.state, term: raft.term, queued: raft.msgs.len() }
    }
}

impl Node {
    /// Advances raft's timers. A leader sends heartbeats and checks its quorum. Any other voter
    /// campaigns once its election timeout has passed without a message from a leader.
    pub(super) fn tick_raft(&mut self) {
        let raft = &self.raw.raft;
        let before = Before::of(raft);
        let timeout_ticks = raft.randomized_election_timeout() as u32;
        let trigger = CampaignTrigger::Timer { timeout_ticks, leader: raft.leader_id };
        self.raw.tick();

        let raft = &self.raw.raft;
        if before.role == StateRole::Leader {
            if raft.state != StateRole::Leader {
                self.decide(RaftDecision::LostQuorum);
            }
        } else if raft.msgs.len() > before.queued || raft.term > before.term {
            self.record_campaign(before, trigger, Vec::new());
        } else if raft.election_elapsed > HEARTBEAT_GAP_TICKS && raft.promotable() {
            let elapsed_ticks = raft.election_elapsed as u32;
            self.decisions.push(Decision::Waiting { elapsed_ticks, timeout_ticks });
        }
    }

    /// Passes a peer's message to raft. Errors mean that raft ignored it.
    pub(super) fn step_raft(&mut self, message: Message) {
        use MessageType::{MsgRequestPreVote, MsgRequestVote, MsgTimeoutNow};
        let raft = &self.raw.raft;
        let kind = message.get_msg_type();
        let is_settled = matches!(raft.state, StateRole::Follower | StateRole::Leader);
        let is_request = matches!(kind, MsgRequestVote | MsgRequestPreVote);
        if kind == MessageType::MsgAppendResponse && message.reject && message.term <= raft.term {
            self.step_rejection(message);
        } else if is_settled && !is_request && kind != MsgTimeoutNow && message.term <= raft.term {
            let _ = self.raw.step(message);
        } else {
            self.step_and_record(message, is_request);
        }
    }

    /// Records where a leader goes on after a failed consistency check. raft-rs skips back over all
    /// entries that cannot match, so that may be more than one entry earlier.
    #[cold]
    fn step_rejection(&mut self, message: Message) {
        let Message { from: follower, index, .. } = message;
        let next_index = |node: &Node| node.raw.raft.prs().get(follower).map(|it| it.next_idx);
        let before = next_index(self);
        let _ = self.raw.step(message);

        let after = next_index(self).filter(|it| Some(*it) < before && *it <= index);
        self.decisions.extend(after.map(|next_index| Decision::Rejected {
            follower,
            index,
            next_index,
        }));
    }

    /// Steps a message that may affect an election, and records what raft made of it.
    #[cold]
    fn step_and_record(&mut self, message: Message, is_request: bool) {
        let Message { from, term, .. } = message;
        let kind = message.get_msg_type();
        let before = Before::of(&self.raw.raft);
        let reason = is_request.then(|| reason_to_refuse(&self.raw.raft, &message));
        // Raft forgets its tally when it wins, so take it first.
        let mut votes = self.votes().granted;
        votes.push(from);

        let _ = self.raw.step(message);

        // A higher term ends a leadership.
        if before.role == StateRole::Leader && !self.is_leader() {
            self.decide(RaftDecision::Deposed { by: from, term });
        }

        // The voter's side.
        if let Some(reason) = reason {
            let refusal = match self.raw.raft.msgs.get(before.queued) {
                Some(reply) if !reply.reject => None,
                // A member that has recently heard from a leader ignores the request.
                None if term > before.term => Some(VoteRefusal::LeaderLease),
                _ => Some(reason),
            };
            let is_pre_vote = kind == MessageType::MsgRequestPreVote;
            self.decide(RaftDecision::Voted { candidate: from, term, is_pre_vote, refusal });
            return;
        }

        // The candidate's side. A quorum of pre-votes starts the election, and one of votes wins it.
        let is_elected = before.role != StateRole::Leader && self.is_leader();
        let is_new_candidate =
            self.raw.raft.state == StateRole::Candidate && self.term() > before.term;
        let is_answer = matches!(
            kind,
            MessageType::MsgRequestVoteResponse | MessageType::MsgRequestPreVoteResponse
        );
        if is_elected || is_new_candidate {
            let trigger = match kind {
                MessageType::MsgTimeoutNow => CampaignTrigger::Transfer { from },
                _ => CampaignTrigger::PreVote,
            };
            self.record_campaign(before, trigger, votes);
        } else if is_answer {
            self.decisions.push(Decision::Tallied(self.votes().granted));
        }
    }

    /// Records a new campaign, a won one, or both for a sole voter.
    #[cold]
    fn record_campaign(&mut self, before: Before, trigger: CampaignTrigger, votes: Vec<u64>) {
        let is_pre_vote = self.raw.raft.state == StateRole::PreCandidate;
        let term = self.term() + u64::from(is_pre_vote);
        let is_new = term > before.term;
        if is_new {
            self.decide(RaftDecision::Campaigned { term, is_pre_vote, trigger });
        }
        if self.is_leader() {
            let votes = if is_new { vec![self.raw.raft.id] } else { votes };
            self.decide(RaftDecision::Elected { term, votes });
        }
    }

    fn decide(&mut self, decision: RaftDecision) {
        self.decisions.push(Decision::Raft(decision));
    }
}

/// The first check that the request fails, if raft refuses it. These are Raft's voting rules:
///
/// - A member votes once per term. Any two quorums share a member, so a term has at most one leader
///   (Raft paper, 5.2).
/// - The candidate's log must be at least as up to date as the voter's: a later last term, or the
///   same and no fewer entries. Every quorum has a member with each committed entry, so a candidate
///   that lacks one cannot win (5.4.1).
fn reason_to_refuse(raft: &Raft<LogStore>, request: &Message) -> VoteRefusal {
    let is_undecided = request.term > raft.term || raft.vote == request.from;
    if request.term < raft.term {
        VoteRefusal::StaleTerm
    } else if !is_undecided && raft.vote != INVALID_ID {
        VoteRefusal::AlreadyVoted { candidate: raft.vote }
    } else if !is_undecided && raft.leader_id != INVALID_ID {
        VoteRefusal::HasLeader
    } else if request.log_term < raft.raft_log.last_term() {
        VoteRefusal::OlderLastTerm
    } else {
        VoteRefusal::ShorterLog
    }
}
