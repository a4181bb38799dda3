//! Insert and Replace mode.

use super::block::BlockInsert;
use super::command::{Action, Command};
use super::words::CharClass;
use super::{BEEP, LastChange, Outcome, RegionShape, Vim, unsupported_error};
use crate::Key;
use crate::buffer::{Line, Pos, indent_len, is_blank, join_lines, split_lines};

#[derive(Default)]
pub(super) struct InsertState {
    start: Pos,
    count: usize,
    /// The keys so far, for the count and for `.`.
    typed: Vec<Key>,
    /// Each repetition goes on a new line, as for `o`.
    opens_lines: bool,
    /// The cursor has moved, so further typing is a new change.
    was_interrupted: bool,
    /// Ctrl-R was pressed.
    wants_register: bool,
    /// The line has only its automatic indent, which is removed if nothing is typed.
    pub(super) has_bare_indent: bool,
    /// In Replace mode, the overwritten characters, which Backspace restores.
    pub(super) replaced: Option<Vec<Option<char>>>,
    pub(super) block: Option<BlockInsert>,
}

impl Vim {
    pub(super) fn start_insert(&mut self, pos: Pos, count: usize) -> &mut InsertState {
        let start = self.window.buffer.clamp(pos);
        self.message = None;
        self.insert = Some(InsertState::default());
        self.set_cursor(start);
        self.insert.insert(InsertState { start, count, ..InsertState::default() })
    }

    /// The indent for a new line next to this one.
    pub(super) fn auto_indent(&self, line: usize) -> Line {
        let text = self.window.buffer.line(line);
        let width = self.expanded_width(&text[..indent_len(text)]);
        self.blanks_for_columns(0..if self.should_auto_indent() { width } else { 0 })
    }

    pub(super) fn open_line(&mut self, is_below: bool, count: usize) {
        let indent = self.auto_indent(self.window.cursor.line);
        let line = self.window.cursor.line + usize::from(is_below);
        self.window.buffer.splice(line, 0, vec![indent]);
        let insert = self.start_insert(self.window.buffer.line_end(line), count);
        (insert.opens_lines, insert.has_bare_indent) = (true, true);
    }

    /// Inserts pasted text in one step.
    pub(super) fn insert_text(&mut self, text: &str) {
        let cursor = self.window.cursor;
        self.window.buffer.undo_cursor = cursor;
        let end = self.window.buffer.replace(cursor, cursor, split_lines(text));
        if let Some(insert) = &mut self.insert {
            insert.typed.extend(text.chars().map(Key::Literal));
            insert.has_bare_indent = false;
        }
        self.set_cursor(end);
    }

    pub(super) fn handle_insert_key(&mut self, key: Key) -> Outcome {
        let insert = self.insert.as_mut().ok_or(BEEP)?;
        let cursor = self.window.cursor;
        if std::mem::take(&mut insert.wants_register) {
            let Key::Char(name) = key else { return Err(BEEP) };
            let register = self.register(Some(name))?;
            let end = if register.shape == RegionShape::Lines { "\n" } else { "" };
            let text = join_lines(&register.lines) + end;
            self.check_capacity(text.len())?;
            self.insert_text(&text);
            return Ok(());
        }
        match key {
            Key::Esc => return self.finish_insert(),
            Key::Ctrl('c') => {
                (insert.count, insert.block) = (1, None);
                return self.finish_insert();
            }
            Key::Ctrl('o') => {
                (insert.count, insert.block) = (1, None);
                self.finish_insert()?;
                self.set_cursor(cursor);
                self.resume_insert = Some(cursor);
            }
            Key::Ctrl('r') => insert.wants_register = true,
            Key::Insert => insert.replaced = insert.replaced.is_none().then(Vec::new),
            Key::Left | Key::Right | Key::Up | Key::Down | Key::Home | Key::End => {
                self.move_in_insert(key)
            }
            Key::WordLeft | Key::WordRight | Key::PageUp | Key::PageDown => {
                self.move_in_insert(key)
            }
            _ => self.apply_edit_keys(&[key])?,
        }
        Ok(())
    }

    /// Continues after the one command of Ctrl-O.
    pub(super) fn resume_insert(&mut self, left_at: Pos) {
        self.resume_insert = None;
        if self.insert.is_none() {
            let mut pos = self.window.cursor;
            let was_at_end = left_at.line == pos.line && left_at.col > pos.col;
            if pos.col + 1 == self.window.cursor_line().len()
                && (was_at_end || self.window.goal_column == usize::MAX)
            {
                pos.col += 1;
            }
            self.window.buffer.end_undo_step();
            self.start_insert(pos, 1).was_interrupted = true;
        }
    }

    fn move_in_insert(&mut self, key: Key) {
        let goal = self.window.goal_column;
        let cursor = self.window.cursor;
        let mut walker = self.word_walker(cursor, false);
        let to = match key {
            Key::Left => Pos::new(cursor.line, cursor.col.saturating_sub(1)),
            Key::Right => Pos::new(cursor.line, cursor.col + 1),
            Key::Up if cursor.line > 0 => self.window.pos_at_column(cursor.line - 1, goal),
            Key::Down if cursor.line < self.window.buffer.last_line_index() => {
                self.window.pos_at_column(cursor.line + 1, goal)
            }
            Key::Home => Pos::new(cursor.line, 0),
            Key::End => self.window.buffer.line_end(cursor.line),
            Key::WordLeft => walker.previous_word().map_or(cursor, |()| walker.pos),
            Key::WordRight => walker.next_word(false).map_or(walker.pos, |()| walker.pos),
            _ => cursor,
        };
        if to.line != cursor.line {
            self.drop_bare_indent();
        }
        self.interrupt_insert();
        self.set_cursor(to);
        let page = self.window.height.saturating_sub(2).max(1) as isize;
        match key {
            Key::Up | Key::Down => self.window.goal_column = goal,
            Key::End => self.window.goal_column = usize::MAX,
            Key::PageUp => self.scroll_pages(-page),
            Key::PageDown => self.scroll_pages(page),
            _ => {}
        }
    }

    /// Moving the cursor ends the undo step and the text that `.` repeats.
    pub(super) fn interrupt_insert(&mut self) {
        let Some(insert) = self.insert.take() else { return };
        let replaced = insert.replaced.as_ref().map(|_| Vec::new());
        self.remember_typed(&insert);
        self.window.buffer.end_undo_step();
        self.insert =
            Some(InsertState { replaced, was_interrupted: true, ..InsertState::default() });
    }

    fn remember_typed(&mut self, insert: &InsertState) {
        let typed = insert.typed.clone();
        if insert.was_interrupted && !typed.is_empty() {
            let command =
                Command { register: None, count: None, action: Action::Key(Key::Char('i')) };
            self.last_change = Some(LastChange { command, extent: None, typed });
        } else if let Some(repeat) = self.last_change.as_mut().filter(|_| !insert.was_interrupted) {
            repeat.typed = typed;
        }
    }

    fn drop_bare_indent(&mut self) {
        let line = self.window.cursor.line;
        let length = self.window.cursor_line().len();
        let is_bare = self.insert.as_ref().is_some_and(|insert| insert.has_bare_indent);
        if is_bare && length > 0 && indent_len(self.window.cursor_line()) == length {
            self.window.buffer.set_line(line, Line::new());
            self.window.cursor.col = 0;
        }
    }

    pub(super) fn finish_insert(&mut self) -> Outcome {
        let Some(insert) = &self.insert else { return Ok(()) };
        let typed = insert.typed.clone();
        let count = insert.count;
        let again = [&[Key::Enter][..usize::from(insert.opens_lines)], &typed].concat();
        let outcome = (1..count).try_for_each(|_| self.apply_edit_keys(&again));
        self.drop_bare_indent();
        let mut insert = self.insert.take().ok_or(BEEP)?;
        let end = self.window.cursor;
        insert.typed = typed;
        self.remember_typed(&insert);
        self.window.buffer.set_mark('^', end);
        self.set_cursor(Pos::new(end.line, end.col.saturating_sub(1)));
        if let Some(block) =
            insert.block.filter(|_| end.line == insert.start.line && end > insert.start)
        {
            self.finish_block_insert(block, self.window.buffer.slice(insert.start, end).remove(0))?;
        }
        outcome
    }

    /// Applies keys that change the text.
    pub(super) fn apply_edit_keys(&mut self, keys: &[Key]) -> Outcome {
        for key in keys {
            self.count_replayed_key()?;
            let insert = self.insert.as_mut().ok_or(BEEP)?;
            let cursor = self.window.cursor;
            if insert.typed.is_empty() && insert.was_interrupted {
                insert.start = cursor;
            }
            let end = self.apply_edit_key(*key)?;
            self.set_cursor(end);
            let insert = self.insert.as_mut().ok_or(BEEP)?;
            insert.typed.push(*key);
            match key {
                Key::Enter | Key::Ctrl('j' | 'm') => insert.has_bare_indent = true,
                Key::Ctrl('t' | 'd') => {}
                Key::Backspace if end.col > 1 => {}
                _ => insert.has_bare_indent = false,
            }
        }
        Ok(())
    }

    /// Returns the new cursor.
    fn apply_edit_key(&mut self, key: Key) -> Outcome<Pos> {
        let cursor = self.window.cursor;
        let mut walker = self.word_walker(cursor, false);
        Ok(match key {
            Key::Literal('\n') => self.window.buffer.replace(cursor, cursor, vec![Line::new(); 2]),
            Key::Char(c) | Key::Literal(c) => self.type_char(c),
            Key::Enter | Key::Ctrl('j' | 'm') => self.break_line(),
            Key::Tab | Key::Ctrl('i') => self.insert_tab(),
            Key::Backspace | Key::Ctrl('h' | 'w' | 'u') => self.delete_back(key),
            Key::Delete if walker.forward().is_none() => cursor,
            Key::Delete => {
                let end = walker.pos;
                self.window.buffer.replace(cursor, end, Vec::new())
            }
            Key::Ctrl(c @ ('t' | 'd')) => {
                let step = self.shiftwidth();
                let before = indent_len(self.window.cursor_line());
                let end = self.resize_blanks(Pos::new(cursor.line, 0), |width| match c {
                    't' => (width / step + 1) * step,
                    _ => width.saturating_sub(1) / step * step,
                });
                Pos::new(cursor.line, (cursor.col + end.col).saturating_sub(before))
            }
            _ => return Err(unsupported_error(key)),
        })
    }

    fn type_char(&mut self, c: char) -> Pos {
        let cursor = self.window.cursor;
        let mut end = self.window.cursor;
        if let Some(replaced) = self.insert.as_mut().and_then(|insert| insert.replaced.as_mut()) {
            replaced.push(self.window.buffer.char_at(cursor));
            end.col += 1;
        }
        self.window.buffer.replace(cursor, end, vec![vec![c]])
    }

    fn break_line(&mut self) -> Pos {
        let mut start = self.window.cursor;
        let mut end = self.window.cursor;
        let text = self.window.cursor_line();
        let mut indent = Line::new();
        if self.should_auto_indent() {
            indent = self.blanks_for_columns(
                0..self.expanded_width(&text[..indent_len(text).min(start.col)]),
            );
            end.col += indent_len(&text[end.col..]);
        }
        if self.insert.as_ref().is_some_and(|insert| insert.has_bare_indent)
            && start.col <= indent_len(text)
        {
            start.col = 0;
        }
        self.window.buffer.replace(start, end, vec![Line::new(), indent])
    }

    /// The start of the blanks before the cursor.
    fn blanks_start(&self) -> Pos {
        let Pos { line, col } = self.window.cursor;
        Pos::new(
            line,
            col - self.window.cursor_line()[..col]
                .iter()
                .rev()
                .take_while(|c| is_blank(**c))
                .count(),
        )
    }

    /// Replaces the blanks before the cursor by blanks up to a screen column.
    fn pad_to_column(&mut self, column: usize) -> Pos {
        let start = self.blanks_start();
        let blanks = self.blanks_for_columns(
            self.expanded_width(&self.window.cursor_line()[..start.col])..column,
        );
        self.window.buffer.replace(start, self.window.cursor, vec![blanks])
    }

    fn insert_tab(&mut self) -> Pos {
        let cursor = self.window.cursor;
        let column = self.expanded_width(&self.window.cursor_line()[..cursor.col]);
        let step = self.softtabstop().unwrap_or(self.window.tabstop);
        let width = step - column % step;
        match (self.should_expand_tabs(), self.softtabstop()) {
            (true, _) => self.window.buffer.replace(cursor, cursor, vec![vec![' '; width]]),
            (false, Some(_)) => self.pad_to_column(column + width),
            (false, None) => self.type_char('\t'),
        }
    }

    /// Backspace, Ctrl-W and Ctrl-U.
    fn delete_back(&mut self, key: Key) -> Pos {
        let cursor = self.window.cursor;
        let mut walker = self.word_walker(cursor, false);
        if walker.back().is_none() {
            return cursor;
        }
        let mut start = walker.pos;
        let is_after_blank = walker.char().is_some_and(is_blank);
        if cursor.col > 0 && matches!(key, Key::Ctrl('w' | 'u')) {
            let indent =
                if self.should_auto_indent() { indent_len(self.window.cursor_line()) } else { 0 };
            while walker.class() == CharClass::Blank && walker.pos.col > 0 {
                walker.back();
            }
            walker.word_start();
            start.col = match key {
                Key::Ctrl('w') => walker.pos.col,
                _ if indent < cursor.col => indent,
                _ => 0,
            };
            // Both stop once where typing began.
            let began = self.insert.as_ref().map_or(start, |insert| insert.start);
            start = if began < cursor { start.max(began) } else { start };
        } else if let Some(replaced) =
            self.insert.as_mut().and_then(|insert| insert.replaced.as_mut())
        {
            if let Some(old) = replaced.pop().filter(|_| cursor.col > 0) {
                self.window.buffer.replace(start, cursor, vec![old.into_iter().collect()]);
            }
            return start;
        } else if let Some(step) = self.softtabstop().filter(|_| is_after_blank) {
            let column = self.expanded_width(&self.window.cursor_line()[..cursor.col]);
            return self.pad_to_column((column - 1) / step * step);
        }
        self.window.buffer.replace(start, cursor, Vec::new())
    }
}
