//! The hierarchical key store behind the v2 API.
//!
//! Mirrors etcd 3.4's `etcdserver/api/v2store` and the errors of `v2error`.
//!
//! A [`Store`] is part of the replicated state machine: the log carries the writes and, in `SYNC`
//! entries, the time used for key expiry. Three things are local to a member and excluded when
//! members are compared: watchers, [`Stats`], and the remaining TTL in events, which depends on
//! when the member applied them.
//!
//! Times are nanoseconds since 1970, as in the log and the snapshot file. `now_ns` is used only to
//! compute remaining TTLs.
//!
//! Writes queue watch notifications, which [`Store::take_notifications`] returns in order. The
//! caller handles slow watchers; etcd drops one that lags [`WATCHER_LAG_EVENTS_MAX`] events behind.
//!
//! Left out: metrics, and etcd's random order of unsorted listings, which are sorted here.

mod error;
mod event;
mod history;
mod hub;
mod json;
mod node;
mod path;
mod snapshot;
mod stats;
mod store;
mod time;
mod write;

pub use error::{Code, Error};
pub use event::{Action, Event, NodeExtern};
pub use hub::{Notification, Watch, is_hidden};
pub use json::{push_str as push_json_str, quote as json_string};
pub use path::{PARTS_MAX, clean as clean_path};
pub use snapshot::CorruptSnapshot;
pub use stats::Stats;
pub use store::{Store, TtlOptionSet};
pub use time::{format as format_time, parse as parse_time};
pub use write::Precondition;

/// The number of events kept for watches that start in the past.
pub const HISTORY_EVENTS_MAX: usize = 1000;

/// How far behind etcd lets the reader of a stream fall before it ends the stream.
pub const WATCHER_LAG_EVENTS_MAX: usize = 100;

/// The namespace of the cluster itself: `/0/members`, `/0/version`.
pub const CLUSTER_PREFIX: &str = "/0";

/// The namespace of user keys (`StoreKeysPrefix`).
pub const KEYS_PREFIX: &str = "/1";
