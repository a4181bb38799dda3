//! Membership changes as raft-rs can read them.
//!
//! raft-rs reads every change that is proposed, and knows neither etcd's number for learners nor
//! changes of URLs. So in memory and between members a change has numbers that raft-rs can read
//! ([`to_raft`]), and in the WAL it has etcd's ([`from_raft`]).

use bytes::Bytes;
use prost::Message as _;
use proto::raftpb;
use raft::eraftpb::{ConfChange, ConfChangeType};

use crate::conf_change::{Change, Kind};

/// etcd's numbers.
const ADD_NODE: i32 = 0;
const REMOVE_NODE: i32 = 1;
const UPDATE_NODE: i32 = 2;
const ADD_LEARNER_NODE: i32 = 3;

/// raft-rs's number for a learner.
const RAFT_ADD_LEARNER_NODE: i32 = 2;
/// Stands behind a change of URLs, which raft-rs takes for an addition: field 15, one.
const RAFT_UPDATE_MARK: [u8; 2] = [0x78, 0x01];

/// A change as etcd's WAL has it, for raft-rs.
///
/// # Errors
/// When the bytes are no conf change.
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
/// When the bytes are no conf change.
pub(super) fn from_raft(data: &[u8]) -> Result<Bytes, String> {
    let mut change = unmarshal(data)?;
    change.r#type = match change.r#type {
        // A context is JSON or empty, so that no other change ends like this.
        ADD_NODE if data.ends_with(&RAFT_UPDATE_MARK) => UPDATE_NODE,
        RAFT_ADD_LEARNER_NODE => ADD_LEARNER_NODE,
        other => other,
    };
    Ok(change.encode_to_vec().into())
}

fn unmarshal(data: &[u8]) -> Result<raftpb::ConfChange, String> {
    raftpb::ConfChange::decode(data).map_err(|e| format!("failed to unmarshal conf change: {e}"))
}

/// A change for raft-rs.
pub(super) fn encode(change: &Change) -> Bytes {
    to_raft(&change.marshal()).expect("a change of our own making is one")
}

/// Reads the data of an entry of raft-rs's.
///
/// # Errors
/// When the bytes are no conf change of etcd's: this member's log is not the cluster's.
pub(super) fn decode(data: &[u8]) -> Result<Change, String> {
    Change::unmarshal(&from_raft(data)?)
}

/// What raft is to do about it. A change that was refused, or one of URLs alone, is of node 0,
/// which raft ignores.
pub(super) fn for_raft(change: &Change, accepted: bool) -> ConfChange {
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
    fn raft_can_read_every_kind_and_the_log_gets_it_back() {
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
            // What raft-rs does when it is proposed.
            protobuf::Message::parse_from_bytes(&encoded).map(|_: ConfChange| ()).unwrap();
        }
        assert!(decode(b"\x10\x09").is_err());
    }
}
