//! What a member or a snapshot stores, as plain data: its keys, its [history](mvcc), and the summary of
//! a [`snapshot`].
//!
//! A key query is a direct read of a member's stored state. It is never an input and has no effect that
//! an actor can observe. Key completion, key panels, drills and lessons read the cluster this way,
//! whereas clients use the API.

mod decoded;
pub mod mvcc;
pub mod snapshot;

pub use decoded::{DecodedValue, ValueSegment};

use serde::{Deserialize, Serialize};

/// The data to read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyQuery {
    pub ranges: Vec<KeyQueryRange>,
    pub leases: bool,
    pub auth: bool,
    /// Include the v2 tree, with hidden nodes.
    pub v2: bool,
    /// `ranges` are of this revision; 0 for the present one. Compacted and future ones have no pairs.
    pub revision: i64,
}

/// A key range, with `key` and `range_end` as in etcd's Range request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyQueryRange {
    pub key: Vec<u8>,
    pub range_end: Vec<u8>,
    /// Maximum number of pairs, or 0 for all.
    pub limit: u32,
    /// Without the values.
    pub keys_only: bool,
    /// Number of leading pairs to skip.
    pub skip: u32,
    /// Maximum bytes per value, or 0 for all.
    pub value_bytes_max: u32,
    /// Groups keys that share a prefix up to the next `/` after `key` into one pair, as rows of a
    /// directory tree. etcd itself has no directories and treats `/` as an ordinary byte.
    pub as_tree: bool,
}

impl KeyQueryRange {
    /// All keys.
    pub fn all() -> KeyQueryRange {
        KeyQueryRange { key: vec![0], range_end: vec![0], ..KeyQueryRange::default() }
    }

    /// The keys with this prefix, without their values. At most `limit`, unless that is 0.
    pub fn prefix(prefix: &[u8], limit: u32) -> KeyQueryRange {
        // The range ends at the first key after the prefix: increment the last byte below 0xff.
        let kept = prefix.iter().rposition(|byte| *byte != u8::MAX);
        let (key, range_end) = match kept {
            _ if prefix.is_empty() => (vec![0], vec![0]),
            None => (prefix.to_vec(), vec![0]),
            Some(last) => {
                let mut end = prefix[..=last].to_vec();
                end[last] += 1;
                (prefix.to_vec(), end)
            }
        };
        KeyQueryRange { key, range_end, limit, keys_only: true, ..KeyQueryRange::default() }
    }
}

/// One member's answer to a key query.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyReply {
    pub member_id: u64,
    pub cluster_id: u64,
    pub applied: u64,
    pub revision: i64,
    /// Negative before the first compaction.
    pub compact_revision: i64,
    /// One for each range that was asked for.
    pub ranges: Vec<PairsView>,
    pub leases: Vec<LeaseView>,
    pub auth: AuthView,
    /// Every v2 node below the root, parents first, in order.
    pub v2: Vec<NodeView>,
    /// Likewise for the subtree with the v2 users and roles.
    pub v2_security: Vec<NodeView>,
    pub v2_index: u64,
    pub members: Vec<KnownMember>,
    /// The member id and alarm type, `NOSPACE` or `CORRUPT`.
    pub alarms: Vec<(u64, String)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PairsView {
    pub pairs: Vec<PairView>,
    /// How many keys there are without the limit.
    pub count: u64,
    /// How many pairs there are without the limit. In a tree this can be less than `count`.
    pub pair_count: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PairView {
    pub key: Vec<u8>,
    pub value: Vec<u8>,
    pub create_revision: i64,
    pub mod_revision: i64,
    pub version: i64,
    /// 0 for none.
    pub lease: i64,
    /// The lease's granted TTL, or 0 without a lease.
    pub lease_ttl_s: i64,
    /// The value's full size, even if it is truncated or omitted.
    pub value_bytes: u64,
    /// 0 for a key. For a tree group, the number of keys in it. A group sets only this field, the
    /// prefix as `key`, and the highest `mod_revision`.
    pub below: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseView {
    pub id: i64,
    pub granted_ttl_s: i64,
    pub keys: Vec<Vec<u8>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthView {
    pub enabled: bool,
    /// Each with its roles.
    pub users: Vec<(String, Vec<String>)>,
    /// Each with its permissions.
    pub roles: Vec<(String, Vec<PermissionView>)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PermissionView {
    pub read: bool,
    pub write: bool,
    pub key: Vec<u8>,
    pub range_end: Vec<u8>,
}

/// A node of the v2 tree.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeView {
    /// As clients name it, such as `/dir/key`.
    pub key: String,
    /// None for a directory.
    pub value: Option<String>,
    pub has_ttl: bool,
    /// When it expires, in microseconds since 1970; 0 for never.
    pub expires_us: u64,
    pub created_index: u64,
    pub modified_index: u64,
}

/// A member as the others know it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownMember {
    pub id: u64,
    /// Empty until it has started.
    pub name: String,
    pub peer_urls: Vec<String>,
    pub client_urls: Vec<String>,
    pub is_learner: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_range_ends_after_the_last_key_with_the_prefix() {
        let end = |prefix: &[u8]| KeyQueryRange::prefix(prefix, 0).range_end;
        assert_eq!(end(b"/registry/"), b"/registry0");
        assert_eq!(end(b"a\xff\xff"), b"b");
        assert_eq!(end(b"\xff"), [0]);
        assert_eq!(KeyQueryRange::prefix(b"", 0).key, KeyQueryRange::all().key);
    }
}
