//! The steps of a read, and of a watcher that begins.

use timeline::facts::{Answer, ErrorKind, RangeNeeds, Request};

use super::{CATCH_UP_US, Teller};
use crate::inside::{Part, key_text, pair_text};
use primitives::texts;

impl Teller<'_> {
    pub(super) fn tell_read(&mut self) -> Option<()> {
        let call = self.subject.own_call()?;
        let Request::Range { key, is_one_key, revision, is_serializable, needs } = &call.request
        else {
            return None;
        };
        let memory = self.reports.first()?.memory.as_ref()?;
        let wording = texts(if *is_serializable {
            [
                "`{1}` arrives at {0}",
                "A serializable read skips Raft and asks no other member, so it can be out of date.",
            ]
        } else {
            [
                "`{1}` arrives at {0}",
                "A read is linearizable by default: it must see every write that was committed before it.",
            ]
        });
        self.step(0, &[Part::Request], wording, &[&self.subject.label]).time_us =
            call.state.time_us;
        if let Some((_, index)) = call.read_index {
            self.focus.index = index;
            self.step(0, &[Part::Log], texts([
                "The leader confirms with a quorum that entry {1} is the last committed one",
                "{0} reads only once it has applied that entry. The read adds nothing to the log or the WAL.",
            ]), &[&index]);
            self.focus.index = 0;
        }
        let wanted = match &call.answer {
            Some(Answer::Ok { revision: current, .. }) => {
                if *revision > 0 {
                    *revision
                } else {
                    *current
                }
            }
            Some(Answer::Error { kind: ErrorKind::Compacted, .. }) => {
                self.note_answer();
                self.step(0, &[Part::Index], texts([
                    "{0} refuses: revision {1} is compacted",
                    "Compaction has removed the history before revision {2} from the key index and the database.",
                ]), &[revision, &memory.keys.compacted?]);
                return None;
            }
            Some(Answer::Error { text, .. }) => {
                self.note_answer();
                self.step(
                    0,
                    &[Part::Request],
                    texts(["{0} answers with an error", "The error: `{1}`"]),
                    &[text],
                );
                return None;
            }
            _ => return None,
        };
        let name = key_text(key);
        let row = memory.keys.keys.iter().find(|it| it.key == *key);
        let version = row.and_then(|it| it.versions.iter().rfind(|it| it.mod_revision <= wanted));
        let is_missing = matches!(call.answer, Some(Answer::Ok { is_negative: true, .. }));
        match version.filter(|_| *is_one_key) {
            _ if *needs == RangeNeeds::Count => {
                self.step(
                    0,
                    &[Part::Index],
                    texts([
                        "{0} counts the matching keys at revision {1} in its key index",
                        "So there is nothing to read from the database.",
                    ]),
                    &[&wanted],
                );
            }
            _ if *needs == RangeNeeds::Keys && memory.lists_keys_from_index && !is_missing => {
                self.step(
                    0,
                    &[Part::Index],
                    texts([
                        "The key index lists the matching keys at revision {1}",
                        "The client wants no values, so etcd 3.7 reads nothing from the database.",
                    ]),
                    &[&wanted],
                );
            }
            Some(version) if version.is_tombstone() => {
                self.focus.revision = version.mod_revision;
                self.step(
                    0,
                    &[Part::Index],
                    texts([
                        "The key index has a tombstone for `{1}` at revision {2}",
                        "So the key does not exist at revision {3}, and there is no value to read.",
                    ]),
                    &[&name, &version.mod_revision, &wanted],
                );
            }
            Some(version) => {
                self.focus.revision = version.mod_revision;
                self.step(0, &[Part::Index], texts([
                    "The key index leads from `{1}` to revision {2}",
                    "That is the key's last change up to revision {3}, at which the client reads.",
                ]), &[&name, &version.mod_revision, &wanted]);
                self.step(0, &[Part::Database], texts([
                    "Under revision {2}, the database has `{1}`",
                    "The database is ordered by revision, so without the index it could not find a key.",
                ]), &[&pair_text(key, &version.value, version.value_bytes), &version.mod_revision]);
            }
            None if is_missing => {
                _ = self.step(
                    0,
                    &[Part::Index],
                    texts([
                        "The key index has no matching key at revision {1}",
                        "So there is nothing to read from the database.",
                    ]),
                    &[&wanted],
                )
            }
            None => {
                _ = self.step(
                    0,
                    &[Part::Index, Part::Database],
                    texts([
                        "The key index lists the matching keys at revision {1}",
                        "For each, {0} reads the value of its last change from the database.",
                    ]),
                    &[&wanted],
                )
            }
        }
        self.note_answer();
        self.step(
            0,
            &[Part::Request],
            texts([
                "{0} answers the client",
                "The read has changed nothing, in memory or on disk.",
            ]),
            &[],
        );
        Some(())
    }

    pub(super) fn tell_watch(&mut self) -> Option<()> {
        let Request::Watch { revision: start } = self.subject.own_call()?.request else {
            return None;
        };
        let first = self.reports.first()?;
        let memory = first.memory.as_ref()?;
        let current = memory.keys.revision;
        self.focus.request_note = self.language.say("A stream stays open").into();
        if let Some(compacted) = memory.keys.compacted.filter(|it| start > 0 && start < *it) {
            self.note_answer();
            self.step(0, &[Part::Watchers, Part::Index], texts([
                "{0} cancels the watcher: revision {1} is compacted",
                "Compaction has removed the history before revision {2} from the key index and the database.",
            ]), &[&start, &compacted]);
            return None;
        }
        let is_behind = (1..=current).contains(&start);
        let mut last = 0;
        if is_behind {
            self.step(0, &[Part::Request, Part::Watchers], texts([
                "A watcher asks {0} for the changes from revision {1} on",
                "The store is already at revision {2}, so the watcher is behind. etcd calls it unsynced.",
            ]), &[&start, &current]);
            let (later, memory) = self.at(first.disk.time_us + CATCH_UP_US)?;
            let watcher = memory
                .keys
                .watchers
                .iter()
                .find(|it| it.start == start && it.reached >= current)?;
            last = later;
            self.step(later, &[Part::Database, Part::Watchers], texts([
                "The watcher has caught up to revision {2}, from the database",
                "{0} read the history from revision {1} on, and sent the changes of the watched keys. The Raft log is not involved.",
            ]), &[&start, &watcher.reached]);
        }
        memory.keys.watchers.first()?;
        self.step(last, &[Part::Watchers], texts([
            "The watcher waits for new revisions",
            "{0} sends it each change as soon as that is applied. It lives in memory, so after a restart the client has to watch again.",
        ]), &[]);
        Some(())
    }
}
