//! `/v2/keys` (`v2http/client.go`).

use prost::Message as _;
use proto::etcdserverpb::Request;
use proto::{Status, error};
use v2store::{Code, Error, Event, KEYS_PREFIX};

use super::access::has_key_access;
use super::form::Form;
use super::{HttpCall, HttpResponse, HttpService, ImmediateResponse, PendingCall, cluster_id_text};
use crate::CallId;
use crate::services::context::ServiceContext;
use crate::services::proposals::{Recipient, Waiter};
use crate::state::V2Result;

const PREFIX: &str = "/v2/keys";

/// A v2 watch that is waiting for an event.
pub(super) struct PendingWatch {
    pub(super) call: CallId,
    /// The response head of a unary call; a stream has already received it.
    head: Option<HttpResponse>,
}

impl HttpService {
    #[cold]
    pub(super) fn handle_keys(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: HttpCall<'_>,
    ) -> ImmediateResponse {
        let method = http_call.request.method.as_str();
        if !matches!(method, "HEAD" | "GET" | "PUT" | "POST" | "DELETE") {
            return Some(HttpResponse::method_not_allowed("HEAD,GET,PUT,POST,DELETE"));
        }
        let parsed = Form::parse(&http_call.request, &http_call.target)
            .map_err(|text| Error::new(Code::InvalidForm, text, 0))
            .and_then(|form| parse_key_request(&http_call, &form, ctx.unix_ns()));
        let (request, no_value) = match parsed {
            Ok(parsed) => parsed,
            Err(error) => return Some(key_error(ctx, error)),
        };
        if !has_key_access(
            ctx,
            &http_call,
            &http_call.target.path[PREFIX.len()..],
            request.recursive,
        ) {
            let cause = "Insufficient credentials";
            return Some(key_error(ctx, Error::new(Code::Unauthorized, cause, 0)));
        }
        match request.method.as_str() {
            "GET" if request.wait => self.start_key_watch(ctx, http_call.call, &request),
            "GET" | "HEAD" => {
                let unix_ns = ctx.unix_ns();
                let found = ctx.state.get_v2(&request.path, request.recursive, unix_ns);
                Some(match found {
                    Ok(event) => key_response(ctx, &event, no_value),
                    Err(error) => key_error(ctx, trim_error_prefix(error)),
                })
            }
            _ => {
                if request.encoded_len() > ctx.flags.max_request_bytes as usize {
                    // etcd sets no bound here, and would take ten megabytes.
                    return Some(key_failure_response(ctx, &error::request_too_large()));
                }
                self.pending.insert(http_call.call, PendingCall::Key { no_value });
                ctx.submit_v2(Waiter::Client(Recipient::Http(http_call.call)), request);
                None
            }
        }
    }

    /// Starts a watch. A stream gets the response head now, a unary call with the first event.
    #[cold]
    fn start_key_watch(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        request: &Request,
    ) -> ImmediateResponse {
        let path = &request.path;
        let recursive = request.recursive;
        let watch = ctx.state.watch_v2(path, recursive, request.stream, request.since);
        let watch = match watch {
            Ok(watch) => watch,
            Err(error) => return Some(key_error(ctx, trim_error_prefix(error))),
        };
        let mut head = key_response_head(ctx, 200, watch.start_index);
        let is_stream = ctx.clients.streams.is_http(call);
        if is_stream {
            let message = head.clone().finish(self.allowed_origin(call)).encode_to_vec().into();
            ctx.out.send_stream_message(call, message);
        }
        if let Some(event) = watch.event {
            if !is_stream {
                head.body = event_line(&event);
                return Some(head);
            }
            ctx.out.send_stream_message(call, event_line(&event).into());
            if !request.stream {
                self.end_stream(ctx, call);
            }
        }
        if let Some(watcher) = watch.watcher {
            let head = (!is_stream).then_some(head);
            self.watches.insert(watcher, PendingWatch { call, head });
        }
        None
    }

    /// Sends the events that were just applied to their watchers.
    pub(in crate::services) fn notify_watchers(&mut self, ctx: &mut ServiceContext<'_>) {
        for notice in ctx.state.take_v2_notifications() {
            let Some(watching) = self.watches.get_mut(&notice.watcher) else { continue };
            let call = watching.call;
            let body = event_line(&notice.event);
            if let Some(mut head) = watching.head.take() {
                // A unary call gets only the first event, even if it requested a stream.
                self.watches.remove(&notice.watcher);
                ctx.state.unwatch_v2(notice.watcher);
                head.body = body;
                self.respond(ctx, call, head);
                continue;
            }
            ctx.out.send_stream_message(call, body.into());
            if notice.last {
                self.watches.remove(&notice.watcher);
                self.end_stream(ctx, call);
            }
        }
    }

    /// Responds to an applied write or quorum read.
    pub(super) fn on_key_applied(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        index: u64,
        no_value: bool,
        applied: V2Result,
    ) {
        let (page, index) = match applied {
            Ok(Some(event)) => (key_response(ctx, &event, no_value), index),
            Ok(None) => {
                let text = "received response with no Event/Watcher!";
                (key_error(ctx, Error::new(Code::RaftInternal, text, 0)), 0)
            }
            Err(error) => (key_error(ctx, trim_error_prefix(error)), 0),
        };
        if ctx.clients.streams.is_http(call) {
            return self.respond(ctx, call, page);
        }
        let result = Ok(page.finish(self.allowed_origin(call)).encode_to_vec().into());
        self.origins.remove(&call);
        ctx.out.reply(call, result, index);
    }
}

/// The outcome is unknown: error code 300 with etcd's text. An unsent request reports "context
/// deadline exceeded" in v3, but a plain timeout in v2.
pub(super) fn key_failure_response(ctx: &ServiceContext<'_>, status: &Status) -> HttpResponse {
    let text = match status.message.as_str() {
        "context deadline exceeded" => error::timeout().message,
        text => text.to_owned(),
    };
    key_error(ctx, Error::new(Code::RaftInternal, text, 0))
}

fn key_response(ctx: &ServiceContext<'_>, event: &Event, no_value: bool) -> HttpResponse {
    let mut page =
        key_response_head(ctx, if event.is_created() { 201 } else { 200 }, event.etcd_index);
    let action = event.action.name();
    page.body = match action {
        "set" | "compareAndSwap" | "create" | "update" if no_value => {
            format!("{{\"action\":\"{action}\"}}\n")
        }
        _ => event_line(event),
    };
    page
}

fn key_response_head(ctx: &ServiceContext<'_>, status: u32, index: u64) -> HttpResponse {
    HttpResponse::json(status, "")
        .with_header("X-Etcd-Cluster-Id", cluster_id_text(ctx))
        .with_header("X-Etcd-Index", index.to_string())
        .with_header("X-Raft-Index", ctx.raft.commit_index().to_string())
        .with_header("X-Raft-Term", ctx.raft.term().to_string())
}

fn key_error(ctx: &ServiceContext<'_>, error: Error) -> HttpResponse {
    HttpResponse::v2_error(&error).with_header("X-Etcd-Cluster-Id", cluster_id_text(ctx))
}

fn event_line(event: &Event) -> String {
    let mut line = event.to_json(KEYS_PREFIX);
    line.push('\n');
    line
}

/// Strips the internal key prefix, which clients never see.
fn trim_error_prefix(error: Error) -> Error {
    let cause = error.cause.strip_prefix(KEYS_PREFIX).unwrap_or(&error.cause).to_owned();
    Error { cause, ..error }
}

/// `parseKeyRequest`: the request, and whether the answer is to be without nodes. The order of the
/// checks is etcd's.
fn parse_key_request(
    http_call: &HttpCall<'_>,
    form: &Form,
    unix_ns: i64,
) -> Result<(Request, bool), Error> {
    let refuse = |code: Code, cause: &str| Error::new(code, cause, 0);
    let number = |name: &str, code: Code| {
        form.number(name).ok_or_else(|| refuse(code, &format!("invalid value for {name:?}")))
    };
    let flag = |name: &str| {
        let cause = format!("invalid value for {name:?}");
        form.flag(name).ok_or_else(|| refuse(Code::InvalidField, &cause))
    };
    // prevExist and refresh: none when not given, and without the quotes.
    let option = |name: &str| match form.get(name) {
        None => Ok(None),
        Some(_) => {
            let cause = format!("invalid value for {name}");
            form.flag(name).map(Some).ok_or_else(|| refuse(Code::InvalidField, &cause))
        }
    };
    let prev_index = number("prevIndex", Code::IndexNan)?;
    let since = number("waitIndex", Code::IndexNan)?;
    let recursive = flag("recursive")?;
    let sorted = flag("sorted")?;
    let wait = flag("wait")?;
    let dir = flag("dir")?;
    let quorum = flag("quorum")?;
    let stream = flag("stream")?;
    let method = http_call.request.method.as_str();
    if wait && method != "GET" {
        let cause = "\"wait\" can only be used with GET requests";
        return Err(refuse(Code::InvalidField, cause));
    }
    let prev_value = form.get("prevValue");
    if prev_value == Some("") {
        return Err(refuse(Code::PrevValueRequired, "\"prevValue\" cannot be empty"));
    }
    let no_value = flag("noValueOnSuccess")?;
    let ttl_s = match form.get("ttl") {
        None | Some("") => None,
        Some(_) => Some(number("ttl", Code::TtlNan)?),
    };
    let prev_exist = option("prevExist")?;
    let refresh = option("refresh")?;
    if refresh == Some(true) {
        if form.get("value").is_some_and(|value| !value.is_empty()) {
            return Err(refuse(Code::RefreshValue, "A value was provided on a refresh"));
        }
        if ttl_s.is_none() {
            return Err(refuse(Code::RefreshTtlRequired, "No TTL value set"));
        }
    }
    let request = Request {
        method: if method == "GET" && quorum { "QGET" } else { method }.into(),
        path: v2store::clean_path(&format!(
            "{KEYS_PREFIX}/{}",
            &http_call.target.path[PREFIX.len()..]
        )),
        val: form.get("value").unwrap_or("").into(),
        dir,
        prev_value: prev_value.unwrap_or("").into(),
        prev_index,
        prev_exist,
        // Wraps as in Go: an expiry that overflows is far in the past, which means no expiry.
        expiration: ttl_s
            .map_or(0, |ttl_s| unix_ns.wrapping_add((ttl_s as i64).wrapping_mul(1_000_000_000))),
        wait,
        since,
        recursive,
        sorted,
        quorum,
        stream,
        refresh,
        ..Request::default()
    };
    Ok((request, no_value))
}
