//! How Kubernetes' own programs talk to the API server (`client-go`): requests and watches ([`Api`]), what is known of
//! the objects of a kind ([`Store`]), events, the flags that they share, what a kubeconfig says ([`Config`]), and how
//! `cluster-info` is signed ([`jws`]).

// An error is as large as an object of serde_json, which other crates of the same build decide.
#![allow(clippy::result_large_err)]

mod api;
mod events;
mod health;
pub mod jws;
mod kubeconfig;
mod line;
mod program;
mod store;

pub use api::Api;
pub use events::{Event, record, stamp};
pub use health::Health;
pub use kubeconfig::Config;
pub use program::{Flags, Followed, Running, ready, within};
pub use store::{Store, meta};
