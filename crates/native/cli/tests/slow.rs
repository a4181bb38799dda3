//! The proofs of the lessons, the procedures, and members as processes on real sockets.
//! Run them with `cargo test --test slow`.

mod ports;
mod procedures;
mod proofs;
#[expect(dead_code, reason = "the fast tests use the rest")]
mod support;
