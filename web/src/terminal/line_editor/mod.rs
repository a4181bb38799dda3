//! The console's line editor: the common readline keys, on a text and a cursor. Pure, no DOM.
//!
//! The text field handles plain typing and input methods. Before each key,
//! [`LineEditor::sync_from_field`] copies its text and cursor, and the result is written back.
//! Numeric arguments, macros, vi mode and readline's configuration are not implemented.
//!
//! Edits of recalled lines last until a line is entered, as with readline's `revert-all-at-newline`.

mod buffer;
mod edit;
mod history;
mod keys;
mod search;
mod words;

use buffer::Buffer;
pub(crate) use history::{HISTORY_PREFIX, History};
pub(crate) use keys::Key;
use keys::{Command, Motion};
use search::Search;
use std::collections::BTreeMap;

/// The effect of a key press, apart from changes to the line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// The key is not bound, so the browser handles it.
    Unbound,
    /// Text, cursor or search may have changed.
    Edited,
    Run(String),
    /// Ctrl-C with this text in the line.
    Interrupt(String),
    /// Ctrl-Z.
    Suspend,
    /// Ctrl-D in an empty line.
    EndOfInput,
    Clear,
    /// Esc: move the focus out of the field.
    Leave,
    Complete {
        back: bool,
    },
}

/// The previous command, for commands that depend on it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum LastCommand {
    #[default]
    Other,
    /// A kill, which the next kill extends.
    Kill,
    /// A yank, whose text is between the mark and the cursor.
    Yank,
    /// Alt-`.`, with the history offset of the line that it read.
    YankLastArg { back: usize, has_inserted: bool },
}

#[derive(Clone, Debug, Default)]
pub(crate) struct LineEditor {
    line: Buffer,
    /// A byte offset on a character boundary.
    cursor: usize,
    /// A byte offset that later edits may have moved off its boundary.
    mark: usize,
    kill_ring: Vec<String>,
    /// The entry that Ctrl-Y yanks.
    kill_index: usize,
    last: LastCommand,
    /// The previous key was Ctrl-X, the first of two.
    has_prefix: bool,
    /// How many lines back in the history `line` is; 0 is the new line.
    history_offset: usize,
    /// The other lines that were visited, by their history offset.
    visited: BTreeMap<usize, Buffer>,
    search: Option<Search>,
    /// The last search query, reused by Ctrl-R with an empty query.
    last_search: String,
}

impl LineEditor {
    pub(crate) fn text(&self) -> &str {
        &self.line.text
    }

    pub(crate) fn cursor(&self) -> usize {
        self.cursor
    }

    /// Copies the text field's content. `cursor` is a byte offset.
    pub(crate) fn sync_from_field(&mut self, text: &str, cursor: usize) {
        let cursor = words::floor_boundary(text, cursor);
        if self.text() != text {
            // Typed, pasted or dictated since the last key.
            self.set_line(text, cursor);
        } else if self.cursor != cursor {
            (self.cursor, self.last) = (cursor, LastCommand::Other);
        }
    }

    /// Replaces the line, as completion and the cheat sheet do.
    pub(crate) fn set_line(&mut self, text: &str, cursor: usize) {
        let cursor = words::floor_boundary(text, cursor);
        self.adopt_text(text, cursor);
        self.cursor = cursor;
        (self.last, self.has_prefix) = (LastCommand::Other, false);
        self.search = None;
    }

    /// Pastes over the text from `start` to the cursor. At bash's prompt, all lines wait for Enter.
    /// A program that reads the terminal gets the complete lines at once; they are returned.
    pub(crate) fn paste(&mut self, start: usize, pasted: &str, is_reading: bool) -> Option<String> {
        let pasted = pasted.replace("\r\n", "\n").replace('\r', "\n");
        let mut head = self.text()[..start].to_owned() + &pasted;
        let tail = self.text()[self.cursor..].to_owned();

        let entered = head.rfind('\n').filter(|_| is_reading).map(|newline| {
            self.take_line();
            to_entry(head.drain(..=newline).collect())
        });
        self.set_line(&(head.clone() + &tail), head.len());
        entered
    }

    /// The prompt during a search: `(reverse-i-search)` and the query.
    pub(crate) fn search_prompt(&self) -> Option<String> {
        self.search.as_ref().map(Search::prompt)
    }

    /// The rest of the newest line that begins with this one, if the cursor is at its end.
    pub(crate) fn suggestion<'a>(&self, history: &'a History) -> Option<&'a str> {
        let at_end = self.cursor == self.text().len() && self.search.is_none();
        if self.text().trim().is_empty() || !at_end {
            return None;
        }
        history.suggest_suffix(self.text())
    }

    /// Whether a key that follows Esc is its Meta key, as in a terminal, rather than a shortcut of
    /// the page. That needs a line to edit. After Esc, `n` and `p` always belong to the page.
    pub(crate) fn takes_after_escape(&self, name: &str) -> bool {
        let command = keys::key_binding(&Key { name, alt: true, ..Key::default() });
        !self.text().is_empty()
            && !matches!(command, None | Some(Command::PreviousHistory | Command::NextHistory))
    }

    /// Handles a key. `shows_suggestion` is true if the suggestion from [`LineEditor::suggestion`]
    /// is shown.
    pub(crate) fn handle_key(
        &mut self,
        key: &Key,
        history: &History,
        shows_suggestion: bool,
    ) -> Effect {
        if key.is_modifier() {
            return Effect::Unbound;
        }
        if let Some(effect) = self.handle_search_key(key, history) {
            return effect;
        }

        let last = std::mem::take(&mut self.last);
        let command = if std::mem::take(&mut self.has_prefix) {
            Some(keys::binding_after_prefix(key))
        } else {
            keys::key_binding(key)
        };
        let Some(command) = command else { return Effect::Unbound };
        match command {
            Command::Move(motion) => {
                return self.move_cursor(motion, key, history, shows_suggestion);
            }
            Command::Kill(motion) => self.kill(motion, last == LastCommand::Kill),
            Command::Delete(Motion::Right) if self.text().is_empty() => return Effect::EndOfInput,
            Command::Delete(motion) => drop(self.delete(motion)),
            Command::Yank => self.yank(),
            Command::YankPop if last == LastCommand::Yank => self.yank_pop(),
            Command::YankPop | Command::Ignore => {}
            Command::YankLastArg => self.yank_last_arg(last, history),
            Command::TransposeCharacters => self.transpose_characters(),
            Command::TransposeWords => self.transpose_words(),
            Command::ChangeCase(case) => self.change_case(case),
            Command::Undo => drop(self.undo()),
            Command::Revert => while self.undo() {},
            Command::Prefix => (self.has_prefix, self.last) = (true, last),
            Command::SetMark => self.mark = self.cursor,
            Command::SwapWithMark => {
                (self.cursor, self.mark) =
                    (words::floor_boundary(self.text(), self.mark), self.cursor)
            }
            Command::PreviousHistory | Command::NextHistory if self.moves_between_rows(key) => {
                return Effect::Unbound;
            }
            Command::PreviousHistory => self.go_to_line(history, self.history_offset + 1),
            Command::NextHistory => self.go_to_line(history, self.history_offset.saturating_sub(1)),
            Command::OldestHistory => self.go_to_line(history, history.len()),
            Command::NewestHistory => self.go_to_line(history, 0),
            Command::Search => self.begin_search(),
            Command::Run => return Effect::Run(to_entry(self.take_line())),
            Command::Interrupt => return Effect::Interrupt(self.take_line()),
            Command::Suspend => return Effect::Suspend,
            Command::Clear => return Effect::Clear,
            Command::Leave => {
                // Esc may be the first half of a Meta key, which continues the previous command.
                self.last = last;
                return Effect::Leave;
            }
            // On an empty line Tab moves the focus, so the console is not a keyboard trap.
            Command::Complete { .. } if self.text().trim().is_empty() => return Effect::Unbound,
            Command::Complete { back } => return Effect::Complete { back },
        }
        Effect::Edited
    }

    fn move_cursor(
        &mut self,
        motion: Motion,
        key: &Key,
        history: &History,
        shows_suggestion: bool,
    ) -> Effect {
        let forward = matches!(motion, Motion::Right | Motion::End);
        if let (true, Some(rest)) = (shows_suggestion && forward, self.suggestion(history)) {
            self.insert(rest);
            return Effect::Edited;
        }
        // Leave plain arrow keys to the browser, which handles selection and text direction.
        if !key.ctrl && !key.alt {
            return Effect::Unbound;
        }
        self.cursor = self.motion_target(motion);
        Effect::Edited
    }

    /// Up and Down move within a text of several rows, unless it has only just been recalled.
    fn moves_between_rows(&self, key: &Key) -> bool {
        let (before, after) = self.text().split_at(self.cursor);
        let is_browsing = self.history_offset > 0 && !self.line.is_edited() && after.is_empty();
        match key.name {
            "ArrowUp" => before.contains('\n') && !is_browsing,
            "ArrowDown" => after.contains('\n'),
            _ => false,
        }
    }

    /// The line at a history offset, with its edits.
    fn line_at<'a>(&'a self, history: &'a History, offset: usize) -> Option<&'a str> {
        if offset == self.history_offset {
            return Some(self.text());
        }
        self.visited.get(&offset).map(|line| &*line.text).or(history.nth_newest(offset))
    }

    /// Makes the line at a history offset the current one, if there is one.
    fn go_to_line(&mut self, history: &History, offset: usize) {
        let recalled = || history.nth_newest(offset).map(Buffer::new);
        if offset != self.history_offset
            && let Some(line) = self.visited.remove(&offset).or_else(recalled)
        {
            self.visited.insert(self.history_offset, std::mem::replace(&mut self.line, line));
            self.history_offset = offset;
            self.cursor = self.text().len();
            self.mark = if offset == 0 { self.mark.min(self.cursor) } else { 0 };
        }
    }

    /// Empties the line for the next one; the kill ring stays.
    fn take_line(&mut self) -> String {
        (self.history_offset, self.cursor, self.mark) = (0, 0, 0);
        self.visited.clear();
        self.search = None;
        std::mem::take(&mut self.line).text
    }
}

/// An entry's last line needs no newline, unless it is an empty line that closes a program's input.
fn to_entry(mut text: String) -> String {
    if text.ends_with('\n') && !text.ends_with("\n\n") {
        text.pop();
    }
    text
}

#[cfg(all(test, unix))]
mod real_bash;
#[cfg(test)]
mod tests;
