//! Turns a branch into notes in Markdown, for use on a real machine.
//!
//! The notes have the user's own commands that succeeded and the files that they saved in an editor, under
//! the machine and the user that they ran as. They have no set-up and no `lab` command.

use std::collections::BTreeMap;

use host_query::command_line::{programs, split_sequence};
use session_input::{SessionInput, SessionLog};

use crate::script::{Command, Shell, follow_login, group_commands};
use crate::shell::{format_here_document, is_comment, is_incomplete, is_simple_command};
use crate::stand_ins::is_stand_in;
use crate::uploads::without_uploads;
use crate::write::FIRST_TERMINAL;

pub const FILE_NAME: &str = "etcd-lab-notes.md";

/// `log` needs the results of a session that has run.
pub fn export(log: &SessionLog) -> String {
    let log = &*without_uploads(log);
    let first_machine = log.options.machines.first().map_or(FIRST_TERMINAL, |it| &it.name);
    let mut notes = Notes::default();
    let mut terminals: BTreeMap<String, Vec<Shell>> = BTreeMap::new();
    for command in group_commands(log).iter().filter(|it| !it.terminal.is_empty()) {
        let shells = terminals
            .entry(command.terminal.clone())
            .or_insert_with(|| vec![Shell::of_terminal(&command.terminal, first_machine)]);
        let is_own = matches!(log.inputs[command.input as usize].what, SessionInput::Exec { .. });
        if follow_login(shells, command) || !is_own || command.status != 0 {
            continue;
        }

        let shell = shells.last();
        let machine = shell.and_then(|it| it.machine.as_deref()).unwrap_or(first_machine);
        let user = shell.and_then(|it| it.user.as_ref()).map(|it| format!(", as {}", code(it)));
        notes.add(format!("On {}{}", code(machine), user.unwrap_or_default()), command);
    }
    notes.end_block();
    format!(
        "# Notes from etcd-lab\n\nThese commands worked with etcd {}. Names, addresses, IDs and paths are the lab's, so \
         replace them with your own.\n{}",
        log.options.profile, notes.text
    )
}

#[derive(Default)]
struct Notes {
    text: String,
    heading: String,
    /// The commands of the code block that is not written yet.
    commands: Vec<String>,
}

impl Notes {
    fn add(&mut self, heading: String, command: &Command) {
        let is_waiting = command.end_us.is_none() && is_incomplete(&command.text);
        let Some(mut text) = without_lab(&command.text).filter(|_| !is_waiting) else { return };
        if heading != self.heading {
            self.end_block();
            self.text += &format!("\n## {heading}\n");
            self.heading = heading;
        }

        // A real program asks for the password again.
        if !command.stdin.is_empty() && !command.stdin.lines().any(|it| is_stand_in(it.trim())) {
            let whole = if is_simple_command(&text) { text } else { format!("{{ {text}\n}}") };
            text = format!("{whole} {}", format_here_document(&command.stdin));
        }
        self.commands.push(text);
        for (name, content) in &command.saves {
            self.end_block();
            let place = if name.is_empty() { String::new() } else { format!(" as {}", code(name)) };
            self.text += &format!("\nSaved in the editor{place}:\n{}", code_block("text", content));
        }
    }

    fn end_block(&mut self) {
        if !self.commands.is_empty() {
            self.text += &code_block("sh", &std::mem::take(&mut self.commands).join("\n"));
        }
    }
}

/// The line without the commands that exist only in the lab. `None` if nothing else is left, or if they
/// are not simply in sequence with the rest.
fn without_lab(line: &str) -> Option<String> {
    let line = line.trim_end();
    let has_lab = |text: &str| programs(text).iter().any(|it| it == "lab");
    if !has_lab(line) {
        let is_empty = is_comment(line) || programs(line) == ["clear"];
        return (!is_empty).then(|| line.into());
    }

    let is_plain = !line.contains("<<")
        && programs(line).iter().all(|it| !["do", "then", "{"].contains(&it.as_str()));
    let parts = line.lines().flat_map(split_sequence).map(|it| it.0);
    let rest = Vec::from_iter(parts.filter(|it| is_plain && !has_lab(it)));
    (!rest.is_empty()).then(|| rest.join("\n"))
}

/// More backticks than any run of them in the text.
fn fence(text: &str, length_min: usize) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(length_min.max(longest + 1))
}

fn code(text: &str) -> String {
    let fence = fence(text, 1);
    let space = if fence.len() > 1 { " " } else { "" };
    format!("{fence}{space}{}{space}{fence}", text.replace('\n', " "))
}

fn code_block(language: &str, text: &str) -> String {
    let fence = fence(text, 3);
    format!("\n{fence}{language}\n{}\n{fence}\n", text.trim_end_matches('\n'))
}

#[cfg(test)]
mod tests {
    use session_input::editor::{Request, WriteMode};
    use session_input::{LineResult, MachineOptions, RecordedInput};

    use super::*;

    #[test]
    fn notes_have_only_the_users_successful_commands_under_their_machines() {
        let host = || String::from("client");
        let typed = |line: &str| SessionInput::Exec { host: host(), line: line.into() };
        let request = Request::Write {
            name: String::new(),
            text: "a\n```\n".into(),
            mode: WriteMode::Create,
        };
        // An input without a status belongs to the command before it.
        let inputs = [
            (SessionInput::Opening { script: "rm -rf /var/lib/etcd".into() }, Some(0)),
            (SessionInput::HiddenExec { host: host(), line: "kubeadm init".into() }, Some(0)),
            (typed("etcdctl member lsit"), Some(1)),
            (typed("etcdctl member list"), Some(0)),
            (typed("lab kill m1"), Some(0)),
            (typed("lab heal; etcdctl put lab 'a; lab b'"), Some(0)),
            (typed("for m in m1 m2; do lab start $m; done"), Some(0)),
            (typed("ssh b lab status"), Some(0)),
            (typed("etcdctl user add root"), Some(0)),
            (typed("stand-in-abcdefgh"), None),
            (typed("ssh b"), Some(0)),
            (typed("vi /etc/x"), Some(0)),
            (SessionInput::Editor { host: host(), edit: 0, request }, None),
            (typed("su etcd"), Some(0)),
            (typed("etcdctl txn"), Some(0)),
            (typed("put a 1"), None),
            (typed("exit"), Some(0)),
            (typed("exit"), Some(0)),
            (typed("date"), Some(0)),
        ];
        let mut log = SessionLog { end_us: 1000, ..SessionLog::default() };
        log.options.machines =
            vec![MachineOptions { name: "a".into(), ..MachineOptions::default() }];
        for (index, (what, code)) in (0..).zip(inputs) {
            let time_us = u64::from(index) * 10;
            let is_continued = matches!(index, 8 | 11 | 14);
            let ended_us = time_us + if is_continued { 15 } else { 5 };
            log.results.extend(
                code.map(|code| (index, LineResult { code, ended_us, ..LineResult::default() })),
            );
            log.inputs.push(RecordedInput { time_us, what });
        }

        let notes = export(&log);
        let expected = [
            "## On `a`",
            "```sh\netcdctl member list\netcdctl put lab 'a; lab b'\netcdctl user add root\n```",
            "## On `b`",
            "```sh\nvi /etc/x\n```",
            "Saved in the editor:",
            "````text\na\n```\n````",
            "## On `b`, as `etcd`",
            "```sh\netcdctl txn <<'EOF'\nput a 1\nEOF\n```",
            "## On `a`",
            "```sh\ndate\n```\n",
        ];
        assert_eq!(Vec::from_iter(notes.split("\n\n").skip(2)), expected);
    }
}
