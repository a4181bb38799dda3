//! The text of the revisions: names, the headline, leases, and the details of a version.

use store_report::mvcc::{KEYS_MAX, Lease, Report, Version, Watcher};

use super::NAME_CLASS;
use crate::byte_text::{display_bytes, display_key, truncate_line};
use crate::measure::Style;
use crate::wording;
use primitives::{Language, plural, texts};

/// The end of etcd's `ErrCompacted`.
const COMPACTED_ERROR: &str = "required revision has been compacted";

/// The bytes of a typed prefix. `\xff` stands for one byte, as in the names of binary keys.
pub fn parse_prefix(typed: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut rest = typed.as_bytes();
    let digit = |byte: &u8| char::from(*byte).to_digit(16);
    while let [first, tail @ ..] = rest {
        let escape = match rest {
            [b'\\', b'x', high, low, tail @ ..] => {
                digit(high).zip(digit(low)).map(|(high, low)| ((high * 16 + low) as u8, tail))
            }
            _ => None,
        };
        let (byte, tail) = escape.unwrap_or((*first, tail));
        bytes.push(byte);
        rest = tail;
    }
    bytes
}

/// The keys' names. If one is wider than `width`, all lose the directories that they share.
pub(super) fn key_names(report: &Report, width: f64) -> Vec<String> {
    let names: Vec<String> = report.keys.iter().map(|key| display_key(&key.key)).collect();
    let (Some(first), true) =
        (names.first(), names.iter().any(|name| Style::for_class(NAME_CLASS).width(name) > width))
    else {
        return names;
    };
    let is_shared = |at: &usize| names.iter().all(|name| name.starts_with(&first[..=*at]));
    match first.rmatch_indices('/').map(|(at, _)| at).find(is_shared) {
        Some(at @ 2..) => names.iter().map(|name| format!("\u{2026}{}", &name[at..])).collect(),
        _ => names,
    }
}

/// Removes the middle of a name that is too wide. Keys mostly differ at their ends.
pub(super) fn elide_middle(name: &str, width: f64) -> String {
    let style = Style::for_class(NAME_CLASS);
    if style.width(name) <= width + 0.01 {
        return name.into();
    }
    let chars: Vec<char> = name.chars().collect();
    let keeping = |kept: usize| -> String {
        let start = &chars[..kept / 3];
        let end = &chars[chars.len() - (kept - kept / 3)..];
        start.iter().chain(&['\u{2026}']).chain(end).collect()
    };
    let chars_max = chars.len().min((width / style.width("0")) as usize);
    (0..chars_max).rev().map(keeping).find(|text| style.width(text) <= width).unwrap_or_default()
}

/// A watched range: `key`, `prefix*` or `[from, to)`.
pub fn range_text(watcher: &Watcher, language: &Language) -> String {
    let key = display_key(&watcher.key);
    match (&watcher.key[..], &watcher.range_end[..]) {
        (_, []) => key,
        ([0], [0]) => language.fill("all keys", &[]),
        _ if watcher.is_prefix => format!("{key}*"),
        (_, [0]) => format!("[{key}, \u{2026})"),
        (_, end) => format!("[{key}, {})", display_key(end)),
    }
}

/// Whether a client's last call is one that only the Keys view shows.
pub fn is_pointed_at(frame: &world_view::Frame) -> bool {
    let mut calls = frame.hosts.iter().flat_map(|it| &it.last_call);
    calls.any(|it| {
        ["Watch", "Compact", "Txn"].contains(&&*it.method)
            || it.method.starts_with("Lease")
            || it.reason.ends_with(COMPACTED_ERROR)
    })
}

/// The restart of leases, or else the state of the store.
pub fn headline(report: &Report, language: &Language) -> String {
    match report.leases.iter().filter(|it| it.is_restarted).count() as u64 {
        0 => store_summary(report, language),
        count => language.fill(
            plural(
                count,
                "The new leader, {0}, has restarted the lease",
                "The new leader, {0}, has restarted the leases",
            ),
            &[&report.member],
        ),
    }
}

fn store_summary(report: &Report, language: &Language) -> String {
    let count = |n: u64, one, other| language.fill(plural(n, one, other), &[&n]);
    let keys =
        language.fill(plural(report.live_count, "{0} key", "{0} keys"), &[&report.live_count]);
    let mut parts = vec![language.fill("{0} at revision {1}", &[&keys, &report.revision])];
    parts.extend(report.compacted.map(|rev| language.fill("compacted at {0}", &[&rev])));
    let active = report.watcher_count
        - report.watchers.iter().filter(|watcher| watcher.is_cancelled).count() as u64;
    if active > 0 {
        parts.push(count(active, texts("{0} watcher"), texts("{0} watchers")));
    }
    if report.lease_count > 0 {
        parts.push(count(report.lease_count, texts("{0} lease"), texts("{0} leases")));
    }
    parts.join(" \u{b7} ")
}

/// Sentences below the diagram, about what it leaves out and what compaction did.
pub fn footnotes(report: &Report, language: &Language) -> Vec<String> {
    let mut notes = Vec::new();
    let rows = report.keys.len() as u64;
    if report.key_count == 0 {
        notes.push(match (&report.prefix[..], report.compacted) {
            ([], None) => {
                language.fill("No key has been written yet. Try: etcdctl put name Alice", &[])
            }
            ([], Some(_)) => language.fill("The store holds no keys.", &[]),
            (prefix, _) => language.fill("No stored key starts with {0}", &[&display_key(prefix)]),
        });
    } else if report.changed_count > rows {
        notes.push(language.fill(
            "Showing {0} of the {1} keys that changed in these revisions. Type a longer prefix to see others.",
            &[&rows, &report.changed_count],
        ));
    } else if report.key_count > KEYS_MAX as u64 {
        notes.push(language.fill(
            "Showing only keys that changed in these revisions: {0} of {1}. Type a prefix to see others.",
            &[&rows, &report.key_count],
        ));
    }
    let first = report.revisions.first().map(|first| first.number);
    if let Some(rev) = report.compacted.filter(|rev| first <= Some(*rev)) {
        notes.push(language.fill(
            "Compaction kept the version that each key had at revision {0}. It removed older versions and keys deleted before then.",
            &[&rev],
        ));
    }
    let watchers = report.watcher_count - report.watchers.len() as u64;
    if watchers > 0 {
        notes.push(language.fill("Watchers not shown: {0}.", &[&watchers]));
    }
    let leases = report.lease_count - report.leases.len() as u64;
    if leases > 0 {
        notes.push(language.fill("Leases not shown: {0}.", &[&leases]));
    }
    notes
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaseText {
    /// As etcdctl prints it.
    pub id: String,
    pub time: String,
    /// Empty if it has none.
    pub keys: String,
}

pub fn lease_text(lease: &Lease, language: &Language) -> LeaseText {
    let time = match lease.left_s {
        Some(left_s) => language.fill("{0} of {1} s left", &[&left_s, &lease.ttl_s]),
        None => language.fill("TTL {0} s; no leader is counting", &[&lease.ttl_s]),
    };
    let names: Vec<String> =
        lease.keys.iter().map(|key| truncate_line(&display_key(key), 60, false)).collect();
    let keys = match lease.key_count - names.len() as u64 {
        0 => names.join(", "),
        more => format!("{}, +{more}", names.join(", ")),
    };
    LeaseText { id: format!("{:016x}", lease.id), time, keys }
}

/// The text about a selected version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VersionDetails {
    pub key: String,
    /// Names and values.
    pub facts: Vec<(String, String)>,
    /// `None` for a tombstone.
    pub value: Option<String>,
    pub notes: Vec<String>,
}

pub fn describe_version(
    key: &[u8],
    version: &Version,
    report: &Report,
    language: &Language,
) -> VersionDetails {
    let rev = version.mod_revision;
    let mut details =
        VersionDetails { key: display_key(key), facts: Vec::new(), value: None, notes: Vec::new() };
    if key.contains(&0) {
        details.notes.push(language.fill(
            "A command line cannot hold the key's zero byte, so the command reads by prefix.",
            &[],
        ));
    }
    if version.is_tombstone() {
        details.notes.push(language.fill(
            "Tombstone: revision {0} deleted the key, so a read at that revision finds nothing.",
            &[&rev],
        ));
        return details;
    }
    let mut facts = texts([
        ("version", version.version.to_string()),
        ("create revision", version.create_revision.to_string()),
        ("mod revision", rev.to_string()),
    ])
    .to_vec();
    if version.lease != 0 {
        facts.push((texts("lease"), format!("{:016x}", version.lease)));
    }
    facts.push((texts("size"), wording::format_bytes(version.value_bytes)));
    details.facts = facts.into_iter().map(|(name, it)| (language.say(name).into(), it)).collect();
    let (value, _) = display_bytes(&version.value, version.is_truncated());
    details.value = Some(if version.is_truncated() { value + "\u{2026}" } else { value });
    if let Some(compacted) = report.compacted.filter(|compacted| rev < *compacted) {
        details.notes.push(language.fill(
            "Compaction kept this version. Revision {0} is compacted, so read it at revision {1}.",
            &[&rev, &compacted],
        ));
    }
    details
}

/// The command that reads a version. `flags` are etcdctl's connection flags, each after a space.
pub fn get_command(key: &[u8], version: &Version, report: &Report, flags: &str) -> String {
    let rev = version.mod_revision.max(report.compacted.unwrap_or(0));
    let (key, prefix) = match key.iter().position(|byte| *byte == 0) {
        Some(zero) => (&key[..zero], " --prefix"),
        None => (key, ""),
    };
    let separator = if key.starts_with(b"-") { " --" } else { "" };
    format!("etcdctl{flags} get --rev={rev}{prefix}{separator} {}", shell_quote(key))
}

/// A key as one word for bash.
fn shell_quote(key: &[u8]) -> String {
    let text = display_key(key);
    if text.as_bytes() == key {
        host_query::command_line::quote(&text)
    } else {
        format!("$'{}'", text.replace('\'', r"\'"))
    }
}
