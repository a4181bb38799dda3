//! Where people are: whoever logs in elsewhere goes on at another console, until they leave it.
//!
//! A line that leads elsewhere ends, for whoever entered it, when the other prompt is there. The program that
//! led there runs on. What it says in the end belongs to the line that left the other console.

use std::collections::BTreeMap;

/// A console, by the position of its machine and its number there.
pub(crate) type Seat = (u16, u16);

#[derive(Default)]
pub(crate) struct Seats {
    /// Where each line was entered first, as long as it runs.
    began: BTreeMap<u64, Seat>,
    /// How people went on from a console: by which line, and where to.
    ways: BTreeMap<Seat, Vec<(u64, Seat)>>,
    /// The line that the words of another belong to now.
    heirs: BTreeMap<u64, u64>,
}

impl Seats {
    /// Where somebody is who began there.
    pub(crate) fn present(&self, began: Seat) -> Seat {
        let last = self.ways.get(&began).and_then(|ways| ways.last());
        last.map_or(began, |(_, seat)| *seat)
    }

    pub(crate) fn enter(&mut self, exec: u64, began: Seat) {
        self.began.insert(exec, began);
    }

    /// That line leads there; false if nobody waits for it any more.
    pub(crate) fn follow(&mut self, exec: u64, to: Seat) -> bool {
        let exec = self.heir(exec);
        let Some(began) = self.began.get(&exec) else { return false };
        self.ways.entry(*began).or_default().push((exec, to));
        true
    }

    /// That line has left the console where it was entered.
    pub(crate) fn leave(&mut self, exec: u64) {
        let Some(began) = self.began.get(&exec) else { return };
        if let Some((led, _)) = self.ways.get_mut(began).and_then(Vec::pop) {
            self.heirs.insert(led, exec);
        }
    }

    /// Whose output this is now.
    pub(crate) fn heir(&self, mut exec: u64) -> u64 {
        while let Some(heir) = self.heirs.get(&exec) {
            exec = *heir;
        }
        exec
    }

    /// A line's program has ended: whose end that is. One that led elsewhere and lost its way takes with it
    /// what runs there.
    pub(crate) fn end(&mut self, exec: u64) -> u64 {
        let ended = self.heir(exec);
        self.heirs.retain(|_, heir| *heir != ended);
        let Some(began) = self.began.remove(&ended) else { return ended };
        let ways = self.ways.entry(began).or_default();
        let Some(lost) = ways.iter().position(|(led, _)| *led == ended) else { return ended };
        ways.truncate(lost);
        // Of the lines that were entered there and have no end.
        let open = self.began.iter().find(|(open, from)| **open > ended && **from == began);
        open.map_or(ended, |(open, _)| *open)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOME: Seat = (0, 0);

    #[test]
    fn who_leaves_is_back_and_the_line_that_left_hears_the_end() {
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
    fn a_lost_connection_ends_what_ran_behind_it() {
        let mut seats = Seats::default();
        seats.enter(1, HOME);
        seats.follow(1, (1, 100));
        seats.enter(2, HOME);
        assert_eq!((seats.end(1), seats.present(HOME)), (2, HOME));
    }
}
