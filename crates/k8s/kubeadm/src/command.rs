//! kubeadm's commands, as a tree for [`cobra::find`].

use std::borrow::Cow;
use std::rc::Rc;

use cobra::pflag::{FlagSet, Kind, Spec};
use posix::LocalFuture;

use crate::context::Context;
use crate::failure::Outcome;
use crate::init::Init;
use crate::join::Join;
use crate::reset::Reset;
use crate::workflow::Phase;

pub(crate) type CommandFn = fn(Rc<Context>) -> LocalFuture<'static, Outcome>;

/// A phase, by the command that it belongs to.
#[derive(Clone, Copy)]
pub(crate) enum PhaseRef {
    Init(&'static Phase<Init>),
    Join(&'static Phase<Join>),
    Reset(&'static Phase<Reset>),
}

/// A command's action.
#[derive(Clone, Copy)]
pub(crate) enum Action {
    Program(CommandFn),
    /// With the name of the phase that it belongs to, which may be empty.
    Phase(PhaseRef, &'static str),
    /// Renews the certificate of that name.
    Renew(&'static str),
    /// Only groups its subcommands.
    Group,
    /// Exists upstream but not in the lab.
    Unsupported,
}

/// A command and its subcommands.
pub(crate) struct Command {
    pub(crate) name: &'static str,
    /// The arguments shown after the name in its usage.
    pub(crate) usage: &'static str,
    pub(crate) aliases: &'static [&'static str],
    pub(crate) short: Cow<'static, str>,
    pub(crate) flags: Vec<&'static Spec>,
    /// Persistent flags, which subcommands inherit.
    pub(crate) persistent_flags: Vec<&'static Spec>,
    /// The maximum number of positional arguments.
    pub(crate) args_max: usize,
    pub(crate) run: Action,
    pub(crate) subcommands: Vec<Command>,
}

impl Command {
    pub(crate) fn new(
        name: &'static str,
        short: impl Into<Cow<'static, str>>,
        run: Action,
    ) -> Command {
        Command {
            name,
            usage: "",
            aliases: &[],
            short: short.into(),
            flags: Vec::new(),
            persistent_flags: Vec::new(),
            args_max: 0,
            run,
            subcommands: Vec::new(),
        }
    }

    pub(crate) fn group(
        name: &'static str,
        short: &'static str,
        subcommands: Vec<Command>,
    ) -> Command {
        Command { subcommands, ..Command::new(name, short, Action::Group) }
    }

    pub(crate) fn with_flags(self, flags: impl IntoIterator<Item = &'static Spec>) -> Command {
        Command { flags: flags.into_iter().collect(), ..self }
    }

    pub(crate) fn with_args(self, usage: &'static str, args_max: usize) -> Command {
        Command { usage, args_max, ..self }
    }
}

const HELP: Spec = Spec::new("help", Kind::Bool, "false", "help for").short('h');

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

    fn flag_set(&self, parents: &[&Self], (): ()) -> FlagSet {
        let mut flags = FlagSet::default();
        let mut declare = |specs: &[&'static Spec], inherited| {
            specs.iter().for_each(|spec| flags.declare(std::slice::from_ref(*spec), inherited));
        };
        declare(&self.flags, false);
        declare(&self.persistent_flags, false);
        declare(&[&HELP], false);
        parents.iter().rev().for_each(|command| declare(&command.persistent_flags, true));
        flags
    }
}
