//! `kubelet`: one node, and the pods that are bound to it or lie in its folder of manifests (`pkg/kubelet`).
//!
//! [`containers`] is the runtime below it, and `crictl` its tool. A container is a process of the machine, if the lab has
//! its program: etcd, Kubernetes' own, a shell. Others are there and do nothing. From the outside inwards: `program`
//! (flags, the loop), `node`, `manifests`, `pod` (what is to be done for one), `status` (what is told of it), `probes`,
//! `volumes`, `server` (logs and commands for the API server).
//!
//! Left out: resources and eviction, garbage collection of images, device plugins, pods that share namespaces.

// An error is as large as an object of serde_json, which other crates of the same build decide.
#![allow(clippy::result_large_err)]

mod attach;
mod bootstrap;
mod config;
mod containerd;
mod containers;
mod crictl;
mod klog;
mod manifests;
mod node;
mod package;
mod pod;
mod probes;
mod program;
mod server;
mod status;
mod volumes;

use posix::Program;

pub use crictl::outline;
pub use package::FILES;

/// A program of this room.
pub fn find(name: &str) -> Option<Program> {
    match name {
        "containerd" => Some(|process| Box::pin(containerd::run(process))),
        "crictl" => Some(|process| Box::pin(crictl::run(process))),
        "kubelet" => Some(|process| Box::pin(program::run(process))),
        _ => None,
    }
}
