//! Response bodies: a whole one, or a stream that the member feeds.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use http::{HeaderMap, HeaderValue, Response, StatusCode, header};
use hyper::body::{Frame, SizeHint};
use proto::Status;

use super::stream::{Stream, split_messages};
use crate::grpc;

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
    /// The messages are the chunks of an HTTP response. Clients such as etcd3gw parse each chunk as
    /// one JSON value, so those that arrive together wait here and are never joined.
    Chunks(VecDeque<Bytes>, Stream),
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

    pub(super) fn chunks(first: VecDeque<Bytes>, stream: Stream) -> Body {
        Body { data: None, rest: BodyTail::Chunks(first, stream) }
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
            BodyTail::Chunks(waiting, stream) => loop {
                match waiting.pop_front() {
                    Some(chunk) if chunk.is_empty() => {}
                    Some(chunk) => return data(chunk),
                    None => match ready!(stream.poll_next(cx)) {
                        Ok(frames) => waiting.extend(split_messages(&frames)),
                        Err(_) => break None,
                    },
                }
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
