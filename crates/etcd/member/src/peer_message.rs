//! What members say to each other beside raft: what only the leader can do (etcd's peer handlers
//! `/leases`, `/leases/internal` and `/members/promote`), which release a member runs (`/version`),
//! and that one was removed, which rafthttp says by refusing its streams.

use bytes::Bytes;
use proto::Status;
use serde::{Deserialize, Serialize};

/// On the wire a zero byte stands before it: no field of a message of raft's has that number.
#[derive(Serialize, Deserialize)]
pub(crate) enum PeerMessage {
    /// Do this as the leader.
    Ask {
        number: u64,
        method: String,
        body: Vec<u8>,
    },
    Answer {
        number: u64,
        result: Result<Vec<u8>, Status>,
    },
    /// You have been removed from the cluster.
    Gone,
    /// The release that the sender runs.
    Version(String),
}

/// Whether the bytes are such a message, and not one of raft's.
pub(crate) fn is_one(bytes: &[u8]) -> bool {
    bytes.first() == Some(&0)
}

impl PeerMessage {
    pub(crate) fn encode(&self) -> Result<Bytes, String> {
        let bytes = postcard::to_extend(self, vec![0]);
        bytes.map(Bytes::from).map_err(|error| format!("message does not encode: {error}"))
    }

    /// None for what no member sends.
    pub(crate) fn decode(bytes: &[u8]) -> Option<PeerMessage> {
        postcard::from_bytes(bytes.strip_prefix(&[0])?).ok()
    }
}
