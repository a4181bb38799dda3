//! The progress bar (cheggaaa/pb v1) as it appears when the terminal width is unknown: numbers
//! only, overwritten in place.

use crate::process::Invocation;

const REFRESH_US: u64 = 200_000;
const SECOND_US: u64 = 1_000_000;

pub(super) struct ProgressBar<'i, 'a> {
    invocation: &'i Invocation<'a>,
    total: u64,
    current: u64,
    /// It counts seconds rather than requests, and finishes after the last one.
    timed: bool,
    started_us: u64,
    /// The last count shown, and when it changed.
    shown: u64,
    changed_us: u64,
    next_us: u64,
    finished: bool,
}

impl<'i, 'a> ProgressBar<'i, 'a> {
    /// A bar that runs for `total_s` seconds.
    pub(super) fn timed(invocation: &'i Invocation<'a>, total_s: u64) -> Self {
        ProgressBar { timed: true, ..ProgressBar::counted(invocation, total_s) }
    }

    /// A bar that counts `total` requests.
    pub(super) fn counted(invocation: &'i Invocation<'a>, total: u64) -> Self {
        let now_us = invocation.system.now_us();
        let bar = ProgressBar {
            invocation,
            total,
            current: 0,
            timed: false,
            started_us: now_us,
            shown: 0,
            changed_us: now_us,
            next_us: now_us + REFRESH_US,
            finished: false,
        };
        bar.print("");
        bar
    }

    /// A request is done.
    pub(super) fn increment(&mut self) {
        if !self.timed {
            self.current += 1;
        }
    }

    /// The time of the next refresh.
    pub(super) fn next_refresh_us(&self) -> Option<u64> {
        (!self.finished).then_some(self.next_us)
    }

    /// Prints the refreshes that are due.
    pub(super) fn refresh(&mut self, now_us: u64) {
        while !self.finished && self.next_us <= now_us {
            let at_us = self.next_us;
            self.next_us += REFRESH_US;
            if self.timed {
                self.current = ((at_us - self.started_us) / SECOND_US).min(self.total);
                if self.current == self.total {
                    self.finish();
                    return;
                }
            }
            if self.current != self.shown {
                (self.shown, self.changed_us) = (self.current, at_us);
            }
            self.print(&self.time_left(at_us));
        }
    }

    /// The last line, with the time that it took.
    pub(super) fn finish(&mut self) {
        self.finished = true;
        let took_s = (self.invocation.system.now_us() - self.started_us) / SECOND_US;
        let took_ns = i64::try_from(took_s.saturating_mul(1_000_000_000)).unwrap_or(i64::MAX);
        self.print(&format!(" {}", golang::duration::format_ns(took_ns)));
        self.invocation.print("\n");
    }

    fn print(&self, time: &str) {
        let total = self.total.max(1);
        let hundredths = (self.current.saturating_mul(10_000) + total / 2) / total;
        let percent = format!("{}.{:02}", hundredths / 100, hundredths % 100);
        let current = self.current;
        let total = self.total;
        self.invocation.print(format!("\r {current} / {total}{percent:>8}%{time}"));
    }

    /// The estimated time remaining in whole seconds; empty if less than one.
    fn time_left(&self, now_us: u64) -> String {
        if self.current == 0 {
            return String::new();
        }
        let each_us = (self.changed_us - self.started_us) / self.current;
        let all_us = (self.total - self.current.min(self.total)).saturating_mul(each_us);
        let left_s = all_us.saturating_sub(now_us - self.changed_us) / SECOND_US;
        let h = left_s / 3_600;
        let m = left_s / 60 % 60;
        let s = left_s % 60;
        match (h, left_s) {
            (_, 0) => String::new(),
            (0, _) => format!(" {m:02}m{s:02}s"),
            _ => format!(" {h}h{m:02}m{s:02}s"),
        }
    }
}
