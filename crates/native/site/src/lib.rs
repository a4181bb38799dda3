//! The page's files as a static host serves them: names, types, policy, and a small server on loopback.
//!
//! `cargo xtask serve`, the browser tests and the installed `etcd-lab serve` all show the page with it.
//! This is a native shell: it opens sockets and reads files, and knows nothing of the lab.

pub mod folder;
pub mod listen;
pub mod names;
pub mod packed;
pub mod server;

pub use folder::Folder;
pub use server::{CSP, Found, Pages, Server};
