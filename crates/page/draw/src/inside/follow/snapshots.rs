//! The steps of the three things that are called a snapshot.

use store_report::mvcc::inside::Memory;

use super::Teller;
use crate::inside::space::format_size;
use crate::inside::{Part, file_name};
use primitives::texts;

impl<'a> Teller<'a> {
    /// The memory before and after a snapshot, and the snapshot's index.
    fn around_snapshot(&self) -> Option<(&'a Memory, &'a Memory, u64)> {
        let [before, after] = self.reports else { return None };
        let index = Some(after.disk.wal.snapshot_index)
            .filter(|it| *it > before.disk.wal.snapshot_index)?;
        Some((before.memory.as_ref()?, after.memory.as_ref()?, index))
    }

    pub(super) fn tell_raft_snapshot(&mut self) -> Option<()> {
        let (old, new, index) = self.around_snapshot()?;
        self.step(0, &[Part::Log], texts([
            "The Raft log of {0} has grown to {1} entries",
            "It cannot keep them all for ever. After `--snapshot-count` entries, a member takes a Raft snapshot.",
        ]), &[&(old.last_index + 1 - old.first_index)]);
        self.step(1, &[Part::Database, Part::Snapshots], texts([
            "{0} writes its database, and takes a Raft snapshot at entry {1}",
            "The `.snap` file has no v3 keys. It marks the entry up to which a start needs no log, because the database has the result.",
        ]), &[&index]);
        if new.first_index > old.first_index {
            self.step(1, &[Part::Log], texts([
                "{0} discards the entries before {1} from its Raft log",
                "It keeps the newest for slow followers, and the keys' history stays. Unlike the lab, etcd 3.6 and later also do this between snapshots.",
            ]), &[&new.first_index]);
        }
        self.tell_purge()
    }

    fn tell_purge(&mut self) -> Option<()> {
        let [before, after] = self.reports else { return None };
        let is_gone = |path: &&str| {
            path.ends_with(".wal") && after.disk.files.iter().all(|it| it.path != *path)
        };
        let mut paths = before.disk.files.iter().map(|it| it.path.as_str());
        match paths.rfind(is_gone) {
            Some(path) => self.step(1, &[Part::Wal], texts([
                "{0} removes its WAL files up to `{1}`",
                "All their entries are before the snapshot. etcd does this in the background, within 30 seconds.",
            ]), &[&file_name(path)]),
            None => self.step(1, &[Part::Wal], texts([
                "{0} has no WAL file to remove yet",
                "A file holds 64 MB. It is removed once a snapshot covers it and there are more than `--max-wals` files, by default five.",
            ]), &[]),
        };
        Some(())
    }

    pub(super) fn tell_received_snapshot(&mut self) -> Option<()> {
        let (old, new, index) = self.around_snapshot()?;
        self.step(0, &[Part::Log], texts([
            "The log of {0} ends at entry {1}, far behind the leader's",
            "After a Raft snapshot of its own, the leader has discarded the entries that {0} needs next.",
        ]), &[&old.last_index]);
        self.step(1, &[Part::Snapshots, Part::Database], texts([
            "The leader sends its whole database, as of entry {1}",
            "{0} stores these {2} in place of its own database, and continues its log from that entry.",
        ]), &[&index, &format_size(new.space.size_bytes)]);
        self.step(
            1,
            &[Part::Index],
            texts([
                "{0} rebuilds its key index, and jumps from revision {1} to {2}",
                "It never sees the entries in between, only their result.",
            ]),
            &[&old.keys.revision, &new.keys.revision],
        );
        Some(())
    }

    pub(super) fn tell_backup(&mut self) -> Option<()> {
        let memory = self.reports.first()?.memory.as_ref()?;
        self.step(0, &[Part::Request], texts([
            "`{1}` arrives at {0}",
            "It asks this one member, and not a quorum. A member that is behind makes an old backup.",
        ]), &[&self.subject.label]);
        self.note_answer();
        self.step(0, &[Part::Database], texts([
            "{0} sends the client its database at revision {1}, about {2}",
            "That includes the history and the free pages. The WAL and the `.snap` files are not copied, and no Raft snapshot is taken.",
        ]), &[&memory.keys.revision, &format_size(memory.space.size_bytes)]);
        Some(())
    }
}
