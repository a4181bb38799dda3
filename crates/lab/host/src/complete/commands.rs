//! Completes command names, and the assignments and wrappers that can precede them.

use bash::is_builtin;
use bash::scan::{SimpleCommand, split_assignment};
use proto::Profile;

use super::candidates::{Candidates, Prefix, Suffix};
use super::{ClusterLookup, State, others};
use crate::tips::texts;

/// The builtins that completion offers.
const BUILTINS: &str = "alias break cd command continue declare eval exec exit export history jobs local read \
    return set shift source time trap type umask unalias unset wait";

/// Short descriptions of the less common commands.
const DESCRIPTIONS: &[(&str, &str)] = &[
    ("etcd", texts("run an etcd member on this machine")),
    ("etcdctl", texts("etcd's command-line client")),
    ("etcdutl", texts("restore snapshots and inspect data directories")),
    ("jq", texts("filter and transform JSON")),
    ("lab", texts("inject faults and control time")),
];

/// Commands that take no file arguments.
const WITHOUT_FILES: &[&str] = &[
    ":", "break", "clear", "continue", "date", "echo", "eval", "exit", "false", "history",
    "hostname", "id", "jobs", "kill", "local", "printf", "ps", "pwd", "read", "return", "seq",
    "set", "shift", "sleep", "sudo", "tr", "true", "uname", "wait", "watch", "whoami", "xargs",
];

fn is_available(name: &str, profile: Profile) -> bool {
    is_builtin(name) || is_program(name, profile)
}

fn is_program(name: &str, profile: Profile) -> bool {
    ["sh", "bash"].contains(&name)
        || systemd::find_program(name)
            .or(certs::find_program(name))
            .or(tools::find_program(name, profile))
            .is_some()
}

/// The commands available in `profile`.
pub(crate) fn command_names(profile: Profile) -> impl Iterator<Item = &'static str> {
    let names = posix::programs::IN_THIS_LAB.iter().copied().filter(|name| *name != "[");
    names.chain(BUILTINS.split_whitespace()).filter(move |name| is_available(name, profile))
}

/// The name of a command, or an assignment before one.
pub(super) fn complete_command_word(
    typed: Prefix<'_>,
    simple: &SimpleCommand,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    if split_assignment(typed.text).is_some() {
        return others::complete_assignment(typed, state, lookup);
    }
    if typed.text.contains('/') {
        return Some(others::complete_path(typed, state, others::EntryFilter::Files));
    }
    let mut offers = complete_command_name(typed, state);
    // Offer the etcd variables only once their prefix is typed, because they would crowd the list.
    if typed.text.starts_with("ETC") {
        others::add_etcdctl_variables(&mut offers, state);
    }
    if simple.assigns.is_empty() && !typed.text.is_empty() {
        for word in ["for", "if", "while", "until", "case", "do", "done", "then", "else", "fi"] {
            offers.add(word, "", Suffix::Space);
        }
    }
    Some(offers)
}

/// Programs, builtins, functions and aliases.
pub(super) fn complete_command_name(typed: Prefix<'_>, state: &State<'_>) -> Candidates {
    let mut offers = Candidates::new(typed);
    for (name, text) in &state.names.aliases {
        offers.add(name, primitives::fill("alias for {0}", &[text]), Suffix::Space);
    }
    for name in command_names(state.profile) {
        let about = DESCRIPTIONS.iter().find(|(of, _)| *of == name).map_or("", |(_, about)| about);
        offers.add(name, about, Suffix::Space);
    }
    #[cfg(feature = "kubernetes")]
    if state.has_kubernetes {
        for (name, about) in super::kubernetes::TOOLS {
            offers.add(name, about, Suffix::Space);
        }
    }
    for name in &state.names.functions {
        offers.add(name, texts("function"), Suffix::Space);
    }
    offers
}

/// File candidates, or `None` if the command is not known to take files.
pub(super) fn complete_file_argument(
    base: &str,
    typed: Prefix<'_>,
    state: &State<'_>,
) -> Option<Candidates> {
    let takes_files = is_program(base, state.profile) || ["source", "."].contains(&base);
    let likely = takes_files && !WITHOUT_FILES.contains(&base) && !typed.text.starts_with('-');
    (likely || typed.text.contains('/'))
        .then(|| others::complete_path(typed, state, others::EntryFilter::Files))
}

/// The command inside `timeout 5 ...` and the like.
pub(super) fn strip_wrappers(mut simple: SimpleCommand) -> SimpleCommand {
    // Each iteration removes at least one word, so the loop terminates.
    while let Some(Some(first)) = simple.words.first() {
        let mut skip = match first.as_str() {
            "timeout" => 2,
            "env" | "time" | "watch" | "xargs" | "command" | "nohup" | "exec" | "sudo" => 1,
            _ => return simple,
        };
        let with_value: &[&str] = match first.as_str() {
            "watch" | "xargs" => &["-n"],
            "sudo" => &["-u", "--user"],
            _ => &[],
        };
        if first == "timeout" && simple.words.len() < 2 {
            return simple;
        }
        while let Some(Some(word)) = simple.words.get(skip) {
            if let Some((name, value)) = split_assignment(word) {
                simple.assigns.push((name.to_string(), Some(value.to_string())));
                skip += 1;
            } else if word.starts_with('-') {
                skip += 1 + usize::from(with_value.contains(&word.as_str()));
            } else {
                break;
            }
        }
        // The word being completed is the value of one of the wrapper's options.
        if skip > simple.words.len() {
            return simple;
        }
        simple.words.drain(..skip);
    }
    simple
}
