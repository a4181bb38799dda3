//! Readable reasons for unmet checks. Each is a clause without a full stop, so that the caller can
//! prefix it with "not yet:".
//!
//! The reasons that drills can give are templates, which the page translates. The others stay
//! English, because lessons bring their own messages.

use host_query::{ReasonKind, ReasonOrigin, Value};
pub(crate) use primitives::texts;
use primitives::{Sentence, fill};

use crate::eval::Op;
use crate::format_value;
use crate::terms::{Call, Function, Term};

/// Longest value in a sentence, in characters.
const VALUE_CHARS_MAX: usize = 80;

/// Why a check is not met.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Reason {
    pub(crate) sentence: Sentence,
    pub(crate) kind: Option<ReasonKind>,
    /// `None` if it describes the state, and not a request, a command or an answer.
    pub(crate) origin: Option<ReasonOrigin>,
}

impl Reason {
    pub(crate) fn near_miss(sentence: Sentence) -> Reason {
        Reason { sentence, kind: Some(ReasonKind::NearMiss), origin: None }
    }

    pub(crate) fn vague(sentence: Sentence) -> Reason {
        Reason { sentence, kind: Some(ReasonKind::Vague), origin: None }
    }

    pub(crate) fn about(self, origin: ReasonOrigin) -> Reason {
        Reason { origin: Some(origin), ..self }
    }
}

impl From<Sentence> for Reason {
    fn from(sentence: Sentence) -> Reason {
        Reason { sentence, kind: None, origin: None }
    }
}

/// The subject of a term, such as `key /a`.
fn describe_term(term: &Term) -> Sentence {
    let call = match term {
        Term::Call(call) => call,
        Term::Linear { term, .. } => return describe_term(term),
        Term::Value(value) => return Sentence::verbatim(&format_value(value)),
        Term::Pattern(pattern) => return Sentence::verbatim(&pattern.source),
    };
    let arg = call.arg(0);
    match call.function {
        Function::Key | Function::Absent => named(texts("key {name}"), arg),
        Function::Count if arg.is_empty() => fill("the number of keys", &[]),
        Function::Count => named(texts("the number of keys under {name}"), arg),
        Function::ModRev => named(texts("the mod revision of key {name}"), arg),
        Function::CreateRev => format!("the create revision of key {arg}").into(),
        Function::Ver => named(texts("the version of key {name}"), arg),
        Function::Lease => named(texts("the lease of key {name}"), arg),
        Function::Ttl => named(texts("the TTL of the lease of key {name}"), arg),
        Function::Rev => fill("the revision of the store", &[]),
        Function::Compacted => fill("the compacted revision", &[]),
        Function::Leases => fill("the number of leases", &[]),
        Function::Node => match call.field {
            "" | "dir" => named(texts("node {name}"), arg),
            "ttl" => named(texts("the TTL of node {name}"), arg),
            "created" => named(texts("the created index of node {name}"), arg),
            "modified" => named(texts("the modified index of node {name}"), arg),
            field => format!("the {field} index of node {arg}").into(),
        },
        Function::Nodes => named(texts("the number of nodes in {name}"), arg),
        Function::Index => "the index of the v2 store".into(),
        Function::V2User => named(texts("v2 user {name}"), arg),
        Function::V2Role => named(texts("v2 role {name}"), arg),
        Function::V2Auth => "v2 authentication".into(),
        Function::Leader => fill("the leader", &[]),
        Function::Term => "the term".into(),
        Function::Members => fill("the number of members", &[]),
        Function::Learners => fill("the number of learners", &[]),
        Function::Member if call.field.is_empty() => named(texts("member {name}"), arg),
        Function::Member if call.field == "id" => named(texts("the id of member {name}"), arg),
        Function::Member if call.field == "state" => {
            named(texts("the state of member {name}"), arg)
        }
        Function::Member => format!("the {} of member {arg}", call.field).into(),
        Function::Peer => named(texts("the member at {name}"), arg),
        Function::Healthy => fill("the number of healthy members", &[]),
        Function::Quorum => "a quorum".into(),
        Function::Cut => format!("the link from {arg} to {}", call.arg(1)).into(),
        Function::Alarm => format!("alarm {arg}").into(),
        Function::Auth => "authentication".into(),
        Function::User if call.field == "roles" => {
            named(texts("the list of roles of user {name}"), arg)
        }
        Function::User => named(texts("user {name}"), arg),
        Function::Role | Function::May | Function::MayAll | Function::MayOnly => {
            named(texts("role {name}"), arg)
        }
        Function::File => match call.field {
            "" | "exists" => named(texts("file {name}"), arg),
            "lines" => named(texts("the text of file {name}"), arg),
            "days" => format!("the number of days until certificate {arg} expires").into(),
            "issuer" => named(texts("the issuer of file {name}"), arg),
            "subject" => named(texts("the subject of file {name}"), arg),
            "revision" => named(texts("the revision of file {name}"), arg),
            "type" => named(texts("the type of file {name}"), arg),
            field => format!("the {field} of file {arg}").into(),
        },
        Function::Env => named(texts("variable {name}"), arg),
        Function::Ran
        | Function::Out
        | Function::Printed
        | Function::Quote
        | Function::Told
        | Function::Running => "a command".into(),
        Function::Watchers => format!("the number of watchers of {arg}").into(),
        Function::Events => format!("the number of events under {arg}").into(),
        Function::Violated => format!("a violation of {arg}").into(),
        Function::Leaders => "the number of leaders".into(),
        Function::Stored => format!("key {} on {arg}", call.arg(1)).into(),
        Function::Request => format!("request {arg}").into(),
        Function::Log => format!("the log of {arg}").into(),
        Function::Entry => format!("the term of entry {} on {arg}", call.arg(1)).into(),
        Function::CanWin => format!("a quorum of possible voters for {arg}").into(),
        Function::InFlight => format!("the number of messages in flight from {arg}").into(),
        Function::Committed => "the commit index".into(),
        Function::Lag => format!("the lag of member {arg}").into(),
        Function::Seconds => "the elapsed time in seconds".into(),
        Function::Saved => format!("the saved {arg}").into(),
        Function::Values => format!("the number of matching values under {arg}").into(),
        Function::Answer | Function::Given => "your answer".into(),
        Function::Received => fill("the number of such requests", &[]),
        Function::Etcdctl if call.field == "stdout" => fill("the output of etcdctl", &[]),
        Function::Etcdctl => fill("the number of such commands", &[]),
        Function::Voters => "the number of healthy voting members".into(),
        Function::Grep => named(texts("the matching text in file {name}"), arg),
        Function::Tls => format!("certificate {arg}").into(),
        Function::Pids => format!("the list of matching processes{}", on_machine(call)).into(),
        Function::Unit => format!("unit {arg}{}", on_machine(call)).into(),
        Function::Scheduled => {
            format!("the interval of a scheduled job{}", on_machine(call)).into()
        }
        Function::Etcd => {
            let subject = match call.field {
                "" | "restarts" | "boots" => "",
                "flags" => "the configuration of ",
                "next" => "the next configuration of ",
                "dir" => "the data directory of ",
                "size" => "the database size of ",
                field => &format!("the {field} of "),
            };
            format!("{subject}etcd{}", on_machine(call)).into()
        }
        Function::StaticPod => format!("static pod {arg}").into(),
        Function::Kubelet => format!("the pod list of the kubelet{}", on_machine(call)).into(),
        Function::ApiServer => "the API server".into(),
        Function::Encryption => match call.field {
            "file" => "the encryption configuration",
            "bytes" => "the length of the encryption key",
            _ => "the encryption key",
        }
        .into(),
        Function::Object => format!("a readable object at {arg}").into(),
        Function::Objects => format!("the number of readable objects under {arg}").into(),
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

/// The reason for a term that has no value.
fn missing_reason(term: &Term) -> Sentence {
    let Term::Call(call) = term else {
        return format!("{} is missing", describe_term(term)).into();
    };
    let arg = call.arg(0);
    match call.function {
        Function::ModRev | Function::CreateRev | Function::Ver | Function::Lease => {
            about(named(texts("key {name}"), arg), fill("{subject} does not exist", &[]))
        }
        Function::Ttl => {
            about(named(texts("key {name}"), arg), fill("{subject} has no lease", &[]))
        }
        Function::Leader => fill("there is no leader", &[]),
        Function::Node if call.field == "ttl" => {
            about(named(texts("node {name}"), arg), fill("{subject} has no TTL", &[]))
        }
        Function::Node => fill("there is no node {0} in the v2 store", &[&arg]),
        Function::Member => fill("there is no member {0}", &[&arg]),
        Function::Peer => fill("there is no member at {0}", &[&arg]),
        Function::Lag => format!("member {arg} does not run, or there is no leader").into(),
        Function::Env => {
            about(named(texts("variable {name}"), arg), fill("{subject} is not exported", &[]))
        }
        Function::File if call.field == "revision" => {
            about(named(texts("file {name}"), arg), fill("{subject} is not a snapshot", &[]))
        }
        Function::File if matches!(call.field, "subject" | "issuer" | "days" | "lifetime") => {
            about(named(texts("file {name}"), arg), fill("{subject} is not a certificate", &[]))
        }
        Function::Answer => "you have not answered yet".into(),
        Function::File => {
            about(named(texts("file {name}"), arg), fill("{subject} does not exist", &[]))
        }
        Function::User => {
            about(named(texts("user {name}"), arg), fill("{subject} does not exist", &[]))
        }
        Function::May | Function::MayAll | Function::MayOnly => {
            about(named(texts("role {name}"), arg), fill("{subject} does not exist", &[]))
        }
        _ => about(describe_term(term), fill("{subject} does not exist", &[])),
    }
}

/// A term that should hold and does not.
pub(crate) fn unmet_reason(term: &Term, value: &Value) -> Reason {
    let Term::Call(call) = term else {
        return Sentence::from(format!("{} is not true", describe_term(term))).into();
    };
    if *value == Value::None {
        return missing_reason(term).into();
    }
    let arg = call.arg(0);
    Reason::from(match call.function {
        Function::Absent => {
            about(named(texts("key {name}"), arg), fill("{subject} is still there", &[]))
        }
        Function::Lease => {
            about(named(texts("key {name}"), arg), fill("{subject} has no lease", &[]))
        }
        Function::Auth => fill("authentication is disabled", &[]),
        Function::V2Auth => fill("v2 authentication is disabled", &[]),
        Function::May => {
            let is_read = call.arg(1) == "read";
            let text = texts(if is_read {
                "{subject} may not read {0} yet"
            } else {
                "{subject} may not write {0} yet"
            });
            about(describe_term(term), fill(text, &[&call.arg(2)]))
        }
        Function::MayAll => {
            let is_read = call.arg(1) == "read";
            let text = texts(if is_read {
                "{subject} may not read all keys under {0} yet"
            } else {
                "{subject} may not write all keys under {0} yet"
            });
            about(describe_term(term), fill(text, &[&call.arg(2)]))
        }
        Function::Node if call.field == "dir" => about(
            named(texts("node {name}"), arg),
            fill("{subject} is a key, not a directory", &[]),
        ),
        Function::Peer => about(
            named(texts("the member at {name}"), arg),
            fill("{subject} is not a learner", &[]),
        ),
        Function::Quorum => fill("there is no quorum", &[]),
        Function::Alarm => format!("alarm {arg} is not raised").into(),
        Function::Cut => fill("the link from {0} to {1} is not cut", &[&arg, &call.arg(1)]),
        Function::File if call.field == "restorable" => {
            fill("file {0} cannot be restored", &[&arg])
        }
        Function::File => {
            about(named(texts("file {name}"), arg), fill("{subject} does not exist", &[]))
        }
        Function::MayOnly => {
            fill("role {0} may do more than {1} {2}", &[&arg, &call.arg(1), &call.arg(2)])
        }
        Function::Tls => {
            format!("certificate {arg} and its key are not valid for a {}", call.field).into()
        }
        Function::Unit | Function::Etcd => match call.field {
            "active" => format!("{} is not active", describe_term(term)).into(),
            "boots" => format!("{} would not come back after a reboot", describe_term(term)).into(),
            "restarts" => {
                format!("{} would not come back after a restart", describe_term(term)).into()
            }
            _ => format!("{} is {}", describe_term(term), format_value(value)).into(),
        },
        Function::StaticPod => {
            format!("static pod {arg} does not run from its current manifest").into()
        }
        Function::ApiServer => "the API server is not ready".into(),
        Function::Encryption if call.field == "random" => "the encryption key is not random".into(),
        Function::Ran
        | Function::Out
        | Function::Printed
        | Function::Quote
        | Function::Told
        | Function::Running => return not_run_reason(call),
        Function::Watchers => format!("there is no watch on {arg}").into(),
        Function::Events => fill("no watch has received an event under {0} yet", &[&arg]),
        Function::Count if !arg.is_empty() => fill("the number of keys under {0} is 0", &[&arg]),
        _ => format!("{} is {}", describe_term(term), format_value(value)).into(),
    })
}

/// A term that should not hold and does.
pub(crate) fn still_true_reason(term: &Term, value: &Value) -> Sentence {
    let Term::Call(call) = term else {
        return format!("{} must be false", describe_term(term)).into();
    };
    let arg = call.arg(0);
    match call.function {
        Function::Absent => {
            about(named(texts("key {name}"), arg), fill("{subject} does not exist", &[]))
        }
        Function::Auth => fill("authentication is still enabled", &[]),
        Function::V2Auth => fill("v2 authentication is still enabled", &[]),
        Function::May => {
            let is_read = call.arg(1) == "read";
            let text =
                texts(if is_read { "{subject} may read {0}" } else { "{subject} may write {0}" });
            about(describe_term(term), fill(text, &[&call.arg(2)]))
        }
        Function::MayAll => {
            format!("role {arg} may {} all keys under {}", call.arg(1), call.arg(2)).into()
        }
        Function::Node if call.field == "dir" => {
            about(named(texts("node {name}"), arg), fill("{subject} is a directory", &[]))
        }
        Function::Node if call.field == "ttl" => {
            about(named(texts("node {name}"), arg), fill("{subject} still has a TTL", &[]))
        }
        Function::Lease | Function::Ttl => {
            about(named(texts("key {name}"), arg), fill("{subject} still has a lease", &[]))
        }
        Function::Alarm => fill("alarm {0} is still raised", &[&arg]),
        Function::Cut => fill("the link from {0} to {1} is still cut", &[&arg, &call.arg(1)]),
        Function::Ran | Function::Out | Function::Printed => {
            "you ran a command that this goal does not allow".into()
        }
        Function::Told => "a command printed output that this goal does not allow".into(),
        Function::Running => "the command is still running".into(),
        Function::Unit if call.field == "active" => {
            format!("{} is still active", describe_term(term)).into()
        }
        Function::Unit => format!("{} still starts at boot", describe_term(term)).into(),
        _ => match value {
            Value::Number(number) => {
                about(describe_term(term), fill("{subject} is still {0}", &[number]))
            }
            _ => about(describe_term(term), fill("{subject} still exists", &[])),
        },
    }
}

fn not_run_reason(call: &Call) -> Reason {
    let pattern = call.pattern.as_ref().map_or("", |pattern| &pattern.source);
    // Do not show regular expression syntax such as `\\b` or `.*` to learners.
    let is_plain = !pattern.contains(['\\', '.', '*', '+', '?', '(', '[', '{', '|', '^', '$']);
    let (command, text) = if is_plain {
        (format!("no command with {pattern}"), pattern)
    } else {
        ("no such command".to_string(), "the expected output")
    };
    let on_machine = on_machine(call);
    Reason::from(match (call.function, call.arg(0)) {
        (Function::Running, _) => format!("{command} is running{on_machine}").into(),
        (Function::Out | Function::Printed, _) if !is_plain => {
            fill("no command has printed the expected output yet", &[])
        }
        (Function::Out | Function::Printed | Function::Told, _) => {
            format!("no command has printed {text}{on_machine} yet").into()
        }
        (_, "rc!=0") => format!("{command} has failed yet").into(),
        (_, "rc==0") if is_plain => fill("no command with {0} has succeeded yet", &[&pattern]),
        (_, "rc==0") => return Reason::vague(fill("no such command has succeeded yet", &[])),
        _ if is_plain => fill("no command with {0} has finished yet", &[&pattern]),
        _ => return Reason::vague(fill("no such command has finished yet", &[])),
    })
}

pub(crate) fn no_match_reason(term: &Term, value: &Value) -> Reason {
    let template = texts(match value {
        Value::None => return missing_reason(term).into(),
        _ if is_empty(value) => "{subject} is empty, which is not in the expected format",
        _ => "{subject} is {0}, which is not in the expected format",
    });
    Reason::vague(with_actual(term, value, fill(template, &[&abbreviate_value(value)])))
}

/// A comparison that does not hold.
pub(crate) fn comparison_reason(term: &Term, value: &Value, op: Op, other: &Value) -> Sentence {
    if *value == Value::None {
        return missing_reason(term);
    }

    let is = &abbreviate_value(value);
    let wanted = &abbreviate_value(other);
    let reason = match op {
        Op::NotEqual => return about(describe_term(term), fill("{subject} is still {0}", &[is])),
        Op::Contains => {
            return about(describe_term(term), fill("{subject} does not contain {0}", &[wanted]));
        }
        Op::Equal | Op::Matches if is_empty(value) => {
            fill("{subject} is empty, not {0}", &[wanted])
        }
        Op::Equal | Op::Matches if is_empty(other) => fill("{subject} is {0}, not empty", &[is]),
        Op::Equal | Op::Matches => fill("{subject} is {0}, not {1}", &[is, wanted]),
        Op::Less => fill("{subject} is {0}; it must be below {1}", &[is, wanted]),
        Op::AtMost => fill("{subject} is {0}; it must be at most {1}", &[is, wanted]),
        Op::Greater => fill("{subject} is {0}; it must be above {1}", &[is, wanted]),
        Op::AtLeast => fill("{subject} is {0}; it must be at least {1}", &[is, wanted]),
    };
    with_actual(term, value, reason)
}

/// A comparison that should not hold and does.
pub(crate) fn still_holds_reason(term: &Term, value: &Value, op: Op, other: &Value) -> Sentence {
    let reason = match op {
        Op::Contains => {
            fill("{subject} contains {0}, which it must not", &[&abbreviate_value(other)])
        }
        _ => fill("{subject} is {0}, which it must not be", &[&abbreviate_value(value)]),
    };
    about(describe_term(term), reason)
}

/// The name of a reason's part that leaves out the expected value: `file /a.txt is 8`.
const ACTUAL: &str = "actual";

fn with_actual(term: &Term, value: &Value, reason: Sentence) -> Sentence {
    let actual = format!("{} is {}", describe_term(term), abbreviate_value(value));
    about(describe_term(term), reason).with(ACTUAL, actual.into())
}

/// The reason up to its first expected value.
pub(crate) fn actual(reason: &Sentence) -> &Sentence {
    reason.part(ACTUAL).unwrap_or(reason)
}

/// The reason why neither of two alternatives holds.
pub(crate) fn join(first: Sentence, rest: Sentence) -> Sentence {
    let both =
        |rest| fill("{first}, and {rest}", &[]).with("first", first.clone()).with("rest", rest);
    let actual = first.part(ACTUAL).cloned().unwrap_or_else(|| both(actual(&rest).clone()));
    both(rest).with(ACTUAL, actual)
}

fn about(subject: Sentence, reason: Sentence) -> Sentence {
    reason.with("subject", subject)
}

fn named(template: &'static str, name: &str) -> Sentence {
    fill(template, &[]).with("name", Sentence::verbatim(name))
}

fn is_empty(value: &Value) -> bool {
    format_value(value).is_empty()
}

fn on_machine(call: &Call) -> String {
    if call.machine.is_empty() { String::new() } else { format!(" on {}", call.machine) }
}

fn abbreviate_value(value: &Value) -> String {
    abbreviate(&format_value(value), VALUE_CHARS_MAX)
}

/// One line of at most `chars_max` characters, and an ellipsis.
pub(crate) fn abbreviate(text: &str, chars_max: usize) -> String {
    let text = text.replace('\n', "\u{23ce}");
    match text.char_indices().nth(chars_max) {
        _ if text.is_empty() => "empty".into(),
        Some((at, _)) => format!("{}\u{2026}", &text[..at]),
        None => text,
    }
}
