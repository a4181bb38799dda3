//! The steps of a log entry in one member: appended, synced, committed, applied, answered and stored.

use primitives::{Micros, texts};
use store_report::mvcc::inside::Memory;
use timeline::facts::{Answer, Call, EntryCopy, Request, WriteFact, WriteKind, WriteOrigin};

use super::Teller;
use crate::inside::space::format_size;
use crate::inside::{Part, is_watching, key_text, pair_text};

pub(super) fn moments(call: Option<&Call>, copy: &EntryCopy) -> Vec<Micros> {
    let before = |time_us: Micros| time_us.saturating_sub(1);
    vec![
        before(arrival_us(call, copy)),
        copy.appended_us,
        copy.synced_us,
        before(copy.applied_us),
        copy.applied_us,
        copy.stored_us,
    ]
}

fn arrival_us(call: Option<&Call>, copy: &EntryCopy) -> Micros {
    call.and_then(|it| it.proposal.as_ref()).map_or(copy.appended_us, |it| it.proposed.time_us)
}

impl Teller<'_> {
    pub(super) fn tell_entry(
        &mut self,
        copy: &EntryCopy,
        write: Option<&WriteFact>,
        leader: &str,
    ) -> Option<()> {
        let call = self.subject.own_call();
        let index = copy.index;
        let is_leader = leader == self.name;
        let (appended, memory) = self.at(copy.appended_us)?;
        let before = self.at(arrival_us(call, copy) - 1).map_or(appended, |it| it.0);
        if call.is_some() && is_leader {
            self.step(
                before,
                &[Part::Request],
                texts([
                    "`{1}` arrives at {0}",
                    "Nothing changes yet. Every write must first become an entry of the Raft log.",
                ]),
                &[&self.subject.label],
            );
        } else if call.is_some() {
            let step = self.step(
                before,
                &[Part::Request],
                texts([
                    "`{1}` arrives at {0}, which forwards it to the leader, {2}",
                    "Only the leader adds entries to the Raft log. {0} keeps the client waiting.",
                ]),
                &[&self.subject.label, &leader],
            );
            step.time_us += 1;
        } else if is_leader && write.is_some_and(|it| it.origin == WriteOrigin::Expiry) {
            self.step(before, &[Part::Request], texts([
                "{0} notices that a lease was not renewed in time",
                "Only the leader keeps the time of leases. It deletes no key yet, but proposes to revoke the lease.",
            ]), &[]);
        }
        self.focus.index = index;
        let wording = texts(if memory.is_leader {
            [
                "{0} appends the write to its Raft log as entry {1}",
                "It starts writing the entry to its WAL, and sends it to any followers at the same time. No key has changed.",
            ]
        } else {
            [
                "{0} receives entry {1} from the leader",
                "It appends the entry to its Raft log, and starts writing it to its WAL. No key has changed.",
            ]
        });
        self.step(appended, &[Part::Log], wording, &[&index]);
        let (synced, _) = self
            .at(copy.synced_us)
            .filter(|it| self.reports[it.0].disk.wal.synced_index >= index)?;
        // A sole member syncs, commits and applies in one instant, but the steps show them in turn.
        if copy.synced_us == copy.applied_us {
            self.focus.earlier_memory = self.at(copy.applied_us - 1).map(|it| it.1.clone().into());
        }
        let took = crate::wording::format_duration(copy.synced_us - copy.appended_us);
        self.step(synced, &[Part::Wal], texts([
            "{0} has synced entry {1} to its write-ahead log",
            "That took {2}. From now on this copy survives a power cut, so it counts towards the quorum.",
        ]), &[&index, &took]);
        if copy.applied_us == 0 {
            self.step(synced, &[Part::Log], texts([
"{0} waits for the commit of entry {1}",
"Until a quorum has synced it, no key changes and no client gets an OK. So far, {0} has not applied it.",
]), &[&index]);
            return None;
        }
        let (committed, old) = self.at(copy.applied_us - 1)?;
        let (applied, new) = self.at(copy.applied_us)?;
        self.focus.is_committed = true;
        let committed = if copy.synced_us == copy.applied_us { synced } else { committed };

        let wording = texts(if new.is_leader {
            [
                "Entry {1} is committed",
                "A quorum of members has it on disk, so every future leader will have it too.",
            ]
        } else {
            [
                "{0} knows that entry {1} is committed",
                "The leader has reported that a quorum of members has it on disk. Only now may {0} apply it.",
            ]
        });
        self.step(committed, &[Part::Log, Part::Copies], wording, &[&index]).time_us =
            copy.applied_us;
        self.focus.earlier_memory = None;
        let is_v2 = write
            .is_some_and(|it| matches!(it.write.kind, WriteKind::V2 { .. } | WriteKind::OtherV2));
        if is_v2 {
            self.step(applied, &[Part::Log], texts([
                "{0} applies entry {1} to its v2 store",
                "v2 keys are in a separate store in memory, without revisions. The key index and the database hold only v3 keys.",
            ]), &[&index]);
        } else {
            self.tell_effect(applied, write, old, new);
        }
        if let Some(WriteFact { write, .. }) = write {
            let is_told = |watcher: &&store_report::mvcc::Watcher| {
                let is_current = watcher.start <= write.revision
                    && watcher.reached >= write.revision
                    && !watcher.is_cancelled;
                is_current && write.changes.iter().any(|it| is_watching(watcher, &it.key))
            };
            if new.keys.watchers.iter().any(|it| is_told(&it)) {
                self.step(
                    applied,
                    &[Part::Watchers],
                    texts([
                        "{0} sends revision {1} to the watchers of these keys",
                        "Watchers see only applied changes, in the order of their revisions.",
                    ]),
                    &[&write.revision],
                );
            }
        }
        self.tell_answer_and_batch(copy, applied, is_v2);
        Some(())
    }

    /// Most writes are answered before the batch commit, and some after it.
    fn tell_answer_and_batch(&mut self, copy: &EntryCopy, applied: usize, is_v2: bool) {
        let stored = self.at(copy.stored_us).map(|it| it.0);
        let stored =
            stored.filter(|at| !is_v2 && self.reports[*at].disk.database.index >= copy.index);
        let is_forced = stored == Some(applied);
        if is_forced {
            self.step(applied, &[Part::Database], texts([
                "{0} commits its batch to the database file at once",
                "Most writes wait for the next batch commit, but some, such as a compaction, force one.",
            ]), &[]);
        }

        let answer = self.subject.own_call().and_then(|it| it.answer.as_ref());
        if matches!(answer, Some(Answer::Ok { .. } | Answer::Http { .. })) {
            self.note_answer();
            let wording = texts(if is_forced {
                ["{0} answers the client", "Both the WAL and the database file have the change."]
            } else {
                [
                    "{0} answers the client",
                    "It does not wait for the database file. The WAL is what makes the write durable.",
                ]
            });
            self.step(applied, &[Part::Request], wording, &[]);
        }

        if let Some(stored) = stored.filter(|_| !is_forced) {
            let delay = crate::wording::format_duration(copy.stored_us - copy.applied_us);
            self.step(stored, &[Part::Database], texts([
                "{2} later, {0} commits its batch to the database file",
                "etcd does that every 100 ms. After a crash before this point, {0} would replay entry {1} from its WAL.",
            ]), &[&copy.index, &delay]);
        }
    }

    pub(super) fn tell_defragmentation(&mut self) -> Option<()> {
        let size_bytes = |at: usize| Some(self.reports.get(at)?.memory.as_ref()?.space.size_bytes);
        let size = format_size(size_bytes(1)?);
        self.focus.earlier_size_bytes = size_bytes(0)?;
        self.note_answer();
        self.step(1, &[Part::Database], texts([
"{0} has rewritten its database without free pages",
"The file now has {1}. Nothing went through the Raft log, so each member must do this for itself.",
]), &[&size]);
        Some(())
    }

    /// The step in which the entry is applied. `old` and `new` are the memory before and after.
    fn tell_effect(
        &mut self,
        report: usize,
        write: Option<&WriteFact>,
        old: &Memory,
        new: &Memory,
    ) {
        const STORE: &[Part] = &[Part::Index, Part::Database];
        let index = self.focus.index;
        let call = self.subject.run.as_ref().and_then(|it| it.calls.front());
        let write = write.map(|it| &it.write);
        if let Some(WriteKind::Compaction { revision }) = write.map(|it| &it.kind) {
            let freed = match old.space.in_use_bytes.saturating_sub(new.space.in_use_bytes) {
                0 => self.language.say("less than a page").into(),
                bytes => format_size(bytes),
            };
            self.step(report, STORE, texts([
                "{0} applies entry {1}: the history before revision {2} is gone",
                "That frees {3} inside the file, which does not shrink until you defragment it.",
            ]), &[&index, revision, &freed]);
            return;
        }
        let Some((write, first)) = write.and_then(|it| Some((it, it.changes.first()?))) else {
            let wording = texts(if old.keys.revision == new.keys.revision {
                [
                    "{0} applies entry {1}, which changes no key",
                    "The revision stays at {2}. That is why log indexes and revisions differ.",
                ]
            } else {
                [
                    "{0} applies entry {1}, together with others",
                    "Afterwards the store is at revision {2}.",
                ]
            });
            self.step(report, STORE, wording, &[&index, &new.keys.revision]);
            return;
        };
        self.focus.revision = write.revision;
        let changed = if first.version == 0 {
            key_text(&first.key)
        } else {
            pair_text(&first.key, &first.value, first.value_bytes.into())
        };
        let wording = texts(match (&write.kind, call.map(|it| (&it.request, &it.answer))) {
            (WriteKind::LeaseRevoke { .. }, _) => [
                "{0} applies entry {1}: the lease's keys are deleted at revision {2}",
                "Each key gets a tombstone. Every member does this at the same revision, whatever its own clock says.",
            ],
            (_, Some((Request::Txn { .. }, Some(Answer::Ok { is_negative: true, .. })))) => [
                "{0} applies entry {1}: the transaction's failure branch becomes revision {2}",
                "A comparison failed. Each member evaluates it only now, so no other write can come in between.",
            ],
            (_, Some((Request::Txn { .. }, _))) => [
                "{0} applies entry {1}: the whole transaction becomes revision {2}",
                "Each member evaluates the comparisons only now. All changes share one revision, so no reader sees half of them.",
            ],
            _ if write.changes.len() > 1 => [
                "{0} applies entry {1}: each key gets a tombstone at revision {2}",
                "A delete frees no space, but adds a record. The old values stay readable until you compact.",
            ],
            _ if first.version == 0 => [
                "{0} applies entry {1}: `{3}` gets a tombstone at revision {2}",
                "A delete frees no space, but adds a record. The old values stay readable until you compact.",
            ],
            _ if first.version > 1 => [
                "{0} applies entry {1}: `{3}` is revision {2}",
                "etcd overwrites nothing. The previous value stays readable until you compact.",
            ],
            _ => [
                "{0} applies entry {1}: `{3}` is revision {2}",
                "The database stores the pair under its revision, and the key index remembers that revision.",
            ],
        });
        self.step(report, STORE, wording, &[&index, &write.revision, &changed]);
    }
}
