//! The bugs that a simulated run can inject, to show that the checkers detect them.

use cluster::InjectedBug;
use frame::board::Rule;
use member::{EtcdBug, Member};

/// Every injected bug. [`InjectedBug`] is part of the stable API and cannot grow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SimBug {
    Injected(InjectedBug),
    /// See [`Member::retrying_reads_with_same_context`].
    ReadRetrySameContext,
    /// A rule of Raft or etcd is switched off in all members.
    RuleOff(Rule),
    /// All members have this bug.
    Etcd(EtcdBug),
}

impl From<InjectedBug> for SimBug {
    fn from(bug: InjectedBug) -> SimBug {
        SimBug::Injected(bug)
    }
}

impl SimBug {
    /// One bug of each kind, with its command-line name.
    pub fn all() -> Vec<(String, SimBug)> {
        let injected = InjectedBug::all().into_iter().map(|(name, bug)| (name, bug.into()));
        let fixed = [
            ("read-retry-same-context", SimBug::ReadRetrySameContext),
            ("lease-before-apply", SimBug::Etcd(EtcdBug::LeaseBeforeApply)),
            ("lessor-promoted-early", SimBug::Etcd(EtcdBug::LessorPromotedEarly)),
            ("stalled-leader-renews", SimBug::Etcd(EtcdBug::StalledLeaderRenews)),
            ("force-new-cluster-at-wal-commit", SimBug::Etcd(EtcdBug::ForceNewClusterAtWalCommit)),
            ("progress-before-events", SimBug::Etcd(EtcdBug::ProgressBeforeEvents)),
            ("compaction-drops-tombstones", SimBug::Etcd(EtcdBug::CompactionDropsTombstones)),
            ("revoked-id-stays-expired", SimBug::Etcd(EtcdBug::RevokedIdStaysExpired)),
        ];
        injected.chain(fixed.map(|(name, bug)| (name.into(), bug))).collect()
    }
}

/// The constructor of the members of a run with this bug.
pub(super) fn member_constructor(bug: Option<SimBug>) -> fn() -> Member {
    use EtcdBug::*;
    match bug {
        Some(SimBug::ReadRetrySameContext | SimBug::Etcd(ReadRetrySameContext)) => {
            Member::retrying_reads_with_same_context
        }
        Some(SimBug::Etcd(LeaseBeforeApply)) => || Member::with_bug(LeaseBeforeApply),
        Some(SimBug::Etcd(LessorPromotedEarly)) => || Member::with_bug(LessorPromotedEarly),
        Some(SimBug::Etcd(StalledLeaderRenews)) => || Member::with_bug(StalledLeaderRenews),
        Some(SimBug::Etcd(ForceNewClusterAtWalCommit)) => {
            || Member::with_bug(ForceNewClusterAtWalCommit)
        }
        Some(SimBug::Etcd(ProgressBeforeEvents)) => || Member::with_bug(ProgressBeforeEvents),
        Some(SimBug::Etcd(CompactionDropsTombstones)) => {
            || Member::with_bug(CompactionDropsTombstones)
        }
        Some(SimBug::Etcd(RevokedIdStaysExpired)) => || Member::with_bug(RevokedIdStaysExpired),
        _ => Member::new,
    }
}
