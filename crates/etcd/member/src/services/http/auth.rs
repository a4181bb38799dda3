//! `/v2/auth` (`v2http/client_auth.go`). Reads are answered at once; writes become a
//! [`Job`](super::job::Job).

use super::access::{has_root_access, is_v2_auth_enabled, v2_names, v2_role, v2_user};
use super::job::Op;
use super::records::{Failure, ROOT, Role, User};
use super::{Answer, Ask, Http, HttpResponse, cluster_id_text};
use crate::services::context::ServiceContext;

const PREFIX: &str = "/v2/auth/";

impl Http {
    pub(super) fn auth_enable(&mut self, ctx: &mut ServiceContext<'_>, ask: &Ask<'_>) -> Answer {
        if let Some(page) = not_capable(ctx) {
            return Some(page);
        }
        let method = ask.request.method.as_str();
        if !matches!(method, "GET" | "PUT" | "DELETE") {
            return Some(HttpResponse::method_not_allowed("GET,PUT,DELETE"));
        }
        if method != "GET" && !has_root_access(ctx, ask) {
            return Some(HttpResponse::insufficient_credentials());
        }
        match method {
            "GET" => {
                let enabled = is_v2_auth_enabled(ctx);
                auth_page(ctx, Ok(HttpResponse::json(200, format!("{{\"enabled\":{enabled}}}\n"))))
            }
            "PUT" => self.auth_job(ctx, ask, Op::Enable),
            _ => self.auth_job(ctx, ask, Op::Disable),
        }
    }

    pub(super) fn auth_users(&mut self, ctx: &mut ServiceContext<'_>, ask: &Ask<'_>) -> Answer {
        let name = match admit_auth(ctx, ask) {
            Ok(name) => name,
            Err(page) => return Some(page),
        };
        match (ask.request.method.as_str(), name) {
            (_, None) => {
                let page = users_page(ctx);
                auth_page(ctx, page)
            }
            ("GET", Some(name)) => {
                let page = user_page(ctx, &name);
                auth_page(ctx, page)
            }
            ("DELETE", Some(name)) => self.auth_job(ctx, ask, Op::DeleteUser(name)),
            (_, Some(name)) => match read_user(ask, &name) {
                Ok(user) => self.auth_job(ctx, ask, Op::PutUser(user)),
                Err(text) => auth_page(ctx, Ok(HttpResponse::message(400, text))),
            },
        }
    }

    pub(super) fn auth_roles(&mut self, ctx: &mut ServiceContext<'_>, ask: &Ask<'_>) -> Answer {
        let name = match admit_auth(ctx, ask) {
            Ok(name) => name,
            Err(page) => return Some(page),
        };
        match (ask.request.method.as_str(), name) {
            (_, None) => {
                let page = roles_page(ctx);
                auth_page(ctx, page)
            }
            ("GET", Some(name)) => {
                let role = v2_role(ctx, &name);
                auth_page(ctx, role.map(|role| line(role.to_json())))
            }
            ("DELETE", Some(name)) => self.auth_job(ctx, ask, Op::DeleteRole(name)),
            (_, Some(name)) => match read_role(ask, &name) {
                Ok(role) => self.auth_job(ctx, ask, Op::PutRole(role)),
                Err(text) => auth_page(ctx, Ok(HttpResponse::message(400, text))),
            },
        }
    }
}

/// The checks common to user and role requests. Returns the name in the path, if there is one.
fn admit_auth(ctx: &mut ServiceContext<'_>, ask: &Ask<'_>) -> Result<Option<String>, HttpResponse> {
    if let Some(page) = not_capable(ctx) {
        return Err(page);
    }
    let rest = ask.target.path.strip_prefix(PREFIX).unwrap_or("");
    let mut pieces = rest.split('/').filter(|piece| !piece.is_empty()).skip(1);
    let (name, more) = (pieces.next().map(str::to_owned), pieces.next());
    if more.is_some() {
        return Err(HttpResponse::message(400, "Invalid path"));
    }
    let method = ask.request.method.as_str();
    match name {
        None if method != "GET" => return Err(HttpResponse::method_not_allowed("GET")),
        Some(_) if !matches!(method, "GET" | "PUT" | "DELETE") => {
            return Err(HttpResponse::method_not_allowed("GET,PUT,DELETE"));
        }
        _ => {}
    }
    if has_root_access(ctx, ask) { Ok(name) } else { Err(HttpResponse::insufficient_credentials()) }
}

/// Until the cluster has a version, etcd does not know the capabilities of all members.
fn not_capable(ctx: &ServiceContext<'_>) -> Option<HttpResponse> {
    let text = "Not capable of accessing auth feature during rolling upgrades.";
    ctx.state.membership().cluster_version().is_none().then(|| HttpResponse::message(500, text))
}

pub(super) fn auth_page(ctx: &ServiceContext<'_>, page: Result<HttpResponse, Failure>) -> Answer {
    let page = page.unwrap_or_else(|failure| failure.page());
    Some(page.with("X-Etcd-Cluster-Id", cluster_id_text(ctx)))
}

/// Missing roles are omitted; an empty user list is `null`.
fn users_page(ctx: &mut ServiceContext<'_>) -> Result<HttpResponse, Failure> {
    let names = v2_names(ctx, "users")?;
    let mut users = Vec::new();
    for name in names {
        let user = v2_user(ctx, &name)?;
        let roles = user.roles.iter().flatten();
        let roles = roles.filter_map(|role| v2_role(ctx, role).ok()).collect();
        users.push(user_with_roles(&user, roles));
    }
    Ok(line(format!("{{\"users\":{}}}", list_or_null(&users))))
}

fn user_page(ctx: &mut ServiceContext<'_>, name: &str) -> Result<HttpResponse, Failure> {
    let user = v2_user(ctx, name)?;
    let roles = user.roles.iter().flatten();
    let roles = roles.map(|role| v2_role(ctx, role)).collect::<Result<Vec<Role>, _>>()?;
    Ok(line(user_with_roles(&user, roles)))
}

fn roles_page(ctx: &mut ServiceContext<'_>) -> Result<HttpResponse, Failure> {
    let mut names = vec![ROOT.to_owned()];
    names.extend(v2_names(ctx, "roles")?);
    crate::order::sort(&mut names);
    let roles = names.iter().map(|name| v2_role(ctx, name).map(|role| role.to_json()));
    let roles = roles.collect::<Result<Vec<String>, _>>()?;
    Ok(line(format!("{{\"roles\":{}}}", list_or_null(&roles))))
}

/// A JSON response with the trailing newline of Go's encoder.
pub(super) fn line(json: String) -> HttpResponse {
    HttpResponse::json(200, json + "\n")
}

fn list_or_null(items: &[String]) -> String {
    if items.is_empty() { "null".into() } else { format!("[{}]", items.join(",")) }
}

fn user_with_roles(user: &User, roles: Vec<Role>) -> String {
    let roles: Vec<String> = roles.iter().map(Role::to_json).collect();
    let roles = match roles.as_slice() {
        [] => String::new(),
        roles => format!(",\"roles\":[{}]", roles.join(",")),
    };
    format!("{{\"user\":{}{roles}}}", v2store::json_string(&user.user))
}

fn read_user(ask: &Ask<'_>, name: &str) -> Result<User, &'static str> {
    let user = User::read(&ask.request.body).ok_or("Invalid JSON in request body.")?;
    if user.user != name {
        return Err("User JSON name does not match the name in the URL");
    }
    let changes = !user.grant.is_empty() || !user.revoke.is_empty();
    if changes && user.roles.iter().flatten().next().is_some() {
        return Err("User JSON contains both roles and grant/revoke");
    }
    Ok(user)
}

fn read_role(ask: &Ask<'_>, name: &str) -> Result<Role, &'static str> {
    let role = Role::read(&ask.request.body).ok_or("Invalid JSON in request body.")?;
    if role.role != name {
        return Err("Role JSON name does not match the name in the URL");
    }
    if role.is_change() && !role.permissions.is_empty() {
        return Err("Role JSON contains both permissions and grant/revoke");
    }
    Ok(role)
}
