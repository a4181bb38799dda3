//! The console host `client`: the room that joins a machine (crate `machine`), its shell (`bash`) and
//! its tools (`tools`) into one deterministic actor, and what belongs to a console: sessions, completion,
//! the teacher's lines, judging, and the format of recorded transcripts.
//!
//! [`Host`] takes console lines and answers of the cluster and gives output, calls and exit
//! statuses. Everything inside runs on the executor of the `cluster` crate, so a host is a function
//! of its inputs and its seed.
//!
//! With [`HostOptions::terminal`] the console is a terminal: programs read what is entered while they
//! run, unfinished lines wait for more, Ctrl-D is an end of file (background jobs that read find one
//! at once). Without it standard input is empty, as in the recorded transcripts, and an entry arrives
//! whole, so that an unfinished one is an error (`unexpected EOF while looking for matching`).

mod complete;
mod consoles;
mod heard;
mod host;
mod judging;
mod listeners;
mod login;
mod names;
mod session;
mod teach;
pub mod transcript;

pub use actor::HostOptions;
pub use bash::lang;
pub use host::Host;
pub use posix::Jq;
pub use tools::etcd::{AutoCompaction, EtcdFlags, FlagError};
