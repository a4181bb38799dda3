//! Adapts commands that assume the author's computer, or a person at the terminal.

use std::collections::BTreeSet;

use bash::scan::{EndContext, scan};
use regex_lite::Captures;

use crate::classify::strip_prefix;
use crate::{Note, Options, Step};

/// Programs whose arguments are another command.
const WRAPPERS: [&str; 7] = ["env", "exec", "nohup", "sudo", "timeout", "watch", "xargs"];

/// Each command that runs one of etcd's programs in a directory or a container. The groups are all of
/// that, and the program's name.
fn find_located_programs(text: &str) -> impl Iterator<Item = Captures<'_>> {
    let located = regex!(concat!(
        r#"((?:(?:docker|podman)(?:[ -]compose)? exec(?: (?:-[dit]*[euw] |--(?:env|env-file|user|workdir|index|detach-keys)[ =])(?:"[^"]*"|'[^']*'|\S)+| -\S+)* \S+ +)?"#,
        r"(?:[\w.~$/{}-]*/|\.\\)?(etcd(?:ctl|utl)?|(?:ba)?sh -c)(?:\.exe)?)(?:[\s;)`]|$)",
    ));
    located.captures_iter(text).filter(|found| {
        let start = found.get(0).map_or(0, |it| it.start());
        // A shell counts only if it runs one of those programs in a container.
        let is_etcd = found[2].starts_with("etcd")
            || found[1].contains(" exec ")
                && regex!(r"\betcd").is_match(&text[start + found[1].len()..]);
        is_etcd && found[1] != found[2] && {
            // The script of such a shell begins with a command.
            if regex!(r#" exec .*sh -c +["']$"#).is_match(&text[..start]) {
                return true;
            }
            let before = scan(&text[..start], &|_| None);
            let first = before.last.words.first().and_then(Option::as_deref);
            let is_plain = |it: &Option<String>| {
                it.as_deref()
                    .is_some_and(|it| !regex!(r"^[a-z]+$").is_match(it) || WRAPPERS.contains(&it))
            };
            let is_wrapped = first.is_some_and(|it| WRAPPERS.contains(&it))
                && before.last.words.iter().all(is_plain);
            before.word.start == start
                && (before.context == EndContext::Command
                    || before.context == EndContext::Argument && is_wrapped)
        }
    })
}

/// The paths by which the command runs etcd's programs.
pub(crate) fn program_paths(text: &str) -> BTreeSet<String> {
    let paths = find_located_programs(text).map(|found| found[1].to_string());
    paths.filter(|path| !path.contains(' ')).collect()
}

/// Replaces each located program that is not among the `existing` paths.
pub(crate) fn use_installed_programs(
    text: &str,
    existing: &BTreeSet<String>,
    notes: &mut Vec<Note>,
) -> String {
    let mut line = String::new();
    let mut copied = 0;
    for found in find_located_programs(text).filter(|found| !existing.contains(&found[1])) {
        // The shell takes an assignment only if its name is outside the quotes.
        let variable = regex!(
            r#" (?:-[dit]*e |--env[ =])(?:(")(\w+=)([^"]*")|(')(\w+=)([^']*')|()(\w+=)((?:"[^"]*"|'[^']*'|\S)*))"#
        );
        let assignments = variable.captures_iter(&found[1]).map(|it| {
            let (_, [quote, name, value]) = it.extract();
            format!("{name}{quote}{value} ")
        });
        let actual = assignments.collect::<String>() + &found[2];
        let range = found.get(1).map_or(0..0, |it| it.range());
        line.extend([&text[copied..range.start], &actual]);
        copied = range.end;
        notes.push(Note::Replaced { sample: found[1].into(), actual });
    }
    line + &text[copied..]
}

/// Whether the command starts a new etcd on the client port that the lab's first member has.
fn wants_default_port(program: &str) -> bool {
    let urls = regex!(r"-listen-client-urls[\s=\\]+(\S+)").captures(program);
    let local = regex!(r"http://(127\.0\.0\.1|localhost|0\.0\.0\.0):2379\b");
    regex!(r"^etcd\s+[-\\]").is_match(program)
        && !regex!(r"-config-file|-force-new-cluster|existing|[<>|;]").is_match(program)
        && urls.is_none_or(|urls| local.is_match(&urls[1]))
}

/// Whether the running cluster, if there is one, takes the place of the etcd that the step starts. Most
/// tutorials begin with such a step, and the cluster has its ports.
pub(crate) fn is_redundant_server(step: &Step, options: &Options) -> bool {
    let program = strip_prefix(&step.text).trim_end();
    let has_own_cluster = !options.has_scene && options.servers.is_empty();
    let has_flags = has_own_cluster && step.starts_server() && wants_default_port(program);
    (program == "etcd" || has_flags) && !step.shows_error()
}

/// The line to enter for the step's command.
pub(crate) fn terminal_line(step: &Step, command: String, options: &Options) -> String {
    let program = strip_prefix(&command).trim_end();
    if is_redundant_server(step, options) {
        let mut report =
            "echo 'etcd is already running on 127.0.0.1:2379, so the lab did not start another.'"
                .to_string();
        if program != "etcd" {
            // `--version` makes etcd exit once it has parsed its flags.
            let start = &command[..command.trim_end().len() - program.len()];
            let check = format!("{{ {start}etcd --version{}\n}} > /dev/null", &program[4..]);
            report = format!("{check} && {report} 'The flags are valid, but have no effect.'");
        }
        format!("if curl -s 127.0.0.1:2379/version > /dev/null; then {report}; else {command}\nfi")
    } else if regex!(r"^(vim?|nano|kubectl edit|crontab -e)(\s|$)").is_match(program) {
        "echo 'A block cannot open an editor. Use the full lab.'; false".into()
    } else if step.txn_input.is_empty() {
        command
    } else {
        let lines = |section: &Vec<String>| section.iter().flat_map(|it| [it, "\n"]).collect();
        let sections: Vec<String> = step.txn_input.iter().map(lines).collect();
        let command = command.split(" #").next().unwrap_or_default();
        format!("{command} <<'END'\n{}\nEND", sections.join("\n"))
    }
}
