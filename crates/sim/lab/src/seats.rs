//! Tracks which console each user is at. After a remote login, input goes to the remote console
//! until the user leaves it.
//!
//! For the user, a login line ends when the remote prompt appears, although its program keeps
//! running. That program's final output is attributed to the line that left the remote console.

use std::collections::BTreeMap;

/// A console: the machine's index and the console's number on it.
pub(crate) type Seat = (u16, u16);

#[derive(Default)]
pub(crate) struct Seats {
    /// The original console of each running line.
    began: BTreeMap<u64, Seat>,
    /// The stack of logins from each original console: the line and its target.
    ways: BTreeMap<Seat, Vec<(u64, Seat)>>,
    /// Maps a line to the line that now receives its output.
    heirs: BTreeMap<u64, u64>,
}

impl Seats {
    /// The current console of the user who started at `began`.
    pub(crate) fn present(&self, began: Seat) -> Seat {
        let last = self.ways.get(&began).and_then(|ways| ways.last());
        last.map_or(began, |(_, seat)| *seat)
    }

    pub(crate) fn enter(&mut self, exec: u64, began: Seat) {
        self.began.insert(exec, began);
    }

    /// Records that the line logged in to `to`. Returns false if the line has already ended.
    pub(crate) fn follow(&mut self, exec: u64, to: Seat) -> bool {
        let exec = self.heir(exec);
        let Some(began) = self.began.get(&exec) else { return false };
        self.ways.entry(*began).or_default().push((exec, to));
        true
    }

    /// Records that the line logged out of the console where it was entered.
    pub(crate) fn leave(&mut self, exec: u64) {
        let Some(began) = self.began.get(&exec) else { return };
        if let Some((led, _)) = self.ways.get_mut(began).and_then(Vec::pop) {
            self.heirs.insert(led, exec);
        }
    }

    /// The line that now receives this line's output.
    pub(crate) fn heir(&self, mut exec: u64) -> u64 {
        while let Some(heir) = self.heirs.get(&exec) {
            exec = *heir;
        }
        exec
    }

    /// Records that a line's program has ended, and returns the line to report it for. A login that
    /// loses its connection ends the line running on the remote console.
    pub(crate) fn end(&mut self, exec: u64) -> u64 {
        let ended = self.heir(exec);
        self.heirs.retain(|_, heir| *heir != ended);
        let Some(began) = self.began.remove(&ended) else { return ended };
        let ways = self.ways.entry(began).or_default();
        let Some(lost) = ways.iter().position(|(led, _)| *led == ended) else { return ended };
        ways.truncate(lost);
        // The first unfinished line entered after the login.
        let open = self.began.iter().find(|(open, from)| **open > ended && **from == began);
        open.map_or(ended, |(open, _)| *open)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOME: Seat = (0, 0);

    #[test]
    fn logout_returns_to_the_previous_console_and_gets_the_exit() {
        let mut seats = Seats::default();
        seats.enter(1, HOME);
        assert!(seats.follow(1, (1, 100)));
        assert_eq!((seats.present(HOME), seats.present((1, 0))), ((1, 100), (1, 0)));
        seats.enter(2, HOME);
        assert!(seats.follow(2, (2, 100)));
        assert_eq!(seats.present(HOME), (2, 100));
        seats.enter(3, HOME);
        seats.leave(3);
        assert_eq!((seats.present(HOME), seats.heir(2)), ((1, 100), 3));
        assert_eq!(seats.end(2), 3);
        seats.enter(4, HOME);
        seats.leave(4);
        assert_eq!((seats.present(HOME), seats.end(1)), (HOME, 4));
    }

    #[test]
    fn a_lost_connection_ends_the_remote_command() {
        let mut seats = Seats::default();
        seats.enter(1, HOME);
        seats.follow(1, (1, 100));
        seats.enter(2, HOME);
        assert_eq!((seats.end(1), seats.present(HOME)), (2, HOME));
    }
}
