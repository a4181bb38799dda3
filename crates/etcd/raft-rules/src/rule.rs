//! The rules, with their names on the command line.

use primitives::texts;
use serde::{Deserialize, Serialize};

/// A rule of Raft or etcd. [`Rule::statement`] describes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Rule {
    OneVotePerTerm,
    StoreVote,
    CompareLogs,
    TermsBeforeLengths,
    ConsistencyCheck,
    CommitOwnTerm,
    SyncBeforeAck,
    OneMembershipChange,
    ConfirmReads,
    FreshReadContext,
    AtomicAppliedIndex,
    PreVote,
    CheckQuorum,
    EmptyEntry,
    CommitBeforeReads,
}

impl Rule {
    pub const ALL: &[Rule] = &[
        Rule::OneVotePerTerm,
        Rule::StoreVote,
        Rule::CompareLogs,
        Rule::TermsBeforeLengths,
        Rule::ConsistencyCheck,
        Rule::CommitOwnTerm,
        Rule::SyncBeforeAck,
        Rule::OneMembershipChange,
        Rule::ConfirmReads,
        Rule::FreshReadContext,
        Rule::AtomicAppliedIndex,
        Rule::PreVote,
        Rule::CheckQuorum,
        Rule::EmptyEntry,
        Rule::CommitBeforeReads,
    ];

    pub fn name(self) -> &'static str {
        match self {
            Rule::OneVotePerTerm => "one-vote-per-term",
            Rule::StoreVote => "store-vote",
            Rule::CompareLogs => "compare-logs",
            Rule::TermsBeforeLengths => "terms-before-lengths",
            Rule::ConsistencyCheck => "consistency-check",
            Rule::CommitOwnTerm => "commit-own-term",
            Rule::SyncBeforeAck => "sync-before-ack",
            Rule::OneMembershipChange => "one-membership-change",
            Rule::ConfirmReads => "confirm-reads",
            Rule::FreshReadContext => "fresh-read-context",
            Rule::AtomicAppliedIndex => "atomic-applied-index",
            Rule::PreVote => "pre-vote",
            Rule::CheckQuorum => "check-quorum",
            Rule::EmptyEntry => "empty-entry",
            Rule::CommitBeforeReads => "commit-before-reads",
        }
    }

    pub fn from_name(name: &str) -> Option<Rule> {
        Rule::ALL.iter().copied().find(|rule| rule.name() == name)
    }

    /// The rule as one English sentence.
    pub fn statement(self) -> &'static str {
        texts(match self {
            Rule::OneVotePerTerm => "A member votes for at most one candidate in a term.",
            Rule::StoreVote => "A member stores its vote on disk before it sends it.",
            Rule::CompareLogs => {
                "A member votes only for a candidate whose log is at least as up to date as its own."
            }
            Rule::TermsBeforeLengths => {
                "A voter compares the terms of the last entries, and the lengths of the logs only if those are equal."
            }
            Rule::ConsistencyCheck => {
                "A follower accepts an append only if it has the preceding entry, with the same term."
            }
            Rule::CommitOwnTerm => {
                "A leader commits an entry from an earlier term only together with one from its own term."
            }
            Rule::SyncBeforeAck => "A member syncs an entry to disk before it acknowledges it.",
            Rule::OneMembershipChange => {
                "A leader accepts a membership change only after it has applied the previous one."
            }
            Rule::ConfirmReads => {
                "Before it answers a read, a leader confirms with a quorum that it still leads."
            }
            Rule::FreshReadContext => "A retried read request gets a new context.",
            Rule::AtomicAppliedIndex => {
                "A member stores the applied index atomically with the data."
            }
            Rule::PreVote => {
                "A member raises its term only after a quorum has said that it could win the election."
            }
            Rule::EmptyEntry => "A new leader appends an empty entry.",
            Rule::CommitBeforeReads => {
                "A new leader answers reads only after it has committed an entry of its own term."
            }
            Rule::CheckQuorum => {
                "A leader steps down if it has not heard from a quorum for an election timeout."
            }
        })
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RuleSet(u16);

impl RuleSet {
    pub fn contains(self, rule: Rule) -> bool {
        self.0 & (1 << rule as u16) != 0
    }

    pub fn set(&mut self, rule: Rule, is_member: bool) {
        self.0 = self.0 & !(1 << rule as u16) | u16::from(is_member) << rule as u16;
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = Rule> {
        Rule::ALL.iter().copied().filter(move |rule| self.contains(*rule))
    }
}
