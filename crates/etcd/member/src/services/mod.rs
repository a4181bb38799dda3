//! The services layer: the API that a member offers to clients and other members.
//!
//! Mirrors `etcdserver/api` (`v3rpc`, `v3lock`, `v3election`, `etcdhttp`, `v2http`), `v3_server.go`
//! and the background work of `server.go`: lease expiry, version monitoring, automatic compaction
//! and timeouts. Each file is one service. Its only context is a [`ServiceContext`], through which
//! it reads the state and the time, proposes, waits for a read index and responds. Each service
//! keeps its own state in a struct that no other service touches.
//!
//! Requests are validated before they enter the log, in etcd's order and with etcd's messages. A
//! service returns its result as a value ([`ServiceResult`]). Only [`Services`] delivers results,
//! because the recipient may be another service ([`Recipient`]).
//!
//! TLS between members is modelled outside this crate, in `cluster::peer_tls`.

mod auth;
mod clients;
mod cluster;
mod compactor;
mod concurrency;
mod context;
mod corruption;
mod forward;
mod health;
mod http;
mod ids;
mod kv;
mod lease;
mod maintenance;
mod parked;
mod proposals;
mod publish;
mod quota;
mod range_stream;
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

use proposals::Recipient;

pub(crate) use clients::Clients;
pub(crate) use context::ServiceContext;
pub use health::WATCH as HEALTH_WATCH;
pub use http::{gateway_error, gateway_method};
pub(crate) use quota::is_over_quota;
pub(crate) use requests::Requests;
pub(crate) use routes::{ApplyResult, Services};

/// A service's result for a call.
type ServiceResult = Result<Disposition, Status>;

enum Disposition {
    Reply(Body),
    /// The answer comes later.
    Wait,
    /// Forward this method and request to the leader.
    ForwardToLeader(&'static str, Bytes),
}

/// The origin of a call.
#[derive(Clone, Copy)]
struct Caller<'a> {
    /// Where the answer goes.
    to: Recipient,
    metadata: &'a Metadata,
}

fn decode<M: prost::Message + Default>(body: Bytes) -> Result<M, Status> {
    M::decode(body).map_err(|e| decode_error(&e))
}

fn decode_error(error: &prost::DecodeError) -> Status {
    Status::new(Code::Internal, format!("grpc: error unmarshalling request: {error}"))
}

/// gRPC's own answer to a method that the server does not have.
fn unknown_method_error(path: &str) -> Status {
    let text = match path.trim_start_matches('/').split_once('/') {
        Some((service, name)) => format!("unknown method {name} for service {service}"),
        None => format!("malformed method name: {path:?}"),
    };
    Status::new(Code::Unimplemented, text)
}
