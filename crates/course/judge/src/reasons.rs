//! Readable reasons for unmet checks. Each is a clause without a full stop, so that the caller can
//! prefix it with "not yet:".

use host_query::Value;

use crate::eval::Op;
use crate::format_value;
use crate::terms::{Call, Function, Term};

/// Longest value in a sentence, in characters.
const VALUE_CHARS_MAX: usize = 80;

/// The subject of a term, such as `key /a`.
fn describe_term(term: &Term) -> String {
    let call = match term {
        Term::Call(call) => call,
        Term::Linear { term, .. } => return describe_term(term),
        Term::Value(value) => return format_value(value),
        Term::Pattern(pattern) => return pattern.source.clone(),
    };
    let arg = call.arg(0);
    match call.function {
        Function::Key | Function::Absent => format!("key {arg}"),
        Function::Count if arg.is_empty() => "the number of keys".into(),
        Function::Count => format!("the number of keys under {arg}"),
        Function::ModRev => format!("the mod revision of key {arg}"),
        Function::CreateRev => format!("the create revision of key {arg}"),
        Function::Ver => format!("the version of key {arg}"),
        Function::Lease => format!("the lease of key {arg}"),
        Function::Ttl => format!("the TTL of the lease of key {arg}"),
        Function::Rev => "the revision of the store".into(),
        Function::Compacted => "the compacted revision".into(),
        Function::Leases => "the number of leases".into(),
        Function::Node => match call.field {
            "" | "dir" => format!("node {arg}"),
            "ttl" => format!("the TTL of node {arg}"),
            field => format!("the {field} index of node {arg}"),
        },
        Function::Nodes => format!("the number of nodes in {arg}"),
        Function::Index => "the index of the v2 store".into(),
        Function::V2User => format!("v2 user {arg}"),
        Function::V2Role => format!("v2 role {arg}"),
        Function::V2Auth => "v2 authentication".into(),
        Function::Leader => "the leader".into(),
        Function::Term => "the term".into(),
        Function::Members => "the number of members".into(),
        Function::Learners => "the number of learners".into(),
        Function::Member if call.field.is_empty() => format!("member {arg}"),
        Function::Member => format!("the {} of member {arg}", call.field),
        Function::Peer => format!("the member at {arg}"),
        Function::Healthy => "the number of healthy members".into(),
        Function::Quorum => "a quorum".into(),
        Function::Cut => format!("the link from {arg} to {}", call.arg(1)),
        Function::Alarm => format!("alarm {arg}"),
        Function::Auth => "authentication".into(),
        Function::User if call.field == "roles" => format!("the list of roles of user {arg}"),
        Function::User => format!("user {arg}"),
        Function::Role | Function::May | Function::MayAll | Function::MayOnly => {
            format!("role {arg}")
        }
        Function::File => match call.field {
            "" | "exists" => format!("file {arg}"),
            "lines" => format!("the text of file {arg}"),
            "days" => format!("the number of days until certificate {arg} expires"),
            field => format!("the {field} of file {arg}"),
        },
        Function::Env => format!("variable {arg}"),
        Function::Ran
        | Function::Out
        | Function::Printed
        | Function::Quote
        | Function::Told
        | Function::Running => "a command".into(),
        Function::Watchers => format!("the number of watchers of {arg}"),
        Function::Events => format!("the number of events under {arg}"),
        Function::Violated => format!("a violation of {arg}"),
        Function::Leaders => "the number of leaders".into(),
        Function::Stored => format!("key {} on {arg}", call.arg(1)),
        Function::Request => format!("request {arg}"),
        Function::Log => format!("the log of {arg}"),
        Function::Entry => format!("the term of entry {} on {arg}", call.arg(1)),
        Function::CanWin => format!("a quorum of possible voters for {arg}"),
        Function::InFlight => format!("the number of messages in flight from {arg}"),
        Function::Committed => "the commit index".into(),
        Function::Lag => format!("the lag of member {arg}"),
        Function::Seconds => "the elapsed time in seconds".into(),
        Function::Saved => format!("the saved {arg}"),
        Function::Values => format!("the number of matching values under {arg}"),
        Function::Answer => "your answer".into(),
        Function::Voters => "the number of healthy voting members".into(),
        Function::Grep => format!("the matching text in file {arg}"),
        Function::Tls => format!("certificate {arg}"),
        Function::Pids => format!("the list of matching processes{}", on_machine(call)),
        Function::Unit => format!("unit {arg}{}", on_machine(call)),
        Function::Scheduled => format!("the interval of a scheduled job{}", on_machine(call)),
        Function::Etcd => {
            let subject = match call.field {
                "" | "restarts" | "boots" => "",
                "flags" => "the configuration of ",
                "next" => "the next configuration of ",
                "dir" => "the data directory of ",
                "size" => "the database size of ",
                field => &format!("the {field} of "),
            };
            format!("{subject}etcd{}", on_machine(call))
        }
        Function::StaticPod => format!("static pod {arg}"),
        Function::Kubelet => format!("the pod list of the kubelet{}", on_machine(call)),
        Function::ApiServer => "the API server".into(),
        Function::Encryption => match call.field {
            "file" => "the encryption configuration",
            "bytes" => "the length of the encryption key",
            _ => "the encryption key",
        }
        .into(),
        Function::Object => format!("a readable object at {arg}"),
        Function::Objects => format!("the number of readable objects under {arg}"),
        Function::Traffic => match call.field {
            "downtime" | "outages" => "the application's downtime in seconds",
            "written" => "the number of acknowledged writes",
            "failed" => "the number of failed writes",
            "lost" => "the number of lost writes",
            _ => "the number of seconds since the application's last failed write",
        }
        .into(),
    }
}

fn on_machine(call: &Call) -> String {
    if call.machine.is_empty() { String::new() } else { format!(" on {}", call.machine) }
}

/// The reason for a term that has no value.
fn missing_reason(term: &Term) -> String {
    let Term::Call(call) = term else { return format!("{} is missing", describe_term(term)) };
    let arg = call.arg(0);
    match call.function {
        Function::ModRev | Function::CreateRev | Function::Ver | Function::Lease => {
            format!("key {arg} does not exist")
        }
        Function::Ttl => format!("key {arg} has no lease"),
        Function::Leader => "there is no leader".into(),
        Function::Node if call.field == "ttl" => format!("node {arg} has no TTL"),
        Function::Node => format!("there is no node {arg} in the old tree (the v2 store)"),
        Function::Member => format!("there is no member {arg}"),
        Function::Peer => format!("there is no member at {arg}"),
        Function::Lag => format!("member {arg} does not run, or there is no leader"),
        Function::Env => format!("variable {arg} is not exported"),
        Function::File if call.field == "revision" => format!("file {arg} is not a snapshot"),
        Function::File if matches!(call.field, "subject" | "issuer" | "days" | "lifetime") => {
            format!("file {arg} is not a certificate")
        }
        Function::Answer => "you have not answered yet".into(),
        Function::File => format!("file {arg} does not exist"),
        Function::User => format!("user {arg} does not exist"),
        Function::May | Function::MayAll | Function::MayOnly => {
            format!("role {arg} does not exist")
        }
        _ => format!("{} does not exist", describe_term(term)),
    }
}

/// A term that should hold and does not.
pub(crate) fn unmet_reason(term: &Term, value: &Value) -> String {
    let Term::Call(call) = term else { return format!("{} is not true", describe_term(term)) };
    if *value == Value::None {
        return missing_reason(term);
    }
    let arg = call.arg(0);
    match call.function {
        Function::Absent => format!("key {arg} is still there"),
        Function::Lease => format!("key {arg} has no lease"),
        Function::Auth | Function::V2Auth => format!("{} is disabled", describe_term(term)),
        Function::May => format!("role {arg} may not {} {} yet", call.arg(1), call.arg(2)),
        Function::MayAll => {
            format!("role {arg} may not {} all keys under {} yet", call.arg(1), call.arg(2))
        }
        Function::Node if call.field == "dir" => format!("node {arg} is a key, not a directory"),
        Function::Peer => format!("the member at {arg} is not a learner"),
        Function::Quorum => "there is no quorum".into(),
        Function::Alarm => format!("alarm {arg} is not raised"),
        Function::Cut => format!("{} is not cut", describe_term(term)),
        Function::File if call.field == "restorable" => format!("file {arg} cannot be restored"),
        Function::File => format!("file {arg} does not exist"),
        Function::MayOnly => format!("role {arg} may do more than {} {}", call.arg(1), call.arg(2)),
        Function::Tls => {
            format!("certificate {arg} and its key are not valid for a {}", call.field)
        }
        Function::Unit | Function::Etcd => match call.field {
            "active" => format!("{} is not active", describe_term(term)),
            "boots" => format!("{} would not come back after a reboot", describe_term(term)),
            "restarts" => format!("{} would not come back after a restart", describe_term(term)),
            _ => format!("{} is {}", describe_term(term), format_value(value)),
        },
        Function::StaticPod => format!("static pod {arg} does not run from its current manifest"),
        Function::ApiServer => "the API server is not ready".into(),
        Function::Encryption if call.field == "random" => "the encryption key is not random".into(),
        Function::Ran
        | Function::Out
        | Function::Printed
        | Function::Quote
        | Function::Told
        | Function::Running => not_run_reason(call),
        Function::Watchers => format!("there is no watch on {arg}"),
        Function::Events => format!("no watch has received an event under {arg} yet"),
        _ => format!("{} is {}", describe_term(term), format_value(value)),
    }
}

fn not_run_reason(call: &Call) -> String {
    let pattern = call.pattern.as_ref().map_or("", |pattern| &pattern.source);
    // Do not show regular expression syntax such as `\\b` or `.*` to learners.
    let is_plain = !pattern.contains(['\\', '.', '*', '+', '?', '(', '[', '{', '|', '^', '$']);
    let (command, text) = if is_plain {
        (format!("no command with {pattern}"), pattern)
    } else {
        ("no such command".to_string(), "the expected output")
    };
    let on_machine = on_machine(call);
    match (call.function, call.arg(0)) {
        (Function::Running, _) => format!("{command} is running{on_machine}"),
        (Function::Out | Function::Printed | Function::Told, _) => {
            format!("no command has printed {text}{on_machine} yet")
        }
        (_, "rc==0") => format!("{command} has succeeded yet"),
        (_, "rc!=0") => format!("{command} has failed yet"),
        _ => format!("{command} has finished yet"),
    }
}

/// A term that should not hold and does.
pub(crate) fn still_true_reason(term: &Term, value: &Value) -> String {
    let Term::Call(call) = term else { return format!("{} must be false", describe_term(term)) };
    let arg = call.arg(0);
    match call.function {
        Function::Absent => format!("key {arg} does not exist"),
        Function::Auth | Function::V2Auth => format!("{} is still enabled", describe_term(term)),
        Function::May => format!("role {arg} may {} {}", call.arg(1), call.arg(2)),
        Function::MayAll => {
            format!("role {arg} may {} all keys under {}", call.arg(1), call.arg(2))
        }
        Function::Node if call.field == "dir" => format!("node {arg} is a directory"),
        Function::Node if call.field == "ttl" => format!("node {arg} still has a TTL"),
        Function::Lease | Function::Ttl => format!("key {arg} still has a lease"),
        Function::Alarm => format!("alarm {arg} is still raised"),
        Function::Cut => format!("{} is still cut", describe_term(term)),
        Function::Ran | Function::Out | Function::Printed => {
            "you ran a command that this goal does not allow".into()
        }
        Function::Told => "a command printed output that this goal does not allow".into(),
        Function::Running => "the command is still running".into(),
        Function::Unit if call.field == "active" => {
            format!("{} is still active", describe_term(term))
        }
        Function::Unit => format!("{} still starts at boot", describe_term(term)),
        _ => match value {
            Value::Number(number) => format!("{} is still {number}", describe_term(term)),
            _ => format!("{} still exists", describe_term(term)),
        },
    }
}

pub(crate) fn no_match_reason(term: &Term, value: &Value) -> String {
    match value {
        Value::None => missing_reason(term),
        value => format!(
            "{} is {}, which is not in the expected format",
            describe_term(term),
            abbreviate_value(value)
        ),
    }
}

/// A comparison that does not hold.
pub(crate) fn comparison_reason(term: &Term, value: &Value, op: Op, other: &Value) -> String {
    if *value == Value::None {
        return missing_reason(term);
    }
    let name = describe_term(term);
    let is = abbreviate_value(value);
    let other = abbreviate_value(other);
    match op {
        Op::Equal | Op::Matches => format!("{name} is {is}, not {other}"),
        Op::NotEqual => format!("{name} is still {is}"),
        Op::Less => format!("{name} is {is}; it must be below {other}"),
        Op::AtMost => format!("{name} is {is}; it must be at most {other}"),
        Op::Greater => format!("{name} is {is}; it must be above {other}"),
        Op::AtLeast => format!("{name} is {is}; it must be at least {other}"),
        Op::Contains => format!("{name} does not contain {other}"),
    }
}

fn abbreviate_value(value: &Value) -> String {
    let text = format_value(value).replace('\n', "\u{23ce}");
    match text.char_indices().nth(VALUE_CHARS_MAX) {
        _ if text.is_empty() => "empty".into(),
        Some((at, _)) => format!("{}\u{2026}", &text[..at]),
        None => text,
    }
}
