//! The gRPC metadata of a call and the identity of its connection.

use core::net::Ipv4Addr;
use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

/// Metadata of one call or stream. The default is a client without a login on a plain connection.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Metadata {
    /// Key `token`: the token returned by Authenticate.
    pub token: Option<String>,
    /// Key `hasleader`: the call is to fail on a member that knows no leader.
    pub require_leader: bool,
    /// The TLS session that the call travels on; none on a plain connection. See [`tls`](crate::tls).
    pub tls_session: Option<u64>,
    /// The common name of the client's certificate. Set by the server, never by the client. A host that
    /// runs real TLS sets it on every secure connection, to an empty name if there is no certificate.
    pub common_name: Option<String>,
    /// The call arrived on a `--listen-metrics-urls` listener. Set by the server.
    pub at_metrics: bool,
    /// Set by the server.
    pub connection: Connection,
}

/// The server's side of a connection. The default is a member's only client listener.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Connection {
    pub listener: Listener,
    /// The listener's URL is `http`, whatever certificates the member has.
    pub is_plain: bool,
    /// The client's address, for the log.
    pub remote: Option<Ipv4Addr>,
    /// The pid of a simulated client. Only the network reads it, to tell which calls share a
    /// connection.
    pub client_pid: Option<u32>,
}

/// The trace hash leaves the connection out, because it follows from the call and its address.
impl Hash for Connection {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// The protocols that a listener serves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Listener {
    /// gRPC and HTTP.
    #[default]
    Clients,
    /// `--listen-client-urls`, if `--listen-client-http-urls` is set.
    Grpc,
    /// `--listen-client-http-urls` and `--listen-metrics-urls`.
    Http,
    /// `--listen-peer-urls`.
    Peers,
}
