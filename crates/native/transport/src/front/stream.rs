//! An open stream of the member: a gRPC stream or any HTTP call.

use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use member::CallId;
use proto::Status;
use tokio::sync::OwnedSemaphorePermit;
use tokio::task::AbortHandle;

use super::calls::{CallHead, Event};
use super::outgoing::{BufferItem, SendBuffer};
use super::{CancelOnDrop, FrontEnd};
use crate::grpc::FrameDecoder;

/// The member's messages. Dropping this cancels the call.
pub(super) struct Stream {
    pub(super) call: CancelOnDrop,
    outgoing: Arc<SendBuffer>,
    /// The task that reads the client's messages.
    reader: Option<AbortHandle>,
    /// A gateway call's share of `--max-concurrent-streams`.
    pub(super) permit: Option<OwnedSemaphorePermit>,
}

/// Passes the client's messages to the member.
#[derive(Clone)]
pub(super) struct StreamSender {
    front: FrontEnd,
    call: CallId,
    outgoing: Arc<SendBuffer>,
}

impl StreamSender {
    /// Waits while the client does not read the responses.
    pub(super) async fn send_message(&self, message: Bytes) {
        self.outgoing.writable().await;
        tokio::task::coop::consume_budget().await;
        self.front.send(self.call, Event::Message(message));
    }

    pub(super) fn close(&self) {
        self.front.send(self.call, Event::CloseSend);
    }
}

impl Stream {
    pub(super) fn open(front: &FrontEnd, head: Box<CallHead>) -> Stream {
        let call = CancelOnDrop::new(front);
        let outgoing = Arc::new(SendBuffer::default());
        call.send(Event::Open(head, outgoing.clone()));
        Stream { call, outgoing, reader: None, permit: None }
    }

    /// Starts the task that reads the client's messages. Its error ends the stream.
    pub(super) fn spawn_reader<F>(&mut self, read: impl FnOnce(StreamSender) -> F)
    where
        F: Future<Output = Result<(), Status>> + Send + 'static,
    {
        let sender = StreamSender {
            front: self.call.front.clone(),
            call: self.call.call,
            outgoing: self.outgoing.clone(),
        };
        let reading = read(sender.clone());
        let task = tokio::spawn(async move {
            if let Err(status) = reading.await {
                sender.outgoing.end(Err(status));
                sender.front.send(sender.call, Event::Cancel);
            }
        });
        self.reader = Some(task.abort_handle());
    }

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
