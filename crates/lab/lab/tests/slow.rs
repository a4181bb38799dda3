//! The tests of `lab` that run a Kubernetes control plane, and the proofs of the drills.
//! Run them with `cargo test --test slow`.

mod bodies;
mod control_planes;
mod controllers;
mod cut_off;
mod deletions;
mod drills;
mod kubeadm;
mod kubelets;
mod kubernetes_faults;
mod listeners;
mod machine_session;
mod managers;
mod on_nodes;
mod quota;
mod recorded_cluster;
mod registry;
mod restores;
mod signals;
mod tokens;
mod unsupported;

/// As in `etcd-lab`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
