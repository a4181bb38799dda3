//! HTTP requests, which the member takes as streams of the pseudo method [`proto::http::METHOD`].

use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use bytes::{Bytes, BytesMut};
use http::{HeaderName, HeaderValue, Request, Response, StatusCode, header};
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use hyper::body::Incoming;
use prost::Message as _;
use proto::http::{self as model, Header};

use super::body::{Body, Stream, split_messages};
use super::calls::{CallHead, Event};
use super::outgoing::SendBuffer;
use super::{CancelOnDrop, Connection};

pub(super) async fn handle(connection: &Connection, request: Request<Incoming>) -> Response<Body> {
    let (parts, body) = request.into_parts();
    // JSON holds bytes in base64, and a form in percent-encoding.
    let body_bytes_max = connection.front.message_bytes_max().saturating_mul(3);
    let body = match Limited::new(body, body_bytes_max).collect().await {
        Ok(body) => body.to_bytes(),
        Err(error) if error.is::<LengthLimitError>() => {
            return Body::text_response(
                StatusCode::PAYLOAD_TOO_LARGE,
                "http: request body too large",
            );
        }
        Err(_) => return Body::text_response(StatusCode::BAD_REQUEST, "unexpected EOF"),
    };
    let text = |value: &HeaderValue| String::from_utf8_lossy(value.as_bytes()).into_owned();
    let mut headers: Vec<Header> =
        parts.headers.iter().map(|(name, value)| Header::new(name.as_str(), text(value))).collect();
    headers.extend(parts.uri.authority().map(|host| Header::new("Host", host.as_str())));
    let target = parts.uri.path_and_query().map_or("/", |target| target.as_str()).into();
    let request = model::Request { method: parts.method.to_string(), target, headers, body };

    let (call, outgoing) = (CancelOnDrop::new(&connection.front), Arc::new(SendBuffer::default()));
    let head = CallHead {
        method: model::METHOD.into(),
        metadata: connection.client.metadata.clone(),
        client: connection.client.clone(),
        user_agent: parts.headers.get(header::USER_AGENT).cloned(),
    };
    call.send(Event::Open(Box::new(head), outgoing.clone()));
    call.send(Event::Message(request.encode_to_vec().into()));
    let mut stream = Stream { call, outgoing, reader: None };
    match poll_fn(|cx| stream.poll_next(cx)).await {
        Ok(frames) => build_response(&frames, stream),
        Err(result) => {
            let text = result.err().map(|status| status.message).unwrap_or_default();
            Body::text_response(StatusCode::SERVICE_UNAVAILABLE, &text)
        }
    }
}

/// Builds the response from its head and any chunks that came with it.
fn build_response(frames: &Bytes, mut stream: Stream) -> Response<Body> {
    let mut all = split_messages(frames);
    let head = all.next().and_then(|head| model::Response::decode(head).ok()).unwrap_or_default();
    let mut first = BytesMut::from(head.body);
    all.for_each(|chunk| first.extend_from_slice(&chunk));
    // A response that has already ended is sent with its length instead of in chunks.
    let body = match stream.poll_next(&Context::from_waker(Waker::noop())) {
        Poll::Ready(Err(_)) => Body::from_bytes(first.into()),
        Poll::Ready(Ok(more)) => {
            split_messages(&more).for_each(|chunk| first.extend_from_slice(&chunk));
            Body::chunks(first.into(), stream)
        }
        Poll::Pending => Body::chunks(first.into(), stream),
    };
    let mut response = Response::new(body);
    let status = u16::try_from(head.status).ok().and_then(|it| StatusCode::from_u16(it).ok());
    *response.status_mut() = status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    for Header { name, value } in head.headers {
        if let (Ok(name), Ok(value)) = (HeaderName::try_from(name), HeaderValue::try_from(value)) {
            response.headers_mut().append(name, value);
        }
    }
    response
}
