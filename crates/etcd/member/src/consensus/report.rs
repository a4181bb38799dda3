//! Reports the raft state to the checkers and in the member's status.

use bytes::Bytes;
use protobuf::Message as _;
use raft::eraftpb::{Entry, EntryType, Message, MessageType};
use raft_rules::{LogEntry, MessageContents};
use store_report::mvcc::inside;

use super::log_files::{Log, fatal_text, read_log};
use super::node::Votes;
use super::recovery::to_raft_entry;
use super::{Consensus, conf_changes, is_conf_change};
use crate::conf_change::Change;
use crate::data_dir::DataDir;
use crate::io::LogDigest;
use crate::{MemberStatus, StatusCell};

impl Consensus {
    /// The newest entries of the log, the oldest first.
    pub(crate) fn newest_entries(
        &self,
        count: usize,
        label: impl Fn(&Bytes) -> String,
    ) -> Vec<LogEntry> {
        self.node.log().tail(count).iter().map(|entry| describe(entry, &label)).collect()
    }

    /// Each follower's next index, by id. Empty unless this is the leader.
    pub(crate) fn next_indexes(&self) -> Vec<(u64, u64)> {
        let raft = &self.node.raw.raft;
        let followers = self.node.match_indexes().into_iter().filter(|it| it.0 != raft.id);
        followers.filter_map(|(id, _)| Some((id, raft.prs().get(id)?.next_idx))).collect()
    }

    /// The raft fields of the status; `label` returns a short label for a request.
    pub(crate) fn status(&self, label: impl Fn(&Bytes) -> String) -> MemberStatus {
        let node = &self.node;
        let Votes { granted: votes_granted, refused: votes_refused } = node.votes();
        let cells = node.log().tail(primitives::LOG_CELLS_MAX).iter().map(|entry| StatusCell {
            index: entry.index,
            term: entry.term,
            label: entry_label(entry, &label),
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

/// The contents of a raft message; empty for any other bytes.
pub(crate) fn message_contents(bytes: &Bytes, label: impl Fn(&Bytes) -> String) -> MessageContents {
    let mut contents = MessageContents::default();
    let Ok(message) = Message::parse_from_carllerche_bytes(bytes) else { return contents };
    let context = match (message.get_msg_type(), message.entries.first()) {
        (MessageType::MsgReadIndex | MessageType::MsgReadIndexResp, Some(entry)) => &entry.data,
        (MessageType::MsgHeartbeat | MessageType::MsgHeartbeatResponse, _) => &message.context,
        _ => {
            contents.entries =
                message.entries.iter().map(|entry| describe(entry, &label)).collect();
            return contents;
        }
    };
    contents.read_context = context[..].try_into().ok().map(u64::from_be_bytes);
    contents
}

/// Reads the end of the WAL into `wal`.
///
/// # Errors
/// The text with which a member would refuse to start.
#[cold]
pub(crate) fn read_wal(
    dir: &DataDir<'_>,
    label: &dyn Fn(&Bytes) -> String,
    wal: &mut inside::Wal,
) -> Result<(), String> {
    let Log { recovered, snapshot } = read_log(dir).map_err(|error| fatal_text(&error))?;
    wal.snapshot_index = snapshot.map_or(0, |it| it.get_metadata().index);
    wal.commit = recovered.hard_state.commit;
    wal.last_index = wal.snapshot_index + recovered.entries.len() as u64;
    wal.synced_index = wal.last_index;
    for logged in &recovered.entries[recovered.entries.len().saturating_sub(inside::ROWS_MAX)..] {
        let label = entry_label(&to_raft_entry(logged)?, label);
        wal.entries.push(inside::Entry { index: logged.index, label });
    }
    Ok(())
}

fn describe(entry: &Entry, label: impl Fn(&Bytes) -> String) -> LogEntry {
    LogEntry { index: entry.index, term: entry.term, label: entry_label(entry, label) }
}

fn entry_label(entry: &Entry, label: impl Fn(&Bytes) -> String) -> String {
    if !is_conf_change(entry) {
        return label(&entry.data);
    }
    conf_changes::decode(&entry.data).map_or("conf change".into(), |change| change.label())
}

/// The digest by which checkers compare entries.
pub(crate) fn digest(entry: &Entry) -> LogDigest {
    let kind = entry.get_entry_type() as u64;
    LogDigest { term: entry.term, digest: xxhash_rust::xxh3::xxh3_64_with_seed(&entry.data, kind) }
}

/// The digest of the entry that a request becomes.
pub(crate) fn request_digest(data: &[u8]) -> u64 {
    xxhash_rust::xxh3::xxh3_64_with_seed(data, EntryType::EntryNormal as u64)
}

pub(crate) fn change_digest(change: &Change) -> u64 {
    let data = conf_changes::encode(change);
    digest(&Entry { entry_type: EntryType::EntryConfChange, data, ..Entry::default() }).digest
}
