//! Command lookup, after spf13/cobra: separates command names from flag values and reports unknown
//! commands. Left out: plugins and long help texts.

use cobra::pflag::{FlagSet, Spec};
use cobra::{first_argument, suggestions};
use posix::LocalFuture;

use crate::context::Context;
use crate::failure::Outcome;
use crate::flags::{GLOBAL, Groups};
use crate::generate::Generator;

/// A command and its subcommands.
pub(crate) struct Command {
    pub(crate) name: &'static str,
    pub(crate) aliases: &'static [&'static str],
    pub(crate) flags: Groups,
    pub(crate) run: Run,
    pub(crate) below: Vec<Command>,
}

pub(crate) type Program = for<'a> fn(&'a Context) -> LocalFuture<'a, Outcome>;

/// The implementation of a command.
#[derive(Clone, Copy)]
pub(crate) enum Run {
    Program(Program),
    /// Requires a subcommand.
    Group,
    /// Generates objects from flags.
    Generator(&'static Generator),
    /// Exists in kubectl but is not implemented here.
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

/// The matched command and its remaining arguments.
pub(crate) struct Found<'c> {
    pub(crate) command: &'c Command,
    /// `kubectl create deployment`
    pub(crate) path: String,
    pub(crate) flags: FlagSet,
    pub(crate) words: Vec<String>,
}

/// Descends the tree while the arguments name subcommands. Fails on an unknown command.
pub(crate) fn find<'c>(root: &'c Command, words: &[String]) -> Result<Found<'c>, String> {
    let flags_of = |command: &Command| {
        let mut flags = FlagSet::default();
        let own = command.flags.iter().copied();
        let more = match command.run {
            Run::Generator(generator) => generator.flags,
            _ => &[],
        };
        // The first declaration of a name wins, so a command's flag shadows those of its parents.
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

const HELP: &[Spec] = &[Spec::new("help", cobra::pflag::Kind::Bool, "false", "").short('h')];
