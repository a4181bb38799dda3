//! `/v2/members` and `/v2/machines` (`membersHandler` of `v2http/client.go`). Changes use the same
//! checks and log entries as in v3.

use prost::Message as _;
use proto::etcdserverpb::{
    MemberAddRequest, MemberAddResponse, MemberRemoveRequest, MemberUpdateRequest,
};
use proto::{Metadata, Status, error, http, method};
use serde_json::Value;

use super::access::has_root_access;
use super::{HttpCall, HttpResponse, HttpService, ImmediateResponse, PendingCall, cluster_id_text};
use crate::MemberInfo;
use crate::body::Body;
use crate::services::context::ServiceContext;
use crate::services::proposals::Recipient;
use crate::services::{Caller, cluster};
use crate::state::json_strings;

const PREFIX: &str = "/v2/members";

impl HttpService {
    pub(super) fn handle_members(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> ImmediateResponse {
        let method = http_call.request.method.as_str();
        if !matches!(method, "GET" | "POST" | "DELETE" | "PUT") {
            return Some(HttpResponse::method_not_allowed("GET,POST,DELETE,PUT"));
        }
        if method != "GET" && !has_root_access(ctx, http_call) {
            return Some(HttpResponse::insufficient_credentials());
        }
        let answer = match method {
            "GET" => Ok(members_response(ctx, path_suffix(http_call))),
            "POST" => self.add_member(ctx, http_call),
            "DELETE" => self.remove_member(ctx, http_call),
            _ => self.update_member(ctx, http_call),
        };
        match answer {
            Ok(answer) => answer,
            Err(page) => Some(page),
        }
        .map(|page| page.with_header("X-Etcd-Cluster-Id", cluster_id_text(ctx)))
    }

    fn add_member(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> Result<ImmediateResponse, HttpResponse> {
        let peer_ur_ls = parse_peer_urls(http_call)?;
        let request = MemberAddRequest { peer_ur_ls, is_learner: false };
        let deadline_us = ctx.now + ctx.flags.request_timeout_us();
        let pending = PendingCall::MemberAdd { deadline_us };
        Ok(self.change_membership(ctx, http_call, pending, method::cluster::MEMBER_ADD, &request))
    }

    fn remove_member(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> Result<ImmediateResponse, HttpResponse> {
        let id = parse_member_id(http_call)?;
        let deadline_us = ctx.now + ctx.flags.request_timeout_us();
        let pending = PendingCall::MemberRemove { id, deadline_us };
        let request = MemberRemoveRequest { id };
        Ok(self.change_membership(
            ctx,
            http_call,
            pending,
            method::cluster::MEMBER_REMOVE,
            &request,
        ))
    }

    fn update_member(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> Result<ImmediateResponse, HttpResponse> {
        let id = parse_member_id(http_call)?;
        let peer_ur_ls = parse_peer_urls(http_call)?;
        let deadline_us = ctx.now + ctx.flags.request_timeout_us();
        let pending = PendingCall::MemberUpdate { id, deadline_us };
        let request = MemberUpdateRequest { id, peer_ur_ls };
        Ok(self.change_membership(
            ctx,
            http_call,
            pending,
            method::cluster::MEMBER_UPDATE,
            &request,
        ))
    }

    fn change_membership(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
        pending: PendingCall,
        method: &str,
        request: &impl prost::Message,
    ) -> ImmediateResponse {
        self.pending.insert(http_call.call, pending);
        // This API passes no v3 credentials, so every change is denied while v3 auth is enabled.
        let caller = Caller { to: Recipient::Http(http_call.call), metadata: &Metadata::default() };
        let body = request.encode_to_vec().into();
        if let Err(status) = cluster::handle_call(ctx, caller, method, body) {
            self.on_result(ctx, http_call.call, Err(status));
        }
        None
    }
}

pub(super) fn handle_machines(ctx: &ServiceContext<'_>, http_call: &HttpCall<'_>) -> HttpResponse {
    if !matches!(http_call.request.method.as_str(), "GET" | "HEAD") {
        return HttpResponse::method_not_allowed("GET,HEAD");
    }
    let members = ctx.state.membership().members();
    let mut urls: Vec<&str> =
        members.flat_map(|member| &member.client_urls).map(String::as_str).collect();
    primitives::sort(&mut urls);
    HttpResponse::text(200, urls.join(", "))
}

fn members_response(ctx: &ServiceContext<'_>, rest: &str) -> ImmediateResponse {
    let membership = &ctx.state.membership();
    Some(match rest {
        "" => {
            let members: Vec<String> = membership.members().map(member_json).collect();
            HttpResponse::json(200, format!("{{\"members\":[{}]}}\n", members.join(",")))
        }
        "leader" => match ctx.raft.leader().and_then(|id| membership.get(id)) {
            Some(leader) => HttpResponse::json(200, format!("{}\n", member_json(leader))),
            None => HttpResponse::json_error(503, "During election"),
        },
        _ => HttpResponse::json_error(404, "Not found"),
    })
}

pub(super) fn member_add_response(
    ctx: &ServiceContext<'_>,
    result: Result<Body, Status>,
) -> HttpResponse {
    let page = match result {
        Ok(body) => {
            let added = MemberAddResponse::decode(body.bytes.as_slice()).unwrap_or_default();
            let member = added.member.and_then(|member| ctx.state.membership().get(member.id));
            let json = member.map(member_json).unwrap_or_default();
            HttpResponse::json(201, format!("{json}\n"))
        }
        Err(status) if status == error::member_exists() => {
            HttpResponse::json_error(409, "membership: ID exists")
        }
        Err(status) => conf_change_error(&status),
    };
    page.with_header("X-Etcd-Cluster-Id", cluster_id_text(ctx))
}

pub(super) fn member_remove_response(
    ctx: &ServiceContext<'_>,
    id: u64,
    result: Result<Body, Status>,
) -> HttpResponse {
    let page = match result {
        Ok(_) => HttpResponse { status: 204, ..HttpResponse::default() },
        Err(status) if status != error::member_not_found() => HttpResponse::internal_error(),
        Err(_) if ctx.state.membership().is_removed(id) => {
            HttpResponse::json_error(410, &format!("Member permanently removed: {id:x}"))
        }
        Err(_) => HttpResponse::json_error(404, &format!("No such member: {id:x}")),
    };
    page.with_header("X-Etcd-Cluster-Id", cluster_id_text(ctx))
}

pub(super) fn member_update_response(
    ctx: &ServiceContext<'_>,
    id: u64,
    result: Result<Body, Status>,
) -> HttpResponse {
    let removed = ctx.state.membership().is_removed(id);
    let page = match result {
        Ok(_) => HttpResponse { status: 204, ..HttpResponse::default() },
        Err(status) if status == error::member_not_found() && !removed => {
            HttpResponse::json_error(404, &format!("No such member: {id:x}"))
        }
        Err(status) => conf_change_error(&status),
    };
    page.with_header("X-Etcd-Cluster-Id", cluster_id_text(ctx))
}

fn conf_change_error(status: &Status) -> HttpResponse {
    if *status == error::peer_url_exists() {
        return HttpResponse::json_error(409, "membership: peerURL exists");
    }
    HttpResponse::internal_error()
}

fn member_json(member: &MemberInfo) -> String {
    let name = v2store::json_string(&member.name);
    let peers = json_strings(&member.peer_urls);
    let clients = json_strings(&member.client_urls);
    format!(
        "{{\"id\":\"{:x}\",\"name\":{name},\"peerURLs\":{peers},\"clientURLs\":{clients}}}",
        member.id
    )
}

fn path_suffix<'a>(http_call: &'a HttpCall<'_>) -> &'a str {
    let rest = http_call.target.path.strip_prefix(PREFIX).unwrap_or("");
    rest.strip_prefix('/').unwrap_or(rest)
}

fn parse_member_id(http_call: &HttpCall<'_>) -> Result<u64, HttpResponse> {
    let text = path_suffix(http_call);
    if text.is_empty() {
        return Err(HttpResponse::error(405, "Method Not Allowed"));
    }
    let hex = text.bytes().all(|b| b.is_ascii_hexdigit());
    let id = u64::from_str_radix(text, 16).ok().filter(|_| hex);
    id.ok_or_else(|| HttpResponse::json_error(404, &format!("No such member: {text}")))
}

/// The URLs in a request's JSON, as `types.NewURLs` takes them.
#[cold]
fn parse_peer_urls(http_call: &HttpCall<'_>) -> Result<Vec<String>, HttpResponse> {
    let full = http::header(&http_call.request.headers, "Content-Type").unwrap_or("");
    let content_type = match full.split_once(';') {
        Some((content_type, _)) => content_type.trim().to_lowercase(),
        None => full.to_owned(),
    };
    if content_type != "application/json" {
        let text = format!("Bad Content-Type {content_type}, accept application/json");
        return Err(HttpResponse::json_error(415, &text));
    }
    let bad = |text: String| HttpResponse::json_error(400, &text);
    let object: Value = serde_json::from_slice(&http_call.request.body).map_err(|error| {
        let eof = error.is_eof();
        bad(if eof { "unexpected end of JSON input".into() } else { error.to_string() })
    })?;
    let urls = match &object["peerURLs"] {
        Value::Null => Vec::new(),
        Value::Array(urls) => urls.iter().filter_map(Value::as_str).collect(),
        _ => return Err(bad("json: cannot unmarshal into Go struct field".into())),
    };
    let mut checked = Vec::new();
    for url in urls {
        checked.push(check_url(url.trim()).map_err(bad)?);
    }
    if checked.is_empty() {
        return Err(bad("no valid URLs given".into()));
    }
    primitives::sort(&mut checked);
    Ok(checked)
}

fn check_url(url: &str) -> Result<String, String> {
    let (scheme, rest) = url.split_once("://").unwrap_or(("", url));
    if !matches!(scheme, "http" | "https" | "unix" | "unixs") {
        return Err(format!("URL scheme must be http, https, unix, or unixs: {url}"));
    }
    if matches!(scheme, "unix" | "unixs") {
        return Ok(url.to_owned());
    }
    let (host, path) = rest.split_once('/').map_or((rest, None), |(host, path)| (host, Some(path)));
    if host.rsplit_once(':').is_none_or(|(_, port)| port.contains(']')) {
        return Err(format!("URL address does not have the form \"host:port\": {url}"));
    }
    if path.is_some() {
        return Err(format!("URL must not contain a path: {url}"));
    }
    Ok(url.to_owned())
}
