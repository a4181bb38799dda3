//! The journal: log lines from services and from the service manager.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::task::{Context, Poll, Waker};

/// Older entries are forgotten.
const ENTRIES_MAX: usize = 10_000;

/// A line of the journal.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// Sequence number.
    pub(crate) number: u64,
    /// Microseconds since 1970.
    pub(crate) wall_us: u64,
    /// The unit that it is about.
    pub(crate) unit: String,
    /// The syslog identifier of the program that logged it.
    pub(crate) identifier: String,
    pub(crate) pid: u32,
    /// As syslog counts: 3 is an error, 4 a warning, 6 information.
    pub(crate) priority: u8,
    pub(crate) text: String,
}

#[derive(Default)]
pub(crate) struct Journal {
    entries: RefCell<VecDeque<Entry>>,
    wakers: RefCell<Vec<Waker>>,
}

impl Journal {
    /// Adds an entry, whose number is given here.
    pub(crate) fn add(&self, entry: Entry) {
        let mut entries = self.entries.borrow_mut();
        let number = entries.back().map_or(1, |last| last.number + 1);
        if entries.len() == ENTRIES_MAX {
            entries.pop_front();
        }
        entries.push_back(Entry { number, ..entry });
        let wakers = std::mem::take(&mut *self.wakers.borrow_mut());
        wakers.into_iter().for_each(Waker::wake);
    }

    /// Number of the last entry, 0 if there is none.
    pub(crate) fn last(&self) -> u64 {
        self.entries.borrow().back().map_or(0, |last| last.number)
    }

    /// The matching entries after `number`, oldest first.
    pub(crate) fn after(&self, number: u64, wants: impl Fn(&Entry) -> bool) -> Vec<Entry> {
        let entries = self.entries.borrow();
        let wanted = entries.iter().filter(|entry| entry.number > number && wants(entry));
        wanted.cloned().collect()
    }

    /// Resolves when there is an entry after `number`.
    pub(crate) async fn beyond(&self, number: u64) {
        std::future::poll_fn(|cx: &mut Context<'_>| {
            if self.entries.borrow().back().is_some_and(|last| last.number > number) {
                return Poll::Ready(());
            }
            self.wakers.borrow_mut().push(cx.waker().clone());
            Poll::Pending
        })
        .await
    }
}
