//! The command-line tools, one per file.
//!
//! Each is a function from a [`posix::Process`] to an exit status. Tools do not depend on the
//! shell, and start other programs by name. A few share code: for example, `awk` uses `sed`'s
//! substitution and `ls` uses `stat`'s mode text.
//!
//! A table ([`posix::Options`]) lists all options of the real tool as implemented, ignored or
//! unsupported. Tools that parse their own arguments have a comment in [`TOOLS`] that explains why.

mod archive;
mod awk;
mod base64;
mod basename;
mod cat;
mod chmod;
mod chown;
mod cmp;
mod column;
mod comm;
mod cp;
mod curl;
mod cut;
mod date;
mod dd;
mod diff;
mod du;
mod edit;
mod ends;
mod env;
pub mod etcd;
mod etcdctl;
mod expr;
mod find;
mod fold;
mod go_files;
mod grep;
mod head;
mod hostname;
mod human;
mod install;
mod internet;
mod jq;
mod lab;
mod ln;
mod ls;
mod mkdir;
mod mktemp;
mod mv;
mod nl;
mod nohup;
mod od;
mod operands;
mod paste;
mod pgrep;
mod pidof;
mod printenv;
mod ps;
mod realpath;
mod rev;
mod rm;
mod sed;
mod seq;
mod sha256sum;
mod sleep;
mod sort;
mod split;
mod ss;
pub mod ssh;
mod start;
mod stat;
mod sudo;
mod tac;
mod tail;
mod tee;
mod timeout;
mod touch;
mod tr;
mod truncate;
mod uname;
mod uniq;
mod watch;
mod wc;
mod wget;
mod when;
mod which;
mod xargs;
mod xxd;
mod yes;

use posix::{Options, Program};
use proto::Profile;

/// Programs that real machines have and this one has not. Their names answer
/// `NAME: not in this lab` with status 127 instead of pretending that they do not exist.
pub const NOT_IN_THIS_LAB: &[&str] = &[
    "apt",
    "apt-get",
    "bash-completion",
    "cargo",
    "crictl",
    "crontab",
    "ctr",
    "dig",
    "docker",
    "emacs",
    "gcc",
    "git",
    "go",
    "helm",
    "htop",
    "ip",
    "lsof",
    "kubeadm",
    "kubectl",
    "kubelet",
    "make",
    "man",
    "mount",
    "nc",
    "netstat",
    "nslookup",
    "ping",
    "pip",
    "podman",
    "python",
    "python3",
    "rsync",
    "service",
    "strace",
    "tcpdump",
    "tmux",
    "top",
    "tree",
    "yum",
];

/// Unsupported programs that every real machine has. A lookup finds them, for scripts that check.
pub const ON_EVERY_MACHINE: &[&str] =
    &["bzip2", "chgrp", "df", "free", "md5sum", "shuf", "sync", "tty", "tsort", "unexpand", "xz"];

/// A tool of the machine.
pub struct Tool {
    /// The names that invoke it.
    pub names: &'static [&'static str],
    pub program: Program,
    pub words: Words,
}

/// How a tool parses its arguments.
#[derive(Clone, Copy)]
pub enum Words {
    /// By a table, as most do.
    Options(&'static Options),
    /// With a custom parser. Holds the real tool's options that are not supported.
    Own(&'static [&'static str]),
}

macro_rules! tool {
    ($names:expr, $function:path, $options:path) => {
        Tool {
            names: &$names,
            program: |process| Box::pin($function(process)),
            words: Words::Options(&$options),
        }
    };
    ($names:expr, $function:path, own $absent:expr) => {
        Tool {
            names: &$names,
            program: |process| Box::pin($function(process)),
            words: Words::Own($absent),
        }
    };
}

/// All tools.
pub const TOOLS: &[Tool] = &[
    tool!(["awk", "mawk", "gawk"], awk::awk, awk::AWK),
    tool!(["base64"], base64::base64, base64::BASE64),
    tool!(["basename"], basename::basename, basename::BASENAME),
    tool!(["cat"], cat::cat, cat::CAT),
    tool!(["chmod"], chmod::chmod, chmod::CHMOD),
    tool!(["chown"], chown::chown, chown::CHOWN),
    tool!(["clear"], hostname::hostname, hostname::CLEAR),
    tool!(["cmp"], cmp::cmp, cmp::CMP),
    tool!(["column"], column::column, column::COLUMN),
    tool!(["comm"], comm::comm, comm::COMM),
    tool!(["cp"], cp::cp, cp::CP),
    // A long name's value is always the next word, and each option acts as it is read.
    tool!(["curl"], curl::curl, own & []),
    tool!(["cut"], cut::cut, cut::CUT),
    tool!(["date"], date::date, date::DATE),
    tool!(["dd"], dd::dd, dd::DD),
    tool!(["diff"], diff::diff, diff::DIFF),
    tool!(["dirname"], basename::basename, basename::DIRNAME),
    tool!(["du"], du::du, du::DU),
    tool!(["egrep", "fgrep", "grep"], grep::grep, grep::GREP),
    tool!(["env"], env::env, env::ENV),
    // Their flags are Go's, with a table for each release.
    tool!(["etcd"], etcd::etcd, own & []),
    tool!(["etcdctl"], etcdctl::etcdctl, own & []),
    tool!(["etcdutl"], etcdctl::etcdutl, own & []),
    tool!(["expand"], fold::expand, fold::EXPAND),
    tool!(["expr"], expr::expr, expr::EXPR),
    // Its arguments are an expression.
    tool!(["find"], find::find, own find::ABSENT),
    tool!(["fold"], fold::fold, fold::FOLD),
    tool!(["gunzip", "gzip", "zcat"], archive::gzip::gzip, archive::gzip::GZIP),
    tool!(["head"], head::head, head::HEAD),
    tool!(["hexdump"], xxd::xxd, xxd::HEXDUMP),
    tool!(["hostname"], hostname::hostname, hostname::HOSTNAME),
    tool!(["id"], uname::uname, uname::ID),
    tool!(["install"], install::install, install::INSTALL),
    tool!(["join"], comm::join, comm::JOIN),
    tool!(["jq"], jq::jq, jq::JQ),
    // It has no real counterpart.
    tool!(["lab"], lab::lab, own & []),
    // The console has scrollback, so there is no paging.
    tool!(["less", "more"], cat::cat, cat::LESS),
    tool!(["ln"], ln::ln, ln::LN),
    tool!(["ls"], ls::ls, ls::LS),
    tool!(["mkdir"], mkdir::mkdir, mkdir::MKDIR),
    tool!(["mktemp"], mktemp::mktemp, mktemp::MKTEMP),
    tool!(["mv"], mv::mv, mv::MV),
    // There is one editor, whatever its name and its options.
    tool!(["nano", "vi", "vim"], edit::edit, own & []),
    tool!(["nl"], nl::nl, nl::NL),
    tool!(["nohup"], nohup::nohup, nohup::NOHUP),
    tool!(["nproc"], uname::uname, uname::NPROC),
    tool!(["od"], od::od, od::OD),
    tool!(["paste"], paste::paste, paste::PASTE),
    tool!(["pgrep"], pgrep::pgrep, pgrep::PGREP),
    tool!(["pkill"], pgrep::pgrep, pgrep::PKILL),
    tool!(["pidof"], pidof::pidof, pidof::PIDOF),
    tool!(["printenv"], printenv::printenv, printenv::PRINTENV),
    // Its options need no dash, and their meaning depends on whether they have one.
    tool!(["ps"], ps::ps, own & []),
    tool!(["readlink"], realpath::realpath, realpath::READLINK),
    tool!(["realpath"], realpath::realpath, realpath::REALPATH),
    tool!(["rev"], rev::rev, rev::REV),
    tool!(["rm"], rm::rm, rm::RM),
    tool!(["rmdir"], mkdir::rmdir, mkdir::RMDIR),
    tool!(["scp"], ssh::scp, ssh::SCP),
    tool!(["sed"], sed::sed, sed::SED),
    tool!(["seq"], seq::seq, seq::SEQ),
    tool!(["sha1sum", "sha256sum", "sha512sum"], sha256sum::sha256sum, sha256sum::SHA256SUM),
    tool!(["sleep"], sleep::sleep, sleep::SLEEP),
    tool!(["sort"], sort::sort, sort::SORT),
    tool!(["split"], split::split, split::SPLIT),
    tool!(["ss"], ss::ss, ss::SS),
    tool!(["ssh"], ssh::ssh, ssh::SSH),
    tool!(["stat"], stat::stat, stat::STAT),
    tool!(["su"], sudo::su, sudo::SU),
    tool!(["sudo"], sudo::sudo, sudo::SUDO),
    tool!(["tac"], tac::tac, tac::TAC),
    tool!(["tail"], tail::tail, tail::TAIL),
    tool!(["tar"], archive::tar, archive::TAR),
    tool!(["tee"], tee::tee, tee::TEE),
    tool!(["timeout"], timeout::timeout, timeout::TIMEOUT),
    tool!(["touch"], touch::touch, touch::TOUCH),
    tool!(["tr"], tr::tr, tr::TR),
    tool!(["truncate"], truncate::truncate, truncate::TRUNCATE),
    tool!(["uname"], uname::uname, uname::UNAME),
    tool!(["uniq"], uniq::uniq, uniq::UNIQ),
    tool!(["useradd"], chown::useradd, chown::USERADD),
    tool!(["watch"], watch::watch, watch::WATCH),
    tool!(["wc"], wc::wc, wc::WC),
    tool!(["wget"], wget::wget, wget::WGET),
    tool!(["which"], which::which, which::WHICH),
    tool!(["whoami"], hostname::hostname, hostname::WHOAMI),
    tool!(["xargs"], xargs::xargs, xargs::XARGS),
    tool!(["xxd"], xxd::xxd, xxd::XXD),
    tool!(["yes"], yes::yes, yes::YES),
];

/// The program of that name on a machine with this release of etcd.
pub fn find(name: &str, profile: Profile) -> Option<Program> {
    // etcdutl was added in 3.5.
    let is_there = name != "etcdutl" || profile >= Profile::V3_5;
    let tool = TOOLS.iter().find(|tool| is_there && tool.names.contains(&name));
    tool.map(|tool| tool.program)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_option_is_declared_once_and_in_one_way() {
        let mut wrong = Vec::new();
        for tool in TOOLS {
            let Words::Options(Options { all: options, .. }) = tool.words else { continue };
            for (at, option) in options.iter().enumerate() {
                for other in &options[..at] {
                    let same_name = !option.long.is_empty() && option.long == other.long;
                    let same_way = (option.takes, option.effect) == (other.takes, other.effect);
                    if same_name || option.letter == other.letter && !same_way {
                        wrong.push(format!("{} {option:?}", tool.names[0]));
                    }
                }
            }
        }
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    }
}
