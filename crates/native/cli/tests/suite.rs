//! The fast integration tests of the crate, linked as one program with a module per file.

mod arguments;
mod explain;
mod inspect;
mod scripts;
#[expect(dead_code, reason = "the slow tests use the rest")]
mod support;
mod terminal;
mod unit_files;
mod up;
