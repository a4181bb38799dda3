//! Tips for mixing up etcdctl's v2 and v3 commands and flags, and for commands that only older
//! releases have.

use etcdctl::outline::{self, Api};
use host_query::command_line::{Change, join, quote};
use host_query::{OtherCluster, Tip};
use posix::{Cause, Outcome};
use proto::Profile;

use super::finished_line::{EtcdctlCall, FinishedLine};
use super::spelling::closest_name;
use super::{Rule, fill, say};

pub(super) const RULES: &[Rule] = &[
    unsupported_version_tip,
    v2_command_tip,
    hyphenated_command_tip,
    v3_command_tip,
    v2_flag_tip,
    v3_flag_tip,
    v2_directory_tip,
    v2_disabled_tip,
    moved_to_etcdutl_tip,
    removed_backup_tip,
    wrong_subcommand_tip,
    v2_syntax_tip,
    needless_variable_tip,
];

fn unsupported_version_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.call_failed_with(&Cause::UnsupportedApi)?;
    let value = case.report?.api.as_ref()?;
    Some(
        fill(
            "ETCDCTL_API is {0}, but etcdctl supports only 2 and 3. Type: export ETCDCTL_API=3",
            &[&value],
        )
        .offer(case.with_api(3)),
    )
}

fn unknown_command<'a>(case: &FinishedLine<'a>) -> Option<&'a str> {
    let Cause::UnknownCommand(name) = case.cause()? else { return None };
    (case.program()? == "etcdctl").then_some(name)
}

/// `etcdctl set` under API 3.
fn v2_command_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = unknown_command(case)?;
    let replace_with = |new: &str| {
        fill("{0} is a v2 command, but etcdctl is using API v3. Use {1}.", &[&name, &new])
    };
    let tip = match name {
        "set" | "update" => replace_with("etcdctl put KEY VALUE"),
        "ls" => replace_with("etcdctl get / --prefix --keys-only"),
        "rm" => replace_with("etcdctl del KEY"),
        "delete" | "remove" => {
            let tip = say("The command that deletes a key is del: etcdctl del KEY");
            return Some(tip.offer(case.with_replaced(name, "del")));
        }
        "rmdir" => replace_with("etcdctl del DIR/ --prefix"),
        "cluster-health" => replace_with("etcdctl endpoint health --cluster"),
        "backup" => replace_with("etcdctl snapshot save FILE"),
        "exec-watch" => replace_with("etcdctl watch KEY -- COMMAND"),
        "mk" => say("mk is a v2 command, but etcdctl is using API v3. Use etcdctl put KEY VALUE, \
                     or etcdctl txn to create a key only if it does not exist."),
        "mkdir" | "setdir" => fill(
            "{0} is a v2 command, but etcdctl is using API v3. Use keys with a common prefix, \
             because v3 has no directories.",
            &[&name],
        ),
        "updatedir" => {
            say("updatedir is a v2 command, but etcdctl is using API v3. Use etcdctl lease, \
                 because keys expire with their lease.")
        }
        _ => return None,
    };
    if case.report.is_some_and(|report| report.api.as_deref() == Some("2")) {
        let tip = fill(
            "From 3.6 on, etcdctl has only API v3 and ignores ETCDCTL_API=2. {0} needs an older \
             release.",
            &[&name],
        );
        return Some(offer_v2(case, tip));
    }
    let translated = v3_equivalent(&case.etcdctl_call()?).and_then(|it| case.with_arguments(&it));
    Some(offer_v2(case, tip).offer(translated))
}

/// The v3 arguments for those v2 commands that have a plain counterpart.
fn v3_equivalent(call: &EtcdctlCall) -> Option<Vec<String>> {
    let (flags, words): (Vec<&str>, Vec<&str>) =
        call.words.iter().map(String::as_str).partition(|word| word.starts_with('-'));
    let is_recursive = flags.iter().all(|flag| ["--recursive", "-r"].contains(flag));
    let prefix = |directory: &str| format!("{}/", directory.trim_end_matches('/'));
    let list = |dir| vec!["get".into(), prefix(dir), "--prefix".into(), "--keys-only".into()];
    Some(match words[..] {
        ["set", key, value] if flags.is_empty() => vec!["put".into(), key.into(), value.into()],
        ["rm", key] if flags.is_empty() => vec!["del".into(), key.into()],
        ["rm", dir] if is_recursive => vec!["del".into(), prefix(dir), "--prefix".into()],
        ["ls"] if is_recursive => list("/"),
        ["ls", dir] if is_recursive => list(dir),
        ["cluster-health"] if flags.is_empty() => {
            vec!["endpoint".into(), "health".into(), "--cluster".into()]
        }
        _ => return None,
    })
}

/// Offers the line in etcd 3.3, if it is valid v2. There, v2 is the default, so the other commands
/// of the same guide work as they are written too.
pub(super) fn offer_v2(case: &FinishedLine<'_>, tip: Tip) -> Tip {
    let call = case.etcdctl_call().filter(|call| is_valid_v2(case, call));
    let is_v3_chosen = case.line.contains("ETCDCTL_API=3");
    match call {
        Some(_) if case.profile == Profile::V3_3 => tip.offer(case.with_api(2)),
        Some(_) if !is_v3_chosen => tip.offer_in(OtherCluster::Release("3.3".into()), case.line),
        _ => tip,
    }
}

fn is_valid_v2(case: &FinishedLine<'_>, call: &EtcdctlCall) -> bool {
    let place = outline::completion_context(case.profile, Api::V2, &call.words);
    place.is_some_and(|place| !place.path.is_empty())
}

/// Any other command or flag that only v2 has, such as `etcdctl -o json get`.
fn v2_syntax_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.etcdctl_call().filter(|call| call.api == Some(Api::V3))?;
    (call.subcommand.is_none() && is_valid_v2(case, &call))
        .then(|| offer_v2(case, say("This is v2 syntax, but etcdctl is using API v3.")))
}

/// `etcdctl endpoint-health`
fn hyphenated_command_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = unknown_command(case)?;
    let words: Vec<String> = name.splitn(2, ['-', '_']).map(String::from).collect();
    let place = outline::completion_context(case.profile, Api::V3, &words)?;
    (words.len() == 2 && place.path.len() == 2).then(|| {
        fill("This command is two words: etcdctl {0}", &[&place.path.join(" ")])
            .offer(case.with_words(&[name], &place.path))
    })
}

/// `etcdctl put` under API 2.
fn v3_command_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Cause::NoHelpTopic(name) = case.cause()? else { return None };
    let name = name.as_str();
    if name == "version" {
        return Some(
            say("In API v2, use the flag: etcdctl --version")
                .offer(case.with_replaced(name, "--version")),
        );
    }
    let v3 = outline::completion_context(case.profile, Api::V3, &[name.to_string()])?;
    let mut v2 = outline::completion_context(case.profile, Api::V2, &[])?.commands.into_iter();
    if v3.path.first() != Some(&name) || v2.any(|command| command.name == name) {
        return None;
    }
    let call = case.etcdctl_call().filter(|call| call.words.iter().any(|word| word == name))?;

    // The flags for TLS and for the user have other names in v3.
    let renamed =
        [("ca-file", "cacert"), ("cert-file", "cert"), ("key-file", "key"), ("username", "user")];
    let to_v3 = |text: String| {
        let given = renamed.iter().filter(|it| call.has_flag(it.0));
        given.fold(text, |text, (old, new)| {
            Change::value(&format!("--{old}"), &format!("--{new}")).apply(&text).unwrap_or(text)
        })
    };
    let words = to_v3(join(&call.words));
    Some(
        fill(
            "{0} needs API v3, but etcdctl is using v2. Type ETCDCTL_API=3 etcdctl {1}, or export \
         ETCDCTL_API=3 to make v3 the default.",
            &[&name, &words],
        )
        .offer(case.with_api(3).map(to_v3)),
    )
}

/// `--ca-file` under API 3.
fn v2_flag_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = unknown_flag(case, Api::V3)?;
    let replace_with = |new: &str| {
        fill("--{0} is a v2 flag, but etcdctl is using API v3. Use {1}.", &[&name, &new])
    };
    let rename = |new: &str| replace_with(new).offer(case.with_replaced(&format!("--{name}"), new));
    let tip = match name {
        "ca-file" => rename("--cacert"),
        "cert-file" => rename("--cert"),
        "key-file" => rename("--key"),
        "recursive" => replace_with("--prefix"),
        "endpoint" | "peers" => rename("--endpoints"),
        "username" => rename("--user"),
        "total-timeout" => rename("--command-timeout"),
        "timeout" => rename("--dial-timeout"),
        "swap-with-value" => replace_with("etcdctl txn"),
        "after-index" => replace_with("--rev"),
        "output" => {
            say("--output is a v2 flag, but etcdctl is using API v3. Use --write-out or -w.")
        }
        "sort" => {
            say("--sort is a v2 flag, but etcdctl is using API v3. Use --sort-by and --order.")
        }
        "ttl" => {
            say("--ttl is a v2 flag, but etcdctl is using API v3. Use --lease with an ID from \
                 etcdctl lease grant.")
        }
        "version" => say("In API v3, use the subcommand: etcdctl version")
            .offer(case.with_replaced("--version", "version")),
        _ => return None,
    };
    Some(offer_v2(case, tip))
}

/// `--cacert` under API 2.
fn v3_flag_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = unknown_flag(case, Api::V2)?;
    let replace_with = |old: &str| {
        fill("--{0} is a v3 flag, but etcdctl is using API v2. Use {1}.", &[&name, &old])
    };
    let call = case.etcdctl_call()?;
    let is_v3 = outline::completion_context(case.profile, Api::V3, &call.words).is_some();
    let tip = match name {
        "cacert" => replace_with("--ca-file"),
        "cert" => replace_with("--cert-file"),
        "key" => replace_with("--key-file"),
        "user" => replace_with("--username"),
        "write-out" | "w" => fill(
            "--{0} is a v3 flag, but etcdctl is using API v2. Use --output or -o, before the \
             command.",
            &[&name],
        ),
        "prefix" | "keys-only" | "from-key" | "print-value-only" | "limit" | "rev" | "lease"
        | "prev-kv" | "command-timeout" | "cluster" => fill(
            "--{0} is a v3 flag, but etcdctl is using API v2. Put ETCDCTL_API=3 before etcdctl.",
            &[&name],
        ),
        _ => return None,
    };
    Some(tip.offer(case.with_api(3).filter(|_| is_v3)))
}

/// The flag that etcdctl does not have in this API, if it is using that API.
fn unknown_flag<'a>(case: &FinishedLine<'a>, api: Api) -> Option<&'a str> {
    let Cause::UnknownFlag(name) = case.cause()? else { return None };
    (case.etcdctl_call()?.api == Some(api)).then_some(name)
}

/// `etcdctl get /` under API 2.
fn v2_directory_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Cause::V2Directory(key) = case.cause()? else { return None };
    let key = quote(key);
    let call = case.etcdctl_call()?;
    let new = ["prefix", "keys-only", "from-key"].iter().any(|flag| call.has_flag(flag));
    Some(if new {
        fill(
            "etcdctl is using API v2, where {0} is a directory and these flags do not apply. Put \
             ETCDCTL_API=3 before etcdctl, or type etcdctl ls --recursive {0}",
            &[&key],
        )
        .offer(case.with_api(3))
    } else {
        fill("{0} is a directory in the v2 store. Type: etcdctl ls {0}", &[&key])
            .offer(case.with_replaced("get", "ls"))
    })
}

/// The members do not serve the v2 API.
fn v2_disabled_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.call_failed_with(&Cause::V2Disabled)?;
    let tip =
        say("These members do not serve the v2 API. etcd 3.4 and 3.5 need --enable-v2 for that.");
    // The other cluster's shell does not have this one's variables.
    let line = match case.names.exported_variable("ETCDCTL_API") {
        Some("2") if !case.line.contains("ETCDCTL_API=2") => {
            format!("export ETCDCTL_API=2; {}", case.line)
        }
        _ => case.line.into(),
    };
    Some(tip.offer_in(OtherCluster::V2Api, line))
}

/// `etcdctl snapshot restore` where only etcdutl has it.
fn moved_to_etcdutl_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.etcdctl_call().filter(|call| {
        let words: Vec<&str> = call.words.iter().map(String::as_str).collect();
        matches!(words[..], ["snapshot", "restore" | "status", ..])
    })?;
    let gone = case.profile >= Profile::V3_6 && call.command() != call.words[..2].join(" ");
    gone.then(|| {
        fill(
            "In etcd 3.6, this command moved to etcdutl. Type: etcdutl snapshot {0} ...",
            &[&call.words[1]],
        )
        .offer(case.with_replaced("etcdctl", "etcdutl"))
    })
}

/// `etcdutl backup` where it is gone.
fn removed_backup_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Cause::UnknownCommand(name) = case.cause()? else { return None };
    (case.program()? == "etcdutl" && name == "backup").then(|| {
        say("etcd 3.6 removed this command. On a running member, use etcdctl snapshot save FILE.")
            .offer_in(OtherCluster::Release("3.5".into()), case.line)
    })
}

/// `etcdctl member lst`: the tool shows its help.
fn wrong_subcommand_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case
        .etcdctl_call()
        .filter(|call| call.api == Some(Api::V3) && call.subcommand.is_none())?;
    let at = (1..call.words.len()).find(|at| {
        let place = outline::completion_context(case.profile, Api::V3, &call.words[..*at]);
        place.is_some_and(|place| place.path.len() == 1 && !place.commands.is_empty())
            && !call.words[*at].starts_with('-')
    })?;
    let group = outline::completion_context(case.profile, Api::V3, &call.words[..at])?;
    let name = group.path[0];
    let typed = &call.words[at];
    if group.commands.iter().any(|command| command.name == typed)
        || is_valid_v2(case, &call) && typed != "remove"
    {
        return None;
    }
    let replacement = match (name, typed.as_str()) {
        ("member", "ls") | ("lease", "ls") | ("user", "ls") | ("role", "ls") => Some("list"),
        ("lease", "create" | "add" | "new") => Some("grant"),
        ("lease", "ttl" | "get") => Some("timetolive"),
        ("lease" | "member", "delete" | "rm") => {
            Some(if name == "lease" { "revoke" } else { "remove" })
        }
        ("user" | "role", "remove" | "rm") => Some("delete"),
        ("snapshot", "create" | "backup") => Some("save"),
        _ => closest_name(typed, group.commands.iter().map(|command| command.name)),
    };
    Some(match replacement {
        Some(replacement) => fill(
            "{0} has no subcommand {1}. Did you mean etcdctl {0} {2}?",
            &[&name, &typed, &replacement],
        )
        .offer(case.with_replaced(typed, replacement)),
        None => {
            let names: Vec<&str> = group.commands.iter().map(|command| command.name).collect();
            fill(
                "{0} has no subcommand {1}. Its subcommands are {2}.",
                &[&name, &typed, &names.join(", ")],
            )
        }
    })
}

/// `export ETCDCTL_API=3` where there is only that API.
fn needless_variable_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let is_exported = case.names.exported_variable("ETCDCTL_API") == Some("3");
    (is_exported && case.outcome()? == &Outcome::Succeeded(Cause::NeedlessApiVariable)).then(|| {
        say("The warning is harmless: from 3.6 on, etcdctl has only API v3. To stop it, type unset ETCDCTL_API")
            .offer("unset ETCDCTL_API".to_string())
    })
}
