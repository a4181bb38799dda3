//! The messages between the snapshot explorer and its worker, which has one file open.

use crate::DecodedValue;
use crate::PairView;
use serde::{Deserialize, Serialize};

use crate::snapshot::{OpenError, Summary};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// The next batch of the sorted keys. A request from 0 starts a new listing.
    Keys {
        with_history: bool,
        from: u32,
    },
    /// A key's newest revisions below `before`.
    Revisions {
        key: Vec<u8>,
        before: i64,
    },
    Value(ValueRequest),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ValueRequest {
    pub key: Vec<u8>,
    /// `None` for the key's last value, even if the key has been deleted since.
    pub revision: Option<i64>,
    /// Unless this is set, the values of a Secret do not leave the worker.
    pub reveals: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    Progress {
        percent: u8,
    },
    Opened(Box<Summary>),
    Failed(OpenError),
    /// `total` is the length of the listing, which omits the smallest keys of a huge database.
    Keys {
        with_history: bool,
        from: u32,
        total: u32,
        keys: Vec<ListedKey>,
    },
    Revisions {
        key: Vec<u8>,
        before: i64,
        revisions: Vec<Revision>,
        has_more: bool,
    },
    /// `None` if only the key's tombstone is left.
    Value(ValueRequest, Option<Box<DecodedObject>>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedKey {
    pub key: Vec<u8>,
    /// The size of the value. In a listing with history, that of all revisions, less the key's.
    pub bytes: u64,
    /// The key's version. In a listing with history, the number of its revisions.
    pub writes: u64,
    pub mod_revision: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    pub revision: i64,
    /// 0 for a tombstone.
    pub version: i64,
    pub value_bytes: u64,
}

/// A value, decoded for display and download.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DecodedObject {
    /// The value is empty while a Secret is masked.
    pub pair: PairView,
    pub decoded: DecodedValue,
    pub is_secret: bool,
    /// The object as YAML for `kubectl apply`; empty if the value is not a Kubernetes object.
    pub manifest: String,
    /// The value has fields that could not be decoded, which the YAML has only in a comment.
    pub is_incomplete: bool,
}
