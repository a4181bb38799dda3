//! vim 9 with its `defaults.vim`: the state, and the dispatch of keys to the current mode.
//!
//! A command either behaves as in vim or fails with vim's error or "not in this lab". Unlike vim,
//! `hlsearch` starts on, and YAML files get `autoindent` in place of vim's indent script.

mod block;
mod command;
mod ex;
mod files;
mod insert;
mod motion;
mod normal;
mod object;
mod operator;
mod options;
mod prompt;
mod put;
mod substitute;
mod view;
mod words;

use crate::buffer::{Line, Pos, indent_len, join_lines};
use crate::screen::{Screen, Style};
use crate::window::Window;
use crate::{Effect, Key, Mode, Program};
use command::{Command, ParseError};
use session_input::editor::{Launch, Reply};

/// The keys that one key press may replay through counts, macros and `:normal`.
const REPLAYED_KEYS_MAX: usize = 200_000;
const REPLAY_DEPTH_MAX: usize = 20;

/// A command failed. Without a message, vim would only beep.
#[derive(Debug)]
struct Failure(Option<String>);

type Outcome<T = ()> = Result<T, Failure>;

const BEEP: Failure = Failure(None);

impl<T: Into<String>> From<T> for Failure {
    fn from(message: T) -> Failure {
        Failure(Some(message.into()))
    }
}

fn unsupported_error(name: impl std::fmt::Display) -> Failure {
    format!("{name}: not in this lab").into()
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum RegionShape {
    #[default]
    Chars,
    Lines,
    Block,
}

/// The cursor is the other end.
#[derive(Clone, Copy, Debug)]
struct Selection {
    anchor: Pos,
    shape: RegionShape,
}

#[derive(Clone, Debug, Default)]
struct Register {
    lines: Vec<Line>,
    shape: RegionShape,
}

/// The last change, for `.`.
#[derive(Clone)]
struct LastChange {
    command: Command,
    /// The selection's shape, further lines, and width or end column.
    extent: Option<(RegionShape, usize, usize)>,
    typed: Vec<Key>,
}

pub(crate) struct Vim {
    window: Window,
    options: options::Options,
    file: files::File,
    /// The keys of an incomplete command.
    pending: Vec<Key>,
    selection: Option<Selection>,
    last_selection: Option<(Selection, Pos)>,
    insert: Option<insert::InsertState>,
    /// Insert mode resumes after one command (`Ctrl-O`). It was left at this position.
    resume_insert: Option<Pos>,
    prompt: Option<prompt::Prompt>,
    /// Earlier command lines, each with its leading `:`, `/` or `?`.
    history: Vec<String>,
    search: prompt::Search,
    last_find: Option<(char, char)>,
    last_replacement: Option<(String, String)>,
    pending_substitution: Option<substitute::PendingSubstitution>,
    registers: Vec<(char, Register)>,
    last_change: Option<LastChange>,
    recording: Option<(char, Vec<Key>)>,
    macros: Vec<(char, Vec<Key>)>,
    last_macro: Option<char>,
    replay_depth: usize,
    replayed_keys: usize,
    /// The number of substitutions and of changed lines, while `:global` runs.
    global: Option<(usize, usize)>,
    message: Option<(String, Style)>,
    effect: Option<Effect>,
}

impl Vim {
    pub(crate) fn new(launch: &Launch, text: &str) -> Vim {
        let mut vim = Vim {
            window: Window::new(&launch.name, text),
            options: options::Options::default(),
            file: files::File::new(launch),
            pending: Vec::new(),
            selection: None,
            last_selection: None,
            insert: None,
            resume_insert: None,
            prompt: None,
            history: Vec::new(),
            search: prompt::Search::default(),
            last_find: None,
            last_replacement: None,
            pending_substitution: None,
            registers: Vec::new(),
            last_change: None,
            recording: None,
            macros: Vec::new(),
            last_macro: None,
            replay_depth: 0,
            replayed_keys: 0,
            global: None,
            message: None,
            effect: None,
        };
        vim.start(launch, text);
        vim
    }

    fn show_message(&mut self, message: String) {
        self.message = Some((message, Style::Plain));
    }

    fn report_outcome(&mut self, outcome: Outcome) {
        if let Err(Failure(Some(message))) = outcome {
            self.message = Some((message, Style::Error));
        }
    }

    /// Reports a change in the number of lines, if it is more than two.
    fn report_line_change(&mut self, last_before: usize) {
        let last = self.window.buffer.last_line_index();
        if self.window.buffer.is_empty() {
            self.show_message("--No lines in buffer--".into());
        } else if last.abs_diff(last_before) > 2 {
            let direction = if last > last_before { "more" } else { "fewer" };
            self.show_message(format!("{} {direction} lines", last.abs_diff(last_before)));
        }
    }

    fn check_capacity(&self, chars: usize) -> Outcome {
        if self.window.buffer.has_room_for(chars) {
            Ok(())
        } else {
            Err("E1240: Resulting text too long".into())
        }
    }

    fn first_non_blank(&self, line: usize) -> Pos {
        let line = line.min(self.window.buffer.last_line_index());
        let text = self.window.buffer.line(line);
        Pos::new(line, indent_len(text).min(text.len().saturating_sub(1)))
    }

    /// Moves the cursor, and makes its column the goal of vertical moves.
    fn set_cursor(&mut self, pos: Pos) {
        self.window.cursor = pos;
        self.clamp_cursor();
        let cursor = self.window.cursor;
        // In Normal mode, vim's cursor is at the end of a tab.
        let is_at_tab = self.insert.is_none() && self.window.buffer.char_at(cursor) == Some('\t');
        self.window.goal_column = if is_at_tab {
            self.window.column_of(Pos::new(cursor.line, cursor.col + 1)) - 1
        } else {
            self.window.column_of(cursor)
        };
    }

    fn go_to_line(&mut self, line: usize) {
        self.set_cursor(self.first_non_blank(line));
    }

    /// Only Insert and Visual mode allow the cursor after the last character.
    fn clamp_cursor(&mut self) {
        let mut cursor = self.window.buffer.clamp(self.window.cursor);
        if self.insert.is_none() && self.selection.is_none() {
            cursor.col =
                cursor.col.min(self.window.buffer.line(cursor.line).len().saturating_sub(1));
        }
        self.window.cursor = cursor;
    }

    fn is_idle(&self) -> bool {
        self.pending.is_empty() && self.mode() == Mode::Normal
    }

    /// Handles a typed or replayed key.
    fn feed_key(&mut self, key: Key) -> Outcome {
        let key = if key == Key::Ctrl('[') { Key::Esc } else { key };
        self.window.buffer.undo_cursor = self.window.cursor;
        let resume = self.resume_insert;
        let outcome = if self.pending_substitution.is_some() {
            self.handle_confirm_key(key)
        } else if self.prompt.is_some() {
            self.handle_prompt_key(key)
        } else if self.insert.is_some() {
            self.handle_insert_key(key)
        } else {
            self.handle_command_key(key)
        };
        self.clamp_cursor();
        if let Some(pos) = resume.filter(|_| self.is_idle() || self.insert.is_some()) {
            self.resume_insert(pos);
        }
        outcome
    }

    fn handle_command_key(&mut self, key: Key) -> Outcome {
        self.pending.push(key);
        let parsed =
            command::parse(&self.pending, self.selection.is_some(), self.recording.is_some());
        if !matches!(parsed, Err(ParseError::Incomplete)) {
            self.pending.clear();
        }
        match parsed {
            Ok(command) => self.execute(command),
            Err(ParseError::Incomplete) => Ok(()),
            Err(ParseError::Cancelled) => Err(BEEP),
            Err(ParseError::Unknown(keys)) => Err(unsupported_error(keys)),
        }
    }

    /// Feeds keys until one fails.
    fn replay_keys(&mut self, keys: &[Key]) -> Outcome {
        if self.replay_depth >= REPLAY_DEPTH_MAX {
            return Err("E169: Command too recursive".into());
        }
        self.replay_depth += 1;
        let outcome = keys.iter().try_for_each(|key| {
            self.count_replayed_key()?;
            if self.effect.is_some() { Err(BEEP) } else { self.feed_key(*key) }
        });
        self.replay_depth -= 1;
        outcome
    }

    /// Counts one replayed key. The page cannot interrupt a command, so there is a limit.
    fn count_replayed_key(&mut self) -> Outcome {
        self.replayed_keys += 1 + self.window.cursor_line().len() / 200;
        if self.replayed_keys > REPLAYED_KEYS_MAX {
            return Err("Interrupted: too many repetitions for this lab".into());
        }
        self.check_capacity(0)
    }

    /// Runs one input from the user, which ends an undo step unless it is being typed.
    fn run_input(&mut self, input: impl FnOnce(&mut Vim) -> Outcome) {
        self.replayed_keys = 0;
        let was_modified = self.window.buffer.is_modified();
        let outcome = input(self);
        if self.file.is_read_only && !was_modified && self.window.buffer.is_modified() {
            self.report_outcome(Err("W10: Warning: Changing a readonly file".into()));
        }
        self.report_outcome(outcome);
        self.clamp_cursor();
        if self.insert.is_none() && self.pending_substitution.is_none() {
            self.window.buffer.end_undo_step();
        }
    }

    /// Returns to Normal mode.
    fn escape(&mut self) {
        (self.pending_substitution, self.resume_insert) = (None, None);
        self.close_prompt();
        self.pending.clear();
        let outcome = self.finish_insert();
        self.report_outcome(outcome);
        self.end_selection();
    }
}

impl Program for Vim {
    fn window(&self) -> &Window {
        &self.window
    }

    fn window_mut(&mut self) -> &mut Window {
        &mut self.window
    }

    fn mode(&self) -> Mode {
        match self {
            Vim { prompt: Some(_), .. } | Vim { pending_substitution: Some(_), .. } => Mode::Prompt,
            Vim { insert: Some(_), .. } => Mode::Insert,
            Vim { selection: Some(_), .. } => Mode::Visual,
            _ => Mode::Normal,
        }
    }

    fn press(&mut self, key: Key) {
        if let Some((_, keys)) = &mut self.recording {
            keys.push(key);
        }
        // A message stays until the mode or a prompt needs its row.
        if self.mode() != Mode::Normal {
            self.message = None;
        }
        // Browsers close the tab on Ctrl-W.
        let key = if key == Key::Alt('w') { Key::Ctrl('w') } else { key };
        self.run_input(|vim| vim.feed_key(key));
    }

    fn paste(&mut self, text: &str) {
        self.run_input(|vim| {
            vim.check_capacity(text.len())?;
            match &mut vim.prompt {
                Some(prompt) => text.chars().for_each(|c| prompt.field.press(Key::Literal(c))),
                None if vim.insert.is_some() => vim.insert_text(text),
                None => {
                    let key = if vim.selection.is_some() { 'c' } else { 'i' };
                    (vim.pending, vim.pending_substitution) = (Vec::new(), None);
                    vim.feed_key(Key::Char(key))?;
                    vim.insert_text(text);
                    vim.finish_insert()?;
                }
            }
            Ok(())
        });
    }

    fn handle_reply(&mut self, reply: Reply) {
        self.run_input(|vim| vim.finish_request(reply));
    }

    fn take_effect(&mut self) -> Option<Effect> {
        self.effect.take()
    }

    fn cancel(&mut self) {
        self.run_input(|vim| {
            vim.escape();
            Ok(())
        });
    }

    fn save_and_close(&mut self) {
        self.cancel();
        self.run_input(|vim| vim.run_ex_line("wq"));
    }

    fn move_to(&mut self, pos: Pos, select: bool) {
        self.pending.clear();
        if self.insert.is_some() {
            self.interrupt_insert();
        } else if select {
            let anchor = self.window.cursor;
            self.selection.get_or_insert(Selection { anchor, shape: RegionShape::Chars });
        } else {
            self.end_selection();
        }
        self.set_cursor(pos);
    }

    fn selected_text(&self) -> Option<String> {
        let Register { lines, shape } = self.region_contents(&self.selected_region()?);
        Some(join_lines(&lines) + if shape == RegionShape::Lines { "\n" } else { "" })
    }

    fn margins(&self) -> (usize, usize) {
        (0, 1)
    }

    fn screen(&self) -> Screen {
        self.draw()
    }
}
