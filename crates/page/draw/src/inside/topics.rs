//! The headline of the Inside view, and the explanation of each of its parts.

use super::space::format_size;
use super::{Part, Report, restart};
use crate::Caption;
use primitives::Language;

/// Something that the user can point at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    Part(Part),
    RaftSnapshot,
    SentSnapshot,
    Backup,
    CurrentKeys,
    History,
    FreePages,
}

impl Caption {
    /// The most useful true sentence about a member. Its recovery is news until its next request.
    pub fn headline(report: &Report, has_just_started: bool, language: &Language) -> Caption {
        let disk = &report.disk;
        let name = &disk.member;
        let Some(memory) = &report.memory else {
            return Caption {
                title: language.fill("{0} is not running, so only its disk is left", &[name]),
                detail: restart::describe_replay(report, language),
            };
        };
        if memory.space.has_space_alarm {
            return Caption {
                title: language.say("The NOSPACE alarm is raised, so the cluster refuses puts").into(),
                detail: language.say("The quota counts the whole file. Compact to turn history into free pages, defragment each member to drop them, then disarm.").into(),
            };
        }
        let values: [&dyn std::fmt::Display; 3] = [name, &memory.applied, &memory.keys.revision];
        let title = if disk.is_paused {
            language.fill("{0} is paused after entry {1}, and handles nothing", &values[..2])
        } else if !memory.has_leader {
            language.fill(
                "{0} has no leader, so it commits nothing after entry {1}",
                &[name, &memory.commit],
            )
        } else if memory.is_leader {
            language.fill("{0}, the leader, has applied entry {1}, and is at revision {2}", &values)
        } else {
            language.fill("{0} has applied entry {1}, and is at revision {2}", &values)
        };
        let detail = match memory.recovery.filter(|_| has_just_started) {
            Some(_) => restart::describe_replay(report, language),
            None => language.say("Run an etcdctl command, then follow it step by step. Point at a heading to learn what that part does.").into(),
        };
        Caption { title, detail }
    }
}

impl Topic {
    pub fn describe(self, report: &Report, language: &Language) -> Caption {
        let say = |[title, detail]: [&'static str; 2]| Caption {
            title: language.say(title).into(),
            detail: language.say(detail).into(),
        };
        let mut caption = say(self.texts());
        let Some(memory) = &report.memory else { return caption };
        let addition = match self {
            Topic::Part(Part::Log) if memory.first_index <= memory.last_index => language.fill(
                "This one has entries {0} to {1}.",
                &[&memory.first_index, &memory.last_index],
            ),
            Topic::RaftSnapshot => {
                language.fill("The next is due at entry {0}.", &[&memory.next_snapshot_index])
            }
            Topic::Backup => {
                language.fill("Now that is about {0}.", &[&format_size(memory.space.size_bytes)])
            }
            _ => return caption,
        };
        caption.detail = format!("{} {addition}", caption.detail);
        caption
    }

    fn texts(self) -> [&'static str; 2] {
        primitives::texts(match self {
            Topic::Part(Part::Request) => [
                "A client sends its request to any member",
                "A write is answered only after it has been committed and applied. A read adds nothing to the log.",
            ],
            Topic::Part(Part::Log) => [
                "The Raft log puts all writes in one order",
                "An entry is committed once a quorum of members has synced it. Then each member applies it.",
            ],
            Topic::Part(Part::Index) => [
                "The key index leads from a key to its revisions",
                "It holds no values. A delete adds a tombstone (✕) and removes nothing. A start rebuilds the index from the database.",
            ],
            Topic::Part(Part::Watchers) => [
                "A watcher gets each revision of its keys, in order",
                "Each row has the next revision that it waits for. One that is behind is served from the history in the database.",
            ],
            Topic::Part(Part::Snapshots) => [
                "In etcd, three different things are called a snapshot",
                "A Raft snapshot lets a member discard old log entries. A leader sends a snapshot to a follower that needs those. `snapshot save` makes your backup.",
            ],
            Topic::Part(Part::Copies) => [
                "An entry is committed once a quorum of voters has it on disk",
                "A green copy is synced, and a dashed one is still being written. The leader counts a copy when that member's reply arrives.",
            ],
            Topic::Part(Part::Wal) => [
                "The write-ahead log (WAL) is why a write survives a power cut",
                "The client gets its OK only after a quorum has synced the entry to this file. A start replays the entries that the database lacks.",
            ],
            Topic::Part(Part::Database) => [
                "The database stores each change under its revision, and overwrites nothing",
                "etcd commits the applied changes to this file in batches, every 100 ms. The lab estimates the sizes.",
            ],
            Topic::RaftSnapshot => [
                "A Raft snapshot lets a member discard old log entries",
                "Each member takes its own. The small `.snap` file marks an entry that the database already has, so it is no backup.",
            ],
            Topic::SentSnapshot => [
                "A leader sends a snapshot to a follower that is too far behind",
                "If it has already discarded the entries that the follower needs, it sends its whole database, which replaces the follower's.",
            ],
            Topic::Backup => [
                "`etcdctl snapshot save` makes a backup",
                "It copies this member's database to the client, with its history and free pages, but without the WAL.",
            ],
            Topic::CurrentKeys => [
                "The current keys are the newest version of each key that exists",
                "The size includes 16 KiB that even an empty database needs. With the history, it is `IN USE` in `endpoint status`.",
            ],
            Topic::History => [
                "Deleting or overwriting a key frees no space",
                "The old value stays as history, for watchers and for reads of old revisions. Only compaction discards it.",
            ],
            Topic::FreePages => [
                "Free pages are unused space inside the file",
                "A page is a block of 4 KiB. New writes reuse free ones, but they count towards `DB SIZE` and the quota until you defragment.",
            ],
        })
    }
}
