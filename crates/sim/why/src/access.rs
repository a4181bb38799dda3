//! Explains failed TLS handshakes, logins and permission checks.

use timeline::facts::{Call, ErrorKind, Facts, Request, Run, WriteFact, WriteKind};

use crate::draft::{Draft, Probe};
use crate::{Sentence, fill, say};
use why_data::markup::quote;

pub fn login_name(run: &Run) -> Option<&str> {
    run.calls.iter().find_map(|call| match &call.request {
        Request::Login { user } => Some(user.as_str()),
        _ => None,
    })
}

pub fn is_auth_enabled(facts: &Facts) -> bool {
    let last = facts.writes.iter().rfind(|it| matches!(it.write.kind, WriteKind::Auth { .. }));
    last.is_some_and(|it| it.write.kind == WriteKind::Auth { is_enabled: true })
}

pub fn roles_of<'f>(facts: &'f Facts, user: &str) -> Vec<&'f str> {
    grants(&Vec::from_iter(&facts.writes), &|_| false, user, false).0
}

/// Tells of the commands that took the access away, and returns the check that failed. etcd checks
/// the name, then the password, and then the permissions.
pub fn tell_denial<'f>(
    draft: &mut Draft<'f>,
    run: &Run,
    call: &'f Call,
    kind: ErrorKind,
) -> Option<Sentence> {
    let writes = Vec::from_iter(crate::keys::own_writes(draft.facts, call.answered_us));
    if let Some(enabled) =
        writes.iter().rfind(|it| it.write.kind == WriteKind::Auth { is_enabled: true })
    {
        draft.blame_line(enabled.line());
        draft.step(&enabled.state, say("Authentication was enabled")).typed(enabled.line());
        if kind == ErrorKind::UserEmpty {
            draft.conclude_last_step();
        }
    }
    draft.probe(Probe::USER);

    // A client certificate names the user where no login does.
    let diagnoser = draft.diagnoser.filter(|_| kind == ErrorKind::PermissionDenied);
    let user = login_name(run).or_else(|| diagnoser?.certificate_name(run));

    Some(match kind {
        ErrorKind::UserEmpty => say("The request named no user"),
        ErrorKind::WrongPassword => tell_password(draft, &writes, user.unwrap_or_default()),
        _ => tell_permissions(draft, &writes, user, &call.request),
    })
}

/// etcd gives the same error for an unknown user and for a wrong password.
fn tell_password(draft: &mut Draft<'_>, writes: &[&WriteFact], user: &str) -> Sentence {
    let name = quote(user.as_bytes());
    let is_own = |it: &&&WriteFact| matches!(&it.write.kind, WriteKind::Password { user: own, .. } if own == user);
    let Some(change) = writes.iter().rfind(is_own) else {
        return fill("The user `{0}` does not exist, or has another password", &[&name]);
    };

    if has_user(writes, user) {
        let text = fill("The password of `{0}` was last set", &[&name]);
        draft.step(&change.state, text).typed(change.line());
        fill("The user `{0}` exists, but has another password", &[&name])
    } else {
        draft.blame_line(change.line());
        let text = fill("The user `{0}` was deleted", &[&name]);
        draft.step(&change.state, text).typed(change.line());
        fill("The user `{0}` does not exist", &[&name])
    }
}

fn tell_permissions(
    draft: &mut Draft<'_>,
    writes: &[&WriteFact],
    user: Option<&str>,
    request: &Request,
) -> Sentence {
    let not_covered = say("The user's roles do not cover all keys of the request");
    if let Some(user) = user.filter(|user| !has_user(writes, user)) {
        return describe_grants(writes, user, (&[], true), false);
    }
    let (key, is_one_key, is_write) = match request {
        Request::Range { key, is_one_key, .. } => (key, *is_one_key, false),
        Request::Delete { key, is_one_key } => (key, *is_one_key, true),
        Request::Put { key, .. } => (key, true, true),
        Request::Txn { .. } | Request::Watch { .. } | Request::Lease { .. } => return not_covered,
        _ => return say("Only a user with the role `root` may do this"),
    };
    let Some(user) = user else { return not_covered };
    let name = quote(user.as_bytes());

    // Of two revocations, each may be necessary, or each may be enough.
    let is_permitted = |is_skipped: &dyn Fn(usize) -> bool| {
        has_permission(writes, is_skipped, user, key, is_write)
    };
    let is_revocation = |at: usize| match writes[at].write.kind {
        WriteKind::Role { is_granted, .. } => !is_granted,
        WriteKind::Permission { can_read, can_write, .. } => {
            !if is_write { can_write } else { can_read }
        }
        _ => false,
    };
    let is_covered = is_permitted(&|_| false);
    for at in (0..writes.len()).filter(|at| !is_covered && is_revocation(*at)) {
        let is_necessary = is_permitted(&|it| it == at);
        let is_enough =
            || is_permitted(&is_revocation) && !is_permitted(&|it| it != at && is_revocation(it));
        if is_necessary || is_enough() {
            let text = fill("`{0}` lost its permission for this key", &[&name]);
            draft.blame_step(&writes[at].state, text, writes[at].line());
        }
    }

    // The latest grant is probably the one that was meant to allow this.
    let roles = grants(writes, &|_| false, user, is_write).0;
    let is_grant = |it: &&&WriteFact| matches!(&it.write.kind, WriteKind::Permission { role, can_read, can_write, .. } if roles.contains(&&**role) && *if is_write { can_write } else { can_read });
    if let Some(grant) = writes.iter().rfind(is_grant) {
        let text = fill("A role of `{0}` got its latest permission", &[&name]);
        draft.step(&grant.state, text).typed(grant.line());
    }

    if is_one_key && is_covered {
        return not_covered;
    }
    describe_grants(writes, user, (key, is_one_key), is_write)
}

fn has_user(writes: &[&WriteFact], name: &str) -> bool {
    let last = writes.iter().rev().find_map(|it| match &it.write.kind {
        WriteKind::Password { user, exists } if user == name => Some(*exists),
        _ => None,
    });
    last.unwrap_or(false)
}

/// Why a user's permissions do not cover a key, or a range that begins with it.
pub fn describe_grants(
    writes: &[&WriteFact],
    user: &str,
    (key, is_one_key): (&[u8], bool),
    is_write: bool,
) -> Sentence {
    let (roles, ranges) = grants(writes, &|_| false, user, is_write);
    let granted = format_ranges(&ranges);
    let name = quote(user.as_bytes());
    let values: &[&dyn std::fmt::Display] = &[&name, &quote(key), &granted];
    let has_star = ranges.iter().any(|it| it.0.contains(&b'*'));
    let single = ranges.iter().find(|it| it.1.is_empty() && key.starts_with(it.0) && !has_star);

    if roles.is_empty() && !has_user(writes, user) {
        return fill(
            "etcd has no user `{0}`. It needs `etcdctl user add`, and then a role",
            &values[..1],
        );
    }
    if roles.is_empty() {
        return fill(
            "`{0}` has no role, and so no permission. `etcdctl user grant-role` gives it one",
            &values[..1],
        );
    }
    if let Some((single, _)) = single {
        return fill(
            "`{0}` was granted without `--prefix`, so `{1}` may use only that one key",
            &[&quote(single), &name],
        );
    }

    let text = match is_write {
        true if has_permission(writes, &|_| false, user, key, false) && is_one_key => {
            return fill("`{0}` may read `{1}`, but no role of theirs may write it", &values[..2]);
        }
        true if ranges.is_empty() => fill("No role of `{0}` may write any key", &values[..1]),
        false if ranges.is_empty() => fill("No role of `{0}` may read any key", &values[..1]),
        _ if key == [0] && !is_one_key => {
            fill("The request asked for all keys, but `{0}` may use only `{1}`", &[&name, &granted])
        }
        _ if !is_one_key && has_permission(writes, &|_| false, user, key, is_write) => fill(
            "The request asked for a range from `{1}` that goes beyond what `{0}` may use, which is `{2}`",
            values,
        ),
        _ if !is_one_key && !has_star => {
            fill("The request asked for a range from `{1}`, but `{0}` may use only `{2}`", values)
        }
        true => fill("No role of `{0}` may write `{1}`, but only `{2}`", values),
        false => fill("No role of `{0}` may read `{1}`, but only `{2}`", values),
    };
    if has_star {
        say("{denial}. A `*` is an ordinary character in v3, and ranges are in byte order, so grant a prefix with `--prefix`").with("denial", text)
    } else if ranges.iter().any(|it| it.0 == b"/") && !key.starts_with(b"/") {
        say("{denial}. v3 has no root directory, so the prefix `/` covers only the keys that begin with a slash. The empty prefix covers all").with("denial", text)
    } else {
        text
    }
}

pub fn is_prefix(key: &[u8], end: &[u8]) -> bool {
    let next = |(last, rest): (&u8, &[u8])| [rest, &[last.wrapping_add(1)]].concat();
    key.split_last().is_some_and(|it| next(it) == end)
}

/// Whether the grants and revocations, without the skipped ones, let a user use a key.
fn has_permission(
    writes: &[&WriteFact],
    is_skipped: &dyn Fn(usize) -> bool,
    user: &str,
    wanted: &[u8],
    is_write: bool,
) -> bool {
    let covers = |(key, end): &(&[u8], &[u8])| {
        *key == wanted || (*key < wanted && (wanted < *end || *end == [0]))
    };
    grants(writes, is_skipped, user, is_write).1.iter().any(covers)
}

/// A key and the end of its range.
type Range<'f> = (&'f [u8], &'f [u8]);

/// A user's roles, and the ranges that they may read or write.
fn grants<'f>(
    writes: &[&'f WriteFact],
    is_skipped: &dyn Fn(usize) -> bool,
    user: &str,
    is_write: bool,
) -> (Vec<&'f str>, Vec<Range<'f>>) {
    let mut roles: Vec<&str> = Vec::new();
    let mut permissions: Vec<(&str, &[u8], &[u8])> = Vec::new();
    for (_, fact) in writes.iter().enumerate().filter(|(at, _)| !is_skipped(*at)) {
        match &fact.write.kind {
            WriteKind::Role { user: own, role, is_granted } if own == user || own.is_empty() => {
                roles.retain(|it| it != role);
                roles.extend(is_granted.then_some(role.as_str()));
                permissions.retain(|it| !own.is_empty() || it.0 != role);
            }
            WriteKind::Permission { role, key, range_end, can_read, can_write } => {
                let permission = (role.as_str(), &key[..], &range_end[..]);
                permissions.retain(|it| *it != permission);
                permissions
                    .extend(if is_write { can_write } else { can_read }.then_some(permission));
            }
            _ => {}
        }
    }
    let own = permissions.into_iter().filter(|it| roles.contains(&it.0)).map(|it| (it.1, it.2));
    let ranges = own.chain(roles.contains(&"root").then_some((&[][..], &[0][..]))).collect();
    (roles, ranges)
}

fn format_ranges(ranges: &[Range<'_>]) -> String {
    let format = |(key, end): &Range<'_>| match end {
        [] => quote(key),
        _ if is_prefix(key, end) => format!("{} --prefix", quote(key)),
        _ => format!("[{}, {})", quote(key), quote(end)),
    };
    Vec::from_iter(ranges.iter().map(format)).join(", ")
}

/// What a request whose keys are not recorded needs, and what its user may do.
pub fn describe_permissions(facts: &Facts, run: &Run, call: &Call) -> Vec<Sentence> {
    let need = match call.request {
        _ if ["lock", "elect"].contains(&&*run.client.verb) => {
            say("A lock or an election reads and writes the keys below `NAME/`")
        }
        Request::Txn { .. } => {
            say("A transaction needs permission for its comparisons and for both of its branches")
        }
        Request::Watch { .. } => say("A watch needs permission to read its whole range"),
        Request::Lease { .. } => {
            say("This needs permission for every key that is attached to the lease")
        }
        _ => return Vec::new(),
    };
    let granted = login_name(run).map(|user| {
        let writes = Vec::from_iter(&facts.writes);
        let [reads, writes] = [false, true]
            .map(|is_write| format_ranges(&grants(&writes, &|_| false, user, is_write).1));
        fill(
            "`{0}` may read `[{1}]`, and write `[{2}]`",
            &[&quote(user.as_bytes()), &reads, &writes],
        )
    });
    [need].into_iter().chain(granted).collect()
}
