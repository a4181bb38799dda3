//! The tree of commands as spf13/cobra walks it: which words name a command, which are its flags' values, and what
//! is said when none fits. Left out: completion, plugins, and help at length.

use golang::cobra::{first_argument, suggestions};
use golang::pflag::{FlagSet, Spec};
use posix::LocalFuture;

use crate::context::Context;
use crate::failure::Outcome;
use crate::flags::{GLOBAL, Groups};
use crate::generate::Generator;

/// A command and those below it.
pub(crate) struct Command {
    pub(crate) name: &'static str,
    pub(crate) aliases: &'static [&'static str],
    pub(crate) flags: Groups,
    pub(crate) run: Run,
    pub(crate) below: Vec<Command>,
}

pub(crate) type Program = for<'a> fn(&'a Context) -> LocalFuture<'a, Outcome>;

/// What a command does.
#[derive(Clone, Copy)]
pub(crate) enum Run {
    Program(Program),
    /// Nothing without one of the commands below it.
    Group,
    /// Makes objects from flags.
    Generator(&'static Generator),
    /// kubectl has it, the lab has not.
    Absent,
}

impl Command {
    pub(crate) fn new(name: &'static str, flags: Groups, run: Run) -> Command {
        Command { name, aliases: &[], flags, run, below: Vec::new() }
    }

    pub(crate) fn aliases(self, aliases: &'static [&'static str]) -> Command {
        Command { aliases, ..self }
    }

    pub(crate) fn below(self, below: Vec<Command>) -> Command {
        Command { below, ..self }
    }

    fn is_called(&self, word: &str) -> bool {
        self.name == word || self.aliases.contains(&word)
    }
}

/// A command that was found, and the words that are left for it.
pub(crate) struct Found<'c> {
    pub(crate) command: &'c Command,
    /// `kubectl create deployment`
    pub(crate) path: String,
    pub(crate) flags: FlagSet,
    pub(crate) words: Vec<String>,
}

/// Follows the words as far as they name commands. The error is that of an unknown one.
pub(crate) fn find<'c>(root: &'c Command, words: &[String]) -> Result<Found<'c>, String> {
    let flags_of = |command: &Command| {
        let mut flags = FlagSet::default();
        let own = command.flags.iter().copied();
        let more = match command.run {
            Run::Generator(generator) => generator.flags,
            _ => &[],
        };
        // What is declared first hides others of its name, as a command's flag hides that of its parents.
        for specs in std::iter::once(more).chain(own).chain([HELP]) {
            flags.declare(specs, false);
        }
        for specs in GLOBAL {
            flags.declare(specs, true);
        }
        flags
    };
    let mut found = Found {
        command: root,
        path: root.name.into(),
        flags: flags_of(root),
        words: words.to_vec(),
    };
    while let Some(at) = first_argument(&found.words, &found.flags) {
        let word = &found.words[at];
        let Some(next) = found.command.below.iter().find(|command| command.is_called(word)) else {
            if found.path != root.name {
                break;
            }
            let quoted = golang::quote::quote(word.as_bytes());
            let hint = suggestions(root.below.iter().map(|command| command.name), word);
            return Err(format!("unknown command {quoted} for \"{}\"{hint}", root.name));
        };
        found.words.remove(at);
        found.path = format!("{} {}", found.path, next.name);
        found.flags = flags_of(next);
        found.command = next;
    }
    Ok(found)
}

const HELP: &[Spec] = &[Spec::new("help", golang::pflag::Kind::Bool, "false", "").short('h')];
