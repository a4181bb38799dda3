//! Enters console lines as a user would: each once the previous one has finished, needs a
//! continuation, or reads input. Lesson tests use the native equivalent, `lab::typing`. Pure.

use lesson_data::{CONTROL_KEY_DELAY_US, CTRL_C, CTRL_D, LINGER_US};
use std::collections::VecDeque;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Player {
    lines: VecDeque<String>,
    /// The entered line that has not finished yet.
    entered: Option<PendingLine>,
    /// Do not show the lines in the console.
    pub(crate) is_quiet: bool,
    /// After the last quiet line, background programs get until then.
    linger_until_us: Option<u64>,
    /// In a timed lesson, this takes the place of the lines.
    pub(super) script: Option<crate::activity::lesson::timed::Script>,
}

#[derive(Clone, Debug, Default, PartialEq)]
struct PendingLine {
    /// 0 for Ctrl-C or Ctrl-D.
    call: u64,
    at_us: u64,
    /// A reading program must have consumed this line before it gets the next.
    is_consumed: bool,
    has_ended: bool,
    is_unfinished: bool,
}

/// A snapshot of the console's status.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ConsoleStatus {
    pub(crate) now_us: u64,
    pub(crate) is_busy: bool,
    pub(crate) is_reading: bool,
    pub(crate) is_paused: bool,
}

impl Player {
    pub(crate) fn new(lines: &[String], is_quiet: bool) -> Player {
        Player { lines: lines.iter().cloned().collect(), is_quiet, ..Player::default() }
    }

    pub(crate) fn is_done(&self) -> bool {
        self.lines.is_empty()
            && self.entered.is_none()
            && self.script.is_none()
            && self.linger_until_us.is_none()
    }

    /// The number of lines that have not finished.
    pub(crate) fn remaining(&self) -> usize {
        self.lines.len() + usize::from(self.entered.is_some())
    }

    /// The line to enter now, if any. Call [`Player::mark_entered`] after entering it.
    pub(crate) fn next_line(&mut self, moment: ConsoleStatus) -> Option<String> {
        let is_key = self.lines.front().is_some_and(|line| line == CTRL_C || line == CTRL_D);
        if self.entered.as_ref().is_some_and(|entered| entered.is_finished(moment, is_key)) {
            self.entered = None;
            self.linger_until_us =
                (self.is_quiet && self.lines.is_empty()).then_some(moment.now_us + LINGER_US);
        }
        self.linger_until_us.take_if(|until_us| moment.is_paused || moment.now_us >= *until_us);
        if self.entered.is_some() { None } else { self.lines.pop_front() }
    }

    pub(crate) fn mark_entered(&mut self, call: u64, moment: ConsoleStatus) {
        let is_consumed = !moment.is_reading;
        self.entered =
            Some(PendingLine { call, at_us: moment.now_us, is_consumed, ..PendingLine::default() });
    }

    /// Marks a line as about to be entered, so that it does not count as finished.
    pub(crate) fn mark_scheduled(&mut self) {
        self.entered =
            Some(PendingLine { at_us: u64::MAX - CONTROL_KEY_DELAY_US, ..PendingLine::default() });
    }

    /// Records that a command has finished.
    pub(crate) fn mark_ended(&mut self) {
        if let Some(entered) = &mut self.entered {
            entered.has_ended = true;
        }
    }

    pub(crate) fn mark_unfinished(&mut self) {
        if let Some(entered) = &mut self.entered {
            entered.is_unfinished = true;
        }
    }

    pub(crate) fn mark_consumed(&mut self, call: u64) {
        if let Some(entered) = &mut self.entered {
            entered.is_consumed |= entered.call == call;
        }
    }
}

impl PendingLine {
    fn is_finished(&self, moment: ConsoleStatus, key_is_next: bool) -> bool {
        self.is_unfinished
            || (self.has_ended && !moment.is_busy)
            || (self.is_consumed && moment.is_reading)
            || (key_is_next && moment.now_us >= self.at_us + CONTROL_KEY_DELAY_US)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn player(lines: &[&str]) -> Player {
        let lines: Vec<String> = lines.iter().map(|line| (*line).to_string()).collect();
        Player::new(&lines, true)
    }

    const IDLE: ConsoleStatus =
        ConsoleStatus { now_us: 0, is_busy: false, is_reading: false, is_paused: false };
    const BUSY: ConsoleStatus = ConsoleStatus { is_busy: true, ..IDLE };
    const READING: ConsoleStatus = ConsoleStatus { is_busy: true, is_reading: true, ..IDLE };

    #[test]
    fn a_line_waits_for_the_end_of_the_one_before() {
        let mut player = player(&["a", "b"]);
        assert_eq!(player.next_line(IDLE).as_deref(), Some("a"));
        player.mark_entered(1, IDLE);
        assert_eq!(player.next_line(IDLE), None, "nothing has been heard of it");
        player.mark_ended();
        assert_eq!(player.next_line(BUSY), None);
        assert_eq!(player.next_line(IDLE).as_deref(), Some("b"));
        player.mark_entered(2, IDLE);
        assert!(!player.is_done());
        player.mark_ended();
        assert_eq!(player.next_line(IDLE), None);
        assert!(!player.is_done(), "a background program gets some time");
        player.next_line(ConsoleStatus { now_us: LINGER_US, ..IDLE });
        assert!(player.is_done());
    }

    #[test]
    fn a_reading_program_gets_each_line_after_consuming_the_last() {
        let mut player = player(&["txn -i", "x", "y"]);
        player.next_line(IDLE);
        player.mark_entered(1, IDLE);
        assert_eq!(player.next_line(READING).as_deref(), Some("x"));
        player.mark_entered(2, READING);
        assert_eq!(player.next_line(READING), None, "it may not have read it yet");
        player.mark_consumed(2);
        assert_eq!(player.next_line(READING).as_deref(), Some("y"));
    }

    #[test]
    fn ctrl_c_ends_endless_commands_and_continuations_follow_at_once() {
        let mut player = player(&["watch", CTRL_C, "for x in 1", "do"]);
        player.next_line(IDLE);
        player.mark_entered(1, BUSY);
        assert_eq!(player.next_line(ConsoleStatus { now_us: 999_999, ..BUSY }), None);
        assert_eq!(
            player.next_line(ConsoleStatus { now_us: 1_000_000, ..BUSY }).as_deref(),
            Some(CTRL_C)
        );
        player.mark_entered(0, BUSY);
        player.mark_ended();
        assert_eq!(player.next_line(IDLE).as_deref(), Some("for x in 1"));
        player.mark_entered(2, IDLE);
        player.mark_unfinished();
        assert_eq!(player.next_line(IDLE).as_deref(), Some("do"));
    }
}
