//! A connected socket that records when it last received data and how it failed. The HTTP libraries
//! hide both, but keep-alive pings and Go's error messages depend on them.

use std::cell::{Cell, OnceCell};
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::Instant;
use transport::socket::{Address, Socket};
use transport::tls::go_error;

/// Go's error for a connection that the other side has closed.
pub(crate) const EOF: &str = "EOF";

pub(crate) struct Link {
    pub(crate) socket: Socket,
    pub(crate) state: Rc<LinkState>,
}

pub(crate) struct LinkState {
    pub(crate) address: Address,
    /// The remote and the local address of a TCP connection.
    addresses: Option<(SocketAddr, SocketAddr)>,
    pub(crate) last_read: Cell<Option<Instant>>,
    /// The start of the server's answer, which identifies its protocol.
    pub(crate) first_bytes: OnceCell<[u8; 8]>,
    /// Go's message for the first failed read.
    read_error: OnceCell<String>,
}

impl LinkState {
    pub(crate) fn new(address: Address, addresses: Option<(SocketAddr, SocketAddr)>) -> Self {
        let (last_read, first_bytes, read_error) = Default::default();
        LinkState { address, addresses, last_read, first_bytes, read_error }
    }

    /// The remote and the local address.
    pub(crate) fn addresses(&self) -> (String, String) {
        match self.addresses {
            Some((remote, local)) => (remote.to_string(), local.to_string()),
            None => (self.address.to_string(), "@".into()),
        }
    }

    /// The value of the `Host` header or of `:authority`.
    pub(crate) fn authority(&self) -> &str {
        match &self.address {
            Address::Tcp(authority) => authority,
            Address::Unix(path) => path.rsplit('/').next().unwrap_or(path),
        }
    }

    pub(crate) fn read_error(&self) -> Option<&str> {
        self.read_error.get().map(String::as_str)
    }

    /// Go's message for a failed read. An error of the system names the connection.
    fn describe_read_error(&self, error: &io::Error) -> String {
        if error.raw_os_error().is_none() {
            return go_error(error);
        }
        let network = if self.addresses.is_some() { "tcp" } else { "unix" };
        let (remote, local) = self.addresses();
        format!("read {network} {local}->{remote}: read: {}", go_error(error))
    }
}

impl AsyncRead for Link {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let capacity = buffer.remaining();
        let start = buffer.filled().len();
        let result = ready!(Pin::new(&mut self.socket).poll_read(context, buffer));
        let state = &self.state;
        match &result {
            Ok(()) if buffer.remaining() < capacity => {
                state.last_read.set(Some(Instant::now()));
                let read = &buffer.filled()[start..];
                state.first_bytes.get_or_init(|| read.first_chunk().copied().unwrap_or_default());
            }
            Ok(()) if capacity == 0 => {}
            Ok(()) => drop(state.read_error.set(EOF.into())),
            Err(error) => drop(state.read_error.set(state.describe_read_error(error))),
        }
        Poll::Ready(result)
    }
}

impl Link {
    /// Discards a write that failed because the server has closed the connection. The next read
    /// fails too, and may first find the reason, such as a TLS alert.
    fn ignore_closed_write<T>(result: Poll<io::Result<T>>, discarded: T) -> Poll<io::Result<T>> {
        use io::ErrorKind::{BrokenPipe, ConnectionReset};
        result.map(|result| match result {
            Err(error) if matches!(error.kind(), BrokenPipe | ConnectionReset) => Ok(discarded),
            result => result,
        })
    }
}

impl AsyncWrite for Link {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Link::ignore_closed_write(
            Pin::new(&mut self.socket).poll_write(context, bytes),
            bytes.len(),
        )
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Link::ignore_closed_write(Pin::new(&mut self.socket).poll_flush(context), ())
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_shutdown(context)
    }
}
