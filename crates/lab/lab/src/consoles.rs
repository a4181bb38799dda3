//! Tracks which console each user is at. After a remote login, input goes to the remote console
//! until the user leaves it.
//!
//! For the user, a login line ends when the remote prompt appears, although its program keeps
//! running. That program's final output is attributed to the line that left the remote console.
//!
//! Waiting lines move with the user, and so does the rest of a pasted block. That rest gets an exec
//! number of its own, because the block's first part is still running on the console that was left.

use std::collections::BTreeMap;

/// A console: the machine's index and the console's number on it.
pub(crate) type ConsoleId = (u16, u16);

/// The difference between the exec numbers of two consecutive parts of an entry.
const NEXT_PART: u64 = 1 << 32;

/// The exec number under which the user knows an entry, given that of any of its parts.
pub(crate) fn entry_of(exec: u64) -> u64 {
    exec % NEXT_PART
}

/// The latest part of an entry that has not ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct OpenEntry {
    pub(crate) exec: u64,
    pub(crate) text: String,
    began: ConsoleId,
}

/// The entries that were waiting when the user of the terminal `began` left the console `from`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Handover {
    pub(crate) began: ConsoleId,
    pub(crate) from: ConsoleId,
    pub(crate) entries: Vec<OpenEntry>,
}

#[derive(Default)]
pub(crate) struct ConsoleTracker {
    /// By [`entry_of`].
    entries: BTreeMap<u64, OpenEntry>,
    /// The original console of each running line.
    origins: BTreeMap<u64, ConsoleId>,
    /// The stack of logins from each original console: the line and its target.
    login_stacks: BTreeMap<ConsoleId, Vec<(u64, ConsoleId)>>,
    /// Maps a line to the line that now receives its output.
    output_owners: BTreeMap<u64, u64>,
}

impl ConsoleTracker {
    /// The current console of the user who started at `began`.
    pub(crate) fn current_console(&self, began: ConsoleId) -> ConsoleId {
        let last = self.login_stacks.get(&began).and_then(|ways| ways.last());
        last.map_or(began, |(_, console_id)| *console_id)
    }

    /// Whether a command that was entered at this terminal is running or waiting.
    pub(crate) fn is_busy(&self, began: ConsoleId) -> bool {
        self.entries.values().any(|entry| entry.began == began)
    }

    pub(crate) fn record_line(&mut self, exec: u64, began: ConsoleId) {
        self.origins.insert(exec, began);
    }

    /// Records the text that a shell has yet to read, unlike an upload.
    pub(crate) fn record_text(&mut self, exec: u64, text: String) {
        if let Some(&began) = self.origins.get(&exec) {
            self.entries.insert(entry_of(exec), OpenEntry { exec, text, began });
        }
    }

    /// Makes the unread lines of an entry its next part.
    pub(crate) fn record_rest(&mut self, exec: u64, text: String) {
        if let Some(&began) = self.origins.get(&exec) {
            self.record_line(exec + NEXT_PART, began);
            self.record_text(exec + NEXT_PART, text);
        }
    }

    /// The number of lines that follow this part of an entry. `None` for the last part.
    pub(crate) fn lines_after(&self, exec: u64) -> Option<usize> {
        let entry = self.entries.get(&entry_of(exec)).filter(|entry| entry.exec != exec)?;
        Some(entry.text.lines().count())
    }

    pub(crate) fn close_entry(&mut self, exec: u64) {
        self.entries.remove(&entry_of(exec));
    }

    /// The entries that wait for a line to end.
    fn waiting_for(&self, exec: u64) -> Option<Handover> {
        let began = *self.origins.get(&exec)?;
        let later = self.entries.range(entry_of(exec)..).map(|(_, entry)| entry);
        let entries = later.filter(|it| it.began == began && it.exec != exec).cloned().collect();
        Some(Handover { began, from: self.current_console(began), entries })
    }

    /// Records that the line logged in to `to`. Returns `None` if the line has already ended.
    pub(crate) fn record_login(&mut self, exec: u64, to: ConsoleId) -> Option<Handover> {
        let handover = self.waiting_for(exec)?;
        self.login_stacks.entry(handover.began).or_default().push((exec, to));
        Some(handover)
    }

    /// Records that the line logged out of the console where it was entered.
    pub(crate) fn record_logout(&mut self, exec: u64) -> Option<Handover> {
        let handover = self.waiting_for(exec)?;
        let (login_exec, _) = self.login_stacks.get_mut(&handover.began)?.pop()?;
        self.output_owners.insert(login_exec, exec);
        Some(handover)
    }

    /// The line that now receives this line's output.
    pub(crate) fn output_owner(&self, mut exec: u64) -> u64 {
        while let Some(output_owner) = self.output_owners.get(&exec) {
            exec = *output_owner;
        }
        exec
    }

    /// Records that a line's program has ended, and returns the line to report it for. A login that
    /// loses its connection ends the line running on the remote console. The entries that wait there
    /// are returned too. They were meant for that machine, so they must not run.
    pub(crate) fn finish_line(&mut self, exec: u64) -> (u64, Handover) {
        let ended = self.output_owner(exec);
        self.output_owners.retain(|_, output_owner| *output_owner != ended);
        let began = self.origins.get(&ended);
        let logins = began.and_then(|began| self.login_stacks.get(began));
        let lost = logins.and_then(|it| it.iter().position(|(login_exec, _)| *login_exec == ended));
        let handover = lost.and_then(|_| self.waiting_for(ended));
        self.origins.remove(&ended);

        let Some((lost, mut handover)) = lost.zip(handover) else {
            return (ended, Handover::default());
        };
        self.login_stacks.entry(handover.began).or_default().truncate(lost);
        let running =
            if handover.entries.is_empty() { ended } else { handover.entries.remove(0).exec };
        (running, handover)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOME: ConsoleId = (0, 0);

    #[test]
    fn logout_returns_to_the_previous_console_and_gets_the_exit() {
        let mut consoles = ConsoleTracker::default();
        consoles.record_line(1, HOME);
        assert!(consoles.record_login(1, (1, 100)).is_some());
        assert_eq!(
            (consoles.current_console(HOME), consoles.current_console((1, 0))),
            ((1, 100), (1, 0))
        );
        consoles.record_line(2, HOME);
        assert!(consoles.record_login(2, (2, 100)).is_some());
        assert_eq!(consoles.current_console(HOME), (2, 100));
        consoles.record_line(3, HOME);
        consoles.record_logout(3);
        assert_eq!((consoles.current_console(HOME), consoles.output_owner(2)), ((1, 100), 3));
        assert_eq!(consoles.finish_line(2).0, 3);
        consoles.record_line(4, HOME);
        consoles.record_logout(4);
        assert_eq!((consoles.current_console(HOME), consoles.finish_line(1).0), (HOME, 4));
    }

    #[test]
    fn a_lost_connection_ends_the_remote_command_and_those_that_wait_for_it() {
        let mut consoles = ConsoleTracker::default();
        consoles.record_line(1, HOME);
        consoles.record_login(1, (1, 100));
        for exec in [2, 3] {
            consoles.record_line(exec, HOME);
            consoles.record_text(exec, "reboot".into());
        }

        let (ended, waiting) = consoles.finish_line(1);
        assert_eq!((ended, consoles.current_console(HOME)), (2, HOME));
        assert_eq!(
            (waiting.from, waiting.entries.len(), waiting.entries[0].exec),
            ((1, 100), 1, 3)
        );
    }
}
