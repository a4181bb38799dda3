//! A member as a process of a host: how `etcd` starts it, the events it logs, and how it exits.

use std::collections::BTreeMap;

use frame::Role;
use member_config::{DiskFile, MemberConfig, TlsInfo};
use proto::Release;
use serde::{Deserialize, Serialize};

/// What an `etcd` on a host's command line asks for.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
pub struct MemberStart {
    pub config: MemberConfig,
    /// `--initial-cluster-state existing`.
    pub joins: bool,
    /// Where it listens for its peers, for clients, and for HTTP alone, each as `host:port`.
    pub peer_addresses: Vec<String>,
    pub client_addresses: Vec<String>,
    pub metrics_addresses: Vec<String>,
    /// None without TLS between members.
    pub peer_tls: Option<Box<PeerTls>>,
    pub flaws: Flaws,
    /// The data directory, as a full path on the host.
    pub data_dir: String,
    /// What lies in it, when that is not what its last member left there.
    pub files: Option<Vec<DiskFile>>,
    /// Where the log lies, if not in it: full path, and what is there when it is not as it was left.
    pub wal_dir: Option<String>,
    pub wal_files: Option<Vec<DiskFile>>,
    /// Names of machines with their addresses, as this one knows them.
    pub names: BTreeMap<String, String>,
}

/// What is wrong with the flags and shows only on the way: etcd looks at each thing when it needs it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Flaws {
    /// Once it listens.
    pub listening: Option<String>,
    /// Once it listens, if there is no log yet.
    pub initial_cluster: Option<String>,
    /// The same, once its data directory is there.
    pub bootstrap: Option<String>,
    /// Once it serves clients.
    pub serving: Option<String>,
}

/// What a member has to say to the program that runs it, for its log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum MemberNews {
    /// It takes requests of clients.
    Ready { id: u64, cluster_id: u64 },
    /// It has another role, or another term.
    Role { id: u64, role: Role, term: u64 },
    /// A peer, 0 before it knows whom, did not answer at that URL what it asked before it joined.
    Unanswered { question: Question, peer: u64, url: String, error: String },
    /// It cannot join a cluster in which that peer has this version.
    Unfit { peer: u64, version: UnfitVersion },
    /// It cannot connect to a peer.
    Unreachable { peer: u64, error: String },
    /// It turned somebody away who connected to it as a peer, with the names in the certificate.
    Rejected { address: String, ips: Vec<String>, names: Vec<String>, error: String },
    /// It refused a peer that runs for another cluster, or was refused by one.
    OtherCluster { id: u64, cluster_id: u64, peer: Stranger, is_refused: bool },
}

/// How a member came to its end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum MemberEnd {
    /// A graceful stop, or its removal from the cluster.
    Stopped { reason: String },
    /// It did not come to look at its data directory; the text of etcd's last log line.
    Unbound { reason: String },
    /// It has no log, and can neither found a cluster nor join one; the text of etcd's last log line.
    Unfounded { reason: String },
    /// Another process has the lock on its database.
    Locked,
    /// It could not start or go on; the text of etcd's last log line.
    Failed { reason: String },
    /// Somebody killed it.
    Killed,
}

/// A member of another cluster.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Stranger {
    pub id: u64,
    pub cluster_id: u64,
    pub release: Release,
}

impl MemberEnd {
    /// The end in words.
    pub fn reason(&self) -> &str {
        match self {
            MemberEnd::Stopped { reason }
            | MemberEnd::Unbound { reason }
            | MemberEnd::Unfounded { reason }
            | MemberEnd::Failed { reason } => reason,
            MemberEnd::Locked => "its data directory is in use",
            MemberEnd::Killed => "killed (SIGKILL)",
        }
    }
}

/// What a member brings to connections with its peers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PeerTls {
    /// It listens at `https`.
    pub listens: bool,
    /// None for a certificate of its own making, which nobody checks (`--peer-auto-tls`).
    pub files: Option<TlsInfo>,
    /// Whoever connects needs a certificate.
    pub asks: bool,
}

/// What it wants to know of a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Question {
    Members,
    Version,
    /// Whether the cluster goes back to an older release; from 3.5 on.
    Downgrade,
}

/// A version of the cluster that a member cannot join.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct UnfitVersion {
    pub cluster: String,
    /// Those that it can join.
    pub from: String,
    pub to: String,
    pub is_too_high: bool,
}
