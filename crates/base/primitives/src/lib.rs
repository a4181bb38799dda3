//! The few plain types and hashes that every layer shares, and the encoding of messages between instances.
//!
//! A change here rebuilds almost everything, so a type belongs in the highest crate that its users
//! share.

mod fnv;
mod language;
mod order;
mod sentence;
mod splitmix;
pub mod text;
mod wire;

pub use fnv::{FNV1A_32_BASIS, extend_fnv1a_32, fnv1a_32, fnv1a_64};
pub use language::{Language, pseudo_localise};
pub use order::{collect_ordered, sort, sort_by};
pub use sentence::{Sentence, fill, plural, texts};
pub use splitmix::SplitMix64;
pub use wire::{decode, encode, encode_into};

use serde::{Deserialize, Serialize};

/// Virtual time in microseconds since the session began.
pub type Micros = u64;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    #[default]
    Follower,
    Leader,
    PreCandidate,
    Candidate,
    Learner,
}

impl Role {
    /// The word that `state()` and `data-role` carry.
    pub fn as_str(self) -> &'static str {
        match self {
            Role::Follower => "follower",
            Role::Leader => "leader",
            Role::PreCandidate => "pre-candidate",
            Role::Candidate => "candidate",
            Role::Learner => "learner",
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    #[default]
    Stopped,
    Running,
    Crashed,
    Paused,
}

impl Status {
    /// The word that `state()` and `data-status` carry.
    pub fn as_str(self) -> &'static str {
        match self {
            Status::Stopped => "stopped",
            Status::Running => "running",
            Status::Crashed => "crashed",
            Status::Paused => "paused",
        }
    }
}

/// The maximum number of log entries in a member's status.
pub const LOG_CELLS_MAX: usize = 12;

/// The kind of a message, which selects its symbol in the diagram.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "kebab-case")]
pub enum MessageKind {
    #[default]
    Other,
    PreVote,
    PreVoteReply,
    Vote,
    VoteReply,
    Append,
    AppendReply,
    Heartbeat,
    HeartbeatReply,
    ReadIndex,
    ReadIndexReply,
    Snapshot,
    TimeoutNow,
    /// A follower passes a client's proposal on to the leader.
    Propose,
    /// rafthttp's own keep-alive on an idle stream; drawn only on request.
    LinkHeartbeat,
    /// A client's request and its reply.
    Call,
    Reply,
}

impl MessageKind {
    /// Whether it is a heartbeat or a heartbeat response.
    pub fn is_heartbeat(self) -> bool {
        matches!(self, Self::Heartbeat | Self::HeartbeatReply | Self::LinkHeartbeat)
    }
}
