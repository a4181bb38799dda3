//! etcd's protobuf messages: the client API, raft log entries and on-disk records.
//!
//! The `.proto` files were written for this project, with etcd's packages, names and field numbers.
//! `cargo run -p codegen` generates the committed code in `src/gen`. proto2 fields that etcd always
//! writes, even when zero, are `required` here, so that the encoding is byte-identical.
//!
//! Left out: the gRPC transport. A call consists of a [`method`] path, messages and a [`Status`].
//!
//! # Example
//!
//! ```
//! use prost::Message;
//! use proto::etcdserverpb::PutRequest;
//!
//! let put = PutRequest { key: "name".into(), value: "Alice".into(), ..PutRequest::default() };
//! assert_eq!(proto::method::kv::PUT, "/etcdserverpb.KV/Put");
//! assert_eq!(put.encode_to_vec(), b"\x0a\x04name\x12\x05Alice");
//! ```

pub mod error;
pub mod http;
pub mod json;
mod metadata;
mod profile;
mod release;
mod status;
pub mod tls;

pub use metadata::{Connection, Listener, Metadata};
pub use profile::Profile;
pub use release::Release;
pub use status::{Code, Status};

macro_rules! generated {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[allow(clippy::all, clippy::unwrap_used, missing_docs)]
        pub mod $name {
            include!(concat!("gen/", stringify!($name), ".rs"));
        }
    };
}

generated! {
    /// Users, roles, permissions.
    authpb
}
generated! {
    /// The client API, and `InternalRaftRequest`, the payload of a normal raft entry.
    etcdserverpb
}
generated! {
    /// Tables of [`json`].
    fields
}
generated! {
    /// Leases as the backend keeps them.
    leasepb
}
generated! {
    /// Cluster membership in the log.
    membershippb
}
generated! {
    /// Full gRPC path of every method, by service: `method::kv::RANGE`.
    method
}
generated! {
    /// Keys and events.
    mvccpb
}
generated! {
    /// Raft's log, state and messages.
    raftpb
}
generated! {
    /// Elections run by the server.
    v3electionpb
}
generated! {
    /// Locks taken by the server.
    v3lockpb
}
generated! {
    /// Records of the write-ahead log.
    walpb
}

/// The revision in the header that starts every v3 response; `None` if `reply` has none. Decodes
/// only the header.
pub fn revision_of(reply: &[u8]) -> Option<i64> {
    let (&key, rest) = reply.split_first()?;
    let (&length, rest) = rest.split_first()?;
    // A header is some 40 bytes: its length is one byte.
    if key != 0x0a || length >= 0x80 {
        return None;
    }
    let header = rest.get(..usize::from(length))?;
    let header = <etcdserverpb::ResponseHeader as prost::Message>::decode(header).ok()?;
    Some(header.revision).filter(|revision| *revision > 0)
}
