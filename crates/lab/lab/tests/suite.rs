//! The tests of `lab` in one program: each file is a module.

mod completion;
mod data_dirs;
mod foreign;
mod frame;
mod handmade;
mod key_history;
mod key_queries;
mod losses;
mod machine_session;
mod machines;
mod profiles;
mod real_certificates;
mod received;
mod rust_api;
mod terminal;
mod tls;
mod trials;
mod typing;

/// As in `etcd-lab`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
