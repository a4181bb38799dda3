//! Says how a request or a command differs from a condition, in etcdctl's words.
//!
//! A sentence names a wrong value, and the right one if it is data such as a key or a TTL. It
//! describes a missing flag by its purpose, because the flag is the solution.

use host_query::{ClientEvent, ClientEventKind, ReasonOrigin};
use primitives::{Sentence, fill, texts};

use crate::Facts;
use crate::clients::{Condition, values};
use crate::reasons::Reason;
use crate::reasons::abbreviate;

const VALUE_CHARS_MAX: usize = 80;
/// What etcdctl prints with the v2 and the v3 API.
const UNKNOWN_COMMAND: [&str; 2] = ["No help topic for '", "unknown command \""];

/// The fields and flags whose values a task states.
const DATA: [(&str, &str); 14] = [
    ("key", texts("the key")),
    ("value", texts("the value")),
    ("prefix", texts("the prefix")),
    ("ttl TTL", texts("the TTL")),
    ("revision rev", texts("the revision")),
    ("start_revision", texts("the start revision")),
    ("name", texts("the name")),
    ("user", texts("the user")),
    ("endpoint endpoints", texts("the endpoint")),
    ("arg args", texts("the argument")),
    ("peerURLs initial-advertise-peer-urls", texts("the peer URL")),
    ("prevValue", texts("the value to compare with")),
    ("data-dir", texts("the data directory")),
    ("initial-cluster-token", texts("the cluster token")),
];

/// The purposes of other fields and flags.
const PURPOSES: [(&str, &str); 35] = [
    ("password body", texts("the password")),
    ("options.no_password", texts("the option for a user without a password")),
    ("with-v3", texts("the option to include the other store")),
    ("no-ttl", texts("the option about keys that expire")),
    ("range", texts("the option to confirm the range")),
    ("lease", texts("the lease")),
    ("limit max-txn-ops", texts("the limit")),
    ("compare", texts("the comparison")),
    ("success", texts("the request for a true comparison")),
    ("failure", texts("the request for a false comparison")),
    ("prevExist", texts("the condition on whether the key exists")),
    ("prevIndex after-index", texts("the index to compare with")),
    ("prev_kv", texts("the option for the previous value")),
    ("serializable", texts("the option for a local read")),
    ("quorum", texts("the option for an up-to-date read")),
    ("count_only count-only", texts("the option to return just the number")),
    ("ignore_value", texts("the option to keep the value")),
    ("physical", texts("the option to wait for the result")),
    ("progress_notify", texts("the option for notifications")),
    ("sorted", texts("the option for the order")),
    ("recursive", texts("the option to include subdirectories")),
    ("dir", texts("the option for a directory")),
    ("forever", texts("the option to keep running")),
    ("listen wait", texts("the option to observe")),
    ("interactive", texts("the option to read from the prompt")),
    ("debug", texts("the option for diagnostic output")),
    ("hex output write-out", texts("the output format")),
    ("dial-timeout timeout keepalive-timeout", texts("the timeout of the connection")),
    ("command-timeout total-timeout", texts("the timeout of the command")),
    ("keepalive-time", texts("the interval of the pings")),
    ("load", texts("the size of the workload")),
    ("auto-compact auto-defrag", texts("an option to clean up afterwards")),
    ("initial-cluster", texts("the list of members")),
    ("wal-dir backup-wal-dir backup-dir", texts("one of the directories")),
    ("bump-revision mark-compacted", texts("an option for the new revision")),
];

fn find_noun(table: &[(&str, &'static str)], field: &str) -> Option<Sentence> {
    let row = table.iter().find(|(fields, _)| fields.split(' ').any(|it| it == field));
    row.map(|(_, noun)| fill(noun, &[]))
}

/// `condition` must not hold for the event.
pub(crate) fn describe(event: &ClientEvent, condition: &Condition<'_>) -> Reason {
    let Condition { field, sign, operand } = *condition;
    let is_secret = field.contains("password") || field == "body" || event.name == "user add";
    let shown = |value: &str| match value.split_once(':') {
        Some((user, _)) if is_secret || (field == "user" && value.contains(':')) => {
            format!("{user}:***")
        }
        _ => abbreviate(value, VALUE_CHARS_MAX),
    };
    let actual = Vec::from_iter(values(event, field).filter(|it| !it.is_empty()).map(shown));
    let actual = actual.join(if field == "arg" { " " } else { ", " });
    let wanted = operand.split('|').next().unwrap_or_default();
    let has = |name| values(event, name).next();
    // A request's switches have the names of their flags.
    let is_flag = event.kind == ClientEventKind::Command || actual == "true";
    let flag = if is_flag { format!("--{}", field.replace('_', "-")) } else { field.into() };
    let data = find_noun(&DATA, field);
    let noun = data.clone().or_else(|| find_noun(&PURPOSES, field));

    let sentence = match (field, sign) {
        ("running", "!") => fill("the command is still running", &[]),
        ("running", _) => fill("the command has ended, but it must keep running", &[]),
        ("api", _) => fill("the command used API v{0}, not v{1}", &[&actual, &wanted]),
        ("tls", "") => fill("the connection did not use TLS", &[]),
        ("tls", "!") => fill("the connection used TLS", &[]),
        ("tool", _) => fill("you ran {0}, not {1}", &[&actual, &wanted]),
        ("stdout", _) if actual.is_empty() => fill("the command printed nothing", &[]),
        ("stdout", _) => {
            fill("the command printed {0}, but the task needs other output", &[&actual])
        }
        ("response.succeeded", _) => fill("the transaction's comparison was false", &[]),
        (_, "!=" | "!~") if field.starts_with("response.") => {
            fill("etcd's response has more than the task asks for", &[])
        }
        _ if field.starts_with("response.") => {
            let request = has("key").map_or_else(|| subcommand(event), String::from);
            fill("etcd's response for {0} lacks something that the task asks for", &[&request])
        }
        ("prefix", _) if has("key").is_some() && has("range_end").is_none() => {
            fill("the request is for the single key {0}", &[&has("key").unwrap_or_default()])
        }
        ("key", _) if has("prefix").is_some() => {
            fill("the request is for all keys under {0}", &[&has("prefix").unwrap_or_default()])
        }
        (_, "!") if is_flag => fill("{0} does not belong in this command", &[&flag]),
        _ if actual.is_empty() && noun.is_none() => {
            return Reason::vague(fill("an option is missing", &[]));
        }
        _ if actual.is_empty() => fill("{subject} is missing from your command", &[]),
        ("password" | "body" | "prevExist", _) => fill("{subject} is not the one in the task", &[]),
        (_, "<" | "<=") => fill("{subject} is {0}, which is too high", &[&actual]),
        (_, ">" | ">=") => fill("{subject} is {0}, which is too low", &[&actual]),
        (_, "=") if data.is_some() || wanted.starts_with(|it: char| it.is_ascii_digit()) => {
            fill("{subject} is {0}, not {1}", &[&actual, &wanted])
        }
        ("endpoint", "~") => fill("the request went to {0}, not to {1}", &[&actual, &wanted]),
        _ => fill("{subject} is `{0}`, but the task needs another", &[&actual]),
    };
    // A command's flag is one that the learner has typed, so it is no secret.
    let is_typed = event.kind == ClientEventKind::Command && data.is_none() && !actual.is_empty();
    let subject = noun.filter(|_| !is_typed).unwrap_or_else(|| Sentence::verbatim(&flag));
    Reason::near_miss(sentence.with("subject", subject))
}

/// Adds to the reason about a key what the learner's latest attempt did instead.
pub(crate) fn explain_other_write(attempt: &Facts<'_>, key: &str, reason: Sentence) -> Reason {
    let is_unknown = attempt.results().last().is_some_and(|result| {
        let verb = result.line.split_whitespace().skip_while(|it| *it != "etcdctl").nth(1);
        let is_named =
            |start| verb.is_some_and(|it| result.output.contains(&format!("{start}{it}")));
        result.code != 0 && UNKNOWN_COMMAND.into_iter().any(is_named)
    });
    let request = attempt.client_events().iter().rfind(|it| it.kind == ClientEventKind::Request);
    let write = request.filter(|it| ["put", "set"].contains(&subcommand(it).as_str()));
    let field = |name| values(write?, name).next();
    let sentence = match (field("key").filter(|it| *it != key), field("value")) {
        _ if is_unknown => fill("{reason}; the selected API has no such command", &[]),
        (Some(_), Some(value)) if value == key => {
            fill("{reason}; the key comes first, and then the value", &[])
        }
        (Some(other), _) if field("error").is_none() && !attempt.has_progressed => {
            fill("{reason}; your last write was to {0}", &[&abbreviate(other, VALUE_CHARS_MAX)])
        }
        _ => return reason.into(),
    };
    Reason::near_miss(sentence.with("reason", reason)).about(ReasonOrigin::LatestAttempt)
}

/// The subcommand that sends such a request, or the command itself, without arguments.
pub(crate) fn subcommand(event: &ClientEvent) -> String {
    let has = |name, value| values(event, name).any(|it| it == value);
    let is_key = values(event, "key").next().is_some();
    let name = match event.name.as_str() {
        name if event.kind == ClientEventKind::Command => {
            let tool = values(event, "tool").next().unwrap_or_default();
            return format!("{tool} {name}").trim_end().into();
        }
        "Range" | "RangeStream" => "get",
        "DeleteRange" => "del",
        "Compact" => "compaction",
        "Defragment" => "defrag",
        "LeaseKeepAlive" => "lease keep-alive",
        "LeaseTimeToLive" => "lease timetolive",
        "LeaseLeases" => "lease list",
        "MoveLeader" => "move-leader",
        "HashKV" => "endpoint hashkv",
        "Status" => "endpoint status",
        "Snapshot" => "snapshot save",
        "UserChangePassword" => "user passwd",
        "v2.GET" if has("wait", "true") => "watch",
        "v2.DELETE" if is_key => "rm",
        "v2.POST" if is_key => "mk",
        "v2.PUT" if is_key => match (has("dir", "true"), values(event, "prevExist").next()) {
            (false, None) => "set",
            (false, Some("true")) => "update",
            (false, Some(_)) => "mk",
            (true, None) => "setdir",
            (true, Some("true")) => "updatedir",
            (true, Some(_)) => "mkdir",
        },
        name if name.starts_with("v2.") => {
            let target = values(event, "key").chain(values(event, "path")).next();
            return format!("{} {}", &name[3..], target.unwrap_or_default());
        }
        // `MemberAdd` is `member add`.
        name => {
            let word = |it: char| if it.is_uppercase() { format!(" {it}") } else { it.into() };
            return String::from_iter(name.chars().map(word)).trim_start().to_lowercase();
        }
    };
    name.into()
}
