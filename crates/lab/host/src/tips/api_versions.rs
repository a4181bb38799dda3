//! Tips for mixing up etcdctl's v2 and v3 commands and flags, and for commands that only older
//! releases have.

use etcdctl::outline::{self, Api};
use primitives::Sentence;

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
    wrong_subcommand_tip,
    missing_shell_tip,
];

fn unsupported_version_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let line = case.output.lines().find(|line| line.starts_with("unsupported API version"))?;
    let value = line.rsplit(' ').next().unwrap_or_default();
    Some(fill(
        "ETCDCTL_API is {0}, but etcdctl supports only 2 and 3. Type: export ETCDCTL_API=3",
        &[&value],
    ))
}

/// `etcdctl set` under API 3.
fn v2_command_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = case.output_between("Error: unknown command \"", "\" for \"etcdctl\"")?;
    let replace_with = |new: &str| {
        fill("{0} is a v2 command, but etcdctl is using API v3. Use {1}.", &[&name, &new])
    };
    Some(match name {
        "set" | "update" => replace_with("etcdctl put KEY VALUE"),
        "ls" => replace_with("etcdctl get / --prefix --keys-only"),
        "rm" => replace_with("etcdctl del KEY"),
        "delete" | "remove" => say("The command that deletes a key is del: etcdctl del KEY"),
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
    })
}

/// `etcdctl endpoint-health`
fn hyphenated_command_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = case.output_between("Error: unknown command \"", "\" for \"etcdctl\"")?;
    let words: Vec<String> = name.splitn(2, ['-', '_']).map(String::from).collect();
    let place = outline::completion_context(case.profile, Api::V3, &words)?;
    (words.len() == 2 && place.path.len() == 2)
        .then(|| fill("This command is two words: etcdctl {0}", &[&place.path.join(" ")]))
}

/// `etcdctl put` under API 2.
fn v3_command_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = case.output_between("No help topic for '", "'")?;
    if name == "version" {
        return Some(say("In API v2, use the flag: etcdctl --version"));
    }
    let v3 = outline::completion_context(case.profile, Api::V3, &[name.to_string()])?;
    let mut v2 = outline::completion_context(case.profile, Api::V2, &[])?.commands.into_iter();
    if v3.path.first() != Some(&name) || v2.any(|command| command.name == name) {
        return None;
    }
    let call = case.etcdctl_calls().find(|call| call.words.iter().any(|word| word == name))?;
    let words = call.words.join(" ");
    Some(fill(
        "{0} needs API v3, but etcdctl is using v2. Type ETCDCTL_API=3 etcdctl {1}, or export \
         ETCDCTL_API=3 to make v3 the default.",
        &[&name, &words],
    ))
}

/// `--ca-file` under API 3.
fn v2_flag_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = flag_in_error(case, "Error: unknown flag: --")?;
    let replace_with = |new: &str| {
        fill("--{0} is a v2 flag, but etcdctl is using API v3. Use {1}.", &[&name, &new])
    };
    Some(match name {
        "ca-file" => replace_with("--cacert"),
        "cert-file" => replace_with("--cert"),
        "key-file" => replace_with("--key"),
        "recursive" => replace_with("--prefix"),
        "endpoint" | "peers" => replace_with("--endpoints"),
        "username" => replace_with("--user"),
        "total-timeout" => replace_with("--command-timeout"),
        "timeout" => replace_with("--dial-timeout"),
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
        "version" => say("In API v3, use the subcommand: etcdctl version"),
        _ => return None,
    })
}

/// `--cacert` under API 2.
fn v3_flag_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let name = flag_in_error(case, "flag provided but not defined: -")?;
    let replace_with = |old: &str| {
        fill("--{0} is a v3 flag, but etcdctl is using API v2. Use {1}.", &[&name, &old])
    };
    Some(match name {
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
    })
}

/// The name of the flag that an error ends with.
pub(super) fn flag_in_error<'a>(case: &FinishedLine<'a>, before: &str) -> Option<&'a str> {
    let line = case.output.lines().find_map(|line| line.split_once(before))?.1;
    Some(line.trim())
}

/// `etcdctl get /` under API 2.
fn v2_directory_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let call = case
        .etcdctl_calls()
        .find(|call| call.api == Some(Api::V2) && call.words.iter().any(|word| word == "get"))?;
    // Unknown flags make the v2 command lookup fail, so find the command by name.
    let mut words = call.words.iter().filter(|word| !word.starts_with('-'));
    words.find(|word| *word == "get");
    let key = words.next()?;
    case.output.lines().find(|line| line.ends_with(": is a directory"))?;
    let new = ["prefix", "keys-only", "from-key"].iter().any(|flag| call.has_flag(flag));
    Some(if new {
        fill(
            "etcdctl is using API v2, where {0} is a directory and these flags do not apply. Put \
             ETCDCTL_API=3 before etcdctl, or type etcdctl ls --recursive {0}",
            &[&key],
        )
    } else {
        fill("{0} is a directory in the v2 store. Type: etcdctl ls {0}", &[&key])
    })
}

/// The members do not serve the v2 API.
fn v2_disabled_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let failed =
        case.code != 0 && case.etcdctl_calls().any(|call: EtcdctlCall| call.api == Some(Api::V2));
    let off = case.output_contains("404 page not found")
        || case
            .output_contains("response is invalid json. The endpoint is probably not valid etcd");
    (failed && off).then(|| {
        say(
            "These members do not serve the v2 API. etcd 3.4 and 3.5 need --enable-v2 for that. To \
             use v3, type: ETCDCTL_API=3 etcdctl ...",
        )
    })
}

/// `etcdctl snapshot restore` where only etcdutl has it.
fn moved_to_etcdutl_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let call = case.etcdctl_calls().find(|call| {
        let words: Vec<&str> = call.words.iter().map(String::as_str).collect();
        matches!(words[..], ["snapshot", "restore" | "status", ..])
    })?;
    let gone = case.profile >= proto::Profile::V3_6 && call.command() != call.words[..2].join(" ");
    gone.then(|| {
        fill(
            "In etcd 3.6, this command moved to etcdutl. Type: etcdutl snapshot {0} ...",
            &[&call.words[1]],
        )
    })
}

/// `etcdctl member lst`: the tool shows its help.
fn wrong_subcommand_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let call =
        case.etcdctl_calls().find(|call| call.api == Some(Api::V3) && call.subcommand.is_none())?;
    let at = (1..call.words.len()).find(|at| {
        let place = outline::completion_context(case.profile, Api::V3, &call.words[..*at]);
        place.is_some_and(|place| place.path.len() == 1 && !place.commands.is_empty())
            && !call.words[*at].starts_with('-')
    })?;
    let group = outline::completion_context(case.profile, Api::V3, &call.words[..at])?;
    let name = group.path[0];
    let typed = &call.words[at];
    if group.commands.iter().any(|command| command.name == typed) || !case.output_contains("USAGE")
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
        ),
        None => {
            let names: Vec<&str> = group.commands.iter().map(|command| command.name).collect();
            fill(
                "{0} has no subcommand {1}. Its subcommands are {2}.",
                &[&name, &typed, &names.join(", ")],
            )
        }
    })
}

/// `kubectl exec etcd-NODE -- sh -c "etcdctl ..."` with an image that has only etcd's programs.
fn missing_shell_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let program = case.output_between("unable to start container process: exec: \"", "\"")?;
    let is_exec = |words: &Vec<&str>| words.contains(&"exec") && words.contains(&program);
    let mut all = case.commands.iter().map(|simple| {
        simple.words.iter().map(|word| word.as_deref().unwrap_or("...")).collect::<Vec<_>>()
    });
    let words = all.find(is_exec)?;
    let (outer, inner) = words.split_at(words.iter().position(|word| *word == "--")?);
    let is_shell = ["sh", "bash"].contains(&program.rsplit('/').next()?);
    if !is_shell || !outer.iter().any(|word| word.starts_with("etcd")) {
        return None;
    }
    let script = inner.get(3).filter(|_| inner.get(2) == Some(&"-c")).unwrap_or(&"");
    let mut direct: Vec<&str> = Vec::new();
    for word in script.split_whitespace().filter(|word| !["ETCDCTL_API=3", "\\"].contains(word)) {
        // Course notes repeat the key `/`, which etcdctl refuses together with `--prefix`.
        if word != "/" || !direct.contains(&word) {
            direct.push(word);
        }
    }
    let is_simple = direct.first().is_some_and(|first| ["etcdctl", "etcdutl"].contains(first))
        && !script.contains([';', '&', '$']);
    let direct = if is_simple { direct.join(" ") } else { "etcdctl ...".into() };
    Some(fill(
        "Current etcd images have no shell, so run etcdctl directly: {0} -- {1}",
        &[&outer.join(" "), &direct],
    ))
}
