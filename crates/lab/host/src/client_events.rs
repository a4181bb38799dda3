//! Turns the log of a machine's etcdctl processes into the named fields that goal checks match.
//!
//! A request's fields have the names of etcd's `.proto` files, or of the v2 API's parameters.
//! `docs/checks.md` lists the few that are rewritten so that equivalent requests look the same.

use bytes::Bytes;
use etcdctl::CallError;
use golang::base64::decode_padded;
use golang::url::query_unescape_lossy;
use host_query::{ClientEvent, ClientEventKind};
use primitives::Micros;
use prost::Message;
use proto::etcdserverpb::compare::{CompareResult, TargetUnion};
use proto::etcdserverpb::{Compare, RequestOp, TxnRequest, request_op};
use proto::{http, json, method};
use serde_json::Value;
use tools::client_log::{ClientLog, CommandState, LogEntry, LoggedCall, LoggedCommand};

type Fields = Vec<(String, String)>;

/// The recent and the unfinished commands and requests after `since_us`.
pub(crate) fn since(log: &ClientLog, since_us: Micros) -> Vec<ClientEvent> {
    let recent = log.recent.borrow();
    let open = log.open.borrow();
    recent.iter().chain(&*open).filter(|it| it.time_us() >= since_us).filter_map(describe).collect()
}

pub(crate) fn describe(entry: &LogEntry) -> Option<ClientEvent> {
    match entry {
        LogEntry::Command(command) => Some(describe_command(&command.borrow())),
        LogEntry::Call(call) => describe_call(&call.borrow()),
    }
}

fn field(name: &str, value: impl Into<String>) -> (String, String) {
    (name.into(), value.into())
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

fn describe_command(command: &LoggedCommand) -> ClientEvent {
    let parsed = &command.parsed;
    let args = parsed.args.iter().map(|arg| field("arg", arg));
    let flags = parsed.flags.iter().map(|(name, value)| field(name, value));

    let mut context = vec![
        field("tool", parsed.tool),
        field("api", if parsed.api == etcdctl::outline::Api::V2 { "2" } else { "3" }),
        field("args", parsed.args.join(" ")),
        field("stdout", text(&command.stdout).trim()),
    ];
    match command.state {
        CommandState::Running => context.push(field("running", "true")),
        CommandState::Exited(0) | CommandState::Killed => {}
        CommandState::Exited(status) => {
            context.extend([
                field("error", status.to_string()),
                field("stderr", text(&command.stderr)),
            ]);
        }
    }

    ClientEvent {
        time_us: command.time_us,
        kind: ClientEventKind::Command,
        name: parsed.path.join(" "),
        fields: args.chain(flags).collect(),
        context,
    }
}

/// `None` for a handshake, and for a call that did not reach a server.
fn describe_call(call: &LoggedCall) -> Option<ClientEvent> {
    let mut event = ClientEvent {
        time_us: call.time_us,
        kind: ClientEventKind::Request,
        name: String::new(),
        fields: Vec::new(),
        context: vec![field("endpoint", &call.address), field("tls", call.is_tls.to_string())],
    };
    event.context.extend(call.user.iter().map(|user| field("user", user)));

    let response = match &call.response {
        Some(Ok(response)) => Ok(response),
        Some(Err(CallError::Refused)) => return None,
        Some(Err(CallError::Status(status))) => Err(status.message.to_string()),
        // No answer has come, so the request may not have arrived.
        Some(Err(CallError::ConnectionLost)) | None => Err(String::new()),
    };
    event.context.extend(response.as_ref().err().map(|error| field("error", error)));

    if call.method == http::METHOD {
        add_http(&mut event, &call.request, response.ok())?;
        return Some(event);
    }
    let (request_type, response_type) = json::method(call.method)?;
    event.name = call.method.rsplit('/').next()?.into();
    event.fields = if call.method == method::kv::TXN {
        txn_fields(&TxnRequest::decode(call.request.clone()).ok()?)
    } else {
        message_fields(request_type, &call.request, "")
    };
    if let Ok(response) = response {
        event.context.extend(message_fields(response_type, response, "response."));
    }
    Some(event)
}

fn message_fields(message_type: &str, message: &[u8], prefix: &str) -> Fields {
    let json = json::from_bytes(message_type, message).unwrap_or_default();
    let mut fields = Vec::new();
    flatten(&serde_json::from_str(&json).unwrap_or_default(), prefix, &mut fields);
    fields
}

/// Adds the fields of a message in the gateway's JSON. Nested ones get dotted names.
fn flatten(message: &Value, prefix: &str, fields: &mut Fields) {
    let Value::Object(members) = message else { return };
    let bytes = |name: &str| members.get(name)?.as_str().and_then(decode_padded);
    let range =
        range_fields(&bytes("key").unwrap_or_default(), &bytes("range_end").unwrap_or_default());
    fields.extend(range.into_iter().map(|(name, value)| (format!("{prefix}{name}"), value)));

    for (name, value) in members.iter().filter(|(name, _)| *name != "key" && *name != "range_end") {
        for item in value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice) {
            let path = format!("{prefix}{name}");
            match item {
                // A watch's request is always this wrapper.
                Value::Object(_) if name == "create_request" => flatten(item, prefix, fields),
                Value::Object(_) => flatten(item, &format!("{path}."), fields),
                Value::String(value) if name == "value" || name == "keys" => {
                    fields.push((path, text(&decode_padded(value).unwrap_or_default())));
                }
                Value::String(value) => fields.push((path, value.clone())),
                other => fields.push((path, other.to_string())),
            }
        }
    }
}

/// Names a range as etcdctl's flags do.
fn range_fields(key: &[u8], end: &[u8]) -> Fields {
    let is_prefix = match (key.split_last(), end.split_last()) {
        (Some((last, start)), Some((end_last, end_start))) => {
            start == end_start && last.checked_add(1) == Some(*end_last)
        }
        _ => false,
    };
    match (key, end) {
        ([], []) => Vec::new(),
        (_, []) => vec![field("key", text(key))],
        ([] | [0], [0]) => vec![field("prefix", "")],
        (_, [0]) => vec![field("from_key", text(key))],
        _ if is_prefix => vec![field("prefix", text(key))],
        _ => vec![field("key", text(key)), field("range_end", text(end))],
    }
}

fn txn_fields(txn: &TxnRequest) -> Fields {
    let comparisons = txn.compare.iter().map(|it| field("compare", describe_comparison(it)));
    let success = txn.success.iter().map(|it| field("success", describe_operation(it)));
    let failure = txn.failure.iter().map(|it| field("failure", describe_operation(it)));
    comparisons.chain(success).chain(failure).collect()
}

fn describe_comparison(compare: &Compare) -> String {
    use CompareResult::{Equal, Greater, Less, NotEqual};
    let key = text(&compare.key);
    let sign = match compare.result() {
        Equal => "=",
        NotEqual => "!=",
        Less => "<",
        Greater => ">",
    };
    let (target, number) = match &compare.target_union {
        Some(TargetUnion::Value(value)) => return format!("value {key} {sign} {}", text(value)),
        Some(TargetUnion::Lease(lease)) => return format!("lease {key} {sign} {lease}"),
        Some(TargetUnion::Version(version)) => ("version", *version),
        Some(TargetUnion::CreateRevision(revision)) => ("create", *revision),
        Some(TargetUnion::ModRevision(revision)) => ("mod", *revision),
        None => return key,
    };
    // A key's version and revisions are 0 exactly while it does not exist.
    match (compare.result(), number) {
        (Equal, 0) | (Less, 1) => format!("absent {key}"),
        (NotEqual | Greater, 0) => format!("exists {key}"),
        _ => format!("{target} {key} {sign} {number}"),
    }
}

fn describe_operation(operation: &RequestOp) -> String {
    let with_range = |verb: &str, key: &[u8], end: &[u8]| {
        let word = |(name, value): (String, String)| match name.as_str() {
            "prefix" => format!(" {value} --prefix"),
            "from_key" => format!(" {value} --from-key"),
            _ => format!(" {value}"),
        };
        verb.to_string() + &String::from_iter(range_fields(key, end).into_iter().map(word))
    };
    match &operation.request {
        Some(request_op::Request::RequestPut(put)) => {
            format!("put {} {}", text(&put.key), text(&put.value)).trim_end().into()
        }
        Some(request_op::Request::RequestRange(get)) => with_range("get", &get.key, &get.range_end),
        Some(request_op::Request::RequestDeleteRange(del)) => {
            with_range("del", &del.key, &del.range_end)
        }
        _ => "txn".into(),
    }
}

/// Completes the event of a request to the v2 API.
fn add_http(event: &mut ClientEvent, request: &Bytes, response: Option<&Bytes>) -> Option<()> {
    let request = http::Request::decode(request.clone()).ok()?;
    let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
    let path = golang::url::path_unescape(path).ok()?;
    event.name = format!("v2.{}", request.method);
    event.fields.push(match path.strip_prefix("/v2/keys") {
        Some(key) => field("key", format!("/{}", key.trim_matches('/'))),
        None => field("path", &path),
    });

    let body = text(&request.body);
    let is_json = body.starts_with('{');
    let form = if is_json { "" } else { &body };
    for (name, value) in
        [query, form].iter().flat_map(|it| it.split('&')).flat_map(|it| it.split_once('='))
    {
        // etcdctl spells out the options that are off. Only for `prevExist` is that a condition.
        if value != "false" || name == "prevExist" || name == "value" {
            event.fields.push(field(name, query_unescape_lossy(value)));
        }
    }
    event.context.extend(is_json.then(|| field("body", &body)));

    let login = http::header(&request.headers, "Authorization").unwrap_or_default();
    let login = text(&login.strip_prefix("Basic ").and_then(decode_padded).unwrap_or_default());
    event.context.extend(login.split_once(':').map(|(user, _)| field("user", user)));

    let response = response.and_then(|it| http::Response::decode(it.clone()).ok());
    if let Some(response) = response.filter(|it| it.status >= 400) {
        let answer: Value = serde_json::from_slice(&response.body).unwrap_or_default();
        let message = answer["message"].as_str().map(String::from);
        event.context.push(field("error", message.unwrap_or(response.status.to_string())));
    }
    Some(())
}
