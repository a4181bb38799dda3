//! The parser for the console's language, a subset of bash 5.2.
//!
//! `select`, `coproc` and `extglob` patterns are reported as unsupported.

pub mod ast;
mod conditional;
mod parser;
mod redirect;
mod word;

pub(crate) use parser::{Aliases, Parser, is_variable_name, parse_interactive, parse_with_aliases};
pub use parser::{Continuation, ParsedInput, SyntaxError, parse, parse_partial};
