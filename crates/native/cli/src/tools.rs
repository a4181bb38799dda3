//! `etcd-lab etcd`, `etcdctl` and `etcdutl`: the real programs' command lines on real sockets and
//! files. They parse their own arguments, so clap only lists them in the help.

use std::ffi::{OsStr, OsString};
use std::path::Path;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// The arguments of the real program
    #[arg(value_name = "ARGUMENTS", allow_hyphen_values = true)]
    pub(crate) words: Vec<OsString>,
}

pub(crate) fn after_help(name: &str, example: &str) -> String {
    format!(
        "It behaves like release 3.7, unless ETCD_LAB_PROFILE names another. It is for learning and \
         tests,\nnot for production.\n\nExamples:\n  etcd-lab {name} {example}\n  etcd-lab {name} --help"
    )
}

/// Runs a tool if the program was called through a link with its name, or with its name as the first
/// argument. Returns its exit status.
pub(crate) fn run(words: &[OsString]) -> Option<u8> {
    let run = |name: &OsStr, rest| match name.to_str()? {
        "etcd" => Some(server::run_etcd(rest)),
        "etcdctl" => Some(client::run_etcdctl(rest)),
        "etcdutl" => Some(client::run_etcdutl(rest)),
        _ => None,
    };

    let (program, rest) = words.split_first()?;
    let linked = Path::new(program).file_stem().and_then(|name| run(name, rest));
    linked.or_else(|| run(rest.first()?, &rest[1..]))
}
