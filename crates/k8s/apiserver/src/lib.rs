//! `kube-apiserver`: etcd's client, and everybody else's server.
//!
//! It mirrors `k8s.io/apiserver`: a request becomes the transaction that the real one sends ([`storage`]), lists and
//! watches are served from a cache that one etcd watch feeds ([`cache`]), and an object's `resourceVersion` is its
//! key's revision. [`definitions`] adds custom resources. From the outside inwards: `program` and `flags`, `door` (TLS),
//! `authn` and `authz` (who asks, and what he may), `serve` (paths), `objects`, `lists` and `watches` (verbs), `registry` (which resources there are), `storage`,
//! `vault` (encryption at rest), `etcd`.
//!
//! `apiextensions-apiserver` is the part of it that has custom resources alone. Aggregation and admission by
//! webhooks are left out.

// An error is as large as an object of serde_json, which other crates of the same build decide.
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
mod door;
mod endings;
mod etcd;
mod events;
mod fields;
mod flags;
mod health;
mod left_out;
mod letter;
mod lists;
mod log;
mod meta;
mod nodes;
mod objects;
mod openapi;
mod owners;
mod printers;
mod program;
mod registry;
mod request;
mod reviews;
mod schema;
mod serve;
#[cfg(feature = "stand-in")]
mod stand_in;
mod storage;
mod table;
#[cfg(test)]
mod tests;
mod tokens;
mod vault;
mod watches;

use frame::kubernetes::{KubeAsk, KubeTold};
use posix::{Kernel, Program};

/// Answers a question about a machine, which changes nothing there.
pub fn ask(kernel: &dyn Kernel, question: KubeAsk) -> KubeTold {
    match question {
        KubeAsk::Server => match kernel.residents().get::<audit::Audit>() {
            Some(audit) => KubeTold::Server(audit.view(kernel.now_us())),
            None => KubeTold::Nothing,
        },
        KubeAsk::Open { value } => KubeTold::Letter(letter::open(&value)),
    }
}

/// A program of this room.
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
