//! The machines' ports and stored data as they are now, for the views Connections and Data. Crate
//! `diagnosis` fills these in, and `draw` describes them.

use world_view::Contents;

/// A flag with the value that a program runs on, and the line that has it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Setting {
    /// As people write it: `--data-dir`, or `hostPath`.
    pub name: String,
    pub value: String,
    /// The file, and the line's number from 1. `None` for a default or a typed flag.
    pub line: Option<(String, usize)>,
    /// The file's present value, if the program has not read that.
    pub pending: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Connections {
    pub hosts: Vec<Host>,
    /// The user's last request, then the API servers' connections and the members'.
    pub routes: Vec<Route>,
}

/// A machine or, where all share one, a member.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Host {
    pub name: String,
    pub address: String,
    /// The name of its etcd member.
    pub member: Option<String>,
    pub ports: Vec<Port>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Port {
    pub url: String,
    pub audience: Audience,
    pub state: PortState,
    pub is_secure: bool,
    /// Only its own machine can reach it.
    pub is_loopback: bool,
    /// The member list sends clients or peers here.
    pub is_advertised: bool,
    /// The certificate that it presents.
    pub certificate: Option<Certificate>,
    /// The file of the CA from which it demands a certificate.
    pub client_ca: Option<String>,
    pub settings: Vec<Setting>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Audience {
    #[default]
    Clients,
    Peers,
    Metrics,
    /// The port is an API server's.
    Kubernetes,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PortState {
    Listening,
    /// Its server would listen, but is not running.
    Stopped,
    /// It is only advertised, or only dialled.
    #[default]
    Closed,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Certificate {
    pub path: String,
    /// Its DNS names and IP addresses.
    pub hosts: Vec<String>,
    pub end_date: String,
}

/// The way from a program to one URL.
#[derive(Clone, Debug, PartialEq)]
pub struct Route {
    pub program: String,
    pub dialer: Dialer,
    /// A position among the hosts.
    pub from: usize,
    pub url: String,
    /// The positions of the host and of its port. `None` if no machine has the address.
    pub to: Option<(usize, usize)>,
    pub end: RouteEnd,
    /// A new handshake fails, but the link works: an older connection is open, or the other side dials.
    pub is_link_up: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialer {
    User,
    ApiServer,
    Peer,
}

#[derive(Clone, Debug, PartialEq)]
pub enum RouteEnd {
    Connected,
    NoRoute,
    Partition,
    /// With the name of the machine that has the rule.
    Firewall(String),
    Refused,
    /// Only one side uses TLS.
    WrongScheme,
    /// The port is not for this kind of client.
    WrongPort,
    /// The server demands a certificate, and the client has none.
    NoCertificate,
    Rejected(Rejection),
    /// The listener belongs to another cluster.
    OtherCluster,
    /// It has failed, and none of the checks tells why.
    Failed,
}

impl RouteEnd {
    pub fn is_about_certificate(&self) -> bool {
        matches!(self, RouteEnd::NoCertificate | RouteEnd::Rejected(_))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Rejection {
    pub is_by_client: bool,
    /// The path of the rejected certificate.
    pub certificate: String,
    pub fault: CertificateFault,
}

#[derive(Clone, Debug, PartialEq)]
pub enum CertificateFault {
    /// By the clock of the machine that checks it.
    Expired,
    NotYetValid,
    /// With the path of the CA that did not sign it, which is empty if none was given.
    Untrusted(String),
    /// It lacks `server auth` or `client auth`.
    Usage,
    /// It lacks the name or the address that was dialled.
    Host {
        dialled: String,
        valid: Vec<String>,
    },
}

/// A snapshot or a data directory.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Store {
    pub machine: String,
    pub path: String,
    pub owner: String,
    pub is_snapshot: bool,
    /// `None` if it has no database.
    pub revision: Option<i64>,
    /// `None` also while a member has the database open.
    pub contents: Option<Contents>,
    pub cluster_id: Option<u64>,
    pub member_count: usize,
    /// A directory that a restore has written, with the snapshot's name as it was given.
    pub restored_from: Option<String>,
    /// The position of that snapshot or, for a snapshot, of the directory that it was saved from.
    pub source: Option<usize>,
    pub user: Option<User>,
}

/// The etcd that runs on a directory, or last tried to.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct User {
    /// `None` if it has never become a member.
    pub member: Option<String>,
    pub is_running: bool,
    /// The Unix user that it runs as. Empty for a member that the lab runs itself.
    pub account: String,
    /// `--data-dir` and, for a static pod, its volume's `mountPath` and `hostPath`.
    pub settings: Vec<Setting>,
    /// It has its files open, but they have been deleted.
    pub is_unlinked: bool,
    /// The directory is a part of its container.
    pub is_unmounted: bool,
    pub has_api_server: bool,
}
