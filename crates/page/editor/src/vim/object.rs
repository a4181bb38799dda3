//! Text objects: words, quoted strings, bracketed blocks and paragraphs.

use super::command::TextObject;
use super::motion::MotionKind;
use super::words::CharClass;
use super::{BEEP, Outcome, RegionShape, Selection, Vim};
use crate::buffer::{Pos, indent_len, is_blank};

type Span = (Pos, Pos, MotionKind);

impl Vim {
    pub(super) fn object_span(
        &self,
        TextObject { is_around, kind }: TextObject,
        count: usize,
    ) -> Outcome<Span> {
        match kind {
            'w' | 'W' => self.current_word(kind == 'W', is_around, count),
            'p' => self.current_paragraph(is_around, count),
            '(' | ')' | 'b' => self.current_block(('(', ')'), is_around, count),
            '{' | '}' | 'B' => self.current_block(('{', '}'), is_around, count),
            '[' | ']' => self.current_block(('[', ']'), is_around, count),
            '<' | '>' => self.current_block(('<', '>'), is_around, count),
            quote => self.current_quote(quote, is_around),
        }
        .ok_or(BEEP)
    }

    /// Selects an object in Visual mode. If it is selected already, the selection grows.
    pub(super) fn select_object(&mut self, object: TextObject, count: usize) -> Outcome {
        let anchor = self.selection.ok_or(BEEP)?.anchor;
        let cursor = self.window.cursor;
        let extends = anchor < cursor && "wWp".contains(object.kind);
        if extends {
            let mut walker = self.word_walker(cursor, false);
            if object.kind == 'p' {
                walker.pos = self.window.buffer.line_end(cursor.line);
            }
            walker.next_char().ok_or(BEEP)?;
            self.window.cursor = walker.pos;
        }
        let span = |count| {
            let (start, end, reach) = self.object_span(object, count)?;
            let mut walker = self.word_walker(end, false);
            if reach == MotionKind::Exclusive && start < end {
                walker.back();
            }
            Ok((start, walker.pos, reach))
        };
        let found: Outcome<Span> = span(count).and_then(|found| {
            let is_selected = anchor != cursor && (found.0, found.1) == (anchor, cursor);
            if is_selected { span(count + 1) } else { Ok(found) }
        });
        self.window.cursor = cursor;
        let (start, end, reach) = found?;
        let shape =
            if reach == MotionKind::Linewise { RegionShape::Lines } else { RegionShape::Chars };
        self.selection = Some(Selection { anchor: if extends { anchor } else { start }, shape });
        self.set_cursor(end);
        Ok(())
    }

    /// Follows vim's `current_word`.
    fn current_word(&self, is_big: bool, is_around: bool, count: usize) -> Option<Span> {
        let mut walker = self.word_walker(self.window.cursor, is_big);
        walker.word_start();
        let mut start = walker.pos;
        let mut reach = MotionKind::Inclusive;
        let wants_blanks = is_around && walker.class() != CharClass::Blank;
        for index in 0..count {
            reach = MotionKind::Inclusive;
            if index > 0 {
                walker.next_char()?;
            }
            if (walker.class() == CharClass::Blank) == is_around {
                walker.word_end(true, true)?;
                continue;
            }
            if walker.next_word(true).is_none() && index > 0 && index + 1 < count {
                return None;
            }
            match walker.pos.col {
                0 if index == 0 => _ = walker.previous_char(),
                0 => reach = MotionKind::Exclusive,
                _ => walker.pos.col -= 1,
            }
        }
        let end = walker.pos.max(start);
        // Without blanks after the word, `aw` takes those before it, unless they are the indent.
        if wants_blanks
            && (walker.class() != CharClass::Blank || reach == MotionKind::Exclusive)
            && start.col > 0
        {
            walker.pos = Pos::new(start.line, start.col - 1);
            walker.word_start();
            if walker.class() == CharClass::Blank && walker.pos.col > 0 {
                start = walker.pos;
            }
        }
        Some((start, end, reach))
    }

    fn current_quote(&self, quote: char, is_around: bool) -> Option<Span> {
        let Pos { line, col } = self.window.cursor;
        let text = self.window.cursor_line();
        let mut is_escaped = false;
        let is_quote = |at: &usize| {
            let found = text[*at] == quote && !is_escaped;
            is_escaped = text[*at] == '\\' && !is_escaped;
            found
        };
        let quotes: Vec<usize> = (0..text.len()).filter(is_quote).collect();
        let before = quotes.iter().filter(|at| **at < col).count();
        // On a quote, pairs are counted from the start of the line.
        let first =
            if quotes.contains(&col) { before - before % 2 } else { before.saturating_sub(1) };
        let mut start = quotes.get(first)? + 1;
        let mut end = *quotes.get(first + 1)?;
        if is_around {
            (start, end) = (start - 1, end + 1);
            match indent_len(&text[end..]) {
                0 => start -= text[..start].iter().rev().take_while(|c| is_blank(**c)).count(),
                blanks => end += blanks,
            }
        }
        Some((Pos::new(line, start), Pos::new(line, end), MotionKind::Exclusive))
    }

    fn current_block(&self, pair: (char, char), is_around: bool, count: usize) -> Option<Span> {
        let buffer = &self.window.buffer;
        let mut from = self.window.cursor;
        if pair.0 == '{' {
            from.col = from.col.max(indent_len(self.window.cursor_line()));
        }
        let is_on_open = buffer.char_at(from) == Some(pair.0);
        let enclosing =
            if is_on_open { Some(from) } else { self.find_unmatched_bracket(from, pair, false) };
        // Outside any block, vim takes the next one.
        let mut open = enclosing.or_else(|| {
            let mut walker = self.word_walker(from, false);
            while walker.char() != Some(pair.0) {
                walker.forward()?;
            }
            Some(walker.pos)
        })?;
        for _ in 1..count {
            open = self.find_unmatched_bracket(open, pair, false)?;
        }
        let close = self.find_unmatched_bracket(open, pair, true)?;
        if is_around {
            return Some((open, close, MotionKind::Inclusive));
        }
        let mut walker = self.word_walker(open, false);
        walker.next_char();
        // A closing bracket that starts its line keeps its indent.
        let starts_line =
            close.line > open.line && close.col == indent_len(buffer.line(close.line));
        let end = if starts_line { Pos::new(close.line, 0) } else { close };
        Some((walker.pos, end.max(walker.pos), MotionKind::Exclusive))
    }

    fn current_paragraph(&self, is_around: bool, count: usize) -> Option<Span> {
        let buffer = &self.window.buffer;
        let cursor = self.window.cursor.line;
        let is_white = |line| indent_len(buffer.line(line)) == buffer.line(line).len();
        let run_start =
            |from| (0..=from).rev().take_while(|line| is_white(*line) == is_white(from)).last();
        let run_end = |from| {
            (from..=buffer.last_line_index())
                .take_while(|line| is_white(*line) == is_white(from))
                .last()
        };
        let mut start = run_start(cursor)?;
        let mut end = run_end(cursor)?;
        let runs = if is_around { 2 * count } else { count };
        for run in 1..runs {
            match run_end(end + 1) {
                Some(next) => end = next,
                // The last paragraph has no blank lines after it, so `ap` takes those before.
                None if is_around && run + 1 == runs && !is_white(cursor) => {
                    start = start.checked_sub(1).and_then(run_start).unwrap_or(start);
                }
                None => return None,
            }
        }
        Some((Pos::new(start, 0), Pos::new(end, 0), MotionKind::Linewise))
    }
}
