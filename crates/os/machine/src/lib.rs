//! A machine: files, processes, the terminal, time and chance, connections to members, and their data
//! directories.
//!
//! Its programs know it as a [`posix::Kernel`] and never by this crate. The room that sets it up
//! (crate `shell`) says what can be started there, listens as its [`Audience`], and drives it: time and
//! answers go in, [`actor::HostOutput`]s come out. Nothing is shared between two machines, so there
//! may be any number of them.
//!
//! It mirrors a small Debian. Left out: groups, links, mounts and sessions.

mod audience;
mod calls;
mod data_dirs;
mod machine;
mod members;
mod names;
mod served;
mod sockets;
mod table;
mod terminal;
mod tree;

pub use audience::{Audience, Traffic};
pub use machine::Machine;
pub use served::{Doorkeeper, Visit};
pub use terminal::{Keyboard, Line};
