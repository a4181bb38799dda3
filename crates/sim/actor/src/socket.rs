//! Socket addresses, and the open sockets of a machine as `ss` lists them.

use core::hash::{Hash, Hasher};
use core::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

/// Host and port of a URL, or of an address without a scheme.
pub fn authority(url: &str) -> &str {
    url.split_once("://").map_or(url, |(_, rest)| rest).trim_end_matches('/')
}

/// An address of a machine, and a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Socket {
    pub port: u16,
    /// To listen at, the unspecified one is all that the machine has.
    pub ip: Ipv4Addr,
}

impl Hash for Socket {
    /// At all addresses it is known by its port alone, as it was before programs could choose one.
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.port.hash(state);
        if !self.ip.is_unspecified() {
            self.ip.hash(state);
        }
    }
}

impl Socket {
    /// All addresses of a machine.
    pub fn any(port: u16) -> Socket {
        Socket { ip: Ipv4Addr::UNSPECIFIED, port }
    }

    /// What `host:port` says, with or without a scheme; None for a name.
    pub fn parse(address: &str) -> Option<Socket> {
        let (host, port) = authority(address).rsplit_once(':')?;
        let ip = match host {
            "localhost" | "[::1]" => Ipv4Addr::LOCALHOST,
            "" | "[::]" => Ipv4Addr::UNSPECIFIED,
            host => host.parse().ok()?,
        };
        Some(Socket { ip, port: port.parse().ok()? })
    }

    /// Who listens here is there for calls to the other.
    pub fn hears(self, called: Socket) -> bool {
        self.port == called.port && (self.ip.is_unspecified() || self.ip == called.ip)
    }

    /// Nobody can listen at one while somebody does at the other.
    pub fn collides(self, other: Socket) -> bool {
        self.hears(other) || other.hears(self)
    }
}

/// A socket of a machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OpenSocket {
    /// `127.0.0.1:2379`; a star in place of the address is all of them.
    pub local: String,
    /// None for one that listens.
    pub peer: Option<String>,
    pub owner: SocketOwner,
}

/// Whose it is, as far as the world knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum SocketOwner {
    /// Whichever program of the host listens there.
    Listener(Socket),
    /// Whichever has made this call, by the host's own number.
    Call(u64),
    /// The member that the host has started under that number.
    Process(u64),
    /// One that no program has started.
    Lab,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_listens_at_all_addresses_hears_each_and_leaves_no_room() {
        let at = |address: &str| Socket::parse(address).expect("an address");
        let (any, own, local) = (at("0.0.0.0:1"), at("10.0.0.1:1"), at("http://localhost:1/"));
        assert!(any.hears(own) && any.hears(local));
        assert!(own.hears(own) && !own.hears(local) && !local.hears(own));
        assert!(own.collides(any) && any.collides(own) && !own.collides(local));
        assert!(!any.collides(at("10.0.0.1:2")));
        assert_eq!(Socket::parse("controller-0:2380"), None);
    }
}
