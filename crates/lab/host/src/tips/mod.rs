//! Tips: one or two sentences after a command, explaining why it failed or what was probably meant.
//! A tip is never part of a tool's output, and none is shown if it would be a guess.
//!
//! A rule inspects a [`FinishedLine`]: the line, its words, exit status and output, and the active
//! API and release. Rules are listed in tables, one file per category. The first matching rule
//! wins.
//!
//! Every tip is one whole template in [`say`], [`fill`] or [`texts`], so that `cargo xtask tidy`
//! demands its translation. Values are not translated, so they must not contain prose.

mod api_versions;
mod connection;
mod finished_line;
mod server_errors;
mod shell;
mod spelling;
mod usage;

use primitives::{Sentence, fill};
use std::cell::{Cell, Ref, RefCell};

use bash::Shell;

use crate::shell_snapshot::{ShellSnapshot, lab_members};
use finished_line::FinishedLine;

/// Returns a tip if the rule matches.
type Rule = fn(&FinishedLine<'_>) -> Option<Sentence>;

/// All rules, the most specific first.
const RULES: &[&[Rule]] =
    &[shell::RULES, api_versions::RULES, usage::RULES, connection::RULES, server_errors::RULES];

/// How much of the tail of a command's output is kept.
const OUTPUT_BYTES_MAX: usize = 16 << 10;

/// Generates a console's tips, and holds the shell's names as of the last command.
#[derive(Default)]
pub(crate) struct Tips {
    /// Tips are only generated on a terminal.
    is_enabled: Cell<bool>,
    snapshot: RefCell<ShellSnapshot>,
    /// The command that runs, as typed.
    command: RefCell<String>,
    output: RefCell<Vec<u8>>,
    /// The tip to show when the entry ends.
    pending_tip: RefCell<Option<Sentence>>,
    /// The last entry that got the waiting-for-input tip.
    last_waiting_exec: Cell<u64>,
}

impl Tips {
    pub(crate) fn init(&self, shell: &Shell, is_on: bool) {
        self.is_enabled.set(is_on);
        self.snapshot.replace(ShellSnapshot::from_shell(shell));
    }

    pub(crate) fn shell_snapshot(&self) -> Ref<'_, ShellSnapshot> {
        self.snapshot.borrow()
    }

    /// Records the command being read. It is empty if it could not be read.
    pub(crate) fn record_command(&self, command: &str) {
        if self.is_enabled.get() {
            self.command.replace(command.into());
        }
    }

    /// Records console output.
    pub(crate) fn record_output(&self, bytes: &[u8]) {
        if !self.is_enabled.get() {
            return;
        }
        let mut tail = self.output.borrow_mut();
        tail.extend_from_slice(&bytes[bytes.len().saturating_sub(OUTPUT_BYTES_MAX)..]);
        if tail.len() > 2 * OUTPUT_BYTES_MAX {
            let surplus = tail.len() - OUTPUT_BYTES_MAX;
            tail.drain(..surplus);
        }
    }

    /// Called when a command ends. In an entry with several commands, only the first tip is kept.
    pub(crate) fn after_command(&self, shell: &Shell, code: i32) {
        self.snapshot.replace(ShellSnapshot::from_shell(shell));
        if !self.is_enabled.get() {
            return;
        }
        let tail = std::mem::take(&mut *self.output.borrow_mut());
        let command = self.command.take();
        if self.pending_tip.borrow().is_some() {
            return;
        }
        let names = self.snapshot.borrow();
        let members = lab_members(shell.kernel().files());
        let output = String::from_utf8_lossy(&tail);
        let command = command.trim_end_matches('\n');
        let mut case =
            FinishedLine::new(command, code, &output, shell.kernel().profile(), &names, members);
        if matches!(code, 126 | 127) {
            let files = shell.kernel().files().list(names.cwd.as_bytes()).unwrap_or_default();
            case.scripts = posix::to_strings(&files);
            case.scripts.retain(|name| name.ends_with(".sh"));
        }
        self.pending_tip.replace(find_tip(&case));
    }

    /// The tip for a program in this entry that is waiting for input. A user who forgot the value
    /// would otherwise see nothing happen, and the next line typed would become the value.
    pub(crate) fn waiting_for_input_tip(&self, exec: u64) -> Option<Sentence> {
        let is_write = {
            let command = self.command.borrow();
            let mut words = command.split_whitespace().skip_while(|word| *word != "etcdctl");
            words.any(|word| ["put", "set", "mk", "update"].contains(&word))
        };
        let is_news =
            self.is_enabled.get() && is_write && self.last_waiting_exec.replace(exec) != exec;
        is_news.then(|| {
            say("etcdctl is waiting for the value. Type it and press Ctrl-D, or press Ctrl-C and \
                 give the value after the key.")
        })
    }

    /// Takes the tip to show before the entry's end is reported.
    pub(crate) fn take_pending(&self) -> Option<Sentence> {
        self.pending_tip.take()
    }
}

/// A tip without values.
fn say(tip: &'static str) -> Sentence {
    fill(tip, &[])
}

/// A word as it can be typed.
fn quote_word(word: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "-_=/.,:@%+".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.into()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

/// Marks a constant text that the page translates.
pub(crate) const fn texts(text: &'static str) -> &'static str {
    text
}

fn find_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    RULES.iter().flat_map(|rules| rules.iter()).find_map(|rule| rule(case))
}

#[cfg(test)]
mod tests;
