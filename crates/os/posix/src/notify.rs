//! A notification that wakes all waiting tasks, like a condition variable.

use std::cell::{Cell, RefCell};
use std::task::{Poll, Waker};

#[derive(Default)]
pub struct Notify {
    generation: Cell<u64>,
    wakers: RefCell<Vec<Waker>>,
}

impl Notify {
    pub fn notify_all(&self) {
        self.generation.set(self.generation.get() + 1);
        // Release the borrow before waking any task.
        let wakers = std::mem::take(&mut *self.wakers.borrow_mut());
        wakers.into_iter().for_each(Waker::wake);
    }

    /// How often it has rung.
    pub fn generation(&self) -> u64 {
        self.generation.get()
    }

    /// Resolves at the first ring after this call.
    pub async fn notified(&self) {
        self.notified_since(self.generation.get()).await;
    }

    /// Resolves once the ring count exceeds `before`.
    pub async fn notified_since(&self, before: u64) {
        std::future::poll_fn(|cx| {
            if self.generation.get() != before {
                return Poll::Ready(());
            }
            self.wakers.borrow_mut().push(cx.waker().clone());
            Poll::Pending
        })
        .await;
    }
}
