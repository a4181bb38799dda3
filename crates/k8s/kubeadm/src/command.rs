//! The command tree and command lookup, after spf13/cobra as kubeadm uses it.

use std::borrow::Cow;
use std::rc::Rc;

use cobra::pflag::{FlagSet, Kind, Spec};
use cobra::{first_argument, suggestions};
use golang::quote::quote;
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

    fn is_called(&self, word: &str) -> bool {
        self.name == word || self.aliases.contains(&word)
    }
}

const HELP: Spec = Spec::new("help", Kind::Bool, "false", "help for").short('h');

/// A command that was found, and the words that are left for it.
pub(crate) struct Found<'c> {
    pub(crate) command: &'c Command,
    /// `kubeadm init phase`
    pub(crate) path: String,
    pub(crate) flags: FlagSet,
    pub(crate) words: Vec<String>,
}

/// The flags of the last command in `line`, a path from the root.
fn flags_of(line: &[&Command]) -> FlagSet {
    let mut flags = FlagSet::default();
    let mut declare = |specs: &[&'static Spec], inherited| {
        specs.iter().for_each(|spec| flags.declare(std::slice::from_ref(*spec), inherited));
    };
    let Some((own, above)) = line.split_last() else { return flags };
    declare(&own.flags, false);
    declare(&own.shared, false);
    declare(&[&HELP], false);
    above.iter().rev().for_each(|command| declare(&command.shared, true));
    flags
}

/// Resolves the leading words to a command.
///
/// # Errors
/// The message for an unknown command.
pub(crate) fn find<'c>(root: &'c Command, words: &[String]) -> Result<Found<'c>, String> {
    let (mut line, mut words) = (vec![root], words.to_vec());
    let mut path = root.name.to_string();
    loop {
        let command = *line.last().unwrap_or(&root);
        let flags = flags_of(&line);
        let at = first_argument(&words, &flags);
        let word = at.map(|at| words[at].clone()).unwrap_or_default();
        let Some(next) = command.below.iter().find(|next| next.is_called(&word)) else {
            if at.is_some() && line.len() == 1 {
                let names = command.below.iter().map(|command| command.name);
                let hint = suggestions(names, &word);
                return Err(format!(
                    "unknown command {} for \"{path}\"{hint}",
                    quote(word.as_bytes())
                ));
            }
            return Ok(Found { command, path, flags, words });
        };
        words.remove(at.unwrap_or_default());
        path = format!("{path} {}", next.name);
        line.push(next);
    }
}
