//! gRPC requests: unary calls and streams.

use std::sync::Arc;

use bytes::Bytes;
use http::{HeaderMap, Request, Response, header};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use member::CallId;
use proto::{Code, Metadata, Status, method};
use tokio::sync::{OwnedSemaphorePermit, oneshot};

use super::body::{Body, Stream};
use super::calls::{CallHead, Event, stopped_error};
use super::outgoing::SendBuffer;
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

pub(super) async fn handle(connection: &Connection, request: Request<Incoming>) -> Response<Body> {
    let mut response = Response::new(Body::default());
    response.headers_mut().insert(header::CONTENT_TYPE, grpc::CONTENT_TYPE);
    match dispatch_call(connection, request).await {
        Ok(body) => *response.body_mut() = body,
        Err(status) => grpc::put_status(response.headers_mut(), Err(&status)),
    }
    response
}

async fn dispatch_call(
    connection: &Connection,
    request: Request<Incoming>,
) -> Result<Body, Status> {
    let (mut parts, body) = request.into_parts();
    if let Some(encoding) = parts.headers.get("grpc-encoding").filter(|it| *it != "identity") {
        let text = format!("grpc: Decompressor is not installed for grpc-encoding {encoding:?}");
        return Err(Status::new(Code::Unimplemented, text));
    }
    let head = Box::new(CallHead {
        method: parts.uri.path().into(),
        metadata: parse_metadata(&connection.client.metadata, &parts.headers),
        client: connection.client.clone(),
        user_agent: parts.headers.remove(header::USER_AGENT),
    });
    let messages =
        MessageReader { body, frames: FrameDecoder::new(connection.front.message_bytes_max()) };
    match head.method.as_str() {
        name if STREAMING_METHODS.contains(&name) => {
            Ok(open_stream(&connection.front, head, messages))
        }
        // The member has pseudo methods, such as its HTTP entry point, that are not gRPC services.
        name if !name.contains('.') => {
            Err(Status::new(Code::Unimplemented, format!("malformed method name: {name:?}")))
        }
        _ => handle_unary(connection, head, messages).await,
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
    let violation = |detail: &str| {
        let text = format!("cardinality violation: received {detail} for non-client-streaming RPC");
        Status::new(Code::Internal, text)
    };
    let request = messages.next().await?.ok_or_else(|| violation("no request message"))?;
    if messages.next().await?.is_some() {
        return Err(violation("multiple request messages"));
    }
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
    let (mut call, (reply, answer)) = (CancelOnDrop::new(&connection.front), oneshot::channel());
    call.send(Event::Call(head, request, reply));
    let result = answer.await.unwrap_or_else(|_| Err(stopped_error()));
    call.has_ended = true;
    let frame = grpc::encode_frame(&result?);
    Ok(Body::unary(match permit {
        Some(_permit) => Bytes::from_owner(UnreadResponse { frame, _permit }),
        None => frame,
    }))
}

fn open_stream(front: &FrontEnd, head: Box<CallHead>, messages: MessageReader) -> Body {
    let (call, outgoing) = (CancelOnDrop::new(front), Arc::new(SendBuffer::default()));
    // A client may close its side of a watch and keep reading, as grpcurl does.
    let reports_close = head.method != method::watch::WATCH;
    call.send(Event::Open(head, outgoing.clone()));
    let reader =
        forward_messages(front.clone(), call.call, reports_close, messages, outgoing.clone());
    Body::grpc(Stream { call, outgoing, reader: Some(tokio::spawn(reader).abort_handle()) })
}

/// Passes the client's messages on, but only while the client reads the responses.
async fn forward_messages(
    front: FrontEnd,
    call: CallId,
    reports_close: bool,
    mut messages: MessageReader,
    outgoing: Arc<SendBuffer>,
) {
    loop {
        outgoing.writable().await;
        tokio::task::coop::consume_budget().await;
        match messages.next().await {
            Ok(Some(message)) => front.send(call, Event::Message(message)),
            Ok(None) if reports_close => return front.send(call, Event::CloseSend),
            Ok(None) => return,
            Err(status) => {
                outgoing.end(Err(status));
                return front.send(call, Event::Cancel);
            }
        }
    }
}
