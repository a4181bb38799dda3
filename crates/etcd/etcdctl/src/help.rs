//! Help texts in each release's layout. Up to 3.6 etcdctl has a custom one
//! (`pkg/cobrautl/help.go`): NAME, USAGE, VERSION, COMMANDS, DESCRIPTION, OPTIONS, GLOBAL OPTIONS.
//! From 3.7 on it uses cobra's, like etcdutl, with grouped commands and the global flags in
//! `etcdctl options`. The descriptions were written for the lab.

use std::fmt::Write;

use proto::{Profile, Release};

use crate::command_tree::{Command, full_name, leaf_command};
use crate::commands::CommandId;
use crate::tree::ROOT;
use cobra::pflag::{Flag, FlagSet, Kind};
use cobra::usages::format_flag_usages;
use golang::{quote::quote, tabwriter};

/// The command groups of etcdctl 3.7.
const GROUPS: [(&str, &[&str]); 5] = [
    ("Key-value commands", &["compaction", "del", "get", "lease", "put", "txn", "watch"]),
    (
        "Cluster maintenance commands",
        &["alarm", "defrag", "downgrade", "endpoint", "member", "move-leader", "snapshot"],
    ),
    ("Concurrency commands", &["elect", "lock"]),
    ("Authentication commands", &["auth", "role", "user"]),
    ("Utility commands", &["check", "completion", "help", "make-mirror", "options", "version"]),
];

/// Whether a tool has the layout that etcdctl got with 3.7.
fn has_groups(path: &[&'static Command], release: Release) -> bool {
    path[0].name == ROOT.name && release.profile >= Profile::V3_7
}

/// Whether a flag is listed only in `etcdctl options`.
fn is_hidden(path: &[&'static Command], release: Release, flag: &Flag) -> bool {
    has_groups(path, release)
        && (path.len() == 1 || ROOT.persistent.iter().any(|spec| spec.name == flag.spec.name))
}

/// The output of `--help` and `help` for the last command of `path`.
pub(crate) fn format_help(path: &[&'static Command], flags: &FlagSet, release: Release) -> String {
    let usage = format_usage(path, flags, release);
    if !has_groups(path, release) {
        return usage;
    }
    let command = leaf_command(path);
    let about = if command.long.is_empty() { command.short } else { command.long };
    let options = "for a list of global command-line options (applies to all commands).";
    format!("{about}\n\n{usage}Use \"etcdctl options\" {options}\n")
}

/// `etcdctl options`.
pub(crate) fn format_global_options(release: Release) -> String {
    let mut flags = FlagSet::default();
    flags.add(ROOT.persistent, false, release);
    let list = format_flag_usages(&flags.sorted());
    format!("The following options can be passed to any command:\n\n{list}")
}

/// The usage text of the last command of `path`, also printed after a usage error.
pub(crate) fn format_usage(path: &[&'static Command], flags: &FlagSet, release: Release) -> String {
    if path[0].name != ROOT.name || has_groups(path, release) {
        return format_cobra_usage(path, flags, release);
    }
    let indent = if release.profile >= Profile::V3_6 { "  " } else { "\t" };
    let command = leaf_command(path);
    let is_root = path.len() == 1;
    let name = full_name(if is_root { path } else { &path[1..] });
    let mut text = format!("NAME:\n{indent}{name} - {}\n", command.short);
    push_formatted(&mut text, format_args!("\nUSAGE:\n{indent}{}\n", usage_line(path)));
    if is_root {
        push_formatted(&mut text, format_args!("\nVERSION:\n{indent}{release}\n"));
    }
    if !command.children.is_empty() {
        let api = release.profile.minor_version();
        // One empty line more up to 3.5.
        let gap = if release.profile >= Profile::V3_6 { "" } else { "\n" };
        push_formatted(
            &mut text,
            format_args!("\nAPI VERSION:\n{indent}{api}\n\n{gap}COMMANDS:\n"),
        );
        push_formatted(
            &mut text,
            format_args!("{}", format_commands(command, release, indent, "")),
        );
    }
    if !command.long.is_empty() {
        text.push_str("\nDESCRIPTION:\n");
        for line in command.long.trim().lines() {
            push_formatted(&mut text, format_args!("{indent}{line}\n"));
        }
    }
    for (heading, inherited) in [("OPTIONS", false), ("GLOBAL OPTIONS", true)] {
        let lines: String = flags
            .sorted()
            .into_iter()
            .filter(|flag| flag.inherited == inherited)
            .map(format_flag)
            .collect();
        if !lines.is_empty() {
            push_formatted(&mut text, format_args!("\n{heading}:\n{lines}"));
        }
    }
    text.push('\n');
    tabwriter::align(&text)
}

/// The usage text in cobra's default layout.
fn format_cobra_usage(path: &[&'static Command], flags: &FlagSet, release: Release) -> String {
    let command = leaf_command(path);
    let name = full_name(path);
    let mut text = "Usage:\n".to_string();
    if command.run == CommandId::Group {
        push_formatted(&mut text, format_args!("  {name} [command]\n"));
        let mut children: Vec<&Command> = command.children_in(release).collect();
        children.sort_by_key(|child| child.name);
        children.retain(|child| child.run != CommandId::SnapshotSaveHint);
        let is_grouped = has_groups(path, release) && path.len() == 1;
        let all: Vec<&str> = children.iter().map(|child| child.name).collect();
        let groups = if is_grouped { &GROUPS[..] } else { &[("Available Commands:", &all[..])] };
        // cobra pads the names to the longest one, and to at least 11 columns.
        let width = all.iter().map(|name| name.len()).fold(11, usize::max);
        for (title, names) in groups {
            push_formatted(&mut text, format_args!("\n{title}\n"));
            for child in children.iter().filter(|child| names.contains(&child.name)) {
                let is_group =
                    is_grouped && child.run == CommandId::Group && child.name != "snapshot";
                let more = if is_group {
                    format!(". Use `{name} {} --help` to see subcommands", child.name)
                } else {
                    String::new()
                };
                push_formatted(
                    &mut text,
                    format_args!("  {:width$} {}{more}\n", child.name, child.short),
                );
            }
        }
    } else {
        push_formatted(&mut text, format_args!("  {}\n", usage_line(path)));
    }
    // The root lists its persistent flags as local flags.
    let is_root = path.len() == 1;
    for (heading, inherited) in [("Flags", false), ("Global Flags", true)] {
        let of_this = |flag: &&Flag| {
            (flag.inherited && !is_root) == inherited && !is_hidden(path, release, flag)
        };
        let list: Vec<&Flag> = flags.sorted().into_iter().filter(of_this).collect();
        if !list.is_empty() {
            push_formatted(&mut text, format_args!("\n{heading}:\n{}", format_flag_usages(&list)));
        }
    }
    if command.run == CommandId::Group {
        let more = "for more information about a command.";
        push_formatted(&mut text, format_args!("\nUse \"{name} [command] --help\" {more}\n"));
    }
    text
}

fn push_formatted(text: &mut String, arguments: std::fmt::Arguments<'_>) {
    text.write_fmt(arguments).expect("a String takes every write");
}

fn usage_line(path: &[&'static Command]) -> String {
    let usage = leaf_command(path).usage;
    let gap = if usage.is_empty() { "" } else { " " };
    format!("{}{gap}{usage} [flags]", full_name(path))
}

/// Lists every leaf command by its full name, sorted.
fn format_commands(command: &Command, release: Release, indent: &str, prefix: &str) -> String {
    let mut children: Vec<&Command> = command.children_in(release).collect();
    children.sort_by_key(|child| child.name);
    let mut lines = String::new();
    for child in children {
        let name = format!("{prefix}{}", child.name);
        if child.children.is_empty() {
            push_formatted(&mut lines, format_args!("{indent}{name}\t{}\n", child.short));
        } else {
            lines.push_str(&format_commands(child, release, indent, &format!("{name} ")));
        }
    }
    lines
}

fn format_flag(flag: &Flag) -> String {
    let spec = flag.spec;
    let short = match spec.shorthand {
        Some(shorthand) => format!("  -{shorthand}, "),
        None => "      ".to_string(),
    };
    let default = match spec.kind {
        Kind::Bool => format!("[={}]", spec.default),
        Kind::Text => format!("={}", quote(spec.default.as_bytes())),
        Kind::Slice | Kind::Array => format!("=[{}]", spec.default),
        Kind::Int | Kind::Uint | Kind::Duration => format!("={}", spec.default),
    };
    format!("{short}--{}{default}\t{}\n", spec.name, spec.usage)
}
