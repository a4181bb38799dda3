//! Tools that connect to other machines, or show connections.

mod connect;
mod curl;
mod getent;
mod internet;
mod ip;
mod lsof;
mod nc;
mod netstat;
mod ss;
pub mod ssh;
mod url;
mod wget;

use crate::{Tool, tool};

pub(crate) static TOOLS: &[Tool] = &[
    // A long name's value is always the next word, and each option acts as it is read.
    tool!(["curl"], curl::curl, own & []),
    tool!(["getent"], getent::getent, getent::GETENT),
    // Its options are whole words after one dash, and may be abbreviated.
    tool!(["ip"], ip::ip, own & []),
    // The values of its options are optional.
    tool!(["lsof"], lsof::lsof, own & []),
    tool!(["nc", "netcat"], nc::nc, nc::NC),
    tool!(["netstat"], netstat::netstat, netstat::NETSTAT),
    tool!(["scp"], ssh::scp, ssh::SCP),
    tool!(["ss"], ss::ss, ss::SS),
    tool!(["ssh"], ssh::ssh, ssh::SSH),
    tool!(["wget"], wget::wget, wget::WGET),
];
