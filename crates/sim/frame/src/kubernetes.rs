//! What the page asks machines with Kubernetes, and what they tell. The conductor carries both as bytes that it does
//! not read, so that nobody pays for them whose machines have none.
//!
//! A question is never an input: it changes nothing, and no actor can tell that it was asked.

use serde::{Deserialize, Serialize};

use crate::Micros;

/// Writes that a machine tells at once.
pub const WRITES_MAX: usize = 400;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum KubeAsk {
    /// What has its API server done? Answered with [`KubeTold::Server`].
    Server,
    /// What does a value of etcd hold? Answered with [`KubeTold::Letter`].
    Open { value: Vec<u8> },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum KubeTold {
    /// No API server has ever run there.
    Nothing,
    Server(ServerView),
    Letter(Letter),
}

/// An API server, as its requests show it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerView {
    /// The newest writes, oldest first: at most [`WRITES_MAX`] of leases, and as many others.
    pub writes: Vec<WriteView>,
    /// Who has asked it something.
    pub callers: Vec<CallerView>,
}

/// How a key was written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Deed {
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
    pub deed: Deed,
    /// The program that asked for it; empty for a write that came by no API server.
    pub program: String,
    /// The part of that program, such as `replicaset-controller`; may be empty.
    pub part: String,
    /// As whom it came in.
    pub user: String,
    /// The machine that it ran on.
    pub machine: String,
    /// `POST /api/v1/namespaces/default/pods`; empty for what the server does by itself.
    pub request: String,
    /// Of the value.
    pub bytes: u64,
    /// When the request came, when etcd was asked, and when it had answered.
    pub asked_us: Micros,
    pub sent_us: Micros,
    pub written_us: Micros,
}

/// Whether a key, told from below the API server's prefix on, only says that somebody is still there.
pub fn is_lease(key: &str) -> bool {
    let directory = key.split('/').next().unwrap_or_default();
    ["leases", "masterleases", "peerserverleases"].contains(&directory)
}

/// A program that has asked the API server something.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallerView {
    pub program: String,
    pub machine: String,
    pub user: String,
    pub requests: u64,
    pub last_us: Micros,
    /// Beginnings of the keys that it watches now.
    pub watches: Vec<String>,
}

/// A value of etcd, opened.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Letter {
    /// What its bytes are, from the first to the last: kind and number of bytes.
    pub pieces: Vec<(Piece, u32)>,
    /// The object as YAML; empty if it cannot be read.
    pub yaml: String,
    /// Why it cannot be read, in the words of an API server.
    pub why: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Piece {
    /// `k8s\0`: protobuf follows.
    Magic,
    /// Version and kind of the object.
    Kind,
    /// The object itself.
    Object,
    /// How it was encrypted, and by which key.
    Cipher,
    Sealed,
    #[default]
    Unknown,
}
