//! The command line at `:`, `/` and `?`, with its history, and searching.

use super::command::{Action, Command, Motion, Target};
use super::ex::split_pattern;
use super::words::CharClass;
use super::{BEEP, Outcome, Vim, unsupported_error};
use crate::Key;
use crate::buffer::{Pos, is_word_char};
use crate::regex::Regex;
use crate::screen::{PromptField, Style};

pub(super) struct Prompt {
    pub(super) kind: char,
    pub(super) field: PromptField,
    /// The command that waits for the pattern.
    command: Option<Command>,
    /// While the history is browsed: the entry shown, and the text that entries must start with.
    recalled: Option<(usize, String)>,
    /// The cursor and the first line on the screen, which `incsearch` moves temporarily.
    origin: (Pos, usize),
}

#[derive(Default)]
pub(super) struct Search {
    pub(super) pattern: String,
    is_backward: bool,
    /// Cleared by `:nohlsearch`.
    pub(super) is_highlighted: bool,
}

impl Vim {
    pub(super) fn open_prompt(&mut self, kind: char, text: &str, command: Option<Command>) {
        let origin = (self.window.cursor, self.window.top);
        self.message = None;
        self.prompt =
            Some(Prompt { kind, field: PromptField::new(text), command, recalled: None, origin });
    }

    pub(super) fn close_prompt(&mut self) -> Option<Prompt> {
        let prompt = self.prompt.take()?;
        (self.window.cursor, self.window.top) = prompt.origin;
        Some(prompt)
    }

    pub(super) fn handle_prompt_key(&mut self, key: Key) -> Outcome {
        let mut prompt = self.close_prompt().ok_or(BEEP)?;
        let recalled = prompt.recalled.take();
        let field = &mut prompt.field;
        match key {
            Key::Esc | Key::Ctrl('c') => return Ok(()),
            Key::Backspace if field.chars.is_empty() => return Ok(()),
            Key::Enter | Key::Ctrl('j' | 'm') => return self.submit_prompt(prompt),
            Key::Ctrl('u') => field.delete_back_to(0),
            Key::Ctrl('w') => {
                let before = &field.chars[..field.cursor];
                let end = before.iter().rposition(|c| *c != ' ').unwrap_or(0);
                let differs = |c: &char| *c == ' ' || is_word_char(*c) != is_word_char(before[end]);
                field
                    .delete_back_to(before[..end].iter().rposition(differs).map_or(0, |at| at + 1));
            }
            Key::Ctrl('b') => field.press(Key::Home),
            Key::Tab => field.press(Key::Char('\t')),
            Key::Up | Key::Down => {
                let (at, prefix) = recalled.unwrap_or((self.history.len(), field.text()));
                let fits = |at: &usize| {
                    let (kind, text) = self.history[*at].split_at(1);
                    (kind == ":") == (prompt.kind == ':') && text.starts_with(&prefix)
                };
                let at = match key {
                    Key::Up => (0..at).rev().find(fits).unwrap_or(at),
                    _ => (at + 1..self.history.len()).find(fits).unwrap_or(self.history.len()),
                };
                *field = PromptField::new(self.history.get(at).map_or(&prefix, |line| &line[1..]));
                prompt.recalled = Some((at, prefix));
            }
            _ => field.press(key),
        }
        if let Some(regex) = self.incsearch_pattern(&prompt)
            && let Some((pos, _)) = self.find_match(&regex, self.window.cursor, prompt.kind == '?')
        {
            self.window.cursor = pos;
        }
        self.prompt = Some(prompt);
        Ok(())
    }

    /// The pattern that `incsearch` shows.
    pub(super) fn incsearch_pattern(&self, prompt: &Prompt) -> Option<Regex> {
        let (pattern, _) = split_pattern(&prompt.field.text(), prompt.kind);
        let is_shown = prompt.kind != ':' && self.options.incsearch && !pattern.is_empty();
        is_shown.then(|| self.compile_pattern(&pattern).ok())?
    }

    fn submit_prompt(&mut self, prompt: Prompt) -> Outcome {
        let text = prompt.field.text();
        let line = format!("{}{text}", prompt.kind);
        if !text.is_empty() {
            self.history.retain(|old| *old != line);
            self.history.push(line.clone());
        }
        self.show_message(line);
        self.window.buffer.undo_cursor = self.window.cursor;
        let Some(mut command) = prompt.command else { return self.run_ex_line(&text) };
        if let Action::Move(motion) | Action::Operate(_, Target::Motion(motion)) =
            &mut command.action
        {
            *motion = Motion::Search(prompt.kind, Some(text));
        }
        self.execute(command)
    }

    pub(super) fn compile_pattern(&self, pattern: &str) -> Outcome<Regex> {
        let chars: Vec<char> = pattern.chars().collect();
        let is_upper = |at: usize| chars[at].is_uppercase() && (at == 0 || chars[at - 1] != '\\');
        let is_exact = self.options.smartcase && (0..chars.len()).any(is_upper);
        Ok(Regex::new(pattern, self.options.ignorecase && !is_exact)?)
    }

    /// Makes `pattern` the last search pattern, unless it is empty, and compiles the result.
    pub(super) fn set_search_pattern(&mut self, pattern: &str) -> Outcome<Regex> {
        if !pattern.is_empty() {
            self.search.pattern = pattern.into();
        }
        if self.search.pattern.is_empty() {
            return Err("E35: No previous regular expression".into());
        }
        self.search.is_highlighted = true;
        self.compile_pattern(&self.search.pattern)
    }

    pub(super) fn not_found_error(&self, regex: &Regex) -> super::Failure {
        let missing = format!("E486: Pattern not found: {}", self.search.pattern);
        regex.check_step_limit().err().unwrap_or(missing).into()
    }

    /// The nearest match after or before `from`, and whether the search wrapped around.
    pub(super) fn find_match(
        &self,
        regex: &Regex,
        from: Pos,
        is_backward: bool,
    ) -> Option<(Pos, bool)> {
        let buffer = &self.window.buffer;
        let total = self.window.buffer.last_line_index() + 1;
        (0..=total).find_map(|distance| {
            let line = (from.line + if is_backward { total - distance } else { distance }) % total;
            let text = buffer.line(line);
            // A match at the end of a line counts as on its last character.
            let starts = regex.find_all(text).into_iter().map(|found| found.start);
            let mut starts = starts.filter(|col| {
                if is_backward {
                    distance > 0 || *col < from.col
                } else {
                    distance > 0 || (*col).min(text.len().saturating_sub(1)) > from.col
                }
            });
            let col = if is_backward { starts.next_back() } else { starts.next() }?;
            let has_wrapped =
                if is_backward { distance > from.line } else { from.line + distance >= total };
            Some((Pos::new(line, col), has_wrapped))
        })
    }

    pub(super) fn search_for(&mut self, kind: char, typed: &str, count: usize) -> Outcome<Pos> {
        let (pattern, offset) = split_pattern(typed, kind);
        if offset.is_some_and(|offset| !offset.is_empty()) {
            return Err(unsupported_error(format!(
                "Search offsets (write \\{kind} to search for {kind})"
            )));
        }
        self.set_search_pattern(&pattern)?;
        self.search.is_backward = kind == '?';
        self.search_next(self.window.cursor, false, count)
    }

    pub(super) fn search_next(
        &mut self,
        mut from: Pos,
        reverses: bool,
        count: usize,
    ) -> Outcome<Pos> {
        let regex = self.set_search_pattern("")?;
        let is_backward = self.search.is_backward != reverses;
        self.show_message(format!(
            "{}{}",
            if is_backward { '?' } else { '/' },
            self.search.pattern
        ));
        for _ in 0..count {
            let (pos, has_wrapped) = self
                .find_match(&regex, from, is_backward)
                .ok_or_else(|| self.not_found_error(&regex))?;
            if has_wrapped {
                let (hit, other) = if is_backward { ("TOP", "BOTTOM") } else { ("BOTTOM", "TOP") };
                self.message =
                    Some((format!("search hit {hit}, continuing at {other}"), Style::Mode));
            }
            from = pos;
        }
        Ok(from)
    }

    /// `*` and `#`.
    pub(super) fn search_word(&mut self, is_backward: bool, count: usize) -> Outcome<Pos> {
        let Pos { line, col } = self.window.cursor;
        let text = self.window.cursor_line();
        let class = |col| self.word_walker(Pos::new(line, col), false).class();
        let first = |wanted| (col..text.len()).find(|col| class(*col) == wanted);
        let at = first(CharClass::Word)
            .or(first(CharClass::Punctuation))
            .ok_or("E348: No string under cursor")?;
        let mut walker = self.word_walker(Pos::new(line, at), false);
        walker.word_start();
        let start = walker.pos;
        let word =
            (start.col..text.len()).take_while(|col| class(*col) == class(at)).map(|col| text[col]);
        let escaped = |c: char| if "\\/.*$^~[".contains(c) { format!("\\{c}") } else { c.into() };
        let word: String = word.map(escaped).collect();
        let pattern = if class(at) == CharClass::Word { format!("\\<{word}\\>") } else { word };
        self.search = Search { pattern, is_backward, is_highlighted: true };
        self.search_next(start, false, count)
    }
}
