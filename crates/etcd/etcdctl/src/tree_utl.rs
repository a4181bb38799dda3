//! etcdutl's commands and flags (`etcdutl/etcdutl`). Names, arguments and defaults follow upstream;
//! the descriptions were written for the lab.

use proto::Profile;

use crate::command_tree::Command;
use crate::commands::CommandId;
use crate::flag_specs::{
    BUMP_REVISION, INITIAL_ADVERTISE, INITIAL_CLUSTER, INITIAL_CLUSTER_TOKEN, MARK_COMPACTED,
    MEMORY_MAP_SIZE, NAME, SKIP_HASH_CHECK, WAL_DIR,
};
use crate::tree::{COMPLETION, command_group, leaf_command};
use cobra::pflag::Kind::{Bool, Duration, Int, Text};
use cobra::pflag::Spec;
use cobra::releases::{Releases, v3_5};

const NO_FLAGS: &[Spec] = &[];

const GLOBAL: &[Spec] = &[
    Spec::new("timeout", Duration, "10s", "how long to wait for the lock on a file; 0 is for ever")
        .since(Profile::V3_7),
    Spec::new(
        "write-out",
        Text,
        "simple",
        "output format: fields, json, protobuf, simple or table",
    )
    .short('w'),
];

const DATA_DIR: Spec =
    Spec::new("data-dir", Text, "", "data directory of a member that is not running").required();

const BACKUP: &[Spec] = &[
    Spec::new("data-dir", Text, "", "data directory to copy").required(),
    Spec::new("wal-dir", Text, "", "where its log is, if not in there"),
    Spec::new("backup-dir", Text, "", "where the copy goes").required(),
    Spec::new("backup-wal-dir", Text, "", "where the copy's log goes, if not into it"),
    Spec::new("with-v3", Bool, "true", "copy the keys of v3 too"),
];

const RESTORE: &[Spec] = &[
    Spec::new("data-dir", Text, "", "where the directory goes").required().until(Profile::V3_5),
    Spec::new("data-dir", Text, "", "where the directory goes").since(Profile::V3_6),
    WAL_DIR,
    INITIAL_CLUSTER,
    INITIAL_CLUSTER_TOKEN,
    INITIAL_ADVERTISE,
    NAME,
    SKIP_HASH_CHECK,
    MEMORY_MAP_SIZE,
    BUMP_REVISION,
    MARK_COMPACTED,
];

const MIGRATE: &[Spec] = &[
    DATA_DIR,
    Spec::new("target-version", Text, "", "release that is to read it, such as 3.6").required(),
    Spec::new("force", Bool, "false", "write the version down even where that is not safe"),
];

const CHECK_V2_STORE: &[Spec] = &[
    DATA_DIR,
    Spec::new("wal-dir", Text, "", "where its log is, if not in there")
        .since(Profile::V3_6)
        .backported(&[v3_5(25)]),
];

const HASH_KV: &[Spec] = &[Spec::new("rev", Int, "0", "hash up to this revision; 0 is the last")];

/// `etcdutl` itself.
pub(crate) static ROOT: Command = Command {
    name: "etcdutl",
    usage: "",
    short: "Works on the files of members that do not run.",
    long: "",
    flags: NO_FLAGS,
    persistent: GLOBAL,
    children: COMMANDS,
    run: CommandId::Group,
    releases: Releases::ALL,
};

const COMMANDS: &[Command] = &[
    leaf_command("backup", "", "[legacy] Copies a data directory", BACKUP, CommandId::Backup)
        .until(Profile::V3_5),
    // Only late patches of 3.5 have it.
    Command {
        releases: Releases::NONE.backported(&[v3_5(18)]),
        ..command_group(
            "check",
            "Checks a data directory",
            NO_FLAGS,
            &[leaf_command(
                "v2store",
                "",
                "Looks for v2 data that keeps 3.6 from starting",
                CHECK_V2_STORE,
                CommandId::CheckV2Store,
            )],
        )
    },
    leaf_command(
        "defrag",
        "",
        "Gives free pages of a database back",
        &[DATA_DIR],
        CommandId::DefragFile,
    ),
    command_group(
        "snapshot",
        "Works on saved databases",
        NO_FLAGS,
        &[
            leaf_command("save", "<filename>", "", NO_FLAGS, CommandId::SnapshotSaveHint)
                .until(Profile::V3_5),
            leaf_command(
                "restore",
                "<filename> --data-dir {output dir} [options]",
                "Makes a data directory from a saved database",
                RESTORE,
                CommandId::SnapshotRestore,
            ),
            leaf_command(
                "status",
                "<filename>",
                "Describes a saved database",
                NO_FLAGS,
                CommandId::SnapshotStatus,
            ),
        ],
    ),
    leaf_command(
        "hashkv",
        "<filename>",
        "Hashes the history in a file",
        HASH_KV,
        CommandId::HashKvFile,
    )
    .since(Profile::V3_6),
    leaf_command("version", "", "Shows the version of etcdutl", NO_FLAGS, CommandId::Version),
    COMPLETION.since(Profile::V3_6),
    leaf_command(
        "migrate",
        "",
        "Makes a data directory fit for another release",
        MIGRATE,
        CommandId::MigrateSchema,
    )
    .since(Profile::V3_6),
    leaf_command("help", "[command]", "Describes a command", NO_FLAGS, CommandId::Help),
];
