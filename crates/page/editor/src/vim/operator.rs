//! Operators, and the regions of text that they work on.

use super::command::{Operator, Target};
use super::motion::MotionKind;
use super::{BEEP, Outcome, RegionShape, Register, Selection, Vim};
use crate::buffer::{Line, Pos, indent_len, is_blank};
use crate::format_count;
use std::ops::Range;

#[derive(Clone, Debug)]
pub(super) struct Region {
    pub(super) start: Pos,
    /// Exclusive for [`RegionShape::Chars`]. For the other shapes only its line matters.
    pub(super) end: Pos,
    pub(super) shape: RegionShape,
    /// The screen columns of a block. They end at `usize::MAX` after `$`.
    pub(super) columns: Range<usize>,
}

impl Region {
    pub(super) fn new(start: Pos, end: Pos, shape: RegionShape) -> Region {
        Region { start, end, shape, columns: 0..0 }
    }

    pub(super) fn lines(&self) -> std::ops::RangeInclusive<usize> {
        self.start.line..=self.end.line
    }

    pub(super) fn line_count(&self) -> usize {
        self.end.line - self.start.line + 1
    }
}

/// `kind` is `u`, `U` or `~`.
pub(super) fn change_case(c: char, kind: char) -> char {
    let to_upper = kind == 'U' || kind == '~' && c.is_lowercase();
    let changed: Line =
        if to_upper { c.to_uppercase().collect() } else { c.to_lowercase().collect() };
    if let [changed] = changed[..] { changed } else { c }
}

impl Vim {
    pub(super) fn selected_region(&self) -> Option<Region> {
        let Selection { anchor, shape } = self.selection?;
        let window = &self.window;
        let mut anchor = window.buffer.clamp(anchor);
        if shape == RegionShape::Lines {
            anchor.col = 0;
        }
        let mut region = Region::new(anchor.min(window.cursor), anchor.max(window.cursor), shape);
        match shape {
            RegionShape::Lines => {}
            RegionShape::Chars => {
                let mut walker = self.word_walker(region.end, false);
                walker.forward();
                region.end = walker.pos;
            }
            RegionShape::Block => {
                let left = window.column_of(anchor).min(window.column_of(window.cursor));
                let after = |pos: Pos| {
                    window.column_of(Pos::new(pos.line, pos.col + 1)).max(window.column_of(pos) + 1)
                };
                let right = after(anchor).max(after(window.cursor));
                region.columns =
                    left..if window.goal_column == usize::MAX { usize::MAX } else { right };
                region.start = window.pos_at_column(region.start.line, left);
            }
        }
        Some(region)
    }

    pub(super) fn end_selection(&mut self) {
        let Some(selection) = self.selection.take() else { return };
        let cursor = self.window.cursor;
        self.last_selection = Some((selection, cursor));
        self.window.buffer.set_mark('<', selection.anchor.min(cursor));
        self.window.buffer.set_mark('>', selection.anchor.max(cursor));
    }

    /// Leaves Visual mode and returns the selected region.
    pub(super) fn take_selection(&mut self) -> Outcome<Region> {
        let region = self.selected_region().ok_or(BEEP)?;
        self.end_selection();
        self.window.buffer.undo_cursor = region.start;
        Ok(region)
    }

    /// The characters of a line that are in a region.
    pub(super) fn region_span_in_line(&self, region: &Region, line: usize) -> Range<usize> {
        let length = self.window.buffer.line(line).len();
        match region.shape {
            RegionShape::Lines => 0..length,
            RegionShape::Chars => {
                let start = if line == region.start.line { region.start.col } else { 0 };
                let end = if line == region.end.line { region.end.col } else { length };
                start.min(length)..end.min(length)
            }
            RegionShape::Block => {
                let col = |column| self.window.pos_at_column(line, column).col;
                col(region.columns.start)..(col(region.columns.end - 1) + 1).min(length)
            }
        }
    }

    pub(super) fn region_contents(&self, region: &Region) -> Register {
        let part =
            |line| self.window.buffer.line(line)[self.region_span_in_line(region, line)].to_vec();
        Register { lines: region.lines().map(part).collect(), shape: region.shape }
    }

    fn operator_region(
        &mut self,
        operator: Operator,
        target: &Target,
        count: Option<usize>,
    ) -> Outcome<Region> {
        let cursor = self.window.cursor;
        let (from, to, reach) = match target {
            Target::Selection => return self.take_selection(),
            Target::SelectedLines { keeps_block } => {
                let mut region = self.take_selection()?;
                match region.shape {
                    RegionShape::Block if *keeps_block => region.columns.end = usize::MAX,
                    RegionShape::Block if operator == Operator::Yank => {}
                    _ => {
                        let anchor = self.last_selection.map_or(cursor, |(last, _)| last.anchor);
                        let start = Pos::new(anchor.line, 0).min(cursor);
                        let end = anchor.max(cursor);
                        region = Region::new(start, end, RegionShape::Lines);
                    }
                }
                return Ok(region);
            }
            Target::Lines => {
                let line = self.line_below(count.unwrap_or(1) - 1)?;
                let is_yank = operator == Operator::Yank;
                let end =
                    if is_yank { Pos::new(line, cursor.col) } else { self.first_non_blank(line) };
                (cursor, end, MotionKind::Linewise)
            }
            Target::Object(object) => self.object_span(*object, count.unwrap_or(1))?,
            Target::Motion(motion) => {
                let (pos, reach) = self.resolve_motion(motion, count, Some(operator))?;
                (cursor, pos, reach)
            }
        };
        let buffer = &self.window.buffer;
        let mut region = Region::new(from.min(to), from.max(to), RegionShape::Chars);
        let starts_in_indent = region.start.col <= indent_len(buffer.line(region.start.line));
        let joins_lines = matches!(target, Target::Motion(super::command::Motion::Key('\x08')));
        match reach {
            MotionKind::Linewise => region.shape = RegionShape::Lines,
            MotionKind::Inclusive => {
                region.end = buffer.clamp(Pos::new(region.end.line, region.end.col + 1))
            }
            // The two exceptions of `:help exclusive`.
            MotionKind::Exclusive
                if region.end.col == 0 && region.line_count() > 1 && !joins_lines =>
            {
                region.end = buffer.line_end(region.end.line - 1);
                if starts_in_indent {
                    region.shape = RegionShape::Lines;
                }
            }
            MotionKind::Exclusive => {}
        }
        // `:help d-special`.
        let ends_line =
            buffer.line(region.end.line).iter().skip(region.end.col).all(|c| is_blank(*c));
        if operator == Operator::Delete && region.line_count() > 1 && starts_in_indent && ends_line
        {
            region.shape = RegionShape::Lines;
        }
        Ok(region)
    }

    pub(super) fn apply_operator(
        &mut self,
        operator: Operator,
        target: &Target,
        count: Option<usize>,
        register: Option<char>,
    ) -> Outcome {
        let is_visual = self.selection.is_some();
        let region = self.operator_region(operator, target, count)?;
        self.window.buffer.undo_cursor = region.start;
        match operator {
            Operator::Yank => {
                self.yank(&region, register);
                self.set_cursor(region.start);
            }
            Operator::Delete => self.delete(&region, register),
            Operator::Change => self.change(&region, register),
            Operator::Case(kind) => self.map_chars(&region, &|c| change_case(c, kind)),
            Operator::Indent | Operator::Unindent => {
                let times = count.filter(|_| is_visual).unwrap_or(1);
                self.shift(&region, operator == Operator::Indent, times)?;
            }
        }
        Ok(())
    }

    pub(super) fn yank(&mut self, region: &Region, register: Option<char>) {
        self.store_in_registers(register, '0', self.region_contents(region));
        if region.line_count() > 2 {
            let block = if region.shape == RegionShape::Block { "block of " } else { "" };
            self.show_message(format!("{block}{} lines yanked", region.line_count()));
        }
    }

    fn store_deleted(&mut self, region: &Region, register: Option<char>) {
        let is_small = region.shape != RegionShape::Lines && region.line_count() == 1;
        if !is_small || !self.region_span_in_line(region, region.start.line).is_empty() {
            self.store_in_registers(
                register,
                if is_small { '-' } else { '1' },
                self.region_contents(region),
            );
        }
    }

    pub(super) fn delete(&mut self, region: &Region, register: Option<char>) {
        if self.window.buffer.is_empty()
            || region.shape == RegionShape::Chars && region.start == region.end
        {
            return self.set_cursor(region.start);
        }
        self.store_deleted(region, register);
        let last = self.window.buffer.last_line_index();
        let mut cursor = region.start;
        match region.shape {
            RegionShape::Chars => {
                _ = self.window.buffer.replace(region.start, region.end, Vec::new())
            }
            RegionShape::Block => cursor = self.delete_block(region),
            RegionShape::Lines => {
                self.window.buffer.splice(region.start.line, region.line_count(), Vec::new());
                cursor = self.first_non_blank(region.start.line);
            }
        }
        self.set_cursor(cursor);
        self.report_line_change(last);
    }

    fn change(&mut self, region: &Region, register: Option<char>) {
        if region.shape == RegionShape::Lines {
            self.store_deleted(region, register);
            let indent = self.auto_indent(region.start.line);
            self.window.buffer.splice(region.start.line, region.line_count(), vec![indent]);
            self.start_insert(self.window.buffer.line_end(region.start.line), 1).has_bare_indent =
                true;
            return;
        }
        let block = self.prepare_block_insert(region, region.columns.start, false);
        self.delete(region, register);
        let start = match region.shape {
            RegionShape::Block => {
                self.window.pos_at_column(region.start.line, region.columns.start)
            }
            _ => region.start,
        };
        self.start_insert(start, 1).block = block;
    }

    pub(super) fn map_chars(&mut self, region: &Region, map: &dyn Fn(char) -> char) {
        for line in region.lines() {
            let mut text = self.window.buffer.line(line).to_vec();
            text[self.region_span_in_line(region, line)].iter_mut().for_each(|c| *c = map(*c));
            if text != self.window.buffer.line(line) {
                self.window.buffer.set_line(line, text);
            }
        }
        self.set_cursor(region.start);
    }

    /// Tabs and spaces that fill these screen columns.
    pub(super) fn blanks_for_columns(&self, columns: Range<usize>) -> Line {
        let tabstop = self.window.tabstop;
        let tabs = (columns.end / tabstop).saturating_sub(columns.start / tabstop);
        if self.should_expand_tabs() || tabs == 0 {
            return vec![' '; columns.len()];
        }
        [vec!['\t'; tabs], vec![' '; columns.end % tabstop]].concat()
    }

    /// The screen width of text, whatever `list` shows for a tab.
    pub(super) fn expanded_width(&self, text: &[char]) -> usize {
        let tabstop = self.window.tabstop;
        text.iter().fold(0, |column, c| match c {
            '\t' => column + tabstop - column % tabstop,
            _ => column + self.window.char_width(*c, column),
        })
    }

    /// Replaces the blanks at `from` by blanks of another width. Returns their end.
    pub(super) fn resize_blanks(&mut self, from: Pos, width: impl Fn(usize) -> usize) -> Pos {
        let text = self.window.buffer.line(from.line);
        let end = from.col + indent_len(&text[from.col..]);
        let left = self.expanded_width(&text[..from.col]);
        let blanks =
            self.blanks_for_columns(left..left + width(self.expanded_width(&text[..end]) - left));
        self.window.buffer.replace(from, Pos::new(from.line, end), vec![blanks])
    }

    pub(super) fn shift(&mut self, region: &Region, is_right: bool, times: usize) -> Outcome {
        let amount = self.shiftwidth() * times;
        self.check_capacity(amount.saturating_mul(region.line_count()))?;
        let is_block = region.shape == RegionShape::Block;
        let last = region.end.line
            - usize::from(
                region.shape == RegionShape::Chars
                    && region.end.col == 0
                    && region.line_count() > 1,
            );
        for line in region.start.line..=last {
            let from = Pos::new(
                line,
                if is_block { self.region_span_in_line(region, line).start } else { 0 },
            );
            if self.window.buffer.char_at(from).is_some() {
                self.resize_blanks(from, |width| {
                    if is_right { width + amount } else { width.saturating_sub(amount) }
                });
            }
        }
        self.set_cursor(if is_block {
            region.start
        } else {
            self.first_non_blank(region.start.line)
        });
        if region.line_count() > 2 {
            let sign = if is_right { '>' } else { '<' };
            self.show_message(format!(
                "{} lines {sign}ed {}",
                region.line_count(),
                format_count(times, "time")
            ));
        }
        Ok(())
    }

    /// Joins `first..=last`. With `adds_spaces`, indents become one space, or two after a sentence.
    pub(super) fn join(&mut self, first: usize, last: usize, adds_spaces: bool) {
        let buffer = &mut self.window.buffer;
        let mut joined = buffer.line(first).to_vec();
        let mut col = 0;
        for line in first + 1..=last {
            let mut text = buffer.line(line);
            col = joined.len();
            if adds_spaces {
                text = &text[indent_len(text)..];
                if text.first().is_some_and(|c| *c != ')') {
                    joined.extend(match joined[..] {
                        [.., '.' | '?' | '!'] => "  ".chars(),
                        [.., '.' | '?' | '!', ' '] => " ".chars(),
                        [] | [.., ' ' | '\t'] => "".chars(),
                        _ => " ".chars(),
                    });
                }
            }
            joined.extend(text);
        }
        buffer.splice(first, last - first + 1, vec![joined]);
        self.set_cursor(Pos::new(first, col));
    }
}
