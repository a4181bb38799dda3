//! One etcd member as a deterministic actor: raft, apply, reads, streams, membership and the API.
//!
//! [`Member::step`] is the whole contract: all events of one instant go in as [`Input`]s, and all
//! effects come out as [`Effect`]s. It reads no clock, uses no OS randomness and touches no file;
//! the same inputs give the same outputs, natively and in wasm.
//!
//! It has three layers, which interact only through their interfaces:
//!
//! - `consensus`: raft, the log and its files. Proposals in, committed entries out. It does not know
//!   what an entry means.
//! - `state`: the state machine of keys, leases, users, alarms and members. A function of the log,
//!   without peers, clients or randomness.
//! - `services`: KV, Watch, Lease, Auth, Cluster, Maintenance, Lock, Election, HTTP and API v2. They
//!   use neither raft-rs nor files, nor each other's state.
//!
//! `member` connects the layers, as `etcdserver/server.go` does. `offline` implements the tools
//! that work on a stopped member's files. The other modules hold types that all layers share.
//!
//! TLS between members is modelled outside this crate, in `cluster::peer_tls`.
//!
//! # Example
//!
//! A sole member elects itself. Its host completes every disk operation at the next tick.
//!
//! ```
//! use member::{Effect, Input, Member, MemberConfig, Output, PeerConfig, TICK_US};
//!
//! let own = PeerConfig { name: "default".into(), peer_urls: vec!["http://localhost:2380".into()] };
//! let config = Box::new(MemberConfig { initial_cluster: vec![own], ..MemberConfig::default() });
//! let mut member = Member::new();
//! let mut inputs = vec![Input::Start { config, disk: Vec::new() }];
//! for tick in 0..30 {
//!     let effects = member.step(tick * TICK_US, inputs);
//!     inputs = vec![Input::Tick];
//!     for effect in effects {
//!         if let Effect::Output(Output::Disk { op: op @ 1.., .. }) = effect {
//!             inputs.push(Input::DiskDone { op });
//!         }
//!     }
//! }
//! assert!(member.is_ready());
//! ```

mod body;
mod bootstrap;
mod conf_change;
mod consensus;
mod counters;
mod data_dir;
mod effect;
pub mod id;
mod initial_cluster;
mod io;
pub mod join;
mod limits;
mod log;
mod member;
mod offline;
mod outbox;
mod peer_message;
mod peers;
pub mod rng;
mod services;
mod state;
mod status;
pub mod tls_policy;
mod version;

pub use auth::{AuthInfo, TokenProvider};
pub use bootstrap::Bootstrap;
pub use conf_change::{Change, Kind as ChangeKind};
pub use data_dir::{id_on_disk, is_log_file};
pub use effect::{Effect, FatalError, FatalKind};
pub use io::{AppliedEntry, CallId, DiskOp, Input, LogDigest, Output, PeerLabel, Trace};
pub use limits::SHARED_BYTES_MIN;
pub use member::Member;
pub use member::inside::read_disk;
pub use member::manual::{drawn_data_dir, message_contents};
pub use member::sample::{CounterId, MetricsSample};
pub use member_config::defaults::TICK_US;
pub use member_config::{
    AutoCompaction, DiskFile, Join, KeyFiles, KeyUse, LogEvent, LogMessage, MemberBug,
    MemberConfig, MemberInfo, PeerConfig, ServerOptions, TlsInfo,
};
pub use offline::{
    Backup, CustomV2Content, FileHash, Migrated, Restore, Restored, Schema, backup, corrupt,
    disable_auth, find_custom_v2_content, hash_kv, live_keys, migrate, restore, snapshot_db,
    without_checksum,
};
pub use offline::{database_at, missing_revisions};
pub use proto::Profile;
pub use services::HEALTH_WATCH;
pub use services::{gateway_error, gateway_method};
pub use state::Membership;
pub use state::files::defragmented;
pub use status::{MemberStatus, StatusCell};
pub use store_report::mvcc as history;
pub use version::ClusterVersion;

pub use primitives::Micros;
