//! The views of the stage. Each has a directory with its components and its style sheet.

pub(crate) mod board;
pub(crate) mod diagram;
pub(crate) mod events;
pub(crate) mod explanation;
pub(crate) mod history;
pub(crate) mod inside;
pub(crate) mod keys;
pub(crate) mod kubernetes;
pub(crate) mod membership;
pub(crate) mod metrics;
pub(crate) mod raft_log;
pub(crate) mod registry;
pub(crate) mod requests;
pub(crate) mod sequence;
pub(crate) mod snapshot;
