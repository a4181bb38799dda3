//! Bugs that can be injected into a member to show that the simulation and its checkers find them.
//! No etcd flag enables one, and none is active by default.

use serde::{Deserialize, Serialize};

/// A bug of a kind that etcd or others have had.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum MemberBug {
    /// Acknowledgements are sent before the data is durable.
    AckBeforeSync,
    /// A vote is given before it is durable.
    VoteBeforeSync,
    /// A snapshot lacks the voter configuration.
    SnapshotWithoutMembers,
    /// The backend lacks its consistent index, so entries are applied again.
    BackendWithoutIndex,
    /// The backend's consistent index is one too high, so one entry is skipped.
    BackendIndexTooHigh,
    /// A torn tail of the log is not truncated, and writing continues after it.
    TornTailKept,
    /// Old files are purged before the snapshot that replaces them is durable.
    PurgedTooEarly,
    /// The backend has no leases.
    BackendWithoutLeases,
    /// The backend lacks the compacted revision.
    BackendWithoutCompaction,
    /// The backend's checksum is not verified.
    RotNotLookedFor,
    /// A write that failed on a full disk is treated as successful.
    FullDiskNotNoticed,
    /// A leader answers reads without confirming its leadership with a quorum.
    ReadWithoutQuorum,
    /// A candidate claims a longer log than it has.
    BoastfulCandidate,
    /// Some proposals are sent a second time although the first was accepted.
    RetriedProposal,
    /// A removed member still counts towards the quorum.
    RemovedStillCounts,
    /// Leases expire by the wall clock.
    LeasesByWallClock,
    /// A watch from a past revision starts at the next event instead.
    WatchWithoutPast,

    // etcd once had most of the following. The issue numbers are its own.
    /// A ReadIndex request is retried with the same context (issue 20418).
    ReadRetrySameContext,
    /// The leader answers for leases before it has applied what is committed (issue 13675).
    LeaseBeforeApply,
    /// A new leader answers for leases before it has applied the entries of earlier terms.
    LessorPromotedEarly,
    /// A leader whose raft loop has stalled renews leases without asking a quorum (issue 15247).
    StalledLeaderRenews,
    /// `--force-new-cluster` cuts the log at the WAL's commit index, even if the database is ahead.
    ForceNewClusterAtWalCommit,
    /// In every release, a progress request is answered before the watchers are synced (issue 15220).
    ProgressBeforeEvents,
    /// In every release, a compaction drops the tombstones at its own revision (issue 18089).
    CompactionDropsTombstones,
    /// An id that a client has asked to revoke stays expired, also for a later lease.
    RevokedIdStaysExpired,
}

impl MemberBug {
    pub const ALL: [MemberBug; 25] = [
        MemberBug::AckBeforeSync,
        MemberBug::VoteBeforeSync,
        MemberBug::SnapshotWithoutMembers,
        MemberBug::BackendWithoutIndex,
        MemberBug::BackendIndexTooHigh,
        MemberBug::TornTailKept,
        MemberBug::PurgedTooEarly,
        MemberBug::BackendWithoutLeases,
        MemberBug::BackendWithoutCompaction,
        MemberBug::RotNotLookedFor,
        MemberBug::FullDiskNotNoticed,
        MemberBug::ReadWithoutQuorum,
        MemberBug::BoastfulCandidate,
        MemberBug::RetriedProposal,
        MemberBug::RemovedStillCounts,
        MemberBug::LeasesByWallClock,
        MemberBug::WatchWithoutPast,
        MemberBug::ReadRetrySameContext,
        MemberBug::LeaseBeforeApply,
        MemberBug::LessorPromotedEarly,
        MemberBug::StalledLeaderRenews,
        MemberBug::ForceNewClusterAtWalCommit,
        MemberBug::ProgressBeforeEvents,
        MemberBug::CompactionDropsTombstones,
        MemberBug::RevokedIdStaysExpired,
    ];

    /// As a command line names it: `ack-before-sync`.
    pub fn name(self) -> String {
        let mut name = String::new();
        for letter in format!("{self:?}").chars() {
            if letter.is_ascii_uppercase() && !name.is_empty() {
                name.push('-');
            }
            name.push(letter.to_ascii_lowercase());
        }
        name
    }
}
