//! What an API server knows about its keys in etcd, for a diagnosis.

use primitives::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct StorageReport {
    /// kubectl's latest requests for objects, the oldest first.
    pub lookups: Vec<Lookup>,
    /// The latest creations and deletions, apart from those of Events and leases.
    pub events: Vec<KeyEvent>,
    /// The prefixes of the watch caches that have been filled.
    pub caches: Vec<String>,
    pub cached: Vec<CachedObject>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Lookup {
    pub time_us: Micros,
    /// The client's.
    pub machine: String,
    pub method: String,
    /// For a list, a prefix that ends with a slash.
    pub key: String,
    /// The prefix of its resource, in all namespaces.
    pub directory: String,
    pub has_selector: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct KeyEvent {
    pub time_us: Micros,
    pub key: String,
    pub revision: i64,
    /// False for a deletion.
    pub exists: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CachedObject {
    pub key: String,
    /// For a Pod or a Node that is not ready, the node. It is empty if the Pod has none yet.
    pub unready_on: Option<String>,
}
