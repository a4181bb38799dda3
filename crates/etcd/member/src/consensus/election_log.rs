//! The lines that etcd's raft library logs about elections.
//!
//! raft-rs logs other texts, so these are derived from its state and its outgoing messages after
//! each call.

use raft::eraftpb::{Message, MessageType};
use raft::{INVALID_ID, Raft, StateRole};

use super::log_store::LogStore;
use crate::LogMessage;

#[derive(Default)]
pub(super) struct ElectionLog {
    /// Lines that the member has not taken yet.
    pub(super) lines: Vec<(LogMessage, String)>,
    /// Role, term and leader at the last call; `None` before the first.
    last: Option<(StateRole, u64, u64)>,
    /// How many of raft's outgoing messages are already examined.
    examined: usize,
    /// The log term and index in the vote request that is being handled.
    request: (u64, u64),
    /// This member's vote in the term of that request, before it was handled.
    vote: u64,
}

/// etcd's name of a message type that may start a term.
fn message_name(kind: MessageType) -> &'static str {
    match kind {
        MessageType::MsgRequestVote => "MsgVote",
        MessageType::MsgRequestPreVote => "MsgPreVote",
        MessageType::MsgRequestVoteResponse => "MsgVoteResp",
        MessageType::MsgRequestPreVoteResponse => "MsgPreVoteResp",
        MessageType::MsgHeartbeat => "MsgHeartbeat",
        MessageType::MsgHeartbeatResponse => "MsgHeartbeatResp",
        MessageType::MsgAppendResponse => "MsgAppResp",
        MessageType::MsgSnapshot => "MsgSnap",
        _ => "MsgApp",
    }
}

fn is_vote_request(message: &Message) -> bool {
    matches!(message.msg_type, MessageType::MsgRequestVote | MessageType::MsgRequestPreVote)
}

fn is_vote_response(message: &Message) -> bool {
    use MessageType::{MsgRequestPreVoteResponse, MsgRequestVoteResponse};
    matches!(message.msg_type, MsgRequestVoteResponse | MsgRequestPreVoteResponse)
}

impl ElectionLog {
    fn log_info(&mut self, text: String) {
        self.lines.push((LogMessage::Raft, text));
    }

    /// Called before raft handles a message.
    pub(super) fn before_step(&mut self, raft: &Raft<LogStore>, message: &Message) {
        let id = raft.id;
        let term = raft.term;
        let from = message.from;
        let kind = message_name(message.msg_type);
        if is_vote_request(message) {
            self.request = (message.log_term, message.index);
            let is_new_term =
                message.msg_type == MessageType::MsgRequestVote && message.term > term;
            self.vote = if is_new_term { INVALID_ID } else { raft.vote };
        }
        let campaigns = matches!(raft.state, StateRole::Candidate | StateRole::PreCandidate);
        if is_vote_response(message) && campaigns {
            let rejection = if message.reject { " rejection" } else { "" };
            self.log_info(format!(
                "{id:x} received {kind}{rejection} from {from:x} at term {term}"
            ));
        } else if message.msg_type == MessageType::MsgTimeoutNow {
            self.log_info(format!(
                "{id:x} [term {term}] received MsgTimeoutNow from {from:x} and starts an election \
                 to get leadership."
            ));
        } else if message.term > term && !kind.starts_with("MsgPreVote") {
            self.log_info(format!(
                "{id:x} [term: {term}] received a {kind} message with higher term from {from:x} \
                 [term: {}]",
                message.term
            ));
        }
    }

    /// Raft's outgoing messages were taken.
    pub(super) fn on_messages_taken(&mut self) {
        self.examined = 0;
    }

    /// Called after every call of raft.
    pub(super) fn log_changes(&mut self, raft: &Raft<LogStore>) {
        let id = raft.id;
        let role = raft.state;
        let term = raft.term;
        let leader = raft.leader_id;
        let Some((last_role, last_term, last_leader)) = self.last.replace((role, term, leader))
        else {
            return self.log_info(format!("{id:x} became follower at term {term}"));
        };
        let new = raft.msgs.get(self.examined..).unwrap_or_default();
        self.examined = raft.msgs.len();
        // A sole voter wins without sending a request.
        if new.iter().any(is_vote_request) || (role == StateRole::Leader && term > last_term) {
            let is_pre_vote = role == StateRole::PreCandidate;
            if is_pre_vote || last_role != StateRole::PreCandidate {
                self.log_info(format!("{id:x} is starting a new election at term {last_term}"));
            }
            let pre = if is_pre_vote { "pre-" } else { "" };
            self.log_info(format!("{id:x} became {pre}candidate at term {term}"));
        }
        if (last_role, role, term) == (StateRole::Leader, StateRole::Follower, last_term)
            && raft.prs().get(id).is_some()
        {
            let text = format!("{id:x} stepped down to follower since quorum is not active");
            self.lines.push((LogMessage::RaftWarning, text));
        }
        if (role, term) != (last_role, last_term) {
            match role {
                StateRole::Follower => {
                    self.log_info(format!("{id:x} became follower at term {term}"))
                }
                StateRole::Leader => self.log_info(format!("{id:x} became leader at term {term}")),
                StateRole::Candidate | StateRole::PreCandidate => {}
            }
        }
        self.log_votes(raft, new);
        let change = match (last_leader, leader) {
            (old, new) if old == new => return,
            (INVALID_ID, new) => format!("elected leader {new:x}"),
            (old, INVALID_ID) => format!("lost leader {old:x}"),
            (old, new) => format!("changed leader from {old:x} to {new:x}"),
        };
        self.log_info(format!("raft.node: {id:x} {change} at term {term}"));
    }

    /// Logs the vote requests and responses among these messages.
    fn log_votes(&mut self, raft: &Raft<LogStore>, messages: &[Message]) {
        let mut votes: Vec<&Message> =
            messages.iter().filter(|it| is_vote_request(it) || is_vote_response(it)).collect();
        // raft-rs sends requests in the order of a hash map.
        primitives::sort_by(&mut votes, |one, other| one.to.cmp(&other.to));
        for message in votes {
            let id = raft.id;
            let term = raft.term;
            let to = message.to;
            let log = &raft.raft_log;
            let own = format!("{id:x} [logterm: {}, index: {}", log.last_term(), log.last_index());
            let kind = message_name(message.msg_type).trim_end_matches("Resp");
            let (log_term, index) = self.request;
            let theirs = format!("{to:x} [logterm: {log_term}, index: {index}] at term {term}");
            self.log_info(match (is_vote_request(message), message.reject) {
                (true, _) => format!("{own}] sent {kind} request to {to:x} at term {term}"),
                (_, true) => format!("{own}, vote: {:x}] rejected {kind} from {theirs}", raft.vote),
                (_, false) => format!("{own}, vote: {:x}] cast {kind} for {theirs}", self.vote),
            });
        }
    }
}
