//! Membership changes as stored in the log: etcd's `raftpb.ConfChange` with its JSON context
//! (`ConfigChangeContext` in `etcdserver/api/membership`).
//!
//! The encoding matches etcd's WAL. etcd's server does not use joint changes.

use bytes::Bytes;
use prost::Message as _;
use proto::raftpb;
use serde::{Deserialize, Serialize};

use crate::MemberInfo;

/// The type of a membership change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Adds a voter or a learner, or (`promote`) promotes a learner to voter.
    Add {
        member: MemberInfo,
        promote: bool,
    },
    Remove,
    /// Changes the peer URLs.
    Update {
        member: MemberInfo,
    },
    /// etcd's way to log a change that is refused when it is applied.
    Nothing,
}

/// One change of the configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The request's id: the proposing member waits for it. 0 at bootstrap.
    pub id: u64,
    pub node_id: u64,
    pub kind: Kind,
}

/// The context of an addition at run time: the member, and whether this is a promotion.
#[derive(Serialize, Deserialize)]
struct Context {
    #[serde(flatten)]
    member: MemberInfo,
    #[serde(rename = "isPromote", default)]
    is_promote: bool,
}

/// etcd's `ConfChangeType` values.
const ADD_NODE: i32 = 0;
const REMOVE_NODE: i32 = 1;
const UPDATE_NODE: i32 = 2;
const ADD_LEARNER_NODE: i32 = 3;

impl Change {
    /// The label of the log entry that removes this member.
    pub fn removal_label(id: u64) -> String {
        format!("remove {id:x}")
    }

    /// The entry that adds an initial member. Every member computes the same bootstrap entries.
    pub(crate) fn marshal_bootstrap(member: &MemberInfo) -> Bytes {
        let context = serde_json::to_vec(member).expect("a member is plain data");
        marshal(0, ADD_NODE, member.id, context)
    }

    /// Encodes the change as etcd logs it.
    pub(crate) fn marshal(&self) -> Bytes {
        let json = |member: &MemberInfo, is_promote| {
            let context = Context { member: member.clone(), is_promote };
            serde_json::to_vec(&context).expect("a member is plain data")
        };
        match &self.kind {
            Kind::Add { member, promote } => {
                let kind = if member.is_learner { ADD_LEARNER_NODE } else { ADD_NODE };
                marshal(self.id, kind, self.node_id, json(member, *promote))
            }
            Kind::Remove => marshal(self.id, REMOVE_NODE, self.node_id, Vec::new()),
            Kind::Update { member } => {
                let context = serde_json::to_vec(member).expect("a member is plain data");
                marshal(self.id, UPDATE_NODE, self.node_id, context)
            }
            Kind::Nothing => marshal(self.id, ADD_NODE, 0, Vec::new()),
        }
    }

    /// The reverse of [`Change::marshal`].
    ///
    /// # Errors
    /// The bytes are not an etcd conf change, so this member's log does not match the cluster's.
    pub(crate) fn unmarshal(data: &[u8]) -> Result<Change, String> {
        let change = raftpb::ConfChange::decode(data)
            .map_err(|e| format!("failed to unmarshal conf change: {e}"))?;
        let context = || -> Result<Context, String> {
            serde_json::from_slice(change.context.as_deref().unwrap_or_default())
                .map_err(|e| format!("failed to unmarshal member: {e}"))
        };
        let kind = match change.r#type {
            ADD_NODE | ADD_LEARNER_NODE if change.node_id == 0 => Kind::Nothing,
            ADD_NODE | ADD_LEARNER_NODE => {
                let Context { member, is_promote } = context()?;
                Kind::Add { member, promote: is_promote }
            }
            REMOVE_NODE => Kind::Remove,
            UPDATE_NODE => Kind::Update { member: context()?.member },
            other => return Err(format!("unknown conf change type {other}")),
        };
        Ok(Change { id: change.id, node_id: change.node_id, kind })
    }

    /// A short label for the entry in the log view.
    pub(crate) fn label(&self) -> String {
        let display_name = |member: &MemberInfo| match member.name.as_str() {
            "" => format!("{:x}", self.node_id),
            name => name.to_string(),
        };
        match &self.kind {
            Kind::Add { promote: true, .. } => format!("promote {:x}", self.node_id),
            Kind::Add { member, .. } if member.is_learner => {
                format!("add learner {}", display_name(member))
            }
            Kind::Add { member, .. } => format!("add {}", display_name(member)),
            Kind::Remove => Change::removal_label(self.node_id),
            Kind::Update { .. } => format!("update {:x}", self.node_id),
            Kind::Nothing => "conf change".into(),
        }
    }
}

/// A conf change as Go marshals it: every field, zero or not.
fn marshal(id: u64, kind: i32, node_id: u64, context: Vec<u8>) -> Bytes {
    raftpb::ConfChange { id, r#type: kind, node_id, context: Some(context.into()) }
        .encode_to_vec()
        .into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_change_round_trips() {
        let urls = vec!["http://h:1".into()];
        let member = MemberInfo { id: 5, peer_urls: urls, ..MemberInfo::default() };
        let learner = MemberInfo { is_learner: true, ..member.clone() };
        for kind in [
            Kind::Add { member: member.clone(), promote: false },
            Kind::Add { member: member.clone(), promote: true },
            Kind::Add { member: learner, promote: false },
            Kind::Remove,
            Kind::Update { member },
        ] {
            let change = Change { id: 7, node_id: 5, kind };
            assert_eq!(Change::unmarshal(&change.marshal()).unwrap(), change);
        }
        assert!(Change::unmarshal(b"\x10\x09").is_err());
    }
}
