//! Replaces hidden lines, such as passwords, by stand-ins.
//!
//! The simulation gets the stand-in in place of the line, so the log, the checkpoints and everything
//! that is made from them never hold the line. A stand-in is a keyed hash, and its [`Salt`] stays in
//! the browser. The same password therefore logs in again there, while a link tells nothing about it.
//!
//! A line that has been in plain sight is not replaced: the cluster may know it from there.

use std::collections::BTreeMap;

use host_query::command_line::is_edited_value;
use session_input::editor::Request;
use session_input::{SessionInput, SessionLog};
use siphasher::sip::SipHasher;

use crate::uploads::{first_upload, without_uploads};

const PREFIX: &str = "stand-in-";
/// Base 32, without the characters that look like others.
const ALPHABET: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";
/// With 40 bits, no other text of a session has the same stand-in.
const CHARACTERS: usize = 8;
/// A longer hidden line is not recognised in plain sight.
const SECRET_BYTES_MAX: usize = 128;

/// The secret key of a browser's stand-ins.
#[derive(Clone, Copy)]
pub struct Salt(pub u128);

/// Lines of entries, each with its replacement.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Replacements(BTreeMap<String, String>);

/// What a user has had in plain sight.
pub struct PlainSight<'a> {
    /// The session's branches.
    pub logs: Vec<&'a SessionLog>,
    /// Other texts, such as the commands and goals of its lesson or drill.
    pub texts: Vec<&'a str>,
    /// What its terminals have shown.
    pub output: String,
}

impl Salt {
    fn stand_in(self, secret: &str) -> String {
        let hash = SipHasher::new_with_key(&self.0.to_le_bytes()).hash(secret.as_bytes());
        let character = |at| char::from(ALPHABET[(hash >> (5 * at)) as usize % 32]);
        PREFIX.chars().chain((0..CHARACTERS).map(character)).collect()
    }

    /// The entry to send for one that was typed at a hidden prompt. Of a pasted block, only the first
    /// line and its repetitions are known to be hidden.
    pub fn conceal(self, entry: &str, seen: &PlainSight<'_>) -> String {
        let secret = entry.lines().next().unwrap_or_default().trim();
        if seen.contains(secret, &Replacements::default()) {
            return entry.into();
        }
        Replacements([(secret.into(), self.stand_in(secret))].into()).apply(entry)
    }

    /// The replacements for lines that a command has read without echo although they have no stand-in.
    /// They were typed ahead of their prompt, or stored by a version without stand-ins.
    pub fn hide(self, lines: &[String], seen: &PlainSight<'_>) -> Replacements {
        let pair = |line: &String| (line.trim().to_string(), self.stand_in(line.trim()));
        let all = Replacements(lines.iter().map(pair).collect());
        let hidden = all.0.iter().filter(|(line, _)| !seen.contains(line, &all));
        Replacements(hidden.map(|(line, stand_in)| (line.clone(), stand_in.clone())).collect())
    }

    /// The replacements that restore the hidden lines which `entry` has in plain sight, or which an
    /// editor has saved since the last entry. Otherwise `--user NAME:PASSWORD` could not log in.
    pub fn reveal(self, entry: &str, log: &SessionLog) -> Replacements {
        let known = Vec::from_iter(stand_ins(log).into_iter().map(|it| it.text));
        let shared = without_uploads(log);
        let inputs = shared.inputs.iter().rev().map(|input| &input.what);
        let saves = inputs.take_while(|it| !matches!(it, SessionInput::Exec { .. }));
        let entry = Some(entry).filter(|it| first_upload(log).is_none() || !is_edited_value(it));

        let mut found = BTreeMap::new();
        for text in saves.filter_map(saved_text).chain(entry) {
            // The shell removes the backslashes that protect special characters.
            let unescaped = text.contains('\\').then(|| text.replace('\\', ""));
            for line in text.lines().chain(unescaped.iter().flat_map(|it| it.lines())) {
                for part in parts(line) {
                    let stand_in = self.stand_in(part);
                    if known.contains(&stand_in.as_str()) {
                        found.insert(stand_in, part.to_string());
                    }
                }
            }
        }
        Replacements(found)
    }
}

impl Replacements {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether the log has changed. A single line with a result was a command.
    pub fn apply_to(&self, log: &mut SessionLog) -> bool {
        let mut has_changed = false;
        for (index, input) in (0..).zip(&mut log.inputs) {
            if let SessionInput::Exec { line, .. } = &mut input.what
                && (line.trim_end().contains('\n') || !log.results.contains_key(&index))
            {
                let replaced = self.apply(line);
                has_changed |= replaced != *line;
                *line = replaced;
            }
        }
        has_changed
    }

    /// Replaces the lines at the start of an entry.
    fn apply(&self, entry: &str) -> String {
        let (start, rest) = self.split(entry);
        let replace = |line: &str| line.replacen(line.trim(), &self.0[line.trim()], 1);
        start.split_inclusive('\n').map(replace).collect::<String>() + rest
    }

    fn split<'e>(&self, entry: &'e str) -> (&'e str, &'e str) {
        let start = entry.split_inclusive('\n').take_while(|line| self.0.contains_key(line.trim()));
        entry.split_at(start.map(str::len).sum())
    }
}

impl PlainSight<'_> {
    /// Whether a line needs no stand-in. The inputs that `hidden` would replace do not count.
    fn contains(&self, line: &str, hidden: &Replacements) -> bool {
        if line.is_empty() || is_stand_in(line) {
            return true;
        }
        let has_line = |text: &str| {
            let mut starts = text.match_indices(line).map(|(at, _)| at);
            starts.any(|at| is_boundary(text, at) && is_boundary(text, at + line.len()))
        };
        let is_in_log = |log: &&SessionLog| {
            (0..).zip(&without_uploads(log).inputs).any(|(index, input)| match &input.what {
                SessionInput::Exec { line: entry, .. } => {
                    let is_command = log.results.contains_key(&index) && !entry.contains('\n');
                    has_line(if is_command { entry } else { hidden.split(entry).1 })
                }
                other => {
                    saved_text(other).is_some_and(has_line)
                        || other.command().is_some_and(|it| has_line(&it))
                }
            })
        };
        // After an upload, the output may come from the user's disk.
        let has_upload = self.logs.iter().any(|log| first_upload(log).is_some());
        self.logs.iter().any(is_in_log)
            || self.texts.iter().copied().any(has_line)
            || (!has_upload && has_line(&self.output))
    }
}

/// A stand-in, and the command that first asked for its line.
#[derive(Debug, PartialEq, Eq)]
pub struct StandIn<'a> {
    pub text: &'a str,
    pub command: &'a str,
}

pub fn stand_ins(log: &SessionLog) -> Vec<StandIn<'_>> {
    let mut found: Vec<StandIn<'_>> = Vec::new();
    let mut command = "";
    for input in &log.inputs {
        let SessionInput::Exec { line: entry, .. } = &input.what else { continue };
        for text in entry.lines().map(str::trim) {
            if !is_stand_in(text) {
                command = text;
            } else if found.iter().all(|it| it.text != text) {
                found.push(StandIn { text, command });
            }
        }
    }
    found
}

pub(crate) fn is_stand_in(line: &str) -> bool {
    let is_hash = |it: &str| it.len() == CHARACTERS && it.bytes().all(|it| ALPHABET.contains(&it));
    line.strip_prefix(PREFIX).is_some_and(is_hash)
}

fn saved_text(input: &SessionInput) -> Option<&str> {
    match input {
        SessionInput::Edited { text, .. } => text.as_deref(),
        SessionInput::Editor { request: Request::Write { text, .. }, .. } => Some(text),
        _ => None,
    }
}

/// Whether a password can begin or end here: anywhere but inside a word.
fn is_boundary(text: &str, at: usize) -> bool {
    let (before, after) = text.split_at(at);
    !(before.ends_with(char::is_alphanumeric) && after.starts_with(char::is_alphanumeric))
}

/// Every part of a line that can be a password.
fn parts(line: &str) -> impl Iterator<Item = &str> {
    let boundaries = move |from: usize| {
        (from..=line.len()).filter(move |at| line.is_char_boundary(*at) && is_boundary(line, *at))
    };
    boundaries(0).flat_map(move |start| {
        let ends = boundaries(start + 1).take_while(move |end| end - start <= SECRET_BYTES_MAX);
        ends.map(move |end| &line[start..end])
    })
}
