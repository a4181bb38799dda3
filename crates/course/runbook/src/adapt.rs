//! Adapts commands that assume the author's computer, or a person at the terminal.

use regex_lite::Captures;

use crate::classify::strip_prefix;
use crate::{Note, Step, StepKind};

/// One of etcd's programs in a directory or a container. The groups are all of that, and its name.
fn find_located_program(text: &str) -> Option<Captures<'_>> {
    let located = regex!(concat!(
        r"^(?:(?:sudo|nohup|\w+=[^\s(]*) +)*",
        r"((?:(?:docker|podman)(?:[ -]compose)? exec(?: -e \S+| -\S+)* \S+ +)?(?:[\w.~$/{}-]*/)?",
        r"(etcd(?:ctl|utl)?))(?:\s|$)",
    ));
    located.captures(text).filter(|found| found[1] != found[2])
}

/// The path by which the command runs one of etcd's programs.
pub(crate) fn program_path(text: &str) -> Option<String> {
    find_located_program(text).map(|found| found[1].to_string()).filter(|path| !path.contains(' '))
}

pub(crate) fn use_installed_program(text: &str, notes: &mut Vec<Note>) -> String {
    let Some(found) = find_located_program(text) else { return text.into() };
    let variables = regex!(r" -e (\S+=\S*)").captures_iter(&found[1]);
    let actual = variables.map(|it| it[1].to_string() + " ").collect::<String>() + &found[2];
    let line = text.replacen(&found[1], &actual, 1);
    notes.push(Note::Replaced { sample: found[1].into(), actual });
    line
}

/// The line to enter for the step's command.
pub(crate) fn terminal_line(step: &Step, command: String) -> String {
    let program = strip_prefix(&command).trim_end();
    if step.kind == StepKind::Invalid {
        // The terminal would wait for the rest, whereas `eval` reports the error.
        format!("eval '{}'", command.replace('\'', r"'\''"))
    } else if program == "etcd" && !step.expects_error() {
        // Most tutorials begin with it, and the running cluster has its ports.
        let message =
            "etcd is already running on 127.0.0.1:2379, so the lab did not start another.";
        format!("curl -s 127.0.0.1:2379/version > /dev/null && echo '{message}' || {command}")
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
