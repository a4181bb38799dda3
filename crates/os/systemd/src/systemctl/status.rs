//! `systemctl status`.

use posix::{ProcessEnd, ToolResult, format_date};

use super::Invocation;
use super::install::file_state;
use crate::config::LoadState;
use crate::manager::{ActiveState, Manager, Unit, UnitResult};
use crate::time::{format_relative, format_span, format_timestamp};

/// Lines of the journal below a status.
const JOURNAL_LINES: usize = 10;
const INDENT: &str = "             ";

impl Invocation {
    pub(super) async fn status(&self, names: &[String]) -> ToolResult {
        let lines =
            self.options.value('n').and_then(|lines| lines.parse().ok()).unwrap_or(JOURNAL_LINES);
        let manager = &self.manager;
        let mut status = 0;
        for (at, name) in names.iter().enumerate() {
            let Some(unit) = manager.unit(name) else {
                self.process.report(posix::Outcome::UnitNotFound(name.clone()));
                status = self.fail(4, &format!("Unit {name} could not be found.")).await?;
                continue;
            };
            self.warn_if_stale(&unit).await?;
            let mut text =
                if at > 0 { "\n" } else { "" }.to_string() + &format_status(manager, &unit);
            let from = unit.state.borrow().journal_from;
            let entries = manager.journal.entries_after(from, |entry| entry.unit == unit.name);
            let last = &entries[entries.len().saturating_sub(lines)..];
            if !last.is_empty() && !self.options.has('q') {
                text.push('\n');
                for entry in last {
                    let time = format_date(entry.wall_us, "%b %d %T");
                    text += &entry.format_line(&format!("{time} {}", manager.kernel.name()));
                }
            }
            self.process.print(text).await?;
            status = status.max(if unit.active_state().is_up() { 0 } else { 3 });
        }
        Ok(status)
    }
}

fn state_glyph(active: ActiveState) -> char {
    match active {
        ActiveState::Failed => '×',
        ActiveState::Inactive => '○',
        _ => '●',
    }
}

fn format_row(name: &str, value: &str) -> String {
    if name.is_empty() { format!("{INDENT}{value}\n") } else { format!("{name:>11}: {value}\n") }
}

fn format_status(manager: &Manager, unit: &Unit) -> String {
    let file_state = file_state(manager, &unit.name).unwrap_or("bad");
    let config = unit.config();
    let state = unit.state.borrow();
    let when =
        |us| format!("{}; {}", format_timestamp(us), format_relative(us, manager.kernel.wall_us()));
    let mut text = format!("{} {}\n", state_glyph(state.active), unit.title());
    let loaded = match (config.load, config.fragment_path()) {
        (LoadState::Loaded, "") => "loaded".into(),
        (LoadState::Loaded, path) if file_state == "static" => format!("loaded ({path}; static)"),
        (LoadState::Loaded, path) => format!("loaded ({path}; {file_state}; preset: enabled)"),
        (load, _) => format!("{} (Reason: {})", load.name(), load.start_error(&unit.name)),
    };
    text += &format_row("Loaded", &loaded);
    let drop_ins: Vec<_> =
        config.sources.iter().skip(1).filter_map(|it| it.path.rsplit_once('/')).collect();
    for (at, group) in drop_ins.chunk_by(|a, b| a.0 == b.0).enumerate() {
        let names: Vec<&str> = group.iter().map(|(_, name)| *name).collect();
        text += &format_row(if at == 0 { "Drop-In" } else { "" }, group[0].0);
        text += &format_row("", &format!("└─{}", names.join(", ")));
    }
    let (active, sub) = state.active.names();
    let mut active = if active == sub { active.into() } else { format!("{active} ({sub})") };
    if state.outcome != UnitResult::Success {
        active += &format!(" (Result: {})", state.outcome.name());
    }
    if state.since_us > 0 {
        active += &format!(" since {}", when(state.since_us));
    }
    text += &format_row("Active", &active);
    if state.active.is_down() && state.lasted_us > 0 {
        text += &format_row("Duration", &format_span(state.lasted_us));
    }
    for timer in manager.units().iter().filter(|it| it.config().text_value("Unit") == unit.name) {
        text += &format_row(
            "TriggeredBy",
            &format!("{} {}", state_glyph(timer.active_state()), timer.name),
        );
    }
    if let [target] = config.list_value("Unit") {
        text += &format_row("Trigger", &state.next_elapse_us.map_or("n/a".into(), when));
        text += &format_row("Triggers", &format!("● {target}"));
    }
    if let Some(condition) = &state.unmet_condition {
        text += &format_row("Condition", "start condition failed");
        text += &format_row("", &format!("└─ {condition} was not met"));
    }
    for (at, place) in config.list_value("Documentation").iter().enumerate() {
        text += &format_row(if at == 0 { "Docs" } else { "" }, place);
    }
    for child in &state.children {
        if let Some(end) = child.end.get() {
            let key = &child.command.key;
            let line = child.command.line();
            text += &format_row(
                "Process",
                &format!("{} {key}={line} ({})", child.pid, format_exit(end)),
            );
        }
    }
    let processes = manager.unit_processes(unit);
    if let Some(main) = state.main() {
        let program =
            processes.iter().find(|proc| proc.pid == main.pid).map(|it| it.program_name());
        let about = main.end.get().map(format_exit).or(program).unwrap_or_default();
        text += &format_row("Main PID", &format!("{} ({about})", main.pid));
    }
    for (at, proc) in processes.iter().enumerate() {
        if at == 0 {
            text += &format_row("CGroup", &format!("/system.slice/{}", unit.name));
        }
        let branch = if at + 1 == processes.len() { "└─" } else { "├─" };
        let words: Vec<String> = proc.argv().iter().map(|word| quote_word(&word.text())).collect();
        text += &format_row("", &format!("{branch}{} {}", proc.pid, words.join(" ")));
    }
    text
}

fn format_exit(end: ProcessEnd) -> String {
    match crate::describe_exit(end) {
        ("killed", _, name) => format!("code=killed, signal={name}"),
        // Only the journal has names for these.
        (_, status @ 2..200, _) | (_, status, "n/a") => format!("code=exited, status={status}"),
        (_, status, name) => format!("code=exited, status={status}/{name}"),
    }
}

/// A word as it could be typed.
fn quote_word(word: &str) -> String {
    let is_plain = |c: char| !c.is_whitespace() && !"\"\\`$*?['()<>|&;!".contains(c);
    if word.chars().all(is_plain) && !word.is_empty() {
        return word.into();
    }
    format!("\"{}\"", word.replace('\\', "\\\\").replace('"', "\\\"").replace('$', "\\$"))
}
