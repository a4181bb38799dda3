//! The levels: the order in which a learner meets the commands, and the first drills of each.
//!
//! A drill belongs to the levels of its commands, so a teacher's drills need no key for it.

use primitives::texts;

use crate::{Command, Knowledge, Pattern};

/// Each level's title and commands. The ids after a command are its first drills.
const LEVELS: [(&str, &[&str]); 5] = [
    (
        texts("Everyday commands"),
        &[
            "put: put-value repair-set put-spaces v3-from-set repair-quotes version-up put-file",
            "get: get-value range-prefix count-keys range-limit old-value exec-count format-json",
            "del: del-one del-prefix repair-prefix v3-from-rm del-range",
            "v2 set: v2-set v2-from-put v2-ttl v2-two-stores v2-swap",
            "v2 get: v2-get v2-select v2-index",
            "member list: member-id",
            "v2 ls: v2-ls v2-from-get",
            "endpoint health: endpoint-health v3-from-health",
            "v2 rm: v2-rm v2-rm-recursive",
        ],
    ),
    (
        texts("Backup, status and directories"),
        &[
            "snapshot save: snapshot-save kubeadm-snapshot",
            "v2 mk: v2-mk",
            "v2 mkdir: v2-mkdir",
            "v2 cluster-health: v2-from-health",
            "v2 backup: v2-backup",
            "endpoint status: format-table",
            "snapshot status: snapshot-status",
            "snapshot restore: snapshot-restore",
            "etcdutl snapshot restore: kubeadm-restore external-restore",
        ],
    ),
    (
        texts("History and expiry"),
        &[
            "watch: watch-file watch-delete watch-history",
            "lease grant: lease-put",
            "v2 update: v2-update",
            "lease timetolive: lease-ttl",
            "lease revoke: lease-revoke",
            "v2 watch: v2-watch",
            "lease keep-alive: lease-renew",
            "compaction: compact",
        ],
    ),
    (
        texts("Members and maintenance"),
        &[
            "member add: member-add",
            "member remove: member-remove",
            "v2 member list: v2-who-leads",
            "member promote: member-promote",
            "move-leader: move-leader",
            "defrag: defrag-cluster",
            "alarm list: alarm-list",
            "alarm disarm: nospace",
        ],
    ),
    (
        texts("Transactions and users"),
        &[
            "txn: txn-both txn-create txn-swap",
            "lock: lock-run",
            "user add: user-add",
            "role add: role-read",
            "user grant-role: user-role",
            "auth enable: auth-enable",
            "v2 user add: v2-user",
            "v2 role add: v2-role",
        ],
    ),
];
const RARE_TITLE: &str = texts("All other commands");

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Level<'p> {
    pub title: &'static str,
    /// In the order in which they are introduced.
    pub commands: Vec<Command<'p>>,
    /// It has the commands that no other level lists.
    pub is_rare: bool,
}

fn parse(entry: &'static str) -> (Command<'static>, &'static str) {
    let (name, drills) = entry.split_once(": ").unwrap_or_default();
    let in_v2 = name.strip_prefix("v2 ");
    (Command { is_v2: in_v2.is_some(), name: in_v2.unwrap_or(name) }, drills)
}

/// Each listed drill, with its place among those of its command.
pub(crate) fn listed_drills() -> impl Iterator<Item = (usize, &'static str)> {
    let entries = LEVELS.iter().flat_map(|(_, entries)| *entries);
    entries.flat_map(|entry| parse(entry).1.split(' ').enumerate())
}

/// The levels that have drills. Each command of `patterns` is in exactly one.
pub(crate) fn levels_of(patterns: &[Pattern]) -> Vec<Level<'_>> {
    let mut rest = Vec::new();
    for command in patterns.iter().flat_map(Pattern::practised_commands) {
        if !rest.contains(&command) {
            rest.push(command);
        }
    }

    let mut take = |entry: &&'static str| {
        let at = rest.iter().position(|it| *it == parse(entry).0)?;
        Some(rest.remove(at))
    };
    let mut levels = Vec::from(LEVELS.map(|(title, entries)| Level {
        title,
        commands: entries.iter().filter_map(&mut take).collect(),
        is_rare: false,
    }));
    levels.push(Level { title: RARE_TITLE, commands: rest, is_rare: true });
    levels.retain(|level| !level.commands.is_empty());
    levels
}

impl<'p> Knowledge<'p> {
    /// Whether each of the level's commands has been passed without help.
    pub fn has_passed(&self, level: &Level<'p>) -> bool {
        level.commands.iter().all(|command| self.was_passed_unaided(*command))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Api;
    use crate::strength::tests::pattern;
    use crate::tests::built_in_patterns;

    #[test]
    fn each_listed_drill_practises_its_command() {
        let patterns = built_in_patterns();
        for (command, ids) in LEVELS.iter().flat_map(|it| it.1).map(|it| parse(it)) {
            for id in ids.split(' ') {
                let pattern = patterns.iter().find(|it| it.id == id).expect(id);
                assert!(pattern.practised_commands().any(|it| it == command), "{id}");
            }
        }
    }

    #[test]
    fn each_command_is_in_one_level_and_unknown_ones_are_rare() {
        let patterns = [
            pattern("a", Api::Either, &["lease grant", "mkfs", "get"]),
            pattern("b", Api::V2, &["get", "get"]),
            pattern("c", Api::V3, &["put", "mkfs"]),
        ];
        let names =
            |level: Level<'_>| Vec::from_iter(level.commands.iter().map(|it| it.name)).join(",");
        let levels = Vec::from_iter(levels_of(&patterns).into_iter().map(names));
        assert_eq!(levels, ["put,get,get", "lease grant", "mkfs"]);
    }
}
