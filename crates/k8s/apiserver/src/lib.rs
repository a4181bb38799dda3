//! `kube-apiserver`: a client of etcd, and the server for all other components.
//!
//! Mirrors `k8s.io/apiserver`: a request becomes the same transaction as upstream ([`storage`]),
//! lists and watches are served from a cache fed by one etcd watch ([`cache`]), and an object's
//! `resourceVersion` is its key's revision. [`crds`] adds custom resources. The layers, from
//! the outside in: `program` and `flags`, `secure_serving` (TLS), `authn` and `authz`, `serve`
//! (routing), `objects`, `lists` and `watches` (verbs), `registry` (the served resources),
//! `storage`, `encryption` (at rest), `etcd`.
//!
//! `apiextensions-apiserver` is the subset that serves only custom resources. Aggregation and
//! admission webhooks are left out.

// `Status` holds a `serde_json::Value`, whose size depends on features that other crates enable.
#![allow(clippy::result_large_err)]

mod audit;
mod auger;
mod authn;
mod authz;
mod bootstrap;
mod built_in;
mod cache;
mod component_status;
mod crds;
mod encryption;
mod etcd;
mod events;
mod field_ownership;
mod flags;
mod graceful_deletion;
mod health;
mod inspect;
mod kubelet_proxy;
mod lists;
mod log;
mod managed_fields;
mod meta;
mod metrics;
mod objects;
mod openapi;
mod printers;
mod program;
mod registry;
mod report;
mod request;
mod responses;
mod reviews;
mod schema;
mod secure_serving;
mod serve;
mod storage;
#[cfg(feature = "stand-in")]
mod stub_server;
mod table;
#[cfg(test)]
mod tests;
mod tokens;
mod unsupported;
mod watches;

use posix::{Kernel, Program};
use world_view::kubernetes::{KubeQuery, KubeReply};

pub use report::{ServerView, report, storage_report};

/// Answers a read-only query about a machine.
pub fn handle_query(kernel: &dyn Kernel, question: KubeQuery) -> KubeReply {
    match question {
        // The host answers this one, since it also concerns the other components.
        KubeQuery::ControlPlane => KubeReply::NoApiServer,
        KubeQuery::Server => match kernel.extensions().get::<audit::Audit>() {
            Some(audit) => KubeReply::Server(audit.view(kernel.now_us())),
            None => KubeReply::NoApiServer,
        },
        KubeQuery::Versions { key, revision } => {
            let audit = kernel.extensions().get::<audit::Audit>();
            audit
                .and_then(|it| it.versions(&key, revision))
                .map_or(KubeReply::NoApiServer, KubeReply::Versions)
        }
        KubeQuery::CheckEdit { yaml, is_protobuf } => {
            KubeReply::Edit(inspect::check_edit(yaml, is_protobuf))
        }
        KubeQuery::Decode { value } => KubeReply::Value(inspect::decode_value(&value)),
    }
}

/// Looks up one of this crate's programs by name.
#[inline(never)]
pub fn find_program(name: &str) -> Option<Program> {
    match name {
        "auger" => Some(|process| Box::pin(auger::auger(process))),
        "apiextensions-apiserver" => Some(|process| Box::pin(program::run_apiextensions(process))),
        #[cfg(feature = "stand-in")]
        "kube-stand-in" => Some(|process| Box::pin(stub_server::run(process))),
        "kube-apiserver" => Some(|process| Box::pin(program::run_kube_apiserver(process))),
        _ => None,
    }
}
