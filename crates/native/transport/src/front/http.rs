//! HTTP requests, which the member takes as streams of the pseudo method [`proto::http::METHOD`].

use std::collections::VecDeque;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use http::request::Parts;
use http::{HeaderName, HeaderValue, Request, Response, StatusCode, header};
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use hyper::body::Incoming;
use prost::Message as _;
use proto::http::{self as model, Header};
use proto::{Code, Status};

use super::body::Body;
use super::calls::{CallHead, Event};
use super::json_values::{JsonSplitter, too_large_error};
use super::stream::{Stream, split_messages};
use super::{Connection, websocket};

pub(super) async fn handle(
    connection: &Arc<Connection>,
    request: Request<Incoming>,
) -> Response<Body> {
    let (parts, body) = request.into_parts();
    let route = gateway_route(parts.uri.path());
    if route.is_some() && websocket::is_upgrade(&parts.headers) {
        return websocket::upgrade(connection, parts).await;
    }
    let request = convert_request(&parts);
    let opened = match route {
        Some("watch" | "lease/keepalive") => open_bidirectional(connection, request, body).await,
        _ => open_with_whole_body(connection, request, body).await,
    };
    match opened {
        Ok(stream) => receive_response(stream).await,
        Err(status) if status.code == Code::ResourceExhausted => {
            Body::text_response(StatusCode::PAYLOAD_TOO_LARGE, &status.message)
        }
        Err(status) => Body::text_response(StatusCode::BAD_REQUEST, &status.message),
    }
}

/// The path below a prefix of the gateway. The member knows which prefixes its release has.
fn gateway_route(path: &str) -> Option<&str> {
    ["/v3/", "/v3beta/", "/v3alpha/"].iter().find_map(|prefix| path.strip_prefix(prefix))
}

/// The request as the member takes it, without its body.
pub(super) fn convert_request(parts: &Parts) -> model::Request {
    let text = |value: &HeaderValue| String::from_utf8_lossy(value.as_bytes()).into_owned();
    // The host of an absolute target overrides the header.
    let host = parts.uri.authority().map(|host| Header::new("Host", host.as_str()));
    let given = parts.headers.iter().map(|(name, value)| Header::new(name.as_str(), text(value)));
    let headers = host.into_iter().chain(given).collect();
    let target = parts.uri.path_and_query().map_or("/", |target| target.as_str()).into();
    model::Request { method: parts.method.to_string(), target, headers, body: Bytes::new() }
}

fn torn_body_error() -> Status {
    Status::new(Code::Canceled, "unexpected EOF")
}

async fn open_with_whole_body(
    connection: &Connection,
    mut request: model::Request,
    body: Incoming,
) -> Result<Stream, Status> {
    request.body = match Limited::new(body, connection.front.body_bytes_max()).collect().await {
        Ok(body) => body.to_bytes(),
        Err(error) if error.is::<LengthLimitError>() => return Err(too_large_error()),
        Err(_) => return Err(torn_body_error()),
    };
    Ok(open(connection, &request).await)
}

/// Opens the call with the first JSON value of the body, and forwards the others as they arrive.
async fn open_bidirectional(
    connection: &Connection,
    mut request: model::Request,
    mut body: Incoming,
) -> Result<Stream, Status> {
    let mut values = JsonSplitter::new(connection.front.body_bytes_max());
    request.body = read_value(&mut body, &mut values).await?.unwrap_or_default();
    request.headers.push(Header::new(model::OPEN_BODY, ""));
    let mut stream = open(connection, &request).await;
    stream.spawn_reader(|sender| async move {
        while let Some(value) = read_value(&mut body, &mut values).await? {
            sender.send_message(value).await;
        }
        sender.close();
        Ok(())
    });
    Ok(stream)
}

/// `None` at the end of the body.
async fn read_value(
    body: &mut Incoming,
    values: &mut JsonSplitter,
) -> Result<Option<Bytes>, Status> {
    loop {
        if let Some(value) = values.take_value()? {
            return Ok(Some(value));
        }
        match body.frame().await {
            Some(Ok(frame)) => values.add(frame.data_ref().map_or(&[], |data| data)),
            Some(Err(_)) => return Err(torn_body_error()),
            None => return Ok(values.take_rest()),
        }
    }
}

/// Sends a request to the member.
pub(super) async fn open(connection: &Connection, request: &model::Request) -> Stream {
    let permit = match gateway_route(&request.target) {
        Some(_) => connection.front.shared.gateway_calls.clone().acquire_owned().await.ok(),
        None => None,
    };
    let user_agent = model::header(&request.headers, header::USER_AGENT.as_str());
    let head = CallHead {
        method: model::METHOD.into(),
        metadata: connection.client.metadata.clone(),
        client: connection.client.clone(),
        user_agent: user_agent.and_then(|text| text.try_into().ok()),
    };
    let mut stream = Stream::open(&connection.front, Box::new(head));
    stream.permit = permit;
    stream.call.send(Event::Message(request.encode_to_vec().into()));
    stream
}

pub(super) async fn receive_response(mut stream: Stream) -> Response<Body> {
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
    let mut first: VecDeque<Bytes> = std::iter::once(head.body).chain(all).collect();
    // A response that has already ended is sent with its length, unless it is a stream.
    let is_chunked = model::header(&head.headers, "Transfer-Encoding").is_some();
    let body = match stream.poll_next(&Context::from_waker(Waker::noop())) {
        Poll::Ready(Err(_)) if !is_chunked => {
            Body::from_bytes(first.make_contiguous().concat().into())
        }
        Poll::Ready(Ok(more)) => {
            first.extend(split_messages(&more));
            Body::chunks(first, stream)
        }
        _ => Body::chunks(first, stream),
    };
    let mut response = Response::new(body);
    let status = u16::try_from(head.status).ok().and_then(|it| StatusCode::from_u16(it).ok());
    *response.status_mut() = status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    // hyper chooses the framing, which depends on the HTTP version.
    for Header { name, value } in
        head.headers.into_iter().filter(|it| it.name != "Transfer-Encoding")
    {
        if let (Ok(name), Ok(value)) = (HeaderName::try_from(name), HeaderValue::try_from(value)) {
            response.headers_mut().append(name, value);
        }
    }
    response
}
