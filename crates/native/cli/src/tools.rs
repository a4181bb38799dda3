//! `etcd-lab etcd`, `etcdctl` and `etcdutl`: the real programs' command lines on real sockets and
//! files. They parse their own arguments, so clap only lists them in the help.

use std::ffi::OsString;
use std::path::Path;

use clap::{Arg, Command};

use crate::args;

struct Tool {
    name: &'static str,
    about: &'static str,
    example: &'static str,
    run: fn(&[OsString]) -> u8,
}

const TOOLS: [Tool; 3] = [
    Tool {
        name: "etcd",
        about: "Run one member on real ports, with etcd's flags",
        example: "--data-dir /tmp/etcd-lab",
        run: server::run_etcd,
    },
    Tool {
        name: "etcdctl",
        about: "Run the lab's etcdctl against real ports",
        example: "--endpoints 127.0.0.1:2379 put foo bar",
        run: client::run_etcdctl,
    },
    Tool {
        name: "etcdutl",
        about: "Run the lab's etcdutl on real files",
        example: "snapshot status backup.db",
        run: client::run_etcdutl,
    },
];

pub(crate) fn commands() -> impl Iterator<Item = Command> {
    TOOLS.iter().map(|Tool { name, about, example, .. }| {
        let words = Arg::new("words").value_name("ARGUMENTS").num_args(0..).allow_hyphen_values(true);
        args::command(name, about).arg(words.help("The arguments of the real program")).after_help(format!(
            "It behaves like release 3.7, unless ETCD_LAB_PROFILE names another. It is for learning \
             and tests,\nnot for production.\n\nExamples:\n  etcd-lab {name} {example}\n  etcd-lab {name} --help"
        ))
    })
}

/// Runs a tool if the program was called through a link with its name, or with its name as the first
/// argument. Returns its exit status.
pub(crate) fn run(words: &[OsString]) -> Option<u8> {
    let find = |name: &std::ffi::OsStr| TOOLS.iter().find(|tool| name == tool.name);
    let (program, rest) = words.split_first()?;
    if let Some(tool) = Path::new(program).file_stem().and_then(find) {
        return Some((tool.run)(rest));
    }
    let (name, rest) = rest.split_first()?;
    find(name).map(|tool| (tool.run)(rest))
}
