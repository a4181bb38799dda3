//! The HTTP that members serve on their client URLs alongside gRPC: `/v2/...`, `/version`,
//! `/health` and the gateway.
//!
//! A request is sent as a call to [`METHOD`] and answered with a [`Response`]. A chunked response
//! (`stream=true`) uses a stream of that method: one [`Request`] in, then a [`Response`] with the
//! status and headers, then the raw body chunks. Left out: the wire format, trailers, and anything
//! visible only to a proxy.

use bytes::Bytes;

/// The pseudo method path for HTTP calls. It cannot collide with a gRPC service.
pub const METHOD: &str = "/http";

/// A connection that sends nothing, as `nc -z` makes. No server implements this method, so any
/// reply shows only that the port is open.
pub const CONNECT: &str = "/tcp/connect";

/// A pseudo header of a request to a gateway stream: the body continues in further messages, each
/// with whole JSON values, until the caller closes its side.
pub const OPEN_BODY: &str = ":open-body";

/// A pseudo header that asks whether the target may be served over a WebSocket. The status 101 means
/// that it may; the call itself follows as another request.
pub const WEBSOCKET: &str = ":websocket";

/// The microseconds in a `grpc-timeout` header, such as `300m`; `None` if it is malformed.
pub fn parse_grpc_timeout_us(value: &str) -> Option<u64> {
    let (digits, unit) = value.split_at_checked(value.len().checked_sub(1)?)?;
    let count: u64 = digits.parse().ok()?;
    Some(count.saturating_mul(match unit {
        "n" => return Some(count / 1_000),
        "u" => 1,
        "m" => 1_000,
        "S" => 1_000_000,
        "M" => 60_000_000,
        "H" => 3_600_000_000,
        _ => return None,
    }))
}

/// One request.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Request {
    /// `GET`, `PUT`, ...
    #[prost(string, tag = "1")]
    pub method: String,
    /// Path and query, percent-encoded: `/v2/keys/a?recursive=true`.
    #[prost(string, tag = "2")]
    pub target: String,
    #[prost(message, repeated, tag = "3")]
    pub headers: Vec<Header>,
    #[prost(bytes = "bytes", tag = "4")]
    pub body: Bytes,
}

/// A response, or the head of a chunked one.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Response {
    /// 100 to 599.
    #[prost(uint32, tag = "1")]
    pub status: u32,
    #[prost(message, repeated, tag = "2")]
    pub headers: Vec<Header>,
    #[prost(bytes = "bytes", tag = "3")]
    pub body: Bytes,
}

/// One header, with the name as etcd spells it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Header {
    #[prost(string, tag = "1")]
    pub name: String,
    #[prost(string, tag = "2")]
    pub value: String,
}

impl Header {
    pub fn new(name: &str, value: impl Into<String>) -> Header {
        Header { name: name.into(), value: value.into() }
    }
}

/// The value of the first header of this name, whose case does not matter.
pub fn header<'h>(headers: &'h [Header], name: &str) -> Option<&'h str> {
    let found = headers.iter().find(|header| header.name.eq_ignore_ascii_case(name));
    found.map(|header| header.value.as_str())
}
