//! Kubernetes' `/registry`, drawn: who has written what (`ledger`), what takes the room ([`map`]), and who talks to whom
//! ([`callers`]).
//!
//! All three are functions of what machines tell ([`frame::kubernetes`]) or of a look at keys.

pub mod callers;
pub mod ledger;
pub mod map;

use crate::Item;

/// Where an API server keeps its objects: the default of its `--etcd-prefix`.
pub const ROOT: &str = "/registry/";

/// Shapes that belong together and can be pressed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Part {
    pub name: String,
    /// The accessible name and tooltip.
    pub title: String,
    pub items: Vec<Item>,
}
