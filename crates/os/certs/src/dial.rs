//! A persistent client connection as Go programs have it (`crypto/tls` under `net/http` and gRPC).
//! One TLS session is reused until the server forgets it, and then re-established.
//!
//! An `http` address needs no session. If a name has several addresses, the next is tried when one
//! refuses the connection or uses up its share of the dial timeout. Left out: system CA
//! certificates, which these machines do not have.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::task::Poll;

use bytes::Bytes;
use pki::handshake::{ClientConfig, ClientHandshake, RANDOM_BYTES};
use posix::{CallResult, Kernel, Stream};
use proto::Metadata;
use proto::tls::{FINISHED, HELLO, closed};

/// Emulates an HTTP/2 PING frame. No service has this path, so any reply shows that the server is
/// up.
const PING: &str = "/http2/Ping";
/// The minimum share of the dial timeout per address (`net`'s `partialDeadline`).
const ADDRESS_US_MIN: u64 = 2_000_000;

/// A connection error, with Go's message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DialError {
    /// The TCP connection failed: `dial tcp 127.0.0.1:2379: connect: connection refused`.
    Dial(String),
    /// The client does not trust the server: `tls: failed to verify certificate: x509: ...`.
    Untrusted(String),
    /// The server rejected the client: `remote error: tls: bad certificate`.
    Alert(String),
    /// The server does not speak TLS.
    NoTls,
    /// The server has closed the connection.
    Eof,
}

impl std::fmt::Display for DialError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            DialError::Dial(text) | DialError::Untrusted(text) => f.write_str(text),
            DialError::Alert(text) => write!(f, "remote error: {text}"),
            DialError::NoTls => f.write_str("tls: first record does not look like a TLS handshake"),
            DialError::Eof => f.write_str("EOF"),
        }
    }
}

/// A connection to one server.
pub struct Peer {
    /// `host:port`, as its URL has it.
    pub host: String,
    /// None for a connection without TLS.
    tls: Option<Rc<ClientConfig>>,
    /// Also accept a server without TLS.
    allows_plaintext: bool,
    /// The dial timeout for all addresses together; `None` if the caller applies its own.
    dial_timeout_us: Option<u64>,
    /// The connected IP address and its session.
    session: RefCell<Option<(String, Session)>>,
    /// The index of the address that answered last.
    last_address: Cell<usize>,
}

/// The server's ID for a TLS session; `None` without TLS.
type Session = Option<u64>;

impl Peer {
    /// Creates an unconnected peer. `tls` is `None` for plain connections.
    pub fn new(host: impl Into<String>, tls: Option<Rc<ClientConfig>>) -> Peer {
        let (session, last_address) = Default::default();
        Peer {
            host: host.into(),
            tls,
            allows_plaintext: false,
            dial_timeout_us: None,
            session,
            last_address,
        }
    }

    /// Sets a dial timeout (`net.Dialer`'s `Timeout`).
    #[must_use]
    pub fn with_dial_timeout(self, dial_us: u64) -> Peer {
        Peer { dial_timeout_us: Some(dial_us), ..self }
    }

    /// Falls back to a plain connection if the server does not speak TLS.
    #[must_use]
    pub fn with_plaintext_fallback(self) -> Peer {
        Peer { allows_plaintext: true, ..self }
    }

    /// Resolves the host to one or more IP addresses with the port.
    fn resolve_addresses(&self, kernel: &dyn Kernel) -> Result<Vec<String>, DialError> {
        let (name, port) = self.host.rsplit_once(':').unwrap_or((&self.host, "443"));
        let all = kernel.addresses(name.trim_matches(['[', ']']));
        if all.is_empty() {
            Err(DialError::Dial(format!("dial tcp: lookup {name}: no such host")))
        } else {
            Ok(all.into_iter().map(|address| format!("{address}:{port}")).collect())
        }
    }

    /// Tries the address that has answered last, then all in their order. The error is that of the first.
    async fn try_addresses<T>(
        &self,
        kernel: &dyn Kernel,
        attempt: impl AsyncFn(String, Option<u64>) -> Result<T, DialError>,
    ) -> Result<T, DialError> {
        let addresses = self.resolve_addresses(kernel)?;
        let last = self.last_address.get().min(addresses.len() - 1);
        let end_us = self.dial_timeout_us.map(|dial_us| kernel.now_us() + dial_us);
        let mut first = None;
        let turns = std::iter::once(last).chain((0..addresses.len()).filter(|turn| *turn != last));
        for (tried, turn) in turns.enumerate() {
            let until_us = end_us.map(|end_us| {
                let now_us = kernel.now_us();
                let left = (addresses.len() - tried) as u64;
                now_us + (end_us.saturating_sub(now_us) / left).max(ADDRESS_US_MIN)
            });
            match attempt(addresses[turn].clone(), until_us).await {
                Err(why @ DialError::Dial(_)) => drop(first.get_or_insert(why)),
                done => {
                    self.last_address.set(turn);
                    return done;
                }
            }
        }
        self.last_address.set(0);
        Err(first.unwrap_or(DialError::Eof))
    }

    /// Adds the TLS session to a call's metadata, performing the handshake if necessary.
    async fn session_metadata(
        &self,
        kernel: &dyn Kernel,
        address: &str,
        until_us: Option<u64>,
        metadata: &Metadata,
    ) -> Result<Metadata, DialError> {
        let Some(config) = &self.tls else { return Ok(metadata.clone()) };
        let session = match self.cached_session(address) {
            Some(session) => session,
            None => {
                with_deadline(kernel, address, until_us, self.handshake(kernel, address, config))
                    .await?
            }
        };
        self.session.replace(Some((address.into(), session)));
        Ok(Metadata { tls_session: session, ..metadata.clone() })
    }

    /// Connects, unless already connected.
    ///
    /// # Errors
    /// If dialling or the handshake fails.
    pub async fn connect(&self, kernel: &dyn Kernel) -> Result<(), DialError> {
        let connect = async |address: String, until_us| {
            if self.tls.is_some() {
                let none = Metadata::default();
                return self.session_metadata(kernel, &address, until_us, &none).await.map(drop);
            }
            with_deadline(kernel, &address, until_us, probe_plaintext(kernel, &address)).await
        };
        self.try_addresses(kernel, connect).await
    }

    /// Checks that the connection is alive; `None` if there is none. A restarted server does not
    /// know the session, so the check fails.
    pub fn ping(&self, kernel: &dyn Kernel) -> Option<impl Future<Output = bool> + use<>> {
        let (address, tls_session) = self.session.borrow().clone()?;
        let metadata = Metadata { tls_session, ..Metadata::default() };
        let reply = kernel.call(&address, PING, metadata, Bytes::new());
        Some(async move {
            match reply.await {
                CallResult::Reply(Err(status)) => status != closed(),
                CallResult::Reply(Ok(_)) => true,
                CallResult::Refused | CallResult::ConnectionLost => false,
            }
        })
    }

    async fn handshake(
        &self,
        kernel: &dyn Kernel,
        address: &str,
        config: &ClientConfig,
    ) -> Result<Session, DialError> {
        let greeting = client_hello(kernel);
        let send = |method: &'static str, message: Vec<u8>| async move {
            match kernel.call(address, method, Metadata::default(), message.into()).await {
                CallResult::Reply(Ok(answer)) => Ok(answer),
                CallResult::Refused => Err(refused_error(address)),
                CallResult::Reply(Err(status)) if method == FINISHED && status != closed() => {
                    Err(DialError::Alert(status.message))
                }
                CallResult::Reply(Err(_)) if method == HELLO => Err(DialError::NoTls),
                CallResult::Reply(Err(_)) | CallResult::ConnectionLost => Err(DialError::Eof),
            }
        };
        let answer = match send(HELLO, greeting.hello_message()).await {
            Err(DialError::NoTls) if self.allows_plaintext => return Ok(None),
            answer => answer?,
        };
        let server = greeting.read_server_hello(&answer).ok_or(DialError::Eof)?;
        let name = self.host.rsplit_once(':').map_or(&*self.host, |(name, _)| name);
        let now_s = i64::try_from(kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
        server.verify(config, name, now_s).map_err(|error| {
            DialError::Untrusted(format!("tls: failed to verify certificate: {error}"))
        })?;
        send(FINISHED, server.finished_message(config)).await?;
        Ok(Some(server.session))
    }

    /// Makes a unary call. If the server has restarted and lost the session, establishes a new one.
    ///
    /// # Errors
    /// If it cannot connect. A call that fails after connecting is returned as a [`CallResult`].
    pub async fn call(
        &self,
        kernel: &dyn Kernel,
        method: &str,
        metadata: &Metadata,
        request: Bytes,
    ) -> Result<CallResult, DialError> {
        let call = async |address, until_us| {
            self.call_address(kernel, address, until_us, method, metadata, request.clone()).await
        };
        self.try_addresses(kernel, call).await
    }

    async fn call_address(
        &self,
        kernel: &dyn Kernel,
        address: String,
        until_us: Option<u64>,
        method: &str,
        metadata: &Metadata,
        request: Bytes,
    ) -> Result<CallResult, DialError> {
        loop {
            let was_known = self.cached_session(&address).is_some();
            let own = self.session_metadata(kernel, &address, until_us, metadata).await?;
            match kernel.call(&address, method, own, request.clone()).await {
                CallResult::Reply(Err(status)) if self.tls.is_some() && status == closed() => {
                    self.disconnect();
                    if !was_known {
                        return Err(DialError::Eof);
                    }
                }
                CallResult::Refused => {
                    self.disconnect();
                    return Err(refused_error(&address));
                }
                result => return Ok(result),
            }
        }
    }

    /// Opens a stream on the current connection. Without a valid one the stream ends at once; call
    /// [`Peer::disconnect`] and [`Peer::connect`] before retrying.
    pub fn open_stream(
        &self,
        kernel: &dyn Kernel,
        method: &str,
        metadata: Metadata,
    ) -> Box<dyn Stream> {
        if let Some((address, session)) = &*self.session.borrow() {
            return kernel.open_stream(
                address,
                method,
                Metadata { tls_session: *session, ..metadata },
            );
        }
        let mut addresses =
            self.resolve_addresses(kernel).unwrap_or_else(|_| vec![self.host.clone()]);
        let address = addresses.swap_remove(self.last_address.get().min(addresses.len() - 1));
        kernel.open_stream(&address, method, metadata)
    }

    /// Discards the connection.
    pub fn disconnect(&self) {
        self.session.take();
    }

    /// The session with that address.
    fn cached_session(&self, address: &str) -> Option<Session> {
        let session = self.session.borrow();
        session.as_ref().filter(|(own, _)| own == address).map(|(_, session)| *session)
    }
}

fn client_hello(kernel: &dyn Kernel) -> ClientHandshake {
    let words = std::iter::repeat_with(|| kernel.random_u64().to_le_bytes());
    ClientHandshake::new(words.flatten().take(RANDOM_BYTES).collect())
}

/// Checks that a plain server is listening. Such a server answers a TLS hello with an error.
async fn probe_plaintext(kernel: &dyn Kernel, address: &str) -> Result<(), DialError> {
    let hello = client_hello(kernel).hello_message().into();
    match kernel.call(address, HELLO, Metadata::default(), hello).await {
        CallResult::Reply(Err(_)) => Ok(()),
        CallResult::Refused => Err(refused_error(address)),
        CallResult::Reply(Ok(_)) | CallResult::ConnectionLost => Err(DialError::Eof),
    }
}

/// Runs a connection attempt, failing with a timeout at `until_us`.
async fn with_deadline<T>(
    kernel: &dyn Kernel,
    address: &str,
    until_us: Option<u64>,
    attempt: impl Future<Output = Result<T, DialError>>,
) -> Result<T, DialError> {
    let Some(until_us) = until_us else { return attempt.await };
    let mut attempt = std::pin::pin!(attempt);
    let mut late = std::pin::pin!(kernel.clock().sleep_until_us(until_us));
    std::future::poll_fn(|cx| match attempt.as_mut().poll(cx) {
        Poll::Pending => late
            .as_mut()
            .poll(cx)
            .map(|()| Err(DialError::Dial(format!("dial tcp {address}: i/o timeout")))),
        done => done,
    })
    .await
}

fn refused_error(address: &str) -> DialError {
    DialError::Dial(format!("dial tcp {address}: connect: connection refused"))
}
