//! A read-only view of the raft state.

use std::collections::BTreeMap;

use proto::raftpb::ConfState;

use super::Consensus;
use super::wal_file::conf_state_record;

#[derive(Clone, Copy)]
pub(crate) struct RaftView<'a> {
    consensus: &'a Consensus,
}

impl<'a> RaftView<'a> {
    pub(super) fn new(consensus: &'a Consensus) -> RaftView<'a> {
        RaftView { consensus }
    }

    pub(crate) fn term(self) -> u64 {
        self.consensus.node.term()
    }

    /// The leader known to this member.
    pub(crate) fn leader(self) -> Option<u64> {
        self.consensus.node.leader()
    }

    pub(crate) fn is_leader(self) -> bool {
        self.consensus.node.is_leader()
    }

    pub(crate) fn role(self) -> primitives::Role {
        self.consensus.node.role()
    }

    pub(crate) fn vote(self) -> u64 {
        self.consensus.node.vote()
    }

    pub(crate) fn commit_index(self) -> u64 {
        self.consensus.node.commit_index()
    }

    /// The ticks that raft has missed since the start.
    pub(crate) fn missed_ticks(self, now: crate::Micros) -> u64 {
        self.consensus.ticks.missed(now)
    }

    pub(crate) fn last_index(self) -> u64 {
        self.consensus.node.last_index()
    }

    /// Match indexes of the members, sorted by id; empty unless this is the leader.
    pub(crate) fn match_indexes(self) -> Vec<(u64, u64)> {
        self.consensus.node.match_indexes()
    }

    /// The term of an entry, or the current term if the log no longer has it.
    pub(crate) fn term_at(self, index: u64) -> u64 {
        self.consensus.node.log().term_of(index).unwrap_or(self.term())
    }

    /// The term and the configuration at an entry.
    pub(crate) fn term_and_conf_at(self, index: u64) -> (u64, ConfState) {
        (self.term_at(index), conf_state_record(self.consensus.node.log().conf_state()))
    }

    /// The total data size of the entries in memory, in bytes.
    pub(crate) fn log_bytes(self) -> u64 {
        self.consensus.node.log().data_bytes()
    }

    /// The number of append messages sent, by peer.
    pub(crate) fn appends_sent(self) -> &'a BTreeMap<u64, u64> {
        &self.consensus.appends_sent
    }

    pub(crate) fn appends_received(self) -> u64 {
        self.consensus.appends_received
    }
}
