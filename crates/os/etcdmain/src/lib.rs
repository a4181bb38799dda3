//! The `etcd` program without its host (`etcdmain`, `embed`): flags, configuration and the log.
//!
//! The simulated machines and the native server both start a member with this code. [`configure`]
//! reads and validates the command line, [`build_member_start`] turns it into a member's settings,
//! and [`Log`] writes etcd's lines. An invalid flag exits with status 2, an invalid configuration
//! with 1. Errors that etcd detects only once it listens or finds no WAL are returned as
//! [`actor::DeferredFlagErrors`].
//!
//! `raw_flags` reads flags, variables and the configuration file, `flags` validates them, `options`
//! and `tls` interpret groups of them, and `table` lists every flag of every release.
//!
//! Left out: `gateway`, `grpc-proxy` and discovery.

mod config_file;
mod flags;
mod log;
mod native;
mod options;
mod program;
mod raw_flags;
mod start;
mod system;
mod table;
mod tls;
mod values;

pub use flags::{AutoCompaction, EtcdFlags, FlagError, flag_names};
pub use log::{FatalSource, Log, PurgeFailure};
pub use native::NativeFlags;
pub use posix::Exit;
pub use program::{configure, log_start};
pub use start::build_member_start;
pub use system::{Host, LocalFuture, LogOutput, System};
pub use tls::{TlsFlags, is_secure};
