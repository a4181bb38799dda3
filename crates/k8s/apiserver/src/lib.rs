//! `kube-apiserver`: a client of etcd, and the server for all other components.
//!
//! Mirrors `k8s.io/apiserver`: a request becomes the same transaction as upstream ([`storage`]),
//! lists and watches are served from a cache fed by one etcd watch ([`cache`]), and an object's
//! `resourceVersion` is its key's revision. [`definitions`] adds custom resources. The layers, from
//! the outside in: `program` and `flags`, `secure_serving` (TLS), `authn` and `authz`, `serve`
//! (routing), `objects`, `lists` and `watches` (verbs), `registry` (the served resources),
//! `storage`, `encryption` (at rest), `etcd`.
//!
//! `apiextensions-apiserver` is the subset that serves only custom resources. Aggregation and
//! admission webhooks are left out.

// `Status` holds a `serde_json::Value`, whose size depends on features that other crates enable.
#![allow(clippy::result_large_err)]

mod answer;
mod audit;
mod auger;
mod authn;
mod authz;
mod bootstrap;
mod built_in;
mod cache;
mod components;
mod definitions;
mod encryption;
mod endings;
mod etcd;
mod events;
mod fields;
mod flags;
mod health;
mod inspect;
mod left_out;
mod lists;
mod log;
mod meta;
mod metrics;
mod nodes;
mod objects;
mod openapi;
mod owners;
mod printers;
mod program;
mod registry;
mod report;
mod request;
mod reviews;
mod schema;
mod secure_serving;
mod serve;
#[cfg(feature = "stand-in")]
mod stand_in;
mod storage;
mod table;
#[cfg(test)]
mod tests;
mod tokens;
mod watches;

use kube_report::{KubeAsk, KubeTold};
use posix::{Kernel, Program};

pub use report::report;

/// Answers a read-only query about a machine.
pub fn ask(kernel: &dyn Kernel, question: KubeAsk) -> KubeTold {
    match question {
        // The host answers this one, since it also concerns the other components.
        KubeAsk::ControlPlane => KubeTold::Nothing,
        KubeAsk::Server => match kernel.residents().get::<audit::Audit>() {
            Some(audit) => KubeTold::Server(audit.view(kernel.now_us())),
            None => KubeTold::Nothing,
        },
        KubeAsk::Open { value } => KubeTold::Letter(inspect::open(&value)),
    }
}

/// Looks up one of this crate's programs by name.
#[inline(never)]
pub fn find(name: &str) -> Option<Program> {
    match name {
        "auger" => Some(|process| Box::pin(auger::auger(process))),
        "apiextensions-apiserver" => Some(|process| Box::pin(program::apiextensions(process))),
        #[cfg(feature = "stand-in")]
        "kube-stand-in" => Some(|process| Box::pin(stand_in::stand_in(process))),
        "kube-apiserver" => Some(|process| Box::pin(program::kube(process))),
        _ => None,
    }
}
