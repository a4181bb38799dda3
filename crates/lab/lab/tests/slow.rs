//! The tests of `lab` that run a Kubernetes control plane, long transcripts or many sessions.
//! Run them with `cargo test-slow`.

mod api_server;
mod bodies;
mod cheat_sheet;
mod control_planes;
mod controllers;
mod cut_off;
mod data_dir_model;
mod deletions;
mod hints;
mod kubeadm;
mod kubelets;
mod listeners;
mod machine_session;
mod managers;
mod memory;
mod on_nodes;
mod quota;
mod recorded_cluster;
mod registry;
mod restores;
mod signals;
mod tokens;
mod unsupported;
mod why;

#[global_allocator]
static ALLOCATOR: memory::CountingAllocator = memory::CountingAllocator;
