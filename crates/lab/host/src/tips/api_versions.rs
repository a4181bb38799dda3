//! Tips for mixing up etcdctl's v2 and v3 commands and flags, and for commands that only older
//! releases have.

use etcdctl::outline::{self, Api};

use super::Rule;
use super::finished_line::{EtcdctlCall, FinishedLine};
use super::spelling::closest_name;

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

fn unsupported_version_tip(case: &FinishedLine<'_>) -> Option<String> {
    let line = case.output.lines().find(|line| line.starts_with("unsupported API version"))?;
    let value = line.rsplit(' ').next().unwrap_or_default();
    Some(format!(
        "ETCDCTL_API is {value}, but etcdctl supports only 2 and 3. Type: export ETCDCTL_API=3"
    ))
}

/// The v3 replacement for each v2 command.
const V3_COMMANDS: &[(&str, &str)] = &[
    ("set", "etcdctl put KEY VALUE"),
    ("update", "etcdctl put KEY VALUE"),
    ("mk", "etcdctl put KEY VALUE, or etcdctl txn to create a key only if it does not exist"),
    ("ls", "etcdctl get / --prefix --keys-only"),
    ("rm", "etcdctl del KEY"),
    ("rmdir", "etcdctl del DIR/ --prefix"),
    ("mkdir", "keys with a common prefix, because v3 has no directories"),
    ("setdir", "keys with a common prefix, because v3 has no directories"),
    ("updatedir", "etcdctl lease, because keys expire with their lease"),
    ("cluster-health", "etcdctl endpoint health --cluster"),
    ("backup", "etcdctl snapshot save FILE"),
    ("exec-watch", "etcdctl watch KEY -- COMMAND"),
];

/// `etcdctl set` under API 3.
fn v2_command_tip(case: &FinishedLine<'_>) -> Option<String> {
    let name = case.output_between("Error: unknown command \"", "\" for \"etcdctl\"")?;
    let (_, replacement) = V3_COMMANDS.iter().find(|(old, _)| *old == name)?;
    Some(format!("{name} is a v2 command, but etcdctl is using API v3. Use {replacement}."))
}

/// `etcdctl endpoint-health`
fn hyphenated_command_tip(case: &FinishedLine<'_>) -> Option<String> {
    let name = case.output_between("Error: unknown command \"", "\" for \"etcdctl\"")?;
    let words: Vec<String> = name.splitn(2, ['-', '_']).map(String::from).collect();
    let place = outline::completion_context(case.profile, Api::V3, &words)?;
    (words.len() == 2 && place.path.len() == 2)
        .then(|| format!("This command is two words: etcdctl {}", place.path.join(" ")))
}

/// `etcdctl put` under API 2.
fn v3_command_tip(case: &FinishedLine<'_>) -> Option<String> {
    let name = case.output_between("No help topic for '", "'")?;
    if name == "version" {
        return Some("In API v2, use the flag: etcdctl --version".into());
    }
    let v3 = outline::completion_context(case.profile, Api::V3, &[name.to_string()])?;
    let mut v2 = outline::completion_context(case.profile, Api::V2, &[])?.commands.into_iter();
    if v3.path.first() != Some(&name) || v2.any(|command| command.name == name) {
        return None;
    }
    let call = case.etcdctl_calls().find(|call| call.words.iter().any(|word| word == name))?;
    let words = call.words.join(" ");
    Some(format!(
        "{name} needs API v3, but etcdctl is using v2. Type ETCDCTL_API=3 etcdctl {words}, or \
         export ETCDCTL_API=3 to make v3 the default."
    ))
}

/// v2 flags and their v3 replacements.
const V3_FLAGS: &[(&str, &str)] = &[
    ("ca-file", "--cacert"),
    ("cert-file", "--cert"),
    ("key-file", "--key"),
    ("recursive", "--prefix"),
    ("endpoint", "--endpoints"),
    ("peers", "--endpoints"),
    ("output", "--write-out or -w"),
    ("username", "--user"),
    ("sort", "--sort-by and --order"),
    ("ttl", "--lease with an ID from etcdctl lease grant"),
    ("total-timeout", "--command-timeout"),
    ("timeout", "--dial-timeout"),
    ("swap-with-value", "etcdctl txn"),
    ("after-index", "--rev"),
];

/// `--ca-file` under API 3.
fn v2_flag_tip(case: &FinishedLine<'_>) -> Option<String> {
    let name = flag_in_error(case, "Error: unknown flag: --")?;
    if name == "version" {
        return Some("In API v3, use the subcommand: etcdctl version".into());
    }
    let (_, new) = V3_FLAGS.iter().find(|(old, _)| *old == name)?;
    Some(format!("--{name} is a v2 flag, but etcdctl is using API v3. Use {new}."))
}

/// `--cacert` under API 2.
fn v3_flag_tip(case: &FinishedLine<'_>) -> Option<String> {
    let name = flag_in_error(case, "flag provided but not defined: -")?;
    let old = match name {
        "cacert" => "Use --ca-file.",
        "cert" => "Use --cert-file.",
        "key" => "Use --key-file.",
        "write-out" | "w" => "Use --output or -o, before the command.",
        "user" => "Use --username.",
        "prefix" | "keys-only" | "from-key" | "print-value-only" | "limit" | "rev" | "lease"
        | "prev-kv" | "command-timeout" | "cluster" => {
            return Some(format!(
                "--{name} is a v3 flag, but etcdctl is using API v2. Put ETCDCTL_API=3 before \
                 etcdctl."
            ));
        }
        _ => return None,
    };
    Some(format!("--{name} is a v3 flag, but etcdctl is using API v2. {old}"))
}

/// The name of the flag that an error ends with.
pub(super) fn flag_in_error<'a>(case: &FinishedLine<'a>, before: &str) -> Option<&'a str> {
    let line = case.output.lines().find_map(|line| line.split_once(before))?.1;
    Some(line.trim())
}

/// `etcdctl get /` under API 2.
fn v2_directory_tip(case: &FinishedLine<'_>) -> Option<String> {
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
        format!(
            "etcdctl is using API v2, where {key} is a directory and these flags do not apply. Put \
             ETCDCTL_API=3 before etcdctl, or type etcdctl ls --recursive {key}"
        )
    } else {
        format!("{key} is a directory in the v2 store. Type: etcdctl ls {key}")
    })
}

/// The members do not serve the v2 API.
fn v2_disabled_tip(case: &FinishedLine<'_>) -> Option<String> {
    let failed =
        case.code != 0 && case.etcdctl_calls().any(|call: EtcdctlCall| call.api == Some(Api::V2));
    let off = case.output_contains("404 page not found")
        || case
            .output_contains("response is invalid json. The endpoint is probably not valid etcd");
    (failed && off).then(|| {
        "These members do not serve the v2 API. etcd 3.4 and 3.5 need --enable-v2 for that. To use \
         v3, type: ETCDCTL_API=3 etcdctl ..."
            .into()
    })
}

/// `etcdctl snapshot restore` where only etcdutl has it.
fn moved_to_etcdutl_tip(case: &FinishedLine<'_>) -> Option<String> {
    let call = case.etcdctl_calls().find(|call| {
        let words: Vec<&str> = call.words.iter().map(String::as_str).collect();
        matches!(words[..], ["snapshot", "restore" | "status", ..])
    })?;
    let gone = case.profile >= proto::Profile::V3_6 && call.command() != call.words[..2].join(" ");
    gone.then(|| {
        format!(
            "In etcd 3.6, this command moved to etcdutl. Type: etcdutl snapshot {} ...",
            call.words[1]
        )
    })
}

/// `etcdctl member lst`: the tool shows its help.
fn wrong_subcommand_tip(case: &FinishedLine<'_>) -> Option<String> {
    let call =
        case.etcdctl_calls().find(|call| call.api == Some(Api::V3) && call.subcommand.is_none())?;
    let at = (1..call.words.len()).find(|at| {
        let place = outline::completion_context(case.profile, Api::V3, &call.words[..*at]);
        place.is_some_and(|place| place.path.len() == 1 && !place.commands.is_empty())
            && !call.words[*at].starts_with('-')
    })?;
    let group = outline::completion_context(case.profile, Api::V3, &call.words[..at])?;
    let (name, typed) = (group.path[0], &call.words[at]);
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
        Some(replacement) => {
            format!("{name} has no subcommand {typed}. Did you mean etcdctl {name} {replacement}?")
        }
        None => {
            let names: Vec<&str> = group.commands.iter().map(|command| command.name).collect();
            format!("{name} has no subcommand {typed}. Its subcommands are {}.", names.join(", "))
        }
    })
}

/// `kubectl exec etcd-NODE -- sh -c "etcdctl ..."` with an image that has only etcd's programs.
fn missing_shell_tip(case: &FinishedLine<'_>) -> Option<String> {
    const EXPLANATION: &str = "Current etcd images have no shell, so run etcdctl directly";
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
    Some(format!("{EXPLANATION}: {} -- {direct}", outer.join(" ")))
}
