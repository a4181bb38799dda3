//! Output formatting for `systemctl status` and `journalctl`.

use std::rc::Rc;

use posix::{End, Kernel, Proc, format_date};

use crate::journal::Entry;
use crate::manager::{Active, Manager, Outcome, State, Unit, tree};
use crate::service::Service;
use crate::spawn::end_text;
use crate::systemctl::is_unit_enabled;

/// Lines of the journal below a status.
pub(crate) const LINES: usize = 10;

/// `3s ago`, as systemd rounds it.
fn ago(us: u64) -> String {
    let s = us / 1_000_000;
    let text = match s {
        0 => format!("{}ms", us / 1000),
        1..60 => format!("{s}s"),
        60..3600 => format!("{}min {}s", s / 60, s % 60),
        3600..86_400 => format!("{}h {}min", s / 3600, s / 60 % 60),
        _ => format!("{} days", s / 86_400),
    };
    text.strip_suffix(" 0s").map_or(text.clone(), String::from)
}

/// The words as they could be typed.
fn quoted(words: &[String]) -> String {
    let plain = |c: char| !c.is_whitespace() && !"\"\\`$*?['()<>|&;!".contains(c);
    let word = |word: &String| match word.chars().all(plain) && !word.is_empty() {
        true => word.clone(),
        false => {
            format!("\"{}\"", word.replace('\\', "\\\\").replace('"', "\\\"").replace('$', "\\$"))
        }
    };
    words.iter().map(word).collect::<Vec<_>>().join(" ")
}

/// The output and exit code of `systemctl status` for a unit.
pub(crate) fn status(
    manager: &Manager,
    kernel: &dyn Kernel,
    unit: &Unit,
    lines: usize,
) -> (String, i32) {
    let loaded = unit.loaded();
    let known = unit.state.borrow();
    // systemd discards the state of an inactive unit that is not enabled.
    let is_wanted = |service: &Service| is_unit_enabled(kernel, &unit.name, service);
    let service = loaded.as_ref().and_then(|loaded| loaded.service.as_ref().ok());
    let is_forgotten = known.active == Active::Inactive && !service.is_some_and(is_wanted);
    let nothing = State::default();
    let state = if is_forgotten { &nothing } else { &*known };
    let (active, sub) = state.active.names();
    let (dot, code) = match state.active {
        Active::Running | Active::Exited => ('●', 0),
        Active::Failed => ('×', 3),
        Active::Inactive => ('○', 3),
        _ => ('●', 3),
    };
    let now_us = kernel.wall_us();
    let mut text = format!("{dot} {}\n", unit.title());
    let mut row = |name: &str, value: String| text.push_str(&format!("{name:>11}: {value}\n"));
    let service = loaded.as_ref().map(|loaded| &loaded.service);
    let own = loaded.as_ref().and_then(|loaded| loaded.files.first()).map_or("", |(path, _)| path);
    match service {
        Some(Err(_)) | None => {
            row(
                "Loaded",
                format!("bad-setting (Reason: Unit {} has a bad unit file setting.)", unit.name),
            );
        }
        Some(Ok(service)) => {
            let kind = match service.wanted_by.is_empty() {
                true => "static".to_string(),
                false if is_unit_enabled(kernel, &unit.name, service) => {
                    "enabled; preset: enabled".into()
                }
                false => "disabled; preset: enabled".into(),
            };
            row("Loaded", format!("loaded ({own}; {kind})"));
        }
    }
    if let Some(loaded) = loaded.as_ref().filter(|loaded| loaded.files.len() > 1) {
        let (directory, _) = loaded.files[1].0.rsplit_once('/').unwrap_or_default();
        row("Drop-In", directory.to_string());
        let names = loaded.files[1..].iter().filter_map(|(path, _)| path.rsplit('/').next());
        text.push_str(&format!("             └─{}\n", names.collect::<Vec<_>>().join(", ")));
    }
    let mut row = |name: &str, value: String| text.push_str(&format!("{name:>11}: {value}\n"));
    let result = match state.outcome {
        Outcome::Success => String::new(),
        _ if state.active == Active::Running => String::new(),
        outcome => format!(" (Result: {})", outcome.name()),
    };
    // A failed unit shows its result instead of its sub-state.
    let sub = if state.active == Active::Failed { String::new() } else { format!(" ({sub})") };
    let since = match state.since_us {
        0 => String::new(),
        since => {
            format!(
                " since {}; {} ago",
                format_date(since, "%a %F %T UTC"),
                ago(now_us.saturating_sub(since))
            )
        }
    };
    row("Active", format!("{active}{sub}{result}{since}"));
    let is_over = [Active::Inactive, Active::Failed].contains(&state.active);
    if is_over && state.lasted_us > 0 {
        row("Duration", ago(state.lasted_us));
    }
    if let Some(Ok(service)) = service {
        for (at, place) in service.documentation.iter().enumerate() {
            row(if at == 0 { "Docs" } else { "" }, place.clone());
        }
    }
    if let Some(main) = &state.main {
        let program = main.words.first().and_then(|word| word.rsplit('/').next()).unwrap_or("");
        match main.end {
            None => {
                row("Main PID", format!("{} ({program})", main.pid));
                row("CGroup", format!("/system.slice/{}", unit.name));
                let line = |proc: &Rc<Proc>| {
                    let command = proc.command();
                    let is_main = main.words.join(" ") == command;
                    let command = if is_main { quoted(&main.words) } else { command };
                    format!("{} {command}", proc.pid)
                };
                let shown: Vec<String> = tree(kernel, main.pid).iter().map(line).collect();
                let count = shown.len();
                for (at, line) in shown.into_iter().enumerate() {
                    let branch = if at + 1 == count { "└─" } else { "├─" };
                    text.push_str(&format!("             {branch}{line}\n"));
                }
            }
            Some(end) => {
                let end = match end {
                    End::Signal(_) => end_text(end).replace("status=", "signal="),
                    // These exit codes are shown with names only in the journal.
                    End::Status(status @ 2..=7) => format!("code=exited, status={status}"),
                    End::Status(_) => end_text(end),
                };
                let end = match end.split_once("signal=") {
                    Some((code, name)) => {
                        format!("{code}signal={}", name.rsplit('/').next().unwrap_or_default())
                    }
                    None => end,
                };
                row("Process", format!("{} ExecStart={} ({end})", main.pid, main.words.join(" ")));
                row("Main PID", format!("{} ({end})", main.pid));
            }
        }
    }
    if lines > 0 {
        let entries = manager.journal.after(state.journal_from, |entry| entry.unit == unit.name);
        let last = &entries[entries.len().saturating_sub(lines)..];
        if !last.is_empty() {
            text.push('\n');
            last.iter().for_each(|entry| text.push_str(&short(entry, kernel.name())));
        }
    }
    (text, code)
}

/// A line as `journalctl` prints it.
pub(crate) fn short(entry: &Entry, host: &str) -> String {
    let Entry { wall_us, identifier, pid, text, .. } = entry;
    format!("{} {host} {identifier}[{pid}]: {text}\n", format_date(*wall_us, "%b %d %T"))
}
