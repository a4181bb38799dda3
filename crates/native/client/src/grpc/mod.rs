//! A gRPC connection over HTTP/2, after grpc-go's `internal/transport/http2_client.go`.
//!
//! Left out: the `grpc-timeout` header. A call whose deadline passes is cancelled instead.

mod keep_alive;
mod stream;

use std::cell::{Cell, OnceCell};
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use etcdctl::dial::{self, KeepAlive};
use etcdctl::{CallError, LocalFuture, Stream};
use h2::client::SendRequest;
use http::uri::Authority;
use http::{Request, Uri, header};
use proto::{Code, Metadata, Profile, Status};
use tokio::sync::Notify;

use crate::link::{EOF, Link, LinkState};
use stream::Call;

pub(crate) const USER_AGENT: &str = "etcd-lab-etcdctl";

/// The flow control windows. HTTP/2's default of 64 KiB would slow down snapshots and large ranges.
const STREAM_WINDOW_BYTES: u32 = 4 << 20;
const CONNECTION_WINDOW_BYTES: u32 = 16 << 20;

#[derive(Clone, Copy)]
pub(crate) struct Settings {
    pub(crate) profile: Profile,
    pub(crate) is_secure: bool,
    pub(crate) keep_alive: Option<KeepAlive>,
}

pub(crate) struct Connection {
    sender: SendRequest<Bytes>,
    shared: Rc<Shared>,
}

/// The state that a connection shares with its task and its calls.
struct Shared {
    settings: Settings,
    link: Rc<LinkState>,
    open_calls: Cell<usize>,
    call_opened: Notify,
    /// gRPC's message for the calls that were open when the connection ended.
    failure: OnceCell<String>,
}

/// Exchanges prefaces and starts the task that drives the connection. The error is Go's.
pub(crate) async fn handshake(link: Link, settings: Settings) -> Result<Connection, String> {
    let state = link.state.clone();
    let failed = |error: Option<h2::Error>| match (state.read_error(), error) {
        (_, Some(error)) if error.reason() == Some(h2::Reason::FRAME_SIZE_ERROR) => {
            let why = "http2: frame too large";
            if state.first_bytes.get() == Some(b"HTTP/1.1") && settings.profile >= Profile::V3_7 {
                format!(
                    "http2: failed reading the frame payload: {why}, note that the frame header \
                     looked like an HTTP/1.1 header"
                )
            } else {
                why.to_string()
            }
        }
        (Some(why), _) => why.to_string(),
        (None, Some(error)) => format!("http2: {error}"),
        (None, None) => EOF.to_string(),
    };
    let mut builder = h2::client::Builder::new();
    builder
        .enable_push(false)
        .initial_window_size(STREAM_WINDOW_BYTES)
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES);
    let (sender, mut driver) = builder.handshake(link).await.map_err(|it| failed(Some(it)))?;
    // h2 does not report the server's preface, but it fails on any other first bytes.
    poll_fn(|context| match Pin::new(&mut driver).poll(context) {
        Poll::Ready(ended) => Poll::Ready(Err(failed(ended.err()))),
        Poll::Pending if state.last_read.get().is_some() => Poll::Ready(Ok(())),
        Poll::Pending => Poll::Pending,
    })
    .await?;
    let (open_calls, call_opened, failure) = Default::default();
    let shared = Rc::new(Shared { settings, link: state, open_calls, call_opened, failure });
    let connection = Connection { sender, shared: shared.clone() };
    tokio::task::spawn_local(async move {
        let pings = driver.ping_pong();
        let why = tokio::select! {
            biased;
            _ = &mut driver => shared.read_error_message(),
            () = keep_alive::wait_for_ping_timeout(&shared, pings) => {
                "keepalive ping failed to receive ACK within timeout".to_string()
            }
        };
        let _ = shared.failure.set(why);
    });
    Ok(connection)
}

impl Shared {
    fn read_error_message(&self) -> String {
        format!("error reading from server: {}", self.link.read_error().unwrap_or(EOF))
    }

    /// The error of a call whose connection has ended. gRPC gives the cause from 3.6 on.
    fn connection_lost_error(&self) -> CallError {
        if self.settings.profile < Profile::V3_6 {
            return CallError::ConnectionLost;
        }
        let why = self.failure.get().cloned().unwrap_or_else(|| self.read_error_message());
        CallError::Status(Status::new(Code::Unavailable, why))
    }
}

impl Connection {
    fn request_head(
        &self,
        method: &'static str,
        metadata: Metadata,
    ) -> Result<Request<()>, http::Error> {
        let Settings { profile, is_secure, .. } = self.shared.settings;
        // The name of a socket file need not be a valid authority.
        let authority = self.shared.link.authority().parse();
        let uri = Uri::builder()
            .scheme(if is_secure { "https" } else { "http" })
            .authority(authority.unwrap_or_else(|_| Authority::from_static("localhost")))
            .path_and_query(method);
        let mut head = Request::post(uri.build()?)
            .header(header::CONTENT_TYPE, transport::grpc::CONTENT_TYPE)
            .header(header::TE, "trailers")
            .header(header::USER_AGENT, USER_AGENT)
            .header("client-api-version", profile.minor_version());
        if metadata.require_leader {
            head = head.header("hasleader", "true");
        }
        if let Some(token) = metadata.token {
            head = head.header("token", token);
        }
        head.body(())
    }

    fn start_call(&self, method: &'static str, metadata: Metadata) -> Result<Call, CallError> {
        let head = self.request_head(method, metadata).map_err(|_| {
            CallError::Status(Status::new(Code::Internal, "the token contains a control character"))
        })?;
        let started = self.sender.clone().send_request(head, false);
        let (response, requests) = started.map_err(|_| CallError::Refused)?;
        Ok(Call::new(self.shared.clone(), requests, response))
    }
}

impl dial::Connection for Connection {
    fn is_open(&self) -> bool {
        // A new handle is ready at once, unless the server has sent GOAWAY.
        let ready = self.sender.clone().poll_ready(&mut Context::from_waker(Waker::noop()));
        self.shared.failure.get().is_none() && !matches!(ready, Poll::Ready(Err(_)))
    }

    fn addresses(&self) -> (String, String) {
        self.shared.link.addresses()
    }

    fn call(
        &self,
        method: &'static str,
        metadata: Metadata,
        request: Bytes,
    ) -> LocalFuture<'_, Result<Bytes, CallError>> {
        Box::pin(async move { self.start_call(method, metadata)?.unary(&request).await })
    }

    fn open_stream(&self, method: &'static str, metadata: Metadata) -> Box<dyn Stream> {
        match self.start_call(method, metadata) {
            Ok(call) => Box::new(call),
            Err(error) => Box::new(error),
        }
    }
}
