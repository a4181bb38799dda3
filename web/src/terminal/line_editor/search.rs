//! Ctrl-R: incremental reverse search of the history.

use super::keys::Command;
use super::{Effect, History, Key, LastCommand, LineEditor, keys};

#[derive(Clone, Debug, Default)]
pub(super) struct Search {
    query: String,
    /// The line that was found, as a number of steps back.
    at: Option<usize>,
    failed: bool,
    /// The line and cursor before the search began.
    original_line: (String, usize),
}

impl Search {
    pub(super) fn prompt(&self) -> String {
        let failed = if self.failed { "failed " } else { "" };
        format!("({failed}reverse-i-search)`{}': ", self.query)
    }
}

impl LineEditor {
    pub(super) fn begin_search(&mut self) {
        self.search =
            Some(Search { original_line: (self.text.clone(), self.cursor), ..Search::default() });
    }

    /// Handles a key during a search. `None` means that the search has ended with its match as the
    /// line, and the key still has to be handled.
    pub(super) fn handle_search_key(&mut self, key: &Key, history: &History) -> Option<Effect> {
        let mut search = self.search.take()?;
        let plain = !key.ctrl && !key.alt;
        match (keys::key_binding(key), key.name) {
            (Some(Command::Search), _) => {
                if search.query.is_empty() {
                    search.query.clone_from(&self.last_search);
                    self.search_history(search, history, 1);
                } else {
                    let from = search.at.map_or(1, |at| at + 1);
                    self.search_history(search, history, from);
                }
            }
            (Some(Command::Leave), _) => self.leave_search(search),
            (None, "g" | "G") if key.ctrl => self.leave_search(search),
            (Some(Command::Interrupt), _) => {
                self.take_line();
                return Some(Effect::Interrupt(String::new()));
            }
            (None | Some(Command::DeleteBack), name)
                if name == "Backspace" || (key.ctrl && name.eq_ignore_ascii_case("h")) =>
            {
                search.query.pop();
                self.search_history(search, history, 1);
            }
            (None, name) if plain && name.chars().count() == 1 => {
                search.query.push_str(name);
                // The current match may also match the longer query.
                let from = search.at.unwrap_or(1);
                self.search_history(search, history, from);
            }
            // A key that changes nothing by itself, such as Shift.
            (None, name) if name.len() > 1 && !name.starts_with("Arrow") && name != "Home" => {
                self.search = Some(search);
                return Some(Effect::Unbound);
            }
            // Tab accepts the match, like an arrow key.
            (Some(Command::Complete { .. }), _) => self.last = LastCommand::Other,
            _ => return None,
        }
        Some(Effect::Edited)
    }

    /// Searches for the query starting `from` steps back, and makes the match the current line.
    fn search_history(&mut self, mut search: Search, history: &History, from: usize) {
        self.last_search.clone_from(&search.query);
        match history.find(&search.query, from) {
            Some(back) => {
                search.at = Some(back);
                search.failed = false;
                self.text = history.nth_newest(back).unwrap_or_default().to_owned();
                self.cursor = self.text.find(&search.query).unwrap_or(self.text.len());
            }
            None => search.failed = !search.query.is_empty(),
        }
        self.search = Some(search);
    }

    fn leave_search(&mut self, search: Search) {
        (self.text, self.cursor) = search.original_line;
    }
}
