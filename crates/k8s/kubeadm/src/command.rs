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

pub(crate) type Program = fn(Rc<Context>) -> LocalFuture<'static, Outcome>;

/// A phase, by the command that it belongs to.
#[derive(Clone, Copy)]
pub(crate) enum Part {
    Init(&'static Phase<Init>),
    Join(&'static Phase<Join>),
    Reset(&'static Phase<Reset>),
}

/// A command's action.
#[derive(Clone, Copy)]
pub(crate) enum Run {
    Program(Program),
    /// With the name of the phase that it belongs to, which may be empty.
    Phase(Part, &'static str),
    /// Renews the certificate of that name.
    Renew(&'static str),
    /// Only groups its subcommands.
    Group,
    /// Exists upstream but not in the lab.
    Absent,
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
    pub(crate) shared: Vec<&'static Spec>,
    /// The maximum number of positional arguments.
    pub(crate) words_max: usize,
    pub(crate) run: Run,
    pub(crate) below: Vec<Command>,
}

impl Command {
    pub(crate) fn new(
        name: &'static str,
        short: impl Into<Cow<'static, str>>,
        run: Run,
    ) -> Command {
        Command {
            name,
            usage: "",
            aliases: &[],
            short: short.into(),
            flags: Vec::new(),
            shared: Vec::new(),
            words_max: 0,
            run,
            below: Vec::new(),
        }
    }

    pub(crate) fn group(name: &'static str, short: &'static str, below: Vec<Command>) -> Command {
        Command { below, ..Command::new(name, short, Run::Group) }
    }

    pub(crate) fn flags(self, flags: impl IntoIterator<Item = &'static Spec>) -> Command {
        Command { flags: flags.into_iter().collect(), ..self }
    }

    pub(crate) fn words(self, usage: &'static str, words_max: usize) -> Command {
        Command { usage, words_max, ..self }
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
        self.below.iter()
    }

    fn flag_set(&self, parents: &[&Self], (): ()) -> FlagSet {
        let mut flags = FlagSet::default();
        let mut declare = |specs: &[&'static Spec], inherited| {
            specs.iter().for_each(|spec| flags.declare(std::slice::from_ref(*spec), inherited));
        };
        declare(&self.flags, false);
        declare(&self.shared, false);
        declare(&[&HELP], false);
        parents.iter().rev().for_each(|command| declare(&command.shared, true));
        flags
    }
}
