//! Development tooling: builds and serves the page, and runs the checks and benchmarks.
//!
//! This is a native host crate, so unlike the pure crates it may use files, clocks, threads and
//! other programs. It has few dependencies, because every task waits for it to compile. Heavy work
//! is in a separate program (crate `bundle`) that is built on demand.

pub mod axe;
pub mod bench;
pub mod browser;
mod changed;
pub mod check;
pub mod cpu;
pub mod deps;
mod fresh;
pub mod gallery;
mod libtest;
mod needs;
mod other_systems;
pub mod package;
pub mod page;
pub mod process;
pub mod real_clients;
pub mod scripts;
pub mod serve;
pub mod soak;
pub mod tidy;
pub mod toolchain;
pub mod translations;
pub mod upstream;
mod user_cache;
pub mod workspace;
