//! Response bodies: a whole one, or a stream that the member feeds.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::{Bytes, BytesMut};
use http::{HeaderMap, HeaderValue, Response, StatusCode, header};
use hyper::body::{Frame, SizeHint};
use proto::Status;
use tokio::task::AbortHandle;

use super::CancelOnDrop;
use super::calls::Event;
use super::outgoing::{BufferItem, SendBuffer};
use crate::grpc::{self, FrameDecoder};

/// The body of any response of the front end. The default is empty.
#[derive(Default)]
pub struct Body {
    /// Sent first.
    data: Option<Bytes>,
    rest: BodyTail,
}

#[derive(Default)]
enum BodyTail {
    #[default]
    Nothing,
    /// The trailers of a successful unary call.
    Ok,
    Grpc(Stream),
    /// The messages are the chunks of an HTTP response.
    Chunks(Stream),
}

/// An open stream of the member. Dropping it cancels the call.
pub(super) struct Stream {
    pub(super) call: CancelOnDrop,
    pub(super) outgoing: Arc<SendBuffer>,
    /// The task that reads the client's messages.
    pub(super) reader: Option<AbortHandle>,
}

impl Stream {
    /// The next messages with gRPC's framing, or how the stream ended.
    pub(super) fn poll_next(
        &mut self,
        cx: &Context<'_>,
    ) -> Poll<Result<Bytes, Result<(), Status>>> {
        Poll::Ready(match ready!(self.outgoing.poll_take(cx)) {
            BufferItem::Messages { frames, was_blocked } => {
                if was_blocked {
                    self.call.send(Event::Drained);
                }
                Ok(frames)
            }
            BufferItem::End(result) => Err(result),
        })
    }
}

impl Drop for Stream {
    fn drop(&mut self) {
        if let Some(reader) = &self.reader {
            reader.abort();
        }
    }
}

/// Splits what [`Stream::poll_next`] returned into its messages.
pub(super) fn split_messages(frames: &[u8]) -> impl Iterator<Item = Bytes> + use<> {
    let mut all = FrameDecoder::new(usize::MAX);
    all.add(frames);
    std::iter::from_fn(move || all.take_message().ok().flatten())
}

impl Body {
    pub fn from_bytes(data: Bytes) -> Body {
        Body { data: Some(data).filter(|data| !data.is_empty()), rest: BodyTail::Nothing }
    }

    /// A plain-text response, like Go's `http.Error`.
    pub fn text_response(status: StatusCode, text: &str) -> Response<Body> {
        let mut response = Response::new(Body::from_bytes(format!("{text}\n").into()));
        *response.status_mut() = status;
        let content_type = HeaderValue::from_static("text/plain; charset=utf-8");
        response.headers_mut().insert(header::CONTENT_TYPE, content_type);
        response
    }

    pub(super) fn unary(frame: Bytes) -> Body {
        Body { data: Some(frame), rest: BodyTail::Ok }
    }

    pub(super) fn grpc(stream: Stream) -> Body {
        Body { data: None, rest: BodyTail::Grpc(stream) }
    }

    pub(super) fn chunks(first: Bytes, stream: Stream) -> Body {
        Body { data: Some(first).filter(|data| !data.is_empty()), rest: BodyTail::Chunks(stream) }
    }
}

fn trailers(result: Result<(), &Status>) -> Frame<Bytes> {
    let mut headers = HeaderMap::new();
    grpc::put_status(&mut headers, result);
    Frame::trailers(headers)
}

impl hyper::body::Body for Body {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        let data = |bytes| Poll::Ready(Some(Ok(Frame::data(bytes))));
        if let Some(bytes) = self.data.take() {
            return data(bytes);
        }
        let last = match &mut self.rest {
            BodyTail::Nothing => None,
            BodyTail::Ok => Some(trailers(Ok(()))),
            BodyTail::Grpc(stream) => match ready!(stream.poll_next(cx)) {
                Ok(frames) => return data(frames),
                Err(result) => Some(trailers(result.as_ref().copied())),
            },
            BodyTail::Chunks(stream) => match ready!(stream.poll_next(cx)) {
                Ok(frames) => {
                    return data(split_messages(&frames).flatten().collect::<BytesMut>().into());
                }
                Err(_) => None,
            },
        };
        self.rest = BodyTail::Nothing;
        Poll::Ready(last.map(Ok))
    }

    fn is_end_stream(&self) -> bool {
        self.data.is_none() && matches!(self.rest, BodyTail::Nothing)
    }

    fn size_hint(&self) -> SizeHint {
        match self.rest {
            BodyTail::Nothing => {
                SizeHint::with_exact(self.data.as_ref().map_or(0, Bytes::len) as u64)
            }
            _ => SizeHint::default(),
        }
    }
}
