//! HTTP on the peer URLs, as operators use it to test a connection (`etcdhttp/peer.go`).
//!
//! The endpoints that carry raft and lease traffic between members are not served over HTTP here.

use proto::Profile;

use super::{HttpCall, HttpResponse, basic, cluster_id_text};
use crate::MemberInfo;
use crate::services::context::ServiceContext;

pub(super) fn route(ctx: &ServiceContext<'_>, http_call: &HttpCall<'_>) -> HttpResponse {
    let membership = ctx.state.membership();
    let page = match http_call.target.path.as_str() {
        "/version" => return basic::handle_version(ctx, http_call),
        "/raft/probing" => {
            let now = golang::time::format_iso8601_us(ctx.flags.epoch_us + ctx.now);
            return HttpResponse::text(200, format!("{{\"OK\":true,\"Now\":\"{now}\"}}\n"));
        }
        "/members" => {
            let members: Vec<&MemberInfo> = membership.members().collect();
            HttpResponse::json(200, serde_json::to_string(&members).unwrap_or_default() + "\n")
        }
        "/downgrade/enabled" if ctx.flags.profile >= Profile::V3_5 => HttpResponse::new(
            200,
            "text/plain",
            membership.downgrade_target().is_some().to_string(),
        ),
        path if ["/raft", "/leases", "/members/"].iter().any(|it| path.starts_with(it)) => {
            return HttpResponse::error(501, &format!("not in this lab: {path} on the peer port"));
        }
        _ => return HttpResponse::not_found(),
    };
    match http_call.request.method.as_str() {
        "GET" => page.with_header("X-Etcd-Cluster-Id", cluster_id_text(ctx)),
        _ => HttpResponse::method_not_allowed("GET"),
    }
}
