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
mod json_values;
mod limits;
mod outgoing;
mod pings;
mod stream;
mod websocket;

pub use body::Body;
pub use calls::{Calls, Client, Request};
pub use limits::Limits;

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ::http::{Response, Version, header};
use hyper::body::Incoming;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use member::CallId;
use proto::Listener;
use tokio::sync::{Semaphore, mpsc, watch};

use crate::socket::Socket;
use pings::PingGuard;

/// How far a message may exceed `--max-request-bytes` before gRPC itself rejects it.
const GRPC_OVERHEAD_BYTES: usize = 512 * 1024;
/// The flow control windows. HTTP/2's default of 64 KiB would make large requests wait.
const STREAM_WINDOW_BYTES: u32 = 1 << 20;
const CONNECTION_WINDOW_BYTES: u32 = 4 << 20;
/// The ranges, and the transactions and deletions, that one connection can have unanswered or unread.
const OPEN_READS_MAX: usize = 128;
const OPEN_WRITES_MAX: usize = 1024;
/// Go's `http.DefaultMaxHeaderBytes`. Go does not limit the number of headers, but hyper must.
const HEADER_BYTES_MAX: u32 = 1 << 20;
const HTTP1_HEADERS_MAX: usize = 1000;
/// etcd's `ReadHeaderTimeout`. hyper counts it from the end of the previous request.
const HTTP1_HEAD_TIMEOUT: Duration = Duration::from_secs(300);

/// Serves connections. Clones share one channel of requests.
#[derive(Clone)]
pub struct FrontEnd {
    shared: Arc<Shared>,
    /// Every open connection holds a receiver.
    phase: watch::Sender<Phase>,
}

struct Shared {
    requests: mpsc::UnboundedSender<Request>,
    last_call: AtomicU64,
    limits: Limits,
    /// etcd's gateway has one gRPC connection, so the limit on streams applies to all its calls.
    gateway_calls: Arc<Semaphore>,
}

#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Phase {
    Serving,
    /// Accepted calls go on, but clients are asked to open no more.
    Draining,
    Closed,
}

/// I/O whose failure needs no report.
type BoxFuture = Pin<Box<dyn Future<Output = Option<()>> + Send>>;

/// An extension of every request, through which its handler reaches [`FrontEnd::serve_with`].
#[derive(Default)]
struct SocketState {
    /// In etcd, grpc-go would serve this socket. Go's HTTP server, which takes TLS connections unless
    /// the port is only for gRPC, does not limit pings.
    limits_pings: AtomicBool,
    websocket: Mutex<Option<BoxFuture>>,
}

impl SocketState {
    /// The session that takes over the socket after an upgrade.
    fn websocket(&self) -> MutexGuard<'_, Option<BoxFuture>> {
        self.websocket.lock().unwrap_or_else(PoisonError::into_inner)
    }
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
        let permits = Semaphore::MAX_PERMITS.min(limits.streams_max as usize);
        let gateway_calls = Arc::new(Semaphore::new(permits));
        let shared =
            Arc::new(Shared { requests, last_call: AtomicU64::new(0), limits, gateway_calls });
        (FrontEnd { shared, phase: watch::Sender::new(Phase::Serving) }, receiver)
    }

    /// A front end with the same channel of requests, whose connections are closed separately.
    pub fn with_own_shutdown(&self) -> FrontEnd {
        FrontEnd { shared: self.shared.clone(), phase: watch::Sender::new(Phase::Serving) }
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

    /// Serves HTTP/1.1, with upgrades, or HTTP/2 on a socket. This future does all the I/O, also
    /// that of a WebSocket, so the connection is silent while it is not polled.
    pub async fn serve_with<F, B>(
        &self,
        socket: Socket,
        handle: impl Fn(::http::Request<Incoming>) -> F + Send + 'static,
    ) where
        F: Future<Output = Response<B>> + Send + 'static,
        B: hyper::body::Body<Data = bytes::Bytes, Error = Infallible> + Send + 'static,
    {
        let limits = &self.shared.limits;
        let mut builder = auto::Builder::new(TokioExecutor::new());
        builder
            .http1()
            .timer(TokioTimer::new())
            .header_read_timeout(HTTP1_HEAD_TIMEOUT)
            .title_case_headers(true)
            .max_buf_size(HEADER_BYTES_MAX as usize)
            .max_headers(HTTP1_HEADERS_MAX);
        let mut http2 = builder.http2();
        http2
            .timer(TokioTimer::new())
            .auto_date_header(false)
            .max_header_list_size(HEADER_BYTES_MAX)
            .initial_stream_window_size(STREAM_WINDOW_BYTES)
            .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
            .max_concurrent_streams(Some(limits.streams_max).filter(|max| *max < u32::MAX))
            // A client whose deadline passes cancels all its calls at once, which is not an attack.
            .max_pending_accept_reset_streams(1 << 16)
            .max_local_error_reset_streams(None);
        if let Some((interval, timeout)) = limits.keepalive {
            http2.keep_alive_interval(interval).keep_alive_timeout(timeout);
        }
        let state = Arc::new(SocketState::default());
        state.limits_pings.store(!crate::tls::is_tls(&socket), Ordering::Relaxed);
        let socket = PingGuard::new(socket, state.clone(), limits.ping_interval_min);
        let extension = state.clone();
        // hyper drops its service at an upgrade, but the handler may own the caller's record of the
        // connection, so it lives as long as this future.
        let handle = Arc::new(Mutex::new(handle));
        let shared_handle = handle.clone();
        let service = hyper::service::service_fn(move |mut request: ::http::Request<Incoming>| {
            request.extensions_mut().insert(extension.clone());
            let handle = shared_handle.lock().unwrap_or_else(PoisonError::into_inner);
            // The future takes kilobytes, and hyper and tokio move it several times.
            let response = Box::pin(handle(request));
            async move { Ok::<_, Infallible>(response.await) }
        });
        let mut connection =
            Box::pin(builder.serve_connection_with_upgrades(TokioIo::new(socket), service));
        let served = async move {
            tokio::select! {
                biased;
                _ = &mut connection => {}
                () = self.wait_for_phase(Phase::Draining) => {
                    connection.as_mut().graceful_shutdown();
                    let _ = (&mut connection).await;
                }
            }
            drop(connection);
            let websocket = state.websocket().take();
            websocket?.await
        };
        tokio::select! {
            biased;
            () = self.wait_for_phase(Phase::Closed) => {}
            _ = served => {}
        }
    }

    async fn wait_for_phase(&self, phase: Phase) {
        let _ = self.phase.subscribe().wait_for(|it| *it >= phase).await;
    }

    /// Asks all clients to open no more calls, and resolves once their connections have closed.
    pub async fn close(&self) {
        self.phase.send_replace(Phase::Draining);
        self.phase.closed().await;
    }

    /// Like [`FrontEnd::close`], but breaks the connections that are still open after `timeout`.
    pub async fn close_within(&self, timeout: Duration) {
        let _ = tokio::time::timeout(timeout, self.close()).await;
        self.phase.send_replace(Phase::Closed);
        self.phase.closed().await;
    }

    fn next_call_id(&self) -> CallId {
        self.shared.last_call.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// A request that arrives after the member has gone is dropped, which fails its call.
    fn send(&self, call: CallId, event: calls::Event) {
        let _ = self.shared.requests.send(Request { call, event });
    }

    fn message_bytes_max(&self) -> usize {
        self.shared.limits.request_bytes_max.saturating_add(GRPC_OVERHEAD_BYTES)
    }

    /// JSON holds bytes in base64, and a form in percent-encoding.
    fn body_bytes_max(&self) -> usize {
        self.message_bytes_max().saturating_mul(3)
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
        let listener = self.client.metadata.connection.listener;
        if listener == Listener::Grpc
            && let Some(state) = request.extensions().get::<Arc<SocketState>>()
        {
            state.limits_pings.store(true, Ordering::Relaxed);
        }
        match listener {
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
