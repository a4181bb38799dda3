//! The console's language: a subset of bash 5.2, from text to a tree.
//!
//! Left out, and said so: `select`, `coproc` and the patterns of `extglob`.

pub mod ast;
mod conditional;
mod parser;
mod redirect;
mod word;

pub(crate) use parser::{Aliases, Parser, is_name, parse_with, read};
pub use parser::{Reading, SyntaxError, Wanted, parse};
