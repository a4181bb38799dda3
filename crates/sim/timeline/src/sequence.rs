//! The data of the sequence diagram: messages, the members' states and partitions over time.

use primitives::{MessageKind, Micros, Role};
use serde::{Deserialize, Serialize};

/// Asks for the newest part of the run up to a time.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Query {
    /// A time after the present means the present.
    pub end_us: Micros,
    /// Leaves out client requests and log replication.
    pub elections_only: bool,
}

impl Query {
    /// All kinds of message, up to this time.
    pub fn ending_at(now_us: Micros) -> Query {
        Query { end_us: now_us, elections_only: false }
    }
}

/// A part of a run. Of the heartbeats, it has only the first two on each link after another event.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sequence {
    pub start_us: Micros,
    pub end_us: Micros,
    /// All members, followed by the clients that appear in `messages`.
    pub lanes: Vec<Lane>,
    /// In order of sending. The last ones may arrive after `end_us`.
    pub messages: Vec<Message>,
    /// In order of time, beginning with each member's last change before `start_us`.
    pub changes: Vec<StateChange>,
    /// In order of time, beginning with the last one before `start_us`.
    pub partitions: Vec<Partition>,
}

/// A member, or a machine whose programs call members.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Lane {
    pub name: String,
    pub is_member: bool,
}

/// A message between two lanes, which are given by index.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Message {
    pub from: u16,
    pub to: u16,
    pub kind: MessageKind,
    pub sent_us: Micros,
    /// For a lost message, the time at which it would have arrived.
    pub arrives_us: Micros,
    pub is_lost: bool,
    /// A refused vote, a rejected append or a failed call.
    pub is_rejected: bool,
    /// One of several responses to a call.
    pub is_streamed: bool,
    pub term: u64,
    /// The index before the entries carried, or the index that the message refers to.
    pub index: u64,
    pub entries: u32,
    /// For calls and replies, the method without its service: `Put`.
    pub method: String,
    /// The beginning of a request's key, if it has one.
    pub key: String,
}

/// A member's state from this time on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateChange {
    pub time_us: Micros,
    pub lane: u16,
    pub process: ProcessState,
    pub role: Role,
    pub term: u64,
}

impl StateChange {
    /// Whether the member considers itself the leader.
    pub fn is_leader(&self) -> bool {
        self.process.is_alive() && self.role == Role::Leader
    }
}

/// The state of a member's process, or the way in which it ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProcessState {
    #[default]
    Running,
    Paused,
    Stopped,
    Killed,
    Crashed,
    Removed,
}

impl ProcessState {
    pub fn is_alive(self) -> bool {
        matches!(self, ProcessState::Running | ProcessState::Paused)
    }
}

/// The links that a partition or a firewall blocks from this time on. None once it has healed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Partition {
    pub time_us: Micros,
    /// Pairs of sending and receiving lane.
    pub blocked: Vec<(u16, u16)>,
}

impl Sequence {
    /// A member's state at a time. `None` before its first start, and for a client.
    pub fn state_at(&self, lane: u16, time_us: Micros) -> Option<&StateChange> {
        let count = self.changes.partition_point(|change| change.time_us <= time_us);
        self.changes[..count].iter().rfind(|change| change.lane == lane)
    }

    /// The links that are blocked at a time.
    pub fn blocked_links_at(&self, time_us: Micros) -> &[(u16, u16)] {
        let partition = self.partitions.iter().rfind(|partition| partition.time_us <= time_us);
        partition.map_or(&[], |partition| &partition.blocked)
    }

    /// The state of the leader with the highest term at a time.
    pub fn leader_at(&self, time_us: Micros) -> Option<&StateChange> {
        let states = (0..self.lanes.len() as u16).filter_map(|lane| self.state_at(lane, time_us));
        states.filter(|state| state.is_leader()).max_by_key(|state| state.term)
    }
}
