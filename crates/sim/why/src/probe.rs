//! The commands that would show a cause on a real cluster.
//!
//! Most name their endpoints, because `--cluster` would first need a working member, and often a quorum.

use primitives::{fill, texts};

use why_data::Check;

/// A command, and a sentence with `{0}` for it.
#[derive(Clone, Copy)]
pub struct Probe(&'static str, &'static str);

macro_rules! probes {
    ($($name:ident: $command:literal, $text:expr;)*) => {
        impl Probe { $(pub const $name: Probe = Probe($command, $text);)* }
    };
}

probes! {
    STATUS: "etcdctl endpoint status --endpoints=URL1,URL2,URL3 -w table",
        texts("`{0}` shows each member's term and log index, and which one leads");
    HEALTH: "etcdctl endpoint health --endpoints=URL1,URL2,URL3", texts("`{0}` shows which members do not answer");
    REVISION: "etcdctl endpoint status --endpoints=URL1,URL2,URL3 -w json",
        texts("`{0}` shows each member's revision");
    HASHES: "etcdctl endpoint hashkv --cluster", texts("`{0}` shows which member's data differs");
    DISK: "curl -s http://127.0.0.1:2379/metrics | grep wal_fsync",
        texts("`{0}` shows how long a member's disk takes");
    JOURNAL: "journalctl -u etcd", texts("`{0}` shows the error in the member's log");
    FIREWALL: "iptables -S", texts("`{0}` lists the firewall's rules");
    MEMBERS: "etcdctl member list", texts("`{0}` shows the learners, and the members that have not started");
    ALARMS: "etcdctl alarm list", texts("`{0}` shows the alarm, and the member that it is about");
    LEASE: "etcdctl lease timetolive ID", texts("`{0}` shows whether a lease still exists");
    KEY: "etcdctl get KEY -w json", texts("`{0}` shows the key's revisions, version and lease");
    USER: "etcdctl --user root user get NAME --detail", texts("`{0}` shows a user's roles and permissions");
    CERTIFICATE: "openssl s_client -connect HOST:PORT", texts("`{0}` shows the certificate that a server presents");
    VERSION: "echo $ETCDCTL_API", texts("`{0}` shows the API version that etcdctl is set to");
    CONTAINERS: "crictl ps -a", texts("`{0}` on the control plane shows whether etcd and the API server run");
    SOCKETS: "ss -ltnp", texts("`{0}` shows which program listens at which address");
    PEERS: "etcdctl member list", texts("`{0}` shows the members and their peer URLs");
    CLOCKS: "date", texts("`{0}` shows each machine's clock");
    CLUSTER_IDS: "etcdctl endpoint status --endpoints=URL1,URL2,URL3 -w json",
        texts("`{0}` shows each member's cluster ID");
}

impl Probe {
    pub fn check(self) -> Check {
        let Probe(command, text) = self;
        Check { command: command.into(), text: fill(text, &[&command]) }
    }
}
