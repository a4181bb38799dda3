//! gRPC requests: unary calls and streams.

use std::time::Duration;

use bytes::Bytes;
use http::{HeaderMap, Method, Request, Response, StatusCode, header};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use proto::{Code, Metadata, Status, method};
use tokio::sync::{OwnedSemaphorePermit, oneshot};
use tokio::time::{Instant, timeout_at};

use super::body::Body;
use super::calls::{CallHead, Event, stopped_error};
use super::stream::Stream;
use super::{CancelOnDrop, Connection, FrontEnd};
use crate::grpc::{self, FrameDecoder};

/// The methods with more than one request or response.
const STREAMING_METHODS: [&str; 6] = [
    method::watch::WATCH,
    method::lease::LEASE_KEEP_ALIVE,
    method::maintenance::SNAPSHOT,
    method::kv::RANGE_STREAM,
    method::election::OBSERVE,
    member::HEALTH_WATCH,
];

const HEALTH_SERVICE: &str = "grpc.health.v1.Health";
/// The services in crate `proto`.
const ETCD_SERVICES: [&str; 8] = [
    "etcdserverpb.Auth",
    "etcdserverpb.Cluster",
    "etcdserverpb.KV",
    "etcdserverpb.Lease",
    "etcdserverpb.Maintenance",
    "etcdserverpb.Watch",
    "v3electionpb.Election",
    "v3lockpb.Lock",
];

pub(super) async fn handle(connection: &Connection, request: Request<Incoming>) -> Response<Body> {
    let mut response = Response::new(Body::default());
    response.headers_mut().insert(header::CONTENT_TYPE, grpc::CONTENT_TYPE);
    if let Some((http_status, status)) = find_malformed_head(&request) {
        *response.status_mut() = http_status;
        grpc::put_status(response.headers_mut(), Err(&status));
        return response;
    }
    match dispatch_call(connection, request).await {
        Ok(body) => *response.body_mut() = body,
        Err(status) => grpc::put_status(response.headers_mut(), Err(&status)),
    }
    response
}

/// The requests that grpc-go refuses with an HTTP status of their own.
fn find_malformed_head(request: &Request<Incoming>) -> Option<(StatusCode, Status)> {
    let content_type = request.headers().get(header::CONTENT_TYPE)?;
    // It begins with gRPC's type, which a subtype or a parameter may follow.
    if !matches!(content_type.as_bytes().get(grpc::CONTENT_TYPE.len()), None | Some(b'+' | b';')) {
        let text = format!("invalid gRPC request content-type {content_type:?}");
        return Some((
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            Status::new(Code::InvalidArgument, text),
        ));
    }
    (request.method() != Method::POST).then(|| {
        let method = request.method().as_str();
        let text = format!("Received a HEADERS frame with :method {method:?} which should be POST");
        (StatusCode::METHOD_NOT_ALLOWED, Status::new(Code::Internal, text))
    })
}

async fn dispatch_call(
    connection: &Connection,
    request: Request<Incoming>,
) -> Result<Body, Status> {
    let (mut parts, body) = request.into_parts();
    let deadline = parse_deadline(&parts.headers)?;
    check_method(parts.uri.path())?;
    let is_gzip =
        match parts.headers.get("grpc-encoding").filter(|it| *it != "identity" && !it.is_empty()) {
            None => false,
            Some(encoding) if encoding == "gzip" && connection.front.shared.limits.accepts_gzip => {
                true
            }
            Some(encoding) => {
                let text =
                    format!("grpc: Decompressor is not installed for grpc-encoding {encoding:?}");
                return Err(Status::new(Code::Unimplemented, text));
            }
        };
    let head = Box::new(CallHead {
        method: parts.uri.path().into(),
        metadata: parse_metadata(&connection.client.metadata, &parts.headers),
        client: connection.client.clone(),
        user_agent: parts.headers.remove(header::USER_AGENT),
    });
    let frames = FrameDecoder::new(connection.front.message_bytes_max()).with_gzip(is_gzip);
    let messages = MessageReader { body, frames };
    if STREAMING_METHODS.contains(&head.method.as_str()) {
        return Ok(open_stream(&connection.front, head, messages, deadline));
    }
    with_deadline(deadline, handle_unary(connection, head, messages)).await
}

/// Refuses an unknown method by its name alone, because its client may never close its side. This
/// also hides the member's pseudo methods, such as its HTTP entry point.
fn check_method(path: &str) -> Result<(), Status> {
    if proto::json::method(path).is_some() {
        return Ok(());
    }
    let text = match path.strip_prefix('/').and_then(|path| path.rsplit_once('/')) {
        Some((HEALTH_SERVICE, "Check" | "List" | "Watch")) => return Ok(()),
        Some((service, name)) if service == HEALTH_SERVICE || ETCD_SERVICES.contains(&service) => {
            format!("unknown method {name} for service {service}")
        }
        Some((service, _)) => format!("unknown service {service}"),
        None => format!("malformed method name: {path:?}"),
    };
    Err(Status::new(Code::Unimplemented, text))
}

fn parse_deadline(headers: &HeaderMap) -> Result<Option<Instant>, Status> {
    let Some(value) = headers.get("grpc-timeout") else { return Ok(None) };
    // Eight digits and a unit.
    match value
        .to_str()
        .ok()
        .filter(|text| text.len() <= 9)
        .and_then(proto::http::parse_grpc_timeout_us)
    {
        Some(0) => Err(deadline_error()),
        Some(timeout_us) => Ok(Instant::now().checked_add(Duration::from_micros(timeout_us))),
        None => Err(Status::new(Code::Internal, format!("malformed grpc-timeout: {value:?}"))),
    }
}

fn deadline_error() -> Status {
    Status::new(Code::DeadlineExceeded, "context deadline exceeded")
}

async fn with_deadline<T>(
    deadline: Option<Instant>,
    call: impl Future<Output = Result<T, Status>>,
) -> Result<T, Status> {
    match deadline {
        Some(deadline) => {
            timeout_at(deadline, call).await.unwrap_or_else(|_| Err(deadline_error()))
        }
        None => call.await,
    }
}

fn parse_metadata(connection: &Metadata, headers: &HeaderMap) -> Metadata {
    let token = headers.get("token").or_else(|| headers.get(header::AUTHORIZATION));
    Metadata {
        token: token.map(|token| String::from_utf8_lossy(token.as_bytes()).into_owned()),
        require_leader: headers.get("hasleader").is_some_and(|value| value == "true"),
        ..connection.clone()
    }
}

/// The messages of a request body.
struct MessageReader {
    body: Incoming,
    frames: FrameDecoder,
}

impl MessageReader {
    /// `None` once the client has closed its side.
    async fn next(&mut self) -> Result<Option<Bytes>, Status> {
        loop {
            if let Some(message) = self.frames.take_message()? {
                return Ok(Some(message));
            }
            match self.body.frame().await {
                Some(Ok(frame)) => self.frames.add(frame.data_ref().map_or(&[], |data| data)),
                Some(Err(_)) => return Err(Status::new(Code::Canceled, "context canceled")),
                None if self.frames.has_partial_message() => {
                    return Err(Status::new(Code::Internal, "unexpected EOF"));
                }
                None => return Ok(None),
            }
        }
    }
}

/// A response that counts against its connection's limit until it has been written.
struct UnreadResponse {
    frame: Bytes,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for UnreadResponse {
    fn as_ref(&self) -> &[u8] {
        &self.frame
    }
}

async fn handle_unary(
    connection: &Connection,
    head: Box<CallHead>,
    mut messages: MessageReader,
) -> Result<Body, Status> {
    let text = "cardinality violation: received no request message for non-client-streaming RPC";
    // As in grpc-go, the call begins without waiting for the client to close its side.
    let request = messages.next().await?.ok_or_else(|| Status::new(Code::Internal, text))?;
    drop(messages);
    let limit = match head.method.as_str() {
        method::kv::RANGE => Some(&connection.reads),
        method::kv::TXN | method::kv::DELETE_RANGE => Some(&connection.writes),
        _ => None,
    };
    let permit = match limit {
        Some(limit) => limit.clone().acquire_owned().await.ok(),
        None => None,
    };
    let mut call = CancelOnDrop::new(&connection.front);
    let (reply, answer) = oneshot::channel();
    call.send(Event::Call(head, request, reply));
    let result = answer.await.unwrap_or_else(|_| Err(stopped_error()));
    call.has_ended = true;
    let frame = grpc::encode_frame(&result?);
    Ok(Body::unary(match permit {
        Some(_permit) => Bytes::from_owner(UnreadResponse { frame, _permit }),
        None => frame,
    }))
}

fn open_stream(
    front: &FrontEnd,
    head: Box<CallHead>,
    mut messages: MessageReader,
    deadline: Option<Instant>,
) -> Body {
    // A client may close its side of a watch and keep reading, as grpcurl does.
    let reports_close = head.method != method::watch::WATCH;
    let mut stream = Stream::open(front, head);
    stream.spawn_reader(|sender| {
        with_deadline(deadline, async move {
            while let Some(message) = messages.next().await? {
                sender.send_message(message).await;
            }
            if reports_close {
                sender.close();
            }
            // The deadline still applies.
            std::future::pending().await
        })
    });
    Body::grpc(stream)
}
