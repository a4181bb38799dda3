//! One gRPC call on an HTTP/2 stream: its messages, and its status as grpc-go derives it.

use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use etcdctl::{CallError, LocalFuture, Stream};
use golang::quote::quote;
use h2::client::ResponseFuture;
use h2::{Reason, RecvStream, SendStream};
use http::{StatusCode, header, response};
use proto::{Code, Status};
use transport::grpc::{self, FrameDecoder};

use super::Shared;

/// clientv3's default limit. The client checks `--max-recv-bytes` itself.
const MESSAGE_BYTES_MAX: usize = i32::MAX as usize;

/// An open call. Dropping it resets the stream, which cancels the call at the server.
pub(super) struct Call {
    shared: Rc<Shared>,
    requests: RefCell<SendStream<Bytes>>,
    response: RefCell<Response>,
    frames: RefCell<FrameDecoder>,
}

enum Response {
    Head(ResponseFuture),
    Body(RecvStream),
    Ended(Result<(), CallError>),
}

impl Call {
    pub(super) fn new(
        shared: Rc<Shared>,
        requests: SendStream<Bytes>,
        head: ResponseFuture,
    ) -> Call {
        shared.open_calls.set(shared.open_calls.get() + 1);
        shared.call_opened.notify_one();
        let response = Response::Head(head);
        let frames = FrameDecoder::new(MESSAGE_BYTES_MAX);
        Call { shared, requests: requests.into(), response: response.into(), frames: frames.into() }
    }

    /// Sends the only request and waits for the only response.
    pub(super) async fn unary(self, request: &[u8]) -> Result<Bytes, CallError> {
        self.write(grpc::encode_frame(request), true);
        let violation =
            |text| status_error(Code::Internal, format!("cardinality violation: {text}"));
        let response = self.next().await?;
        let response = response.ok_or_else(|| {
            violation("received no response message from non-server-streaming RPC")
        })?;
        match self.next().await? {
            None => Ok(response),
            Some(_) => Err(violation(
                "expected <EOF> for non server-streaming RPCs, but received another message",
            )),
        }
    }

    /// A failure also ends the response, which reports it.
    fn write(&self, bytes: Bytes, is_last: bool) {
        let _ = self.requests.borrow_mut().send_data(bytes, is_last);
    }

    fn poll_next(&self, context: &mut Context<'_>) -> Poll<Result<Option<Bytes>, CallError>> {
        let mut response = self.response.borrow_mut();
        let mut frames = self.frames.borrow_mut();
        loop {
            if let Some(message) = frames.take_message().map_err(CallError::Status)? {
                return Poll::Ready(Ok(Some(message)));
            }
            *response = match &mut *response {
                Response::Ended(Ok(())) if frames.has_partial_message() => {
                    Response::Ended(Err(status_error(Code::Internal, "unexpected EOF".into())))
                }
                Response::Ended(result) => return Poll::Ready(result.clone().map(|()| None)),
                Response::Head(head) => match ready!(Pin::new(head).poll(context)) {
                    Ok(head) => {
                        let (head, body) = head.into_parts();
                        outcome_of_head(&head).map_or(Response::Body(body), Response::Ended)
                    }
                    Err(error) => Response::Ended(Err(self.convert_error(&error))),
                },
                Response::Body(body) => match ready!(body.poll_data(context)) {
                    Some(Ok(piece)) => {
                        let _ = body.flow_control().release_capacity(piece.len());
                        frames.add(&piece);
                        continue;
                    }
                    Some(Err(error)) => Response::Ended(Err(self.convert_error(&error))),
                    None => Response::Ended(match ready!(body.poll_trailers(context)) {
                        Ok(trailers) => outcome_of_trailers(trailers.as_ref()),
                        Err(error) => Err(self.convert_error(&error)),
                    }),
                },
            };
        }
    }

    fn convert_error(&self, error: &h2::Error) -> CallError {
        let (code, name) = match error.reason() {
            // h2 gives this error only to the streams after the last one that the server accepted.
            Some(_) if error.is_go_away() && error.is_remote() => return CallError::Refused,
            Some(Reason::REFUSED_STREAM) => return CallError::Refused,
            Some(reason) if error.is_reset() => match reason {
                Reason::CANCEL => (Code::Canceled, reason),
                Reason::ENHANCE_YOUR_CALM | Reason::FLOW_CONTROL_ERROR => {
                    (Code::ResourceExhausted, reason)
                }
                Reason::INADEQUATE_SECURITY => (Code::PermissionDenied, reason),
                _ => (Code::Internal, reason),
            },
            _ => return self.shared.connection_lost_error(),
        };
        status_error(code, format!("stream terminated by RST_STREAM with error code: {name:?}"))
    }
}

fn status_error(code: Code, message: String) -> CallError {
    CallError::Status(Status::new(code, message))
}

/// The outcome of a call that ends with its headers, or whose server does not speak gRPC.
fn outcome_of_head(head: &response::Parts) -> Option<Result<(), CallError>> {
    if let Some(outcome) = grpc::parse_status(&head.headers) {
        return Some(outcome.map_err(CallError::Status));
    }
    let content_type = head.headers.get(header::CONTENT_TYPE).map(|it| it.as_bytes());
    let mismatch = match content_type {
        Some(it) if it.starts_with(b"application/grpc") => return None,
        Some(it) => format!("transport: received unexpected content-type {}", quote(it)),
        None => "malformed header: missing HTTP content-type".to_string(),
    };
    let code = match head.status.as_u16() {
        400 => Code::Internal,
        401 => Code::Unauthenticated,
        403 => Code::PermissionDenied,
        404 => Code::Unimplemented,
        429 | 502..=504 => Code::Unavailable,
        _ => Code::Unknown,
    };
    if head.status == StatusCode::OK {
        return Some(Err(status_error(code, mismatch)));
    }
    let number = head.status.as_u16();
    let reason = head.status.canonical_reason();
    let text = format!(
        "unexpected HTTP status code received from server: {number} ({}); {mismatch}",
        reason.unwrap_or_default()
    );
    Some(Err(status_error(code, text)))
}

fn outcome_of_trailers(trailers: Option<&http::HeaderMap>) -> Result<(), CallError> {
    let missing = "server closed the stream without sending trailers";
    let outcome = trailers.and_then(grpc::parse_status);
    outcome.unwrap_or_else(|| Err(Status::new(Code::Internal, missing))).map_err(CallError::Status)
}

impl Stream for Call {
    fn send(&self, message: Bytes) {
        self.write(grpc::encode_frame(&message), false);
    }

    fn close_send(&self) {
        self.write(Bytes::new(), true);
    }

    fn next(&self) -> LocalFuture<'_, Result<Option<Bytes>, CallError>> {
        Box::pin(poll_fn(|context| self.poll_next(context)))
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        self.shared.open_calls.set(self.shared.open_calls.get() - 1);
    }
}
