//! A command's output, stored in pieces that are immutable once full.
//!
//! A render therefore touches only the newest piece, and off-screen pieces need no layout. Full
//! pieces of whole lines have the same height unless their lines wrap.

use std::rc::Rc;

/// Lines and bytes at which a piece is full.
const PIECE_LINES: usize = 200;
const PIECE_BYTES: usize = 32 * 1024;
/// Beyond this many pieces, stderr is stored like stdout. Output that alternates between the two
/// would otherwise need a piece for every line.
const STDERR_PIECES_MAX: usize = 500;
/// Very short lines would need tens of thousands of pieces before they reach a limit in bytes.
const LINES_MAX: usize = 100_000;
/// A table must begin within this many lines.
const TABLE_START_LINES: usize = 20;
/// The longest unterminated line that counts as a program's prompt, in bytes.
const PROMPT_BYTES_MAX: usize = 50;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Kind {
    #[default]
    Stdout,
    Stderr,
    /// Typed while the command ran: its input, or `^C`.
    Typed,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Piece {
    /// Unique within its output.
    pub(crate) id: u64,
    pub(crate) kind: Kind,
    pub(crate) text: String,
    /// Line breaks in it.
    pub(crate) line_breaks: usize,
    /// The piece starts at the beginning of a line.
    pub(crate) starts_line: bool,
}

impl Piece {
    /// Whether this is a full piece of whole lines, whose height can be estimated without layout.
    pub(crate) fn has_predictable_height(&self) -> bool {
        self.starts_line && self.line_breaks == PIECE_LINES && self.text.ends_with('\n')
    }

    /// How many bytes of `text` still fit into this piece.
    fn bytes_that_fit(&self, text: &str) -> usize {
        let lines = PIECE_LINES.saturating_sub(self.line_breaks);
        let bytes = PIECE_BYTES.saturating_sub(self.text.len());
        let by_lines = match lines {
            0 => 0,
            _ => text.match_indices('\n').nth(lines - 1).map_or(text.len(), |(at, _)| at + 1),
        };
        let bytes_max = by_lines.min(bytes);
        (0..=bytes_max).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Output {
    pub(crate) pieces: Vec<Rc<Piece>>,
    /// Bytes and line breaks that are kept.
    pub(crate) bytes: usize,
    pub(crate) line_breaks: usize,
    /// Lines that were dropped from the beginning.
    pub(crate) dropped_lines: usize,
    /// The last character was a carriage return.
    after_carriage_return: bool,
    next_id: u64,
}

impl Output {
    pub(crate) fn is_empty(&self) -> bool {
        self.bytes == 0
    }

    /// Appends text, dropping the oldest pieces beyond `bytes_max`. Text after a carriage return
    /// replaces the current line, as progress bars expect.
    pub(crate) fn push(&mut self, kind: Kind, text: &str, bytes_max: usize) {
        if kind == Kind::Typed {
            return self.append_text(kind, text, bytes_max);
        }
        let kind = if self.pieces.len() > STDERR_PIECES_MAX { Kind::Stdout } else { kind };
        for (number, part) in text.split('\r').enumerate() {
            self.after_carriage_return |= number > 0;
            if part.is_empty() {
                continue;
            }
            if std::mem::take(&mut self.after_carriage_return) && !part.starts_with('\n') {
                self.erase_line();
            }
            self.append_text(kind, part, bytes_max);
        }
    }

    /// Erases the part of the current line that is in the newest piece.
    fn erase_line(&mut self) {
        let newest = self.pieces.last_mut().filter(|piece| piece.kind != Kind::Typed);
        let Some(piece) = newest else { return };
        let keep = piece.text.rfind('\n').map_or(0, |at| at + 1);
        self.bytes -= piece.text.len() - keep;
        Rc::make_mut(piece).text.truncate(keep);
    }

    fn append_text(&mut self, kind: Kind, mut text: &str, bytes_max: usize) {
        while !text.is_empty() {
            let newest = self.pieces.last_mut().filter(|piece| piece.kind == kind);
            let taken = newest.as_ref().map_or(0, |piece| piece.bytes_that_fit(text));
            match newest {
                Some(piece) if taken > 0 => {
                    let (head, rest) = text.split_at(taken);
                    let breaks = head.matches('\n').count();
                    let piece = Rc::make_mut(piece);
                    piece.text.push_str(head);
                    piece.line_breaks += breaks;
                    self.line_breaks += breaks;
                    self.bytes += taken;
                    text = rest;
                }
                _ => _ = self.start_piece(kind),
            }
        }
        while (self.bytes > bytes_max || self.line_breaks > LINES_MAX) && self.pieces.len() > 1 {
            let gone = self.pieces.remove(0);
            self.bytes -= gone.text.len();
            self.line_breaks -= gone.line_breaks;
            self.dropped_lines += gone.line_breaks;
        }
    }

    /// Returns the id of the new piece.
    pub(super) fn start_piece(&mut self, kind: Kind) -> u64 {
        self.next_id += 1;
        let starts_line = self.pieces.last().is_none_or(|piece| piece.text.ends_with('\n'));
        let piece = Piece { id: self.next_id, kind, starts_line, ..Piece::default() };
        self.pieces.push(Rc::new(piece));
        self.next_id
    }

    /// Appends another output.
    pub(crate) fn append(&mut self, other: &Output, bytes_max: usize) {
        for piece in &other.pieces {
            self.push(piece.kind, &piece.text, bytes_max);
        }
    }

    /// Removes the last occurrence of a text from stdout, or its end if the rest has been dropped.
    pub(crate) fn remove_stdout(&mut self, text: &str) {
        let stdout = self.stdout();
        let removed = match stdout.rfind(text) {
            Some(at) => at..at + text.len(),
            None if self.dropped_lines > 0 && text.ends_with(&stdout) => {
                self.dropped_lines = 0;
                0..stdout.len()
            }
            None => return,
        };

        (self.bytes, self.line_breaks) = (0, 0);
        let mut offset = 0;
        for piece in std::mem::take(&mut self.pieces) {
            let length = if piece.kind == Kind::Stdout { piece.text.len() } else { 0 };
            let within = |at: usize| at.saturating_sub(offset).min(length);
            self.append_text(piece.kind, &piece.text[..within(removed.start)], usize::MAX);
            self.append_text(piece.kind, &piece.text[within(removed.end)..], usize::MAX);
            offset += length;
        }
    }

    /// The retained output as one string.
    pub(crate) fn text(&self) -> String {
        let mut text = String::with_capacity(self.bytes);
        self.pieces.iter().for_each(|piece| text.push_str(&piece.text));
        text
    }

    pub(crate) fn stdout(&self) -> String {
        self.pieces.iter().filter(|it| it.kind == Kind::Stdout).map(|it| it.text.as_str()).collect()
    }

    /// Whether stdout begins with a table.
    pub(crate) fn is_table(&self) -> bool {
        let stdout = self.pieces.iter().filter(|piece| piece.kind == Kind::Stdout);
        stdout
            .flat_map(|piece| piece.text.lines())
            .take(TABLE_START_LINES)
            .any(editor::table::is_start)
    }

    /// The first `count` lines, each clipped to 200 bytes.
    pub(crate) fn first_lines(&self, count: usize) -> String {
        let lines = self.pieces.iter().flat_map(|piece| piece.text.lines()).take(count);
        lines.map(|line| format!("{}\n", draw::wording::ellipsise(line, 200))).collect()
    }

    /// The number of lines, including an unterminated last one.
    pub(crate) fn line_count(&self) -> usize {
        let open = self.pieces.last().is_some_and(|piece| !piece.text.ends_with('\n'));
        self.line_breaks + usize::from(open)
    }

    /// The last line that the program printed, if it is unterminated.
    fn unterminated_line(&self) -> &str {
        let last = self.pieces.last().filter(|piece| piece.kind != Kind::Typed);
        last.and_then(|piece| piece.text.rsplit('\n').next()).unwrap_or_default()
    }

    /// The unterminated last line, if it can stand in front of the input line as its prompt.
    pub(crate) fn prompt(&self) -> &str {
        let line = self.unterminated_line();
        let is_plain = line.bytes().all(|byte| matches!(byte, b' '..=b'~'));
        if line.len() <= PROMPT_BYTES_MAX && is_plain { line } else { "" }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MANY: usize = 1 << 30;

    fn output(parts: &[(Kind, &str)]) -> Output {
        let mut output = Output::default();
        parts.iter().for_each(|(kind, text)| output.push(*kind, text, MANY));
        output
    }

    #[test]
    fn whole_lines_make_even_pieces_however_they_arrive() {
        let lines: String = (0..1000).map(|n| format!("line {n}\n")).collect();
        let whole = output(&[(Kind::Stdout, &lines)]);
        let parts: Vec<(Kind, &str)> = lines
            .as_bytes()
            .chunks(7)
            .map(|b| (Kind::Stdout, std::str::from_utf8(b).unwrap()))
            .collect();
        let in_parts = output(&parts);
        assert_eq!(whole, in_parts);
        assert_eq!(whole.pieces.len(), 5);
        assert!(whole.pieces.iter().all(|piece| piece.has_predictable_height()));
        assert_eq!((whole.text(), whole.line_count()), (lines, 1000));
    }

    #[test]
    fn one_endless_line_is_cut_into_pieces_that_join() {
        let long = "\u{20ac}".repeat(PIECE_BYTES);
        let output = output(&[(Kind::Stdout, &long)]);
        assert!(output.pieces.len() >= 3);
        assert!(
            output
                .pieces
                .iter()
                .all(|piece| piece.text.len() <= PIECE_BYTES && !piece.has_predictable_height())
        );
        assert_eq!(output.pieces.iter().filter(|piece| piece.starts_line).count(), 1);
        assert_eq!((output.text(), output.line_count()), (long, 1));
    }

    #[test]
    fn the_oldest_lines_are_dropped_and_counted() {
        let mut output = Output::default();
        for n in 0..1000 {
            output.push(Kind::Stdout, &format!("{n:0>99}\n"), 60_000);
        }
        assert!(output.bytes <= 60_000 && output.bytes > 30_000);
        assert_eq!(output.dropped_lines + output.line_breaks, 1000);
        assert!(output.text().ends_with("999\n"));
        let ids: Vec<u64> = output.pieces.iter().map(|piece| piece.id).collect();
        assert!(ids.is_sorted());
    }

    #[test]
    fn a_paged_text_is_removed_from_between_other_output() {
        let paged = "line\n".repeat(500);
        let parts = [
            (Kind::Stdout, "before\n"),
            (Kind::Stderr, "error\n"),
            (Kind::Stdout, &paged),
            (Kind::Stdout, "after\n"),
        ];
        let mut mixed = output(&parts);
        mixed.remove_stdout(&paged);
        assert_eq!((mixed.text().as_str(), mixed.line_count()), ("before\nerror\nafter\n", 3));

        let mut clipped = Output::default();
        clipped.push(Kind::Stdout, &paged, 1000);
        clipped.remove_stdout(&paged);
        assert!(clipped.is_empty() && clipped.dropped_lines == 0);
    }

    #[test]
    fn input_is_interleaved_with_output() {
        let output = output(&[
            (Kind::Stdout, "Name: "),
            (Kind::Typed, "alice\n"),
            (Kind::Stdout, "hello\n"),
        ]);
        let kinds: Vec<_> = output.pieces.iter().map(|p| (p.kind, p.starts_line)).collect();
        assert_eq!(kinds, [(Kind::Stdout, true), (Kind::Typed, false), (Kind::Stdout, true)]);
        assert_eq!(output.text(), "Name: alice\nhello\n");
    }

    #[test]
    fn a_carriage_return_overwrites_the_line() {
        for (text, shown) in [
            ("a\n 1 / 60\r 2 / 60\r 3 / 60\nPASS\n", "a\n 3 / 60\nPASS\n"),
            ("one\r\ntwo\r\n", "one\ntwo\n"),
            ("kept\r", "kept"),
        ] {
            assert_eq!(output(&[(Kind::Stdout, text)]).text(), shown);
            let parts: Vec<String> = text.chars().map(String::from).collect();
            let parts: Vec<_> = parts.iter().map(|part| (Kind::Stdout, part.as_str())).collect();
            let in_parts = output(&parts);
            assert_eq!((in_parts.text().as_str(), in_parts.bytes), (shown, shown.len()));
        }
    }

    #[test]
    fn only_tables_are_kept_from_wrapping() {
        for (text, is_table) in [
            ("Error from server (NotFound): pods \"a\" not found\n", false),
            ("data:\n  color: blue\n", false),
            ("OPTIONS:\n  -h, --help    help for get\n", false),
            ("NAME   READY\na      1/1\n", true),
            ("+---+\n| a |\n+---+\n", true),
            ("PUT\nname\n", false),
        ] {
            assert_eq!(output(&[(Kind::Stdout, text)]).is_table(), is_table, "{text}");
        }
    }

    #[test]
    fn stderr_has_its_own_pieces_up_to_a_limit() {
        let pair = [(Kind::Stdout, "out\n"), (Kind::Stderr, "error\n")];
        let short = output(&pair);
        assert_eq!((short.pieces[1].kind, &*short.first_lines(8)), (Kind::Stderr, "out\nerror\n"));
        let long = output(&pair.repeat(5000));
        assert!(long.pieces.len() < 2 * STDERR_PIECES_MAX);
        assert_eq!(long.text(), "out\nerror\n".repeat(5000));
    }
}
