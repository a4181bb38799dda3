//! Static hosting of the page: file names, MIME types, security policy and a small loopback server.
//!
//! Used by `cargo xtask serve`, the browser tests and the installed `etcd-lab serve`. This native
//! crate opens sockets and reads files, and does not depend on the lab.

pub mod directory;
pub mod listen;
pub mod names;
pub mod packed;
pub mod server;

pub use directory::DirPages;
pub use server::{CSP, FileLookup, Pages, Server};
