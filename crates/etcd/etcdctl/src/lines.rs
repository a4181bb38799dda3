//! The parsers for interactive lines and `watch` arguments, public so that etcd's test cases can be
//! run against them.

pub use crate::commands::line::parse_words;
pub use crate::commands::watch_args::{
    Options, WatchArgs, parse_command_line, parse_interactive_line,
};
