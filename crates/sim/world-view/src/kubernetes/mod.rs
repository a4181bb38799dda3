//! The page's queries to machines with Kubernetes, and their replies. The conductor passes both on
//! as opaque bytes, so sessions without Kubernetes do not load this code.
//!
//! A query is never an input: it has no effect that an actor can observe.

pub mod control_plane;
pub mod storage;

use primitives::Micros;
use serde::{Deserialize, Serialize};
pub use store_report::{DecodedValue, ValueSegment};

/// Maximum writes in one reply.
pub const WRITES_MAX: usize = 400;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum KubeQuery {
    /// Asks for the API server's activity. Answered with [`KubeReply::Server`].
    Server,
    /// Decodes a value stored in etcd. Answered with [`KubeReply::Value`].
    Decode { value: Vec<u8> },
    /// Asks for an object around one of the reported writes. Answered with [`KubeReply::Versions`].
    Versions { key: String, revision: i64 },
    /// Asks for the state of the components. Answered with [`KubeReply::ControlPlane`].
    ControlPlane,
    /// Checks an edited object. Answered with [`KubeReply::Edit`].
    CheckEdit { yaml: String, is_protobuf: bool },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum KubeReply {
    /// No API server has ever run there.
    NoApiServer,
    Server(ServerView),
    Value(DecodedValue),
    Versions(Versions),
    ControlPlane(crate::kubernetes::control_plane::MachineReport),
    /// The text for `auger` or `etcdctl put`, or why the
    /// object cannot be stored as it was written.
    Edit(Result<String, String>),
}

/// An API server, as its requests show it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerView {
    /// The newest writes, oldest first: at most [`WRITES_MAX`] of leases, and as many others.
    pub writes: Vec<WriteView>,
    /// Its clients.
    pub callers: Vec<CallerView>,
    /// How each API server reaches etcd.
    pub etcd_clients: Vec<EtcdClient>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EtcdClient {
    pub machine: String,
    /// The flags with which etcdctl does the same on that machine.
    pub flags: Vec<String>,
}

/// How a key was written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum WriteKind {
    #[default]
    Create,
    Update,
    Delete,
}

/// A write of a key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WriteView {
    pub revision: i64,
    pub key: String,
    pub kind: WriteKind,
    /// The program that requested it. Empty for a write that bypassed the API server.
    pub program: String,
    /// The part of that program, such as `replicaset-controller`; may be empty.
    pub part: String,
    /// The authenticated user.
    pub user: String,
    /// The machine that it ran on.
    pub machine: String,
    /// Such as `POST /api/v1/namespaces/default/pods`. Empty for the server's own writes.
    pub request: String,
    /// Size of the value.
    pub bytes: u64,
    /// When the request came, when etcd was asked, and when it had answered.
    pub received_us: Micros,
    pub sent_us: Micros,
    pub written_us: Micros,
    /// Empty for a deletion, an Event, a lease and an encrypted object.
    pub object: ObjectSummary,
}

/// The fields of a written object that tell what the write was for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectSummary {
    /// The kind and the name of its first owner.
    pub owner: Option<(String, String)>,
    /// A Pod's node.
    pub node: String,
    /// Its condition `Ready`, if it has one.
    pub is_ready: Option<bool>,
    pub is_terminating: bool,
    pub replicas: Option<i64>,
}

/// An object's YAML before and after a write. Each is empty if there was none, or it is unknown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions {
    pub before: String,
    pub after: String,
}

/// Whether a key, relative to the API server's prefix, is a lease that only signals liveness.
pub fn is_lease(key: &str) -> bool {
    let directory = key.split('/').next().unwrap_or_default();
    ["leases", "masterleases", "peerserverleases"].contains(&directory)
}

/// A client of the API server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallerView {
    pub program: String,
    pub machine: String,
    pub user: String,
    pub requests: u64,
    pub last_us: Micros,
    /// The key prefixes that it currently watches.
    pub watches: Vec<String>,
}
