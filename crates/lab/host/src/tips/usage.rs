//! Tips for usage errors: misspelt or misplaced flags, unquoted values, missing or extra arguments.

use etcdctl::outline::{self, Api};
use host_query::Tip;
use posix::{ByteString, Outcome, path};

use super::api_versions::{flag_in_error, offer_v2};
use super::finished_line::{EtcdctlCall, FinishedLine};
use super::spelling::closest_name;
use super::{Rule, fill, quote_word, say};

pub(super) const RULES: &[Rule] = &[
    negative_value_tip,
    single_dash_tip,
    misspelt_flag_tip,
    space_in_list_tip,
    unquoted_value_tip,
    extra_key_tip,
    missing_key_tip,
    missing_prefix_tip,
    missing_peer_urls_tip,
    missing_argument_tip,
    name_as_id_tip,
    bad_lease_tip,
    bad_ttl_tip,
    bad_format_tip,
    bad_number_tip,
    permission_type_tip,
    txn_compare_tip,
    txn_request_tip,
    missing_password_tip,
    missing_certificate_tip,
    missing_file_tip,
    shadowed_env_tip,
];

/// The flags of a command, or of the whole tool.
fn flag_names(case: &FinishedLine<'_>, call: &EtcdctlCall) -> Vec<&'static str> {
    let api = call.api.unwrap_or(Api::V3);
    // The command is the longest prefix of the words that resolves.
    let ends = (0..=call.words.len()).rev();
    let mut places =
        ends.filter_map(|end| outline::completion_context(case.profile, api, &call.words[..end]));
    let place = places.next().unwrap_or_default();
    place.flags.iter().map(|flag| flag.name).collect()
}

/// `put temperature -4`
fn negative_value_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let word = case.error_between("Error: unknown shorthand flag: ", "\n")?.split_once(" in ")?.1;
    let is_number = word.strip_prefix('-')?.starts_with(|c: char| c.is_ascii_digit());
    let call =
        case.etcdctl_call().filter(|call| is_number && call.words.iter().any(|it| it == word))?;
    let [command, key, value] = &call.words[..] else { return None };
    (command == "put" && value == word).then(|| {
        fill(
            "etcdctl takes {1} for a flag. Two dashes end the flags: etcdctl put {0} -- {1}",
            &[&quote_word(key), &quote_word(word)],
        )
        .offer(case.with_arguments(&["put", key, "--", word]))
    })
}

/// `-keys-only`
fn single_dash_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let line =
        case.error().lines().find_map(|line| line.split_once("Error: unknown shorthand flag: "))?;
    let word = line.1.split_once(" in -")?.1.trim();
    let call = case
        .etcdctl_call()
        .filter(|call| call.words.iter().any(|typed| typed[..] == *format!("-{word}")))?;
    let flag = long_flag(word, &flag_names(case, &call))?;
    let corrected = case.with_replaced(&format!("-{word}"), &format!("--{flag}"));
    Some(fill("Long flags start with two dashes: --{0}", &[&flag]).offer(corrected))
}

/// The flag, with its value, that was meant by a word after a single dash.
pub(super) fn long_flag(word: &str, names: &[&str]) -> Option<String> {
    let (name, value) = word.split_once('=').unwrap_or((word, ""));
    let exact = names.iter().find(|flag| **flag == name);
    let mut prefix_matches = names.iter().filter(|flag| name.len() > 2 && flag.starts_with(name));
    let flag = match (exact, prefix_matches.next()) {
        (Some(flag), _) => flag,
        (None, Some(flag)) if prefix_matches.next().is_none() => flag,
        _ => closest_name(name, names.iter().copied()).filter(|_| name.len() > 2)?,
    };
    Some(if value.is_empty() { flag.to_string() } else { format!("{flag}={value}") })
}

fn misspelt_flag_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = flag_in_error(case, "Error: unknown flag: --")
        .or_else(|| flag_in_error(case, "flag provided but not defined: -"))?;
    let call = case
        .etcdctl_call()
        .filter(|call| call.has_flag(name) || call.words.contains(&format!("-{name}")))?;
    if let Some(near) = closest_name(name, flag_names(case, &call)) {
        let corrected = case.with_replaced(&format!("--{name}"), &format!("--{near}"));
        return Some(
            fill("There is no flag --{0}. Did you mean --{1}?", &[&name, &near]).offer(corrected),
        );
    }
    // A flag of other commands.
    let owners: Vec<&str> = ["get", "put", "del", "watch"]
        .into_iter()
        .filter(|owner| {
            let place = outline::completion_context(case.profile, Api::V3, &[owner.to_string()]);
            place.is_some_and(|place| place.flags.iter().any(|flag| flag.name == name))
        })
        .collect();
    (call.api == Some(Api::V3) && !owners.is_empty())
        .then(|| fill("--{0} is a flag of {1}, not of this command.", &[&name, &owners.join(", ")]))
}

/// `--endpoints a:1, b:2`
fn space_in_list_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.etcdctl_call().filter(|call| {
        call.words.windows(2).any(|pair| {
            let listed = pair[0].ends_with(',') && pair[0].contains(':');
            let next = pair[1].contains(':')
                && pair[1].ends_with(|c: char| c.is_ascii_digit() || c == ',');
            listed && next
        })
    })?;
    (case.code != 0 && call.api.is_some()).then(|| {
        say("A space after a comma ends the list of endpoints. Remove it: --endpoints=A,B,C")
            .offer(case.line.replace(", ", ","))
    })
}

/// `put greeting hello world`, which stores `hello` and prints OK.
fn unquoted_value_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    if case
        .error_contains("Error: put command needs 1 argument and input from stdin or 2 arguments")
    {
        return Some(say("put needs a key and a value: etcdctl put KEY VALUE"));
    }
    let too_many = |call: &EtcdctlCall| {
        call.command() == "put" && call.subcommand.as_ref().is_some_and(|place| place.args > 2)
    };
    let call = case.etcdctl_call().filter(too_many)?;
    let plain = call.words.iter().all(|word| !word.starts_with('-') && !word.is_empty());
    let words = call.arguments();
    let [key, value @ ..] = &words[..] else { return None };
    let example = if plain {
        format!("put {key} \"{}\"", value.join(" "))
    } else {
        "put KEY \"SEVERAL WORDS\"".into()
    };
    Some(fill(
        "The shell splits arguments at spaces, so put stores only the first word of the value. Use \
         quotes: etcdctl {0}",
        &[&example],
    ).offer(case.with_arguments(&["put", key, &value.join(" ")]).filter(|_| plain)))
}

/// `get / --prefix --limit=10 /`
fn extra_key_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    if !case.error_contains(
        "too many arguments, only accept one argument when `--prefix` or `--from-key` is set",
    ) {
        return None;
    }
    let call =
        case.etcdctl_call().filter(|call| ["get", "del"].contains(&call.command().as_str()))?;
    let words = call.arguments();
    let [first, .., last] = &words[..] else { return None };
    let mut once = call.words.clone();
    once.remove(once.iter().rposition(|word| word == last)?);
    Some(
        fill(
            "--prefix and --from-key take one key only, but you gave both {0} and {1}. Remove one.",
            &[&first, &last],
        )
        .offer(case.with_arguments(&once).filter(|_| first == last)),
    )
}

/// `get --prefix --keys-only`
fn missing_key_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.error_between(
        "Error: ",
        " command needs one argument as key and an optional argument as range_end",
    )?;
    let call =
        case.etcdctl_call().filter(|call| ["get", "del"].contains(&call.command().as_str()))?;
    let name = call.command();
    Some(match call.has_flag("prefix") || call.has_flag("from-key") {
        true => fill(
            "The key is missing. To select all keys, use an empty prefix: etcdctl {0} \"\" \
             --prefix",
            &[&name],
        )
        .offer(case.with_replaced("get", "get \"\"").filter(|_| name == "get")),
        false if call.arguments().len() > 2 => fill(
            "{0} takes one key, or the start and end of a range. Put a key that contains spaces in \
             quotes.",
            &[&name],
        ),
        false => fill("The key is missing: etcdctl {0} KEY", &[&name]),
    })
}

/// `get / --keys-only`, which shows nothing.
fn missing_prefix_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let quiet = case.code == 0 && !case.has_output && case.commands.len() == 1;
    let call =
        case.etcdctl_call().filter(|call| call.api == Some(Api::V3) && call.command() == "get")?;
    let limits = ["prefix", "from-key", "rev", "count-only", "help", "write-out"];
    let simple = !limits.iter().any(|flag| call.has_flag(flag));
    let redirected = case.line.contains('>');
    let [key] = call.arguments()[..] else { return None };
    if !(quiet && simple && !redirected && key.starts_with('/')) {
        return None;
    }
    // A star is an ordinary character in a key, so it would spoil the prefix too.
    let prefix = key.trim_end_matches('*');
    let words = call.words.iter().map(|word| if word == key { prefix } else { word });
    let words = Vec::from_iter(words.chain(["--prefix"]));
    (!prefix.contains(['*', '?'])).then(|| {
        fill(
            "There is no key named exactly {0}. To read all keys with that prefix, type: etcdctl \
             get {1} --prefix",
            &[&key, &quote_word(prefix)],
        )
        .offer(case.with_arguments(&words))
    })
}

fn missing_peer_urls_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let has_url = case.etcdctl_call()?.arguments().iter().any(|word| word.contains("://"));
    if case.error_contains("Error: member peer urls not provided") && !has_url {
        return Some(say("The new member needs a peer URL: etcdctl member add NAME \
                         --peer-urls=http://HOST:2380"));
    }
    let call = case.failed_call().filter(|call| call.api == Some(Api::V3))?;
    let url = call.words.last().filter(|word| word.contains("://") && !word.starts_with('-'))?;
    let corrected = case.with_replaced(url, &format!("--peer-urls={url}"));
    let tip = match call.command().as_str() {
        _ if call.has_flag("peer-urls") => return None,
        "member add" => {
            say("Pass the URL with a flag: etcdctl member add NAME --peer-urls=http://HOST:2380")
        }
        "member update" => {
            return Some(offer_v2(case, say("This is v2 syntax, but etcdctl is using API v3.")));
        }
        _ => return None,
    };
    Some(tip.offer(corrected))
}

/// `snapshot save`
fn missing_argument_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.failed_call()?;
    let place = call.subcommand.as_ref().filter(|place| place.args != 1)?;
    let name = call.command();
    if let ["lease", "revoke" | "timetolive" | "keep-alive"] | ["member", "remove" | "promote"] =
        place.path[..]
    {
        return Some(fill(
            "{0} needs one ID. etcdctl {1} list shows the IDs.",
            &[&name, &place.path[0]],
        ));
    }
    let example = match (call.api?, name.as_str()) {
        _ if place.args > 0 => return None,
        (Api::V3, "snapshot save" | "snapshot status") => "backup.db",
        (Api::V2, "backup") if !call.has_flag("data-dir") => "--data-dir DIR --backup-dir BACKUP",
        (Api::V2, "set" | "mk" | "update") => "/name Alice",
        (Api::V2, "get" | "rm" | "watch") => "/name",
        (Api::V2, "mkdir" | "rmdir" | "setdir") => "/app",
        _ => return None,
    };
    let command = place.path.join(" ");
    Some(fill("{0} needs more arguments. For example: etcdctl {0} {1}", &[&command, &example]))
}

/// `member remove m2`
fn name_as_id_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let word = case
        .error_between("bad member ID arg (strconv.ParseUint: parsing \"", "\"")
        .or_else(|| {
            let is_move = case.etcdctl_call().is_some_and(|call| call.command() == "move-leader");
            case.error_between("Error: strconv.ParseUint: parsing \"", "\"").filter(|_| is_move)
        })?;
    Some(fill(
        "{0} is not a member ID. IDs are the hexadecimal numbers in the first column of etcdctl \
         member list.",
        &[&word],
    ))
}

fn bad_lease_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    (case.error_contains("bad lease ID") && case.error_contains("expecting ID in Hex")).then(|| {
        say("A lease ID is the hexadecimal number that etcdctl lease grant prints. etcdctl \
                 lease list shows all lease IDs.")
    })
}

fn bad_ttl_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    if case.error_contains("Error: lease grant command needs TTL argument") {
        return Some(say(
            "lease grant needs a TTL in seconds. For example: etcdctl lease grant 60",
        ));
    }
    let word = case.error_between("Error: bad TTL (strconv.ParseInt: parsing \"", "\"")?;
    Some(fill(
        "A TTL is a whole number of seconds without a unit, not {0}. For example: etcdctl lease \
         grant 60",
        &[&word],
    ))
}

fn bad_format_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    (case.error_contains("unsupported output format")
        || case.error_contains("not supported as output format"))
    .then(|| {
        say("This command does not support that output format. The formats are simple, table, \
             json, fields and protobuf.")
    })
}

/// An invalid revision, limit or duration.
fn bad_number_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let rest = case.error_between("Error: invalid argument \"", "\" flag")?;
    let (word, flag) = rest.split_once("\" for \"")?;
    let word = word.trim_end_matches('"');
    Some(if flag.contains("timeout") || flag.contains("time") {
        fill(
            "{0} is not a valid duration. Durations need a unit, such as 500ms, 5s or 1m.",
            &[&word],
        )
    } else {
        fill("{0} is not a valid value for {1}.", &[&word, &flag])
    })
}

fn permission_type_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.error_between("invalid permission type: ", "\n")?;
    Some(say("The permission types are read, write and readwrite: etcdctl role grant-permission \
              ROLE readwrite KEY"))
}

/// `mod(key) = 0`
fn txn_compare_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let wrong = case.error_contains("malformed comparison: ")
        || case.error_contains("invalid txn compare request: ");
    wrong.then(|| {
        say("A comparison needs a key and a value, both in double quotes: mod(\"key\") = \"0\". \
             You can compare value, version, create, mod or lease. An empty line ends the \
             comparisons.")
    })
}

fn txn_request_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let word = case.error_between("Error: invalid txn request: ", "\n")?;
    Some(fill(
        "{0} is not a valid request. After the comparisons, enter requests such as put key \
         \"value\", get key or del key. An empty line ends each section.",
        &[&word],
    ))
}

fn missing_password_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.error_contains("Error: empty password").then(|| {
        say("You can give the password in the command: etcdctl user add NAME:PASSWORD, or \
             --new-user-password=PASSWORD.")
    })
}

fn missing_certificate_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.error_contains("KeyFile and CertFile must both be present").then(|| {
        say("A client certificate also needs its private key. Pass both: --cert=FILE --key=FILE")
    })
}

/// A flag names a file that does not exist.
fn missing_file_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let before = ["Error: open ", "Error: stat ", "(stat ", "\topen "];
    let path = before
        .iter()
        .find_map(|before| case.error_between(before, ": no such file or directory"))?;
    let directory = ByteString::from(path::parent(path.as_bytes()));
    Some(fill(
        "There is no file {0} on this machine. Check the name with ls {1}",
        &[&path, &directory],
    ))
}

/// A flag and its environment variable are both set.
fn shadowed_env_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let name = match case.outcome()? {
        Outcome::ShadowedVariable(name) => name,
        _ => {
            let rest = case.error().split_once("conflicting environment variable")?.1;
            let name = &rest[rest.find("ETCDCTL_")?..];
            name.split(|c: char| !(c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_'))
                .next()?
        }
    };
    let is_exported = case.names.exported_variable(name).is_some();
    let tip =
        fill("You cannot set both {0} and its flag. Remove the flag, or type unset {0}", &[&name]);
    Some(tip.offer(is_exported.then(|| format!("unset {name}; {}", case.line))))
}
