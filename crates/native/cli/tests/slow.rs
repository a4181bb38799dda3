//! The proofs of the lessons, the procedures, the comparison with the real kernel, and members as
//! processes on real sockets.
//! Run them with `cargo test --test slow`.

mod ports;
mod procedures;
mod proofs;
#[cfg(target_os = "linux")]
mod real_kernel;
#[expect(dead_code, reason = "the fast tests use the rest")]
mod support;
