//! The commands of etcd's tools, as a tree for [`cobra::find`].
//!
//! Left out: aliases, and the argument validators that etcd's tools do not use.

use proto::Release;

use crate::commands::CommandId;
use cobra::pflag::{FlagSet, Spec};
use cobra::releases::Releases;
use golang::quote::quote;

/// Shells that cobra has completion scripts for.
const SHELLS: [&str; 4] = ["bash", "zsh", "fish", "powershell"];

/// A command of the tree.
#[derive(Debug)]
pub(crate) struct Command {
    pub(crate) name: &'static str,
    /// The text after the name on the usage line.
    pub(crate) usage: &'static str,
    /// One line.
    pub(crate) short: &'static str,
    /// Paragraphs, or nothing.
    pub(crate) long: &'static str,
    pub(crate) flags: &'static [Spec],
    /// Flags that subcommands inherit.
    pub(crate) persistent: &'static [Spec],
    pub(crate) children: &'static [Command],
    pub(crate) run: CommandId,
    /// Which releases have it.
    pub(crate) releases: Releases,
}

impl Command {
    /// The validators of arguments that etcd's tools use; `name` is the command's full one.
    pub(crate) fn check_args(&self, name: &str, args: &[String]) -> Result<(), String> {
        match (self.run, args.len()) {
            (CommandId::HashKvFile | CommandId::Completion, count) if count != 1 => {
                Err(format!("accepts 1 arg(s), received {count}"))
            }
            (CommandId::Completion, _) if !SHELLS.contains(&args[0].as_str()) => {
                let shell = quote(args[0].as_bytes());
                Err(format!("invalid argument {shell} for \"{name}\""))
            }
            _ => Ok(()),
        }
    }

    /// The subcommands of a release.
    pub(crate) fn children_in(
        &self,
        release: Release,
    ) -> impl Iterator<Item = &'static Command> + use<> {
        let is_there = move |child: &&Command| child.releases.contains(release);
        self.children.iter().filter(is_there)
    }
}

/// The commands from the root down to a subcommand.
pub(crate) type CommandPath = Vec<&'static Command>;

/// The last command of a path, which is never empty: it begins with the root.
pub(crate) fn leaf_command(path: &[&'static Command]) -> &'static Command {
    path.last().expect("a path begins with the root")
}

/// `etcdctl member list`.
pub(crate) fn full_name(path: &[&'static Command]) -> String {
    path.iter().map(|command| command.name).collect::<Vec<_>>().join(" ")
}

/// The flags of the last command of `path`, without `--help`.
pub(crate) fn command_flags(path: &[&Command], release: Release) -> FlagSet {
    let mut flags = FlagSet::default();
    let (command, parents) = path.split_last().expect("a path begins with the root");
    flags.add(command.flags, false, release);
    flags.add(command.persistent, false, release);
    for parent in parents {
        flags.add(parent.persistent, true, release);
    }
    flags
}

/// The command that `args` name and the words left for it. The error is cobra's text.
pub(crate) fn find_command(
    root: &'static Command,
    release: Release,
    args: &[String],
) -> Result<(CommandPath, Vec<String>), String> {
    let cobra::Match { command, parents: mut path, words, .. } = cobra::find(root, release, args)?;
    path.push(command);
    Ok((path, words))
}

impl cobra::Command for Command {
    type Context = Release;
    const PREFIX_MATCHING: bool = true;

    fn name(&self) -> &str {
        self.name
    }

    fn is_suggested(&self) -> bool {
        self.run != CommandId::Help
    }

    fn subcommands(&self, release: Release) -> impl Iterator<Item = &Self> {
        self.children.iter().filter(move |child| child.releases.contains(release))
    }

    fn flag_set(&self, parents: &[&Self], release: Release) -> FlagSet {
        command_flags(&[parents, &[self]].concat(), release)
    }
}
