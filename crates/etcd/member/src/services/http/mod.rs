//! HTTP on the client URLs: `/version`, `/health`, `/metrics` and, with `--enable-v2`, API v2
//! (`etcdserver/api/etcdhttp` and `etcdserver/api/v2http` of 3.4).
//!
//! A request is answered at once, when its entry is applied or, for a watch, when an event occurs.
//! [`Pending`] records the reason that a call is waiting. Left out: `/debug` and transport headers
//! (`Date`, `Content-Length`). Stream readers are never slow here, so no watcher is dropped for
//! lagging.

mod access;
mod auth;
mod basic;
mod form;
mod gateway;
mod job;
mod keys;
mod members;
mod metrics;
mod origins;
mod peer;
mod probes;
mod prometheus;
mod records;
mod stats;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use prost::Message as _;
use proto::http::{Header, Request, Response};
use proto::{Listener, Metadata, Profile, Status};

use crate::body::Body;
use crate::state::Applied;
use crate::{CallId, Micros};

use super::context::ServiceContext;
use super::watch::Watch;
use basic::{health_page, version};
use form::Target;
use job::Job;
use keys::{Watching, key_failed};
use members::{machines, member_added, member_removed, member_updated};
use probes::ProbeResults;
use stats::stats;

/// The state of this member's HTTP handlers.
pub(super) struct Http {
    pending: BTreeMap<CallId, Pending>,
    /// By the store's watcher id.
    watching: BTreeMap<u64, Watching>,
    /// This process has ensured that the v2 auth directories exist.
    auth_ensured: bool,
    /// Gateway watches, whose responses are encoded as JSON.
    in_json: BTreeSet<CallId>,
    /// The allowed origin of the open calls for which it is not `*`; `None` adds no CORS headers.
    origins: BTreeMap<CallId, Option<String>>,
    started_us: Micros,
}

/// The reason that a call is waiting.
enum Pending {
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
    Auth(Box<Job>),
    /// A gateway call to gRPC; `output` is the type of the response message.
    Gateway {
        output: &'static str,
        /// The response is the single message of a stream.
        wraps: bool,
    },
    /// A gateway call to a stream of `output` messages.
    GatewayStream {
        output: &'static str,
        /// The response head has been sent.
        has_head: bool,
    },
}

/// A parsed HTTP request.
struct Ask<'a> {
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
type Answer = Option<HttpResponse>;

impl Http {
    pub(super) fn new(now: Micros) -> Http {
        Http {
            pending: BTreeMap::new(),
            watching: BTreeMap::new(),
            auth_ensured: false,
            in_json: BTreeSet::new(),
            origins: BTreeMap::new(),
            started_us: now,
        }
    }
}

impl HttpResponse {
    fn new(status: u32, content_type: &str, body: impl Into<String>) -> HttpResponse {
        let page = HttpResponse { status, headers: Vec::new(), body: body.into() };
        page.with("Content-Type", content_type)
    }

    fn json(status: u32, body: impl Into<String>) -> HttpResponse {
        HttpResponse::new(status, "application/json", body)
    }

    fn text(status: u32, body: impl Into<String>) -> HttpResponse {
        HttpResponse::new(status, "text/plain; charset=utf-8", body)
    }

    /// Go's `http.Error`.
    fn error(status: u32, text: &str) -> HttpResponse {
        HttpResponse::text(status, format!("{text}\n")).with("X-Content-Type-Options", "nosniff")
    }

    fn not_found() -> HttpResponse {
        HttpResponse::error(404, "404 page not found")
    }

    fn method_not_allowed(allowed: &str) -> HttpResponse {
        HttpResponse::error(405, "Method Not Allowed").with("Allow", allowed)
    }

    /// `httptypes.HTTPError`.
    fn message(status: u32, message: &str) -> HttpResponse {
        HttpResponse::json(status, format!("{{\"message\":{}}}", v2store::json_string(message)))
    }

    /// The response for an error that the handler does not recognise.
    fn internal_error() -> HttpResponse {
        HttpResponse::message(500, "Internal Server Error")
    }

    fn insufficient_credentials() -> HttpResponse {
        HttpResponse::message(401, "Insufficient credentials")
    }

    /// The response that `v2error` writes.
    fn v2_error(error: &v2store::Error) -> HttpResponse {
        let page = HttpResponse::json(error.code.status(), format!("{}\n", error.to_json()));
        page.with("X-Etcd-Index", error.index.to_string())
    }

    fn with(mut self, name: &str, value: impl Into<String>) -> HttpResponse {
        self.headers.push(Header::new(name, value));
        self
    }

    /// Adds the CORS headers for an allowed origin, and sorts all headers as Go does.
    fn finish(mut self, origin: Option<&str>) -> Response {
        if let Some(origin) = origin {
            self = self
                .with("Access-Control-Allow-Headers", "accept, content-type, authorization")
                .with("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE")
                .with("Access-Control-Allow-Origin", origin);
        }
        crate::order::sort_by(&mut self.headers, |one, other| one.name < other.name);
        Response { status: self.status, headers: self.headers, body: self.body.into() }
    }
}

impl Http {
    /// A call, or the one request of a stream.
    pub(super) fn call(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &Watch,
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
        let answer = self.route(ctx, watch, Ask { call, metadata, request, target });
        if let Some(mut page) = answer {
            if is_head {
                page.body.clear();
            }
            self.respond(ctx, call, page);
        }
    }

    /// etcd's two muxes: the base endpoints and those of API v2.
    fn route(&mut self, ctx: &mut ServiceContext<'_>, watch: &Watch, ask: Ask<'_>) -> Answer {
        if ask.metadata.connection.listener == Listener::Peers {
            return Some(peer::route(ctx, &ask));
        }
        if ask.request.method == "OPTIONS" {
            return Some(HttpResponse { status: 200, ..HttpResponse::default() });
        }
        if let Some(page) = redirect(&ask.target) {
            return Some(page);
        }
        let path = ask.target.path.clone();
        let below = |prefix: &str| {
            path.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        match path.as_str() {
            "/version" if !ask.metadata.at_metrics => Some(version(ctx, &ask)),
            "/health" => self.health(ctx, &ask),
            "/metrics" => Some(metrics::metrics(ctx, &watch.hub, self.started_us)),
            _ if ctx.flags.profile >= Profile::V3_6 && (below("/livez") || below("/readyz")) => {
                self.probe(ctx, &ask)
            }
            _ if !ctx.flags.enable_v2 || ask.metadata.at_metrics => Some(HttpResponse::not_found()),
            _ if below("/v2/keys") => self.keys(ctx, ask),
            _ if below("/v2/members") => self.members(ctx, &ask),
            "/v2/machines" => Some(machines(ctx, &ask)),
            "/v2/stats/self" | "/v2/stats/store" | "/v2/stats/leader" => {
                Some(stats(ctx, &ask, self.started_us))
            }
            "/v2/auth/enable" => self.auth_enable(ctx, &ask),
            _ if below("/v2/auth/users") => self.auth_users(ctx, &ask),
            _ if below("/v2/auth/roles") => self.auth_roles(ctx, &ask),
            _ => Some(HttpResponse::not_found()),
        }
    }

    /// Sends a complete response.
    fn respond(&mut self, ctx: &mut ServiceContext<'_>, call: CallId, page: HttpResponse) {
        self.pending.remove(&call);
        let response = page.finish(self.origin(call)).encode_to_vec().into();
        self.origins.remove(&call);
        if !ctx.clients.streams.is_http(call) {
            return ctx.reply(call, Ok(response));
        }
        ctx.out.message(call, response);
        self.end_stream(ctx, call);
    }

    fn end_stream(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        ctx.clients.streams.remove(call);
        self.cancel(ctx, call);
        ctx.reply(call, Ok(Bytes::new()));
    }

    /// Handles the applied v2 entry of a call.
    pub(super) fn applied(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        index: u64,
        applied: Applied,
    ) {
        match self.pending.remove(&call) {
            Some(Pending::Key { no_value }) => {
                self.key_applied(ctx, call, index, no_value, applied)
            }
            Some(Pending::Health { .. }) => {
                let page = health_page(ctx, applied.err().map(|e| format!("QGET ERROR:{e}")));
                self.respond(ctx, call, page);
            }
            Some(Pending::Auth(job)) => self.auth_step(ctx, call, *job, Ok(applied)),
            _ => {}
        }
    }

    /// Handles any other result of a call: a membership change, a read or a timeout.
    pub(super) fn answered(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        result: Result<Body, Status>,
    ) {
        let page = match self.pending.remove(&call) {
            None | Some(Pending::GatewayStream { .. }) => return,
            Some(Pending::Key { .. }) => match result {
                Ok(_) => return,
                Err(status) => key_failed(ctx, &status),
            },
            Some(Pending::Health { .. }) => {
                health_page(ctx, of_health(result).err().map(|e| format!("RANGE ERROR:{e}")))
            }
            Some(Pending::Probe { findings, .. }) => {
                findings.close(of_health(result).map_err(|status| status.to_string()))
            }
            Some(Pending::Gateway { output, wraps }) => {
                let result = match result {
                    // A keep-alive for an unknown lease reports a TTL of 0.
                    Err(status) if wraps && status == proto::error::lease_not_found() => {
                        Ok(Body::default())
                    }
                    result => result,
                };
                let result = result.map(|body| ctx.with_header(body));
                gateway::answered(ctx.flags.profile, output, wraps, result)
            }
            Some(Pending::Auth(job)) => match result {
                Ok(_) => return,
                Err(status) => return self.auth_step(ctx, call, *job, Err(status)),
            },
            Some(Pending::MemberAdd { .. }) => member_added(ctx, result),
            Some(Pending::MemberRemove { id, .. }) => member_removed(ctx, id, result),
            Some(Pending::MemberUpdate { id, .. }) => member_updated(ctx, id, result),
        };
        self.respond(ctx, call, page);
    }

    /// Fails the calls whose deadline has passed.
    pub(super) fn tick(&mut self, ctx: &mut ServiceContext<'_>) {
        let over: Vec<CallId> = self
            .pending
            .iter()
            .filter(|(_, pending)| match pending {
                Pending::Health { deadline_us }
                | Pending::Probe { deadline_us, .. }
                | Pending::MemberAdd { deadline_us }
                | Pending::MemberRemove { deadline_us, .. }
                | Pending::MemberUpdate { deadline_us, .. } => *deadline_us <= ctx.now,
                Pending::Key { .. }
                | Pending::Auth(_)
                | Pending::Gateway { .. }
                | Pending::GatewayStream { .. } => false,
            })
            .map(|(call, _)| *call)
            .collect();
        for call in over {
            ctx.requests.cancel(call);
            self.answered(ctx, call, Err(proto::error::timeout()));
        }
    }

    /// Encodes a watch response: JSON for a gateway watch, otherwise unchanged.
    pub(super) fn watched(&self, call: CallId, message: Bytes) -> Bytes {
        if self.in_json.contains(&call) { gateway::watched(&message) } else { message }
    }

    /// The client went away.
    pub(super) fn cancel(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        self.pending.remove(&call);
        self.in_json.remove(&call);
        self.origins.remove(&call);
        let gone: Vec<u64> = self
            .watching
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
fn of_health(read: Result<Body, Status>) -> Result<(), Status> {
    let refusals = [proto::error::user_empty(), proto::error::permission_denied()];
    match read {
        Err(status) if !refusals.contains(&status) => Err(status),
        _ => Ok(()),
    }
}

/// Redirects a non-canonical path to its cleaned form, as Go's mux does.
fn redirect(target: &Target) -> Option<HttpResponse> {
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
    Some(HttpResponse::new(301, "text/html; charset=utf-8", body).with("Location", location))
}
