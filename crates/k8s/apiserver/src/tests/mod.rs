//! Shared test helpers.

pub(crate) mod bench;
pub(crate) mod measured;
mod secure;
mod session;
