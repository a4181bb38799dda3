//! The command-line tools, one per file, in a directory per group.
//!
//! Each is a function from a [`posix::Process`] to an exit status. Tools do not depend on the
//! shell, and start other programs by name. A few share code: for example, `awk` uses `sed`'s
//! substitution and `ls` uses `stat`'s mode text.
//!
//! A table ([`posix::Options`]) lists all options of the real tool as implemented, ignored or
//! unsupported. Tools that parse their own arguments have a comment in their `TOOLS` table that explains why.

pub mod client_log;
mod date_parser;
mod download;
pub mod etcd;
mod etcdctl;
mod files;
mod go_files;
mod human;
pub mod image;
mod lab;
mod network;
mod operands;
mod start;
mod system;
mod text;

pub use network::ssh;
use posix::{Options, Program};
use proto::Profile;

pub use download::Downloads;
pub use etcdctl::RejectedCertificates;

/// A tool of the machine.
pub struct Tool {
    /// The names that invoke it.
    pub names: &'static [&'static str],
    pub program: Program,
    pub arg_parser: ArgParser,
}

/// How a tool parses its arguments.
#[derive(Clone, Copy)]
pub enum ArgParser {
    /// By a table, as most do.
    Options(&'static Options),
    /// With a custom parser. Holds the real tool's options that are not supported.
    Custom(&'static [&'static str]),
}

macro_rules! tool {
    ($names:expr, $function:path, $options:path) => {
        $crate::Tool {
            names: &$names,
            program: |process| Box::pin($function(process)),
            arg_parser: $crate::ArgParser::Options(&$options),
        }
    };
    ($names:expr, $function:path, own $absent:expr) => {
        $crate::Tool {
            names: &$names,
            program: |process| Box::pin($function(process)),
            arg_parser: $crate::ArgParser::Custom($absent),
        }
    };
}
pub(crate) use tool;

/// etcd's programs, and `lab`.
static TOOLS: &[Tool] = &[
    // Their flags are Go's, with a table for each release.
    tool!(["etcd"], etcd::etcd, own & []),
    tool!(["etcdctl"], etcdctl::etcdctl, own & []),
    tool!(["etcdutl"], etcdctl::etcdutl, own & []),
    // It has no real counterpart.
    tool!(["lab"], lab::lab, own & []),
];

/// All tools.
pub fn all_tools() -> impl Iterator<Item = &'static Tool> {
    [TOOLS, files::TOOLS, network::TOOLS, system::TOOLS, text::TOOLS].into_iter().flatten()
}

/// The program of that name on a machine with this release of etcd.
#[inline(never)]
pub fn find_program(name: &str, profile: Profile) -> Option<Program> {
    // etcdutl was added in 3.5.
    let is_there = name != "etcdutl" || profile >= Profile::V3_5;
    let tool = all_tools().find(|tool| is_there && tool.names.contains(&name));
    tool.map(|tool| tool.program)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_tool_is_in_the_table_of_programs() {
        for name in all_tools().flat_map(|tool| tool.names) {
            assert!(posix::programs::IN_THIS_LAB.contains(name), "{name}");
        }
    }

    #[test]
    fn an_option_is_declared_once_and_in_one_way() {
        let mut wrong = Vec::new();
        for tool in all_tools() {
            let ArgParser::Options(Options { all: options, .. }) = tool.arg_parser else {
                continue;
            };
            for (at, option) in options.iter().enumerate() {
                for other in &options[..at] {
                    let same_name = !option.long.is_empty() && option.long == other.long;
                    let same_way =
                        (option.has_arg, option.support) == (other.has_arg, other.support);
                    if same_name || option.letter == other.letter && !same_way {
                        wrong.push(format!("{} {option:?}", tool.names[0]));
                    }
                }
            }
        }
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    }
}
