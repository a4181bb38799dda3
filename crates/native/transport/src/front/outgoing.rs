//! The buffer between a member and the response body of one stream.
//!
//! The member appends messages, and the connection takes everything at once whenever it can send.
//! The messages of one turn therefore share one HTTP/2 frame and one write.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};

use bytes::{Bytes, BytesMut};
use proto::Status;
use tokio::sync::Notify;

use crate::grpc;

/// A stream that has buffered this much is blocked until its client has read it.
const BUFFER_BYTES_MAX: usize = 512 * 1024;

#[derive(Default)]
pub(super) struct SendBuffer {
    state: Mutex<State>,
    unblocked: Notify,
}

#[derive(Default)]
struct State {
    /// Messages with gRPC's framing.
    buffer: BytesMut,
    end: Option<Result<(), Status>>,
    is_blocked: bool,
    reader: Option<Waker>,
}

pub(super) enum BufferItem {
    Messages { frames: Bytes, was_blocked: bool },
    End(Result<(), Status>),
}

impl SendBuffer {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether this message blocked the stream.
    pub(super) fn push(&self, message: &[u8]) -> bool {
        let mut state = self.state();
        grpc::put_frame(&mut state.buffer, message);
        if let Some(reader) = state.reader.take() {
            reader.wake();
        }
        let blocks = !state.is_blocked && state.buffer.len() > BUFFER_BYTES_MAX;
        state.is_blocked |= blocks;
        blocks
    }

    /// Ends the stream after the buffered messages. The first result counts.
    pub(super) fn end(&self, result: Result<(), Status>) {
        let mut state = self.state();
        state.end.get_or_insert(result);
        if let Some(reader) = state.reader.take() {
            reader.wake();
        }
    }

    pub(super) fn poll_take(&self, cx: &Context<'_>) -> Poll<BufferItem> {
        let mut state = self.state();
        if !state.buffer.is_empty() {
            let was_blocked = std::mem::take(&mut state.is_blocked);
            if was_blocked {
                self.unblocked.notify_one();
            }
            let frames = std::mem::take(&mut state.buffer).freeze();
            return Poll::Ready(BufferItem::Messages { frames, was_blocked });
        }
        if let Some(result) = state.end.clone() {
            return Poll::Ready(BufferItem::End(result));
        }
        state.reader = Some(cx.waker().clone());
        Poll::Pending
    }

    /// Resolves once the stream is not blocked.
    pub(super) async fn writable(&self) {
        while self.state().is_blocked {
            self.unblocked.notified().await;
        }
    }
}
