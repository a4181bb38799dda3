//! `/v2/auth` (`v2http/client_auth.go`). Reads are answered at once; writes become a
//! [`AuthJob`](super::auth_job::AuthJob).

use super::access::{has_root_access, is_v2_auth_enabled, v2_names, v2_role, v2_user};
use super::auth_job::Op;
use super::records::{ROOT, Role, User, V2AuthError};
use super::{HttpCall, HttpResponse, HttpService, ImmediateResponse, cluster_id_text};
use crate::services::context::ServiceContext;

const PREFIX: &str = "/v2/auth/";

impl HttpService {
    pub(super) fn handle_auth_enable(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> ImmediateResponse {
        if let Some(page) = not_capable_error(ctx) {
            return Some(page);
        }
        let method = http_call.request.method.as_str();
        if !matches!(method, "GET" | "PUT" | "DELETE") {
            return Some(HttpResponse::method_not_allowed("GET,PUT,DELETE"));
        }
        if method != "GET" && !has_root_access(ctx, http_call) {
            return Some(HttpResponse::insufficient_credentials());
        }
        match method {
            "GET" => {
                let enabled = is_v2_auth_enabled(ctx);
                auth_response(
                    ctx,
                    Ok(HttpResponse::json(200, format!("{{\"enabled\":{enabled}}}\n"))),
                )
            }
            "PUT" => self.start_auth_job(ctx, http_call, Op::Enable),
            _ => self.start_auth_job(ctx, http_call, Op::Disable),
        }
    }

    pub(super) fn handle_auth_users(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> ImmediateResponse {
        let name = match check_auth_request(ctx, http_call) {
            Ok(name) => name,
            Err(page) => return Some(page),
        };
        match (http_call.request.method.as_str(), name) {
            (_, None) => {
                let page = users_response(ctx);
                auth_response(ctx, page)
            }
            ("GET", Some(name)) => {
                let page = user_response(ctx, &name);
                auth_response(ctx, page)
            }
            ("DELETE", Some(name)) => self.start_auth_job(ctx, http_call, Op::DeleteUser(name)),
            (_, Some(name)) => match parse_user(http_call, &name) {
                Ok(user) => self.start_auth_job(ctx, http_call, Op::PutUser(user)),
                Err(text) => auth_response(ctx, Ok(HttpResponse::json_error(400, text))),
            },
        }
    }

    pub(super) fn handle_auth_roles(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> ImmediateResponse {
        let name = match check_auth_request(ctx, http_call) {
            Ok(name) => name,
            Err(page) => return Some(page),
        };
        match (http_call.request.method.as_str(), name) {
            (_, None) => {
                let page = roles_response(ctx);
                auth_response(ctx, page)
            }
            ("GET", Some(name)) => {
                let role = v2_role(ctx, &name);
                auth_response(ctx, role.map(|role| json_line_response(role.to_json())))
            }
            ("DELETE", Some(name)) => self.start_auth_job(ctx, http_call, Op::DeleteRole(name)),
            (_, Some(name)) => match parse_role(http_call, &name) {
                Ok(role) => self.start_auth_job(ctx, http_call, Op::PutRole(role)),
                Err(text) => auth_response(ctx, Ok(HttpResponse::json_error(400, text))),
            },
        }
    }
}

/// The checks common to user and role requests. Returns the name in the path, if there is one.
fn check_auth_request(
    ctx: &mut ServiceContext<'_>,
    http_call: &HttpCall<'_>,
) -> Result<Option<String>, HttpResponse> {
    if let Some(page) = not_capable_error(ctx) {
        return Err(page);
    }
    let rest = http_call.target.path.strip_prefix(PREFIX).unwrap_or("");
    let mut pieces = rest.split('/').filter(|piece| !piece.is_empty()).skip(1);
    let name = pieces.next().map(str::to_owned);
    let more = pieces.next();
    if more.is_some() {
        return Err(HttpResponse::json_error(400, "Invalid path"));
    }
    let method = http_call.request.method.as_str();
    match name {
        None if method != "GET" => return Err(HttpResponse::method_not_allowed("GET")),
        Some(_) if !matches!(method, "GET" | "PUT" | "DELETE") => {
            return Err(HttpResponse::method_not_allowed("GET,PUT,DELETE"));
        }
        _ => {}
    }
    if has_root_access(ctx, http_call) {
        Ok(name)
    } else {
        Err(HttpResponse::insufficient_credentials())
    }
}

/// Until the cluster has a version, etcd does not know the capabilities of all members.
fn not_capable_error(ctx: &ServiceContext<'_>) -> Option<HttpResponse> {
    let text = "Not capable of accessing auth feature during rolling upgrades.";
    ctx.state.membership().cluster_version().is_none().then(|| HttpResponse::json_error(500, text))
}

pub(super) fn auth_response(
    ctx: &ServiceContext<'_>,
    page: Result<HttpResponse, V2AuthError>,
) -> ImmediateResponse {
    let page = page.unwrap_or_else(|failure| failure.to_response());
    Some(page.with_header("X-Etcd-Cluster-Id", cluster_id_text(ctx)))
}

/// Missing roles are omitted; an empty user list is `null`.
fn users_response(ctx: &mut ServiceContext<'_>) -> Result<HttpResponse, V2AuthError> {
    let names = v2_names(ctx, "users")?;
    let mut users = Vec::new();
    for name in names {
        let user = v2_user(ctx, &name)?;
        let roles = user.roles.iter().flatten();
        let roles = roles.filter_map(|role| v2_role(ctx, role).ok()).collect();
        users.push(user_with_roles_json(&user, roles));
    }
    Ok(json_line_response(format!("{{\"users\":{}}}", list_or_null(&users))))
}

fn user_response(ctx: &mut ServiceContext<'_>, name: &str) -> Result<HttpResponse, V2AuthError> {
    let user = v2_user(ctx, name)?;
    let roles = user.roles.iter().flatten();
    let roles = roles.map(|role| v2_role(ctx, role)).collect::<Result<Vec<Role>, _>>()?;
    Ok(json_line_response(user_with_roles_json(&user, roles)))
}

fn roles_response(ctx: &mut ServiceContext<'_>) -> Result<HttpResponse, V2AuthError> {
    let mut names = vec![ROOT.to_owned()];
    names.extend(v2_names(ctx, "roles")?);
    primitives::sort(&mut names);
    let roles = names.iter().map(|name| v2_role(ctx, name).map(|role| role.to_json()));
    let roles = roles.collect::<Result<Vec<String>, _>>()?;
    Ok(json_line_response(format!("{{\"roles\":{}}}", list_or_null(&roles))))
}

/// A JSON response with the trailing newline of Go's encoder.
pub(super) fn json_line_response(json: String) -> HttpResponse {
    HttpResponse::json(200, json + "\n")
}

fn list_or_null(items: &[String]) -> String {
    if items.is_empty() { "null".into() } else { format!("[{}]", items.join(",")) }
}

fn user_with_roles_json(user: &User, roles: Vec<Role>) -> String {
    let roles: Vec<String> = roles.iter().map(Role::to_json).collect();
    let roles = match roles.as_slice() {
        [] => String::new(),
        roles => format!(",\"roles\":[{}]", roles.join(",")),
    };
    format!("{{\"user\":{}{roles}}}", v2store::json_string(&user.user))
}

fn parse_user(http_call: &HttpCall<'_>, name: &str) -> Result<User, &'static str> {
    let user = User::from_json(&http_call.request.body).ok_or("Invalid JSON in request body.")?;
    if user.user != name {
        return Err("User JSON name does not match the name in the URL");
    }
    let changes = !user.grant.is_empty() || !user.revoke.is_empty();
    if changes && user.roles.iter().flatten().next().is_some() {
        return Err("User JSON contains both roles and grant/revoke");
    }
    Ok(user)
}

fn parse_role(http_call: &HttpCall<'_>, name: &str) -> Result<Role, &'static str> {
    let role = Role::from_json(&http_call.request.body).ok_or("Invalid JSON in request body.")?;
    if role.role != name {
        return Err("Role JSON name does not match the name in the URL");
    }
    if role.is_update() && !role.permissions.is_empty() {
        return Err("Role JSON contains both permissions and grant/revoke");
    }
    Ok(role)
}
