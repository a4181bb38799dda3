//! A buffer with a cursor, and the part of it that is on the screen. Long lines wrap.

use crate::buffer::{Buffer, Pos};
use crate::regex::Regex;
use crate::screen::{Highlight, Row, Style, cell_width};
use crate::syntax::Syntax;

pub(crate) struct Window {
    pub(crate) buffer: Buffer,
    pub(crate) cursor: Pos,
    /// The screen column that vertical moves aim for. `usize::MAX` is the end of the line.
    pub(crate) goal_column: usize,
    /// The first line on the screen.
    pub(crate) top: usize,
    /// `scrolloff` does not apply while the cursor stays on this line.
    pub(crate) pinned: Option<usize>,
    pub(crate) width: usize,
    pub(crate) height: usize,
    pub(crate) tabstop: usize,
    pub(crate) scrolloff: usize,
    pub(crate) number: bool,
    pub(crate) relative_number: bool,
    pub(crate) list: bool,
    pub(crate) syntax: Syntax,
}

/// What to draw besides the text.
pub(crate) struct Overlay<'a> {
    pub(crate) shows_cursor: bool,
    pub(crate) matches: Option<&'a Regex>,
    /// The selected columns of a line.
    pub(crate) selection: &'a dyn Fn(usize) -> std::ops::Range<usize>,
    /// The text of rows after the end of the file.
    pub(crate) filler: &'a str,
}

impl Window {
    pub(crate) fn new(name: &str, text: &str) -> Window {
        Window {
            buffer: Buffer::new(text),
            cursor: Pos::default(),
            goal_column: 0,
            top: 0,
            pinned: None,
            width: 80,
            height: 23,
            tabstop: 8,
            scrolloff: 0,
            number: false,
            relative_number: false,
            list: false,
            syntax: Syntax::detect(name, text),
        }
    }

    /// The cursor's line.
    pub(crate) fn cursor_line(&self) -> &[char] {
        self.buffer.line(self.cursor.line)
    }

    /// The width of a character that starts at that screen column.
    pub(crate) fn char_width(&self, c: char, column: usize) -> usize {
        match c {
            '\t' if !self.list => self.tabstop - column % self.tabstop,
            _ if c.is_ascii_control() => 2,
            _ => cell_width(c),
        }
    }

    pub(crate) fn text_width(&self, text: &[char]) -> usize {
        text.iter().fold(0, |column, c| column + self.char_width(*c, column))
    }

    /// The screen column where a position starts, before wrapping.
    pub(crate) fn column_of(&self, pos: Pos) -> usize {
        let line = self.buffer.line(pos.line);
        self.text_width(&line[..pos.col.min(line.len())])
    }

    /// The position that covers a screen column, or the end of the line.
    pub(crate) fn pos_at_column(&self, line: usize, column: usize) -> Pos {
        let mut end = 0;
        let before = self.buffer.line(line).iter().take_while(|c| {
            end += self.char_width(**c, end);
            end <= column
        });
        Pos::new(line, before.count())
    }

    fn gutter_width(&self) -> usize {
        let digits = (self.buffer.last_line_index() + 1).ilog10() as usize + 1;
        if self.number || self.relative_number { digits.max(3) + 1 } else { 0 }
    }

    /// The width of the window without the line numbers.
    pub(crate) fn text_columns(&self) -> usize {
        self.width - self.gutter_width()
    }

    fn line_height(&self, line: usize) -> usize {
        let text = self.buffer.line(line);
        let has_end_cell = self.list || self.cursor == self.buffer.line_end(line);
        let width = self.text_width(text) + usize::from(has_end_cell);
        width.div_ceil(self.text_columns()).max(1)
    }

    /// The first line of `rows` rows that end with the line `last`.
    pub(crate) fn top_line_for(&self, last: usize, rows: usize) -> usize {
        let mut used = 0;
        let fitting = (0..=last).rev().take_while(|line| {
            used += self.line_height(*line);
            used <= rows
        });
        fitting.last().unwrap_or(last)
    }

    /// The last line that is completely on the screen.
    pub(crate) fn bottom_line(&self) -> usize {
        let mut used = 0;
        let fitting = (self.top..=self.buffer.last_line_index()).take_while(|line| {
            used += self.line_height(*line);
            used <= self.height
        });
        fitting.last().unwrap_or(self.top)
    }

    fn scroll_margin(&self) -> usize {
        self.scrolloff.min((self.height - 1) / 2)
    }

    /// The first and last line where the cursor can be without scrolling.
    pub(crate) fn cursor_range(&self) -> (usize, usize) {
        let bottom = self.bottom_line();
        let last = self.buffer.last_line_index();
        let first = if self.top == 0 { 0 } else { (self.top + self.scroll_margin()).min(bottom) };
        let end = if bottom >= last { last } else { bottom.saturating_sub(self.scroll_margin()) };
        (first.min(last), end.max(first).min(last))
    }

    pub(crate) fn centre_cursor(&mut self) {
        self.top = self.top_line_for(self.cursor.line, self.height.div_ceil(2));
    }

    /// Scrolls the cursor into view. After a long jump it is centred.
    pub(crate) fn scroll_to_cursor(&mut self) {
        self.cursor = self.buffer.clamp(self.cursor);
        let line = self.cursor.line;
        let last = self.buffer.last_line_index();
        self.pinned = self.pinned.filter(|pinned| *pinned == line);
        let margin = if self.pinned.is_some() { 0 } else { self.scroll_margin() };
        let highest = line.saturating_sub(margin);
        let lowest = self.top_line_for((line + margin).min(last), self.height).min(line);
        let top = self.top.min(highest).max(lowest);
        if top.abs_diff(self.top) > self.height / 2 {
            self.centre_cursor();
            self.top = self.top.min(self.top_line_for(last, self.height));
        } else {
            self.top = top;
        }
    }

    /// Scrolls, and returns the position nearest to the cursor that is then on the screen.
    pub(crate) fn scroll(&mut self, lines: isize) -> Pos {
        self.top = self.top.saturating_add_signed(lines).min(self.buffer.last_line_index());
        let (first, last) = self.cursor_range();
        match self.cursor.line.clamp(first, last) {
            line if line == self.cursor.line => self.cursor,
            line => self.pos_at_column(line, self.goal_column),
        }
    }

    /// The rows of the first line that are scrolled off, if it is taller than the window.
    fn skipped_rows(&self) -> usize {
        let row = self.column_of(self.cursor) / self.text_columns();
        if self.cursor.line == self.top { (row + 1).saturating_sub(self.height) } else { 0 }
    }

    /// The position shown in a cell of the window.
    pub(crate) fn pos_at(&self, column: usize, row: usize) -> Pos {
        let mut line = self.top;
        let mut row = row.min(self.height - 1) + self.skipped_rows();
        while line < self.buffer.last_line_index() && row >= self.line_height(line) {
            row -= self.line_height(line);
            line += 1;
        }
        let gutter = self.gutter_width();
        self.pos_at_column(line, row * self.text_columns() + column.saturating_sub(gutter))
    }

    /// Exactly `height` rows. Lines outside the window are not looked at.
    pub(crate) fn draw_rows(&self, overlay: &Overlay) -> Vec<Row> {
        let mut rows = Vec::new();
        let skipped = self.skipped_rows();
        for line in self.top..=self.buffer.last_line_index() {
            if rows.len() >= skipped + self.height {
                break;
            }
            self.draw_line(line, overlay, &mut rows, skipped + self.height);
        }
        rows.drain(..skipped.min(rows.len()));
        rows.resize(self.height, Row::from_text(overlay.filler, Style::Muted));
        rows
    }

    fn draw_line(&self, line: usize, overlay: &Overlay, rows: &mut Vec<Row>, rows_max: usize) {
        let text = self.buffer.line(line);
        let gutter = self.gutter_width();
        let styles = self.syntax.highlight_line(text);
        let mut highlights = vec![Highlight::None; text.len() + 1];
        for found in overlay.matches.map(|regex| regex.find_all(text)).unwrap_or_default() {
            highlights[found.start..found.end].fill(Highlight::Match);
        }
        let selected = (overlay.selection)(line);
        highlights.iter_mut().take(selected.end).skip(selected.start).for_each(|highlight| {
            *highlight = Highlight::Selection;
        });
        let mut row = Row::default();
        if gutter > 0 {
            let is_absolute = !self.relative_number || self.number && line == self.cursor.line;
            let number = if is_absolute { line + 1 } else { line.abs_diff(self.cursor.line) };
            row.push_str(&format!("{number:>0$} ", gutter - 1), Style::Muted);
        }
        let mut column = 0;
        for (col, highlight) in highlights.into_iter().enumerate() {
            let is_cursor = overlay.shows_cursor && self.cursor == Pos::new(line, col);
            let (shown, style) = match text.get(col).copied() {
                Some('\t') if !self.list => {
                    (" ".repeat(self.char_width('\t', column)), Style::Plain)
                }
                Some(c) if c.is_ascii_control() => {
                    (format!("^{}", char::from(c as u8 ^ 0x40)), Style::Muted)
                }
                Some(c) => (c.into(), styles[col]),
                None if self.list => ("$".into(), Style::Muted),
                None if is_cursor => (" ".into(), Style::Plain),
                None if highlight != Highlight::None && row.width() < self.width => {
                    (" ".into(), Style::Plain)
                }
                None => break,
            };
            for (index, c) in shown.chars().enumerate() {
                if row.width() + cell_width(c) > self.width {
                    rows.push(std::mem::take(&mut row));
                    if rows.len() >= rows_max {
                        return;
                    }
                    row.pad(gutter, Style::Muted);
                }
                column += cell_width(c);
                row.push(
                    c,
                    style,
                    if is_cursor && index == 0 { Highlight::Cursor } else { highlight },
                );
            }
        }
        rows.push(row);
    }
}
