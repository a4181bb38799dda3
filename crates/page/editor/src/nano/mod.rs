//! GNU nano 7: its keys, prompts, title bar and shortcut list.
//!
//! Alt-W searches like Ctrl-W, because browsers close the tab on Ctrl-W. Unlike nano, long lines
//! wrap.

use crate::buffer::{
    Buffer, Line, Pos, file_lines, indent_len, is_word, join_lines, size_of, split_lines,
};
use crate::regex::Regex;
use crate::screen::{Field, Screen, Style};
use crate::window::Window;
use crate::{Effect, Key, Mode, Program, plural};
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
    ReplaceThis(Replacing),
    Help,
}

struct Replacing {
    with: Line,
    /// Where the search began, and ends after wrapping.
    origin: Pos,
    has_wrapped: bool,
    count: usize,
}

/// The request that awaits its reply.
enum Pending {
    Write { name: String, exits: bool, number: u64 },
    Read { name: String },
}

pub(crate) struct Nano {
    window: Window,
    name: String,
    question: Option<Question>,
    field: Field,
    message: Option<(String, Style)>,
    mark: Option<Pos>,
    cut: Vec<Line>,
    needle: String,
    auto_indents: bool,
    /// Runs of cuts share the cut buffer, and runs of typing share an undo step.
    previous: Option<Key>,
    pending: Option<Pending>,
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
            field: Field::default(),
            message: None,
            mark: None,
            cut: Vec::new(),
            needle: String::new(),
            auto_indents: false,
            previous: None,
            pending: None,
            effect: None,
        };
        match (launch.is_new, launch.is_writable) {
            (true, true) => nano.say("New File"),
            (true, false) => nano.fail("Directory is not writable"),
            (false, true) => nano.say(&format!("Read {}", plural(text.lines().count(), "line"))),
            (false, false) => nano.fail(&format!("File '{}' is unwritable", launch.name)),
        }
        for option in &launch.options {
            match option.as_str() {
                "-l" | "--linenumbers" => nano.window.number = true,
                "-i" | "--autoindent" => nano.auto_indents = true,
                "-w" | "--nowrap" => {}
                _ if option.starts_with('+') => nano.go_to(&option[1..]),
                _ if option.starts_with('-') => nano.fail(&format!("{option}: not in this lab")),
                _ => {}
            }
        }
        nano
    }

    fn say(&mut self, text: &str) {
        self.message = Some((format!("[ {text} ]"), Style::Inverse));
    }

    fn fail(&mut self, text: &str) {
        self.message = Some((format!("[ {text} ]"), Style::Error));
    }

    fn ask(&mut self, question: Question, text: &str) {
        (self.question, self.field) = (Some(question), Field::new(text));
    }

    fn selection(&self) -> Option<(Pos, Pos)> {
        let (mark, cursor) = (self.window.buffer.clamp(self.mark?), self.window.cursor);
        Some((mark.min(cursor), mark.max(cursor)))
    }

    fn replace(&mut self, start: Pos, end: Pos, lines: Vec<Line>) {
        let buffer = &mut self.window.buffer;
        if !buffer.has_room_for(size_of(&lines)) {
            return self.fail("The text is too long for this lab");
        }
        if start != end || size_of(&lines) > 1 {
            self.window.cursor = buffer.replace(start, end, lines);
            self.mark = None;
            if !buffer.line(buffer.last()).is_empty() {
                buffer.splice(buffer.last() + 1, 0, vec![Line::new()]);
            }
        }
    }

    fn insert(&mut self, lines: Vec<Line>) {
        self.replace(self.window.cursor, self.window.cursor, lines);
    }

    /// The position one character before or after `pos`.
    fn beside(&self, pos: Pos, is_forward: bool) -> Pos {
        let buffer = &self.window.buffer;
        match is_forward {
            true if pos < buffer.end_of(pos.line) => Pos::new(pos.line, pos.col + 1),
            true if pos.line < buffer.last() => Pos::new(pos.line + 1, 0),
            false if pos.col > 0 => Pos::new(pos.line, pos.col - 1),
            false if pos.line > 0 => buffer.end_of(pos.line - 1),
            _ => pos,
        }
    }

    fn word_start(&self, is_forward: bool) -> Pos {
        let in_word = |pos| self.window.buffer.char_at(pos).is_some_and(is_word);
        let mut pos = self.window.cursor;
        loop {
            let next = self.beside(pos, is_forward);
            if next == pos || in_word(next) && (next.col == 0 || !in_word(self.beside(next, false)))
            {
                return next;
            }
            pos = next;
        }
    }

    fn edit(&mut self, key: Key) {
        let (cursor, last) = (self.window.cursor, self.window.buffer.last());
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
            self.window.cursor = self.window.at_column(line, self.window.goal);
            return;
        }
        match key {
            Key::Char(c) | Key::Literal(c) => self.insert(split_lines(&c.to_string())),
            Key::Tab if self.mark.is_some() => self.change_lines(key),
            Key::Tab => self.insert(vec![vec!['\t']]),
            Key::Enter => {
                let indent = if self.auto_indents { indent_len(self.window.line()) } else { 0 };
                self.insert(vec![
                    Line::new(),
                    self.window.line()[..indent.min(cursor.col)].to_vec(),
                ]);
            }
            Key::Backspace | Key::Ctrl('h') => {
                self.replace(self.beside(cursor, false), cursor, vec![])
            }
            Key::Delete | Key::Ctrl('d') => self.replace(cursor, self.beside(cursor, true), vec![]),
            Key::Left | Key::Ctrl('b') => self.window.cursor = self.beside(cursor, false),
            Key::Right | Key::Ctrl('f') => self.window.cursor = self.beside(cursor, true),
            Key::WordLeft => self.window.cursor = self.word_start(false),
            Key::WordRight => self.window.cursor = self.word_start(true),
            Key::Home | Key::Ctrl('a') => self.window.cursor.col = 0,
            Key::End | Key::Ctrl('e') => {
                self.window.cursor = self.window.buffer.end_of(cursor.line)
            }
            Key::Alt('\\') => self.window.cursor = Pos::default(),
            Key::Alt('/') => self.window.cursor = self.window.buffer.end_of(last),
            Key::Ctrl('k') | Key::Alt('6') => self.cut_or_copy(key),
            Key::Ctrl('u') if self.cut.is_empty() => self.say("Cutbuffer is empty"),
            Key::Ctrl('u') => self.insert(self.cut.clone()),
            Key::Alt('a') | Key::Ctrl('6' | '^') => {
                self.mark = self.mark.is_none().then_some(cursor);
                self.say(if self.mark.is_some() { "Mark Set" } else { "Mark Unset" });
            }
            Key::Alt('}' | '{' | '3') => self.change_lines(key),
            Key::Alt(c @ ('u' | 'e')) => match self.window.buffer.step(c == 'e') {
                Some(pos) => (self.window.cursor, self.mark) = (pos, None),
                None => self.say(if c == 'e' { "Nothing to redo" } else { "Nothing to undo" }),
            },
            Key::Alt('n' | '#') => self.window.number ^= true,
            Key::Alt('i') => {
                self.auto_indents ^= true;
                self.say(if self.auto_indents {
                    "Auto indent enabled"
                } else {
                    "Auto indent disabled"
                });
            }
            Key::Ctrl('l') => self.window.centre(),
            Key::Ctrl('c') => self.report_position(),
            Key::Ctrl('g') => self.ask(Question::Help, ""),
            Key::Ctrl('w') | Key::Alt('w') => self.ask(Question::Search, ""),
            Key::Ctrl('\\') | Key::Alt('r') => self.ask(Question::SearchToReplace, ""),
            Key::Ctrl('_' | '/' | '-') | Key::Alt('g') => self.ask(Question::GoToLine, ""),
            Key::Ctrl('r') => self.ask(Question::InsertFile, ""),
            Key::Ctrl('o') => self.ask(Question::FileName { exits: false }, &self.name.clone()),
            Key::Ctrl('s') => self.write(self.name.clone(), WriteMode::Overwrite, false),
            Key::Ctrl('x') if self.window.buffer.is_modified() => {
                self.ask(Question::SaveBeforeExit, "")
            }
            Key::Ctrl('x') => self.effect = Some(Effect::Close),
            Key::Esc => {}
            _ => self.fail(&format!("{key}: not in this lab")),
        }
        self.window.goal = self.window.column_of(self.window.cursor);
    }

    fn cut_or_copy(&mut self, key: Key) {
        let line = self.window.cursor.line;
        let next = self.beside(self.window.buffer.end_of(line), true);
        let (start, end) = self.selection().unwrap_or((Pos::new(line, 0), next));
        if start == end {
            return self.say(if key == Key::Ctrl('k') {
                "Nothing was cut"
            } else {
                "Copied nothing"
            });
        }
        let kept = if self.previous == Some(key) { join_lines(&self.cut) } else { String::new() };
        self.cut = split_lines(&(kept + &join_lines(&self.window.buffer.slice(start, end))));
        if key == Key::Ctrl('k') {
            self.replace(start, end, Vec::new());
        } else if self.mark.take().is_none() {
            self.window.cursor = end;
        }
    }

    /// Indents, unindents or comments the current line or the marked lines.
    fn change_lines(&mut self, key: Key) {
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
        let size = |end: Pos| size_of(&buffer.slice(Pos::default(), end)) - 1;
        let line = part(cursor.line + 1, buffer.last() + 1);
        let width = self.window.text_width(self.window.line());
        let col = part(self.window.column_of(*cursor) + 1, width + 1);
        let char = part(size(*cursor), size(buffer.end_of(buffer.last())));
        self.say(&format!("line {line}, col {col}, char {char}"));
    }

    fn go_to(&mut self, text: &str) {
        let (line, col) = text.split_once([',', ' ']).unwrap_or((text, "1"));
        let (Ok(line), Ok(col)) = (line.parse::<usize>(), col.trim().parse::<usize>()) else {
            return self.fail("Invalid line or column number");
        };
        let line = line.saturating_sub(1).min(self.window.buffer.last());
        self.window.cursor = self.window.at_column(line, col.saturating_sub(1));
    }

    /// The first match at or after `from`, without wrapping. Case is ignored, as in nano.
    fn find(&self, from: Pos) -> Option<Pos> {
        let (regex, buffer) = (Regex::literal(&self.needle, true), &self.window.buffer);
        (from.line..=buffer.last()).find_map(|line| {
            let found =
                regex.find(buffer.line(line), if line == from.line { from.col } else { 0 })?;
            Some(Pos::new(line, found.start))
        })
    }

    fn search(&mut self) {
        let cursor = self.window.cursor;
        match self.find(Pos::new(cursor.line, cursor.col + 1)).or_else(|| self.find(Pos::default()))
        {
            None => return self.say(&format!("\"{}\" not found", self.needle)),
            Some(pos) if pos == cursor => self.say("This is the only occurrence"),
            Some(pos) if pos < cursor => {
                self.say("Search Wrapped");
                self.window.cursor = pos;
            }
            Some(pos) => self.window.cursor = pos,
        }
        self.window.goal = self.window.column_of(self.window.cursor);
    }

    /// Moves to the next match to replace. Returns false if there is none.
    fn next_to_replace(&mut self, state: &mut Replacing) -> bool {
        let mut found = self.find(self.window.cursor);
        if found.is_none() && !std::mem::replace(&mut state.has_wrapped, true) {
            found = self.find(Pos::default());
        }
        let found = found.filter(|pos| !state.has_wrapped || *pos < state.origin);
        self.window.cursor = found.unwrap_or(self.window.cursor);
        found.is_some()
    }

    /// Handles `y`, `n`, `a`, or `c` for cancel, at a match.
    fn answer_replace(&mut self, mut state: Replacing, answer: char) {
        while answer != 'c' && self.window.buffer.has_room_for(state.with.len() + 1) {
            let (start, length) = (self.window.cursor, self.needle.chars().count());
            self.window.cursor.col += length;
            if answer != 'n' {
                self.replace(start, self.window.cursor, vec![state.with.clone()]);
                state.count += 1;
                if start.line == state.origin.line && start < state.origin {
                    state.origin.col = (state.origin.col + state.with.len()).saturating_sub(length);
                }
            }
            if !self.next_to_replace(&mut state) {
                break;
            }
            if answer != 'a' {
                return self.ask(Question::ReplaceThis(state), "");
            }
        }
        self.window.cursor = state.origin;
        self.say(&format!("Replaced {}", plural(state.count, "occurrence")));
    }

    fn write(&mut self, name: String, mode: WriteMode, exits: bool) {
        let buffer = &mut self.window.buffer;
        buffer.commit();
        let request = Request::Write { name: name.clone(), text: buffer.text(), mode };
        self.pending = Some(Pending::Write { name, exits, number: buffer.number() });
        self.effect = Some(Effect::Request(request));
    }

    fn answer(&mut self, question: Question, key: Key) {
        let letter = if let Key::Char(c) = key { c.to_ascii_lowercase() } else { ' ' };
        let text = self.field.text();
        match (question, key) {
            (Question::Help, Key::Ctrl('x' | 'g' | 'c') | Key::Char('q') | Key::Esc) => {}
            (Question::ReplaceThis(state), Key::Ctrl('c')) => self.answer_replace(state, 'c'),
            (Question::ReplaceThis(state), _) if "yna".contains(letter) => {
                self.answer_replace(state, letter);
            }
            (_, Key::Ctrl('c')) => self.say("Cancelled"),
            (Question::SaveBeforeExit, _) if letter == 'y' => {
                self.ask(Question::FileName { exits: true }, &self.name.clone());
            }
            (Question::SaveBeforeExit, _) if letter == 'n' => self.effect = Some(Effect::Close),
            (Question::Overwrite { name, exits }, _) if letter == 'y' => {
                self.write(name, WriteMode::Overwrite, exits);
            }
            (Question::Overwrite { name, exits }, _) if letter == 'n' => {
                self.ask(Question::FileName { exits }, &name);
            }
            (Question::ReplaceWith, Key::Enter) => {
                let (with, origin) = (self.field.chars.clone(), self.window.cursor);
                let mut state = Replacing { with, origin, has_wrapped: false, count: 0 };
                match self.next_to_replace(&mut state) {
                    true => self.ask(Question::ReplaceThis(state), ""),
                    false => self.say(&format!("\"{}\" not found", self.needle)),
                }
            }
            (question @ (Question::Search | Question::SearchToReplace), Key::Enter) => {
                if !text.is_empty() {
                    self.needle = text;
                }
                match question {
                    _ if self.needle.is_empty() => self.say("Cancelled"),
                    Question::Search => self.search(),
                    _ => self.ask(Question::ReplaceWith, ""),
                }
            }
            (Question::FileName { .. } | Question::InsertFile | Question::GoToLine, Key::Enter)
                if text.is_empty() =>
            {
                self.say("Cancelled");
            }
            (Question::GoToLine, Key::Enter) => self.go_to(&text),
            (Question::FileName { exits }, Key::Enter) => {
                let mode = if text == self.name { WriteMode::Overwrite } else { WriteMode::Create };
                self.write(text, mode, exits);
            }
            (Question::InsertFile, Key::Enter) => {
                self.effect = Some(Effect::Request(Request::Read { name: text.clone() }));
                self.pending = Some(Pending::Read { name: text });
            }
            (question, key) => {
                match key {
                    Key::Ctrl('k') => self.field = Field::default(),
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
        let key = match (self.previous, key) {
            (Some(Key::Esc), Key::Char(c)) if self.question.is_none() => {
                Key::Alt(c.to_ascii_lowercase())
            }
            _ => key,
        };
        if !matches!((self.previous, key), (Some(Key::Char(_)), Key::Char(_))) {
            self.window.buffer.commit();
        }
        self.window.buffer.undo_cursor = self.window.cursor;
        self.message = None;
        match self.question.take() {
            Some(question) => {
                self.answer(question, key);
                self.previous = None;
            }
            None => {
                self.edit(key);
                self.previous = Some(key);
            }
        }
    }

    fn paste(&mut self, text: &str) {
        if self.question.is_some() {
            return text.chars().for_each(|c| self.field.press(Key::Literal(c)));
        }
        self.window.buffer.commit();
        (self.window.buffer.undo_cursor, self.previous) = (self.window.cursor, None);
        self.insert(split_lines(text));
    }

    fn reply(&mut self, reply: Reply) {
        match (self.pending.take(), reply) {
            (Some(Pending::Write { name, exits, .. }), Reply::Error(why))
                if why == "File exists" =>
            {
                self.ask(Question::Overwrite { name, exits }, "");
            }
            (Some(Pending::Write { name, .. }), Reply::Error(why)) => {
                self.fail(&format!("Error writing {name}: {why}"));
            }
            (Some(Pending::Write { name, exits, number }), _) => {
                self.window.buffer.set_saved(number);
                self.name = name;
                self.say(&format!(
                    "Wrote {}",
                    plural(self.window.buffer.text().lines().count(), "line")
                ));
                self.effect = exits.then_some(Effect::Close);
            }
            (Some(Pending::Read { .. }), Reply::Text(text)) => {
                self.say(&format!("Read {}", plural(file_lines(&text).len(), "line")));
                self.insert(split_lines(&text));
            }
            (Some(Pending::Read { name }), Reply::Error(why)) => {
                self.fail(&format!("Error reading {name}: {why}"));
            }
            _ => {}
        }
    }

    fn take_effect(&mut self) -> Option<Effect> {
        self.effect.take()
    }

    fn cancel(&mut self) {
        (self.question, self.mark, self.previous) = (None, None, None);
        self.window.buffer.commit();
    }

    fn save_and_close(&mut self) {
        self.cancel();
        self.write(self.name.clone(), WriteMode::Overwrite, true);
    }

    fn move_to(&mut self, pos: Pos, select: bool) {
        self.mark = select.then(|| self.mark.unwrap_or(self.window.cursor));
        (self.window.cursor, self.previous) = (pos, None);
        self.window.goal = self.window.column_of(pos);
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
