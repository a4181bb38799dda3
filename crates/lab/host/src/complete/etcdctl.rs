//! Completes `etcdctl` and `etcdutl` commands, flags, values and arguments from the tools' own
//! tables.

use bash::scan::SimpleCommand;
use etcdctl::outline::{self, Api, FlagSummary};
use primitives::Sentence;
use store_report::{KeyQuery, KeyReply};

use super::candidates::{Candidates, Prefix, Suffix};
use super::others::{self, EntryFilter, add_paths, complete_path};
use super::{ClusterLookup, State};
use crate::shell_snapshot::ShellSnapshot;
use crate::tips::texts;

/// The API version of a command. An `ETCDCTL_API=` prefix takes precedence over the exported
/// variable.
pub(super) fn api_version(
    profile: proto::Profile,
    simple: &SimpleCommand,
    names: &ShellSnapshot,
) -> Option<Api> {
    let given = simple.assigns.iter().rev().find(|(name, _)| name == "ETCDCTL_API");
    let value = match given {
        Some((_, value)) => Some(value.as_deref()?),
        None => names.exported_variable("ETCDCTL_API"),
    };
    outline::select_api(profile, value)
}

fn is_etcdutl(name: Option<&str>) -> bool {
    name.is_some_and(|name| name.rsplit('/').next() == Some("etcdutl"))
}

pub(super) fn complete_word(
    typed: Prefix<'_>,
    simple: &SimpleCommand,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let is_utl = simple.words.first().is_some_and(|name| is_etcdutl(name.as_deref()));
    let api = if is_utl { Api::V3 } else { api_version(state.profile, simple, state.names)? };
    // Treat a word whose value is only known at run time as a positional argument.
    let words: Vec<String> =
        simple.words.iter().skip(1).map(|word| word.clone().unwrap_or("?".into())).collect();
    let place = if is_utl {
        outline::etcdutl_completion_context(state.profile, &words)?
    } else {
        outline::completion_context(state.profile, api, &words)?
    };
    if let Some(flag) = place.pending_flag {
        return complete_flag_value(typed, flag, api, state, lookup);
    }
    if !place.flags_ended && typed.text.starts_with('-') {
        if let Some((flag, _)) = typed.text.split_once('=') {
            let name = flag.trim_start_matches('-');
            let known = place.flags.iter().find(|known| {
                known.name == name || known.short.is_some_and(|short| name == short.to_string())
            })?;
            return complete_flag_value(typed.skip(flag.len() + 1), known.name, api, state, lookup);
        }
        return Some(complete_flag(typed, &place.flags));
    }
    if !place.commands.is_empty() {
        let mut offers = Candidates::new(typed);
        for command in &place.commands {
            offers.add(command.name, command.about, Suffix::Space);
        }
        return Some(offers);
    }
    complete_argument(typed, api, &place.path, place.args, state, lookup)
}

/// Long flags, and short flags unless `--` has been typed.
fn complete_flag(typed: Prefix<'_>, flags: &[FlagSummary]) -> Candidates {
    let mut offers = Candidates::new(typed);
    for flag in flags {
        let name = format!("--{}", flag.name);
        let value = if flag.takes_value { format!("{name}=") } else { name.clone() };
        let end = if flag.takes_value { Suffix::Open } else { Suffix::Space };
        offers.add_labelled(&value, &name, flag.about, end);
        if let Some(short) = flag.short {
            offers.add(&format!("-{short}"), flag.about, Suffix::Space);
        }
    }
    offers
}

/// Candidates for a flag's value.
pub(super) fn complete_flag_value(
    typed: Prefix<'_>,
    flag: &str,
    api: Api,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let choices: &[&str] = match (flag, api) {
        ("write-out", Api::V3) => &["simple", "fields", "json", "protobuf", "table"],
        ("output", Api::V2) => &["simple", "extended", "json"],
        ("order", Api::V3) => &["ASCEND", "DESCEND"],
        ("sort-by", Api::V3) => &["CREATE", "KEY", "MODIFY", "VALUE", "VERSION"],
        ("consistency", Api::V3) => &["l", "s"],
        ("load", Api::V3) => &["s", "m", "l", "xl"],
        ("command-timeout" | "dial-timeout", Api::V3) => &["5s", "30s", "1m"],
        ("endpoints", _) | ("endpoint" | "peers", Api::V2) => {
            return complete_endpoint(typed, api, lookup);
        }
        ("lease", Api::V3) => return complete_lease(typed, lookup),
        ("user", Api::V3) => return complete_account(typed, lookup, AccountKind::User),
        ("cert" | "key" | "cacert" | "cert-file" | "key-file" | "ca-file", _) => {
            return Some(complete_path(typed, state, EntryFilter::Files));
        }
        ("data-dir" | "wal-dir" | "backup-dir" | "backup-wal-dir", _) => {
            return Some(complete_path(typed, state, EntryFilter::Directories));
        }
        ("prefix" | "hex" | "debug" | "insecure-transport" | "keys-only", Api::V3) => {
            &["true", "false"]
        }
        _ => return None,
    };
    let mut offers = Candidates::new(typed);
    choices.iter().for_each(|choice| offers.add(choice, "", Suffix::Space));
    Some(offers)
}

/// Completes the last item of a comma-separated list.
fn complete_endpoint(
    typed: Prefix<'_>,
    api: Api,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let key_reply = lookup.get_or_request(KeyQuery::default)?;
    let item_start = typed.text.rfind(',').map_or(0, |at| at + 1);
    let taken: Vec<&str> = typed.text[..item_start].split(',').collect();
    let mut offers = Candidates::new(typed.skip(item_start));
    for member in &key_reply.members {
        for url in &member.client_urls {
            let plain = url.strip_prefix("http://").filter(|_| api == Api::V3).unwrap_or(url);
            if !taken.contains(&plain) {
                offers.add(plain, Sentence::verbatim(&member.name), Suffix::Space);
            }
        }
    }
    Some(offers)
}

fn complete_lease(typed: Prefix<'_>, lookup: &mut ClusterLookup<'_>) -> Option<Candidates> {
    let key_reply = lookup.get_or_request(|| KeyQuery { leases: true, ..KeyQuery::default() })?;
    let mut offers = Candidates::new(typed);
    for lease in &key_reply.leases {
        let about = primitives::fill("{0} s, {1} keys", &[&lease.granted_ttl_s, &lease.keys.len()]);
        offers.add(&format!("{:016x}", lease.id), about, Suffix::Space);
    }
    Some(offers)
}

fn complete_member_id(typed: Prefix<'_>, lookup: &mut ClusterLookup<'_>) -> Option<Candidates> {
    let key_reply = lookup.get_or_request(KeyQuery::default)?;
    let mut offers = Candidates::new(typed);
    for member in &key_reply.members {
        let about =
            if member.name.is_empty() { member.peer_urls.join(",") } else { member.name.clone() };
        offers.add(&format!("{:x}", member.id), about, Suffix::Space);
    }
    Some(offers)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AccountKind {
    User,
    Role,
}

fn complete_account(
    typed: Prefix<'_>,
    lookup: &mut ClusterLookup<'_>,
    kind: AccountKind,
) -> Option<Candidates> {
    let key_reply = lookup.get_or_request(|| KeyQuery { auth: true, ..KeyQuery::default() })?;
    let mut offers = Candidates::new(typed);
    match kind {
        AccountKind::User => {
            key_reply.auth.users.iter().for_each(|(name, _)| offers.add(name, "", Suffix::Space));
        }
        AccountKind::Role => {
            key_reply.auth.roles.iter().for_each(|(name, _)| offers.add(name, "", Suffix::Space));
        }
    }
    Some(offers)
}

/// Nodes of the v2 store.
fn complete_v2_key(typed: Prefix<'_>, lookup: &mut ClusterLookup<'_>) -> Option<Candidates> {
    let key_reply: &KeyReply =
        lookup.get_or_request(|| KeyQuery { v2: true, ..KeyQuery::default() })?;
    let mut offers = Candidates::new(typed);
    let mut paths = Vec::new();
    for node in &key_reply.v2 {
        match node.value {
            None if typed.text.len() <= node.key.len() => {
                let value = format!("{}/", node.key);
                offers.add(&value, texts("directory"), Suffix::Open);
            }
            _ => paths.push(node.key.as_str()),
        }
    }
    add_paths(&mut offers, typed, &paths);
    Some(offers)
}

fn complete_argument(
    typed: Prefix<'_>,
    api: Api,
    path: &[&str],
    args: usize,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    if api == Api::V2 {
        return match (path, args) {
            (
                [
                    "set" | "get" | "mk" | "mkdir" | "rm" | "rmdir" | "ls" | "setdir" | "update"
                    | "updatedir" | "watch" | "exec-watch",
                ],
                0,
            ) => complete_v2_key(typed, lookup),
            (["member", "remove" | "update"], 0) => complete_member_id(typed, lookup),
            _ => None,
        };
    }
    match (path, args) {
        (["get" | "del" | "watch"], 0 | 1) | (["put"], 0) => others::complete_key(typed, lookup),
        (["role", "grant-permission"], 2 | 3) | (["role", "revoke-permission"], 1 | 2) => {
            others::complete_key(typed, lookup)
        }
        (["lease", "revoke" | "timetolive" | "keep-alive"], 0) => complete_lease(typed, lookup),
        (["member", "remove" | "update" | "promote"], 0) | (["move-leader"], 0) => {
            complete_member_id(typed, lookup)
        }
        (["snapshot", _], 0) => Some(complete_path(typed, state, EntryFilter::Files)),
        (["user", "delete" | "get" | "passwd" | "grant-role" | "revoke-role"], 0) => {
            complete_account(typed, lookup, AccountKind::User)
        }
        (["user", "grant-role" | "revoke-role"], 1) => {
            complete_account(typed, lookup, AccountKind::Role)
        }
        (["role", "delete" | "get" | "grant-permission" | "revoke-permission"], 0) => {
            complete_account(typed, lookup, AccountKind::Role)
        }
        (["role", "grant-permission"], 1) => {
            let mut offers = Candidates::new(typed);
            for permission in ["read", "write", "readwrite"] {
                offers.add(permission, "", Suffix::Space);
            }
            Some(offers)
        }
        _ => None,
    }
}
