//! The text of one line, with its undo list. Steps of undo are as large as readline's.

use super::LineEditor;
use std::ops::Range;

/// Typed characters are undone in runs of this many bytes.
const TYPED_RUN_MAX: usize = 20;

#[derive(Clone, Debug, Default)]
pub(super) struct Buffer {
    pub(super) text: String,
    undo: Vec<UndoStep>,
}

#[derive(Clone, Debug)]
enum UndoStep {
    /// An insertion, which the next typed character may extend.
    Insert(Range<usize>),
    /// Replacements, oldest first: the range of the new text, and the old text.
    Replace(Vec<(Range<usize>, String)>),
}

impl Buffer {
    pub(super) fn new(text: &str) -> Buffer {
        Buffer { text: text.to_owned(), undo: Vec::new() }
    }

    pub(super) fn is_edited(&self) -> bool {
        !self.undo.is_empty()
    }
}

impl LineEditor {
    /// Inserts text at the cursor.
    pub(super) fn insert(&mut self, text: &str) {
        let start = self.cursor;
        let end = self.cursor + text.len();
        self.splice(start..start, text);
        match self.line.undo.last_mut() {
            Some(UndoStep::Insert(run))
                if text.len() == 1 && run.end == start && run.len() < TYPED_RUN_MAX =>
            {
                run.end = end
            }
            _ if text.is_empty() => {}
            _ => self.line.undo.push(UndoStep::Insert(start..end)),
        }
    }

    /// Makes the replacements in order, as one step of undo. The cursor ends after the last one.
    pub(super) fn replace(&mut self, replacements: &[(Range<usize>, &str)]) {
        let mut step = Vec::new();
        for (range, text) in replacements {
            let old = self.splice(range.clone(), text);
            if !(old.is_empty() && text.is_empty()) {
                step.push((range.start..self.cursor, old));
            }
        }
        if !step.is_empty() {
            self.line.undo.push(UndoStep::Replace(step));
        }
    }

    /// Returns false if there is nothing to undo.
    pub(super) fn undo(&mut self) -> bool {
        let replacements = match self.line.undo.pop() {
            None => return false,
            Some(UndoStep::Insert(range)) => vec![(range, String::new())],
            Some(UndoStep::Replace(replacements)) => replacements,
        };
        for (range, old) in replacements.into_iter().rev() {
            self.splice(range, &old);
        }
        true
    }

    /// Records an edit that the browser made. `cursor` is at its end, which tells the position of
    /// an edit among equal characters.
    pub(super) fn adopt_text(&mut self, text: &str, cursor: usize) {
        let old = self.text();
        let suffix = common_len(old.chars().rev(), text[cursor..].chars().rev());
        let old = &old[..old.len() - suffix];
        let new = &text[..text.len() - suffix];
        let start = common_len(old[..old.len().min(self.cursor)].chars(), new.chars());
        let end = old.len();
        let inserted = &new[start..];

        if start == end {
            self.cursor = start;
            self.insert(inserted);
        } else {
            self.replace(&[(start..end, inserted)]);
        }
        // Several characters at once were pasted, and a paste sets the mark.
        if inserted.chars().nth(1).is_some() {
            self.mark = start;
        }
    }

    /// Returns the old text. As in readline, the mark does not move with the text around it.
    fn splice(&mut self, range: Range<usize>, text: &str) -> String {
        let old = self.text()[range.clone()].to_owned();
        self.mark = self.mark.min(self.text().len() - old.len());
        self.cursor = range.start + text.len();
        self.line.text.replace_range(range, text);
        old
    }
}

/// The number of bytes in which two texts agree, up to their first difference.
fn common_len(one: impl Iterator<Item = char>, other: impl Iterator<Item = char>) -> usize {
    one.zip(other).take_while(|(one, other)| one == other).map(|(c, _)| c.len_utf8()).sum()
}
