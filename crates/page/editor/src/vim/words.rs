//! Word motions, with the same edge cases as `fwd_word` and its relatives in vim's `textobject.c`.
//!
//! A [`Walker`] also visits the position after each line's last character, which counts as blank.

use crate::buffer::{Buffer, Pos, is_blank, is_word_char};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CharClass {
    Blank,
    Punctuation,
    Word,
}

pub(super) struct Walker<'a> {
    pub(super) buffer: &'a Buffer,
    pub(super) pos: Pos,
    /// Words are separated only by blanks, as for `W`.
    pub(super) is_big: bool,
}

impl Walker<'_> {
    pub(super) fn char(&self) -> Option<char> {
        self.buffer.char_at(self.pos)
    }

    pub(super) fn class(&self) -> CharClass {
        match self.char() {
            Some(c) if is_word_char(c) || self.is_big && !is_blank(c) => CharClass::Word,
            Some(c) if !is_blank(c) => CharClass::Punctuation,
            _ => CharClass::Blank,
        }
    }

    fn is_on_empty_line(&self) -> bool {
        self.buffer.line(self.pos.line).is_empty()
    }

    /// Moves forward by one. Returns whether that left the line's text, or `None` at the very end.
    pub(super) fn forward(&mut self) -> Option<bool> {
        if self.char().is_some() {
            self.pos.col += 1;
            return Some(self.char().is_none());
        }
        self.pos = (self.pos.line < self.buffer.last_line_index())
            .then(|| Pos::new(self.pos.line + 1, 0))?;
        Some(true)
    }

    pub(super) fn back(&mut self) -> Option<()> {
        self.pos = match self.pos.col {
            0 => self.buffer.line_end(self.pos.line.checked_sub(1)?),
            col => Pos::new(self.pos.line, col - 1),
        };
        Some(())
    }

    /// Like `forward`, but skips the position after a line's last character.
    pub(super) fn next_char(&mut self) -> Option<()> {
        if self.forward()? && self.pos.col > 0 {
            self.forward()?;
        }
        Some(())
    }

    pub(super) fn previous_char(&mut self) -> Option<()> {
        self.back()?;
        if self.char().is_none() && self.pos.col > 0 {
            self.back()?;
        }
        Some(())
    }

    /// `w`. An operator `stops_at_line_end` on its last word.
    pub(super) fn next_word(&mut self, stops_at_line_end: bool) -> Option<()> {
        let class = self.class();
        let is_last_line = self.pos.line == self.buffer.last_line_index();
        let mut has_left = self.forward().filter(|has_left| !(*has_left && is_last_line))?;
        let mut is_in_word = class != CharClass::Blank;
        while !(has_left && stops_at_line_end) {
            is_in_word &= self.class() == class;
            if !is_in_word && (self.class() != CharClass::Blank || self.is_on_empty_line()) {
                break;
            }
            let Some(left) = self.forward() else { break };
            has_left = left;
        }
        Some(())
    }

    /// `e`. With `can_stay`, the end of a word is already the goal, as for `cw`.
    pub(super) fn word_end(&mut self, can_stay: bool, stops_at_empty_line: bool) -> Option<()> {
        let mut class = self.class();
        self.forward()?;
        if class == CharClass::Blank || self.class() != class && !can_stay {
            while self.class() == CharClass::Blank {
                if stops_at_empty_line && self.is_on_empty_line() {
                    return Some(());
                }
                self.forward()?;
            }
            class = self.class();
        }
        while self.class() == class {
            self.forward()?;
        }
        self.back()
    }

    /// `b`.
    pub(super) fn previous_word(&mut self) -> Option<()> {
        self.back()?;
        while self.class() == CharClass::Blank {
            if self.is_on_empty_line() || self.back().is_none() {
                return Some(());
            }
        }
        self.word_start();
        Some(())
    }

    /// `ge`.
    pub(super) fn previous_word_end(&mut self) -> Option<()> {
        if self.class() != CharClass::Blank {
            let start = self.pos;
            self.word_start();
            if self.pos == Pos::default() && start != self.pos {
                return Some(());
            }
        }
        self.back()?;
        while self.class() == CharClass::Blank && !self.is_on_empty_line() && self.back().is_some()
        {
        }
        Some(())
    }

    /// Moves to the start of the run of this class in the line.
    pub(super) fn word_start(&mut self) {
        let class = self.class();
        while self.pos.col > 0 {
            self.pos.col -= 1;
            if self.class() != class {
                self.pos.col += 1;
                break;
            }
        }
    }
}
