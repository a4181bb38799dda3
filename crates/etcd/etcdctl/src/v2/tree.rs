//! The v2 tool's commands and flags. Names, arguments, defaults and order follow 3.4.23; the
//! descriptions were written for the lab.

use super::cli::{Flag, Kind};

/// The action of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CommandId {
    /// Holds subcommands; alone it prints its help.
    Group,
    Help,
    Backup,
    ClusterHealth,
    Mk,
    MkDir,
    Rm,
    RmDir,
    Get,
    Ls,
    Set,
    SetDir,
    Update,
    UpdateDir,
    Watch,
    ExecWatch,
    MemberList,
    MemberAdd,
    MemberRemove,
    MemberUpdate,
    UserAdd,
    UserGet,
    UserList,
    UserRemove,
    UserGrant,
    UserRevoke,
    UserPasswd,
    RoleAdd,
    RoleGet,
    RoleList,
    RoleRemove,
    RoleGrant,
    RoleRevoke,
    AuthEnable,
    AuthDisable,
}

/// A command of the tree.
#[derive(Debug)]
pub(super) struct Command {
    pub(super) name: &'static str,
    /// A second name, or nothing.
    pub(super) alias: &'static str,
    /// The text after the name on the usage line.
    pub(super) usage: &'static str,
    /// One line.
    pub(super) short: &'static str,
    /// Paragraphs, or nothing.
    pub(super) long: &'static str,
    pub(super) flags: &'static [Flag],
    pub(super) children: &'static [Command],
    pub(super) run: CommandId,
}

/// A command by one of its names; only the help command has two.
pub(super) fn find_command(commands: &'static [Command], name: &str) -> Option<&'static Command> {
    commands
        .iter()
        .find(|command| command.name == name || (!name.is_empty() && command.alias == name))
}

const fn command(
    name: &'static str,
    usage: &'static str,
    short: &'static str,
    flags: &'static [Flag],
    run: CommandId,
) -> Command {
    Command { name, alias: "", usage, short, long: "", flags, children: &[], run }
}

const fn command_group(
    name: &'static str,
    short: &'static str,
    children: &'static [Command],
) -> Command {
    Command { children, ..command(name, "", short, &[], CommandId::Group) }
}

const fn flag(name: &'static str, kind: Kind, default: &'static str, usage: &'static str) -> Flag {
    Flag { name, alias: "", kind, default, usage }
}

const fn bool_flag(name: &'static str, alias: &'static str, usage: &'static str) -> Flag {
    Flag { alias, ..flag(name, Kind::Bool, "", usage) }
}

const fn text_flag(name: &'static str, alias: &'static str, usage: &'static str) -> Flag {
    Flag { alias, ..flag(name, Kind::Text, "", usage) }
}

/// The help command, of which every group has one that it does not list.
pub(super) const HELP: Command = Command {
    alias: "h",
    ..command("help", "[command]", "show all commands, or the help of one", &[], CommandId::Help)
};

/// The flags before the command.
pub(super) const GLOBAL: &[Flag] = &[
    bool_flag("debug", "", "show each request as a curl command"),
    bool_flag("no-sync", "", "use the endpoints as given, without asking for the list of members"),
    Flag {
        alias: "o",
        ..flag("output", Kind::Text, "simple", "output format: `simple`, extended or json")
    },
    text_flag("discovery-srv", "D", "domain whose DNS SRV records list the endpoints"),
    bool_flag("insecure-discovery", "", "take DNS records that name plain endpoints"),
    text_flag("peers", "C", "old name of --endpoints"),
    text_flag("endpoint", "", "old name of --endpoints"),
    text_flag("endpoints", "", "URLs of members, with commas between them"),
    text_flag("cert-file", "", "file of the client's TLS certificate"),
    text_flag("key-file", "", "file of the key to that certificate"),
    text_flag("ca-file", "", "file of the authorities that vouch for servers"),
    text_flag(
        "username",
        "u",
        "name[:password] to log in with; without a password it is asked for",
    ),
    flag("timeout", Kind::Duration, "2s", "time limit for the answer to one request"),
    flag("total-timeout", Kind::Duration, "5s", "time limit for a command that is not a watch"),
    bool_flag(VERSION, "v", "show the version"),
];

/// The flag that is listed after `--help`.
pub(super) const VERSION: &str = "version";

const TTL: Flag = flag("ttl", Kind::Int, "0", "lifetime in seconds; 0 is forever");
const QUORUM: Flag = bool_flag("quorum", "q", "read through a majority of the members");
const SORT: Flag = bool_flag("sort", "", "in the order of names");
const AFTER_INDEX: Flag =
    flag("after-index", Kind::Int, "0", "begin with the first event after this index; 0 is now");
const RECURSIVE: Flag = bool_flag("recursive", "r", "also everything below the key");
const ROLES: &[Flag] = &[flag("roles", Kind::TextList, "", "a role; may be given several times")];
const PERMISSION: &[Flag] = &[
    text_flag("path", "", "the path that the permission is for; a star at its end is a prefix"),
    bool_flag("read", "", "permission to read"),
    bool_flag("write", "", "permission to write"),
    bool_flag("readwrite", "rw", "permission to read and to write"),
];

const MEMBER: &[Command] = &[
    command("list", " ", "list the members of the cluster", &[], CommandId::MemberList),
    command("add", "<name> <peerURL>", "add a member to the cluster", &[], CommandId::MemberAdd),
    command(
        "remove",
        "<memberID>",
        "remove a member from the cluster",
        &[],
        CommandId::MemberRemove,
    ),
    command(
        "update",
        "<memberID> <peerURLs>",
        "change a member's peer URLs",
        &[],
        CommandId::MemberUpdate,
    ),
];

const USER: &[Command] = &[
    command("add", "<user>", "add a user", &[], CommandId::UserAdd),
    command("get", "<user>", "show a user's roles", &[], CommandId::UserGet),
    command("list", "<user>", "list all users", &[], CommandId::UserList),
    command("remove", "<user>", "remove a user", &[], CommandId::UserRemove),
    command("grant", "<user>", "give roles to a user", ROLES, CommandId::UserGrant),
    command("revoke", "<user>", "take roles from a user", ROLES, CommandId::UserRevoke),
    command("passwd", "<user>", "change a user's password", &[], CommandId::UserPasswd),
];

const ROLE: &[Command] = &[
    command("add", "<role> ", "add a role", &[], CommandId::RoleAdd),
    command("get", "<role>", "show a role's permissions", &[], CommandId::RoleGet),
    command("list", " ", "list all roles", &[], CommandId::RoleList),
    command("remove", "<role>", "remove a role", &[], CommandId::RoleRemove),
    command("grant", "<role>", "give a role a permission", PERMISSION, CommandId::RoleGrant),
    command("revoke", "<role>", "take a permission from a role", PERMISSION, CommandId::RoleRevoke),
];

const AUTH: &[Command] = &[
    command("enable", " ", "ask for logins from now on", &[], CommandId::AuthEnable),
    command("disable", " ", "ask for no logins any more", &[], CommandId::AuthDisable),
];

/// The commands in the order of the help.
pub(super) const COMMANDS: &[Command] = &[
    command(
        "backup",
        " ",
        "copy a data directory under a new identity",
        &[
            text_flag("data-dir", "", "data directory to copy"),
            text_flag("wal-dir", "", "its WAL directory, if that is elsewhere"),
            text_flag("backup-dir", "", "data directory to make"),
            text_flag("backup-wal-dir", "", "its WAL directory, if that is to be elsewhere"),
            bool_flag("with-v3", "", "also copy the v3 store"),
        ],
        CommandId::Backup,
    ),
    command(
        "cluster-health",
        " ",
        "ask every member for its health",
        &[bool_flag("forever", "f", "every 10 seconds, until Ctrl-C")],
        CommandId::ClusterHealth,
    ),
    command(
        "mk",
        "<key> <value>",
        "make a key that does not exist",
        &[bool_flag("in-order", "", "make a key with the next number in directory <key>"), TTL],
        CommandId::Mk,
    ),
    command("mkdir", "<key>", "make a directory that does not exist", &[TTL], CommandId::MkDir),
    command(
        "rm",
        "<key>",
        "remove a key or a directory",
        &[
            bool_flag("dir", "", "also an empty directory"),
            bool_flag("recursive", "r", "also a directory, with everything in it"),
            text_flag("with-value", "", "only if this is its value"),
            flag("with-index", Kind::Int, "0", "only if it was last changed at this index"),
        ],
        CommandId::Rm,
    ),
    command("rmdir", "<key>", "remove a key or an empty directory", &[], CommandId::RmDir),
    command("get", "<key>", "show the value of a key", &[SORT, QUORUM], CommandId::Get),
    command(
        "ls",
        "[key]",
        "list a directory",
        &[SORT, RECURSIVE, bool_flag("p", "", "write a slash after directories"), QUORUM],
        CommandId::Ls,
    ),
    Command {
        long: "A <value> that looks like a flag needs '--' before it:\n\n   $ set -- <key> <value>",
        ..command(
            "set",
            "<key> <value>",
            "set the value of a key",
            &[
                TTL,
                text_flag("swap-with-value", "", "only if this is its value"),
                flag(
                    "swap-with-index",
                    Kind::Int,
                    "0",
                    "only if it was last changed at this index",
                ),
            ],
            CommandId::Set,
        )
    },
    command("setdir", "<key>", "make a directory", &[TTL], CommandId::SetDir),
    command(
        "update",
        "<key> <value>",
        "set the value of a key that exists",
        &[TTL],
        CommandId::Update,
    ),
    command(
        "updatedir",
        "<key> <value>",
        "set the lifetime of a directory that exists",
        &[TTL],
        CommandId::UpdateDir,
    ),
    command(
        "watch",
        "<key>",
        "wait for a change and show it",
        &[bool_flag("forever", "f", "show changes until Ctrl-C"), AFTER_INDEX, RECURSIVE],
        CommandId::Watch,
    ),
    command(
        "exec-watch",
        "<key> <command> [args...]",
        "run a program at every change",
        &[AFTER_INDEX, RECURSIVE],
        CommandId::ExecWatch,
    ),
    command_group("member", "the members of the cluster", MEMBER),
    command_group("user", "users and their roles", USER),
    command_group("role", "roles and their permissions", ROLE),
    command_group("auth", "whether logins are asked for", AUTH),
    HELP,
];
