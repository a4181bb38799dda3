//! The gRPC metadata of a call and the identity of its connection.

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
    /// The common name of the client's certificate. Set by the server, never by the client.
    pub common_name: Option<String>,
    /// The call arrived on a `--listen-metrics-urls` listener. Set by the server.
    pub at_metrics: bool,
}
