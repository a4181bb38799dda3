//! Bugs that a member can be given, to show that the checkers detect them. etcd once had most.

/// An injected bug. [`crate::MemberBug`] is part of the stable API and cannot grow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum EtcdBug {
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
