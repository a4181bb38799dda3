//! A notification that wakes all waiting tasks, like a condition variable.

use std::cell::{Cell, RefCell};
use std::task::{Poll, Waker};

#[derive(Default)]
pub struct Bell {
    rings: Cell<u64>,
    wakers: RefCell<Vec<Waker>>,
}

impl Bell {
    pub fn ring(&self) {
        self.rings.set(self.rings.get() + 1);
        // Release the borrow before waking any task.
        let wakers = std::mem::take(&mut *self.wakers.borrow_mut());
        wakers.into_iter().for_each(Waker::wake);
    }

    /// How often it has rung.
    pub fn rings(&self) -> u64 {
        self.rings.get()
    }

    /// Resolves at the first ring after this call.
    pub async fn next(&self) {
        self.after(self.rings.get()).await;
    }

    /// Resolves once the ring count exceeds `before`.
    pub async fn after(&self, before: u64) {
        std::future::poll_fn(|cx| {
            if self.rings.get() != before {
                return Poll::Ready(());
            }
            self.wakers.borrow_mut().push(cx.waker().clone());
            Poll::Pending
        })
        .await;
    }
}
