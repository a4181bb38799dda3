//! The events that a member reports for its log.
//!
//! The member supplies only the values. The `etcd` program turns them into the lines of its release,
//! from `log/messages.txt` in the crate `etcdmain`, which also names each message's values.

use serde::{Deserialize, Serialize};

/// One event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LogEvent {
    pub message: LogMessage,
    pub values: Vec<String>,
}

macro_rules! log_messages {
    ($($name:ident)*) => {
        /// The kind of an event.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum LogMessage {
            $($name),*
        }

        impl LogMessage {
            pub const ALL: &[LogMessage] = &[$(LogMessage::$name),*];
        }
    };
}

log_messages! {
    Starting Restarting ForcedRestart ServerStarting PublishFailed Raft RaftWarning PeerActive
    PeerInactive ClockDrift ClientRejected PeerRejected HostRejected SlowSync LateHeartbeat
    SlowApply SlowCall ReadIndexRetry ReadIndexTimeout SnapshotSaved SnapshotSent SnapshotApplied
    DatabaseSent Compacted PeriodicCompaction PeriodicCompactionDone RevisionCompaction
    RevisionCompactionDone DefragmentRequested Defragmented DefragmentAnswered QuotaExceeded
    AlarmRaised AlarmDisarmed HealthAlarm HealthNoLeader HealthReadFailed HealthError HealthOk
    AuthEnabled AuthDisabled MemberAdded MemberRemoved MemberUpdated MemberPromoted AddNotStarted
    AddNotConnected RemoveNotStarted RemoveNotConnected VersionProposed VersionSet VersionUpdated
    StorageVersionUpdated DowngradeReady Downgraded CorruptCheckEnabled InitialCheckStarting
    InitialCheckMismatch InitialCheckPassed PeriodicCheckMismatch PeriodicCheckAhead
    PeriodicCheckFinished CompactCheckStarting CompactCheckMismatch CompactCheckPassed
    CompactCheckFinished Signal TransferStarting TransferFinished TransferFailed
    TransferSkippedAsFollower TransferSkippedAsSoleVoter
}
