//! Runs the commands of Normal and Visual mode.

use super::command::{Action, Command, Motion, Operator, Target};
use super::operator::{Region, change_case};
use super::{BEEP, LastChange, Outcome, RegionShape, Selection, Vim, unsupported_error};
use crate::Key;
use crate::buffer::{Line, Pos, indent_len, join_lines};

impl Action {
    /// Whether `.` repeats it.
    fn is_change(&self, is_visual: bool) -> bool {
        match self {
            Action::Operate(operator, _) => *operator != Operator::Yank,
            Action::Key(Key::Char(c)) => if is_visual { "IAJ" } else { "iaIAoORJ~pP" }.contains(*c),
            Action::Key(Key::Insert | Key::Ctrl('a' | 'x')) => true,
            Action::Pair('r', _) | Action::Pair('g', 'J' | 'I') => true,
            _ => false,
        }
    }
}

impl Vim {
    pub(super) fn execute(&mut self, command: Command) -> Outcome {
        if let Action::Move(Motion::Search(kind, None))
        | Action::Operate(_, Target::Motion(Motion::Search(kind, None))) = command.action
        {
            self.open_prompt(kind, "", Some(command));
            return Ok(());
        }
        let extent = self.selection_extent();
        let Command { register, count, ref action } = command;
        match action {
            Action::Move(motion) => self.move_by(motion, count),
            Action::Operate(operator, target) => {
                self.apply_operator(*operator, target, count, register)
            }
            Action::Select(object) => self.select_object(*object, count.unwrap_or(1)),
            Action::Key(key) if self.selection.is_some() => {
                self.handle_visual_key(*key, count, register)
            }
            Action::Key(key) => self.handle_normal_key(*key, count, register),
            Action::Pair(first, second) => self.run_two_key_command(*first, *second, count),
        }?;
        if action.is_change(extent.is_some()) {
            self.window.buffer.set_mark('.', self.window.cursor);
            self.last_change = Some(LastChange { command, extent, typed: Vec::new() });
        }
        Ok(())
    }

    /// The size of the selection, with which `.` selects as much at the cursor.
    fn selection_extent(&self) -> Option<(RegionShape, usize, usize)> {
        let Selection { anchor, shape } = self.selection?;
        let cursor = self.window.cursor;
        let lines = anchor.line.abs_diff(cursor.line);
        let width = match shape {
            _ if self.window.goal_column == usize::MAX => usize::MAX,
            RegionShape::Block => self.selected_region()?.columns.len() - 1,
            _ if lines == 0 => anchor.col.abs_diff(cursor.col),
            _ => anchor.max(cursor).col,
        };
        Some((shape, lines, width))
    }

    fn repeat_change(&mut self, count: Option<usize>) -> Outcome {
        let LastChange { mut command, extent, typed } = self.last_change.clone().ok_or(BEEP)?;
        match extent {
            None => command.count = count.or(command.count),
            Some((shape, lines, width)) => {
                let anchor = self.window.cursor;
                let line = (anchor.line + lines).min(self.window.buffer.last_line_index());
                self.selection = Some(Selection { anchor, shape });
                self.set_cursor(match shape {
                    RegionShape::Block => self
                        .window
                        .pos_at_column(line, self.window.column_of(anchor).saturating_add(width)),
                    _ if lines == 0 => Pos::new(line, anchor.col.saturating_add(width)),
                    _ => Pos::new(line, width),
                });
                if width == usize::MAX {
                    self.window.goal_column = width;
                }
            }
        }
        self.execute(command)?;
        if self.insert.is_some() {
            let outcome = self.apply_edit_keys(&typed);
            self.finish_insert().and(outcome)?;
        }
        Ok(())
    }

    fn handle_normal_key(
        &mut self,
        key: Key,
        given: Option<usize>,
        register: Option<char>,
    ) -> Outcome {
        let cursor = self.window.cursor;
        let count = given.unwrap_or(1);
        let column = |col| Pos::new(cursor.line, col);
        let length = self.window.cursor_line().len();
        match key {
            Key::Char('i') | Key::Insert => _ = self.start_insert(cursor, count),
            Key::Char('a') => _ = self.start_insert(column(cursor.col + 1), count),
            Key::Char('I') => {
                _ = self.start_insert(column(indent_len(self.window.cursor_line())), count)
            }
            Key::Char('A') => _ = self.start_insert(column(length), count),
            Key::Char('R') => self.start_insert(cursor, count).replaced = Some(Vec::new()),
            Key::Char(c @ ('o' | 'O')) => self.open_line(c == 'o', count),
            Key::Char('J') => self.join_count(count, true)?,
            Key::Char('~') if length == 0 => return Err(BEEP),
            Key::Char('~') => {
                let region = Region::new(cursor, column(cursor.col + count), RegionShape::Chars);
                self.map_chars(&region, &|c| change_case(c, '~'));
                self.set_cursor(region.end);
            }
            Key::Char('u') => self.undo(false, count)?,
            Key::Ctrl('r') => self.undo(true, count)?,
            Key::Char('.') => self.repeat_change(given)?,
            Key::Char('&') => self.run_ex_line("s")?,
            Key::Char(':') => {
                let range =
                    given.map(
                        |count| if count == 1 { ".".into() } else { format!(".,.+{}", count - 1) },
                    );
                self.open_prompt(':', &range.unwrap_or_default(), None);
            }
            Key::Ctrl(c @ ('a' | 'x')) => {
                self.add_to_number(if c == 'a' { 1 } else { -1 } * count as i64)?
            }
            Key::Ctrl('g') => self.report_file(),
            Key::Ctrl('c') => self.show_message(if self.window.buffer.is_modified() {
                "Type  :qa!  and press <Enter> to abandon all changes and exit Vim".into()
            } else {
                "Type  :qa  and press <Enter> to exit Vim".into()
            }),
            Key::Esc => {}
            _ => self.handle_shared_key(key, given, register)?,
        }
        Ok(())
    }

    fn handle_visual_key(
        &mut self,
        key: Key,
        count: Option<usize>,
        register: Option<char>,
    ) -> Outcome {
        let Selection { anchor, shape } = self.selection.ok_or(BEEP)?;
        let cursor = self.window.cursor;
        match key {
            Key::Esc | Key::Ctrl('c') => {
                self.end_selection();
                self.set_cursor(cursor);
            }
            Key::Char('O') if shape == RegionShape::Block => {
                let swapped = |own: Pos, other| {
                    self.window.pos_at_column(own.line, self.window.column_of(other))
                };
                let new_anchor = swapped(anchor, cursor);
                let cursor = swapped(cursor, anchor);
                let anchor = new_anchor;
                self.selection = Some(Selection { anchor, shape });
                self.set_cursor(cursor);
            }
            Key::Char('o' | 'O') => {
                self.selection = Some(Selection { anchor: cursor, shape });
                self.set_cursor(anchor);
            }
            Key::Char(c @ ('I' | 'A')) => self.insert_at_selection(c == 'A', count.unwrap_or(1))?,
            Key::Char('J') => self.join_count(2, true)?,
            Key::Char(':') => {
                let region = self.take_selection()?;
                self.set_cursor(region.start);
                self.open_prompt(':', "'<,'>", None);
            }
            _ => self.handle_shared_key(key, count, register)?,
        }
        Ok(())
    }

    /// The keys that mean the same in both modes.
    fn handle_shared_key(
        &mut self,
        key: Key,
        given: Option<usize>,
        register: Option<char>,
    ) -> Outcome {
        let count = given.unwrap_or(1) as isize;
        let height = self.window.height as isize;
        match key {
            Key::Char('v') => self.toggle_selection(RegionShape::Chars, given),
            Key::Char('V') => self.toggle_selection(RegionShape::Lines, given),
            Key::Ctrl('v' | 'q') => self.toggle_selection(RegionShape::Block, given),
            Key::Char(c @ ('p' | 'P')) => self.put(register, c == 'p', given.unwrap_or(1))?,
            Key::Char('q') => {
                let (name, mut keys) = self.recording.take().ok_or(BEEP)?;
                keys.pop();
                self.macros.retain(|(known, _)| *known != name);
                self.macros.push((name, keys));
            }
            Key::Ctrl('l') => self.message = None,
            Key::Ctrl(c @ ('e' | 'y')) => {
                self.window.cursor = self.window.scroll(if c == 'e' { count } else { -count });
            }
            Key::Ctrl(c @ ('d' | 'u')) => {
                self.scroll_half_page(c == 'd', given.unwrap_or(self.window.height / 2).max(1))?;
            }
            Key::Ctrl('f') | Key::PageDown => self.scroll_pages(count * (height - 2).max(1)),
            Key::Ctrl('b') | Key::PageUp => self.scroll_pages(-count * (height - 2).max(1)),
            _ => return Err(unsupported_error(key)),
        }
        Ok(())
    }

    fn toggle_selection(&mut self, shape: RegionShape, count: Option<usize>) {
        let cursor = self.window.cursor;
        self.message = None;
        match &mut self.selection {
            Some(selection) if selection.shape == shape => self.end_selection(),
            Some(selection) => selection.shape = shape,
            None => {
                self.selection = Some(Selection { anchor: cursor, shape });
                match (count.map(|count| count - 1), shape) {
                    (Some(more), RegionShape::Lines) => {
                        self.set_cursor(Pos::new(cursor.line + more, cursor.col))
                    }
                    (Some(more), _) => self.set_cursor(Pos::new(cursor.line, cursor.col + more)),
                    (None, _) => {}
                }
            }
        }
    }

    fn scroll_half_page(&mut self, is_down: bool, lines: usize) -> Outcome {
        let line = self.window.cursor.line;
        let window = &mut self.window;
        let last = window.buffer.last_line_index();
        if line == if is_down { last } else { 0 } {
            return Err(BEEP);
        }
        window.top = if is_down {
            (window.top + lines).min(window.top_line_for(last, window.height).max(window.top))
        } else {
            window.top.saturating_sub(lines)
        };
        let (first, end) = window.cursor_range();
        self.go_to_line(
            if is_down { line + lines } else { line.saturating_sub(lines) }.clamp(first, end),
        );
        Ok(())
    }

    pub(super) fn scroll_pages(&mut self, lines: isize) {
        let shows_end =
            lines > 0 && self.window.bottom_line() == self.window.buffer.last_line_index();
        if lines > 0 || self.window.top > 0 {
            self.window.scroll(if shows_end { isize::MAX } else { lines });
            let (first, last) = self.window.cursor_range();
            self.go_to_line(if lines > 0 { first } else { last });
        }
    }

    fn run_two_key_command(&mut self, first: char, second: char, given: Option<usize>) -> Outcome {
        let cursor = self.window.cursor;
        let count = given.unwrap_or(1);
        let is_visual = self.selection.is_some();
        match (first, second) {
            ('Z', 'Z') => self.run_ex_line("x")?,
            ('Z', 'Q') => self.run_ex_line("q!")?,
            ('m', name) if name.is_ascii_alphabetic() => self.window.buffer.set_mark(name, cursor),
            ('r', c) if is_visual && c != '\n' => {
                let region = self.take_selection()?;
                self.map_chars(&region, &|_| c);
                if region.shape == RegionShape::Lines {
                    self.set_cursor(Pos::new(region.start.line, 0));
                }
            }
            ('r', c) if !is_visual => self.replace_chars(c, count)?,
            ('g', 'J') => self.join_count(count, false)?,
            ('g', 'I') if !is_visual => _ = self.start_insert(Pos::new(cursor.line, 0), count),
            ('g', 'i') if !is_visual => {
                _ = self.start_insert(self.mark_pos('^').unwrap_or(cursor), count)
            }
            ('g', 'v') => {
                let (mut selection, end) = self.last_selection.ok_or(BEEP)?;
                selection.anchor = self.window.buffer.clamp(selection.anchor);
                self.selection = Some(selection);
                self.set_cursor(end);
            }
            ('z', 'z' | '.' | 't' | '\n' | 'b' | '-') => {
                match second {
                    'z' | '.' => self.window.centre_cursor(),
                    't' | '\n' => self.window.top = cursor.line,
                    _ => {
                        self.window.top = self.window.top_line_for(cursor.line, self.window.height)
                    }
                }
                if !second.is_alphabetic() {
                    self.go_to_line(cursor.line);
                }
            }
            ('q', name) if name.is_ascii_lowercase() => self.recording = Some((name, Vec::new())),
            ('@', name) if name == '@' || name.is_ascii_lowercase() => {
                self.run_macro(name, count)?
            }
            _ => return Err(unsupported_error(format!("{first}{second}"))),
        }
        Ok(())
    }

    fn run_macro(&mut self, name: char, count: usize) -> Outcome {
        let name = if name == '@' {
            self.last_macro.ok_or("E748: No previously used register")?
        } else {
            name
        };
        self.last_macro = Some(name);
        let keys = match self.macros.iter().find(|(known, _)| *known == name) {
            Some((_, keys)) => keys.clone(),
            None => join_lines(&self.register(Some(name))?.lines).chars().map(Key::Char).collect(),
        };
        (0..count).try_for_each(|_| self.replay_keys(&keys))
    }

    fn replace_chars(&mut self, c: char, count: usize) -> Outcome {
        let cursor = self.window.cursor;
        let end = Pos::new(cursor.line, cursor.col + count);
        if end.col > self.window.cursor_line().len() {
            return Err(BEEP);
        }
        if c == '\n' || c == '\t' {
            // These are typed, so that `autoindent` and `expandtab` apply.
            let (key, times) = if c == '\n' { (Key::Enter, 1) } else { (Key::Tab, count) };
            self.window.buffer.replace(cursor, end, Vec::new());
            self.start_insert(cursor, times);
            self.handle_insert_key(key)?;
            return self.finish_insert();
        }
        self.window.buffer.replace(cursor, end, vec![vec![c; count]]);
        self.set_cursor(Pos::new(cursor.line, end.col - 1));
        Ok(())
    }

    /// Joins `count` lines, or the selected ones.
    fn join_count(&mut self, mut count: usize, adds_spaces: bool) -> Outcome {
        let mut first = self.window.cursor.line;
        if let Some(selection) = self.selection {
            count = selection.anchor.line.abs_diff(first) + 1;
            first = self.take_selection()?.start.line;
        }
        let last = (first + count.max(2) - 1).min(self.window.buffer.last_line_index());
        if last == first {
            return Err(BEEP);
        }
        self.join(first, last, adds_spaces);
        Ok(())
    }

    pub(super) fn undo(&mut self, is_redo: bool, count: usize) -> Outcome {
        if self.global.is_some() {
            return Err(unsupported_error("Undo inside :global"));
        }
        let last = self.window.buffer.last_line_index();
        let number = self.window.buffer.change_number();
        let Some(cursor) =
            (0..count).map_while(|_| self.window.buffer.undo_or_redo(is_redo)).last()
        else {
            self.show_message(format!(
                "Already at {} change",
                if is_redo { "newest" } else { "oldest" }
            ));
            return Err(BEEP);
        };
        self.set_cursor(cursor);
        let change = match self.window.buffer.last_line_index() as isize - last as isize {
            0 => "1 change".into(),
            1 => "1 more line".into(),
            -1 => "1 line less".into(),
            more @ 2.. => format!("{more} more lines"),
            fewer => format!("{} fewer lines", -fewer),
        };
        self.show_message(if is_redo {
            format!("{change}; after #{}", self.window.buffer.change_number())
        } else {
            format!("{change}; before #{number}")
        });
        Ok(())
    }

    /// Ctrl-A and Ctrl-X, for decimal numbers.
    fn add_to_number(&mut self, amount: i64) -> Outcome {
        let Pos { line, col } = self.window.cursor;
        let text = self.window.cursor_line();
        let digit = (col..text.len()).find(|at| text[*at].is_ascii_digit()).ok_or(BEEP)?;
        let first = digit - text[..digit].iter().rev().take_while(|c| c.is_ascii_digit()).count();
        let end = digit + text[digit..].iter().take_while(|c| c.is_ascii_digit()).count();
        let start = first - usize::from(text[..first].ends_with(&['-']));
        if text[..first].ends_with(&['0', 'x']) || text[first..].starts_with(&['0', 'x']) {
            return Err(unsupported_error("Adding to a hexadecimal number"));
        }
        let number =
            text[start..end].iter().collect::<String>().parse::<i64>().map_err(|_| BEEP)?;
        let sum = number.checked_add(amount).ok_or(BEEP)?;
        let width = if text[first] == '0' { end - first } else { 0 };
        let sum: Line = format!("{}{:0width$}", if sum < 0 { "-" } else { "" }, sum.unsigned_abs())
            .chars()
            .collect();
        let after =
            self.window.buffer.replace(Pos::new(line, start), Pos::new(line, end), vec![sum]);
        self.set_cursor(Pos::new(line, after.col - 1));
        Ok(())
    }
}
