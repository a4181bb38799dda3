//! Motions: where each one leads, and how much of the way an operator takes.

use super::command::{Motion, Operator};
use super::words::{CharClass, Walker};
use super::{BEEP, Outcome, Vim};
use crate::buffer::{Pos, is_blank};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MotionKind {
    Exclusive,
    Inclusive,
    Linewise,
}

use MotionKind::{Exclusive, Inclusive, Linewise};

const BRACKETS: [(char, char); 3] = [('(', ')'), ('[', ']'), ('{', '}')];

impl Vim {
    pub(super) fn word_walker(&self, pos: Pos, is_big: bool) -> Walker<'_> {
        Walker { buffer: &self.window.buffer, pos, is_big }
    }

    /// Runs a motion without an operator.
    pub(super) fn move_by(&mut self, motion: &Motion, count: Option<usize>) -> Outcome {
        let from = self.window.cursor;
        let goal = self.window.goal_column;
        let (pos, _) = self.resolve_motion(motion, count, None)?;
        self.set_cursor(pos);
        match motion {
            Motion::Key('j' | 'k') => self.window.goal_column = goal,
            Motion::Key('$') => self.window.goal_column = usize::MAX,
            Motion::Key('|') => self.window.goal_column = count.unwrap_or(1) - 1,
            Motion::Key('G' | '%' | '{' | '}' | 'H' | 'M' | 'L' | 'n' | 'N' | '*' | '#')
            | Motion::Pair('\'' | '`', _)
            | Motion::Pair('g', 'g')
            | Motion::Search(..) => self.window.buffer.set_mark('\'', from),
            _ => {}
        }
        Ok(())
    }

    /// The line that is `count` lines below the cursor, or the last. Fails on the last line.
    pub(super) fn line_below(&self, count: usize) -> Outcome<usize> {
        let line = self.window.cursor.line;
        let last = self.window.buffer.last_line_index();
        if count > 0 && line == last { Err(BEEP) } else { Ok((line + count).min(last)) }
    }

    fn line_above(&self, count: usize) -> Outcome<usize> {
        let line = self.window.cursor.line;
        if line == 0 { Err(BEEP) } else { Ok(line.saturating_sub(count)) }
    }

    pub(super) fn resolve_motion(
        &mut self,
        motion: &Motion,
        given: Option<usize>,
        operator: Option<Operator>,
    ) -> Outcome<(Pos, MotionKind)> {
        let cursor = self.window.cursor;
        let count = given.unwrap_or(1);
        let last = self.window.buffer.last_line_index();
        let column = |col| Pos::new(cursor.line, col);
        let whole_line = |vim: &Vim, line| (vim.first_non_blank(line), Linewise);
        let at_goal = |vim: &Vim, line| vim.window.pos_at_column(line, vim.window.goal_column);
        let length = self.window.cursor_line().len();
        let may_pass_end = operator.is_some() || self.selection.is_some();
        Ok(match *motion {
            Motion::Key('h') if cursor.col == 0 && operator.is_none() => return Err(BEEP),
            Motion::Key('h') => (column(cursor.col.saturating_sub(count)), Exclusive),
            Motion::Key('l') if cursor.col + 1 >= length && !may_pass_end => return Err(BEEP),
            Motion::Key('l') => (column((cursor.col + count).min(length)), Exclusive),
            Motion::Key(c @ (' ' | '\x08')) => {
                let mut walker = self.word_walker(cursor, false);
                (0..count).try_for_each(|_| match c {
                    ' ' => walker.next_char(),
                    _ if operator.is_some() => walker.back(),
                    _ => walker.previous_char(),
                });
                (walker.pos, Exclusive)
            }
            Motion::Key('j') => (at_goal(self, self.line_below(count)?), Linewise),
            Motion::Key('k') => (at_goal(self, self.line_above(count)?), Linewise),
            Motion::Pair('g', 'j') => (self.pos_rows_below(count as isize), Exclusive),
            Motion::Pair('g', 'k') => (self.pos_rows_below(-(count as isize)), Exclusive),
            Motion::Key('+') => whole_line(self, self.line_below(count)?),
            Motion::Key('-') => whole_line(self, self.line_above(count)?),
            Motion::Key('_') => whole_line(self, self.line_below(count - 1)?),
            Motion::Key('0') => (column(0), Exclusive),
            Motion::Key('^') => (self.first_non_blank(cursor.line), Exclusive),
            Motion::Key('|') => (self.window.pos_at_column(cursor.line, count - 1), Exclusive),
            Motion::Key('$') => {
                (self.window.buffer.line_end(self.line_below(count - 1)?), Inclusive)
            }
            Motion::Pair('g', '_') => {
                let line = self.line_below(count - 1)?;
                let col = self.window.buffer.line(line).iter().rposition(|c| !is_blank(*c));
                (Pos::new(line, col.unwrap_or(0)), Inclusive)
            }
            Motion::Key('G') => whole_line(self, given.map_or(last, |line| line - 1)),
            Motion::Pair('g', 'g') => whole_line(self, count - 1),
            Motion::Key(c @ ('H' | 'M' | 'L')) => {
                let top = self.window.top;
                let bottom = self.window.bottom_line();
                let (first, end) = match operator {
                    Some(_) => (top, bottom),
                    None => self.window.cursor_range(),
                };
                let line = match c {
                    'H' => top + count - 1,
                    'M' => top + (bottom - top) / 2,
                    _ => bottom.saturating_sub(count - 1),
                };
                whole_line(self, line.clamp(first, end))
            }
            Motion::Key(c @ ('w' | 'W' | 'e' | 'E')) => self.word_forward(c, count, operator)?,
            Motion::Key(c @ ('b' | 'B')) | Motion::Pair('g', c) => {
                let mut walker = self.word_walker(cursor, c.is_uppercase());
                let to_end = c == 'e' || c == 'E';
                let step = if to_end { Walker::previous_word_end } else { Walker::previous_word };
                let has_failed = (0..count).try_for_each(|_| step(&mut walker)).is_none();
                if has_failed && (operator.is_some() || walker.pos == cursor) {
                    return Err(BEEP);
                }
                (walker.pos, if to_end { Inclusive } else { Exclusive })
            }
            Motion::Key(c @ ('{' | '}')) => self.paragraph_motion(c == '}', count)?,
            Motion::Key('%') if count > 100 => return Err(BEEP),
            Motion::Key('%') if given.is_some() => {
                whole_line(self, (count * (last + 1)).div_ceil(100) - 1)
            }
            Motion::Key('%') => (self.matching_bracket().ok_or(BEEP)?, Inclusive),
            Motion::Key(c @ (';' | ',')) => {
                let (kind, wanted) = self.last_find.ok_or(BEEP)?;
                let kind = if c == ',' { char::from(kind as u8 ^ 0x20) } else { kind };
                self.find_char(kind, wanted, count, true)?
            }
            Motion::Pair(kind @ ('\'' | '`'), name) => {
                let pos = self.mark_pos(name)?;
                if kind == '`' { (pos, Exclusive) } else { whole_line(self, pos.line) }
            }
            Motion::Pair(kind, wanted) => {
                self.last_find = Some((kind, wanted));
                self.find_char(kind, wanted, count, false)?
            }
            Motion::Key(c @ ('*' | '#')) => (self.search_word(c == '#', count)?, Exclusive),
            Motion::Key(c) => (self.search_next(cursor, c == 'N', count)?, Exclusive),
            Motion::Search(kind, ref typed) => {
                (self.search_for(kind, typed.as_deref().unwrap_or_default(), count)?, Exclusive)
            }
        })
    }

    pub(super) fn mark_pos(&self, name: char) -> Outcome<Pos> {
        let name = if name == '`' { '\'' } else { name };
        let start = (name == '\'').then(Pos::default);
        self.window.buffer.mark(name).or(start).ok_or("E20: Mark not set".into())
    }

    /// The position that many screen rows below the cursor.
    fn pos_rows_below(&self, rows: isize) -> Pos {
        let window = &self.window;
        let width = self.window.text_columns();
        let last_row = |line| window.text_width(window.buffer.line(line)).saturating_sub(1) / width;
        let column = window.column_of(window.cursor);
        let mut line = window.cursor.line;
        let mut row = column / width;
        for _ in 0..rows.unsigned_abs() {
            (line, row) = match rows > 0 {
                true if row < last_row(line) => (line, row + 1),
                true if line < window.buffer.last_line_index() => (line + 1, 0),
                false if row > 0 => (line, row - 1),
                false if line > 0 => (line - 1, last_row(line - 1)),
                _ => break,
            };
        }
        window.pos_at_column(line, row * width + column % width)
    }

    fn word_forward(
        &self,
        key: char,
        count: usize,
        operator: Option<Operator>,
    ) -> Outcome<(Pos, MotionKind)> {
        let cursor = self.window.cursor;
        let mut walker = self.word_walker(cursor, key.is_uppercase());
        let is_e = key.eq_ignore_ascii_case(&'e');
        // `cw` leaves the blanks after the word.
        let is_cw =
            !is_e && operator == Some(Operator::Change) && walker.class() != CharClass::Blank;
        let moved = (0..count).try_for_each(|index| {
            if is_e || is_cw {
                walker.word_end(is_cw && index == 0, false)
            } else {
                walker.next_word(operator.is_some() && index + 1 == count)
            }
        });
        let mut pos = walker.pos;
        let mut reach = if is_e || is_cw { Inclusive } else { Exclusive };
        if pos > cursor && pos.col > 0 && walker.char().is_none() && self.selection.is_none() {
            (pos.col, reach) = (pos.col - 1, Inclusive);
        }
        if moved.is_none() && operator.is_none() && pos == cursor {
            Err(BEEP)
        } else {
            Ok((pos, reach))
        }
    }

    fn paragraph_motion(&self, is_forward: bool, count: usize) -> Outcome<(Pos, MotionKind)> {
        let buffer = &self.window.buffer;
        let mut line = self.window.cursor.line;
        let edge = if is_forward { buffer.last_line_index() } else { 0 };
        for remaining in (0..count).rev() {
            let mut has_text = false;
            while !(has_text && buffer.line(line).is_empty()) {
                has_text |= !buffer.line(line).is_empty();
                if line == edge && remaining > 0 {
                    return Err(BEEP);
                } else if line == edge {
                    break;
                }
                line = if is_forward { line + 1 } else { line - 1 };
            }
        }
        Ok(match buffer.line(line).len() {
            length @ 1.. if is_forward => (Pos::new(line, length - 1), Inclusive),
            _ => (Pos::new(line, 0), Exclusive),
        })
    }

    fn find_char(
        &self,
        kind: char,
        wanted: char,
        count: usize,
        is_repeat: bool,
    ) -> Outcome<(Pos, MotionKind)> {
        let Pos { line, col } = self.window.cursor;
        let text = self.window.cursor_line();
        let before = usize::from(kind.eq_ignore_ascii_case(&'t'));
        // A repeated `t` would otherwise never get past the match next to the cursor.
        let skipped = if is_repeat && count == 1 { before } else { 0 };
        let is_wanted = |at: &usize| text.get(*at) == Some(&wanted);
        if kind.is_lowercase() {
            let found = (col + 1 + skipped..text.len()).filter(is_wanted).nth(count - 1);
            Ok((Pos::new(line, found.ok_or(BEEP)? - before), Inclusive))
        } else {
            let found = (0..col.saturating_sub(skipped)).rev().filter(is_wanted).nth(count - 1);
            Ok((Pos::new(line, found.ok_or(BEEP)? + before), Exclusive))
        }
    }

    fn matching_bracket(&self) -> Option<Pos> {
        let Pos { line, col } = self.window.cursor;
        self.window.cursor_line().iter().enumerate().skip(col).find_map(|(col, c)| {
            let pair = BRACKETS.iter().find(|(open, close)| c == open || c == close)?;
            Some(self.find_unmatched_bracket(Pos::new(line, col), *pair, *c == pair.0))
        })?
    }

    /// The next closing bracket, or the previous opening one, that has no partner on the way.
    /// Like vim, it skips brackets in a string that `from` is not in.
    pub(super) fn find_unmatched_bracket(
        &self,
        from: Pos,
        (open, close): (char, char),
        is_forward: bool,
    ) -> Option<Pos> {
        let (nested, wanted) = if is_forward { (open, close) } else { (close, open) };
        let mut walker = self.word_walker(from, false);
        let mut depth = 0;
        let mut is_quoted = false;
        let is_quote =
            |text: &[char], col: usize| text[col] == '"' && (col == 0 || text[col - 1] != '\\');
        let is_balanced =
            |text: &[char]| (0..text.len()).filter(|col| is_quote(text, *col)).count() % 2 == 0;
        let mut has_strings = is_balanced(self.window.buffer.line(from.line));
        loop {
            let line = walker.pos.line;
            if is_forward { walker.forward().map(drop) } else { walker.back() }?;
            let text = self.window.buffer.line(walker.pos.line);
            if walker.pos.line != line {
                (is_quoted, has_strings) = (false, is_balanced(text));
            }
            match walker.char() {
                Some('"') if has_strings && is_quote(text, walker.pos.col) => is_quoted ^= true,
                _ if is_quoted => {}
                Some(c) if c == nested => depth += 1,
                Some(c) if c == wanted && depth == 0 => return Some(walker.pos),
                Some(c) if c == wanted => depth -= 1,
                _ => {}
            }
        }
    }
}
