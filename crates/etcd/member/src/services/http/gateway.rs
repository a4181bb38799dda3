//! The gRPC gateway: `POST /v3/kv/put` and similar, in JSON (`embed/serve.go` and grpc-gateway).
//!
//! Each request is converted to a gRPC call, and its response back to JSON. A stream is sent as
//! one line per message. Watches and keep-alives become ordinary streams of their services, whose
//! messages are converted on the way in and out.

use bytes::Bytes;
use prost::Message as _;
use proto::etcdserverpb::LeaseKeepAliveRequest;
use proto::http::{OPEN_BODY, Request, WEBSOCKET, header, parse_grpc_timeout_us};
use proto::json;
use proto::{Code, Metadata, Profile, Status, method};

use super::gateway_json::take_message;
use super::{HttpResponse, HttpService, PendingCall};
use crate::services::Caller;
use crate::services::clients::StreamKind;
use crate::services::concurrency::GatewayOutput;
use crate::services::context::ServiceContext;
use crate::services::maintenance::snapshot;
use crate::services::parked::{ParkedRequest, login_index};
use crate::services::proposals::Recipient;
use crate::services::routes::Services;
use crate::services::streams::admit_stream;
use crate::{CallId, Micros};

/// Paths below `/v3/`, each with its gRPC method and the release that introduced it.
const PATHS: [(&str, &str, Profile); 51] = [
    ("kv/range", method::kv::RANGE, Profile::V3_3),
    ("kv/put", method::kv::PUT, Profile::V3_3),
    ("kv/deleterange", method::kv::DELETE_RANGE, Profile::V3_3),
    ("kv/txn", method::kv::TXN, Profile::V3_3),
    ("kv/compaction", method::kv::COMPACT, Profile::V3_3),
    ("watch", method::watch::WATCH, Profile::V3_3),
    ("lease/grant", method::lease::LEASE_GRANT, Profile::V3_3),
    ("lease/revoke", method::lease::LEASE_REVOKE, Profile::V3_4),
    ("kv/lease/revoke", method::lease::LEASE_REVOKE, Profile::V3_3),
    ("lease/keepalive", method::lease::LEASE_KEEP_ALIVE, Profile::V3_3),
    ("lease/timetolive", method::lease::LEASE_TIME_TO_LIVE, Profile::V3_4),
    ("kv/lease/timetolive", method::lease::LEASE_TIME_TO_LIVE, Profile::V3_3),
    ("lease/leases", method::lease::LEASE_LEASES, Profile::V3_4),
    ("kv/lease/leases", method::lease::LEASE_LEASES, Profile::V3_3),
    ("cluster/member/add", method::cluster::MEMBER_ADD, Profile::V3_3),
    ("cluster/member/remove", method::cluster::MEMBER_REMOVE, Profile::V3_3),
    ("cluster/member/update", method::cluster::MEMBER_UPDATE, Profile::V3_3),
    ("cluster/member/list", method::cluster::MEMBER_LIST, Profile::V3_3),
    ("cluster/member/promote", method::cluster::MEMBER_PROMOTE, Profile::V3_4),
    ("maintenance/alarm", method::maintenance::ALARM, Profile::V3_3),
    ("maintenance/status", method::maintenance::STATUS, Profile::V3_3),
    ("maintenance/defragment", method::maintenance::DEFRAGMENT, Profile::V3_3),
    ("maintenance/hash", method::maintenance::HASH, Profile::V3_3),
    ("maintenance/hashkv", method::maintenance::HASH_KV, Profile::V3_5),
    ("maintenance/snapshot", method::maintenance::SNAPSHOT, Profile::V3_3),
    ("maintenance/transfer-leadership", method::maintenance::MOVE_LEADER, Profile::V3_3),
    ("maintenance/downgrade", method::maintenance::DOWNGRADE, Profile::V3_5),
    ("auth/enable", method::auth::AUTH_ENABLE, Profile::V3_3),
    ("auth/disable", method::auth::AUTH_DISABLE, Profile::V3_3),
    ("auth/status", method::auth::AUTH_STATUS, Profile::V3_5),
    ("auth/authenticate", method::auth::AUTHENTICATE, Profile::V3_3),
    ("auth/user/add", method::auth::USER_ADD, Profile::V3_3),
    ("auth/user/get", method::auth::USER_GET, Profile::V3_3),
    ("auth/user/list", method::auth::USER_LIST, Profile::V3_3),
    ("auth/user/delete", method::auth::USER_DELETE, Profile::V3_3),
    ("auth/user/changepw", method::auth::USER_CHANGE_PASSWORD, Profile::V3_3),
    ("auth/user/grant", method::auth::USER_GRANT_ROLE, Profile::V3_3),
    ("auth/user/revoke", method::auth::USER_REVOKE_ROLE, Profile::V3_3),
    ("auth/role/add", method::auth::ROLE_ADD, Profile::V3_3),
    ("auth/role/get", method::auth::ROLE_GET, Profile::V3_3),
    ("auth/role/list", method::auth::ROLE_LIST, Profile::V3_3),
    ("auth/role/delete", method::auth::ROLE_DELETE, Profile::V3_3),
    ("auth/role/grant", method::auth::ROLE_GRANT_PERMISSION, Profile::V3_3),
    ("auth/role/revoke", method::auth::ROLE_REVOKE_PERMISSION, Profile::V3_3),
    ("lock/lock", method::lock::LOCK, Profile::V3_3),
    ("lock/unlock", method::lock::UNLOCK, Profile::V3_3),
    ("election/campaign", method::election::CAMPAIGN, Profile::V3_3),
    ("election/proclaim", method::election::PROCLAIM, Profile::V3_3),
    ("election/leader", method::election::LEADER, Profile::V3_3),
    ("election/observe", method::election::OBSERVE, Profile::V3_3),
    ("election/resign", method::election::RESIGN, Profile::V3_3),
];

/// The path below this release's gateway prefix; `None` if the target is not for the gateway.
fn strip_gateway_prefix(profile: Profile, target: &str) -> Option<&str> {
    let path = target.split('?').next().unwrap_or(target);
    // Each release still serves the previous prefix.
    let roots: &[&str] = match profile {
        Profile::V3_3 => &["/v3beta/", "/v3alpha/"],
        _ => &["/v3/", "/v3beta/"],
    };
    roots.iter().find_map(|root| path.strip_prefix(root))
}

/// The gRPC method that the gateway calls for an HTTP target.
pub fn gateway_method(profile: Profile, target: &str) -> Option<&'static str> {
    let path = strip_gateway_prefix(profile, target)?;
    PATHS.iter().find(|(known, _, since)| *known == path && *since <= profile).map(|it| it.1)
}

/// The gateway's response to a call that fails.
pub fn gateway_error(profile: Profile, status: &Status, is_stream: bool) -> proto::http::Response {
    let respond = if is_stream { stream_error } else { error_response };
    let HttpResponse { status, headers, body } = respond(profile, status);
    proto::http::Response { status, headers, body: body.into() }
}

const COMMON_NAME_IGNORED: &str = "CommonName of client sending a request against gateway will be ignored and not used as expected";

/// Whether the client's certificate would identify it to gRPC. The gateway dials gRPC with the
/// server's own certificate, so since 3.4 it rejects such a client instead of ignoring its name.
fn expects_common_name(ctx: &ServiceContext<'_>, metadata: &Metadata) -> bool {
    ctx.flags.profile >= Profile::V3_4
        && ctx.flags.client_cert_auth
        && ctx.state.auth().is_enabled()
        && metadata.common_name.as_ref().is_some_and(|name| !name.is_empty())
}

/// The gRPC call that a request translates to.
struct GrpcCall {
    method: &'static str,
    metadata: Metadata,
    timeout_us: Option<Micros>,
}

fn deadline_error() -> Status {
    Status::new(Code::DeadlineExceeded, "context deadline exceeded")
}

impl Services {
    /// Routes an HTTP request to the gateway or to the other handlers.
    #[cold]
    pub(in crate::services) fn handle_http_call(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        metadata: &Metadata,
        bytes: Bytes,
    ) {
        let request = Request::decode(bytes.clone()).unwrap_or_default();
        if let Err(page) = self.http.check_host_and_origin(ctx, call, metadata, &request) {
            return self.http.respond(ctx, call, page);
        }
        let is_for_clients =
            !metadata.at_metrics && metadata.connection.listener != proto::Listener::Peers;
        let path =
            strip_gateway_prefix(ctx.flags.profile, &request.target).filter(|_| is_for_clients);
        let path = path.filter(|_| ctx.flags.grpc_gateway);
        if path.is_some() && expects_common_name(ctx, metadata) {
            self.http.origins.insert(call, None);
            return self.http.respond(ctx, call, HttpResponse::error(400, COMMON_NAME_IGNORED));
        }
        let Some(path) = path.filter(|_| request.method != "OPTIONS") else {
            return self.http.handle_call(ctx, &self.watch, call, metadata, bytes);
        };
        if header(&request.headers, WEBSOCKET).is_some() {
            let mut page = HttpResponse { status: 101, ..HttpResponse::default() };
            // `Allow` tells the front end that the route exists and will read a message.
            if PATHS.iter().any(|(known, ..)| *known == path) {
                page = page.with_header("Allow", "POST");
            }
            return self.http.respond(ctx, call, page);
        }
        let grpc_call = to_grpc_call(ctx.flags.profile, path, &request, metadata).and_then(|it| {
            let connected = self.tls.connect_gateway(ctx, call, metadata.connection);
            connected.map(|()| it).map_err(|status| error_response(ctx.flags.profile, &status))
        });
        match grpc_call {
            Ok(grpc_call) => self.handle_gateway_call(ctx, call, grpc_call, &request),
            Err(page) => self.http.respond(ctx, call, page),
        }
    }

    fn handle_gateway_call(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        GrpcCall { method, metadata, timeout_us }: GrpcCall,
        http: &Request,
    ) {
        let profile = ctx.flags.profile;
        let (input, output) = json::method(method).unwrap_or_default();
        let is_streamed = ctx.clients.streams.is_http(call);
        let is_bidirectional = is_streamed
            && [method::watch::WATCH, method::lease::LEASE_KEEP_ALIVE].contains(&method);
        // As in grpc-gateway, a call with one request ignores whatever follows that.
        let request = match take_message(profile, input, &mut &http.body[..]) {
            Ok(request) => request.unwrap_or_default(),
            // grpc-gateway 2 only stops reading.
            Err(_) if is_bidirectional && profile >= Profile::V3_6 => Bytes::new(),
            Err(text) => {
                let code = if is_bidirectional { Code::Unknown } else { Code::InvalidArgument };
                return self.http.respond(
                    ctx,
                    call,
                    error_response(profile, &Status::new(code, text)),
                );
            }
        };
        if let Some(timeout_us) = timeout_us {
            self.http.gateway_deadlines.insert(call, ctx.now.saturating_add(timeout_us));
        }
        if is_bidirectional {
            let stream = PendingCall::GatewayStream { input: Some(input), output, has_head: false };
            self.http.pending.insert(call, stream);
            self.open_stream(ctx, call, method, metadata);
            self.handle_gateway_messages(ctx, call, &http.body);
            if header(&http.headers, OPEN_BODY).is_none() {
                self.close_send(ctx, call);
            }
            return;
        }
        if [method::watch::WATCH, method::maintenance::SNAPSHOT, method::election::OBSERVE]
            .contains(&method)
        {
            let stream = PendingCall::GatewayStream { input: None, output, has_head: false };
            self.http.pending.insert(call, stream);
            return self.start_gateway_stream(ctx, call, method, metadata, request);
        }
        let to = Recipient::Http(call);
        let pending = if method == method::lease::LEASE_KEEP_ALIVE {
            let id = LeaseKeepAliveRequest::decode(request.clone()).unwrap_or_default().id;
            PendingCall::GatewayKeepAlive { id, revision: ctx.state.store().rev() }
        } else {
            PendingCall::Gateway { output }
        };
        self.http.pending.insert(call, pending);
        let answer = self.dispatch(ctx, Caller { to, metadata: &metadata }, method, request);
        self.handle_service_result(ctx, to, answer);
    }

    /// Starts a snapshot or an election's observer.
    pub(in crate::services) fn start_gateway_stream(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        method: &'static str,
        metadata: Metadata,
        request: Bytes,
    ) {
        if let Some(index) = login_index(ctx, method, &metadata) {
            let request = ParkedRequest::GatewayStream { method, metadata, request };
            return self.parked.add(call, index, request);
        }
        let metadata = &metadata;
        let is_snapshot = method == method::maintenance::SNAPSHOT;
        let admitted = if ctx.clients.streams.is_http(call) {
            admit_stream(ctx, is_snapshot, metadata)
        } else {
            Err(Status::new(Code::Unimplemented, "a stream in a single response: not in this lab"))
        };
        if is_snapshot {
            let pieces =
                admitted.and_then(|()| ctx.check_root(metadata)).and_then(|()| snapshot(ctx));
            let sent = pieces.map(|pieces| {
                for piece in pieces {
                    self.http.send_stream_message(ctx, call, piece);
                }
                Bytes::new()
            });
            return self.http.end_gateway_call(ctx, call, sent);
        }
        let to = Recipient::Http(call);
        let started = admitted.and_then(|()| {
            self.recipes.observe(ctx, &mut self.watch, Caller { to, metadata }, request)
        });
        if let Err(status) = started {
            self.http.end_gateway_call(ctx, call, Err(status));
        }
    }

    /// Passes the output of locks and elections to the gateway calls that started them.
    pub(in crate::services) fn send_recipe_outputs(&mut self, ctx: &mut ServiceContext<'_>) {
        for (call, output) in self.recipes.take_gateway_outputs() {
            match output {
                GatewayOutput::Message(_) if !self.http.is_gateway_stream(call) => {}
                GatewayOutput::Message(message) => {
                    self.http.send_stream_message(ctx, call, message)
                }
                GatewayOutput::End(result) => self.http.end_gateway_call(ctx, call, result),
            }
        }
    }

    /// Passes the JSON values in a part of the body to their stream. An invalid one ends the body.
    pub(in crate::services) fn handle_gateway_messages(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        mut body: &[u8],
    ) {
        while let Some(PendingCall::GatewayStream { input, .. }) = self.http.pending.get_mut(&call)
            && let Some(name) = *input
        {
            match take_message(ctx.flags.profile, name, &mut body) {
                Ok(Some(message)) => self.handle_stream_request(ctx, call, message),
                Ok(None) => return,
                Err(_) => {
                    *input = None;
                    self.close_send(ctx, call);
                }
            }
        }
    }

    /// Ends a gateway call, whichever service has its stream.
    pub(in crate::services) fn close_gateway_call(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        result: Result<Bytes, Status>,
    ) {
        if let Some(stream) = ctx.clients.streams.get_mut(call) {
            stream.kind = StreamKind::Http { has_request: true };
        }
        self.watch.close(call);
        self.http.end_gateway_call(ctx, call, result);
    }

    /// Fails the calls whose `Grpc-Timeout` has passed.
    pub(in crate::services) fn expire_gateway_calls(&mut self, ctx: &mut ServiceContext<'_>) {
        while let Some((&call, _)) =
            self.http.gateway_deadlines.iter().find(|(_, at)| **at <= ctx.now)
        {
            self.close_gateway_call(ctx, call, Err(deadline_error()));
            self.cancel(ctx, call);
        }
    }
}

impl HttpService {
    pub(in crate::services) fn is_gateway_stream(&self, call: CallId) -> bool {
        matches!(self.pending.get(&call), Some(PendingCall::GatewayStream { .. }))
    }

    /// Sends a stream's message, in JSON if the stream is the gateway's. The response head waits for
    /// the first one, because an error before it sets the HTTP status.
    pub(in crate::services) fn send_stream_message(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        message: Bytes,
    ) {
        let Some(PendingCall::GatewayStream { output, has_head, .. }) = self.pending.get_mut(&call)
        else {
            return ctx.out.send_stream_message(call, message);
        };
        let line = result_line(output, &message);
        if !std::mem::replace(has_head, true) {
            let head = HttpResponse::json(200, "").chunked().with_grpc_headers();
            ctx.out.send_stream_message(
                call,
                head.finish(self.allowed_origin(call)).encode_to_vec().into(),
            );
        }
        ctx.out.send_stream_message(call, line);
    }

    /// Ends a stream, or answers a call with a response that already has its header.
    fn end_gateway_call(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        result: Result<Bytes, Status>,
    ) {
        let profile = ctx.flags.profile;
        let page = match (self.pending.get(&call), result) {
            (Some(PendingCall::Gateway { output }), result) => {
                to_http_response(profile, output, result)
            }
            (Some(PendingCall::GatewayKeepAlive { .. }), result) => {
                keep_alive_response(profile, result)
            }
            (Some(PendingCall::GatewayStream { has_head: true, .. }), result) => {
                if let Err(status) = result {
                    ctx.out.send_stream_message(call, stream_error(profile, &status).body.into());
                }
                return self.end_stream(ctx, call);
            }
            // grpc-gateway 1 was still waiting for gRPC's headers, so its stream had not begun.
            (Some(PendingCall::GatewayStream { .. }), Err(status))
                if profile < Profile::V3_6 && status.code == Code::DeadlineExceeded =>
            {
                error_response(profile, &status)
            }
            (Some(PendingCall::GatewayStream { .. }), Err(status)) => {
                stream_error(profile, &status)
            }
            // grpc-gateway 2 sets the content type with the first message.
            (Some(PendingCall::GatewayStream { .. }), Ok(_)) if profile >= Profile::V3_6 => {
                HttpResponse { status: 200, ..HttpResponse::default() }.chunked()
            }
            (Some(PendingCall::GatewayStream { .. }), Ok(_)) => {
                HttpResponse::json(200, "").chunked()
            }
            _ => return,
        };
        self.respond(ctx, call, page);
    }
}

fn result_line(output: &str, message: &[u8]) -> Bytes {
    let json = json::from_bytes(output, message).unwrap_or_default();
    format!("{{\"result\":{json}}}\n").into()
}

/// The status that ends a stream, in the format of the release's grpc-gateway.
fn stream_error(profile: Profile, status: &Status) -> HttpResponse {
    let HttpResponse { status: http, body, .. } = error_response(profile, status);
    let error = if profile >= Profile::V3_6 {
        body
    } else {
        format!(
            "{{\"grpc_code\":{},\"http_code\":{http},\"message\":{},\"http_status\":\"{}\"}}",
            status.code as i32,
            v2store::json_string(&status.message),
            status_text(http)
        )
    };
    let end = if profile >= Profile::V3_6 { "\n" } else { "" };
    HttpResponse::json(http, format!("{{\"error\":{error}}}{end}")).chunked()
}

/// Go's `http.StatusText` for the statuses of [`error_response`].
fn status_text(http: u32) -> &'static str {
    match http {
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        408 => "Request Timeout",
        409 => "Conflict",
        412 => "Precondition Failed",
        429 => "Too Many Requests",
        501 => "Not Implemented",
        503 => "Service Unavailable",
        504 => "Gateway Timeout",
        _ => "Internal Server Error",
    }
}

/// Converts a gRPC result to an HTTP response.
pub(super) fn to_http_response(
    profile: Profile,
    output: &str,

    result: Result<Bytes, Status>,
) -> HttpResponse {
    match result.map(|bytes| json::from_bytes(output, &bytes)) {
        Ok(json) => HttpResponse::json(200, json.unwrap_or_default()).with_grpc_headers(),
        Err(status) => error_response(profile, &status),
    }
}

/// A keep-alive stream with one result, as a single response.
pub(super) fn keep_alive_response(profile: Profile, result: Result<Bytes, Status>) -> HttpResponse {
    let (_, output) = json::method(method::lease::LEASE_KEEP_ALIVE).unwrap_or_default();
    match result {
        Ok(message) => {
            let line = result_line(output, &message);
            HttpResponse::json(200, String::from_utf8_lossy(&line)).chunked().with_grpc_headers()
        }
        Err(status) => stream_error(profile, &status),
    }
}

impl HttpResponse {
    fn chunked(self) -> HttpResponse {
        self.with_header("Transfer-Encoding", "chunked")
    }

    fn with_grpc_headers(self) -> HttpResponse {
        self.with_header("Grpc-Metadata-Content-Type", "application/grpc")
    }
}

fn to_grpc_call(
    profile: Profile,
    path: &str,
    request: &Request,
    metadata: &Metadata,
) -> Result<GrpcCall, HttpResponse> {
    let is_known = |(known, _, since): &&(&str, &str, Profile)| *known == path && profile >= *since;
    let Some((_, method, _)) = PATHS.iter().find(is_known) else {
        return Err(match profile {
            Profile::V3_6 | Profile::V3_7 => {
                error_response(profile, &Status::new(Code::NotFound, "Not Found"))
            }
            _ => HttpResponse::error(404, "Not Found"),
        });
    };
    if request.method != "POST" {
        return Err(match profile {
            Profile::V3_6 | Profile::V3_7 => {
                error_response(profile, &Status::new(Code::Unimplemented, "Method Not Allowed"))
            }
            _ => HttpResponse::error(405, "Method Not Allowed"),
        });
    }
    let timeout = header(&request.headers, "Grpc-Timeout").filter(|text| !text.is_empty());
    let timeout_us = timeout.map(|text| match parse_grpc_timeout_us(text) {
        Some(0) => Err(deadline_error()),
        Some(timeout_us) => Ok(timeout_us),
        None => Err(Status::new(Code::InvalidArgument, format!("invalid grpc-timeout: {text}"))),
    });
    let timeout_us = timeout_us.transpose().map_err(|status| error_response(profile, &status))?;
    // The token of `authenticate`.
    let token = ["Grpc-Metadata-Token", "Authorization", "Grpc-Metadata-Authorization"]
        .iter()
        .find_map(|name| header(&request.headers, name));
    let require_leader = header(&request.headers, "Grpc-Metadata-Hasleader") == Some("true");
    let metadata = Metadata {
        token: token.map(String::from),
        require_leader,
        common_name: None,
        ..metadata.clone()
    };
    Ok(GrpcCall { method, metadata, timeout_us })
}

/// A status in JSON, with the fields and the order of its release.
fn error_response(profile: Profile, status: &Status) -> HttpResponse {
    let http = match status.code {
        Code::Canceled => 408,
        Code::Unknown | Code::Internal | Code::DataLoss => 500,
        Code::FailedPrecondition if profile < Profile::V3_5 => 412,
        Code::InvalidArgument | Code::FailedPrecondition | Code::OutOfRange => 400,
        Code::DeadlineExceeded => 504,
        Code::NotFound => 404,
        Code::AlreadyExists | Code::Aborted => 409,
        Code::PermissionDenied => 403,
        Code::ResourceExhausted => 429,
        Code::Unimplemented => 501,
        Code::Unavailable => 503,
        Code::Unauthenticated => 401,
    };
    let code = status.code as i32;
    let message = v2store::json_string(&status.message);
    let body = match profile {
        Profile::V3_3 => format!("{{\"error\":{message},\"code\":{code}}}"),
        Profile::V3_4 => format!("{{\"error\":{message},\"message\":{message},\"code\":{code}}}"),
        Profile::V3_5 => format!("{{\"error\":{message},\"code\":{code},\"message\":{message}}}"),
        Profile::V3_6 | Profile::V3_7 => format!("{{\"code\":{code},\"message\":{message}}}"),
    };
    let page = HttpResponse::json(http, body);
    if status.code == Code::Unauthenticated && profile >= Profile::V3_6 {
        return page.with_header("Www-Authenticate", status.message.as_str());
    }
    page
}
