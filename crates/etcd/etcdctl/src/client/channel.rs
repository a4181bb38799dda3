//! The connection that carries a call, and the balancer of a host with a [`Dialer`].
//!
//! As in grpc-go's `round_robin`, all endpoints are dialled at once and calls go to those that are
//! connected, so a server that accepts and never answers does not delay a command.

use std::future::poll_fn;
use std::rc::Rc;
use std::task::{Context, Poll};

use bytes::Bytes;
use proto::{Metadata, Profile, Status};

use super::{Client, Deadline, Peer, connection_error};
use crate::dial::{Connection, DialError, Dialer, KeepAlive, Target};
use crate::system::{CallError, LocalFuture, Stream, System};
use crate::task;

/// grpc-go raises a shorter `--keepalive-time` to this, because servers limit the rate of pings.
const KEEP_ALIVE_TIME_MIN_US: u64 = 10_000_000;
/// Its `--keepalive-timeout` if that is zero.
const KEEP_ALIVE_TIMEOUT_US: u64 = 20_000_000;

/// The way to an endpoint that is ready for calls.
pub(super) enum Channel<'c> {
    /// An address on the simulated network.
    Simulated(&'c str),
    Real(Rc<dyn Connection>),
}

impl Channel<'_> {
    pub(super) fn call<'f>(
        &'f self,
        system: &'f dyn System,
        method: &'static str,
        metadata: Metadata,
        request: Bytes,
    ) -> LocalFuture<'f, Result<Bytes, CallError>> {
        match self {
            Channel::Simulated(address) => system.call(address, method, metadata, request),
            Channel::Real(connection) => connection.call(method, metadata, request),
        }
    }

    pub(super) fn open_stream<'a>(
        &self,
        system: &'a dyn System,
        method: &'static str,
        metadata: Metadata,
    ) -> Box<dyn Stream + 'a> {
        match self {
            Channel::Simulated(address) => system.open_stream(address, method, metadata),
            Channel::Real(connection) => connection.open_stream(method, metadata),
        }
    }
}

/// The state of an endpoint's real connection.
#[derive(Default)]
pub(super) enum State {
    #[default]
    Idle,
    Connecting(LocalFuture<'static, Result<Rc<dyn Connection>, DialError>>),
    Ready(Rc<dyn Connection>),
}

impl KeepAlive {
    /// The settings for `--keepalive-time` and `--keepalive-timeout`; `None` for no pings.
    pub(crate) fn from_ns(time_ns: i64, timeout_ns: i64) -> Option<KeepAlive> {
        let us = |ns: i64| u64::try_from(ns).unwrap_or(0) / 1_000;
        (time_ns > 0).then(|| KeepAlive {
            time_us: us(time_ns).max(KEEP_ALIVE_TIME_MIN_US),
            timeout_us: if timeout_ns == 0 { KEEP_ALIVE_TIMEOUT_US } else { us(timeout_ns) },
        })
    }
}

impl Client<'_> {
    /// Waits for a connected endpoint: its index and its connection.
    pub(super) async fn wait_for_connection(
        &self,
        dialer: &dyn Dialer,
        deadline: Deadline,
    ) -> Result<(usize, Channel<'_>), Status> {
        loop {
            let left_us = deadline.remaining_us(self.system);
            if left_us == 0 {
                return Err(self.deadline_error());
            }
            self.endpoints.iter().for_each(|peer| self.dial_if_due(dialer, peer));
            let retry_at_us = self.next_dial_us();
            let changed = poll_fn(|context| {
                self.endpoints.iter().for_each(|peer| self.poll_dial(peer, context));
                match self.next_connected() {
                    None if self.next_dial_us() == retry_at_us => Poll::Pending,
                    found => Poll::Ready(found),
                }
            });
            let pause_us = left_us.min(retry_at_us.saturating_sub(self.system.now_us()));
            if let Some(Some(found)) =
                task::with_timeout(changed, self.system.sleep_us(pause_us)).await
            {
                return Ok(found);
            }
        }
    }

    /// Starts an attempt if the endpoint has no connection and its back-off has passed.
    fn dial_if_due(&self, dialer: &dyn Dialer, peer: &Peer) {
        let mut state = peer.state.borrow_mut();
        if matches!(&*state, State::Ready(connection) if !connection.is_open()) {
            *state = State::Idle;
        }
        if !matches!(*state, State::Idle) || peer.retry_at_us() > self.system.now_us() {
            return;
        }
        match peer.endpoint.socket_address() {
            Ok(address) => {
                let settings = || self.config.tls.clone().unwrap_or_default().settings.clone();
                let target = Target { address, tls: peer.endpoint.secure.then(settings) };
                *state = State::Connecting(dialer.dial(target, self.config.keep_alive));
            }
            Err(why) => peer.record_refusal(self.system, connection_error(&why)),
        }
    }

    fn poll_dial(&self, peer: &Peer, context: &mut Context<'_>) {
        let mut state = peer.state.borrow_mut();
        let State::Connecting(attempt) = &mut *state else { return };
        let Poll::Ready(result) = attempt.as_mut().poll(context) else { return };
        *state = match result {
            Ok(connection) => {
                peer.backoff.take();
                State::Ready(connection)
            }
            Err(error) => {
                peer.record_refusal(self.system, format_dial_error(&error, self.profile));
                State::Idle
            }
        };
        // Other calls of this client may be waiting for the same attempt.
        context.waker().wake_by_ref();
    }

    /// The earliest time at which an endpoint is to be dialled again.
    fn next_dial_us(&self) -> u64 {
        let due_us = |peer: &Peer| match &*peer.state.borrow() {
            State::Idle => peer.retry_at_us(),
            State::Ready(connection) if !connection.is_open() => 0,
            State::Connecting(_) | State::Ready(_) => u64::MAX,
        };
        self.endpoints.iter().map(due_us).min().unwrap_or(u64::MAX)
    }

    /// The connected endpoint whose turn it is.
    fn next_connected(&self) -> Option<(usize, Channel<'_>)> {
        let count = self.endpoints.len();
        let mut in_turn = (0..count).map(|step| (self.next_endpoint.get() + step) % count);
        let (index, connection) = in_turn.find_map(|index| {
            Some((index, self.endpoints[index].connection().filter(|it| it.is_open())?))
        })?;
        self.next_endpoint.set(index + 1);
        Some((index, Channel::Real(connection)))
    }
}

impl Peer {
    /// Whether it is being dialled and has not failed since its last connection.
    pub(super) fn is_connecting(&self) -> bool {
        matches!(*self.state.borrow(), State::Connecting(_)) && self.backoff.borrow().is_none()
    }

    /// Its real connection, which may have closed.
    pub(super) fn connection(&self) -> Option<Rc<dyn Connection>> {
        match &*self.state.borrow() {
            State::Ready(connection) => Some(connection.clone()),
            State::Idle | State::Connecting(_) => None,
        }
    }
}

/// gRPC's text for a failed connection.
pub(super) fn format_dial_error(error: &DialError, profile: Profile) -> String {
    connection_error(&match error {
        DialError::Connect(why) => format!("transport: Error while dialing {why}"),
        DialError::Handshake(why) => format!("transport: authentication handshake failed: {why}"),
        DialError::Read(why) if profile >= Profile::V3_6 => {
            format!("error reading server preface: {why}")
        }
        DialError::Read(_) => return "connection closed".to_string(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keep_alive_flags_get_grpcs_minimum_and_default() {
        const S: i64 = 1_000_000_000;
        let seconds = |time: u64, timeout: u64| {
            Some(KeepAlive { time_us: time * 1_000_000, timeout_us: timeout * 1_000_000 })
        };
        assert_eq!(KeepAlive::from_ns(2 * S, 6 * S), seconds(10, 6));
        assert_eq!(KeepAlive::from_ns(30 * S, 0), seconds(30, 20));
        assert_eq!(KeepAlive::from_ns(0, 6 * S), None);
    }
}
