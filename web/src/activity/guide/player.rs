//! Enters console lines as a user would: each once the previous one has finished, needs a
//! continuation, or reads input. Lesson tests use the native equivalent, `lab::typing`. Pure.

use lesson_data::presentation::parse_time;
use lesson_data::{CONTROL_KEY_DELAY_US, CTRL_C, CTRL_D, LINGER_US, Lesson, LessonStep};
use primitives::Micros;
use session_format::demonstration::is_hidden;
use std::collections::VecDeque;
use world_view::Frame;

/// Lets the cluster settle after the first election, before any lines are played.
pub(crate) const SETTLE_COMMAND: &str = "sleep 1";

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
    pub(crate) script: Option<Script>,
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

impl ConsoleStatus {
    pub(crate) fn of(frame: &Frame) -> ConsoleStatus {
        let host = frame.hosts.first();
        ConsoleStatus {
            now_us: frame.time_us,
            is_busy: host.is_some_and(|host| host.busy),
            is_reading: host.is_some_and(|host| host.reading),
            is_paused: frame.held,
        }
    }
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

/// Lines that are pasted together, and the time at which the next ones are due.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Cue {
    pub(crate) lines: String,
    pub(crate) until_us: Micros,
}

impl Cue {
    pub(crate) fn is_shown(&self) -> bool {
        !self.lines.is_empty() && !is_hidden(&self.lines)
    }
}

/// The part of a step's solution that has yet to be played.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Script {
    /// The first has been entered.
    pub(crate) cues: VecDeque<Cue>,
    /// How many more of the shown cues the user has asked for.
    pub(crate) requested: usize,
    /// The last time at which the terminal was busy. `None` once the wait runs at full speed.
    pub(crate) busy_us: Option<Micros>,
}

/// The first cue has no lines. Empty unless the solution begins and ends with a time.
pub(crate) fn cues(solution: &[String]) -> Vec<Cue> {
    let cue = |lines: &[String]| {
        let (last, lines) = lines.split_last()?;
        Some(Cue { lines: lines.join("\n"), until_us: parse_time(last)? })
    };
    let cues = solution.split_inclusive(|line| parse_time(line).is_some()).map(cue);
    let cues: Option<Vec<Cue>> = cues.collect();
    cues.filter(|it| it.first().is_some_and(|first| first.lines.is_empty())).unwrap_or_default()
}

pub(crate) fn is_timed(lesson: &Lesson) -> bool {
    let has_time = |line: Option<&String>| line.and_then(|it| parse_time(it)).is_some();
    let is_timed = |it: &LessonStep| has_time(it.solution.first()) && has_time(it.solution.last());
    !lesson.steps.is_empty() && lesson.steps.iter().all(is_timed)
}

/// A step's solution as people read it.
pub(crate) fn shown_solution(step: &LessonStep) -> Vec<String> {
    let has_times = !cues(&step.solution).is_empty();
    let is_shown = |line: &&String| !has_times || (parse_time(line).is_none() && !is_hidden(line));
    step.solution.iter().filter(is_shown).cloned().collect()
}

/// The step's solution as the player enters it. Time passes between the player's lines, so those of a
/// step that holds time are pasted together, up to the request that ends the hold.
pub(crate) fn join_held_lines(step: &LessonStep) -> Vec<String> {
    let is_key = |line: &str| line == CTRL_C || line == CTRL_D;
    let is_last = |line: &str| is_key(line) || wants_time(line) || line.starts_with("etcdctl ");
    let is_joined = |a: &String, b: &String| step.holds_time && !is_last(a) && !is_key(b);
    step.solution.chunk_by(is_joined).map(|lines| lines.join("\n")).collect()
}

/// Whether a line controls time itself, or leaves a command running in the background.
pub(crate) fn wants_time(line: &str) -> bool {
    let controls = ["lab play", "lab run", "lab step", "lab hold"];
    line.trim_end().ends_with('&') || controls.iter().any(|command| line.contains(command))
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

    #[test]
    fn only_a_held_steps_lines_are_pasted_together_and_not_past_a_key_or_a_pause() {
        let solution = ["a", "b", CTRL_C, "c", "lab hold", "d"].map(String::from).to_vec();
        let step = LessonStep { solution, ..LessonStep::default() };
        assert_eq!(join_held_lines(&step), step.solution);
        let held = LessonStep { holds_time: true, ..step };
        assert_eq!(join_held_lines(&held), ["a\nb", CTRL_C, "c\nlab hold", "d"]);
        let solution = ["a", "etcdctl get b", "c"].map(String::from).to_vec();
        assert_eq!(join_held_lines(&LessonStep { solution, ..held }), ["a\netcdctl get b", "c"]);
    }
}
