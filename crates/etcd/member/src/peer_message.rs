//! Non-raft messages between members: requests that only the leader can serve (etcd's peer handlers
//! `/leases`, `/leases/internal` and `/members/promote`), a member's version (`/version`), and the
//! notice that a member was removed, which rafthttp signals by refusing its streams.

use bytes::Bytes;
use proto::Status;
use serde::{Deserialize, Serialize};

/// Encoded with a leading zero byte, which cannot start a raft message: no field has number 0.
#[derive(Serialize, Deserialize)]
pub(crate) enum PeerMessage {
    /// A request forwarded to the leader.
    Request {
        number: u64,
        method: String,
        body: Vec<u8>,
    },
    Response {
        number: u64,
        result: Result<Vec<u8>, Status>,
    },
    /// You have been removed from the cluster.
    Removed,
    /// The release that the sender runs.
    Version(String),
    /// A corruption check asks for the hash at a revision (`/members/hashkv`).
    HashRequest {
        number: u64,
        revision: i64,
    },
    /// `None` if the revision is compacted or in the future.
    HashResponse {
        number: u64,
        hash: Option<PeerHash>,
    },
}

/// A peer's hash of its keys.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct PeerHash {
    pub(crate) hash: u32,
    pub(crate) compact_revision: i64,
    /// The peer's current revision and term.
    pub(crate) revision: i64,
    pub(crate) term: u64,
}

/// Whether the bytes are a `PeerMessage` rather than a raft message.
pub(crate) fn is_peer_message(bytes: &[u8]) -> bool {
    bytes.first() == Some(&0)
}

impl PeerMessage {
    pub(crate) fn encode(&self) -> Result<Bytes, String> {
        let bytes = postcard::to_extend(self, vec![0]);
        bytes.map(Bytes::from).map_err(|error| format!("message does not encode: {error}"))
    }

    /// Returns `None` for malformed bytes.
    pub(crate) fn decode(bytes: &[u8]) -> Option<PeerMessage> {
        postcard::from_bytes(bytes.strip_prefix(&[0])?).ok()
    }
}
