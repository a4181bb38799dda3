//! The journal: log lines from services and from the service manager.

use std::cell::RefCell;
use std::collections::VecDeque;

use posix::Notify;

use crate::config::settings::LOG_LEVELS;

pub(crate) const ERR: u8 = 3;
pub(crate) const WARNING: u8 = 4;
pub(crate) const NOTICE: u8 = 5;
pub(crate) const INFO: u8 = 6;

/// Parses a syslog priority, given by name or number.
pub(crate) fn parse_priority(text: &str) -> Option<u8> {
    let named = LOG_LEVELS.split(' ').position(|name| name == text).map(|at| at as u8);
    named.or(text.parse().ok().filter(|number| *number < 8))
}

/// Older entries are forgotten.
const ENTRIES_MAX: usize = 10_000;

/// A line of the journal.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// Sequence number.
    pub(crate) number: u64,
    /// The number of reboots before it.
    pub(crate) boot: u32,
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

impl Entry {
    /// The line that `journalctl` prints after `prefix`, which holds the time and the host name.
    pub(crate) fn format_line(&self, prefix: &str) -> String {
        format!("{prefix} {}[{}]: {}\n", self.identifier, self.pid, self.text)
    }
}

#[derive(Default)]
pub(crate) struct Journal {
    entries: RefCell<VecDeque<Entry>>,
    notify: Notify,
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
        self.notify.notify_all();
    }

    /// Number of the last entry, 0 if there is none.
    pub(crate) fn last_number(&self) -> u64 {
        self.entries.borrow().back().map_or(0, |last| last.number)
    }

    /// The matching entries after `number`, oldest first.
    pub(crate) fn entries_after(&self, number: u64, wants: impl Fn(&Entry) -> bool) -> Vec<Entry> {
        let entries = self.entries.borrow();
        let wanted = entries.iter().filter(|entry| entry.number > number && wants(entry));
        wanted.cloned().collect()
    }

    /// Resolves when there is an entry after `number`.
    pub(crate) async fn until_entry_after(&self, number: u64) {
        while self.last_number() <= number {
            self.notify.notified().await;
        }
    }
}
