//! The gateway over a WebSocket, as etcd serves it with `grpc-websocket-proxy`.
//!
//! The client's messages form the body of a POST request, and each line of the response becomes a
//! text message. When the response ends, the connection closes without a close frame.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use http::request::Parts;
use http::{HeaderMap, HeaderName, HeaderValue, Method, Response, StatusCode, header};
use hyper::upgrade::{OnUpgrade, Upgraded};
use hyper_util::rt::TokioIo;
use prost::Message as _;
use proto::http::{self as model, Header};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tungstenite::protocol::{Role, WebSocketConfig};
use tungstenite::{Message, WebSocket};

use super::calls::Event;
use super::http::{convert_request, open, receive_response};
use super::json_values::JsonSplitter;
use super::stream::split_messages;
use super::{Body, Connection, SocketState};

const READ_BYTES: usize = 4096;

/// The items of a header that holds a list.
fn list_items(
    headers: &HeaderMap,
    name: HeaderName,
    separator: char,
) -> impl Iterator<Item = &str> {
    let values = headers.get_all(name).into_iter().filter_map(|value| value.to_str().ok());
    values.flat_map(move |value| value.split(separator)).map(str::trim)
}

fn has_token(headers: &HeaderMap, name: HeaderName, token: &str) -> bool {
    list_items(headers, name, ',').any(|item| item.eq_ignore_ascii_case(token))
}

pub(super) fn is_upgrade(headers: &HeaderMap) -> bool {
    has_token(headers, header::CONNECTION, "upgrade")
        && has_token(headers, header::UPGRADE, "websocket")
}

/// Answers the handshake, and leaves the session to the future that serves the socket.
pub(super) async fn upgrade(connection: &Arc<Connection>, mut parts: Parts) -> Response<Body> {
    // The member checks the host and the client's certificate, and whether the gateway is enabled.
    let mut check = convert_request(&parts);
    check.headers.push(Header::new(model::WEBSOCKET, ""));
    let answer = receive_response(open(connection, &check).await).await;
    if answer.status() != StatusCode::SWITCHING_PROTOCOLS {
        return answer;
    }
    // An unknown route is upgraded too, and gets its error without having sent a message.
    let has_route = answer.headers().contains_key(header::ALLOW);
    if parts.method != Method::GET {
        return refuse(StatusCode::METHOD_NOT_ALLOWED);
    }
    let key = parts
        .headers
        .get(header::SEC_WEBSOCKET_KEY)
        .filter(|_| has_token(&parts.headers, header::SEC_WEBSOCKET_VERSION, "13"));
    let accept = key
        .and_then(|key| tungstenite::handshake::derive_accept_key(key.as_bytes()).try_into().ok());
    let upgraded = parts.extensions.remove::<OnUpgrade>();
    let state = parts.extensions.get::<Arc<SocketState>>();
    let (Some(accept), Some(upgraded), Some(state)) = (accept, upgraded, state) else {
        return refuse(StatusCode::BAD_REQUEST);
    };
    *state.websocket() =
        Some(Box::pin(serve(connection.clone(), build_request(&parts), has_route, upgraded)));
    let mut response = Response::new(Body::default());
    *response.status_mut() = StatusCode::SWITCHING_PROTOCOLS;
    let headers = response.headers_mut();
    headers.insert(header::UPGRADE, HeaderValue::from_static("websocket"));
    headers.insert(header::CONNECTION, HeaderValue::from_static("Upgrade"));
    headers.insert(header::SEC_WEBSOCKET_ACCEPT, accept);
    if has_token(&parts.headers, header::SEC_WEBSOCKET_PROTOCOL, "Bearer") {
        headers.insert(header::SEC_WEBSOCKET_PROTOCOL, HeaderValue::from_static("Bearer"));
    }
    response
}

fn refuse(status: StatusCode) -> Response<Body> {
    let mut response = Body::text_response(status, status.canonical_reason().unwrap_or_default());
    response.headers_mut().insert(header::SEC_WEBSOCKET_VERSION, HeaderValue::from_static("13"));
    response
}

/// A browser cannot set a WebSocket's headers, so the token comes in a cookie or as a subprotocol.
fn build_request(parts: &Parts) -> model::Request {
    let mut request = convert_request(parts);
    request.method = "POST".into();
    request.headers.retain(|it| ["host", "origin", "user-agent"].contains(&it.name.as_str()));
    request.headers.push(Header::new(model::OPEN_BODY, ""));
    let cookie =
        list_items(&parts.headers, header::COOKIE, ';').find_map(|it| it.strip_prefix("token="));
    let protocols = list_items(&parts.headers, header::SEC_WEBSOCKET_PROTOCOL, ',');
    let token = cookie.or(protocols.skip_while(|it| *it != "Bearer").nth(1));
    request.headers.extend(token.map(|it| Header::new("Authorization", format!("Bearer {it}"))));
    request
}

/// Runs the call until either side ends it.
async fn serve(
    connection: Arc<Connection>,
    mut request: model::Request,
    has_route: bool,
    upgraded: OnUpgrade,
) -> Option<()> {
    let mut session = Session::new(upgraded.await.ok()?, connection.front.body_bytes_max());
    if has_route {
        request.body = session.read_value().await?;
    }
    let mut stream = open(&connection, &request).await;
    let mut has_head = false;
    loop {
        tokio::select! {
            // Responses come first, so a client that does not read them cannot send more requests.
            biased;
            frames = poll_fn(|cx| stream.poll_next(cx)) => {
                let Ok(frames) = frames else { return session.socket.shutdown().await.ok() };
                for mut chunk in split_messages(&frames) {
                    if !std::mem::replace(&mut has_head, true) {
                        chunk = model::Response::decode(chunk).ok()?.body;
                    }
                    for line in String::from_utf8_lossy(&chunk).lines() {
                        session.protocol.send(Message::text(line)).ok()?;
                    }
                }
                session.flush().await?;
            }
            value = session.read_value() => stream.call.send(Event::Message(value?)),
        }
    }
}

/// A WebSocket. Its methods return `None` once it has closed, and lose nothing if they are cancelled.
struct Session {
    socket: TokioIo<Upgraded>,
    protocol: WebSocket<Buffers>,
    values: JsonSplitter,
}

impl Session {
    fn new(socket: Upgraded, bytes_max: usize) -> Session {
        let config = WebSocketConfig::default()
            .read_buffer_size(READ_BYTES)
            .max_message_size(Some(bytes_max))
            .max_frame_size(Some(bytes_max));
        Session {
            socket: TokioIo::new(socket),
            protocol: WebSocket::from_raw_socket(Buffers::default(), Role::Server, Some(config)),
            values: JsonSplitter::new(bytes_max),
        }
    }

    async fn read_value(&mut self) -> Option<Bytes> {
        loop {
            tokio::task::coop::consume_budget().await;
            if let Some(value) = self.values.take_value().ok()? {
                return Some(value);
            }
            match self.protocol.read() {
                Ok(message @ (Message::Text(_) | Message::Binary(_))) => {
                    self.values.add(&message.into_data());
                    self.values.add(b"\n");
                }
                // The next read queues the answer to a ping or a close frame.
                Ok(_) => {}
                Err(error) => {
                    self.flush().await?;
                    // The only I/O error of the buffers is that they are empty.
                    let tungstenite::Error::Io(_) = error else { return None };
                    let mut piece = [0; READ_BYTES];
                    let length = self.socket.read(&mut piece).await.ok().filter(|it| *it > 0)?;
                    self.protocol.get_mut().received.extend(&piece[..length]);
                }
            }
        }
    }

    async fn flush(&mut self) -> Option<()> {
        self.socket.write_all_buf(&mut self.protocol.get_mut().unsent).await.ok()?;
        self.socket.flush().await.ok()
    }
}

/// Stands in for the socket, because tungstenite's I/O is synchronous.
#[derive(Default)]
struct Buffers {
    received: VecDeque<u8>,
    unsent: VecDeque<u8>,
}

impl io::Read for Buffers {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.received.is_empty() {
            Err(io::ErrorKind::WouldBlock.into())
        } else {
            self.received.read(buffer)
        }
    }
}

impl io::Write for Buffers {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.unsent.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use member::Input;

    use super::super::{Calls, Client, FrontEnd, Limits};
    use super::*;

    #[tokio::test]
    async fn a_session_and_the_handler_live_exactly_as_long_as_the_serving_future() {
        let (front, mut requests) = FrontEnd::new(Limits::default());
        let (mut client, socket) = tokio::io::duplex(READ_BYTES);
        let connection = Arc::new(front.connection(Client::default()));
        let handler = Arc::downgrade(&connection);
        let handle = move |request| Arc::clone(&*connection).handle(request);
        let served = tokio::spawn(async move { front.serve_with(Box::new(socket), handle).await });
        let head = "GET /v3/watch HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\
                    Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: a\r\n\r\n";
        client.write_all(head.as_bytes()).await.unwrap();

        // The first call is the handshake's check, and the second is the session's.
        let mut calls = Calls::default();
        let mut opened = 0;
        while opened < 2 {
            if let Some(Input::Open { call, .. }) = calls.accept(requests.recv().await.unwrap()) {
                let head = model::Response { status: 101, ..Default::default() };
                assert!(calls.send_message(call, &head.encode_to_vec()).is_none());
                opened += 1;
            }
        }
        assert!(handler.upgrade().is_some());
        served.abort();
        client.read_to_end(&mut Vec::new()).await.unwrap();
        assert!(handler.upgrade().is_none());
    }
}
