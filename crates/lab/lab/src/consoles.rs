//! Tracks which console each user is at. After a remote login, input goes to the remote console
//! until the user leaves it.
//!
//! For the user, a login line ends when the remote prompt appears, although its program keeps
//! running. That program's final output is attributed to the line that left the remote console.

use std::collections::BTreeMap;

/// A console: the machine's index and the console's number on it.
pub(crate) type ConsoleId = (u16, u16);

#[derive(Default)]
pub(crate) struct ConsoleTracker {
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

    /// The console at which a running line was entered.
    pub(crate) fn origin(&self, exec: u64) -> Option<ConsoleId> {
        self.origins.get(&exec).copied()
    }

    pub(crate) fn record_line(&mut self, exec: u64, began: ConsoleId) {
        self.origins.insert(exec, began);
    }

    /// Records that the line logged in to `to`. Returns false if the line has already ended.
    pub(crate) fn record_login(&mut self, exec: u64, to: ConsoleId) -> bool {
        let exec = self.output_owner(exec);
        let Some(began) = self.origins.get(&exec) else { return false };
        self.login_stacks.entry(*began).or_default().push((exec, to));
        true
    }

    /// Records that the line logged out of the console where it was entered.
    pub(crate) fn record_logout(&mut self, exec: u64) {
        let Some(began) = self.origins.get(&exec) else { return };
        if let Some((login_exec, _)) = self.login_stacks.get_mut(began).and_then(Vec::pop) {
            self.output_owners.insert(login_exec, exec);
        }
    }

    /// The line that now receives this line's output.
    pub(crate) fn output_owner(&self, mut exec: u64) -> u64 {
        while let Some(output_owner) = self.output_owners.get(&exec) {
            exec = *output_owner;
        }
        exec
    }

    /// Records that a line's program has ended, and returns the line to report it for. A login that
    /// loses its connection ends the line running on the remote console.
    pub(crate) fn finish_line(&mut self, exec: u64) -> u64 {
        let ended = self.output_owner(exec);
        self.output_owners.retain(|_, output_owner| *output_owner != ended);
        let Some(began) = self.origins.remove(&ended) else { return ended };
        let ways = self.login_stacks.entry(began).or_default();
        let Some(lost) = ways.iter().position(|(login_exec, _)| *login_exec == ended) else {
            return ended;
        };
        ways.truncate(lost);
        // The first unfinished line entered after the login.
        let open = self.origins.iter().find(|(open, from)| **open > ended && **from == began);
        open.map_or(ended, |(open, _)| *open)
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
        assert!(consoles.record_login(1, (1, 100)));
        assert_eq!(
            (consoles.current_console(HOME), consoles.current_console((1, 0))),
            ((1, 100), (1, 0))
        );
        consoles.record_line(2, HOME);
        assert!(consoles.record_login(2, (2, 100)));
        assert_eq!(consoles.current_console(HOME), (2, 100));
        consoles.record_line(3, HOME);
        consoles.record_logout(3);
        assert_eq!((consoles.current_console(HOME), consoles.output_owner(2)), ((1, 100), 3));
        assert_eq!(consoles.finish_line(2), 3);
        consoles.record_line(4, HOME);
        consoles.record_logout(4);
        assert_eq!((consoles.current_console(HOME), consoles.finish_line(1)), (HOME, 4));
    }

    #[test]
    fn a_lost_connection_ends_the_remote_command() {
        let mut consoles = ConsoleTracker::default();
        consoles.record_line(1, HOME);
        consoles.record_login(1, (1, 100));
        consoles.record_line(2, HOME);
        assert_eq!((consoles.finish_line(1), consoles.current_console(HOME)), (2, HOME));
    }
}
