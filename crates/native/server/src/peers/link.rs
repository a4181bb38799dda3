//! One connection between two members, after its handshake.
//!
//! Both sides send frames: the length of the message in four big-endian bytes, its CRC-32C in four
//! more, then the message as `Output::Peer` has it. The checksum catches a proxy that drops bytes. A
//! frame whose length is [`KEEP_ALIVE`] has no message. Each side sends one every second while it is
//! idle, and closes the connection after five seconds of silence, as rafthttp does.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::{Buf as _, BufMut as _, Bytes, BytesMut};
use member::Input;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::sync::Notify;
use transport::socket::Socket;

use super::{ConnectionChange, LocalMember};
use crate::driver::Event;

const HEADER_BYTES: usize = 8;
const KEEP_ALIVE: u32 = u32::MAX;
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
const SILENT_INTERVALS_MAX: u32 = 5;
const READ_BYTES: usize = 64 * 1024;
/// Messages are dropped while this much is waiting for a slow peer.
const QUEUE_BYTES_MAX: usize = 64 << 20;

/// The frames that wait to be written.
#[derive(Default)]
pub(super) struct Queue {
    state: Mutex<State>,
    filled: Notify,
}

#[derive(Default)]
struct State {
    frames: BytesMut,
    is_writing: bool,
    is_closed: bool,
}

impl Queue {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn push(&self, message: &[u8]) {
        let mut state = self.state();
        if !state.is_closed && state.frames.len() < QUEUE_BYTES_MAX {
            put_frame(&mut state.frames, message);
            self.filled.notify_one();
        }
    }

    #[cfg(test)]
    pub(super) fn take_messages(&self) -> Vec<Bytes> {
        std::iter::from_fn(|| take_message(&mut self.state().frames).ok()?).collect()
    }

    pub(super) fn is_closed(&self) -> bool {
        self.state().is_closed
    }

    pub(super) fn is_idle(&self) -> bool {
        let state = self.state();
        state.is_closed || (state.frames.is_empty() && !state.is_writing)
    }
}

/// Reports the end of a connection, also when its task is aborted.
struct CloseGuard<'l>(&'l LocalMember, u64, Arc<Queue>);

impl Drop for CloseGuard<'_> {
    fn drop(&mut self) {
        let CloseGuard(local, peer, queue) = self;
        *queue.state() = State { is_closed: true, ..State::default() };
        local.report_change(*peer, ConnectionChange::Closed(queue.clone()));
    }
}

/// Exchanges messages until the connection fails. `opened` announces its queue to the driver.
pub(super) async fn run(
    local: &LocalMember,
    peer: u64,
    socket: Socket,
    opened: fn(Arc<Queue>) -> ConnectionChange,
) {
    let open = CloseGuard(local, peer, Arc::default());
    local.report_change(peer, opened(open.2.clone()));
    let (reader, writer) = tokio::io::split(socket);
    tokio::select! {
        biased;
        _ = write_loop(writer, &open.2) => {}
        _ = read_loop(reader, |bytes| local.events.send(Event::Input(Input::Peer { from: peer, bytes }))) => {}
    }
}

async fn write_loop(mut writer: impl AsyncWrite + Unpin, queue: &Queue) -> std::io::Result<()> {
    let mut keep_alive = tokio::time::interval(KEEP_ALIVE_INTERVAL);
    keep_alive.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            biased;
            () = queue.filled.notified() => {}
            _ = keep_alive.tick() => queue.state().frames.put_u64(u64::from(KEEP_ALIVE) << 32),
        }
        let frames = {
            let mut state = queue.state();
            state.is_writing = true;
            std::mem::take(&mut state.frames)
        };
        writer.write_all(&frames).await?;
        writer.flush().await?;
        queue.state().is_writing = false;
    }
}

/// Returns at the end of the stream, after a corrupt frame, or when the peer has gone silent.
async fn read_loop(mut reader: impl AsyncRead + Unpin, deliver: impl Fn(Bytes)) -> Option<()> {
    let mut buffer = BytesMut::new();
    let mut silent_intervals = 0;
    let mut intervals = tokio::time::interval(KEEP_ALIVE_INTERVAL);
    intervals.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    while silent_intervals <= SILENT_INTERVALS_MAX {
        buffer.reserve(READ_BYTES);
        tokio::select! {
            biased;
            read = reader.read_buf(&mut buffer) => {
                read.ok().filter(|bytes| *bytes > 0)?;
                silent_intervals = 0;
                while let Some(message) = take_message(&mut buffer).ok()? {
                    deliver(message);
                }
                // Release the memory of a snapshot.
                if buffer.is_empty() && buffer.try_reclaim(QUEUE_BYTES_MAX / 16) {
                    buffer = BytesMut::new();
                }
            }
            _ = intervals.tick() => silent_intervals += 1,
        }
    }
    None
}

/// A message that does not fit the length field is dropped.
fn put_frame(out: &mut BytesMut, message: &[u8]) {
    let Some(length) = u32::try_from(message.len()).ok().filter(|it| *it != KEEP_ALIVE) else {
        return;
    };
    out.put_u32(length);
    out.put_u32(crc32c::crc32c(message));
    out.extend_from_slice(message);
}

#[derive(Debug, PartialEq)]
struct CorruptFrame;

/// The next complete message. It is a copy, so that a stored value does not pin the whole buffer.
fn take_message(buffer: &mut BytesMut) -> Result<Option<Bytes>, CorruptFrame> {
    while let Some((mut header, rest)) = buffer.split_at_checked(HEADER_BYTES) {
        let length = header.get_u32();
        let checksum = header.get_u32();
        if length == KEEP_ALIVE {
            buffer.advance(HEADER_BYTES);
            continue;
        }
        let Some(message) = rest.get(..length as usize) else { break };
        if crc32c::crc32c(message) != checksum {
            return Err(CorruptFrame);
        }
        let message = Bytes::copy_from_slice(message);
        buffer.advance(HEADER_BYTES + message.len());
        return Ok(Some(message));
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn messages_round_trip_with_any_chunking_between_keep_alives(
            messages in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..40), 0..8),
            cut in 1usize..20,
        ) {
            let mut stream = BytesMut::new();
            let mut buffer = BytesMut::new();
            let mut found = Vec::new();
            for message in &messages {
                stream.put_u64(u64::from(KEEP_ALIVE) << 32);
                put_frame(&mut stream, message);
            }
            for piece in stream.chunks(cut) {
                buffer.extend_from_slice(piece);
                while let Some(message) = take_message(&mut buffer).expect("intact frames") {
                    found.push(message.to_vec());
                }
            }
            prop_assert_eq!(found, messages);
        }

        #[test]
        fn a_changed_byte_never_delivers_a_message(
            message in prop::collection::vec(any::<u8>(), 1..40),
            at in any::<prop::sample::Index>(),
            flipped in 1u8..,
        ) {
            let mut stream = BytesMut::new();
            put_frame(&mut stream, &message);
            let at = at.index(stream.len());
            stream[at] ^= flipped;
            prop_assert!(!matches!(take_message(&mut stream), Ok(Some(_))));
        }
    }
}
