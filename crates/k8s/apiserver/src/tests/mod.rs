//! What the tests of several modules share.

pub(crate) mod bench;
pub(crate) mod measured;
mod secure;
mod session;
