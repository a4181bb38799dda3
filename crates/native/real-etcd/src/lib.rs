//! Runs a real etcd for comparison with the lab: a minimal gRPC client, and clusters on loopback.
//!
//! Tests compare the lab's member with a real one request by request, and `cargo xtask bench`
//! measures both in one run. The client has only the gRPC features that this needs: unary calls and
//! streams over HTTP/2 with prior knowledge, the metadata that etcd reads, and status trailers.
//! Left out: compression, deadlines, retries and balancing. [`SingleMember`] is the lab's side of a
//! comparison: one member with its clock and its files.
//!
//! This crate does real I/O. It is native only and never part of a Wasm module.

#![deny(clippy::unwrap_used)]

mod connection;
mod go_client;
mod load;
mod real_cluster;
mod single_member;

pub use connection::{Connection, Receiver, Sender};
pub use go_client::measure_go_client;
pub use load::{Measurement, measure};
pub use real_cluster::{
    ETCD_VARIABLE, RealCluster, RealMember, create_scratch_dir, find_etcd, resident_bytes,
};
pub use single_member::{Files, SingleMember};
