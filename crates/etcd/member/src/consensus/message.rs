//! Labels raft messages for the diagram and the event log, and merges messages to the same peer.

use primitives::MessageKind;
use raft::eraftpb::{Message, MessageType};

use crate::io::PeerLabel;
use crate::limits;

/// Merges messages where possible. Raft responds to each input separately, but responses to inputs
/// of the same instant can be sent as one. etcd does this for acknowledgements (`processMessages`
/// in `etcdserver/raft.go`).
pub(super) fn merge_messages(messages: Vec<Message>) -> Vec<Message> {
    let mut kept: Vec<Message> = Vec::with_capacity(messages.len());
    for mut message in messages {
        let kind = message.get_msg_type();
        let mut earlier = kept.iter_mut().rev();
        let earlier = earlier.find(|m| m.to == message.to && m.get_msg_type() == kind);
        let is_merged = earlier.is_some_and(|earlier| try_merge(earlier, &mut message));
        if !is_merged {
            kept.push(message);
        }
    }
    kept
}

/// Merges `later` into `earlier`, both to the same peer, if one message can carry both.
fn try_merge(earlier: &mut Message, later: &mut Message) -> bool {
    if earlier.term != later.term {
        return false;
    }
    match later.get_msg_type() {
        MessageType::MsgAppend => {
            let bytes = |m: &Message| m.entries.iter().map(|e| e.data.len() as u64).sum::<u64>();
            let follows = later.index == earlier.index + earlier.entries.len() as u64;
            if !follows || bytes(earlier) + bytes(later) > limits::SIZE_PER_MSG_BYTES_MAX {
                return false;
            }
            earlier.mut_entries().extend(later.take_entries());
            earlier.commit = earlier.commit.max(later.commit);
        }
        // Acknowledging later entries implies the earlier ones.
        MessageType::MsgAppendResponse => {
            if earlier.reject || later.reject || earlier.index > later.index {
                return false;
            }
            *earlier = std::mem::take(later);
        }
        // A quorum for one read also confirms all earlier reads.
        MessageType::MsgHeartbeat => {
            if later.context.is_empty() && !earlier.context.is_empty() {
                return false;
            }
            *earlier = std::mem::take(later);
        }
        _ => return false,
    }
    true
}

/// The fields of a message that the diagram shows.
pub(super) fn label(message: &Message) -> PeerLabel {
    PeerLabel {
        kind: kind(message.get_msg_type()),
        term: message.term,
        index: message.index,
        log_term: message.log_term,
        commit: message.commit,
        entries: message.entries.len() as u32,
        rejected: message.reject,
    }
}

fn kind(message_type: MessageType) -> MessageKind {
    match message_type {
        MessageType::MsgRequestPreVote => MessageKind::PreVote,
        MessageType::MsgRequestPreVoteResponse => MessageKind::PreVoteReply,
        MessageType::MsgRequestVote => MessageKind::Vote,
        MessageType::MsgRequestVoteResponse => MessageKind::VoteReply,
        MessageType::MsgAppend => MessageKind::Append,
        MessageType::MsgAppendResponse => MessageKind::AppendReply,
        MessageType::MsgHeartbeat => MessageKind::Heartbeat,
        MessageType::MsgHeartbeatResponse => MessageKind::HeartbeatReply,
        MessageType::MsgReadIndex => MessageKind::ReadIndex,
        MessageType::MsgReadIndexResp => MessageKind::ReadIndexReply,
        MessageType::MsgSnapshot => MessageKind::Snapshot,
        MessageType::MsgTimeoutNow => MessageKind::TimeoutNow,
        MessageType::MsgPropose => MessageKind::Propose,
        _ => MessageKind::Other,
    }
}

#[cfg(test)]
mod tests {
    use raft::eraftpb::Entry;

    use super::*;

    fn message(kind: MessageType, to: u64, index: u64, commit: u64, entries: u64) -> Message {
        let entry = |at| Entry { index: index + at, data: vec![7; 10].into(), ..Entry::default() };
        let entries: Vec<Entry> = (1..=entries).map(entry).collect();
        let mut message = Message { to, index, commit, ..Message::default() };
        message.set_msg_type(kind);
        message.set_entries(entries.into());
        message
    }

    fn format_messages(messages: Vec<Message>) -> String {
        let one = |m: &Message| {
            let entries: String = m.entries.iter().map(|e| format!("+{}", e.index)).collect();
            let rejected = if m.reject { " no" } else { "" };
            format!("{}:{}{entries} c{}{rejected}", m.to, m.index, m.commit)
        };
        messages.iter().map(one).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn consecutive_appends_are_merged() {
        let append = |to, index, commit, entries| {
            message(MessageType::MsgAppend, to, index, commit, entries)
        };
        let all =
            vec![append(2, 5, 3, 2), append(3, 5, 3, 2), append(2, 7, 3, 1), append(2, 8, 4, 0)];
        assert_eq!(format_messages(merge_messages(all)), "2:5+6+7+8 c4, 3:5+6+7 c3");
        let gap = vec![append(2, 5, 3, 1), append(2, 7, 3, 1), append(2, 3, 3, 1)];
        assert_eq!(format_messages(merge_messages(gap.clone())), format_messages(gap));
        let mut large = vec![append(2, 5, 3, 1), append(2, 6, 3, 1)];
        large[0].mut_entries()[0].data = vec![7; limits::SIZE_PER_MSG_BYTES_MAX as usize].into();
        assert_eq!(merge_messages(large).len(), 2);
    }

    #[test]
    fn the_last_acknowledgement_replaces_earlier_ones() {
        let reply = |index, reject| {
            let reply = message(MessageType::MsgAppendResponse, 1, index, 3, 0);
            Message { reject, ..reply }
        };
        assert_eq!(
            format_messages(merge_messages(vec![reply(5, false), reply(7, false)])),
            "1:7 c3"
        );
        for mixed in [[(7, false), (5, false)], [(5, true), (7, false)], [(5, false), (7, true)]] {
            let mixed = mixed.map(|(index, reject)| reply(index, reject)).to_vec();
            assert_eq!(format_messages(merge_messages(mixed.clone())), format_messages(mixed));
        }
    }

    #[test]
    fn merging_heartbeats_keeps_the_read_context() {
        let beat = |context: &'static [u8]| {
            let beat = message(MessageType::MsgHeartbeat, 2, 0, 3, 0);
            Message { context: context.into(), ..beat }
        };
        let contexts = |messages: Vec<Message>| -> Vec<Vec<u8>> {
            merge_messages(messages).iter().map(|m| m.context.to_vec()).collect()
        };
        assert_eq!(contexts(vec![beat(b""), beat(b"1"), beat(b"2")]), [b"2"]);
        assert_eq!(contexts(vec![beat(b"1"), beat(b"")]), [&b"1"[..], b""]);
        let next_term = Message { term: 9, ..beat(b"2") };
        assert_eq!(merge_messages(vec![beat(b"1"), next_term]).len(), 2);
    }
}
