//! Timeouts, and a check whether a port accepts connections.

use std::pin::pin;
use std::task::Poll;

use bytes::Bytes;
use posix::{CallResult, Process};
use proto::Metadata;

/// The time after which Linux gives up on a connection whose packets are dropped.
pub(super) const CONNECT_TIMEOUT_US: u64 = 130_000_000;

/// Awaits a future. Returns `None` after `us`, if that is given.
pub(super) async fn with_timeout<T>(
    process: &Process,
    us: Option<u64>,
    future: impl Future<Output = T>,
) -> Option<T> {
    let Some(us) = us else { return Some(future.await) };
    let mut future = pin!(future);
    let mut timer = pin!(process.kernel.sleep_us(us));
    std::future::poll_fn(|cx| match future.as_mut().poll(cx) {
        Poll::Ready(found) => Poll::Ready(Some(found)),
        Poll::Pending => timer.as_mut().poll(cx).map(|()| None),
    })
    .await
}

/// Whether something listens at `address`. Returns `None` if there is no answer within `us`.
pub(super) async fn is_port_open(process: &Process, address: &str, us: u64) -> Option<bool> {
    let call =
        process.kernel.call(address, proto::http::CONNECT, Metadata::default(), Bytes::new());
    Some(with_timeout(process, Some(us), call).await? != CallResult::Refused)
}
