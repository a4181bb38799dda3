//! Checks that every command and flag of the real kubectl is either implemented or reported as not
//! in this lab. Run with `--nocapture` for the lists.

use crate::command_tree::Action;
use crate::commands;
use crate::commands::unsupported::{IGNORED, find_given_flag, is_unsupported};

/// The commands of kubectl 1.37.2 with their own flags, as `name/letter`. A trailing `?` marks a
/// hidden flag.
const ALL: &str = include_str!("../../tests/fixtures/commands.txt");

#[test]
fn every_command_and_flag_is_known_or_named_as_absent() {
    let root = commands::tree();
    let mut known = Vec::new();
    let mut absent = Vec::new();
    let mut missing = Vec::new();
    let mut flags_known = 0;
    let mut flags_idle = 0;
    let mut flags_absent = Vec::new();
    for line in ALL.lines() {
        let (path, flags) = line.split_once(": ").unwrap_or((line.trim_end_matches(':'), ""));
        let words: Vec<String> = path.split(' ').skip(1).map(String::from).collect();
        let found = match cobra::find(&root, (), &words) {
            Ok(found) if found.path == path => found,
            // Subcommands of an unimplemented command are unimplemented too.
            Ok(found) if matches!(found.command.run, Action::Unsupported) => {
                absent.push(path);
                continue;
            }
            _ => {
                missing.push(path.to_string());
                continue;
            }
        };
        if let Action::Unsupported = found.command.run {
            absent.push(path);
            continue;
        }
        known.push(path);
        for flag in flags.split_whitespace() {
            let name = flag.trim_end_matches('?');
            let (name, letter) = name.split_once('/').unwrap_or((name, ""));
            if is_unsupported(path, name) {
                flags_absent.push(format!("{path} --{name}"));
                continue;
            }
            match found.flags.find(name) {
                Some(own) if own.spec.shorthand == letter.chars().next() => {
                    if IGNORED.contains(&name) {
                        flags_idle += 1;
                    } else {
                        flags_known += 1;
                    }
                }
                _ => missing.push(format!("{path} --{flag}")),
            }
        }
    }
    println!("{} commands: {}", known.len(), known.join(", "));
    println!("{} are not in this lab: {}", absent.len(), absent.join(", "));
    println!("{flags_known} flags of theirs, and {flags_idle} that change nothing here");
    println!("{} are not in this lab: {}", flags_absent.len(), flags_absent.join(", "));
    assert!(known.len() >= 30 && flags_known >= 100, "too few commands or flags were checked");
    assert!(missing.is_empty(), "{} are in neither list:\n{}", missing.len(), missing.join("\n"));
}

#[test]
fn unimplemented_flags_are_rejected_by_name() {
    let root = commands::tree();
    for (line, expected) in [
        ("get pods --proxy-url=x", Some("--proxy-url")),
        ("diff --show-secrets", Some("kubectl diff --show-secrets")),
        ("apply --prune-allowlist=v1/Pod", Some("kubectl apply --prune-allowlist")),
        ("config set-cluster a --proxy-url=x", None),
        ("get --bogus", None),
    ] {
        let words: Vec<String> = line.split(' ').map(String::from).collect();
        let mut found =
            cobra::find(&root, (), &words).unwrap_or_else(|why| panic!("{line}: {why}"));
        let why = found.flags.parse(&found.words).err();
        assert_eq!(
            find_given_flag(&found.path, &found.flags, why.as_deref()).as_deref(),
            expected,
            "{line}"
        );
    }
}
