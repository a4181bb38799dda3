//! Ctrl-R: incremental reverse search of the history.

use super::keys::{Command, Motion};
use super::{Effect, History, Key, LineEditor, keys, words};

#[derive(Clone, Debug)]
pub(super) struct Search {
    query: String,
    has_failed: bool,
    /// Some line has matched. Older copies of that line are skipped.
    has_matched: bool,
    /// The history offset, cursor and mark before the search began.
    origin: (usize, usize, usize),
}

impl Search {
    pub(super) fn prompt(&self) -> String {
        let failed = if self.has_failed { "failed " } else { "" };
        format!("({failed}reverse-i-search)`{}': ", self.query)
    }
}

impl LineEditor {
    pub(super) fn begin_search(&mut self) {
        let origin = (self.history_offset, self.cursor, self.mark);
        self.search =
            Some(Search { query: String::new(), has_failed: false, has_matched: false, origin });
    }

    /// Handles a key during a search. `None` means that the search has ended with its match as the
    /// line, and the key still has to be handled.
    pub(super) fn handle_search_key(&mut self, key: &Key, history: &History) -> Option<Effect> {
        let mut search = self.search.take()?;
        let is_plain = !key.ctrl && !key.alt;
        // Only matches that begin before this offset count in the current line.
        let mut before = self.cursor + 1;
        match (keys::key_binding(key), key.name) {
            (Some(Command::Search), _) if search.query.is_empty() => {
                search.query.clone_from(&self.last_search)
            }
            (Some(Command::Search), _) => before = self.cursor,
            (Some(Command::Delete(Motion::Left)), _) | (None, "Backspace") => {
                search.query.pop();
            }
            (None, name) if is_plain && name.chars().count() == 1 => search.query.push_str(name),
            (None, "g") if key.ctrl => {
                self.go_to_line(history, search.origin.0);
                (_, self.cursor, self.mark) = search.origin;
                return Some(Effect::Edited);
            }
            // These extend the query with the next word of the match, or with all of its rest.
            (Some(command @ (Command::Kill(Motion::BlankLeft) | Command::Yank)), _) => {
                let rest = self.text().get(self.cursor + search.query.len()..).unwrap_or_default();
                let end = match command {
                    Command::Yank => rest.len(),
                    _ if rest.starts_with(char::is_alphanumeric) => words::word_right(rest, 0),
                    _ => 0,
                };
                search.query.push_str(&rest[..end]);
            }
            (None, "v") if key.ctrl => {
                self.search = Some(search);
                return Some(Effect::Unbound);
            }
            (Some(Command::Interrupt), _) => {
                self.take_line();
                return Some(Effect::Interrupt(String::new()));
            }
            (command, name) => {
                self.last_search = search.query;
                if search.has_failed {
                    self.cursor = 0;
                }
                // These keys only end the search.
                let is_used = matches!(command, Some(Command::Leave | Command::Complete { .. }));
                return (is_used || (key.ctrl && name == "j")).then_some(Effect::Edited);
            }
        }

        self.find_match(&mut search, history, before);
        self.search = Some(search);
        Some(Effect::Edited)
    }

    /// Adds pasted text to the query. Returns false if there is no search.
    pub(crate) fn paste_into_search(&mut self, text: &str, history: &History) -> bool {
        let Some(mut search) = self.search.take() else { return false };
        search.query.push_str(text);
        self.find_match(&mut search, history, self.cursor + 1);
        self.search = Some(search);
        true
    }

    /// Moves to the nearest match: in the current line, or else in an older one.
    fn find_match(&mut self, search: &mut Search, history: &History, before: usize) {
        let query = search.query.as_str();
        // A failed search has gone past the current line.
        let before = if search.has_failed { 0 } else { before };
        let found = (self.history_offset..=history.len()).find_map(|offset| {
            let line = self.line_at(history, offset)?;
            let is_current = offset == self.history_offset;
            if query.is_empty() || (!is_current && search.has_matched && line == self.text()) {
                return None;
            }
            let mut starts = line.char_indices().rev().map(|(at, _)| at);
            let is_match = |at: &usize| line[*at..].starts_with(query);
            Some((offset, starts.find(|at| (!is_current || *at < before) && is_match(at))?))
        });

        search.has_failed = found.is_none() && (search.has_failed || !query.is_empty());
        if let Some((offset, at)) = found {
            search.has_matched = true;
            self.go_to_line(history, offset);
            self.cursor = at;
            if offset == search.origin.0 {
                self.mark = at + query.len();
            }
        }
    }
}
