//! Looks up the commands and flags that can follow a partial command line, for completion and
//! explanations. No command is executed.

use proto::Profile;

use crate::command_tree::{self, Command};
use crate::commands::CommandId;
use crate::process::flags_with_help;
use crate::tree::ROOT;
use crate::tree_utl;
use crate::v2;
use cobra::pflag::{FlagSet, Kind};

/// The API version that the words are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Api {
    V2,
    V3,
}

/// The position in the command tree after some words.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CompletionContext {
    /// The full names of the commands, such as `member` and `add`; empty for the tool itself.
    pub path: Vec<&'static str>,
    /// The flag whose value comes next.
    pub pending_flag: Option<&'static str>,
    /// How many arguments the command has so far.
    pub args: usize,
    /// Behind `--`: no flag can follow.
    pub flags_ended: bool,
    /// The subcommands that can follow, in the tool's order.
    pub commands: Vec<CommandSummary>,
    /// The flags that can follow.
    pub flags: Vec<FlagSummary>,
}

/// A command in a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandSummary {
    pub name: &'static str,
    pub about: &'static str,
}

/// A flag in a list. Names are without dashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FlagSummary {
    pub name: &'static str,
    pub short: Option<char>,
    pub about: &'static str,
    pub takes_value: bool,
}

/// The API that a value of `ETCDCTL_API` selects; `None` if it is invalid.
pub fn select_api(profile: Profile, value: Option<&str>) -> Option<Api> {
    // v2 is the default up to 3.3 and is removed in 3.6.
    match value.unwrap_or_default() {
        "" if profile <= Profile::V3_3 => Some(Api::V2),
        _ if profile >= Profile::V3_6 => Some(Api::V3),
        "" | "3" => Some(Api::V3),
        "2" => Some(Api::V2),
        _ => None,
    }
}

/// The position after the words that follow `etcdctl`; `None` for an unknown command or flag.
pub fn completion_context(
    profile: Profile,
    api: Api,
    words: &[String],
) -> Option<CompletionContext> {
    match api {
        Api::V3 => context_from_root(&ROOT, profile, words),
        Api::V2 => v2::outline::completion_context(words),
    }
}

/// The position after the words that follow `etcdutl`, in releases that have it.
pub fn etcdutl_completion_context(profile: Profile, words: &[String]) -> Option<CompletionContext> {
    if profile < Profile::V3_5 {
        return None;
    }
    context_from_root(&tree_utl::ROOT, profile, words)
}

fn context_from_root(
    root: &'static Command,
    profile: Profile,
    words: &[String],
) -> Option<CompletionContext> {
    let release = profile.release();
    let mut path: Vec<&'static Command> = vec![root];
    let mut place = CompletionContext::default();
    for word in words {
        if place.pending_flag.take().is_some() {
            continue;
        }
        if place.flags_ended {
            place.args += 1;
        } else if word == "--" {
            place.flags_ended = true;
        } else if word.len() > 1 && word.starts_with('-') {
            place.pending_flag = flag_awaiting_value(&flags_with_help(&path, release), word)?;
        } else if let Some(next) =
            cobra::find_subcommand(command_tree::leaf_command(&path), release, word)
            && place.args == 0
        {
            path.push(next);
        } else if command_tree::leaf_command(&path).run == CommandId::Group {
            return None;
        } else {
            place.args += 1;
        }
    }
    let leaf = command_tree::leaf_command(&path);
    let parent = if leaf.run == CommandId::Help && place.args == 0 { root } else { leaf };
    let line = |child: &'static Command| CommandSummary { name: child.name, about: child.short };
    place.commands = parent.children_in(release).map(line).collect();
    place.path = path[1..].iter().map(|command| command.name).collect();
    place.flags = flag_summaries(&flags_with_help(&path, release));
    Some(place)
}

fn flag_summaries(flags: &FlagSet) -> Vec<FlagSummary> {
    let line = |flag: &cobra::pflag::Flag| FlagSummary {
        name: flag.spec.name,
        short: flag.spec.shorthand,
        about: flag.spec.usage,
        takes_value: flag.spec.kind != Kind::Bool,
    };
    flags.sorted().into_iter().map(line).collect()
}

/// The flag whose value is the next word. The outer None: there is no such flag.
fn flag_awaiting_value(flags: &FlagSet, word: &str) -> Option<Option<&'static str>> {
    let waits =
        |flag: &cobra::pflag::Flag| (flag.spec.kind != Kind::Bool).then_some(flag.spec.name);
    if let Some(long) = word.strip_prefix("--") {
        let name = long.split('=').next().unwrap_or(long);
        let flag = flags.find(name)?;
        return Some(if long.contains('=') { None } else { waits(flag) });
    }
    // Shorthands can be combined; the first that takes a value consumes the rest.
    let mut shorts = word[1..].chars();
    while let Some(short) = shorts.next() {
        let flag = flags.find_short(short)?;
        if flag.spec.kind != Kind::Bool {
            return Some(if shorts.as_str().is_empty() { waits(flag) } else { None });
        }
    }
    Some(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn context_after(api: Api, line: &str) -> Option<CompletionContext> {
        let words: Vec<String> = line.split_whitespace().map(String::from).collect();
        completion_context(Profile::V3_5, api, &words)
    }

    #[test]
    fn command_lines_resolve_in_both_apis() {
        let place =
            context_after(Api::V3, "--endpoints a:1 member add -w json n1").expect("it is there");
        assert_eq!((place.path.as_slice(), place.args), (&["member", "add"][..], 1));
        assert!(place.flags.iter().any(|flag| flag.name == "peer-urls" && flag.takes_value));
        assert!(place.commands.is_empty());
        let place = context_after(Api::V3, "get k -w").expect("it is there");
        assert_eq!(place.pending_flag, Some("write-out"));
        assert_eq!(
            context_after(Api::V3, "get k -wjson --order=").expect("there").pending_flag,
            None
        );
        let place = context_after(Api::V3, "lease").expect("it is there");
        assert!(place.commands.iter().any(|command| command.name == "timetolive"));
        assert!(context_after(Api::V3, "put -- -k").expect("there").flags_ended);
        let place = context_after(Api::V2, "-o json ls --recursive /").expect("it is there");
        assert_eq!((place.path.as_slice(), place.args), (&["ls"][..], 1));
        assert!(place.flags.iter().any(|flag| flag.name == "sort" && !flag.takes_value));
        assert_eq!(context_after(Api::V2, "mk --ttl").expect("there").pending_flag, Some("ttl"));
        let place = context_after(Api::V2, "member").expect("it is there");
        assert!(place.commands.iter().any(|command| command.name == "remove"));
    }

    #[test]
    fn unknown_commands_and_flags_do_not_resolve() {
        for line in ["set", "member ad-d", "get --prefx", "get -k", "--nosuch get"] {
            assert_eq!(context_after(Api::V3, line), None, "{line}");
        }
        let words = ["snapshot".to_string()];
        let place = etcdutl_completion_context(Profile::V3_5, &words).expect("it is there");
        assert!(place.commands.iter().any(|command| command.name == "restore"));
        assert_eq!(select_api(Profile::V3_3, None), Some(Api::V2));
        assert_eq!(select_api(Profile::V3_6, Some("2")), Some(Api::V3));
        assert_eq!(
            (select_api(Profile::V3_4, Some("2")), select_api(Profile::V3_5, Some("4"))),
            (Some(Api::V2), None)
        );
        for line in ["put", "member promote", "get --prefix", "-w json"] {
            assert_eq!(context_after(Api::V2, line), None, "{line}");
        }
    }
}
