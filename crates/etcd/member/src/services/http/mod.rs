//! HTTP on the client URLs: `/version`, `/health`, `/metrics` and, with `--enable-v2`, API v2
//! (`etcdserver/api/etcdhttp` and `etcdserver/api/v2http` of 3.4).
//!
//! A request is answered at once, when its entry is applied or, for a watch, when an event occurs.
//! [`PendingCall`] records the reason that a call is waiting. Left out: pprof and transport
//! headers (`Date`, `Content-Length`). Stream readers are never slow here, so no watcher is dropped
//! for lagging.

mod access;
mod auth;
mod auth_job;
mod basic;
mod form;
mod gateway;
mod gateway_json;
mod keys;
mod members;
mod metrics;
mod origins;
mod peer;
mod probes;
mod prometheus;
mod records;
mod stats;

pub use gateway::{gateway_error, gateway_method};

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message as _;
use proto::http::{Header, Request, Response};
use proto::{Listener, Metadata, Profile, Status};

use crate::body::Body;
use crate::state::V2Result;
use crate::{CallId, Micros};

use super::context::ServiceContext;
use super::watch::WatchService;
use auth_job::AuthJob;
use basic::{handle_vars, handle_version, health_response};
use form::Target;
use keys::{PendingWatch, key_failure_response};
use members::{
    handle_machines, member_add_response, member_remove_response, member_update_response,
};
use probes::ProbeResults;
use stats::handle_stats;

/// The state of this member's HTTP handlers.
pub(super) struct HttpService {
    pending: BTreeMap<CallId, PendingCall>,
    /// By the store's watcher id.
    watches: BTreeMap<u64, PendingWatch>,
    /// This process has ensured that the v2 auth directories exist.
    auth_ensured: bool,
    /// The deadlines of the gateway calls that have a `Grpc-Timeout`.
    gateway_deadlines: BTreeMap<CallId, Micros>,
    /// The allowed origin of the open calls for which it is not `*`; `None` adds no CORS headers.
    origins: BTreeMap<CallId, Option<String>>,
    started_us: Micros,
}

/// The reason that a call is waiting.
enum PendingCall {
    /// The log entry of a key request; `no_value` omits the node from the response.
    Key {
        no_value: bool,
    },
    /// A health check's quorum read, with its deadline.
    Health {
        deadline_us: Micros,
    },
    /// A probe that waits for its read.
    Probe {
        deadline_us: Micros,
        findings: ProbeResults,
    },
    MemberAdd {
        deadline_us: Micros,
    },
    MemberRemove {
        id: u64,
        deadline_us: Micros,
    },
    MemberUpdate {
        id: u64,
        deadline_us: Micros,
    },
    Auth(Box<AuthJob>),
    /// A gateway call to gRPC; `output` is the type of the response message.
    Gateway {
        output: &'static str,
    },
    /// A gateway call with one keep-alive, and the store's revision before the renewal.
    GatewayKeepAlive {
        id: i64,
        revision: i64,
    },
    /// A gateway call to a stream of `output` messages.
    GatewayStream {
        /// The type of the requests, while more of them are read.
        input: Option<&'static str>,
        output: &'static str,
        /// The response head has been sent.
        has_head: bool,
    },
}

/// A parsed HTTP request.
struct HttpCall<'a> {
    call: CallId,
    metadata: &'a Metadata,
    request: Request,
    target: Target,
}

/// An HTTP response under construction.
#[derive(Clone, Debug, Default)]
struct HttpResponse {
    status: u32,
    headers: Vec<Header>,
    body: String,
}

/// An immediate response, or `None` if it is sent later.
type ImmediateResponse = Option<HttpResponse>;

impl HttpService {
    pub(super) fn new(now: Micros) -> HttpService {
        HttpService {
            pending: BTreeMap::new(),
            watches: BTreeMap::new(),
            auth_ensured: false,
            gateway_deadlines: BTreeMap::new(),
            origins: BTreeMap::new(),
            started_us: now,
        }
    }
}

impl HttpResponse {
    fn new(status: u32, content_type: &str, body: impl Into<String>) -> HttpResponse {
        let page = HttpResponse { status, headers: Vec::new(), body: body.into() };
        page.with_header("Content-Type", content_type)
    }

    fn json(status: u32, body: impl Into<String>) -> HttpResponse {
        HttpResponse::new(status, "application/json", body)
    }

    fn text(status: u32, body: impl Into<String>) -> HttpResponse {
        HttpResponse::new(status, "text/plain; charset=utf-8", body)
    }

    /// Go's `http.Error`.
    fn error(status: u32, text: &str) -> HttpResponse {
        HttpResponse::text(status, format!("{text}\n"))
            .with_header("X-Content-Type-Options", "nosniff")
    }

    fn not_found() -> HttpResponse {
        HttpResponse::error(404, "404 page not found")
    }

    fn method_not_allowed(allowed: &str) -> HttpResponse {
        HttpResponse::error(405, "Method Not Allowed").with_header("Allow", allowed)
    }

    /// `httptypes.HTTPError`.
    fn json_error(status: u32, message: &str) -> HttpResponse {
        HttpResponse::json(status, format!("{{\"message\":{}}}", v2store::json_string(message)))
    }

    /// The response for an error that the handler does not recognise.
    fn internal_error() -> HttpResponse {
        HttpResponse::json_error(500, "Internal Server Error")
    }

    fn insufficient_credentials() -> HttpResponse {
        HttpResponse::json_error(401, "Insufficient credentials")
    }

    /// The response that `v2error` writes.
    fn v2_error(error: &v2store::Error) -> HttpResponse {
        let page = HttpResponse::json(error.code.http_status(), format!("{}\n", error.to_json()));
        page.with_header("X-Etcd-Index", error.index.to_string())
    }

    fn with_header(mut self, name: &str, value: impl Into<String>) -> HttpResponse {
        self.headers.push(Header::new(name, value));
        self
    }

    /// Adds the CORS headers for an allowed origin, and sorts all headers as Go does.
    fn finish(mut self, origin: Option<&str>) -> Response {
        if let Some(origin) = origin {
            self = self
                .with_header("Access-Control-Allow-Headers", "accept, content-type, authorization")
                .with_header("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE")
                .with_header("Access-Control-Allow-Origin", origin);
        }
        primitives::sort_by(&mut self.headers, |one, other| one.name.cmp(&other.name));
        Response { status: self.status, headers: self.headers, body: self.body.into() }
    }
}

impl HttpService {
    /// A call, or the one request of a stream.
    pub(super) fn handle_call(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &WatchService,
        call: CallId,
        metadata: &Metadata,
        bytes: Bytes,
    ) {
        let Ok(request) = Request::decode(bytes) else {
            return self.respond(ctx, call, HttpResponse::error(400, "400 Bad Request"));
        };
        let is_head = request.method == "HEAD";
        let Some(target) = Target::parse(&request.target) else {
            return self.respond(ctx, call, HttpResponse::text(400, "400 Bad Request"));
        };
        let answer = self.route(ctx, watch, HttpCall { call, metadata, request, target });
        if let Some(mut page) = answer {
            if is_head {
                page.body.clear();
            }
            self.respond(ctx, call, page);
        }
    }

    /// etcd's two muxes: the base endpoints and those of API v2.
    fn route(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &WatchService,
        http_call: HttpCall<'_>,
    ) -> ImmediateResponse {
        if http_call.metadata.connection.listener == Listener::Peers {
            return Some(peer::route(ctx, &http_call));
        }
        if http_call.request.method == "OPTIONS" {
            return Some(HttpResponse { status: 200, ..HttpResponse::default() });
        }
        if let Some(page) = canonical_redirect(&http_call.target) {
            return Some(page);
        }

        let path = http_call.target.path.clone();
        let below = |prefix: &str| {
            path.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        match path.as_str() {
            "/version" if !http_call.metadata.at_metrics => Some(handle_version(ctx, &http_call)),
            "/debug/vars" if !http_call.metadata.at_metrics => Some(handle_vars(ctx, &http_call)),
            "/health" => self.handle_health(ctx, &http_call),
            "/metrics" => Some(metrics::handle_metrics(ctx, &watch.hub, self.started_us)),
            _ if ctx.flags.is_since(29, 11) && (below("/livez") || below("/readyz")) => {
                self.handle_probe(ctx, &http_call)
            }
            _ if !ctx.flags.enable_v2 || http_call.metadata.at_metrics => {
                Some(HttpResponse::not_found())
            }
            _ if below("/v2/keys") => self.handle_keys(ctx, http_call),
            _ if below("/v2/members") => self.handle_members(ctx, &http_call),
            "/v2/machines" => Some(handle_machines(ctx, &http_call)),
            "/v2/stats/self" | "/v2/stats/store" | "/v2/stats/leader" => {
                Some(handle_stats(ctx, &http_call, self.started_us))
            }
            "/v2/auth/enable" => self.handle_auth_enable(ctx, &http_call),
            _ if below("/v2/auth/users") => self.handle_auth_users(ctx, &http_call),
            _ if below("/v2/auth/roles") => self.handle_auth_roles(ctx, &http_call),
            _ => Some(HttpResponse::not_found()),
        }
    }

    /// Sends a complete response.
    fn respond(&mut self, ctx: &mut ServiceContext<'_>, call: CallId, page: HttpResponse) {
        self.pending.remove(&call);
        let response = page.finish(self.allowed_origin(call)).encode_to_vec().into();
        self.origins.remove(&call);
        self.gateway_deadlines.remove(&call);
        if !ctx.clients.streams.is_http(call) {
            return ctx.reply(call, Ok(response));
        }
        ctx.out.send_stream_message(call, response);
        self.end_stream(ctx, call);
    }

    fn end_stream(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        ctx.clients.streams.remove(call);
        self.cancel(ctx, call);
        ctx.reply(call, Ok(Bytes::new()));
    }

    /// Handles the applied v2 entry of a call.
    pub(super) fn on_v2_applied(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        index: u64,
        applied: V2Result,
    ) {
        match self.pending.remove(&call) {
            Some(PendingCall::Key { no_value }) => {
                self.on_key_applied(ctx, call, index, no_value, applied)
            }
            Some(PendingCall::Health { .. }) => {
                let page = health_response(ctx, applied.err().map(|e| format!("QGET ERROR:{e}")));
                self.respond(ctx, call, page);
            }
            Some(PendingCall::Auth(job)) => self.on_auth_job_result(ctx, call, *job, Ok(applied)),
            _ => {}
        }
    }

    /// Handles any other result of a call: a membership change, a read or a timeout.
    pub(super) fn on_result(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        result: Result<Body, Status>,
    ) {
        let page = match self.pending.remove(&call) {
            None | Some(PendingCall::GatewayStream { .. }) => return,
            Some(PendingCall::Key { .. }) => match result {
                Ok(_) => return,
                Err(status) => key_failure_response(ctx, &status),
            },
            // The handler's own deadline passes just before the server's.
            Some(PendingCall::Health { .. })
                if result.as_ref().is_err_and(|it| *it == proto::error::timeout())
                    && ctx.flags.profile >= Profile::V3_5 =>
            {
                health_response(ctx, Some("RANGE ERROR:context deadline exceeded".into()))
            }
            Some(PendingCall::Health { .. }) => health_response(
                ctx,
                ignore_auth_errors(result).err().map(|e| format!("RANGE ERROR:{e}")),
            ),
            Some(PendingCall::Probe { findings, .. }) => findings
                .into_response(ignore_auth_errors(result).map_err(|status| status.to_string())),
            Some(PendingCall::Gateway { output }) => {
                let result = result.map(|body| ctx.with_header(body));
                gateway::to_http_response(ctx.flags.profile, output, result)
            }
            Some(PendingCall::GatewayKeepAlive { id, revision }) => {
                let result = super::lease::keep_alive_response(id, revision, result);
                gateway::keep_alive_response(
                    ctx.flags.profile,
                    result.map(|it| ctx.with_header(it)),
                )
            }
            Some(PendingCall::Auth(job)) => match result {
                Ok(_) => return,
                Err(status) => return self.on_auth_job_result(ctx, call, *job, Err(status)),
            },
            Some(PendingCall::MemberAdd { .. }) => member_add_response(ctx, result),
            Some(PendingCall::MemberRemove { id, .. }) => member_remove_response(ctx, id, result),
            Some(PendingCall::MemberUpdate { id, .. }) => member_update_response(ctx, id, result),
        };
        self.respond(ctx, call, page);
    }

    /// Fails the calls whose deadline has passed.
    pub(super) fn tick(&mut self, ctx: &mut ServiceContext<'_>) {
        let over: Vec<CallId> = self
            .pending
            .iter()
            .filter(|(_, pending)| match pending {
                PendingCall::Health { deadline_us }
                | PendingCall::Probe { deadline_us, .. }
                | PendingCall::MemberAdd { deadline_us }
                | PendingCall::MemberRemove { deadline_us, .. }
                | PendingCall::MemberUpdate { deadline_us, .. } => *deadline_us <= ctx.now,
                PendingCall::Key { .. }
                | PendingCall::Auth(_)
                | PendingCall::Gateway { .. }
                | PendingCall::GatewayKeepAlive { .. }
                | PendingCall::GatewayStream { .. } => false,
            })
            .map(|(call, _)| *call)
            .collect();
        for call in over {
            ctx.requests.cancel(call);
            self.on_result(ctx, call, Err(proto::error::timeout()));
        }
    }

    /// The client went away.
    pub(super) fn cancel(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        self.pending.remove(&call);
        self.gateway_deadlines.remove(&call);
        self.origins.remove(&call);
        let gone: Vec<u64> = self
            .watches
            .extract_if(.., |_, watching| watching.call == call)
            .map(|(watcher, _)| watcher)
            .collect();
        for watcher in gone {
            ctx.state.unwatch_v2(watcher);
        }
    }
}

fn cluster_id_text(ctx: &ServiceContext<'_>) -> String {
    format!("{:x}", ctx.cluster_id)
}

/// With auth enabled, a denied read still shows that the member is healthy.
fn ignore_auth_errors(read: Result<Body, Status>) -> Result<(), Status> {
    let refusals = [proto::error::user_empty(), proto::error::permission_denied()];
    match read {
        Err(status) if !refusals.contains(&status) => Err(status),
        _ => Ok(()),
    }
}

/// Redirects a non-canonical path to its cleaned form, as Go's mux does.
fn canonical_redirect(target: &Target) -> Option<HttpResponse> {
    let mut clean = v2store::clean_path(&target.path);
    if target.path.ends_with('/') && clean != "/" {
        clean.push('/');
    }
    if clean == target.path {
        return None;
    }
    let query = if target.raw_query.is_empty() { "" } else { "?" };
    let location =
        format!("{}{query}{}", golang::url::escape_path(clean.as_bytes()), target.raw_query);
    let link = location.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    let link = link.replace('"', "&#34;").replace('\'', "&#39;");
    let body = format!("<a href=\"{link}\">Moved Permanently</a>.\n\n");
    Some(HttpResponse::new(301, "text/html; charset=utf-8", body).with_header("Location", location))
}
