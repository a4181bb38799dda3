//! The services room: what clients and other members can ask of a member.
//!
//! Mirrors `etcdserver/api` (`v3rpc`, `v3lock`, `v3election`, `etcdhttp`, `v2http`), `v3_server.go`
//! and what `server.go` does beside the log: leases of a leader, versions, automatic compaction,
//! time-outs. One file is one service. It gets a [`Desk`] and sees nothing else: the state to read,
//! ways to propose, to wait for a read index and to answer, and the time. What a service has to
//! remember is its own struct, which no other service touches.
//!
//! Requests are checked before they enter the log, in etcd's order and with etcd's texts. What a
//! call comes to is a value ([`Answer`]); [`Services`] alone sends answers on their way, for an
//! answer to one service may be a question of another ([`To`]).
//!
//! Left out: TLS between members.

mod auth;
mod clients;
mod cluster;
mod compactor;
mod concurrency;
mod desk;
mod forward;
mod http;
mod ids;
mod kv;
mod lease;
mod maintenance;
mod proposals;
mod publish;
mod quota;
mod reads;
mod requests;
mod routes;
mod streams;
mod timeouts;
mod tls;
mod versions;
mod watch;

use bytes::Bytes;
use proto::{Code, Metadata, Status};

use crate::body::Body;

use proposals::To;

pub(crate) use clients::Clients;
pub(crate) use desk::Desk;
pub(crate) use quota::is_over_quota;
pub(crate) use requests::Requests;
pub(crate) use routes::{Applied, Services};

/// What a service makes of a call.
type Answer = Result<Then, Status>;

enum Then {
    Answer(Body),
    /// The answer comes later.
    Wait,
    /// Only the leader can do it: the method, and the request.
    AskLeader(&'static str, Bytes),
}

/// Who calls.
#[derive(Clone, Copy)]
struct Caller<'a> {
    /// Where the answer goes.
    to: To,
    metadata: &'a Metadata,
}

fn decode<M: prost::Message + Default>(body: Bytes) -> Result<M, Status> {
    M::decode(body).map_err(|e| malformed(&e))
}

fn malformed(error: &prost::DecodeError) -> Status {
    Status::new(Code::Internal, format!("grpc: error unmarshalling request: {error}"))
}

/// gRPC's own answer to a method that the server does not have.
fn unknown_method(path: &str) -> Status {
    let text = match path.trim_start_matches('/').split_once('/') {
        Some((service, name)) => format!("unknown method {name} for service {service}"),
        None => format!("malformed method name: {path:?}"),
    };
    Status::new(Code::Unimplemented, text)
}
