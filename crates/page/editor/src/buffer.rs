//! The text as lines of characters, with its undo history and marks.
//!
//! Every change goes through [`Buffer::splice`], so none can bypass undo. There is always at least
//! one line.

pub(crate) type Line = Vec<char>;

/// Commands that multiply text stop at this many characters.
pub(crate) const SIZE_MAX: usize = 4_000_000;
const UNDO_LEVELS: usize = 1000;

/// A position. Both numbers start at 0, and columns count characters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pos {
    pub line: usize,
    pub col: usize,
}

impl Pos {
    pub(crate) fn new(line: usize, col: usize) -> Pos {
        Pos { line, col }
    }
}

/// Reverts one splice: replace `count` lines at `first` with `lines`.
struct Splice {
    first: usize,
    count: usize,
    lines: Vec<Line>,
}

/// One undo step, with the state on its other side.
struct UndoStep {
    splices: Vec<Splice>,
    cursor: Pos,
    number: u64,
    is_empty: bool,
    marks: Vec<(char, Pos)>,
}

pub(crate) struct Buffer {
    lines: Vec<Line>,
    /// The file has no lines at all, as opposed to one empty line.
    is_empty: bool,
    /// The position after the last newline counts as a line, as in nano.
    has_open_end: bool,
    size: usize,
    marks: Vec<(char, Pos)>,
    /// The lines that `:global` has yet to visit, last first.
    pub(crate) pending_lines: Vec<usize>,
    /// Where undo puts the cursor if the next splice starts a change.
    pub(crate) undo_cursor: Pos,
    open_step: Option<UndoStep>,
    undo: Vec<UndoStep>,
    redo: Vec<UndoStep>,
    /// Identifies the current state in the undo history.
    change_number: u64,
    last_number: u64,
    saved_number: u64,
    version: u64,
}

pub(crate) fn split_lines(text: &str) -> Vec<Line> {
    text.split('\n').map(|line| line.chars().collect()).collect()
}

/// The lines of a file, whose last newline ends a line and does not start one.
pub(crate) fn file_lines(text: &str) -> Vec<Line> {
    if text.is_empty() { Vec::new() } else { split_lines(text.strip_suffix('\n').unwrap_or(text)) }
}

pub(crate) fn join_lines(lines: &[Line]) -> String {
    let mut text: String = lines.iter().flat_map(|line| line.iter().chain(&['\n'])).collect();
    text.pop();
    text
}

pub(crate) fn char_count(lines: &[Line]) -> usize {
    lines.iter().map(|line| line.len() + 1).sum()
}

pub(crate) fn is_blank(c: char) -> bool {
    c == ' ' || c == '\t'
}

pub(crate) fn is_word_char(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// The number of leading blanks.
pub(crate) fn indent_len(line: &[char]) -> usize {
    line.iter().take_while(|c| is_blank(**c)).count()
}

impl Buffer {
    pub(crate) fn new(text: &str) -> Buffer {
        let lines = if text.is_empty() { vec![Line::new()] } else { file_lines(text) };
        Buffer {
            size: char_count(&lines),
            lines,
            is_empty: text.is_empty(),
            has_open_end: false,
            marks: Vec::new(),
            pending_lines: Vec::new(),
            undo_cursor: Pos::default(),
            open_step: None,
            undo: Vec::new(),
            redo: Vec::new(),
            change_number: 0,
            last_number: 0,
            saved_number: 0,
            version: 0,
        }
    }

    pub(crate) fn with_open_end(text: &str) -> Buffer {
        let mut lines = file_lines(text);
        lines.push(Line::new());
        Buffer { size: char_count(&lines), lines, has_open_end: true, ..Buffer::new("") }
    }

    pub(crate) fn text(&self) -> String {
        let has_newline = !self.is_empty && !self.has_open_end;
        join_lines(&self.lines) + if has_newline { "\n" } else { "" }
    }

    pub(crate) fn set_text(&mut self, text: &str) {
        let mut lines = file_lines(text);
        lines.extend(self.has_open_end.then(Line::new));
        self.splice(0, self.lines.len(), lines);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.is_empty
    }

    pub(crate) fn has_room_for(&self, chars: usize) -> bool {
        self.size.saturating_add(chars) <= SIZE_MAX
    }

    pub(crate) fn last_line_index(&self) -> usize {
        self.lines.len() - 1
    }

    /// A line, which is empty beyond the end of the text.
    pub(crate) fn line(&self, line: usize) -> &[char] {
        self.lines.get(line).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn lines(&self, first: usize, last: usize) -> Vec<Line> {
        (first..=last).map(|line| self.line(line).to_vec()).collect()
    }

    pub(crate) fn char_at(&self, pos: Pos) -> Option<char> {
        self.line(pos.line).get(pos.col).copied()
    }

    /// The position after the last character of a line.
    pub(crate) fn line_end(&self, line: usize) -> Pos {
        Pos::new(line, self.line(line).len())
    }

    pub(crate) fn clamp(&self, pos: Pos) -> Pos {
        let line = pos.line.min(self.last_line_index());
        Pos::new(line, pos.col.min(self.line(line).len()))
    }

    /// The text from `start` up to, but excluding, `end`.
    pub(crate) fn slice(&self, start: Pos, end: Pos) -> Vec<Line> {
        let end = self.clamp(end.max(start));
        let start = self.clamp(start);
        let mut lines = self.lines(start.line, end.line);
        lines[end.line - start.line].truncate(end.col);
        let skipped = start.col.min(lines[0].len());
        lines[0].drain(..skipped);
        lines
    }

    /// Replaces the text from `start` up to `end`. Returns the position after the new text.
    pub(crate) fn replace(&mut self, start: Pos, end: Pos, mut lines: Vec<Line>) -> Pos {
        let start = self.clamp(start);
        let end = self.clamp(end).max(start);
        if lines.is_empty() {
            lines.push(Line::new());
        }
        lines[0].splice(..0, self.line(start.line)[..start.col].iter().copied());
        let last = lines.len() - 1;
        let after = Pos::new(start.line + last, lines[last].len());
        lines[last].extend(&self.line(end.line)[end.col..]);
        self.splice(start.line, end.line - start.line + 1, lines);
        after
    }

    pub(crate) fn set_line(&mut self, line: usize, text: Line) {
        self.splice(line, 1, vec![text]);
    }

    /// Replaces `count` lines at `first`.
    pub(crate) fn splice(&mut self, first: usize, count: usize, mut lines: Vec<Line>) {
        let first = first.min(self.lines.len());
        let count = count.min(self.lines.len() - first);
        let mut change = self.open_step.take().unwrap_or_else(|| {
            let change = self.new_undo_step(self.undo_cursor);
            self.last_number += 1;
            self.change_number = self.last_number;
            self.redo.clear();
            change
        });
        self.is_empty = lines.is_empty() && count == self.lines.len();
        if self.is_empty {
            lines.push(Line::new());
        }
        let undo = self.apply_splice(Splice { first, count, lines });
        // Typing changes the same line again and again; its first version is enough.
        let is_covered =
            |last: &Splice| (last.first, last.count, count, undo.count) == (first, 1, 1, 1);
        if !change.splices.last().is_some_and(is_covered) {
            change.splices.push(undo);
        }
        self.open_step = Some(change);
    }

    fn new_undo_step(&self, cursor: Pos) -> UndoStep {
        let number = self.change_number;
        let is_empty = self.is_empty;
        let marks = self.marks.clone();
        UndoStep { splices: Vec::new(), cursor, number, is_empty, marks }
    }

    /// Returns the inverse.
    fn apply_splice(&mut self, Splice { first, count, lines }: Splice) -> Splice {
        let added = lines.len();
        self.size += char_count(&lines);
        let old: Vec<Line> = self.lines.splice(first..first + count, lines).collect();
        self.size -= char_count(&old);
        self.version += 1;
        // Returns false if the line was deleted.
        let adjust = |line: &mut usize| {
            if *line >= first + count {
                *line = *line - count + added;
                true
            } else {
                *line < first + added
            }
        };
        if added != count {
            self.pending_lines.retain_mut(adjust);
            self.marks.retain_mut(|(name, pos)| adjust(&mut pos.line) || !name.is_alphabetic());
        }
        Splice { first, count: added, lines: old }
    }

    /// Ends the current undo step.
    pub(crate) fn end_undo_step(&mut self) {
        self.undo.extend(self.open_step.take());
        if self.undo.len() > UNDO_LEVELS {
            self.undo.remove(0);
        }
    }

    /// Undoes or redoes one step. Returns the new cursor, chosen as in vim's `u_undoredo`.
    pub(crate) fn undo_or_redo(&mut self, is_redo: bool) -> Option<Pos> {
        self.end_undo_step();
        let change = if is_redo { self.redo.pop() } else { self.undo.pop() }?;
        let mut inverse = self.new_undo_step(change.cursor);
        let mut top: Option<usize> = None;
        let total = change.splices.len();
        for (index, splice) in change.splices.into_iter().rev().enumerate() {
            let first = splice.first;
            let count = splice.lines.len();
            if top.is_none_or(|top| first < top) {
                let pairs = splice.lines.iter().zip(&self.lines[first..first + splice.count]);
                let same = pairs.take_while(|(new, old)| new == old).count();
                if (first..=first + count + 1).contains(&(change.cursor.line + 1)) {
                    top = Some(change.cursor.line);
                } else if same < count {
                    top = Some(first + same);
                } else if top.is_none() && index + 1 == total {
                    top = Some(first);
                }
            }
            inverse.splices.push(self.apply_splice(splice));
        }
        (self.change_number, self.is_empty) = (change.number, change.is_empty);
        for (name, pos) in change.marks.into_iter().filter(|(name, _)| name.is_alphabetic()) {
            self.set_mark(name, pos);
        }
        if is_redo { &mut self.undo } else { &mut self.redo }.push(inverse);
        let line = top.unwrap_or(change.cursor.line);
        Some(self.clamp(if line == change.cursor.line || line == change.cursor.line + 1 {
            change.cursor
        } else {
            Pos::new(line, indent_len(self.line(line.min(self.last_line_index()))))
        }))
    }

    pub(crate) fn version(&self) -> u64 {
        self.version
    }

    pub(crate) fn change_number(&self) -> u64 {
        self.change_number
    }

    pub(crate) fn is_modified(&self) -> bool {
        self.change_number != self.saved_number
    }

    /// Records that the state with that [`Buffer::change_number`] is in the file.
    pub(crate) fn set_saved(&mut self, number: u64) {
        self.saved_number = number;
    }

    pub(crate) fn mark(&self, name: char) -> Option<Pos> {
        self.marks.iter().find(|(known, _)| *known == name).map(|(_, pos)| self.clamp(*pos))
    }

    pub(crate) fn set_mark(&mut self, name: char, pos: Pos) {
        self.marks.retain(|(known, _)| *known != name);
        self.marks.push((name, pos));
    }
}
