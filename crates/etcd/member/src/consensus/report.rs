//! Reports the raft state to the checkers and in the member's status.

use bytes::Bytes;
use raft::eraftpb::Entry;

use super::{Consensus, conf_changes, is_conf_change};
use crate::io::LogDigest;
use crate::{MemberStatus, StatusCell};

impl Consensus {
    /// The raft fields of the status; `label` returns a short label for a request.
    pub(crate) fn status(&self, label: impl Fn(&Bytes) -> String) -> MemberStatus {
        let node = &self.node;
        let (votes_granted, votes_refused) = node.votes();
        let cells = node.log().tail(primitives::LOG_CELLS_MAX).iter().map(|entry| StatusCell {
            index: entry.index,
            term: entry.term,
            label: if is_conf_change(entry) {
                change_label(&entry.data)
            } else {
                label(&entry.data)
            },
        });
        MemberStatus {
            role: node.role(),
            term: node.term(),
            vote: node.vote(),
            leader: node.leader().unwrap_or(0),
            commit: node.commit_index(),
            last_index: node.last_index(),
            election_elapsed_ticks: node.election_elapsed_ticks(),
            election_timeout_ticks: node.election_timeout_ticks(),
            votes_granted,
            votes_refused,
            matches: node.match_indexes(),
            cells: cells.collect(),
            ..MemberStatus::default()
        }
    }
}

fn change_label(data: &Bytes) -> String {
    conf_changes::decode(data).map_or("conf change".into(), |change| change.label())
}

/// The digest by which checkers compare entries.
pub(super) fn digest(entry: &Entry) -> LogDigest {
    let kind = entry.get_entry_type() as u64;
    LogDigest { term: entry.term, digest: xxhash_rust::xxh3::xxh3_64_with_seed(&entry.data, kind) }
}
