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
    /// For a listener, the unspecified address means all of the machine's addresses.
    pub ip: Ipv4Addr,
}

impl Hash for Socket {
    /// A wildcard socket hashes as its port alone.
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

    /// Parses `host:port`, with or without a scheme. `None` for a host name other than `localhost`.
    pub fn parse(address: &str) -> Option<Socket> {
        let (host, port) = authority(address).rsplit_once(':')?;
        let ip = match host {
            "localhost" | "[::1]" => Ipv4Addr::LOCALHOST,
            "" | "[::]" => Ipv4Addr::UNSPECIFIED,
            host => host.parse().ok()?,
        };
        Some(Socket { ip, port: port.parse().ok()? })
    }

    /// Whether a listener on this socket accepts calls to `called`.
    pub fn hears(self, called: Socket) -> bool {
        self.port == called.port && (self.ip.is_unspecified() || self.ip == called.ip)
    }

    /// Whether the two sockets cannot be bound at the same time.
    pub fn collides(self, other: Socket) -> bool {
        self.hears(other) || other.hears(self)
    }
}

/// A socket of a machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OpenSocket {
    /// Such as `127.0.0.1:2379`. `*` means all addresses.
    pub local: String,
    /// `None` for a listening socket.
    pub peer: Option<String>,
    pub owner: SocketOwner,
}

/// The owner of a socket, as far as the world knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum SocketOwner {
    /// The host's program that listens on this socket.
    Listener(Socket),
    /// The program that made this call, by the host's call number.
    Call(u64),
    /// The member that the host has started under that number.
    Process(u64),
    /// A member that no program started.
    Lab,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wildcard_listener_accepts_and_collides_with_every_address() {
        let at = |address: &str| Socket::parse(address).expect("an address");
        let any = at("0.0.0.0:1");
        let own = at("10.0.0.1:1");
        let local = at("http://localhost:1/");
        assert!(any.hears(own) && any.hears(local));
        assert!(own.hears(own) && !own.hears(local) && !local.hears(own));
        assert!(own.collides(any) && any.collides(own) && !own.collides(local));
        assert!(!any.collides(at("10.0.0.1:2")));
        assert_eq!(Socket::parse("controller-0:2380"), None);
    }
}
