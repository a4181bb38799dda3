//! The parsers for interactive lines and `watch` arguments, public so that etcd's test cases can be
//! run against them.

pub use crate::commands::line::words;
pub use crate::commands::watch_args::{Options, Wanted, from_command_line, from_line};
