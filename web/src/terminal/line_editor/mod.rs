//! The console's line editor: the common readline keys, on a text and a cursor. Pure, no DOM.
//!
//! The text field handles plain typing and input methods. Before each key,
//! [`LineEditor::sync_from_field`] copies its text and cursor, and the result is written back.
//! Readline's configuration, macros, undo and vi mode are not implemented.

mod edit;
mod history;
mod keys;
mod search;
mod words;

pub(crate) use history::History;
pub(crate) use keys::Key;
use keys::{Command, Motion};
use search::Search;

/// The size of the kill ring.
const KILLS_MAX: usize = 16;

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
#[derive(Clone, Debug, Default, PartialEq, Eq)]
enum LastCommand {
    #[default]
    Other,
    /// A kill, which the next kill extends.
    Kill,
    /// A yank: its position and its kill ring entry (0 is the newest).
    Yank { start: usize, nth: usize },
    /// Alt-`.`: its position and how many lines back it went.
    YankLastArg { start: usize, back: usize },
}

#[derive(Clone, Debug, Default)]
pub(crate) struct LineEditor {
    text: String,
    /// A byte offset on a character boundary.
    cursor: usize,
    kill_ring: Vec<String>,
    last: LastCommand,
    /// How far back the arrow keys are in the history. `draft` is the line typed before that.
    history_offset: usize,
    draft: String,
    search: Option<Search>,
    /// The last search query, reused by Ctrl-R with an empty query.
    last_search: String,
}

impl LineEditor {
    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    pub(crate) fn cursor(&self) -> usize {
        self.cursor
    }

    /// Copies the text field's content. `cursor` is a byte offset.
    pub(crate) fn sync_from_field(&mut self, text: &str, cursor: usize) {
        if self.text != text {
            // Typed, pasted or dictated since the last key.
            self.text = text.to_owned();
            self.search = None;
            self.last = LastCommand::Other;
        }
        let cursor = cursor.min(self.text.len());
        if self.cursor != cursor {
            self.last = LastCommand::Other;
        }
        self.cursor = (0..=cursor).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0);
    }

    /// Replaces the line, as completion and the cheat sheet do.
    pub(crate) fn set_line(&mut self, text: String, cursor: usize) {
        self.cursor = cursor.min(text.len());
        self.text = text;
        self.last = LastCommand::Other;
        self.search = None;
    }

    /// The prompt during a search: `(reverse-i-search)` and the query.
    pub(crate) fn search_prompt(&self) -> Option<String> {
        self.search.as_ref().map(Search::prompt)
    }

    /// The rest of the newest line that begins with this one, if the cursor is at its end.
    pub(crate) fn suggestion<'a>(&self, history: &'a History) -> Option<&'a str> {
        let at_end = self.cursor == self.text.len() && self.search.is_none();
        if self.text.trim().is_empty() || !at_end {
            return None;
        }
        history.suggest_suffix(&self.text)
    }

    /// Handles a key. `shows_suggestion` is true if the suggestion from [`LineEditor::suggestion`]
    /// is shown.
    pub(crate) fn handle_key(
        &mut self,
        key: &Key,
        history: &History,
        shows_suggestion: bool,
    ) -> Effect {
        if let Some(effect) = self.handle_search_key(key, history) {
            return effect;
        }
        let Some(command) = keys::key_binding(key) else { return Effect::Unbound };
        let last = std::mem::take(&mut self.last);
        match command {
            Command::Move(motion) => {
                return self.move_cursor(motion, key, history, shows_suggestion);
            }
            Command::Kill(motion) => self.kill(motion, last == LastCommand::Kill),
            Command::DeleteForward if self.text.is_empty() => return Effect::EndOfInput,
            Command::DeleteForward => {
                let end = words::next_grapheme(&self.text, self.cursor);
                self.text.replace_range(self.cursor..end, "");
            }
            Command::DeleteBack => {
                let start = words::previous_grapheme(&self.text, self.cursor);
                self.replace(start, self.cursor, "");
            }
            Command::Yank => self.yank(),
            Command::YankPop => self.yank_pop(&last),
            Command::Transpose => self.transpose(),
            Command::YankLastArg => self.yank_last_arg(&last, history),
            Command::PreviousHistory
                if !key.ctrl && !key.alt && self.text[..self.cursor].contains('\n') =>
            {
                return Effect::Unbound;
            }
            Command::NextHistory
                if !key.ctrl && !key.alt && self.text[self.cursor..].contains('\n') =>
            {
                return Effect::Unbound;
            }
            Command::PreviousHistory => self.recall_history(history, 1),
            Command::NextHistory => self.recall_history(history, -1),
            Command::Search => self.begin_search(),
            Command::Run => return self.accept_line(),
            Command::Interrupt => {
                let typed = self.take_line();
                return Effect::Interrupt(typed);
            }
            Command::Clear => return Effect::Clear,
            Command::Leave => return Effect::Leave,
            // On an empty line Tab moves the focus, so the console is not a keyboard trap.
            Command::Complete { .. } if self.text.trim().is_empty() => return Effect::Unbound,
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
            self.text.push_str(rest);
            self.cursor = self.text.len();
            return Effect::Edited;
        }
        // Leave plain arrow keys to the browser, which handles selection and text direction.
        if !key.ctrl && !key.alt {
            return Effect::Unbound;
        }
        self.cursor = self.motion_target(motion);
        Effect::Edited
    }

    fn recall_history(&mut self, history: &History, way: isize) {
        if self.history_offset == 0 {
            self.draft.clone_from(&self.text);
        }
        self.history_offset = self.history_offset.saturating_add_signed(way).min(history.len());
        self.text = match history.nth_newest(self.history_offset) {
            Some(line) => line.to_owned(),
            None => self.draft.clone(),
        };
        self.cursor = self.text.len();
    }

    fn accept_line(&mut self) -> Effect {
        Effect::Run(self.take_line())
    }

    /// Empties the line for the next one; the kill ring stays.
    fn take_line(&mut self) -> String {
        self.history_offset = 0;
        self.draft.clear();
        self.search = None;
        self.cursor = 0;
        std::mem::take(&mut self.text)
    }
}

#[cfg(test)]
mod tests;
