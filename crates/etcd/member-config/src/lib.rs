//! The data that a member starts from: its parsed flags, the members it knows, and its files.
//! Also the events that it reports for its log.
//!
//! Programs that launch members need these types but not the member itself. They are in a separate
//! crate so that a change to `member` does not rebuild `host` and Kubernetes. `member` re-exports
//! all of them.

mod config;
pub mod defaults;
mod injected_bug;
mod log;
mod member_info;
mod options;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

pub use config::{AutoCompaction, Join, KeyFiles, KeyUse, MemberConfig, PeerConfig, TlsInfo};
pub use injected_bug::MemberBug;
pub use log::{LogEvent, LogMessage};
pub use member_info::MemberInfo;
pub use options::ServerOptions;

pub use primitives::Micros;

/// A file of a data directory. Paths are relative to it (`member/wal/...`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DiskFile {
    pub path: String,
    pub bytes: Bytes,
}
