//! The inputs and outputs of a member.
//!
//! Both are plain data that can be sent to a worker, recorded and hashed. The trace hash of a run
//! covers all of them, so every field counts when two runs are compared.

use std::ops::Range;

use bytes::Bytes;
use primitives::MessageKind;
use proto::{Metadata, Status};
use raft_rules::Control;
use serde::{Deserialize, Serialize};

use crate::{DiskFile, FatalError, KeyFiles, MemberConfig};

/// One call of one client, unique in the session.
pub type CallId = u64;

/// An event delivered to a member.
#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub enum Input {
    /// The process starts with the contents of its data directory.
    Start { config: Box<MemberConfig>, disk: Vec<DiskFile> },
    /// [`crate::TICK_US`] of this member's clock have passed.
    Tick,
    /// A raft message from another member; an empty one is rafthttp's link heartbeat.
    Peer { from: u64, bytes: Bytes },
    /// The connection to a peer broke: its process is gone.
    PeerLost { peer: u64 },
    /// A unary call; `method` is gRPC's full path.
    Call { call: CallId, method: String, metadata: Metadata, request: Bytes },
    /// A stream is opened; its messages follow as [`Input::Message`]s.
    Open { call: CallId, method: String, metadata: Metadata },
    /// A client message on an open stream.
    Message { call: CallId, message: Bytes },
    /// The client will send no more on this stream.
    CloseSend { call: CallId },
    /// The caller gave up or went away.
    CancelCall { call: CallId },
    /// The disk finished an operation that requested a notification.
    DiskDone { op: u64 },
    /// An operation failed, and everything after it.
    DiskFailed { reason: String },
    /// Its machine's wall clock was moved ([`MemberConfig::epoch_us`]).
    Clock { epoch_us: u64 },
    /// Brings the database file up to date, for example because a user is about to read it.
    Commit,
    /// SIGTERM.
    Stop,
    /// `lab trap`: panic in the member's own code.
    Trap,
    /// `lab corrupt`: damage the newest value, in memory and in the backend file.
    Corrupt,
    /// A certificate or its key changed on disk.
    Reload(Box<KeyFiles>),
    /// `lab reseed`: generate the current and all later election timeouts from this seed.
    Reseed { seed: u64 },
    /// The client of a stream has fallen behind in reading, or has caught up. Its watchers get no
    /// events in between, and then read them from the history.
    Backpressure { call: CallId, is_blocked: bool },
    /// One `--heartbeat-interval` has passed. Only with
    /// [`ServerOptions::has_raft_timer`](crate::ServerOptions::has_raft_timer).
    RaftTick,
    /// An intervention of the lab, such as a move of manual mode.
    Control(Control),
}

/// An effect produced by a member.
#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub enum Output {
    /// A message to a peer. The label is used only by the diagram.
    Peer { to: u64, bytes: Bytes, label: PeerLabel },
    /// A response message on an open stream.
    Message { call: CallId, message: Bytes },
    /// The answer to a call, or the end of a stream (then an `Ok` is empty). `index` is the log
    /// entry that it acknowledges, 0 for none.
    Reply { call: CallId, result: Result<Bytes, Status>, index: u64 },
    /// Disk operations, to be done in order. `op` 0 wants no [`Input::DiskDone`].
    Disk { op: u64, ops: Vec<DiskOp> },
    /// A trace event for the checkers, the event log and the diagram.
    Trace(Trace),
    /// A graceful stop is complete.
    Exited,
    /// The member was removed from the cluster, and its process exits.
    Removed,
    /// The member hit a fatal error, and its process exits.
    Fatal(FatalError),
}

/// How a peer message is drawn.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PeerLabel {
    pub kind: MessageKind,
    pub term: u64,
    /// Index of the entry before those carried, or the index that the message refers to.
    pub index: u64,
    pub log_term: u64,
    pub commit: u64,
    pub entries: u32,
    pub rejected: bool,
}

/// One operation on a member's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum DiskOp {
    /// Appends bytes to a file, creating it if missing. Not durable before a sync.
    Append { path: String, bytes: Bytes },
    /// Everything written to the file so far becomes durable.
    Sync { path: String },
    /// Replaces the file as a whole, durably, or not at all (write, sync, rename).
    Replace { path: String, bytes: Bytes },
    /// Like `Replace`, but the range `kept` is preserved; `bytes` is the content before and after
    /// it.
    ReplaceAround { path: String, kept: Range<u64>, bytes: Bytes },
    /// Shortens the file, durably (repair of a torn tail).
    Truncate { path: String, len: u64 },
    /// Renames a file durably, replacing any file with the target name.
    Rename { from: String, to: String },
    /// Deletes a file, durably.
    Remove { path: String },
}

/// Term and content of a log entry, small enough to keep for every member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LogDigest {
    pub term: u64,
    /// XXH3 over type and data.
    pub digest: u64,
}

/// An applied entry, for the checkers of client histories.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AppliedEntry {
    /// The request; empty for other entries (a new leader's first entry, a membership change).
    pub data: Bytes,
    /// The request was rejected before it reached the store: permission denied, or an active alarm.
    pub refused: bool,
}

/// An event that a member reports about itself.
#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub enum Trace {
    /// It started from disk with this log and this commit index.
    Started {
        cluster_id: u64,
        term: u64,
        vote: u64,
        commit: u64,
        /// Index of the first entry of `log`: more than 1 after a snapshot.
        first_index: u64,
        log: Vec<LogDigest>,
    },
    /// Role, term or known leader changed. `leader` 0: none.
    Role {
        role: primitives::Role,
        term: u64,
        leader: u64,
    },
    /// It gave its vote in this term.
    Voted {
        term: u64,
        vote: u64,
    },
    /// These entries replace any existing ones from `first_index` on.
    Appended {
        first_index: u64,
        log: Vec<LogDigest>,
    },
    Committed {
        index: u64,
    },
    /// A snapshot from the leader replaces the log up to `index`.
    Snapshot {
        index: u64,
        term: u64,
    },
    /// That snapshot is installed, as if all entries up to `index` were applied.
    Installed {
        index: u64,
        revision: i64,
    },
    /// A digest of the whole state right after `index` was applied.
    State {
        index: u64,
        digest: u64,
    },
    /// The full entries applied from `first_index` on; only when
    /// [`MemberConfig::tells_entries`](crate::MemberConfig::tells_entries) is set.
    Entries {
        first_index: u64,
        entries: Vec<AppliedEntry>,
    },
    /// The members as this one knows them, after a change.
    Membership {
        cluster_id: u64,
        members: Vec<crate::MemberInfo>,
        version: crate::ClusterVersion,
    },
    /// All entries up to `index` are applied; `revision` is the store's after it.
    Applied {
        index: u64,
        revision: i64,
    },
}
