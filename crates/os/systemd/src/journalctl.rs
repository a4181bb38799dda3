//! `journalctl`: shows this machine's journal.

use posix::{Given, Options, Process, ToolResult, User, flag, format_date, maybe, value};

use proto::date::{DAY_S, civil, days};

use crate::journal::Entry;
use crate::{manager, show};

const SINCE: char = 'S';
const UNTIL: char = 'U';
const NO_HOSTNAME: char = '\u{1}';

pub(crate) static JOURNALCTL: Options = Options::new(&[
    value('u', "unit"),
    value('t', "identifier"),
    value('p', "priority"),
    value('g', "grep"),
    maybe('n', "lines"),
    value('o', "output"),
    value(SINCE, "since"),
    value(UNTIL, "until"),
    flag('f', "follow"),
    flag('r', "reverse"),
    flag('q', "quiet"),
    flag(NO_HOSTNAME, "no-hostname").long_only(),
    // There is one boot, no pager, and no catalogue of explanations.
    maybe('b', "boot").idle(),
    flag('x', "catalog").idle(),
    flag('e', "pager-end").idle(),
    flag('a', "all").idle(),
    flag('l', "full").idle(),
    flag('m', "merge").idle(),
    flag('\u{2}', "no-pager").long_only().idle(),
    flag('\u{3}', "system").long_only().idle(),
    flag('\u{4}', "no-tail").long_only().idle(),
    flag('\u{5}', "utc").long_only().idle(),
    flag('\u{6}', "no-full").long_only().idle(),
])
.without(
    "--user M --machine D --directory --file --root --image --namespace c --cursor --after-cursor --cursor-file \
     --user-unit --facility --case-sensitive k --dmesg --output-fields --show-cursor --interval --verify-key \
     --force N --fields F --field --list-boots --disk-usage --vacuum-size --vacuum-files --vacuum-time --verify \
     --sync --relinquish-var --smart-relinquish-var --flush --rotate --header --list-catalog --dump-catalog \
     --update-catalog --setup-keys",
)
.refusing(crate::systemctl::refusal);

/// Lines that `-n` shows without a number, and `-f` before it waits.
const LINES: usize = 10;

pub(crate) async fn journalctl(process: Process) -> ToolResult {
    // The optional count of `-n` may also be a separate argument.
    let mut words = process.words().to_vec();
    for at in 0..words.len().saturating_sub(1) {
        let takes = words[at].ends_with(b"n")
            && words[at].starts_with(b"-")
            && !words[at].starts_with(b"--");
        if takes && words[at + 1].iter().all(u8::is_ascii_digit) {
            let number = words.remove(at + 1);
            words[at] = [&words[at][..], &number].concat().into();
            break;
        }
    }
    let options = process.options_of(&words, &JOURNALCTL).await?;
    if process.user != User::ROOT && !options.has('q') {
        process.err("Hint: You are currently not seeing messages from other users and the system.\n      Users in groups 'adm', 'systemd-journal' can see all messages.\n      Pass -q to turn off this notice.\n").await?;
    }
    let filter = match Filter::of(&process, &options) {
        Ok(filter) => filter,
        Err(text) => {
            process.err(text + "\n").await?;
            return Ok(1);
        }
    };
    let manager = manager(&*process.kernel);
    let mut entries = manager.journal.after(0, |entry| filter.wants(entry));
    let lines = match options.value('n').as_deref() {
        Some("all") => None,
        Some(text) => Some(text.parse().unwrap_or(LINES)),
        None if options.has('n') || options.has('f') => Some(LINES),
        None => None,
    };
    if let Some(lines) = lines {
        entries.drain(..entries.len().saturating_sub(lines));
    }
    let mut last = entries.last().map_or(0, |entry| entry.number);
    if options.has('r') {
        entries.reverse();
    }
    if entries.is_empty() && !options.has('f') {
        process.out("-- No entries --\n").await?;
    }
    let output = options.value('o').unwrap_or_else(|| "short".into());
    for entry in &entries {
        process.out(line(&process, &options, &output, entry)).await?;
    }
    while options.has('f') {
        manager.journal.beyond(last).await;
        let more = manager.journal.after(last, |_| true);
        last = more.last().map_or(last, |entry| entry.number);
        for entry in more.iter().filter(|entry| filter.wants(entry)) {
            process.out(line(&process, &options, &output, entry)).await?;
        }
    }
    Ok(0)
}

fn line(process: &Process, options: &Given, output: &str, entry: &Entry) -> String {
    let host = process.kernel.name();
    let Entry { wall_us, identifier, pid, text, .. } = entry;
    let time = match output {
        "cat" => return format!("{text}\n"),
        "short-iso" => format_date(*wall_us, "%FT%T+0000"),
        "short-full" => format_date(*wall_us, "%a %F %T UTC"),
        "short-precise" => {
            format!("{}.{:06}", format_date(*wall_us, "%b %d %T"), wall_us % 1_000_000)
        }
        "short-unix" => format!("{}.{:06}", wall_us / 1_000_000, wall_us % 1_000_000),
        _ if !options.has(NO_HOSTNAME) => return show::short(entry, host),
        _ => format_date(*wall_us, "%b %d %T"),
    };
    let host = if options.has(NO_HOSTNAME) { String::new() } else { format!("{host} ") };
    format!("{time} {host}{identifier}[{pid}]: {text}\n")
}

struct Filter {
    units: Vec<String>,
    identifiers: Vec<String>,
    priority: u8,
    text: Option<String>,
    since_us: u64,
    until_us: u64,
}

impl Filter {
    /// The error is journalctl's.
    fn of(process: &Process, options: &Given) -> Result<Filter, String> {
        let now_us = process.kernel.wall_us();
        let time = |letter: char, usual: u64| match options.value(letter) {
            None => Ok(usual),
            Some(text) => moment(&text, now_us).ok_or(format!("Failed to parse timestamp: {text}")),
        };
        let names = ["emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"];
        let priority = match options.value('p') {
            None => 7,
            Some(text) => {
                let named = names.iter().position(|name| *name == text).map(|at| at as u8);
                named
                    .or_else(|| text.parse().ok().filter(|number| *number < 8))
                    .ok_or(format!("Unknown log level {text}"))?
            }
        };
        if let Some(output) = options.value('o')
            && !["short", "short-iso", "short-full", "short-unix", "short-precise", "cat"]
                .contains(&output.as_str())
        {
            return Err(format!("journalctl: -o {output}: not in this lab"));
        }
        let unit = |name: String| if name.contains('.') { name } else { format!("{name}.service") };
        Ok(Filter {
            units: options.all('u').map(unit).collect(),
            identifiers: options.all('t').collect(),
            priority,
            text: options.value('g'),
            since_us: time(SINCE, 0)?,
            until_us: time(UNTIL, u64::MAX)?,
        })
    }

    fn wants(&self, entry: &Entry) -> bool {
        (self.units.is_empty() || self.units.contains(&entry.unit))
            && (self.identifiers.is_empty() || self.identifiers.contains(&entry.identifier))
            && entry.priority <= self.priority
            && self.text.as_ref().is_none_or(|text| entry.text.contains(text))
            && (self.since_us..=self.until_us).contains(&entry.wall_us)
    }
}

/// `today`, `-5min`, `10 seconds ago`, `2026-01-01 00:00:05`.
fn moment(text: &str, now_us: u64) -> Option<u64> {
    const DAY_US: u64 = 86_400_000_000;
    let today = now_us - now_us % DAY_US;
    match text {
        "now" => return Some(now_us),
        "today" => return Some(today),
        "yesterday" => return Some(today.saturating_sub(DAY_US)),
        _ => {}
    }
    let back = text.strip_prefix('-').or_else(|| text.strip_suffix("ago"));
    if let Some(back) = back {
        let back = back.replace(' ', "");
        let digits = back.find(|c: char| !c.is_ascii_digit()).unwrap_or(back.len());
        let (number, unit) = back.split_at(digits);
        let unit_us = match unit.trim_end_matches('s') {
            "" | "sec" | "second" => 1_000_000,
            "m" | "min" | "minute" => 60_000_000,
            "h" | "hour" | "hr" => 3_600_000_000,
            "d" | "day" => DAY_US,
            _ => return None,
        };
        return Some(now_us.saturating_sub(number.parse::<u64>().ok()?.checked_mul(unit_us)?));
    }
    let (date, time) = text.split_once(' ').unwrap_or((text, "00:00:00"));
    let whole = |text: &str| -> Option<Vec<i64>> {
        // No part of a date has more than four digits.
        text.split(['-', ':']).map(|part| part.parse().ok().filter(|n| *n < 10_000)).collect()
    };
    let [year, month, day]: [i64; 3] = whole(date)?.try_into().ok()?;
    let day_number = days(year, month, day);
    if civil(day_number) != (year, month, day) {
        return None;
    }
    let time = whole(time)?;
    let seconds = time.iter().chain(&[0, 0]).take(3).fold(0, |sum, part| sum * 60 + part);
    u64::try_from(day_number * DAY_S + seconds).ok()?.checked_mul(1_000_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn absolute_and_relative_timestamps_are_parsed() {
        let now_us = 1_767_225_600_000_000 + 3_600_000_000;
        assert_eq!(moment("2026-01-01 00:30", now_us), Some(1_767_227_400_000_000));
        assert_eq!(moment("2026-01-01", now_us), moment("today", now_us));
        assert_eq!(moment("-5min", now_us), Some(now_us - 300_000_000));
        assert_eq!(moment("10 seconds ago", now_us), Some(now_us - 10_000_000));
        assert_eq!((moment("x", now_us), moment("2026-13-01", now_us)), (None, None));
    }
}
