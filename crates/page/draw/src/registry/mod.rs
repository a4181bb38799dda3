//! Views of Kubernetes' `/registry`: the write log (`ledger`), the treemap ([`map`]) and the
//! communication diagram ([`callers`]).
//!
//! All three are functions of the machines' reports ([`frame::kubernetes`]) or of a read of the
//! keys.

pub mod callers;
pub mod ledger;
pub mod map;

use crate::Item;

/// Where an API server keeps its objects: the default of its `--etcd-prefix`.
pub const ROOT: &str = "/registry/";

/// A clickable group of shapes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Part {
    pub name: String,
    /// The accessible name and tooltip.
    pub title: String,
    pub items: Vec<Item>,
}
