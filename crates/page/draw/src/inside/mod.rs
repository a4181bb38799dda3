//! The Inside view of one member: its request, Raft log, key index and watchers in memory, and its
//! snapshots, write-ahead log and database on disk.
//!
//! A [`Picture`] is a function of one report, which is read from the member and its disk. To follow a
//! request, the page collects a report for each of its moments, and each [`Step`] shows one.

mod follow;
mod restart;
mod space;
mod topics;

pub use store_report::mvcc::inside::Report;
use store_report::mvcc::inside::{Entry, Memory, Query};
use store_report::mvcc::{Version, Watcher};

use crate::byte_text::{display_bytes, display_key, truncate_line};
use crate::wording::format_bytes;
pub use follow::{Step, Subject, has_just_started, subjects};
use primitives::Language;
pub use restart::PowerCut;
pub use space::{Bar, Maintenance, Segment, Shrinkage};
pub use topics::Topic;

/// The rows of a panel, and the revisions of a key. A small pane hides the oldest.
const ROWS_MAX: usize = 6;
const REVISIONS_MAX: usize = 4;
const WINDOW_REVISIONS: u32 = 12;
const KEY_CHARS_MAX: usize = 60;
const VALUE_CHARS_MAX: usize = 24;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Request,
    Log,
    Index,
    Watchers,
    Snapshots,
    /// The followed entry on the disks of all members.
    Copies,
    Wal,
    Database,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Plain,
    /// A committed entry, or the current value of a key.
    Current,
    History,
    Tombstone,
    Damaged,
}

impl Tone {
    pub fn class(self) -> &'static str {
        match self {
            Tone::Plain => "plain",
            Tone::Current => "current",
            Tone::History => "history",
            Tone::Tombstone => "tombstone",
            Tone::Damaged => "damaged",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The log index or the revision; 0 for none.
    pub number: u64,
    pub text: String,
    pub tone: Tone,
    /// It is not committed, not synced, or not in the database file.
    pub is_pending: bool,
    /// The step is about it.
    pub is_focused: bool,
}

impl Row {
    fn new(number: u64, text: String, tone: Tone) -> Row {
        Row { number, text, tone, is_pending: false, is_focused: false }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Panel {
    /// The oldest first.
    pub rows: Vec<Row>,
    pub note: String,
}

#[derive(Clone, Debug, PartialEq)]
pub struct KeyRow {
    pub key: String,
    /// The number of shown keys that changed later. A small pane hides the oldest.
    pub age: usize,
    /// It has stored revisions before these.
    pub has_earlier: bool,
    pub revisions: Vec<Row>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    /// Without a process, only the panels of the disk are filled.
    pub has_memory: bool,
    pub request: Panel,
    pub log: Panel,
    /// In the order of the keys, so that a write moves none.
    pub keys: Vec<KeyRow>,
    pub keys_note: String,
    pub watchers: Panel,
    pub snapshots: Panel,
    pub copies: Panel,
    pub wal: Panel,
    pub database: Panel,
    pub bar: Option<Bar>,
    has_snapshot: bool,
}

/// What a step highlights, and the state of its request.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Focus {
    request: String,
    request_note: String,
    index: u64,
    /// The entry is committed in the instant after the report.
    is_committed: bool,
    /// Replaces the report's memory, if that has already applied the entry.
    earlier_memory: Option<Box<Memory>>,
    revision: i64,
    copies: Panel,
    /// The size of the database file before it shrank, or 0.
    pub earlier_size_bytes: u64,
}

/// The query for the newest revisions of a member.
pub fn query(member: &str) -> Query {
    let keys = store_report::mvcc::Query { revisions: WINDOW_REVISIONS, ..Default::default() };
    Query { member: member.into(), keys }
}

/// A key, shortened for a row or a sentence.
fn key_text(key: &[u8]) -> String {
    let text = display_key(key);
    // The end of a long path tells more than its beginning.
    match text.char_indices().nth_back(KEY_CHARS_MAX) {
        Some((at, _)) => format!("\u{2026}{}", &text[at..]),
        None => text,
    }
}

/// `name=Bob`, or the key with the size of a long value.
fn pair_text(key: &[u8], value: &[u8], value_bytes: u64) -> String {
    match display_bytes(value, false) {
        (text, false) if value_bytes <= VALUE_CHARS_MAX as u64 => {
            format!("{}={}", key_text(key), truncate_line(&text, VALUE_CHARS_MAX, false))
        }
        _ => format!("{} ({})", key_text(key), format_bytes(value_bytes)),
    }
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn is_watching(watcher: &Watcher, key: &[u8]) -> bool {
    match &watcher.range_end[..] {
        [] => key == watcher.key,
        end => key >= &watcher.key[..] && (end == [0] || key < end),
    }
}

/// Keeps the newest rows, or those that end with the focused one if it would be hidden.
fn keep_window(rows: &mut Vec<Row>) {
    if let Some(at) = rows.iter().rposition(|row| row.is_focused) {
        rows.truncate((at + 2).max(3));
    }
    rows.drain(..rows.len().saturating_sub(ROWS_MAX));
}

struct Painter<'a> {
    report: &'a Report,
    focus: &'a Focus,
    language: &'a Language,
}

impl Picture {
    pub fn new(report: &Report, focus: &Focus, language: &Language) -> Picture {
        let earlier = focus.earlier_memory.clone();
        let earlier = earlier.map(|it| Report { memory: Some(*it), disk: report.disk.clone() });
        let report = earlier.as_ref().unwrap_or(report);
        let painter = Painter { report, focus, language };
        let mut picture = Picture {
            snapshots: painter.snapshots(),
            has_snapshot: painter.files(".snap").next().is_some(),
            copies: focus.copies.clone(),
            wal: painter.wal(),
            database: painter.database(),
            ..Picture::default()
        };
        if let Some(memory) = &report.memory {
            let request = Some(focus.request.clone()).filter(|it| !it.is_empty());
            picture.has_memory = true;
            picture.request.rows.extend(request.map(|text| Row::new(0, text, Tone::Plain)));
            picture.request.note.clone_from(&focus.request_note);
            picture.log = painter.log(memory);
            picture.keys = painter.keys(memory);
            picture.keys_note = painter.keys_note(memory);
            picture.watchers = painter.watchers(memory);
            picture.bar = Some(Bar::new(&memory.space, focus.earlier_size_bytes, language));
        }
        picture
    }

    fn has_content(&self, part: Part) -> bool {
        match part {
            Part::Request => self.request != Panel::default(),
            Part::Log | Part::Index => self.has_memory,
            Part::Watchers => !self.watchers.rows.is_empty(),
            Part::Snapshots => self.has_snapshot,
            Part::Copies => !self.copies.rows.is_empty(),
            Part::Wal | Part::Database => true,
        }
    }

    /// The parts that take no room. Those of all `steps` stay, so that none moves between two steps.
    pub fn empty_parts(
        &self,
        steps: &[Step],
        reports: &[Report],
        language: &Language,
    ) -> Vec<Part> {
        let mut parts = vec![
            Part::Request,
            Part::Log,
            Part::Index,
            Part::Watchers,
            Part::Snapshots,
            Part::Copies,
        ];
        parts.retain(|part| !self.has_content(*part));
        for step in steps {
            let picture =
                Picture::new(&reports[step.picture.report], &step.picture.focus, language);
            parts.retain(|part| {
                !picture.has_content(*part)
                    && (*part == Part::Copies || !step.picture.parts.contains(part))
            });
        }
        // The two share a place.
        if !parts.contains(&Part::Copies) && !parts.contains(&Part::Snapshots) {
            parts.push(Part::Snapshots);
        }
        parts
    }
}

impl Painter<'_> {
    fn entry_rows(&self, entries: &[Entry], safe_index: u64, tone: Tone) -> Vec<Row> {
        let row = |entry: &Entry| Row {
            is_pending: entry.index > safe_index,
            is_focused: entry.index == self.focus.index,
            ..Row::new(entry.index, entry.label.clone(), tone)
        };
        let mut rows = entries.iter().map(row).collect();
        keep_window(&mut rows);
        rows
    }

    fn log(&self, memory: &Memory) -> Panel {
        let commit = memory.commit.max(if self.focus.is_committed { self.focus.index } else { 0 });
        // After a start, the database can be ahead of the commit index in the WAL.
        let commit = commit.max(self.report.disk.database.index);
        let note = if commit < memory.last_index {
            self.language.fill("Entry {0} waits for its commit", &[&(commit + 1)])
        } else {
            self.language.fill("Committed up to entry {0}", &[&commit])
        };
        Panel { rows: self.entry_rows(&memory.entries, commit, Tone::Current), note }
    }

    /// `is_newest` says that no later revision of the key is stored.
    fn version_row(&self, text: String, version: &Version, is_newest: Option<bool>) -> Row {
        let tone = match is_newest {
            _ if version.is_tombstone() => Tone::Tombstone,
            Some(true) => Tone::Current,
            Some(false) => Tone::History,
            None => Tone::Plain,
        };
        let is_focused = version.mod_revision == self.focus.revision;
        Row { is_focused, ..Row::new(version.mod_revision.unsigned_abs(), text, tone) }
    }

    /// Whether the version at `at` is a key's newest. Unknown if the window ends before the present.
    fn is_newest(memory: &Memory, key: &store_report::mvcc::Key, at: usize) -> Option<bool> {
        let is_last = at + 1 == key.versions.len();
        Some(is_last).filter(|_| !is_last || memory.keys.later.is_none())
    }

    fn keys(&self, memory: &Memory) -> Vec<KeyRow> {
        let row = |key: &store_report::mvcc::Key| {
            let versions = key.versions.iter().enumerate();
            let mut revisions = Vec::from_iter(versions.map(|(at, version)| {
                self.version_row(String::new(), version, Self::is_newest(memory, key, at))
            }));
            if let Some(at) = revisions.iter().position(|it| it.is_focused) {
                revisions.truncate(at + REVISIONS_MAX);
            }
            let hidden = revisions.len().saturating_sub(REVISIONS_MAX);
            revisions.drain(..hidden);
            let has_earlier =
                hidden > 0 || key.versions.first().is_some_and(|it| it.version > key.removed + 1);
            KeyRow { key: key_text(&key.key), age: 0, has_earlier, revisions }
        };
        let mut rows: Vec<KeyRow> = memory.keys.keys.iter().map(row).collect();
        let rank = |row: &KeyRow| {
            (row.revisions.iter().any(|it| it.is_focused), row.revisions.last().map(|it| it.number))
        };
        primitives::sort_by(&mut rows, |one, other| rank(one).cmp(&rank(other)));
        rows.drain(..rows.len().saturating_sub(ROWS_MAX));
        rows.iter_mut().rev().enumerate().for_each(|(age, row)| row.age = age);
        primitives::sort_by(&mut rows, |one, other| one.key.cmp(&other.key));
        rows
    }

    fn keys_note(&self, memory: &Memory) -> String {
        let keys = &memory.keys;
        match keys.compacted {
            Some(compacted) => self.language.fill(
                "The store is at revision {0}, and compacted at {1}",
                &[&keys.revision, &compacted],
            ),
            None => self.language.fill("The store is at revision {0}", &[&keys.revision]),
        }
    }

    fn watchers(&self, memory: &Memory) -> Panel {
        let row = |watcher: &Watcher| {
            let key =
                key_text(&watcher.key) + if watcher.range_end.is_empty() { "" } else { "\u{2026}" };
            if watcher.is_cancelled {
                return Row::new(0, self.language.fill("{0}: cancelled", &[&key]), Tone::Tombstone);
            }
            let next = (watcher.reached + 1).max(watcher.start).unsigned_abs();
            Row {
                is_pending: watcher.reached < memory.keys.revision,
                ..Row::new(next, key, Tone::Plain)
            }
        };
        let note = match memory.keys.watcher_count {
            0 => self.language.say("No client is watching").into(),
            count => self.language.fill("{0} on this member", &[&count]),
        };
        Panel { rows: memory.keys.watchers.iter().take(ROWS_MAX).map(row).collect(), note }
    }

    fn files(
        &self,
        suffix: &'static str,
    ) -> impl Iterator<Item = &store_report::mvcc::inside::File> {
        self.report.disk.files.iter().filter(move |file| file.path.ends_with(suffix))
    }

    /// Names the files with a flipped bit or, without one, all that an error can be about.
    fn damage(&self, suffix: &'static str, error: &str) -> Vec<Row> {
        let has_flip = self.files(suffix).any(|file| file.is_damaged);
        let damaged = self
            .files(suffix)
            .filter(|file| if has_flip { file.is_damaged } else { !error.is_empty() });
        damaged.map(|file| Row::new(0, file_name(&file.path).into(), Tone::Damaged)).collect()
    }

    fn damage_note(&self, error: &str) -> String {
        match error {
            "" => self.language.say("Damaged: a bit is flipped").into(),
            _ => self.language.fill("Damaged: {0}", &[&error]),
        }
    }

    fn snapshots(&self) -> Panel {
        let rows = self.damage(".snap", "");
        let note = match self.report.disk.wal.snapshot_index {
            _ if !rows.is_empty() => self.damage_note(""),
            0 if self.files(".snap").next().is_some() => String::new(),
            0 => self.language.say("No Raft snapshot yet").into(),
            index => self.language.fill("Raft snapshot at entry {0}", &[&index]),
        };
        Panel { rows, note }
    }

    fn wal(&self) -> Panel {
        let wal = &self.report.disk.wal;
        let damage = self.damage(".wal", &wal.error);
        if !damage.is_empty() {
            return Panel { rows: damage, note: self.damage_note(&wal.error) };
        }
        let size = format_bytes(self.files(".wal").map(|file| file.size_bytes).sum());
        let note = match self.files(".wal").count() {
            0 => self.language.say("There is no WAL").into(),
            _ if wal.synced_index < wal.last_index => {
                self.language.fill("Entry {0} is not synced yet", &[&(wal.synced_index + 1)])
            }
            1 => self.language.fill("Synced up to entry {0}. File: {1}", &[&wal.last_index, &size]),
            count => self.language.fill(
                "Synced up to entry {0}, {1} in {2} files",
                &[&wal.last_index, &size, &count],
            ),
        };
        Panel { rows: self.entry_rows(&wal.entries, wal.synced_index, Tone::Plain), note }
    }

    fn database(&self) -> Panel {
        let database = &self.report.disk.database;
        let damage = self.damage("/db", &database.error);
        if !damage.is_empty() {
            return Panel { rows: damage, note: self.damage_note(&database.error) };
        }
        let stored_revision = database.pairs.last().map_or(0, |(_, version)| version.mod_revision);
        let row = |key: &[u8], version: &Version, is_newest| {
            let text = if version.is_tombstone() {
                key_text(key)
            } else {
                pair_text(key, &version.value, version.value_bytes)
            };
            Row {
                is_pending: version.mod_revision > stored_revision,
                ..self.version_row(text, version, is_newest)
            }
        };
        let mut rows = Vec::new();
        if let Some(memory) = &self.report.memory {
            let first = memory.keys.revisions.first().map_or(0, |it| it.number);
            for key in &memory.keys.keys {
                let versions = key.versions.iter().enumerate();
                let shown = versions.filter(|(_, it)| {
                    it.mod_revision >= first || it.mod_revision == self.focus.revision
                });
                rows.extend(
                    shown.map(|(at, it)| row(&key.key, it, Self::is_newest(memory, key, at))),
                );
            }
            primitives::sort_by(&mut rows, |one, other| one.number.cmp(&other.number));
        } else {
            for (at, (key, version)) in database.pairs.iter().enumerate() {
                let is_newest = database.pairs[at + 1..].iter().all(|later| later.0 != *key);
                rows.push(row(key, version, Some(is_newest)));
            }
        }
        keep_window(&mut rows);
        let compacted = self.report.memory.as_ref().and_then(|it| it.keys.compacted);
        let note = match self.files("/db").next() {
            None => self.language.say("There is no database").into(),
            Some(_)
                if rows.iter().any(|row| {
                    row.tone == Tone::Tombstone && Some(row.number as i64) == compacted
                }) =>
            {
                self.language.say("A compaction keeps the tombstones of its own revision").into()
            }
            Some(_) if rows.iter().any(|row| row.is_pending) => {
                self.language.say("Dashed: applied, and waiting for the next batch commit").into()
            }
            Some(_) if database.index == 0 => {
                self.language.say("No write has reached the file yet").into()
            }
            Some(_) => {
                self.language.fill("The file has all changes up to entry {0}", &[&database.index])
            }
        };
        Panel { rows, note }
    }
}
