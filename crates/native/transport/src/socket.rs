//! TCP and Unix sockets, addressed by etcd's URLs.

use std::any::Any;
use std::net::{Ipv6Addr, SocketAddr};
use std::{fmt, io};

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpSocket, TcpStream};

use crate::os::go_error;

/// Any connection, with or without TLS.
pub trait Io: AsyncRead + AsyncWrite + Unpin + Send + Any {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send + Any> Io for T {}

pub type Socket = Box<dyn Io>;

/// Where a URL points.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Address {
    /// `host:port`.
    Tcp(String),
    /// The path of a socket file.
    Unix(String),
}

impl Address {
    /// Accepts `http`, `https`, `unix` and `unixs` URLs, and a bare `host:port`.
    pub fn from_url(url: &str) -> Address {
        if let Some(path) = url.strip_prefix("unix:").or_else(|| url.strip_prefix("unixs:")) {
            return Address::Unix(path.strip_prefix("//").unwrap_or(path).into());
        }
        let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
        Address::Tcp(rest.split('/').next().unwrap_or(rest).into())
    }

    /// The name that a server's certificate must have.
    pub fn host(&self) -> &str {
        let authority = match self {
            Address::Tcp(authority) => authority,
            Address::Unix(path) => path.rsplit('/').next().unwrap_or(path),
        };
        let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host);
        host.trim_start_matches('[').trim_end_matches(']')
    }

    /// The socket addresses of `host:port`, with IPv4 first as in Go's resolver.
    ///
    /// # Errors
    /// Go's message, such as `lookup nosuch: no such host`.
    pub async fn resolve(&self) -> Result<Vec<SocketAddr>, String> {
        let Address::Tcp(authority) = self else { return Ok(Vec::new()) };
        let Some((_, port)) = authority.rsplit_once(':') else {
            return Err(format!("address {authority}: missing port in address"));
        };
        let port: u16 = port.parse().map_err(|_| format!("address {port}: invalid port"))?;
        let host = if self.host().is_empty() { "0.0.0.0" } else { self.host() };
        let found = tokio::net::lookup_host((host, port)).await;
        let mut found: Vec<SocketAddr> =
            found.map_err(|_| format!("lookup {host}: no such host"))?.collect();
        found.sort_by_key(SocketAddr::is_ipv6);
        Ok(found)
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Address::Tcp(text) | Address::Unix(text)) = self;
        f.write_str(text)
    }
}

/// Connects to the first of the host's addresses that accepts.
///
/// # Errors
/// Go's message, such as `dial tcp 127.0.0.1:2379: connect: connection refused`.
pub async fn dial(address: &Address) -> Result<Socket, String> {
    Ok(connect(address).await?.0)
}

/// The same, with the remote and the local address of a TCP connection.
///
/// # Errors
/// As for [`dial`].
pub async fn connect(
    address: &Address,
) -> Result<(Socket, Option<(SocketAddr, SocketAddr)>), String> {
    if let Address::Unix(path) = address {
        let failed = |error| format!("dial unix {path}: connect: {}", go_error(&error));
        return Ok((unix::dial(path).await.map_err(failed)?, None));
    }
    let mut first_error = None;
    for candidate in address.resolve().await.map_err(|why| format!("dial tcp: {why}"))? {
        match TcpStream::connect(candidate).await {
            Ok(stream) => {
                let addresses = stream.local_addr().ok().map(|local| (candidate, local));
                return Ok((with_nodelay(stream), addresses));
            }
            Err(error) => first_error
                .get_or_insert(format!("dial tcp {candidate}: connect: {}", go_error(&error))),
        };
    }
    Err(first_error.unwrap_or_else(|| format!("dial tcp: lookup {}: no such host", address.host())))
}

/// Disables Nagle's algorithm, as Go does, so that small messages are not delayed.
fn with_nodelay(stream: TcpStream) -> Socket {
    let _ = stream.set_nodelay(true);
    Box::new(stream)
}

/// Listens as Go does: `0.0.0.0` and `[::]` both stand for IPv4 and, where the system has it, IPv6.
///
/// # Errors
/// The address cannot be bound.
pub fn bind_socket(mut address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = if address.ip().is_unspecified()
        && let Ok(socket) = TcpSocket::new_v6()
        && socket2::SockRef::from(&socket).set_only_v6(false).is_ok()
    {
        address.set_ip(Ipv6Addr::UNSPECIFIED.into());
        socket
    } else if address.is_ipv4() {
        TcpSocket::new_v4()?
    } else {
        TcpSocket::new_v6()?
    };
    // On Windows this option would let two programs share the port.
    socket.set_reuseaddr(cfg!(unix))?;
    socket.bind(address)?;
    Ok(socket)
}

fn bind_tcp(address: SocketAddr) -> io::Result<TcpListener> {
    const BACKLOG: u32 = 1024;
    bind_socket(address)?.listen(BACKLOG)
}

/// A listening socket. Dropping it removes its socket file, if it has one.
pub struct Listener(Kind);

enum Kind {
    Tcp(TcpListener),
    Unix(unix::Listener),
}

impl Listener {
    /// # Errors
    /// Go's message, such as `listen tcp 127.0.0.1:2379: bind: address already in use`.
    pub async fn bind(address: &Address) -> Result<Listener, String> {
        if let Address::Unix(path) = address {
            let failed = |error| format!("listen unix {path}: bind: {}", go_error(&error));
            return unix::Listener::bind(path).map(|it| Listener(Kind::Unix(it))).map_err(failed);
        }
        let found = address.resolve().await.map_err(|why| format!("listen tcp: {why}"))?;
        let local = found.first().ok_or("listen tcp: no suitable address found")?;
        match bind_tcp(*local) {
            Ok(listener) => Ok(Listener(Kind::Tcp(listener))),
            Err(error) => Err(format!("listen tcp {local}: bind: {}", go_error(&error))),
        }
    }

    /// The bound address, which has the real port if 0 was asked for. `None` for a Unix socket.
    pub fn local_addr(&self) -> Option<SocketAddr> {
        match &self.0 {
            Kind::Tcp(listener) => listener.local_addr().ok(),
            Kind::Unix(_) => None,
        }
    }

    /// The next connection and its remote address. Waits out errors such as a lack of descriptors.
    pub async fn accept(&self) -> (Socket, Option<SocketAddr>) {
        loop {
            let accepted = match &self.0 {
                Kind::Tcp(listener) => listener.accept().await.map(|(it, remote)| {
                    (
                        with_nodelay(it),
                        Some(SocketAddr::new(remote.ip().to_canonical(), remote.port())),
                    )
                }),
                Kind::Unix(listener) => listener.accept().await.map(|socket| (socket, None)),
            };
            match accepted {
                Ok(accepted) => return accepted,
                Err(_) => tokio::time::sleep(std::time::Duration::from_millis(50)).await,
            }
        }
    }
}

#[cfg(unix)]
mod unix {
    use std::io;
    use std::os::unix::fs::FileTypeExt as _;

    use tokio::net::{UnixListener, UnixStream};

    use super::Socket;

    pub(super) async fn dial(path: &str) -> io::Result<Socket> {
        Ok(Box::new(UnixStream::connect(path).await?))
    }

    pub(super) struct Listener(UnixListener, String);

    impl Listener {
        /// Replaces the socket file of an earlier process, but no other kind of file.
        pub(super) fn bind(path: &str) -> io::Result<Listener> {
            if std::fs::symlink_metadata(path).is_ok_and(|it| it.file_type().is_socket()) {
                std::fs::remove_file(path)?;
            }
            Ok(Listener(UnixListener::bind(path)?, path.into()))
        }

        pub(super) async fn accept(&self) -> io::Result<Socket> {
            Ok(Box::new(self.0.accept().await?.0))
        }
    }

    impl Drop for Listener {
        fn drop(&mut self) {
            let _ = std::fs::remove_file(&self.1);
        }
    }
}

#[cfg(not(unix))]
mod unix {
    use std::io;

    use super::Socket;

    pub(super) async fn dial(_: &str) -> io::Result<Socket> {
        Err(io::ErrorKind::Unsupported.into())
    }

    pub(super) enum Listener {}

    impl Listener {
        pub(super) fn bind(_: &str) -> io::Result<Listener> {
            Err(io::ErrorKind::Unsupported.into())
        }

        pub(super) async fn accept(&self) -> io::Result<Socket> {
            match *self {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_wildcard_address_takes_both_families_and_reports_ipv4_clients_as_such() {
        let listener = Listener::bind(&Address::from_url("0.0.0.0:0")).await.unwrap();
        let port = listener.local_addr().unwrap().port();
        let ipv6 = TcpListener::bind("[::1]:0").await.map(|_| "::1");
        for host in std::iter::once("127.0.0.1").chain(ipv6) {
            let client = TcpStream::connect((host, port)).await.unwrap();
            assert_eq!(listener.accept().await.1, client.local_addr().ok());
        }
    }

    #[test]
    fn a_url_gives_the_address_and_the_name_to_verify() {
        for (url, address, host) in [
            ("https://m1:2379/path", Address::Tcp("m1:2379".into()), "m1"),
            ("[::1]:2379", Address::Tcp("[::1]:2379".into()), "::1"),
            ("unix://localhost:1", Address::Unix("localhost:1".into()), "localhost"),
            ("unixs:///run/m1:0", Address::Unix("/run/m1:0".into()), "m1"),
            ("unix:etcd.sock", Address::Unix("etcd.sock".into()), "etcd.sock"),
        ] {
            assert_eq!((Address::from_url(url), Address::from_url(url).host()), (address, host));
        }
    }
}
