//! Tips for usage errors: misspelt or misplaced flags, unquoted values, missing or extra arguments.

use etcdctl::outline::{self, Api};
use posix::{ByteString, path};

use super::Rule;
use super::api_versions::flag_in_error;
use super::finished_line::{EtcdctlCall, FinishedLine};
use super::spelling::closest_name;

pub(super) const RULES: &[Rule] = &[
    single_dash_tip,
    misspelt_flag_tip,
    space_in_list_tip,
    unquoted_value_tip,
    extra_key_tip,
    missing_key_tip,
    missing_prefix_tip,
    missing_peer_urls_tip,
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

/// `-keys-only`
fn single_dash_tip(case: &FinishedLine<'_>) -> Option<String> {
    let line =
        case.output.lines().find_map(|line| line.split_once("Error: unknown shorthand flag: "))?;
    let word = line.1.split_once(" in -")?.1.trim();
    let (name, value) = word.split_once('=').map_or((word, ""), |(name, value)| (name, value));
    let call = case
        .etcdctl_calls()
        .find(|call| call.words.iter().any(|typed| typed[..] == *format!("-{word}")))?;
    let names = flag_names(case, &call);
    let exact = names.iter().find(|flag| **flag == name);
    let mut prefix_matches = names.iter().filter(|flag| name.len() > 2 && flag.starts_with(name));
    let flag = match (exact, prefix_matches.next()) {
        (Some(flag), _) => flag,
        (None, Some(flag)) if prefix_matches.next().is_none() => flag,
        _ => closest_name(name, names.iter().copied()).filter(|_| name.len() > 2)?,
    };
    let value = if value.is_empty() { String::new() } else { format!("={value}") };
    Some(format!("Long flags start with two dashes: --{flag}{value}"))
}

fn misspelt_flag_tip(case: &FinishedLine<'_>) -> Option<String> {
    let name = flag_in_error(case, "Error: unknown flag: --")
        .or_else(|| flag_in_error(case, "flag provided but not defined: -"))?;
    let call = case
        .etcdctl_calls()
        .find(|call| call.has_flag(name) || call.words.contains(&format!("-{name}")))?;
    if let Some(near) = closest_name(name, flag_names(case, &call)) {
        return Some(format!("There is no flag --{name}. Did you mean --{near}?"));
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
        .then(|| format!("--{name} is a flag of {}, not of this command.", owners.join(", ")))
}

/// `--endpoints a:1, b:2`
fn space_in_list_tip(case: &FinishedLine<'_>) -> Option<String> {
    let call = case.etcdctl_calls().find(|call| {
        call.words.windows(2).any(|pair| {
            let listed = pair[0].ends_with(',') && pair[0].contains(':');
            let next = pair[1].contains(':')
                && pair[1].ends_with(|c: char| c.is_ascii_digit() || c == ',');
            listed && next
        })
    })?;
    (case.code != 0 && call.api.is_some()).then(|| {
        "A space after a comma ends the list of endpoints. Remove it: --endpoints=A,B,C".into()
    })
}

/// `put greeting hello world`, which stores `hello` and prints OK.
fn unquoted_value_tip(case: &FinishedLine<'_>) -> Option<String> {
    if case
        .output_contains("Error: put command needs 1 argument and input from stdin or 2 arguments")
    {
        return Some("put needs a key and a value: etcdctl put KEY VALUE".into());
    }
    let too_many = |call: &EtcdctlCall| {
        call.command() == "put" && call.subcommand.as_ref().is_some_and(|place| place.args > 2)
    };
    let call = case.etcdctl_calls().find(too_many)?;
    let plain = call.words.iter().all(|word| !word.starts_with('-') && !word.is_empty());
    let words = call.arguments();
    let [key, value @ ..] = &words[..] else { return None };
    let example = if plain {
        format!("put {key} \"{}\"", value.join(" "))
    } else {
        "put KEY \"SEVERAL WORDS\"".into()
    };
    Some(format!(
        "The shell splits arguments at spaces, so put stores only the first word of the value. Use \
         quotes: etcdctl {example}"
    ))
}

/// `get / --prefix --limit=10 /`
fn extra_key_tip(case: &FinishedLine<'_>) -> Option<String> {
    if !case.output_contains(
        "too many arguments, only accept one argument when `--prefix` or `--from-key` is set",
    ) {
        return None;
    }
    let call =
        case.etcdctl_calls().find(|call| ["get", "del"].contains(&call.command().as_str()))?;
    let words = call.arguments();
    let [first, .., last] = &words[..] else { return None };
    Some(format!(
        "--prefix and --from-key take one key only, but you gave both {first} and {last}. Remove \
         one."
    ))
}

/// `get --prefix --keys-only`
fn missing_key_tip(case: &FinishedLine<'_>) -> Option<String> {
    case.output_between(
        "Error: ",
        " command needs one argument as key and an optional argument as range_end",
    )?;
    let call =
        case.etcdctl_calls().find(|call| ["get", "del"].contains(&call.command().as_str()))?;
    let name = call.command();
    Some(match call.has_flag("prefix") || call.has_flag("from-key") {
        true => format!(
            "The key is missing. To select all keys, use an empty prefix: etcdctl {name} \"\" \
             --prefix"
        ),
        false if call.arguments().len() > 2 => format!(
            "{name} takes one key, or the start and end of a range. Put a key that contains spaces \
             in quotes."
        ),
        false => format!("The key is missing: etcdctl {name} KEY"),
    })
}

/// `get / --keys-only`, which shows nothing.
fn missing_prefix_tip(case: &FinishedLine<'_>) -> Option<String> {
    let quiet = case.code == 0 && case.output.is_empty() && case.commands.len() == 1;
    let call =
        case.etcdctl_calls().find(|call| call.api == Some(Api::V3) && call.command() == "get")?;
    let limits = ["prefix", "from-key", "rev", "count-only", "help", "write-out"];
    let simple = !limits.iter().any(|flag| call.has_flag(flag));
    let redirected = case.line.contains('>');
    let [key] = call.arguments()[..] else { return None };
    (quiet && simple && !redirected && key.starts_with('/')).then(|| {
        format!(
            "There is no key named exactly {key}. To read all keys with that prefix, type: etcdctl \
             get {key} --prefix"
        )
    })
}

fn missing_peer_urls_tip(case: &FinishedLine<'_>) -> Option<String> {
    if case.output_contains("Error: member peer urls not provided") {
        return Some(
            "The new member needs a peer URL: etcdctl member add NAME --peer-urls=http://HOST:2380"
                .into(),
        );
    }
    (case.output_contains("Error: too many arguments")
        && case.output_contains("did you mean --peer-urls"))
    .then(|| {
        "Pass the URL with a flag: etcdctl member add NAME --peer-urls=http://HOST:2380".into()
    })
}

/// `member remove m2`
fn name_as_id_tip(case: &FinishedLine<'_>) -> Option<String> {
    let word = case
        .output_between("bad member ID arg (strconv.ParseUint: parsing \"", "\"")
        .or_else(|| {
            let is_move = case.etcdctl_calls().any(|call| call.command() == "move-leader");
            case.output_between("Error: strconv.ParseUint: parsing \"", "\"").filter(|_| is_move)
        })?;
    Some(format!(
        "{word} is not a member ID. IDs are the hexadecimal numbers in the first column of etcdctl \
         member list."
    ))
}

fn bad_lease_tip(case: &FinishedLine<'_>) -> Option<String> {
    (case.output_contains("bad lease ID") && case.output_contains("expecting ID in Hex")).then(|| {
        "A lease ID is the hexadecimal number that etcdctl lease grant prints. etcdctl lease list \
         shows all lease IDs."
            .into()
    })
}

fn bad_ttl_tip(case: &FinishedLine<'_>) -> Option<String> {
    if case.output_contains("Error: lease grant command needs TTL argument") {
        return Some(
            "lease grant needs a TTL in seconds. For example: etcdctl lease grant 60".into(),
        );
    }
    let word = case.output_between("Error: bad TTL (strconv.ParseInt: parsing \"", "\"")?;
    Some(format!(
        "A TTL is a whole number of seconds without a unit, not {word}. For example: etcdctl lease \
         grant 60"
    ))
}

fn bad_format_tip(case: &FinishedLine<'_>) -> Option<String> {
    (case.output_contains("unsupported output format")
        || case.output_contains("not supported as output format"))
    .then(|| {
        "This command does not support that output format. The formats are simple, table, json, \
         fields and protobuf."
            .into()
    })
}

/// An invalid revision, limit or duration.
fn bad_number_tip(case: &FinishedLine<'_>) -> Option<String> {
    let rest = case.output_between("Error: invalid argument \"", "\" flag")?;
    let (word, flag) = rest.split_once("\" for \"")?;
    let word = word.trim_end_matches('"');
    Some(if flag.contains("timeout") || flag.contains("time") {
        format!("{word} is not a valid duration. Durations need a unit, such as 500ms, 5s or 1m.")
    } else {
        format!("{word} is not a valid value for {flag}.")
    })
}

fn permission_type_tip(case: &FinishedLine<'_>) -> Option<String> {
    case.output_between("invalid permission type: ", "\n")?;
    Some(
        "The permission types are read, write and readwrite: etcdctl role grant-permission ROLE \
         readwrite KEY"
            .into(),
    )
}

/// `mod(key) = 0`
fn txn_compare_tip(case: &FinishedLine<'_>) -> Option<String> {
    let wrong = case.output_contains("malformed comparison: ")
        || case.output_contains("invalid txn compare request: ");
    wrong.then(|| {
        "A comparison needs a key and a value, both in double quotes: mod(\"key\") = \"0\". You \
         can compare value, version, create, mod or lease. An empty line ends the comparisons."
            .into()
    })
}

fn txn_request_tip(case: &FinishedLine<'_>) -> Option<String> {
    let word = case.output_between("Error: invalid txn request: ", "\n")?;
    Some(format!(
        "{word} is not a valid request. After the comparisons, enter requests such as put key \
         \"value\", get key or del key. An empty line ends each section."
    ))
}

fn missing_password_tip(case: &FinishedLine<'_>) -> Option<String> {
    case.output_contains("Error: empty password").then(|| {
        "You can give the password in the command: etcdctl user add NAME:PASSWORD, or \
         --new-user-password=PASSWORD."
            .into()
    })
}

fn missing_certificate_tip(case: &FinishedLine<'_>) -> Option<String> {
    case.output_contains("KeyFile and CertFile must both be present").then(|| {
        "A client certificate also needs its private key. Pass both: --cert=FILE --key=FILE".into()
    })
}

/// A flag names a file that does not exist.
fn missing_file_tip(case: &FinishedLine<'_>) -> Option<String> {
    let before = ["Error: open ", "Error: stat "];
    let path = before
        .iter()
        .find_map(|before| case.output_between(before, ": no such file or directory"))?;
    let directory = ByteString::from(path::parent(path.as_bytes()));
    Some(format!("There is no file {path} on this machine. Check the name with ls {directory}"))
}

/// A flag and its environment variable are both set.
fn shadowed_env_tip(case: &FinishedLine<'_>) -> Option<String> {
    let rest = case.output.split_once("conflicting environment variable")?.1;
    let at = rest.find("ETCDCTL_").or_else(|| rest.find("ETCD_"))?;
    let name = &rest[at..];
    let ends = |c: char| !(c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_');
    let name = &name[..name.find(ends).unwrap_or(name.len())];
    Some(format!("You cannot set both {name} and its flag. Remove the flag, or type unset {name}"))
}
