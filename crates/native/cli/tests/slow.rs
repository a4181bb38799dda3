//! Lessons, puzzles, runbooks and transcripts, the comparison with the real kernel, and members as
//! processes on real sockets.
//! Run them with `cargo test-slow`.

mod authoring;
mod demonstrations;
mod dressed_scripts;
mod drills;
mod lessons;
#[cfg(unix)]
mod mistakes;
mod ports;
mod procedures;
mod proofs;
mod puzzles;
mod real;
#[cfg(target_os = "linux")]
mod real_kernel;
mod runbooks;
mod scenes;
mod sessions;
mod stored;
mod support;
mod whiteboard;
