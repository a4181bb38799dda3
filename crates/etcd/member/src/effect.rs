//! The effects of a turn.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{LogEvent, MetricsSample, Output};

/// A result of [`Member::step`](crate::Member::step).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Effect {
    /// An effect on peers, clients or the disk, or the end of the process.
    Output(Output),
    /// An event for etcd's log. Only with [`ServerOptions::logs`](crate::ServerOptions::logs).
    Log(LogEvent),
    /// With the same option: rafthttp's prober is due. Only the network knows why a peer is
    /// unreachable, so the member's owner probes and logs the failures.
    ProbePeers,
    /// A result of [`Member::metrics`](crate::Member::metrics), which the member's owner has added
    /// to a turn.
    Metrics(Box<MetricsSample>),
    /// The member's state at the end of a turn in manual mode.
    Report(Box<raft_rules::Report>),
}

impl Effect {
    pub fn output(&self) -> Option<&Output> {
        if let Effect::Output(output) = self { Some(output) } else { None }
    }

    pub fn output_mut(&mut self) -> Option<&mut Output> {
        if let Effect::Output(output) = self { Some(output) } else { None }
    }

    pub fn into_output(self) -> Option<Output> {
        if let Effect::Output(output) = self { Some(output) } else { None }
    }
}

/// The error of an [`Output::Fatal`]. It displays as etcd's message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FatalError {
    pub kind: FatalKind,
    pub message: String,
}

/// The cause of a [`FatalError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum FatalKind {
    /// The member cannot start with its configuration.
    InvalidConfig,
    /// The log or the backend cannot be recovered from the data directory, or created in it.
    Recovery,
    /// This release cannot run with the cluster's version.
    IncompatibleVersion,
    /// A write to the disk failed.
    Disk,
    /// A snapshot cannot be created, received or installed.
    Snapshot,
    /// A committed entry cannot be applied.
    Apply,
    /// A message from a peer contradicts the log, or one to a peer cannot be encoded.
    PeerMessage,
    /// The corruption check found that the member's data differs from its peers'.
    Corruption,
    /// The member's own code panicked. Only its owner can report that.
    Panic,
}

impl FatalKind {
    pub fn error(self, message: String) -> FatalError {
        FatalError { kind: self, message }
    }
}

impl fmt::Display for FatalError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message)
    }
}

impl std::error::Error for FatalError {}
