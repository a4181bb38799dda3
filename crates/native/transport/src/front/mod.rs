//! The front end of a member: gRPC and HTTP on one port, as etcd's `embed/serve.go` serves them.
//!
//! Each request becomes a [`Request`] on a channel. The owner of the member passes it through
//! [`Calls::accept`] to get an [`Input`](member::Input), and hands the member's replies and messages
//! back to [`Calls`]. The front end knows nothing else about the member, so a single process and the
//! simulated lab share it.
//!
//! A client that reads slowly is limited in two ways. Each stream has a small buffer, beyond which
//! the member gets `Input::Backpressure`. And a connection can have only so many unread responses to
//! the calls that return keys.

mod body;
mod calls;
mod grpc;
mod http;
mod outgoing;

pub use body::Body;
pub use calls::{Calls, Client, Request};

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use ::http::{Response, Version, header};
use hyper::body::Incoming;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use member::CallId;
use proto::Listener;
use tokio::sync::{Semaphore, mpsc, watch};

use crate::socket::Socket;

/// How far a message may exceed `--max-request-bytes` before gRPC itself rejects it.
const GRPC_OVERHEAD_BYTES: usize = 512 * 1024;
/// The flow control windows. HTTP/2's default of 64 KiB would make large requests wait.
const STREAM_WINDOW_BYTES: u32 = 1 << 20;
const CONNECTION_WINDOW_BYTES: u32 = 4 << 20;
/// The ranges, and the transactions and deletions, that one connection can have unanswered or unread.
const OPEN_READS_MAX: usize = 128;
const OPEN_WRITES_MAX: usize = 1024;

/// The settings that all connections share.
#[derive(Clone, Debug)]
pub struct Limits {
    /// `--max-request-bytes`.
    pub request_bytes_max: usize,
    /// `--max-concurrent-streams`.
    pub streams_max: u32,
    /// `--grpc-keepalive-interval` and `--grpc-keepalive-timeout`.
    pub keepalive: Option<(Duration, Duration)>,
}

impl Default for Limits {
    fn default() -> Self {
        let request_bytes_max = member::MemberConfig::default().max_request_bytes as usize;
        Limits { request_bytes_max, streams_max: u32::MAX, keepalive: None }
    }
}

/// Serves connections. Clones share one channel of requests.
#[derive(Clone)]
pub struct FrontEnd(Arc<Shared>);

struct Shared {
    requests: mpsc::UnboundedSender<Request>,
    last_call: AtomicU64,
    limits: Limits,
    /// Set for a graceful shutdown. Every open connection holds a receiver.
    is_closing: watch::Sender<bool>,
}

/// One connection.
pub struct Connection {
    front: FrontEnd,
    client: Arc<Client>,
    reads: Arc<Semaphore>,
    writes: Arc<Semaphore>,
}

impl FrontEnd {
    pub fn new(limits: Limits) -> (FrontEnd, mpsc::UnboundedReceiver<Request>) {
        let (requests, receiver) = mpsc::unbounded_channel();
        let (last_call, is_closing) = (AtomicU64::new(0), watch::Sender::new(false));
        (FrontEnd(Arc::new(Shared { requests, last_call, limits, is_closing })), receiver)
    }

    /// Serves a client until it disconnects. Dropping the future closes the connection and cancels
    /// its calls.
    pub async fn serve(&self, socket: Socket, client: Client) {
        let connection = self.connection(client);
        self.serve_with(socket, move |request| connection.clone().handle(request)).await;
    }

    /// The handler of one client's requests, for a listener that has routes of its own.
    pub fn connection(&self, client: Client) -> Arc<Connection> {
        Arc::new(Connection {
            front: self.clone(),
            client: Arc::new(client),
            reads: Arc::new(Semaphore::new(OPEN_READS_MAX)),
            writes: Arc::new(Semaphore::new(OPEN_WRITES_MAX)),
        })
    }

    /// Serves HTTP/1.1, with upgrades, or HTTP/2 on a socket.
    pub async fn serve_with<F, B>(
        &self,
        socket: Socket,
        handle: impl Fn(::http::Request<Incoming>) -> F + Send + 'static,
    ) where
        F: Future<Output = Response<B>> + Send + 'static,
        B: hyper::body::Body<Data = bytes::Bytes, Error = Infallible> + Send + 'static,
    {
        let limits = &self.0.limits;
        let mut builder = auto::Builder::new(TokioExecutor::new());
        builder.http1().title_case_headers(true);
        let mut http2 = builder.http2();
        http2
            .timer(TokioTimer::new())
            .auto_date_header(false)
            .initial_stream_window_size(STREAM_WINDOW_BYTES)
            .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
            .max_concurrent_streams(Some(limits.streams_max).filter(|max| *max < u32::MAX))
            // A client whose deadline passes cancels all its calls at once, which is not an attack.
            .max_pending_accept_reset_streams(1 << 16)
            .max_local_error_reset_streams(None);
        if let Some((interval, timeout)) = limits.keepalive {
            http2.keep_alive_interval(interval).keep_alive_timeout(timeout);
        }
        let service = hyper::service::service_fn(move |request| {
            let response = handle(request);
            async move { Ok::<_, Infallible>(response.await) }
        });
        let connection = builder.serve_connection_with_upgrades(TokioIo::new(socket), service);
        let (mut connection, mut is_closing) =
            (Box::pin(connection), self.0.is_closing.subscribe());
        tokio::select! {
            biased;
            _ = &mut connection => return,
            _ = async { is_closing.wait_for(|it| *it).await.is_ok() } => {}
        }
        connection.as_mut().graceful_shutdown();
        let _ = connection.await;
    }

    /// Asks all clients to open no more calls, and resolves once their connections have closed.
    pub async fn close(&self) {
        self.0.is_closing.send_replace(true);
        self.0.is_closing.closed().await;
    }

    fn next_call_id(&self) -> CallId {
        self.0.last_call.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// A request that arrives after the member has gone is dropped, which fails its call.
    fn send(&self, call: CallId, event: calls::Event) {
        let _ = self.0.requests.send(Request { call, event });
    }

    fn message_bytes_max(&self) -> usize {
        self.0.limits.request_bytes_max.saturating_add(GRPC_OVERHEAD_BYTES)
    }
}

impl Connection {
    /// The same record that [`Request::client`] returns for this connection's calls.
    pub fn client(&self) -> &Arc<Client> {
        &self.client
    }

    /// Answers one gRPC or HTTP request.
    pub async fn handle(self: Arc<Self>, request: ::http::Request<Incoming>) -> Response<Body> {
        let content_type = request.headers().get(header::CONTENT_TYPE);
        let is_grpc = request.version() == Version::HTTP_2
            && content_type.is_some_and(|it| it.as_bytes().starts_with(b"application/grpc"));
        match self.client.metadata.connection.listener {
            Listener::Clients | Listener::Grpc if is_grpc => grpc::handle(&self, request).await,
            Listener::Grpc => {
                Body::text_response(::http::StatusCode::UNSUPPORTED_MEDIA_TYPE, "gRPC only")
            }
            _ => http::handle(&self, request).await,
        }
    }
}

/// Cancels a call when it is dropped, unless the call has ended.
struct CancelOnDrop {
    front: FrontEnd,
    call: CallId,
    has_ended: bool,
}

impl CancelOnDrop {
    fn new(front: &FrontEnd) -> CancelOnDrop {
        CancelOnDrop { call: front.next_call_id(), front: front.clone(), has_ended: false }
    }

    fn send(&self, event: calls::Event) {
        self.front.send(self.call, event);
    }
}

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        if !self.has_ended {
            self.send(calls::Event::Cancel);
        }
    }
}
