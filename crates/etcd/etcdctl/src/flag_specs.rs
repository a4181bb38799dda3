//! The flags of etcdctl's commands. Names and defaults follow upstream; the descriptions were
//! written for the lab.

use cobra::pflag::Kind::{Bool, Duration, Int, Slice, Text, Uint};
use cobra::pflag::Spec;
use cobra::releases::{v3_4, v3_5};
use proto::Profile;

pub(crate) const RESTORE: &[Spec] = &[
    Spec::new("data-dir", Text, "", "where the directory goes"),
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
pub(crate) const MEMORY_MAP_SIZE: Spec =
    Spec::new("initial-memory-map-size", Uint, "10737418240", "bytes to map of the database")
        .since(Profile::V3_6)
        .backported(&[v3_5(14)]);
pub(crate) const BUMP_REVISION: Spec =
    Spec::new("bump-revision", Uint, "0", "by how much the revision goes up")
        .since(Profile::V3_6)
        .backported(&[v3_4(27), v3_5(10)]);
pub(crate) const MARK_COMPACTED: Spec =
    Spec::new("mark-compacted", Bool, "false", "compact up to the new revision (goes with a bump)")
        .since(Profile::V3_6)
        .backported(&[v3_4(27), v3_5(10)]);
pub(crate) const WAL_DIR: Spec =
    Spec::new("wal-dir", Text, "", "where the log goes, if not into it");
pub(crate) const INITIAL_CLUSTER: Spec = Spec::new(
    "initial-cluster",
    Text,
    "default=http://localhost:2380",
    "all members of the new cluster",
);
pub(crate) const INITIAL_CLUSTER_TOKEN: Spec =
    Spec::new("initial-cluster-token", Text, "etcd-cluster", "what tells clusters apart");
pub(crate) const INITIAL_ADVERTISE: Spec = Spec::new(
    "initial-advertise-peer-urls",
    Text,
    "http://localhost:2380",
    "where this member listens for its peers",
);
pub(crate) const NAME: Spec = Spec::new("name", Text, "default", "this member's name");
pub(crate) const SKIP_HASH_CHECK: Spec =
    Spec::new("skip-hash-check", Bool, "false", "take a file without a sum, or with a wrong one");

pub(crate) const GLOBAL: &[Spec] = &[
    Spec::new("endpoints", Slice, "127.0.0.1:2379", "where the members listen for clients"),
    Spec::new("debug", Bool, "false", "show what the client does"),
    Spec::new(
        "write-out",
        Text,
        "simple",
        "output format: fields, json, protobuf, simple or table",
    )
    .short('w'),
    Spec::new("hex", Bool, "false", "show keys and values as hexadecimal escapes"),
    Spec::new("dial-timeout", Duration, "2s", "time limit for opening a connection"),
    Spec::new(
        "command-timeout",
        Duration,
        "5s",
        "time limit for a command that is not meant to last",
    ),
    Spec::new("keepalive-time", Duration, "2s", "pause between pings on an idle connection"),
    Spec::new("keepalive-timeout", Duration, "6s", "how long to wait for the answer to a ping"),
    Spec::new("insecure-transport", Bool, "true", "connect without TLS"),
    Spec::new("insecure-discovery", Bool, "true", "take DNS records that name plain endpoints"),
    Spec::new("insecure-skip-tls-verify", Bool, "false", "do not check the server's certificate"),
    Spec::new("cert", Text, "", "file of the client's TLS certificate"),
    Spec::new("key", Text, "", "file of the key to that certificate"),
    Spec::new("cacert", Text, "", "file of the authorities that vouch for servers"),
    Spec::new("auth-jwt-token", Text, "", "token to show instead of a login").since(Profile::V3_7),
    Spec::new("user", Text, "", "name[:password] to log in with"),
    Spec::new("password", Text, "", "password to log in with, apart from --user")
        .since(Profile::V3_4),
    Spec::new("discovery-srv", Text, "", "domain whose DNS SRV records list the endpoints")
        .short('d'),
    Spec::new("discovery-srv-name", Text, "", "service name in those records").since(Profile::V3_4),
    Spec::new("max-request-bytes", Int, "0", "largest request to send, in bytes; 0 is 2 MiB")
        .since(Profile::V3_6),
    Spec::new("max-recv-bytes", Int, "0", "largest answer to take, in bytes; 0 is no limit")
        .since(Profile::V3_6),
];

pub(crate) const GET: &[Spec] = &[
    Spec::new("consistency", Text, "l", "l: linearizable read, s: serializable read"),
    Spec::new("order", Text, "", "ASCEND or DESCEND"),
    Spec::new("sort-by", Text, "", "CREATE, KEY, MODIFY, VALUE or VERSION"),
    Spec::new("limit", Int, "0", "at most so many keys; 0 is all"),
    Spec::new("prefix", Bool, "false", "all keys that begin with KEY"),
    Spec::new("from-key", Bool, "false", "all keys from KEY on, in byte order"),
    Spec::new("rev", Int, "0", "read the store as of this revision"),
    Spec::new("keys-only", Bool, "false", "keys without their values"),
    Spec::new("count-only", Bool, "false", "only how many there are (fields format only)")
        .since(Profile::V3_5)
        .backported(&[v3_4(24)]),
    Spec::new("min-create-rev", Int, "0", "only keys made at this revision or later")
        .since(Profile::V3_6),
    Spec::new("max-create-rev", Int, "0", "only keys made at this revision or before")
        .since(Profile::V3_6),
    Spec::new("min-mod-rev", Int, "0", "only keys changed last at this revision or later")
        .since(Profile::V3_6),
    Spec::new("max-mod-rev", Int, "0", "only keys changed last at this revision or before")
        .since(Profile::V3_6),
    Spec::new("print-value-only", Bool, "false", "values without their keys (simple format only)"),
    Spec::new("stream", Bool, "false", "read in pieces, as one stream").since(Profile::V3_7),
];

pub(crate) const PUT: &[Spec] = &[
    Spec::new("lease", Text, "0", "id (hexadecimal) of the lease to attach the key to"),
    Spec::new("prev-kv", Bool, "false", "also show the pair as it was before"),
    Spec::new("ignore-value", Bool, "false", "keep the key's value"),
    Spec::new("ignore-lease", Bool, "false", "keep the key's lease"),
];

pub(crate) const DEL: &[Spec] = &[
    Spec::new("range", Bool, "false", "delete all keys from KEY up to END, and do not ask")
        .since(Profile::V3_6)
        .backported(&[v3_5(6)]),
    Spec::new("prefix", Bool, "false", "all keys that begin with KEY"),
    Spec::new("prev-kv", Bool, "false", "also show the deleted pairs"),
    Spec::new("from-key", Bool, "false", "all keys from KEY on, in byte order"),
];

pub(crate) const TXN: &[Spec] =
    &[Spec::new("interactive", Bool, "false", "prompt for each section").short('i')];

pub(crate) const COMPACTION: &[Spec] =
    &[Spec::new("physical", Bool, "false", "wait until the old revisions are off the disk")];

pub(crate) const DEFRAG: &[Spec] = &[
    Spec::new("cluster", Bool, "false", "do it on every member in the member list")
        .since(Profile::V3_4),
    Spec::new("data-dir", Text, "", "data directory of a member that is not running")
        .until(Profile::V3_5),
];

/// The flags of `watch`, also accepted on the lines of `watch -i`.
pub(crate) const WATCH: &[Spec] = &[
    Spec::new("interactive", Bool, "false", "take watches line by line").short('i'),
    Spec::new("prefix", Bool, "false", "all keys that begin with KEY"),
    Spec::new("rev", Int, "0", "begin at this revision; 0 is now"),
    Spec::new("prev-kv", Bool, "false", "also show the pairs as they were before"),
    Spec::new("progress-notify", Bool, "false", "show now and then how far the server is")
        .since(Profile::V3_5),
];

pub(crate) const TIME_TO_LIVE: &[Spec] =
    &[Spec::new("keys", Bool, "false", "also show the keys that the lease holds")];
pub(crate) const KEEP_ALIVE: &[Spec] =
    &[Spec::new("once", Bool, "false", "renew once and show what is left then")];

pub(crate) const MEMBER_ADD: &[Spec] = &[
    Spec::new("peer-urls", Text, "", "where the new member listens for its peers"),
    Spec::new("learner", Bool, "false", "add it without a vote").since(Profile::V3_4),
];
pub(crate) const MEMBER_UPDATE: &[Spec] =
    &[Spec::new("peer-urls", Text, "", "where the member listens for its peers from now on")];

pub(crate) const MEMBER_LIST: &[Spec] =
    &[Spec::new("consistency", Text, "l", "l: linearizable read, s: this member's own view")
        .since(Profile::V3_6)];

pub(crate) const LOCK: &[Spec] =
    &[Spec::new("ttl", Int, "10", "seconds that the lock outlives its holder")];
pub(crate) const ELECT: &[Spec] =
    &[Spec::new("listen", Bool, "false", "only show who leads").short('l')];

pub(crate) const USER_ADD: &[Spec] = &[
    Spec::new("interactive", Bool, "true", "ask for the password instead of reading it"),
    Spec::new("new-user-password", Text, "", "the password").since(Profile::V3_4),
    Spec::new("no-password", Bool, "false", "a user who logs in with a certificate only")
        .since(Profile::V3_4),
];
pub(crate) const USER_GET: &[Spec] =
    &[Spec::new("detail", Bool, "false", "also what the roles may do")];
pub(crate) const PASSWORD: &[Spec] =
    &[Spec::new("interactive", Bool, "true", "ask for the password instead of reading it")];
pub(crate) const RANGE: &[Spec] = &[
    Spec::new("prefix", Bool, "false", "all keys that begin with KEY"),
    Spec::new("from-key", Bool, "false", "all keys from KEY on, in byte order"),
];
const LOAD: Spec = Spec::new("load", Text, "s", "s(mall), m(edium), l(arge) or xl(xLarge)");
const AUTO_COMPACT: Spec =
    Spec::new("auto-compact", Bool, "false", "drop the history afterwards").since(Profile::V3_4);
const AUTO_DEFRAG: Spec =
    Spec::new("auto-defrag", Bool, "false", "give free pages back afterwards").since(Profile::V3_4);
pub(crate) const CHECK_PERF: &[Spec] = &[
    LOAD,
    Spec::new("prefix", Text, "/etcdctl-check-perf/", "what the keys that are written begin with"),
    AUTO_COMPACT,
    AUTO_DEFRAG,
];
pub(crate) const CHECK_DATASCALE: &[Spec] = &[
    LOAD,
    Spec::new(
        "prefix",
        Text,
        "/etcdctl-check-datascale/",
        "what the keys that are written begin with",
    ),
    AUTO_COMPACT,
    AUTO_DEFRAG,
];

pub(crate) const MAKE_MIRROR: &[Spec] = &[
    Spec::new("prefix", Text, "", "only the keys that begin so"),
    Spec::new("dest-prefix", Text, "", "what stands there in place of the prefix"),
    Spec::new("no-dest-prefix", Bool, "false", "nothing stands there in place of the prefix"),
    Spec::new("rev", Int, "0", "copy only what has changed from this revision on")
        .since(Profile::V3_6),
    Spec::new("max-txn-ops", Int, "128", "at most so many changes in one transaction there")
        .since(Profile::V3_6),
    Spec::new("dest-cert", Text, "", "file of the certificate to show there"),
    Spec::new("dest-key", Text, "", "file of the key to that certificate"),
    Spec::new("dest-cacert", Text, "", "file of the authorities that vouch for the servers there"),
    Spec::new("dest-insecure-transport", Bool, "true", "connect there without TLS"),
    Spec::new("dest-user", Text, "", "name[:password] to log in with there").since(Profile::V3_5),
    Spec::new("dest-password", Text, "", "password to log in with there, apart from --dest-user")
        .since(Profile::V3_5),
];

pub(crate) const MIGRATE: &[Spec] = &[
    Spec::new("no-ttl", Bool, "false", "leave out the keys that expire"),
    Spec::new("data-dir", Text, "", "data directory of a member that is not running"),
    Spec::new("wal-dir", Text, "", "where its log is, if not in there"),
    Spec::new("transformer", Text, "", "program that turns the keys into others"),
];

pub(crate) const CLUSTER: &[Spec] =
    &[Spec::new("cluster", Bool, "false", "ask every member in the member list")];
pub(crate) const HASH_KV: &[Spec] =
    &[Spec::new("rev", Int, "0", "hash the store up to this revision; 0 is now")];
