//! Converts membership changes between etcd's encoding and that of raft-rs.
//!
//! raft-rs parses every proposed change, numbers the learner type differently and has no type for
//! URL updates. Changes therefore use raft-rs's type numbers in memory and between members
//! ([`to_raft`]), and etcd's in the WAL ([`from_raft`]).

use bytes::Bytes;
use prost::Message as _;
use proto::raftpb;
use raft::eraftpb::{ConfChange, ConfChangeType};

use crate::conf_change::{Change, Kind};

/// etcd's `ConfChangeType` values.
const ADD_NODE: i32 = 0;
const REMOVE_NODE: i32 = 1;
const UPDATE_NODE: i32 = 2;
const ADD_LEARNER_NODE: i32 = 3;

/// raft-rs's number for a learner.
const RAFT_ADD_LEARNER_NODE: i32 = 2;
/// Appended to a URL update, which raft-rs sees as an addition: field 15 with value 1.
const RAFT_UPDATE_MARK: [u8; 2] = [0x78, 0x01];

/// Converts a change from etcd's WAL encoding to that of raft-rs.
///
/// # Errors
/// The bytes are not a conf change.
pub(super) fn to_raft(data: &[u8]) -> Result<Bytes, String> {
    let mut change = unmarshal(data)?;
    let is_update = change.r#type == UPDATE_NODE;
    change.r#type = match change.r#type {
        ADD_LEARNER_NODE => RAFT_ADD_LEARNER_NODE,
        UPDATE_NODE => ADD_NODE,
        ADD_NODE => ADD_NODE,
        REMOVE_NODE => REMOVE_NODE,
        other => return Err(format!("unknown conf change type {other}")),
    };
    let mut bytes = change.encode_to_vec();
    if is_update {
        bytes.extend(RAFT_UPDATE_MARK);
    }
    Ok(bytes.into())
}

/// The reverse of [`to_raft`].
///
/// # Errors
/// The bytes are not a conf change.
pub(super) fn from_raft(data: &[u8]) -> Result<Bytes, String> {
    let mut change = unmarshal(data)?;
    change.r#type = match change.r#type {
        // A context is JSON or empty, so no other change ends with these bytes.
        ADD_NODE if data.ends_with(&RAFT_UPDATE_MARK) => UPDATE_NODE,
        RAFT_ADD_LEARNER_NODE => ADD_LEARNER_NODE,
        other => other,
    };
    Ok(change.encode_to_vec().into())
}

fn unmarshal(data: &[u8]) -> Result<raftpb::ConfChange, String> {
    raftpb::ConfChange::decode(data).map_err(|e| format!("failed to unmarshal conf change: {e}"))
}

/// Encodes a change for raft-rs.
pub(super) fn encode(change: &Change) -> Bytes {
    to_raft(&change.marshal()).expect("a change of our own making is one")
}

/// Decodes the data of a raft-rs entry.
///
/// # Errors
/// The bytes are not an etcd conf change, so this member's log does not match the cluster's.
pub(super) fn decode(data: &[u8]) -> Result<Change, String> {
    Change::unmarshal(&from_raft(data)?)
}

/// The change to apply to raft. A rejected change or a URL update gets node id 0, which raft
/// ignores.
pub(super) fn change_to_apply(change: &Change, accepted: bool) -> ConfChange {
    let mut raft = ConfChange::default();
    if !accepted {
        return raft;
    }
    raft.change_type = match &change.kind {
        Kind::Add { member, .. } if member.is_learner => ConfChangeType::AddLearnerNode,
        Kind::Remove => ConfChangeType::RemoveNode,
        _ => ConfChangeType::AddNode,
    };
    if !matches!(change.kind, Kind::Update { .. } | Kind::Nothing) {
        raft.node_id = change.node_id;
    }
    raft
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::MemberInfo;

    #[test]
    fn every_kind_round_trips_through_the_raft_encoding() {
        let member = MemberInfo { id: 5, ..MemberInfo::default() };
        let learner = MemberInfo { is_learner: true, ..member.clone() };
        for kind in [
            Kind::Add { member: member.clone(), promote: false },
            Kind::Add { member: learner, promote: false },
            Kind::Remove,
            Kind::Update { member },
        ] {
            let change = Change { id: 7, node_id: 5, kind };
            let encoded = encode(&change);
            assert_eq!(decode(&encoded).unwrap(), change);
            assert_eq!(from_raft(&encoded).unwrap(), change.marshal());
            // raft-rs parses the change like this when it is proposed.
            protobuf::Message::parse_from_bytes(&encoded).map(|_: ConfChange| ()).unwrap();
        }
        assert!(decode(b"\x10\x09").is_err());
    }
}
