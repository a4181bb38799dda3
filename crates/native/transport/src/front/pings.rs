//! grpc-go's keep-alive enforcement: a client that pings too often gets GOAWAY `too_many_pings`.
//!
//! hyper answers pings without reporting them and cannot send a GOAWAY with a text, so a wrapper
//! around the socket follows the HTTP/2 frame headers in both directions.

use std::collections::BTreeSet;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt as _, ReadBuf};

use super::{BoxFuture, SocketState};
use crate::socket::Socket;

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const HEADER_BYTES: usize = 9;
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const PING: u8 = 6;
const GOAWAY: u8 = 7;
const END_STREAM: u8 = 1;
const ACK: u8 = 1;
const ENHANCE_YOUR_CALM: u32 = 11;

const STRIKES_MAX: u32 = 2;
/// The least time between the pings of a client without an open call.
const IDLE_INTERVAL_MIN: Duration = Duration::from_secs(2 * 3600);
/// How long the client has to read the GOAWAY.
const LINGER: Duration = Duration::from_secs(1);

#[derive(Clone, Copy)]
struct FrameHeader {
    kind: u8,
    flags: u8,
    stream: u32,
}

/// Finds the frame headers in one direction of a connection.
#[derive(Default)]
struct FrameScanner {
    header: Vec<u8>,
    payload_left: usize,
}

impl FrameScanner {
    fn next_header(&mut self, bytes: &mut &[u8]) -> Option<FrameHeader> {
        self.payload_left -= take_up_to(bytes, self.payload_left).len();
        self.header.extend_from_slice(take_up_to(bytes, HEADER_BYTES - self.header.len()));
        let [high, middle, low, kind, flags, stream @ ..] =
            *self.header.first_chunk::<HEADER_BYTES>()?;
        self.header.clear();
        self.payload_left = u32::from_be_bytes([0, high, middle, low]) as usize;
        Some(FrameHeader { kind, flags, stream: u32::from_be_bytes(stream) & (u32::MAX >> 1) })
    }

    fn is_between_frames(&self) -> bool {
        self.payload_left == 0 && self.header.is_empty()
    }
}

fn take_up_to<'a>(bytes: &mut &'a [u8], length: usize) -> &'a [u8] {
    bytes.split_off(..length.min(bytes.len())).unwrap_or_default()
}

/// The rules of `handlePing` in grpc-go's `http2_server.go`.
#[derive(Default)]
struct Policy {
    interval_min: Duration,
    open_streams: BTreeSet<u32>,
    last_stream: u32,
    /// `None` if the server has sent headers or data since.
    last_ping: Option<Instant>,
    strikes: u32,
}

impl Policy {
    fn on_received(&mut self, frame: FrameHeader, now: impl Fn() -> Instant) {
        match frame.kind {
            HEADERS if frame.stream > self.last_stream => {
                self.last_stream = frame.stream;
                self.open_streams.insert(frame.stream);
            }
            RST_STREAM => drop(self.open_streams.remove(&frame.stream)),
            PING if frame.flags & ACK == 0 => {
                let least = if self.open_streams.is_empty() {
                    IDLE_INTERVAL_MIN
                } else {
                    self.interval_min
                };
                self.strikes = match self.last_ping.replace(now()) {
                    Some(last) => self.strikes.saturating_add(u32::from(now() - last < least)),
                    None => 0,
                };
            }
            _ => {}
        }
    }

    fn on_sent(&mut self, frame: FrameHeader) {
        let is_response = matches!(frame.kind, DATA | HEADERS);
        if is_response {
            self.last_ping = None;
        }
        if frame.kind == RST_STREAM || is_response && frame.flags & END_STREAM != 0 {
            self.open_streams.remove(&frame.stream);
        }
    }
}

/// A socket that closes itself when its client breaks the policy.
pub(super) struct PingGuard {
    socket: Socket,
    state: Arc<SocketState>,
    /// The part of the preface that has not arrived; `None` if the client does not speak HTTP/2.
    preface: Option<&'static [u8]>,
    received: FrameScanner,
    sent: FrameScanner,
    policy: Policy,
    closing: Option<BoxFuture>,
}

impl PingGuard {
    pub(super) fn new(
        socket: Socket,
        state: Arc<SocketState>,
        interval_min: Duration,
    ) -> PingGuard {
        PingGuard {
            socket,
            state,
            preface: Some(PREFACE),
            received: FrameScanner::default(),
            sent: FrameScanner::default(),
            policy: Policy { interval_min, ..Policy::default() },
            closing: None,
        }
    }

    fn scan_received(&mut self, mut bytes: &[u8]) {
        self.preface =
            self.preface.and_then(|rest| rest.strip_prefix(take_up_to(&mut bytes, rest.len())));
        while self.preface.is_some()
            && let Some(frame) = self.received.next_header(&mut bytes)
        {
            self.policy.on_received(frame, Instant::now);
        }
    }

    fn scan_sent(&mut self, mut bytes: &[u8]) {
        while self.preface.is_some()
            && let Some(frame) = self.sent.next_header(&mut bytes)
        {
            self.policy.on_sent(frame);
        }
    }

    /// Takes the socket away from hyper, which then finds it closed.
    fn start_closing(&mut self) {
        let mut socket = std::mem::replace(&mut self.socket, Box::new(tokio::io::empty()));
        let last_stream = std::mem::take(&mut self.policy).last_stream;
        let payload =
            [&last_stream.to_be_bytes()[..], &ENHANCE_YOUR_CALM.to_be_bytes(), b"too_many_pings"]
                .concat();
        let frame = [&[0, 0, payload.len() as u8, GOAWAY, 0, 0, 0, 0, 0], &payload[..]].concat();
        let close = async move {
            socket.write_all(&frame).await.ok()?;
            socket.shutdown().await.ok()?;
            // Closing with unread input would reset the connection, which can destroy the GOAWAY.
            tokio::io::copy(&mut socket, &mut tokio::io::sink()).await.ok().map(drop)
        };
        // A client that has stopped reading within a frame would not get another one.
        if self.sent.is_between_frames() {
            self.closing =
                Some(Box::pin(async { tokio::time::timeout(LINGER, close).await.ok()? }));
        }
    }
}

impl AsyncRead for PingGuard {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.policy.strikes > STRIKES_MAX && self.state.limits_pings.load(Ordering::Relaxed) {
            self.start_closing();
        }
        if let Some(closing) = &mut self.closing {
            ready!(closing.as_mut().poll(cx));
            self.closing = None;
        }
        let start = buffer.filled().len();
        ready!(Pin::new(&mut self.socket).poll_read(cx, buffer))?;
        self.scan_received(&buffer.filled()[start..]);
        Poll::Ready(Ok(()))
    }
}

/// Not vectored: h2 would then make a system call for each message from 256 bytes. This way, those
/// below 1 KiB share one.
impl AsyncWrite for PingGuard {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = ready!(Pin::new(&mut self.socket).poll_write(cx, bytes))?;
        self.scan_sent(&bytes[..written]);
        Poll::Ready(Ok(written))
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ping_is_a_strike_if_it_is_early_or_has_no_call_and_a_response_forgives_all() {
        let start = Instant::now();
        let frame = |kind, flags| FrameHeader { kind, flags, stream: 1 };
        let ping = |policy: &mut Policy, seconds| {
            policy.on_received(frame(PING, ACK), || start);
            policy.on_received(frame(PING, 0), || start + Duration::from_secs(seconds));
            policy.strikes
        };
        let mut policy = Policy { interval_min: Duration::from_secs(5), ..Policy::default() };
        policy.on_received(frame(HEADERS, END_STREAM), || start);
        assert_eq!([0, 5, 9, 14, 15].map(|at| ping(&mut policy, at)), [0, 0, 1, 1, 2]);
        policy.on_sent(frame(DATA, 0));
        assert_eq!([16, 30].map(|at| ping(&mut policy, at)), [0, 0]);
        policy.on_sent(frame(HEADERS, END_STREAM));
        assert_eq!([60, 90, 8000].map(|at| ping(&mut policy, at)), [0, 1, 1]);
    }

    #[test]
    fn frames_are_found_with_any_chunking_and_only_after_the_preface() {
        let pings = b"\0\0\x08\x06\0\0\0\0\0\x06\x06\x06\x06\x06\x06\x06\x06".repeat(4);
        for (start, strikes) in [(PREFACE, 3), (b"PUT /v2/keys/ab HTTP/1.1", 0)] {
            for size in 1..100 {
                let mut guard =
                    PingGuard::new(Box::new(tokio::io::empty()), Arc::default(), Duration::ZERO);
                [start, &pings].concat().chunks(size).for_each(|piece| guard.scan_received(piece));
                assert_eq!(guard.policy.strikes, strikes);
            }
        }
    }
}
