//! Future combinators that need no runtime and no wakers: the executor polls the whole tree.
//!
//! Futures are polled in a fixed order, so those that finish at the same instant do so in the order
//! in which they were started.

use std::cell::{Cell, RefCell};
use std::future::{Future, poll_fn};
use std::pin::pin;
use std::task::Poll;

use crate::system::LocalFuture;

/// A change counter shared by the futures of one tree. A combinator polls again if it has advanced.
#[derive(Debug, Default)]
pub(crate) struct ChangeCounter(Cell<u64>);

impl ChangeCounter {
    /// Records a change to state that another future reads.
    pub(crate) fn record_change(&self) {
        self.0.set(self.0.get().wrapping_add(1));
    }
}

/// The result of `work`, or `None` when `limit` comes first. Work that is ready at the very moment
/// of the limit counts as done.
pub(crate) async fn with_timeout<T>(
    work: impl Future<Output = T>,
    limit: impl Future<Output = ()>,
) -> Option<T> {
    let mut work = pin!(work);
    let mut limit = pin!(limit);
    poll_fn(|context| match work.as_mut().poll(context) {
        Poll::Ready(value) => Poll::Ready(Some(value)),
        Poll::Pending => limit.as_mut().poll(context).map(|()| None),
    })
    .await
}

/// Runs all of `work` at once; results come in the order of completion.
pub(crate) async fn join_unordered<T>(mut work: Vec<LocalFuture<'_, T>>) -> Vec<T> {
    let mut done = Vec::with_capacity(work.len());
    poll_fn(|context| {
        work.retain_mut(|future| match future.as_mut().poll(context) {
            Poll::Ready(value) => {
                done.push(value);
                false
            }
            Poll::Pending => true,
        });
        if work.is_empty() { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
    done
}

/// Runs `work` concurrently with the futures in `tasks`, to which more may be added meanwhile. The
/// first error ends all of them.
pub(crate) async fn with_tasks<'f, T, E>(
    changes: &ChangeCounter,
    tasks: &RefCell<Vec<LocalFuture<'f, Result<(), E>>>>,
    work: impl Future<Output = Result<T, E>>,
) -> Result<T, E> {
    let mut work = pin!(work);
    let mut running = Vec::new();
    poll_fn(|context| {
        loop {
            let before = changes.0.get();
            running.append(&mut tasks.borrow_mut());
            let mut failed = None;
            running.retain_mut(|future: &mut LocalFuture<'f, Result<(), E>>| {
                match future.as_mut().poll(context) {
                    Poll::Pending => true,
                    Poll::Ready(Ok(())) => false,
                    Poll::Ready(Err(error)) => {
                        failed.get_or_insert(error);
                        false
                    }
                }
            });
            if let Some(error) = failed {
                return Poll::Ready(Err(error));
            }
            if let Poll::Ready(result) = work.as_mut().poll(context) {
                return Poll::Ready(result);
            }
            if changes.0.get() == before {
                return Poll::Pending;
            }
        }
    })
    .await
}

/// Runs `work` concurrently with `background`. The futures are boxed to limit monomorphisation.
pub(crate) async fn with_background<'f, T>(
    changes: &ChangeCounter,
    mut background: LocalFuture<'f, ()>,
    mut work: LocalFuture<'f, T>,
) -> T {
    let mut over = false;
    poll_fn(|context| {
        loop {
            let before = changes.0.get();
            over = over || background.as_mut().poll(context).is_ready();
            if let Poll::Ready(value) = work.as_mut().poll(context) {
                return Poll::Ready(value);
            }
            if changes.0.get() == before {
                return Poll::Pending;
            }
        }
    })
    .await
}
