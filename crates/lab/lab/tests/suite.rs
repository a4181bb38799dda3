//! The tests of `lab` in one program: each file is a module.

mod api_server;
mod cheat_sheet;
mod completion;
mod course_notes;
mod data_dir_model;
mod data_dirs;
mod foreign;
mod frame;
mod handmade;
mod hints;
mod joining;
mod key_history;
mod key_queries;
mod losses;
mod machine_session;
mod machines;
mod profiles;
mod real_certificates;
mod rust_api;
mod services;
mod terminal;
mod tls;
mod typing;
mod why;

/// As in `etcd-lab`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
