//! The sessions that a later visit can resume, and which of them make room for new data. Pure.
//!
//! A playground is only ever deleted for newer playgrounds.

use super::storage::Storage;

pub(crate) const KEY_PREFIX: &str = "etcd-lab.session.";

/// The limits for playgrounds and for the sessions of all other activities. Together they leave
/// room for settings, progress and exam attempts.
const PLAYGROUNDS: Limit = Limit { sessions: 8, chars: 2_000_000 };
const OTHERS: Limit = Limit { sessions: 4, chars: 1_500_000 };

struct Limit {
    sessions: usize,
    chars: usize,
}

/// The first line of a stored session.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Summary {
    pub(crate) key: String,
    pub(crate) saved_ms: u64,
    pub(crate) commands: u64,
    /// The query string of its plain link.
    pub(crate) query: String,
    pub(crate) last_command: String,
    chars: usize,
}

impl Summary {
    fn parse(key: &str, value: &str) -> Option<Summary> {
        let mut fields = value.split_once('\n')?.0.splitn(4, '\t');
        Some(Summary {
            key: key.into(),
            saved_ms: fields.next()?.parse().ok()?,
            commands: fields.next()?.parse().ok()?,
            query: fields.next()?.into(),
            last_command: Some(fields.next()?)
                .filter(|it| !is_input(it, value))
                .unwrap_or_default()
                .into(),
            chars: value.len(),
        })
    }

    /// Any other activity's link begins with its own parameter.
    pub(crate) fn is_playground(&self) -> bool {
        self.query.starts_with("seed=") || self.query.starts_with("scene=")
    }
}

/// Whether a session has this line, or one that begins so, without a result. A command has read such a
/// line, and earlier versions stored passwords there.
fn is_input(line: &str, session: &str) -> bool {
    let start = line.trim_end_matches('\u{2026}').replace('\\', "\\\\");
    let mut entries = session.lines().filter_map(|it| it.strip_prefix("$\t"));
    entries.any(|it| it.starts_with(&start) && it.split('\t').nth(1) == Some(""))
}

/// The stored sessions, newest first.
pub(crate) fn summaries(storage: &dyn Storage) -> Vec<Summary> {
    let keys = storage.keys().into_iter().filter(|key| key.starts_with(KEY_PREFIX));
    let mut sorted =
        Vec::from_iter(keys.filter_map(|key| Summary::parse(&key, &storage.read(&key)?)));
    sorted.sort_by_key(|it| it.saved_ms);
    sorted.reverse();
    sorted
}

/// A session's text, without its summary.
pub(crate) fn read(storage: &dyn Storage, key: &str) -> Option<String> {
    Some(storage.read(key)?.split_once('\n')?.1.into())
}

/// Writes a summary line and a session's text, and deletes the oldest sessions of the same kind
/// beyond its limit. `replaces` is the key and the text from which it was resumed.
pub(crate) fn write(
    storage: &dyn Storage,
    key: &str,
    value: &str,
    replaces: Option<(&str, &str)>,
) -> bool {
    // Another tab may have gone on with that session.
    let replaces =
        replaces.filter(|(old, text)| read(storage, old).as_deref() == Some(text)).map(|it| it.0);
    let Some(new) = Summary::parse(key, value) else { return false };
    let limit = if new.is_playground() { PLAYGROUNDS } else { OTHERS };
    if new.chars > limit.chars {
        return false;
    }
    let is_rival = |it: &Summary| {
        it.is_playground() == new.is_playground() && it.key != key && Some(&*it.key) != replaces
    };
    let mut used = Limit { sessions: 1, chars: new.chars };
    for other in summaries(storage).into_iter().filter(is_rival) {
        if used.sessions < limit.sessions && used.chars + other.chars <= limit.chars {
            used = Limit { sessions: used.sessions + 1, chars: used.chars + other.chars };
        } else {
            storage.remove(&other.key);
        }
    }
    let is_written = write_making_room(storage, key, value);
    replaces.filter(|_| is_written).inspect(|old| storage.remove(old));
    is_written
}

/// Writes any value. If the storage is full, the oldest sessions of lessons and drills make room.
pub(crate) fn write_making_room(storage: &dyn Storage, key: &str, value: &str) -> bool {
    if storage.write(key, value) {
        return true;
    }
    let oldest_first = summaries(storage).into_iter().rev();
    oldest_first.filter(|it| !it.is_playground() && it.key != key).any(|old| {
        storage.remove(&old.key);
        storage.write(key, value)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::browser::storage::MemoryStorage;

    /// Stores sessions of this size in order, and returns the indexes of those that remain.
    fn remaining(queries: &[&str], chars: usize) -> String {
        let storage = MemoryStorage::default();
        for (at, query) in queries.iter().enumerate() {
            let value = format!("{at}\t1\t{query}\tls\n{}", "x".repeat(chars));
            assert!(write(&storage, &format!("{KEY_PREFIX}{at}"), &value, None));
        }
        summaries(&storage).iter().rev().map(|it| it.saved_ms.to_string()).collect()
    }

    #[test]
    fn a_resumed_session_replaces_its_old_copy_unless_another_tab_has_changed_that() {
        for (resumed, count) in [("one", 1), ("earlier", 2)] {
            let storage = MemoryStorage::default();
            let [old, new] = [1, 2].map(|at| format!("{KEY_PREFIX}{at}"));
            write(&storage, &old, "1\t1\tseed=1\tls\none", None);
            write(&storage, &new, "2\t1\tseed=1\tls\ntwo", Some((&old, resumed)));
            assert_eq!(summaries(&storage).len(), count, "{resumed}");
        }
    }

    #[test]
    fn the_oldest_sessions_are_deleted_but_no_other_activity_pushes_out_a_playground() {
        assert_eq!(remaining(&["seed=1"; 10], 100), "23456789");
        assert_eq!(remaining(&["seed=1"; 4], PLAYGROUNDS.chars / 2 - 100), "23");
        for query in ["drill=a", "lesson=v1", "incident=quota&seed=1", "exam=cka&seed=1"] {
            let queries = [&["seed=1"][..], &[query; 9]].concat();
            assert_eq!(remaining(&queries, 100), "06789", "{query}");
            assert_eq!(remaining(&queries, 1_000_000), "09", "{query}");
        }
    }
}
