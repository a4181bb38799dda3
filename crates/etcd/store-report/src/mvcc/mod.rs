//! A member's key history, watchers and leases, as plain data for the Keys view.
//!
//! A report covers a window of revisions and a limited number of keys, so its size does not depend
//! on the size of the store.

///
pub mod inside;

use serde::{Deserialize, Serialize};

/// The maximum number of revisions in a report.
pub const REVISIONS_MAX: usize = 64;
/// The maximum number of keys in a report.
pub const KEYS_MAX: usize = 48;
/// The maximum number of watchers per member, and of leases.
pub const LIST_MAX: usize = 24;
/// The maximum number of keys listed for a lease.
pub const LEASE_KEYS_MAX: usize = 4;
/// The length at which values are truncated, in bytes.
pub const PREVIEW_BYTES: usize = 64;
/// The length at which the selected version's value is truncated, in bytes.
pub const VALUE_BYTES: usize = 4096;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    pub prefix: Vec<u8>,
    /// The width of the window. 0 asks only for the watchers.
    pub revisions: u32,
    /// The last revision of the window. `None` means the current one.
    pub until: Option<i64>,
    /// The key and mod revision of a version to report with its value.
    pub selected: Option<(Vec<u8>, i64)>,
}

impl Query {
    /// The query for the other members. They hold the same keys, but each has its own watchers.
    pub fn watchers_only(&self) -> Query {
        Query { prefix: self.prefix.clone(), ..Query::default() }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The name of the member that was read.
    pub member: String,
    pub cluster_id: u64,
    pub prefix: Vec<u8>,
    /// The store's current revision.
    pub revision: i64,
    /// The oldest readable revision, if the store has been compacted.
    pub compacted: Option<i64>,
    /// The window, ascending. It is a part of these revisions: those with a stored change under the
    /// prefix, the compaction revision and the current revision.
    pub revisions: Vec<Revision>,
    /// The `until` of the previous window, if there is one.
    pub earlier: Option<i64>,
    /// The `until` of the next window, if there is one.
    pub later: Option<i64>,
    /// Sorted. With more than [`KEYS_MAX`] keys, only those that changed in the window.
    pub keys: Vec<Key>,
    /// The number of keys under the prefix that have a history, including deleted ones.
    pub key_count: u64,
    /// The number of keys under the prefix that exist now.
    pub live_count: u64,
    /// The number of keys under the prefix that changed in the window.
    pub changed_count: u64,
    /// The watchers whose range overlaps the prefix.
    pub watchers: Vec<Watcher>,
    pub watcher_count: u64,
    /// The leases with a key under the prefix or with no keys, the first to expire first.
    pub leases: Vec<Lease>,
    pub lease_count: u64,
    /// The selected version, unless it has been compacted or never existed.
    pub selected: Option<(Vec<u8>, Version)>,
    /// Each running member of any cluster, and whether it has the key that equals the prefix.
    pub holders: Vec<(String, bool)>,
}

impl Report {
    /// Adds another member's report. Its watchers count only if it belongs to the same cluster.
    pub fn merge(&mut self, other: Report) {
        self.holders.extend(other.holders);
        if other.cluster_id == self.cluster_id {
            self.watcher_count += other.watcher_count;
            self.watchers.extend(other.watchers);
            primitives::sort_by(&mut self.watchers, |a, b| {
                (&a.key, &a.member).cmp(&(&b.key, &b.member))
            });
        }
    }

    /// Fills in [`Lease::gained_s`], from the time since each lease's grant or last renewal.
    pub fn add_lease_gains(&mut self, ages_us: &[(i64, u64)]) {
        for lease in self.leases.iter_mut().filter(|it| it.is_restarted) {
            let age_us = ages_us.iter().find(|it| it.0 == lease.id).map(|it| it.1);
            // As in etcd's answer, the time left is rounded down.
            let gain = |(left_s, age_us): (i64, u64)| {
                left_s - (lease.ttl_s - age_us.div_ceil(1_000_000) as i64)
            };
            lease.gained_s = lease.left_s.zip(age_us).map(gain).filter(|it| *it > 0);
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    pub number: i64,
    /// The number of stored changes that its transaction made, under any prefix.
    pub changes: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Key {
    pub key: Vec<u8>,
    /// The version that the key had before the window, if any, then its changes in the window.
    pub versions: Vec<Version>,
    /// The number of versions before the first of `versions` that compaction removed. It is
    /// derived from the version number, so it leaves out those from before a deletion.
    pub removed: i64,
    /// The seconds left on the key's current lease, if it has one and the member is the leader.
    pub lease_left_s: Option<i64>,
}

/// A put or a tombstone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    pub mod_revision: i64,
    pub create_revision: i64,
    /// 0 for a tombstone, as in a watch event.
    pub version: i64,
    pub lease: i64,
    /// The start of the value.
    pub value: Vec<u8>,
    pub value_bytes: u64,
}

impl Version {
    pub fn is_tombstone(&self) -> bool {
        self.version == 0
    }

    pub fn is_truncated(&self) -> bool {
        (self.value.len() as u64) < self.value_bytes
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watcher {
    /// The name of the member that serves it.
    pub member: String,
    pub key: Vec<u8>,
    /// As in a request: empty for one key, and a zero byte for no upper bound.
    pub range_end: Vec<u8>,
    /// Whether the range is exactly the keys that start with `key`.
    pub is_prefix: bool,
    /// The first revision that it asked for.
    pub start: i64,
    /// It has been sent all its events up to this revision.
    pub reached: i64,
    /// The member cancelled it because the revision after `reached` was compacted.
    pub is_cancelled: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lease {
    pub id: i64,
    pub ttl_s: i64,
    /// Only the leader knows the time left.
    pub left_s: Option<i64>,
    /// A new leader has started its timer again, and nothing has renewed it since.
    pub is_restarted: bool,
    /// How much later it expires because of that. A lease from a snapshot has no known gain.
    pub gained_s: Option<i64>,
    /// The client that was granted it. Only `etcd-lab up` knows clients by name.
    pub holder: Option<String>,
    /// Its first keys.
    pub keys: Vec<Vec<u8>>,
    pub key_count: u64,
}
