//! Those who work on Kubernetes' objects: `kube-controller-manager` and `kube-scheduler`.
//!
//! Neither knows etcd. Each watches the API server ([`client_go::Store`]), compares what is with what is wanted, and writes
//! the difference; whoever is late sees the newest state and goes on from there. Of several only one works, the holder of
//! a lease ([`election`]). Controllers: deployments, replica sets, daemon sets, stateful sets, jobs and cron jobs,
//! endpoints and their slices, nodes with their networks and taints, namespaces, service accounts, cluster roles that are
//! made of others, certificates of nodes, the signatures of `cluster-info`, tokens whose time is over, and the collection
//! of what has lost its owner or its node.
//!
//! Left out: other controllers, resources, and what a scheduler prefers.

// An error is as large as an object of serde_json, which other crates of the same build decide.
#![allow(clippy::result_large_err)]

mod accounts;
mod attempts;
mod certificates;
mod cronjobs;
mod daemonsets;
mod deletion;
mod deployments;
mod diagnosis;
mod election;
mod endpoints;
mod endpointslices;
mod filters;
mod jobs;
mod manager;
mod memory;
mod namespaces;
mod nodeipam;
mod noderesources;
mod nodes;
mod owners;
mod pod_control;
mod podgc;
mod progress;
mod replicasets;
mod revisions;
mod roles;
mod scheduler;
mod signer;
mod statefulsets;
mod tainteviction;
mod tokens;

use posix::Program;

/// A program of this room.
pub fn find(name: &str) -> Option<Program> {
    match name {
        "kube-controller-manager" => Some(|process| Box::pin(manager::run(process))),
        "kube-scheduler" => Some(|process| Box::pin(scheduler::run(process))),
        _ => None,
    }
}
