//! The rules of Raft and etcd that can be switched off, a member's decisions, and its interface in
//! manual mode, as plain data. No etcd flag and no client can switch a rule off; only the member's owner can.

mod decision;
mod rule;

use primitives::Role;
use serde::{Deserialize, Serialize};

pub use decision::*;
pub use rule::{Rule, RuleSet};

/// An instruction from a member's owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Control {
    /// In manual mode the member's clock stands still, and each turn ends with a [`Report`].
    Configure {
        is_manual: bool,
        rules_off: RuleSet,
    },
    /// The election timer fires. A leader checks its quorum, and any other voter campaigns.
    ElectionTimeout,
    /// An election timeout has passed, so a follower no longer ignores vote requests.
    ExpireLeaderLease,
    Heartbeat,
    /// The timer of an unanswered ReadIndex request fires.
    RetryRead,
    /// The backend's periodic commit is due.
    CommitBackend,
    /// All simple tokens reach the end of their lifetime.
    ExpireTokens,
    /// This number, in decimal, becomes a simple token of the user `root`.
    AssignRootToken(u64),
    /// It becomes the leader of its current term, without an election or an empty entry.
    Lead,
}

/// A member's state at the end of a turn. Members are named by id, and 0 is none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Report {
    pub role: Role,
    pub term: u64,
    pub vote: u64,
    pub leader: u64,
    pub commit: u64,
    pub applied: u64,
    /// The newest entries, oldest first.
    pub log: Vec<LogEntry>,
    pub voters: Vec<u64>,
    /// The votes that a candidate has received, including its own.
    pub votes: Vec<u64>,
    /// A leader's match index for each member.
    pub matches: Vec<(u64, u64)>,
    /// The index of the entry that a leader sends to each follower next.
    pub next_indexes: Vec<(u64, u64)>,
    /// The first keys of its store, with the beginnings of their values.
    pub data: Vec<(String, String)>,
    /// A ReadIndex request is unanswered.
    pub is_reading: bool,
    pub turn: TurnNotes,
}

/// The decisions of one turn that the member's state does not show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TurnNotes {
    /// Whether raft accepted a vote request or an append. `None` if it did not reply.
    pub is_accepted: Option<bool>,
    /// A rule that is off and would have led to another decision.
    pub waived: Option<Rule>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEntry {
    pub index: u64,
    pub term: u64,
    /// Such as `put x=1` or `empty`.
    pub label: String,
}

/// The parts of a Raft message that its label lacks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct MessageContents {
    pub entries: Vec<LogEntry>,
    /// The context of the read that the message requests or confirms.
    pub read_context: Option<u64>,
}
