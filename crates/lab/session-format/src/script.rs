//! Turns a branch into a script for `etcd-lab sh`.
//!
//! A script has one shell and no keyboard, so it only approximates the session. Commands of other
//! machines go through `ssh`, typed input and editor saves become here-documents, a command that
//! was interrupted runs under `timeout`, and one that overlapped another runs in the background.

use std::collections::BTreeMap;

use host_query::command_line::quote;
use lesson_data::Scene;
use primitives::Micros;
use session_input::editor::Request;
use session_input::{RecordedInput, SessionInput, SessionLog};

use crate::shell::{
    comment_out, format_here_document, is_comment, is_incomplete, is_simple_command,
};
use crate::uploads::without_uploads;
use crate::write::FIRST_TERMINAL;

/// The name that the script's first comment assumes.
pub const FILE_NAME: &str = "etcd-lab-session.sh";

/// Shorter gaps between commands are dropped.
const SLEEP_MIN_US: Micros = 100_000;
const EDITORS: [&str; 5] = ["vi", "vim", "view", "nano", "editor"];
/// In the page these commands return at once, and the script's `sleep`s stand for the time after them.
const WITHOUT_PAUSES: &str =
    "lab() { case $1 in run|step) ;; *) command lab \"$@\";; esac; }  # the sleeps keep the time\n";
const SET_UP_BEGINS: &str =
    "# The lab's set-up, which may destroy data. Never run it on a real machine.\n";
const SET_UP_ENDS: &str = "# Your own commands.\n";
const EDITED_FILE: &str = "/tmp/etcd-lab-edited";

/// A command with everything that was typed into it.
#[derive(Default)]
pub(crate) struct Command {
    /// The index of its first input.
    pub(crate) input: u32,
    /// Empty for an action or a comment.
    pub(crate) terminal: String,
    pub(crate) text: String,
    start_us: Micros,
    /// `None` if it is still running, or waits for a continuation line.
    pub(crate) end_us: Option<Micros>,
    pub(crate) status: i32,
    is_interrupted: bool,
    /// Ctrl-D has ended its input.
    has_end_of_input: bool,
    pub(crate) stdin: String,
    /// The last text that its editor saved under each name. An empty name is the file that it opened.
    pub(crate) saves: Vec<(String, String)>,
}

/// A shell in a terminal: the first one, or a login on top of it.
#[derive(Default)]
pub(crate) struct Shell {
    /// `None` on the first machine.
    pub(crate) machine: Option<String>,
    /// The user that `su` or `sudo` has switched to.
    pub(crate) user: Option<String>,
    /// Earlier lines that changed its directory or variables, which each `ssh` must repeat.
    prelude: String,
    /// It is the script's own shell.
    is_main: bool,
}

impl Shell {
    /// The shell with which a terminal opens.
    pub(crate) fn of_terminal(terminal: &str, first_machine: &str) -> Shell {
        let name = terminal.split(':').next().unwrap_or_default();
        let machine = (name != FIRST_TERMINAL && name != first_machine).then(|| name.into());
        Shell { machine, is_main: terminal == FIRST_TERMINAL, ..Shell::default() }
    }
}

/// `log` needs the end times of a session that has run. `scenes` are the built-in ones.
pub fn export(log: &SessionLog, scenes: &[Scene]) -> String {
    let log = &*without_uploads(log);
    let mut commands = group_commands(log);
    let scene = take_scene(log, scenes, &mut commands);
    let mut script = format_header(log, scene);
    if commands.iter().any(|it| ["lab run", "lab step"].iter().any(|verb| it.text.contains(verb))) {
        script += WITHOUT_PAUSES;
    }
    let mut now_us = commands.first().map_or(log.end_us, |first| first.start_us);
    let mut is_in_set_up = false;
    for entry in to_entries(log, &commands, Purpose::Script) {
        script += &sleep_command(now_us, entry.start_us);
        let input = &log.inputs[entry.input as usize].what;
        let is_set_up =
            matches!(input, SessionInput::Opening { .. } | SessionInput::HiddenExec { .. });
        if is_set_up != std::mem::replace(&mut is_in_set_up, is_set_up) {
            script += if is_set_up { SET_UP_BEGINS } else { SET_UP_ENDS };
        }
        script += &format!("{}\n", entry.text);
        now_us = now_us.max(if entry.is_background { entry.start_us } else { entry.end_us });
    }
    let last_end_us = commands.iter().map(|it| it.end_us.unwrap_or(log.end_us)).max();
    script + &sleep_command(now_us, last_end_us.unwrap_or(0))
}

/// A command in a form that runs in the first terminal, without a keyboard.
pub(crate) struct Entry {
    /// The index of its first input.
    pub(crate) input: u32,
    pub(crate) text: String,
    pub(crate) start_us: Micros,
    pub(crate) end_us: Micros,
    pub(crate) status: i32,
    pub(crate) is_running: bool,
    pub(crate) is_background: bool,
    /// It is what the user typed, so it takes just as long.
    pub(crate) is_verbatim: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Script,
    /// People read the commands, and the cluster runs on after the last one.
    Demonstration,
}

/// The commands of a demonstration, without the scene's script.
pub(crate) fn demonstration_entries(log: &SessionLog) -> Vec<Entry> {
    let log = &*without_uploads(log);
    let mut commands = group_commands(log);
    commands
        .retain(|it| !matches!(log.inputs[it.input as usize].what, SessionInput::Opening { .. }));
    to_entries(log, &commands, Purpose::Demonstration)
}

fn to_entries(log: &SessionLog, commands: &[Command], purpose: Purpose) -> Vec<Entry> {
    let first_machine = log.options.machines.first().map_or(FIRST_TERMINAL, |it| &it.name);
    let mut terminals: BTreeMap<&str, Vec<Shell>> = BTreeMap::new();
    let mut entries = Vec::new();
    let mut needs_subshells = purpose == Purpose::Script;
    for (index, command) in commands.iter().enumerate() {
        let end_us = command.end_us.unwrap_or(log.end_us);
        let is_ended =
            command.is_interrupted || (command.end_us.is_none() && purpose == Purpose::Script);
        let mut text = command.to_non_interactive(is_ended.then_some(end_us));
        // A script is refused if a program waits for the keyboard, so give it the input that it got.
        let has_waited = is_ended || command.has_end_of_input;
        if purpose == Purpose::Script && has_waited && command.has_no_input() && !is_comment(&text)
        {
            let is_simple = is_simple_command(&text);
            text = if is_simple { text } else { format!("{{ {text}\n}}") } + " < /dev/null";
        }
        let mut is_main = true;
        needs_subshells |= text.contains("cd ");
        if !command.terminal.is_empty() {
            let shells = terminals
                .entry(&command.terminal)
                .or_insert_with(|| vec![Shell::of_terminal(&command.terminal, first_machine)]);
            // These programs do the same in every shell that is in the home directory.
            let is_local = shells.last().is_some_and(|it| {
                it.machine.is_none() && it.user.is_none() && it.prelude.is_empty()
            });
            let is_client =
                ["etcdctl ", "kubectl ", "lab "].iter().any(|it| command.text.starts_with(it));
            match wrap_for_shell(shells, command, &text) {
                Some(_) if is_local && is_client && !needs_subshells => {}
                Some(wrapped) => (is_main, text) = (wrapped == text, wrapped),
                None => text = comment_out(&command.text),
            }
        }

        // Lines that were typed ahead in the same terminal waited for this command.
        let mut meanwhile = commands[index + 1..].iter().take_while(|it| it.start_us < end_us);
        let is_long = end_us.saturating_sub(command.start_us) >= SLEEP_MIN_US;
        let is_background =
            is_long && !is_comment(&text) && meanwhile.any(|it| it.terminal != command.terminal);
        if is_background {
            let is_one_line = is_main && is_simple_command(&text);
            text = if is_one_line { format!("{text} &") } else { format!("{{ {text}\n}} &") };
        }
        entries.push(Entry {
            input: command.input,
            is_verbatim: text == command.text.trim_end(),
            text,
            start_us: command.start_us,
            end_us,
            status: command.status,
            is_running: command.end_us.is_none(),
            is_background,
        });
    }
    entries
}

/// Groups the inputs into commands.
pub(crate) fn group_commands(log: &SessionLog) -> Vec<Command> {
    let first_machine = log.options.machines.first().map(|it| it.name.as_str());
    let mut commands: Vec<Command> = Vec::new();
    for (index, RecordedInput { time_us, what }) in (0..).zip(&log.inputs) {
        let terminal = match what.host() {
            Some(name) if Some(name) == first_machine => FIRST_TERMINAL,
            name => name.unwrap_or_default(),
        };
        let result = log.results.get(&index);
        let new = |terminal: &str, text: String| Command {
            input: index,
            terminal: terminal.into(),
            text,
            start_us: *time_us,
            end_us: Some(*time_us),
            ..Command::default()
        };
        // The terminal's oldest command that has not ended receives its keys.
        let own = commands.iter_mut().rev().filter(|it| it.terminal == terminal);
        let open = own.take_while(|it| it.end_us.is_none_or(|end_us| end_us > *time_us)).last();
        match (what, open) {
            (SessionInput::Act(action), _) => commands.push(new("", action.as_command())),
            (SessionInput::Upload { name, .. }, _) => {
                commands.push(new("", comment_out(&format!("Uploaded here: {name}"))));
            }
            (SessionInput::Interrupt { .. } | SessionInput::Suspend { .. }, Some(open)) => {
                open.is_interrupted = true
            }
            (SessionInput::EndOfInput { .. }, Some(open)) => open.has_end_of_input = true,
            (SessionInput::EndOfInput { .. }, None) => {
                commands.push(new(terminal, "logout".into()))
            }
            (SessionInput::Edited { text: Some(text), .. }, Some(open)) => {
                open.record_editor_save("", text)
            }
            (
                SessionInput::Editor { request: Request::Write { name, text, .. }, .. },
                Some(open),
            ) => {
                open.record_editor_save(name, text);
            }
            (_, open) => {
                let Some(line) = what.command() else { continue };
                let end_us = result.map(|it| it.ended_us);
                let status = result.map_or(0, |it| it.code);
                match open {
                    // Only the first line of a command has a result, whatever the others are for.
                    Some(open) if result.is_none() && is_incomplete(&open.text) => {
                        (open.text, open.start_us) = (format!("{}\n{line}", open.text), *time_us);
                    }
                    Some(open) if result.is_none() => open.stdin += &format!("{line}\n"),
                    _ => commands.push(Command { end_us, status, ..new(terminal, line) }),
                }
            }
        }
    }
    commands
}

impl Command {
    fn has_no_input(&self) -> bool {
        self.stdin.is_empty() && self.saves.is_empty()
    }

    fn record_editor_save(&mut self, name: &str, text: &str) {
        self.saves.retain(|(saved, _)| saved != name);
        self.saves.push((name.into(), text.into()));
    }

    /// The command in a form that needs no keyboard. It is ended at `end_us`, if there is one.
    fn to_non_interactive(&self, end_us: Option<Micros>) -> String {
        let text = self.text.trim_end();
        let words: Vec<&str> = text.split_whitespace().collect();
        let program = words.strip_prefix(&["sudo"]).unwrap_or(&words);
        if is_comment(text) {
            return text.into();
        }
        if is_incomplete(&self.text) {
            return comment_out(text);
        }
        if is_simple_command(text) && program.first().is_some_and(|word| EDITORS.contains(word)) {
            let write = if program.len() < words.len() { "sudo tee > /dev/null" } else { "cat >" };
            let save = |(name, content): &(String, String)| {
                let opened = program.last().copied().unwrap_or_default();
                let path = if name.is_empty() { opened.into() } else { quote(name) };
                format!("\n{write} {path} {}", format_here_document(content))
            };
            return comment_out(text) + &self.saves.iter().map(save).collect::<String>();
        }
        if let (["systemctl", "edit", options @ ..], Some((_, content))) =
            (program, self.saves.last())
        {
            // `systemctl edit` refuses to run without a terminal.
            let unit = options.iter().find(|word| !word.starts_with('-')).unwrap_or(&"");
            let suffix = if unit.contains('.') { "" } else { ".service" };
            let mut path = format!("/etc/systemd/system/{unit}{suffix}");
            let mut lines = comment_out(text);
            if !options.contains(&"--full") {
                lines += &format!("\nsudo mkdir -p {path}.d");
                path += ".d/override.conf";
            }
            let write = format!("sudo tee > /dev/null {path} {}", format_here_document(content));
            return format!("{lines}\n{write}\nsudo systemctl daemon-reload");
        }
        if let Some((_, content)) = self.saves.last() {
            // A program such as `kubectl edit` chooses the file itself.
            let write = format!("cat > {EDITED_FILE} {}", format_here_document(content));
            return format!("{write}\n(export EDITOR='cp {EDITED_FILE}'; {text}\n)");
        }
        let mut text = text.to_string();
        if let Some(end_us) = end_us {
            let limit = format_seconds(end_us.saturating_sub(self.start_us).max(SLEEP_MIN_US));
            let has_assignment = words.first().is_some_and(|word| word.contains('='));
            text = if is_simple_command(&text) && !has_assignment {
                format!("timeout {limit} {text}")
            } else {
                format!("timeout {limit} bash -c {}", quote(&text))
            };
        }
        match (self.stdin.is_empty(), is_simple_command(&text)) {
            (true, _) => text,
            (false, true) => format!("{text} {}", format_here_document(&self.stdin)),
            (false, false) => format!("{{ {text}\n}} {}", format_here_document(&self.stdin)),
        }
    }
}

/// Adds or removes a terminal's shell. Returns whether the command is a login or a logout.
pub(crate) fn follow_login(shells: &mut Vec<Shell>, command: &Command) -> bool {
    let words: Vec<&str> = command.text.split_whitespace().collect();
    let Some(shell) = shells.last() else { return false };
    if let ["exit" | "logout"] | ["exit", _] = words[..] {
        shells.truncate((shells.len() - 1).max(1));
        return true;
    }
    if let Some(login) = parse_login(&words).filter(|_| is_simple_command(&command.text)) {
        let is_main = shell.is_main;
        let next = match login {
            Login::Machine(machine) => Shell { machine: Some(machine), ..Shell::default() },
            Login::User("root") if is_main => Shell { is_main, ..Shell::default() },
            Login::User(user) => {
                // `ssh` logs in as root unless it names another user.
                let is_default = user == "root" && !shell.machine.iter().any(|it| it.contains('@'));
                let user = (!is_default).then(|| user.into());
                Shell { machine: shell.machine.clone(), user, ..Shell::default() }
            }
        };
        shells.extend((command.status == 0).then_some(next));
        return true;
    }
    false
}

/// Wraps a command for the terminal's innermost shell. Returns `None` for a login or a logout.
fn wrap_for_shell(shells: &mut Vec<Shell>, command: &Command, text: &str) -> Option<String> {
    if follow_login(shells, command) {
        return None;
    }
    let words: Vec<&str> = command.text.split_whitespace().collect();
    let shell = shells.last_mut()?;
    if shell.is_main || words.is_empty() || is_comment(text) {
        return Some(text.into());
    }
    let whole = format!("{}{text}", shell.prelude);
    let is_assignment = |word: &&str| word.contains('=');
    let changes_shell = match words[..] {
        ["cd" | "export" | "unset" | "alias" | "source" | ".", ..] => true,
        [first, ..] => words.iter().all(is_assignment) || first.contains("=$("),
        [] => false,
    };
    if changes_shell && command.status == 0 {
        shell.prelude += &format!("{text}\n");
    }
    let whole = match &shell.user {
        Some(user) => {
            format!("sudo su - {} -s /bin/bash -c {}", quote(user), quote(&whole))
        }
        None if shell.machine.is_none() => format!("(cd; {whole}\n)"),
        None => whole,
    };
    Some(match &shell.machine {
        Some(machine) => format!("ssh {} {}", quote(machine), quote(&whole)),
        None => whole,
    })
}

/// A command that opens another shell.
enum Login<'w> {
    /// `[USER@]HOST`.
    Machine(String),
    User(&'w str),
}

fn parse_login<'w>(words: &[&'w str]) -> Option<Login<'w>> {
    let (program, mut rest) = words.split_first()?;
    let mut options = Vec::new();
    let mut user = None;
    while let [option, after @ ..] = rest
        && option.starts_with('-')
    {
        options.push(*option);
        rest = after;
        match (*program, *option) {
            ("ssh", "-l") | ("sudo", "-u" | "-iu" | "-su") => {
                (user, rest) = (rest.first().copied(), rest.get(1..)?);
            }
            ("ssh", "-i" | "-o" | "-p" | "-F") | ("su", "-s") => rest = rest.get(1..)?,
            ("su", "-c") => return None,
            _ => {}
        }
    }
    let wants_shell = ["-i", "-s", "-iu", "-su"].iter().any(|it| options.contains(it));
    match (*program, rest) {
        ("ssh", [host]) => {
            Some(Login::Machine(user.map_or(host.to_string(), |it| format!("{it}@{host}"))))
        }
        ("su", []) => Some(Login::User("root")),
        ("su", [user] | [user, "-s", _]) => Some(Login::User(user)),
        ("sudo", []) if wants_shell => Some(Login::User(user.unwrap_or("root"))),
        ("sudo", ["bash" | "sh"]) => Some(Login::User(user.unwrap_or("root"))),
        ("sudo", ["su", ..]) => parse_login(rest),
        _ => None,
    }
}

/// Finds the scene that gives `etcd-lab sh` the same cluster, and removes its script from the commands.
fn take_scene<'s>(
    log: &SessionLog,
    scenes: &'s [Scene],
    commands: &mut Vec<Command>,
) -> Option<&'s Scene> {
    let first = commands.first().map_or("", |it| it.text.as_str());
    let first = first.strip_prefix(Scene::PREAMBLE).unwrap_or(first);
    let has_machines = !log.options.machines.is_empty();
    let fits = |scene: &&Scene| {
        let options =
            session_input::SessionOptions { seed: log.options.seed, ..scene.options.clone() };
        let is_needed = has_machines || !scene.script.is_empty();
        is_needed && options == log.options && first.starts_with(scene.script.trim_end())
    };
    let scene = scenes.iter().filter(fits).max_by_key(|scene| scene.script.len())?;
    let rest = first[scene.script.trim_end().len()..].trim().to_string();
    match commands.first_mut() {
        Some(first) if !rest.is_empty() => first.text = rest,
        Some(_) if !scene.script.is_empty() => drop(commands.remove(0)),
        _ => {}
    }
    Some(scene)
}

fn format_header(log: &SessionLog, scene: Option<&Scene>) -> String {
    let it = &log.options;
    let mut flags = match scene {
        Some(scene) => format!("--scene {}", scene.name),
        None if !it.machines.is_empty() => "--scene YOUR-SCENE.toml".into(),
        None => format!("--seed {} --members {} --profile {}", it.seed, it.members, it.profile),
    };
    if scene.is_none() && it.v2 {
        flags += " --v2";
    }
    if scene.is_none() && it.quota_backend_bytes != 0 {
        flags += &format!(" --quota {}", it.quota_backend_bytes);
    }
    for input in &log.inputs {
        if let SessionInput::Upload { name, .. } = &input.what {
            flags += &format!(" --copy-in {}", quote(name));
        }
    }
    let mut text =
        format!("A session of etcd-lab. Run it with:\n  etcd-lab sh {flags} {FILE_NAME}");
    for machine in it.machines.iter().filter(|_| scene.is_none()) {
        text += &format!("\nThe scene needs the machine {} ({}).", machine.name, machine.address);
    }
    comment_out(&text) + "\n\n"
}

fn sleep_command(from_us: Micros, to_us: Micros) -> String {
    match to_us.saturating_sub(from_us) {
        0..SLEEP_MIN_US => String::new(),
        gap_us => format!("sleep {}\n", format_seconds(gap_us)),
    }
}

fn format_seconds(time_us: Micros) -> String {
    let tenths = (time_us + 50_000) / 100_000;
    format!("{}.{}", tenths / 10, tenths % 10)
}
