//! The console host `client`. Combines a machine (crate `machine`), its shell (`bash`) and its
//! tools (`tools`) into one deterministic actor. Also contains the console features: sessions,
//! completion, tips and goal checks.
//!
//! [`Host`] takes console lines and cluster responses, and produces output, calls and exit
//! statuses. Everything runs on the `executor` crate, so a host is a function of its inputs and its
//! seed.
//!
//! With [`HostOptions::terminal`] the console is a terminal: running programs read typed input,
//! incomplete commands wait for more lines, and Ctrl-D is end of file (background jobs read end of
//! file immediately). Without it, standard input is empty, as in the recorded transcripts, and each
//! entry arrives whole, so an incomplete one is an error (`unexpected EOF while looking for
//! matching`).

mod activity;
mod client_events;
mod complete;
mod consoles;
#[cfg(feature = "kubernetes")]
mod control_plane;
mod etcd_state;
mod goal_checks;
mod host;
mod inspect;
mod listeners;
mod login;
mod observer;
mod session;
mod shell_snapshot;
mod tips;

mod upload;

pub use actor::HostOptions;
pub use bash::{lang, transcript};
pub use host::{Host, Modules};
pub use posix::Jq;
pub use tools::etcd::FlagTable;
pub use tools::etcd::{AutoCompaction, EtcdFlags, FlagError};
