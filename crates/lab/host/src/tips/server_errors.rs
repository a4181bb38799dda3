//! Tips for errors returned by a member: leases, revisions, authentication, membership, quota.

use super::finished_line::FinishedLine;
use super::{Rule, fill, say, texts};
use host_query::Tip;
use posix::Outcome;

pub(super) const RULES: &[Rule] = &[known_error_tip, v2_error_tip, permission_tip, restore_dir_tip];

/// Error texts and their tips.
const ERROR_TIPS: &[(&str, &str)] = &[
    (
        "requested lease not found",
        texts(
            "No lease has this ID. It has expired or been revoked, or the ID is mistyped. etcdctl \
             lease list shows the active leases.",
        ),
    ),
    (
        "required revision has been compacted",
        texts(
            "Compaction has removed this revision. You can still read newer ones; etcdctl endpoint \
             status -w json shows the current revision.",
        ),
    ),
    (
        "required revision is a future revision",
        texts(
            "The store has not reached this revision yet. etcdctl endpoint status -w json shows \
             the current revision.",
        ),
    ),
    ("too large lease TTL", texts("The maximum TTL of a lease is 9,000,000,000 seconds.")),
    (
        "etcdserver: user name is empty",
        texts("Authentication is enabled, so you need credentials. Add --user NAME:PASSWORD"),
    ),
    (
        "authentication failed, invalid user ID or password",
        texts("The user name or password is wrong. The format is --user NAME:PASSWORD."),
    ),
    (
        "root user does not exist",
        texts(
            "Create the root user before you enable authentication: etcdctl user add \
             root:PASSWORD, then etcdctl user grant-role root root",
        ),
    ),
    (
        "authentication is not enabled",
        texts(
            "Authentication is disabled, so you need no credentials. Remove --user, or enable it \
             with etcdctl auth enable.",
        ),
    ),
    (
        "user name already exists",
        texts(
            "etcdctl user list shows the existing users, and etcdctl user passwd changes a \
             password.",
        ),
    ),
    ("user name not found", texts("etcdctl user list shows the existing users.")),
    (
        "role name already exists",
        texts(
            "etcdctl role list shows the existing roles, and etcdctl role grant-permission adds a \
             permission to one.",
        ),
    ),
    (
        "role name not found",
        texts("etcdctl role list shows the existing roles, and etcdctl role add creates one."),
    ),
    ("role is not granted to the user", texts("etcdctl user get NAME shows a user's roles.")),
    (
        "permission is not granted to the role",
        texts(
            "etcdctl role get NAME shows a role's permissions. The key and range end must match \
             the granted permission.",
        ),
    ),
    (
        "database space exceeded",
        texts(
            "The database has reached its quota and accepts only reads and deletes. Compact the \
             history, run etcdctl defrag on each member, then run etcdctl alarm disarm.",
        ),
    ),
    (
        "etcdserver: unhealthy cluster",
        texts(
            "etcd rejects this membership change until the members have been connected for five \
             seconds. Wait and try again, or look for a failed member with etcdctl endpoint health \
             --cluster.",
        ),
    ),
    (
        "re-configuration failed due to not enough started members",
        texts(
            "This change would leave too few running members for a quorum. First start the members \
             that you added, or remove those that have failed.",
        ),
    ),
    (
        "too many learner members in cluster",
        texts(
            "The cluster allows only one learner at a time. Promote the existing one with etcdctl \
             member promote, or remove it.",
        ),
    ),
    (
        "can only promote a learner member which is in sync with leader",
        texts(
            "The learner has not caught up with the leader. Check that it is running, then try \
             again.",
        ),
    ),
    (
        "can only promote a learner member",
        texts("This is already a voting member. Only learners can be promoted."),
    ),
    (
        "etcdserver: member not found",
        texts("No member has this ID. The IDs are in the first column of etcdctl member list."),
    ),
    (
        "Peer URLs already exists",
        texts(
            "Another member already has this peer URL. etcdctl member list shows the URLs in use.",
        ),
    ),
    (
        "rpc not supported for learner",
        texts(
            "A learner serves only serializable reads. Connect to a voting member, or read with \
             --consistency=s.",
        ),
    ),
    ("duplicate key given in txn request", texts("A transaction can write each key only once.")),
    (
        "too many operations in txn request",
        texts(
            "A transaction is limited to 128 operations by default. etcd's --max-txn-ops flag \
             changes the limit.",
        ),
    ),
    (
        "request is too large",
        texts(
            "A request is limited to 1.5 MiB by default. etcd's --max-request-bytes flag changes \
             the limit.",
        ),
    ),
    (
        "etcdserver: key not found",
        texts(
            "--ignore-value and --ignore-lease change an existing key, but there is no such key.",
        ),
    ),
    ("etcdserver: key is not provided", texts("etcd does not allow an empty key.")),
    (
        "no leader endpoint given at",
        texts(
            "Only the leader can transfer leadership, so include its endpoint in --endpoints. \
             etcdctl endpoint status --cluster shows the leader.",
        ),
    ),
    (
        "bad leader transferee",
        texts(
            "Only a voting member of this cluster can become the leader. etcdctl member list shows \
             the members.",
        ),
    ),
    (
        "snapshot missing hash but --skip-hash-check=false",
        texts(
            "This file has no integrity hash. It looks like a copy of member/snap/db, not the \
             output of etcdctl snapshot save. Add --skip-hash-check to restore it anyway.",
        ),
    ),
];

fn known_error_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    // 3.4 only warns about credentials when authentication is off.
    const DISABLED: &str = "authentication is not enabled";
    let error = match case.outcome()? {
        Outcome::Succeeded { warnings } if warnings.contains(DISABLED) => DISABLED,
        _ => case.error(),
    };
    // The v2 API has its own words for these.
    let error = match error.trim_end().strip_prefix("auth: ").unwrap_or_default() {
        v2 if v2.starts_with("User ") && v2.ends_with("not exist.") => "user name not found",
        v2 if v2.starts_with("Role ") && v2.ends_with("not exist.") => "role name not found",
        "No root user available, please create one" => {
            return Some(say(
                "Create the root user before you enable authentication: etcdctl user add root:PASSWORD",
            ));
        }
        "already disabled" => {
            return Some(say("Authentication is not enabled, so there is nothing to disable."));
        }
        _ => error,
    };
    let (_, tip) = ERROR_TIPS.iter().find(|(text, _)| error.contains(text))?;
    Some(say(tip))
}

/// Errors of the v2 API.
fn v2_error_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let line = case.error().lines().find(|line| line.starts_with("Error:  "))?;
    let text = |code: &str| line.starts_with(&format!("Error:  {code}: "));
    Some(match () {
        () if text("100") => {
            say("There is no such key. etcdctl ls / --recursive lists the existing keys.")
        }
        () if text("102") => {
            say("This is a directory. List it with etcdctl ls, or delete it and its contents with \
                 etcdctl rm --recursive.")
        }
        () if text("104") => say("Part of this path is a key, not a directory."),
        () if text("105") => say(
            "mk and mkdir fail if the path already exists. etcdctl set writes a key whether or not \
             it exists.",
        ),
        () if text("108") => {
            say("The directory is not empty. etcdctl rm --recursive deletes it with its contents.")
        }
        () if text("101") => {
            say("The comparison failed: the key has a different value or index from the one that \
                 you gave.")
        }
        () => return None,
    })
}

fn permission_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.error_contains("etcdserver: permission denied").then(|| {
        say("This user lacks permission. root can grant key access to one of the user's roles: \
             etcdctl role grant-permission ROLE readwrite KEY. Only root can manage members and \
             users.")
    })
}

/// A restore into an existing directory.
fn restore_dir_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let path = case.error_between("Error: data-dir \"", "\" exists")?;
    Some(fill(
        "A restore creates a new directory, but {0} already exists. Choose another with --data-dir \
         DIR",
        &[&path],
    ))
}
