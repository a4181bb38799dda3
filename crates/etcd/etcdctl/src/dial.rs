//! Real connections, for a host that has sockets: the parts of Go's `net`, `crypto/tls`, `net/http`
//! and grpc-go's transport that etcdctl calls.
//!
//! The client keeps the balancer, the retries and the deadlines, so they are the same on every
//! host. A [`Dialer`] replaces only the simulated network and its simulated TLS handshake.

use std::rc::Rc;

use bytes::Bytes;
use proto::Metadata;
use proto::http::{Request, Response};

use crate::system::{CallError, LocalFuture, Stream};

/// The address of a listener.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Address {
    /// `host:port`, with the host as the user wrote it.
    Tcp(String),
    /// The path of a socket file.
    Unix(String),
}

/// The contents of the client's TLS files, as PEM.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TlsSettings {
    /// The certificate and its key.
    pub key_pair: Option<(Vec<u8>, Vec<u8>)>,
    /// The trusted CAs; `None` means those of the system.
    pub roots: Option<Vec<u8>>,
    pub insecure_skip_verify: bool,
}

/// A listener, and the TLS settings if the connection is to be secure.
#[derive(Clone, Debug)]
pub struct Target {
    pub address: Address,
    pub tls: Option<TlsSettings>,
}

/// While calls are open, the client pings after `time_us` of silence, and closes the connection if
/// the silence lasts another `timeout_us`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeepAlive {
    pub time_us: u64,
    pub timeout_us: u64,
}

/// The step at which a connection failed, with Go's message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DialError {
    /// Such as `dial tcp 127.0.0.1:2379: connect: connection refused`.
    Connect(String),
    /// The TLS handshake.
    Handshake(String),
    /// The server's HTTP/2 preface or its HTTP/1.1 response did not arrive. `EOF` if it closed the
    /// connection.
    Read(String),
}

/// Makes real connections.
pub trait Dialer {
    /// Checks that a certificate and a key can be used together. The error is Go's.
    fn check_key_pair(&self, cert: &[u8], key: &[u8]) -> Result<(), String>;
    /// Connects for gRPC, and resolves once the server has sent its preface. The attempt goes on
    /// while the future is not polled.
    fn dial(
        &self,
        target: Target,
        keep_alive: Option<KeepAlive>,
    ) -> LocalFuture<'static, Result<Rc<dyn Connection>, DialError>>;
    /// Sends one HTTP/1.1 request on a new connection, and reads the whole response.
    fn round_trip<'a>(
        &'a self,
        target: Target,
        request: &'a Request,
    ) -> LocalFuture<'a, Result<Response, DialError>>;
}

/// A gRPC connection. [`CallError::Refused`] means that the server did not process the call.
pub trait Connection {
    /// Whether it accepts new calls.
    fn is_open(&self) -> bool;
    /// The remote and the local address, as Go prints them.
    fn addresses(&self) -> (String, String);
    /// A unary call.
    fn call(
        &self,
        method: &'static str,
        metadata: Metadata,
        request: Bytes,
    ) -> LocalFuture<'_, Result<Bytes, CallError>>;
    /// Opens a stream. A failure is reported by its `next`.
    fn open_stream(&self, method: &'static str, metadata: Metadata) -> Box<dyn Stream>;
}
