//! One HTTP/2 connection to a member, and the calls and streams on it.

use std::future::poll_fn;

use bytes::Bytes;
use h2::client::{ResponseFuture, SendRequest};
use h2::{RecvStream, SendStream};
use http::{HeaderMap, Method, Request, Version};
use prost::Message;
use proto::{Code, Metadata, Status};
use transport::grpc::{FrameDecoder, encode_frame, parse_status};
use transport::socket::{self, Address, Socket};

/// The flow control windows of a stream and of the connection. HTTP/2's default of 64 KiB would
/// make a thousand watchers wait for each other.
const STREAM_WINDOW: u32 = 4 << 20;
const CONNECTION_WINDOW: u32 = 16 << 20;
/// Calls that one connection may have open; h2 itself begins with 100.
const OPEN_CALLS_MAX: usize = 100_000;

/// A connection. Clones share it, and calls on it run side by side.
#[derive(Clone)]
pub struct Connection {
    requests: SendRequest<Bytes>,
    authority: String,
    headers: Vec<(String, String)>,
}

impl Connection {
    /// Connects to `host:port` without TLS. Must be called inside a tokio runtime, which then also
    /// drives the connection.
    ///
    /// # Errors
    /// Unavailable, with the system's text.
    pub async fn open(address: &str) -> Result<Connection, Status> {
        let socket = socket::dial(&Address::from_url(address)).await.map_err(unavailable_error)?;
        Connection::from_socket(socket, address).await
    }

    /// Like [`Connection::open`], on a socket that is already connected, for example with TLS.
    ///
    /// # Errors
    /// Unavailable, with the system's text.
    pub async fn from_socket(socket: Socket, address: &str) -> Result<Connection, Status> {
        let (requests, driver) = h2::client::Builder::new()
            .initial_window_size(STREAM_WINDOW)
            .initial_connection_window_size(CONNECTION_WINDOW)
            .initial_max_send_streams(OPEN_CALLS_MAX)
            .max_send_buffer_size(CONNECTION_WINDOW as usize)
            .handshake(socket)
            .await
            .map_err(unavailable_error)?;
        // Connection errors are reported by each call.
        tokio::spawn(async move { drop(driver.await) });
        Ok(Connection { requests, authority: address.to_owned(), headers: Vec::new() })
    }

    /// The same connection, with one more header in every call.
    pub fn with_header(&self, name: &str, value: &str) -> Connection {
        let mut connection = self.clone();
        connection.headers.push((name.into(), value.into()));
        connection
    }

    /// One unary call: encoded message in, encoded message out.
    ///
    /// # Errors
    /// The status that the server gave, or Unavailable when the connection broke.
    pub async fn call(
        &self,
        method: &str,
        metadata: &Metadata,
        request: &[u8],
    ) -> Result<Bytes, Status> {
        let (mut sender, mut receiver) = self.open_stream(method, metadata).await?;
        sender.send_last(request)?;
        let answer = receiver.next().await?;
        let answer = answer.ok_or_else(|| Status::new(Code::Internal, "grpc: no message"))?;
        match receiver.next().await? {
            None => Ok(answer),
            Some(_) => Err(Status::new(Code::Internal, "grpc: more than one message")),
        }
    }

    /// Like [`Connection::call`], with typed messages.
    ///
    /// # Errors
    /// As [`Connection::call`]; Internal when the response cannot be decoded.
    pub async fn unary<A: Message, B: Message + Default>(
        &self,
        method: &str,
        metadata: &Metadata,
        request: &A,
    ) -> Result<B, Status> {
        let answer = self.call(method, metadata, &request.encode_to_vec()).await?;
        B::decode(answer).map_err(|error| Status::new(Code::Internal, error.to_string()))
    }

    /// Opens a stream; the server may answer before anything is sent.
    ///
    /// # Errors
    /// Unavailable when the connection is broken.
    pub async fn open_stream(
        &self,
        method: &str,
        metadata: &Metadata,
    ) -> Result<(Sender, Receiver), Status> {
        let mut requests = self.requests.clone().ready().await.map_err(unavailable_error)?;
        let head = self.request_head(method, metadata)?;
        let (response, body) = requests.send_request(head, false).map_err(unavailable_error)?;
        let receiver =
            Receiver { state: State::Head(response), frames: FrameDecoder::new(usize::MAX) };
        Ok((Sender { body }, receiver))
    }

    fn request_head(&self, method: &str, metadata: &Metadata) -> Result<Request<()>, Status> {
        let mut head = Request::builder()
            .method(Method::POST)
            .version(Version::HTTP_2)
            .uri(format!("http://{}{method}", self.authority))
            .header("content-type", "application/grpc")
            .header("te", "trailers");
        for (name, value) in &self.headers {
            head = head.header(name, value);
        }
        if let Some(token) = &metadata.token {
            head = head.header("token", token);
        }
        if metadata.require_leader {
            head = head.header("hasleader", "true");
        }
        head.body(()).map_err(|error| Status::new(Code::Internal, error.to_string()))
    }
}

/// The client's half of a stream. Dropping it leaves the stream as it is.
pub struct Sender {
    body: SendStream<Bytes>,
}

impl Sender {
    /// Sends a message without waiting. Data that cannot be sent yet is buffered.
    ///
    /// # Errors
    /// Unavailable when the stream has ended.
    pub fn send(&mut self, message: &[u8]) -> Result<(), Status> {
        self.body.send_data(encode_frame(message), false).map_err(unavailable_error)
    }

    /// Sends bytes without gRPC's framing, to test a server with malformed input.
    ///
    /// # Errors
    /// As [`Sender::send`].
    pub fn send_raw(&mut self, bytes: &[u8]) -> Result<(), Status> {
        self.body.send_data(Bytes::copy_from_slice(bytes), false).map_err(unavailable_error)
    }

    /// Sends a final message and half-closes the stream.
    ///
    /// # Errors
    /// As [`Sender::send`].
    pub fn send_last(&mut self, message: &[u8]) -> Result<(), Status> {
        self.body.send_data(encode_frame(message), true).map_err(unavailable_error)
    }

    /// Half-closes the stream.
    ///
    /// # Errors
    /// As [`Sender::send`].
    pub fn close(&mut self) -> Result<(), Status> {
        self.body.send_data(Bytes::new(), true).map_err(unavailable_error)
    }

    /// Resets the stream, which cancels the server's context.
    pub fn cancel(&mut self) {
        self.body.send_reset(h2::Reason::CANCEL);
    }
}

enum State {
    Head(ResponseFuture),
    Body(RecvStream),
    Ended,
}

/// The server's half of a stream.
pub struct Receiver {
    state: State,
    frames: FrameDecoder,
}

impl Receiver {
    /// The next message, or `None` once the stream has ended with OK.
    ///
    /// # Errors
    /// The status that ended the stream.
    pub async fn next(&mut self) -> Result<Option<Bytes>, Status> {
        loop {
            if let Some(message) = self.frames.take_message()? {
                return Ok(Some(message));
            }
            match &mut self.state {
                State::Ended => return Ok(None),
                State::Head(response) => {
                    let response = response.await.map_err(unavailable_error)?;
                    if let Some(status) = parse_status(response.headers()) {
                        self.state = State::Ended;
                        return status.map(|()| None);
                    }
                    if !response.status().is_success() {
                        let text = format!("unexpected HTTP status {}", response.status());
                        return Err(Status::new(Code::Unknown, text));
                    }
                    self.state = State::Body(response.into_body());
                }
                State::Body(body) => match body.data().await {
                    Some(piece) => {
                        let piece = piece.map_err(unavailable_error)?;
                        // Release flow control capacity, or the server would stop after one window.
                        body.flow_control()
                            .release_capacity(piece.len())
                            .map_err(unavailable_error)?;
                        self.frames.add(&piece);
                    }
                    None => {
                        let trailers = poll_fn(|context| body.poll_trailers(context)).await;
                        self.state = State::Ended;
                        return finish_stream(
                            trailers.map_err(unavailable_error)?,
                            self.frames.has_partial_message(),
                        );
                    }
                },
            }
        }
    }
}

fn finish_stream(trailers: Option<HeaderMap>, is_torn: bool) -> Result<Option<Bytes>, Status> {
    match trailers.as_ref().and_then(parse_status) {
        Some(Err(status)) => Err(status),
        Some(Ok(())) if !is_torn => Ok(None),
        _ => Err(Status::new(Code::Internal, "grpc: the answer ended early")),
    }
}

fn unavailable_error(error: impl std::fmt::Display) -> Status {
    Status::new(Code::Unavailable, error.to_string())
}
