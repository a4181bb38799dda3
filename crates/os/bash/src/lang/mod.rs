//! The parser for the console's language, a subset of bash 5.2.
//!
//! `select`, `coproc` and `extglob` patterns are reported as unsupported.

pub mod ast;
mod conditional;
mod parser;
mod redirect;
mod word;

pub(crate) use parser::{Aliases, Parser, is_name, parse_with, read};
pub use parser::{Reading, SyntaxError, Wanted, parse};
