//! `kube-controller-manager` and `kube-scheduler`.
//!
//! Neither talks to etcd. Each watches the API server ([`client_go::Store`]) and reconciles the
//! actual state with the desired state, always from the latest state it has seen. Only the leader
//! is active ([`election`]). The controllers cover Deployments, ReplicaSets, DaemonSets,
//! StatefulSets, Jobs, CronJobs, Endpoints and EndpointSlices, node lifecycle, pod CIDRs and
//! taints, namespaces, service accounts, ClusterRole aggregation, node certificates, `cluster-info`
//! signatures, expired bootstrap tokens, and garbage collection of dependents and orphaned pods.
//!
//! Left out: other controllers, resources other than CPU and memory, and scheduling preferences.

// `Status` holds a `serde_json::Value`, whose size depends on features that other crates enable.
#![allow(clippy::result_large_err)]

mod accounts;
mod bootstrap_signer;
mod certificates;
mod cronjobs;
mod daemonsets;
mod deployment_status;
mod deployments;
mod diagnosis;
mod election;
mod endpoints;
mod endpointslices;
mod filters;
mod garbage_collector;
mod jobs;
mod manager;
mod namespace_deletion;
mod namespaces;
mod nodeipam;
mod noderesources;
mod nodes;
mod pod_control;
mod podgc;
mod replicasets;
mod retries;
mod revisions;
mod role_aggregation;
mod scheduler;
mod state;
mod statefulsets;
mod tainteviction;
mod tokens;

use posix::Program;

/// Looks up one of this crate's programs by name.
#[inline(never)]
pub fn find_program(name: &str) -> Option<Program> {
    match name {
        "kube-controller-manager" => Some(|process| Box::pin(manager::run(process))),
        "kube-scheduler" => Some(|process| Box::pin(scheduler::run(process))),
        _ => None,
    }
}
