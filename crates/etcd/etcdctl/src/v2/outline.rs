//! Looks up the commands and flags that can follow a partial v2 command line.

use super::cli::{Flag, HELP, Kind};
use super::tree::{self, COMMANDS, Command, CommandId, GLOBAL};
use crate::outline::{CommandSummary, CompletionContext, FlagSummary};

/// See [`crate::outline::completion_context`].
pub(crate) fn completion_context(words: &[String]) -> Option<CompletionContext> {
    let mut place = CompletionContext::default();
    let mut children = COMMANDS;
    let mut flags = GLOBAL;
    for word in words {
        if place.pending_flag.take().is_some() {
            continue;
        }
        if place.flags_ended {
            place.args += 1;
        } else if word == "--" {
            place.flags_ended = true;
        } else if word.len() > 1 && word.starts_with('-') {
            place.pending_flag = flag_awaiting_value(flags, word)?;
        } else if !children.is_empty() {
            let command = tree::find_command(children, word)?;
            place.path.push(command.name);
            (children, flags) = (command.children, command.flags);
            if command.run == CommandId::Help {
                flags = &[];
            }
        } else {
            place.args += 1;
        }
    }
    let line = |command: &Command| CommandSummary { name: command.name, about: command.short };
    let listed = if place.path == ["help"] && place.args == 0 { COMMANDS } else { children };
    place.commands = listed.iter().map(line).collect();
    place.flags = flags.iter().chain([&HELP]).map(flag_summary).collect();
    Some(place)
}

fn flag_summary(flag: &Flag) -> FlagSummary {
    let mut alias = flag.alias.chars();
    let short = alias.next().filter(|_| alias.as_str().is_empty());
    FlagSummary { name: flag.name, short, about: flag.usage, takes_value: flag.kind != Kind::Bool }
}

/// The flag whose value is the next word. The outer None: there is no such flag.
fn flag_awaiting_value(flags: &'static [Flag], word: &str) -> Option<Option<&'static str>> {
    let name = word.strip_prefix("--").or(word.strip_prefix('-')).unwrap_or(word);
    let bare = name.split('=').next().unwrap_or(name);
    let mut all = flags.iter().chain([&HELP]);
    let flag = all.find(|flag| flag.name == bare || (!bare.is_empty() && flag.alias == bare))?;
    let waits = flag.kind != Kind::Bool && !name.contains('=');
    Some(waits.then_some(flag.name))
}
