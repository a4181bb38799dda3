//! Socket addresses, and the open sockets of a machine as `ss` lists them.

use core::fmt::{self, Display};
use core::hash::{Hash, Hasher};
use core::net::{IpAddr, Ipv4Addr};

use serde::{Deserialize, Serialize};

/// Host and port of a URL, or of an address without a scheme.
pub fn authority(url: &str) -> &str {
    url.split_once("://").map_or(url, |(_, rest)| rest).trim_end_matches('/')
}

/// An address of a machine, and a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Socket {
    pub port: u16,
    /// For a listener, the unspecified address means all of the machine's addresses, of both families.
    pub ip: IpAddr,
}

impl Hash for Socket {
    /// A wildcard socket hashes as its port alone.
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.port.hash(state);
        match self.ip {
            _ if self.ip.is_unspecified() => {}
            IpAddr::V4(ip) => ip.hash(state),
            IpAddr::V6(ip) => ip.octets().iter().for_each(|it| it.hash(state)),
        }
    }
}

impl Display for Socket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.ip {
            IpAddr::V4(ip) => write!(f, "{ip}:{}", self.port),
            IpAddr::V6(ip) => write!(f, "[{ip}]:{}", self.port),
        }
    }
}

impl Socket {
    /// All addresses of a machine.
    pub fn any(port: u16) -> Socket {
        Socket { ip: Ipv4Addr::UNSPECIFIED.into(), port }
    }

    /// Parses `host:port`, with or without a scheme. `None` for a host name other than `localhost`.
    pub fn parse(address: &str) -> Option<Socket> {
        let (host, port) = authority(address).rsplit_once(':')?;
        let port = port.parse().ok()?;
        let ip: IpAddr = match host {
            "localhost" => Ipv4Addr::LOCALHOST.into(),
            "" => return Some(Socket::any(port)),
            host => host.trim_matches(['[', ']']).parse().ok()?,
        };
        Some(if ip.is_unspecified() {
            Socket::any(port)
        } else {
            Socket { ip: ip.to_canonical(), port }
        })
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

    #[test]
    fn the_two_loopback_addresses_are_different() {
        let at = |address: &str| Socket::parse(address).expect("an address");
        let local = at("http://[0:0::1]:1");
        assert_eq!(local.to_string(), "[::1]:1");
        assert!(!local.collides(at("127.0.0.1:1")) && at("0.0.0.0:1").hears(local));
        assert_eq!((at("[::]:1"), at("[::ffff:10.0.0.1]:1")), (Socket::any(1), at("10.0.0.1:1")));
    }
}
