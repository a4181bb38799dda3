//! Editing commands: kill, yank, transpose and yank-last-arg.

use super::keys::Motion;
use super::{History, KILLS_MAX, LastCommand, LineEditor, words};

impl LineEditor {
    /// The position that a motion leads to. In multi-line text, start and end refer to the current
    /// line.
    pub(super) fn motion_target(&self, motion: Motion) -> usize {
        let text = self.text.as_str();
        let at = self.cursor;
        match motion {
            Motion::Left => words::previous_grapheme(text, at),
            Motion::Right => words::next_grapheme(text, at),
            Motion::Start => text[..at].rfind('\n').map_or(0, |newline| newline + 1),
            Motion::End => text[at..].find('\n').map_or(text.len(), |newline| at + newline),
            Motion::WordLeft => words::word_left(text, at),
            Motion::WordRight => words::word_right(text, at),
            Motion::BlankLeft => words::unix_word_left(text, at),
        }
    }

    /// Replaces a range and puts the cursor after the new text.
    pub(super) fn replace(&mut self, start: usize, end: usize, with: &str) {
        self.text.replace_range(start..end, with);
        self.cursor = start + with.len();
    }

    /// Kills the text up to the motion's target. Consecutive kills form one kill ring entry.
    pub(super) fn kill(&mut self, motion: Motion, joins: bool) {
        let to = self.motion_target(motion);
        let start = to.min(self.cursor);
        let end = to.max(self.cursor);
        let cut = self.text[start..end].to_owned();
        let is_back = to < self.cursor;
        self.replace(start, end, "");
        self.last = LastCommand::Kill;
        if cut.is_empty() {
            return;
        }
        match self.kill_ring.last_mut() {
            Some(newest) if joins && is_back => newest.insert_str(0, &cut),
            Some(newest) if joins => newest.push_str(&cut),
            _ => self.kill_ring.push(cut),
        }
        let excess = self.kill_ring.len().saturating_sub(KILLS_MAX);
        self.kill_ring.drain(..excess);
    }

    pub(super) fn yank(&mut self) {
        let Some(newest) = self.kill_ring.last().cloned() else { return };
        let start = self.cursor;
        self.replace(start, start, &newest);
        self.last = LastCommand::Yank { start, nth: 0 };
    }

    /// Alt-Y after Ctrl-Y: replaces the yanked text with the previous kill ring entry.
    pub(super) fn yank_pop(&mut self, last: &LastCommand) {
        let LastCommand::Yank { start, nth } = *last else { return };
        let nth = (nth + 1) % self.kill_ring.len().max(1);
        let Some(piece) = self.kill_ring.iter().rev().nth(nth).cloned() else { return };
        self.replace(start, self.cursor, &piece);
        self.last = LastCommand::Yank { start, nth };
    }

    /// Swaps the characters around the cursor; at the end, the last two.
    pub(super) fn transpose(&mut self) {
        let at_end = self.cursor == self.text.len();
        let middle =
            if at_end { words::previous_grapheme(&self.text, self.cursor) } else { self.cursor };
        let start = words::previous_grapheme(&self.text, middle);
        if start == middle {
            return;
        }
        let end = words::next_grapheme(&self.text, middle);
        let swapped = format!("{}{}", &self.text[middle..end], &self.text[start..middle]);
        self.replace(start, end, &swapped);
    }

    /// Alt-`.`: inserts the last word of the previous line. Repeating it goes further back.
    pub(super) fn yank_last_arg(&mut self, last: &LastCommand, history: &History) {
        let (start, back) = match *last {
            LastCommand::YankLastArg { start, back } => (start, back + 1),
            _ => (self.cursor, 1),
        };
        match history.nth_newest(back) {
            Some(line) => {
                self.replace(start, self.cursor, words::last_word(line));
                self.last = LastCommand::YankLastArg { start, back };
            }
            // No older line, so keep the inserted word. Further presses change nothing.
            None => self.last = last.clone(),
        }
    }
}
