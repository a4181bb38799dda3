//! The facts from which explanations are built: faults, Raft's decisions, the user's requests and
//! the writes, each with the input that caused it.
//!
//! Every list is bounded, and is in order of time.

use std::collections::VecDeque;

pub use host_query::{
    Answer, CertificateError, Client, Comparison, ComparisonTarget, ErrorKind, Operation,
    OperationKind, RangeNeeds, Request, TypedLine,
};
use primitives::{Micros, Role};
pub use raft_rules::{CampaignTrigger, KeyChange, RaftDecision, VoteRefusal, Write, WriteKind};
use serde::{Deserialize, Serialize};

pub use crate::ids::{Connection, HostId, MemberIndex, Port};
use crate::sequence::ProcessState;

/// The sending member and the receiving one.
pub type Link = (MemberIndex, MemberIndex);

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Facts {
    pub now: ClusterState,
    pub members: Vec<Member>,
    pub machines: Vec<String>,
    pub data_dirs: Vec<world_view::DataDirReport>,
    pub faults: VecDeque<Fault>,
    pub raft: VecDeque<RaftFact>,
    pub rejections: VecDeque<Rejection>,
    pub runs: VecDeque<Run>,
    /// The writes of the user's commands, and all that do more than change keys.
    pub writes: VecDeque<WriteFact>,
    /// The latest writes of other clients.
    pub other_writes: VecDeque<WriteFact>,
    /// Each member's copy of the entries of the user's requests, and of expired leases.
    pub copies: VecDeque<EntryCopy>,
    pub snapshots: VecDeque<SnapshotFact>,
    /// By member: its state after each of its latest turns that changed it.
    pub histories: Vec<VecDeque<(Micros, MemberState)>>,
    /// Changes of keys up to this time may be missing.
    pub writes_complete_us: Micros,
    /// By machine: its encoded state and history. Only a diagnosis asks for them.
    pub inspections: Vec<Vec<u8>>,
    /// They come with the inspections.
    pub closed_databases: Vec<Database>,
}

/// The database in a data directory.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Database {
    pub machine: HostId,
    pub path: String,
    pub contents: world_view::Contents,
}

impl Facts {
    /// This is not generic, so that its code is optimised for size with this crate.
    pub fn encode(&self) -> Vec<u8> {
        primitives::encode(self)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Member {
    pub name: String,
    pub machine: HostId,
    pub is_before_3_6: bool,
    pub serves_v2: bool,
    /// The number of keys at its latest batch commit.
    pub keys: u64,
    pub revision: i64,
    pub quota_bytes: u64,
    /// It last ended because its machine was replaced by an empty one.
    pub has_lost_machine: bool,
    pub tick_us: Micros,
    pub client_port: Port,
    /// The path on its machine.
    pub data_dir: String,
    /// Its list of members, with itself.
    pub peers: Vec<Peer>,
}

/// An entry of a member list.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Peer {
    pub id: u64,
    pub name: String,
    pub urls: Vec<String>,
    pub is_learner: bool,
    /// It has published its client URLs, so it has once been part of the cluster.
    pub has_joined: bool,
    /// The running member that the list's owner finds at those URLs.
    pub listener: Option<MemberIndex>,
}

/// All members at one time.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ClusterState {
    pub time_us: Micros,
    pub members: Vec<MemberState>,
    /// The links between members that carry no messages.
    pub cuts: Vec<Link>,
    /// The links whose TLS handshake fails.
    pub broken: Vec<Link>,
    /// Those that `lab latency` has set.
    pub latencies_ms: Vec<(Link, u32)>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct MemberState {
    pub id: u64,
    pub cluster_id: u64,
    pub process: ProcessState,
    pub role: Role,
    pub term: u64,
    /// The id of the leader that it knows, or 0.
    pub leader: u64,
    pub last_index: u64,
    pub commit: u64,
    /// When its disk completes, or completed, the last write so far.
    pub synced_us: Micros,
    /// The first index of each of the newest terms in its log, and that term.
    pub terms: Vec<(u64, u64)>,
    /// The voters that it knows, one bit for each member's index.
    pub voters: u64,
    /// The number of its voters that have never run.
    pub unstarted_voters: u8,
    /// Its learners, like `voters`.
    pub learners: u64,
    /// The id of each member in its list that has never run, and whether that is a learner.
    pub unstarted: Vec<(u64, bool)>,
    /// The id of the member that it has voted for in its term, or 0.
    pub vote: u64,
    /// While it campaigns, the ids of the members whose votes or pre-votes it has received.
    pub votes: Vec<u64>,
    /// Its election timer, while no heartbeats reset it.
    pub timer: Option<Timer>,
}

impl MemberState {
    /// `None` beyond its log, and for old entries.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        let run = self.terms.iter().rfind(|(first, _)| *first <= index);
        run.filter(|_| index <= self.last_index).map(|(_, term)| *term)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timer {
    pub due_us: Micros,
    pub timeout_us: Micros,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Fault {
    pub kind: FaultKind,
    /// Empty if no input is known to have caused it.
    pub inputs: Vec<TypedLine>,
    /// Just after it began.
    pub state: ClusterState,
    pub repair: Option<Repair>,
}

impl Fault {
    /// Whether it was in effect at any time of a span.
    pub fn overlaps(&self, start_us: Micros, end_us: Micros) -> bool {
        self.state.time_us <= end_us
            && self.repair.as_ref().is_none_or(|repair| repair.state.time_us > start_us)
    }

    pub fn blocks(&self, connection: Connection) -> bool {
        let Connection { from, to, .. } = connection;
        match &self.kind {
            FaultKind::Partition { machines, .. } => {
                machines.contains(&(from, to)) || machines.contains(&(to, from))
            }
            FaultKind::Firewall { ports, .. } => ports.contains(&connection),
            _ => false,
        }
    }

    /// Whether it keeps a member from handling some messages.
    pub fn can_lose_messages_to(&self, to: MemberIndex) -> bool {
        match &self.kind {
            FaultKind::Down { member, .. } | FaultKind::Paused { member } => *member == to,
            FaultKind::Partition { links, .. } | FaultKind::Firewall { links, .. } => {
                links.iter().any(|link| link.1 == to)
            }
            _ => false,
        }
    }
}

/// The end of a fault.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Repair {
    pub input: Option<TypedLine>,
    pub state: ClusterState,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum FaultKind {
    /// `error` is its last log line, if it crashed or has failed to start since.
    Down {
        member: MemberIndex,
        end: ProcessState,
        error: String,
        failed_start_us: Micros,
        /// It crashed because of `lab trap`.
        is_trap: bool,
    },
    Paused {
        member: MemberIndex,
    },
    /// `machines` is empty where all members share one.
    Partition {
        links: Vec<Link>,
        machines: Vec<(HostId, HostId)>,
    },
    /// It blocks `links` between members, and `ports` for clients.
    Firewall {
        machine: HostId,
        links: Vec<Link>,
        ports: Vec<Connection>,
    },
    /// Two members' TLS handshake fails.
    PeerTls {
        link: Link,
        error: String,
    },
    SlowDisk {
        member: MemberIndex,
        latency_us: Micros,
    },
    FullDisk {
        member: MemberIndex,
        room_bytes: u64,
    },
    /// A flipped bit or a deleted data directory, which shows at the next start.
    DamagedData {
        member: MemberIndex,
        is_removed: bool,
    },
    /// A changed value, which only the corruption checks find.
    Corruption {
        member: MemberIndex,
    },
    /// It was added, and has not run yet.
    Unstarted {
        id: u64,
        is_learner: bool,
    },
    Clock {
        machine: HostId,
    },
    /// `lab timeout`. It is over at once, as is `Dropped`.
    Timeout {
        member: MemberIndex,
    },
    Dropped {
        link: Link,
        kind: primitives::MessageKind,
    },
    /// In both directions.
    Latency {
        link: Link,
        latency_us: Micros,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RaftFact {
    pub member: MemberIndex,
    pub event: RaftEvent,
    /// Just after it, but for an overwritten entry just before.
    pub state: ClusterState,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum RaftEvent {
    Decided(RaftDecision),
    /// It received entries that were committed without it.
    CaughtUp {
        first_index: u64,
        last_index: u64,
    },
    /// It deleted these entries, which conflicted with the leader's.
    Overwritten {
        first_index: u64,
        last_index: u64,
    },
    Snapshot {
        index: u64,
    },
}

/// A follower has rejected the append after the entry `index`, and its leader has lowered its next index.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Rejection {
    pub leader: MemberIndex,
    pub follower: MemberIndex,
    pub index: u64,
    pub next_index: u64,
    pub state: ClusterState,
}

/// One invocation of etcdctl or kubectl by the user.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Run {
    pub line: TypedLine,
    pub machine: HostId,
    pub pid: u32,
    pub client: Client,
    pub began_us: Micros,
    /// `None` while it runs.
    pub ended_us: Option<Micros>,
    /// `None` after a signal.
    pub code: Option<i32>,
    pub certificate_error: Option<CertificateError>,
    /// The newest. A retry with the same result is not listed again.
    pub calls: VecDeque<Call>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Call {
    /// The host's number for it, and the world's.
    pub host_call: u64,
    pub world_call: u64,
    pub request: Request,
    pub address: String,
    /// `None` if no machine has the address.
    pub connection: Option<Connection>,
    /// The member that listens there, or did until it ended.
    pub member: Option<MemberIndex>,
    /// When it was sent.
    pub state: ClusterState,
    pub answer: Option<Answer>,
    pub answered_us: Micros,
    pub proposal: Option<Proposal>,
    /// For a linearizable read: the id of the leader, and the commit index that it confirmed.
    pub read_index: Option<(u64, u64)>,
}

/// A request on its way through the log.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Proposal {
    pub digest: u64,
    /// The id of the leader that it was passed to.
    pub leader: u64,
    pub proposed: ClusterState,
    /// The index and the term of its entry, once a leader has appended it.
    pub entry: Option<(u64, u64)>,
    /// When the last member so far appended it.
    pub copied: Option<ClusterState>,
    pub decided: Option<Outcome>,
}

impl Proposal {
    /// The outcome, if that is a commit of its own entry.
    pub fn commit(&self) -> Option<&Outcome> {
        self.decided.as_ref().filter(|it| it.is_committed)
    }
}

/// The commit that decides whether a proposal's entry stays.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    /// False if an entry of another term was committed in its place, or before it.
    pub is_committed: bool,
    /// The member that committed.
    pub by: MemberIndex,
    pub state: ClusterState,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct WriteFact {
    pub write: Write,
    pub cluster_id: u64,
    pub leader: MemberIndex,
    pub origin: WriteOrigin,
    pub state: ClusterState,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum WriteOrigin {
    Command(TypedLine),
    /// The leader revoked a lease that had not been renewed.
    Expiry,
    /// A member raised the alarm, because the request of `line` did not fit.
    Quota {
        member: MemberIndex,
        line: Option<TypedLine>,
        size_bytes: u64,
        quota_bytes: u64,
    },
    /// Another client, or etcd itself.
    Other,
}

impl WriteFact {
    pub fn line(&self) -> Option<&TypedLine> {
        match &self.origin {
            WriteOrigin::Command(line) => Some(line),
            _ => None,
        }
    }
}

/// The way of one entry through one member. A time is 0 until it has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryCopy {
    pub member: MemberIndex,
    pub index: u64,
    pub term: u64,
    pub appended_us: Micros,
    /// When its sync is due. The member may end before.
    pub synced_us: Micros,
    pub applied_us: Micros,
    /// When a batch commit wrote it to the database file.
    pub stored_us: Micros,
}

/// A member wrote a Raft snapshot: its own, or one that it had received.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SnapshotFact {
    pub member: MemberIndex,
    pub began_us: Micros,
    pub synced_us: Micros,
}
