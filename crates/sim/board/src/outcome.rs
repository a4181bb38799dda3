//! The explanation of a move, and the reasons for refusing one.

use primitives::MessageKind;
use raft_rules::{LogEntry, Rule};
use serde::{Deserialize, Serialize};

use crate::{MessageRef, Property, RequestState};

/// One sentence of an explanation. `member` is its subject.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    pub member: String,
    pub event: Event,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// It asked for votes, or for pre-votes, for this term.
    Campaigned {
        term: u64,
        is_pre_vote: bool,
    },
    /// It is not a voter, or has yet to apply a membership change or to sync its log.
    CannotCampaign,
    Voted {
        candidate: String,
        term: u64,
        is_pre_vote: bool,
    },
    VoteRefused {
        candidate: String,
        reason: VoteRefusal,
    },
    VotesCounted {
        votes: u32,
        needed: u32,
    },
    Elected {
        term: u64,
    },
    /// A leader or candidate became a follower of this term.
    SteppedDown {
        term: u64,
    },
    /// A leader's election timer fired. Unless the rule is off, it has heard from a quorum.
    StaysLeader,
    QuorumLost,
    /// A leader added an entry to its own log.
    Appended {
        entry: LogEntry,
    },
    /// A follower accepted entries up to `index`.
    Accepted {
        index: u64,
        /// The conflicting entries that it deleted.
        replaced: Vec<LogEntry>,
    },
    /// A follower lacks the append's preceding entry.
    AppendRefused {
        index: u64,
        term: u64,
    },
    /// A leader learnt of that refusal. It had sent the entries from `earlier` on.
    NextIndexLowered {
        follower: String,
        earlier: u64,
        index: u64,
    },
    /// A leader learnt that the follower's log matches up to `index`.
    Acknowledged {
        follower: String,
        index: u64,
    },
    /// The same for an entry of an earlier term that is now on a quorum, but is not committed.
    EarlierTermNotCommitted {
        index: u64,
    },
    Committed {
        index: u64,
    },
    /// A follower learnt the leader's commit index.
    LearntCommit {
        index: u64,
    },
    /// A leader put an empty entry in place of a membership change.
    ChangeRefused,
    /// It has written to its disk, and sends its reply only after the sync.
    AwaitsSync {
        is_vote: bool,
    },
    /// A leader sent heartbeats to confirm a read.
    ConfirmingRead,
    ReadRetried {
        has_new_context: bool,
    },
    /// It passed a request on to the leader.
    Forwarded {
        leader: String,
    },
    /// It keeps a request until it has a leader that can serve it.
    RequestWaits,
    /// A request to this member ended.
    Answered {
        request: u32,
        state: RequestState,
    },
    HeartbeatsSent,
    /// The message is from an earlier term than the member's.
    StaleMessage {
        from: String,
        term: u64,
    },
    /// A message without any effect that the board shows.
    Received {
        from: String,
        kind: MessageKind,
    },
    Dropped {
        to: String,
        kind: MessageKind,
    },
    Duplicated {
        to: String,
        kind: MessageKind,
    },
    Synced,
    /// It committed its backend with the data up to `index`, and `stored_index` as its applied index.
    Flushed {
        index: u64,
        stored_index: u64,
    },
    Crashed {
        loses_write: bool,
    },
    Started {
        term: u64,
    },
    /// Its process ended by itself, with this message.
    Exited {
        reason: String,
    },
    /// A rule that is off would have intervened in the preceding outcome.
    Waived(Rule),
    /// `member` is empty.
    Violated(Property),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VoteRefusal {
    AlreadyVoted {
        candidate: String,
    },
    /// It already follows a leader of that term.
    HasLeader,
    /// It is the leader, or has heard from the leader within an election timeout.
    LeaderLease,
    OlderLastTerm,
    ShorterLog,
}

impl Event {
    /// The rule that decided the event.
    pub fn rule(&self) -> Option<Rule> {
        Some(match self {
            Event::Campaigned { is_pre_vote: true, .. } => Rule::PreVote,
            Event::VoteRefused { reason, .. } => match reason {
                VoteRefusal::AlreadyVoted { .. } | VoteRefusal::HasLeader => Rule::OneVotePerTerm,
                VoteRefusal::LeaderLease => Rule::CheckQuorum,
                VoteRefusal::OlderLastTerm => Rule::TermsBeforeLengths,
                VoteRefusal::ShorterLog => Rule::CompareLogs,
            },
            Event::StaysLeader | Event::QuorumLost => Rule::CheckQuorum,
            Event::AppendRefused { .. } => Rule::ConsistencyCheck,
            Event::EarlierTermNotCommitted { .. } => Rule::CommitOwnTerm,
            Event::ChangeRefused => Rule::OneMembershipChange,
            Event::AwaitsSync { is_vote: true } => Rule::StoreVote,
            Event::AwaitsSync { is_vote: false } => Rule::SyncBeforeAck,
            Event::ConfirmingRead => Rule::ConfirmReads,
            Event::ReadRetried { .. } => Rule::FreshReadContext,
            Event::Flushed { .. } => Rule::AtomicAppliedIndex,
            Event::Waived(rule) => *rule,
            _ => return None,
        })
    }
}

/// The reason why a command is impossible. A refused command changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// The command has no valid text form, or its logs are impossible; with the English error.
    Syntax(String),
    NotManual,
    /// The session has real clients, or members that are programs on machines.
    Unsupported,
    /// Another command is still being played.
    Busy,
    NotOnOffer,
    UnknownMember(String),
    Down(String),
    NotLeader(String),
    AlreadyLeader(String),
    NoSuchMessage(MessageRef),
    NothingToDeliver,
    /// etcd's transport never duplicates this kind of message, and relies on that.
    NeverDuplicated(MessageKind),
    NoPendingWrite(String),
    NoPendingRead(String),
    NoPendingRequest(u32),
    /// It is not a voter, or the last one.
    CannotRemove(String),
    /// Drawn logs do not fit the cluster, which has this many members.
    MemberCount(u32),
}
