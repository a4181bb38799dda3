//! The decisions of a member, each recorded where it is made. No trace hash covers them, and all but
//! [`BatchCommit`] only serve explanations. Members are named by id.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decision {
    /// It has counted a vote or a pre-vote, and still campaigns. These members have granted theirs.
    Tallied(Vec<u64>),
    /// Its election timer runs without a heartbeat. Reported at each tick.
    Waiting {
        elapsed_ticks: u32,
        timeout_ticks: u32,
    },
    Raft(RaftDecision),
    /// As the leader, it learnt that a follower has rejected the append after the entry `index`, and
    /// lowered that follower's next index.
    Rejected {
        follower: u64,
        index: u64,
        next_index: u64,
    },
    /// It passed a client's request to the leader, which may be itself. `digest` is that of the log
    /// entry that the request becomes.
    Proposed {
        call: u64,
        leader: u64,
        digest: u64,
    },
    /// The leader, which may be itself, has confirmed its commit index for a client's read.
    ReadIndex {
        call: u64,
        leader: u64,
        index: u64,
    },
    /// As the leader, it applied an entry.
    Applied(Box<Write>),
    /// As the leader, it applied too many entries at once to report them.
    SkippedWrites,
    CommittedBatch(Box<BatchCommit>),
    /// As the leader, it proposed to revoke a lease that had not been renewed.
    LeaseExpired {
        lease: i64,
    },
    /// As the leader, it restarted a lease's timer for a client.
    LeaseRenewed {
        lease: i64,
    },
    /// A request did not fit, so it proposed the NOSPACE alarm.
    QuotaExceeded {
        call: Option<u64>,
        size_bytes: u64,
        quota_bytes: u64,
    },
}

/// A decision about leadership.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RaftDecision {
    /// It asked for votes, or for pre-votes, for this term.
    Campaigned { term: u64, is_pre_vote: bool, trigger: CampaignTrigger },
    /// It handled a request for a vote. Without a refusal, it granted the vote.
    Voted { candidate: u64, term: u64, is_pre_vote: bool, refusal: Option<VoteRefusal> },
    /// `votes` includes its own.
    Elected { term: u64, votes: Vec<u64> },
    /// A leader heard from no quorum for an election timeout.
    LostQuorum,
    /// A leader received a message with a higher term.
    Deposed { by: u64, term: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CampaignTrigger {
    /// Its election timer ran out. It had followed `leader` until then, or 0 for none.
    Timer { timeout_ticks: u32, leader: u64 },
    /// The leader handed its leadership over.
    Transfer { from: u64 },
    /// A quorum had granted its pre-vote.
    PreVote,
}

/// Raft's checks of a vote request, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VoteRefusal {
    StaleTerm,
    /// It is the leader, or has heard from the leader within an election timeout. It does not reply.
    LeaderLease,
    AlreadyVoted {
        candidate: u64,
    },
    /// It already follows a leader of that term.
    HasLeader,
    OlderLastTerm,
    ShorterLog,
}

/// An applied entry that changed something.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Write {
    pub index: u64,
    pub digest: u64,
    /// The store's revision after it.
    pub revision: i64,
    pub size_bytes: u32,
    pub kind: WriteKind,
    /// The first of the keys that it changed.
    pub changes: Vec<KeyChange>,
    /// It changed more keys, or longer ones, than `changes` holds.
    pub has_more: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WriteKind {
    /// A put, a delete or a transaction.
    Keys,
    V2 {
        path: String,
    },
    /// Any other request for v2 keys, such as a delete.
    OtherV2,
    Compaction {
        revision: i64,
    },
    LeaseGrant {
        lease: i64,
        ttl_s: i64,
    },
    LeaseRevoke {
        lease: i64,
    },
    Alarm {
        is_about_space: bool,
        is_raised: bool,
    },
    Auth {
        is_enabled: bool,
    },
    /// A user's password was set, or the user was deleted.
    Password {
        user: String,
        exists: bool,
    },
    /// An empty `user` stands for all users: the role was deleted.
    Role {
        user: String,
        role: String,
        is_granted: bool,
    },
    /// A permission that allows nothing was revoked.
    Permission {
        role: String,
        key: Vec<u8>,
        range_end: Vec<u8>,
        can_read: bool,
        can_write: bool,
    },
    MemberAdd {
        id: u64,
        is_learner: bool,
    },
    MemberPromote {
        id: u64,
    },
    MemberRemove {
        id: u64,
    },
}

/// A key after a write. Its version is 0 if it was deleted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyChange {
    pub key: Vec<u8>,
    /// The beginning of the value, which has `value_bytes` in all.
    pub value: Vec<u8>,
    pub value_bytes: u32,
    pub create_revision: i64,
    pub version: i64,
    pub lease: i64,
}

/// A commit of the backend's batch. Together with the WAL, it determines the database file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BatchCommit {
    /// The last entry in the batch.
    pub index: u64,
    pub term: u64,
    /// An encoded `raftpb.ConfState`.
    pub conf_state: Vec<u8>,
    pub storage_version: Option<String>,
    /// The size of the file, with its free pages.
    pub size_bytes: u64,
    pub keys: u64,
}
