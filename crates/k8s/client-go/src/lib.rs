//! The client library of the Kubernetes components, after `client-go`: requests and watches
//! ([`Api`]), informer caches ([`Store`]), events, common flags, kubeconfigs ([`Config`]), and
//! `cluster-info` signatures ([`jws`]).

// `Status` holds a `serde_json::Value`, whose size depends on features that other crates enable.
#![allow(clippy::result_large_err)]

mod api;
mod connection;
mod events;
mod health;
pub mod jws;
mod kubeconfig;
mod program;
mod reachability;
mod store;

pub use api::Api;
pub use events::{Event, format_timestamp, record_event};
pub use health::HealthServer;
pub use kubeconfig::Config;
pub use program::{Flags, Informers, TaskGroup, wait_for_cache_sync, with_timeout};
pub use reachability::{ClientStatus, Reachability};
pub use store::Store;
