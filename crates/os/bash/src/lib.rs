//! The console's language: a subset of bash 5.2, and its builtins.
//!
//! A [`Shell`] runs on any machine that programs can run on ([`posix::Kernel`]): it is a process there,
//! and so is every part of a pipeline. [`Commands`] says how it finds and starts what a word names; the
//! tools beside it are given to it by name. [`scan`] glances at a line that may be unfinished.
//!
//! Messages are bash 5.2's in interactive wording: `bash: foo: command not found`, without the
//! `line 1:` that a script would add. What the real shell has and this one has not says so: `select`,
//! `coproc`, the patterns of `extglob`, references, and options in [`flags`] and in the tables of builtins.

mod arith;
mod braces;
mod builtins;
mod commands;
mod dialog;
mod expand;
mod flags;
mod glob;
mod history;
mod interp;
pub mod lang;
mod params;
mod quote;
mod redirect;
pub mod scan;
mod sh;
mod shell;
mod traps;
mod variables;

pub use builtins::{is_builtin, option_of_builtin};
pub use commands::{Commands, Ended};
pub use shell::{Flow, Run, Shell};
