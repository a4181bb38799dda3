//! Tools for processes, users, the environment and the clock.

mod accounts;
mod date;
mod edit;
mod env;
mod hostname;
mod id;
mod iptables;
mod nohup;
mod pgrep;
mod pidof;
mod printenv;
mod ps;
mod sleep;
mod sudo;
mod timeout;
mod uname;
mod watch;
mod which;

use crate::{Tool, tool};

pub(crate) static TOOLS: &[Tool] = &[
    tool!(["adduser", "addgroup"], accounts::edit_accounts, accounts::ADDUSER),
    tool!(["arch"], uname::uname, uname::ARCH),
    tool!(["clear"], hostname::hostname, hostname::CLEAR),
    tool!(["date"], date::date, date::DATE),
    tool!(["env"], env::env, env::ENV),
    tool!(["groupadd"], accounts::edit_accounts, accounts::GROUPADD),
    tool!(["groupdel"], accounts::edit_accounts, accounts::GROUPDEL),
    tool!(["groups"], id::id, id::GROUPS),
    tool!(["hostname"], hostname::hostname, hostname::HOSTNAME),
    tool!(["id"], id::id, id::ID),
    // A command takes the words after it, and matches add their own options.
    tool!(["iptables", "iptables-restore", "iptables-save"], iptables::iptables, own & []),
    // The editor in the page interprets the options.
    tool!(["nano", "vi", "vim"], edit::edit, own & []),
    tool!(["nohup"], nohup::nohup, nohup::NOHUP),
    tool!(["nproc"], uname::uname, uname::NPROC),
    tool!(["pgrep"], pgrep::pgrep, pgrep::PGREP),
    tool!(["pkill"], pgrep::pgrep, pgrep::PKILL),
    tool!(["pidof"], pidof::pidof, pidof::PIDOF),
    tool!(["printenv"], printenv::printenv, printenv::PRINTENV),
    // Its options need no dash, and their meaning depends on whether they have one.
    tool!(["ps"], ps::ps, own & []),
    tool!(["runuser"], sudo::su, sudo::RUNUSER),
    tool!(["sleep"], sleep::sleep, sleep::SLEEP),
    tool!(["su"], sudo::su, sudo::SU),
    tool!(["sudo"], sudo::sudo, sudo::SUDO),
    tool!(["timeout"], timeout::timeout, timeout::TIMEOUT),
    tool!(["uname"], uname::uname, uname::UNAME),
    tool!(["useradd"], accounts::edit_accounts, accounts::USERADD),
    tool!(["userdel"], accounts::edit_accounts, accounts::USERDEL),
    tool!(["usermod"], accounts::edit_accounts, accounts::USERMOD),
    tool!(["watch"], watch::watch, watch::WATCH),
    tool!(["which"], which::which, which::WHICH),
    tool!(["whoami"], hostname::hostname, hostname::WHOAMI),
];
