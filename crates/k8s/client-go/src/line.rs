//! The connection to a server, and whether anybody is still there (`http2.Transport`'s health check).
//!
//! A machine that is cut off says nothing, and a watch would wait for it for ever. So whoever has heard nothing for half
//! a minute asks, and gives the connection up when nothing comes back. All that waited on it hears so, and the next
//! request looks for a server anew.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Poll, Waker};

use certs::Peer;
use posix::Kernel;

use crate::program::within;

/// How long a connection may take to come about.
const DIAL_US: u64 = 30_000_000;
/// After so much silence the server is asked (`HTTP2_READ_IDLE_TIMEOUT_SECONDS`).
const IDLE_US: u64 = 30_000_000;
/// And so long it may take to answer (`HTTP2_PING_TIMEOUT_SECONDS`).
const PING_US: u64 = 15_000_000;
/// What becomes of a request whose connection is given up.
pub(crate) const LOST: &str = "http2: client connection lost";

pub(crate) struct Line {
    pub(crate) peer: Peer,
    /// When something has come from the server.
    heard_us: Cell<u64>,
    last: Cell<u64>,
    /// Those who wait for something on the connection. Whoever is not here any more waits in vain.
    waiting: RefCell<BTreeMap<u64, Waker>>,
}

/// Somebody waits until this is dropped.
struct Waits<'l>(&'l Line, u64);

impl Drop for Waits<'_> {
    fn drop(&mut self) {
        self.0.waiting.borrow_mut().remove(&self.1);
    }
}

impl Line {
    pub(crate) fn new(peer: Peer, now_us: u64) -> Line {
        let (last, waiting) = Default::default();
        Line { peer: peer.dialing_for(DIAL_US), heard_us: Cell::new(now_us), last, waiting }
    }

    /// What comes from the server; None if the connection is lost before anything does.
    pub(crate) async fn hear<T>(
        &self,
        kernel: &dyn Kernel,
        work: impl Future<Output = T>,
    ) -> Option<T> {
        self.last.set(self.last.get() + 1);
        let waits = Waits(self, self.last.get());
        self.waiting.borrow_mut().insert(waits.1, Waker::noop().clone());
        let mut work = pin!(work);
        let heard = std::future::poll_fn(|cx| match work.as_mut().poll(cx) {
            Poll::Ready(heard) => Poll::Ready(Some(heard)),
            Poll::Pending => match self.waiting.borrow_mut().get_mut(&waits.1) {
                Some(waker) => {
                    waker.clone_from(cx.waker());
                    Poll::Pending
                }
                None => Poll::Ready(None),
            },
        });
        let heard = heard.await;
        if heard.is_some() {
            self.heard_us.set(kernel.now_us());
        }
        heard
    }

    /// Looks whether the server is there, for as long as it is polled.
    pub(crate) async fn watch_over(self: Rc<Self>, kernel: Rc<dyn Kernel>) {
        loop {
            let quiet_us = self.heard_us.get() + IDLE_US;
            if kernel.now_us() < quiet_us {
                kernel.clock().sleep_until_us(quiet_us).await;
                continue;
            }
            let ping = self.peer.ping(&*kernel);
            if let Some(ping) = ping
                && within(&*kernel, PING_US, ping).await != Some(true)
                // Something may have come all the same.
                && self.heard_us.get() < quiet_us
            {
                self.give_up();
            }
            self.heard_us.set(kernel.now_us());
        }
    }

    fn give_up(&self) {
        self.peer.forget();
        let waiting = self.waiting.take();
        waiting.into_values().for_each(Waker::wake);
    }
}
