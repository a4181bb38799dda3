//! etcdctl's commands. Names and arguments follow upstream; the descriptions
//! were written for the lab. Commands are in registration order, which is visible in suggestions.

use proto::Profile;

use crate::command_tree::Command;
use crate::commands::CommandId;
use crate::flag_specs::*;
use cobra::pflag::Spec;
use cobra::releases::Releases;

const NO_FLAGS: &[Spec] = &[];

/// A command without subcommands.
pub(crate) const fn leaf_command(
    name: &'static str,
    usage: &'static str,
    short: &'static str,
    flags: &'static [Spec],
    run: CommandId,
) -> Command {
    Command {
        name,
        usage,
        short,
        long: "",
        flags,
        persistent: NO_FLAGS,
        children: &[],
        run,
        releases: Releases::ALL,
    }
}

/// A command that the lab does not have yet.
pub(crate) const fn unsupported_command(name: &'static str, short: &'static str) -> Command {
    leaf_command(name, "", short, NO_FLAGS, CommandId::Unsupported)
}

/// A command that only holds others.
pub(crate) const fn command_group(
    name: &'static str,
    short: &'static str,
    persistent: &'static [Spec],
    children: &'static [Command],
) -> Command {
    let run = CommandId::Group;
    let usage = "<subcommand>";
    Command {
        name,
        usage,
        short,
        long: "",
        flags: NO_FLAGS,
        persistent,
        children,
        run,
        releases: Releases::ALL,
    }
}

impl Command {
    /// Sets the text after the name on the usage line.
    const fn with_usage(mut self, usage: &'static str) -> Self {
        self.usage = usage;
        self
    }

    pub(crate) const fn since(mut self, first: Profile) -> Self {
        self.releases = self.releases.since(first);
        self
    }

    pub(crate) const fn until(mut self, last: Profile) -> Self {
        self.releases = self.releases.until(last);
        self
    }
}

/// `etcdctl` itself.
pub(crate) static ROOT: Command = Command {
    name: "etcdctl",
    usage: "",
    short: "A simple command line client for etcd3.",
    long: "",
    flags: NO_FLAGS,
    persistent: GLOBAL,
    children: COMMANDS,
    run: CommandId::Group,
    releases: Releases::ALL,
};

/// The commands allowed on a line of `txn`.
pub(crate) static TXN_OPERATIONS: Command = Command {
    name: "",
    usage: "",
    short: "",
    long: "",
    flags: NO_FLAGS,
    persistent: NO_FLAGS,
    children: &[GET_COMMAND, PUT_COMMAND, DEL_COMMAND],
    run: CommandId::Group,
    releases: Releases::ALL,
};

const GET_COMMAND: Command = leaf_command(
    "get",
    "[options] <key> [range_end]",
    "Reads a key or a range of keys",
    GET,
    CommandId::Get,
);
const PUT_COMMAND: Command = Command {
    name: "put",
    usage: "[options] <key> <value> (<value> can also be given from stdin)",
    short: "Puts the given key into the store",
    long: PUT_LONG,
    flags: PUT,
    persistent: NO_FLAGS,
    children: &[],
    run: CommandId::Put,
    releases: Releases::ALL,
};
const DEL_COMMAND: Command = leaf_command(
    "del",
    "[options] <key> [range_end]",
    "Deletes a key or a range of keys",
    DEL,
    CommandId::Del,
);

const COMMANDS: &[Command] = &[
    GET_COMMAND,
    PUT_COMMAND,
    DEL_COMMAND,
    Command {
        name: "txn",
        usage: "[options]",
        short: "Runs compares and requests as one transaction",
        long: TXN_LONG,
        flags: TXN,
        persistent: NO_FLAGS,
        children: &[],
        run: CommandId::Txn,
        releases: Releases::ALL,
    },
    leaf_command(
        "compaction",
        "[options] <revision>",
        "Drops the history before a revision",
        COMPACTION,
        CommandId::Compaction,
    ),
    command_group(
        "alarm",
        "Alarm related commands",
        NO_FLAGS,
        &[
            leaf_command("disarm", "", "Clears all alarms", NO_FLAGS, CommandId::AlarmDisarm),
            leaf_command(
                "list",
                "",
                "Shows the alarms that are raised",
                NO_FLAGS,
                CommandId::AlarmList,
            ),
        ],
    ),
    leaf_command(
        "defrag",
        "",
        "Gives free pages of a member's database back",
        DEFRAG,
        CommandId::Defrag,
    ),
    command_group(
        "endpoint",
        "Endpoint related commands",
        CLUSTER,
        &[
            leaf_command(
                "health",
                "",
                "Tells whether endpoints can commit",
                NO_FLAGS,
                CommandId::EndpointHealth,
            ),
            Command {
                name: "status",
                usage: "",
                short: "Shows the state of the members behind endpoints",
                long: STATUS_LONG,
                flags: NO_FLAGS,
                persistent: NO_FLAGS,
                children: &[],
                run: CommandId::EndpointStatus,
                releases: Releases::ALL,
            },
            leaf_command(
                "hashkv",
                "",
                "Shows each endpoint's hash of its history",
                HASH_KV,
                CommandId::EndpointHashKv,
            ),
        ],
    ),
    leaf_command(
        "move-leader",
        "<transferee-member-id>",
        "Hands the leadership to another member",
        NO_FLAGS,
        CommandId::MoveLeader,
    ),
    leaf_command(
        "watch",
        "[options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]",
        "Follows the changes of keys",
        WATCH,
        CommandId::Watch,
    ),
    leaf_command("version", "", "Shows the version of etcdctl", NO_FLAGS, CommandId::Version),
    command_group(
        "lease",
        "Lease related commands",
        NO_FLAGS,
        &[
            leaf_command("grant", "<ttl>", "Makes a lease", NO_FLAGS, CommandId::LeaseGrant),
            leaf_command(
                "revoke",
                "<leaseID>",
                "Ends a lease and deletes its keys",
                NO_FLAGS,
                CommandId::LeaseRevoke,
            ),
            leaf_command(
                "timetolive",
                "<leaseID> [options]",
                "Shows what is left of a lease",
                TIME_TO_LIVE,
                CommandId::LeaseTimeToLive,
            ),
            leaf_command(
                "list",
                "",
                "Lists the leases that are alive",
                NO_FLAGS,
                CommandId::LeaseList,
            ),
            leaf_command(
                "keep-alive",
                "[options] <leaseID>",
                "Renews a lease again and again",
                KEEP_ALIVE,
                CommandId::LeaseKeepAlive,
            ),
        ],
    ),
    command_group(
        "member",
        "Membership related commands",
        NO_FLAGS,
        &[
            leaf_command(
                "add",
                "<memberName> [options]",
                "Adds a member",
                MEMBER_ADD,
                CommandId::MemberAdd,
            ),
            leaf_command(
                "remove",
                "<memberID>",
                "Removes a member",
                NO_FLAGS,
                CommandId::MemberRemove,
            ),
            leaf_command(
                "update",
                "<memberID> [options]",
                "Changes the peer URLs of a member",
                MEMBER_UPDATE,
                CommandId::MemberUpdate,
            ),
            leaf_command("list", "", "Lists the members", MEMBER_LIST, CommandId::MemberList),
            leaf_command(
                "promote",
                "<memberID>",
                "Makes a learner a voting member",
                NO_FLAGS,
                CommandId::MemberPromote,
            )
            .since(Profile::V3_4),
        ],
    ),
    command_group(
        "snapshot",
        "Manages etcd node snapshots",
        NO_FLAGS,
        &[
            leaf_command(
                "save",
                "<filename>",
                "Saves a member's database to a file",
                NO_FLAGS,
                CommandId::SnapshotSave,
            ),
            leaf_command(
                "status",
                "<filename>",
                "Describes a saved database",
                NO_FLAGS,
                CommandId::SnapshotStatus,
            )
            .until(Profile::V3_5),
            leaf_command(
                "restore",
                "<filename> [options]",
                "Makes a data directory from a saved database",
                RESTORE,
                CommandId::SnapshotRestore,
            )
            .until(Profile::V3_5),
        ],
    ),
    leaf_command(
        "make-mirror",
        "[options] <destination>",
        "Copies keys to another cluster and keeps on copying",
        MAKE_MIRROR,
        CommandId::MakeMirror,
    ),
    leaf_command("migrate", "", "Brings keys from the v2 store over", MIGRATE, CommandId::Migrate)
        .until(Profile::V3_4),
    leaf_command(
        "lock",
        "<lockname> [exec-command arg1 arg2 ...]",
        "Holds a named lock",
        LOCK,
        CommandId::Lock,
    ),
    leaf_command(
        "elect",
        "<election-name> [proposal]",
        "Stands for a named election or watches one",
        ELECT,
        CommandId::Elect,
    ),
    command_group(
        "auth",
        "Enable or disable authentication",
        NO_FLAGS,
        &[
            leaf_command("enable", "", "Turns authentication on", NO_FLAGS, CommandId::AuthEnable),
            leaf_command(
                "disable",
                "",
                "Turns authentication off",
                NO_FLAGS,
                CommandId::AuthDisable,
            ),
            leaf_command(
                "status",
                "",
                "Tells whether authentication is on",
                NO_FLAGS,
                CommandId::AuthStatus,
            )
            .since(Profile::V3_5),
        ],
    )
    .with_usage("<enable or disable>"),
    command_group(
        "user",
        "User related commands",
        NO_FLAGS,
        &[
            leaf_command(
                "add",
                "<user name or user:password> [options]",
                "Makes a user",
                USER_ADD,
                CommandId::UserAdd,
            ),
            leaf_command(
                "delete",
                "<user name>",
                "Deletes a user",
                NO_FLAGS,
                CommandId::UserDelete,
            ),
            leaf_command(
                "get",
                "<user name> [options]",
                "Describes a user",
                USER_GET,
                CommandId::UserGet,
            ),
            leaf_command("list", "", "Lists the users", NO_FLAGS, CommandId::UserList),
            leaf_command(
                "passwd",
                "<user name> [options]",
                "Changes a user's password",
                PASSWORD,
                CommandId::UserPassword,
            ),
            leaf_command(
                "grant-role",
                "<user name> <role name>",
                "Gives a user a role",
                NO_FLAGS,
                CommandId::UserGrant,
            ),
            leaf_command(
                "revoke-role",
                "<user name> <role name>",
                "Takes a role from a user",
                NO_FLAGS,
                CommandId::UserRevoke,
            ),
        ],
    ),
    command_group(
        "role",
        "Role related commands",
        NO_FLAGS,
        &[
            leaf_command("add", "<role name>", "Makes a role", NO_FLAGS, CommandId::RoleAdd),
            leaf_command(
                "delete",
                "<role name>",
                "Deletes a role",
                NO_FLAGS,
                CommandId::RoleDelete,
            ),
            leaf_command("get", "<role name>", "Describes a role", NO_FLAGS, CommandId::RoleGet),
            leaf_command("list", "", "Lists the roles", NO_FLAGS, CommandId::RoleList),
            leaf_command(
                "grant-permission",
                "[options] <role name> <permission type> <key> [endkey]",
                "Lets a role read or write keys",
                RANGE,
                CommandId::RoleGrant,
            ),
            leaf_command(
                "revoke-permission",
                "<role name> <key> [endkey]",
                "Takes keys from a role",
                RANGE,
                CommandId::RoleRevoke,
            ),
        ],
    ),
    command_group(
        "check",
        "commands for checking properties of the etcd cluster",
        NO_FLAGS,
        &[
            leaf_command(
                "perf",
                "[options]",
                "Measures how fast the cluster writes",
                CHECK_PERF,
                CommandId::CheckPerf,
            ),
            leaf_command(
                "datascale",
                "[options]",
                "Measures the memory that keys take",
                CHECK_DATASCALE,
                CommandId::CheckDatascale,
            )
            .since(Profile::V3_4),
        ],
    ),
    COMPLETION.since(Profile::V3_6),
    command_group(
        "downgrade",
        "Downgrade related commands",
        NO_FLAGS,
        &[
            leaf_command(
                "validate",
                "<TARGET_VERSION>",
                "Tells whether the cluster could go back to a release",
                NO_FLAGS,
                CommandId::DowngradeValidate,
            ),
            leaf_command(
                "enable",
                "<TARGET_VERSION>",
                "Lets the members go back to a release",
                NO_FLAGS,
                CommandId::DowngradeEnable,
            ),
            leaf_command(
                "cancel",
                "",
                "Ends a downgrade that is under way",
                NO_FLAGS,
                CommandId::DowngradeCancel,
            ),
        ],
    )
    .since(Profile::V3_6),
    leaf_command(
        "options",
        "",
        "Shows the flags that every command takes",
        NO_FLAGS,
        CommandId::Options,
    )
    .since(Profile::V3_7),
    leaf_command("help", "[command]", "Describes a command", NO_FLAGS, CommandId::Help),
    // The recorded build of 3.4 has it, 3.5.1's has not.
    command_group(
        "completion",
        "Completion scripts for shells",
        NO_FLAGS,
        &[
            unsupported_command("bash", "Writes the script for bash"),
            unsupported_command("zsh", "Writes the script for zsh"),
            unsupported_command("fish", "Writes the script for fish"),
            unsupported_command("powershell", "Writes the script for PowerShell"),
        ],
    )
    .since(Profile::V3_4)
    .until(Profile::V3_4),
];

/// Of etcdctl and etcdutl since 3.6.
pub(crate) const COMPLETION: Command = leaf_command(
    "completion",
    "[bash|zsh|fish|powershell]",
    "Completion scripts for shells",
    NO_FLAGS,
    CommandId::Completion,
);

const TXN_LONG: &str = "\
Reads from standard input, each section up to an empty line:

compares, such as  mod(\"key1\") > \"0\"  (value, version, create, mod; = != < >),
requests for when all compares hold, such as  put key1 \"some value\"  (get, put, del),
requests for when one does not.";

const PUT_LONG: &str = "
Puts the given key into the store.

A value that begins with a dash looks like a flag. Two dashes before it help:

$ put <key> -- <value>
$ put -- <key> <value>

Without a value on the command line, and without --ignore-value, the value is everything
on standard input:

$ cat file | put <key>";

const STATUS_LONG: &str = "\
The simple format prints one line per endpoint:
endpoint, ID, version, db size, is leader, is learner, raft term, raft index, raft applied index, errors.";
