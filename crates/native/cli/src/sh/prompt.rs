//! The shell prompt: line editing and history from rustyline, with the lab's Tab completion.

use std::io::IsTerminal;
use std::path::PathBuf;

use anyhow::{Context as _, Result, anyhow};
use host_query::Completion;
use rustyline::completion::{Completer, Pair};
use rustyline::error::ReadlineError;
use rustyline::history::FileHistory;
use rustyline::{Behavior, CompletionType, Config, Context, Editor, Helper};

use super::keyboard::Input;
use crate::output;

const HISTORY_LINES_MAX: usize = 1_000;

pub(crate) struct LineEditor {
    editor: Editor<LabCompleter, FileHistory>,
    history_file: Option<PathBuf>,
}

impl LineEditor {
    /// `complete` gets the line and the cursor's byte offset when the user presses Tab.
    pub(crate) fn new(complete: impl Fn(&str, u32) -> Completion + 'static) -> Result<LineEditor> {
        // In `etcd-lab sh > log` the prompt still belongs on the terminal.
        let behavior =
            if std::io::stdout().is_terminal() { Behavior::Stdio } else { Behavior::PreferTerm };
        let config = Config::builder()
            .behavior(behavior)
            .completion_type(CompletionType::List)
            .history_ignore_space(true)
            .max_history_size(HISTORY_LINES_MAX);
        let mut editor = config
            .and_then(|config| Editor::with_config(config.build()))
            .context("cannot set up the terminal")?;
        editor.set_helper(Some(LabCompleter(Box::new(complete))));
        let history_file = history_file();
        // The shell is still useful without saved history, so errors with the file are ignored.
        if let Some(file) = &history_file {
            let _ = file.parent().map(std::fs::create_dir_all);
            let _ = editor.load_history(file);
        }
        Ok(LineEditor { editor, history_file })
    }

    /// Reads a line that starts with `typed`. A pasted block comes back as one text of many lines.
    pub(crate) fn read(&mut self, prompt: &str, typed: &str) -> Result<Input> {
        output::finish_line()?;
        match self.editor.readline_with_initial(prompt, (typed, "")) {
            Ok(line) => Ok(Input::Line(line)),
            Err(ReadlineError::Interrupted) => Ok(Input::Interrupt),
            Err(ReadlineError::Eof) => Ok(Input::EndOfFile),
            Err(error) => Err(anyhow!("cannot read from the terminal: {error}")),
        }
    }

    pub(crate) fn add_history(&mut self, line: &str) {
        if let (Ok(true), Some(file)) = (self.editor.add_history_entry(line), &self.history_file) {
            let _ = self.editor.append_history(file);
        }
    }
}

/// `$ETCD_LAB_HISTORY`, or a file in the XDG state directory. An empty variable means no file.
fn history_file() -> Option<PathBuf> {
    if let Some(path) = std::env::var_os("ETCD_LAB_HISTORY") {
        return (!path.is_empty()).then(|| path.into());
    }
    let state = std::env::var_os("XDG_STATE_HOME").filter(|dir| !dir.is_empty()).map(PathBuf::from);
    let state = state.or_else(|| Some(std::env::home_dir()?.join(".local/state")))?;
    Some(state.join("etcd-lab/history"))
}

type CompleteFn = dyn Fn(&str, u32) -> Completion;

struct LabCompleter(Box<CompleteFn>);

impl Completer for LabCompleter {
    type Candidate = Pair;

    fn complete(
        &self,
        line: &str,
        cursor: usize,
        _: &Context<'_>,
    ) -> rustyline::Result<(usize, Vec<Pair>)> {
        let completion = (self.0)(line, cursor as u32);
        let candidates = completion.candidates.into_iter();
        let pairs = candidates.map(|it| Pair { display: it.shown, replacement: it.text });
        Ok((completion.start as usize, pairs.collect()))
    }
}

impl rustyline::hint::Hinter for LabCompleter {
    type Hint = String;
}
impl rustyline::highlight::Highlighter for LabCompleter {}
impl rustyline::validate::Validator for LabCompleter {}
impl Helper for LabCompleter {}
