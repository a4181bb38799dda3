//! GNU nano 7: its keys, prompts, title bar and shortcut list.
//!
//! Alt-W searches like Ctrl-W, because browsers close the tab on Ctrl-W. Unlike nano, long lines
//! wrap.

use crate::buffer::{
    Buffer, Line, Pos, char_count, file_lines, indent_len, is_word_char, join_lines, split_lines,
};
use crate::regex::Regex;
use crate::screen::{PromptField, Screen, Style};
use crate::window::Window;
use crate::{Effect, Key, Mode, Program, format_count};
use session_input::editor::{Launch, Reply, Request, WriteMode};

mod view;

enum Question {
    SaveBeforeExit,
    FileName { exits: bool },
    Overwrite { name: String, exits: bool },
    InsertFile,
    Search,
    GoToLine,
    SearchToReplace,
    ReplaceWith,
    ReplaceThis(ReplaceState),
    Help,
}

struct ReplaceState {
    replacement: Line,
    /// Where the search began, and ends after wrapping.
    origin: Pos,
    has_wrapped: bool,
    count: usize,
}

/// The request that awaits its reply.
enum PendingRequest {
    Write { name: String, exits: bool, number: u64 },
    Read { name: String },
}

pub(crate) struct Nano {
    window: Window,
    name: String,
    question: Option<Question>,
    field: PromptField,
    message: Option<(String, Style)>,
    mark: Option<Pos>,
    cut_buffer: Vec<Line>,
    needle: String,
    auto_indents: bool,
    /// Runs of cuts share the cut buffer, and runs of typing share an undo step.
    previous_key: Option<Key>,
    pending: Option<PendingRequest>,
    effect: Option<Effect>,
}

impl Nano {
    pub(crate) fn new(launch: &Launch, text: &str) -> Nano {
        let mut window = Window::new(&launch.name, text);
        window.buffer = Buffer::with_open_end(text);
        let mut nano = Nano {
            window,
            name: launch.name.clone(),
            question: None,
            field: PromptField::default(),
            message: None,
            mark: None,
            cut_buffer: Vec::new(),
            needle: String::new(),
            auto_indents: false,
            previous_key: None,
            pending: None,
            effect: None,
        };
        match (launch.is_new, launch.is_writable) {
            (true, true) => nano.show_message("New File"),
            (true, false) => nano.show_error("Directory is not writable"),
            (false, true) => {
                nano.show_message(&format!("Read {}", format_count(text.lines().count(), "line")))
            }
            (false, false) => nano.show_error(&format!("File '{}' is unwritable", launch.name)),
        }
        for option in &launch.options {
            match option.as_str() {
                "-l" | "--linenumbers" => nano.window.number = true,
                "-i" | "--autoindent" => nano.auto_indents = true,
                "-w" | "--nowrap" => {}
                _ if option.starts_with('+') => nano.go_to_line(&option[1..]),
                _ if option.starts_with('-') => {
                    nano.show_error(&format!("{option}: not in this lab"))
                }
                _ => {}
            }
        }
        nano
    }

    fn show_message(&mut self, text: &str) {
        self.message = Some((format!("[ {text} ]"), Style::Inverse));
    }

    fn show_error(&mut self, text: &str) {
        self.message = Some((format!("[ {text} ]"), Style::Error));
    }

    fn open_prompt(&mut self, question: Question, text: &str) {
        (self.question, self.field) = (Some(question), PromptField::new(text));
    }

    fn selection(&self) -> Option<(Pos, Pos)> {
        let mark = self.window.buffer.clamp(self.mark?);
        let cursor = self.window.cursor;
        Some((mark.min(cursor), mark.max(cursor)))
    }

    fn replace(&mut self, start: Pos, end: Pos, lines: Vec<Line>) {
        let buffer = &mut self.window.buffer;
        if !buffer.has_room_for(char_count(&lines)) {
            return self.show_error("The text is too long for this lab");
        }
        if start != end || char_count(&lines) > 1 {
            self.window.cursor = buffer.replace(start, end, lines);
            self.mark = None;
            if !buffer.line(buffer.last_line_index()).is_empty() {
                buffer.splice(buffer.last_line_index() + 1, 0, vec![Line::new()]);
            }
        }
    }

    fn insert(&mut self, lines: Vec<Line>) {
        self.replace(self.window.cursor, self.window.cursor, lines);
    }

    /// The position one character before or after `pos`.
    fn adjacent_pos(&self, pos: Pos, is_forward: bool) -> Pos {
        let buffer = &self.window.buffer;
        match is_forward {
            true if pos < buffer.line_end(pos.line) => Pos::new(pos.line, pos.col + 1),
            true if pos.line < buffer.last_line_index() => Pos::new(pos.line + 1, 0),
            false if pos.col > 0 => Pos::new(pos.line, pos.col - 1),
            false if pos.line > 0 => buffer.line_end(pos.line - 1),
            _ => pos,
        }
    }

    fn word_start(&self, is_forward: bool) -> Pos {
        let in_word = |pos| self.window.buffer.char_at(pos).is_some_and(is_word_char);
        let mut pos = self.window.cursor;
        loop {
            let next = self.adjacent_pos(pos, is_forward);
            if next == pos
                || in_word(next) && (next.col == 0 || !in_word(self.adjacent_pos(next, false)))
            {
                return next;
            }
            pos = next;
        }
    }

    fn handle_edit_key(&mut self, key: Key) {
        let cursor = self.window.cursor;
        let last = self.window.buffer.last_line_index();
        let page = self.window.height.saturating_sub(2).max(1) as isize;
        let lines = match key {
            Key::Up | Key::Ctrl('p') => -1,
            Key::Down | Key::Ctrl('n') => 1,
            Key::PageUp | Key::Ctrl('y') => -page,
            Key::PageDown | Key::Ctrl('v') => page,
            _ => 0,
        };
        if lines != 0 {
            let line = cursor.line.saturating_add_signed(lines).min(last);
            self.window.cursor = self.window.pos_at_column(line, self.window.goal_column);
            return;
        }
        match key {
            Key::Char(c) | Key::Literal(c) => self.insert(split_lines(&c.to_string())),
            Key::Tab if self.mark.is_some() => self.indent_or_comment(key),
            Key::Tab => self.insert(vec![vec!['\t']]),
            Key::Enter => {
                let indent =
                    if self.auto_indents { indent_len(self.window.cursor_line()) } else { 0 };
                self.insert(vec![
                    Line::new(),
                    self.window.cursor_line()[..indent.min(cursor.col)].to_vec(),
                ]);
            }
            Key::Backspace | Key::Ctrl('h') => {
                self.replace(self.adjacent_pos(cursor, false), cursor, vec![])
            }
            Key::Delete | Key::Ctrl('d') => {
                self.replace(cursor, self.adjacent_pos(cursor, true), vec![])
            }
            Key::Left | Key::Ctrl('b') => self.window.cursor = self.adjacent_pos(cursor, false),
            Key::Right | Key::Ctrl('f') => self.window.cursor = self.adjacent_pos(cursor, true),
            Key::WordLeft => self.window.cursor = self.word_start(false),
            Key::WordRight => self.window.cursor = self.word_start(true),
            Key::Home | Key::Ctrl('a') => self.window.cursor.col = 0,
            Key::End | Key::Ctrl('e') => {
                self.window.cursor = self.window.buffer.line_end(cursor.line)
            }
            Key::Alt('\\') => self.window.cursor = Pos::default(),
            Key::Alt('/') => self.window.cursor = self.window.buffer.line_end(last),
            Key::Ctrl('k') | Key::Alt('6') => self.cut_or_copy(key),
            Key::Ctrl('u') if self.cut_buffer.is_empty() => self.show_message("Cutbuffer is empty"),
            Key::Ctrl('u') => self.insert(self.cut_buffer.clone()),
            Key::Alt('a') | Key::Ctrl('6' | '^') => {
                self.mark = self.mark.is_none().then_some(cursor);
                self.show_message(if self.mark.is_some() { "Mark Set" } else { "Mark Unset" });
            }
            Key::Alt('}' | '{' | '3') => self.indent_or_comment(key),
            Key::Alt(c @ ('u' | 'e')) => match self.window.buffer.undo_or_redo(c == 'e') {
                Some(pos) => (self.window.cursor, self.mark) = (pos, None),
                None => {
                    self.show_message(if c == 'e' { "Nothing to redo" } else { "Nothing to undo" })
                }
            },
            Key::Alt('n' | '#') => self.window.number ^= true,
            Key::Alt('i') => {
                self.auto_indents ^= true;
                self.show_message(if self.auto_indents {
                    "Auto indent enabled"
                } else {
                    "Auto indent disabled"
                });
            }
            Key::Ctrl('l') => self.window.centre_cursor(),
            Key::Ctrl('c') => self.report_position(),
            Key::Ctrl('g') => self.open_prompt(Question::Help, ""),
            Key::Ctrl('w') | Key::Alt('w') => self.open_prompt(Question::Search, ""),
            Key::Ctrl('\\') | Key::Alt('r') => self.open_prompt(Question::SearchToReplace, ""),
            Key::Ctrl('_' | '/' | '-') | Key::Alt('g') => self.open_prompt(Question::GoToLine, ""),
            Key::Ctrl('r') => self.open_prompt(Question::InsertFile, ""),
            Key::Ctrl('o') => {
                self.open_prompt(Question::FileName { exits: false }, &self.name.clone())
            }
            Key::Ctrl('s') => self.write_file(self.name.clone(), WriteMode::Overwrite, false),
            Key::Ctrl('x') if self.window.buffer.is_modified() => {
                self.open_prompt(Question::SaveBeforeExit, "")
            }
            Key::Ctrl('x') => self.effect = Some(Effect::Close),
            Key::Esc => {}
            _ => self.show_error(&format!("{key}: not in this lab")),
        }
        self.window.goal_column = self.window.column_of(self.window.cursor);
    }

    fn cut_or_copy(&mut self, key: Key) {
        let line = self.window.cursor.line;
        let next = self.adjacent_pos(self.window.buffer.line_end(line), true);
        let (start, end) = self.selection().unwrap_or((Pos::new(line, 0), next));
        if start == end {
            return self.show_message(if key == Key::Ctrl('k') {
                "Nothing was cut"
            } else {
                "Copied nothing"
            });
        }
        let kept = if self.previous_key == Some(key) {
            join_lines(&self.cut_buffer)
        } else {
            String::new()
        };
        self.cut_buffer = split_lines(&(kept + &join_lines(&self.window.buffer.slice(start, end))));
        if key == Key::Ctrl('k') {
            self.replace(start, end, Vec::new());
        } else if self.mark.take().is_none() {
            self.window.cursor = end;
        }
    }

    /// Indents, unindents or comments the current line or the marked lines.
    fn indent_or_comment(&mut self, key: Key) {
        let (start, end) = self.selection().unwrap_or((self.window.cursor, self.window.cursor));
        let last = end.line - usize::from(end.col == 0 && end.line > start.line);
        let mut lines = self.window.buffer.lines(start.line, last);
        let are_comments = lines.iter().all(|line| line.first().is_none_or(|c| *c == '#'));
        for line in lines.iter_mut().filter(|line| !line.is_empty()) {
            match key {
                Key::Alt('3') if are_comments => _ = line.remove(0),
                Key::Alt('3') => line.insert(0, '#'),
                Key::Alt('{') if line[0] == '\t' => _ = line.remove(0),
                Key::Alt('{') => _ = line.drain(..indent_len(line).min(self.window.tabstop)),
                _ => line.insert(0, '\t'),
            }
        }
        if lines != self.window.buffer.lines(start.line, last) {
            self.window.buffer.splice(start.line, lines.len(), lines);
        }
    }

    fn report_position(&mut self) {
        let Window { buffer, cursor, .. } = &self.window;
        let part = |at: usize, of: usize| format!("{at}/{of} ({:2}%)", 100 * at / of.max(1));
        let size = |end: Pos| char_count(&buffer.slice(Pos::default(), end)) - 1;
        let line = part(cursor.line + 1, buffer.last_line_index() + 1);
        let width = self.window.text_width(self.window.cursor_line());
        let col = part(self.window.column_of(*cursor) + 1, width + 1);
        let char = part(size(*cursor), size(buffer.line_end(buffer.last_line_index())));
        self.show_message(&format!("line {line}, col {col}, char {char}"));
    }

    fn go_to_line(&mut self, text: &str) {
        let (line, col) = text.split_once([',', ' ']).unwrap_or((text, "1"));
        let (Ok(line), Ok(col)) = (line.parse::<usize>(), col.trim().parse::<usize>()) else {
            return self.show_error("Invalid line or column number");
        };
        let line = line.saturating_sub(1).min(self.window.buffer.last_line_index());
        self.window.cursor = self.window.pos_at_column(line, col.saturating_sub(1));
    }

    /// The first match at or after `from`, without wrapping. Case is ignored, as in nano.
    fn find_match(&self, from: Pos) -> Option<Pos> {
        let regex = Regex::literal(&self.needle, true);
        let buffer = &self.window.buffer;
        (from.line..=buffer.last_line_index()).find_map(|line| {
            let found =
                regex.find(buffer.line(line), if line == from.line { from.col } else { 0 })?;
            Some(Pos::new(line, found.start))
        })
    }

    fn search(&mut self) {
        let cursor = self.window.cursor;
        match self
            .find_match(Pos::new(cursor.line, cursor.col + 1))
            .or_else(|| self.find_match(Pos::default()))
        {
            None => return self.show_message(&format!("\"{}\" not found", self.needle)),
            Some(pos) if pos == cursor => self.show_message("This is the only occurrence"),
            Some(pos) if pos < cursor => {
                self.show_message("Search Wrapped");
                self.window.cursor = pos;
            }
            Some(pos) => self.window.cursor = pos,
        }
        self.window.goal_column = self.window.column_of(self.window.cursor);
    }

    /// Moves to the next match to replace. Returns false if there is none.
    fn next_to_replace(&mut self, state: &mut ReplaceState) -> bool {
        let mut found = self.find_match(self.window.cursor);
        if found.is_none() && !std::mem::replace(&mut state.has_wrapped, true) {
            found = self.find_match(Pos::default());
        }
        let found = found.filter(|pos| !state.has_wrapped || *pos < state.origin);
        self.window.cursor = found.unwrap_or(self.window.cursor);
        found.is_some()
    }

    /// Handles `y`, `n`, `a`, or `c` for cancel, at a match.
    fn answer_replace(&mut self, mut state: ReplaceState, answer: char) {
        while answer != 'c' && self.window.buffer.has_room_for(state.replacement.len() + 1) {
            let start = self.window.cursor;
            let length = self.needle.chars().count();
            self.window.cursor.col += length;
            if answer != 'n' {
                self.replace(start, self.window.cursor, vec![state.replacement.clone()]);
                state.count += 1;
                if start.line == state.origin.line && start < state.origin {
                    state.origin.col =
                        (state.origin.col + state.replacement.len()).saturating_sub(length);
                }
            }
            if !self.next_to_replace(&mut state) {
                break;
            }
            if answer != 'a' {
                return self.open_prompt(Question::ReplaceThis(state), "");
            }
        }
        self.window.cursor = state.origin;
        self.show_message(&format!("Replaced {}", format_count(state.count, "occurrence")));
    }

    fn write_file(&mut self, name: String, mode: WriteMode, exits: bool) {
        let buffer = &mut self.window.buffer;
        buffer.end_undo_step();
        let request = Request::Write { name: name.clone(), text: buffer.text(), mode };
        self.pending = Some(PendingRequest::Write { name, exits, number: buffer.change_number() });
        self.effect = Some(Effect::Request(request));
    }

    fn handle_prompt_key(&mut self, question: Question, key: Key) {
        let letter = if let Key::Char(c) = key { c.to_ascii_lowercase() } else { ' ' };
        let text = self.field.text();
        match (question, key) {
            (Question::Help, Key::Ctrl('x' | 'g' | 'c') | Key::Char('q') | Key::Esc) => {}
            (Question::ReplaceThis(state), Key::Ctrl('c')) => self.answer_replace(state, 'c'),
            (Question::ReplaceThis(state), _) if "yna".contains(letter) => {
                self.answer_replace(state, letter);
            }
            (_, Key::Ctrl('c')) => self.show_message("Cancelled"),
            (Question::SaveBeforeExit, _) if letter == 'y' => {
                self.open_prompt(Question::FileName { exits: true }, &self.name.clone());
            }
            (Question::SaveBeforeExit, _) if letter == 'n' => self.effect = Some(Effect::Close),
            (Question::Overwrite { name, exits }, _) if letter == 'y' => {
                self.write_file(name, WriteMode::Overwrite, exits);
            }
            (Question::Overwrite { name, exits }, _) if letter == 'n' => {
                self.open_prompt(Question::FileName { exits }, &name);
            }
            (Question::ReplaceWith, Key::Enter) => {
                let replacement = self.field.chars.clone();
                let origin = self.window.cursor;
                let mut state = ReplaceState { replacement, origin, has_wrapped: false, count: 0 };
                if self.next_to_replace(&mut state) {
                    self.open_prompt(Question::ReplaceThis(state), "")
                } else {
                    self.show_message(&format!("\"{}\" not found", self.needle))
                }
            }
            (question @ (Question::Search | Question::SearchToReplace), Key::Enter) => {
                if !text.is_empty() {
                    self.needle = text;
                }
                match question {
                    _ if self.needle.is_empty() => self.show_message("Cancelled"),
                    Question::Search => self.search(),
                    _ => self.open_prompt(Question::ReplaceWith, ""),
                }
            }
            (Question::FileName { .. } | Question::InsertFile | Question::GoToLine, Key::Enter)
                if text.is_empty() =>
            {
                self.show_message("Cancelled");
            }
            (Question::GoToLine, Key::Enter) => self.go_to_line(&text),
            (Question::FileName { exits }, Key::Enter) => {
                let mode = if text == self.name { WriteMode::Overwrite } else { WriteMode::Create };
                self.write_file(text, mode, exits);
            }
            (Question::InsertFile, Key::Enter) => {
                self.effect = Some(Effect::Request(Request::Read { name: text.clone() }));
                self.pending = Some(PendingRequest::Read { name: text });
            }
            (question, key) => {
                match key {
                    Key::Ctrl('k') => self.field = PromptField::default(),
                    Key::Ctrl('a') => self.field.press(Key::Home),
                    _ => self.field.press(key),
                }
                self.question = Some(question);
            }
        }
    }
}

impl Program for Nano {
    fn window(&self) -> &Window {
        &self.window
    }

    fn window_mut(&mut self) -> &mut Window {
        &mut self.window
    }

    fn mode(&self) -> Mode {
        if self.question.is_some() { Mode::Prompt } else { Mode::Nano }
    }

    fn press(&mut self, key: Key) {
        // Esc followed by a key is the same as Alt with it.
        let key = match (self.previous_key, key) {
            (Some(Key::Esc), Key::Char(c)) if self.question.is_none() => {
                Key::Alt(c.to_ascii_lowercase())
            }
            _ => key,
        };
        if !matches!((self.previous_key, key), (Some(Key::Char(_)), Key::Char(_))) {
            self.window.buffer.end_undo_step();
        }
        self.window.buffer.undo_cursor = self.window.cursor;
        self.message = None;
        match self.question.take() {
            Some(question) => {
                self.handle_prompt_key(question, key);
                self.previous_key = None;
            }
            None => {
                self.handle_edit_key(key);
                self.previous_key = Some(key);
            }
        }
    }

    fn paste(&mut self, text: &str) {
        if self.question.is_some() {
            return text.chars().for_each(|c| self.field.press(Key::Literal(c)));
        }
        self.window.buffer.end_undo_step();
        (self.window.buffer.undo_cursor, self.previous_key) = (self.window.cursor, None);
        self.insert(split_lines(text));
    }

    fn handle_reply(&mut self, reply: Reply) {
        match (self.pending.take(), reply) {
            (Some(PendingRequest::Write { name, exits, .. }), Reply::Error(why))
                if why == "File exists" =>
            {
                self.open_prompt(Question::Overwrite { name, exits }, "");
            }
            (Some(PendingRequest::Write { name, .. }), Reply::Error(why)) => {
                self.show_error(&format!("Error writing {name}: {why}"));
            }
            (Some(PendingRequest::Write { name, exits, number }), _) => {
                self.window.buffer.set_saved(number);
                self.name = name;
                self.show_message(&format!(
                    "Wrote {}",
                    format_count(self.window.buffer.text().lines().count(), "line")
                ));
                self.effect = exits.then_some(Effect::Close);
            }
            (Some(PendingRequest::Read { .. }), Reply::Text(text)) => {
                self.show_message(&format!(
                    "Read {}",
                    format_count(file_lines(&text).len(), "line")
                ));
                self.insert(split_lines(&text));
            }
            (Some(PendingRequest::Read { name }), Reply::Error(why)) => {
                self.show_error(&format!("Error reading {name}: {why}"));
            }
            _ => {}
        }
    }

    fn take_effect(&mut self) -> Option<Effect> {
        self.effect.take()
    }

    fn cancel(&mut self) {
        (self.question, self.mark, self.previous_key) = (None, None, None);
        self.window.buffer.end_undo_step();
    }

    fn save_and_close(&mut self) {
        self.cancel();
        self.write_file(self.name.clone(), WriteMode::Overwrite, true);
    }

    fn move_to(&mut self, pos: Pos, select: bool) {
        self.mark = select.then(|| self.mark.unwrap_or(self.window.cursor));
        (self.window.cursor, self.previous_key) = (pos, None);
        self.window.goal_column = self.window.column_of(pos);
    }

    fn selected_text(&self) -> Option<String> {
        self.selection().map(|(start, end)| join_lines(&self.window.buffer.slice(start, end)))
    }

    fn margins(&self) -> (usize, usize) {
        (1, 3)
    }

    fn screen(&self) -> Screen {
        self.draw()
    }
}
