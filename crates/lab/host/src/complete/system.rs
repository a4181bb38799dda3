//! Completes host names for `ssh`, `scp` and `ping`, and verbs and units for `systemctl` and
//! `journalctl`.

use super::State;
use super::candidates::{Candidates, Prefix, Suffix};
use super::others::{EntryFilter, complete_path};
use crate::tips::texts;
use primitives::Sentence;

/// The verbs of `systemctl`, with whether they take units, and their descriptions.
const VERBS: &[(&str, bool, &str)] = &[
    ("cat", true, texts("print a unit's files")),
    ("daemon-reload", false, texts("reload all unit files")),
    ("disable", true, texts("do not start a unit at boot")),
    ("edit", true, texts("edit a drop-in file for a unit")),
    ("enable", true, texts("start a unit at boot")),
    ("is-active", true, texts("check whether a unit is running")),
    ("is-enabled", true, texts("check whether a unit starts at boot")),
    ("is-failed", true, texts("check whether a unit has failed")),
    ("kill", true, texts("send a signal to a unit's processes")),
    ("list-timers", false, texts("list timers")),
    ("list-unit-files", false, texts("list installed unit files")),
    ("list-units", false, texts("list loaded units")),
    ("mask", true, texts("prevent a unit from starting")),
    ("reboot", false, texts("reboot the machine")),
    ("reload", true, texts("make a unit reload its configuration")),
    ("reset-failed", true, texts("clear a unit's failed state")),
    ("restart", true, texts("restart a unit")),
    ("show", true, texts("print a unit's properties")),
    ("start", true, texts("start a unit")),
    ("status", true, texts("show a unit's state and recent log")),
    ("stop", true, texts("stop a unit")),
    ("unmask", true, texts("allow a masked unit to start")),
];

/// Candidates for an argument of `tool`. `words` are its earlier arguments.
pub(super) fn complete_word(
    tool: &str,
    typed: Prefix<'_>,
    words: &[Option<String>],
    state: &State<'_>,
) -> Option<Candidates> {
    let words: Vec<&str> = words.iter().map(|word| word.as_deref().unwrap_or("?")).collect();
    if tool == "journalctl" {
        return complete_journalctl(typed, &words, state);
    }
    // The short options that take a value.
    let with_value = match tool {
        "ssh" => "FJilop",
        "scp" => "FJPiol",
        "ping" => "WIcisw",
        _ => "nopst",
    };
    let (operands, value_of) = parse_operands(&words, with_value);
    match (tool, value_of) {
        _ if typed.text.starts_with('-') => None,
        ("ssh" | "scp", Some('i' | 'F')) => Some(complete_path(typed, state, EntryFilter::Files)),
        (_, Some(_)) => None,
        ("systemctl", None) => complete_systemctl(typed, &operands, state),
        // The files of another machine cannot be listed from here.
        ("scp", None) if typed.text.contains(':') => None,
        ("scp", None) => {
            let mut offers = complete_path(typed, state, EntryFilter::Files);
            add_hosts(&mut offers, typed, ":", state);
            Some(offers)
        }
        _ => operands.is_empty().then(|| {
            let mut offers = Candidates::new(typed);
            add_hosts(&mut offers, typed, "", state);
            offers
        }),
    }
}

/// The words that are not options, and the option whose value comes next, if any.
fn parse_operands<'a>(words: &[&'a str], with_value: &str) -> (Vec<&'a str>, Option<char>) {
    let mut operands = Vec::new();
    let mut value_of = None;
    for word in words {
        if value_of.take().is_some() {
            continue;
        }
        match word.strip_prefix('-') {
            Some(letters) if letters.starts_with('-') => {}
            // If more follows the letter in the same word, that is the value.
            Some(letters) => {
                let rest = letters.trim_start_matches(|letter| !with_value.contains(letter));
                value_of = rest.chars().next().filter(|_| rest.len() == 1);
            }
            None => operands.push(*word),
        }
    }
    (operands, value_of)
}

/// Adds the names in `/etc/hosts`, each after the `USER@` that was typed and followed by `suffix`.
fn add_hosts(offers: &mut Candidates, typed: Prefix<'_>, suffix: &str, state: &State<'_>) {
    let user = &typed.text[..typed.text.find('@').map_or(0, |at| at + 1)];
    let end = if suffix.is_empty() { Suffix::Space } else { Suffix::Open };
    let hosts = state.files.read(b"/etc/hosts").unwrap_or_default();
    for (name, address) in machine::parse_hosts(&String::from_utf8_lossy(&hosts)) {
        offers.add(&format!("{user}{name}{suffix}"), Sentence::verbatim(&address), end);
    }
}

fn complete_systemctl(
    typed: Prefix<'_>,
    operands: &[&str],
    state: &State<'_>,
) -> Option<Candidates> {
    let Some(verb) = operands.first() else {
        let mut offers = Candidates::new(typed);
        VERBS.iter().for_each(|(verb, _, about)| offers.add(verb, *about, Suffix::Space));
        return Some(offers);
    };
    let takes_units = VERBS.iter().any(|(known, takes_units, _)| known == verb && *takes_units);
    takes_units.then(|| complete_unit(typed, state))
}

fn complete_journalctl(typed: Prefix<'_>, words: &[&str], state: &State<'_>) -> Option<Candidates> {
    const LONG_OPTIONS: &str = "--unit=";
    if typed.text.starts_with(LONG_OPTIONS) {
        return Some(complete_unit(typed.skip(LONG_OPTIONS.len()), state));
    }
    let wants_unit =
        words.last() == Some(&"--unit") || parse_operands(words, "SUgoptu").1 == Some('u');
    wants_unit.then(|| complete_unit(typed, state))
}

fn complete_unit(typed: Prefix<'_>, state: &State<'_>) -> Candidates {
    let mut offers = Candidates::new(typed);
    for name in systemd::unit_files(state.files) {
        offers.add(&name, "", Suffix::Space);
    }
    offers
}
