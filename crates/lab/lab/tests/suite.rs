//! The tests of `lab` in one program: each file is a module.

mod api_server;
mod bodies;
mod cheat_sheet;
mod completion;
mod control_planes;
mod controllers;
mod course_notes;
mod cut_off;
mod data_dir_model;
mod data_dirs;
mod deletions;
mod drills;
mod foreign;
mod frame;
mod handmade;
mod hints;
mod joining;
mod key_history;
mod key_queries;
mod kubeadm;
mod kubelets;
mod kubernetes_faults;
mod listeners;
mod losses;
mod machines;
mod managers;
mod on_nodes;
mod profiles;
mod quota;
mod real_certificates;
mod recorded_cluster;
mod registry;
mod restores;
mod rust_api;
mod services;
mod signals;
mod terminal;
mod tls;
mod tokens;
mod typing;
mod unsupported;

/// As in `etcd-lab`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
