//! kubectl's commands, as a tree for [`cobra::find`]. Left out: plugins and long help texts.

use cobra::pflag::{FlagSet, Spec};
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
    pub(crate) run: Action,
    pub(crate) subcommands: Vec<Command>,
}

pub(crate) type CommandFn = for<'a> fn(&'a Context) -> LocalFuture<'a, Outcome>;

/// The implementation of a command.
#[derive(Clone, Copy)]
pub(crate) enum Action {
    Program(CommandFn),
    /// Requires a subcommand.
    Group,
    /// Generates objects from flags.
    Generator(&'static Generator),
    /// Exists in kubectl but is not implemented here.
    Unsupported,
}

impl Command {
    pub(crate) fn new(name: &'static str, flags: Groups, run: Action) -> Command {
        Command { name, aliases: &[], flags, run, subcommands: Vec::new() }
    }

    pub(crate) fn with_aliases(self, aliases: &'static [&'static str]) -> Command {
        Command { aliases, ..self }
    }

    pub(crate) fn with_subcommands(self, subcommands: Vec<Command>) -> Command {
        Command { subcommands, ..self }
    }
}

pub(crate) type Found<'c> = cobra::Match<'c, Command>;

impl cobra::Command for Command {
    type Context = ();

    fn name(&self) -> &str {
        self.name
    }

    fn has_alias(&self, word: &str) -> bool {
        self.aliases.contains(&word)
    }

    fn subcommands(&self, (): ()) -> impl Iterator<Item = &Self> {
        self.subcommands.iter()
    }

    fn flag_set(&self, _parents: &[&Self], (): ()) -> FlagSet {
        let mut flags = FlagSet::default();
        let own = self.flags.iter().copied();
        let more = match self.run {
            Action::Generator(generator) => generator.flags,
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
    }
}

const HELP: &[Spec] = &[Spec::new("help", cobra::pflag::Kind::Bool, "false", "").short('h')];
