//! The failpoint before a watch response. As in etcd it delays only its own stream, whose watchers
//! then fall behind like those of a slow client.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use http::{Request, Response};
use hyper::body::{Frame, Incoming, SizeHint};
use tokio::time::Sleep;
use transport::front::{Body, Connection};

use super::{Point, is_enabled};

/// Answers a client's request, with the failpoint if failpoints are enabled.
pub(crate) async fn handle_client(
    connection: Arc<Connection>,
    request: Request<Incoming>,
) -> Response<DelayedBody> {
    let is_watch = is_enabled() && request.uri().path() == proto::method::watch::WATCH;
    crate::process_metrics::handle(connection, request).await.map(|body| DelayedBody {
        body,
        is_watch,
        waiting: None,
    })
}

pub(crate) struct DelayedBody {
    body: Body,
    is_watch: bool,
    waiting: Option<(Pin<Box<Sleep>>, Frame<Bytes>)>,
}

impl hyper::body::Body for DelayedBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        loop {
            if let Some((sleep, _)) = &mut self.waiting {
                ready!(sleep.as_mut().poll(cx));
                return Poll::Ready(self.waiting.take().map(|(_, frame)| Ok(frame)));
            }
            let Some(Ok(frame)) = ready!(Pin::new(&mut self.body).poll_frame(cx)) else {
                return Poll::Ready(None);
            };
            let point =
                (self.is_watch && frame.is_data()).then_some(Point::BeforeSendWatchResponse);
            match point.and_then(Point::trigger_without_sleep) {
                Some(delay) => self.waiting = Some((Box::pin(tokio::time::sleep(delay)), frame)),
                None => return Poll::Ready(Some(Ok(frame))),
            }
        }
    }

    fn is_end_stream(&self) -> bool {
        self.waiting.is_none() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
