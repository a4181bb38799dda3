//! Tips: one or two sentences after a command, explaining why it failed or what was probably meant.
//! A tip is never part of a tool's output, and none is shown if it would be a guess.
//!
//! A rule inspects a [`Case`]: the line, its words, exit status and output, and the active API and
//! release. Rules are listed in tables, one file per category. The first matching rule wins.

mod answers;
mod api;
mod case;
mod connection;
mod near;
mod shell;
#[cfg(test)]
mod tests;
mod usage;

use std::cell::{Cell, Ref, RefCell};

use bash::Shell;

use crate::names::{Names, lab_members};
use case::Case;

/// Returns a tip if the rule matches.
type Rule = fn(&Case<'_>) -> Option<String>;

/// All rules, the most specific first.
const RULES: &[&[Rule]] =
    &[shell::RULES, api::RULES, usage::RULES, connection::RULES, answers::RULES];

/// How much of the tail of a command's output is kept.
const HEARD_BYTES_MAX: usize = 16 << 10;

/// Generates a console's tips, and holds the shell's names as of the last command.
#[derive(Default)]
pub(crate) struct Tips {
    /// Tips are only generated on a terminal.
    is_on: Cell<bool>,
    names: RefCell<Names>,
    /// The command that runs, as typed.
    command: RefCell<String>,
    heard: RefCell<Vec<u8>>,
    /// The tip to show when the entry ends.
    pending_tip: RefCell<Option<String>>,
    /// The last entry that got the waiting-for-input tip.
    waited: Cell<u64>,
}

impl Tips {
    pub(crate) fn begin(&self, shell: &Shell, is_on: bool) {
        self.is_on.set(is_on);
        self.names.replace(Names::of(shell));
    }

    pub(crate) fn names(&self) -> Ref<'_, Names> {
        self.names.borrow()
    }

    /// Records the command being read. It is empty if it could not be read.
    pub(crate) fn reads(&self, command: &str) {
        if self.is_on.get() {
            self.command.replace(command.into());
        }
    }

    /// Records console output.
    pub(crate) fn hear(&self, bytes: &[u8]) {
        if !self.is_on.get() {
            return;
        }
        let mut heard = self.heard.borrow_mut();
        heard.extend_from_slice(&bytes[bytes.len().saturating_sub(HEARD_BYTES_MAX)..]);
        if heard.len() > 2 * HEARD_BYTES_MAX {
            let surplus = heard.len() - HEARD_BYTES_MAX;
            heard.drain(..surplus);
        }
    }

    /// Called when a command ends. In an entry with several commands, only the first tip is kept.
    pub(crate) fn after_command(&self, shell: &Shell, code: i32) {
        self.names.replace(Names::of(shell));
        if !self.is_on.get() {
            return;
        }
        let heard = std::mem::take(&mut *self.heard.borrow_mut());
        let command = self.command.take();
        if self.pending_tip.borrow().is_some() {
            return;
        }
        let names = self.names.borrow();
        let members = lab_members(shell.kernel().files());
        let output = String::from_utf8_lossy(&heard);
        let command = command.trim_end_matches('\n');
        let case = Case::new(command, code, &output, shell.kernel().profile(), &names, members);
        self.pending_tip.replace(hint(&case));
    }

    /// The tip for a program in this entry that is waiting for input. A user who forgot the value
    /// would otherwise see nothing happen, and the next line typed would become the value.
    pub(crate) fn waits(&self, exec: u64) -> Option<String> {
        let is_write = {
            let command = self.command.borrow();
            let mut words = command.split_whitespace().skip_while(|word| *word != "etcdctl");
            words.any(|word| ["put", "set", "mk", "update"].contains(&word))
        };
        let text = "etcdctl is waiting for the value. Type it and press Ctrl-D, or press Ctrl-C \
                    and give the value after the key.";
        let is_news = self.is_on.get() && is_write && self.waited.replace(exec) != exec;
        is_news.then(|| text.into())
    }

    /// Takes the tip to show before the entry's end is reported.
    pub(crate) fn pending_tip(&self) -> Option<String> {
        self.pending_tip.take()
    }
}

fn hint(case: &Case<'_>) -> Option<String> {
    RULES.iter().flat_map(|rules| rules.iter()).find_map(|rule| rule(case))
}
