//! Editing commands: kill, yank, transpose, change of case and yank-last-arg.

use super::keys::{Case, Motion};
use super::{History, LastCommand, LineEditor, words};

/// The size of the kill ring.
const KILLS_MAX: usize = 10;

impl LineEditor {
    /// The position that a motion leads to.
    pub(super) fn motion_target(&self, motion: Motion) -> usize {
        let text = self.text();
        let at = self.cursor;
        match motion {
            Motion::Left => words::previous_grapheme(text, at),
            Motion::Right => words::next_grapheme(text, at),
            Motion::Start => 0,
            Motion::End => text.len(),
            Motion::WordLeft => words::word_left(text, at),
            Motion::WordRight => words::word_right(text, at),
            Motion::BlankLeft => words::unix_word_left(text, at),
        }
    }

    /// Deletes the text up to the motion's target, and returns it.
    pub(super) fn delete(&mut self, motion: Motion) -> String {
        let to = self.motion_target(motion);
        let range = to.min(self.cursor)..to.max(self.cursor);
        let cut = self.text()[range.clone()].to_owned();
        self.replace(&[(range, "")]);
        cut
    }

    /// Kills the text up to the motion's target. Consecutive kills form one kill ring entry.
    pub(super) fn kill(&mut self, motion: Motion, joins: bool) {
        let is_back = !matches!(motion, Motion::End | Motion::WordRight);
        let cut = self.delete(motion);
        if !(is_back && cut.is_empty()) {
            self.mark = self.cursor;
        }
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
        self.kill_index = self.kill_ring.len() - 1;
        self.last = LastCommand::Kill;
    }

    pub(super) fn yank(&mut self) {
        let Some(piece) = self.kill_ring.get(self.kill_index).cloned() else { return };
        self.mark = self.cursor;
        self.insert(&piece);
        self.last = LastCommand::Yank;
    }

    /// Alt-Y after Ctrl-Y: replaces the yanked text with the previous kill ring entry.
    pub(super) fn yank_pop(&mut self) {
        self.replace(&[(self.mark..self.cursor, "")]);
        self.kill_index = self.kill_index.checked_sub(1).unwrap_or(self.kill_ring.len() - 1);
        self.yank();
    }

    /// Swaps the characters around the cursor; at the end, the last two.
    pub(super) fn transpose_characters(&mut self) {
        let text = self.text().to_owned();
        let at_end = self.cursor == text.len();
        let middle = if at_end { self.motion_target(Motion::Left) } else { self.cursor };
        let start = words::previous_grapheme(&text, middle);
        if start < middle {
            let after = start + words::next_grapheme(&text, middle) - middle;
            self.replace(&[(start..middle, ""), (after..after, &text[start..middle])]);
        }
    }

    /// Swaps the words around the cursor; at the end, the last two.
    pub(super) fn transpose_words(&mut self) {
        let text = self.text().to_owned();
        let end = self.motion_target(Motion::WordRight);
        let second = words::word_left(&text, end)..end;
        let start = words::word_left(&text, second.start);
        let first = start..words::word_right(&text, start);
        if first.start < second.start && first.end <= second.start {
            self.replace(&[(second.clone(), &text[first.clone()]), (first, &text[second])]);
            self.cursor = end;
        }
    }

    /// Changes the case from the cursor to the end of the word.
    pub(super) fn change_case(&mut self, case: Case) {
        let range = self.cursor..self.motion_target(Motion::WordRight);
        let old = &self.text()[range.clone()];
        let new = match case {
            Case::Upper => old.to_uppercase(),
            Case::Lower => old.to_lowercase(),
            Case::Capital => {
                let first = old.find(char::is_alphanumeric).unwrap_or(old.len());
                let (head, tail) = old.split_at(words::next_grapheme(old, first));
                head.to_uppercase() + &tail.to_lowercase()
            }
        };

        let mark = self.mark;
        self.replace(&[(range, &new)]);
        self.mark = mark;
    }

    /// Alt-`.`: inserts the last word of the previous line. Repeating it goes further back.
    pub(super) fn yank_last_arg(&mut self, last: LastCommand, history: &History) {
        let mut back = self.history_offset + 1;
        if let LastCommand::YankLastArg { back: previous, has_inserted } = last {
            back = previous + 1;
            if has_inserted {
                self.undo();
            }
        }

        let word = self.line_at(history, back).map_or("", words::last_word).to_owned();
        if !word.is_empty() {
            self.mark = self.cursor;
            self.replace(&[(self.cursor..self.cursor, &word)]);
        }
        self.last = LastCommand::YankLastArg { back, has_inserted: !word.is_empty() };
    }
}
