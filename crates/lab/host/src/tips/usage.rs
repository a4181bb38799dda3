//! Tips for usage errors: misspelt or misplaced flags, unquoted values, missing or extra arguments.

use etcdctl::outline::{self, Api};
use host_query::Tip;
use host_query::command_line::{Change, quote, quote_text};
use posix::{ByteString, Cause, Outcome, path};

use super::api_versions::offer_v2;
use super::finished_line::{EtcdctlCall, FinishedLine};
use super::spelling::closest_name;
use super::{Rule, fill, manual, say};

pub(super) const RULES: &[Rule] = &[
    unset_endpoints_tip,
    missing_directory_tip,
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
    bad_value_tip,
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

/// `--endpoints=$ENDPOINTS`, from a guide that has set the variable earlier.
fn unset_endpoints_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.failed_call()?;
    let (_, value) = case.line.split_once("--endpoints")?;
    let name = value.trim_start_matches(['=', ' ', '"']).strip_prefix('$')?.trim_start_matches('{');
    let name = name.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next()?;
    let is_address = |word: &String| word.contains(':');
    let is_unset = case.names.variable(name).is_none() && !call.words.iter().any(is_address);
    (!name.is_empty() && is_unset).then(|| {
        manual::link(fill(
            "The variable {0} is not set, so --endpoints has no value. Set it to a member's address, \
             or leave the flag out.",
            &[&name],
        ), Some("connection refused"))
    })
}

/// `snapshot save /backup/etcd.db`
fn missing_directory_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.call_failed_with(&Cause::Other).filter(|it| it.command() == "snapshot save")?;
    let file = call.arguments().into_iter().next().filter(|it| it.starts_with('/'))?;
    let dir = path::parent(file.as_bytes());
    case.machine?.files().node(dir).is_err().then(|| {
        let dir = quote(&ByteString::from(dir).text()).to_string();
        manual::link(
            fill("That directory does not exist. Create it first: mkdir -p {0}", &[&dir])
                .offer(format!("mkdir -p {dir} && {}", case.line)),
            Some(manual::NO_SUCH_FILE),
        )
    })
}

/// `put temperature -4`
fn negative_value_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Cause::UnknownShorthand(cluster) = case.cause()? else { return None };
    let word = &format!("-{cluster}");
    let is_number = cluster.starts_with(|c: char| c.is_ascii_digit());
    let call =
        case.etcdctl_call().filter(|call| is_number && call.words.iter().any(|it| it == word))?;
    let [command, key, value] = &call.words[..] else { return None };
    (command == "put" && value == word).then(|| {
        fill(
            "etcdctl takes {1} for a flag. Two dashes end the flags: etcdctl put {0} -- {1}",
            &[&quote(key), &quote(word)],
        )
        .offer(case.with_arguments(&["put", key, "--", word]))
    })
}

/// `-keys-only`
fn single_dash_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Cause::UnknownShorthand(word) = case.cause()? else { return None };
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
    let Cause::UnknownFlag(name) = case.cause()? else { return None };
    let call = case
        .etcdctl_call()
        .filter(|call| call.has_flag(name) || call.words.contains(&format!("-{name}")))?;
    let names = flag_names(case, &call);
    // `--value-only` is a part of `--print-value-only`.
    let longer = Vec::from_iter(names.iter().filter(|it| name.len() > 3 && it.contains(name)));
    let longer = if let [only] = longer[..] { Some(*only) } else { None };
    if let Some(near) = closest_name(name, names.iter().copied()).or(longer) {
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
    let call = case.etcdctl_call().filter(|call| case.code != 0 && call.api.is_some())?;
    let continues = |listed: &String, next: &String| {
        let is_address =
            next.contains(':') && next.ends_with(|c: char| c.is_ascii_digit() || c == ',');
        listed.ends_with(',') && listed.contains(':') && is_address
    };
    let list = call.words.chunk_by(continues).find(|words| words.len() > 1)?;

    // A list that is written with variables has other words in the line.
    let joined = Vec::from_iter(call.words.chunk_by(continues).map(<[String]>::concat));
    let line = case.with_words(list, &[&list.concat()]).or_else(|| case.with_arguments(&joined));
    Some(
        say("A space after a comma ends the list of endpoints. Remove it: --endpoints=A,B,C")
            .offer(line),
    )
}

/// `put greeting hello world`, which stores `hello` and prints OK.
fn unquoted_value_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    if case.call_failed_with(&Cause::ArgumentCount).is_some_and(|call| call.command() == "put") {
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
        format!("put {} {}", quote_text(key), quote_text(&value.join(" ")))
    } else {
        "put KEY \"SEVERAL WORDS\"".into()
    };
    Some(fill(
        "The shell splits arguments at spaces, so put stores only the first word of the value. Use \
         quotes: etcdctl {0}",
        &[&example],
    ).offer(case.with_arguments(&["put", key, &value.join(" ")]).filter(|_| plain)))
}

fn is_get_or_del(call: &EtcdctlCall) -> bool {
    call.api == Some(Api::V3) && ["get", "del"].contains(&call.command().as_str())
}

/// `get / --prefix --limit=10 /`
fn extra_key_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.call_failed_with(&Cause::SecondKey).filter(is_get_or_del)?;
    let words = call.arguments();
    let [first, .., last] = &words[..] else { return None };
    Some(
        fill(
            "--prefix and --from-key take one key only, but you gave both {0} and {1}. Remove one.",
            &[&first, &last],
        )
        .offer(call.without_repeated_key().and_then(|words| case.with_arguments(&words))),
    )
}

/// `get --prefix --keys-only`
fn missing_key_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.call_failed_with(&Cause::ArgumentCount).filter(is_get_or_del)?;
    let name = call.command();
    Some(match call.has_flag("prefix") || call.has_flag("from-key") {
        true => fill(
            "The key is missing. To select all keys, use an empty prefix: etcdctl {0} \"\" \
             --prefix",
            &[&name],
        )
        .offer(Change::words(&["get"], "get \"\"").apply(case.line).filter(|_| name == "get")),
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
            &[&key, &quote(prefix)],
        )
        .offer(case.with_arguments(&words))
    })
}

fn missing_peer_urls_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let has_url = case.etcdctl_call()?.arguments().iter().any(|word| word.contains("://"));
    if case.cause()? == &Cause::MissingPeerUrls && !has_url {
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
    if name == "lease grant" {
        return Some(say(
            "lease grant needs a TTL in seconds. For example: etcdctl lease grant 60",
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

/// An argument or a flag's value that the tool cannot use.
fn bad_value_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    Some(match case.cause()? {
        Cause::BadMemberId(word) => fill(
            "{0} is not a member ID. IDs are the hexadecimal numbers in the first column of \
             etcdctl member list.",
            &[word],
        ),
        Cause::BadLeaseId => say(
            "A lease ID is the hexadecimal number that etcdctl lease grant prints. etcdctl lease \
             list shows all lease IDs.",
        ),
        Cause::BadTtl(word) => fill(
            "A TTL is a whole number of seconds without a unit, not {0}. For example: etcdctl \
             lease grant 60",
            &[word],
        ),
        Cause::BadOutputFormat => {
            say("This command does not support that output format. The formats are simple, table, \
             json, fields and protobuf.")
        }
        Cause::BadFlagValue { value, is_duration: true, .. } => fill(
            "{0} is not a valid duration. Durations need a unit, such as 500ms, 5s or 1m.",
            &[value],
        ),
        Cause::BadFlagValue { flag, value, .. } => {
            let flag = format!("--{flag}");
            fill("{0} is not a valid value for {1}.", &[value, &flag])
        }
        Cause::BadPermissionType => say(
            "The permission types are read, write and readwrite: etcdctl role grant-permission \
             ROLE readwrite KEY",
        ),
        Cause::BadComparison => say(
            "A comparison needs a key and a value, both in double quotes: mod(\"key\") = \"0\". \
             You can compare value, version, create, mod or lease. An empty line ends the \
             comparisons.",
        ),
        Cause::BadTxnRequest(line) => fill(
            "{0} is not a valid request. After the comparisons, enter requests such as put key \
             \"value\", get key or del key. An empty line ends each section.",
            &[line],
        ),
        Cause::EmptyPassword => {
            say("You can give the password in the command: etcdctl user add NAME:PASSWORD, or \
             --new-user-password=PASSWORD.")
        }
        Cause::IncompleteKeyPair => say(
            "A client certificate also needs its private key. Pass both: --cert=FILE --key=FILE",
        ),
        Cause::UnreadableFile(file) => fill(
            "There is no file {0} on this machine. Check the name with ls {1}",
            &[file, &quote(&ByteString::from(path::parent(file.as_bytes())).text())],
        ),
        _ => return None,
    })
}

/// A flag and its environment variable are both set.
fn shadowed_env_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let (Outcome::ShadowedVariable(name) | Outcome::Failed(Cause::ShadowedVariable(name))) =
        case.outcome()?
    else {
        return None;
    };
    let is_exported = case.names.exported_variable(name).is_some();
    let tip =
        fill("You cannot set both {0} and its flag. Remove the flag, or type unset {0}", &[&name]);
    Some(tip.offer(is_exported.then(|| format!("unset {name}; {}", case.line))))
}
