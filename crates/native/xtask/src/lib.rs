//! The tools around the lab: building the page, serving it, checking a change, measuring.
//!
//! This is a native shell: it may use files, clocks, threads and other programs, which the pure crates
//! may not. It needs few crates, since everybody waits for it first; what is heavy is a program of its own
//! (crate `bundle`) that it has built when it is needed.

pub mod axe;
pub mod bench;
pub mod browser;
pub mod check;
pub mod compiler;
pub mod deps;
pub mod package;
pub mod page;
pub mod process;
pub mod serve;
pub mod soak;
pub mod suite;
mod test_report;
pub mod tidy;
pub mod toolchain;
pub mod words;
pub mod workspace;
