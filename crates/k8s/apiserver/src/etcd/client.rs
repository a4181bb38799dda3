//! An etcd client with unary calls, watches and failover between endpoints (`clientv3` over gRPC).
//!
//! It logs connection errors with gRPC's wording and timing, since users look for those lines when
//! etcd is down. Left out: etcd authentication.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use bytes::Bytes;
use certs::{DialError, Peer};
use client_go::Reachability;
use pki::handshake::ClientConfig;
use posix::{CallResult, Kernel, Stream};
use prost::Message;
use proto::etcdserverpb::StatusResponse;
use proto::{Code, Metadata, method};
use world_view::kubernetes::control_plane::Connection;

use super::{Failure, with_deadline};
use crate::log::Log;

/// How long a request may take in all.
const REQUEST_US: u64 = 60_000_000;
/// The delay between rounds when all endpoints refuse connections.
const RETRY_US: u64 = 200_000;
/// How long the first connection may take.
const DIAL_US: u64 = 20_000_000;
/// How long a status request may take.
const STATUS_US: u64 = 1_000_000;

pub(crate) struct Client {
    kernel: Rc<dyn Kernel>,
    log: Log,
    /// At least one.
    endpoints: Vec<Endpoint>,
    failover_count: Cell<usize>,
    /// The revision in `compact_rev_key`.
    pub(super) compacted: Cell<i64>,
    /// Reads the client certificate again, as each new connection does.
    reload: Option<TlsReloader>,
    reachability: Reachability,
    /// The virtual time of the latest successful call.
    pub(crate) answered_us: Cell<u64>,
}

pub(crate) type TlsReloader = Rc<dyn Fn() -> Option<ClientConfig>>;

/// One etcd endpoint.
pub(crate) struct Endpoint {
    pub(super) url: String,
    host: String,
    peer: RefCell<Rc<Peer>>,
    /// The reconnect backoff, while it is unreachable.
    backoff: Cell<Option<Backoff>>,
}

impl Endpoint {
    fn peer(&self) -> Rc<Peer> {
        self.peer.borrow().clone()
    }

    /// The member's status; `None` if it does not answer in time.
    pub(crate) async fn status(&self, kernel: &Rc<dyn Kernel>) -> Option<StatusResponse> {
        let peer = self.peer();
        let metadata = Metadata::default();
        let call = peer.call(&**kernel, method::maintenance::STATUS, &metadata, Bytes::new());
        match with_deadline(kernel, kernel.now_us() + STATUS_US, call).await {
            Some(Ok(CallResult::Reply(Ok(bytes)))) => StatusResponse::decode(bytes).ok(),
            _ => None,
        }
    }
}

/// gRPC's reconnect `backoff`: one second, then 1.6 times longer each time.
#[derive(Clone, Copy, Debug, Default)]
struct Backoff {
    /// The last delay, without jitter.
    last_us: u64,
    next_us: u64,
}

impl Backoff {
    fn grow(&mut self, kernel: &Rc<dyn Kernel>) {
        let (pause_us, percent) = match self.last_us {
            0 => (1_000_000, 100),
            last_us => ((last_us * 8 / 5).min(120_000_000), 80 + kernel.random_u64() % 41),
        };
        *self = Backoff { last_us: pause_us, next_us: kernel.now_us() + pause_us * percent / 100 };
    }
}

/// One of gRPC's channels, while none of them has a connection.
struct Channel {
    id: ChannelId,
    backoff: Backoff,
}

/// The numbers in gRPC's log lines.
#[derive(Clone, Copy)]
struct ChannelId {
    channel: u32,
    subchannel: u32,
}

/// The channel used for the server's own requests.
const MAIN_CHANNEL: ChannelId = ChannelId { channel: 5, subchannel: 6 };

impl Channel {
    fn new(id: ChannelId) -> Channel {
        Channel { id, backoff: Backoff::default() }
    }
}

/// A connection error in gRPC's wording.
fn format_grpc_error(why: &DialError) -> String {
    match why {
        DialError::Dial(text) => format!("transport: Error while dialing: {text}"),
        DialError::Untrusted(_) | DialError::NoTls => {
            format!("transport: authentication handshake failed: {why}")
        }
        DialError::Alert(_) | DialError::Eof => format!("error reading server preface: {why}"),
    }
}

impl Client {
    /// Creates a client from endpoint URLs and the server's TLS settings.
    pub(crate) fn new(
        kernel: Rc<dyn Kernel>,
        urls: &[String],
        tls: &Rc<ClientConfig>,
        log: Log,
    ) -> Client {
        let endpoint = |url: &String| {
            let (scheme, rest) = url.split_once("://").unwrap_or(("http", url));
            let host = rest.split('/').next().unwrap_or_default();
            let tls = (scheme == "https").then(|| tls.clone());
            let peer = RefCell::new(Rc::new(Peer::new(host, tls)));
            Endpoint { url: url.clone(), host: host.into(), peer, backoff: Cell::default() }
        };
        let (failover_count, compacted, reload, reachability) = Default::default();
        Client {
            kernel,
            log,
            endpoints: urls.iter().map(endpoint).collect(),
            failover_count,
            compacted,
            reload,
            reachability,
            answered_us: Cell::new(0),
        }
    }

    /// Makes the client pick up a renewed certificate when it reconnects.
    pub(crate) fn with_tls_reload(self, reload: TlsReloader) -> Client {
        Client { reload: Some(reload), ..self }
    }

    pub(crate) fn endpoints(&self) -> &[Endpoint] {
        &self.endpoints
    }

    /// Resolves once one of the endpoints is connected.
    ///
    /// # Errors
    /// No endpoint accepted a connection within the real client's dial timeout.
    pub(crate) async fn wait_until_connected(&self) -> Result<(), String> {
        let until_us = self.kernel.now_us() + DIAL_US;
        // Two of the channels are for etcd health checks.
        let [first, second] = [1, 2].map(|channel| ChannelId { channel, subchannel: channel + 2 });
        let mut channels = [first, second, MAIN_CHANNEL].map(Channel::new);
        loop {
            let next = channels.iter_mut().min_by_key(|channel| channel.backoff.next_us);
            let channel = next.expect("there are three");
            if channel.backoff.next_us >= until_us {
                self.kernel.clock().sleep_until_us(until_us).await;
                return Err("etcd grpc connection not ready: context deadline exceeded".into());
            }
            self.kernel.clock().sleep_until_us(channel.backoff.next_us).await;
            for (turn, endpoint) in self.endpoints.iter().enumerate() {
                let peer = endpoint.peer();
                let dial = peer.connect(&*self.kernel);
                match with_deadline(&self.kernel, until_us, dial).await {
                    Some(Ok(())) => {
                        self.failover_count.set(turn);
                        return Ok(());
                    }
                    Some(Err(why)) => self.log_dial_error(channel.id, endpoint, &why).await,
                    None => self.log.note_dial_error("context deadline exceeded"),
                }
            }
            channel.backoff.grow(&self.kernel);
        }
    }

    async fn log_dial_error(&self, id: ChannelId, endpoint: &Endpoint, why: &DialError) {
        self.log.note_dial_error(&format_grpc_error(why));
        let ChannelId { channel, subchannel } = id;
        let host = &endpoint.host;
        let text = format!(
            "[core] [Channel #{channel} SubChannel #{subchannel}]grpc: addrConn.createTransport failed to connect to \
             {{Addr: \"{host}\", ServerName: \"{host}\", }}. Err: connection error: desc = \"{}\"",
            format_grpc_error(why)
        );
        self.log.write_line('W', "logging.go:55", &text).await;
    }

    /// The state that the page's diagram shows.
    pub(crate) fn connection_state(&self) -> Connection {
        let endpoints = self.hosts().into_iter().map(String::from).collect();
        Connection { endpoints, is_broken: self.reachability.is_broken(self.kernel.now_us()) }
    }

    /// A counter that grows whenever a connection is given up.
    pub(crate) fn connection_count(&self) -> usize {
        self.failover_count.get()
    }

    /// Its members' addresses.
    pub(super) fn hosts(&self) -> Vec<&str> {
        self.endpoints.iter().map(|endpoint| &*endpoint.host).collect()
    }

    pub(crate) fn current_endpoint(&self) -> &Endpoint {
        &self.endpoints[self.failover_count.get() % self.endpoints.len()]
    }

    /// Fails over to the next endpoint, unless another task already has.
    fn fail_over(&self, turn: usize) {
        if self.failover_count.get() == turn {
            self.current_endpoint().peer().disconnect();
            self.failover_count.set(turn + 1);
        }
    }

    /// Logs a refused connection once per backoff interval, as the real client does.
    async fn log_refusal_throttled(&self, endpoint: &Endpoint, why: &DialError) {
        let mut pause = endpoint.backoff.get().unwrap_or_default();
        if pause.next_us <= self.kernel.now_us() {
            pause.grow(&self.kernel);
            endpoint.backoff.set(Some(pause));
            let reload = self.reload.as_ref().filter(|_| endpoint.url.starts_with("https://"));
            if let Some(tls) = reload.and_then(|reload| reload()) {
                endpoint.peer.replace(Rc::new(Peer::new(&endpoint.host, Some(Rc::new(tls)))));
            }
            self.log_dial_error(MAIN_CHANNEL, endpoint, why).await;
        }
    }

    pub(crate) async fn call<A: Message + Default>(
        &self,
        method: &str,
        request: &impl Message,
    ) -> Result<A, Failure> {
        let kernel = &self.kernel;
        let request = Bytes::from(request.encode_to_vec());
        let until_us = kernel.now_us() + REQUEST_US;
        let mut refused = 0;
        self.reachability.record_request(kernel.now_us());
        while kernel.now_us() < until_us {
            let turn = self.failover_count.get();
            let endpoint = self.current_endpoint();
            let metadata = Metadata::default();
            let peer = endpoint.peer();
            let sent = peer.call(&**kernel, method, &metadata, request.clone());
            match with_deadline(kernel, until_us, sent).await.ok_or(Failure::TimedOut)? {
                Ok(CallResult::Reply(Ok(bytes))) => {
                    endpoint.backoff.take();
                    self.reachability.record_response();
                    self.answered_us.set(kernel.now_us());
                    return A::decode(bytes).map_err(|error| {
                        Failure::Status(proto::Status::new(Code::Internal, error.to_string()))
                    });
                }
                Ok(CallResult::Reply(Err(status))) => {
                    self.reachability.record_response();
                    return Err(Failure::Status(status));
                }
                Ok(CallResult::ConnectionLost | CallResult::Refused) => {
                    self.fail_over(turn);
                    let text = "error reading from server: EOF";
                    return Err(Failure::Status(proto::Status::new(Code::Unavailable, text)));
                }
                Err(why) => {
                    self.log_refusal_throttled(endpoint, &why).await;
                    self.fail_over(turn);
                    refused += 1;
                    if refused % self.endpoints.len() == 0 {
                        self.reachability.record_failure();
                        kernel.sleep_us(RETRY_US).await;
                    }
                }
            }
        }
        Err(Failure::TimedOut)
    }

    /// Opens a watch stream on the current endpoint's existing connection. Also returns its
    /// `failover_count`.
    pub(super) fn open_watch(&self) -> (Box<dyn Stream>, usize) {
        let metadata = Metadata { require_leader: true, ..Metadata::default() };
        let stream = self.current_endpoint().peer().open_stream(
            &*self.kernel,
            method::watch::WATCH,
            metadata,
        );
        (stream, self.failover_count.get())
    }

    /// Fails over after a stream has ended. Resolves once an endpoint is connected.
    pub(super) async fn reconnect_watch(&self, turn: usize) {
        self.fail_over(turn);
        loop {
            self.kernel.sleep_us(RETRY_US).await;
            let turn = self.failover_count.get();
            let endpoint = self.current_endpoint();
            let until_us = self.kernel.now_us() + DIAL_US;
            let peer = endpoint.peer();
            let dial = peer.connect(&*self.kernel);
            match with_deadline(&self.kernel, until_us, dial).await {
                Some(Ok(())) if self.failover_count.get() == turn => {
                    return endpoint.backoff.set(None);
                }
                Some(Ok(())) => {}
                Some(Err(why)) => {
                    self.log_refusal_throttled(endpoint, &why).await;
                    self.fail_over(turn);
                }
                None => self.fail_over(turn),
            }
        }
    }
}
