//! The connection to the API server and its health check (`http2.Transport`).
//!
//! A partitioned server sends nothing, so a watch would wait for ever. The client pings after 30 s
//! of silence and drops the connection if there is no reply. All pending requests then fail, and
//! the next one reconnects.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Poll, Waker};

use certs::Peer;
use posix::Kernel;

use crate::program::with_timeout;
use crate::reachability::ClientStatus;

/// The dial timeout.
const DIAL_US: u64 = 30_000_000;
/// The idle time before a ping (`HTTP2_READ_IDLE_TIMEOUT_SECONDS`).
const IDLE_US: u64 = 30_000_000;
/// The ping timeout (`HTTP2_PING_TIMEOUT_SECONDS`).
const PING_US: u64 = 15_000_000;
/// The error for requests on a dropped connection.
pub(crate) const LOST: &str = "http2: client connection lost";

pub(crate) struct Connection {
    pub(crate) peer: Peer,
    pub(crate) status: Rc<ClientStatus>,
    /// When data was last received from the server.
    last_received_us: Cell<u64>,
    last: Cell<u64>,
    /// The pending reads. Removing an entry fails that read.
    pending_reads: RefCell<BTreeMap<u64, Waker>>,
}

/// Unregisters a pending read when dropped.
struct PendingRead<'l>(&'l Connection, u64);

impl Drop for PendingRead<'_> {
    fn drop(&mut self) {
        self.0.pending_reads.borrow_mut().remove(&self.1);
    }
}

impl Connection {
    pub(crate) fn new(peer: Peer, status: Rc<ClientStatus>, now_us: u64) -> Connection {
        let (last, pending_reads) = Default::default();
        let peer = peer.with_dial_timeout(DIAL_US);
        let last_received_us = Cell::new(now_us);
        Connection { peer, status, last_received_us, last, pending_reads }
    }

    /// Awaits a read from the server; `None` if the connection is lost first.
    pub(crate) async fn await_read<T>(
        &self,
        kernel: &dyn Kernel,
        work: impl Future<Output = T>,
    ) -> Option<T> {
        self.last.set(self.last.get() + 1);
        let waits = PendingRead(self, self.last.get());
        self.pending_reads.borrow_mut().insert(waits.1, Waker::noop().clone());
        let mut work = pin!(work);
        let received = std::future::poll_fn(|cx| match work.as_mut().poll(cx) {
            Poll::Ready(received) => Poll::Ready(Some(received)),
            Poll::Pending => match self.pending_reads.borrow_mut().get_mut(&waits.1) {
                Some(waker) => {
                    waker.clone_from(cx.waker());
                    Poll::Pending
                }
                None => Poll::Ready(None),
            },
        });
        let received = received.await;
        if received.is_some() {
            self.last_received_us.set(kernel.now_us());
        }
        received
    }

    /// Runs the health check for as long as it is polled.
    pub(crate) async fn run_health_check(self: Rc<Self>, kernel: Rc<dyn Kernel>) {
        loop {
            let quiet_us = self.last_received_us.get() + IDLE_US;
            if kernel.now_us() < quiet_us {
                kernel.clock().sleep_until_us(quiet_us).await;
                continue;
            }
            let ping = self.peer.ping(&*kernel);
            if let Some(ping) = ping
                && with_timeout(&*kernel, PING_US, ping).await != Some(true)
                // Other data may have arrived during the ping.
                && self.last_received_us.get() < quiet_us
            {
                self.mark_lost();
            }
            self.last_received_us.set(kernel.now_us());
        }
    }

    fn mark_lost(&self) {
        self.status.reachability.record_failure();
        self.peer.disconnect();
        let waiting = self.pending_reads.take();
        waiting.into_values().for_each(Waker::wake);
    }
}
